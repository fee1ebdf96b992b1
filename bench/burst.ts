/**
 * Many runs that are due at once: how late the last Job is. The Jobs are suspended, so that no pods disturb.
 *
 *   node bench/burst.ts [--n 1000] [--order native,ours,…] [--heap MB] [--build COMMIT] [--profile]
 *
 * Prints the figures and writes bench/out/burst.json. docs/performance.md has the method.
 */
import { parseArgs } from "node:util";
import type { StoredRecord } from "../src/api/types.ts";
import { UNTRACKED } from "../src/controller/caches/untracked.ts";
import { resources } from "../src/kube/kinds.ts";
import { memoryMb } from "../tools/lab/limits.ts";
import { measureCpu } from "./lib/cpu.ts";
import { createPlainJob, cron, createPlainJobs, type Kind } from "./lib/cron.ts";
import { inParallel, until, watchJobs } from "./lib/jobs.ts";
import { say, writeResult } from "./lib/out.ts";
import { countRequests, type Requests } from "./lib/requests.ts";
import { meanOf, orderOf, textOf } from "./lib/round.ts";
import {
  processesOf,
  scaleReplicas,
  setUp,
  withDefaultRateLimit,
  withoutRateLimit,
} from "./lib/setup.ts";
import { quantile, round } from "./lib/stats.ts";
import { dueTogether } from "./lib/due.ts";

/**
 * CronJob without its rate limit and with its defaults. Three new replicas, and the same with ten times the runs or without
 * Redis. One client that only writes a ledger and then the Job, and one that only writes the Job.
 */
const CONTENDERS = ["native", "defaults", "ours", "tenfold", "no-redis", "client", "post"] as const;
type Contender = (typeof CONTENDERS)[number];

interface Round {
  contender: Contender;
  runs: number;
  in_first_minute: number;
  p50_ms: number;
  last_ms: number;
  /** Until the last Job exists, as are the requests. */
  cpu_seconds: Record<string, number>;
  replica_mb: number;
  requests: Requests;
}

/** Everything is ready for so many runs. */
interface Due {
  at: number;
  begin?(): Promise<void>;
}

const { values: flags } = parseArgs({
  options: {
    n: { type: "string", default: "1000" },
    order: {
      type: "string",
      default: "native,ours,ours,native,native,ours,ours,native,native,ours,client",
    },
    build: { type: "string" },
    heap: { type: "string" },
    profile: { type: "boolean", default: false },
  },
});
const order = orderOf(flags.order, CONTENDERS);
/** A contender that needs longer for each run has failed, ms. */
const MOST_MS = 300;

await using s = await setUp({
  replicas: 0,
  build: flags.build,
  profile: flags.profile,
  ...(flags.heap !== undefined && { heapMb: Number(flags.heap) }),
});

async function plainClient(namespace: string, n: number): Promise<Due> {
  // As long as a ledger with some past runs.
  const contents = "x".repeat(2_500);
  const ledgers: StoredRecord[] = [];
  await inParallel(n, 16, async (i) => {
    const ledger = { metadata: { name: `job-${i}`, namespace }, spec: { contents } };
    ledgers.push(await s.client.create(resources.ledgers, ledger as StoredRecord));
  });
  async function launch(i: number): Promise<void> {
    const { metadata } = ledgers[i] as StoredRecord;
    const claim = { metadata: { ...metadata, ...UNTRACKED }, spec: { contents: `${contents} ` } };
    const lean = { fieldValidation: "Ignore", metadataOnly: true } as const;
    await s.client.update(resources.ledgers, claim as unknown as StoredRecord, lean);
    await createPlainJob(s.client, namespace, i);
  }
  return { at: Date.now() + 5_000, begin: () => inParallel(n, 48, launch) };
}

async function prepare(
  contender: Contender,
  kind: Kind,
  namespace: string,
  n: number,
): Promise<Due> {
  if (contender === "client") return plainClient(namespace, n);
  if (contender !== "post") return { at: await dueTogether(s, kind, [namespace], n, cron) };
  return { at: Date.now() + 5_000, begin: () => createPlainJobs(s.client, namespace, n) };
}

async function play(contender: Contender, namespace: string): Promise<Round> {
  const runs = Number(flags.n) * (contender === "tenfold" ? 10 : 1);
  const kind = ["ours", "tenfold", "no-redis"].includes(contender) ? "ours" : "native";
  await scaleReplicas(s, 0);
  await scaleReplicas(s, kind === "ours" ? 3 : 0, contender !== "no-redis");
  await s.cluster.kubectl(["create", "namespace", namespace]);
  const jobs = await watchJobs(s.client, namespace);
  const { at, begin } = await prepare(contender, kind, namespace, runs);
  await until(at - 2_000);
  const requests = await countRequests(s.cluster);
  await until(at - 500);
  const processes = processesOf(s);
  const cpu = measureCpu(processes);
  s.profileApiServer(namespace, runs * 10);
  await until(at);
  await begin?.();
  while (jobs.seen.length < runs && Date.now() < at + runs * MOST_MS) await until(Date.now() + 50);
  const cpuSeconds = cpu();
  await jobs.stop();
  if (jobs.seen.length !== runs)
    throw new Error(`${contender} has started ${jobs.seen.length} of ${runs} runs`);
  const delays = jobs.seen.map((job) => job.at - at);
  return {
    contender,
    runs,
    in_first_minute: delays.filter((ms) => ms < 60_000).length,
    p50_ms: quantile(delays, 0.5),
    last_ms: quantile(delays, 1),
    cpu_seconds: cpuSeconds,
    replica_mb: Math.max(0, ...(processes["replicas"] ?? []).map((pid) => memoryMb(pid, "VmHWM"))),
    requests: await requests(),
  };
}

const rounds: Round[] = [];
await withoutRateLimit(s);
for (const [i, contender] of order.entries()) {
  const namespace = `${contender}-${i}`;
  if (contender === "defaults") await withDefaultRateLimit(s);
  const result = await play(contender, namespace);
  say(textOf(result));
  rounds.push(result);
  if (i === order.length - 1) break;
  if (contender === "defaults") await withoutRateLimit(s);
  // A namespace is slow to go while its Jobs have their finalizers.
  if (result.replica_mb > 0) await until(Date.now() + 1.5 * result.last_ms);
  await s.cluster.kubectl(["delete", "namespace", namespace, "--wait=true"]);
}

const last = (contender: Contender): number => meanOf(rounds, contender, (one) => one.last_ms);
const result = Object.fromEntries(
  [...new Set(order)].map((contender) => [
    contender,
    { last_ms: round(last(contender), 0), to_ours: round(last(contender) / last("ours"), 2) },
  ]),
);
writeResult("burst.json", { ...result, rounds });
process.stdout.write(`${JSON.stringify(result, null, 2)}
`);
