/** A time that the schedule has still to decide when a backfill asks for it runs once. */
import { Reason } from "../../api/reasons.ts";
import { backlogOf, type Backlog } from "../ledger/backlog.ts";
import { activeRuns, type Ledger } from "../ledger/ledger.ts";
import { nextBackfill } from "../ledger/requests-done.ts";
import { ONLY_LATEST } from "./lateness.ts";
import { whileStopped } from "./pauses.ts";
import { itself, OPEN, waitOn, type Answer, type Candidate, type GateInput } from "./types.ts";
import type { LockedCronJob } from "../../api/types.ts";
import type { Schedule } from "../schedule/index.ts";
import { runsOfLines } from "../history/past-run.ts";
import { scheduledStarts } from "../after/results.ts";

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
  const isDone = startedBySchedule(owner, ledger, schedule.schedule) !== undefined;
  if (!isClaimed && !isDone && tick <= backlogOf(ledger, schedule.schedule).from) return OPEN;
  const on = itself(owner);
  const until = schedule.schedule.dueAt(tick);
  if (until > now) return waitOn(on, Reason.NotDue, "its time is still to come", until);
  const stopped = whileStopped(input);
  if (stopped.is === "wait") return stopped;
  const message = "the schedule has still to start or to skip this time";
  return { is: "wait", reason: Reason.ScheduleGoesFirst, message, on, endsWhen: "JobEnds" };
}

/**
 * `--downstream` asks the jobs one by one, so a repair may start a waiting run before the request for its job arrives.
 * @returns the backfill, if its next time is that of such a run. Its cursor then only has to move
 */
export function startedBySchedule(
  owner: LockedCronJob,
  ledger: Ledger,
  schedule: Schedule,
): ReturnType<typeof nextBackfill> {
  const backfill = nextBackfill(owner, ledger, schedule);
  if (backfill?.token === undefined) return undefined;
  const { next, token: before } = backfill;
  const runs = scheduledStarts(owner.metadata.name, ledger, runsOfLines(ledger.past?.lines));
  return runs.some(({ tick, token = 0 }) => tick === next && token > before) ? backfill : undefined;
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
