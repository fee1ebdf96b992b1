/** Turns the answers of the gates into the next step: start a run, skip it, or make room for it. */
import { EventReason, Reason } from "../../api/reasons.ts";
import { present } from "../../base/present.ts";
import { rfc3339 } from "../../base/text.ts";
import { backfilledRuns, retriedRuns, scheduledRun, triggeredRun } from "../gates/candidates.ts";
import { checkGates } from "../gates/chain.ts";
import { ONLY_LATEST } from "../gates/lateness.ts";
import { outdatedClaims } from "../gates/outdated.ts";
import { whileStopped } from "../gates/pauses.ts";
import { runText } from "../gates/texts.ts";
import type { Answer, Candidate, Gate } from "../gates/types.ts";
import { isSkipped } from "../ledger/lines.ts";
import { backlogOf, type Due } from "../ledger/backlog.ts";
import { hasYielded } from "../requests/order.ts";
import { withRequested } from "../requests/requested.ts";
import { whyCancelled } from "../requests/cancel.ts";
import { findRequest, reachedBy } from "../ledger/request-queue.ts";
import { missedRuns, missedText } from "../ledger/missed-text.ts";
import { decideRequests } from "./requests.ts";
import { unexpectedJob } from "./strays.ts";
import { warning, type PolicyInput } from "./types.ts";
import { gateInput } from "./gate-input.ts";
import { isOurTurn, standBy } from "./timing.ts";
import { nothing, type Decision } from "./steps.ts";
import { jobsBefore } from "../after/upstream.ts";

/** A run that starts later than this is reported as CaughtUp, ms. */
const LATE_MS = 10_000;

/**
 * The first step among the candidates: requests that start no run, a try, the scheduled time, a trigger and a backfill. If none has a
 * step, the result says why the schedule starts nothing.
 */
export function decideNextRun(known: PolicyInput): Decision {
  const { input, ledger, standsBack } = known;
  const manual = [
    triggeredRun(known, input.now, known.trigger),
    ...backfilledRuns(known).filter((run) => isWanted(known, run)),
  ];
  // ORDER: each manual run is decided now, so that the head start of other replicas passes while another run goes first.
  const [trigger, ...backfills] = manual.map((run) => run && decideCandidate(known, run));
  // A request that waits, as for a suspension or another job, holds up no other request.
  const backfill = backfills.find((step) => step?.do !== "nothing");
  const retry = retriedRuns(known)
    .map((run) => decideCandidate(known, run))
    .find((step) => step.do !== "nothing");
  const stopped = whileStopped({ ...known, now: input.now });
  const idle = stopped.is === "wait" ? nothing(stopped.reason, stopped.message) : standsBack;
  const due =
    idle === undefined
      ? scheduledRun({ ...known, upstream: input.upstream }, input.now)
      : undefined;
  const scheduled = idle ?? decideScheduled(known, due);
  const requests = decideRequests(known);
  const inOrder = [
    requests,
    // A try is older than the times that are due, and there are only so many.
    retry,
    // A trigger that has let 10:00 go first goes before 10:01. Else a job whose next time is always due would never start it.
    hasYielded(ledger, "trigger") ? trigger : undefined,
    hasYielded(ledger, "backfill") ? backfill : undefined,
    withPassedRequests(scheduled, manual),
  ];
  // While another replica starts the scheduled run, this one must not start a manual one in its place.
  if (scheduled.reason !== Reason.StandBy) inOrder.push(trigger, backfill);
  const next = inOrder.find((one) => one !== undefined && one.do !== "nothing");
  if (next !== undefined) return next;
  const event =
    [scheduled, requests, trigger].find((one) => one?.event)?.event ??
    (input.mutexes?.ok === false ? notAllowed(known, input.mutexes.message).event : undefined) ??
    unexpectedJob(input, ledger.runs);
  return event === undefined ? scheduled : { ...scheduled, event };
}

/**
 * Whether the backfill is accepted, and nobody has cancelled it. queue.ts has usually seen to both, but its step may have failed and
 * have a pause. A cancelled backfill must start no run meanwhile.
 */
function isWanted({ input, owner, ledger }: PolicyInput, run: Candidate): boolean {
  const request = findRequest(ledger, run.request?.id ?? "");
  return (
    request !== undefined && whyCancelled(owner, request, jobsBefore(input.upstream)) === undefined
  );
}

/** The launch of a scheduled run notes the kinds of request that wait for it, so that they go first the next time. */
function withPassedRequests(
  scheduled: Decision,
  manual: readonly (Candidate | undefined)[],
): Decision {
  const passed = manual.flatMap((run) => run?.request?.kind ?? []);
  return scheduled.do === "launch" && passed.length > 0
    ? { ...scheduled, passed: [...new Set(passed)] }
    : scheduled;
}

/** The step for the scheduled time that is due, or `nothing` with the next time. */
function decideScheduled(known: PolicyInput, run: Candidate | undefined): Decision {
  const { from, schedule } = run?.due ?? backlogOf(known.ledger, known.schedule);
  const next = schedule.next(run?.due?.latest ?? from);
  const nextRunAt = next === null ? Infinity : schedule.dueAt(next);
  known.input.wait(nextRunAt);
  if (run !== undefined) return { ...decideCandidate(known, run), nextRunAt };
  return next === null
    ? nothing(Reason.NeverFires, "the schedule has no run in the next five years")
    : { ...nothing(Reason.NotDue, `next run at ${rfc3339(nextRunAt)}`), nextRunAt };
}

/** The step for a run that is not claimed, once the replicas that rank before this one have had their time for it. */
export function decideCandidate(
  known: PolicyInput,
  run: Candidate,
  gates: readonly Gate[] = known.input.extensions.gates.all,
): Decision {
  const { input } = known;
  const { due, request, retry } = run;
  const answer = checkGates(run, gateInput(known), gates);
  if (answer.is !== "skip" && (answer.until ?? 0) > input.now) input.wait(answer.until ?? Infinity);
  const step = stepFor(known, run, answer);
  if (retry !== undefined) {
    return step.do === "launch"
      ? (standBy(input, retry.at, `decides ${runText(run)}`) ?? step)
      : step;
  }
  // A request has no due time, so the head start of other replicas counts from when this replica first saw it. Only progress
  // restarts that time. If each further trigger did, a trigger each second would keep the second rank from replacing a dead first.
  const { triggers, lastBackfill = "" } = known.ledger;
  const backfill = [lastBackfill, reachedBy(known.ledger, lastBackfill)];
  const waitId = `${request?.kind} after ${JSON.stringify(run.source === "Trigger" ? triggers?.at(-1) : backfill)}`;
  if (due === undefined) input.askedForMs(waitId);
  if (step.do === "nothing") return step;
  if (due === undefined)
    return isOurTurn(input, waitId) ? step : nothing(Reason.StandBy, step.message);
  const dueAt = due.schedule.dueAt(step.do === "launch" ? run.tick : due.latest);
  const since = (answer.is === "skip" ? answer.since : undefined) ?? dueAt;
  return standBy(input, since, `decides ${runText(run)}`) ?? step;
}

function stepFor(known: PolicyInput, run: Candidate, answer: Answer): Decision {
  if (answer.is === "open") return launch(known, run);
  const { reason, message } = answer;
  if (answer.is === "skip") {
    if (run.due !== undefined) return miss(run, run.due, answer);
    const { request = { id: "", kind: "trigger" }, tick } = run;
    return { do: "skipRun", request, tick, upstream: answer.upstream, reason, message };
  }
  const { job, run: replaced } = answer.replaces ?? {};
  if (job !== undefined) {
    const why = { job, reason, message: `Job ${job.name} is replaced by ${runText(run)}` };
    return replaced === undefined
      ? { do: "replaceJob", ...why }
      : { do: "stop", run: replaced, ...why };
  }
  const waits = nothing(reason, `${runText(run)} waits: ${message}`);
  const getsEvent =
    reason === Reason.JobAlreadyActive && known.input.rank === 0 && run.due !== undefined;
  return getsEvent ? { ...waits, event: alreadyActive(run) } : waits;
}

const notAllowed = ({ input, owner }: PolicyInput, message: string): Decision =>
  warning(
    input,
    Reason.MutexNotAllowed,
    EventReason.MutexNotAllowed,
    message,
    `mutexes of generation ${owner.metadata.generation ?? 0}`,
  );

/** The event for a time that meets an active run, in the words of the CronJob controller. */
function alreadyActive({ policy, due }: Candidate): NonNullable<Decision["event"]> {
  return {
    reason: EventReason.JobAlreadyActive,
    type: "Normal",
    message: `Not starting job because prior execution is running and concurrency policy is ${policy}`,
    once: rfc3339(due?.latest ?? 0),
  };
}

function miss(run: Candidate, due: Due, answer: Extract<Answer, { is: "skip" }>): Decision {
  const { reason, tick = due.latest, behind, upstream } = answer;
  const { count, text } = missedRuns(due.schedule, due.from, tick);
  const message = missedText(text, reason, answer.message);
  const missed = {
    do: "miss",
    tick,
    count,
    reason,
    message,
    ...present({ behind, upstream }),
  } as const;
  if (!isSkipped(reason)) return missed;
  // People want these times to be skipped, so the event is no warning.
  const isActive = reason === Reason.JobAlreadyActive;
  const event = { ...alreadyActive(run), ...(behind === undefined && { message }) };
  return { ...missed, event: isActive ? event : { ...event, reason: EventReason.MissSchedule } };
}

const REASONS = { trigger: Reason.Triggered, backfill: Reason.Backfill, retry: Reason.Retry };

function launch(known: PolicyInput, run: Candidate): Decision {
  const { input, owner } = known;
  const { tick, request, due, limit } = run;
  if (due === undefined) {
    const manual =
      request?.kind === "backfill"
        ? {
            ...request,
            ...present({ requested: findRequest(known.ledger, request.id)?.requested }),
          }
        : request && withRequested(owner, request);
    const reason = REASONS[request?.kind ?? "trigger"];
    const message = `${runText(run)} starts`;
    return {
      do: "launch",
      tick,
      ...(manual && { manual }),
      beside: limit > 1,
      reason,
      message,
    };
  }
  // A follower of 02:00 that starts at 02:40, after the job before it, is not late.
  const isLate = input.upstream === undefined && input.now - due.schedule.dueAt(tick) > LATE_MS;
  const before = due.schedule.lastFire(due.from, tick - 1);
  return {
    do: "launch",
    tick,
    ...(before !== null && { superseded: supersededBy(due, before) }),
    ...present({ outdated: outdatedClaims(gateInput(known))[0] }),
    reason: isLate ? Reason.CaughtUp : Reason.Due,
    message: `run ${rfc3339(tick)} ${isLate ? "starts late" : "is due"}`,
  };
}

function supersededBy(
  { schedule, from }: Due,
  tick: number,
): { tick: number; count: number; message: string } {
  const { count, text } = missedRuns(schedule, from, tick);
  return { tick, count, message: `${text} missed: ${ONLY_LATEST}` };
}
