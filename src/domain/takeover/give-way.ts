/**
 * A LockedCronJob that leaves the runs to the CronJob of its name (docs/design/extensions.md#a-copy). A converted manifest is applied
 * on Monday, and its CronJob is deleted on Friday. Without these rules both would run Tuesday to Friday. Pure.
 */
import { Reason } from "../../api/reasons.ts";
import { rfc3339 } from "../../base/text.ts";
import { nothing, type Decision } from "../decide/steps.ts";
import { isOurTurn } from "../decide/timing.ts";
import type { PolicyInput } from "../decide/types.ts";
import type { Provided } from "../job/provider.ts";
import { dueIn } from "../ledger/backlog.ts";
import { ticksFrom } from "../ledger/ledger.ts";
import { isClockWrong, MAX_CLOCK_SKEW_MS } from "../replicas/clock.ts";
import { lastTimeOf, SETTLE_MS } from "./hold.ts";
import { isMovedBack } from "./move.ts";
import type { Reference } from "./reference.ts";

/** As the controller sees it while that CronJob exists. While that is active, `spec` has `suspend: true`. */
export type GivingWay = Provided & { twin?: Reference };

type Twin = Pick<Reference, "cronJob" | "jobs" | "lastStarted">;

/** The status lacks a Job that a person has created, and one that the controller was creating when the CronJob was suspended. */
export const hasActiveJob = ({ cronJob, jobs }: Twin): boolean =>
  (cronJob?.status?.active ?? []).length > 0 || jobs.some(({ outcome }) => outcome === undefined);

/** Its last Job counts, because the first run of the LockedCronJob must not overlap that. */
export const isActive = (twin: Twin): boolean =>
  twin.cronJob?.spec.suspend !== true || hasActiveJob(twin);

/** The last time that the CronJob has started, ms; 0 without a CronJob. */
export function startedBy(twin: Twin | undefined): number {
  const { cronJob, lastStarted = 0 } = twin ?? {};
  return cronJob === undefined ? 0 : Math.max(lastTimeOf(cronJob), lastStarted);
}

/**
 * The newest time of a new job that is left to the CronJob, ms; 0 if none is undecided.
 *
 * The CronJob runs at 02:00, and the new manifest says 04:00. If the CronJob is deleted at noon, the job must not catch up 04:00. Only a
 * time that the CronJob may still be waiting to start stays open.
 */
function leftByNewJob({ input, owner, ledger, schedule }: PolicyInput): number {
  const { twin, written }: GivingWay = owner;
  const isIdle = twin?.cronJob?.spec.suspend !== true && twin !== undefined && !hasActiveJob(twin);
  const due = isIdle && written !== undefined ? dueIn(ledger, schedule, input.now) : undefined;
  const settled = due === undefined ? Infinity : schedule.dueAt(due.latest) + SETTLE_MS;
  if (settled > input.now) input.wait(settled);
  const tick = Math.max(startedBy(twin), settled <= input.now ? (due?.latest ?? 0) : 0);
  return tick > ticksFrom(ledger) ? tick : 0;
}

/** The ledger keeps up with the CronJob, because nothing else tells what has run once that is deleted. */
export function decideKeepUp(known: PolicyInput): Decision | undefined {
  const { input, owner, ledger, standsBack } = known;
  const { twin }: GivingWay = owner;
  const tick = isMovedBack(owner) ? startedBy(twin) : leftByNewJob(known);
  const isNew = tick > ledger.lastTick && tick <= input.now + MAX_CLOCK_SKEW_MS;
  if (!isNew || standsBack !== undefined || isClockWrong(input)) return undefined;
  const message = `the runs up to ${rfc3339(tick)} were left to CronJob ${owner.metadata.name}`;
  return isOurTurn(input, `follow ${tick}`)
    ? { do: "follow", tick, reason: Reason.StartedByCronJob, message }
    : nothing(Reason.StandBy, message);
}
