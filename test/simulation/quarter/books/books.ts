/** What the team has done and seen. Nothing in here comes from a ledger. */
import { stamp } from "../../world/time.ts";
import type { TeamJob } from "../plan.ts";
import type { Timetable } from "../timetable.ts";
import type { Entry, Span } from "./entries.ts";

export interface Books {
  /** Each job stands behind those that it follows. */
  jobs: BookedJob[];
  /** In the order of their creation. */
  runs: Run[];
  commands: Command[];
  entries: Entry[];
  reviews: Review[];
  proofs: Proof[];
  probes: Probe[];
  /** `since` is the time of the backup. Only with `etcd` the checkpoints have survived. */
  restores: { way: "etcd" | "declared" | "velero"; since: number; at: number }[];
  /** When no replica ran. */
  outages: { from: number; to: number }[];
  /** How many of them began right at the end of a run. */
  crashes: number;
  end: number;
  /** Why the quarter could not be played to its end. */
  error?: string;
}

export interface BookedJob extends Omit<TeamJob, "timetable"> {
  createdAt: number;
  /** All that was due by then has had the time to end. */
  closedAt: number;
  /** It has its new name in the cluster. */
  isRenamed?: boolean;
  /** One for each edit. Empty if the job inherits its times. */
  timetables: (Timetable & { since: number })[];
  /** When it was deleted, to be created again some seconds later. `isUnseen`: no replica ran. */
  recreations: { at: number; isUnseen: boolean }[];
  history: HistoryLine[];
  /** People have seen these, and a restore has destroyed them since. */
  formerLines: HistoryLine[];
  /** The last that `status.requests` has said of each id. */
  shown: Map<string, ShownRequest>;
}

/** A row of `history --periods`. */
export interface Row {
  /** It stands for several times. */
  isSpan?: boolean;
  time: number;
  periodStart?: number | undefined;
  state: string;
}

/** `--from` and `--to`, which choose scheduled times. Both ends are included. */
export interface Range {
  first?: number;
  last?: number;
}

export const flagsOfRange = ({ first, last }: Range): string[] => [
  ...(first === undefined ? [] : ["--from", stamp(first)]),
  ...(last === undefined ? [] : ["--to", stamp(last)]),
];

/** One call of `history --periods --check`. */
export interface Proof extends Range {
  name: string;
  at: number;
  rows: Row[];
  passes: boolean;
  /** The text below the rows. */
  summary?: string;
  /** The team has done all that it can to make it pass. */
  isFinal?: boolean;
}

export const REPEATABLE = new Set(["Failed", "Stopped", "Missed", "Outdated"]);
export const IN_DOUBT = new Set(["InDoubt", "MayHaveRun"]);
export const OPEN = new Set([...REPEATABLE, ...IN_DOUBT]);

export const timesWith = (rows: readonly Row[], states: ReadonlySet<string>): number[] =>
  rows.filter(({ state }) => states.has(state)).map(({ time }) => time);

/** What the product has said of one job at a quiet moment. */
export interface Review {
  name: string;
  at: number;
  rows: Row[];
  /** `status.openTimes.count` */
  count: number | undefined;
}

export type Gauges = Record<string, number | undefined>;

/** The gauges of a job at the quiet moments before and after a probe. */
export interface Probe extends Span {
  name: string;
  before: Gauges;
  after: Gauges;
}

/** One Job. */
export interface Run {
  name: string;
  job: string;
  time: number;
  previous: number;
  /** A Job from kubectl counts as a trigger, whose id is its name. */
  cause: "schedule" | "try" | "request" | "trigger";
  /** The operator has created it. */
  isOwn: boolean;
  /**
   * From where the program of a manual run, or of its try, takes what to bill: from its `arguments`, our `variables` or the `clock`. A
   * `probe` bills nothing, and neither does a program that needs a date or a period and gets none.
   */
  manual?: "probe" | "arguments" | "variables" | "noDate" | "noPeriod" | "clock" | undefined;
  /** What its program books if it finishes: a period, or a date. */
  work?: Span | undefined;
  date?: string | undefined;
  /** When its program finished, whatever Kubernetes has learnt of that. */
  finishedAt?: number;
  /** Of its request. */
  id: string | undefined;
  /** Counts from 1. */
  try: number;
  createdAt: number;
  endedAt: number;
  outcome: "active" | "succeeded" | "failed" | "inDoubt" | "stopped";
}

export interface Command {
  /** Without the program. One verb is kubectl's: `create` makes a Job from a CronJob, changed by `--command=`, `--args=` and `--env=`. */
  argv: string[];
  startedAt: number;
  endedAt: number;
  code: number | "killed";
  output: string;
  /** When the API server answered its first successful write. */
  wroteAt?: number;
  /** The id that it has made up and written. A killed command prints none. */
  writtenId?: string | undefined;
  /** What the person saw before a `retry --all`, a `confirm` or a `skip`. */
  rows?: Row[];
  /** What `--dry-run` said before a command that was to be killed, and so may print nothing. */
  dryRun?: string;
  /** The command whose output has recommended it. */
  advisedBy?: Command | undefined;
  /** The same command without `--yes`, whose question the person has read. */
  question?: Command | undefined;
}

/** A line of `lockedcron history`. */
export interface HistoryLine {
  time: number;
  outcome: string;
  reason?: string;
  job?: string;
  count?: number;
  /** When a person first read it. */
  seenAt: number;
}

export interface ShownRequest {
  id: string;
  state: string;
  skipped?: number;
  reason?: string;
  message?: string;
  /** When the status first showed its end. */
  endedAt?: number;
}

export const emptyBooks = (): Books => ({
  jobs: [],
  runs: [],
  commands: [],
  entries: [],
  reviews: [],
  proofs: [],
  probes: [],
  restores: [],
  outages: [],
  crashes: 0,
  end: 0,
});

export const jobOf = ({ jobs }: Books, name: string): BookedJob =>
  jobs.find((job) => job.name === name)!;

/** The job that this one has its times from, or itself. */
export const originOf = (books: Books, job: BookedJob): BookedJob =>
  job.timetables.length > 0 ? job : originOf(books, jobOf(books, job.after[0]!.name));

export const isOrFollows = (books: Books, name: string, first: string): boolean =>
  name === first || jobOf(books, name).after.some((one) => isOrFollows(books, one.name, first));

/** A manual run and its tries have no scheduled time, and are left out. */
export const runsOf = ({ runs }: Books, name: string, time?: number): Run[] =>
  runs.filter((run) => run.name === name && (time ?? run.time) === run.time && !run.manual);

export const hasOpenRequest = ({ shown }: BookedJob): boolean =>
  [...shown.values()].some(({ state }) => state === "Open");

export const flagOf = ({ argv }: Pick<Command, "argv">, flag: string): string | undefined =>
  argv.includes(flag) ? argv[argv.indexOf(flag) + 1] : undefined;

/** `--from` and `--to`; NaN without them. */
export const rangeOf = (command: Pick<Command, "argv">): { from: number; to: number } => ({
  from: Date.parse(flagOf(command, "--from") ?? ""),
  to: Date.parse(flagOf(command, "--to") ?? ""),
});

/** The commands with this verb that have changed the job, whatever their exit code. */
export const writesOf = ({ commands }: Books, verb: string, name?: string) =>
  commands.filter(
    (one): one is Command & { wroteAt: number } =>
      one.wroteAt !== undefined && one.argv[0] === verb && (name ?? one.argv[1]) === one.argv[1],
  );

/** The one scheduled time that a command is about. */
export function timeOf({ runs }: Books, command: Pick<Command, "argv" | "output">): number {
  const named = flagOf(command, "--run") ?? "";
  if (named.includes(":")) return Date.parse(named);
  const told =
    /(?<!skipped |confirmed |In doubt: )the run of (\S+(?:Z|:\d\d))/.exec(command.output)?.[1] ??
    "";
  return runs.find(({ job }) => job === named)?.time ?? Date.parse(told);
}

/** With `--from` and `--to`, `skip` closes the rows that were open, and `confirm` also the repeated and unknown ones. */
export function timesClosedBy(books: Books, command: Command): number[] {
  const { from, to } = rangeOf(command);
  if (Number.isNaN(from)) return [timeOf(books, command)];
  const unproven = command.argv[0] === "confirm" ? ["Repeated", "Unknown"] : [];
  const times = timesWith(command.rows ?? [], new Set([...OPEN, ...unproven]));
  return times.filter((time) => from <= time && time <= to);
}

/** The confirmations and skips of one time that were not refused, and not taken back. */
export const closingsOf = (books: Books, name: string, time: number, verbs = ["confirm", "skip"]) =>
  verbs
    .flatMap((verb) => writesOf(books, verb, name))
    .filter((one) => one.code === 0 && timesClosedBy(books, one).includes(time))
    .filter((one, i, all) =>
      all.slice(i).every(({ argv }) => argv[0] !== one.argv[0] || !argv.includes("--undo")),
    );

/** Since when the run counts as a success; Infinity if it does not. */
export function succeededAt(books: Books, run: Run): number {
  if (run.outcome === "succeeded") return run.endedAt;
  const confirm = writesOf(books, "confirm", run.name).find(
    (one) =>
      flagOf(one, "--run") === run.job ||
      (timesClosedBy(books, one).includes(run.time) &&
        runsOf(books, run.name, run.time).findLast(({ createdAt }) => createdAt < one.wroteAt) ===
          run),
  );
  return confirm?.wroteAt ?? Infinity;
}

/** Its work is done, or may be. */
export const mayBeDone = ({ outcome }: Run): boolean =>
  outcome === "succeeded" || outcome === "inDoubt";

/**
 * When the job has lost its Ledger, and nothing shows that its checkpoint is the newest one: it was deleted while no replica ran, or
 * restored without Redis. The product can know what was booked before `since`.
 */
export const lossesOf = ({ restores }: Books, job: BookedJob): { since: number; at: number }[] => [
  ...job.recreations.flatMap(({ at, isUnseen }) => (isUnseen ? { since: at, at } : [])),
  ...restores.filter(({ way }) => way !== "etcd"),
];

export const hasLostLedger = (books: Books, job: BookedJob, from: number, to: number): boolean =>
  lossesOf(books, job).some(({ at }) => from <= at && at <= to);

/** From the end of a program to the write of its result. */
const RECORDED_MS = 1_000;

/** Whether a restore without Redis has destroyed the record of what happened at this instant.  */
export const isLostInRestore = ({ restores }: Books, instant: number, by = Infinity): boolean =>
  restores.some(
    ({ way, since, at }) =>
      way !== "etcd" && since - RECORDED_MS < instant && instant < at && at <= by,
  );
