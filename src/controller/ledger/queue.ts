/** The steps that change the queue of backfills and retries: see domain/decide/queue.ts. */
import { isDeepStrictEqual } from "node:util";
import { EventReason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { timesFrom } from "../../domain/schedule/spec.ts";
import { type PastRun, resultsIn } from "../../domain/formats/past-run.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import { withAccepted, withLaterTimes } from "../../domain/requests/accept.ts";
import { withAdopted } from "../../domain/after/adopt.ts";
import { whyCancelled } from "../../domain/requests/cancel.ts";
import { withRequestCancelled } from "../../domain/runs/cancel.ts";
import { withEndedElsewhere } from "../../domain/requests/end.ts";
import { namedBackfill } from "../../domain/requests/open.ts";
import { findRequest } from "../../domain/ledger/request-queue.ts";
import type { Needs, Step, Writes } from "../context/context.ts";
import { warn } from "../context/events.ts";
import { decideAgain, type StepInput, type StepResult } from "../context/step.ts";
import { commit, writeLedger } from "./cas.ts";
import { isUpstreamNewer, liveOwner } from "./change.ts";
import { personOf } from "./persons.ts";
import { jobsBefore } from "../../domain/after/upstream.ts";

type Queue = Writes | "owners";

/** With the lines of the History. */
export const readPast = async (
  { relations }: Needs<"relations">,
  { key, ledger }: StepInput,
): Promise<readonly PastRun[]> =>
  (await relations?.readPast(key, ledger)) ?? resultsIn(ledger.past);

/**
 * A failure pauses only this step, so that scheduled runs go on.
 * @param next undefined if a cache is behind
 */
async function changeQueue(
  context: Needs<Queue>,
  input: StepInput,
  id: string,
  next: (
    facts: StepInput & { owner: LockedCronJob; past: readonly PastRun[]; now: number },
  ) => Promise<Ledger | undefined> | Ledger,
): Promise<StepResult> {
  const { owner } = input;
  let ledger: Ledger | undefined;
  try {
    const past = await readPast(context, input);
    ledger =
      owner &&
      (await next({ ...input, owner, past, now: Math.floor(context.correctedClock.now()) }));
  } catch (error) {
    return { next: "pause", error, outcome: "the records could not be read" };
  }
  if (ledger === undefined) return { next: "pause", outcome: "a cache is behind" };
  const { lost } = await writeLedger(context, input, ledger);
  if (lost !== undefined) return lost;
  const { state = "Done", message = "" } = findRequest(ledger, id) ?? {};
  if (state !== findRequest(input.ledger, id)?.state) {
    if (state === "Refused") warn(context, input, EventReason.RequestRefused, message);
    if (state === "Cancelled") warn(context, input, EventReason.MissSchedule, message);
  }
  return decideAgain(state.toLowerCase());
}

export const acceptRequest: Step<"acceptRequest", Queue> = (
  context,
  input,
  { asked, schedule, scheduleText },
) =>
  changeQueue(context, input, asked.id, async (facts) => {
    const { key, owner, ledger } = facts;
    // ORDER: with an old copy this replica would bring back the range from before an edit of the annotation.
    if (findRequest(ledger, asked.id)) {
      const live = await liveOwner(context, input);
      if (!isDeepStrictEqual(live && namedBackfill(live), asked)) return undefined;
    }
    if (await isUpstreamNewer(context, input, timesFrom(owner.spec))) return undefined;
    const requested = await personOf(context, owner, asked);
    const followers = context.relations?.followersOf(key) ?? [];
    return withAccepted({ ...facts, schedule, scheduleText, followers, requested }, asked);
  });

export const adoptRequest: Step<"adoptRequest", Queue> = (
  context,
  input,
  { request, schedule, jobs },
) =>
  changeQueue(context, input, request.id, (facts) =>
    withAdopted({ ...facts, schedule, jobs }, request),
  );

export const extendRequest: Step<"extendRequest", Queue> = (
  context,
  input,
  { request, schedule },
) =>
  changeQueue(context, input, request.id, (facts) =>
    withLaterTimes({ ...facts, schedule }, request),
  );

export const endRequest: Step<"endRequest", Writes> = (context, input, { request }) =>
  commit(context, input, withEndedElsewhere(input.ledger, request), "done");

export const cancelRequest: Step<"cancelRequest", Queue> = (context, input, { request }) =>
  changeQueue(context, input, request.id, async (facts) => {
    const { key, calendar, now } = facts;
    // ORDER: after the ledger was read. A copy from before the request lacks its annotation too.
    const live = await liveOwner(context, input);
    const upstream = context.relations?.upstreamOf(key);
    const why = live && whyCancelled(live, request, jobsBefore(upstream));
    const schedule = calendar?.ok === true ? calendar.schedule : undefined;
    return (
      why &&
      withRequestCancelled({ ...facts, schedule, upstream }, request, {
        ...why,
        at: now,
        replica: context.replica,
      })
    );
  });
