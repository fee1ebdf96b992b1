/** Plays one plan, and returns what was seen. */
import "./stand-ins.ts";
import { NAME_LABEL } from "../../../src/api/names.ts";
import { calmAt } from "../judge/faults.ts";
import type { Fault, Seen } from "../judge/seen.ts";
import type { Disturbance, Plan, Step } from "../plan.ts";
import { LEDGER_REFUSAL, WEBHOOK } from "./client.ts";
import { startNodes } from "./nodes.ts";
import { createPeople } from "./people.ts";
import { createReplicas } from "./replicas.ts";
import { backUpAndRestore } from "./restore.ts";
import { createStage } from "./stage.ts";
import { BEGIN } from "./time.ts";
import { startWitness } from "./witness.ts";

/** How the judge knows each disturbance, and the words that name its cause. */
const AS_FAULT: Record<Disturbance["do"], Pick<Fault, "kind" | "cause">> = {
  apiAway: { kind: "apiAway" },
  lostAnswers: { kind: "unreliable" },
  lateRequests: { kind: "unreliable" },
  oldWatches: { kind: "oldWatches" },
  webhookDown: { kind: "createFails", cause: WEBHOOK },
  webhookRefuses: { kind: "createFails", cause: WEBHOOK },
  webhookHangs: { kind: "createFails" },
  jobUpdatesFail: { kind: "jobUpdatesFail" },
  ledgerFull: { kind: "ledgerFails", cause: LEDGER_REFUSAL },
  redisAway: { kind: "redisAway" },
};

const CREATED_MS = 1_500;
/** The history goes on for so long after the operator should have recovered. */
const TAIL_MS = 25_000;

export async function play(plan: Plan, tell?: (at: number, line: string) => void): Promise<Seen> {
  const stage = createStage(plan.seed, tell);
  const { time, api, say } = stage;
  const seen: Seen = { end: 0, subjects: [], faults: [], errors: [] };
  const witness = startWitness(stage, seen);
  const replicas = createReplicas(stage, seen);
  const people = createPeople(stage, seen, plan.jobs);
  const started = plan.jobs.map(() => 0);
  const nodes = startNodes(time, api, ({ metadata }) => {
    const i = plan.jobs.findIndex(({ name }) => name === metadata.labels?.[NAME_LABEL]);
    const { work } = plan.jobs[i]!;
    return work[started[i]!++ % work.length]!;
  });

  function disturb(step: Disturbance): void {
    const one = { ...step, until: time.now + step.forMs };
    const { at: _, do: what, ...details } = step;
    say?.(`FAULT ${what} ${JSON.stringify(details)}`);
    stage.disturbances.add(one);
    seen.faults.push({ ...AS_FAULT[what], from: time.now, to: one.until });
    if (what === "apiAway") replicas.cutOff(step.slot);
    if (what === "redisAway") replicas.redisChanged(false);
    time.after(step.forMs, () => {
      say?.(`${what} is over`);
      stage.disturbances.delete(one);
      if (what === "redisAway") replicas.redisChanged(step.expires === true);
    });
  }

  function take(step: Step): void {
    if (step.do === "restore")
      backUpAndRestore({ stage, seen, replicas, told: [people, nodes, witness] }, step);
    else if ("job" in step) people.act(step);
    else if ("forMs" in step) disturb(step);
    else replicas.crash(step);
  }

  for (let slot = 0; slot < plan.replicas; slot++) replicas.start(slot);
  for (const job of plan.jobs) time.after(CREATED_MS, () => people.create(job));
  for (const step of plan.steps) time.after(step.at, () => take(step));

  const onError = (error: unknown): void => void seen.errors.push(String(error));
  process.on("unhandledRejection", onError);
  try {
    await time.runUntil(BEGIN + plan.lastsMs);
    replicas.disarm();
    // After a restore, two more times have to show that the schedule goes on.
    const moreMs = seen.beforeRestore === undefined ? 0 : 2_000 * plan.jobs[0]!.every;
    await time.runUntil(Math.max(time.now, calmAt(seen.faults)) + TAIL_MS + moreMs);
  } catch (error) {
    onError(error);
  }
  process.off("unhandledRejection", onError);
  seen.end = time.now;
  return seen;
}
