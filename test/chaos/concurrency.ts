/** concurrencyPolicy Replace, Skip and Queue, catchUp and onResume, with the real Job controller. */
import { describe, expect, it } from "vitest";
import { describeInAll, itInAll } from "../harness/long.ts";
import { EventReason, Reason } from "../../src/api/reasons.ts";
import { resources } from "../../src/kube/kinds.ts";
import { NEVER_FINISHES, useCommonLab, useWorld } from "./world.ts";

const world = useWorld();
const common = useCommonLab();

const remove = (job: string) =>
  world().client.delete(resources.jobs, { namespace: common().namespace, name: job });

describe.concurrent("concurrencyPolicy", () => {
  it("Replace ends the run that is active, and launches the tick when its pods are gone", async () => {
    const lab = common();
    await lab.create("replace", { concurrencyPolicy: "Replace", job: {} });
    const [first, second] = await lab.seen.created("replace", 3);
    expect(first?.deletedAt).toBeLessThan(second!.createdAt);
    await lab.seen.until(
      "an event",
      () => lab.seen.events(EventReason.SuccessfulDelete, "replace")[0],
    );
    expect(lab.seen.decisions("replace")).toContainEqual(
      expect.objectContaining({ decision: "Finished", reason: Reason.Replaced, tick: first!.tick }),
    );
    expect(lab.seen.events(EventReason.MissingJob, "replace")).toEqual([]);
    expect(await lab.violationsAtEnd("replace")).toEqual([]);
  });

  itInAll(
    "Skip drops the ticks that come due while a run is active, at once and for good",
    async () => {
      const lab = common();
      await lab.create("skip", { concurrencyPolicy: "Skip", job: NEVER_FINISHES });
      const [first] = await lab.seen.created("skip", 1);
      const missed = lab.seen.missed("skip");
      await lab.seen.until("three are skipped", () => lab.seen.missed("skip") >= missed + 3);
      await lab.seen.until(
        "an event",
        () => lab.seen.events(EventReason.JobAlreadyActive, "skip")[0],
      );
      const { lastTick = 0 } = lab.seen.ledger("skip") ?? {};
      await remove(first!.name);
      const [, second] = await lab.seen.created("skip", 2);
      expect(second!.tick).toBeGreaterThan(lastTick);
      expect(await lab.violationsAtEnd("skip")).toEqual([]);
    },
  );

  itInAll("Queue launches every tick that has waited, in order", async () => {
    const lab = common();
    await lab.create("queue", {
      concurrencyPolicy: "Queue",
      queueLimit: 1_000,
      job: NEVER_FINISHES,
    });
    const [first] = await lab.seen.created("queue", 1);
    await lab.seen.until("three ticks wait", () =>
      lab.seen.events(EventReason.JobAlreadyActive, "queue").some(({ count = 1 }) => count >= 3),
    );
    for (const count of [1, 2, 3, 4]) {
      const jobs = await lab.seen.created("queue", count);
      await remove(jobs.at(-1)!.name);
    }
    const jobs = await lab.seen.created("queue", 5);
    expect(jobs.map(({ tick }) => tick)).toEqual(jobs.map((_, i) => first!.tick + i * 1000));
    expect(await lab.violationsAtEnd("queue")).toEqual([]);
    expect(lab.seen.missed("queue")).toBe(0);
  });

  itInAll("Queue gives up the oldest ticks beyond queueLimit", async () => {
    const lab = common();
    await lab.create("full", { concurrencyPolicy: "Queue", queueLimit: 2, job: NEVER_FINISHES });
    await lab.seen.created("full", 1);
    await lab.seen.until("two are given up", () => lab.seen.missed("full") >= 2);
    expect(lab.seen.decisions("full")).toContainEqual(
      expect.objectContaining({ decision: "Missed", reason: Reason.QueueFull }),
    );
    expect(await lab.violationsAtEnd("full")).toEqual([]);
  });
});

describeInAll("after a suspension", () => {
  it("with onResume FromNow none of its ticks runs, and all are recorded", async () => {
    const lab = common();
    await lab.create("from-now", { onResume: "FromNow" });
    await lab.seen.created("from-now", 1);
    expect(await lab.violationsAtEnd("from-now")).toEqual([]);
    const before = lab.seen.jobs("from-now").length;
    // Another one with the same schedule shows that ticks go by.
    await lab.create("passing");
    await lab.seen.created("passing", 4);
    await lab.patch("from-now", { suspend: false });
    const resumed = (await lab.seen.created("from-now", before + 1))[before];
    const { anchor } = lab.seen.ledger("from-now")!;
    expect(resumed!.tick).toBeGreaterThan(anchor);
    // The anchor of `@every` is its last time in the suspension, so that it keeps its rhythm.
    expect(anchor).toBeGreaterThanOrEqual(lab.seen.jobs("passing")[3]!.tick);
    expect(lab.seen.decisions("from-now")).toContainEqual(
      expect.objectContaining({ decision: "Missed", reason: Reason.Suspended }),
    );
    expect(await lab.violationsAtEnd("from-now", "passing")).toEqual([]);
  });

  it("with catchUp All every one of its ticks runs, in order", async () => {
    const lab = common();
    await lab.create("all", { catchUp: { policy: "All", limit: 1_000 } });
    await lab.seen.created("all", 1);
    expect(await lab.violationsAtEnd("all")).toEqual([]);
    const before = lab.seen.jobs("all").length;
    await lab.create("passing-too");
    await lab.seen.created("passing-too", 4);
    await lab.patch("all", { suspend: false });
    const jobs = await lab.seen.created("all", before + 4);
    expect(jobs.map(({ tick }) => tick)).toEqual(jobs.map((_, i) => jobs[0]!.tick + i * 1000));
    expect(await lab.violationsAtEnd("all", "passing-too")).toEqual([]);
    expect(lab.seen.missed("all")).toBe(0);
  });
});
