/** Triggers and backfills that start no run: they were replaced, cancelled, stopped or taken before, or they are not valid. */
import { commandFor } from "../../api/commands.ts";
import { EventReason, Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { rfc3339 } from "../../base/text.ts";
import type { TimeRange } from "../history/past-run.ts";
import { rangeOf } from "../ledger/backlog.ts";
import {
  askedTriggers,
  cursorOf,
  hasEnded,
  hasRequest,
  isDropped,
  openTriggers,
  singleRequests,
  wasDoneBefore,
  scheduleFor,
} from "../ledger/requests-done.ts";
import {
  backfillOf,
  jobsToStop,
  manualJobName,
  triggeredJob,
  type Manual,
} from "../manual/manual.ts";
import { replacedIn, type Replaced } from "../manual/replaced.ts";
import { warning, type PolicyInput } from "./types.ts";
import { isOurTurn } from "./timing.ts";
import type { Decision } from "./steps.ts";
import { startedBySchedule } from "../gates/backfill.ts";

export function decideRequests(known: PolicyInput): Decision | undefined {
  const { input, owner, ledger } = known;
  // ORDER: no time is recorded as missed while the cluster is paused.
  if (input.clusterPause !== undefined) return undefined;
  const step = dropReplaced(known) ?? dropStopped(known) ?? passOver(known) ?? passStarted(known);
  if (step !== undefined) return isOurTurn(input, `request ${step.message}`) ? step : undefined;
  const invalid = [askedTriggers(owner, ledger).find(({ ok }) => !ok), backfillOf(owner)]
    .flatMap((one) => (one?.ok === false ? [one.message] : []))
    .join(". ");
  if (invalid === "") return undefined;
  return warning(input, Reason.InvalidAnnotation, EventReason.InvalidAnnotation, invalid);
}

function dropReplaced(known: PolicyInput): Decision | undefined {
  for (const replaced of replacedIn(known.owner)) {
    const { request, isRemoved } = replaced;
    const lost = isDropped(known.ledger, request) ? undefined : lostRuns(known, replaced);
    if (lost === undefined) continue;
    const job = manualJobName(known.owner.metadata.name, request, lost.first);
    const runs = lost.count === 1 ? "its run" : `${lost.count} of its runs`;
    const message = isRemoved
      ? cancelledText(known.owner, request, lost)
      : `another request replaced ${request.kind} ${request.id} in the annotation before ${runs} started. lockedcron ${request.kind} never replaces a request`;
    return {
      do: "dropRequest",
      request,
      jobName: job,
      tick: lost.last,
      count: lost.count,
      reason: isRemoved ? Reason.BackfillCancelled : Reason.Superseded,
      message,
    };
  }
  return undefined;
}

function cancelledText({ metadata }: LockedCronJob, { id }: Manual, lost: TimeRange): string {
  const times = lost.count === 1 ? "1 time was" : `${lost.count} times were`;
  const range = ["--from", rfc3339(lost.first), "--to", rfc3339(lost.last)];
  return `backfill ${id} was cancelled, because a person or a deploy removed its annotation. ${times} not run. To run the rest: ${commandFor(metadata, "backfill", ...range)}`;
}

/** The runs that a replaced request had still to start. */
function lostRuns(
  { input, owner, ledger, schedule }: PolicyInput,
  { request, range }: Replaced,
): TimeRange | undefined {
  const cursor = cursorOf(ledger, request.id);
  const hasBegun = hasRequest(ledger, request);
  if (!hasBegun && wasDoneBefore(owner, ledger, request)) return undefined;
  if (range === undefined)
    return hasBegun ? undefined : { first: input.now, last: input.now, count: 1 };
  if (hasEnded(owner, ledger, { ...request, ...range })) return undefined;
  return rangeOf(
    scheduleFor(range, schedule),
    cursor ?? range.from - 1,
    Math.min(range.to, schedule.unmovedAt(input.now)),
  );
}

function dropStopped({ input, owner, ledger }: PolicyInput): Decision | undefined {
  const stopped = jobsToStop(owner);
  for (const { id } of stopped.length === 0 ? [] : openTriggers(owner, ledger)) {
    const job = triggeredJob(owner.metadata.name, id);
    if (!stopped.includes(job)) continue;
    const why = { reason: Reason.StopRequested, message: `a person stopped Job ${job}` };
    return {
      do: "dropRequest",
      request: { kind: "trigger", id },
      jobName: job,
      tick: input.now,
      count: 1,
      ...why,
    };
  }
  return undefined;
}

/** The annotation of a request was copied or restored, or has come back after many others. */
function passOver({ owner, ledger }: PolicyInput): Decision | undefined {
  for (const request of singleRequests(owner)) {
    if (hasRequest(ledger, request) || isDropped(ledger, request)) continue;
    if (!wasDoneBefore(owner, ledger, request)) continue;
    const backfill = request.kind === "backfill" ? backfillOf(owner) : undefined;
    const cursor = backfill?.ok === true ? backfill.value.to : 0;
    const message = `${request.kind} ${request.id} was taken before, and does not start again. For a new run, use lockedcron ${request.kind}`;
    return { do: "passRequest", request, cursor, reason: Reason.RequestDone, message };
  }
  return undefined;
}

function passStarted({ owner, ledger, schedule }: PolicyInput): Decision | undefined {
  const backfill = startedBySchedule(owner, ledger, schedule);
  if (backfill === undefined) return undefined;
  const { id, next: cursor } = backfill;
  const message = `run ${rfc3339(cursor)} has started since backfill ${id} was planned, and does not start again`;
  return {
    do: "passRequest",
    request: { kind: "backfill", id },
    cursor,
    reason: Reason.RequestDone,
    message,
  };
}
