/**
 * `once` beside `SET NX PX`: the tasks that run twice or never under each fault, and the latency.
 *   node bench/lock/once.ts
 * Prints the tables of docs/design/lock.md#once, and writes bench/out/once.json.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";
import { createQuorumLock, type QuorumLock } from "../../src/lock/index.ts";
import { lagBehind, type SentinelGroup, startSentinelGroup } from "../../tools/redis/sentinel.ts";
import { type RedisServer, startRedisNodes } from "../../tools/redis/server.ts";
import { until } from "../../tools/until.ts";
import { writeResult } from "../lib/out.ts";
import { measureLatency } from "./once-latency.ts";

const TASKS = 100;
/** The default `distributedLease` of node-cron. */
const TTL_MS = 30_000;

/** Waits for the next whole second, which can be a scheduled time. */
async function nextSecond(): Promise<number> {
  const at = Math.ceil(Date.now() / 1000) * 1000;
  await until("the time has come", () => Date.now() > at);
  return at;
}

interface Stage {
  /** The first server is the master of `group`. */
  readonly servers: readonly RedisServer[];
  readonly group: SentinelGroup;
  /** These callers ask for each task at the same moment, in both ways. */
  readonly call: (...callers: number[]) => Promise<unknown>;
}

/** The first caller asks, then the fault happens, and then the others ask. */
const between =
  (fault: (stage: Stage) => Promise<unknown>) =>
  async (stage: Stage): Promise<void> => {
    await stage.call(0);
    await fault(stage);
    await stage.call(1, 2);
  };

/** The fault happens right after the scheduled time, and then all callers ask. */
const before =
  (fault: (stage: Stage) => Promise<unknown>) =>
  async (stage: Stage): Promise<void> => {
    await fault(stage);
    await stage.call(0, 1, 2);
  };

const wipeAll = ({ servers }: Stage): Promise<unknown> =>
  Promise.all(servers.map((server) => server.wipe()));

const SCENES: Readonly<Record<string, (stage: Stage) => Promise<unknown>>> = {
  "all callers at once": ({ call }) => call(0, 1, 2),
  "two callers 12 s late": between(() => sleep(12_000)),
  "two callers 35 s late": between(() => sleep(35_000)),
  "one server is down": before(({ servers }) => servers[0]!.kill()),
  "one server loses its data between callers": between(({ servers }) => servers[0]!.wipe()),
  async "a lagging replica takes over between callers"({ group, servers, call }) {
    await lagBehind(group);
    await call(0);
    await group.failover();
    await servers[0]!.kill();
    await call(1, 2);
  },
  "all servers lose their data between callers": between(wipeAll),
  "all servers lose their data before any caller": before(wipeAll),
};

interface Tally {
  readonly twice: number;
  readonly never: number;
  /** Of `never`: no caller got an error. */
  readonly silent: number;
}

function createTally(): {
  count(task: number, ran: Promise<boolean>): Promise<void>;
  sum(): Tally;
} {
  const tasks = Array.from({ length: TASKS }, () => ({ runs: 0, errors: 0 }));
  return {
    count: (task, ran) =>
      ran.then(
        (isYes) => void (tasks[task]!.runs += Number(isYes)),
        () => void (tasks[task]!.errors += 1),
      ),
    sum: () => ({
      twice: tasks.filter(({ runs }) => runs > 1).length,
      never: tasks.filter(({ runs }) => runs === 0).length,
      silent: tasks.filter(({ runs, errors }) => runs + errors === 0).length,
    }),
  };
}

async function votingLock(
  nodes: Parameters<typeof createQuorumLock>[0]["nodes"],
): Promise<QuorumLock> {
  const lock = createQuorumLock({ nodes });
  await until("all nodes vote", () => lock.health().up === nodes.length);
  return lock;
}

async function play(
  scene: (stage: Stage) => Promise<unknown>,
): Promise<Record<"once" | "plain", Tally>> {
  const [group, others] = await Promise.all([
    startSentinelGroup("main", { replicas: 1 }),
    startRedisNodes(2),
  ]);
  const first = { sentinels: group.sentinels.map(({ url }) => url), masterName: "main" };
  const locks = await Promise.all(
    [0, 1, 2].map(() => votingLock([first, ...others.map(({ url }) => url)])),
  );
  // With the defaults of ioredis, which queues commands while it reconnects, and gives up after 20 attempts.
  const sentinels = group.sentinels.map(({ port }) => ({ host: "127.0.0.1", port }));
  const clients = locks.map(() =>
    new Redis({ sentinels, name: "main" }).on("error", () => undefined),
  );
  await Promise.all(clients.map((client) => client.ping()));
  const [once, plain, at] = [createTally(), createTally(), await nextSecond()];
  const ask = (caller: number, task: number): Promise<void>[] => [
    once.count(
      task,
      locks[caller]!.once(`task-${task}`, at, () => undefined),
    ),
    plain.count(task, clients[caller]!.set(`plain-${task}`, "1", "PX", TTL_MS, "NX").then(Boolean)),
  ];
  const tasks = Array.from({ length: TASKS }, (_, task) => task);
  try {
    await scene({
      servers: [group.servers[0]!, ...others],
      group,
      call: (...callers) =>
        Promise.all(tasks.flatMap((task) => callers.flatMap((caller) => ask(caller, task)))),
    });
    return { once: once.sum(), plain: plain.sum() };
  } finally {
    for (const client of clients) client.disconnect();
    await Promise.all(locks.map((lock) => lock.close()));
    await Promise.all([group, ...others].map((one) => one.stop()));
  }
}

async function latencyOnIdleServers(): ReturnType<typeof measureLatency> {
  const servers = await startRedisNodes(3);
  const plain = new Redis(servers[0]!.url);
  try {
    await using lock = await votingLock(servers.map(({ url }) => url));
    return await measureLatency(lock, plain, await nextSecond());
  } finally {
    plain.disconnect();
    await Promise.all(servers.map((server) => server.stop()));
  }
}

// The scenes mostly wait, and each has its own servers.
const scenes = await Promise.all(
  Object.entries(SCENES).map(async ([scene, script]) => ({ scene, ...(await play(script)) })),
);
const latency = await latencyOnIdleServers();
writeResult("once.json", { tasks: TASKS, scenes, latency });

function cell({ twice, never, silent }: Tally): string {
  const how = silent === 0 ? ", each with an error" : `, ${silent} without an error`;
  return `${twice} / ${never}${never === 0 ? "" : how}`;
}

console.log("| scene | `once` | `SET NX PX` |\n| --- | --- | --- |");
for (const { scene, once, plain } of scenes)
  console.log(`| ${scene} | ${cell(once)} | ${cell(plain)} |`);
console.log("\n| way | until the work begins | with the release |\n| --- | --- | --- |");
const acquire = latency.find(({ way }) => way === "acquire")!;
for (const { way, untilWorkMs, wholeMs } of latency) {
  const ratios = [untilWorkMs / acquire.untilWorkMs, wholeMs / acquire.wholeMs];
  console.log(`| \`${way}\` | ${ratios.map((ratio) => ratio.toFixed(2)).join(" | ")} |`);
}
