/**
 * When a status tells of the start or the end of a run. A write of it is the most expensive request of a run
 * (docs/design/operator.md#writes-of-the-status). Pure.
 */
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJobStatus } from "../../api/types.ts";
import type { Entry, Ledger } from "../../domain/formats/ledger.ts";
import { parseTime } from "../../base/text.ts";
import { resultsIn } from "../../domain/formats/past-run.ts";

/** What runs change can wait, ms. */
export const RUN_MS = 2_000;
/** A run that takes no longer is short, ms. */
export const SHORT_RUN_MS = 15_000;

/** What each run changes that goes well. */
const OF_EACH_RUN: ReadonlySet<string> = new Set<keyof LockedCronJobStatus>([
  "active",
  "activeCount",
  "token",
  "lock",
  "decisions",
  "lastScheduleTime",
  "lastEarlyTime",
  "lastSuccessfulTime",
  "lastResult",
  "usualRunSeconds",
  "successDeadline",
  "nextScheduleTime",
  "nextScheduleTimes",
  "movedTimes",
]);

/**
 * When this patch is due, wall clock, ms; undefined when it has more than the usual news of runs. After a short run, the start of the
 * next one waits for its end, so that one write tells of both.
 */
export function newsDueAt(
  patch: object,
  { decisions: told = [], nextScheduleTime = "" }: LockedCronJobStatus,
  ledger: Ledger | undefined,
  now: number,
): number | undefined {
  if (ledger === undefined || !Object.keys(patch).every((field) => OF_EACH_RUN.has(field)))
    return undefined;
  const toldUntil = parseTime(told.at(-1)?.time);
  const news = ledger.decisions.filter(({ at }) => at > toldUntil);
  // A wrong clock must not delay a status.
  if (news.length === 0 || news.some(({ at }) => at > now + RUN_MS)) return undefined;
  const { seconds = Infinity } = resultsIn(ledger.past).at(-1) ?? {};
  // Readers see by the next time in the status that it may lag.
  const mayWait = Date.parse(nextScheduleTime) <= now && seconds * 1000 <= SHORT_RUN_MS;
  const waitMs = ({ decision, reason }: Entry): number =>
    mayWait && decision === "Launched" && reason === Reason.Due ? SHORT_RUN_MS : 0;
  return Math.min(...news.map((entry) => entry.at + waitMs(entry)));
}
