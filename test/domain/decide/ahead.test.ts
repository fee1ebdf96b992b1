/** A claim ahead of time, as a replica of release d0ec88d leaves it. */
import { describe, expect, it } from "vitest";
import { adopt, newestToken, withEarlyClaimIfStarted } from "../../../src/domain/legacy/ahead.ts";
import { decide } from "../../../src/domain/wiring/decide.ts";
import { mustStay } from "../../../src/domain/ledger/ledger.ts";
import { check } from "../../builders/decisions.ts";
import {
  aJobView,
  aLedger,
  aLockedCronJob,
  anAttempt,
  aRun,
  NOON,
} from "../../../tools/samples/objects.ts";
import { aSnapshot, present } from "../../builders/snapshot.ts";

const ahead = aRun({ token: 5, attempts: [anAttempt({ by: "old/1" })] });
const stored = aLedger({ token: 4, ahead });
const ledger = present(stored);
const trigger = { annotations: { "lockedcron.io/trigger": "one" } };

it("no run is claimed before its time", () => {
  for (let now = NOON - 12_000; now < NOON; now += 500) {
    expect(decide(aSnapshot({ now }))).toMatchObject({ do: "nothing", at: NOON });
  }
});

describe("a stored claim", () => {
  check([
    ["waits for its time", { ledger, now: NOON - 1 }, { do: "nothing", at: NOON, nextRunAt: NOON }],
    [
      "keeps a trigger waiting, which would run beside it",
      { ledger, now: NOON - 1, owner: aLockedCronJob({}, trigger) },
      { do: "nothing", at: NOON },
    ],
    [
      "is left to the first in rank",
      { ledger, now: NOON, standByMs: 75 },
      { do: "nothing", at: NOON + 75 },
    ],
    [
      "is given up after a suspension",
      { ledger, owner: aLockedCronJob({ suspend: true }) },
      {
        do: "adopt",
        run: { ...ahead, stop: { reason: "Suspended", message: expect.any(String) } },
      },
    ],
    [
      "is given up when an edit has removed its time",
      { ledger, owner: aLockedCronJob({ schedule: "5 * * * *" }) },
      {
        do: "adopt",
        run: { ...ahead, stop: { reason: "ScheduleChanged", message: expect.any(String) } },
      },
    ],
  ]);

  it.each([
    ["at its time", aLockedCronJob()],
    ["after an edit that keeps its time", aLockedCronJob({ schedule: "0,30 * * * *" })],
    ["when its LockedCronJob is gone", undefined],
  ])("becomes a run %s", (_, owner) => {
    const decision = decide(aSnapshot({ ledger, owner, now: NOON }));
    expect([decision.do, "run" in decision && decision.run]).toEqual(["adopt", ahead]);
  });

  it("keeps its token, its open attempt, and the ledger", () => {
    expect([newestToken(stored), mustStay(stored)]).toEqual([5, true]);
    expect(adopt(stored, ahead)).toEqual(aLedger({ token: 5, lastTick: NOON, runs: [ahead] }));
  });

  it("is a run as soon as its Job exists, and by no other Job", () => {
    expect(withEarlyClaimIfStarted(stored, [aJobView()])).toEqual(adopt(stored, ahead));
    const others = [aJobView({ runId: "other" }), aJobView({ ownerUid: "other" })];
    expect(withEarlyClaimIfStarted(stored, others)).toBe(stored);
  });
});
