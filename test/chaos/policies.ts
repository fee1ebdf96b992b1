/** What the spec promises of ticks, with the real Job controller; and a replica that is asked to go. */
import { describe, expect, it } from "vitest";
import { itInAll } from "../harness/long.ts";
import { NAME_LABEL } from "../../src/api/names.ts";
import { ConditionType, EventReason, Reason } from "../../src/api/reasons.ts";
import { resources } from "../../src/kube/kinds.ts";
import { memberLeaseName } from "../../src/controller/membership/lease.ts";
import { until } from "../../tools/until.ts";
import { conditionOf, nameFor, NEVER_FINISHES, useCommonLab, useWorld } from "./world.ts";

const world = useWorld();
const common = useCommonLab();

/** What a kubelet says of pods that have done their work; the Job controller does the rest. */
async function succeed(job: string): Promise<void> {
  const { namespace } = common();
  const pods = await until(`a pod of ${job}`, async () => {
    const { items } = await world().client.list(resources.pods, {
      namespace,
      labelSelector: `batch.kubernetes.io/job-name=${job}`,
    });
    return items.length > 0 && items;
  });
  for (const { metadata } of pods) {
    await world().client.patch(
      resources.pods,
      { namespace, name: metadata.name },
      { type: "merge", body: { status: { phase: "Succeeded" } } },
      { subresource: "status" },
    );
  }
}

/**
 * Somebody edits the label of a Job by which it is watched; null takes it off. The other one stays: a Job without any label
 * gets those of its pods (defaulting of batch/v1).
 */
async function relabel(job: string, label: string | null): Promise<void> {
  await world().client.patch(
    resources.jobs,
    { namespace: common().namespace, name: job },
    { type: "merge", body: { metadata: { labels: { [NAME_LABEL]: label, kept: "yes" } } } },
  );
}

describe.concurrent("a LockedCronJob", () => {
  it.each([null, "another"])("goes on though the label of its Job becomes %s", async (label) => {
    const lab = common();
    const name = `label-${label ?? "off"}`;
    await lab.create(name, { job: {} });
    const [first] = await lab.seen.created(name, 1);
    await lab.seen.until("its launch is complete", () => first!.releasedAt !== undefined);
    await relabel(first!.name, label);
    if (label === null) {
      await lab.seen.until(
        "it is put back",
        () => lab.seen.events(EventReason.LabelRestored, name)[0],
      );
    }
    await succeed(first!.name);
    await lab.seen.created(name, 2);
    expect(await lab.violationsAtEnd(name)).toEqual([]);
  });

  it("with policy Forbid waits for the Job's end, then catches up the latest tick", async () => {
    const lab = common();
    await lab.create("forbid", { job: {} });
    const [first] = await lab.seen.created("forbid", 1);
    // Before the first one, if it was late.
    const missed = lab.seen.missed("forbid");
    await lab.seen.until("three ticks that wait", () =>
      lab.seen.events(EventReason.JobAlreadyActive, "forbid").some(({ count = 1 }) => count >= 3),
    );
    expect(lab.seen.jobs("forbid")).toHaveLength(1);
    await succeed(first!.name);
    const [, second] = await lab.seen.created("forbid", 2);
    const between = (second!.tick - first!.tick) / 1000 - 1;
    expect(between).toBeGreaterThanOrEqual(2);
    expect(lab.seen.missed("forbid") - missed).toBe(between);
    expect(lab.seen.decisions("forbid")).toContainEqual(
      expect.objectContaining({
        decision: "Missed",
        reason: Reason.Superseded,
        tick: second!.tick - 1_000,
      }),
    );
    expect(await lab.violationsAtEnd("forbid")).toEqual([]);
  });

  itInAll("records ticks that cannot start within startingDeadlineSeconds", async () => {
    const lab = common();
    const [long, short] = [600, 1].map((seconds) => ({ startingDeadlineSeconds: seconds }));
    await lab.create("deadline", { ...long, schedule: "@every 2s", job: NEVER_FINISHES });
    const [first] = await lab.seen.created("deadline", 1);
    const missed = lab.seen.missed("deadline");
    await lab.patch("deadline", short!);
    await lab.seen.until("two ticks are missed", () => lab.seen.missed("deadline") >= missed + 2);
    await lab.seen.until("an event says so", () =>
      lab.seen.events(EventReason.MissSchedule, "deadline").some(({ type }) => type === "Warning"),
    );
    expect(lab.seen.decisions("deadline")).toContainEqual(
      expect.objectContaining({ decision: "Missed", reason: Reason.TooLate }),
    );
    expect(lab.seen.jobs("deadline")).toHaveLength(1);
    await lab.patch("deadline", long!);
    await world().client.delete(resources.jobs, { namespace: lab.namespace, name: first!.name });
    await lab.seen.created("deadline", 2);
    expect(await lab.violationsAtEnd("deadline")).toEqual([]);
  });

  itInAll(
    "that is suspended launches nothing, and the latest tick when it is resumed",
    async () => {
      const lab = common();
      await lab.create("paused");
      await lab.seen.created("paused", 1);
      expect(await lab.violationsAtEnd("paused")).toEqual([]);
      await lab.seen.until(
        "the status says so",
        () =>
          conditionOf(lab.seen.owner("paused"), ConditionType.Ready)?.reason === Reason.Suspended,
      );
      const before = lab.seen.jobs("paused");
      const missed = lab.seen.missed("paused");
      // Another one with the same schedule shows that ticks go by.
      await lab.create("clock");
      await lab.seen.created("clock", 3);
      await lab.patch("paused", { suspend: false });
      const [last, resumed] = (await lab.seen.created("paused", before.length + 1)).slice(
        before.length - 1,
      );
      const between = (resumed!.tick - last!.tick) / 1000 - 1;
      expect(between).toBeGreaterThanOrEqual(2);
      expect(lab.seen.missed("paused") - missed).toBeGreaterThanOrEqual(between);
      expect(await lab.violationsAtEnd("paused", "clock")).toEqual([]);
    },
  );

  itInAll("counts ticks anew when its schedule is edited", async () => {
    const lab = common();
    await lab.create("edited");
    await lab.seen.created("edited", 1);
    await lab.patch("edited", { schedule: "@every 2s" });
    const { anchor } = await lab.seen.until("the edit is in the ledger", () => {
      const ledger = lab.seen.ledger("edited");
      return ledger?.schedule.includes("@every 2s") === true && ledger;
    });
    const next = await lab.seen.until("a tick of the new schedule", () =>
      lab.seen.jobs("edited").find(({ tick }) => tick > anchor),
    );
    expect((next.tick - Math.floor(anchor / 1000) * 1000) % 2000).toBe(0);
    expect(await lab.violationsAtEnd("edited")).toEqual([]);
  });

  it.each([
    ["successful", "Complete", { successfulJobsHistoryLimit: 1 }],
    ["failed", "Failed", { failedJobsHistoryLimit: 1, job: { activeDeadlineSeconds: 1 } }],
  ] as const)("keeps as many %s Jobs as it is told to", async (name, outcome, spec) => {
    const lab = common();
    await lab.create(name, spec);
    await lab.seen.created(name, 4);
    expect(await lab.violationsAtEnd(name)).toEqual([]);
    const isLeft = () => lab.seen.jobs(name).filter((job) => job.deletedAt === undefined);
    await lab.seen.until("one is left", () => isLeft().length === 1);
    await lab.seen.until("the run has ended", () => lab.seen.ledger(name)?.runs.length === 0);
    const [kept] = isLeft();
    expect(kept).toBe(lab.seen.jobs(name).at(-1));
    await lab.seen.until(`it says ${outcome}`, () =>
      kept?.object.status?.conditions?.some((c) => c.type === outcome && c.status === "True"),
    );
    await lab.seen.until("an event", () => lab.seen.events(EventReason.SuccessfulDelete, name)[0]);
    const failed = outcome === "Failed" ? lab.seen.jobs(name).length : 0;
    const statusOf = () => lab.seen.owner(name)?.status ?? {};
    await lab.seen.until("all are counted", () => statusOf().consecutiveFailures === failed);
    const { lastSuccessfulTime, lastFailureTime } = statusOf();
    expect(outcome === "Failed" ? lastFailureTime : lastSuccessfulTime).toBeDefined();
    expect(outcome === "Failed" ? lastSuccessfulTime : lastFailureTime).toBeUndefined();
  });
});

describe.concurrent("a replica that gets SIGTERM", () => {
  it("finishes the launch it is in, gives its Lease up and ends with 0; the other goes on", async () => {
    await using own = await world().lab();
    // Each finishes its own launches, never one of the other.
    const flags = ["--take-over-after-ms=600000"];
    const [leaving] = await Promise.all([
      own.replica("leaving", {
        faults: { steps: [{ after: "claimed", do: "hold" }] },
        flags: [...flags, "--shutdown-grace-seconds=600"],
      }),
      own.replica("staying", { flags }),
    ]);
    const names = ["one", "two", "three"].map((prefix) =>
      nameFor(own.namespace, prefix, ["leaving", "staying"]),
    );
    await Promise.all(names.map((name) => own.create(name)));
    const { key } = await leaving.line("is in a launch", ({ event }) => event === "Fault");
    leaving.signal("SIGTERM");
    await leaving.line("goes", ({ event }) => event === "Stopping");
    leaving.signal("SIGUSR2");
    expect(await leaving.exited).toMatchObject({ code: 0 });
    expect(leaving.lines).toContainEqual(expect.objectContaining({ event: "Launched", key }));
    expect(leaving.lines).toContainEqual(
      expect.objectContaining({ event: "Stopped", handedOver: 0 }),
    );
    const fieldSelector = `metadata.name=${memberLeaseName("leaving")}`;
    await until("its Lease is gone, or it says that it could not wait for that", async () => {
      const { items } = await world().client.list(resources.leases, {
        namespace: own.namespace,
        fieldSelector,
      });
      return (
        items.length === 0 ||
        JSON.stringify(leaving.lines).includes("could not delete its membership Lease")
      );
    });

    await Promise.all(names.map((name) => own.more(name, 1)));
    expect(await own.violationsAtEnd()).toEqual([]);
  });
});
