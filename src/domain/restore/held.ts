/** Records the times that a restore has lost: as `Restored` if they were decided, and as `MayHaveRun` if no record tells. Pure. */
import { REVIEWED_ANNOTATION } from "../../api/names.ts";
import { Reason } from "../../api/reasons.ts";
import { backlogOf } from "../ledger/backlog.ts";
import { missedRuns } from "../ledger/missed-text.ts";
import { addMissed, withEntry } from "../ledger/ledger.ts";
import type { Entry, Ledger, Retry } from "../formats/ledger.ts";
import type { RunPeriod } from "../formats/period-ranges.ts";
import { cancelRetry, manualOfTry, tryOf } from "../ledger/retries.ts";
import type { TimeRange } from "../formats/past-run.ts";
import type { Schedule } from "../schedule/index.ts";
import { parseTime, rfc3339 } from "../../base/text.ts";
import { skippedPeriod } from "../ledger/cursor.ts";
import { missedRun, withNewResult } from "../ledger/results.ts";
import { asRanges, withTimesOpen } from "../ledger/open-times.ts";
import { cursorOfPeriods, endOfLastPeriod, withCursorAt } from "../periods/cursor-record.ts";
import type { RestoreFacts } from "./facts.ts";

const WHY = {
  [Reason.Restored]: "decided before the restore, and the record is lost",
  [Reason.MayHaveRun]: "held back, in doubt: no record shows whether that ran before the restore",
} as const;
export type Why = keyof typeof WHY;

export const isOfRestore = (reason: Reason): reason is Why => reason in WHY;

/** `restore.problem` keeps so many characters. */
const MAX_PROBLEM = 1_000;

/** Friday is skipped in the backup, and a backfill may have done it since. Saturday's run must not get those hours. */
export function withSkipHeld(ledger: Ledger, scene: RestoreFacts): Ledger {
  const cursor = cursorOfPeriods(ledger);
  const skipped = skippedPeriod(cursor);
  if (skipped === undefined || endOfLastPeriod(ledger, cursor) !== skipped.previous) return ledger;
  return withRequestedHeld(withCursorAt(ledger, skipped.tick), [skipped], scene);
}

/** The ledger in which each undecided time that was due by the instant `until` is held back, because it may have run. */
export const holdDue = (ledger: Ledger, until: number, scene: RestoreFacts): Ledger =>
  passOver(ledger, (s, from) => s.lastDue(from, until), Reason.MayHaveRun, scene);

/** Cancels a try that may have started since the backup, and asks a person to look at its time. */
export function holdRetry(
  ledger: Ledger,
  retry: Pick<Retry, "id" | "tick">,
  scene: RestoreFacts,
): Ledger {
  const { owner } = scene;
  const what = `attempt ${tryOf(manualOfTry(retry))} of run ${rfc3339(retry.tick)} was`;
  const entry = entryFor(retry.tick, Reason.MayHaveRun, what, scene);
  const problem = `Run ${rfc3339(retry.tick)} is in doubt: it waited for an automatic retry in the backup, and may have had it since`;
  return asRestored(cancelRetry(ledger, owner.metadata.name, retry, entry), scene, problem);
}

/** The open times up to the one that `lastOf` finds are decided, and recorded. */
export function passOver(
  ledger: Ledger,
  lastOf: (schedule: Schedule, from: number) => number | null,
  why: Why,
  scene: RestoreFacts,
): Ledger {
  if (scene.schedule === undefined) return ledger;
  const { from, schedule } = backlogOf(ledger, scene.schedule);
  const last = lastOf(schedule, from);
  if (last === null) return ledger;
  const { count, text } = missedRuns(schedule, from, last);
  const decided = { ...ledger, lastTick: Math.max(ledger.lastTick, last) };
  const first = schedule.next(from) ?? last;
  return record(decided, entryFor(last, why, text, scene), { first, count }, scene);
}

export function entryFor(
  tick: number,
  reason: Why,
  what: string,
  { now, replica }: RestoreFacts,
): Entry {
  const message = `${what} ${WHY[reason]}`;
  return { at: now, tick, decision: "Missed", reason, message, replica };
}

/** A time that may have run counts as missed, and is listed for review. A time that was decided only gets a line `Skipped`. */
export function record(
  ledger: Ledger,
  entry: Entry,
  { first, count }: Pick<TimeRange, "first" | "count">,
  scene: RestoreFacts,
): Ledger {
  if (entry.reason === Reason.MayHaveRun) {
    return withReviewFrom(addMissed(ledger, entry, { count }), first, scene);
  }
  return withNewResult(withEntry(ledger, entry), {
    ...missedRun(entry, { count }),
    outcome: "Skipped",
  });
}

/** Whether a person has reviewed the earlier restore of this instant. */
const wasReviewed = (at: number, { owner, now }: RestoreFacts): boolean =>
  at <= parseTime(owner.metadata.annotations?.[REVIEWED_ANNOTATION]) && at < now;

/** The ledger in which the review of a restore reaches back to this time. */
function withReviewFrom(ledger: Ledger, tick: number, scene: RestoreFacts): Ledger {
  const { now } = scene;
  const { at = 0, from = tick } = ledger.heldBack ?? {};
  const isReviewed = wasReviewed(at, scene);
  return { ...ledger, heldBack: { at: now, from: isReviewed ? tick : Math.min(from, tick) } };
}

/** Opens the times of a request as `MayHaveRun`, also those that have succeeded before: the request may have done them a second time. */
export function withRequestedHeld(
  ledger: Ledger,
  periods: readonly RunPeriod[],
  scene: RestoreFacts,
): Ledger {
  const openTimes = withTimesOpen(ledger.openTimes ?? {}, asRanges(periods, "MayHaveRun"));
  return withReviewFrom({ ...ledger, openTimes }, periods[0]?.tick ?? Infinity, scene);
}

/**
 * The ledger with the note that it was restored now.
 * @param problem what a person has to know of this restore. The problems of earlier restores stay until a person has reviewed them.
 */
export function asRestored(ledger: Ledger, scene: RestoreFacts, problem?: string): Ledger {
  const { now } = scene;
  const { at = 0, problem: earlier } = ledger.restore ?? {};
  const isReviewed = wasReviewed(at, scene);
  const problems = new Set([isReviewed ? undefined : earlier, problem].flatMap((one) => one ?? []));
  const text = [...problems].join(". ").slice(-MAX_PROBLEM);
  return { ...ledger, restore: { at: now, ...(text !== "" && { problem: text }) } };
}
