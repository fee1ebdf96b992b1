/** One cluster, with its operator and its people. */
import { NAME_LABEL } from "../../../src/api/names.ts";
import type { Fault, Seen } from "../judge/seen.ts";
import type { Disturbance, JobPlan, Step } from "../plan.ts";
import { LEDGER_REFUSAL, QUOTA, WEBHOOK } from "./client.ts";
import { startNodes } from "./nodes.ts";
import { watchAlerts } from "./alerts.ts";
import { createPeople } from "./people.ts";
import { createReplicas, type Connect } from "./replicas.ts";
import { backUpAndRestore } from "./restore.ts";
import type { Stage } from "./stage.ts";
import { startWitness } from "./witness.ts";

/** How the judge knows each disturbance, and the words that name its cause. */
const AS_FAULT: Record<Disturbance["do"], Pick<Fault, "kind" | "cause">> = {
  apiAway: { kind: "apiAway" },
  lostAnswers: { kind: "unreliable" },
  lateRequests: { kind: "unreliable" },
  oldWatches: { kind: "oldWatches" },
  webhookDown: { kind: "createFails", cause: WEBHOOK },
  webhookRefuses: { kind: "createFails", cause: WEBHOOK },
  manualRefused: { kind: "manualRefused" },
  jobQuota: { kind: "createFails", cause: QUOTA },
  podQuota: { kind: "noPods" },
  webhookHangs: { kind: "createFails" },
  jobUpdatesFail: { kind: "jobUpdatesFail" },
  ledgerFull: { kind: "ledgerFails", cause: LEDGER_REFUSAL },
  redisAway: { kind: "redisAway" },
};

export function createCluster(stage: Stage, jobs: readonly JobPlan[], connect?: Connect) {
  const { time, say } = stage;
  const seen: Seen = { end: 0, subjects: [], faults: [], errors: [] };
  const witness = startWitness(stage, seen);
  watchAlerts(stage, seen);
  const replicas = createReplicas(stage, seen, connect);
  const people = createPeople(stage, seen, jobs);
  const started = jobs.map(() => 0);
  const nodes = startNodes(stage, ({ metadata }) => {
    const found = jobs.findIndex(({ name }) => name === metadata.labels?.[NAME_LABEL]);
    // Other Jobs, such as those of a CronJob, work like the first one.
    const i = Math.max(0, found);
    const { work } = jobs[i]!;
    return work[started[i]!++ % work.length]!;
  });

  function disturb(step: Disturbance): void {
    const one = { ...step, until: time.now + step.forMs };
    const { at: _, do: what, ...details } = step;
    say?.(`FAULT ${what} ${JSON.stringify(details)}`);
    const end = stage.disturb(step.forGood === true ? { ...one, until: Infinity } : one);
    // The fleet knows what it means when a vote is in trouble.
    const fault = {
      ...AS_FAULT[what],
      from: time.now,
      to: one.until,
      arrivesUntil: one.until + (step.delayMs ?? 0),
      isForGood: step.forGood === true,
      isPartial: step.slot !== undefined,
    };
    if (step.only !== "configmaps") seen.faults.push(fault);
    if (what === "apiAway") replicas.cutOff(step.slot);
    if (what === "redisAway") replicas.redisChanged(false);
    if (step.forGood === true) return replicas.breakForGood(step.slot!);
    time.after(step.forMs, () => {
      say?.(`${what} is over`);
      end();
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

  return { stage, seen, replicas, people, take };
}
