/** Three processes with node-cron, on real time and with the library's own leases and waits. */
import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { createInterface } from "node:readline";
import { describe, expect, it, type TestContext } from "vitest";
import type { QuorumLockOptions } from "../../../src/lock/index.ts";
import { lagBehind, startSentinelGroup } from "../../../tools/redis/sentinel.ts";
import { startRedisNodes } from "../../../tools/redis/server.ts";
import { until } from "../../../tools/until.ts";
import { itInAll } from "../../harness/long.ts";

interface Line {
  readonly event: "begin" | "end" | "not-elected" | "coordinator-error";
  /** The scheduled time. */
  readonly at: number;
  readonly when: number;
}

function startReplicas(nodes: QuorumLockOptions["nodes"], { onTestFinished }: TestContext) {
  const lines: Line[] = [];
  const killFile = path.join(tmpdir(), `lockedcron-kill-${randomUUID()}`);
  const timesOf = (event: Line["event"]) =>
    lines.filter((one) => one.event === event).map(({ at }) => at);
  function start() {
    const argv = [`${import.meta.dirname}/replica.ts`, JSON.stringify(nodes), killFile];
    const child = spawn(process.execPath, argv, { stdio: ["pipe", "pipe", "inherit"] });
    const own: Line[] = [];
    createInterface({ input: child.stdout }).on("line", (text) => {
      for (const list of [own, lines]) list.push(JSON.parse(text));
    });
    onTestFinished(() => void child.kill("SIGKILL"));
    return { child, own, closed: once(child, "close") };
  }
  const replicas = [start(), start(), start()];
  return {
    lines,
    timesOf,
    /** Waits until a time that is still ahead has run, and no replica has an earlier one left. @returns the moment of the call */
    async goOn(): Promise<number> {
      const now = Date.now();
      await until("a later time has run", () => timesOf("end").some((at) => at > now));
      await until("all have caught up", () =>
        replicas.every(({ own }) => own.some(({ at }) => at > now)),
      );
      return now;
    },
    /** The replica that starts the next time is killed in its work, and a new one takes its place. */
    async killInWork(): Promise<void> {
      writeFileSync(killFile, "");
      const i = await Promise.race(replicas.map(({ closed }, index) => closed.then(() => index)));
      replicas[i] = start();
    },
    /** @returns the exit codes */
    stop(): Promise<unknown[]> {
      for (const { child } of replicas) child.kill("SIGTERM");
      return Promise.all(replicas.map(async ({ closed }) => (await closed)[0]));
    },
  };
}

function expectNoDoubleAndNoOverlap(lines: readonly Line[], killed: number): void {
  const work = lines.filter(({ event }) => event === "begin" || event === "end");
  const order = work.toSorted((a, b) => a.when - b.when);
  const begun = order.filter(({ event }) => event === "begin").map(({ at }) => at);
  const ended = order.filter(({ event }) => event === "end").map(({ at }) => at);
  expect(begun).toEqual([...new Set(begun)]);
  expect(begun.length - ended.length).toBe(killed);
  const whole = order.filter(({ at }) => ended.includes(at)).map(({ at }) => at);
  expect(whole).toEqual(ended.flatMap((at) => [at, at]));
}

describe.concurrent("three replicas", () => {
  it("run each time once on new servers, through a failover and a kill", async (context) => {
    const [group, others] = await Promise.all([
      startSentinelGroup("main", { replicas: 1 }),
      startRedisNodes(2),
    ]);
    context.onTestFinished(
      async () => void (await Promise.all([group, ...others].map((one) => one.stop()))),
    );
    const first = { sentinels: group.sentinels.map(({ url }) => url), masterName: "main" };
    const app = startReplicas([first, ...others.map(({ url }) => url)], context);
    await app.goOn();
    await lagBehind(group);
    await group.failover();
    await group.servers[0]!.kill();
    await app.goOn();
    await app.killInWork();
    const last = await app.goOn();
    expect(await app.stop()).toEqual([0, 0, 0]);

    expectNoDoubleAndNoOverlap(app.lines, 1);
    const due = new Set(app.lines.map(({ at }) => at).filter((at) => at <= last));
    expect(app.timesOf("begin")).toEqual(expect.arrayContaining([...due]));
    expect(app.timesOf("coordinator-error").filter((at) => at <= last)).toEqual([]);
    expect(app.timesOf("not-elected")).not.toEqual([]);
  });

  itInAll(
    "on one Sentinel group lose times only with an error when its master dies",
    async (context) => {
      const group = await startSentinelGroup("main", { downAfterMs: 1_000 });
      context.onTestFinished(() => group.stop());
      const node = { sentinels: group.sentinels.map(({ url }) => url), masterName: "main" };
      const app = startReplicas([node], context);
      await app.goOn();
      await lagBehind(group);
      await app.goOn();
      await group.servers[0]!.kill();
      await until(
        "the sentinels have replaced it",
        async () => (await group.master()) !== group.servers[0],
      );
      await app.goOn();
      expect(await app.stop()).toEqual([0, 0, 0]);

      expectNoDoubleAndNoOverlap(app.lines, 0);
      expect(app.timesOf("begin")).toEqual(expect.arrayContaining(app.timesOf("not-elected")));
      expect(app.timesOf("coordinator-error")).not.toEqual([]);
    },
  );
});
