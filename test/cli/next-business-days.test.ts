import { readFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { rfc3339 } from "../../src/base/text.ts";
import { call } from "../../tools/lab/call.ts";
import { itInAll } from "../harness/long.ts";

async function answers(...questions: object[]): Promise<unknown[]> {
  const { out } = await call(
    ["next", "--jsonl"],
    questions.map((one) => JSON.stringify(one)).join("\n"),
  );
  return out
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
}

itInAll("10,000 seeded schedules start when numpy.busday_offset says", async () => {
  const packed = readFileSync(new URL("../vectors/business-days.tsv.gz", import.meta.url));
  const vectors = gunzipSync(packed)
    .toString()
    .split("\n")
    .map((line) => {
      const [schedule, timeZone, roll, offset, weekdays, today, after, closures, minutes] =
        line.split("\t");
      const date = (days: number) => rfc3339(Date.parse(today!) + days * 86_400_000).slice(0, 10);
      const time = (later: string) => rfc3339(1000 * (Number(after) + 60 * Number(later)));
      const excludes = [...closures!.matchAll(/(\S+):(\d+)/g)].map(([, first, length]) => ({
        dates: [`${date(Number(first))}/${date(Number(first) + Number(length) - 1)}`],
      }));
      const businessDays = { roll, offset: Number(offset), weekdays };
      return {
        question: { schedule, timeZone, businessDays, excludes, after: time("0"), count: 4 },
        wanted: { next: minutes!.split(" ").map(time) },
      };
    });
  const got = await answers(...vectors.map(({ question }) => question));
  expect(got).toHaveLength(10_000);
  const wrong = vectors
    .map((one, i) => ({ ...one, got: got[i] }))
    .filter((one) => JSON.stringify(one.got) !== JSON.stringify(one.wanted));
  expect(wrong.slice(0, 3)).toEqual([]);
});

test("the flags give the same fields, and two runs of one moment get two lines", async () => {
  const flags = ["--roll=Preceding", "--offset", "-1", "--after=2027-01-01T00:00:00Z", "--count=2"];
  expect(await call(["next", "--schedule", "0 18 30,31 1 *", ...flags])).toEqual({
    code: 0,
    out: "2027-01-28T18:00:00Z\n".repeat(2),
    error: "",
  });
});

test.each([
  [{ businessDays: { roll: "Next" } }, 'businessDays.roll: Unsupported value: "Next"'],
  [{ businessDays: { offset: 61 } }, "businessDays.offset: Invalid value: 61"],
  [{ businessDays: { weekdays: "Monday" } }, "such as MON-FRI"],
  [{ businessDays: {}, schedule: "@every 24h" }, 'cannot move "@every 24h"'],
  [
    { businessDays: {}, excludes: [{ dates: ["2027-01-01/9999-12-31"] }] },
    "no business day in the 366 days from 2027-01-01",
  ],
  [{ excludes: [{ calendar: "holidays" }] }, "List its days as dates"],
  [{ excludes: [null] }, "excludes[0]"],
  [{ excludes: "2027-01-01" }, "excludes: Invalid value"],
])("%j is refused with its reason", async (fields, text) => {
  expect(await answers({ schedule: "@monthly", ...fields })).toEqual([
    { error: expect.stringContaining(text) },
  ]);
});
