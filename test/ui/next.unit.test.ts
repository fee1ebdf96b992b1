import { describe, expect, test } from "vitest";
import type { LockedCronJobSpec, LockedCronJobStatus } from "../../src/api/types.ts";
import { lineOf } from "../../src/domain/formats/past-run.ts";
import { rowOf } from "../../src/ui/grid/rows.ts";
import { changesOf, hoursOf, rangeOf } from "../../src/ui/next/clock.ts";
import { loadOf, quietest } from "../../src/ui/next/load.ts";
import { inOrder } from "../../src/ui/next/pipelines.ts";
import { planOf, type Plan } from "../../src/ui/next/plan.ts";
import { inSteps } from "../../src/ui/next/steps.ts";
import { barsText, loadText, nextText, notesOf } from "../../src/ui/next/words.ts";
import { timeOf, utc } from "../../src/ui/parts/clock.ts";
import { usualSeconds } from "../../src/ui/runs/usual.ts";
import { at, aLockedCronJob, HOUR, MINUTE, NOON } from "../../tools/samples/objects.ts";

const DAY = { from: NOON, to: NOON + 24 * HOUR };

/** Its runs took 10, 30 and 50 minutes. */
function planned(spec: Partial<LockedCronJobSpec>, status: LockedCronJobStatus = {}): Plan {
  const lines = [50, 10, 30].map((minutes) =>
    lineOf({ tick: NOON, outcome: "Succeeded", reason: "", seconds: minutes * 60, replica: "me" }),
  );
  const row = rowOf({ ...aLockedCronJob(spec), status }, NOON);
  return planOf(row, usualSeconds(lines), NOON, DAY);
}

const textOf = (plan: Plan): string => barsText(plan.bars, utc);

describe("a job in the next 24 hours", () => {
  test("has runs as long as they usually take", () => {
    const plan = planned({ schedule: "0 3,15 * * *" });
    expect(textOf(plan)).toBe("15:00 to 15:30, 03:00 to 03:30");
    expect(nextText(plan, utc, DAY)).toBe("15:00, takes 30 min");
  });

  test.each([
    // The run of 15:10 is missed, because only the latest one starts late.
    ["Forbid", "15:00 to 15:30, 15:30 to 16:00"],
    ["Queue", "15:00 to 15:30, 15:30 to 16:00, 16:00 to 16:30"],
    ["Skip", "15:00 to 15:30"],
    ["Replace", "15:00 to 15:10, 15:10 to 15:20, 15:20 to 15:50"],
    ["Allow", "15:00 to 15:30, 15:10 to 15:40, 15:20 to 15:50"],
  ] as const)("does what %s says when a run is due before the last one ends", (policy, text) => {
    const plan = planned({ schedule: "0,10,20 15 * * *", concurrencyPolicy: policy });
    expect(textOf(plan)).toBe(text);
  });

  test("has a moved run at its new time, which only the status knows with a calendar", () => {
    const spec = { schedule: "0 6 3 * *", businessDays: { roll: "Preceding" } } as const;
    expect(textOf(planned(spec))).toBe("06:00 to 06:30");
    const withCalendar = (time: number) =>
      planned({ ...spec, excludes: [{ calendar: "holidays" }] }, { nextScheduleTimes: [at(time)] });
    expect(textOf(withCalendar(NOON + 18 * HOUR))).toBe("06:00 to 06:30");
    expect(withCalendar(NOON + 800 * HOUR)).toMatchObject({ bars: [], next: NOON + 800 * HOUR });
  });

  test("counts the run that is active now, and the next one waits for it", () => {
    const status = { activeCount: 1, lastScheduleTime: at(NOON - 10 * MINUTE) };
    expect(textOf(planned({ schedule: "10 12 * * *" }, status))).toBe(
      "12:00 to 12:20, 12:20 to 12:50",
    );
  });

  test("has one bar for runs that follow each other closely", () => {
    const plan = planned({ schedule: "*/10 * 18 * * *" });
    expect(textOf(plan)).toBe("360 runs from 18:00 to 19:29");
    expect(plan.bars[0]?.atOnce).toBe(1);
    // So many are not all counted.
    expect(textOf(planned({ schedule: "* * * * * *" }))).toMatch(
      /^864\d\d runs from 12:00 to 12:\d\d tomorrow$/,
    );
  });

  test("continues the chain of @every", () => {
    const status = { nextScheduleTime: at(NOON + HOUR) };
    expect(textOf(planned({ schedule: "@every 10h" }, status))).toBe(
      "13:00 to 13:30, 23:00 to 23:30, 09:00 to 09:30",
    );
  });

  test("has no runs while it is suspended, and then starts the latest one that was missed", () => {
    expect(planned({ suspend: true }).bars).toEqual([]);
    const plan = planned({ schedule: "0 14 * * *", suspendUntil: at(NOON + 5 * HOUR) });
    expect(textOf(plan)).toBe("17:00 to 17:30");
    expect(barsText(plan.wanted, utc)).toBe("14:00 to 14:30");
    expect(notesOf(plan, utc, DAY)).toEqual(["Suspended until 17:00"]);
    expect(planned({ schedule: "0 14 * * *", suspendUntil: at(DAY.to + HOUR) }).bars).toEqual([]);
  });

  test("tells how many runs are excluded", () => {
    const plan = planned({ schedule: "0 */4 * * *", excludes: [{ dates: ["2026-01-01"] }] });
    expect(textOf(plan)).toMatch(/^00:00 to/);
    expect(notesOf(plan, utc, DAY)).toEqual(["2 runs excluded"]);
  });

  test("knows of a calendar only what the operator says", () => {
    const told = [NOON + 8 * HOUR, NOON + 12 * HOUR].map(at);
    const status = { nextScheduleTime: told[0] ?? "", nextScheduleTimes: told };
    const plan = planned({ schedule: "0 */4 * * *", excludes: [{ calendar: "feasts" }] }, status);
    expect(textOf(plan)).toMatch(/^20:00 to/);
    expect(notesOf(plan, utc, DAY)).toEqual(["1 run excluded", "Calendar feasts unknown"]);
  });
});

describe("how many run at once", () => {
  const run = (from: number, minutes: number) => ({
    from: NOON + from * MINUTE,
    to: NOON + (from + minutes) * MINUTE,
    runs: 1,
    atOnce: 1,
  });

  test("a run that ends is not counted beside the one that begins then", () => {
    const { most } = loadOf([run(0, 1), run(1, 2), run(2, 1)], DAY);
    expect(most.slice(0, 4)).toEqual([1, 1, 2, 0]);
  });

  test("names the busiest time and the quiet ones", () => {
    const often = Array.from({ length: 96 }, (_, i) => run(i * 15, 0.1));
    const load = loadOf([...often, run(60, 120), run(90, 60)], DAY);
    expect(loadText(load, utc, DAY)).toBe(
      "Busiest: 13:30, 3 runs at once. Longest quiet time: 15:00 to 12:00, few runs.",
    );
    const late = { ...DAY, from: DAY.from + 600_000, to: DAY.to + 600_000 };
    expect(loadText(loadOf([run(15, 1)], late), utc, late)).toBe("Busiest: 12:15, 1 run at once.");
    expect(quietest(loadOf([run(0, 24 * 60)], DAY), 0)).toBeUndefined();
  });
});

describe("the clock of the reader", () => {
  /** In Berlin, clocks go back on 25 October 2026 at 03:00, and forward on 28 March 2027 at 02:00. */
  const BACK = Date.UTC(2026, 9, 25, 1);
  const FORWARD = Date.UTC(2027, 2, 28, 1);
  const berlin = (now: number): number => (now < BACK || now >= FORWARD ? 2 : 1) * HOUR;
  const around = (change: number) => ({ from: change - 5 * HOUR, to: change + 19 * HOUR });

  test.each([
    ["back", BACK, "00:00 03:00 06:00 09:00 12:00 15:00 18:00", 4],
    ["forward", FORWARD, "21:00 00:00 03:00 06:00 09:00 12:00 15:00 18:00 21:00", 2],
  ])("shows its own hours when clocks go %s", (_, change, hours, apart) => {
    const marks = hoursOf(berlin, around(change));
    expect(marks.map(({ text }) => text).join(" ")).toContain(hours);
    const times = new Map(marks.map((mark) => [mark.text, mark.at]));
    expect(((times.get("03:00") ?? 0) - (times.get("00:00") ?? 0)) / HOUR).toBe(apart);
    expect(changesOf(berlin, around(change))).toEqual([change]);
  });

  test("a job tells what a clock change does to it", () => {
    const spec = {
      schedule: "30 2 * * *",
      timeZone: "Europe/Berlin",
      dstPolicy: "WallClock",
    } as const;
    const day = around(FORWARD);
    const plan = planOf(rowOf(aLockedCronJob(spec), day.from), undefined, day.from, day);
    expect(notesOf(plan, berlin, day)).toEqual(["02:30 does not run: clocks change"]);
  });

  test("finds a maintenance window over midnight", () => {
    const range = rangeOf("23:00", "01:30", DAY);
    expect(range).toEqual({ from: NOON + 11 * HOUR, to: NOON + 13.5 * HOUR });
    expect(rangeOf("23:00", "", DAY)).toBeUndefined();
    expect(timeOf(utc, NOON)).toBe("12:00");
  });
});

test("long work lets the browser do other things, and ends when it is not wanted", async () => {
  let [now, rests] = [0, 0];
  const stop = new AbortController();
  const pace = { now: () => now, rest: () => Promise.resolve(void rests++) };
  const work = (ms: number): number => (now += ms);
  expect(await inSteps([5, 5, 5, 5], work, stop.signal, pace)).toEqual([5, 10, 15, 20]);
  expect(rests).toBe(2);
  stop.abort();
  expect(await inSteps([5], work, stop.signal, pace)).toBeUndefined();
});

describe("a pipeline in the next 24 hours", () => {
  type Step = [after: string[], minutes?: number, status?: LockedCronJobStatus];
  function plansOf(schedule: string, steps: Record<string, Step>): Plan[] {
    const objects = Object.entries(steps).map(([name, [after, , status = {}]]) => {
      const spec = after.length === 0 ? {} : { after: after.map((one) => ({ name: one })) };
      return { ...aLockedCronJob({ schedule, ...spec }, { name }), status };
    });
    const plan = inOrder(objects, (object, upstreams) => {
      const minutes = steps[object.metadata.name]?.[1];
      return planOf(rowOf(object, NOON), minutes && minutes * 60, NOON, DAY, upstreams);
    });
    return objects.map(plan);
  }
  const mostOf = (plans: Plan[]): number =>
    Math.max(
      ...loadOf(
        plans.flatMap(({ bars }) => bars),
        DAY,
      ).most,
    );

  test("starts each step when its slowest upstream has ended, and names them all", () => {
    const plans = plansOf("0 15 * * *", {
      sum: [["a", "b", "c"], 5],
      a: [[], 10],
      b: [["a"], 30],
      c: [["a"], 20],
    });
    expect(plans.map(textOf)).toEqual([
      "15:40 to 15:45",
      "15:00 to 15:10",
      "15:10 to 15:40",
      "15:10 to 15:30",
    ]);
    expect(nextText(plans[0]!, utc, DAY)).toBe("15:40, takes 5 min, after a, b, c");
    expect(mostOf(plans)).toBe(2);
  });

  test("has one run at once in a chain that runs often, or whose lengths are unknown", () => {
    expect(mostOf(plansOf("*/5 * * * *", { a: [[], 1], b: [["a"], 1], c: [["b"], 1] }))).toBe(1);
    expect(mostOf(plansOf("0 15 * * *", { a: [[]], b: [["a"]], c: [["b"]] }))).toBe(1);
  });

  test("has the steps that wait for an active run", () => {
    const waiting = [
      {
        source: "Schedule",
        reason: "UpstreamPending",
        scheduledTime: at(NOON - HOUR),
        on: { name: "a" },
      },
    ];
    const plans = plansOf("0 11 1 1 *", {
      a: [[], 90, { activeCount: 1, lastScheduleTime: at(NOON - HOUR) }],
      b: [["a"], 10, { waiting } as LockedCronJobStatus],
    });
    expect(plans.map(textOf)).toEqual(["12:00 to 12:30", "12:30 to 12:40"]);
  });

  test("is planned despite a cycle and a missing job", () => {
    expect(plansOf("0 15 * * *", { a: [["b", "gone"]], b: [["a"]] })).toHaveLength(2);
  });
});
