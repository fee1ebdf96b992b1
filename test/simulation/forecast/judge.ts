/** Compares each forecast with the Jobs that follow, up to the next intervention in its job or in one before it. */
import { clock, type Violation } from "../judge/seen.ts";
import type { ForecastPlan } from "./plan.ts";
import { faultOf, startsIn } from "./upcoming.ts";
import type { Observed, Taken } from "./world.ts";

/** The operator's own delay. */
const LATE_MS = 3_000;
/** A later stage also waits for the runs before it, each of which takes about a second. */
const LATE_IN_PIPELINE_MS = 15_000;

type Verdict = "void" | "exact" | "earliest" | "no start" | { wrong: string };

function aftermathOf(plan: ForecastPlan, seen: Observed, { job, at }: Taken) {
  const names = Object.keys(plan.specs);
  const end =
    seen.interventions.find((one) => one.at > at && names.indexOf(one.job) <= names.indexOf(job))
      ?.at ?? seen.end;
  const starts = seen.starts.filter((one) => one.job === job && at < one.at && one.at <= end);
  return { end, starts };
}

function verdictOn(plan: ForecastPlan, seen: Observed, taken: Taken): Verdict {
  const { job, forecast } = taken;
  const { end, starts } = aftermathOf(plan, seen, taken);
  const [first] = starts;
  if (forecast?.at === undefined) {
    // Without a retry of the job before it, this time is given up, and later ones may start.
    const upTo = forecast?.waitsFor?.kind === "Retry" ? forecast.tick : Infinity;
    if (starts.some(({ tick }) => tick <= upTo)) return { wrong: "a run starts without a person" };
    return end > (forecast?.tick ?? 0) ? "no start" : "void";
  }
  if (first !== undefined && first.at < forecast.at) return { wrong: "a run starts earlier" };
  const last =
    Math.max(forecast.at, taken.at) + (plan.specs[job]!.after ? LATE_IN_PIPELINE_MS : LATE_MS);
  if (first === undefined && end <= last) return "void";
  if (forecast.isUnsure) return "earliest";
  if (first === undefined || first.at > last) return { wrong: "no run starts then" };
  return first.tick === forecast.tick ? "exact" : { wrong: "another time starts" };
}

export function judgeForecasts(plan: ForecastPlan, seen: Observed) {
  const violations: Violation[] = [];
  const counts: Record<string, number> = {};
  for (const taken of seen.forecasts) {
    const { at, job, reader, forecast, text } = taken;
    const verdict = verdictOn(plan, seen, taken);
    const name = `forecasts from ${reader}: ${typeof verdict === "string" ? verdict : "wrong"}`;
    counts[name] = (counts[name] ?? 0) + 1;
    if (typeof verdict === "string") continue;
    const said = `${job} was to start ${clock(forecast?.tick ?? NaN)} at ${clock(forecast?.at ?? NaN)} (${text})`;
    violations.push({ kind: `${verdict.wrong} (${reader})`, at, text: said });
  }
  for (const taken of seen.forecasts) {
    const { at, job, reader, row } = taken;
    if (row === undefined) continue;
    const { end, starts } = aftermathOf(plan, seen, taken);
    for (const { isUnsure } of startsIn(row, end)) {
      const name = `starts in Upcoming from ${reader}: ${isUnsure ? "earliest" : "exact"}`;
      counts[name] = (counts[name] ?? 0) + 1;
    }
    const fault = faultOf(row, starts, end, plan.specs[job]!.after ? LATE_IN_PIPELINE_MS : LATE_MS);
    if (fault)
      violations.push({ kind: `${fault.kind} (${reader})`, at, text: `${job}: ${fault.text}` });
  }
  return { violations, counts };
}
