/** What cancels a request, and what the history gets of it. Pure. */
import { commandFor } from "../../api/commands.ts";
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { clipped, rfc3339 } from "../../base/text.ts";
import { earlierJobs, type Upstreams } from "../after/upstream.ts";
import type { PastRun } from "../history/past-run.ts";
import { backlogOf, hasTime } from "../ledger/backlog.ts";
import { addMissedJob, type Entry, type Ledger } from "../ledger/ledger.ts";
import type { RunPeriod } from "../ledger/period-ranges.ts";
import { backfillOf, manualJobName, type Annotated } from "../manual/manual.ts";
import { cancellationOf } from "../manual/queued-request.ts";
import { linesOfTimes } from "../open-times/outcome.ts";
import type { PeriodRecords } from "../periods/records.ts";
import { piecesByPeriod, wasDone } from "../periods/repeats.ts";
import type { Schedule } from "../schedule/schedule.ts";
import { withRequestEnded } from "./end.ts";
import { namedBackfill, periodsLeft } from "./open.ts";
import { withOutdated } from "./outdated.ts";
import {
  asManual,
  findRequest,
  isOpenRequest,
  requestName,
  withStoredRequest,
  type RunRequest,
} from "./request.ts";
import { whyServed } from "./succeeded.ts";
import { withMissedPeriod } from "../ledger/period.ts";

export interface CancelCause {
  reason: Reason;
  /** Stands behind "because". */
  cause: string;
}

const because = (cause: string): CancelCause => ({ reason: Reason.BackfillCancelled, cause });

/** Why it has to be cancelled now; undefined when it goes on. */
export function whyCancelled(
  owner: Annotated,
  { id, source, state, isNamed }: Pick<RunRequest, "id" | "source" | "state" | "isNamed">,
  upstream: Upstreams | undefined,
): CancelCause | undefined {
  const asked = cancellationOf(owner, id);
  if (asked !== undefined)
    return because(`${clipped(asked.user ?? "a person", 128)} asked for that`);
  if (source === "Upstream") {
    const jobs = upstream?.ok === true ? [...earlierJobs(upstream.jobs).values()] : [];
    const job = jobs.findLast(({ ledger }) => findRequest(ledger, id)?.downstream?.isCancelled);
    return job && because(`it was cancelled in ${job.owner.metadata.name}`);
  }
  if (backfillOf(owner) === undefined && source !== "List")
    return because("a person or a deploy removed its annotation");
  return isNamed && state === "Open" && namedBackfill(owner)?.id !== id
    ? { reason: Reason.Superseded, cause: "another request replaced it in the annotation" }
    : undefined;
}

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

const ADVICE = ". To run the rest: ";

/** The command is right at the cancellation. Days later it could repeat times, or mean others. */
export const withoutAdvice = (message: string): string => message.split(ADVICE)[0] ?? message;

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
