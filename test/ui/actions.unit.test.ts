import { expect, test } from "vitest";
import { backfillRequested } from "../../src/client/requests/backfill.ts";
import { timesIn } from "../../src/client/facts/schedule.ts";
import { resumed } from "../../src/client/requests/resume.ts";
import { suspended } from "../../src/client/requests/suspend.ts";
import { carryOut, changing, type Progress } from "../../src/ui/dialog/steps.ts";
import { fieldTime } from "../../src/ui/dialog/times.ts";
import { isInRange, readRange } from "../../src/ui/grid/range.ts";
import { aClient } from "../builders/client.ts";
import { aLockedCronJob, at, MINUTE, NOON } from "../../tools/samples/objects.ts";

test("a failure of one does not stop the others, and closing stops the rest", async () => {
  const told: Progress[] = [];
  const step = (text: string) => () => Promise.resolve(text);
  const steps = [step("a"), () => Promise.reject(new Error("b is refused")), step("c"), step("d")];
  const isWanted = (): boolean => (told.at(-1)?.done.length ?? 0) < 2;
  await carryOut(steps, { tell: (progress) => told.push(progress), isWanted });
  expect(told.at(-1)).toEqual({
    count: 4,
    done: ["a", "c"],
    failed: [{ text: "b is refused", again: steps[1] }],
  });
});

test("a change decides by the newest state of the object that the person has seen", async () => {
  const seen = aLockedCronJob();
  const written: unknown[] = [];
  const client = aClient({
    get: () => Promise.resolve({ ...seen, status: { activeCount: 2 } }),
    list: () => Promise.resolve({ items: [] }),
    raw: () => Promise.resolve({}),
    patch: (_: unknown, __: unknown, patch: unknown) => Promise.resolve(written.push(patch)),
  });
  const change = changing(client, seen, (object) =>
    suspended(object, { id: "a", until: Infinity }, NOON),
  );
  expect(await change()).toMatch(/: suspended; 2 active runs continue$/);
  expect(written).toMatchObject([{ body: { metadata: { uid: seen.metadata.uid } } }]);
  const another = aClient({ get: () => Promise.resolve(aLockedCronJob({}, { uid: "another" })) });
  const refused = changing(another, seen, () => ({ text: "" }));
  await expect(refused()).rejects.toThrow("team/report: it was deleted and created again");
});

test.each([{ schedule: "* * * * *" }, { schedule: "@every 1m" }])(
  "the runs that were chosen are those that start again, for $schedule",
  (spec) => {
    const object = aLockedCronJob(spec);
    for (const count of [1, 3]) {
      const last = NOON + (count - 1) * MINUTE;
      expect(timesIn(object, NOON, last)).toEqual({ first: NOON, last, count });
      const wanted = { id: "again", from: NOON, to: last, policy: "Forbid" } as const;
      expect(backfillRequested({ object }, wanted, last).text).toContain(`from ${at(NOON)} on`);
    }
  },
);

test("a range has the runs between two cells, in whatever order they were chosen", () => {
  const range = readRange(`team/report/${NOON}/${NOON - MINUTE}`);
  expect(range).toEqual({ job: "team/report", from: NOON - MINUTE, to: NOON });
  expect(isInRange(range, "team/report", NOON)).toBe(true);
  expect(isInRange(range, "team/other", NOON)).toBe(false);
  expect(readRange("team/report/noon/1")).toBeUndefined();
});

test("an input field has the job's local time, with an offset only in a repeated hour", () => {
  const job = aLockedCronJob();
  const inBerlin = { ...job, spec: { ...job.spec, timeZone: "Europe/Berlin" } };
  expect(fieldTime(inBerlin, Date.parse("2026-10-31T23:00Z"))).toBe("2026-11-01 00:00");
  expect(fieldTime(inBerlin, Date.parse("2026-10-25T00:30Z"))).toBe("2026-10-25T02:30:00+02:00");
});

test("a pause that has just begun is not taken for a planned one by a clock that is a second behind", () => {
  const pauses = [{ id: "a", scope: "Job" as const, from: at(NOON) }];
  const object = { ...aLockedCronJob(), status: { pauses } };
  expect(resumed(object, { id: "b" }, NOON - 1_000).text).toMatch(/^resumed/);
  expect(resumed(object, { id: "b" }, NOON - MINUTE).text).toBe("the planned pause is cancelled");
});
