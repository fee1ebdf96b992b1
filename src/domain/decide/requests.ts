/** Decides about triggers and backfills that start no run: they were replaced, stopped or taken before, or they are not valid. */
import { EventReason, Reason } from "../../api/reasons.ts";
import { timesFrom } from "../schedule/spec.ts";
import { hasAllTimes } from "../ledger/backlog.ts";
import { ticksFrom } from "../ledger/ledger.ts";
import {
  askedTriggers,
  hasBegun,
  isDropped,
  isTaken,
  openTriggers,
  singleRequests,
  hasDigest,
} from "../requests/taken.ts";
import { backfillOf, jobsToStop } from "../requests/annotations.ts";
import { triggeredJob } from "../ledger/run-kind.ts";
import { queuedRequests } from "../requests/queued-request.ts";
import { replacedIn } from "../requests/replaced.ts";
import { pendingBackfills } from "../requests/open.ts";
import { asManual } from "../ledger/request-queue.ts";
import type { RunRequest } from "../formats/request.ts";
import { editedAway, isEditedAway, whyServed } from "../requests/served.ts";
import { warning, type PolicyInput } from "./types.ts";
import { isOurTurn } from "./timing.ts";
import type { Decision } from "./steps.ts";
import { present } from "../../base/present.ts";
import { resultsIn } from "../formats/past-run.ts";

/** The step that records such a request, or `nothing` with a warning about invalid annotations; else undefined. */
export function decideRequests(known: PolicyInput): Decision | undefined {
  const { input, owner, ledger } = known;
  // ORDER: no time is recorded as missed while the cluster is paused.
  if (input.clusterPause !== undefined) return undefined;
  const step =
    dropReplaced(known) ?? dropStopped(known) ?? passRepeated(known) ?? passServed(known);
  if (step !== undefined) return isOurTurn(input, `request ${step.message}`) ? step : undefined;
  const invalid = [
    askedTriggers(owner, ledger).find(({ ok }) => !ok),
    backfillOf(owner),
    queuedRequests(owner).find(({ parsed }) => !parsed.ok)?.parsed,
  ]
    .flatMap((one) => (one?.ok === false ? [one.message] : []))
    .join(". ");
  if (invalid === "") return undefined;
  return warning(input, Reason.InvalidAnnotation, EventReason.InvalidAnnotation, invalid);
}

function dropReplaced({ input, owner, ledger }: PolicyInput): Decision | undefined {
  const { request } =
    replacedIn(owner).find((one) => !one.backfill && !isTaken(owner, ledger, one.request)) ?? {};
  if (request === undefined) return undefined;
  return {
    do: "dropRequest",
    request,
    jobName: triggeredJob(owner.metadata.name, request.id),
    tick: input.now,
    reason: Reason.Superseded,
    message: `another request replaced trigger ${request.id} in the annotation before its run started`,
  };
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
      ...why,
    };
  }
  return undefined;
}

/**
 * The annotation of a request that was carried out is there again: it was copied or restored, or has come back after many others. A
 * manifest that was exported after Monday's trigger, and is applied on Friday, must not start a second run.
 */
function passRepeated({ owner, ledger }: PolicyInput): Decision | undefined {
  for (const request of singleRequests(owner)) {
    if (hasBegun(ledger, request) || isDropped(ledger, request)) continue;
    if (!hasDigest(owner, ledger, request)) continue;
    const backfill = request.kind === "backfill" ? backfillOf(owner) : undefined;
    const tick = backfill?.ok === true ? backfill.value.to : 0;
    const message = `${request.kind} ${request.id} was taken before, and does not start again. A new run needs a new id`;
    return { do: "passRequest", request, tick, reason: Reason.RequestDone, message };
  }
  return undefined;
}

/**
 * Passes the next time of a request if it needs no run, as when a run has succeeded for it since the request was made. This function
 * knows only the lines of the ledger. The launch also reads the History.
 */
function passServed(known: PolicyInput): Decision | undefined {
  const { owner, ledger, schedule } = known;
  for (const { request, next: tick } of pendingBackfills(owner, ledger, schedule)) {
    if (request === undefined) continue;
    const step = { do: "passRequest", request: asManual(request), tick } as const;
    const message = whyServed({ owner, ledger, past: resultsIn(ledger.past) }, request, tick);
    if (message !== undefined) return { ...step, reason: Reason.RequestDone, message };
    if (isExcludedSince(known, request, tick))
      return { ...step, ...editedAway(tick), ...present({ upstream: timesFrom(owner.spec) }) };
  }
  return undefined;
}

/**
 * Whether a calendar has since excluded this time of a request, which is due and not decided. The schedule would pass the time only
 * with its next run, so the request of a monthly job would wait for a month.
 */
const isExcludedSince = (
  { input, ledger, schedule }: PolicyInput,
  request: RunRequest,
  tick: number,
): boolean =>
  isEditedAway(request, schedule, tick) &&
  tick > ticksFrom(ledger) &&
  hasAllTimes(ledger, schedule) &&
  schedule.dueAt(tick) <= input.now;
