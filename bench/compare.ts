/**
 * What a change gains for the whole life of a run. Each build has three replicas and the same jobs, in its own namespace of one cluster.
 *
 *   node bench/compare.ts [--builds HEAD,.] [--together] [--n 60] [--times 2] [--run-for 500ms] [--policy Queue] [--profile]
 *
 * A build is a commit, "." for the working tree, or the folder of a bundle. Up to three builds take turns, and the result has the
 * bytes that the API server and the replicas allocate. With --together, their runs are due at once, so that whatever slows the
 * machine slows all alike, and the result has the replicas' CPU time. Writes bench/out/compare.json.
 *
 * Builds that take turns also get the requests of all clients for each run. --profile writes the replicas' sampled allocations to
 * bench/out/build-*.heapprofile, which Chrome and VS Code open. The files with odd numbers have the turns.
 *
 * The Job controller writes the status of a short Job three or four times, by chance, which moves the bytes by a few percent. With
 * --run-for 6s, it sends four writes.
 */
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import type { KubeObject } from "../src/kube/index.ts";
import type { Replica } from "../tools/lab/replica.ts";
import { programOf } from "./lib/builds.ts";
import { cpuSeconds } from "./lib/cpu.ts";
import { KINDS, running } from "./lib/cron.ts";
import { inParallel, until, watchJobs } from "./lib/jobs.ts";
import { OUT, say, writeResult } from "./lib/out.ts";
import { workOfApiServer } from "./lib/requests.ts";
import { REPLICA_NAMES, setUp, withoutRateLimit } from "./lib/setup.ts";
import { round, sum } from "./lib/stats.ts";

const { values: flags } = parseArgs({
  options: {
    builds: { type: "string", default: "HEAD,." },
    together: { type: "boolean", default: false },
    n: { type: "string", default: "60" },
    times: { type: "string", default: "2" },
    "run-for": { type: "string", default: "500ms" },
    policy: { type: "string" },
    profile: { type: "boolean", default: false },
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
/** Requests that each build sends less often for a run are left out. */
const RARE = 0.05;
const PROBE = new URL("lib/allocations-probe.ts", import.meta.url).href;

await using s = await setUp({ mode: "simulated", replicas: 0 });
await withoutRateLimit(s);

async function install(build: string, namespace: string): Promise<Replica[]> {
  const program = await programOf(build, s.cluster.dir);
  await s.cluster.kubectl(["create", "namespace", namespace]);
  const binding = ["--clusterrole=cluster-admin", "--serviceaccount=lockedcron-system:lockedcron"];
  await s.cluster.kubectl(["create", "rolebinding", "operator", ...binding, "-n", namespace]);
  const start = (name: string): Promise<Replica> => {
    const env = {
      NODE_OPTIONS: `${s.nodeOptions} --import=${PROBE}`,
      ...(flags.profile && { HEAP_PROFILES: fileURLToPath(new URL(name, OUT)) }),
    };
    return s.start(name, { program, namespace, env, flags: [`--watch-namespaces=${namespace}`] });
  };
  return Promise.all(REPLICA_NAMES.map((name) => start(`${namespace}-${name}`)));
}

async function allocatedBy(replica: Replica): Promise<number> {
  const asked = Date.now();
  replica.signal("SIGUSR2");
  const { allocated } = await replica.line("its allocations", ({ at }) => Number(at) >= asked);
  return Number(allocated);
}

type Figures = Record<string, number>;

async function countersOf(replicas: Replica[]): Promise<Figures> {
  const replicas_cpu_ms = sum(replicas.map(({ pid }) => cpuSeconds(pid))) * 1_000;
  const [bytes, server] = await Promise.all([
    Promise.all(replicas.map(allocatedBy)),
    flags.together ? undefined : workOfApiServer(s.cluster),
  ]);
  const replicas_kb = sum(bytes) / 1_000;
  return server === undefined
    ? { replicas_kb, replicas_cpu_ms }
    : { replicas_kb, api_server_kb: server.allocatedBytes / 1_000, ...server.requests };
}

/** By how much the counters rise for each run, in the `ms` from each of these scheduled times on. */
async function perRun(replicas: Replica[], ticks: number[], ms: number): Promise<Figures> {
  const at = (time: number): Promise<Figures> =>
    until(time - AHEAD_MS).then(() => countersOf(replicas));
  const turns = await Promise.all(ticks.map((tick) => Promise.all([at(tick), at(tick + ms)])));
  const rises: Figures = {};
  for (const [before, after] of turns) {
    for (const [name, value] of Object.entries(after))
      rises[name] = (rises[name] ?? 0) + (value - (before[name] ?? 0)) / n / times;
  }
  return rises;
}

async function costsOf(replicas: Replica[], namespace: string, first: number): Promise<Figures> {
  const schedule = `${(first % PERIOD_MS) / 1_000}-59/${PERIOD_MS / 1_000} * * * * *`;
  await inParallel(n, 8, (i) => {
    const object = running("ours", `job-${i}`, namespace, schedule, flags["run-for"]);
    const spec = {
      ...object.spec,
      ...(flags.policy && { concurrencyPolicy: flags.policy }),
      notBefore: new Date(first - 1_000).toISOString(),
    };
    return s.client.create(KINDS.ours, { ...object, spec } as KubeObject);
  });
  const jobs = await watchJobs(s.client, namespace);
  // The first run of a job deletes no old Job.
  const ticks = Array.from({ length: times }, (_, i) => first + (i + 1) * PERIOD_MS);
  const figures = await perRun(replicas, ticks, TURN_MS || PERIOD_MS);
  await jobs.stop();
  const runs = jobs.seen.filter(({ tick }) => ticks.includes(tick)).length;
  if (runs !== n * times) throw new Error(`${runs} of ${n * times} runs have started: lower --n`);
  return figures;
}

const builds: Replica[][] = [];
for (const [i, name] of names.entries()) builds.push(await install(name, `build-${i}`));
const begin = Math.ceil((Date.now() + 2_000 + n * names.length * SET_UP_MS) / 1_000) * 1_000;
say(`measured from ${new Date(begin + PERIOD_MS).toISOString()}`);
const costs = await Promise.all(
  builds.map((replicas, i) => costsOf(replicas, `build-${i}`, begin + i * TURN_MS)),
);
const shown = [...new Set(costs.flatMap((figures) => Object.keys(figures)))].filter((figure) =>
  costs.some((figures) => (figures[figure] ?? 0) >= RARE),
);
const result = shown.flatMap((figure) =>
  costs.map(({ [figure]: value = 0 }, i) => ({
    build: names[i],
    [figure]: round(value, 2),
    to_first: round(value / (costs[0]?.[figure] ?? Number.NaN), 3),
  })),
);
writeResult("compare.json", result);
for (const row of result) process.stdout.write(`${JSON.stringify(row)}\n`);
