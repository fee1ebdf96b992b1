/** This file records in the ledger that a backfill or a retry is cancelled, and which of its times were not run. Pure. */
import type { LockedCronJob } from "../../api/types.ts";
import type { Ledger, Entry } from "../formats/ledger.ts";
import type { PastRun } from "../formats/past-run.ts";
import type { Schedule } from "../schedule/schedule.ts";
import type { Upstreams } from "../after/upstream.ts";
import type { RunRequest } from "../formats/request.ts";
import type { CancelCause } from "../requests/cancel.ts";
import {
  isOpenRequest,
  withStoredRequest,
  requestName,
  asManual,
} from "../ledger/request-queue.ts";
import { backlogOf, hasTime } from "../ledger/backlog.ts";
import { periodsLeft } from "../requests/open.ts";
import { whyServed } from "../requests/served.ts";
import { withRequestEnded } from "../requests/end.ts";
import { withOutdated } from "../after/outdated.ts";
import { mayBeDone } from "../periods/coverage.ts";
import { piecesByPeriod } from "../periods/repeats.ts";
import { manualJobName } from "../ledger/run-kind.ts";
import { addMissedJob } from "../ledger/ledger.ts";
import type { PeriodRecords } from "../history/records.ts";
import type { RunPeriod } from "../formats/period-ranges.ts";
import { rfc3339 } from "../../base/text.ts";
import { linesOfTimes } from "../history/outcome.ts";

/**
 * The ledger after the cancellation. A backfill of Monday to Friday is cancelled after Tuesday, so one line records Wednesday to Friday
 * as missed. A time that has succeeded before, or may have, is not among them, and neither is one that the schedule has still to decide.
 */
export function withRequestCancelled(
  facts: {
    owner: LockedCronJob;
    ledger: Ledger;
    past: readonly PastRun[];
    schedule?: Schedule | undefined;
    upstream?: Upstreams | undefined;
  },
  open: RunRequest,
  { reason, cause, at, replica }: CancelCause & Pick<Entry, "at" | "replica">,
): Ledger {
  const { owner, ledger, schedule } = facts;
  const request: RunRequest = {
    ...open,
    ...(open.downstream && { downstream: { ...open.downstream, isCancelled: true } }),
  };
  // This job's part has ended, so only the jobs after it have something to cancel.
  if (!isOpenRequest(request)) return withStoredRequest(ledger, request);
  const dueUpTo = schedule?.unmovedAt(at) ?? at;
  const backlog = schedule && backlogOf(ledger, schedule);
  const isLeftToSchedule = (tick: number): boolean =>
    backlog?.schedule.lastFire(backlog.from, tick) === tick;
  const left = periodsLeft(request).filter(
    ({ tick }) => tick <= dueUpTo && !isLeftToSchedule(tick),
  );
  // Of the times whose periods are not fixed yet, only the number is known.
  const laterCount = request.to <= dueUpTo ? (request.later?.count ?? 0) : 0;
  const message = `${requestName(request)} was cancelled, because ${cause}${restText(facts, request, left, laterCount)}`;
  const unserved =
    request.upstream && left.filter(({ tick }) => whyServed(facts, request, tick) === undefined);
  const ended = withRequestEnded(
    withOutdated(ledger, request, unserved ?? [], facts.upstream),
    request,
    { state: "Cancelled", reason, message },
  );

  // The times of `retry --all` were open before, and stay so.
  if (request.source === "List") return ended;
  const piecesOf = piecesByPeriod(facts);
  const missed = left.filter((period) => !piecesOf(period).some(mayBeDone));
  const first = missed[0];
  const last = missed.at(-1);
  if (first === undefined || last === undefined) return ended;
  const job = manualJobName(owner.metadata.name, asManual(request), first.tick);
  const entry: Entry = { at, tick: last.tick, decision: "Missed", reason, message, replica };
  return addMissedJob(ended, entry, job, {
    count: missed.length + laterCount,
    previous: last.previous,
  });
}

/** The end of the message: which times were not run, and whether a new backfill would have others. */
function restText(
  { owner, schedule, past }: PeriodRecords,
  { kind, to, source }: RunRequest,
  left: readonly RunPeriod[],
  laterCount: number,
): string {
  const first = left[0];
  const last = left.at(-1);
  if (first === undefined || last === undefined) return "";
  const end = rfc3339(laterCount > 0 ? to : last.tick);
  const count = left.length + laterCount;
  const from = rfc3339(first.tick);
  const text = `. ${count === 1 ? `The run of ${from}` : `${count} runs from ${from} to ${end}`} did not start`;
  if (source === "List" || kind === "Retry") return text;
  const written = schedule?.origin ?? schedule;
  // After an edit from daily to hourly, a new backfill of Wednesday to Friday would have 49 times instead of three.
  const isStillScheduled = ({ tick }: RunPeriod, place: number): boolean =>
    written === undefined ||
    (place === 0 ? hasTime(written, tick) : written.next(left[place - 1]?.tick ?? 0) === tick);
  // The backfill of a follower would also repeat the times that it has had under an earlier schedule of its origin.
  const isOfEarlierSchedule = ({ tick }: RunPeriod): boolean =>
    first.tick < tick &&
    tick < last.tick &&
    schedule?.origin !== undefined &&
    !hasTime(schedule.origin, tick);
  if (!left.every(isStillScheduled) || linesOfTimes(owner, past).some(isOfEarlierSchedule))
    return `${text}. A new backfill would have other runs, so check it with --dry-run`;
  return text;
}
