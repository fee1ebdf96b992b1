/** Plays the plan of a cluster or of a fleet, and puts it before the judge. */
import "./world/stand-ins.ts";
import { holdsWithMaxActive, judgeCoordination } from "./coordination/judge.ts";
import type { FleetPlan } from "./fleet/plan.ts";
import { playFleet } from "./fleet/world.ts";
import type { Exemption } from "./judge/exemptions.ts";
import { judgeFleet } from "./judge/fleet/judge.ts";
import { findingsIn, isViolation } from "./judge/judge.ts";
import type { Seen, Violation } from "./judge/seen.ts";
import type { Plan } from "./plan.ts";
import { judgeTakeover } from "./takeover/judge/index.ts";
import type { TakeoverPlan } from "./takeover/plan.ts";
import { playTakeover } from "./takeover/world.ts";
import type { Tell } from "./world/stage.ts";
import { BEGIN } from "./world/time.ts";
import { play } from "./world/world.ts";

export type AnyPlan = Plan | FleetPlan | TakeoverPlan;

export interface Verdict {
  violations: Violation[];
  /** Those that were needed. */
  exemptions: Exemption[];
  runs: number;
  virtualMs: number;
}

export async function tryPlan(plan: AnyPlan, tell?: Tell): Promise<Verdict> {
  if ("cronJob" in plan) {
    const seen = await playTakeover(plan, tell);
    const virtualMs = seen.end - seen.begin;
    return { ...verdictOf(judgeTakeover(plan, seen)), runs: seen.runs.length, virtualMs };
  }
  if ("sites" in plan) {
    const seen = await playFleet(plan, tell);
    const isLimited = plan.jobs.some(({ rules }) => rules.maxActive !== undefined);
    return {
      ...verdictOf(judgeFleet(seen).filter((one) => !isLimited || holdsWithMaxActive(one))),
      runs: runsIn(seen.sites),
      virtualMs: seen.end - BEGIN,
    };
  }
  const seen = await play(plan, tell);
  const found = plan.isCoordinated === true ? judgeCoordination(seen) : findingsIn(seen);
  return { ...verdictOf(found), runs: runsIn([seen]), virtualMs: seen.end - BEGIN };
}

const verdictOf = (found: Violation[]): Pick<Verdict, "violations" | "exemptions"> => ({
  violations: found.filter(isViolation),
  exemptions: [...new Set(found.flatMap(({ exemption }) => exemption ?? []))],
});

const runsIn = (clusters: readonly Seen[]): number =>
  clusters.flatMap(({ subjects }) => subjects.flatMap(({ runs }) => runs)).length;
