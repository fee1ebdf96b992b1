/** What the recordings of the releases do not show of the migration. test/compat/ opens those. */
import { describe, expect, it } from "vitest";
import { parseLedger } from "../../../src/domain/formats/ledger-json.ts";
import { markText, parseMark } from "../../../src/domain/formats/mark-json.ts";
import { lineOf, runsOfLines, type PastRun } from "../../../src/domain/formats/past-run.ts";
import { withInferredPeriods } from "../../../src/domain/migrations/history.ts";
import { markOf } from "../../../src/domain/restore/mark.ts";
import { moveForward } from "../../../src/domain/restore/restore.ts";
import { parseSpec, type Schedule } from "../../../src/domain/schedule/index.ts";
import { decide } from "../../../src/domain/wiring/decide.ts";
import { aLedger, aLockedCronJob, aRun, NOON } from "../../../tools/samples/objects.ts";
import { migrated } from "../../builders/migrated.ts";
import { hour } from "../../builders/queue.ts";
import { aSnapshot, present } from "../../builders/snapshot.ts";

const owner = aLockedCronJob();
const { schedule } = parseSpec(owner.spec, "team/report") as { schedule: Schedule };

describe("an old ledger", () => {
  it.each([
    ["ahead", { ahead: { tick: "noon" } }],
    ["runs[0].of", { runs: [{ ...aRun(), of: 1 }] }],
    ["lastMissed", { lastMissed: "noon" }],
    ["openTimes.passedOn", { openTimes: { passedOn: {} } }],
  ])("is corrupt with a wrong %s", (field, fields) => {
    expect(parseLedger(JSON.stringify({ ...aLedger(), ...fields, version: 7 }))).toMatchObject({
      reason: "corrupt",
      message: expect.stringContaining(field),
    });
  });

  it("starts no claim before its time", () => {
    const ledger = present(migrated({ ...aLedger(), ahead: aRun({ tick: NOON }) }));
    const stepAt = (now: number) => decide(aSnapshot({ ledger, now, fate: "past" }));
    expect(stepAt(NOON - 8_000)).toMatchObject({ do: "nothing", at: NOON });
    expect(stepAt(NOON).do).toBe("takeOver");
  });

  it("starts a due run without a write before it", () => {
    expect(decide(aSnapshot({ ledger: present(migrated(aLedger())) })).do).toBe("launch");
  });
});

describe("a backup with a skipped time, and a checkpoint of release 0.3.0", () => {
  const cursor = { at: hour(1), skipped: hour(2), lastTick: hour(2) };
  const backup = aLedger({ lastTick: hour(2), lastLaunched: hour(1), cursor });
  const scene = {
    owner,
    schedule,
    scheduleOf: () => schedule,
    jobs: [],
    now: hour(2.5),
    replica: "a",
  };

  it.each([
    ["still passes its period on", { passedOn: { tick: hour(2), previous: hour(1) } }, 1],
    ["shows its backfill", {}, 2],
  ])("that %s", (_, openTimes, begin) => {
    const old = { ...markOf(backup, 2), cursor: undefined, openTimes: { ...openTimes, lines: 1 } };
    const mark = parseMark(markText(old as never));
    expect(mark?.openTimes).toEqual({});
    expect(moveForward(backup, { mark }, scene).cursor?.at).toBe(hour(begin));
  });
});

describe("the period of an old line", () => {
  const run = (time: number, token: number, more: Partial<PastRun> = {}): PastRun => ({
    tick: hour(time),
    outcome: "Succeeded",
    reason: "",
    replica: "a",
    job: `report-${time}`,
    token,
    ...more,
  });
  function storedFor(runs: PastRun[], anchor: number, spec = {}) {
    const ledger = aLedger({ anchor: hour(anchor), lastTick: hour(9) });
    const facts = { owner: aLockedCronJob(spec), ledger, schedule };
    return runsOfLines(withInferredPeriods(runs.map(lineOf), facts)).map(
      ({ previous }) => previous && (previous - hour(0)) / (hour(1) - hour(0)),
    );
  }

  it("comes from the schedule since the last edit, and from unbroken tokens before it", () => {
    const runs = [run(1, 1), run(3, 2), run(6, 5), run(8, 6), run(9, 7)];
    expect(storedFor(runs, 7.5)).toEqual([undefined, 1, undefined, 6, 8]);
  });

  it("is not stored where a period would mean something else", () => {
    const dropped = { outcome: "Missed", reason: "ScheduleChanged", job: undefined } as const;
    const runs = [
      run(1, 1),
      run(2, 2, dropped as never),
      run(2.5, 3, { job: "report-m000000001" }),
    ];
    expect(storedFor(runs, 0)).toEqual([0, undefined, undefined]);
  });

  it("does not reach over the runs of other clusters", () => {
    const runs = [run(1, 1), run(4, 0, { outcome: "Missed", job: undefined as never })];
    expect(storedFor(runs, 5, { fleet: {} })[1]).toBeUndefined();
  });

  it("leaves the cells of a newer release as they are", () => {
    const line = `${lineOf(run(1, 1))}${",".repeat(12)}new`;
    const ledger = aLedger({ anchor: hour(0), lastTick: hour(1) });
    const [stored] = withInferredPeriods([line], { owner, ledger, schedule });
    expect(stored?.split(",")).toEqual(line.split(",").with(13, "3600"));
  });
});
