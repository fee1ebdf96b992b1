import { expect, it } from "vitest";
import { createScheduleCache } from "../../src/controller/caches/schedules.ts";
import { createJobState } from "../../src/controller/caches/job-state.ts";
import { excludedTimes, type CalendarResult } from "../../src/domain/schedule/index.ts";
import { aLockedCronJob, NOON } from "../../tools/samples/objects.ts";

const KEY = "team/report";

it("reads a schedule once, however often the object changes otherwise", () => {
  const jobState = createJobState();
  const cache = createScheduleCache(undefined, undefined, jobState);
  const first = cache.of(KEY, aLockedCronJob({ schedule: "H * * * *" }));
  expect(cache.of(KEY, aLockedCronJob({ schedule: "H * * * *", suspend: true }))).toBe(first);
  expect(cache.of("team/other", aLockedCronJob({ schedule: "H * * * *" }))).not.toBe(first);
  jobState.jobDeleted(KEY);
  expect(cache.of(KEY, aLockedCronJob({ schedule: "H * * * *" }))).not.toBe(first);
});

it("reads a schedule once for all that have it, unless it depends on their names", () => {
  const cache = createScheduleCache();
  const both = (edit: object) =>
    [KEY, "team/other"].map((key) => cache.of(key, aLockedCronJob(edit))) as [object, object];
  const [a, b] = both({ schedule: "5 * * * *" });
  expect(a).toBe(b);
  const [c, d] = both({ schedule: "5 * * * *", jitterSeconds: 60 });
  expect(c).not.toBe(d);
});

it.each([
  { schedule: "5 * * * *" },
  { timeZone: "Europe/Berlin" },
  { dstPolicy: "RunOnce" },
  { hashSeed: "x" },
  { jitterSeconds: 1 },
  { notBefore: "2026-01-01T00:00:00Z" },
  { notAfter: "2026-01-01T00:00:00Z" },
  { excludes: [{ dates: ["2026-01-01"] }] },
] as const)("reads it again when %j changes", (edit) => {
  const cache = createScheduleCache();
  const first = cache.of(KEY, aLockedCronJob());
  expect(cache.of(KEY, aLockedCronJob(edit))).not.toBe(first);
});

it("tells the names that schedules have now: a run bears them, though no tick is another one", () => {
  const cache = createScheduleCache();
  const namesOf = (name: string): unknown => {
    const { schedule: _, ...spec } = aLockedCronJob().spec;
    const schedules = [{ schedule: "0 * * * *", name }];
    const parsed = cache.of(KEY, { ...aLockedCronJob(), spec: { ...spec, schedules } });
    return parsed.ok ? parsed.schedule.namesAt(NOON) : parsed.message;
  };
  expect(namesOf("hourly")).toEqual(["hourly"]);
  expect(namesOf("renamed")).toEqual(["renamed"]);
});

it("parses a schedule again when its calendar has changed", () => {
  const at = Date.UTC(2027, 0, 1) / 1000;
  const day = (n: number): CalendarResult => {
    const from = at + n * 86_400;
    const times = excludedTimes({ readings: [{ from, to: from + 86_400 }], instants: [] });
    return { ok: true, times };
  };
  let calendar = day(0);
  const cache = createScheduleCache(() => calendar);
  const owner = aLockedCronJob({ schedule: "@daily", excludes: [{ calendar: "holidays" }] });
  const next = (): number | null => {
    const parsed = cache.of(KEY, owner);
    return parsed.ok ? parsed.schedule.next(at * 1000 - 1) : null;
  };
  expect(next()).toBe((at + 86_400) * 1000);
  expect(cache.of(KEY, owner)).toBe(cache.of(KEY, owner));
  calendar = day(1);
  expect(next()).toBe(at * 1000);
});

it("parses a schedule once while its calendar is missing", () => {
  const cache = createScheduleCache(() => ({ ok: false, message: "there is no calendar" }));
  const owner = aLockedCronJob({ excludes: [{ calendar: "holidays" }] });
  expect(cache.of(KEY, owner)).toBe(cache.of(KEY, owner));
});
