/**
 * Everyday commands beside what the owner of a CronJob types, and how long new jobs wait for their first status.
 *
 *   node bench/commands.ts [--counts 10,2000] [--build COMMIT]
 *
 * For each count, a namespace gets so many LockedCronJobs and as many CronJobs. One replica runs. The commands are whole processes in
 * turns, and each figure is the median of nine. Writes bench/out/commands.json.
 */
import path from "node:path";
import { parseArgs } from "node:util";
import type { LockedCronJob } from "../src/api/types.ts";
import { createReflector, resources } from "../src/kube/index.ts";
import { run } from "../tools/cluster/run.ts";
import { WAITING } from "../tools/lab/minutes.ts";
import { programOf } from "./lib/builds.ts";
import { measureCpu } from "./lib/cpu.ts";
import { KINDS, running, type Kind } from "./lib/cron.ts";
import { inParallel } from "./lib/jobs.ts";
import { say, writeResult } from "./lib/out.ts";
import { processesOf, setUp } from "./lib/setup.ts";
import { round } from "./lib/stats.ts";
import { mediansInTurns, msOf, type Command } from "./lib/timing.ts";
import { usageOf } from "./lib/usage.ts";

const { values: flags } = parseArgs({
  options: {
    counts: { type: "string", default: "10,2000" },
    build: { type: "string", default: "." },
  },
});

await using s = await setUp({ replicas: 0 });
const program = await programOf(flags.build, s.cluster.dir);
await s.start("replica-a", { program });
const cli = path.join(program, "../../lockedcron.js");

const create = (kind: Kind, namespace: string, count: number): Promise<void> =>
  inParallel(count, 16, (i) =>
    s.client.create(KINDS[kind], running(kind, `${kind}-${i}`, namespace, WAITING, "1s")),
  );

async function deploy(namespace: string, count: number): Promise<object> {
  const all = Promise.withResolvers<void>();
  const answered = new Set<string>();
  await using watch = createReflector<LockedCronJob>({
    client: s.client,
    type: resources.lockedCronJobs,
    namespace,
    changed({ metadata, status }) {
      if (status?.conditions !== undefined) answered.add(metadata.name);
      if (answered.size === count) all.resolve();
    },
  });
  watch.start();
  await watch.synced();
  const cpu = measureCpu(processesOf(s));
  const createdMs = await msOf(() => create("ours", namespace, count));
  const statusMs = createdMs + (await msOf(() => all.promise));
  const times = { created_ms: round(createdMs, 0), status_ms: round(statusMs, 0) };
  return { ...times, ratio: round(statusMs / createdMs), cpu_seconds: cpu() };
}

async function beside(ours: Command, native: Command): Promise<object> {
  const [ms = NaN, kubectlMs = NaN] = await mediansInTurns([ours, native]);
  return { ms: round(ms, 0), kubectl_ms: round(kubectlMs, 0), ratio: round(ms / kubectlMs) };
}

async function measure(count: number): Promise<object> {
  const namespace = `jobs-${count}`;
  const place = [`--namespace=${namespace}`, `--kubeconfig=${s.cluster.kubeconfigPath}`];
  const lockedcron = (...argv: string[]): Promise<string> =>
    run(process.execPath, [cli, ...argv, ...place]);
  const kubectl = (...argv: string[]): Promise<string> =>
    run(s.cluster.kubectlPath, [...argv, ...place]);
  await s.cluster.kubectl(["create", "namespace", namespace]);
  const deployed = await deploy(namespace, count);
  await create("native", namespace, count);
  const getCronJobs = (): Promise<string> => kubectl("get", "cronjobs");
  return {
    count,
    deploy: deployed,
    get: await beside(() => kubectl("get", "lcj"), getCronJobs),
    list: await beside(() => lockedcron("list"), getCronJobs),
    list_mb: round(usageOf([cli, "list", ...place]).maxRSS / 1_024, 0),
    status: await beside(
      () => lockedcron("status", "ours-0"),
      () => kubectl("describe", "cronjob", "native-0"),
    ),
    trigger: await beside(
      (turn) => lockedcron("trigger", `ours-${turn % count}`),
      (turn) => kubectl("create", "job", `manual-${turn}`, "--from=cronjob/native-0"),
    ),
  };
}

const results: object[] = [];
for (const count of flags.counts.split(",").map(Number)) {
  results.push(await measure(count));
  say(JSON.stringify(results.at(-1)));
}
process.stdout.write(writeResult("commands.json", results));
