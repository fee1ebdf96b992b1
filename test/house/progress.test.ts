import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { showProgress } from "../../tools/ci/progress.ts";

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
