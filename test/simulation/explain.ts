/** Makes a plan that fails as small as it can be, and tells its story. */
import { smallerCustomers } from "./customers/plan.ts";
import type { FleetPlan } from "./fleet/plan.ts";
import { smallerForecast } from "./forecast/plan.ts";
import { clock } from "./judge/seen.ts";
import type { Plan } from "./plan.ts";
import { smallerTakeover } from "./takeover/plan.ts";
import { tryPlan, type AnyPlan } from "./trial.ts";
import { smallerCalendar } from "./calendar/plan.ts";
import { smallerQuarter, type QuarterPlan } from "./quarter/plan.ts";

/** The rules that each job has. */
const REQUIRED = new Set(["policy", "catchUp", "onResume", "after", "times"]);
const OPTIONAL = [
  "isInterval",
  "isList",
  "notBeforeMs",
  "notAfterMs",
  "excludesMs",
  "spec",
] as const;
/** The timeline goes on for so long after the violation. */
const AFTER_MS = 15_000;

function without<T extends object>(object: T, field: string): T {
  return Object.fromEntries(Object.entries(object).filter(([name]) => name !== field)) as T;
}

function* smallerCluster(plan: Plan): Iterable<Plan> {
  const { steps, jobs, replicas } = plan;
  for (const i of steps.keys()) yield { ...plan, steps: steps.toSpliced(i, 1) };
  if (plan.lingersMs !== undefined) yield without(plan, "lingersMs");
  for (const count of new Set([1, jobs.length - 1])) {
    const isNamed = steps.some((step) => "job" in step && step.job >= count);
    if (count > 0 && count < jobs.length && !isNamed) yield { ...plan, jobs: jobs.slice(0, count) };
  }
  for (const [i, job] of jobs.entries()) {
    // A plan that has to come to rest needs the end of its schedules.
    for (const field of OPTIONAL.filter((name) => name in job && plan.isCoordinated !== true)) {
      yield { ...plan, jobs: jobs.with(i, without(job, field)) };
    }
  }
  if (replicas > 1 && !steps.some((step) => "slot" in step && step.slot === replicas - 1)) {
    yield { ...plan, replicas: replicas - 1 };
  }
}

function* smallerFleet(plan: FleetPlan): Iterable<FleetPlan> {
  const { steps, jobs, sites } = plan;
  if (jobs.length > 1) {
    const first = steps.filter((step) => !("job" in step) || step.job === 0);
    yield { ...plan, jobs: jobs.slice(0, 1), steps: first };
  }
  for (const [i, step] of steps.entries()) {
    // Without these, two namesakes could run outside the fleet, or a cluster could join that does not exist.
    if (step.do !== "build" && step.do !== "create")
      yield { ...plan, steps: steps.toSpliced(i, 1) };
  }
  for (const [i, site] of sites.entries()) {
    const isNamed = steps.some((step) => step.site === i && "slot" in step && step.slot === 1);
    if (site.replicas > 1 && !isNamed)
      yield { ...plan, sites: sites.with(i, { ...site, replicas: 1 }) };
  }
}

function* simplerThan(plan: AnyPlan): Iterable<AnyPlan> {
  if ("customers" in plan) return yield* smallerCustomers(plan);
  if ("specs" in plan) return yield* smallerForecast(plan);
  if ("pipelines" in plan) return yield* smallerQuarter(plan);
  if ("holidays" in plan) return yield* smallerCalendar(plan);
  if ("cronJob" in plan) return yield* smallerTakeover(plan);
  yield* "sites" in plan ? smallerFleet(plan) : smallerCluster(plan);
  const { jobs } = plan;
  for (const [i, job] of jobs.entries()) {
    for (const field of Object.keys(job.rules).filter((name) => !REQUIRED.has(name))) {
      yield { ...plan, jobs: jobs.with(i, { ...job, rules: without(job.rules, field) }) };
    }
  }
}

/** Drops what this kind of violation does not need. */
export async function shrink(plan: AnyPlan, kind: string): Promise<AnyPlan> {
  for (const simpler of simplerThan(plan)) {
    const { violations } = await tryPlan(simpler);
    if (violations.some((one) => one.kind === kind)) return shrink(simpler, kind);
  }
  return plan;
}

/** The plan, and what happened in it. With `kind`, it ends soon after the first such violation. */
export async function timelineOf(plan: AnyPlan, kind?: string): Promise<string> {
  const lines: { at: number; line: string }[] = [];
  const { violations } = await tryPlan(plan, (at, line) => lines.push({ at, line }));
  for (const one of violations) {
    lines.push({ at: one.at, line: `VIOLATION ${one.kind}: ${one.text}` });
  }
  if ("pipelines" in plan) {
    const dated = lines.sort((a, b) => a.at - b.at);
    return dated
      .map(({ at, line }) => `${new Date(at).toISOString().slice(5, 22)} ${line}`)
      .join("\n");
  }
  // What refutes a forecast comes long after it.
  const until =
    "specs" in plan
      ? Infinity
      : (violations.find((one) => one.kind === kind)?.at ?? Infinity) + AFTER_MS;
  const shown = lines.filter(({ at }) => at <= until).sort((a, b) => a.at - b.at);
  const told: string[] = [];
  for (const [i, { at, line }] of shown.entries()) {
    const isRepeated = shown.slice(Math.max(0, i - 3), i).some((one) => one.line === line);
    if (!isRepeated) told.push(`${clock(at).padEnd(9)} ${withTimes(line)}`);
    else if (told.at(-1) !== "          …") told.push("          …");
  }
  const steps = plan.steps.map((step) => `step: ${JSON.stringify(step)}`);
  return [...settingOf(plan), ...steps, ...told].join("\n");
}

function settingOf(plan: Exclude<AnyPlan, QuarterPlan>): string[] {
  if ("cronJob" in plan || "holidays" in plan || "specs" in plan || "customers" in plan)
    return [JSON.stringify({ ...plan, steps: undefined })];
  return [
    "sites" in plan
      ? `replicas: ${plan.sites.map(({ name, replicas }) => `${name} ${replicas}`).join(", ")}`
      : `replicas: ${plan.replicas}`,
    ...plan.jobs.map(
      ({ name, every, rules, isInterval, ...rest }) =>
        `${name}: ${isInterval === true ? "@" : ""}every ${every} s ${JSON.stringify({ ...rules, ...rest, work: undefined })}`,
    ),
  ];
}

/** The number in the name of a Job, as the time that it stands for. */
const withTimes = (line: string): string =>
  line.replaceAll(/-(\d{10}|\d{8})\b/g, (_, number: string) => {
    return `@${clock(Number(number) * (number.length === 10 ? 1000 : 60_000))}`;
  });
