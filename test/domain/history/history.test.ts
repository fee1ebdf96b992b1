import { describe, expect, it } from "vitest";
import { addRuns } from "../../../src/domain/history/history.ts";
import { EMPTY_HISTORY, type History } from "../../../src/domain/formats/history.ts";
import { addMissed } from "../../../src/domain/ledger/ledger.ts";
import {
  lineOf,
  runOfLine,
  type Past,
  type PastRun,
} from "../../../src/domain/formats/past-run.ts";
import { aDecision, aLedger, HOUR, NOON } from "../../../tools/samples/objects.ts";
import { addPast, isBatch, newIn } from "../../../src/domain/ledger/results.ts";
import { booked } from "../booked.ts";

const FAILED: PastRun = {
  tick: NOON,
  outcome: "Failed",
  reason: "BackoffLimitExceeded",
  startedAt: NOON + 1_000,
  seconds: 35,
  exitCode: 137,
  exitReason: "OOMKilled",
  attempt: 1,
  token: 412,
  replica: "lockedcron-0",
  job: "report-29454480",
};
const done = (n: number): PastRun => ({
  tick: NOON + n * HOUR,
  outcome: "Succeeded",
  reason: "",
  seconds: 10,
  replica: "lockedcron-0",
  token: n,
});

describe("a run that is over", () => {
  it.each([[FAILED], [done(1)]])("is the same after it was written and read: %o", (run) => {
    expect(runOfLine(lineOf(run))).toEqual(run);
  });

  it.each([0, 3])("has %i pod failures in a cell behind the 16 that 0.3.0 reads", (podFailures) => {
    const line = lineOf({ ...FAILED, podFailures });
    expect(runOfLine(line)).toEqual({ ...FAILED, podFailures });
    expect(runOfLine(line.split(",", 16).join())).toEqual(FAILED);
  });

  it("cannot bring another column or line along in its reason", () => {
    const line = lineOf({ ...FAILED, exitReason: "Error,1\n2026" });
    expect(runOfLine(line)?.exitReason).toBe("Error12026");
    expect(line).not.toContain("\n");
  });

  it.each([
    ["JobAlreadyActive", "Skipped"],
    ["TooLate", "Missed"],
  ])("is there as well when it never started: %s is %s", (reason, outcome) => {
    const entry = aDecision({ decision: "Missed", reason });
    const { past } = booked(aLedger(), addMissed(aLedger(), entry, { count: 3 }));
    expect(newIn(undefined, past)).toMatchObject([{ outcome, reason, count: 3 }]);
  });
});

/** What the history gets while runs end; `lost` batches never reach it. */
function historyOf(runs: readonly PastRun[], lost: readonly number[] = []): History {
  let [past, history, batches]: [Past | undefined, History, number] = [undefined, EMPTY_HISTORY, 0];
  for (const run of runs) {
    const next = addPast(past, run);
    if (isBatch(past, next) && !lost.includes(batches++)) history = addRuns(history, next.lines);
    past = next;
  }
  return addRuns(history, past?.lines ?? []);
}

const many = (count: number): PastRun[] => Array.from({ length: count }, (_, n) => done(n));

describe("the history", () => {
  it("has each run once, also when a replica ended before it had written a batch", () => {
    const runs = many(48);
    expect(historyOf(runs, [3]).runs).toEqual(runs.map(lineOf));
  });

  it("keeps the last 500 runs, and counts all others in their day", () => {
    const { runs, days } = historyOf(many(620));
    expect(runs).toEqual(many(620).slice(-500).map(lineOf));
    // The first run is at noon.
    expect(days.slice(0, 2)).toEqual(["2026-01-01,12,0,0,0,0,120", "2026-01-02,24,0,0,0,0,240"]);
  });

  it("counts each of several runs that were missed together, and keeps a year", () => {
    const missed = Array.from({ length: 400 }, (_, day) =>
      lineOf({
        tick: NOON + day * 24 * HOUR,
        outcome: "Missed",
        reason: "",
        replica: "",
        count: 7,
      }),
    );
    const { days } = addRuns(EMPTY_HISTORY, missed);
    expect(days).toHaveLength(366);
    expect(days.at(-1)).toBe("2027-02-04,0,0,0,7,0,0");
  });
});
