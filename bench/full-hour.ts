/**
 * Hourly jobs that are due together, on a controller manager with its defaults: from the scheduled time until the pod exists. Each
 * round has a new cluster, whose pods run on simulated nodes. Each 60th job has a high PriorityClass. The jobs go round the
 * namespaces, so with thirty the last one has all urgent jobs, which is the hardest case for namespaces that take turns.
 *
 *   node bench/full-hour.ts [--n 300] [--namespaces 1,30] [--order native,ours,…] [--run-for 60s] [--build COMMIT]
 *
 * Prints the means of the rounds and writes bench/out/full-hour.json.
 */
import { parseArgs } from "node:util";
import { JOB_LABEL } from "../src/domain/job/pods.ts";
import { createReflector, resources } from "../src/kube/index.ts";
import { memoryMb } from "../tools/lab/limits.ts";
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
    order: { type: "string", default: "native,ours,ours,native,native,ours" },
    namespaces: { type: "string", default: "1,30" },
    build: { type: "string" },
    "run-for": { type: "string", default: "60s" },
  },
});
const order = orderOf<Kind>(flags.order, ["native", "ours"]);
const n = Number(flags.n);
const isUrgent = (i: number): boolean => i % 60 === 59;
/** A contender that needs longer for each run has failed, ms. */
const MOST_MS = 2_000;

interface Round {
  contender: Kind;
  namespaces: number;
  urgent_ms: number;
  p50_ms: number;
  last_ms: number;
  /** The most that one of them has had. */
  replica_mb: number;
}

async function play(contender: Kind, namespaces: number): Promise<Round> {
  await using s = await setUp({
    mode: "simulated",
    replicas: contender === "ours" ? 3 : 0,
    build: flags.build,
  });
  const names = Array.from({ length: namespaces }, (_, i) => `team-${i}`);
  for (const name of names) await s.cluster.kubectl(["create", "namespace", name]);
  await s.cluster.kubectl(["create", "priorityclass", "urgent", "--value=100000"]);
  await withDefaultRateLimit(s);
  /** When the first pod of each job was seen, by the number in its name. */
  const seen = new Map<number, number>();
  await using pods = createReflector({
    client: s.client,
    type: resources.pods,
    labelSelector: JOB_LABEL,
    metadataOnly: true,
    changed({ metadata }) {
      const job = Number(metadata.name.split("-")[1]);
      if (!seen.has(job)) seen.set(job, Date.now());
    },
  });
  pods.start();
  await pods.synced();
  const at = await dueTogether(s, contender, names, n, (kind, name, namespace, schedule, i) =>
    running(kind, name, namespace, schedule, flags["run-for"], isUrgent(i) ? "urgent" : undefined),
  );
  while (seen.size < n && Date.now() < at + n * MOST_MS) await until(Date.now() + 100);
  if (seen.size !== n) throw new Error(`${contender} has pods for ${seen.size} of ${n} runs`);
  const delays = [...seen.values()].map((time) => time - at);
  const urgent = [...seen].filter(([i]) => isUrgent(i)).map(([, time]) => time - at);
  return {
    contender,
    namespaces,
    urgent_ms: quantile(urgent, 1),
    p50_ms: quantile(delays, 0.5),
    last_ms: quantile(delays, 1),
    replica_mb: Math.max(0, ...[...s.replicas.values()].map(({ pid }) => memoryMb(pid, "VmHWM"))),
  };
}

const rounds: Round[] = [];
for (const namespaces of flags.namespaces.split(",")) {
  for (const contender of order) {
    rounds.push(await play(contender, Number(namespaces)));
    say(JSON.stringify(rounds.at(-1)));
  }
}
const result = [...Map.groupBy(rounds, (one) => one.namespaces)].flatMap(([namespaces, own]) =>
  [...new Set(order)].map((contender) => ({
    contender,
    namespaces,
    urgent_s: round(meanOf(own, contender, (one) => one.urgent_ms) / 1_000),
    p50_s: round(meanOf(own, contender, (one) => one.p50_ms) / 1_000),
    last_s: round(meanOf(own, contender, (one) => one.last_ms) / 1_000),
  })),
);
writeResult("full-hour.json", { result, rounds });
for (const row of result) process.stdout.write(`${JSON.stringify(row)}\n`);
