/** The world of the model: plain immutable values, so that a state can be kept, compared and gone back to. */
import type { Job, StoredRecord, LockedCronJob } from "../../../src/api/types.ts";
import type { ElectionOutcome } from "../../../src/controller/ports/interfaces.ts";
import type { AttemptFate } from "../../../src/domain/decide/types.ts";
import type { Mark } from "../../../src/domain/formats/mark.ts";

/** What a replica asks of the world. Between asking and being answered anything else may happen. */
export type Request =
  | { verb: "elect" }
  | { verb: "recall"; of: keyof Redis }
  | { verb: "raise"; of: keyof Redis; text: string; replaces?: string | undefined }
  | { verb: "get"; of: "owner" }
  | { verb: "get"; of: "record" }
  | { verb: "get"; of: "fence"; name: string }
  /** The ledger of the other LockedCronJob that uses the mutex. */
  | { verb: "get"; of: "rival" }
  | { verb: "get"; of: "job"; name: string }
  | { verb: "list"; of: "jobs" }
  | { verb: "list"; of: "pods"; jobUid: string }
  | { verb: "list"; of: "podsNamed"; jobName: string }
  /** Those of each LockedCronJob that has had the name. */
  | { verb: "list"; of: "allPods" }
  | { verb: "create"; of: "record"; body: StoredRecord }
  | { verb: "update"; of: "record"; body: StoredRecord }
  | { verb: "create"; of: "fence"; body: StoredRecord }
  | { verb: "update"; of: "fence"; body: StoredRecord }
  | { verb: "create"; of: "job"; body: Job }
  | { verb: "unhold"; of: "job"; name: string; uid: string }
  | { verb: "delete"; of: "job"; name: string; uid: string };

/** Why a request failed; the session makes the KubeError of it that the real client would throw. */
export type Failure = "Conflict" | "NotFound" | "AlreadyExists" | "Forbidden" | "NotSent" | "Lost";

export type Answer =
  | { ok: object | undefined }
  | { elected: ElectionOutcome }
  | { failed: Failure };

export type WatchEvent =
  | { of: "record"; gone: boolean; object: StoredRecord }
  | { of: "fence"; gone: boolean; object: StoredRecord }
  | { of: "job"; gone: boolean; object: Job }
  | { of: "owner"; gone: boolean; object: LockedCronJob };

/** The texts of the marks, as one node has them. */
export interface Redis {
  mark?: string | undefined;
  mutexMark?: string | undefined;
}

/** What a replica's caches hold. */
export interface Known {
  owner: LockedCronJob | undefined;
  record: StoredRecord | undefined;
  /** By name. */
  fences?: readonly StoredRecord[];
  jobs: readonly Job[];
  /** Only if the scenario `remembers`. */
  memory?: Remembered;
}

/** What a replica knows beyond the objects in its caches. */
export interface Remembered {
  mark?: Mark | undefined;
  mutexToken?: number | undefined;
  /** The last ledger that it has seen, if that has left the cache. */
  last?: StoredRecord | undefined;
  /** The uid of the Ledger object that its watch has told of. */
  watched?: string | undefined;
}

/** What a replica remembers of its own POSTs; `over`: sent longer ago than a request can be on its way. */
export interface Note {
  runId: string;
  n: number;
  state: "sent" | "answered";
  over: boolean;
}

/** Everything that a step of the reconciler reads before its first request. */
export interface Start {
  known: Known;
  notes: readonly Note[];
  now: number;
  past: readonly string[];
  declaredAt: number | undefined;
  /** What the step is of; a reconcile if absent. */
  program?: Program;
}

/** The sweep of fences whose run is over, and that of the marks. */
export type Program = "sweep" | "markSweep";

/**
 * Another LockedCronJob with the same mutex, as the protocol has it: it claims, takes the fence when that is free, has pods,
 * is over, and frees the fence. Its fence is judged by the real code like any other.
 */
export interface Rival {
  /** Its n-th run. */
  run: number;
  phase: "claimed" | "fenced" | "running" | "finished" | "over";
  /** Its ledger is gone, with its LockedCronJob or by hand. */
  ledgerLost: boolean;
  /** The highest token that it was given. */
  token: number;
}

export type Item = { answer: Answer } | { event: WatchEvent };

/** One process of a replica: between two steps, or in the middle of one. */
export interface Process {
  name: string;
  dead: boolean;
  known: Known;
  notes: readonly Note[];
  /** In the middle of a step: how it began, what has come in since, what it waits for. */
  busy?: {
    start: Start;
    items: readonly Item[];
    request: Request;
    /** The request was answered, and the answer is on its way. */
    answer?: Answer;
  };
}

/** A write whose sender has given up on it, or died: it may be carried out at any later moment, or never. */
export interface Flight {
  by: string;
  request: Request;
}

export interface Created {
  ownerUid: string;
  tick: number;
  token: number;
  job: string;
  /** Of a further try: its number. */
  n?: number;
  /** How it ended. Only in a scenario in which Jobs may fail. */
  outcome?: "Complete" | "Failed";
  /** It has failed, and was deleted before the ledger had its end. */
  deletedEarly?: true;
  /** A restore has taken it away. */
  lost?: true;
  /** And nothing can know that it was made: see `isInWindow` in restore.ts. */
  inWindow?: true;
}

/** What etcd has, and what the model has counted of it. */
export type Backup = Pick<
  Cluster,
  | "owner"
  | "record"
  | "fences"
  | "rival"
  | "jobs"
  | "pods"
  | "recordWrites"
  | "fenceWrites"
  | "jobWrites"
  | "recorded"
  | "owed"
> & {
  /** So many Jobs were made before it. */
  made: number;
};

/** Faults so far; each kind has a bound. */
export const FAULTS = [
  "lost",
  /** A process dies and is proven dead; what it had sent never arrives. */
  "buried",
  /** A process dies; what it had sent may still arrive. */
  "crashed",
  "restarted",
  "refused",
  "notSent",
  "killed",
  "ownerDeleted",
  "ownerCreated",
  "ledgerDeleted",
  "suspended",
  "edited",
  "foreignDeleted",
  /** The rival ends and leaves its fence behind. */
  "rivalCrashed",
  "rivalDeleted",
  /** A backup is made at any moment, and etcd goes back to it at any later one. */
  "restored",
] as const;
export type Fault = (typeof FAULTS)[number];

/** Everything but the operator's processes. Few clusters, each with many states of the processes, make up all worlds. */
export interface Cluster {
  now: number;
  owner: LockedCronJob | undefined;
  ownersMade: number;
  record: StoredRecord | undefined;
  /** The mutex, or the slots of the semaphore, by name. */
  fences: readonly StoredRecord[];
  fenceWrites: number;
  rival: Rival | undefined;
  jobs: readonly Job[];
  /** Jobs of which a pod is alive. */
  pods: readonly { jobUid: string; ownerUid: string }[];
  /** Writes so far: the next resourceVersion of each kind, and the next uid. */
  recordWrites: number;
  jobWrites: number;
  created: readonly Created[];
  /** Ticks that a line of the history has as missed or skipped, by whichever ledger. */
  recorded: readonly number[];
  /** Those of which a restore has taken the line away. */
  forgotten: readonly number[];
  /** The LockedCronJob of the newest ledger owes each tick after `since`: also those that a predecessor has left to it. */
  owed: { owner: string; since: number };
  /** The last version of the newest Ledger object that is gone. Only if the scenario `remembers`. */
  ended?: StoredRecord | undefined;
  redis: Redis | undefined;
  backup?: Backup | undefined;
  /** When an administrator has declared a restore. */
  declaredAt?: number;
  flights: readonly Flight[];
  /**
   * What each process's watches have still to tell it, nothing for one that is dead; used only when they tell every
   * version. Else a watch tells how an object is now, which needs no memory.
   */
  watches: readonly (readonly WatchEvent[] | undefined)[];
  /** Processes that have died without it having been proven for long enough. */
  dead: readonly string[];
  /** Processes proven dead for longer than a request of theirs can be on its way. */
  past: readonly string[];
  faults: Readonly<Record<Fault, number>>;
  /** So many runs of the LockedCronJob may have pods at once. */
  mostActive: number;
  /** Of its semaphore; undefined: it shares a mutex with the rival. */
  slots: number | undefined;
  /** Watches tell every version of an object; else they may skip to the newest. */
  everyVersion: boolean;
  /** As in the scenario. */
  remembers: boolean;
  /** What was violated. */
  broken?: string;
}

export interface World {
  cluster: Cluster;
  processes: readonly Process[];
}

export interface Scenario {
  /** Processes at the beginning: `<replica>/1`. */
  processes: readonly string[];
  /** The n-th LockedCronJob of the name. */
  owner(n: number, now: number): LockedCronJob;
  /** Moments that the clock steps through; the first is the beginning. */
  times: readonly number[];
  /** How often each fault may happen. */
  faults: Partial<Record<Fault, number>>;
  /** Attempts of one run explored; a take-over beyond it is cut off. */
  maxAttempts: number;
  elections: readonly ElectionOutcome[];
  /** There is no ledger at the beginning. */
  noLedger?: boolean;
  /** At the beginning the ledger has a claim ahead of time, whose POST is on its way. */
  ahead?: boolean;
  /** The status is never written. */
  noStatus?: boolean;
  /** A Job of the tick's name that is not ours is there from the beginning. */
  foreignJob?: boolean;
  /** Pods outlive their Job until the kubelet says otherwise. */
  slowPods?: boolean;
  /** Watches also tell in the middle of a step. */
  busyWatches?: boolean;
  everyVersion?: boolean;
  /** What a watch tells may overtake an answer. */
  slowAnswers?: boolean;
  /** A Job may fail. */
  fails?: boolean;
  /** Runs of a rival for the mutex. */
  rivalRuns?: number;
  /** Marks are kept in Redis, and outlive a restore. It needs `remembers`: one step recalls, and the next one obeys. */
  redis?: boolean;
  /** A process sweeps the marks at any moment between two steps. */
  markSweep?: boolean;
  /** A process keeps its marks and the last ledger. Else it begins each step with its caches alone, as after a start. */
  remembers?: boolean;
  /** No process keeps its memory through a restore. */
  allForget?: boolean;
  /** The backup is made at the beginning, and at no other moment. */
  oldBackup?: boolean;
  /** An administrator declares each restore before the processes begin again. */
  declared?: boolean;
}

/** Takes one safeguard away. */
export interface Tamper {
  request?(request: Request): Request;
  /** What fateOf answers instead. */
  fate?(fate: AttemptFate): AttemptFate;
  /** A dead process counts as past while its requests are still on their way. */
  impatient?: boolean;
  /** What isOver answers instead. */
  holderOver?(over: boolean): boolean;
  /** A second Job is a violation even in the window that marks leave open. */
  noWindow?: boolean;
}
