/**
 * From the scheduled time to the Job of a single run. bench/burst.ts has many runs at once.
 *
 *   node bench/tick.ts [--only one,failover] [--profile]
 *
 * Prints the figures and writes bench/out/tick.json. docs/performance.md has the method.
 */
import { parseArgs } from "node:util";
import { createPlainJob, cron, KINDS, running } from "./lib/cron.ts";
import { until, watchJobs, type Seen } from "./lib/jobs.ts";
import { say, writeResult } from "./lib/out.ts";
import { playRound, type Plan } from "./lib/round.ts";
import { setUp, scaleReplicas, withoutRateLimit, type Setup } from "./lib/setup.ts";
import { quantile, round } from "./lib/stats.ts";
import { JOB_TEMPLATE } from "./lib/template.ts";

type Figures = Record<string, number>;

const { values: flags } = parseArgs({
  options: {
    only: { type: "string", default: "one,failover" },
    profile: { type: "boolean", default: false },
  },
});

const PERIOD_MS = 3_000;
const TIMES = 20;

/** How late the Jobs are of a client that sends only their POSTs. */
async function postsAlone(s: Setup): Promise<number[]> {
  const namespace = "posts";
  await s.cluster.kubectl(["create", "namespace", namespace]);
  const jobs = await watchJobs(s.client, namespace);
  const begun: number[] = [];
  for (let i = 0; i < TIMES; i++) {
    await until(Math.ceil((Date.now() + 1) / PERIOD_MS) * PERIOD_MS);
    begun.push(Date.now());
    await createPlainJob(s.client, namespace, i, JOB_TEMPLATE);
  }
  while (jobs.seen.length < TIMES) await until(Date.now() + 10);
  await jobs.stop();
  await s.cluster.kubectl(["delete", "namespace", namespace, "--wait=true"]);
  return jobs.seen.map(({ at }, i) => at - (begun[i] ?? 0));
}

/** One run at a time. A CronJob cannot be due so often. */
async function one(s: Setup): Promise<Figures> {
  const object: Plan["object"] = (kind, name, namespace) =>
    running(kind, name, namespace, "*/3 * * * * *", "100ms");
  const ours = await playRound(s, "ours", { n: 1, object, periodMs: PERIOD_MS, times: TIMES });
  const postMs = quantile(await postsAlone(s), 0.5);
  return { ours_ms: ours.p50_ms, post_ms: postMs, ours_to_post: round(ours.p50_ms / postMs, 2) };
}

/** SIGKILL of the replica that would win, just before the tick: how late is the tick. */
async function failover(s: Setup): Promise<Figures> {
  await scaleReplicas(s, 3);
  const jobs = await watchJobs(s.client, "failover");
  await s.cluster.kubectl(["create", "namespace", "failover"]);
  await s.client.create(KINDS.ours, cron("ours", "fail", "failover", "@every 5s"));
  const measured: Seen[] = [];
  const rounds = 10;
  let known = 0;
  const next = async (): Promise<Seen> => {
    for (;;) {
      const seen = jobs.seen[known];
      if (seen !== undefined) return seen;
      await until(Date.now() + 2);
    }
  };
  for (let i = 0; i < rounds; i++) {
    const job = await next();
    known = jobs.seen.length;
    const winner = await winnerOf(s, job.name);
    await until(job.tick + 5_000 - 50);
    await s.replicas.get(winner)?.kill();
    say(`failover ${i + 1} of ${rounds}: killed ${winner}, the elected replica`);
    measured.push(await next());
    known = jobs.seen.length;
    await s.start(winner);
  }
  await jobs.stop();
  await s.cluster.kubectl(["delete", "namespace", "failover", "--wait=true"]);
  const delays = measured.map(({ at, tick }) => at - tick);
  return { p50_ms: quantile(delays, 0.5), worst_ms: quantile(delays, 1) };
}

async function winnerOf(s: Setup, job: string): Promise<string> {
  for (;;) {
    for (const [name, replica] of s.replicas) {
      const won = replica.lines.some(
        (l) => l.event === "recordStarted" && String(l["runId"]).startsWith(job),
      );
      if (won) return name;
    }
    await until(Date.now() + 5);
  }
}

await using s = await setUp({ mode: "simulated", profile: flags.profile });
await withoutRateLimit(s);
const result: Record<string, Figures> = {};
for (const [name, part] of Object.entries({ one, failover })) {
  if (flags.only.split(",").includes(name)) result[name] = await part(s);
}
process.stdout.write(writeResult("tick.json", result));
