import { describe, expect, it } from "vitest";
import { TRIGGER_ANNOTATION } from "../../../src/api/names.ts";
import type { LockedCronJobSpec } from "../../../src/api/types.ts";
import { pairRounds, runsSince } from "../../../src/domain/after/rounds.ts";
import { lineOf, type PastRun } from "../../../src/domain/formats/past-run.ts";
import { manualJobName } from "../../../src/domain/ledger/run-kind.ts";
import { at, HOUR, MINUTE, NOON } from "../../../tools/samples/objects.ts";
import { behind, statusIn, stepIn, type World } from "./world.ts";
import {
  after,
  failure,
  follower,
  HOURLY,
  job,
  MANUAL,
  missed,
  QUEUE,
  success,
  type Run,
} from "./pipeline.ts";

const REPLACED: PastRun = { ...success(NOON), outcome: "Stopped", reason: "Replaced", job: "a-1" };
const LEFT_OUT = [
  REPLACED,
  ...["Superseded", "JobAlreadyActive", "Suspended", "UpstreamSkipped"].map((reason) =>
    missed(NOON, reason),
  ),
];

describe("a daily job after an hourly one", () => {
  const DAILY = { schedule: "30 12 * * *", ...QUEUE };
  const day = (runs: Run[], now?: number, hourly: LockedCronJobSpec = HOURLY): World =>
    follower(
      { ...DAILY, ...after("hour") },
      [job("hour", hourly, [success(NOON - HOUR), ...runs])],
      now,
    );
  const STARTS = { do: "launch", tick: NOON + 30 * MINUTE };

  it.each([...LEFT_OUT, missed(NOON, "TooLate")])(
    "runs after the success that replaces an hour with $reason",
    (noon) => {
      expect(stepIn(day([noon], NOON + 40 * MINUTE)).reason).toBe("UpstreamPending");
      expect(stepIn(day([noon, NOON + HOUR])).reason).toBe("UpstreamPending");
      expect(stepIn(day([noon, success(NOON + HOUR)]))).toMatchObject(STARTS);
    },
  );

  it("waits through a step that has inherited several hours as one", () => {
    const [before, later] = [success(NOON - HOUR), success(NOON + 2 * HOUR)];
    const hour = job("hour", HOURLY, [before, missed(NOON + HOUR, "Superseded", 2), later]);
    const dayAfter = (last: Run): World => {
      const step = job(
        "step",
        after("hour"),
        [before, missed(NOON + HOUR, "UpstreamSkipped"), last],
        hour,
      );
      return follower({ ...DAILY, ...after("step") }, [hour, step], NOON + 3 * HOUR);
    };
    expect(stepIn(dayAfter(later.tick)).reason).toBe("UpstreamPending");
    expect(stepIn(dayAfter(later))).toMatchObject(STARTS);
  });

  it("asks for a repair of the replacement if that fails", () => {
    const [wait] = statusIn(day([REPLACED, failure(NOON + HOUR)])).waiting!;
    expect(wait!.message).toContain(`failed run ${at(NOON + HOUR)}`);
  });

  it("does not count the try of a trigger that has the second of a failed hour", () => {
    const tried = manualJobName("hour", { kind: "retry", id: "m123456789-2" }, NOON);
    const runs = [
      failure(NOON),
      { ...failure(NOON), job: "hour-m123456789" },
      { ...success(NOON), job: tried },
    ];
    expect(stepIn(day(runs)).reason).toBe("UpstreamFailed");
  });

  it("takes no later hour for one that has failed, or that had to run", () => {
    const next = success(NOON + HOUR);
    expect(stepIn(day([failure(NOON), next])).reason).toBe("UpstreamFailed");
    expect(stepIn(day([missed(NOON, "Deleted"), next])).reason).toBe("UpstreamFailed");
    const queued = day([missed(NOON, "TooLate"), next], undefined, { ...HOURLY, ...QUEUE });
    expect(stepIn(queued).reason).toBe("UpstreamFailed");
  });

  it.each([
    [
      "no later hour comes",
      day([REPLACED], NOON + 25 * HOUR, { ...HOURLY, notAfter: at(NOON + MINUTE) }),
    ],
    [
      "the other job has never run",
      follower({ ...DAILY, ...after("hand") }, [job("hand", MANUAL, [])], NOON + 25 * HOUR),
    ],
  ])("is missed, and not skipped, if %s", (_, world) => {
    expect(stepIn(world)).toMatchObject({ do: "miss", reason: "UpstreamFailed" });
  });
});

describe("a job that inherits its times", () => {
  const stepAfter = (noon: PastRun, policy: object = QUEUE) =>
    stepIn(follower({ ...after("hour"), ...policy }, [job("hour", HOURLY, [noon])], NOON + MINUTE));

  it.each(LEFT_OUT)("skips a time with $reason at once", (noon) => {
    expect(stepAfter(noon, {})).toMatchObject({
      do: "miss",
      tick: NOON,
      reason: "UpstreamSkipped",
    });
  });

  it.each(LEFT_OUT)(
    "with Queue misses a time with $reason at once, unless the next run gets it",
    (noon) => {
      const reason = noon.reason === "ScheduleChanged" ? "UpstreamSkipped" : "UpstreamFailed";
      expect(stepAfter(noon)).toMatchObject({ do: "miss", tick: NOON, reason });
    },
  );

  it.each(["TooLate", "CreateRefused", "Backfill"])("waits for a repair after %s", (reason) => {
    expect(stepAfter(missed(NOON, reason))).toMatchObject({
      do: "nothing",
      reason: "UpstreamFailed",
    });
  });
});

describe("manual parents", () => {
  /** `0-5` runs from noon until five minutes later and succeeds, and `0x` fails at noon. */
  const runsIn = (text: string): Run[] =>
    text.split(" ").map((word) => {
      const [from = 0, to = from] = word.split("-").map((minute) => Number.parseInt(minute, 10));
      const tick = NOON + from * MINUTE;
      return word.endsWith("x") ? failure(tick) : success(tick, (to - from) * 60);
    });

  it.each([
    ["either one may begin a round", "0-1 22-23", "2-3 20-21", [2, 20]],
    ["a success counts once", "0-1 20-21", "2-3", [2, undefined]],
    ["queued triggers pair in order behind a fast job", "0-5 5-10 10-15", "0-1 1-2 2-3", [0, 1, 2]],
    [
      "queued triggers pair in order behind a slow job",
      "0-1 1-2 2-3",
      "0-50 50-99 99-150",
      [0, 50, 99],
    ],
    ["the first job is repeated after its failure", "0x 10-11", "1-2", [1]],
    ["the other job is repeated after its failure", "0-1", "1x 10-11", [10]],
    [
      "both are repeated after a failure of the first",
      "0x 10-15 30-31",
      "1-2 11-12",
      [11, undefined],
    ],
    ["both are repeated after a failure of the other", "0-1 10-15", "1x 11-12", [1, 11]],
    [
      "a new round ends those without a partner",
      "0-1 1-2 20-21",
      "22-23",
      [undefined, undefined, 22],
    ],
    ["a success expires after waitSeconds", "90-91", "0-1", [undefined]],
  ])("%s", (_, left, right, minutes) => {
    const pairs = pairRounds(
      runsSince(job("left", MANUAL, runsIn(left)), 0),
      runsSince(job("right", MANUAL, runsIn(right)), 0),
      HOUR,
    );
    expect([...pairs.values()].map(({ time }) => time && (time - NOON) / MINUTE)).toEqual(minutes);
  });

  it("the child waits for this round's run, and is missed without one", () => {
    const last = success(NOON - HOUR);
    const child = (right: Run[], now?: number) =>
      stepIn(
        follower(
          after("left", "right"),
          [job("left", MANUAL, [last, success(NOON)]), job("right", MANUAL, [last, ...right])],
          now,
        ),
      );
    expect(child([]).message).toContain("trigger of right");
    expect(child([NOON + MINUTE]).reason).toBe("UpstreamPending");
    expect(child([success(NOON + MINUTE)])).toMatchObject({ do: "launch", tick: NOON });
    expect(child([], NOON + 25 * HOUR)).toMatchObject({ do: "miss", reason: "UpstreamFailed" });
  });

  it.each<[string, World]>([
    ["is active", behind({ tick: NOON })],
    ["is over", { ledger: { past: { count: 1, lines: [lineOf(success(NOON))] } } }],
  ])("a trigger does not share its second with a run that %s", (_, before) => {
    const world: World = {
      ...before,
      spec: { ...MANUAL, concurrencyPolicy: "Allow" },
      annotations: { [TRIGGER_ANNOTATION]: "b" },
    };
    expect(stepIn({ ...world, now: NOON + 500 })).toMatchObject({ do: "nothing", at: NOON + 1000 });
    expect(stepIn({ ...world, now: NOON + 1000 })).toMatchObject({
      do: "launch",
      tick: NOON + 1000,
    });
  });
});

describe("require: All", () => {
  const all = (name: string): LockedCronJobSpec => ({
    ...QUEUE,
    after: [{ name, require: "All" }],
  });
  const ago = (hours: number): number => NOON - hours * HOUR;
  /** The hours up to noon have succeeded, but for those with another line or none. */
  const hours = (count: number, others: Record<number, Run[]> = {}): Run[] =>
    Array.from({ length: count }, (_, i) => count - 1 - i).flatMap(
      (hour) => others[hour] ?? [success(ago(hour))],
    );
  const day = (runs: Run[], schedule = "0 12 * * *"): World =>
    follower({ schedule, ...all("hour") }, [job("hour", HOURLY, runs)]);
  const waitIn = (world: World) => statusIn(world).waiting?.[0];

  it("needs the hours of its period, and no other", () => {
    expect(stepIn(day(hours(25, { 24: [failure(ago(24))] })))).toMatchObject({
      do: "launch",
      tick: NOON,
    });
    expect(waitIn(day(hours(25, { 23: [failure(ago(23))] })))?.message).toContain(
      `failed run ${at(ago(23))}`,
    );
    expect(waitIn(day(hours(24, { 5: [ago(5)] })))?.reason).toBe("UpstreamPending");
  });

  it("names the hours that lack, and a backfill that repeats no success", () => {
    const { reason, message } = waitIn(
      day(hours(24, { 9: [], 8: [missed(ago(8), "Superseded", 2)], 3: [failure(ago(3))] })),
    )!;
    expect(reason).toBe("UpstreamFailed");
    expect(message).toContain(
      `lacks 3 of its 24 upstream runs: ${at(ago(9))} to ${at(ago(8))}, ${at(ago(3))}.`,
    );
    expect(message).toContain(`backfill of hour from ${at(ago(9))} to ${at(ago(8))}`);
  });

  it("takes no hour for granted that has no record", () => {
    expect(waitIn(day(hours(3)))?.message).toContain("lacks 21 of its 24");
    expect(waitIn(day(hours(24, { 1: [] })))?.message).toMatch(/lacks 1 of its 24.*in doubt/);
  });

  it("still lacks an hour when its neighbors are backfilled", () => {
    const again = (hour: number): PastRun => ({ ...success(ago(hour)), job: "hour-b123456789" });
    const group = hours(25, { 10: [], 9: [], 8: [missed(ago(8), "Suspended", 3)] });
    expect(waitIn(day([...group, again(9), again(8)]))?.message).toContain("lacks 1 of its 24");
    expect(waitIn(day([...hours(3), again(23)]))?.message).toContain("lacks 20 of its 24");
  });

  it("needs no time that an edit has dropped, or that the old schedule did not have", () => {
    expect(stepIn(day(hours(25, { 9: [], 3: [missed(ago(3.5), "ScheduleChanged")] }))).do).toBe(
      "launch",
    );
  });

  it("sees a month of hours, and says when a period has too many", () => {
    expect(stepIn(day(hours(744), "0 12 1 * *")).do).toBe("launch");
    expect(waitIn(day(hours(744, { 743: [failure(ago(743))] }), "0 12 1 * *"))?.message).toContain(
      "lacks 1 of its 744",
    );
    expect(waitIn(day(hours(1500), "0 12 1 1,11 *"))?.message).toContain("more than 1000 runs");
  });

  it("sees through a step the hours that its origin has missed together", () => {
    const lost = (reason: string, count: number) =>
      hours(24, { 9: [], 8: [missed(ago(8), reason, count)] });
    const hour = job("hour", HOURLY, lost("Superseded", 2));
    const step = job("step", after("hour"), lost("UpstreamSkipped", 1), hour);
    expect(
      waitIn(follower({ schedule: "0 12 * * *", ...all("step") }, [hour, step]))?.message,
    ).toMatch(/lacks 2 of its 24.*backfill of hour and its dependent jobs/);
  });
});

it("a job with its own schedule needs the latest time that has been due, by the moved times", () => {
  // Noon is on a Thursday. The run of that day moves to Friday.
  const bill = (offset: number) =>
    job("bill", { schedule: "0 6 * * *", businessDays: { offset } }, [success(NOON - 30 * HOUR)]);
  const spec = { schedule: "0 12 * * *", ...after("bill") };
  expect(stepIn(follower(spec, [bill(1)])).do).toBe("launch");
  expect(stepIn(follower(spec, [bill(0)])).do).toBe("nothing");
});
