/** A webhook for Jobs is down, or makes each update of a Job invalid. */
import { describe, expect, it } from "vitest";
import { EventReason, Reason } from "../../../src/api/reasons.ts";
import { addsToleration, downForJobs } from "../../../tools/lab/webhook.ts";
import { hasLaunchFinalizer, type SpecChange } from "../world.ts";
import { deleteJob, EVERY_2S, jobsOf, LASTS, missOf, podsOf, readyOf, site, soon } from "./site.ts";

/** Its first run has failed at the webhook, which is still down. */
async function refused(name: string, spec: SpecChange) {
  const { lab, webhook } = site();
  const mend = webhook.impose(name, downForJobs);
  await lab.create(name, { schedule: EVERY_2S, ...spec });
  const runs = () => lab.seen.history(name).flatMap(({ ledger }) => ledger.runs);
  const run = await soon("a run counts as refused", () => runs().find(({ refusal }) => refusal));
  expect(run.refusal?.message).toContain("failed calling webhook");
  return { lab, mend, tick: run.tick };
}

describe.concurrent("a webhook for Jobs is down for a while", () => {
  it("Replace goes on afterwards", async () => {
    const name = "down-replace";
    const { lab, mend } = await refused(name, { concurrencyPolicy: "Replace", job: LASTS });
    mend();
    await jobsOf(lab, name, 3);
    expect(await lab.violationsAtEnd(name)).toEqual([]);
  });

  it("the status says so, and Queue starts each time afterwards", async () => {
    const name = "down-queue";
    const { lab, mend, tick } = await refused(name, { concurrencyPolicy: "Queue" });
    const { message } = await readyOf(lab, name, "False", Reason.CreateRefused);
    expect(message).toContain("policy.example.com");
    mend();
    const jobs = await jobsOf(lab, name, 3);
    expect(jobs.slice(0, 3).map((job) => job.tick - tick)).toEqual([0, 2_000, 4_000]);
    await readyOf(lab, name, "True");
    expect(await lab.violationsAtEnd(name)).toEqual([]);
  });

  it("a run whose deadline ends meanwhile is missed, and a later one starts", async () => {
    const name = "down-deadline";
    const spec = { concurrencyPolicy: "Queue", startingDeadlineSeconds: 3 } as const;
    const { lab, mend, tick } = await refused(name, spec);
    expect(await missOf(lab, name, tick)).toMatchObject({ reason: Reason.TooLate });
    mend();
    await jobsOf(lab, name, 1);
    expect(await lab.violationsAtEnd(name)).toEqual([]);
    expect(lab.seen.jobs(name).map((job) => job.tick)).not.toContain(tick);
  });
});

describe.concurrent("a webhook makes each update of a Job fail, so the finalizer stays", () => {
  /**
   * @param before what the first Job needs to end
   * @returns the violations
   */
  async function goesOn(name: string, spec: SpecChange, before?: (job: string) => Promise<void>) {
    const { lab, webhook } = site();
    const mend = webhook.impose(name, addsToleration);
    await lab.create(name, { schedule: EVERY_2S, ...spec });
    const [first] = await jobsOf(lab, name, 1);
    await before?.(first!.name);
    await jobsOf(lab, name, before === undefined ? 3 : 2);
    expect(hasLaunchFinalizer(await lab.job(first!.name))).toBe(true);
    expect(await podsOf(lab, first!.name)).toEqual([]);
    await soon("a warning", () => lab.seen.events(EventReason.FinalizerStuck, name)[0]);
    mend();
    // This also waits until each finalizer is gone.
    return lab.violationsAtEnd(name);
  }

  it("Forbid goes on, and a warning names the refusal", async () => {
    expect(await goesOn("stuck-forbid", {})).toEqual([]);
    const [warning] = site().lab.seen.events(EventReason.FinalizerStuck, "stuck-forbid");
    expect(warning?.type).toBe("Warning");
    // The API server says this last, after it has quoted the whole pod template.
    expect(warning?.message).toMatch(/spec\.template.*field is immutable/);
  });

  it("Replace goes on", async () => {
    expect(await goesOn("stuck-replace", { concurrencyPolicy: "Replace", job: LASTS })).toEqual([]);
  });

  it("Forbid goes on after kubectl delete job", async () => {
    const remove = async (job: string): Promise<void> => {
      await soon("it has a pod", async () => (await podsOf(site().lab, job)).length > 0);
      await deleteJob(site().lab, job);
    };
    expect(await goesOn("stuck-deleted", { job: LASTS }, remove)).toEqual([]);
  });
});
