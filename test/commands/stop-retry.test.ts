/** `lockedcron stop` and `lockedcron retry`, with an operator at work. */
import { describe, expect, test } from "vitest";
import { NAME_LABEL, PLACEHOLDER_ANNOTATION } from "../../src/api/names.ts";
import { stopRequested } from "../../src/client/requests/stop.ts";
import { resources } from "../../src/kube/kinds.ts";
import { readSeen, writeChange } from "../../src/client/cluster/ask.ts";
import { until } from "../../tools/until.ts";
import { lockedCronJobs, manifest, objectOf } from "../../tools/lab/fixture.ts";
import { siteIn } from "./site.ts";
import { variants } from "../../tools/ci/scope.ts";
import { itInAll } from "../harness/long.ts";

const SPACE = "stop-retry";
const [FIRST, SECOND] = ["2026-01-01T00:00:00Z", "2026-01-02T00:00:00Z"];

const site = siteIn(SPACE);

const command = (...argv: string[]) => site.command(...argv);

/** With an active run for each day up to `last`. @returns their Jobs */
async function createActive(name: string, schedule: string, last = FIRST): Promise<string[]> {
  const object = manifest(({ metadata, spec }) => {
    metadata.name = name;
    Object.assign(spec, { schedule, suspend: true });
  });
  await site.client.create(lockedCronJobs, objectOf(lockedCronJobs, object, SPACE));
  await command("backfill", name, `--from=${FIRST}`, `--to=${last}`, "--policy=Allow", "--yes");
  const labelSelector = `${NAME_LABEL}=${name}`;
  const { items } = await until(
    "the runs have their Jobs",
    () => site.client.list(resources.jobs, { namespace: SPACE, labelSelector }),
    (found) => found.items.length === (last === FIRST ? 1 : 2),
  );
  return items.map(({ metadata }) => metadata.name);
}

/** These Jobs succeed at once, without a pod. */
async function repair(name: string): Promise<void> {
  const body = { spec: { jobTemplate: { spec: { completions: 0, parallelism: 0 } } } };
  await site.client.patch(lockedCronJobs, { namespace: SPACE, name }, { type: "merge", body });
}

describe.concurrent("lockedcron", () => {
  test.each(
    variants(
      [
        ["daily", "0 0 * * *"],
        ["every", "@every 24h"],
      ] as const,
      ([name]) => name === "daily",
    ),
  )("stop, then retry runs the time of %s once more with the new template", async (name, when) => {
    const [job] = await createActive(name, when);
    await repair(name);
    expect(await command("retry", name)).toMatchObject({
      code: 1,
      error: expect.stringContaining(`To end it first: lockedcron stop ${name}`),
    });
    const stopped = await command("stop", name);
    expect(stopped).toMatchObject({
      code: 0,
      out: expect.stringContaining(`stop requested for Job ${job}.`),
    });
    const offer = `If its work is still to do: lockedcron retry ${name} .*--run ${job}\n`;
    expect(stopped.out).toMatch(new RegExp(offer));
    const chosen = name === "daily" ? ["--run", String(job)] : [];
    expect(await command("retry", name, ...chosen, "--wait")).toMatchObject({
      code: 0,
      out: expect.stringContaining("has succeeded."),
    });
    expect(await command("retry", name)).toMatchObject({
      code: 1,
      error: expect.stringContaining(`To run it anyway: lockedcron backfill ${name}`),
    });
    const { out } = await command("history", name, "-o", "json");
    expect(JSON.parse(out)).toMatchObject([
      { scheduled: FIRST, outcome: "Stopped", reason: "StopRequested", job },
      { scheduled: FIRST, outcome: "Succeeded" },
    ]);
  });

  itInAll(
    "stop lets the person choose among several runs, and loses no other request",
    async () => {
      const [one = "", other = ""] = await createActive("two", "0 0 * * *", SECOND);
      expect((await command("stop", "two")).error).toContain("has 2 active runs");
      const old = await readSeen(site.client, { namespace: SPACE, name: "two" });
      expect((await command("stop", "two", "--run", one, "--wait")).out).toContain(
        `Job ${one} has ended.`,
      );
      const { body = { annotations: {} } } = stopRequested(old, { run: other }, Date.now());
      await expect(writeChange(site.client, old.object, body, "test")).rejects.toMatchObject({
        reason: "Conflict",
      });
      expect((await command("stop", "two", "--all", "--wait")).out).toContain(`for Job ${other}.`);
      expect(await command("stop", "two")).toMatchObject({
        code: 1,
        error: "lockedcron stop: two has no active run\n",
      });
    },
  );

  itInAll("status and logs do not take a placeholder for a run", async () => {
    const name = "held";
    const object = manifest(({ metadata, spec }) => {
      metadata.name = name;
      spec.suspend = true;
    });
    await site.client.create(lockedCronJobs, objectOf(lockedCronJobs, object, SPACE));
    const metadata = {
      name: "held-1",
      labels: { [NAME_LABEL]: name },
      annotations: { [PLACEHOLDER_ANNOTATION]: "Replaced" },
      // The operator deletes it.
      finalizers: ["example.com/keep"],
    };
    const job = { metadata, spec: { ...object.spec.jobTemplate.spec, suspend: true } };
    const type = resources.jobs as unknown as typeof lockedCronJobs;
    await site.client.create(type, objectOf(type, job, SPACE));
    expect((await command("status", name)).out).toContain("Runs:\n  none\n");
    expect((await command("logs", name)).error).toContain("has not run yet");
  });
});
