/** A time that the schedule has still to decide when a backfill asks for it runs once. */
import { Reason } from "../../api/reasons.ts";
import { backlogOf } from "../ledger/backlog.ts";
import { activeRuns } from "../ledger/ledger.ts";
import { nextBackfill } from "../ledger/requests-done.ts";
import { whileStopped } from "./pauses.ts";
import { OPEN, type Answer, type Candidate, type GateInput } from "./types.ts";

/** A backfill starts only times that the schedule has started or skipped. */
export function backfillAfterSchedule(
  { source, tick, claim }: Candidate,
  input: GateInput,
): Answer {
  const { owner, ledger, schedule, now } = input;
  if (source !== "Backfill" || claim !== undefined || schedule?.ok !== true) return OPEN;
  const isClaimed = activeRuns(ledger).some(
    (run) => run.tick === tick && (run.manual ?? run.jobUID) === undefined,
  );
  if (!isClaimed && tick <= backlogOf(ledger, schedule.schedule).from) return OPEN;
  const on = { kind: "LockedCronJob", name: owner.metadata.name } as const;
  const until = schedule.schedule.dueAt(tick);
  if (until > now) {
    const message = "its time is still to come";
    return { is: "wait", reason: Reason.NotDue, message, on, until, endsWhen: "TimePasses" };
  }
  const stopped = whileStopped(input);
  if (stopped.is === "wait") return stopped;
  const message = "the schedule has still to start or to skip this time";
  return { is: "wait", reason: Reason.ScheduleGoesFirst, message, on, endsWhen: "JobEnds" };
}

/**
 * When the next time of a backfill gets its Job from the schedule, the cursor moves past it. A cursor cannot pass a later time alone,
 * so the schedule leaves such a time to the backfill.
 */
export function scheduleAfterBackfill({ source, tick, due }: Candidate, input: GateInput): Answer {
  const { owner, ledger, schedule } = input;
  if (source !== "Schedule" || schedule?.ok !== true) return OPEN;
  const backfill = nextBackfill(owner, ledger, schedule.schedule);
  if (backfill === undefined || tick <= backfill.next || tick > backfill.to) return OPEN;
  // With `@every`, a backfill may have other times than the schedule.
  if (schedule.schedule.lastFire(backfill.next, tick) !== tick) return OPEN;
  const before = due?.schedule.lastFire(due.from, backfill.next - 1) ?? null;
  if (before !== null)
    return { is: "skip", reason: Reason.Superseded, message: ONLY_LATEST, tick: before };
  const last = due?.schedule.lastFire(due.from, Math.min(due.latest, backfill.to)) ?? tick;
  const message = `backfill ${backfill.id} has the same time, and starts it`;
  return { is: "skip", reason: Reason.Backfill, message, tick: last };
}

export const ONLY_LATEST =
  "only the latest one starts late. Set catchUp.policy to All to start each of them";
