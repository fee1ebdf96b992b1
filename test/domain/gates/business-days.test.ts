/** Decisions and the status with businessDays. 31 January 2027 is a Sunday. */
import { describe, expect, it } from "vitest";
import type { LockedCronJobSpec } from "../../../src/api/types.ts";
import { dueUpTo, lastDueTime } from "../../../src/client/facts/moved.ts";
import { at, HOUR } from "../../../tools/samples/objects.ts";
import { factsOf, statusIn, stepIn, type World } from "./world.ts";
import { carryOver } from "../../../src/domain/ledger/backlog.ts";

const SUNDAY = Date.UTC(2027, 0, 31, 18);
const [FRIDAY, MONDAY] = [SUNDAY - 48 * HOUR, SUNDAY + 24 * HOUR];
const LAST = { schedule: "0 18 L * *" };
const NOTED = {
  anchor: Date.UTC(2027, 0, 15),
  moved: true,
} as const;

describe.each([
  ["Preceding", FRIDAY],
  ["Following", MONDAY],
] as const)("a Sunday with %s", (roll, moved) => {
  const world = (now: number, spec: LockedCronJobSpec = {}): World => ({
    spec: { ...LAST, businessDays: { roll }, ...spec },
    ledger: NOTED,
    now,
  });

  it("starts at the moved time, under its unmoved one", () => {
    expect(stepIn(world(moved - 1))).toMatchObject({ do: "nothing", at: moved });
    expect(stepIn(world(moved))).toMatchObject({ do: "launch", tick: SUNDAY, reason: "Due" });
  });

  it("has its deadlines after the moved time", () => {
    const limits = { startingDeadlineSeconds: 60, successDeadlineSeconds: 3600 };
    expect(stepIn(world(moved + 60_000, limits)).do).toBe("launch");
    expect(stepIn(world(moved + 61_000, limits))).toMatchObject({ do: "miss", tick: SUNDAY });
    expect(statusIn(world(moved - HOUR, limits)).successDeadline).toEqual({
      scheduledTime: at(SUNDAY),
      time: at(moved + HOUR),
    });
  });

  it("is shown with both times, and can be backfilled once it has been due", () => {
    const seen = (one: World) => ({ ...factsOf(one).owner, status: statusIn(one) });
    const hidden = { excludes: [{ calendar: "holidays" }] };
    const before = seen(world(moved - HOUR, hidden));
    expect(before.status.movedTimes?.[0]).toEqual({ scheduledTime: at(SUNDAY), time: at(moved) });
    expect(dueUpTo(before, moved - HOUR)).toBeLessThan(SUNDAY);
    const after = seen({
      ...world(moved + HOUR, hidden),
      ledger: { ...NOTED, lastTick: SUNDAY, lastLaunched: SUNDAY },
    });
    expect(lastDueTime(after)).toBe(at(moved));
    expect(dueUpTo(after, moved + HOUR)).toBe(Math.max(SUNDAY, moved + HOUR));
  });
});

it("an edit records a time that waits for its moved run, if it passes over that time", () => {
  const [old, edited] = ["0 18 L * *", "0 6 L * *"].map((schedule) =>
    factsOf({ spec: { schedule, businessDays: {} }, ledger: NOTED }),
  );
  if (!old?.schedule.ok || !edited?.schedule.ok) throw new Error("a schedule is not valid");
  const { dropped } = carryOver(
    old.ledger,
    old.schedule.schedule,
    edited.schedule.schedule,
    MONDAY - HOUR,
  );
  expect(dropped).toEqual({ last: SUNDAY, count: 1, newest: [SUNDAY] });
});
