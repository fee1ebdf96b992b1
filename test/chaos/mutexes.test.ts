/** Mutexes on a real API server, real Redis nodes and real processes: what shares one never runs at the same time. */
import { describe, expect, it } from "vitest";
import { itInAll, describeInAll } from "../harness/long.ts";
import { EventReason, Reason } from "../../src/api/reasons.ts";
import type { StoredRecord } from "../../src/api/types.ts";
import { runCli } from "../../src/cli/dispatch/run.ts";
import { resources } from "../../src/kube/kinds.ts";
import { hasReason } from "../../src/kube/index.ts";
import { until } from "../../tools/until.ts";
import { freePort, startRedisNodes } from "../../tools/redis/server.ts";
import "./lost-locks.ts";
import { useStages } from "./stages.ts";
import { conditionOf, NEVER_FINISHES, useCommonLab, useWorld, type Lab } from "./world.ts";

const world = useWorld();
const common = useCommonLab();

async function fence(lab: Lab, name: string): Promise<StoredRecord | undefined> {
  try {
    return await world().client.get(resources.mutexes, { namespace: lab.namespace, name });
  } catch (error) {
    if (hasReason(error, "NotFound")) return undefined;
    throw error;
  }
}

/** Every Job of these, in the order of their creation; each must have ended in the ledger before the next was created. */
function inTurn(lab: Lab, ...names: string[]) {
  const all = names
    .flatMap((name) => lab.seen.jobs(name).map((job) => ({ name, job })))
    .toSorted((a, b) => a.job.createdAt - b.job.createdAt);
  const overlaps = all.slice(1).flatMap(({ job }, i) => {
    const before = all[i]!;
    const over = lab.seen
      .history(before.name)
      .find(
        ({ version, ledger }) =>
          version > before.job.createdAt &&
          !ledger.runs.some((r) => r.runId === before.job.runId && r.ended !== true),
      );
    return over === undefined || over.version > job.createdAt
      ? [`${job.name} was created before ${before.job.name} was over`]
      : [];
  });
  return { overlaps, tokens: all.map(({ job }) => job.token) };
}

/** The same in the order in which they must come, each once. */
const growing = (tokens: readonly number[]): number[] =>
  [...new Set(tokens)].toSorted((a, b) => a - b);

/** What `lockedcron locks` prints. */
async function locksOf(lab: Lab): Promise<string> {
  let text = "";
  const settings = [
    `--redis=${world()
      .redis.map(({ url }) => url)
      .join(",")}`,
    `--kubeconfig=${world().cluster.kubeconfigPath}`,
    `--namespace=${lab.namespace}`,
    `--watch-namespaces=${lab.namespace}`,
  ];
  await runCli(["locks", ...settings], {
    stdin: (async function* () {})(),
    out(more) {
      text += more;
      return Promise.resolve(true);
    },
    error(more) {
      text += more;
    },
    now: Date.now,
    env: {},
  });
  return text;
}

const lockOf = (mutex: string) => ({ mutexes: [mutex], waitSeconds: 3_600 });
const lock = lockOf("db");

/** Suspended then: a mutex is given to any run that waits, so a schedule of each second can keep it from the other one. */
async function untilJobs(lab: Lab, name: string, count: number): Promise<void> {
  await lab.seen.created(name, count);
  await lab.patch(name, { suspend: true });
}

describe.concurrent("runs that share a mutex", () => {
  it("take turns, and their tokens grow", async () => {
    await using lab = await world().lab();
    await Promise.all(["a", "b"].map((name) => lab.replica(name)));
    await Promise.all(["one", "two"].map((name) => lab.create(name, { lock })));
    await Promise.all(["one", "two"].map((name) => untilJobs(lab, name, 3)));
    expect(await lab.violationsAtEnd()).toEqual([]);
    const { overlaps, tokens } = inTurn(lab, "one", "two");
    expect(overlaps).toEqual([]);
    expect(tokens).toEqual(growing(tokens));
    await until("the fence is free", async () => {
      const record = await fence(lab, "db");
      return record !== undefined && record.spec.holder === undefined;
    });
  });

  itInAll("take turns without any Redis, too", async () => {
    const nowhere = await Promise.all([freePort(), freePort(), freePort()]);
    await using lab = await world().lab();
    const choices = { redis: nowhere.map((port) => `redis://127.0.0.1:${port}`) };
    await Promise.all(["a", "b"].map((name) => lab.replica(name, choices)));
    await Promise.all(["one", "two"].map((name) => lab.create(name, { lock })));
    await Promise.all(["one", "two"].map((name) => untilJobs(lab, name, 2)));
    expect(await lab.violationsAtEnd()).toEqual([]);
    expect(inTurn(lab, "one", "two").overlaps).toEqual([]);
  });

  itInAll("wait, say so, and give up when waitSeconds are over", async () => {
    await using lab = await world().lab();
    const replica = await lab.replica("a", { flags: ["--log-level=debug"] });
    await lab.create("holder", { lock, job: NEVER_FINISHES });
    const [held] = await lab.seen.created("holder", 1);
    const acquired = await lab.seen.until(
      "the event for debugging",
      () => lab.seen.events(EventReason.LockAcquired)[0]?.message,
    );
    expect(acquired).toMatch(
      new RegExp(
        // While Redis is slow, it may have only one of its two locks at first.
        `^Job ${held!.name} holds \\S+/(holder|db).* with a lease of 30 s, token ${held!.token}$`,
      ),
    );
    await lab.create("waiter", { lock: { mutexes: ["db"], waitSeconds: 5 } });
    await lab.seen.until("it waits", () => {
      const run = lab.seen.ledger("waiter")?.runs[0];
      return run?.attempts.length === 0 && run.waiting?.on?.reason === Reason.MutexBusy;
    });
    const condition = await lab.seen.until("the condition says so", () => {
      const c = conditionOf(lab.seen.owner("waiter"), "MutexesAvailable");
      return c?.status === "False" && c.reason === Reason.MutexBusy && c;
    });
    expect(condition.message).toContain(`Job ${held!.name} of ${lab.namespace}/holder`);
    await lab.seen.until("the event", () => lab.seen.events(EventReason.MutexBusy, "waiter")[0]);
    const run = new RegExp(`/holder +${held!.runId} +held +.*[0-9.]+s.* a `);
    await until("`lockedcron locks` shows both", async () => {
      const [, own = "", mutex = ""] = (await locksOf(lab)).trim().split("\n");
      return run.test(own) && /:mutex:\S+\/db +\S+ +held .* held, token \d+$/.test(mutex);
    });
    const given = await lab.seen.until("it gives up", () =>
      lab.seen
        .decisions("waiter")
        .find((d) => d.reason === Reason.MutexBusy && d.decision === "Missed"),
    );
    expect(given.message).toContain("waitSeconds");
    expect(lab.seen.jobs("waiter")).toEqual([]);
    const lines = [
      /lockedcron_mutex_busy_total [1-9]/,
      /mutex_wait_seconds_count\{outcome="gaveUp"\} [1-9]/,
      /mutex_wait_seconds_count\{outcome="taken"\} 1\n/,
      /lockedcron_runs_active 1\n/,
      /lock_renewals_total\{outcome="renewed"\} [1-9]/,
    ];
    await until(
      "the metrics",
      () => replica.metrics(),
      (metrics) => lines.every((line) => line.test(metrics)),
    );
  });

  itInAll("wait for a quorum when onQuorumLoss says so, though the fence is free", async () => {
    const redis = await startRedisNodes(3);
    await using stack = new AsyncDisposableStack();
    stack.defer(async () => void (await Promise.all(redis.map((server) => server.stop()))));
    await using lab = await world().lab();
    await lab.replica("a", { redis: redis.map(({ url }) => url) });
    await lab.create("holder", { lock, job: NEVER_FINISHES });
    const [held] = await lab.seen.created("holder", 1);
    expect(await lab.violationsAtEnd("holder")).toEqual([]);
    // With Forbid, the next second could end the claim before it has asked Redis.
    await lab.create("waiter", {
      concurrencyPolicy: "Queue",
      lock: { ...lock, onQuorumLoss: "Wait" },
    });
    const waitsFor = (reason: string) =>
      lab.seen.until(`it waits: ${reason}`, () =>
        lab.seen.ledger("waiter")?.runs.find(({ waiting }) => waiting?.on?.reason === reason),
      );
    await waitsFor(Reason.MutexBusy);
    const [, ...majority] = redis;
    for (const server of majority) server.pause();
    await world().client.delete(resources.jobs, { namespace: lab.namespace, name: held!.name });
    const { waiting } = await waitsFor(Reason.NoQuorum);
    expect(waiting?.on?.message).toContain("lock.onQuorumLoss is Wait");
    expect(lab.seen.jobs("waiter")).toEqual([]);
    for (const server of majority) server.resume();
    await lab.seen.created("waiter", 1);
  });

  itInAll("get it from a run whose Job was deleted by hand", async () => {
    const lab = common();
    const own = lockOf("deleted");
    await lab.create("holder", { lock: own, job: NEVER_FINISHES });
    const [held] = await lab.seen.created("holder", 1);
    expect(await lab.violationsAtEnd("holder")).toEqual([]);
    await lab.create("waiter", { lock: own });
    await lab.seen.until("it waits", () => lab.seen.ledger("waiter")?.runs[0]?.waiting?.on);
    await world().client.delete(resources.jobs, { namespace: lab.namespace, name: held!.name });
    const [waiter] = await lab.seen.created("waiter", 1);
    expect(waiter!.token).toBeGreaterThan(held!.token);
    expect(await lab.violationsAtEnd("holder", "waiter")).toEqual([]);
  });
});

describeInAll("a replica is killed with a mutex in hand", () => {
  const STEPS = ["mutexesTaken", "granted", "ended"] as const;
  const stage = useStages(STEPS.length);

  it.each(STEPS)("after it is %s", async (after) => {
    await using own = stage();
    const { lab, victim } = own;
    const name = own.name("one");
    const replica = await own.start({ steps: [{ after, key: lab.key(name), do: "kill" }] });
    await lab.create(name, { lock });
    await replica.exited;
    await lab.create("two", { lock });
    await lab.fence(victim);
    await Promise.all([name, "two"].map((one) => lab.more(one, 2)));
    expect(await lab.violationsAtEnd()).toEqual([]);
    const { overlaps, tokens } = inTurn(lab, name, "two");
    expect(overlaps).toEqual([]);
    expect(tokens).toEqual(growing(tokens));
  });
});

describe.concurrent("a mutex of another namespace", () => {
  it("is refused by a condition that names it, and taken when it is shared", async () => {
    await using pool = await world().lab();
    await using lab = await world().lab(pool.namespace);
    const mutex = `${pool.namespace}/db`;
    const first = await lab.replica("a");
    await lab.create("one", { lock: { mutexes: [mutex] } });
    const condition = await lab.seen.until("the condition", () => {
      const c = conditionOf(lab.seen.owner("one"), "Ready");
      return c?.reason === Reason.MutexNotAllowed && c;
    });
    expect(condition.message).toContain(mutex);
    expect(conditionOf(lab.seen.owner("one"), "Stalled")?.status).toBe("True");
    expect(lab.seen.jobs("one")).toEqual([]);
    await first.stop();
    await lab.replica("a", { flags: [`--shared-mutex-namespaces=${pool.namespace}`] });
    await lab.seen.created("one", 1);
    expect(await fence(pool, "db")).toBeDefined();
  });
});
