/** Makes a plan that fails as small as it can be, and tells its story. */
import { judge } from "./judge/judge.ts";
import { clock, type Rules } from "./judge/seen.ts";
import type { Plan } from "./plan.ts";
import { play } from "./world/world.ts";

const OPTIONAL = ["limit", "deadlineSeconds", "pendingSeconds", "ttlSeconds", "mutex"] as const;
/** The timeline goes on for so long after the violation. */
const AFTER_MS = 15_000;

function* simplerThan(plan: Plan): Iterable<Plan> {
  const { steps, jobs, replicas } = plan;
  for (const i of steps.keys()) yield { ...plan, steps: steps.toSpliced(i, 1) };
  if (jobs.length > 1 && !steps.some((step) => "job" in step && step.job > 0)) {
    yield { ...plan, jobs: jobs.slice(0, 1) };
  }
  if (replicas > 1 && !steps.some((step) => "slot" in step && step.slot === replicas - 1)) {
    yield { ...plan, replicas: replicas - 1 };
  }
  for (const [i, job] of jobs.entries()) {
    for (const field of OPTIONAL.filter((name) => name in job.rules)) {
      const rules: Rules = { ...job.rules };
      delete rules[field];
      yield { ...plan, jobs: jobs.with(i, { ...job, rules }) };
    }
  }
}

/** Drops what this kind of violation does not need. */
export async function shrink(plan: Plan, kind: string): Promise<Plan> {
  for (const simpler of simplerThan(plan)) {
    if (judge(await play(simpler)).some((one) => one.kind === kind)) return shrink(simpler, kind);
  }
  return plan;
}

/** The plan, and what happened in it. With `kind`, it ends soon after the first such violation. */
export async function timelineOf(plan: Plan, kind?: string): Promise<string> {
  const lines: { at: number; line: string }[] = [];
  const violations = judge(await play(plan, (at, line) => lines.push({ at, line })));
  for (const one of violations) {
    lines.push({ at: one.at, line: `VIOLATION ${one.kind}: ${one.text}` });
  }
  const until = (violations.find((one) => one.kind === kind)?.at ?? Infinity) + AFTER_MS;
  const shown = lines.filter(({ at }) => at <= until).sort((a, b) => a.at - b.at);
  const told: string[] = [];
  for (const [i, { at, line }] of shown.entries()) {
    const isRepeated = shown.slice(Math.max(0, i - 3), i).some((one) => one.line === line);
    if (!isRepeated) told.push(`${clock(at).padEnd(9)} ${withTimes(line)}`);
    else if (told.at(-1) !== "          …") told.push("          …");
  }
  return [
    `replicas: ${plan.replicas}`,
    ...plan.jobs.map(
      ({ name, every, rules }) => `${name}: every ${every} s ${JSON.stringify(rules)}`,
    ),
    ...plan.steps.map((step) => `step: ${JSON.stringify(step)}`),
    ...told,
  ].join("\n");
}

/** The number in the name of a Job, as the time that it stands for. */
const withTimes = (line: string): string =>
  line.replaceAll(/-(\d{10}|\d{8})\b/g, (_, number: string) => {
    return `@${clock(Number(number) * (number.length === 10 ? 1000 : 60_000))}`;
  });
