/**
 * What a number of LockedCronJobs costs: memory and CPU of a replica, requests, Redis commands, and space in etcd.
 *
 *   node bench/footprint.ts [--n 100] [--seconds 60] [--runs] [--history] [--kept] [--heap 250]
 *
 * Nothing is due, or with --runs the Jobs run and end, on simulated nodes: 1 % of the LockedCronJobs run every five minutes, 10 %
 * every hour, and the others every day. With --history, each LockedCronJob has had 500 runs before. With --kept, it still
 * has the Jobs and the pods of three of them.
 * The replicas run as the chart starts them: from the bundle, and with its limits for the heap (MB). CPU is the processes' own CPU
 * time, so that other load on the machine does not count.
 * Prints the figures and writes bench/out/footprint.json.
 */
import { parseArgs } from "node:util";
import { keyOf } from "../src/api/names.ts";
import type { LockedCronJob, StoredRecord } from "../src/api/types.ts";
import { addRuns } from "../src/domain/history/history.ts";
import { EMPTY_HISTORY } from "../src/domain/formats/history.ts";
import type { Ledger } from "../src/domain/formats/ledger.ts";
import { objectWith } from "../src/kube/history.ts";
import { resources } from "../src/kube/kinds.ts";
import { usualRuns } from "../tools/samples/past-runs.ts";
import { RUN_FOR } from "../tools/cluster/simulation.ts";
import { memoryMb } from "../tools/lab/limits.ts";
import { measureCpu } from "./lib/cpu.ts";
import { creatorFor, cron } from "./lib/cron.ts";
import { inParallel, until } from "./lib/jobs.ts";
import { addKeptRuns } from "./lib/kept.ts";
import { say, writeResult } from "./lib/out.ts";
import { servedBy } from "./lib/redis.ts";
import { setUp, type Setup } from "./lib/setup.ts";
import { round } from "./lib/stats.ts";
import { WAITING } from "../tools/lab/minutes.ts";

const { values: flags } = parseArgs({
  options: {
    n: { type: "string", default: "100" },
    seconds: { type: "string", default: "60" },
    runs: { type: "boolean", default: false },
    history: { type: "boolean", default: false },
    kept: { type: "boolean", default: false },
    heap: { type: "string", default: "250" },
  },
});
const n = Number(flags.n);
const seconds = Number(flags.seconds);

/** Spread over the hour and the day. */
function commonSchedule(i: number): string {
  const [minute, hour] = [Math.floor(i / 10) % 60, i % 24];
  if (i % 100 === 0) return `${(i / 100) % 5}-59/5 * * * *`;
  return i % 10 === 1 ? `${minute} * * * *` : `${minute} ${hour} * * *`;
}

function common(i: number) {
  const object = cron("ours", `idle-${i}`, "idle", commonSchedule(i));
  const { template } = object.spec.jobTemplate.spec;
  const pods = { metadata: { annotations: { [RUN_FOR]: "10s" } }, ...template };
  return { ...object, spec: { ...object.spec, jobTemplate: { spec: { template: pods } } } };
}

/** Fills the History and the ledger of each LockedCronJob, as 500 runs do. */
async function addHistory({ client }: Setup): Promise<void> {
  const lines = usualRuns(500);
  const past = { count: lines.length, lines: lines.slice(-10) };
  const { items } = await client.list(resources.ledgers, { namespace: "idle" });
  await inParallel(items.length, 16, async (i) => {
    const record = items[i] as StoredRecord;
    const { namespace, name } = record.metadata;
    const ledger = JSON.parse(record.spec.contents ?? "") as Ledger;
    const contents = JSON.stringify({ ...ledger, past });
    const history = { ...addRuns(EMPTY_HISTORY, lines), logs: [] };
    await Promise.all([
      client.update(resources.ledgers, { ...record, spec: { ...record.spec, contents } }),
      client.create(
        resources.histories,
        await objectWith(history, keyOf(namespace, name), ledger.owner, undefined),
      ),
    ]);
  });
}

async function addKept({ client, cluster }: Setup): Promise<void> {
  const { items } = await client.list(resources.lockedCronJobs, { namespace: "idle" });
  // It would remove all but 12,500 of the finished pods.
  await cluster.controllerManager.kill();
  await inParallel(items.length, 16, async (i) => {
    if (i % 1_000 === 0) say(`the kept Jobs of ${i} of ${n} LockedCronJobs`);
    await addKeptRuns(client, items[i] as LockedCronJob);
  });
  if (flags.runs) await cluster.controllerManager.start();
}

/** A number from a text in the format of Prometheus: the sum of all series with this name. */
const sumOf = (metrics: string, name: string): number =>
  [...metrics.matchAll(new RegExp(`^${name}(?:\\{.*\\})? (\\S+)$`, "gm"))]
    .map(([, value]) => Number(value))
    .reduce((a, b) => a + b, 0);

/** What all replicas have done so far. */
async function counted({ replicas, redis }: Setup): Promise<{ [count: string]: number }> {
  const texts = await Promise.all([...replicas.values()].map((replica) => replica.metrics()));
  const metrics = texts.join("\n");
  return {
    runs: sumOf(metrics, "lockedcron_runs_started_total"),
    requests: sumOf(metrics, "lockedcron_kube_requests_total"),
    redis_commands: Math.max(...(await Promise.all(redis.map(servedBy)))),
  };
}

/** Waits until the replicas make few requests: the first statuses are written. */
async function settled(s: Setup): Promise<void> {
  for (let before = -Infinity; ;) {
    const { requests = 0 } = await counted(s);
    // Each new LockedCronJob needs several. A run needs ten.
    if (requests - before < n / 25 + 200) return;
    say(`${requests} requests so far`);
    before = requests;
    // Longer than a connection stays open. Else the next question could meet its end.
    await until(Date.now() + 10_000);
  }
}

await using s = await setUp({
  heapMb: Number(flags.heap),
  mode: flags.runs ? "simulated" : "control-plane",
});
await s.cluster.kubectl(["create", "namespace", "idle"]);
// They would look at each object while the others are created.
await Promise.all([...s.replicas.values()].map((replica) => replica.stop()));
const create = creatorFor(s.client);
await inParallel(n, 16, async (i) => {
  if (i % 5_000 === 0) say(`${i} of ${n} LockedCronJobs`);
  const object = flags.runs ? common(i) : cron("ours", `idle-${i}`, "idle", WAITING);
  await create(object);
});
if (flags.history) await addHistory(s);
if (flags.kept) await addKept(s);
await Promise.all([...s.replicas.keys()].map((name) => s.start(name)));
await settled(s);

const begun = performance.now();
await s.start("replica-d");
const startMs = performance.now() - begun;
await until(Date.now() + 10_000);
const replicas = [...s.replicas.values()].map(({ pid }) => pid);
const before = await counted(s);
const cpu = measureCpu({ replicas, apiServer: [s.cluster.apiServer.pid ?? 0] });
await until(Date.now() + seconds * 1_000);
const used = cpu();
const after = await counted(s);

/** The size of the database file, with the older versions of the objects. */
async function etcdMb(): Promise<number> {
  const metrics = await s.cluster.kubectl(["get", "--raw", "/metrics"]);
  return sumOf(metrics, "apiserver_storage_size_bytes") / 1024 ** 2;
}

const rate = (count: string): number =>
  round(((after[count] ?? 0) - (before[count] ?? 0)) / seconds);
const result = {
  n,
  runs_per_minute: round(60 * (((after["runs"] ?? 0) - (before["runs"] ?? 0)) / seconds)),
  start_to_ready_ms: round(startMs),
  replica_cpu_percent: round(((used["replicas"] ?? 0) / seconds / replicas.length) * 100),
  replica_rss_mb: Math.max(...replicas.map((pid) => memoryMb(pid, "VmRSS"))),
  replica_private_mb: Math.max(...replicas.map((pid) => memoryMb(pid, "RssAnon"))),
  replica_peak_mb: Math.max(...replicas.map((pid) => memoryMb(pid, "VmHWM"))),
  api_server_cpu_percent: round(((used["apiServer"] ?? 0) / seconds) * 100),
  requests_per_second: rate("requests"),
  redis_commands_per_second: rate("redis_commands"),
  etcd_mb: round(await etcdMb()),
};
process.stdout.write(writeResult("footprint.json", result));
