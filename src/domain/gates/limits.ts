/** Gates that skip a run because it is too late, whatever it has waited for. */
import { ConditionType, Reason } from "../../api/reasons.ts";
import { backlogOf, hasTime, hasAllTimes } from "../ledger/backlog.ts";
import { conditionOf } from "../objects/conditions.ts";
import { unitOf } from "../schedule/units.ts";
import { isUnlimited } from "../ledger/ledger.ts";
import { isStopped } from "../suspend/pause.ts";
import { activeText } from "./active-runs.ts";
import { upstreamText } from "./after.ts";
import {
  backlogRuleOf,
  catchUpOf,
  currentOf,
  deadlineOf,
  dueAtOf,
  holdsBack,
  nextDue,
  ON_TIME_MS,
  staleAt,
} from "./lateness.ts";
import { whyJobless } from "./texts.ts";
import { OPEN, type Answer, type Candidate, type GateInput } from "./types.ts";

/** startingDeadlineSeconds and catchUp None. A manual run is never too late. */
export function deadline(run: Candidate, input: GateInput): Answer {
  const { source, tick, due, claim } = run;
  const { owner, now } = input;
  if (source !== "Schedule") return OPEN;
  const last = deadlineOf(input, tick);
  const onTime = catchUpOf(owner.spec) === "None" ? dueAtOf(input, tick) + ON_TIME_MS : Infinity;
  if (now <= Math.min(last, onTime)) return { is: "open", until: Math.min(last, onTime) + 1 };
  const cause =
    claim === undefined ? (upstreamText(run, input) ?? activeText(run, input)) : whyJobless(claim);
  const and = cause === undefined ? "" : `, and ${cause}`;
  if (now <= last) {
    const message = `catchUp.policy is None, so a run starts within a minute or not at all${and}`;
    return { is: "skip", reason: Reason.NotCaughtUp, message, since: onTime };
  }
  const seconds = owner.spec.startingDeadlineSeconds ?? 0;
  const isByPause = isDroppedByPause(run, last, input);
  const reason = isByPause ? Reason.PausedTooLong : Reason.TooLate;
  const message = `startingDeadlineSeconds (${seconds}) had passed${isByPause ? " during a pause" : and}`;
  const expired = due?.schedule.lastDue(due.from, now - seconds * 1000 - 1) ?? due?.latest;
  return { is: "skip", reason, message, since: last, tick: expired ?? tick };
}

/** A deploy ends its pause within this time, ms. */
const DEPLOY_MS = 3_600_000;

/**
 * Whether a pause has cost a run that it was only meant to delay. That is a pause with an end, or a deploy's from 01:59 to 02:05.
 * Whoever suspends a job without an end, and resumes it after a week, has not wanted its runs.
 * @param last when the run could have started at the latest
 */
function isDroppedByPause({ tick, due }: Candidate, last: number, input: GateInput): boolean {
  const { owner, ledger, now } = input;
  // The status may not tell of the resume yet.
  const told = conditionOf(owner, ConditionType.Suspended);
  if (told?.status !== "True" && !(Date.parse(told?.lastTransitionTime ?? "") > last)) return false;
  if (ledger.suspendedUntil !== undefined) return ledger.suspendedUntil > last;
  const isOnlyOne = due === undefined || due.schedule.next(due.from) === due.latest;
  return isOnlyOne && ledger.lastLaunched !== undefined && now < dueAtOf(input, tick) + DEPLOY_MS;
}

/** Every run is to start, but only so many wait. The oldest ones are missed. */
export function backlogLimit({ due }: Candidate, { owner: { spec } }: GateInput): Answer {
  if (due === undefined || catchUpOf(spec) !== "All") return OPEN;
  const { limit, reason, message } = backlogRuleOf(spec);
  if (due.schedule.countFires(due.from, due.latest, limit + 1) <= limit) return OPEN;
  const tick = due.schedule.lastFire(due.from, due.latest, limit);
  return tick === null ? OPEN : { is: "skip", reason, message, tick };
}

/** A claim that was refused or is long overdue makes room for the next scheduled run, unless every run is to start. */
export function newerRun({ claim }: Candidate, input: GateInput): Answer {
  if (claim === undefined) return OPEN;
  const { owner, ledger, now } = input;
  const { tick, manual, refusal, waiting, lock } = claim;
  const schedule = currentOf(input);
  const skipAt = (at: number, reason: Reason, why = "a newer run is due"): Answer =>
    now < at
      ? { is: "open", until: at }
      : { is: "skip", reason, message: `${whyJobless(claim)}, and ${why}` };
  if (schedule === undefined) return OPEN;
  if (manual !== undefined) {
    const blocks = !isUnlimited(owner.spec) || lock?.mutexes !== undefined;
    if (refusal === undefined || !blocks || isStopped(owner, ledger, now)) return OPEN;
    const isAwaited = ledger.runs.some((run) => run.waiting !== undefined && !run.manual);
    const at = isAwaited ? 0 : nextDue(input, backlogOf(ledger, schedule).from);
    return skipAt(at, Reason.CreateRefused, "a scheduled run is due");
  }
  // While its origin is being created again, a follower knows none of its times. That is no edit.
  const isRemoved = hasAllTimes(ledger, schedule) && !hasTime(schedule, tick);
  // Monday 02:00 waits for a mutex, and the job is moved to 04:00. The edit has counted this claim as Monday's run, so it has to stay.
  const isRunOfDate = (): boolean => unitOf([schedule], ledger.anchor) !== undefined;
  if ((refusal ?? waiting) !== undefined && tick <= ledger.anchor && isRemoved && !isRunOfDate()) {
    return skipAt(0, Reason.ScheduleChanged, "the schedule was edited");
  }
  // A newer time takes its place in the queue: see outdated.ts.
  if (waiting !== undefined) return OPEN;
  if (refusal === undefined) {
    // With spec.after, the newer time may never get a run.
    if (catchUpOf(owner.spec) === "All" || owner.spec.after !== undefined) return OPEN;
    return skipAt(Math.max(nextDue(input, tick), staleAt(input, claim)), Reason.Superseded);
  }
  return holdsBack(input, claim) ? OPEN : skipAt(nextDue(input, tick), Reason.CreateRefused);
}
