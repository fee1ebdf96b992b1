/**
 * What after and semaphores cost, beside a plain launch in the same run.
 *
 *   node bench/coordination.ts [--rounds 30] [--waiters 100,1000]
 *
 * Three replicas, five Redis nodes, and Jobs without pods. One watch takes all times. Writes bench/out/coordination.json.
 */
import { parseArgs } from "node:util";
import { NAME_LABEL, TICK_ANNOTATION } from "../src/api/names.ts";
import type { Job } from "../src/api/types.ts";
import { undefinedIfGone } from "../src/kube/index.ts";
import { resources } from "../src/kube/kinds.ts";
import { openStream } from "../tools/lab/stream.ts";
import { until as untilTrue } from "../tools/until.ts";
import { cron, KINDS } from "./lib/cron.ts";
import { inParallel, until } from "./lib/jobs.ts";
import { say, writeResult } from "./lib/out.ts";
import { setUp, withoutRateLimit } from "./lib/setup.ts";
import { quantile, round } from "./lib/stats.ts";

const { values: flags } = parseArgs({
  options: {
    rounds: { type: "string", default: "30" },
    waiters: { type: "string", default: "100,1000" },
  },
});
const STATUS = { subresource: "status" } as const;
const SLOTS = 10;
const ROUND_SECONDS = 4;
/** So long a Job lasts whose end is measured. By then its launch is recorded, and the next run waits. */
const LASTS_MS = 600;
const MANAGER = "lockedcron.io/bench";
/** The first runs of a new process are slower. */
const WARM_UP_ROUNDS = 8;

/** When the watch showed it, ms. */
interface Seen {
  owner: string;
  tick: number;
  createdAt: number;
  endedAt?: number;
}

await using s = await setUp();
await withoutRateLimit(s);
const jobs = new Map<string, Seen>();
const stream = await openStream<Job>(s.client, resources.jobs, "default", (_, job) => {
  const { name, labels = {}, annotations = {} } = job.metadata;
  const tick = Date.parse(annotations[TICK_ANNOTATION] ?? "");
  const seen = jobs.get(name) ?? { owner: labels[NAME_LABEL] ?? "", tick, createdAt: Date.now() };
  if (job.status?.conditions?.some(({ type }) => type === "Complete")) seen.endedAt ??= Date.now();
  const isOurs = (job.spec as { managedBy?: string }).managedBy === MANAGER;
  if (isOurs && !jobs.has(name)) setTimeout(() => void succeed(name), LASTS_MS);
  jobs.set(name, seen);
});
const jobsOf = (prefix: string): Seen[] =>
  [...jobs.values()].filter(({ owner }) => owner.startsWith(prefix));
const remove = (name: string): Promise<void> =>
  s.client.delete(KINDS.ours, { namespace: "default", name });

/** In the place of the Job controller. At the end of the rounds, the Job may be gone. */
function succeed(name: string): Promise<unknown> {
  const now = new Date().toISOString();
  const conditions = ["SuccessCriteriaMet", "Complete"].map((type) => ({ type, status: "True" }));
  const body = { status: { startTime: now, completionTime: now, conditions } };
  const key = { namespace: "default", name };
  return undefinedIfGone(s.client.patch(resources.jobs, key, { type: "merge", body }, STATUS));
}

function create(name: string, spec: object, job: object): Promise<unknown> {
  const object = cron("ours", name, "default", "");
  Object.assign(object.spec, { concurrencyPolicy: "Forbid", schedule: undefined }, spec);
  Object.assign(object.spec.jobTemplate.spec, { suspend: false }, job);
  return s.client.create(KINDS.ours, object);
}

/** Medians, ms. Each kind has a second of its own in each round. */
async function latencies(rounds: number): Promise<Record<"plain" | "after" | "slot", number>> {
  const inSecond = (second: number): string => `${second}-59/${ROUND_SECONDS} * * * * *`;
  const lock = { semaphores: [{ name: "one", slots: 1 }] };
  const specs = {
    plain: { schedule: inSecond(0) },
    first: { schedule: inSecond(1) },
    follower: { after: [{ name: "first" }] },
    "slot-a": { schedule: inSecond(2), lock },
    "slot-b": { schedule: inSecond(2), lock },
  };
  for (const [name, spec] of Object.entries(specs))
    await create(name, spec, { managedBy: MANAGER });
  const from = Date.now() + WARM_UP_ROUNDS * ROUND_SECONDS * 1_000;
  const to = from + rounds * ROUND_SECONDS * 1_000;
  await until(to + 2_000);
  await Promise.all(Object.keys(specs).map(remove));
  const measured = (name: string): Seen[] =>
    jobsOf(name).filter(({ tick }) => tick >= from && tick < to);
  function medianGap(some: Seen[]): number {
    const gaps = Array.from(Map.groupBy(some, ({ tick }) => tick).values(), (pair) => {
      const [one, next] = pair.toSorted((a, b) => a.createdAt - b.createdAt);
      if (one?.endedAt === undefined || next === undefined) throw new Error("a Job is missing");
      return next.createdAt - one.endedAt;
    });
    return quantile(gaps, 0.5);
  }
  return {
    plain: quantile(
      measured("plain").map(({ createdAt, tick }) => createdAt - tick),
      0.5,
    ),
    after: medianGap([...measured("first"), ...measured("follower")]),
    slot: medianGap(measured("slot-")),
  };
}

async function requestsOfReplicas(): Promise<number> {
  const texts = await Promise.all([...s.replicas.values()].map((one) => one.metrics()));
  return texts
    .flatMap((text) => text.split("\n"))
    .filter((line) => line.startsWith("lockedcron_kube_requests_total{"))
    .reduce((sum, line) => sum + Number(line.slice(line.lastIndexOf(" "))), 0);
}

/** From before their scheduled time to their end. The slots are held until all of them wait. */
async function requestsPerRun(count: number): Promise<number> {
  const lock = { semaphores: [{ name: `db-${count}`, slots: SLOTS }], waitSeconds: 3_600 };
  const soon = (ms: number): number => Math.ceil((Date.now() + ms) / 1_000) * 1_000;
  const once = (at: number): object => ({
    schedule: `@at ${new Date(at).toISOString().replace(".000", "")}`,
    lock,
  });
  const [holder, waiter] = [`holder-${count}-`, `waiter-${count}-`];
  await inParallel(SLOTS, SLOTS, (i) => create(holder + i, once(soon(3_000)), { suspend: true }));
  await untilTrue("the slots are held", () => jobsOf(holder).length === SLOTS);
  const due = soon(10_000 + 40 * count);
  await inParallel(count, 16, (i) =>
    create(waiter + i, once(due), { completions: 0, parallelism: 0 }),
  );
  await until(due - 500);
  const before = await requestsOfReplicas();
  const waiting = async (): Promise<boolean> =>
    (await s.client.list(resources.ledgers, { namespace: "default" })).items.filter(
      ({ metadata, spec }) => metadata.name.startsWith(waiter) && spec.contents?.includes('"on":'),
    ).length === count;
  while (!(await waiting())) await until(Date.now() + 2_000);
  await inParallel(SLOTS, SLOTS, (i) => remove(holder + i));
  const isOver = (): boolean => jobsOf(waiter).filter(({ endedAt }) => endedAt).length === count;
  await untilTrue("all have run", isOver);
  // The status and the history follow.
  await until(Date.now() + 10_000);
  return ((await requestsOfReplicas()) - before) / count;
}

say(`${flags.rounds} rounds of ${ROUND_SECONDS} seconds`);
const median = await latencies(Number(flags.rounds));
const perRun: Record<string, number> = {};
for (const count of flags.waiters.split(",")) {
  say(`${count} waiters`);
  perRun[count] = round(await requestsPerRun(Number(count)));
}
await stream.close();
const costs = Object.values(perRun);
const result = {
  rounds: Number(flags.rounds),
  median_ms: median,
  after_to_plain: round(median.after / median.plain, 2),
  slot_to_plain: round(median.slot / median.plain, 2),
  requests_per_run: perRun,
  most_to_fewest_waiters: round((costs.at(-1) ?? 0) / (costs[0] ?? 0), 2),
  goals: { to_plain: 5, most_to_fewest_waiters: 1.5 },
};
process.stdout.write(writeResult("coordination.json", result));
