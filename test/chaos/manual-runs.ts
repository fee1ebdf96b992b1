/** Runs that people ask for, with the real Job controller. */
import { describe, expect, it } from "vitest";
import { itInAll, describeInAll } from "../harness/long.ts";
import {
  BACKFILL_ANNOTATION,
  INSTANTIATE_ANNOTATION,
  SCHEDULED_TIMESTAMP_ANNOTATION,
  TRIGGER_ANNOTATION,
} from "../../src/api/names.ts";
import type { PodTemplate } from "../../src/api/types.ts";
import { ConditionType, EventReason, Reason } from "../../src/api/reasons.ts";
import { resources } from "../../src/kube/kinds.ts";
import { call } from "../../tools/lab/call.ts";
import {
  conditionOf,
  FINISHES_AT_ONCE,
  NEVER,
  NEVER_FINISHES,
  useCommonLab,
  useWorld,
} from "./world.ts";

const world = useWorld();
const common = useCommonLab();

async function annotate(name: string, annotations: Record<string, string>): Promise<void> {
  await world().client.patch(
    resources.lockedCronJobs,
    { namespace: common().namespace, name },
    { type: "merge", body: { metadata: { annotations } } },
  );
}

const command = (...argv: string[]) =>
  call(
    [
      ...argv,
      `--namespace=${common().namespace}`,
      `--kubeconfig=${world().cluster.kubeconfigPath}`,
    ],
    [],
    Date.now,
  );

describe.concurrent("a trigger", () => {
  it("starts one run for each id, also while it is suspended, and moves no tick", async () => {
    const lab = common();
    await lab.create("asked", { schedule: NEVER, suspend: true });
    await annotate("asked", { [TRIGGER_ANNOTATION]: "one" });
    const [first] = await lab.seen.created("asked", 1);
    expect(first!.object.metadata.annotations).toMatchObject({
      [INSTANTIATE_ANNOTATION]: "manual",
    });
    expect(first!.object.metadata.annotations).not.toHaveProperty([SCHEDULED_TIMESTAMP_ANNOTATION]);
    await lab.seen.until("told", () => lab.seen.owner("asked")?.status?.lastTrigger === "one");
    // Written again it is the same request; an edit makes the replicas look.
    await lab.patch("asked", { successfulJobsHistoryLimit: 9 });
    await annotate("asked", { [TRIGGER_ANNOTATION]: "two" });
    const jobs = await lab.seen.created("asked", 2);
    expect(jobs.map((job) => job.manual)).toEqual(["trigger/one", "trigger/two"]);
    expect(lab.seen.owner("asked")?.status).not.toHaveProperty("lastScheduleTime");
    expect(lab.seen.ledger("asked")).toMatchObject({ lastTick: 0, missed: 0 });
    expect(await lab.violationsAtEnd("asked")).toEqual([]);
    expect(lab.seen.jobs("asked")).toHaveLength(2);
  });

  itInAll("waits for the run that is active, or overrides the policy", async () => {
    const lab = common();
    await lab.create("busy", { schedule: NEVER, job: NEVER_FINISHES });
    await annotate("busy", { [TRIGGER_ANNOTATION]: "one" });
    const [first] = await lab.seen.created("busy", 1);
    await annotate("busy", {
      [TRIGGER_ANNOTATION]: JSON.stringify({ id: "two", policy: "Override" }),
    });
    await lab.seen.created("busy", 2);
    await annotate("busy", { [TRIGGER_ANNOTATION]: "three" });
    await lab.seen.settled("busy");
    const both = lab.seen.jobs("busy");
    expect(both).toHaveLength(2);
    for (const { name } of both) {
      await world().client.delete(resources.jobs, { namespace: lab.namespace, name });
    }
    const [, , third] = await lab.seen.created("busy", 3);
    expect(third!.manual).toBe("trigger/three");
    expect(third!.token).toBeGreaterThan(first!.token);
  });

  it("changes what spec.manualRuns allows, and is refused before it is written when it does not", async () => {
    const lab = common();
    await lab.create("changed", { schedule: NEVER, manualRuns: { env: ["MONTH"], args: true } });
    const trigger = (...flags: string[]) => command("trigger", "changed", ...flags);
    expect(await trigger("--env=MONTH=2026-01", "--env=DAY=1")).toMatchObject({
      code: 1,
      error: expect.stringContaining(
        "changed: variable DAY is not allowed. Add it to spec.manualRuns.env",
      ),
    });
    const asked = await trigger("--id=one", "--env=MONTH=a=b", "--args=-v", "--args=all");
    expect(asked).toMatchObject({ code: 0, error: "" });
    const [run] = await lab.seen.created("changed", 1);
    expect(run!.manual).toBe("trigger/one");
    const { template } = run!.object.spec as { template: PodTemplate };
    const [container] = template.spec.containers;
    expect(container).toMatchObject({ args: ["-v", "all"] });
    expect(container?.env).toContainEqual({ name: "MONTH", value: "a=b" });
    await lab.seen.until("told", () => lab.seen.owner("changed")?.status?.lastTrigger === "one");
    expect(await lab.violationsAtEnd("changed")).toEqual([]);
  });

  it("that cannot be read is named", async () => {
    const lab = common();
    await lab.create("garbled", { schedule: NEVER });
    await annotate("garbled", { [BACKFILL_ANNOTATION]: "yesterday" });
    const event = await lab.seen.until(
      "an event",
      () => lab.seen.events(EventReason.InvalidAnnotation, "garbled")[0],
    );
    expect(event.message).toContain('"yesterday": write {"id"');
  });
});

describeInAll("pauseAfterFailures", () => {
  it("stops the schedule, until a person resumes it or a manual run succeeds", async () => {
    const lab = common();
    await lab.create("failing", { pauseAfterFailures: 2, job: { activeDeadlineSeconds: 1 } });
    const isPaused = (runs: number) =>
      lab.seen.until(`paused after ${runs} runs`, () => {
        const { consecutiveFailures, suspended } = lab.seen.ledger("failing") ?? {};
        return (
          lab.seen.jobs("failing").length === runs &&
          consecutiveFailures === 2 &&
          suspended === true
        );
      });
    await isPaused(2);
    const condition = await lab.seen.until("the status says so", () => {
      const suspended = conditionOf(lab.seen.owner("failing"), ConditionType.Suspended);
      return suspended?.status === "True" && suspended;
    });
    expect(condition.reason).toBe(Reason.PausedAfterFailures);
    expect((await command("list")).out).toMatch(/^failing .* paused +PausedAfterFailures$/m);
    const note = "--note=upgrade";
    expect((await command("suspend", "failing", note)).code).toBe(0);
    expect((await command("resume", "failing", note)).out).toMatch(
      /that pause has ended, but it is still paused, because the last 2 runs failed\. .* lockedcron resume failing -n \S+ --kubeconfig \S+\n$/,
    );
    expect((await command("resume", "failing")).out).toContain("failing: resumed");
    await isPaused(4);
    const spec = { activeDeadlineSeconds: null, ...FINISHES_AT_ONCE };
    await lab.patch("failing", { jobTemplate: { spec } });
    await annotate("failing", { [TRIGGER_ANNOTATION]: "fixed" });
    const jobs = await lab.seen.created("failing", 7);
    expect(jobs[4]?.manual).toBe("trigger/fixed");
    const events = await lab.seen.until("an event for each pause", () => {
      const own = lab.seen.events(EventReason.PausedAfterFailures, "failing");
      return own.reduce((sum, { count = 1 }) => sum + count, 0) >= 2 && own;
    });
    expect(events[0]?.type).toBe("Warning");
    expect(await lab.violationsAtEnd("failing")).toEqual([]);
  });
});

describeInAll("a backfill", () => {
  it("runs each tick of its range again, once, in order, one after the other", async () => {
    const lab = common();
    await lab.create("again", { schedule: "0 * * * *" });
    const hours = [9, 10, 11, 12].map((hour) => Date.UTC(2026, 0, 1, hour));
    await annotate("again", {
      [BACKFILL_ANNOTATION]: JSON.stringify({
        id: "january",
        from: "2026-01-01T09:00:00Z",
        to: "2026-01-01T12:59:00Z",
      }),
    });
    await lab.seen.created("again", 4);
    await lab.seen.until(
      "the status says so",
      () => lab.seen.owner("again")?.status?.backfill?.cursor === "2026-01-01T12:00:00Z",
    );
    expect(await lab.violationsAtEnd("again")).toEqual([]);
    const jobs = lab.seen.jobs("again").filter((job) => job.manual === "backfill/january");
    expect(jobs.map((job) => job.tick)).toEqual(hours);
    expect(jobs.map((job) => job.object.metadata.annotations)).toEqual(
      jobs.map((job) =>
        expect.objectContaining({
          [SCHEDULED_TIMESTAMP_ANNOTATION]: new Date(job.tick).toISOString().replace(".000", ""),
        }),
      ),
    );
  });
});
