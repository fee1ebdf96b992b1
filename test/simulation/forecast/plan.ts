/** A job or a pipeline, and what people do to it within a quarter of an hour. */
import type { LockedCronJobSpec } from "../../../src/api/types.ts";
import { diceOf, type Dice } from "../plan.ts";

export interface ForecastStep {
  /** Seconds after the begin. */
  at: number;
  job: string;
  do: "suspend" | "suspendUntil" | "resume" | "skip" | "fail" | "backfill" | "retry" | "planPause";
  /** How long a suspension lasts, or how far a backfill goes back. */
  seconds: number;
}

export interface ForecastPlan {
  seed: number;
  /** Each job stands behind those that it follows. */
  specs: Record<string, LockedCronJobSpec>;
  /** The day that the calendar `days` excludes. In the zone of its jobs, the day changes after eight minutes. */
  excluded: string;
  steps: ForecastStep[];
}

/** People act in these minutes. The forecasts of that time get as many again to come true. */
export const MINUTES = 12;

function specOf({ pick, chance }: Dice, before: string[]): LockedCronJobSpec {
  const hasTimes = before.length === 0 || chance(0.25);
  const after = [...before.slice(-1), ...(chance(0.2) ? before.slice(0, -1) : [])];
  return {
    ...(hasTimes && {
      schedule: pick("*/2 * * * *", "*/2 * * * *", "*/3 * * * *", "1-59/4 * * * *", "@every 2m"),
      ...(chance(0.15) && { excludes: [{ calendar: "days" }], timeZone: "Etc/GMT-11" }),
      ...(chance(0.1) && { jitterSeconds: 8 }),
    }),
    ...(after.length > 0 && {
      after: after.map((name) => ({
        name,
        ...(chance(0.4) && { waitSeconds: 75 }),
        ...(hasTimes && chance(0.3) && { require: "All" }),
      })),
    }),
    concurrencyPolicy: "Forbid",
    ...pick<LockedCronJobSpec>(
      {},
      {},
      { concurrencyPolicy: "Queue" },
      { concurrencyPolicy: "Queue" },
      { concurrencyPolicy: "Queue", queueLimit: 2 },
      { catchUp: { policy: "All" } },
      { catchUp: { policy: "None" } },
    ),
    ...(chance(0.3) && { onResume: "FromNow" }),
    ...(chance(0.2) && { startingDeadlineSeconds: pick(75, 195) }),
    ...(chance(0.35) && { retry: { limit: 1, delaySeconds: pick(45, 100) } }),
    ...(chance(0.1) && { pauseAfterFailures: 1 }),
  };
}

export function forecastPlanOf(seed: number): ForecastPlan {
  const dice = diceOf(seed);
  const { pick, between } = dice;
  const names = ["load", "bill", "mail"].slice(0, pick(1, 2, 3, 3));
  const steps = Array.from({ length: between(3, 6) }, (): ForecastStep => ({
    at: 60 * between(0, MINUTES - 2) + 20,
    job: pick("load", ...names),
    do: pick(
      "suspend",
      "suspendUntil",
      "suspendUntil",
      "suspendUntil",
      "resume",
      "skip",
      "fail",
      "fail",
      "backfill",
      "retry",
    ),
    seconds: 60 * between(1, 7) + pick(10, 10, 40),
  }));
  const specs = Object.fromEntries(names.map((name, i) => [name, specOf(dice, names.slice(0, i))]));
  return {
    seed,
    specs,
    excluded: pick("2027-01-14", "2027-01-15"),
    steps: steps.toSorted((a, b) => a.at - b.at),
  };
}

/** With pauses that begin later, and overlap the others. They have dice of their own. */
export function withPlannedPauses(plan: ForecastPlan): ForecastPlan {
  const { pick, between } = diceOf(plan.seed + 0x30000000);
  const planned = Array.from({ length: pick(0, 1, 2) }, (): ForecastStep => ({
    at: 60 * between(0, MINUTES - 4) + 22,
    job: pick(...Object.keys(plan.specs)),
    do: "planPause",
    seconds: 60 * between(1, 4) + pick(8, 28),
  }));
  return { ...plan, steps: [...plan.steps, ...planned].toSorted((a, b) => a.at - b.at) };
}

export function* smallerForecast(plan: ForecastPlan): Iterable<ForecastPlan> {
  const { steps, specs } = plan;
  for (const i of steps.keys()) yield { ...plan, steps: steps.toSpliced(i, 1) };
  const rest = Object.fromEntries(Object.entries(specs).slice(0, -1));
  if ("load" in rest && steps.every(({ job }) => job in rest)) yield { ...plan, specs: rest };
}
