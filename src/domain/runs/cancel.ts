/** What the ledger and the history get of a request that is cancelled. Pure. */
import type { LockedCronJob } from "../../api/types.ts";
import type { Ledger, Entry } from "../formats/ledger.ts";
import type { PastRun } from "../formats/past-run.ts";
import type { Schedule } from "../schedule/schedule.ts";
import type { Upstreams } from "../after/upstream.ts";
import type { RunRequest } from "../formats/request.ts";
import { type CancelCause, ADVICE } from "../requests/cancel.ts";
import {
  isOpenRequest,
  withStoredRequest,
  requestName,
  asManual,
} from "../ledger/request-queue.ts";
import { backlogOf, hasTime } from "../ledger/backlog.ts";
import { periodsLeft } from "../requests/open.ts";
import { whyServed } from "../requests/succeeded.ts";
import { withRequestEnded } from "../requests/end.ts";
import { withOutdated } from "../after/outdated.ts";
import { piecesByPeriod, wasDone } from "../periods/repeats.ts";
import { manualJobName } from "../ledger/run-kind.ts";
import { withMissedPeriod } from "../periods/missed-lines.ts";
import { addMissedJob } from "../ledger/ledger.ts";
import type { PeriodRecords } from "../history/records.ts";
import type { RunPeriod } from "../formats/period-ranges.ts";
import { rfc3339 } from "../../base/text.ts";
import { commandFor } from "../../api/commands.ts";
import { linesOfTimes } from "../history/outcome.ts";

/** A time that has succeeded before is not missed, and neither is one that the schedule has still to decide. */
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
  if (!isOpenRequest(request)) return withStoredRequest(ledger, request);
  const dueUpTo = schedule?.unmovedAt(at) ?? at;
  const backlog = schedule && backlogOf(ledger, schedule);
  const left = periodsLeft(ledger, request).filter(
    ({ tick }) => tick <= dueUpTo && backlog?.schedule.lastFire(backlog.from, tick) !== tick,
  );
  const later = request.to <= dueUpTo ? (request.later?.count ?? 0) : 0;
  const message = `${requestName(request)} was cancelled, because ${cause}${restText(facts, request, left, later)}`;
  const unserved =
    request.upstream && left.filter(({ tick }) => whyServed(facts, request, tick) === undefined);
  const ended = withRequestEnded(
    withOutdated(ledger, request, unserved ?? [], facts.upstream),
    request,
    { state: "Cancelled", reason, message },
  );
  // Its times were open before, and stay so.
  if (request.source === "List") return ended;
  const piecesOf = piecesByPeriod(facts);
  const missed = left.filter((period) => !piecesOf(period).some(wasDone));
  const [first, last] = [missed[0], missed.at(-1)];
  if (first === undefined || last === undefined) return ended;
  const job = manualJobName(owner.metadata.name, asManual(request), first.tick);
  const entry: Entry = { at, tick: last.tick, decision: "Missed", reason, message, replica };
  return withMissedPeriod(
    addMissedJob(ended, entry, job, undefined, missed.length + later),
    last.previous,
  );
}

/** Each job of a pipeline has its own rest, so the command has no `--downstream`. */
function restText(
  { owner, schedule, past }: PeriodRecords,
  { kind, to, source }: RunRequest,
  left: readonly RunPeriod[],
  later: number,
): string {
  const [first, last] = [left[0], left.at(-1)];
  if (first === undefined || last === undefined) return "";
  const count = left.length + later;
  const [from, end] = [rfc3339(first.tick), rfc3339(later > 0 ? to : last.tick)];
  const text = `. ${count === 1 ? `${from} was` : `${count} times from ${from} to ${end} were`} not run`;
  if (source === "List")
    return `${text}${ADVICE}${commandFor(owner.metadata, "retry", "--all", "--from", from, "--to", end)}`;
  // A backfill would repeat the time even if another retry has repaired it since.
  if (kind === "Retry") return text;
  const written = schedule?.origin ?? schedule;
  const isSame = ({ tick }: RunPeriod, place: number): boolean =>
    written === undefined ||
    (place === 0 ? hasTime(written, tick) : written.next(left[place - 1]?.tick ?? 0) === tick);
  // The backfill of a follower would also repeat the times that it has had under an older schedule of its origin.
  const isOlderTime = ({ tick }: RunPeriod): boolean =>
    first.tick < tick &&
    tick < last.tick &&
    schedule?.origin !== undefined &&
    !hasTime(schedule.origin, tick);
  if (!left.every(isSame) || linesOfTimes(owner, past).some(isOlderTime))
    return `${text}. A new backfill would have other times, so check it with --dry-run`;
  return `${text}${ADVICE}${commandFor(owner.metadata, "backfill", "--from", from, "--to", end)}`;
}
