import { expect, it } from "vitest";
import type { LockedCronJobSpec } from "../../../src/api/types.ts";
import { rfc3339 } from "../../../src/base/text.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import { parseSpec, specText } from "../../../src/domain/schedule/index.ts";
import { fallingBehind } from "../../../src/domain/status/behind.ts";
import { oldestWaiting } from "../../../src/domain/status/oldest-waiting.ts";
import type { RunFacts } from "../../../src/domain/status/overdue.ts";
import { aLedger, aLockedCronJob, HOUR, MINUTE, NOON } from "../../../tools/samples/objects.ts";
import { addPast } from "../../../src/domain/ledger/results.ts";

interface Scene {
  /** How long the runs from 12:00 on take. */
  minutes: number[];
  spec?: Partial<LockedCronJobSpec>;
  /** How long each run waits once its turn has come, minutes. */
  waits?: number[];
  /** No run starts less late than this, minutes. */
  late?: number;
  ledger?: Partial<Ledger>;
  resumedAt?: number;
}

/** A job with Queue that runs every ten minutes, after its last run. */
function factsOf({ minutes, spec, waits = [], late = 0, resumedAt = NOON - HOUR, ...more }: Scene) {
  const owner = aLockedCronJob({ schedule: "*/10 * * * *", concurrencyPolicy: "Queue", ...spec });
  const lastTransitionTime = rfc3339(resumedAt);
  const suspended = { type: "Suspended", status: "False", reason: "", message: "" } as const;
  owner.status = { conditions: [{ ...suspended, lastTransitionTime }] };
  const { after: _, ...timed } = owner.spec;
  const schedule = parseSpec(timed, "team/report");
  if (!schedule.ok) throw new Error(schedule.message);
  const ledger = aLedger({ schedule: specText(owner.spec), anchor: NOON - 1000, lastTick: 0 });
  const ends: number[] = [];
  for (const [i, length] of minutes.entries()) {
    const tick = schedule.schedule.next(Math.max(ledger.anchor, ledger.lastTick)) ?? NaN;
    const dueAt = schedule.schedule.dueAt(tick) + late * MINUTE;
    const turnAt = Math.max(dueAt, ends.at(-(spec?.maxActiveRuns ?? 1)) ?? 0);
    const startedAt = turnAt + (waits[i] ?? 0) * MINUTE;
    ends.push(startedAt + length * MINUTE);
    const line = { tick, startedAt, seconds: length * 60, reason: "", replica: "a" };
    ledger.past = addPast(ledger.past, { ...line, outcome: "Succeeded" });
    ledger.lastTick = tick;
  }
  const now = Math.max(...ends);
  return { owner, schedule, ledger: { ...ledger, ...more.ledger }, jobs: [], now } as RunFacts;
}

const LONG = [15, 15, 15];
const AFTER = { after: [{ name: "export" }] };

it.each<[string, Scene]>([
  ["three long runs in a row", { minutes: LONG }],
  ["long runs after many short ones", { minutes: [1, 1, 1, 1, 1, 1, 11, 11, 11] }],
  ["long runs while an old backlog still waits", { minutes: [1, 1, 1, 1, ...LONG], waits: [300] }],
  ["short and long runs that are too long on average", { minutes: [25, 5, 25, 5, 25, 5] }],
  ["short runs that each wait for a mutex", { minutes: [8, 8, 8, 8], waits: [5, 5, 5, 5] }],
  [
    "runs that outlast both places of maxActiveRuns",
    { minutes: [25, 25, 25], spec: { concurrencyPolicy: "Allow", maxActiveRuns: 2 } },
  ],
  ["long runs of a dependent job", { minutes: LONG, spec: AFTER }],
  ["long runs with @every", { minutes: LONG, spec: { schedule: "@every 10m" } }],
])("a job falls behind with %s", (_, scene) => {
  expect(fallingBehind(factsOf(scene))?.reason).toBe("FallingBehind");
});

it.each<[string, Scene]>([
  ["one very long run", { minutes: [8, 300, 8, 8, 8] }],
  ["two long runs", { minutes: [8, 15, 15] }],
  ["a backlog that shrinks after one very long run", { minutes: [300, 11, 5, 11] }],
  ["a backlog that shrinks after an outage", { minutes: [9, 9, 9, 9, 9], waits: [0, 300] }],
  [
    "a backlog that shrinks although some runs are long",
    { minutes: [11, 5, 11, 5, 11, 5], waits: [300] },
  ],
  [
    "runs that have become short again, and still start late",
    { minutes: [...LONG, 2, 2], waits: [300] },
  ],
  ["a run that has ended in time after long ones", { minutes: [11, 11, 11, 6] }],
  ["runs that take exactly their time", { minutes: [10, 10, 10, 10], waits: [1] }],
  ["long runs that fit maxActiveRuns", { minutes: LONG, spec: { maxActiveRuns: 2 } }],
  [
    "close times that a long pause follows",
    { minutes: [...LONG, 15], spec: { schedule: "0-3 12 * * *" } },
  ],
  [
    "four times that businessDays moves to one day",
    {
      minutes: [...LONG, 15],
      spec: { schedule: "0 12 * * *", businessDays: { weekdays: "MON-WED" } },
    },
  ],
  [
    "a dependent job whose upstream is ever later",
    { minutes: [5, 5, 5, 5], waits: [6, 6, 6, 6], spec: AFTER },
  ],
  ["Skip", { minutes: LONG, spec: { concurrencyPolicy: "Skip" } }],
  ["Replace", { minutes: LONG, spec: { concurrencyPolicy: "Replace" } }],
  ["Allow", { minutes: LONG, spec: { concurrencyPolicy: "Allow" } }],
  ["catchUp None", { minutes: LONG, spec: { catchUp: { policy: "None" } } }],
  ["a suspension", { minutes: LONG, spec: { suspend: true } }],
  ["long runs before the last resume", { minutes: LONG, resumedAt: NOON + HOUR }],
  ["long runs before an edit of the schedule", { minutes: LONG, ledger: { anchor: NOON + HOUR } }],
  [
    "long runs before another cluster went on",
    { minutes: LONG, ledger: { lastTick: NOON + HOUR } },
  ],
])("a job does not fall behind with %s", (_, scene) => {
  expect(fallingBehind(factsOf(scene))).toBeUndefined();
});

it("the message compares the runs with the schedule", () => {
  expect(fallingBehind(factsOf({ minutes: [8, 12, 15, 18] }))?.message).toBe(
    "the last 3 scheduled runs needed 15 min on average, and the schedule leaves 10 min for each, so runs start later and later",
  );
});

it("the condition stays while the ledger is not known", () => {
  const facts = factsOf({ minutes: LONG });
  const told = { ...fallingBehind(facts)!, type: "FallingBehind", status: "True" } as const;
  facts.owner.status?.conditions?.push({ ...told, lastTransitionTime: rfc3339(NOON) });
  expect(fallingBehind({ ...facts, ledger: undefined })).toEqual(fallingBehind(facts));
});

it("the oldest waiting run is a scheduled one, and counts from its moved time", () => {
  const wait = (source: string, hours: number, reason = "JobAlreadyActive") =>
    ({ source, reason, scheduledTime: rfc3339(NOON - hours * HOUR) }) as never;
  const since = (waiting: never[], movedTimes: { scheduledTime: string; time: string }[] = []) =>
    oldestWaiting({ ...aLockedCronJob(), status: { waiting, movedTimes } })?.since;
  expect(since([wait("Schedule", 1), wait("Schedule", 2), wait("Backfill", 9)])).toBe(
    NOON - 2 * HOUR,
  );
  const moved = { scheduledTime: rfc3339(NOON - 48 * HOUR), time: rfc3339(NOON) };
  expect(since([wait("Schedule", 48)], [moved])).toBe(NOON);
  expect(since([wait("Schedule", 1, "Suspended")])).toBeUndefined();
});
