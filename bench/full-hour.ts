/**
 * Hourly jobs that are due together, on a controller manager with its defaults: from the scheduled time until the pod exists. Each
 * round has a new cluster, whose pods run on simulated nodes.
 *
 *   node bench/full-hour.ts [--n 300] [--order native,ours,ours,native] [--run-for 60s]
 *
 * Prints the means of the rounds and writes bench/out/full-hour.json.
 */
import { parseArgs } from "node:util";
import { JOB_LABEL } from "../src/domain/job/pods.ts";
import { createReflector, resources } from "../src/kube/index.ts";
import { running, type Kind } from "./lib/cron.ts";
import { dueTogether } from "./lib/due.ts";
import { until } from "./lib/jobs.ts";
import { say, writeResult } from "./lib/out.ts";
import { meanOf, orderOf } from "./lib/round.ts";
import { setUp, withDefaultRateLimit } from "./lib/setup.ts";
import { quantile, round } from "./lib/stats.ts";

const { values: flags } = parseArgs({
  options: {
    n: { type: "string", default: "300" },
    order: { type: "string", default: "native,ours,ours,native" },
    "run-for": { type: "string", default: "60s" },
  },
});
const order = orderOf<Kind>(flags.order, ["native", "ours"]);
const n = Number(flags.n);
const namespace = "default";
/** A contender that needs longer for each run has failed, ms. */
const MOST_MS = 2_000;

interface Round {
  contender: Kind;
  p50_ms: number;
  last_ms: number;
}

async function play(contender: Kind): Promise<Round> {
  await using s = await setUp({ mode: "simulated", replicas: contender === "ours" ? 3 : 0 });
  await withDefaultRateLimit(s);
  /** When the first pod of each Job was seen. */
  const seen = new Map<string | undefined, number>();
  await using pods = createReflector({
    client: s.client,
    type: resources.pods,
    namespace,
    metadataOnly: true,
    changed({ metadata }) {
      const job = metadata.labels?.[JOB_LABEL];
      if (!seen.has(job)) seen.set(job, Date.now());
    },
  });
  pods.start();
  await pods.synced();
  const at = await dueTogether(s, contender, namespace, n, (...job) =>
    running(...job, flags["run-for"]),
  );
  while (seen.size < n && Date.now() < at + n * MOST_MS) await until(Date.now() + 100);
  if (seen.size !== n) throw new Error(`${contender} has pods for ${seen.size} of ${n} runs`);
  const delays = [...seen.values()].map((time) => time - at);
  return { contender, p50_ms: quantile(delays, 0.5), last_ms: quantile(delays, 1) };
}

const rounds: Round[] = [];
for (const contender of order) {
  rounds.push(await play(contender));
  say(JSON.stringify(rounds.at(-1)));
}
const result = [...new Set(order)].map((contender) => ({
  contender,
  p50_s: round(meanOf(rounds, contender, (one) => one.p50_ms) / 1_000),
  last_s: round(meanOf(rounds, contender, (one) => one.last_ms) / 1_000),
}));
writeResult("full-hour.json", { result, rounds });
for (const row of result) process.stdout.write(`${JSON.stringify(row)}\n`);
