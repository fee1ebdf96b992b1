/** A job that needs each time goes from release 0.3.0 to a later one, and then to this version. Its proof must agree with its Jobs. */
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import type { Job, JobTemplate } from "../../src/api/types.ts";
import { rfc3339 } from "../../src/base/text.ts";
import { resources } from "../../src/kube/kinds.ts";
import { ROOT } from "../../tools/ci/command.ts";
import { run } from "../../tools/cluster/run.ts";
import { until } from "../../tools/until.ts";
import { LAST_RELEASE, OLDER_FORMAT, sourceOf } from "../lock/stored/source.ts";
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

function billingIn({ client, namespace, jobsOf, kubeconfig }: Site) {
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
  async function skipNext(root: string): Promise<void> {
    const time = periodOf(await active()).to + STEP_MS;
    const line = [
      "skip",
      "bill",
      "--run",
      rfc3339(time),
      "--kubeconfig",
      kubeconfig,
      "-n",
      namespace,
    ];
    await run(process.execPath, [join(root, "src/cli/main.ts"), ...line]);
    skipped.push(time);
  }
  /**
   * The failed run has a skipped period too. An active run and a waiting skip are left to the next phase.
   * @param root of the release that starts the runs, for its command line
   */
  async function phase(root: string, successes: number): Promise<void> {
    await end("Done");
    await skipNext(root);
    await end("Done");
    await end("Failed");
    for (let i = 0; i < successes; i++) await end("Done");
    await skipNext(root);
  }
  return { runs, skipped, end, phase };
}

it.each([
  { from: "0.5.0", commit: LAST_RELEASE },
  { from: "0.4.0", commit: OLDER_FORMAT },
])(
  "two upgrades by way of $from, with failures and skips before, during and after them, end in a true proof",
  async ({ commit }) => {
    using older = sourceOf("f7d0af7b");
    using released = sourceOf(commit);
    const programIn = (root: string) => ({ program: join(root, "src/main.ts") });
    const site = await openSite(`proof-${commit}`);
    onTestFinished(() => site.close());
    const { runs, skipped, end, phase } = billingIn(site);
    await site.create(locked("bill", SPEC));

    // A ledger has ten lines, so the rest of each phase is only in the History.
    const oldest = await site.replica("oldest", programIn(older.dir));
    await phase(older.dir, 8);
    await oldest.stop();
    const old = await site.replica("old", programIn(released.dir));
    await phase(released.dir, 11);
    await site.replica("new");
    await phase(released.dir, 1);
    await old.stop();
    await phase(ROOT, 1);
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

    const allDone = runs.map((one) => ({ ...one, state: "Done" }));
    const done = () => runs.filter(({ state, to }) => state === "Done" && to <= last.to);
    expect(await site.command("retry", "bill", "--all")).toMatchObject({ code: 0 });
    while (done().length < allDone.length) await end("Done");
    expect(done().toSorted((a, b) => a.to - b.to)).toEqual(allDone);
    expect(await proof()).toEqual({ code: 0, rows: allDone });
  },
);
