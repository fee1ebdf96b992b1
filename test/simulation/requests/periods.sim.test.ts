/** The times and periods of requests, through edits and in pipelines, with the real commands. */
import { describe, expect, it } from "vitest";
import { itInAll } from "../../harness/long.ts";
import { after, bill, days, daysOf, failDays, runOf, states } from "./december.ts";
import { withJobs } from "./world.ts";

describe("an edit of the hour", () => {
  it.each(["runs", "is down"])(
    "changes no request that was made before it, while the operator %s",
    (how) =>
      withJobs({ bill }, async (w) => {
        await failDays(w, 1);
        async function askAndEdit() {
          await w.ask(`backfill bill ${days(2, 3)} --yes`);
          await w.ask("retry bill");
          w.edit("bill", { schedule: "0 5 * * *" });
        }
        await (how === "runs" ? askAndEdit() : w.withoutOperator(askAndEdit));
        await w.wait(90);
        expect(w.periods("bill").slice(1).toSorted()).toEqual([
          "11-30T02:00 12-01T02:00",
          "12-01T02:00 12-02T02:00",
          "12-02T02:00 12-03T02:00",
        ]);
      }),
  );

  it("leaves a later backfill a whole period, and a retry the period of its run", () =>
    withJobs({ bill: { schedule: "1 12 * * *" } }, async (w) => {
      w.pods("bill", { fails: true });
      await w.until("12:02:30");
      w.pods("bill", {});
      w.edit("bill", { schedule: "2 12 * * *" });
      await w.wait(5);
      await w.ask("retry bill --wait");
      expect(
        await w.ask("backfill bill --from 2027-01-13T00:00:00Z --to 2027-01-14T12:02:00Z --yes"),
      ).toContain("2 of these 2 periods have succeeded before, and run again. Of 2, only a part");
      await w.wait();
      expect(w.periods("bill")).toEqual([
        "01-13T12:01 12:01",
        "01-13T12:01 12:01",
        "01-12T12:02 01-13T12:02",
        "01-13T12:02 12:02",
      ]);
    }));

  it("gives a follower the new time of a backfill only on request, with a whole period", () =>
    withJobs(
      { bill: { schedule: "1 12 * * *" }, mail: after("bill"), post: after("mail") },
      async (w) => {
        const range = "--from 2027-01-14T12:02:00Z --to 2027-01-14T12:02:00Z";
        await w.until("12:02:30");
        w.edit("bill", { schedule: "2 12 * * *" });
        await w.ask(`backfill bill ${range} --yes`);
        await w.wait();
        expect(w.times("mail")).toEqual(["12:01"]);
        await w.ask(`backfill mail ${range} --downstream --yes`);
        await w.wait();
        for (const name of ["bill", "mail", "post"])
          expect(w.periods(name)).toEqual(["01-13T12:01 12:01", "01-13T12:02 12:02"]);
      },
    ));

  it("lets a follower repeat an inherited time of the old schedule", () =>
    withJobs({ bill: { schedule: "1 12 * * *" }, mail: after("bill") }, async (w) => {
      await w.until("12:01:20");
      w.edit("bill", bill);
      await w.wait(10);
      await w.ask("backfill mail --from 2027-01-14T12:00:00Z --to 2027-01-14T12:01:10Z --yes");
      await w.wait(5);
      expect(w.times("mail")).toEqual(["12:01", "12:01"]);
    }));

  it("repeats no period of a follower for a time before it", () =>
    withJobs(
      { bill: { schedule: "1 12 * * *" }, close: { schedule: "2 12 * * *", ...after("bill") } },
      async (w) => {
        await w.until("12:02:10");
        w.edit("close", { schedule: "0 18 * * *" });
        await w.ask(
          "backfill bill --from 2027-01-13T00:00:00Z --to 2027-01-13T23:00:00Z --downstream --yes",
        );
        await w.wait(10);
        expect([w.times("bill"), w.times("close")]).toEqual([["12:01", "01-13T12:01"], ["12:02"]]);
      },
    ));

  itInAll("changes no time of a backfill with more than a thousand", () =>
    withJobs({ bill: { schedule: "30 * * * *", notAfter: "2026-12-31T00:00:00Z" } }, async (w) => {
      await w.ask("backfill bill --from 2026-11-01T00:00:00Z --to 2026-12-12T23:59:59Z --yes");
      w.edit("bill", { schedule: "45 * * * *" });
      await w.wait(3_000);
      expect(new Set(w.times("bill").filter((time) => time.endsWith(":30"))).size).toBe(42 * 24);
      expect([w.times("bill").length, w.periods("bill")[1_000]]).toEqual([
        42 * 24,
        "12-12T15:30 12-12T16:30",
      ]);
      expect(w.requests("bill")).toMatchObject([{ state: "Done", total: 42 * 24 }]);
    }),
  );
});

describe("--downstream", () => {
  const pipeline = {
    bill,
    tax: after("bill"),
    mail: after("bill"),
    week: { schedule: "0 6 * * FRI", ...after("tax", "mail") },
  };

  it("needs one write, and runs each job of a diamond once", () =>
    withJobs(pipeline, async (w) => {
      const { patch } = w.client;
      const written: string[] = [];
      w.client.patch = (type, key, ...rest) => (written.push(key.name), patch(type, key, ...rest));
      await w.withoutOperator(() => w.ask(`backfill bill ${days(3, 4)} --downstream --yes`));
      await w.wait();
      expect(written).toEqual(["bill"]);
      expect(Object.keys(pipeline).map((name) => daysOf(w, name))).toEqual([
        [3, 4],
        [3, 4],
        [3, 4],
        [4],
      ]);
      expect(w.periods("week")).toEqual(["11-27T06:00 12-04T06:00"]);
      expect(w.requests("week")).toMatchObject([{ origin: "bill", user: "admin", state: "Done" }]);
    }));

  it("repairs one of several times that a follower has given up together", () =>
    withJobs(
      {
        bill: { schedule: "1,2 12 * * *" },
        tax: { after: [{ name: "bill", waitSeconds: 0 }], suspend: true },
        mail: { after: [{ name: "tax", waitSeconds: 0 }] },
      },
      async (w) => {
        w.pods("bill", { fails: true });
        await w.until("12:02:10");
        w.pods("bill", {});
        w.edit("tax", { suspend: false });
        await w.wait(5);
        expect(await w.outcomes("mail")).toEqual(["Missed", "Missed"]);
        await w.ask("retry bill --run 2027-01-14T12:01:00Z --wait");
        await w.ask("retry tax --run 2027-01-14T12:01:00Z --downstream");
        await w.wait(10);
        expect(w.periods("mail")).toEqual(["01-13T12:02 12:01"]);
      },
    ));

  it("repeats only its own time beside a wider backfill, and nothing in a later follower", () =>
    withJobs({ bill, mail: after("bill") }, async (w) => {
      await failDays(w, 3);
      await w.ask(`backfill bill ${days(1, 3)}`);
      await w.ask(`retry bill ${runOf(2)} --downstream`);
      w.create("late", after("bill"));
      await w.wait(90);
      expect([daysOf(w).slice(3), daysOf(w, "mail"), daysOf(w, "late")]).toEqual([
        [1, 2, 3],
        [2],
        [],
      ]);
    }));

  it.each([
    [false, ["Failed", "Succeeded"]],
    [true, ["Failed", "Missed", "Missed"]],
  ])("takes the place of a follower's waiting try; the new run fails: %s", (fails, outcomes) =>
    withJobs(
      { bill, mail: { ...after("bill"), retry: { limit: 1, delaySeconds: 30 } } },
      async (w) => {
        w.pods("mail", { fails: true });
        await w.ask(`backfill bill ${days(1)} --downstream --yes`);
        await w.wait(15);
        w.pods("mail", {});
        w.pods("bill", { seconds: 60, fails });
        await w.ask(`backfill bill ${days(1)} --downstream --yes`);
        await w.wait(120);
        expect(await w.outcomes("mail")).toEqual(outcomes);
      },
    ),
  );

  it("names the rest of each job when it is cancelled, and these commands complete the pipeline", () =>
    withJobs(pipeline, async (w) => {
      w.pods("bill", { seconds: 10 });
      await w.ask(`backfill bill ${days(2, 4)} --downstream --yes`);
      for (const line of (await w.ask("cancel bill")).match(/(?<=the rest: lockedcron ).*/g)!)
        await w.ask(`${line} --yes`);
      await w.wait(60);
      const all = [2, 3, 4];
      expect(Object.keys(pipeline).map((name) => daysOf(w, name))).toEqual([all, all, all, [4]]);
    }));

  it("is cancelled in all jobs when the first one is done", () =>
    withJobs(pipeline, async (w) => {
      w.pods("tax", { seconds: 40 });
      await w.ask(`backfill bill ${days(3, 4)} --downstream --id a --yes`);
      await w.wait(20);
      await w.ask("cancel bill");
      await w.wait(60);
      expect(Object.keys(pipeline).flatMap((name) => states(w, name))).toEqual([
        "a Done",
        "a Cancelled",
        "a Done",
        "a Cancelled",
      ]);
      expect([daysOf(w, "tax"), daysOf(w, "week")]).toEqual([[3], []]);
    }));
});
