import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { showProgress, showRunning } from "../../tools/ci/progress.ts";

beforeEach(() => vi.useFakeTimers());
afterEach(() => vi.useRealTimers());

const lasting = (seconds: number) => () =>
  new Promise((done) => {
    setTimeout(done, seconds * 1_000);
  });

it("set-up says what it makes, what is left on a machine of this speed, and goes on after a failure", async () => {
  const said: string[] = [];
  const parts = [
    { name: "etcd", seconds: 20, make: lasting(40) },
    { name: "kubectl", seconds: 60, make: () => Promise.reject(new Error("no Go")) },
    { name: "helm", seconds: 60, make: lasting(70) },
  ];
  const failures: string[] = [];
  const all = (async () => {
    for await (const { part } of showProgress(parts, (line) => said.push(line))) {
      failures.push(part.name);
    }
  })();
  await vi.runAllTimersAsync();
  await all;
  expect(said).toEqual([
    "[1/3] etcd; 2 min left",
    "[1/3] … after 30 s; 2 min left",
    // It is half as fast as expected.
    "[2/3] kubectl; 4 min left",
    "[3/3] helm; 30 s left",
    "[3/3] … after 30 s; slower than expected",
    "[3/3] … after 60 s; slower than expected",
  ]);
  expect(failures).toEqual(["kubectl"]);
});

it("a long run says twice a minute what is running, and nothing after its end", () => {
  const said: string[] = [];
  const running = ["cluster", "nodes"];
  {
    using _ = showRunning(
      () => running.join(),
      (line) => said.push(line),
    );
    vi.advanceTimersByTime(45_000);
    running.pop();
    vi.advanceTimersByTime(30_000);
  }
  vi.advanceTimersByTime(60_000);
  expect(said).toEqual(["… after 30 s: cluster,nodes", "… after 60 s: cluster"]);
});
