/**
 * What high-water marks add to a launch: tick -> Job created, with and without them, in one run.
 *
 *   node bench/marks.ts [--rounds 6] [--pairs 40] [--n 1]
 *
 * Two groups of three replicas share a cluster and five Redis nodes. One group launches at even seconds, and the other at odd
 * ones. Each round has new processes, and the groups swap their seconds. With `n` LockedCronJobs in each group, the last Job of a
 * tick counts. Writes bench/out/marks.json.
 */
import { parseArgs } from "node:util";
import { startReplica } from "../test/harness/replica.ts";
import { cron, KINDS } from "./lib/cron.ts";
import { inParallel, until, watchJobs, type Seen } from "./lib/jobs.ts";
import { say, writeResult } from "./lib/out.ts";
import { setUp } from "./lib/setup.ts";
import { quantile } from "./lib/stats.ts";

const { values: flags } = parseArgs({
  options: {
    rounds: { type: "string", default: "6" },
    pairs: { type: "string", default: "40" },
    n: { type: "string", default: "1" },
  },
});
const [rounds, pairsInRound, n] = [Number(flags.rounds), Number(flags.pairs), Number(flags.n)];
const GOAL = 1.05;
/** The first runs of a new process are slower. */
const WARM_UP_MS = 20_000;
const GROUPS = ["with", "without"] as const;
type Group = (typeof GROUPS)[number];
/** Two launches that are a second apart, ms. */
type Pair = Record<Group, number>;

await using s = await setUp();
await Promise.all([...s.replicas.values()].map((replica) => replica.stop()));

async function startGroup(group: Group, namespace: string, stack: AsyncDisposableStack) {
  await s.cluster.kubectl(["create", "namespace", namespace]);
  for (const letter of ["a", "b", "c"]) {
    const replica = await startReplica({
      name: `${namespace}-${letter}`,
      kubeconfig: s.kubeconfig,
      redis: s.redis.map(({ url }) => url),
      flags: [`--watch-namespaces=${namespace}`],
      faults: { withoutMarks: group === "without" },
    });
    stack.defer(async () => void (await replica.stop()));
    await replica.ready();
  }
}

/** How late the last Job of the tick was. */
function delayOf(seen: readonly Seen[], group: Group, ticks: readonly number[]): number {
  const jobs = seen.filter((j) => j.owner.startsWith(`${group}-`) && ticks.includes(j.tick));
  if (jobs.length !== n) throw new Error(`${group} marks, a tick has ${jobs.length} of ${n} Jobs`);
  return Math.max(...jobs.map(({ at, tick }) => at - tick));
}

async function play(round: number): Promise<Pair[]> {
  await using stack = new AsyncDisposableStack();
  const namespaceOf = (group: Group): string => `${group}-${round}`;
  await Promise.all(GROUPS.map((group) => startGroup(group, namespaceOf(group), stack)));
  const jobs = await watchJobs(s.client);
  stack.defer(jobs.stop);
  for (const [i, group] of GROUPS.entries()) {
    const schedule = `${(round + i) % 2}-59/2 * * * * *`;
    await inParallel(n, 16, (k) =>
      s.client.create(KINDS.ours, cron("ours", `${group}-${k}`, namespaceOf(group), schedule)),
    );
  }
  const from = Math.ceil((Date.now() + WARM_UP_MS) / 2_000) * 2_000;
  await until(from + (pairsInRound + 1) * 2_000);
  for (const group of GROUPS) {
    const marks = (await s.redis[0]?.command("KEYS", `*:mark:${namespaceOf(group)}/*`)) as string[];
    if (marks.length !== (group === "with" ? n : 0)) {
      throw new Error(`the group ${group} marks has ${marks.length} of them in Redis`);
    }
  }
  await s.cluster.kubectl(["delete", "namespace", ...GROUPS.map(namespaceOf), "--wait=true"]);
  return Array.from({ length: pairsInRound }, (_, i) => {
    const ticks = [from + i * 2_000, from + i * 2_000 + 1_000];
    return {
      with: delayOf(jobs.seen, "with", ticks),
      without: delayOf(jobs.seen, "without", ticks),
    };
  });
}

/** The mean of the middle half. A median of whole milliseconds is too coarse, and a mean follows each pause of the machine. */
function typical(pairs: readonly Pair[], group: Group): number {
  const sorted = pairs.map((pair) => pair[group]).toSorted((a, b) => a - b);
  const quarter = Math.floor(sorted.length / 4);
  const middle = sorted.slice(quarter, sorted.length - quarter);
  return middle.reduce((a, b) => a + b, 0) / middle.length;
}

const ratioOf = (pairs: readonly Pair[]): number =>
  typical(pairs, "with") / typical(pairs, "without");
const short = (value: number): number => Number(value.toFixed(3));
const drawFrom = <T>(all: readonly T[]): T[] =>
  all.map(() => all[Math.floor(Math.random() * all.length)] as T);

const played: Pair[][] = [];
for (let round = 0; round < rounds; round++) {
  const pairs = await play(round);
  played.push(pairs);
  say(`round ${round + 1} of ${rounds}: ratio ${short(ratioOf(pairs))}`);
}

const all = played.flat();
// Rounds are drawn as well: the pairs of one round share their processes.
const drawn = Array.from({ length: 2_000 }, () => ratioOf(drawFrom(played).flatMap(drawFrom)));
const result = {
  n,
  pairs: all.length,
  with_ms: short(typical(all, "with")),
  without_ms: short(typical(all, "without")),
  ratio: short(ratioOf(all)),
  interval95: [0.025, 0.975].map((p) => short(quantile(drawn, p))),
  goal: GOAL,
};
process.stdout.write(writeResult("marks.json", result));
