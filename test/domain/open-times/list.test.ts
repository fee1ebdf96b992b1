import { describe, expect, it } from "vitest";
import type { OpenState } from "../../../src/api/status.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import {
  withTimesClosed,
  countOf,
  isCompleteAt,
  lastOf,
  openAt,
  withTimesOpen,
  periodsOf,
} from "../../../src/domain/ledger/open-times.ts";
import type { OpenRange, SharedTimes } from "../../../src/domain/formats/open-times.ts";
import { withResolution } from "../../../src/domain/requests/resolve.ts";
import { mergeOpenTimes } from "../../../src/domain/periods/open-times/shared.ts";
import {
  listOfStatus,
  openCount,
  openTimesStatus,
} from "../../../src/domain/requests/open-times-status.ts";
import { periodsToRetry } from "../../../src/domain/requests/open-times.ts";
import { aLedger, aLockedCronJob, HOUR, NOON } from "../../../tools/samples/objects.ts";
import { migrated } from "../../builders/migrated.ts";
import { diceOf } from "../../simulation/plan.ts";
import { addPast, missedRun, withNewResult } from "../../../src/domain/ledger/results.ts";
import type { PastRun } from "../../../src/domain/formats/past-run.ts";
import { booked } from "../booked.ts";

const hour = (count: number) => NOON + count * HOUR;
const range = (first: number, count = 1, state: OpenState = "Failed"): OpenRange => ({
  first: hour(first),
  ms: HOUR,
  count,
  state,
});
const owner = aLockedCronJob({ schedule: "0 * * * *", concurrencyPolicy: "Queue" });

const resultOf = (time: number, outcome: "Failed" | "Succeeded"): PastRun => ({
  tick: hour(time),
  previous: hour(time - 1),
  outcome,
  reason: "",
  replica: "a",
  job: `report-${time}`,
});
/** The books know nothing of this line. */
const withLine = (ledger: Ledger, time: number, outcome: "Failed" | "Succeeded"): Ledger => ({
  ...ledger,
  past: addPast(ledger.past, resultOf(time, outcome)),
});
const written = (before: Ledger, after = before, now = NOON) =>
  booked(before, after, { owner, now });
const ended = (ledger: Ledger, time: number, outcome: "Failed" | "Succeeded") =>
  written(ledger, withNewResult(ledger, resultOf(time, outcome)));

describe("the list of open times", () => {
  it("has the same times, periods and states as a plain map", () => {
    const dice = diceOf(1);
    const model = new Map<number, OpenRange>();
    let list: SharedTimes = {};
    for (let step = 0; step < 500; step++) {
      const added = {
        ...range(dice.between(0, 40), dice.between(1, 6), dice.pick<OpenState>("Failed", "Missed")),
        ms: dice.pick(HOUR, HOUR, 2 * HOUR),
      };
      if (dice.chance(0.6)) {
        list = withTimesOpen(list, [added]);
        for (const { tick } of periodsOf([added]))
          model.set(tick, { ...added, first: tick, count: 1 });
      } else {
        list = withTimesClosed(list, added.first, lastOf(added));
        for (let tick = added.first; tick <= lastOf(added); tick += HOUR) model.delete(tick);
      }
      expect([...model.keys()].map((tick) => openAt(list, tick))).toEqual([...model.values()]);
      expect(countOf(list.ranges ?? [])).toBe(model.size);
    }
  });

  it("counts what it has no room for, repeats none of that, and lets a person close the span", () => {
    let ledger = aLedger({ lastTick: hour(406) });
    for (let time = 1; time <= 406; time++)
      ledger = ended(ledger, time, time % 2 === 1 ? "Failed" : "Succeeded");
    expect(openTimesStatus(ledger)).toMatchObject({ count: 203, unknown: { count: 3 } });
    expect(listOfStatus({ openTimes: openTimesStatus(ledger)! }).unknown?.count).toBe(183);
    expect([1, 5, 6].map((time) => isCompleteAt(ledger.openTimes, hour(time)))).toEqual([
      false,
      false,
      true,
    ]);
    expect(periodsToRetry(owner, ledger, { from: 0, to: hour(9) }).map(({ tick }) => tick)).toEqual(
      [hour(7), hour(9)],
    );
    const leftAfter = (from: number, to: number) =>
      openCount(
        withResolution(
          ledger,
          { uid: "", id: "a", action: "Confirm", from: hour(from), to: hour(to), token: 0 },
          { by: {}, now: NOON, replica: "a" },
        ).ledger,
      );
    expect([leftAfter(2, 5), leftAfter(1, 4), leftAfter(1, 5)]).toEqual([203, 203, 200]);
  });

  it("keeps the span since the last decided time, if no schedule can name the missed ones", () => {
    const before = written(aLedger({ lastTick: hour(2) }));
    const line = missedRun({ tick: hour(5), reason: "UpstreamFailed", replica: "a" }, { count: 3 });
    const after = withNewResult({ ...before, lastTick: hour(5) }, line);
    expect(written(before, after).openTimes?.unknown).toEqual({
      first: hour(2) + 1,
      last: hour(5),
      count: 3,
    });
  });

  it("has no failure from before the upgrade", () => {
    expect(ended(withLine(aLedger(), -1, "Failed"), 1, "Failed").openTimes).toEqual({
      since: NOON,
      ranges: [range(1)],
    });
  });

  it("has each result of a write that adds more lines than the ledger keeps", () => {
    const before = ended(aLedger(), 1, "Failed");
    let ledger = withNewResult(before, resultOf(2, "Failed"));
    for (let time = 3; time < 14; time++)
      ledger = withNewResult(ledger, resultOf(time, "Succeeded"));
    expect(written(before, ledger, hour(14)).openTimes).toMatchObject({
      since: NOON,
      ranges: [range(1, 2)],
    });
  });

  it("doubts its times when an old ledger has lines that the list has not counted", () => {
    const ledger = withLine(ended(aLedger(), 1, "Failed"), 1, "Succeeded");
    const listOf = (lines: number) =>
      migrated({ ...ledger, openTimes: { ...ledger.openTimes, lines } }).openTimes;
    expect(listOf(2)).toEqual(ledger.openTimes);
    expect([listOf(1)?.since, listOf(1)?.ranges]).toEqual([undefined, [range(1, 1, "InDoubt")]]);
  });

  it("doubts a time when another one has done any part of its period", () => {
    const stateAfter = (time: number) =>
      ended(ended(aLedger(), 1, "Failed"), time, "Succeeded").openTimes?.ranges?.[0]?.state;
    expect([0, 0.25, 1, 1.75, 2].map(stateAfter)).toEqual([
      "Failed",
      "InDoubt",
      undefined,
      "InDoubt",
      "Failed",
    ]);
  });

  it("doubts a time whose period overlaps that of a success, however short", () => {
    const ranges = [{ ...range(5), ms: 5 * HOUR }];
    const ledger = aLedger({ openTimes: { since: NOON, ranges } });
    const isDoubted = (time: number) =>
      ended(ledger, time, "Succeeded").openTimes?.ranges?.[0]?.state === "InDoubt";
    expect([0, 0.5, 1, 4, 5.5, 6].filter(isDoubted)).toEqual([0.5, 1, 4, 5.5]);
  });

  it("of two clusters is the newer one, or else doubts where they differ", () => {
    const old = { ranges: [range(1, 3)], changes: { a: 1 } };
    const [a, b] = [
      { ranges: [range(1, 2)], changes: { a: 2 } },
      { ranges: [range(2, 2)], changes: { a: 1, b: 1 } },
    ];
    expect([mergeOpenTimes(old, b), mergeOpenTimes(b, old)]).toEqual([b, b]);
    const both = {
      ranges: [range(1, 1, "InDoubt"), range(2), range(3, 1, "InDoubt")],
      changes: { a: 2, b: 1 },
    };
    expect([mergeOpenTimes(a, b), mergeOpenTimes(b, a)]).toEqual([both, both]);
  });
});
