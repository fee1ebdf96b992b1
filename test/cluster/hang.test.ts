/** A real run of vitest with a test that waits for ever on a real cluster. */
import { existsSync, readFileSync, rmSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { ROOT } from "../../tools/ci/command.ts";
import { whereToLook } from "../../tools/ci/reporter.ts";
import { clusterDir } from "../../tools/cluster/paths.ts";
import { until } from "../../tools/until.ts";
import { openSamples } from "../house/samples.ts";

const NAME = `hang-${process.pid}`;
/** It never stops its cluster. The clock is moved, so the patience ends at once. */
const HANGS = `
import { startCluster } from "${ROOT}/tools/cluster/cluster.ts";
import { until } from "${ROOT}/tools/until.ts";
import { test, vi } from "vitest";
test("hangs", async () => {
  await startCluster({ mode: "control-plane", name: "${NAME}" });
  vi.useFakeTimers({ toFake: ["performance"] });
  await until("a fact that never comes", () => void vi.advanceTimersByTime(60_000));
});
`;

test("a test that hangs fails within minutes, and the logs of its cluster outlive the cluster", async () => {
  using samples = openSamples({ "hangs.test.js": HANGS });
  const { failures } = await samples.run();
  expect(failures).toMatchObject([{ message: expect.stringMatching(/^not within \d+ s: a fact/) }]);
  const failure = failures[0]!;
  expect(Number(/\d+/.exec(failure.message)?.[0])).toBeLessThanOrEqual(300);
  await until("the guardian has removed the cluster", () => !existsSync(clusterDir(NAME)));
  const folder = path.join(failure.logs[0] ?? "", `cluster-${NAME}`);
  expect(whereToLook(failure)).toContain(`${folder}/ has the logs of its servers`);
  const log = readFileSync(path.join(ROOT, folder, "kube-apiserver.log"), "utf8");
  expect(log).toContain("Serving securely");
  rmSync(path.join(ROOT, folder, "../.."), { recursive: true });
});
