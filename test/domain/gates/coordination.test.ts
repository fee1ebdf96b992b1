import { describe, expect, it } from "vitest";
import { TRIGGER_ANNOTATION } from "../../../src/api/names.ts";
import { afterFailure } from "../../../src/domain/gates/retries.ts";
import { nextTry } from "../../../src/domain/ledger/retries.ts";
import { parseSpec } from "../../../src/domain/schedule/index.ts";
import { aLockedCronJob, aStartedRun, at, HOUR, NOON } from "../../../tools/samples/objects.ts";
import { behind, factsOf, statusIn, stepIn, type World } from "./world.ts";

const reasonOf = (world: World, type = "Ready") =>
  statusIn(world).conditions?.find((one) => one.type === type);

describe("maxActiveRuns", () => {
  it.each([
    ["Forbid", 2, true],
    ["Forbid", 1, false],
    ["Allow", 2, true],
    ["Allow", 1, false],
  ] as const)("with %s and %i, a second run starts: %s", (concurrencyPolicy, limit, starts) => {
    const world = { ...behind(), spec: { concurrencyPolicy, maxActiveRuns: limit } };
    expect(stepIn(world).do === "launch").toBe(starts);
  });
});

describe("retry", () => {
  const run = aStartedRun({ tick: NOON, mayRetry: true });
  const retry = { limit: 3, delaySeconds: 600 };
  const after = (end: object, own = run, spec: World["spec"] = { retry }) =>
    afterFailure(factsOf({ spec, ledger: { lastTick: NOON, runs: [own] } }), own, {
      at: NOON + 60_000,
      work: "Unfinished",
      ...end,
    });

  it("follows a failure after the delay, for the same time", () => {
    expect(after({}).retry).toMatchObject({ tick: NOON, at: NOON + 660_000 });
    expect(after({}, run, {})).toEqual({ note: "" });
  });

  it.each(["Finished", "Unknown", "Unseen"])(
    "does not follow work that is %s, and says that it is in doubt",
    (work) => {
      expect(after({ work })).toEqual({
        note: expect.stringMatching(/is in doubt$/),
      });
    },
  );

  it.each(["Fatal", undefined])("does not follow work that is %s", (work) => {
    expect(after({ work }).retry).toBeUndefined();
  });

  it("does not follow a Job that was deleted before its end was recorded", () => {
    expect(after({ isDeleted: true }).retry).toBeUndefined();
    expect(after({ isDeleted: false }).retry).toBeDefined();
  });

  it("does not follow a run that began before the field was set", () => {
    expect(after({}, aStartedRun({ tick: NOON })).retry).toBeUndefined();
  });

  it("yields to the next scheduled time, unless each time has to run", () => {
    const late = { retry: { limit: 1, delaySeconds: 7_200 } };
    expect(after({}, run, late).note).toContain("a newer run is due first");
    const all = { ...late, catchUp: { policy: "All" as const } };
    expect(after({}, run, all).retry).toBeDefined();
  });

  it("doubles the delay up to its bound, and ends at the limit", () => {
    const owner = aLockedCronJob({ retry: { limit: 4, delaySeconds: 10, maxDelaySeconds: 50 } });
    const delays: number[] = [];
    for (let next = nextTry(owner, run, 0); next !== undefined;) {
      delays.push(next.at / 1000);
      next = nextTry(owner, { ...run, manual: { kind: "retry", id: next.id } }, 0);
    }
    expect(delays).toEqual([10, 20, 40, 50]);
  });
});

describe("@manual and @at", () => {
  const once = (time: number) => ({ schedule: `@at ${at(time)}` });
  const YEAR = 8_760 * HOUR;

  it("@manual starts only a trigger, and is never late or suspended", () => {
    const world = { spec: { schedule: "@manual" }, now: NOON + YEAR };
    expect(stepIn(world).do).not.toBe("launch");
    expect(reasonOf(world)).toMatchObject({ status: "True", reason: "OnRequest" });
    expect(reasonOf(world, "Suspended")?.status).toBe("False");
    expect(statusIn(world).nextScheduleTime).toBeUndefined();
    expect(stepIn({ ...world, annotations: { [TRIGGER_ANNOTATION]: "a" } }).do).toBe("launch");
  });

  it("@at starts at its time, and is ready for ever after", () => {
    expect(stepIn({ spec: once(NOON) })).toMatchObject({ do: "launch", tick: NOON });
    expect(stepIn({ spec: once(NOON + HOUR) }).do).not.toBe("launch");
    const done = { spec: once(NOON), ledger: { lastTick: NOON }, now: NOON + YEAR };
    expect(stepIn(done).do).not.toBe("launch");
    expect(reasonOf(done)).toMatchObject({ status: "True", reason: "RunsOnce" });
  });

  it.each(["@at", "@at tomorrow", "@at 2027-01-04 24:00", "@at 2027-02-30T06:00:00Z"])(
    "%j is refused",
    (schedule) => expect(parseSpec({ schedule }, "team/report").ok).toBe(false),
  );
});
