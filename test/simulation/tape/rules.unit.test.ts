/** The rules of the tape by themselves. Here they decide what runs, which they cannot as a shadow. All dates are in January 2027. */
import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { ALL_TIME } from "../../../src/domain/formats/span.ts";
import { parseSpec, type Schedule } from "../../../src/domain/schedule/index.ts";
import { MAX_STRETCHES, withinBounds } from "./rules/bound.ts";
import { passes, stateOf, whyNoRetry, type Fact } from "./rules/cell.ts";
import { withEdit } from "./rules/edit.ts";
import { merged } from "./rules/fleet.ts";
import { withManualRun, workByClock } from "./rules/manual.ts";
import { progressOf, type Upstream } from "./rules/needs.ts";
import { duePeriods, hasOwnRun, periodAt, periodsIn, spanOfRun } from "./rules/periods.ts";
import { accepted, runsOfRange } from "./rules/requests.ts";
import { withHeldTimes, withUnknownUntil } from "./rules/restore.ts";
import { endOf, record, type Tape } from "./rules/tape.ts";
import {
  ofSchedule,
  ofUpstream,
  withCuts,
  withEarlyTimes,
  withSkip,
  withTimes,
} from "./rules/times.ts";

/** @param time such as `15T02` */
const at = (time: string): number => Date.parse(`2027-01-${time}:00Z`);
const short = (instant: number): string => new Date(instant).toISOString().slice(8, 13);

function scheduleOf(schedule: string, more: object = {}): Schedule {
  const parsed = parseSpec({ schedule, ...more }, "team/load");
  if (!parsed.ok) throw new Error(parsed.message);
  return parsed.schedule;
}

const [ONE, TWO, FOUR] = [1, 2, 4].map((hour) => scheduleOf(`0 ${hour} * * *`)) as [
  Schedule,
  Schedule,
  Schedule,
];
const NEW: Tape = { stretches: [], anchor: at("10T12") };
const QUEUE = { concurrencyPolicy: "Queue" } as never;

const until = (tape: Tape, schedule: Schedule, time: string): Tape =>
  withTimes(tape, ofSchedule(schedule), at(time));
const follow = (tape: Tape, upstream: Tape): Tape =>
  withTimes(tape, ofUpstream(upstream), Infinity);
const edit = (
  tape: Tape,
  old: Schedule,
  edited: Schedule,
  time: string,
  spec = QUEUE,
  skips: number[] = [],
): Tape =>
  withEdit(until(tape, old, time), {
    old,
    edited,
    now: at(time),
    created: NEW.anchor,
    spec,
    skips,
    isNeededAfter: false,
  });
const runOf = (tape: Tape, time: string) => spanOfRun(tape, periodAt(tape, at(time))!);
const ended = (tape: Tape, time: string, fact: Fact): Tape => record(tape, runOf(tape, time), fact);
const allDone = (tape: Tape): Tape =>
  duePeriods(tape).reduce((next, one) => record(next, spanOfRun(next, one), "Succeeded"), tape);
const periodsOf = (tape: Tape) => periodsIn(tape, ALL_TIME).drop(1).toArray();
const rowsOf = (tape: Tape): string[] =>
  periodsOf(tape)
    .filter(hasOwnRun)
    .map(({ to, cell }) => `${short(to)} ${stateOf(cell)}`);
const datesOf = (tape: Tape): string[] => duePeriods(tape).map(({ date }) => date.slice(8));
const upstreamOf = (tape: Tape, needs: Upstream["needs"]): Upstream => ({
  tape,
  needs,
  busy: [],
  unrepeated: [],
});

/** The 11th and the 12th are done. */
const RUNNING = allDone(until(NEW, TWO, "12T12"));

describe("an edit", () => {
  it("leaves each night of a pause its time and its date, also in a dependent job", () => {
    const load = until(edit(RUNNING, TWO, FOUR, "16T12"), FOUR, "17T12");
    expect(duePeriods(load).map(({ to }) => short(to))).toEqual([
      "13T02",
      "14T02",
      "15T02",
      "16T02",
      "17T04",
    ]);
    expect(datesOf(follow(RUNNING, load))).toEqual(["13", "14", "15", "16", "17"]);
  });

  it("loses no waiting date if it is taken back, as by the rollback of a rename", () => {
    const back = edit(edit(RUNNING, TWO, FOUR, "14T03"), FOUR, TWO, "14T05");
    expect(datesOf(until(back, TWO, "15T12"))).toEqual(["13", "14", "15"]);
  });

  it("gives a date no second run if a restore takes it back, because the checkpoint has the tape", () => {
    const checkpoint = allDone(until(edit(RUNNING, TWO, ONE, "12T12"), ONE, "13T01"));
    const restored = until(edit(checkpoint, ONE, TWO, "13T01"), TWO, "14T12");
    expect(datesOf(restored)).toEqual(["14"]);
    expect(runOf(restored, "14T02")).toEqual({ from: at("13T01"), to: at("14T02") });
  });

  it("leaves a failed day its hours for a backfill", () => {
    const failed = ended(until(RUNNING, TWO, "13T12"), "13T02", "Failed");
    const later = allDone(until(edit(failed, TWO, FOUR, "13T12"), FOUR, "14T12"));
    const runs = runsOfRange(later, at("13T00"), at("13T23"));
    expect(runs).toEqual([{ from: at("12T02"), to: at("13T02") }]);
    expect(rowsOf(record(later, runs[0]!, "Succeeded"))).toEqual([
      "11T02 Done",
      "12T02 Done",
      "13T02 Done",
      "14T04 Done",
    ]);
  });

  it("runs a date that it has moved into the past, unless the job needs no date", () => {
    expect(datesOf(edit(RUNNING, TWO, ONE, "13T01"))).toEqual(["13"]);
    expect(datesOf(edit(RUNNING, TWO, ONE, "13T01", {} as never))).toEqual([]);
  });

  it("brings no date back that a person has skipped, before its time or after it", () => {
    expect(datesOf(edit(RUNNING, TWO, ONE, "13T01", QUEUE, [at("13T02")]))).toEqual([]);
    const skipped = withSkip(until(RUNNING, TWO, "13T03"), { from: at("12T02"), to: at("13T02") });
    expect(datesOf(edit(edit(skipped, TWO, FOUR, "13T03"), FOUR, TWO, "13T03"))).toEqual([]);
  });

  it("gives no date two runs if a change of the zone is taken back", () => {
    const berlin = scheduleOf("0 1 * * *", { timeZone: "Europe/Berlin" });
    const york = scheduleOf("0 22 * * *", { timeZone: "America/New_York" });
    expect(datesOf(edit(edit(NEW, berlin, york, "13T01"), york, berlin, "13T06"))).toEqual([
      "11",
      "12",
      "13",
    ]);
  });

  it("keeps a date whose time in the new zone lies before the last run", () => {
    const york = scheduleOf("0 22 * * *", { timeZone: "America/New_York" });
    const sydney = scheduleOf("0 4 * * *", { timeZone: "Australia/Sydney" });
    const before = allDone(until(NEW, york, "12T03"));
    const after = until(edit(before, york, sydney, "12T05"), sydney, "12T18");
    expect(periodsOf(after).map(({ date }) => date.slice(8))).toEqual(["10", "11", "12", "13"]);
  });
});

describe("a dependent job", () => {
  const load = ended(until(RUNNING, TWO, "13T12"), "13T02", "Failed");
  const sum = follow(RUNNING, load);

  it("waits for a failed night by its own tape, whatever name either job has", () => {
    const successor = structuredClone(sum);
    const repaired = ended(load, "13T02", "Succeeded");
    expect(datesOf(successor)).toEqual(["13"]);
    expect(
      [load, repaired].map(
        (one) => progressOf(upstreamOf(one, "SameTime"), runOf(successor, "13T02")).is,
      ),
    ).toEqual(["failed", "succeeded"]);
  });

  it("needs each time of its period with All, and otherwise the latest", () => {
    const later = allDone(until(load, TWO, "14T12"));
    const week = { from: at("10T12"), to: at("14T12") };
    expect(progressOf(upstreamOf(later, "All"), week)).toMatchObject({
      is: "failed",
      time: at("13T02"),
    });
    expect(progressOf(upstreamOf(later, "Latest"), week)).toMatchObject({
      is: "succeeded",
      time: at("14T02"),
    });
  });

  it("holds back the times that were due at a restore, also if it learns them later", () => {
    const restored = withUnknownUntil(RUNNING, at("13T12"), true);
    const upstream = until(load, TWO, "14T12");
    const held = follow(
      withHeldTimes(restored, ofUpstream(upstream), (instant) => instant),
      upstream,
    );
    expect(rowsOf(held).slice(2)).toEqual(["13T02 InDoubt", "14T02 Due"]);
  });
});

describe("a period", () => {
  const due = until(RUNNING, TWO, "15T12");

  it("has the hours of skipped ones, until a backfill does one of them", () => {
    const skipped = withSkip(due, { from: at("12T02"), to: at("14T02") });
    expect(runOf(skipped, "15T02").from).toBe(at("12T02"));
    const backfilled = record(skipped, { from: at("13T02"), to: at("14T02") }, "Succeeded");
    expect(runOf(backfilled, "15T02").from).toBe(at("14T02"));
    expect(stateOf(periodAt(backfilled, at("13T02"))!.cell)).toBe("Missed");
  });

  it("has the hours of a month of skipped minutes", () => {
    const minutes = until(NEW, scheduleOf("* * * * *"), "31T12");
    const skipped = withSkip(minutes, { from: NEW.anchor, to: at("31T12") - 60_000 });
    expect(runOf(skipped, "31T12").from).toBe(NEW.anchor);
  });

  it("before the first one has a date of its own, and the beat of @every", () => {
    const endsOf = (tape: Tape, schedule: Schedule, from: number): string[] =>
      runsOfRange(withEarlyTimes(tape, ofSchedule(schedule), from), from, NEW.anchor).map(
        ({ to }) => short(to),
      );
    expect(endsOf(due, ONE, at("08T12"))).toEqual(["09T01", "10T02"]);
    const every = scheduleOf("@every 3h");
    expect(endsOf(until(NEW, every, "11T12"), every, at("10T05"))).toEqual([
      "10T06",
      "10T09",
      "10T12",
    ]);
  });

  it("keeps its cuts when its holiday is removed", () => {
    const excludes = [{ from: "2027-01-13T00:00:00Z", to: "2027-01-14T00:00:00Z" }];
    const tape = allDone(until(RUNNING, scheduleOf("0 2 * * *", { excludes }), "14T12"));
    expect(runsOfRange(until(tape, TWO, "15T12"), at("13T00"), at("14T23"))).toEqual([
      { from: at("12T02"), to: at("14T02") },
    ]);
  });

  it.each<[Fact[], string | undefined, string | undefined]>([
    [["Failed"], undefined, undefined],
    [["Succeeded"], "Closed", "Closed"],
    [["MayHaveRun"], "InDoubt", undefined],
    [["Failed", "Clock"], "InDoubt", undefined],
    [["Succeeded", "Failed"], "InDoubt", undefined],
    [["MayHaveRun", "Skipped"], "InDoubt", undefined],
    [["MayHaveRun", "Confirmed"], "Closed", "Closed"],
    [["Succeeded", "Outdated"], undefined, undefined],
  ])("after %j refuses a retry as %s, and with --unfinished as %s", (facts, plain, checked) => {
    const { cell } = periodAt(
      facts.reduce((tape, fact) => ended(tape, "13T02", fact), due),
      at("13T02"),
    )!;
    expect([whyNoRetry(cell), whyNoRetry(cell, true)]).toEqual([plain, checked]);
  });

  it("is repeated by its scheduled run if a trigger has had its date before its cut", () => {
    const triggered = withManualRun(RUNNING, QUEUE, {
      told: "2027-01-13",
      byClock: undefined,
      hasSucceeded: true,
    });
    expect(rowsOf(allDone(until(triggered, TWO, "14T12"))).slice(2)).toEqual([
      "13T02 Repeated",
      "14T02 Done",
    ]);
  });

  it("is in doubt after a trigger with its date, and after a restore that may have lost its retry", () => {
    const failed = ended(due, "13T02", "Failed");
    const told = withManualRun(failed, QUEUE, {
      told: "2027-01-13",
      byClock: undefined,
      hasSucceeded: true,
    });
    const restored = withUnknownUntil(failed, at("15T12"), true);
    expect([told, restored].map((tape) => rowsOf(tape)[2])).toEqual([
      "13T02 InDoubt",
      "13T02 InDoubt",
    ]);
  });

  it("has a date of its own if its rhythm would give it another", () => {
    const { rhythm } = RUNNING.stretches.at(-1)!;
    const time = { from: at("12T02"), to: at("12T02") + 1000, rhythm, date: "2027-01-13" };
    expect(datesOf(follow(RUNNING, withCuts(RUNNING, [time])))).toEqual(["13"]);
  });

  it("is the work of a manual run that reads the clock until the next time has come", () => {
    expect(workByClock(due, at("14T01"))).toEqual({ from: at("12T02"), to: at("13T02") });
  });

  it("leaves a request if it has succeeded since the command has read the job", () => {
    const asked = ["13T02", "14T02"].map((time) => runOf(due, time));
    const tape = record(due, asked[0]!, "Succeeded", { token: 8, endedAt: 0 });
    expect([accepted(tape, asked, 7), accepted(tape, asked, 8)]).toEqual([asked.slice(1), asked]);
    expect(accepted({ ...tape, forgotten: 8 }, asked, 7)).toBeUndefined();
  });

  it("is in doubt if two clusters have run it, and keeps what only one has done", () => {
    const ours = ended(ended(due, "13T02", "Succeeded"), "14T02", "Succeeded");
    const theirs = ended(ended(until(due, TWO, "16T12"), "14T02", "Succeeded"), "16T02", "Failed");
    const rows = ["13T02 Done", "14T02 InDoubt", "15T02 Due", "16T02 Failed"];
    expect(
      [merged(RUNNING, ours, theirs), merged(RUNNING, theirs, ours)].map((one) =>
        rowsOf(one).slice(2),
      ),
    ).toEqual([rows, rows]);
  });
});

describe("the bound", () => {
  /** Each run gets its write. */
  function played(schedule: Schedule, runs: number, factOf: (run: number) => Fact): Tape {
    let tape = NEW;
    for (let token = 1; token <= runs; token++) {
      const tick = schedule.next(Math.max(endOf(tape), tape.anchor))!;
      tape = withTimes(tape, ofSchedule(schedule), tick);
      tape = withinBounds(
        record(tape, periodAt(tape, tick)!, factOf(token), { token, endedAt: tick }),
      );
    }
    return tape;
  }

  it("keeps a healthy year of weekdays in one stretch, beside the newest results", () => {
    const tape = played(
      scheduleOf("0 2 * * 1-5", { timeZone: "Europe/Berlin" }),
      260,
      () => "Succeeded",
    );
    expect([tape.stretches.length, periodsOf(tape).length]).toEqual([12, 260]);
  });

  it.each([500, 501])("turns no failure of %i runs into done", (runs) => {
    const hourly = scheduleOf("0 * * * *");
    const tape = played(hourly, runs, (run) => (run % 2 === 0 ? "Failed" : "Succeeded"));
    const failures = Array.from({ length: 250 }, (_, i) => NEW.anchor + 2 * (i + 1) * 3_600_000);
    expect(tape.stretches).toHaveLength(MAX_STRETCHES);
    expect(failures.filter((tick) => passes(periodAt(tape, tick)!.cell))).toEqual([]);
  });
});

it("the rules have at most 1,000 lines, and get no ledger, no History and no earlier result", () => {
  const folder = new URL("rules/", import.meta.url);
  const texts = readdirSync(folder).map((name) => readFileSync(new URL(name, folder), "utf8"));
  expect(texts.join("").split("\n").length).toBeLessThanOrEqual(1_000);
  expect(
    texts
      .join("")
      .match(
        /\b(Ledger|History|resultsIn|newIn|runOfLine|PastRun\[\])|\.(past|lines)\b|from "\.\.\/[a-z]/g,
      ),
  ).toBeNull();
});
