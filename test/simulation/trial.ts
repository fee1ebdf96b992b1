/** Plays the plan of a cluster or of a fleet, and puts it before the judge. */
import "./world/stand-ins.ts";
import { judgeCoordination } from "./coordination/judge.ts";
import { judgeCustomers } from "./customers/judge.ts";
import type { CustomerPlan } from "./customers/plan.ts";
import { playCustomers } from "./customers/world.ts";
import type { FleetPlan } from "./fleet/plan.ts";
import { playFleet } from "./fleet/world.ts";
import { alertsMatchProblems } from "./judge/alerts.ts";
import { withExemptions } from "./judge/allows.ts";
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
import { judgeCalendar } from "./calendar/judge.ts";
import { DAYS, OPEN_MS, type CalendarPlan } from "./calendar/plan.ts";
import { playCalendar } from "./calendar/world.ts";
import { countsOfQuarter, judgeQuarter } from "./quarter/judge/index.ts";
import type { QuarterPlan } from "./quarter/plan.ts";
import { playQuarter } from "./quarter/world.ts";
import { judgeForecasts } from "./forecast/judge.ts";
import type { ForecastPlan } from "./forecast/plan.ts";
import { playForecasts } from "./forecast/world.ts";
import { judgeShadowByJobs } from "./tape/judge-jobs.ts";
import { judgeShadowOfQuarter } from "./tape/judge-quarter.ts";
import { traced } from "./tape/trace.ts";

type Family =
  | Plan
  | FleetPlan
  | TakeoverPlan
  | CalendarPlan
  | QuarterPlan
  | ForecastPlan
  | CustomerPlan;

/** With `isShadowed`, the verdict is that on the tapes of tape/, and not that on the operator. */
export type AnyPlan = Family & { isShadowed?: boolean };

export interface Verdict {
  violations: Violation[];
  /** Those that were needed. */
  exemptions: Exemption[];
  runs: number;
  virtualMs: number;
  /** What the judge has compared, by kind. */
  counts?: Record<string, number>;
}

async function tryShadow(plan: AnyPlan, tell?: Tell): Promise<Verdict> {
  if ("pipelines" in plan) {
    const [books, trace] = await traced(() => playQuarter(plan, tell));
    const size = { runs: books.runs.length, virtualMs: books.end - BEGIN };
    return { ...judgeShadowOfQuarter(books, trace, tell), exemptions: [], ...size };
  }
  const [verdict, trace] = await traced(() => tryPlan({ ...plan, isShadowed: false }, tell));
  return { ...verdict, ...judgeShadowByJobs(trace, tell) };
}

export async function tryPlan(plan: AnyPlan, tell?: Tell): Promise<Verdict> {
  if (plan.isShadowed) return tryShadow(plan, tell);
  if ("customers" in plan) {
    const books = await playCustomers(plan, tell);
    const [runs, virtualMs] = [books.runs.length, books.end - BEGIN];
    return { violations: judgeCustomers(plan, books), exemptions: [], runs, virtualMs };
  }
  if ("specs" in plan) {
    const seen = await playForecasts(plan, tell);
    const virtualMs = seen.end - BEGIN;
    return { ...judgeForecasts(plan, seen), exemptions: [], runs: seen.starts.length, virtualMs };
  }
  if ("pipelines" in plan) {
    const books = await playQuarter(plan, tell);
    const virtualMs = books.end - BEGIN;
    return {
      violations: judgeQuarter(books),
      exemptions: [],
      runs: books.runs.length,
      virtualMs,
      counts: countsOfQuarter(books),
    };
  }
  if ("holidays" in plan) {
    const seen = await playCalendar(plan, tell);
    return {
      ...verdictOf(() => judgeCalendar(plan, seen)),
      runs: seen.starts.length,
      virtualMs: DAYS.length * OPEN_MS,
    };
  }
  if ("cronJob" in plan) {
    const seen = await playTakeover(plan, tell);
    const virtualMs = seen.end - seen.begin;
    return {
      ...verdictOf(() => judgeTakeover(plan, seen), seen.sites),
      runs: seen.runs.length,
      virtualMs,
    };
  }
  if ("sites" in plan) {
    const seen = await playFleet(plan, tell);
    return {
      ...verdictOf(() => judgeFleet(seen), seen.sites),
      runs: runsIn(seen.sites),
      virtualMs: seen.end - BEGIN,
    };
  }
  const seen = await play(plan, tell);
  const check = plan.isCoordinated === true ? judgeCoordination : findingsIn;
  return {
    ...verdictOf(() => check(seen), [seen]),
    runs: runsIn([seen]),
    virtualMs: seen.end - BEGIN,
  };
}

function verdictOf(
  check: () => Violation[],
  clusters: readonly Pick<Seen, "scrapes" | "faults">[] = [],
): Pick<Verdict, "violations" | "exemptions"> {
  const found = withExemptions(check);
  return {
    violations: [...found.filter(isViolation), ...clusters.flatMap(alertsMatchProblems)],
    exemptions: [...new Set(found.flatMap(({ exemption }) => exemption ?? []))],
  };
}

const runsIn = (clusters: readonly Seen[]): number =>
  clusters.flatMap(({ subjects }) => subjects.flatMap(({ runs }) => runs)).length;
