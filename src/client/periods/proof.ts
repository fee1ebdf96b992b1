/** The periods of a job as they are exported, by `history --periods` and by the page. */
import { SCHEDULED_DATE_ENV } from "../../api/names.ts";
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { present } from "../../base/present.ts";
import { counted, parseTime, rfc3339 } from "../../base/text.ts";
import { namesOnlyDate } from "../../domain/ledger/each-time.ts";
import { dateOfTime } from "../../domain/periods/former-dates.ts";
import { hasStarted } from "../../domain/ledger/lines.ts";
import type { PastRun } from "../../domain/formats/past-run.ts";
import { jobsOfTriggers } from "../../domain/ledger/retries.ts";
import {
  contains,
  intervalOf,
  merged,
  overlaps,
  spanOf,
  type TimeSpan,
} from "../../domain/formats/span.ts";
import { isManual } from "../../domain/schedule/spec.ts";
import { shownJobTime } from "../time/local.ts";
import { manualWorkText } from "../advice/actions.ts";
import { csvText } from "../text/csv.ts";
import type { Records, Span } from "../facts/records.ts";
import { dueUpTo, nextScheduledTime } from "../facts/moved.ts";
import { isAccountedFor, type PeriodRow, type PeriodState } from "./rows.ts";
import { isEarlyUnknown, isLeftToLaterRun } from "./row.ts";
import { scheduleOf, writtenTimes } from "../facts/schedule.ts";

export interface PeriodEntry {
  scheduled: string;
  periodStart?: string;
  state: PeriodState;
  successes: number;
  reason?: string;
  job?: string;
  /** Who has stopped, confirmed or skipped it, or else who asked for its run. */
  person?: string;
  /** The API server has checked that name. */
  verified?: boolean;
  note?: string;
  /** When the pods of that Job could start. */
  started?: string;
  /** Failed pods and restarts inside that Job. Each may have done a part of the work. Absent if it is not known. */
  podFailures?: number;
  /** What the period lacks, if other runs have done a part of it: ISO 8601 intervals, with spaces between them. */
  missing?: string;
  /** The row stands for all the times of its period. It is this span, or a part of it: an ISO 8601 interval. */
  span?: string;
  /** The successes in that whole span. */
  spanRuns?: number;
}

export const PERIOD_COLUMNS = [
  "scheduled",
  "periodStart",
  "state",
  "successes",
  "reason",
  "job",
  "person",
  "verified",
  "note",
  "started",
  "podFailures",
  "missing",
  "span",
  "spanRuns",
] as const;

export function periodEntry({
  tick,
  previous,
  state,
  successes,
  line,
  missing,
  span,
}: PeriodRow): PeriodEntry {
  const {
    unverifiedUser: person,
    verifiedUser,
    note,
  } = (line?.reason === Reason.StopRequested ? line.stoppedBy : line?.requested) ?? {};
  return present({
    scheduled: rfc3339(tick),
    periodStart: previous === undefined ? undefined : rfc3339(previous),
    state,
    successes,
    reason: line?.reason === state ? undefined : line?.reason || undefined,
    job: line?.job,
    person,
    verified: person === undefined ? undefined : verifiedUser !== undefined,
    note,
    started:
      line?.job === undefined || line.startedAt === undefined ? undefined : rfc3339(line.startedAt),
    podFailures: line?.podFailures,
    missing: missing?.map(intervalOf).join(" "),
    span: span && intervalOf(span),
    spanRuns: span?.runs,
  });
}

/** The state that a person reads. A result that nobody knows has one word, while CSV and JSON keep the exact state. */
export const shownState = <State extends string>(state: State): State | "InDoubt" =>
  state === "MayHaveRun" || state === "Unknown" ? "InDoubt" : state;

export const periodsCsv = (entries: readonly PeriodEntry[]): string =>
  csvText([PERIOD_COLUMNS, ...entries.map((entry) => PERIOD_COLUMNS.map((name) => entry[name]))]);

/** So many runs, rows or spans are named in one sentence. */
const MOST_NAMED = 5;

function someOf(names: readonly string[]): string {
  const more = names.length - MOST_NAMED;
  return names.slice(0, MOST_NAMED).join(", ") + (more > 0 ? ` and ${more} more` : "");
}

export const spansText = (object: LockedCronJob, spans: readonly TimeSpan[]): string =>
  someOf(
    spans.map(({ from, to }) => `${shownJobTime(object, from)} to ${shownJobTime(object, to)}`),
  );

/** undefined unless other runs have done a part of the period. */
export const missingText = (
  object: LockedCronJob,
  { tick, missing }: PeriodRow,
): string | undefined =>
  missing &&
  `Other runs have done a part of the period of ${shownJobTime(object, tick)}. It lacks ${spansText(object, missing)}. Do that part by hand, and then confirm the run.`;

/** Such as `12 periods and 1 range`. */
export function rowsText(rows: readonly (PeriodRow | undefined)[]): string {
  const spans = rows.filter((row) => row?.span).length;
  return [
    rows.length > spans && counted(rows.length - spans, "period"),
    spans > 0 && counted(spans, "range"),
  ]
    .filter(Boolean)
    .join(" and ");
}

/** Such as `part of a range of 8760 runs`. How many of them lie in a part is not stored. undefined for the row of one time. */
export function spanRunsText(row: PeriodRow): string | undefined {
  const { span } = row;
  if (span && row.isEarly) return "a range before the first period";
  if (span?.runs === undefined) return span && "a range";
  return `${contains(spanOf(row), span) ? "" : "part of "}a range of ${counted(span.runs, "run")}`;
}

function storedText(object: LockedCronJob, rows: readonly PeriodRow[]): string | undefined {
  const spans = [...new Set(rows.map(({ span }) => span))].flatMap((span) =>
    span?.runs === undefined ? [] : `${spansText(object, [span])} (${counted(span.runs, "run")})`,
  );
  return spans.length === 0
    ? undefined
    : `The history lacks the single runs of a range. Stored as succeeded: ${someOf(spans)}.`;
}

/** Those that started in the span, or may have done the work of one of its rows. Successes first, because they may have doubled work. */
function manualRunsIn(
  { object, past }: Records,
  rows: readonly PeriodRow[],
  span: Span,
): PastRun[] {
  // Each run of such a job is a row.
  if (isManual(object.spec)) return [];
  const triggered = jobsOfTriggers(object.metadata.name, past);
  // Friday is skipped, and Saturday, which has both days, is repaired by hand. So the proof of Friday names that run too.
  const sharesHours = (time: number): boolean =>
    [{ tick: time }, ...past.filter(({ tick }) => tick === time)].some((period) =>
      rows.some((row) => overlaps(spanOf(row), spanOf(period))),
    );
  const isInSpan = ({ tick, mayHaveDone, told }: PastRun): boolean =>
    told
      ? rows.some((row) => overlaps(spanOf(row), told))
      : (span.from <= tick && tick <= span.to) ||
        (mayHaveDone !== undefined && sharesHours(mayHaveDone));
  return past
    .filter((line) => triggered.has(line.job ?? "") && hasStarted(line) && isInSpan(line))
    .toSorted((a, b) => Number(b.outcome === "Succeeded") - Number(a.outcome === "Succeeded"));
}

/** The span has an end, and a scheduled time may still come before it. */
export function isSpanOpen(object: LockedCronJob, { to }: Span, now: number): boolean {
  const next = writtenTimes(object)?.next(dueUpTo(object, now)) ?? Infinity;
  const told = parseTime(nextScheduledTime(object));
  return to < Infinity && (told > now ? told : next) <= to;
}

/** The count of each state, and whether the proof passes. */
export function verdictText(
  object: LockedCronJob,
  rows: readonly PeriodRow[],
  span: Span,
  now: number,
): string {
  if (rows.length === 0) return "No run of this range has been due.";
  const counts = [...Map.groupBy(rows, ({ state }) => shownState(state))].map(
    ([state, some]) => `${some.length} ${state}`,
  );
  const left = rows.filter((row) => !isAccountedFor(row)).length;
  const verdict =
    left === 0
      ? "Each is done once, confirmed or skipped"
      : `${left} ${left === 1 ? "needs" : "need"} attention`;
  return `${rowsText(rows)}${isSpanOpen(object, span, now) ? " so far" : ""}: ${counts.join(", ")}. ${verdict}.`;
}

/** The periods join after a skip, which is of no use to a program that reads only its date. */
function skippedDatesText(
  { object, ledger, past }: Records,
  rows: readonly PeriodRow[],
): string | undefined {
  const skipped = rows.filter(isLeftToLaterRun);
  if (skipped.length === 0 || !namesOnlyDate(object.spec)) return undefined;
  const schedule = scheduleOf(object);
  const dateOf = ({ tick }: { tick: number }): string =>
    dateOfTime(ledger.openTimes, schedule, tick);
  // An edit skips the second run of a date, and an hourly job has 23 others.
  const others = [...rows.filter((row) => !isLeftToLaterRun(row)), ...past.filter(hasStarted)];
  const served = new Set(others.map(dateOf));
  const dates = [...new Set(skipped.map(dateOf))].filter((date) => !served.has(date));
  return dates.length === 0
    ? undefined
    : `These dates were skipped and are not done, because no later run gets them as ${SCHEDULED_DATE_ENV}: ${someOf(dates)}.`;
}

/** The verdict, and what it does and does not prove. Each sentence after the verdict has its own line. */
export function periodsSummary(
  records: Records,
  rows: readonly PeriodRow[],
  span: Span,
  now: number,
): string {
  const { object } = records;
  const verdict = verdictText(object, rows, span, now);
  if (rows.length === 0) return `${verdict}\n`;
  const manual = manualRunsIn(records, rows, span);
  const dated = manual.flatMap(({ job, told }) =>
    told ? `${job} (${spansText(object, [told])})` : [],
  );
  const undated = manual.flatMap(({ job, told, outcome }) => (told ? [] : `${job} (${outcome})`));
  const periods = merged(rows.filter(({ previous }) => previous !== undefined).map(spanOf));
  const repeated = merged(rows.flatMap((row) => row.repeated ?? []));
  const early = rows.filter(isEarlyUnknown).map(spanOf);
  const restarted = rows
    .filter(({ line }) => line?.outcome === "Succeeded" && (line.podFailures ?? 0) > 0)
    .map(({ line }) => `${line?.job} (${line?.podFailures})`);
  const lines = [
    verdict,
    periods.length > 0 && `That is the work from ${spansText(object, periods)}.`,
    skippedDatesText(records, rows),
    storedText(object, rows),
    early.length > 0 &&
      `Before the job's first period, and without a record: ${spansText(object, early)}.`,
    repeated.length > 0 && `Done more than once: ${spansText(object, repeated)}.`,
    ...rows
      .flatMap((row) => missingText(object, row) ?? manualWorkText(object, row) ?? [])
      .slice(0, MOST_NAMED),
    rows.some((row) => row.state === "Waiting" && isLeftToLaterRun(row)) &&
      "A run that a person or an edit has skipped is Waiting until a later run has succeeded.",
    dated.length > 0 && `These manual runs had a date, and have succeeded: ${someOf(dated)}.`,
    undated.length > 0 && `The proof does not count these manual runs: ${someOf(undated)}.`,
    restarted.length > 0 &&
      `Pods have failed or restarted inside these Jobs, so their program may have run more than once: ${someOf([...new Set(restarted)])}.`,
  ];
  return lines.filter(Boolean).join("\n") + "\n";
}
