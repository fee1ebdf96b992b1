/** A deploy deletes a reference and creates it again, while times wait that its hold has written into the CronJob. */
import { expect, it } from "vitest";
import type { CronJob } from "../../../src/api/cron-job.ts";
import { resources } from "../../../src/kube/kinds.ts";
import { at, openOf, statesOf } from "./open-times.ts";
import { jobTemplate, withJobs, type World } from "./world.ts";

const REFERENCE = { jobTemplate: undefined, cronJobRef: { name: "bill" } };

/** 12:01 has run. 12:02 and 12:03 wait behind a suspension, and then the reference is deleted. */
function withDeleted(play: (w: World) => Promise<unknown>) {
  return withJobs({}, async (w) => {
    const spec = { schedule: "1-3,9 12 * * *", jobTemplate };
    w.api.create(resources.cronJobs, { metadata: w.keyOf("bill"), spec } as never);
    w.create("bill", REFERENCE);
    await w.until("12:01:30");
    w.edit("bill", { suspend: true });
    await w.until("12:03:30");
    w.api.delete("lockedcronjobs", w.keyOf("bill"));
    await w.wait(15);
    const { metadata, status } = w.api.find("cronjobs", w.keyOf("bill")) as CronJob;
    expect(status?.lastScheduleTime).toBe("2027-01-14T12:03:00Z");
    expect(metadata.annotations ?? {}).toEqual({});
    await play(w);
  });
}

it("the new reference starts those times, and none that has run", () =>
  withDeleted(async (w) => {
    w.create("bill", REFERENCE);
    await w.until("12:09:30");
    expect(w.periods("bill").slice(1)).toEqual(["12:01 12:02", "12:02 12:03", "12:03 12:09"]);
    expect(await statesOf(w, "bill")).toEqual(["Done", "Done", "Done", "Done"]);
  }));

it("they are open as times that may have run if no replica remembers the old hold", () =>
  withDeleted(async (w) => {
    await w.withoutOperator(() => w.create("bill", REFERENCE));
    await w.until("12:09:30");
    expect(w.periods("bill").slice(1)).toEqual(["12:03 12:09"]);
    expect(openOf(w, "bill")).toEqual(["12:02 MayHaveRun"]);
    for (const minute of [2, 3]) await w.ask(`retry bill --run ${at(minute)} --unfinished`);
    await w.wait();
    expect(await statesOf(w, "bill")).toEqual(["Done", "Done", "Done", "Done"]);
  }));

it("they do not start, and the proof fails, if the CronJob has started a later time in between", () =>
  withDeleted(async (w) => {
    await w.until("12:09:10");
    const status = { lastScheduleTime: "2027-01-14T12:09:00Z" };
    w.api.patch("cronjobs", w.keyOf("bill"), { status });
    await w.wait(1);
    w.create("bill", REFERENCE);
    await w.wait();
    expect(w.times("bill")).toEqual(["12:01"]);
    expect((await w.run("history bill --periods --check")).code).toBe(1);
  }));
