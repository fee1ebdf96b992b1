/** `runCoordinator` with node-cron in this process. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { createTask, type TaskOptions } from "node-cron";
import { beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import type { RunCoordinator } from "../../../src/lock/index.ts";
import { until } from "../../../tools/until.ts";
import { redisBed } from "../fixture.ts";
import { ageServers, catchWarnings, instancesOn, pastTime, voting } from "./instances.ts";

const bed = redisBed(3);
const connect = instancesOn(bed);
const warnings = catchWarnings();
beforeEach(() => ageServers(bed, connect));

const keyOf = (name: string, at: number) => `${name}:${new Date(at).toISOString()}`;

it("holds the lock of a name with colons from the yes to the end of the task", async () => {
  const [a, b] = [await voting(connect()), await voting(connect())];
  const [coordinator, at] = [a.runCoordinator(), pastTime()];
  expect(await coordinator.shouldRun(keyOf("mail:eu", at), 30_000)).toBe(true);
  expect(await b.tryLock("mail:eu")).toBeNull();
  expect(await b.runCoordinator().shouldRun(keyOf("mail:eu", at), 30_000)).toBe(false);
  await coordinator.onComplete(keyOf("mail:eu", at));
  await bed.everywhere("mail:eu", null);
  expect(warnings).toEqual([]);
});

it("shares its times with once, during the task and after it", async () => {
  const [a, b] = [await voting(connect()), await voting(connect())];
  const [coordinator, at] = [a.runCoordinator(), pastTime()];
  expect(await coordinator.shouldRun(keyOf("mail:eu", at), 30_000)).toBe(true);
  expect(await b.once("mail:eu", at, () => 1)).toBe(false);
  await coordinator.onComplete(keyOf("mail:eu", at));
  expect(await b.once("mail:eu", at, () => 1)).toBe(false);
});

it("keeps the lock beyond the default lease, and frees it after an hour without an end", async () => {
  const [a, key] = [await voting(connect()), keyOf("report", pastTime())];
  const coordinator = a.runCoordinator();
  const timers = vi.spyOn(globalThis, "setTimeout");
  onTestFinished(() => timers.mockRestore());
  await coordinator.shouldRun(key, 30_000);
  const [ring, ms] = timers.mock.calls.findLast(([, delay = 0]) => delay >= 30_000 && delay < 1e9)!;
  expect(ms).toBe(3_600_000);
  ring();
  await bed.everywhere("report", null);
  expect(warnings).toEqual([expect.stringContaining("released after 3600000 ms")]);
});

it("reports a lock that was lost during the task", async () => {
  const [a, key] = [await voting(connect()), keyOf("report", pastTime())];
  const coordinator = a.runCoordinator();
  await coordinator.shouldRun(key, 30_000);
  a.pass(10_000);
  await coordinator.onComplete(key);
  expect(warnings).toEqual([expect.stringContaining("its lease ran out")]);
});

it("reports a task that node-cron has dropped in its maxRandomDelay", async () => {
  const [a, work] = [await voting(connect()), vi.fn<() => void>()];
  const inner = a.runCoordinator();
  const yes = Promise.withResolvers<boolean>();
  const shouldRun: RunCoordinator["shouldRun"] = (...args) => {
    yes.resolve(inner.shouldRun(...args));
    return yes.promise;
  };
  const runCoordinator = { ...inner, shouldRun };
  const options = {
    name: "report",
    distributed: true,
    runCoordinator,
    maxRandomDelay: 2e9,
    noOverlap: true,
  };
  const task = createTask("* * * * * *", work, options);
  await task.start();
  await yes.promise;
  await nextTurn();
  await task.destroy();
  await a.close({ waitMs: 0 });
  expect(work).not.toHaveBeenCalled();
  expect(warnings).toEqual([expect.stringMatching(/no end of "report:.*stopped by close/)]);
});

it("reports two tasks with one name, of which only one runs", async () => {
  const [runCoordinator, work] = [(await voting(connect())).runCoordinator(), vi.fn<() => void>()];
  const tasks = ["mail", "report", "report"].map((name) =>
    createTask("* * * * * *", work, { name, distributed: true, runCoordinator }),
  );
  for (const task of tasks) await task.start();
  await until("a warning and two runs", () => warnings.length > 0 && work.mock.calls.length >= 2);
  for (const task of tasks) await task.destroy();
  for (const text of warnings) expect(text).toMatch(/^two tasks .* "report:.* a name of its own/);
});

it("refuses a key without a time", async () => {
  const coordinator = (await connect()).runCoordinator();
  await expect(coordinator.shouldRun("report", 30_000)).rejects.toThrow(
    /"report" is not NAME:TIME/,
  );
});

describe("a background task", () => {
  /** Its child process exits in the work. `answers` has the results and errors of the coordinator. */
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
    onTestFinished(async () => {
      try {
        await task.destroy();
      } catch (error) {
        // node-cron has then killed a child process that did not answer within five seconds.
        if (!String(error).includes("Destroy operation timed out")) throw error;
      }
    });
    await task.start();
    return { answers, task };
  }

  it("gets an error in time, not a yes that its child process would no longer hear", async () => {
    const [a, b] = [await voting(connect()), await voting(connect())];
    // It is not released, because a later time would then start, and `destroy` fails if the child process dies meanwhile.
    await b.acquire("report");
    const { answers } = await schedule(a.hurry().runCoordinator());
    const answer = await until("an answer", () => answers[0]);
    expect(answer).toMatch(/background task .* it waited for the lock/);
    expect(warnings).toContain(answer);
  });

  it("whose child process dies frees the lock after its distributedLease", async () => {
    const [a, b] = [await voting(connect()), await voting(connect())];
    const { answers, task } = await schedule(a.runCoordinator(), { distributedLease: 200 });
    await until("the child process has died", () => task.getStatus() === "stopped");
    expect(answers).toContain(true);
    expect(await b.once("report", pastTime(), () => undefined)).toBe(true);
  });
});
