/** Decides about a run that a replica of release d0ec88d has claimed ahead of its time: see domain/legacy/ahead.ts. */
import { Reason } from "../../api/reasons.ts";
import { hasTime } from "../ledger/backlog.ts";
import type { Run } from "../formats/run.ts";
import { isStopped } from "../suspend/pause.ts";
import { rfc3339 } from "../../base/text.ts";
import { dueAtOf } from "../gates/lateness.ts";
import { ledgerOf, type DecisionInput } from "./types.ts";
import { isTime } from "./timing.ts";
import { nothing, type Decision } from "./steps.ts";

/**
 * At its time the claim becomes a run with an open attempt. Nothing else may start until then, which is ten seconds at most, plus the
 * head start of earlier ranks.
 * ORDER: not earlier. If the claim for 02:00 became a run at 01:59:52, the replica that made the claim would take it for due, and send the POST at once.
 */
export function decideAhead(input: DecisionInput, ahead: Run): Decision {
  const message = `${ahead.attempts[0]?.by} has claimed run ${rfc3339(ahead.tick)}`;
  const nextRunAt = dueAtOf(input, ahead.tick);
  if (!isTime(input, nextRunAt + input.standByMs))
    return { ...nothing(Reason.NotDue, message), nextRunAt };
  // That replica's POST may still come. So an unwanted claim is not dropped, but becomes a run that is being stopped.
  const stop = whyUnwanted(input, ahead);
  return { do: "adopt", run: { ...ahead, ...(stop && { stop }) }, reason: Reason.Due, message };
}

function whyUnwanted(input: DecisionInput, { tick }: Run): Run["stop"] {
  const { owner, schedule } = input;
  if (owner !== undefined && isStopped(owner, ledgerOf(input), input.now)) {
    return { reason: Reason.Suspended, message: "the LockedCronJob was suspended" };
  }
  return schedule?.ok === true && !hasTime(schedule.schedule, tick)
    ? { reason: Reason.ScheduleChanged, message: "the schedule was edited before it started" }
    : undefined;
}
