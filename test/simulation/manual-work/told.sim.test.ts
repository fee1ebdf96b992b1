/** A manual run that was told a date or a period counts for that work, whenever it starts. */
import { describe, expect, it } from "vitest";
import { skipTo } from "../requests/open-times.ts";
import { at, dated, given, naming, withBill, type Hands } from "./world.ts";

const DATED = { container: naming("SCHEDULED_DATE") };
const PERIODS = { container: naming("PREVIOUS_TIME", "SCHEDULED_TIME") };
const check = async (w: Hands) => (await w.run("history bill --periods --check")).code;

describe("a Job that a person has given a date", () => {
  it("puts that open date in doubt, and not the newest one", () =>
    withBill(DATED, async (w) => {
      await w.night(14, true);
      await w.night(15);
      await w.night(16, true);
      const job = w.start(dated(14));
      await w.wait();
      expect(await w.states()).toEqual(["14 InDoubt", "15 Done", "16 Failed"]);
      expect((await w.run("retry bill --all")).out).toContain(`Job ${job}`);
      await w.wait();
      await w.ask(`confirm bill --run ${job}`);
      await w.wait();
      expect(await w.states()).toEqual(["14 Confirmed", "15 Done", "16 Done"]);
      expect(await w.ask("history bill")).toContain("date 2027-01-14");
    }));

  it.each([
    ["names its date", DATED],
    ["stores no spans", {}],
  ])("repeats a date that is done, until a confirmation, in a job that %s", (_, job) =>
    withBill(job, async (w) => {
      await w.night(14);
      await w.night(15);
      const name = w.start(dated(14));
      await w.wait();
      expect(await w.states()).toEqual(["14 Repeated", "15 Done"]);
      const proof = await w.run("history bill --periods --check --to 2027-01-14");
      expect(proof.code).toBe(1);
      expect(proof.out + proof.error).toContain(name);
      await w.ask(`confirm bill --run ${at(14)}`);
      await w.wait();
      expect(await check(w)).toBe(0);
    }),
  );

  it.each([
    ["a retry --unfinished is no repetition", `retry bill --run ${at(14)} --unfinished`, "Done"],
    ["a backfill repeats it", `backfill bill --from ${at(14)} --to ${at(14)} --yes`, "Repeated"],
  ])("has repaired the night, and %s", (_, line, state) =>
    withBill(DATED, async (w) => {
      await w.night(14, true);
      w.start(dated(14));
      await w.wait();
      await w.ask(line);
      await w.wait();
      expect(await w.states()).toEqual([`14 ${state}`]);
    }),
  );

  it("is repeated by the scheduled run, also after its line has left the ledger", () =>
    withBill(DATED, async (w) => {
      await w.night(14);
      w.start(dated(16));
      for (let probes = 0; probes < 11; probes++) {
        await w.wait(5);
        w.start({ args: ["--version"] });
      }
      await w.wait();
      expect(w.ledgerText("bill")).not.toContain("date=2027");
      await w.night(15);
      expect(await check(w)).toBe(0);
      await w.night(16);
      expect(await w.states()).toEqual(["14 Done", "15 Done", "16 Repeated"]);
    }));

  it("finds the run of that date after an edit of the zone", () =>
    withBill({ ...DATED, schedule: "1 1 * * *", timeZone: "Pacific/Auckland" }, async (w) => {
      for (const day of [14, 15, 16]) await w.night(day);
      w.api.patch("cronjobs", w.keyOf("bill"), { spec: { timeZone: "Etc/UTC" } });
      await w.wait();
      w.start(dated(15));
      await w.wait();
      expect(await w.states()).toEqual(["14 Repeated", "15 Done", "16 Done"]);
    }));

  it("changes no time if it fails", () =>
    withBill(DATED, async (w) => {
      await w.night(14);
      w.pods("bill", { fails: true });
      w.start(dated(14));
      await w.wait();
      expect(await w.states()).toEqual(["14 Done"]);
      expect(w.status().consecutiveFailures).toBe(1);
    }));

  it("is not the last success that the next run begins at", () =>
    withBill({ container: naming("LAST_SUCCESS_TIME") }, async (w) => {
      await w.night(14);
      w.start(dated(10));
      await w.wait();
      await w.night(15);
      const newest = [...w.api.table("jobs").objects.values()].at(-1);
      expect(JSON.stringify(newest)).toContain(`SUCCESS_TIME","value":"2027-01-14T12:01:00`);
    }));

  it("has all runs of that date in a job that runs more often", () =>
    withBill({ ...DATED, schedule: "1,2 12 * * *" }, async (w) => {
      await w.until("12:02:20");
      w.start(dated(14));
      await w.wait();
      expect(await w.states()).toEqual(["14 Repeated", "14 Repeated"]);
    }));
});

it("a Job that a person has given a period repeats what is done of it, and puts the rest in doubt", () =>
  withBill(PERIODS, async (w) => {
    await w.night(14, true);
    await w.night(15, true);
    await w.night(16);
    await w.night(17, true);
    await w.night(18, true);
    w.start(given({ PREVIOUS_TIME: at(14), SCHEDULED_TIME: at(17) }));
    await w.wait();
    expect(await w.states()).toEqual([
      "14 Failed",
      "15 InDoubt",
      "16 Repeated",
      "17 InDoubt",
      "18 Failed",
    ]);
  }));

describe("a trigger of a daily job that names its date", () => {
  async function early(w: Hands) {
    await w.night(14);
    await skipTo(w, "2027-01-15T00:30:00Z");
    w.trigger();
    await w.wait();
  }

  it("repeats the night before it", () =>
    withBill(DATED, async (w) => {
      await w.night(14);
      w.trigger();
      await w.wait();
      expect(await w.states()).toEqual(["14 Repeated"]);
    }));

  it("is repeated by the scheduled run that follows", () =>
    withBill(DATED, async (w) => {
      await early(w);
      expect(await check(w)).toBe(0);
      await w.night(15);
      expect(await w.states()).toEqual(["14 Done", "15 Repeated"]);
    }));

  it("leaves the time in doubt if that run fails", () =>
    withBill(DATED, async (w) => {
      await early(w);
      await w.night(15, true);
      expect(await w.states()).toEqual(["14 Done", "15 InDoubt"]);
    }));

  it("is not repeated if a person skips that run", () =>
    withBill(DATED, async (w) => {
      await early(w);
      await w.ask(`skip bill --run ${at(15)}`);
      await w.wait();
      await w.night(15);
      await w.night(16);
      expect(await w.states()).toEqual(["14 Done", "15 Skipped", "16 Done"]);
    }));

  it("is repeated by a second one, also if a person skips that run", () =>
    withBill(DATED, async (w) => {
      await early(w);
      w.trigger();
      await w.ask(`skip bill --run ${at(15)}`);
      await w.wait();
      await w.night(15);
      await w.night(16);
      expect(await w.states()).toContain("15 Repeated");
    }));

  it("has the date of the job's zone, and leaves yesterday's failure to a retry", () =>
    withBill({ ...DATED, schedule: "1 13 * * *", timeZone: "Europe/Berlin" }, async (w) => {
      await w.night(14, true);
      await skipTo(w, "2027-01-14T23:30:00Z");
      w.trigger();
      await w.wait();
      await w.night(15);
      expect(await w.states()).toEqual(["14 Failed", "15 Repeated"]);
    }));

  it("changes no time on the day of the job's creation, whose run it has never had", () =>
    withBill({ ...DATED, schedule: "0 2 * * *" }, async (w) => {
      w.trigger();
      await w.wait();
      await skipTo(w, "2027-01-15T02:00:00Z");
      expect(await w.states()).toEqual(["15 Done"]);
      expect(w.status().openTimes?.count ?? 0).toBe(0);
    }));
});

it.each([
  ["the failed run of its week in doubt", "1 12 * * 4", "InDoubt"],
  ["no other day in doubt", "1 12 * * 1-4", "Failed"],
])("a trigger on a date without a run puts %s", (_, schedule, state) =>
  withBill({ ...DATED, schedule }, async (w) => {
    await w.night(14, true);
    await skipTo(w, "2027-01-15T09:00:00Z");
    w.trigger();
    await w.wait();
    expect(await w.states()).toEqual([`14 ${state}`]);
  }),
);

describe.each([
  ["a trigger", (w: Hands) => w.trigger()],
  ["a Job from the CronJob", (w: Hands) => void w.start()],
])("%s without a period", (_, start) => {
  it("does not keep the retry from a program that works on a period", () =>
    withBill(PERIODS, async (w) => {
      await w.night(14, true);
      start(w);
      await w.wait();
      expect(await w.states()).toEqual(["14 Failed"]);
      await w.ask("retry bill --all --wait");
      expect(await check(w)).toBe(0);
    }));

  it("may have done the night if the program begins at the last success", () =>
    withBill({ container: naming("PREVIOUS_TIME", "LAST_SUCCESS_TIME") }, async (w) => {
      await w.night(14, true);
      start(w);
      await w.wait();
      expect(await w.states()).toEqual(["14 InDoubt"]);
    }));
});

it.each([
  ["a repair of an older date", DATED, (w: Hands) => void w.start(dated(13)), "True"],
  ["a trigger without its period", PERIODS, (w: Hands) => w.trigger(), "True"],
  ["a repair of that date", DATED, (w: Hands) => void w.start(dated(14)), "False"],
])("after a missed deadline, the condition goes by the work of %s", (_, job, start, status) =>
  withBill({ ...job, spec: { successDeadlineSeconds: 10 } }, async (w) => {
    await w.night(14, true);
    start(w);
    await w.wait();
    expect(w.status().conditions).toContainEqual(
      expect.objectContaining({ type: "SuccessOverdue", status }),
    );
  }),
);

it("a second trigger on a date without a run is asked about the first, which is still active", () =>
  withBill({ ...DATED, schedule: "1 12 * * 1" }, async (w) => {
    w.pods("bill", { seconds: 600 });
    const [job] = /bill-m\w+/.exec(await w.ask("trigger bill"))!;
    await w.wait();
    const second = await w.run("trigger bill");
    expect(second).toMatchObject({ code: 1, error: expect.stringContaining(job) });
  }));

it("after a repair by hand has failed, retry names the date of that repair", () =>
  withBill(DATED, async (w) => {
    await w.night(14, true);
    await w.night(15);
    w.pods("bill", { fails: true });
    w.start(dated(14));
    await w.wait();
    expect((await w.run("retry bill")).error).toContain(`retry bill -n team --run ${at(14)}`);
  }));

it("a time that is confirmed cannot be given up", () =>
  withBill(DATED, async (w) => {
    await w.night(14, true);
    await w.ask(`confirm bill --run ${at(14)}`);
    await w.wait();
    expect((await w.run(`skip bill --run ${at(14)}`)).code).toBe(1);
    await w.wait();
    expect(await w.states()).toEqual(["14 Confirmed"]);
  }));
