/** What the API server or its controllers will not take: said, waited for, and made good when it is mended. */
import { describe, expect, it } from "vitest";
import { jobName } from "../../src/api/names.ts";
import { ConditionType, EventReason, Reason } from "../../src/api/reasons.ts";
import type { Job } from "../../src/api/types.ts";
import { resources } from "../../src/kube/kinds.ts";
import { hasReason, resourceType, type KubeObject } from "../../src/kube/index.ts";
import { until } from "../../tools/until.ts";
import { conditionOf, manifest, NEVER, useCommonLab, useWorld, type Lab } from "./world.ts";
import { WAITING } from "../../tools/lab/minutes.ts";

const quotas = resourceType<KubeObject & { spec: object }>("v1", "ResourceQuota", "resourcequotas");

const world = useWorld();
const common = useCommonLab();

const eventOf = (name: string, reason: string) => () => common().seen.events(reason, name)[0];

async function condition(
  name: string,
  type: string,
  status: string,
  reason: string,
  { seen }: Pick<Lab, "seen"> = common(),
) {
  return seen.until(`${type} ${status}, ${reason}`, () => {
    const found = conditionOf(seen.owner(name), type);
    return found?.status === status && found.reason === reason && found;
  });
}

/** Makes it with a single tick, which is due once `before` has been awaited. @returns the tick */
async function dueOnce(
  lab: Lab,
  name: string,
  before: (tick: number) => Promise<void>,
): Promise<number> {
  await lab.create(name, { schedule: NEVER, onScheduleChange: "CatchUp" });
  const anchor = await lab.seen.until("a ledger", () => lab.seen.ledger(name)?.anchor);
  const tick = anchor + 1_000;
  await before(tick);
  const at = new Date(tick);
  const day = `${at.getUTCDate()} ${at.getUTCMonth() + 1} *`;
  const time = `${at.getUTCSeconds()} ${at.getUTCMinutes()} ${at.getUTCHours()}`;
  await lab.patch(name, { schedule: `${time} ${day}` });
  return tick;
}

/** A Job that is none of ours, under the name of this tick's. */
async function putForeignJob(name: string, tick: number): Promise<void> {
  const { namespace } = common();
  const { apiVersion, kind } = resources.jobs;
  const { spec } = manifest(namespace, name).spec.jobTemplate!;
  await world().client.create(resources.jobs, {
    apiVersion,
    kind,
    metadata: { name: jobName(name, tick, true), namespace },
    spec: { ...spec, suspend: true },
  } as unknown as Job);
}

describe.concurrent("a foreign Job has the name of a tick's", () => {
  it("the tick waits, says so, and runs when the name is free", async () => {
    const lab = common();
    const tick = await dueOnce(lab, "foreign", (at) => putForeignJob("foreign", at));
    const name = jobName("foreign", tick, true);
    const { type } = await lab.seen.until("an event", eventOf("foreign", EventReason.ForeignJob));
    expect(type).toBe("Warning");
    const { message } = await condition(
      "foreign",
      ConditionType.Degraded,
      "True",
      Reason.ForeignJob,
    );
    expect(message).toContain(name);
    await world().client.delete(resources.jobs, { namespace: lab.namespace, name });
    const [job] = await lab.seen.created("foreign", 1);
    expect(job).toMatchObject({ name, tick });
    await condition("foreign", ConditionType.Ready, "True", Reason.Scheduled);
    expect(await lab.violationsAtEnd("foreign")).toEqual([]);
  });

  it("the next tick takes over, and the one that could not run is recorded", async () => {
    const lab = common();
    const tick = await dueOnce(lab, "superseded", (at) => putForeignJob("superseded", at));
    await lab.seen.until("an event", eventOf("superseded", EventReason.ForeignJob));
    await lab.patch("superseded", { schedule: "@every 1s" });
    const [job] = await lab.seen.created("superseded", 1);
    expect(job?.tick).toBeGreaterThan(tick);
    expect(lab.seen.decisions("superseded")).toContainEqual(
      expect.objectContaining({ tick, decision: "Missed", reason: Reason.CreateRefused }),
    );
    await lab.seen.until("an event", eventOf("superseded", EventReason.MissSchedule));
    expect(await lab.violationsAtEnd("superseded")).toEqual([]);
  });
});

describe.concurrent("a quota is used up", () => {
  it("the tick waits, says so, and runs when there is room", async () => {
    await using lab = await world().lab();
    const { namespace } = lab;
    await lab.replica("b");
    await world().client.create(quotas, noJobs(namespace));
    await dueOnce(lab, "quota", () => untilNoJobIsTaken(namespace));
    const event = await lab.seen.until(
      "an event",
      () => lab.seen.events(EventReason.FailedCreate)[0],
    );
    expect(event.message).toMatch(/^Error creating job: .*quota/);
    await condition("quota", ConditionType.Degraded, "True", Reason.CreateRefused, lab);
    expect(lab.seen.jobs("quota")).toEqual([]);
    await world().client.delete(quotas, { namespace, name: "none" });
    const [job] = await lab.seen.created("quota", 1);
    expect(job!.attempt).toBeGreaterThan(1);
    expect(await lab.violationsAtEnd()).toEqual([]);
  });
});

describe.concurrent("a quota is used up while every run is to start", () => {
  it("each run waits, and starts when there is room", async () => {
    await using lab = await world().lab();
    const { namespace, seen } = lab;
    await lab.replica("b");
    await world().client.create(quotas, noJobs(namespace));
    await untilNoJobIsTaken(namespace);
    await lab.create("queue", { schedule: "@every 1s", concurrencyPolicy: "Queue" });
    // Two scheduled times have passed since.
    const first = await seen.until("a refused run", () => {
      const run = seen.ledger("queue")?.runs.find(({ refusal }) => (refusal?.count ?? 0) > 2);
      return run?.tick;
    });
    await world().client.delete(quotas, { namespace, name: "none" });
    const jobs = await seen.created("queue", 3);
    expect(jobs.map(({ tick }) => tick)).toEqual([first, first + 1_000, first + 2_000]);
    expect(await lab.violationsAtEnd()).toEqual([]);
  });
});

const noJobs = (namespace: string) => ({
  apiVersion: quotas.apiVersion,
  kind: quotas.kind,
  metadata: { namespace, name: "none" },
  spec: { hard: { "count/jobs.batch": "0" } },
});

/** The API server learns of quotas by a watch. */
async function untilNoJobIsTaken(namespace: string): Promise<void> {
  const { apiVersion, kind } = resources.jobs;
  const { spec } = manifest(namespace, "probe").spec.jobTemplate!;
  const job = { apiVersion, kind, metadata: { name: "probe", namespace }, spec } as unknown as Job;
  await until("the quota is in force", async () => {
    try {
      await world().client.create(resources.jobs, job);
    } catch (error) {
      if (hasReason(error, "Forbidden")) return true;
      throw error;
    }
    await world().client.delete(resources.jobs, { namespace, name: "probe" });
    return false;
  });
}

describe.concurrent("a schedule that the CRD cannot judge", () => {
  it("a duration out of range: condition, event, no crash; and it runs when it is corrected", async () => {
    const lab = common();
    await lab.create("range", { schedule: "@every 3000000h" });
    await condition("range", ConditionType.ScheduleValid, "False", Reason.UnparseableSchedule);
    await lab.seen.until("an event", eventOf("range", EventReason.UnparseableSchedule));
    await lab.patch("range", { schedule: "@every 1s" });
    await lab.seen.created("range", 1);
    await condition("range", ConditionType.Ready, "True", Reason.Scheduled);
    expect(await lab.violationsAtEnd("range")).toEqual([]);
  });
});

describe.concurrent("a template that the API server will not take", () => {
  it("is named before its first tick, and all is well when it is mended", async () => {
    const lab = common();
    await lab.create("typo", {
      schedule: WAITING,
      job: {
        completionMode: "Indexed",
        completions: 1,
        backoffLimitPerIndex: 1,
        maxFailedIndexes: 9,
      },
    });
    const { message } = await condition(
      "typo",
      ConditionType.TemplateAccepted,
      "False",
      Reason.TemplateRejected,
    );
    expect(message).toMatch(/maxFailedIndexes.*must be less than or equal to/);
    await condition("typo", ConditionType.Ready, "False", Reason.TemplateRejected);
    await condition("typo", ConditionType.Stalled, "True", Reason.TemplateRejected);
    const event = await lab.seen.until("an event", eventOf("typo", EventReason.TemplateRejected));
    expect(event.type).toBe("Warning");
    expect(event.message).toContain(message);
    await lab.patch("typo", { jobTemplate: { spec: { maxFailedIndexes: 1 } } });
    await condition("typo", ConditionType.TemplateAccepted, "True", Reason.TemplateTaken);
    await condition("typo", ConditionType.Ready, "True", Reason.Scheduled);
    expect(conditionOf(lab.seen.owner("typo"), ConditionType.Stalled)).toBeUndefined();
    expect(lab.seen.jobs("typo")).toEqual([]);
  });
});
