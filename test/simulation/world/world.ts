/** Plays one plan, and returns what was seen. */
import { lendTime } from "./stand-ins.ts";
import { mulberry32 } from "../../builders/random.ts";
import { calmAt, NOTICE_MS, STEP_MS } from "../judge/faults.ts";
import { activeSpan, type Fault, type Seen } from "../judge/seen.ts";
import type { JobPlan, Plan } from "../plan.ts";
import { createCluster } from "./cluster.ts";
import { scrapeAlerts } from "./scrapes.ts";
import { createStage, type Tell } from "./stage.ts";
import { BEGIN } from "./time.ts";

export const CREATED_MS = 1_500;
/** After the recovery, so many scheduled times have to show that all is well. */
const LATER_TIMES = 3;

/** The second phase lasts until the first job has had its later times, and a step for the last one. */
export function endOfHistory(now: number, faults: readonly Fault[], { every }: JobPlan): number {
  const stepMs = every * 1000;
  return (
    (Math.floor(Math.max(now, calmAt(faults)) / stepMs) + LATER_TIMES) * stepMs +
    STEP_MS +
    NOTICE_MS
  );
}

/** Longer than each delay of a try, and each limited wait for a repair. */
const QUIET_MS = 26_000;
/** A history that does not come to rest by then has a run that waits for ever. */
const LONGEST_REST_MS = 1_200_000;

const isAtRest = ({ subjects }: Seen, now: number): boolean =>
  subjects.every(
    ({ runs, claims, entries }) =>
      [...runs.map(activeSpan), ...claims].every(({ to }) => to + QUIET_MS < now) &&
      entries.every(({ at }) => at + STEP_MS < now),
  );

export async function play(plan: Plan, tell?: Tell): Promise<Seen> {
  const stage = createStage(plan.seed, tell);
  const { time } = stage;
  const { seen, replicas, people, take } = createCluster(stage, plan.jobs);
  scrapeAlerts({ stage, replicas, seen });

  for (let slot = 0; slot < plan.replicas; slot++) replicas.start(slot);
  for (const job of plan.jobs) time.after(CREATED_MS, () => people.create(job));
  for (const step of plan.steps) time.after(step.at, () => take(step));

  const giveBack = lendTime(time, mulberry32(plan.seed));
  await noteErrors(seen.errors, async () => {
    await time.runUntil(BEGIN + plan.lastsMs);
    replicas.disarm();
    replicas.heal();
    // A replica that was healed is ready by then.
    await time.runUntil(time.now + NOTICE_MS);
    const end = endOfHistory(time.now, seen.faults, plan.jobs[0]!);
    const { endsMs, lingersMs = 0 } = plan;
    await time.runUntil(
      endsMs === undefined ? Math.max(end, time.now + lingersMs) : BEGIN + endsMs + lingersMs,
    );
    const last = time.now + LONGEST_REST_MS;
    while (plan.isCoordinated === true && !isAtRest(seen, time.now) && time.now < last) {
      await time.runUntil(time.now + STEP_MS);
    }
  });
  giveBack();
  seen.end = time.now;
  seen.programs = stage.programs;
  stage.say?.(`REQUESTS ${JSON.stringify(Object.fromEntries(stage.requests))}`);
  return seen;
}

export async function noteErrors(errors: string[], run: () => Promise<void>): Promise<void> {
  const onError = (error: unknown): void => void errors.push(String(error));
  process.on("unhandledRejection", onError);
  await run().catch(onError);
  process.off("unhandledRejection", onError);
}
