import { expect, it } from "vitest";
import type { LockedCronJob } from "../../../src/api/types.ts";
import { newLedger, type Ledger } from "../../../src/domain/formats/ledger.ts";
import type { Run } from "../../../src/domain/formats/run.ts";
import type { TakeoverFacts } from "../../../src/domain/takeover/facts.ts";
import type { HeldCronJob } from "../../../src/domain/takeover/hold.ts";
import { passedTime } from "../../../src/domain/takeover/passed.ts";

/** Berlin's clocks go back on 31 October, so that day has 02:30 twice. */
const SATURDAY = Date.parse("2027-10-30T00:30:00Z");
const FIRST = Date.parse("2027-10-31T00:30:00Z");
const SECOND = Date.parse("2027-10-31T01:30:00Z");

const owner = {
  metadata: { namespace: "team", name: "bill", uid: "r" },
  spec: { cronJobRef: { name: "bill" } },
} as LockedCronJob;

function passedAt(now: number, ledger: Partial<Ledger>, last = SATURDAY, lastStarted = 0): number {
  const until = new Date(last).toISOString();
  const hold = JSON.stringify({ by: "bill", uid: "r", until, byPolicy: true });
  const cronJob = {
    metadata: {
      creationTimestamp: "2027-01-01T00:00:00Z",
      annotations: { "lockedcron.io/hold": hold },
    },
    spec: { schedule: "30 2 * * *", timeZone: "Europe/Berlin" },
    status: { lastScheduleTime: until },
  } as unknown as HeldCronJob;
  const facts = { now, lastStarted } as TakeoverFacts;
  const empty = newLedger({ owner: "r", schedule: "", anchor: SATURDAY });
  return passedTime(facts, owner, cronJob, { ...empty, ...ledger });
}

const claim = { tick: FIRST, attempts: [] } as unknown as Run;

it("the status passes a time that was decided without a Job", () => {
  expect(passedAt(FIRST, { lastTick: FIRST })).toBe(FIRST);
});

it.each<[string, Partial<Ledger>]>([
  ["is not decided", { lastTick: SATURDAY }],
  ["is claimed, so that a fallback can still start it", { lastTick: FIRST, runs: [claim] }],
  ["was put back", { lastTick: FIRST - 1, anchor: FIRST, carried: [FIRST] }],
  ["lies before a new ledger that has not followed the CronJob yet", { anchor: FIRST + 1_000 }],
])("the status does not pass a time that %s", (_, ledger) => {
  expect(passedAt(FIRST + 5_000, ledger)).toBe(0);
});

it("the CronJob controller writes the time of its own Job", () => {
  expect(passedAt(FIRST, { lastTick: FIRST }, SATURDAY, FIRST)).toBe(0);
});

it("the status passes the second 02:30 just before it, when the clocks go back", () => {
  const at = (seconds: number): number =>
    passedAt(SECOND + seconds * 1000, { lastTick: FIRST }, FIRST);
  expect([at(-21), at(-20)]).toEqual([0, SECOND]);
});
