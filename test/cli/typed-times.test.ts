import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { looksLikeTime, readTypedTime } from "../../src/client/time/read.ts";
import { runNamed } from "../../src/client/periods/named-run.ts";
import { aLockedCronJob } from "../../tools/samples/objects.ts";
import { call, lockedCronJob } from "../../tools/lab/call.ts";

/** It is 1 January in Berlin already. */
const now = Date.parse("2026-12-31T23:30:00Z");
const read = (text: string, timeZone = "Europe/Berlin") =>
  readTypedTime("--from", text, { timeZone, now });

it.each([
  ["2026-11", "2026-10-31T23:00Z", "2026-11-30T23:00Z"],
  ["2026-12", "2026-11-30T23:00Z", "2026-12-31T23:00Z"],
  ["2028-02", "2028-01-31T23:00Z", "2028-02-29T23:00Z"],
  ["2026-10-25", "2026-10-24T22:00Z", "2026-10-25T23:00Z"],
  ["Today", "2026-12-31T23:00Z", "2027-01-01T23:00Z"],
  ["yesterday", "2026-12-30T23:00Z", "2026-12-31T23:00Z"],
  [" tomorrow ", "2027-01-01T23:00Z", "2027-01-02T23:00Z"],
])("%s lasts from %s until just before %s", (text, from, end) => {
  expect(read(text)).toEqual({ from: Date.parse(from), to: Date.parse(end) - 1 });
});

it.each([
  ["2026-07-01T06:00", "2026-07-01T04:00Z"],
  ["2026-11-01 6:00:30", "2026-11-01T05:00:30Z"],
  ["2026-11-01 06:00 -0500", "2026-11-01T11:00Z"],
  ["2026-10-25T02:30+01:00", "2026-10-25T01:30Z"],
  ["2026-11-01t06:00:00.250z", "2026-11-01T06:00:00.250Z"],
  ["now", "2026-12-31T23:30Z"],
])("%s is %s", (text, time) => {
  expect(read(text)).toEqual({ from: Date.parse(time), to: Date.parse(time) });
});

it.each(["America/Santiago", "America/Havana", "Africa/Cairo", "Australia/Lord_Howe"])(
  "each day of 2023 in %s begins and ends where Intl says",
  (timeZone) => {
    const { format } = new Intl.DateTimeFormat("sv", { timeZone });
    for (let day = 1; day <= 365; day++) {
      const date = new Date(Date.UTC(2023, 0, day)).toISOString().slice(0, 10);
      const { from, to } = read(date, timeZone);
      expect([from - 1, from, to, to + 1].map((time) => format(time) === date)).toEqual([
        false,
        true,
        true,
        false,
      ]);
    }
  },
);

it.each([
  [
    "2026-10-25 02:30",
    "Write 2026-10-25T02:30:00+02:00 for the first, or 2026-10-25T02:30:00+01:00",
  ],
  [
    "2027-03-28T02:30",
    "Write 2027-03-28T01:59:59+01:00 for just before the change, or 2027-03-28T03:00:00+02:00",
  ],
  ["01/02/2027", "Write 2027-02-01 for 1 Feb, or 2027-01-02 for 2 Jan"],
  ["31.01.2027 06:00", "Write 2027-01-31T06:00 for 31 Jan"],
  ["2027-1-2", "Write 2027-01-02 for 2 Jan"],
  ["2027-02-30", "does not exist"],
  ["2027-13", "does not exist"],
  ["2027-01-01T24:30", "does not exist"],
  ["2027-01-01Z", "is not a time"],
])("%s is refused with: %s", (text, advice) => {
  expect(looksLikeTime(text)).toBe(true);
  expect(() => read(text)).toThrow(`--from: "${text}" `);
  expect(() => read(text)).toThrow(advice);
});

it.each([
  ["16:28", "2026-10-20T14:28:20Z", "2026-10-20T16:28:00+02:00"],
  ["23:59", "2026-10-20T22:01:00Z", "2026-10-20T23:59:00+02:00"],
  ["02:30", "2026-10-25T08:00:00Z", /several.*02:30:00\+02:00.*02:30:00\+01:00/s],
  ["02:30", "2027-03-28T08:00:00Z", /no run within 24 hours/],
])("of a run in each minute, --run %s at %s gives %s", (text, time, result) => {
  const [object, at] = [aLockedCronJob({ timeZone: "Europe/Berlin" }), Date.parse(time)];
  const named = () =>
    runNamed({ object }, text, at, ({ from }) => (from <= at ? [{ tick: from }] : []));
  if (typeof result === "string") expect(named()).toBe(result);
  else expect(named).toThrow(result);
});

it("no day is read in UTC because the job's zone is not known", () => {
  expect(() => readTypedTime("--to", "today", { timeZone: undefined, now })).toThrow(
    "with an offset",
  );
});

it("next --after a month begins with the next one in the schedule's zone", async () => {
  const { out } = await call([
    "next",
    "--schedule=@daily",
    "--time-zone=Europe/Berlin",
    "--after=2026-12",
    "--count=1",
  ]);
  expect(out).toContain("2027-01-01T00:00:00+01:00");
});

it("the manual's table of moved periods has the dates of next -f", async () => {
  const job = lockedCronJob('schedule: "0 18 L * *"', "businessDays: { roll: Preceding }");
  const { out } = await call(["next", "-f", "-", "-o=json", "--after=2026-12", "--count=3"], job);
  const rows = (JSON.parse(out) as Record<string, string>[]).map((run) =>
    [run.previousTime, run.scheduledTime, run.previousMovedTime, run.movedTime]
      .map((time) => new Date(time!).toUTCString().slice(0, 11).replace(",", ""))
      .join(" | "),
  );
  expect(readFileSync("docs/schedules.md", "utf8").replaceAll(/ +/g, " ")).toContain(
    `| ${rows.join(" |\n| ")} |`,
  );
});
