/** Each hour has a run. The backup is from shortly after noon, and now it is half past five. */
import { describe, expect, it } from "vitest";
import {
  BACKFILL_ANNOTATION,
  DONE_UNTIL_ANNOTATION,
  REVIEWED_ANNOTATION,
  TRIGGER_ANNOTATION,
  VELERO_LABEL,
} from "../../../src/api/names.ts";
import type { LockedCronJob, ObjectMeta } from "../../../src/api/types.ts";
import { backlogOf } from "../../../src/domain/ledger/backlog.ts";
import { firstLedger, type Origins } from "../../../src/domain/restore/first.ts";
import type { JobView } from "../../../src/domain/job/job.ts";
import { activeRuns } from "../../../src/domain/ledger/ledger.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import { activeTraces, markOf } from "../../../src/domain/restore/mark.ts";
import type { Mark } from "../../../src/domain/formats/mark.ts";
import { hasDigest } from "../../../src/domain/requests/taken.ts";
import { asRestored } from "../../../src/domain/restore/held.ts";
import { holdRequests } from "../../../src/domain/restore/held-requests.ts";
import { moveForward } from "../../../src/domain/restore/restore.ts";
import { inherit, isToInherit } from "../../../src/domain/restore/succession.ts";
import { specText } from "../../../src/domain/schedule/index.ts";
import {
  aJobView,
  aLedger,
  aLockedCronJob,
  anAttempt,
  aRun,
  aStartedRun,
  at,
  MINUTE,
} from "../../../tools/samples/objects.ts";
import { aScene, hour, linesOf } from "../../builders/scene.ts";
import { begunUpTo } from "../../builders/queue.ts";
import { withReached } from "../../../src/domain/ledger/request-queue.ts";
import { booked } from "../booked.ts";
import { heldRanges } from "../../../src/domain/ledger/open-times.ts";
import { inRows } from "../../../src/domain/restore/review.ts";

const ranAt = (n: number, more: Partial<Ledger> = {}): Ledger =>
  aLedger({ lastTick: hour(n), lastLaunched: hour(n), token: 10 + n, ...more });
const markAt = (n: number, more: Partial<Ledger> = {}): Mark => markOf(ranAt(n, more), 9);
const refused = { attempts: [anAttempt({ settled: true })] };
const { now } = aScene();

/** The hour that starts next, or is missed next. */
function nextOf(ledger: Ledger, owner = aLockedCronJob()): number {
  const { from, schedule } = backlogOf(ledger, aScene(owner).schedule!);
  return (schedule.next(from)! - hour(0)) / 3_600_000;
}

const backfill = (id: string) => ({
  [BACKFILL_ANNOTATION]: JSON.stringify({ id, from: at(hour(-9)), to: at(hour(-5)) }),
});

describe("a ledger that is behind its mark", () => {
  const moved = (ledger: Ledger, mark: Mark, scene = aScene()) =>
    moveForward(ledger, { mark }, scene);

  it("records what the lost versions had decided, and leaves the later times to the policy", () => {
    const ledger = moved(ranAt(0), markAt(3, { consecutiveFailures: 2 }));
    expect([linesOf(ledger), nextOf(ledger)]).toEqual([["3 Skipped Restored 3"], 4]);
    expect(ledger).toMatchObject({
      token: 13,
      lastLaunched: hour(3),
      consecutiveFailures: 2,
      missed: 0,
    });
    expect(ledger.heldBack).toBeUndefined();
  });

  it("does not guess about a POST that was on its way", () => {
    const ledger = moved(
      ranAt(0),
      markAt(1, { lastTick: hour(2), runs: [aRun({ tick: hour(2) })] }),
    );
    expect([linesOf(ledger), nextOf(ledger)]).toEqual([
      ["1 Skipped Restored 1", "2 Missed MayHaveRun 1"],
      3,
    ]);
    expect(ledger.heldBack).toEqual({ from: hour(2), at: now });
  });

  const claimed = ranAt(0, { lastTick: hour(1), runs: [aRun({ tick: hour(1), ...refused })] });

  it("drops a claim of the backup that got its Job afterwards", () => {
    const ledger = moved(claimed, markAt(1));
    expect([ledger.runs, linesOf(ledger)]).toEqual([[], ["1 Skipped Restored 1"]]);
  });

  it("keeps the open attempt of such a claim behind its placeholder, and lets later runs start", () => {
    const run = aRun({ tick: hour(1) });
    const placeholder = aJobView({ runId: run.runId, placeholder: "Restored" });
    const scene = aScene(undefined, { jobs: [placeholder] });
    const ledger = moved({ ...claimed, runs: [run] }, markAt(1), scene);
    expect(ledger.runs).toEqual([{ ...run, jobUID: placeholder.uid, ended: true }]);
    expect([activeRuns(ledger), linesOf(ledger)]).toEqual([[], ["1 Skipped Restored 1"]]);
    expect(moved(ledger, markAt(1), scene)).toEqual(ledger);
  });

  it("keeps a claim that still waited at the mark, and one whose Job is in the backup", () => {
    expect(moved(claimed, markOf(claimed, 99)).runs).toEqual(claimed.runs);
    const jobs = [aJobView({ runId: claimed.runs[0]!.runId })];
    expect(moved(claimed, markAt(1), aScene(undefined, { jobs })).runs).toEqual(claimed.runs);
  });

  it("drops the claim of a trigger that got its POST afterwards, and says so", () => {
    const manual = { kind: "trigger", id: "t1" } as const;
    const waiting = ranAt(0, { triggers: ["t1"], runs: [aRun({ manual, ...refused })] });
    expect(moved(waiting, markOf(waiting, 99)).runs).toHaveLength(1);
    const ledger = moved(waiting, markAt(0, { triggers: ["t1"] }));
    expect([ledger.runs, ledger.restore?.problem]).toEqual([
      [],
      expect.stringContaining("Trigger t1"),
    ]);
  });

  it("knows the requests since the backup, and how far a backfill came", () => {
    const owner = aLockedCronJob({}, { annotations: backfill("b1") });
    const begun = ranAt(0, begunUpTo("b1", hour(-9)));
    const mark = markAt(0, { triggers: ["t1"], ...begunUpTo("b1", hour(-7)) });
    const ledger = moved(begun, mark, aScene(owner));
    expect(ledger).toMatchObject(begunUpTo("b1", hour(-7)));
    expect(hasDigest(owner, ledger, { kind: "trigger", id: "t1" })).toBe(true);
    const replaced = markAt(0, withReached(begunUpTo("b1", hour(-9)), "b2", 0));
    expect(moved(begun, replaced, aScene(owner)).requests).toEqual([
      { id: "b1", state: "Done", reached: hour(-9), to: hour(-5) },
    ]);
  });

  it("starts nothing again even if its schedule is not valid now", () => {
    expect(nextOf(moved(ranAt(0), markAt(3), aScene(undefined, { schedule: undefined })))).toBe(4);
  });
});

describe("a restored ledger without a mark", () => {
  it("lists each time since the backup, with the claims that had no Job", () => {
    const claimed = ranAt(0, { lastTick: hour(1), runs: [aRun({ tick: hour(1) })] });
    const ledger = moveForward(claimed, { unknownUntil: hour(4) + MINUTE }, aScene());
    expect(inRows(heldRanges(booked(claimed, ledger, aScene())))).toEqual([
      { first: hour(1), last: hour(4), count: 4 },
    ]);
    expect([ledger.runs, ledger.missed, nextOf(ledger)]).toEqual([[], 4, 5]);
  });

  it("starts no request that was open in the backup", () => {
    const annotations = { [TRIGGER_ANNOTATION]: "t1", ...backfill("b1") };
    const scene = aScene(aLockedCronJob({}, { annotations }));
    const ledger = holdRequests(ranAt(0, begunUpTo("b1", hour(-8))), scene);
    expect(ledger).toMatchObject({
      triggers: ["t1"],
      requests: [{ id: "b1", state: "Cancelled" }],
    });
    expect(inRows(heldRanges(ledger))).toEqual([{ first: hour(-7), last: hour(-5), count: 3 }]);
    expect(ledger.restore?.problem).toContain("Trigger t1 is in doubt");
    const { restore: _, ...again } = ledger;
    expect(holdRequests(again, scene)).toEqual(again);
  });

  it("keeps the problem of an earlier restore until a person has seen it", () => {
    const ledger = aLedger({ restore: { at: hour(1), problem: "old" } });
    const seen = aLockedCronJob({}, { annotations: { [REVIEWED_ANNOTATION]: at(hour(1)) } });
    expect(asRestored(ledger, aScene(), "new").restore).toEqual({ at: now, problem: "old. new" });
    expect(asRestored(ledger, aScene(seen)).restore).toEqual({ at: now });
  });
});

/** It was created a minute after five. */
const successor = (spec = {}, metadata: Partial<ObjectMeta> = {}): LockedCronJob =>
  aLockedCronJob(spec, { uid: "owner-2", creationTimestamp: at(hour(5) + MINUTE), ...metadata });

const first = (origins: Partial<Origins>, owner = successor(), jobs: JobView[] = []): Ledger =>
  firstLedger(
    {
      last: undefined,
      namesake: undefined,
      isCopy: false,
      mark: undefined,
      pods: [],
      declaredAt: undefined,
      storedToken: 0,
      runs: [],
      lockPrefix: "lockedcron:c1",
      sharedMutexNamespaces: [],
      ...origins,
    },
    aScene(owner, { jobs }),
  );
const ended = (mark: Mark, endedAt = hour(5) - MINUTE): Mark => ({ ...mark, endedAt });

describe("a LockedCronJob with the name of a deleted one", () => {
  const paused = { lastSuccess: hour(1), consecutiveFailures: 3, suspended: true };

  it("keeps the rhythm of @every also when it drops the open times, which a CronJob may have run", () => {
    const annotations = { [DONE_UNTIL_ANNOTATION]: at(hour(-9)) };
    const metadata = { uid: "owner-2", annotations, creationTimestamp: at(hour(5.25)) };
    const owner = aLockedCronJob({ schedule: "@every 2h" }, metadata);
    const namesake = ranAt(0, { schedule: specText(owner.spec) });
    expect(nextOf(first({ namesake }, owner), owner)).toBe(6);
  });

  it("is not a really new one, which catches nothing up", () => {
    expect([nextOf(first({})), first({}).token]).toEqual([6, now]);
  });

  it.each([
    ["ledger", { namesake: ranAt(4, paused) }],
    ["mark", { mark: ended(markAt(4, paused)) }],
  ])("goes on from its %s with the time in between, the pause and a higher token", (_, origins) => {
    const ledger = first(origins);
    expect([nextOf(ledger), linesOf(ledger), ledger.restore]).toEqual([5, [], undefined]);
    expect(ledger).toMatchObject({
      ...paused,
      owner: "owner-2",
      formerOwners: ["owner-1"],
      token: now,
    });
  });

  it.each([
    ["ledger", { namesake: ranAt(1) }],
    ["mark", { mark: ended(markAt(1), hour(5) - 10 * MINUTE) }],
  ])("records the times of a long gap as missed, by its %s", (_, origins) => {
    const ledger = first(origins);
    expect([nextOf(ledger), linesOf(ledger)]).toEqual([6, ["5 Missed Deleted 4"]]);
  });

  it("inherits a run whose Job is gone, if the last version of the ledger had no result of it", () => {
    const run = aStartedRun({ tick: hour(4), jobName: "j4", runId: "j4.owner-1" });
    const over = aStartedRun({ jobName: "j3", runId: "j3.owner-1", ended: true });
    const mark = { ...markAt(4), active: activeTraces(ranAt(4, { runs: [over, run, aRun()] })) };
    expect(first({ mark: ended(mark) }).runs).toMatchObject([
      { tick: hour(4), jobUID: run.jobUID, formerOwner: "owner-1" },
    ]);
    expect(first({ mark }).runs).toEqual([]);
  });

  it("keeps the queue of a predecessor that was deleted a moment ago", () => {
    expect(nextOf(first({ mark: ended(markAt(1)) }))).toBe(2);
  });

  it("does not guess if no replica saw how the predecessor ended", () => {
    const ledger = first({ mark: markAt(3) });
    expect([nextOf(ledger), linesOf(ledger)]).toEqual([6, ["5 Missed MayHaveRun 2"]]);
  });

  it("takes only the times that both schedules have", () => {
    const [twice, other] = ["0,45 * * * *", "45 * * * *"].map((schedule) =>
      successor({ schedule }),
    );
    const mark = ended(markAt(4));
    expect([twice, other].map((one) => nextOf(first({ mark }, one), one))).toEqual([5, 5.75]);
  });

  it.each([
    ["a CronJob", successor({}, { annotations: { [DONE_UNTIL_ANNOTATION]: "" } })],
    ["another cluster", successor({ fleet: {} })],
  ])("leaves the times in between to %s", (_, owner) => {
    const ledger = first({ mark: ended(markAt(1)) }, owner);
    expect([nextOf(ledger), linesOf(ledger)]).toEqual([6, []]);
  });

  it("goes on with the turn in a fleet", () => {
    const turn = { n: 3, is: "ours" } as const;
    expect(first({ namesake: ranAt(5, { turn }) })).toMatchObject({ turn, lastTick: hour(5) });
  });

  it("waits for the runs of the predecessor, and for pods whose Job is gone", () => {
    const pods = [aJobView({ name: "old", runId: "old.owner-0", uid: "job-0" }), aJobView()];
    const ledger = first({ namesake: ranAt(4, { runs: [aStartedRun()] }), pods });
    expect(activeRuns(ledger).map(({ jobUID }) => jobUID)).toEqual(["job-1", "job-0"]);
  });

  it("takes over a Job that appears later, if it is a run and has not ended", () => {
    const ledger = first({});
    const others = [
      { outcome: "Failed" },
      { deleting: true },
      { name: "copy" },
      { placeholder: "x" },
    ] as const;
    expect(others.map((one) => isToInherit(aJobView(one), ledger))).toEqual([
      false,
      false,
      false,
      false,
    ]);
    expect(isToInherit(aJobView(), ledger)).toBe(true);
    const next = inherit(ledger, aJobView());
    expect([activeRuns(next).length, isToInherit(aJobView(), next)]).toEqual([1, false]);
  });

  it("takes over a Job of its own only if it is from before a restore", () => {
    const ledgers = [aLedger(), aLedger({ restore: { at: now } })];
    expect(ledgers.map((ledger) => isToInherit(aJobView(), ledger))).toEqual([false, true]);
  });
});

describe("a LockedCronJob that was restored with a new uid", () => {
  const velero = successor(
    {},
    { labels: { [VELERO_LABEL]: "r1" }, annotations: { [TRIGGER_ANNOTATION]: "t1" } },
  );
  const copy = { namesake: ranAt(0, { consecutiveFailures: 1 }), isCopy: true };

  it("lists the times since the backup if no mark shows how it ended", () => {
    const ledger = first(copy);
    expect([nextOf(ledger), linesOf(ledger)]).toEqual([6, ["5 Missed MayHaveRun 5"]]);
    expect(ledger).toMatchObject({ restore: { at: now }, consecutiveFailures: 1, token: now });
  });

  it("goes on from the mark of its deletion, also after a long gap", () => {
    const ledger = first({ ...copy, mark: ended(markAt(2), hour(2) + MINUTE) });
    expect([nextOf(ledger), linesOf(ledger)]).toEqual([3, ["2 Skipped Restored 2"]]);
  });

  it("does not trust the end of an earlier predecessor than that of the backup", () => {
    expect(nextOf(first({ ...copy, namesake: ranAt(3), mark: ended(markAt(1)) }))).toBe(6);
  });

  it("follows a restored Job by its new uid, and does not know the result of another one", () => {
    const runs = [aStartedRun(), aStartedRun({ tick: hour(-1) })];
    const ledger = first({ ...copy, namesake: ranAt(0, { runs }) }, successor(), [
      aJobView({ uid: "new" }),
    ]);
    expect([ledger.runs.map(({ jobUID }) => jobUID), linesOf(ledger)[0]]).toEqual([
      ["new"],
      "-1 Stopped Restored 1",
    ]);
  });

  it("says that its Ledger is missing or corrupt, and starts no old request", () => {
    const [missing, corrupt] = [first({}, velero), first({ isCopy: true })];
    expect(missing.triggers).toEqual(["t1"]);
    expect(missing.restore?.problem).toContain("Ledger team/report was not restored");
    expect(corrupt.restore?.problem).toContain("Ledger team/report in the backup cannot be read");
  });

  it("obeys a declared restore only if it is older", () => {
    const old = aLockedCronJob();
    expect(linesOf(first({ declaredAt: hour(2) }, old))).toEqual(["2 Missed MayHaveRun 3"]);
    expect(first({ declaredAt: hour(2) }).restore).toBeUndefined();
  });
});
