/** The history of runs, with an operator at work. */
import { expect, test } from "vitest";
import { NAME_LABEL } from "../../src/api/names.ts";
import { resources } from "../../src/kube/kinds.ts";
import { until } from "../../tools/until.ts";
import { lockedCronJobs, manifest, objectOf } from "../../tools/lab/fixture.ts";
import { operatorIn } from "./operated.ts";

const SPACE = "history";
const NAME = "report";

const site = operatorIn(SPACE);

const command = (...argv: string[]) => site.command(...argv, "--namespace", SPACE);

/** How many requests the replica has sent for each of so many runs, without events. ARCHITECTURE.md has the list. */
async function requestsOfRun(runs: number): Promise<Record<string, number>> {
  const sum: Record<string, number> = {};
  const lines = (await site.replica.metrics()).matchAll(/kube_requests_total\{([^}]*)\} (\d+)/g);
  for (const [, labels = "", count] of lines) {
    const [verb, resource] = ["verb", "resource"].map(
      (name) => new RegExp(`${name}="([^"]*)"`).exec(labels)?.[1],
    );
    const name = `${verb} ${resource}`;
    sum[name] = (sum[name] ?? 0) + Number(count);
  }
  const ofRuns = Object.entries(sum).filter(
    ([name, count]) => count >= runs && !name.endsWith("events"),
  );
  return Object.fromEntries(ofRuns.map(([name, count]) => [name, Math.round(count / runs)]));
}

test("has each run, also when its Job is deleted, and after the ledger has forgotten it", async () => {
  const object = manifest(({ metadata, spec }) => {
    metadata.name = NAME;
    Object.assign(spec, { schedule: "0 0 * * *", suspend: true, successfulJobsHistoryLimit: 0 });
    // These Jobs succeed at once, without a pod. With that policy, the operator does not look for one to prove it.
    Object.assign(spec.jobTemplate.spec, {
      completions: 0,
      parallelism: 0,
      podReplacementPolicy: "Failed",
    });
  });
  await site.admin.create(lockedCronJobs, objectOf(lockedCronJobs, object, SPACE));
  const range = ["--from=2026-01-01T00:00:00Z", "--to=2026-01-23T00:00:00Z"];
  expect(await command("backfill", NAME, ...range, "--yes")).toMatchObject({ code: 0 });

  const linesOf = async (...argv: string[]): Promise<string[]> =>
    (await command("history", NAME, "--output=csv", ...argv)).out.trim().split("\n").slice(1);
  await until("23 runs are over", async () => (await linesOf()).length >= 23);
  const days = Array.from({ length: 23 }, (_, i) => `2026-01-${String(i + 1).padStart(2, "0")}`);
  expect((await linesOf()).map((line) => line.split(",", 2))).toEqual(
    days.map((day) => [`${day}T00:00:00Z`, "Succeeded"]),
  );
  const labelSelector = `${NAME_LABEL}=${NAME}`;
  await until("no Job is left", async () => {
    const { items } = await site.admin.list(resources.jobs, { namespace: SPACE, labelSelector });
    return items.length === 0;
  });
  expect(await linesOf("--from=2026-01-05", "--to=2026-01-06")).toHaveLength(2);
  expect(await linesOf("--outcome=Failed")).toEqual([]);
  expect(await requestsOfRun(23)).toEqual({
    "create jobs": 1,
    "update ledgers": 3,
    "patch jobs": 1,
    "list pods": 1,
    "delete jobs": 1,
  });
});
