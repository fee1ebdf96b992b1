/** A deploy reaches the clusters of a fleet one after the other, and the date of its edit still gets one run. */
import { describe, expect, it } from "vitest";
import { untilMinute, withBilling } from "./billing.ts";

const at = (minute: number) => ({ schedule: `${minute} 12 * * *` });
const timesOf = (periods: string[]) => periods.map((period) => period.replace(/.*-/, ""));

describe.each([
  ["eu", "us", "no"],
  ["us", "eu", "no"],
  ["eu", "us", "eu"],
] as const)(
  "with an edit in %s and then in %s, and %s cluster drained",
  (first, second, drained) => {
    it.each([
      ["a dropped date runs once", 6, 1],
      ["a second run is skipped", 1, 6],
    ])("%s", (_, old, edited) =>
      withBilling(at(old), async (billing) => {
        await untilMinute(2);
        billing[first].edit(at(edited));
        await untilMinute(3);
        if (drained !== "no") billing[drained].order("drained");
        await untilMinute(4);
        billing[second].edit(at(edited));
        await untilMinute(7.5);
        expect(timesOf(billing.periods)).toEqual(["1"]);
      }),
    );
  },
);
