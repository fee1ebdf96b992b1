/** The families of plans, and a sweep over the seeds of one. */
import { COORDINATION_RARE, coordinationPlanOf } from "./coordination/plan.ts";
import { COST_ROWS } from "./costs.ts";
import { customerPlanOf } from "./customers/plan.ts";
import { burstPlanOf, planOf } from "./draw.ts";
import { timelineOf } from "./explain.ts";
import { fleetPlanOf } from "./fleet/plan.ts";
import { FLEET_RARE, FLEET_ROWS } from "./fleet/rows.ts";
import { forecastPlanOf, withPlannedPauses } from "./forecast/plan.ts";
import { KNOWN_FAULTS } from "./known.ts";
import type { Exemption } from "./judge/exemptions.ts";
import { QUARTER_RARE, quarterPlanOf } from "./quarter/plan.ts";
import { RARE, ROWS } from "./rows.ts";
import { takeoverPlanOf } from "./takeover/plan.ts";
import { TAKEOVER_ROWS } from "./takeover/rows.ts";
import { CALENDAR_RARE, calendarPlanOf } from "./calendar/plan.ts";
import { LIMITS, type Limits } from "./limits.ts";
import { tryPlan, type AnyPlan } from "./trial.ts";

interface Family {
  flags: string[];
  draw(seed: number): AnyPlan;
  fixed: Record<string, AnyPlan>;
  limits: Limits;
}

const FAMILIES: Family[] = [
  { flags: ["--takeover"], draw: takeoverPlanOf, fixed: TAKEOVER_ROWS, limits: LIMITS.takeover },
  {
    flags: ["--fleet"],
    draw: fleetPlanOf,
    fixed: { ...FLEET_ROWS, ...FLEET_RARE },
    limits: LIMITS.fleet,
  },
  {
    flags: ["--coordination"],
    draw: coordinationPlanOf,
    fixed: COORDINATION_RARE,
    limits: LIMITS.coordination,
  },
  { flags: ["--calendar"], draw: calendarPlanOf, fixed: CALENDAR_RARE, limits: {} },
  { flags: ["--quarter"], draw: quarterPlanOf, fixed: QUARTER_RARE, limits: {} },
  {
    flags: ["--forecast"],
    draw: (seed) => withPlannedPauses(forecastPlanOf(seed)),
    fixed: {},
    limits: {},
  },
  { flags: ["--customers"], draw: customerPlanOf, fixed: {}, limits: {} },
  { flags: ["--burst"], draw: burstPlanOf, fixed: {}, limits: LIMITS.burst },
  { flags: [], draw: planOf, fixed: { ...ROWS, ...RARE }, limits: LIMITS.plain },
];

export const familyOf = (words: readonly string[]): Family =>
  FAMILIES.find(({ flags }) => flags.every((flag) => words.includes(flag)))!;

export const ALL_ROWS: Record<string, AnyPlan> = {
  ...ROWS,
  ...COST_ROWS,
  ...FLEET_ROWS,
  ...TAKEOVER_ROWS,
  ...COORDINATION_RARE,
};

/** @returns undefined if known.yaml has no such fault */
export function planOfFault(name: string): AnyPlan | undefined {
  const fault = KNOWN_FAULTS[name];
  if (fault?.plan !== undefined) return JSON.parse(fault.plan) as AnyPlan;
  return fault && FAMILIES.find(({ fixed }) => name in fixed)?.fixed[name];
}

/** @returns how the violations of the plan differ from those of known.yaml; undefined if they do not */
export async function surpriseIn(name: string, plan: AnyPlan): Promise<string | undefined> {
  const { violations } = await tryPlan(plan);
  const found = [...new Set(violations.map(({ kind }) => kind))].toSorted().join("; ");
  const known = (KNOWN_FAULTS[name]?.kinds ?? []).toSorted().join("; ");
  return found === known ? undefined : `it has [${found}], and known.yaml records [${known}]`;
}

/** @returns the names and timelines of the plans whose violations are not those of known.yaml */
export async function faultsInPlans(plans: [name: string, AnyPlan][]): Promise<string> {
  let text = "";
  for (const [name, plan] of plans) {
    const surprise = await surpriseIn(name, plan);
    if (surprise !== undefined) text += `${name}: ${surprise}\n${await timelineOf(plan)}\n`;
  }
  return text;
}

export interface Tally {
  /** By the kind of violation. */
  seeds: Record<string, number[]>;
  /** Each exemption, once for each history that needed it. */
  exemptions: { name: Exemption; seed: number }[];
  counts: Record<string, number>;
  runs: number;
  virtualMs: number;
  cpuMs: number;
}

export async function playAll(draw: Family["draw"], from: number, to: number): Promise<Tally> {
  const tally: Tally = { seeds: {}, exemptions: [], counts: {}, runs: 0, virtualMs: 0, cpuMs: 0 };
  const before = process.cpuUsage();
  for (let seed = from; seed <= to; seed++) {
    const { violations, exemptions, runs, virtualMs, counts = {} } = await tryPlan(draw(seed));
    for (const kind of new Set(violations.map((one) => one.kind))) {
      (tally.seeds[kind] ??= []).push(seed);
    }
    for (const name of exemptions) tally.exemptions.push({ name, seed });
    for (const [name, count] of Object.entries(counts))
      tally.counts[name] = (tally.counts[name] ?? 0) + count;
    tally.runs += runs;
    tally.virtualMs += virtualMs;
  }
  const { user, system } = process.cpuUsage(before);
  return { ...tally, cpuMs: (user + system) / 1000 };
}
