/** A LockedCronJob may have neither a schedule nor a Job template in its spec. */
import { expect, it } from "vitest";
import type { LockedCronJob } from "../../src/api/types.ts";
import { EMPTY_HISTORY } from "../../src/domain/formats/history.ts";
import { newLedger } from "../../src/domain/formats/ledger.ts";
import { rowOf } from "../../src/ui/grid/rows.ts";
import { fieldsOf } from "../../src/ui/job/fields.ts";
import { partsOf, timeInWords } from "../../src/ui/job/schedule.ts";
import { planner } from "../../src/ui/next/plan.ts";
import { utc } from "../../src/ui/parts/clock.ts";
import { periodsOfSheet } from "../../src/ui/books/periods.ts";
import { sheetAt } from "../../src/ui/books/sheet.ts";
import { mainOf } from "../../src/ui/run/sources.ts";
import { runsOf } from "../../src/ui/runs/runs.ts";
import { sentenceOf } from "../../src/ui/why/explain.ts";
import { factsOf } from "../../src/ui/why/facts.ts";
import { aLockedCronJob, NOON } from "../../tools/samples/objects.ts";

const HOUR = 3_600_000;
const status = { nextScheduleTime: new Date(NOON + HOUR).toISOString() };
const object = { ...aLockedCronJob(), spec: {}, status } as LockedCronJob;

it("the view of the job has no schedule, and the defaults of the other fields", () => {
  expect(partsOf(object)).toEqual([]);
  expect(timeInWords(NOON + HOUR, NOON, [], utc)).toBe("today 13:00");
  const records = {
    object,
    ledger: newLedger({ owner: "", schedule: "", anchor: NOON }),
    past: [],
  };
  expect(
    periodsOfSheet(records, sheetAt("Days", NOON, "UTC"), NOON).filter(({ row }) => row),
  ).toEqual([]);
  const paths = fieldsOf(object.spec).flatMap(({ fields }) => fields.map(({ path }) => path));
  expect(paths).toContain("concurrencyPolicy");
});

it("its next run comes from the status", () => {
  const runs = runsOf({ object, ledger: undefined, history: EMPTY_HISTORY }, NOON);
  const asked = runs.map((run) => ({ object, run, now: NOON, timeZone: "UTC" }));
  expect(asked.map(sentenceOf)).toEqual([expect.stringMatching(/^The next run starts .*13:00/)]);
  expect(asked.flatMap(factsOf).map(({ name }) => name)).toEqual(["Scheduled", "Starts in"]);
});

it("the next 24 hours say that it has no schedule", () => {
  const plan = planner({ now: NOON, usualOf: () => undefined })(rowOf(object, NOON));
  expect(plan).toMatchObject({ runs: [], error: expect.stringContaining("schedule") });
});

it("its log has no main container", () => {
  expect(mainOf(object)).toBe("");
  expect(mainOf(aLockedCronJob())).not.toBe("");
});
