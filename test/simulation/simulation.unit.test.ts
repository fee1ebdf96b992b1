/** `make simulate` plays many more plans. */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { IS_QUICK } from "../../tools/ci/scope.ts";
import { itInAll } from "../harness/long.ts";

/** In a process of its own, because the simulation replaces parts of Node. */
const simulate = (...args: string[]): Promise<{ ok: boolean; output: string }> =>
  new Promise((resolve) => {
    const main = join(import.meta.dirname, "main.ts");
    execFile(process.execPath, [main, ...args], { maxBuffer: 1e8 }, (error, stdout, stderr) =>
      resolve({ ok: error === null, output: stdout + stderr }),
    );
  });

/** @returns what it prints, unless all of these histories were played without a violation */
async function faultsIn(histories: number, ...flags: string[]): Promise<string> {
  const { ok, output } = await simulate(...flags, "--seeds", `1..${histories}`);
  return ok && output.includes(`${histories} histories, 0 with a violation`)
    ? ""
    : `it printed: ${output}`;
}

describe("the controller on virtual time, with the constants of production", () => {
  it("does what the docs say in the fixed plans and in rare histories", async () => {
    const { ok, output } = await simulate("--rare");
    expect(ok ? "" : output).toBe("");
  });

  it("does what the docs say in random histories", async () => {
    expect(await faultsIn(IS_QUICK ? 50 : 1000)).toBe("");
  });

  it("plays the same history for the same seed", async () => {
    const { output } = await simulate("--seed", "11", "--whole");
    expect(output).toContain("is created");
    expect((await simulate("--seed", "11", "--whole")).output).toBe(output);
  });
});

describe("what runs cost with three replicas", () => {
  async function costsOf(row: string): Promise<Record<string, number>> {
    const { ok, output } = await simulate("--row", row);
    expect(ok ? "" : output).toBe("");
    const runs = output.match(/Job .* is created/g)?.length ?? 0;
    return { runs, ...JSON.parse(/REQUESTS (.*)/.exec(output)?.[1] ?? "") };
  }

  // A new job has one status, and its first run has two.
  it.each([
    ["short-runs", 1 + 2 + 5],
    ["long-runs", 1 + 2 + 5 * 2],
  ])("six %s: %d writes of the status", async (row, writes) => {
    expect(await costsOf(row)).toMatchObject({ runs: 6, "update lockedcronjobs": writes });
  });

  it("no pod is watched without spec.retry", async () => {
    const watches = Object.keys(await costsOf("short-runs")).join();
    expect(watches).toContain("watch jobs");
    expect(watches).not.toContain("watch pods");
  });

  // Each history of a burst takes seconds.
  itInAll("in a slow burst without Redis, replicas compete only for the last runs", async () => {
    const costs = await costsOf("burst");
    // A new job has one write of its ledger, and one dry run.
    expect(costs).toMatchObject({ runs: 300, "create jobs": 150 + 300 });
    // Each of the three may have all its workers on runs of another.
    const refusedClaims = costs["update ledgers"]! - (150 + 300 * 3);
    expect(refusedClaims).toBeLessThanOrEqual(3 * 12);
    // The finalizer of a Job is removed once. A replica that took over the run may do it again.
    expect(costs["update jobs"]).toBeGreaterThanOrEqual(300);
    expect(costs["update jobs"]).toBeLessThanOrEqual(300 + refusedClaims);
  });

  itInAll("the others start the runs of a replica that dies in a burst", async () => {
    expect(await costsOf("burst-crash")).toMatchObject({ runs: 300 });
  });

  itInAll("bursts do what the docs say in random histories", async () => {
    expect(await faultsIn(12, "--burst")).toBe("");
  });
});

describe("a fleet on virtual time", () => {
  it("behaves like one cluster in the fixed plans", async () => {
    const { ok, output } = await simulate("--fleet", "--rare");
    expect(ok ? "" : output).toBe("");
  });

  it.each([
    ["holder-cannot-write", "ClusterStuck: cluster eu owns the job, and is Degraded: "],
    ["delete-holder-pod-stays", "ClusterStuck: cluster eu has deleted the job"],
    ["no-gap-two-active", "RunOverdue: trigger now is due, and cluster eu keeps the job"],
  ])("%s: the cluster that waits says so, until the runs go on", async (row, message) => {
    const { output } = await simulate("--row", row);
    const told = output.match(/(?<= us +STATUS of report: healthy=).*/g) ?? [];
    expect(told.join("\n")).toContain(`False ${message}`);
    expect(told.at(-1)).toMatch(/^True/);
  });

  it.each(["every-refused", "pod-quota"])("%s: the other cluster runs it", async (row) => {
    expect((await simulate("--row", row)).output).toMatch(/ us +Job .* is Complete/);
  });

  it("behaves like one cluster in random histories", async () => {
    expect(await faultsIn(IS_QUICK ? 8 : 25, "--fleet")).toBe("");
  });

  itInAll(
    "plays the same history for the same plan, also through `lockedcron fleet join`",
    async () => {
      const { output } = await simulate("--row", "blue-green");
      expect(output).toMatch(/green +Job .* is created/);
      expect((await simulate("--row", "blue-green")).output).toBe(output);
    },
  );
});

describe("jobs that work together, on virtual time", () => {
  it("do what the docs say in rare histories", async () => {
    const { ok, output } = await simulate("--coordination", "--rare");
    expect(ok ? "" : output).toBe("");
  });

  it("ask for a review when only a placeholder tells of a restore", async () => {
    const { output } = await simulate("--row", "placeholder-of-a-restore-and-no-mark");
    expect(output).toMatch(/warns Restored: .* may have.*\n.* abandon \(MayHaveRun\)/);
  });

  it("do what the docs say in random histories", async () => {
    expect(await faultsIn(IS_QUICK ? 12 : 200, "--coordination")).toBe("");
  });
});

describe("a CronJob that is taken over, on virtual time", () => {
  it("does what the docs say in the fixed plans", async () => {
    const { ok, output } = await simulate("--takeover", "--rare");
    expect(ok ? "" : output).toBe("");
  });

  it("does what the docs say in random histories", async () => {
    expect(await faultsIn(IS_QUICK ? 12 : 40, "--takeover")).toBe("");
  });
});

describe("business days and periods, on virtual time", () => {
  it("have no duplicate and no gap in rare histories", async () => {
    const { ok, output } = await simulate("--calendar", "--rare");
    expect(ok ? "" : output).toBe("");
  });

  it("have none in random histories", async () => {
    expect(await faultsIn(IS_QUICK ? 12 : 300, "--calendar")).toBe("");
  });
});
