/** A template that names its date or its period says that each time has work, whatever the policy starts. */
import { describe, expect, it } from "vitest";
import { resources } from "../../../src/kube/kinds.ts";
import { refuseCronJobController } from "../quarter/manifests.ts";
import { DATED, naming, withBilling, type Billing } from "./named-date.ts";
import { skipTo, statesOf } from "./open-times.ts";

/** Friday runs, and no replica sees Saturday and Sunday. */
async function outage(w: Billing) {
  await skipTo(w, "2027-01-15T02:00:05Z");
  await skipTo(w, "2027-01-18T02:00:05Z");
}

describe("after an outage", () => {
  it.each([
    ["its date", {}],
    ["its period", naming("PREVIOUS_TIME", "SCHEDULED_TIME")],
    ["its date, and has Skip", { concurrencyPolicy: "Skip" }],
    ["its date, and has a deadline", { startingDeadlineSeconds: 600 }],
  ])("the lost days are open in a job that names %s", (_, more) =>
    withBilling({ bill: { ...DATED, ...more } }, async (w) => {
      await outage(w);
      expect(w.dates()).toEqual(["01-15", "01-18"]);
      expect(w.open()).toEqual(["01-16T02:00 Missed 2"]);
      expect(await w.ask("list --problems")).toContain("bill");
      await w.ask("retry bill --all --wait");
      expect(w.periods("bill").slice(2)).toEqual([
        "01-15T02:00 01-16T02:00",
        "01-16T02:00 01-17T02:00",
      ]);
      await w.wait();
      expect(await w.ask("list --problems")).toBe("");
      await w.ask("history bill --periods --check");
    }),
  );

  it.each([
    ["names only its time", naming("SCHEDULED_TIME")],
    ["begins at its last success", naming("LAST_SUCCESS_TIME", "PREVIOUS_TIME")],
    ["has None", { catchUp: { policy: "None" } }],
  ])("nothing is open in a job that %s, and the proof fails", (_, more) =>
    withBilling({ bill: { ...DATED, ...more } }, async (w) => {
      await outage(w);
      expect(w.get("bill").status!.openTimes?.count ?? 0).toBe(0);
      expect(await statesOf(w, "bill")).toEqual(["Done", "LeftOut", "LeftOut", "Done"]);
    }),
  );

  it("the days before a template names its date are not open", () =>
    withBilling({ bill: { ...DATED, ...naming() } }, async (w) => {
      await outage(w);
      w.edit("bill", naming("SCHEDULED_DATE"));
      await skipTo(w, "2027-01-20T02:00:05Z");
      expect(w.open()).toEqual(["01-19T02:00 Missed"]);
    }));

  it("a dependent job gets the days that are repaired", () =>
    withBilling({ bill: DATED, mail: { after: [{ name: "bill" }] } }, async (w) => {
      await outage(w);
      await w.ask("retry bill --all --downstream --wait");
      await w.wait();
      expect(w.dates("mail").toSorted()).toEqual(["01-15", "01-16", "01-17", "01-18"]);
      await w.ask("history mail --periods --check");
    }));
});

it("the template of a taken-over CronJob counts, also while a deploy replaces that CronJob", () =>
  withBilling({}, async (w) => {
    w.stage.admit = refuseCronJobController;
    w.api.create(resources.cronJobs, { metadata: w.keyOf("bill"), spec: DATED } as never);
    const reference = { cronJobRef: { name: "bill" }, jobTemplate: undefined };
    w.create("bill", { ...reference, concurrencyPolicy: undefined });
    await w.wait();
    w.pods("bill", { seconds: 600 });
    await skipTo(w, "2027-01-16T02:00:05Z");
    expect(w.open()).toEqual(["01-15T02:00 Missed"]);
    w.api.delete("cronjobs", w.keyOf("bill"));
    await w.wait(700);
    expect(w.get("bill").status!.openTimes!.count).toBe(2);
  }));

it("a time that None drops stays Missed, and a retry can start it", () =>
  withBilling({ bill: { ...DATED, catchUp: { policy: "None" } } }, async (w) => {
    await skipTo(w, "2027-01-15T09:00Z");
    expect([w.open(), await statesOf(w, "bill")]).toEqual([[], ["Missed"]]);
    await w.ask("retry bill --run 2027-01-15 --wait");
    expect(w.dates()).toEqual(["01-15"]);
  }));

it.each([
  [undefined, ["01-15T02:00 Missed"]],
  ["FromNow", []],
])("after a suspension with onResume %s, these are open: %s", (onResume, open) =>
  withBilling({ bill: { ...DATED, onResume } }, async (w) => {
    await w.ask("suspend bill");
    await w.wait();
    await skipTo(w, "2027-01-16T09:00Z");
    await w.ask("resume bill");
    await w.wait();
    expect(w.open()).toEqual(open);
  }),
);

it.each([
  ["Skip", []],
  ["Replace", ["01-14T12:01 InDoubt"]],
])("after a long run with %s, these are open: %s", (concurrencyPolicy, open) =>
  withBilling(
    { bill: { schedule: "1,2 * * * *", concurrencyPolicy, ...naming("PREVIOUS_TIME") } },
    async (w) => {
      w.pods("bill", { seconds: 90 });
      await w.until("12:04:00");
      expect(w.open()).toEqual(open);
    },
  ),
);

describe("with several runs a day", () => {
  const SIX_HOURLY = { ...DATED, schedule: "0 */6 * * *" };

  it("a date is open only while none of its runs has succeeded", () =>
    withBilling({ bill: SIX_HOURLY }, async (w) => {
      const runAt = async (time: string, fails: boolean) => {
        w.pods("bill", { fails });
        await skipTo(w, `2027-01-${time}:00:05Z`);
        return w.open();
      };
      await runAt("14T18", false);
      expect(await runAt("15T00", true)).toEqual(["01-15T00:00 Failed"]);
      expect(await runAt("15T06", true)).toEqual(["01-15T00:00 Failed"]);
      expect(await runAt("15T12", false)).toEqual([]);
      expect(await runAt("15T18", true)).toEqual([]);
      expect(await statesOf(w, "bill")).toEqual(["Done", "Failed", "Failed", "Done", "Failed"]);
    }));

  it("an outage leaves one open time for each whole date", () =>
    withBilling({ bill: SIX_HOURLY }, async (w) => {
      await skipTo(w, "2027-01-15T00:00:05Z");
      await skipTo(w, "2027-01-18T07:00Z");
      expect(w.open()).toEqual(["01-14T18:00 Missed", "01-16T00:00 Missed", "01-17T00:00 Missed"]);
      await w.ask("retry bill --all --wait");
      expect(w.dates()).toEqual(["01-15", "01-18", "01-14", "01-16", "01-17"]);
    }));

  it("each time is open if the template names its period too", () =>
    withBilling(
      { bill: { ...SIX_HOURLY, ...naming("SCHEDULED_DATE", "PREVIOUS_TIME") } },
      async (w) => {
        await skipTo(w, "2027-01-15T07:00Z");
        expect(w.open()).toEqual(["01-14T18:00 Missed 2"]);
      },
    ));
});

it.each([
  [["SCHEDULED_DATE"], /^The work of that date is not done/m, true],
  [
    ["SCHEDULED_TIME"],
    /^The next run gets its period.* If the program reads only its date/m,
    false,
  ],
  [["SCHEDULED_DATE", "PREVIOUS_TIME"], /^The next run gets its period in \w+\.$/m, false],
])(
  "skip and the proof say what becomes of the work of a job that names %j",
  (names, text, isLost) =>
    withBilling({ bill: { ...DATED, ...naming(...names) } }, async (w) => {
      await skipTo(w, "2027-01-15T03:00Z");
      expect(await w.ask("skip bill --next")).toMatch(text);
      await skipTo(w, "2027-01-16T03:00Z");
      await skipTo(w, "2027-01-17T03:00Z");
      expect(w.dates()).toEqual(["01-15", "01-17"]);
      const proof = await w.ask("history bill --periods --check");
      expect(/skipped and are not done.*: 2027-01-16\.$/m.test(proof)).toBe(isLost);
    }),
);
