/**
 * This file writes and reads runs that are over as lines of CSV. The ledger keeps the newest lines, and the history all of them
 * (history.ts). People get the same lines from `lockedcron history`.
 */
import { memoized } from "../../base/memo.ts";
import { orNone, present } from "../../base/present.ts";
import { rfc3339 } from "../../base/text.ts";
import { intervalOf, parseInterval, type TimeSpan } from "./span.ts";

export interface PastRun {
  /** The scheduled time, ms. */
  tick: number;
  outcome: Outcome;
  /** Why it has this outcome; empty after a success. */
  reason: string;
  /** When its pods could start first, ms. */
  startedAt?: number;
  seconds?: number;
  /** Of the container that failed. */
  exitCode?: number;
  /** Why that container ended, such as `OOMKilled`. */
  exitReason?: string;
  attempt?: number;
  token?: number;
  /** The replica that started it, or that recorded it as missed. */
  replica: string;
  job?: string;
  /** So many scheduled times up to `tick` were missed together. */
  count?: number;
  /** The interval of `@every` when they were missed. */
  intervalSeconds?: number;
  /** Where its period began, ms. periods/line-periods.ts infers it for a line that lacks it. */
  previous?: number;
  /** Of a manual run, a confirmation or a skip. */
  requested?: Requested;
  stoppedBy?: Requested;
  /**
   * The failed pods of its Job, plus the restarts of the program's containers. If pods were removed unseen, there may have been more,
   * but 0 is certain. Absent: it is not known.
   */
  podFailures?: number;
  /** Of a manual run: the scheduled time whose work it may have done, ms. See history/manual-repairs.ts. */
  mayHaveDone?: number;
  /** Of a manual run that has succeeded: the work of the date or the period that it was told. See periods/manual-work.ts. */
  told?: TimeSpan;
  /**
   * The line speaks of all from here to `tick`, ms, whatever times that has: a person has confirmed it or given it up, or a job in
   * spec.after has left it out. The line has no `previous`, because a backfill of `tick` would get that whole span as its period.
   */
  spanFrom?: number;
}

/** Who asked for a manual run, and what it changed. Of the values of variables and arguments, it has only `date`. */
export interface Requested {
  /** Everyone who may ask for a run can write any name. */
  unverifiedUser?: string;
  /** The same name, if the API server has checked it. */
  verifiedUser?: string;
  /** The field manager that wrote the request. A program chooses this name itself. */
  tool?: string;
  /** The names of the variables. */
  env?: string[];
  /** It had another command or other arguments. */
  args?: true;
  /** What a person has put into the operator's variables of an external Job: a date, an instant, or a period as an interval of ISO 8601. */
  date?: string;
  /** An external Job lacks a date that its template names. */
  lacksDate?: true;
  /** Of a confirmation or a skip. */
  note?: string;
}

/** A run is Stopped by the operator, or because its Job was deleted. For Skipped, see `isSkipped` in ledger/lines.ts. */
export const OUTCOMES = ["Succeeded", "Failed", "Stopped", "Missed", "Skipped"] as const;
export type Outcome = (typeof OUTCOMES)[number];

/** The newest runs that are over. */
export interface Past {
  /** How many there were since the ledger was created. */
  count: number;
  lines: readonly string[];
}

/** `count` scheduled times from `first` to `last`, ms, both included. */
export interface TimeRange {
  first: number;
  last: number;
  count: number;
}

/** The cells that each line has. */
export const COLUMNS = [
  "scheduled",
  "outcome",
  "reason",
  "started",
  "seconds",
  "exitCode",
  "exitReason",
  "attempt",
  "token",
  "replica",
  "job",
  "count",
] as const;

/**
 * The line of a run. Further cells follow COLUMNS, up to the last one that is not empty. A reader passes over the cells that it does
 * not know, so a new cell goes to the end. The seventh further cell stays empty: see migrations/lines.ts.
 */
export function lineOf(run: PastRun): string {
  const { tick, startedAt, outcome, seconds, exitCode, attempt, token, job, count } = run;
  const period = run.previous === undefined ? "" : (tick - run.previous) / 1000;
  const furtherCells = [
    run.requested ? cellOf(run.requested) : "",
    period,
    run.stoppedBy ? cellOf(run.stoppedBy) : "",
    run.intervalSeconds ?? "",
    run.podFailures ?? "",
    run.mayHaveDone === undefined ? "" : rfc3339(run.mayHaveDone),
    "",
    run.spanFrom ?? "",
    run.told ? intervalOf(run.told) : "",
  ];
  return joinCells([
    rfc3339(tick),
    outcome,
    safeWord(run.reason),
    startedAt === undefined ? "" : rfc3339(startedAt),
    seconds,
    exitCode,
    safeWord(run.exitReason),
    attempt,
    token,
    safeWord(run.replica),
    job,
    count,
    ...furtherCells,
  ]);
}

/** A person as the query of a URL, which has no comma and no line break. */
function cellOf({
  unverifiedUser: user,
  verifiedUser,
  tool,
  env = [],
  args,
  date,
  lacksDate,
  note,
}: Requested): string {
  const query = new URLSearchParams(
    present({ user, tool, args: args && "changed", date, lacks: lacksDate && "date", note }),
  );
  if (verifiedUser !== undefined) query.set("verified", "1");
  for (const name of env) query.append("env", name);
  return query.toString();
}

function requestedIn(cell: string): Requested {
  const query = new URLSearchParams(cell);
  const user = query.get("user") ?? undefined;
  return present({
    unverifiedUser: user,
    verifiedUser: query.has("verified") ? user : undefined,
    tool: query.get("tool") ?? undefined,
    env: orNone(query.getAll("env")),
    args: query.has("args") || undefined,
    date: query.get("date") ?? undefined,
    lacksDate: query.has("lacks") || undefined,
    note: query.get("note") ?? undefined,
  });
}

/** The run of a line; undefined for a line that this release cannot read. */
export function runOfLine(line: string): PastRun | undefined {
  const [
    scheduled = "",
    outcome,
    reason = "",
    started = "",
    seconds,
    exitCode,
    exitReason,
    attempt,
    token,
    replica = "",
    job,
    count,
    requested,
    period,
    stoppedBy,
    interval,
    podFailures,
    mayHaveDone,
    _unused,
    spanFrom,
    told,
  ] = line.split(",");
  const tick = Date.parse(scheduled);
  if (Number.isNaN(tick) || !isOutcome(outcome)) return undefined;
  return present({
    tick,
    outcome,
    reason,
    replica,
    startedAt: started === "" ? undefined : Date.parse(started),
    seconds: numberIn(seconds),
    exitCode: numberIn(exitCode),
    exitReason: exitReason === "" ? undefined : exitReason,
    attempt: numberIn(attempt),
    token: numberIn(token),
    job: job || undefined,
    mayHaveDone: mayHaveDone ? Date.parse(mayHaveDone) : undefined,
    told: told ? parseInterval(told) : undefined,
    spanFrom: numberIn(spanFrom),
    count: numberIn(count),
    intervalSeconds: numberIn(interval),
    podFailures: numberIn(podFailures),
    previous: period ? tick - 1000 * Number(period) : undefined,
    requested: requested ? requestedIn(requested) : undefined,
    stoppedBy: stoppedBy ? requestedIn(stoppedBy) : undefined,
  });
}

/** All of COLUMNS, and the further cells up to the last one that is not empty. */
export function joinCells(cells: readonly (string | number | undefined)[]): string {
  const last = cells.findLastIndex((cell) => (cell ?? "") !== "");
  return cells.slice(0, Math.max(COLUMNS.length, last + 1)).join(",");
}

const PERIOD_CELL = COLUMNS.length + 1;

/** The line with this period. Its other cells stay as they are, also those of a newer release. */
export function withPeriodCell(line: string, ms: number | undefined): string {
  const cells = line.split(",");
  cells[PERIOD_CELL] = ms === undefined ? "" : String(ms / 1000);
  return joinCells(cells);
}

export const hasPeriodCell = (line: string): boolean =>
  Boolean(line.split(",", PERIOD_CELL + 1)[PERIOD_CELL]);

/** The runs of the lines that this release can read. */
export const runsOfLines = (lines: readonly string[] = []): PastRun[] =>
  lines.flatMap((line) => runOfLine(line) ?? []);

const decoded = memoized((lines: readonly string[]): readonly PastRun[] => runsOfLines(lines));

/** The results that these stored lines stand for. Each version of a ledger, or of a History, is decoded once, and only if it is asked. */
export function resultsIn({ lines }: Pick<Past, "lines"> = NO_PAST): readonly PastRun[] {
  return decoded(lines);
}

const NO_PAST: Past = { count: 0, lines: [] };

/** The text without what could break a line or make it long. Reasons come from other programs, too. */
const safeWord = (text = ""): string => text.replaceAll(/[^\w.-]/g, "").slice(0, 63);

const numberIn = (text = ""): number | undefined => (text === "" ? undefined : Number(text));

const isOutcome = (text: unknown): text is Outcome =>
  (OUTCOMES as readonly unknown[]).includes(text);
