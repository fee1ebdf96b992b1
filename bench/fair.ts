/**
 * How late a job is that is due each second, while another namespace keeps the operator busy. Between its runs, a plain client
 * creates the same Job. Each neighbour gets a cluster of its own.
 *
 *   node bench/fair.ts [--only none,huge,huge-due,due,broken,slow,many-slow] [--n COUNT] [--seconds 120] [--lead SECONDS] [--build COMMIT]
 *
 * `lead` is the time to create the neighbour's objects. They are due together after it. Writes bench/out/fair.json.
 */
import { parseArgs } from "node:util";
import type { KubeClient, KubeObject } from "../src/kube/index.ts";
import { resources } from "../src/kube/kinds.ts";
import { measureCpu } from "./lib/cpu.ts";
import { createPlainJob, creatorFor, cron } from "./lib/cron.ts";
import { inParallel, until, watchJobs } from "./lib/jobs.ts";
import { NEIGHBOUR, NEIGHBOURS, type Neighbour } from "./lib/neighbours.ts";
import { say, writeResult } from "./lib/out.ts";
import { countRequests, meanQueueMs } from "./lib/requests.ts";
import { orderOf } from "./lib/round.ts";
import { processesOf, scaleReplicas, setUp, type Setup } from "./lib/setup.ts";
import { quantile, round } from "./lib/stats.ts";

const NAMES = Object.keys(NEIGHBOURS) as (keyof typeof NEIGHBOURS)[];
const { values: flags } = parseArgs({
  options: {
    only: { type: "string", default: NAMES.join() },
    n: { type: "string" },
    seconds: { type: "string", default: "120" },
    lead: { type: "string" },
    build: { type: "string" },
  },
});
const seconds = Number(flags.seconds);
const QUIET = "quiet";
/** The first runs of a new process are slower. */
const WARM_UP_MS = 15_000;
/** The plain client's Jobs are due so long after the operator's. */
const OFFSET_MS = 500;
/** How long the last run may take. */
const LATEST_MS = 5_000;

const quiet = cron("ours", QUIET, QUIET, "* * * * * *");
/** The Job controller has one queue for all namespaces. So this benchmark ends these Jobs itself. */
const jobTemplate = {
  spec: { ...quiet.spec.jobTemplate.spec, suspend: false, managedBy: "example.com/bench" },
};

function complete(client: KubeClient, name: string): Promise<unknown> {
  const now = new Date().toISOString();
  const conditions = ["SuccessCriteriaMet", "Complete"].map((type) => ({ type, status: "True" }));
  const body = { status: { startTime: now, completionTime: now, succeeded: 1, conditions } };
  const place = { namespace: QUIET, name };
  return client.patch(resources.jobs, place, { type: "merge", body }, { subresource: "status" });
}

const wholeSecond = (ms: number): number => Math.ceil(ms / 1_000) * 1_000;

/** @returns when its load begins */
async function prepare(s: Setup, { count, leadMs, create }: Neighbour): Promise<number> {
  const n = Number(flags.n ?? count);
  const waitMs = flags.lead === undefined ? n * (leadMs ?? 0) : Number(flags.lead) * 1_000;
  const at = new Date(wholeSecond(Date.now() + WARM_UP_MS + waitMs));
  const schedule = `${at.getUTCSeconds()} ${at.getUTCMinutes()} ${at.getUTCHours()} * * *`;
  await inParallel(n, 16, (i) => create(s.client, i, schedule));
  await creatorFor(s.client)({ ...quiet, spec: { ...quiet.spec, jobTemplate } } as KubeObject);
  await scaleReplicas(s, 3);
  if (leadMs === undefined) return wholeSecond(Date.now() + 2_000);
  const leftMs = at.getTime() - Date.now();
  if (leftMs < 2_000) throw new Error("the objects were not ready in time: set --lead");
  say(`ready ${round(leftMs / 1_000)} s before the runs are due`);
  return at.getTime();
}

/** What fairness costs the neighbour: how many Jobs it has got since then, and when the last one. */
async function progressSince(client: KubeClient, from: number): Promise<object> {
  const { items } = await client.list(resources.jobs, { namespace: NEIGHBOUR, metadataOnly: true });
  const delays = items
    .map(({ metadata }) => Date.parse(metadata.creationTimestamp) - from)
    .filter((ms) => ms >= 0);
  return { neighbour_jobs: delays.length, neighbour_last_s: quantile(delays, 1) / 1_000 };
}

async function play(name: (typeof NAMES)[number]): Promise<{ row: object; details: object }> {
  await using s = await setUp({ replicas: 0, build: flags.build });
  for (const one of [QUIET, NEIGHBOUR]) await s.cluster.kubectl(["create", "namespace", one]);
  const writes: Promise<unknown>[] = [];
  const send = (write: Promise<unknown>): void =>
    void writes.push(write.catch((error: unknown) => say(String(error))));
  const jobs = await watchJobs(s.client, QUIET, (job) => {
    if (job.owner === QUIET) send(complete(s.client, job.name));
  });
  const neighbour: Neighbour = NEIGHBOURS[name];
  await using _ = await neighbour.open?.(s);
  const from = await prepare(s, neighbour);
  await until(from - 2_000);
  const [requests, cpu] = [countRequests(s.cluster), measureCpu(processesOf(s))];
  const ticks = Array.from({ length: seconds }, (_, i) => from + i * 1_000);
  for (const tick of ticks) {
    await until(tick + OFFSET_MS);
    send(createPlainJob(s.client, QUIET, tick / 1_000, jobTemplate));
  }
  await until(Date.now() + LATEST_MS);
  await jobs.stop();
  await Promise.all(writes);
  const delaysOf = (owner: string, offsetMs: number): number[] =>
    jobs.seen
      .filter((job) => job.owner === owner && ticks.includes(job.tick))
      .map(({ at, tick }) => at - tick - offsetMs);
  const [ours, bare] = [delaysOf(QUIET, 0), delaysOf("plain", OFFSET_MS)];
  const row = {
    neighbour: name,
    skipped: seconds - ours.length,
    p50_ms: quantile(ours, 0.5),
    p99_ms: quantile(ours, 0.99),
    bare_p50_ms: quantile(bare, 0.5),
    bare_p99_ms: quantile(bare, 0.99),
    p99_to_bare: round(quantile(ours, 0.99) / quantile(bare, 0.99), 2),
  };
  const details = {
    cpu_seconds: cpu(),
    api_queue_ms: round(await meanQueueMs(s.cluster), 2),
    requests: await (await requests)(),
    ours,
    bare,
  };
  say(JSON.stringify(details));
  return { row: { ...row, ...(await progressSince(s.client, from)) }, details };
}

const results: object[] = [];
for (const name of orderOf(flags.only, NAMES)) {
  const { row, details } = await play(name);
  process.stdout.write(`${JSON.stringify(row)}\n`);
  results.push({ ...row, ...details });
}
writeResult("fair.json", results);
