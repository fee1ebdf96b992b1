/** The first `acquire` on new servers, without `waitMs`. */
import { afterAll, beforeAll, expect, it } from "vitest";
import type { AcquireOptions, QuorumLockOptions } from "../../src/lock/index.ts";
import { type SentinelGroup, startSentinelGroup } from "../../tools/redis/sentinel.ts";
import { until } from "../../tools/until.ts";
import { clientsOn } from "./clients.ts";
import { freshKey, LEASE_MS, redisBed } from "./fixture.ts";

const bed = redisBed(3);
const open = clientsOn(bed);
let group: SentinelGroup;
beforeAll(async () => {
  group = await startSentinelGroup("main", { replicas: 0 });
});
afterAll(() => group.stop());

/** Two seconds pass after each try. @returns how the wait ended, and after how many seconds */
async function waitFor(key: string, options: Partial<QuorumLockOptions>, ask: AcquireOptions = {}) {
  let ended: { outcome: string; seconds: number } | undefined;
  const lock = await open.library({
    ...options,
    heartbeatMs: 50,
    observer: {
      attempt({ outcome }) {
        if (outcome !== "acquired") open.time.pass(2_000);
      },
      waited: ({ outcome, waitMs }) => void (ended = { outcome, seconds: waitMs / 1000 }),
    },
  });
  await lock.acquire(key, { retryIntervalMs: 10, ...ask }).catch(() => undefined);
  return until("the wait has ended", () => ended);
}

it("gets the lock on nodes with a long maxLeaseMs", async () => {
  const { outcome, seconds } = await waitFor(freshKey(), { maxLeaseMs: 60_000 });
  expect([outcome, seconds >= 60]).toEqual(["acquired", true]);
});

it("gets the lock while one node is away", async () => {
  await bed.servers[0]!.kill();
  const { outcome, seconds } = await waitFor(freshKey(), {});
  expect([outcome, seconds >= 10]).toEqual(["acquired", true]);
});

it("gets the lock under Sentinel", async () => {
  const nodes = [{ sentinels: group.sentinels.map(({ url }) => url), masterName: "main" }];
  // The quarantine ends with the default wait.
  expect(await waitFor(freshKey(), { nodes }, { retryIntervalMs: 200 })).toMatchObject({
    outcome: "acquired",
  });
});

it("waits 15 seconds for another holder after the quarantine", async () => {
  const key = freshKey();
  await bed.all("SET", key, "other", "PX", LEASE_MS);
  const { outcome, seconds } = await waitFor(key, { maxLeaseMs: 60_000 });
  expect([outcome, seconds >= 70, seconds <= 78]).toEqual(["held", true, true]);
});

it("does not wait for a quarantine that cannot give a majority", async () => {
  await open.library({ maxLeaseMs: 60_000 });
  await Promise.all(bed.servers.slice(1).map((server) => server.kill()));
  expect(await waitFor(freshKey(), { maxLeaseMs: 60_000 })).toEqual({
    outcome: "noQuorum",
    seconds: 16,
  });
});

it("keeps to a waitMs that is given", async () => {
  const ended = await waitFor(freshKey(), { maxLeaseMs: 60_000 }, { waitMs: 20_000 });
  expect(ended).toEqual({ outcome: "noQuorum", seconds: 20 });
});
