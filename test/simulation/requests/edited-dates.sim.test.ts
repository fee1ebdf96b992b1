/** An edit of the schedule gives each date one run, in a job whose times have work of their own. */
import { describe, expect, it } from "vitest";
import { resources } from "../../../src/kube/kinds.ts";
import { refuseCronJobController } from "../quarter/manifests.ts";
import { DATED, naming, withBilling, type Billing } from "./named-date.ts";
import { skipTo } from "./open-times.ts";

const QUEUE = { ...DATED, concurrencyPolicy: "Queue" };
const MONTHLY = { ...DATED, schedule: "0 2 25 * *" };
const MAIL = { after: [{ name: "bill" }] };

async function edit(w: Billing, spec: object) {
  w.edit("bill", spec);
  await w.wait();
}

/** January has run, and it is 22 February. */
async function inFebruary(w: Billing) {
  await skipTo(w, "2027-01-25T03:00Z");
  await skipTo(w, "2027-02-22T12:00Z");
}

describe("a second run of a date", () => {
  it.each([
    ["a job that names its date", DATED],
    ["a job with Queue", { ...QUEUE, ...naming() }],
    ["a job whose dates only the dependent job needs", { ...DATED, ...naming() }],
  ])("is skipped in %s, and in its dependent job", (_, bill) =>
    withBilling({ bill, mail: MAIL }, async (w) => {
      await skipTo(w, "2027-01-15T12:00Z");
      await edit(w, { schedule: "0 22 * * *" });
      const status = await w.ask("status bill");
      expect(status).toContain("its date has had a run before the edit of the schedule");
      expect(status).not.toContain("Warning:");
      await skipTo(w, "2027-01-15T23:00Z");
      await skipTo(w, "2027-01-16T23:00Z");
      for (const name of ["bill", "mail"]) {
        expect(w.dates(name)).toEqual(["01-15", "01-16"]);
        expect(w.periods(name)[1]).toBe("01-15T02:00 01-16T22:00");
        expect(await w.ask(`history ${name} --periods --check`)).not.toContain("not done");
      }
      expect(await w.ask("list --problems")).toBe("");
    }),
  );

  it.each([
    ["succeeded", false, ["01-15", "01-16"]],
    ["failed", true, ["01-15", "01-15", "01-16"]],
  ])("follows from a trigger that has %s on a day that had no run", (_, fails, dates) =>
    withBilling({ bill: { ...DATED, schedule: "0 22 * * 1" } }, async (w) => {
      await skipTo(w, "2027-01-15T09:00Z");
      w.pods("bill", { fails });
      await w.run("trigger bill --wait");
      w.pods("bill", {});
      await w.wait();
      await edit(w, { schedule: "0 22 * * *" });
      await edit(w, { schedule: "0 21 * * *" });
      await skipTo(w, "2027-01-15T23:00Z");
      await skipTo(w, "2027-01-16T23:00Z");
      expect(w.dates()).toEqual(dates);
    }),
  );

  it.each([
    ["last day", "2027-01-15T23:00:00Z", ["01-15"]],
    ["day before the last", "2027-01-16T23:00:00Z", ["01-15", "01-16"]],
  ])("is skipped on the %s that notAfter leaves", (_, notAfter, dates) =>
    withBilling({ bill: { ...DATED, notAfter } }, async (w) => {
      await skipTo(w, "2027-01-15T12:00Z");
      await edit(w, { schedule: "0 22 * * *" });
      await skipTo(w, "2027-01-15T23:00Z");
      await skipTo(w, "2027-01-16T23:00Z");
      expect(w.dates()).toEqual(dates);
    }),
  );

  it("starts if a person takes the skip back", () =>
    withBilling({ bill: DATED }, async (w) => {
      await skipTo(w, "2027-01-15T12:00Z");
      await edit(w, { schedule: "0 22 * * *" });
      await w.ask("skip bill --run 2027-01-15T22:00:00Z --undo");
      await skipTo(w, "2027-01-15T23:00Z");
      expect(w.dates()).toEqual(["01-15", "01-15"]);
    }));

  it("starts if FromNow has dropped the first one", () =>
    withBilling({ bill: { ...DATED, onResume: "FromNow", suspend: true } }, async (w) => {
      await skipTo(w, "2027-01-15T12:00Z");
      await edit(w, { suspend: false });
      await edit(w, { schedule: "0 22 * * *" });
      await skipTo(w, "2027-01-15T23:00Z");
      expect(w.dates()).toEqual(["01-15"]);
    }));

  it("leaves no skip behind if the edit is taken back", () =>
    withBilling({ bill: DATED }, async (w) => {
      await skipTo(w, "2027-01-15T12:00Z");
      await edit(w, { schedule: "0 22 * * *" });
      await edit(w, { schedule: "0 2 * * *" });
      expect(await w.ask("list --problems")).toBe("");
      expect(w.ledgerText("bill")).not.toContain("skips");
    }));

  it("is skipped if the first one still waits for a mutex", () =>
    withBilling(
      {
        bill: { ...QUEUE, schedule: "2 12 * * *", lock: { mutexes: ["db"], waitSeconds: 600 } },
        vacuum: { schedule: "1 12 * * *", lock: { mutexes: ["db"], waitSeconds: 600 } },
      },
      async (w) => {
        w.pods("vacuum", { seconds: 150 });
        await w.until("12:02:10");
        await edit(w, { schedule: "5 12 * * *" });
        await w.until("12:05:30");
        expect(w.times("bill")).toEqual(["12:02"]);
      },
    ));
});

it.each(["5 12 * * *", "0 12 * * *"])(
  "a run that waits for a mutex stays through an edit to %s, if a dependent job needs its date",
  (schedule) => {
    const lock = { mutexes: ["db"], waitSeconds: 600 };
    const bill = { ...DATED, ...naming(), schedule: "2 12 * * *", lock };
    return withBilling(
      { bill, mail: MAIL, vacuum: { schedule: "1 12 * * *", lock } },
      async (w) => {
        w.pods("vacuum", { seconds: 150 });
        await w.until("12:02:10");
        await edit(w, { schedule });
        await w.until("12:05:30");
        expect(w.times("mail")).toEqual(["12:02"]);
      },
    );
  },
);

describe("a date that an edit drops", () => {
  it("gets a scheduled run, which its dependent job follows", () =>
    withBilling({ bill: MONTHLY, mail: MAIL }, async (w) => {
      await inFebruary(w);
      await edit(w, { schedule: "0 2 20 * *" });
      expect(w.get("bill").status!.requests).toEqual([]);
      expect(await w.ask("list --problems")).toBe("");
      await skipTo(w, "2027-03-20T03:00Z");
      for (const name of ["bill", "mail"]) {
        expect(w.periods(name).slice(1)).toEqual([
          "01-25T02:00 02-20T02:00",
          "02-20T02:00 03-20T02:00",
        ]);
        await w.ask(`history ${name} --periods --check`);
      }
    }));

  it("waits for the end of a suspension, also through a second edit", () =>
    withBilling({ bill: MONTHLY }, async (w) => {
      await inFebruary(w);
      await edit(w, { schedule: "0 2 20 * *", suspend: true });
      await edit(w, { schedule: "0 2 19 * *" });
      expect(w.dates()).toEqual(["01-25"]);
      await edit(w, { suspend: false });
      expect(w.dates()).toEqual(["01-25", "02-19"]);
      await w.ask("history bill --periods --check");
    }));

  it("is open if its deadline has passed", () =>
    withBilling({ bill: { ...MONTHLY, startingDeadlineSeconds: 7200 } }, async (w) => {
      await inFebruary(w);
      await edit(w, { schedule: "0 2 20 * *" });
      expect([w.dates(), w.open()]).toEqual([["01-25"], ["02-20T02:00 Missed"]]);
    }));

  it("runs in a job that a deploy has created again", () =>
    withBilling({ bill: MONTHLY }, async (w) => {
      await inFebruary(w);
      w.api.delete("lockedcronjobs", w.keyOf("bill"));
      await w.wait(5);
      w.create("bill", { ...MONTHLY, schedule: "0 2 20 * *" });
      await w.wait();
      expect(w.dates()).toEqual(["01-25", "02-20"]);
    }));

  it("runs for a taken-over CronJob that names no variable", () =>
    withBilling({}, async (w) => {
      w.stage.admit = refuseCronJobController;
      const spec = { schedule: "0 2 25 * *", ...naming() };
      w.api.create(resources.cronJobs, { metadata: w.keyOf("bill"), spec } as never);
      w.create("bill", {
        cronJobRef: { name: "bill" },
        concurrencyPolicy: "Forbid",
        jobTemplate: undefined,
      });
      await w.wait();
      await inFebruary(w);
      w.api.patch("cronjobs", w.keyOf("bill"), { spec: { schedule: "0 2 20 * *" } });
      await w.wait();
      expect(w.dates()).toEqual(["01-25", "02-20"]);
    }));

  it.each([
    ["onScheduleChange says FromNow", (w: Billing) => edit(w, { onScheduleChange: "FromNow" })],
    ["a person has skipped it", (w: Billing) => w.ask("skip bill --next").then(() => w.wait())],
  ])("does not run if %s", (_, prepare) =>
    withBilling({ bill: MONTHLY }, async (w) => {
      await inFebruary(w);
      await prepare(w);
      await edit(w, { schedule: "0 2 20 * *" });
      expect([w.dates(), w.open()]).toEqual([["01-25"], []]);
    }),
  );

  it("does not run if its time was before the job's creation", () =>
    withBilling({ bill: { ...DATED, schedule: "0 22 * * *" } }, async (w) => {
      await edit(w, { schedule: "0 2 * * *" });
      expect(w.dates()).toEqual([]);
      expect(await w.ask("list --problems")).toContain("DateDropped");
    }));
});

describe("a job that does not need every run", () => {
  const PLAIN = { ...MONTHLY, ...naming() };
  const TO_20TH = { schedule: "0 2 20 * *" };

  it.each([
    ["week", "0 2 * * FRI", "01-15", "01-20", "0 2 * * MON", ["01-15", "01-18"]],
    ["month", "0 2 25 * *", "01-25", "02-22", "0 2 20 * *", ["01-25", "02-20"]],
    ["quarter", "0 2 1 3/3 *", "03-01", "05-10", "0 2 1 1/3 *", ["03-01", "04-01"]],
    ["year", "0 2 1 6 *", "02-01", "04-10", "0 2 1 3 *", ["03-01"]],
  ])("gets the run of a dropped %s", (_, schedule, ran, day, edited, dates) =>
    withBilling({ bill: { ...PLAIN, schedule } }, async (w) => {
      await skipTo(w, `2027-${ran}T03:00Z`);
      await skipTo(w, `2027-${day}T12:00Z`);
      await edit(w, { schedule: edited });
      expect(w.dates()).toEqual(dates);
      expect(await w.ask("list --problems")).toBe("");
    }),
  );

  it("gets it if only the CronJob that it was copied from has run so far", () =>
    withBilling({}, async (w) => {
      const status = { lastScheduleTime: "2027-01-25T02:00:00Z" };
      w.api.create(resources.cronJobs, { metadata: w.keyOf("bill"), spec: PLAIN } as never);
      await skipTo(w, "2027-02-21T12:00Z");
      w.api.patch("cronjobs", w.keyOf("bill"), { status });
      await w.ask("migrate bill --by copy");
      await skipTo(w, "2027-02-22T12:00Z");
      await edit(w, TO_20TH);
      expect(w.dates()).toEqual(["02-20"]);
    }));

  it("starts no night's work at noon", () =>
    withBilling({ bill: { ...PLAIN, schedule: "0 22 * * *" } }, async (w) => {
      await skipTo(w, "2027-01-14T23:00Z");
      await skipTo(w, "2027-01-15T12:00Z");
      await edit(w, { schedule: "0 2 * * *" });
      expect(w.dates()).toEqual(["01-14"]);
    }));

  it.each([
    ["FromNow is written", { onScheduleChange: "FromNow" }],
    ["the schedule begins later", { notBefore: "2027-02-21T00:00:00Z" }],
    ["that day is excluded", { excludes: [{ dates: ["2027-02-20"] }] }],
    ["it is suspended", { suspend: true }],
  ])("gets no run if %s", (_, more) =>
    withBilling({ bill: PLAIN }, async (w) => {
      await inFebruary(w);
      await edit(w, { ...TO_20TH, ...more });
      expect(w.dates()).toEqual(["01-25"]);
    }),
  );

  it("gets no run in a month that has had one, or from before its creation", () =>
    withBilling({ bill: PLAIN }, async (w) => {
      await edit(w, { schedule: "0 2 10 * *" });
      await skipTo(w, "2027-02-10T03:00Z");
      await skipTo(w, "2027-02-22T12:00Z");
      await edit(w, TO_20TH);
      expect(w.dates()).toEqual(["02-10"]);
    }));

  it.each([
    ["has started", {}, ["01-25", "02-20", "03-26"]],
    ["was too late", { startingDeadlineSeconds: 7200 }, ["01-25", "02-26", "03-26"]],
  ])("has one run in the month if the edit is undone after its run %s", (_, more, dates) =>
    withBilling({ bill: { ...PLAIN, ...more } }, async (w) => {
      await inFebruary(w);
      for (const day of [20, 25, 26]) await edit(w, { schedule: `0 2 ${day} * *` });
      await skipTo(w, "2027-02-26T03:00Z");
      await skipTo(w, "2027-03-26T03:00Z");
      expect(w.dates()).toEqual(dates);
    }),
  );
});

describe("the dates that wait in a suspension", () => {
  /** Saturday to Monday wait. */
  async function editOnMonday(w: Billing, schedule: string) {
    await skipTo(w, "2027-01-15T03:00Z");
    await edit(w, { suspend: true });
    await skipTo(w, "2027-01-18T12:00Z");
    await edit(w, { schedule });
    await edit(w, { suspend: false });
  }

  it.each(["0 1 * * *", "0 4 * * *"])("each run at the new hour of %s", (schedule) =>
    withBilling({ bill: QUEUE, mail: MAIL }, async (w) => {
      await editOnMonday(w, schedule);
      await skipTo(w, "2027-01-19T05:00Z");
      for (const name of ["bill", "mail"]) {
        expect(w.dates(name)).toEqual(["01-15", "01-16", "01-17", "01-18", "01-19"]);
        await w.ask(`history ${name} --periods --check`);
      }
    }),
  );

  it("are open if the default policy starts only the last one", () =>
    withBilling({ bill: DATED }, async (w) => {
      await skipTo(w, "2027-01-15T03:00Z");
      await edit(w, { suspend: true });
      await skipTo(w, "2027-01-19T03:00Z");
      await edit(w, { schedule: "0 4 * * *" });
      await skipTo(w, "2027-01-20T05:00Z");
      await edit(w, { suspend: false });
      await w.ask("retry bill --all --wait");
      expect(w.dates().toSorted().join(" ")).toBe("01-15 01-16 01-17 01-18 01-19 01-20");
    }));

  it.each(["0 22 * * 0-6", "0 22 * * 3"])(
    "do not include a skipped second run, after a further edit to %s",
    (schedule) =>
      withBilling({ bill: DATED }, async (w) => {
        await skipTo(w, "2027-01-15T12:00Z");
        await edit(w, { schedule: "0 22 * * *", suspend: true });
        await skipTo(w, "2027-01-17T12:00Z");
        await edit(w, { schedule });
        await edit(w, { suspend: false });
        await w.run("retry bill --all --wait");
        expect(w.dates()).toEqual(["01-15", "01-16"]);
      }),
  );

  it("are all known, also if each has 1,440 times", () =>
    withBilling({ bill: { ...DATED, schedule: "* * * * *", suspend: true } }, async (w) => {
      await skipTo(w, "2027-01-24T12:00:10Z");
      await edit(w, { schedule: "0 2 * * *" });
      await edit(w, { suspend: false });
      await w.ask("retry bill --all --wait");
      expect(w.dates().map((date) => Number(date.slice(3)))).toEqual([
        24, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23,
      ]);
    }));

  it("are open if one edit moves today's run to the evening, and the next takes that away", () =>
    withBilling({ bill: { ...DATED, schedule: "0 10,22 * * *" } }, async (w) => {
      await skipTo(w, "2027-01-14T23:00Z");
      await edit(w, { suspend: true });
      await skipTo(w, "2027-01-16T11:00Z");
      await edit(w, { schedule: "0 22 * * *" });
      await edit(w, { suspend: false });
      await edit(w, { schedule: "0 22 * * 1" });
      expect([w.dates(), w.open()]).toEqual([["01-14", "01-15"], ["01-16T10:00 Missed"]]);
      await w.ask("retry bill --all --wait");
      expect(w.dates().at(-1)).toBe("01-16");
    }));

  it("are open too if an earlier one still waits at that second edit", () =>
    withBilling({ bill: { ...DATED, schedule: "0 10,22 * * *" } }, async (w) => {
      await skipTo(w, "2027-01-14T23:00Z");
      await edit(w, { suspend: true });
      await skipTo(w, "2027-01-16T11:00Z");
      await edit(w, { schedule: "0 22 * * *" });
      await edit(w, { schedule: "0 22 * * 5" });
      await edit(w, { suspend: false });
      await w.ask("retry bill --all --wait");
      expect(w.dates()).toEqual(["01-14", "01-15", "01-16"]);
    }));

  it("are open if the new schedule lacks them", () =>
    withBilling({ bill: QUEUE }, async (w) => {
      await editOnMonday(w, "0 2 * * 1");
      expect([w.dates(), w.open()]).toEqual([["01-15", "01-18"], ["01-16T02:00 Missed 2"]]);
      await w.ask("retry bill --all --wait");
      expect(w.dates().slice(2)).toEqual(["01-16", "01-17"]);
      await w.ask("history bill --periods --check");
    }));
});

describe("an edit of the zone", () => {
  it("skips each date that the old zone has had", () =>
    withBilling({ bill: { ...DATED, timeZone: "Australia/Sydney" } }, async (w) => {
      await skipTo(w, "2027-01-14T16:00Z");
      await skipTo(w, "2027-01-15T16:00Z");
      await edit(w, { schedule: "0 22 * * *", timeZone: "America/New_York" });
      await skipTo(w, "2027-01-18T04:00Z");
      expect([w.dates(), w.open()]).toEqual([["01-15", "01-16", "01-17"], []]);
    }));

  it("is remembered by the next edit", () =>
    withBilling(
      { bill: { ...DATED, schedule: "0 0 * * *", timeZone: "Europe/Berlin" } },
      async (w) => {
        await skipTo(w, "2027-01-15T09:00Z");
        await edit(w, { timeZone: "UTC" });
        expect(await w.ask("list --problems")).toBe("");
        await edit(w, { schedule: "0 22 * * *" });
        await skipTo(w, "2027-01-16T23:00Z");
        expect([w.dates(), w.open()]).toEqual([["01-15", "01-16"], []]);
      },
    ));

  it("opens a date whose new time is before the last run", () =>
    withBilling(
      { bill: { ...DATED, schedule: "0 22 * * *", timeZone: "America/New_York" } },
      async (w) => {
        await skipTo(w, "2027-01-15T04:00Z");
        await edit(w, { schedule: "0 4 * * *", timeZone: "Australia/Sydney" });
        expect(w.open()).toEqual(["01-15T03:00 Missed"]);
        await w.ask("retry bill --all --wait");
        await skipTo(w, "2027-01-15T18:00Z");
        expect(w.dates()).toEqual(["01-14", "01-15", "01-16"]);
        await w.ask("history bill --periods --check");
      },
    ));

  it("leaves an open time its date", () =>
    withBilling(
      { bill: { ...DATED, schedule: "0 0 * * *", timeZone: "Europe/Berlin" } },
      async (w) => {
        await skipTo(w, "2027-01-16T09:00Z");
        await edit(w, { timeZone: "UTC" });
        await w.ask("retry bill --all --wait");
        expect(w.dates()).toEqual(["01-16", "01-15"]);
      },
    ));
});

it("a date is open if a resume has dropped its first run, and an edit removes its second", () =>
  withBilling({ bill: { ...DATED, schedule: "0 6,18 * * *", onResume: "FromNow" } }, async (w) => {
    await skipTo(w, "2027-01-14T19:00Z");
    await w.ask("suspend bill");
    await skipTo(w, "2027-01-15T07:00Z");
    await w.ask("resume bill");
    await w.wait();
    await edit(w, { schedule: "0 6 * * *" });
    expect(w.open()).toHaveLength(1);
    await w.ask("retry bill --all --wait");
    await skipTo(w, "2027-01-16T07:00Z");
    expect(w.dates()).toEqual(["01-14", "01-15", "01-16"]);
  }));
