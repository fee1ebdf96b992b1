/** `runCoordinator` with node-cron in this process. */
import { createTask, type TaskOptions } from "node-cron";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import type { RunCoordinator } from "../../../src/lock/index.ts";
import { until } from "../../../tools/until.ts";
import { redisBed } from "../fixture.ts";
import { instancesOn, nextTime, voting } from "./instances.ts";

const bed = redisBed(3);
const connect = instancesOn(bed);

const keyOf = (name: string, at: number) => `${name}:${new Date(at).toISOString()}`;

it("holds the lock of a name with colons from the yes to the end of the task", async () => {
  const [a, b] = [await voting(connect()), await voting(connect())];
  const [coordinator, at] = [a.runCoordinator(), await nextTime()];
  expect(await coordinator.shouldRun(keyOf("mail:eu", at), 30_000)).toBe(true);
  expect([await b.tryLock("mail:eu"), await b.once("mail:eu", at, () => 1)]).toEqual([null, false]);
  await coordinator.onComplete(keyOf("mail:eu", at));
  await bed.everywhere("mail:eu", null);
});

it("keeps the lock beyond the default lease, and frees it after an hour without an end", async () => {
  const [a, key] = [await voting(connect()), keyOf("report", await nextTime())];
  const coordinator = a.runCoordinator();
  const timers = vi.spyOn(globalThis, "setTimeout");
  onTestFinished(() => timers.mockRestore());
  await coordinator.shouldRun(key, 30_000);
  const [ring, ms] = timers.mock.calls.findLast(([, delay = 0]) => delay >= 30_000 && delay < 1e9)!;
  expect(ms).toBe(3_600_000);
  ring();
  await bed.everywhere("report", null);
  await expect(coordinator.onComplete(key)).rejects.toThrow(
    /^distributedLease: .* ran for over 3600000 ms/,
  );
});

it("reports a lock that was lost during the task", async () => {
  const [a, key] = [await voting(connect()), keyOf("report", await nextTime())];
  const coordinator = a.runCoordinator();
  await coordinator.shouldRun(key, 30_000);
  a.pass(10_000);
  await expect(coordinator.onComplete(key)).rejects.toMatchObject({ name: "LockLostError" });
});

it("refuses a key without a time", async () => {
  const coordinator = (await connect()).runCoordinator();
  await expect(coordinator.shouldRun("report", 30_000)).rejects.toThrow(
    /"report" is not NAME:TIME/,
  );
});

describe("a background task", () => {
  /** Its child process exits in the work. @returns the errors of the coordinator, and its answers */
  async function schedule(inner: RunCoordinator, options: TaskOptions = {}) {
    const answers: unknown[] = [];
    const runCoordinator: RunCoordinator = {
      ...inner,
      shouldRun(key, ttlMs) {
        const answer = inner.shouldRun(key, ttlMs);
        void answer.catch(String).then((one) => answers.push(one));
        return answer;
      },
    };
    const task = createTask("* * * * * *", `${import.meta.dirname}/dying-task.ts`, {
      name: "report",
      distributed: true,
      runCoordinator,
      startTimeout: 1e9,
      logger: { info: vi.fn(), warn: vi.fn(), error: vi.fn(), debug: vi.fn() },
      ...options,
    });
    onTestFinished(() => task.destroy());
    await task.start();
    return answers;
  }

  it("gets an error in time, not a yes that its child process would no longer hear", async () => {
    const [a, b] = [await voting(connect()), await voting(connect())];
    await using _ = await b.acquire("report");
    const answers = await schedule(a.hurry().runCoordinator());
    expect(await until("an answer", () => answers[0])).toMatch(
      /background task .* it waited for the lock/,
    );
  });

  it("whose child process dies frees the lock after its distributedLease", async () => {
    const [a, b] = [await voting(connect()), await voting(connect())];
    const answers = await schedule(a.runCoordinator(), { distributedLease: 200 });
    await until("the task has started", () => answers.includes(true));
    expect(await b.once("report", await nextTime(), () => undefined)).toBe(true);
  });
});
