/** How often each family of plans may need each exemption, and when a count fails a sweep. */
import { COORDINATION_EXEMPTIONS } from "./coordination/judge.ts";
import { EXEMPTIONS, type Allowance, type Exemption } from "./judge/exemptions.ts";
import { FLEET_EXEMPTIONS } from "./judge/fleet/exemptions.ts";
import { TAKEOVER_EXEMPTIONS } from "./takeover/judge/exemptions.ts";

export const TABLES: Record<string, Allowance>[] = [
  EXEMPTIONS,
  COORDINATION_EXEMPTIONS,
  FLEET_EXEMPTIONS,
  TAKEOVER_EXEMPTIONS,
];
export const ALLOWANCES = Object.assign({}, ...TABLES) as Record<Exemption, Allowance>;

/** Shares of the histories of a sweep. A family may never need an exemption that it does not list. */
export type Limits = Partial<Record<Exemption, number>>;

const limitsOf = (table: Record<string, Allowance>): Limits =>
  Object.fromEntries(Object.entries(table).map(([name, { limit }]) => [name, limit]));

const FLEET_LIMITS: Limits = {
  recovery: 0.27,
  restore: 0.065,
  launchAcrossRestore: 0.0002,
  revivedJob: 0.0005,
  staleSpec: 0.003,
  unseenSuspension: 0.001,
  unseenEdit: 0.035,
  unseenDeletion: 0.002,
  resultOfPredecessor: 0.002,
  lateJobOfPredecessor: 0.0002,
  unseenResult: 0.001,
  lateStatus: 0.015,
  stuckWaiter: 0.0002,
  causeInOtherStatus: 0.004,
  ...limitsOf(FLEET_EXEMPTIONS),
};

/** This share of the coordination plans are fleets with maxActiveRuns. */
const FLEET_SHARE = 0.01;

/** A table has the limits for the family of its checker. A family that borrows rules sets its own limits for them here. */
export const LIMITS = {
  plain: limitsOf(EXEMPTIONS),
  // Bursts are too slow for a sweep that could give them limits of their own.
  burst: limitsOf(EXEMPTIONS),
  coordination: {
    ...Object.fromEntries(
      Object.entries(FLEET_LIMITS).map(([name, limit]) => [name, limit * FLEET_SHARE]),
    ),
    runOfIdleCluster: 0.045 * FLEET_SHARE,
    ownerLeavesNoGap: 0.035 * FLEET_SHARE,
    recovery: 0.21,
    launchAcrossRestore: 0.0002,
    revivedJob: 0.0005,
    staleSpec: 0.001,
    unseenLedger: 0.0005,
    lostEvent: 0.005,
    forgottenMiss: 0.015,
    ...limitsOf(COORDINATION_EXEMPTIONS),
  },
  fleet: FLEET_LIMITS,
  takeover: {
    recovery: 0.14,
    restore: 0.003,
    staleSpec: 0.005,
    unseenEdit: 0.002,
    unseenDeletion: 0.006,
    nextRank: 0.025,
    ...limitsOf(TAKEOVER_EXEMPTIONS),
  },
} satisfies Record<string, Limits>;

/** The chance that a sweep fails for an exemption whose true share is exactly its limit. */
const SIGNIFICANCE = 0.001;
/** A limit is at most so many times the true share. */
const MOST_HEADROOM = 4;

/** The binomial probability of `count` or more. Its terms are logarithms, because a large sweep would underflow them. */
function chanceOfAtLeast(count: number, histories: number, share: number): number {
  if (share >= 1) return 1;
  let logTerm = histories * Math.log1p(-share);
  let chanceOfFewer = 0;
  for (let hits = 0; hits < count; hits++) {
    chanceOfFewer += Math.exp(logTerm);
    logTerm += Math.log(((histories - hits) / (hits + 1)) * (share / (1 - share)));
  }
  return 1 - chanceOfFewer;
}

/** Why this count of histories fails a sweep, by an exact binomial test. An exemption that never applies has to go. */
export function objectionTo(limit: number, count: number, histories: number): string | undefined {
  if (chanceOfAtLeast(count, histories, limit) < SIGNIFICANCE) return "above its limit";
  const chanceOfNone = (1 - limit / MOST_HEADROOM) ** histories;
  return count === 0 && chanceOfNone < SIGNIFICANCE ? "never needed" : undefined;
}

export interface Usage {
  name: Exemption;
  count: number;
  limit: number;
  objection: string | undefined;
}

/** @param needed each exemption once for each history that needed it */
export function usageOf(limits: Limits, needed: readonly Exemption[], histories: number): Usage[] {
  return [...new Set([...(Object.keys(limits) as Exemption[]), ...needed])].map((name) => {
    const count = needed.filter((one) => one === name).length;
    const limit = limits[name] ?? 0;
    return { name, count, limit, objection: objectionTo(limit, count, histories) };
  });
}
