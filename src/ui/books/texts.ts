/** Periods in words, for the calendar and the dialogs. Times are in the job's zone. */
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { byText } from "../../client/requests/close.ts";
import { offsetsOf, readableTime } from "../../client/time/readable.ts";
import type { Records, Span } from "../../client/facts/records.ts";
import { isAccountedFor, type PeriodRow, type PeriodState } from "../../client/periods/rows.ts";
import { isSpanOpen, rowsText, spanRunsText } from "../../client/periods/proof.ts";
import { hasStarted, isResolution } from "../../domain/ledger/lines.ts";
import { isOpenState } from "../../domain/history/outcome.ts";
import { merged, spanOf, type TimeSpan } from "../../domain/formats/span.ts";
import { knownZone, timeText } from "../parts/time.tsx";
import { countText, hasSpan, rowsBegin, type JobPeriod } from "./periods.ts";

const MOST_SPANS = 3;

export function spanTexts(object: LockedCronJob, spans: readonly TimeSpan[]): string[] {
  const zone = knownZone(object);
  return spans.map(({ from, to }) => {
    const hasYear = [from, to].some((end) => /\d{4},/.test(timeText(end, zone)));
    // "1 Dec 2025 to 1 Dec" would look like one day. Seen from 1970, both ends get their year.
    const seenAt = hasYear ? 0 : Date.now();
    return [from, to].map((end) => readableTime(end, seenAt, offsetsOf(zone))).join(" to ");
  });
}

/** Such as `Period: Sun 1 Nov, 02:00 to Tue 1 Dec, 02:00.` Periods that join become one span. Empty if there is none. */
export function periodText(
  object: LockedCronJob,
  periods: readonly Pick<JobPeriod, "tick" | "previous" | "row">[],
): string {
  if (periods.length === 0) return "";
  const known = periods.filter(({ previous }) => previous !== undefined);
  const spans = merged(known.map(spanOf));
  const parts = spanTexts(object, spans.slice(0, MOST_SPANS));
  if (spans.length > MOST_SPANS) parts.push(`and ${spans.length - MOST_SPANS} more`);
  if (known.length < periods.length)
    parts.push(known.length === 0 ? "unknown" : `${periods.length - known.length} unknown`);
  return `${periods.length === 1 && !periods[0]?.row?.span ? "Period" : "Periods"}: ${parts.join("; ")}.`;
}

/** undefined unless other runs have done a part of these periods. */
export function missingPartText(
  object: LockedCronJob,
  rows: readonly Pick<PeriodRow, "missing">[],
): string | undefined {
  const spans = merged(rows.flatMap(({ missing = [] }) => missing));
  if (spans.length === 0) return undefined;
  return `Missing: ${spanTexts(object, spans).join("; ")}. No Job starts for only that part. Do it by hand, and then confirm the run.`;
}

/** The start and the pods of the Job that counts for the row. undefined if it has none. */
export function jobText(object: LockedCronJob, row: PeriodRow): string | undefined {
  const { line, span } = row;
  if (row.isEarly) return "This is before the job's first period.";
  if (span) return `This is ${spanRunsText(row)}. The history does not list its runs one by one.`;
  if (line?.job === undefined || !hasStarted(line) || isResolution(line)) return undefined;
  const { startedAt, podFailures = "unknown" } = line;
  return `${startText(object, startedAt)} Failed pods or restarts: ${podFailures}.`;
}

export const startText = (object: LockedCronJob, startedAt: number | undefined): string =>
  `Started: ${startedAt === undefined ? "unknown" : timeText(startedAt, knownZone(object))}.`;

/** The counts of `history --periods` for the same span. The time before the first period is named apart. */
export function verdictText(
  records: Records,
  periods: readonly JobPeriod[],
  span: Span,
  now: number,
): string {
  const own = periods.filter(({ standing }) => standing !== "early");
  const counts = countsText(records, own, span, now);
  return own.length < periods.length
    ? `${counts}, and nothing is recorded before the first period`
    : counts;
}

function countsText(
  records: Records,
  periods: readonly JobPeriod[],
  span: Span,
  now: number,
): string {
  const rows = periods.flatMap(({ row }) => row ?? []);
  if (rows.length === 0) return "No period is recorded";
  const closed = periods.filter(({ row }) => row && isAccountedFor(row));
  const soFar = isSpanOpen(records.object, span, now) ? " so far" : "";
  const verdict = `done once, confirmed or skipped${soFar}`;
  if (rowsBegin(records, span) > span.from)
    return `${countText(closed)} ${verdict}, and earlier runs have no record`;
  if (!hasSpan(periods)) return `${closed.length} of ${rows.length} ${verdict}`;
  const left = rows.filter((row) => !isAccountedFor(row));
  return left.length === 0 ? `All ${verdict}` : `Attention is needed for ${rowsText(left)}${soFar}`;
}

const STATE_TEXTS: Readonly<Partial<Record<PeriodState, string>>> = {
  Active: "Running",
  InDoubt: "In doubt",
  MayHaveRun: "In doubt",
  LeftOut: "Missed by policy",
  PassedOn: "Skipped by an edit",
  Repeated: "Its period, or a part of it, was also done by another run or by hand",
  Unknown: "In doubt: no record shows its result",
};

const SKIPPED_BEFORE = "Skipped in an upstream job";

export function stateText(
  { ledger }: Records,
  { tick, row, standing, isSure, isRequested }: JobPeriod,
): string {
  const skip = ledger.openTimes?.skips?.find((one) => one.tick === tick);
  if (skip !== undefined && standing === "skipped") return `Skipped${byText(skip.by)}`;
  if (standing === "suspended") return "In a suspension";
  if (row === undefined) {
    if (standing === "skipped") return SKIPPED_BEFORE;
    return isSure ? "Planned" : "Planned, unless a calendar changes it";
  }
  const { state, successes, line, missing } = row;
  if (isRequested) return "A retry or a backfill waits";
  if (standing === "passed") return whyPassedOn(row);
  if (missing !== undefined) return "Partly done by other runs";
  if (state === "InDoubt" && row.manualJob)
    return `In doubt: the manual Job ${row.manualJob} may have done its work. Its own Job did not succeed`;
  if (state === "Repeated" && successes > 1 && !row.span) return `Succeeded ${successes} times`;
  if (state === "InDoubt" && successes > 0) return "In doubt, after an earlier success";
  if (state === "Unknown" && successes > 0)
    return "In doubt: a Job has succeeded, but no record shows whether it had this whole period";
  const word = line?.reason === Reason.GivenUp ? "Skipped for good" : (STATE_TEXTS[state] ?? state);
  if (successes > 0 && isOpenState(state)) return `${word}, after an earlier success`;
  return state === "Confirmed" || state === "Skipped" ? word + byText(line?.requested) : word;
}

function whyPassedOn({ line }: PeriodRow): string {
  if (line?.reason === Reason.SkipRequested) return `Skipped${byText(line.requested)}`;
  return line?.reason === Reason.ScheduleChanged ? "Skipped by an edit" : SKIPPED_BEFORE;
}
