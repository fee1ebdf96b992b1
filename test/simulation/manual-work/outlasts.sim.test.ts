/** A trigger bills its date before the scheduled run does. The proof shows that repetition, whatever happens between the two. */
import { expect, it } from "vitest";
import { untilMinute, withBilling } from "../fleet/billing.ts";
import { DATED, withBilling as withJobs } from "../requests/named-date.ts";
import { skipTo, statesOf } from "../requests/open-times.ts";
import type { World } from "../requests/world.ts";

it("also if another cluster of the fleet has the scheduled run", () =>
  withBilling({ jobTemplate: DATED.jobTemplate, schedule: "2 12 * * *" }, async (billing) => {
    const { eu, us, periods } = billing;
    await untilMinute(0.5);
    eu.api.patch(
      "lockedcronjobs",
      { namespace: "team", name: "bill" },
      { metadata: { annotations: { "lockedcron.io/trigger": "early" } } },
    );
    await untilMinute(1);
    eu.order("drained");
    await untilMinute(3);
    expect(periods.map((one) => one.slice(0, 2))).toEqual(["eu", "us"]);
    for (const site of [eu, us]) expect(await site.faults(1, 3)).toEqual(["Repeated -1438-2"]);
  }));

it.each([
  ["an edit to a later hour", (w: World) => w.edit("bill", { schedule: "0 4 * * *" })],
  ["an edit to an earlier hour", (w: World) => w.edit("bill", { schedule: "0 1 * * *" })],
  [
    "a re-creation",
    async (w: World) => {
      w.api.delete("lockedcronjobs", w.keyOf("bill"));
      await w.wait();
      w.create("bill", DATED);
    },
  ],
])("also after %s", (_, change) =>
  withJobs({ bill: DATED }, async (w) => {
    await skipTo(w, "2027-01-15T02:00:00Z");
    await skipTo(w, "2027-01-16T00:10:00Z");
    w.annotate("bill", { "lockedcron.io/trigger": "early" });
    await w.wait();
    await change(w);
    await w.wait();
    for (const day of [16, 17]) await skipTo(w, `2027-01-${day}T05:00:00Z`);
    expect(w.dates()).toEqual(["01-15", "01-16", "01-16", "01-17"]);
    expect(await statesOf(w, "bill")).toEqual(["Done", "Repeated", "Done"]);
  }),
);
