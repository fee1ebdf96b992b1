/** A time that the schedule has still to decide when a backfill asks for it runs once. */
import { Reason } from "../../api/reasons.ts";
import { backlogOf, type Backlog } from "../ledger/backlog.ts";
import { activeRuns } from "../ledger/ledger.ts";
import { nextBackfill } from "../ledger/requests-done.ts";
import { ONLY_LATEST } from "./lateness.ts";
import { whileStopped } from "./pauses.ts";
import { itself, OPEN, waitOn, type Answer, type Candidate, type GateInput } from "./types.ts";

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
  const on = itself(owner);
  const until = schedule.schedule.dueAt(tick);
  if (until > now) return waitOn(on, Reason.NotDue, "its time is still to come", until);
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
  const backfill = source === "Schedule" ? backfillIn(input) : undefined;
  if (backfill === undefined || tick <= backfill.next) return OPEN;
  if (due === undefined) return backfill.has(tick) ? leftTo(backfill, tick) : OPEN;
  const last = due.schedule.lastFire(due.from, Math.min(due.latest, backfill.to));
  if (last === null || !backfill.has(last)) return OPEN;
  const superseded = { reason: Reason.Superseded, message: ONLY_LATEST, tick: last };
  return { is: "skip", ...apartFromBackfill(superseded, due, input) };
}

/** Why the open times up to `tick` get no Job from the schedule. */
interface Skip {
  reason: Reason;
  message: string;
  tick: number;
}

/**
 * A time that a backfill is still to start is not missed, whatever keeps the schedule from starting it.
 * @returns the first part of `skip`: its times before the backfill, or else those of the backfill
 */
export function apartFromBackfill(skip: Skip, open: Backlog, input: Sources): Skip {
  const backfill = backfillIn(input);
  if (backfill === undefined) return skip;
  const last = open.schedule.lastFire(open.from, Math.min(skip.tick, backfill.to));
  if (last === null || !backfill.has(last)) return skip;
  const before = open.schedule.lastFire(open.from, backfill.next - 1);
  return before === null ? leftTo(backfill, last) : { ...skip, tick: before };
}

type Sources = Pick<GateInput, "owner" | "ledger" | "schedule">;

/** The times that a backfill has still to start. */
interface Remaining {
  id: string;
  next: number;
  to: number;
  has(tick: number): boolean;
}

function backfillIn({ owner, ledger, schedule }: Sources): Remaining | undefined {
  if (schedule?.ok !== true) return undefined;
  const backfill = nextBackfill(owner, ledger, schedule.schedule);
  if (backfill === undefined) return undefined;
  const { id, next, to } = backfill;
  // With `@every`, a backfill may have other times than the schedule.
  const has = (tick: number): boolean =>
    tick === next || (tick <= to && schedule.schedule.lastFire(next, tick) === tick);
  return { id, next, to, has };
}

const leftTo = ({ id }: Remaining, tick: number): Skip & { is: "skip" } => ({
  is: "skip",
  reason: Reason.Backfill,
  message: `backfill ${id} has the same time, and starts it`,
  tick,
});
