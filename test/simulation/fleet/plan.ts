/** The plan of a fleet: which clusters it has, and what happens to which of them. */
import type { Order } from "../../../src/fleet/names.ts";
import { diceOf, endOf, jobOf, type JobPlan, type Step } from "../plan.ts";
import { faultOf, storyOf, type FleetFrame } from "./stories.ts";

export interface FleetPlan {
  seed: number;
  /** One without replicas is a witness. All are votes, except those that a step builds later. */
  sites: { name: string; replicas: number; isLater?: boolean }[];
  /** From one cluster to another. */
  distanceMs: number;
  /** Steps create them. */
  jobs: JobPlan[];
  steps: FleetStep[];
  lastsMs: number;
  /** The history goes on for at least so long after that. */
  lingersMs?: number;
}

export type FleetStep = { site: number; at: number } & (
  | Step
  | Loss
  | { do: "order"; order: Order | null }
  | { do: "build" }
  /** `lockedcron fleet join` with these sites, and then a restart of all operators. */
  | { do: "join"; votes: number[] }
);

export interface Loss {
  do: "lose";
  /**
   * link  its way to the other clusters
   * vote  the way of all clusters to its API server, as a vote
   */
  part: "all" | "api" | "operator" | "link" | "vote";
  /** Default: for good. */
  forMs?: number | undefined;
  /** Requests get no answer. Default: they are refused. */
  hangs?: boolean;
}

const NAMES = ["eu", "us", "asia"];
const INTERVALS = { short: [15, 20, 20, 30], medium: [30, 60], long: [60, 120] };
/** After the last step. A long history goes past the wait for a lost cluster. */
const LINGERS_MS = { short: 0, medium: 100_000, long: 400_000 };
export type Size = keyof typeof INTERVALS;

export function fleetPlanOf(seed: number): FleetPlan {
  const dice = diceOf(-seed);
  const { pick, chance, between } = dice;
  const size = chance(0.82) ? "short" : chance(0.67) ? "medium" : "long";
  const clusters = pick(2, 2, 3);
  const sites: FleetPlan["sites"] = NAMES.map((name, i) =>
    i < clusters
      ? { name, replicas: size === "short" ? pick(1, 1, 2) : pick(1, 1, 1, 1, 2) }
      : { name: "witness", replicas: 0 },
  );
  const intervals = INTERVALS[size];
  const every = pick(...intervals);
  const spanMs = every * 1000 * (size === "long" ? 1 : 2) + 5_000;
  const mutex = chance(0.12) ? "books" : undefined;
  const jobs = [jobOf(dice, "report", every, mutex)];
  if (mutex !== undefined) jobs.push(jobOf(dice, "export", pick(...intervals), mutex));
  const first = between(0, clusters - 1);
  for (const job of jobs) {
    const preferred = job.name === "report" ? first : between(0, clusters - 1);
    job.fleet = chance(0.75) ? { prefer: [NAMES[preferred]!] } : {};
  }

  const focus = every * 1000 * between(1, Math.floor(spanMs / every / 1000));
  function moment(): number {
    const near = focus + pick(between(-9_000, 0), between(-60, 400), between(0, 12_000));
    return Math.max(2_000, chance(0.7) ? near : between(2_000, spanMs));
  }
  const frame: FleetFrame = {
    ...dice,
    size,
    sites,
    clusters,
    jobs,
    spanMs,
    intervals,
    moment,
    replicas: 1,
    site: () => (chance(0.5) ? first : between(0, clusters - 1)),
  };
  const { steps: told, faults, moreMs = 0 } = storyOf(frame);
  const all = [...told, ...Array.from({ length: faults }, () => faultOf(frame))];
  const steps = all.sort((a, b) => a.at - b.at);
  const lastsMs = Math.max(spanMs, ...steps.map(endOfStep)) + LINGERS_MS[size] + moreMs;
  return { seed, sites, distanceMs: pick(2, 15, 40, 80), jobs, steps, lastsMs };
}

function endOfStep(step: FleetStep): number {
  if (step.do === "lose") return step.at + (step.forMs ?? 0);
  return step.do === "order" || step.do === "build" || step.do === "join" ? step.at : endOf(step);
}
