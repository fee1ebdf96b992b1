/**
 * What a change gains for the whole life of a run. Each build has three replicas and the same jobs, in its own namespace of one cluster.
 *
 *   node bench/compare.ts [--builds HEAD,.] [--together] [--n 60] [--times 2]
 *
 * A build is a commit, "." for the working tree, or the folder of a bundle. Up to three builds take turns, and the result has the
 * bytes that the API server and the replicas allocate. With --together, their runs are due at once, so that whatever slows the
 * machine slows all alike, and the result has the replicas' CPU time. Writes bench/out/compare.json.
 */
import { parseArgs } from "node:util";
import type { KubeObject } from "../src/kube/index.ts";
import type { Replica } from "../tools/lab/replica.ts";
import { programOf } from "./lib/builds.ts";
import { cpuSeconds } from "./lib/cpu.ts";
import { KINDS, running } from "./lib/cron.ts";
import { inParallel, until, watchJobs } from "./lib/jobs.ts";
import { say, writeResult } from "./lib/out.ts";
import { allocatedBytes } from "./lib/requests.ts";
import { REPLICA_NAMES, setUp, withoutRateLimit } from "./lib/setup.ts";
import { round, sum } from "./lib/stats.ts";

const { values: flags } = parseArgs({
  options: {
    builds: { type: "string", default: "HEAD,." },
    together: { type: "boolean", default: false },
    n: { type: "string", default: "60" },
    times: { type: "string", default: "2" },
  },
});
const names = flags.builds.split(",");
if (names.length > 3) throw new Error(`--builds has ${names.length} builds. Name at most three`);
const [n, times] = [Number(flags.n), Number(flags.times)];
/** Between two runs of a job. */
const PERIOD_MS = flags.together ? 30_000 : 60_000;
const TURN_MS = flags.together ? 0 : PERIOD_MS / names.length;
/** A measure begins before its runs, with all that is done ahead of them. */
const AHEAD_MS = 1_500;
/** To create a job, its ledger and its first status. */
const SET_UP_MS = 100;
const PROBE = new URL("lib/allocations-probe.ts", import.meta.url).href;

await using s = await setUp({ mode: "simulated", replicas: 0 });
await withoutRateLimit(s);

async function install(build: string, namespace: string): Promise<Replica[]> {
  const program = await programOf(build, s.cluster.dir);
  await s.cluster.kubectl(["create", "namespace", namespace]);
  const binding = ["--clusterrole=cluster-admin", "--serviceaccount=lockedcron-system:lockedcron"];
  await s.cluster.kubectl(["create", "rolebinding", "operator", ...binding, "-n", namespace]);
  const env = { NODE_OPTIONS: `${s.nodeOptions} --import=${PROBE}` };
  const how = { program, namespace, env, flags: [`--watch-namespaces=${namespace}`] };
  return Promise.all(REPLICA_NAMES.map((name) => s.start(`${namespace}-${name}`, how)));
}

async function allocatedBy(replica: Replica): Promise<number> {
  const asked = Date.now();
  replica.signal("SIGUSR2");
  const { allocated } = await replica.line("its allocations", ({ at }) => Number(at) >= asked);
  return Number(allocated);
}

/** By how much a counter rises for each run, in the `ms` from each of these scheduled times on. */
async function perRun(
  ticks: number[],
  ms: number,
  counter: () => Promise<number> | number,
): Promise<number> {
  const at = (time: number): Promise<number> => until(time - AHEAD_MS).then(counter);
  const rises = await Promise.all(
    ticks.map(async (tick) => -(await at(tick)) + (await at(tick + ms))),
  );
  return sum(rises) / n / times;
}

async function costsOf(
  replicas: Replica[],
  namespace: string,
  first: number,
): Promise<Record<string, number>> {
  const schedule = `${(first % PERIOD_MS) / 1_000}-59/${PERIOD_MS / 1_000} * * * * *`;
  await inParallel(n, 8, (i) => {
    const object = running("ours", `job-${i}`, namespace, schedule, "500ms");
    const spec = { ...object.spec, notBefore: new Date(first - 1_000).toISOString() };
    return s.client.create(KINDS.ours, { ...object, spec } as KubeObject);
  });
  const jobs = await watchJobs(s.client, namespace);
  // The first run of a job deletes no old Job.
  const ticks = Array.from({ length: times }, (_, i) => first + (i + 1) * PERIOD_MS);
  const ms = TURN_MS || PERIOD_MS;
  const [replicas_kb, other] = await Promise.all([
    perRun(ticks, ms, async () => sum(await Promise.all(replicas.map(allocatedBy))) / 1_000),
    flags.together
      ? perRun(ticks, ms, () => sum(replicas.map(({ pid }) => cpuSeconds(pid))) * 1_000)
      : perRun(ticks, ms, async () => (await allocatedBytes(s.cluster)) / 1_000),
  ]);
  await jobs.stop();
  const runs = jobs.seen.filter(({ tick }) => ticks.includes(tick)).length;
  if (runs !== n * times) throw new Error(`${runs} of ${n * times} runs have started: lower --n`);
  return { replicas_kb, [flags.together ? "replicas_cpu_ms" : "api_server_kb"]: other };
}

const builds: Replica[][] = [];
for (const [i, name] of names.entries()) builds.push(await install(name, `build-${i}`));
const begin = Math.ceil((Date.now() + 2_000 + n * names.length * SET_UP_MS) / 1_000) * 1_000;
say(`measured from ${new Date(begin + PERIOD_MS).toISOString()}`);
const costs = await Promise.all(
  builds.map((replicas, i) => costsOf(replicas, `build-${i}`, begin + i * TURN_MS)),
);
const result = costs.flatMap((figures, i) =>
  Object.entries(figures).map(([figure, value]) => ({
    build: names[i],
    [figure]: round(value),
    to_first: round(value / (costs[0]?.[figure] ?? Number.NaN), 3),
  })),
);
writeResult("compare.json", result);
for (const row of result) process.stdout.write(`${JSON.stringify(row)}\n`);
