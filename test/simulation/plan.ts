/** A plan is plain data: which jobs exist, what breaks, and what people do. Times are ms since the history began. */
import type { FleetSpec, LockedCronJobSpec } from "../../src/api/types.ts";
import { mulberry32 } from "../builders/random.ts";
import type { Rules } from "./judge/seen.ts";

export interface Plan {
  /** For the small things: how long each request takes, and the randomness of the controller. */
  seed: number;
  replicas: number;
  jobs: JobPlan[];
  steps: Step[];
  /** Then the faults are healed. The time to recover follows, and three more scheduled times. */
  lastsMs: number;
  /** After the healing, the history goes on for at least so long. */
  lingersMs?: number;
  /** A plan whose requests are counted ends at a fixed moment. */
  endsMs?: number;
  /** Its schedules end, and it goes on until nothing happens any more. coordination/judge.ts judges it. */
  isCoordinated?: boolean;
}

export interface JobPlan {
  name: string;
  /** Seconds. A divisor of a minute, or whole minutes that divide an hour. */
  every: number;
  rules: Rules;
  /** What its pods do, in turn. */
  work: Work[];
  /** Its schedule is `@every`. */
  isInterval?: boolean;
  /** Its times are written as two overlapping `schedules`. */
  isList?: boolean;
  notBeforeMs?: number;
  notAfterMs?: number;
  excludesMs?: [from: number, to: number];
  /** Fields that must change nothing of what the judge expects. */
  spec?: LockedCronJobSpec;
  /** Its template writes Kubernetes' backoffLimit of 6. Otherwise it has none. */
  hasDefaultBackoff?: boolean;
  /** More of the spec of its Jobs. */
  job?: object;
  fleet?: FleetSpec;
}

/** What runs in one container. */
export interface Program {
  lastsMs: number;
  /** From SIGTERM to its end. */
  stopsMs: number;
  fails: boolean;
  /** What it needs is away until this instant, so an earlier start fails within a second. */
  failsUntil?: number;
  exceedsMemory?: boolean;
  /**
   * It exits with 0, with or without its work, or has to be killed. One that `ignores` the signal is killed after `stopsMs`, unless it
   * ends earlier by itself. Default: it exits with 143.
   */
  onTerm?: "finishes" | "quits" | "hangs" | "ignores";
  /** With which it fails. Default: 1. */
  exitCode?: number;
  /** What it writes to /dev/termination-log. */
  terminationMessage?: string;
  /** Default: CRI-O, with which the exit code 255 puts a run in doubt. */
  runtime?: "containerd";
}

/** From `nodeDeleted` on, the node is cut off first, and the program goes on. With `nodeLost`, nothing removes its pod. */
export type Disruption =
  | "drain"
  | "preemption"
  | "diskLimit"
  | "nodeDeleted"
  | "nodeLost"
  | "forceDeleted"
  | "reboot"
  | "emptied"
  | "rejected";

export interface Work extends Program {
  init?: Program;
  sidecar?: Program;
  /** A second container, which is no init container. It exits with 0 when the main one ends by itself, unless it `fails`. */
  proxy?: Program;
  /** For so long the pod waits for its image or a volume, before any container starts. A disruption counts from before that wait. */
  waitsMs?: number;
  /** The kubelet refuses the pod as soon as it gets it. */
  isRefused?: boolean;
  disruption?: {
    how: Disruption;
    afterMs: number;
    /** The machine is off, so the program does not go on. */
    isOff?: boolean;
    /** With `nodeLost`: so long after the loss, somebody deletes the Node. */
    deletedAfterMs?: number;
  };
}

export type Step = Crash | Disturbance | Act | Restore;

/** A snapshot of etcd is taken at `at`. */
export interface Restore {
  do: "restore";
  at: number;
  /** So long after it, the API server goes down for `downMs`. */
  ageMs: number;
  downMs: number;
  /** --bump-revision and --mark-compacted. */
  bump: boolean;
  /** All replicas end, and start again afterwards. */
  restarts: boolean;
  wipesRedis: boolean;
  /** The administrator takes the step for a restore that cannot be recognised. */
  declared: boolean;
}

export interface Crash {
  do: "kill" | "stop" | "freeze";
  at: number;
  /** Default: the replica that wrote a ledger last. */
  slot?: number | undefined;
  /** It hits the next replica that reaches this step of the protocol, or that has sent such a write. */
  point?: string | undefined;
  /** Default: it never comes back. */
  backMs?: number | undefined;
  /** Its pod is deleted. Otherwise nothing proves that the process is dead. */
  podGoes?: boolean;
}

export interface Disturbance {
  do:
    | "apiAway"
    | "lostAnswers"
    | "lateRequests"
    | "oldWatches"
    | "webhookDown"
    | "webhookHangs"
    | "webhookRefuses"
    | "manualRefused"
    | "jobQuota"
    | "podQuota"
    | "jobUpdatesFail"
    | "ledgerFull"
    | "redisAway";
  at: number;
  forMs: number;
  /** Default: all replicas. */
  slot?: number | undefined;
  /** Default: all resources. */
  only?: string | undefined;
  /** Its replica is never healed, and the others have to do without it. */
  forGood?: boolean;
  /** Of late requests. */
  delayMs?: number;
  /** Old watches end with 410, and Redis comes back empty. */
  expires?: boolean;
}

export type Act = { at: number; job: number } & (
  | { do: "editSchedule"; every: number }
  | { do: "editSlots"; slots: number }
  | { do: "editNoTime" | "stopRuns" | "breakImage" | "fixImage" | "suspendJobs" | "resumeJobs" }
  | { do: "retry" | "deleteLedger" | "resumeCluster" }
  /** With `forMs`, the pause ends by itself. */
  | { do: "suspend" | "resume" | "pauseCluster"; forMs?: number }
  | {
      do: "trigger" | "backfill";
      beside: boolean;
      id?: string;
      /** command: as `lockedcron` does. kubectl: only the annotations that the request needs. Default: all of its annotations. */
      by?: "command" | "kubectl";
      /** The trigger sets a variable. */
      env?: boolean;
      /** The backfill has the latest so many times. Default: two times before the history. */
      latest?: number;
    }
  | { do: "create"; suspended?: boolean; isOutside?: boolean }
  /** `joinFleet` ends a suspension, too. */
  | { do: "delete" | "joinFleet" | "leaveFleet" }
  | { do: "resumeWhenPaused"; afterMs: number }
  | { do: "deleteJob"; foreground: boolean }
  | { do: "deleteJobAtEnd" | "createAgain"; afterMs: number }
);

const POINTS = [
  "elected",
  "claimed",
  "created",
  "started",
  "finalizerDropped",
  "ended",
  "statusWritten",
  "write ledgers",
  "write jobs",
];
const MUTEX_POINTS = ["mutexesTaken", "granted", "write mutexes"];

export function diceOf(seed: number) {
  const random = mulberry32(Math.imul(seed, 0x9e3779b1));
  const pick = <T>(...values: T[]): T => values[Math.floor(random() * values.length)]!;
  return {
    pick,
    chance: (share: number): boolean => random() < share,
    between: (least: number, most: number): number => Math.round(least + random() * (most - least)),
  };
}

export type Dice = ReturnType<typeof diceOf>;

/** What the steps of one plan are drawn for. */
export interface Frame extends Dice {
  replicas: number;
  jobs: JobPlan[];
  /** Steps come before this moment. */
  spanMs: number;
  /** The schedules that suit its length. */
  intervals: number[];
  moment(): number;
}

export function endOf(step: Step): number {
  if (step.do === "restore") return step.at + step.ageMs + step.downMs;
  if ("job" in step)
    return step.at + ("afterMs" in step ? step.afterMs : "forMs" in step ? step.forMs : 0);
  return step.at + ("forMs" in step ? step.forMs + (step.delayMs ?? 0) : (step.backMs ?? 0));
}

export function jobOf(dice: Dice, name: string, every: number, mutex: string | undefined): JobPlan {
  const { pick, chance, between } = dice;
  const policy = pick<Rules["policy"]>("Forbid", "Queue", "Skip", "Replace", "Allow");
  const other = policy === "Replace" ? "Latest" : "All";
  const catchUp =
    policy === "Queue" ? "All" : pick<Rules["catchUp"]>("Latest", "Latest", "None", other);
  const rules: Rules = {
    policy,
    catchUp,
    onResume: pick("CatchUp", "FromNow"),
    ...(catchUp === "All" && chance(0.2) && { limit: pick(1, 2, 3) }),
    ...(chance(0.25) && { deadlineSeconds: pick(10, 10, 25, 90) }),
    ...(chance(0.2) && { ttlSeconds: pick(0, 0, 2, 30) }),
    ...(chance(0.4) && { pendingSeconds: pick(30, 60) }),
    ...(mutex !== undefined && { mutexes: [mutex] }),
  };
  const ms = every * 1000;
  const work = Array.from({ length: 4 }, () => ({
    lastsMs: pick(
      between(100, 3_000),
      between(1_000, ms),
      ms - between(0, 3_000),
      between(ms, 4 * ms),
    ),
    stopsMs: pick(100, 1_500, between(100, 12_000)),
    fails: chance(0.2),
  }));
  return { name, every, rules, work };
}

/** Gives some templates a backoffLimit, so that Kubernetes replaces their failed pods. It has dice of its own, and changes no other draw. */
export function withDefaultBackoff<P extends Plan>(plan: P): P {
  const { chance } = diceOf(plan.seed + 0x30000000);
  for (const job of plan.jobs) {
    // Seven failed pods take twelve minutes, and a few such runs would outlast the history.
    const failing = job.work.filter(
      (one) => one.fails || one.exceedsMemory || one.init?.fails || one.disruption,
    );
    if (chance(0.4) && 2 * failing.length <= job.work.length) job.hasDefaultBackoff = true;
  }
  return plan;
}

export function crashOf({ pick, chance, between, moment, replicas, jobs, spanMs }: Frame): Crash {
  const kind = pick<Crash["do"]>("kill", "kill", "kill", "freeze", "stop");
  const points = jobs.length > 1 ? [...POINTS, ...MUTEX_POINTS] : POINTS;
  const backMs = pick(between(500, 5_000), between(5_000, 30_000), between(5_000, spanMs));
  return {
    do: kind,
    at: moment(),
    ...(chance(0.5)
      ? { point: pick(...points) }
      : chance(0.4) && { slot: between(0, replicas - 1) }),
    ...((replicas === 1 || chance(0.55)) && { backMs }),
    ...(kind !== "freeze" && { podGoes: chance(0.5) }),
  };
}

export function disturbanceOf({
  pick,
  chance,
  between,
  moment,
  replicas,
  spanMs,
}: Frame): Disturbance {
  const kind = pick<Disturbance["do"]>(
    "apiAway",
    "lostAnswers",
    "lateRequests",
    "lateRequests",
    "oldWatches",
    "webhookDown",
    "webhookHangs",
    "webhookRefuses",
    "jobUpdatesFail",
    "ledgerFull",
    "redisAway",
  );
  const forMs = pick(between(200, 5_000), between(5_000, 25_000), between(5_000, spanMs + 20_000));
  const step = { do: kind, at: moment(), forMs };
  const slot = chance(0.5) ? { slot: between(0, replicas - 1) } : {};
  const only = (...plurals: string[]) => (chance(0.7) ? { only: pick(...plurals) } : {});
  if (kind === "apiAway") return { ...step, ...slot };
  if (kind === "lostAnswers") return { ...step, ...slot, ...only("jobs", "ledgers") };
  if (kind === "redisAway") return { ...step, expires: chance(0.5) };
  if (kind === "lateRequests") {
    const delayMs = chance(0.1) ? between(40_000, 220_000) : between(500, 40_000);
    return { ...step, ...slot, ...only("jobs", "jobs", "ledgers"), delayMs };
  }
  if (kind !== "oldWatches") return step;
  // After 90 s of silence the real client opens a new watch.
  const old = { forMs: Math.min(forMs, 80_000), expires: chance(0.3) };
  return { ...step, ...slot, ...only("jobs", "ledgers", "lockedcronjobs", "pods"), ...old };
}

export function restoreOf(
  { pick, chance, between, moment, spanMs }: Frame,
  faults: Step[],
): Restore {
  const [restarts, wipesRedis] = [chance(0.5), chance(0.4)];
  const has = (...kinds: Step["do"][]): boolean => faults.some((one) => kinds.includes(one.do));
  const replicasForget = restarts || has("kill", "stop", "freeze", "oldWatches", "apiAway");
  return {
    do: "restore",
    at: moment(),
    ageMs: pick(between(1, 3_000), between(3_000, spanMs), between(3_000, spanMs)),
    downMs: between(3_000, 25_000),
    bump: chance(0.5),
    restarts,
    wipesRedis,
    declared: (replicasForget && (wipesRedis || has("redisAway"))) || chance(0.05),
  };
}
