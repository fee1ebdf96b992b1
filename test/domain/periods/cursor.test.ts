/** The cursor of periods, also of a ledger in which release 0.3.0 has the same facts in other fields. */
import { describe, expect, it } from "vitest";
import { runsOfLines, type PastRun } from "../../../src/domain/formats/past-run.ts";
import { putBack } from "../../../src/domain/ledger/backlog.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import { previousTime } from "../../../src/domain/periods/period.ts";
import { markOf } from "../../../src/domain/restore/mark.ts";
import { markText, parseMark } from "../../../src/domain/formats/mark-json.ts";
import { aLedger, aLockedCronJob, aRun } from "../../../tools/samples/objects.ts";
import { migrated } from "../../builders/migrated.ts";
import { hour } from "../../builders/queue.ts";
import { parseSpec, type Schedule } from "../../../src/domain/schedule/index.ts";
import { booked } from "../booked.ts";

const owner = aLockedCronJob();
const { schedule } = parseSpec(owner.spec, "team/report") as { schedule: Schedule };
const facts = { owner, schedule };
const STARTED = aLedger({
  anchor: hour(0),
  lastTick: hour(1),
  lastLaunched: hour(1),
  cursor: { at: hour(1), lastTick: hour(1) },
});
const SKIP = { outcome: "Skipped", reason: "SkipRequested", previous: hour(1) } as const;
const BACKFILL = aRun({
  tick: hour(2),
  previous: hour(1),
  manual: { kind: "backfill", id: "b" },
  jobUID: "job",
});

const written = (before: Ledger, change: Partial<Ledger>) =>
  booked(before, { ...before, ...change }, facts);
const missed = (before: Ledger, to: number, more: Partial<PastRun> = {}) => {
  const line = { tick: hour(to), outcome: "Missed", reason: "TooLate", replica: "a" } as const;
  return written(before, { lastTick: hour(to), unbooked: [{ ...line, ...more }] });
};
const beginOf = (ledger: Ledger, to: number) => previousTime({ ...facts, ledger }, hour(to));
const passedOn = (to: number, from: number) => ({
  lines: 0,
  passedOn: { tick: hour(to), previous: hour(from) },
});

describe("the next period begins", () => {
  it.each([
    ["at a missed time", missed(STARTED, 2), 2],
    ["before a skipped time", missed(STARTED, 2, SKIP), 1],
    ["before a dropped time", missed(STARTED, 2, { reason: "ScheduleChanged" }), 1],
    [
      "at a skipped time that is backfilled",
      written(missed(STARTED, 2, SKIP), { runs: [BACKFILL] }),
      2,
    ],
    ["at a time that was decided elsewhere", written(STARTED, { lastTick: hour(2.5) }), 2],
  ])("%s, also without lines and after an edit", (_, ledger, begin) => {
    const edited = { ...ledger, anchor: hour(6.5), past: { count: 20, lines: [] } };
    expect(beginOf(edited, 7)).toBe(hour(begin));
  });

  it("where it did, if its claim is put back behind a later time", () => {
    const claim = aRun({ tick: hour(3), previous: hour(1) });
    const claimed = written(missed(STARTED, 2, SKIP), { lastTick: hour(3), runs: [claim] });
    const before = missed(claimed, 4, { reason: "JobAlreadyActive" });
    const reopened = written(before, putBack({ ...before, runs: [] }, hour(3)));
    expect([beginOf(reopened, 3), beginOf(reopened, 5)]).toEqual([hour(1), hour(4)]);
  });
});

describe("the line of a time that a restore holds back", () => {
  const backup = missed(STARTED, 2, SKIP);
  const held = (to: number) =>
    ({ tick: hour(to), outcome: "Missed", reason: "MayHaveRun", replica: "a" }) as const;
  function beginsAfter(cursor: Ledger["cursor"]) {
    const restored = written(backup, {
      lastTick: hour(4),
      unbooked: [held(3), held(4)],
      cursor: cursor!,
    });
    return runsOfLines(restored.past!.lines.slice(-2)).map(({ previous }) => previous);
  }

  it("has the period of a skipped time before it", () =>
    expect(beginsAfter(backup.cursor)).toEqual([hour(1), hour(3)]));

  it("lacks that period if the checkpoint shows its backfill", () =>
    expect(beginsAfter(written(backup, { runs: [BACKFILL] }).cursor)).toEqual([hour(2), hour(3)]));
});

describe("release 0.3.0", () => {
  it.each<[string, object, number]>([
    ["started a time", { lastLaunched: hour(4) }, 4],
    ["missed a time", { lastMissed: hour(4) }, 4],
    [
      "skipped a time",
      { lastLaunched: hour(3), lastMissed: hour(4), openTimes: passedOn(4, 3) },
      3,
    ],
    ["run a time in another cluster", {}, 4],
  ])("has %s behind the stored cursor", (_, fields, begin) => {
    const ledger = migrated({ ...STARTED, lastTick: hour(4), ...fields });
    expect(beginOf(ledger, 5)).toBe(hour(begin));
    expect(written(ledger, {}).cursor).toMatchObject({ at: hour(begin), lastTick: hour(4) });
  });

  it("has backfilled a time that this release has skipped", () => {
    const skipped = { ...missed(STARTED, 2, SKIP), lastMissed: hour(2) };
    expect(beginOf(migrated({ ...skipped, openTimes: { lines: 1 } }), 3)).toBe(hour(2));
    const pending = { ...passedOn(2, 1), lines: 1 };
    expect(beginOf(migrated({ ...skipped, openTimes: pending }), 3)).toBe(hour(1));
  });
});

it("a checkpoint has the cursor and the last lines, but no verified name", () => {
  const requested = { unverifiedUser: "admin", verifiedUser: "admin" };
  const ledger = missed(missed(STARTED, 2), 3, { ...SKIP, previous: hour(2), requested });
  expect(parseMark(markText(markOf(ledger, 1)))).toMatchObject({
    cursor: { at: hour(2), skipped: hour(3) },
    past: { count: 2, lines: ledger.past?.lines.slice(0, 1) },
  });
});
