/** A job that needs each time goes from release 0.3.0 to this version, back, and forward again. Its proof must agree with its Jobs. */
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import type { Job, JobTemplate } from "../../src/api/types.ts";
import { rfc3339 } from "../../src/base/text.ts";
import { resources } from "../../src/kube/kinds.ts";
import { until } from "../../tools/until.ts";
import { sourceOf } from "../lock/stored/source.ts";
import { locked, openSite, templateOf, type Site } from "../takeover/site.ts";

const STEP_MS = 1_000;
const SPEC = {
  schedule: "@every 1s",
  concurrencyPolicy: "Queue",
  catchUp: { policy: "All", limit: 1_000 },
  // The Job controller leaves these Jobs alone, so the test decides when and how each one ends.
  jobTemplate: templateOf("app:1", { managedBy: "example.com/test" }),
};

interface Period {
  from: number;
  to: number;
}

function periodOf({ spec }: Job): Period {
  const { env } = (spec as JobTemplate["spec"]).template.spec.containers[0]!;
  const time = (name: string) => Date.parse(env!.find((one) => one.name === name)!.value!);
  return { from: time("LOCKEDCRON_PREVIOUS_TIME"), to: time("LOCKEDCRON_SCHEDULED_TIME") };
}

function endedStatus(state: "Done" | "Failed"): object {
  const now = rfc3339(Date.now());
  const types = state === "Done" ? ["SuccessCriteriaMet", "Complete"] : ["FailureTarget", "Failed"];
  return {
    startTime: now,
    ...(state === "Done" && { completionTime: now }),
    conditions: types.map((type) => ({ type, status: "True", lastTransitionTime: now })),
  };
}

function billingIn({ client, namespace, jobsOf, command }: Site) {
  const runs: (Period & { state: string })[] = [];
  const skipped: number[] = [];
  async function active(): Promise<Job> {
    const { name } = await until("the next Job", () => jobsOf("bill")[runs.length]);
    return client.get(resources.jobs, { namespace, name });
  }
  /** Without a failed pod, 0.3.0 would put the time in doubt. */
  async function addFailedPod({ metadata: { name, uid }, spec }: Job): Promise<void> {
    const { template } = spec as JobTemplate["spec"];
    const ownerReferences = [{ apiVersion: "batch/v1", kind: "Job", name, uid, controller: true }];
    const metadata = { ...template.metadata, namespace, name, ownerReferences };
    await client.create(resources.pods, { ...template, metadata } as never);
    const state = { terminated: { exitCode: 1, reason: "Error" } };
    const body = { status: { phase: "Failed", containerStatuses: [{ name: "main", state }] } };
    await client.patch(
      resources.pods,
      metadata,
      { type: "merge", body },
      { subresource: "status" },
    );
  }
  async function end(state: "Done" | "Failed"): Promise<void> {
    const job = await active();
    if (state === "Failed") await addFailedPod(job);
    const patch = { type: "merge", body: { status: endedStatus(state) } } as const;
    await client.patch(resources.jobs, job.metadata, patch, { subresource: "status" });
    runs.push({ ...periodOf(job), state });
    // With Queue, the next Job shows that this result is recorded.
    await active();
  }
  async function skipNext(): Promise<void> {
    const time = periodOf(await active()).to + STEP_MS;
    expect(await command("skip", "bill", "--run", rfc3339(time))).toMatchObject({ code: 0 });
    skipped.push(time);
  }
  /** The failed run has a skipped period too. An active run and a waiting skip are left to the next phase. */
  async function phase(successes: number): Promise<void> {
    await end("Done");
    await skipNext();
    await end("Done");
    await end("Failed");
    for (let i = 0; i < successes; i++) await end("Done");
    await skipNext();
  }
  return { runs, skipped, end, phase };
}

it("an upgrade, a rollback and a rollout, each with a failure and skips, end in a true proof", async () => {
  using source = sourceOf("f7d0af7b");
  const released = { program: join(source.dir, "src/main.ts") };
  const site = await openSite("upgrade-proof");
  onTestFinished(() => site.close());
  const { runs, skipped, end, phase } = billingIn(site);
  await site.create(locked("bill", SPEC));

  // A ledger has ten lines, so the rest of each phase of 0.3.0 is only in the History.
  for (const [name, release, successes] of [
    ["old", released, 8],
    ["upgraded", {}, 1],
    ["rolled-back", released, 11],
  ] as const) {
    const replica = await site.replica(name, release);
    await phase(successes);
    await replica.stop();
  }
  // The name decides the rank, so each release goes first once.
  for (const [oldName, newName] of [
    ["a", "b"],
    ["b", "a"],
  ] as const) {
    const both = await Promise.all([site.replica(oldName, released), site.replica(newName)]);
    await phase(1);
    await Promise.all(both.map((replica) => replica.stop()));
  }
  await site.replica("upgraded-again");
  await phase(0);
  await end("Done");
  await end("Done");

  const [first, last] = [runs[0]!, runs.at(-1)!];
  expect(runs.slice(1).map(({ from }) => from)).toEqual(runs.slice(0, -1).map(({ to }) => to));
  expect(runs.filter(({ from, to }) => to - from !== STEP_MS)).toMatchObject(
    skipped.map((time) => ({ from: time - STEP_MS, to: time + STEP_MS })),
  );

  const span = ["--from", rfc3339(first.to), "--to", rfc3339(last.to)];
  async function proof() {
    const flags = ["--periods", "--check", "--output=json", ...span];
    const { code, out } = await site.command("history", "bill", ...flags);
    const rows = (JSON.parse(out) as Record<string, string>[]).map((row) => ({
      from: Date.parse(row.periodStart!),
      to: Date.parse(row.scheduled!),
      state: row.state,
    }));
    return { code, rows: rows.filter(({ to }) => !skipped.includes(to)) };
  }
  expect(await proof()).toEqual({ code: 1, rows: runs });

  const allDone = runs.map((run) => ({ ...run, state: "Done" }));
  const done = () => runs.filter(({ state, to }) => state === "Done" && to <= last.to);
  expect(await site.command("retry", "bill", "--all")).toMatchObject({ code: 0 });
  while (done().length < allDone.length) await end("Done");
  expect(done().toSorted((a, b) => a.to - b.to)).toEqual(allDone);
  expect(await proof()).toEqual({ code: 0, rows: allDone });
});
