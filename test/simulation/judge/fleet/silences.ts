/** A cluster that is silent: whether the others have to wait for it, and until when. */
import { allows } from "../allows.ts";
import { afterClear, covers, excusesOf, joined, isCrash, NOTICE_MS, type Span } from "../faults.ts";
import { isSilence, ORDER_MS, type FleetJob, type FleetSeen, type SiteSeen } from "./seen.ts";

/** "They wait until 5 minutes after its last sign of life." */
const LOST_MS = 300_000;
/** Its last sign of life may be so much older than its silence. */
const LAST_SIGN_MS = 16_000;
/** Its signs may go on until its Lease is over. Then the others need their next look at the votes, and their turn. */
const TAKE_OVER_MS = 60_000;

export interface Silence extends Span {
  /** It works again. */
  recoveredAt: number;
  /** From then on another cluster may take over. */
  mayEndAt: number;
  /** And by then one has. */
  mustEndAt: number;
}

export function silencesOf(fleet: FleetSeen, site: SiteSeen, job: FleetJob): Silence[] {
  const faults = site.faults.filter(isSilence);
  const recoveries = excusesOf(faults);
  const afterMs = (job.fleet?.takeOverAfterSeconds ?? Infinity) * 1000;
  // A replica counts the silence of another cluster from its own start.
  const deaf = fleet.sites
    .filter((other) => other !== site)
    .flatMap((other) => other.faults.filter((one) => isSilence(one) || isCrash(one)))
    .filter(({ to }) => to < Infinity)
    .map(({ from, to }) => ({ from, to: to + NOTICE_MS }));
  return joined(faults).map(({ from, to }) => {
    const lostAt = calledLostAt(fleet, site, from);
    const mayEndAt = Math.min(from + afterMs, Math.max(from + LOST_MS, lostAt)) - LAST_SIGN_MS;
    const mustEndAt = Math.min(
      afterClear(deaf, from, afterMs),
      Math.max(afterClear(deaf, from, LOST_MS), lostAt + ORDER_MS),
    );
    return {
      from,
      to,
      recoveredAt: recoveries.find((one) => covers([one], from))?.to ?? to,
      mayEndAt: mayEndAt < to && allows("lostCluster") ? mayEndAt : Infinity,
      mustEndAt: mustEndAt + TAKE_OVER_MS < to ? mustEndAt + TAKE_OVER_MS : Infinity,
    };
  });
}

/** By a person, or because a new cluster has its name. */
function calledLostAt({ sites }: FleetSeen, site: SiteSeen, since: number): number {
  const { orders, name, builtAt } = site;
  const order = orders.find(
    ({ order }, i) => order === "lost" && (orders[i + 1]?.at ?? Infinity) > since + LOST_MS / 2,
  );
  const heir = sites.find((other) => other.name === name && other.builtAt > builtAt);
  return Math.min(order?.at ?? Infinity, heir?.builtAt ?? Infinity);
}
