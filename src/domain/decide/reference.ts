/**
 * With spec.cronJobRef, each scheduled time belongs to the CronJob controller or to the operator, never to both
 * (docs/design/cronjobs.md#a-reference).
 */
import { Reason } from "../../api/reasons.ts";
import { notHeldText } from "../gates/pauses.ts";
import { backlogOf } from "../ledger/backlog.ts";
import { holdOf, SETTLE_MS } from "../takeover/hold.ts";
import { ticksFrom } from "../ledger/ledger.ts";
import { jobInTheWay, referenceOf } from "../takeover/reference.ts";
import { specText } from "../schedule/index.ts";
import { parseTime, rfc3339 } from "../../base/text.ts";
import { missedRuns } from "./missed.ts";
import { isOurTurn, nothing, type Decision, type PolicyInput } from "./types.ts";

const notHeld = (name: string): Decision => nothing(Reason.CronJobNotHeld, notHeldText(name));

/** The ledger continues after the last time of the CronJob controller. */
export function decideFollow(known: PolicyInput): Decision | undefined {
  const { s, owner, ledger } = known;
  const { cronJob, lastStarted = 0, name = "" } = referenceOf(owner) ?? {};
  if (cronJob === undefined || known.standsBack !== undefined) return undefined;
  const hold = holdOf(owner, cronJob);
  const isEdited = ledger.schedule !== specText(owner.spec);
  // ORDER: a rebase would count from now on, and not from the last time of the CronJob.
  if (hold === undefined) return isEdited ? notHeld(name) : undefined;
  // In a fleet, the times before are those of other clusters.
  const created = owner.spec.fleet ? 0 : parseTime(cronJob.metadata.creationTimestamp);
  const last = Math.max(hold.after, lastStarted);
  const tick = Math.max(hasStoodBy(known, last) ? 0 : last, created);
  if (tick <= ledger.lastTick) return undefined;
  const message = `it continues after ${rfc3339(tick)}, the last time of CronJob ${name}`;
  if (!isOurTurn(s, `follow ${tick}`)) return nothing(Reason.StandBy, message);
  const { from, schedule } = backlogOf(ledger, known.schedule);
  const lost = isEdited
    ? null
    : schedule.lastFire(from, Math.min(tick, Math.max(created, hold.lapsed)));
  if (lost === null) return { do: "follow", tick, reason: Reason.CronJobHeld, message };
  const { count, text } = missedRuns(schedule, from, lost);
  const [reason, why] =
    lost <= created
      ? [Reason.CronJobNotFound, "was deleted"]
      : [Reason.Superseded, "has started a later run while the operator was away"];
  return {
    do: "miss",
    tick: lost,
    count,
    reason,
    message: `${text} missed: CronJob ${name} ${why}`,
  };
}

/** In a fleet, another cluster may have run the times that the CronJob left out before it was taken over. */
function hasStoodBy({ owner, ledger, schedule }: PolicyInput, last: number): boolean {
  if (owner.spec.fleet === undefined || last > ticksFrom(ledger)) return false;
  if (jobInTheWay(owner) !== undefined) return false;
  const open = schedule.next(last) ?? Infinity;
  return open < parseTime(owner.metadata.creationTimestamp) - SETTLE_MS;
}
