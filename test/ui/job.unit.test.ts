/** What the page of one LockedCronJob says. */
import { describe, expect, it } from "vitest";
import type { LockedCronJob, LockedCronJobSpec } from "../../src/api/types.ts";
import { lineOf } from "../../src/domain/formats/past-run.ts";
import { durationsOf } from "../../src/ui/job/durations.ts";
import { partsOf, timeInWords } from "../../src/ui/job/schedule.ts";
import { fieldsOf } from "../../src/ui/job/fields.ts";
import { writtenTimes } from "../../src/client/facts/schedule.ts";
import { objectOfSample, pastRuns, type Sample } from "../../tools/samples/jobs.ts";

const HOUR = 3_600_000;
const NOW = Date.parse("2026-12-24T03:00:00Z");

const sample: Sample = { key: "team/report", schedule: "0 2 * * *", minutes: 30, failsEach: 5 };
const jobWith = (spec: Partial<LockedCronJobSpec>): LockedCronJob =>
  objectOfSample({ ...sample, spec });

describe("the schedule in words", () => {
  it.each([
    ["0 2 * * *", "At 02:00 each day"],
    ["0 22 L * *", "At 22:00, on the last day of the month"],
    ["0 3 * * FRI#2", "At 03:00, on the second Friday of the month"],
    ["*/10 * * * * *", "Every 10 seconds"],
    ["@every 90m", "Every 1 h 30 min"],
    ["0 9 , * *", "Never"],
    ["+5 2 * * *", "At 02:05 each day"],
  ])("%s: %s", (schedule, words) => {
    expect(partsOf(jobWith({ schedule })).map((part) => part.words)).toEqual([words]);
  });

  it("has a number for each H, as the operator has", () => {
    const object = jobWith({ schedule: "H 4 * * *" });
    const [part] = partsOf(object);
    expect(part?.expression).toBe(writtenTimes(object)?.resolved[0]?.schedule);
    expect(part?.words).toMatch(/^At 04:\d\d each day$/);
  });
});

describe("the next time in words", () => {
  const berlin = partsOf(jobWith({ timeZone: "Europe/Berlin" }));
  const at = Date.parse("2026-12-25T01:00:00Z");

  it("names the days of the reader's calendar, though the other clock shows another day", () => {
    expect(timeInWords(at, NOW, berlin, () => -5 * HOUR)).toBe(
      "Fri 25 Dec 02:00 in Berlin, tomorrow 20:00 for you",
    );
  });

  it("says it once if both clocks show the same", () => {
    expect(timeInWords(at, NOW, berlin, () => HOUR)).toBe("tomorrow 02:00");
  });

  it("is in the time zone of the schedule that has it, also with jitter", () => {
    const { schedule: _, ...spec } = jobWith({}).spec;
    const schedules = [
      { schedule: "0 9 * * *" },
      { schedule: "0 22 * * *", timeZone: "Asia/Tokyo" },
    ];
    const parts = partsOf({ ...jobWith({}), spec: { ...spec, schedules } });
    expect(timeInWords(Date.parse("2026-12-24T13:05:00Z"), NOW, parts, () => 0)).toBe(
      "today 22:05 in Tokyo, 13:05 for you",
    );
  });
});

describe("durations", () => {
  it("are in a unit that people read, with failed runs apart", () => {
    const found = durationsOf(pastRuns(sample, 10, NOW).map(lineOf));
    expect(found?.unit).toBe("min");
    const [, succeeded, others, usual] = found?.data ?? [];
    expect(succeeded?.filter((value) => value !== null)).toHaveLength(8);
    expect(others?.filter((value) => value !== null)).toHaveLength(2);
    expect(usual?.[0]).toBeCloseTo((found?.usual ?? 0) / 60);
  });
});

describe("the settings", () => {
  const valuesOf = (spec: Partial<LockedCronJobSpec>) =>
    Object.fromEntries(
      fieldsOf(jobWith(spec).spec)
        .flatMap(({ fields }) => fields)
        .map(({ path, value, isDefault }) => [path, isDefault ? `${value} (default)` : value]),
    );

  it("have the defaults that apply", () => {
    expect(valuesOf({ lock: { atMostSeconds: 7_200 } })).toMatchObject({
      timeZone: "UTC (default)",
      concurrencyPolicy: "Forbid (default)",
      "catchUp.policy": "Latest (default)",
      "lock.atMostSeconds": "7200 (2 h)",
    });
  });

  it("leave out what has no effect, and say what another field decides", () => {
    expect(valuesOf({})).not.toHaveProperty("queueLimit");
    expect(valuesOf({ concurrencyPolicy: "Queue" })).toMatchObject({
      "catchUp.policy": "All",
      queueLimit: "100 (default)",
    });
  });
});
