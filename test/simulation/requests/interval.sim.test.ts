/** A backfill of `@every` counts from `--from`, so it may have times that the schedule never had. */
import { expect, it } from "vitest";
import { withJobs, type World } from "./world.ts";

const PIPELINE = {
  load: { schedule: "@every 2m" },
  bill: { after: [{ name: "load" }] },
  mail: { after: [{ name: "bill" }] },
};
const BACKFILL = "backfill load --from 2027-01-14T12:03:00Z --to 2027-01-14T12:05:10Z --yes";
const SCHEDULED = ["12:02", "12:04", "12:06"];
const ALL = ["12:02", "12:03", "12:04", "12:05", "12:06"];

/** While `bill` is suspended, `load` gets a backfill off its rhythm, and then this edit. */
async function resumeAfterEdit(w: World, edit: object): Promise<void> {
  await w.ask("suspend bill");
  await w.until("12:06:20");
  await w.ask(BACKFILL);
  await w.wait();
  w.edit("load", edit);
  await w.wait(5);
  await w.ask("resume bill");
}

it("the later jobs start a time off the rhythm only for a backfill of their own", () =>
  withJobs(PIPELINE, async (w) => {
    await w.until("12:05:20");
    await w.ask(BACKFILL);
    await w.until("12:07:00");
    expect(w.times("load").toSorted()).toEqual(ALL);
    expect(w.periods("bill")).toEqual(["12:00 12:02", "12:02 12:04", "12:04 12:06"]);
    await w.ask("backfill bill --from 2027-01-14T12:05:00Z --to 2027-01-14T12:05:10Z --yes");
    await w.wait();
    expect(w.times("bill")).toEqual([...SCHEDULED, "12:05"]);
    expect(w.times("mail")).toEqual(SCHEDULED);
  }));

it.each([
  ["unchanged", {}],
  ["edited", { schedule: "0 * * * *" }],
])("a job that catches up inherits no time off the rhythm, if the schedule is %s", (_, edit) =>
  withJobs(PIPELINE, async (w) => {
    await resumeAfterEdit(w, edit);
    await w.wait();
    expect(w.times("bill")).toEqual(SCHEDULED);
  }),
);

it("such a job waits while the schedule is not valid, and then inherits none either", () =>
  withJobs(PIPELINE, async (w) => {
    await resumeAfterEdit(w, { timeZone: "Europe/Nowhere" });
    await w.wait(10);
    expect(w.times("bill")).toEqual([]);
    w.edit("load", { timeZone: null });
    await w.wait();
    expect(w.times("bill")).toEqual(SCHEDULED);
  }));

it("a job with a deadline misses no time off the rhythm while the schedule is not valid", () =>
  withJobs({ ...PIPELINE, bill: { ...PIPELINE.bill, startingDeadlineSeconds: 20 } }, async (w) => {
    await resumeAfterEdit(w, { timeZone: "Europe/Nowhere" });
    await w.wait();
    expect(w.get("bill").status?.openTimes?.count).toBe(SCHEDULED.length);
  }));

it.each([
  ["a backfill off the rhythm", BACKFILL, {}],
  ["such a backfill and an edit", BACKFILL, { timeZone: "Etc/UTC" }],
  ["such a backfill and another interval", BACKFILL, { schedule: "@every 7m" }],
  ["such a backfill and a cron schedule", BACKFILL, { schedule: "0 * * * *" }],
  ["an edit of the interval", undefined, { schedule: "@every 7m" }],
])("a job inherits exactly the times that were missed together, after %s", (_, backfill, edit) =>
  withJobs({ ...PIPELINE, load: { ...PIPELINE.load, queueLimit: 1 } }, async (w) => {
    await w.ask("suspend bill");
    await w.withoutOperator(() => w.until("12:08:05"));
    await w.wait();
    await w.ask("retry load --all");
    await w.wait(15);
    if (backfill) await w.ask(backfill);
    await w.wait(15);
    w.edit("load", edit);
    await w.wait(5);
    await w.ask("resume bill");
    await w.wait(20);
    expect(w.times("bill")).toEqual([...SCHEDULED, "12:08"]);
  }),
);

it.each([
  ["has a next time", {}, ["12:06"]],
  ["has ended", { notAfter: "2027-01-14T12:05:30Z" }, []],
])("a time off the rhythm starts at once in each job, if the schedule %s", (_, limit, next) =>
  withJobs({ ...PIPELINE, load: { ...PIPELINE.load, ...limit } }, async (w) => {
    const names = Object.keys(PIPELINE);
    await w.until("12:05:20");
    for (const name of names) {
      await w.ask(BACKFILL.replace("load", name).replace("12:03", "12:05"));
      await w.wait(5);
    }
    await w.until("12:05:50");
    for (const name of names) expect(w.times(name).slice(2)).toEqual(["12:05"]);
    await w.until("12:06:30");
    for (const name of names)
      expect(w.periods(name).slice(3)).toEqual(next.map((time) => `12:04 ${time}`));
  }),
);

const SUM = {
  schedule: "1,6 * * * *",
  notBefore: "2027-01-14T12:02:00Z",
  after: [{ name: "bill", require: "All" }],
};

it.each([
  [
    "does not need a time off the rhythm that only the origin has had",
    "12:05",
    undefined,
    ["12:06"],
  ],
  ["waits for an active backfill off the rhythm", "12:05", { seconds: 600 }, []],
  ["waits after a failed backfill off the rhythm", "12:03", { fails: true }, []],
  [
    "goes on if the next run has done the period of that backfill",
    "12:05",
    { fails: true },
    ["12:06"],
  ],
])("require: All %s", (_, from, pods, times) =>
  withJobs(
    { ...PIPELINE, bill: { ...PIPELINE.bill, concurrencyPolicy: "Allow" }, sum: SUM },
    async (w) => {
      await w.until("12:05:20");
      w.pods("bill", pods ?? {});
      const range = `--from 2027-01-14T${from}:00Z --to 2027-01-14T${from}:10Z`;
      await w.ask(`backfill load ${range} --yes${pods ? " --downstream" : ""}`);
      await w.wait(20);
      w.pods("bill", {});
      await w.until("12:06:30");
      expect(w.times("bill")).toContain("12:06");
      expect(w.times("sum")).toEqual(times);
    },
  ),
);
