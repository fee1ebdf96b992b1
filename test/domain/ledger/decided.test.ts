/** A Ledger is deleted. Hour 1 waited for a mutex, hours 2 and 3 were skipped, and now it is half past five. */
import { describe, expect, it } from "vitest";
import { jobName } from "../../../src/api/names.ts";
import type { LockedCronJob, LockedCronJobSpec } from "../../../src/api/types.ts";
import type { JobView } from "../../../src/domain/job/job.ts";
import { backlogOf, putBack } from "../../../src/domain/ledger/backlog.ts";
import { firstLedger } from "../../../src/domain/restore/first.ts";
import type { Entry, Ledger } from "../../../src/domain/formats/ledger.ts";
import type { Run, Manual } from "../../../src/domain/formats/run.ts";
import { manualJobName } from "../../../src/domain/ledger/run-kind.ts";
import { markOf } from "../../../src/domain/restore/mark.ts";
import { moveForward } from "../../../src/domain/restore/restore.ts";
import { specText } from "../../../src/domain/schedule/index.ts";
import { aJobView, aLedger, aLockedCronJob, aRun, HOUR } from "../../../tools/samples/objects.ts";
import { aScene, hour, linesOf } from "../../builders/scene.ts";
import { statusOf } from "../../builders/status.ts";

/** The version of the ledger that each source shows. */
interface Left {
  last?: Ledger;
  mark?: Ledger;
  status?: Ledger;
  jobs?: JobView[];
}

const claim = (n: number, more: Partial<Run> = {}): Run =>
  aRun({ tick: hour(n), jobName: jobName("report", hour(n), false), attempts: [], ...more });

function entry(n: number, decision: Entry["decision"], reason: string, job?: string): Entry {
  const told = { at: hour(5), tick: hour(n), decision, reason, message: "", replica: "a" };
  return job === undefined ? told : { ...told, job };
}

const skips = [2, 3].map((n) => entry(n, "Missed", "JobAlreadyActive"));

function rebuilt({ last, mark, status, jobs = [] }: Left, bare: LockedCronJob): Ledger {
  const owner = status ? { ...bare, status: statusOf({ owner: bare, ledger: status }) } : bare;
  const origins = { namesake: undefined, isCopy: false, pods: [], declaredAt: undefined };
  const settings = { storedToken: 0, runs: [], lockPrefix: "", sharedMutexNamespaces: [] };
  const remains = { last, mark: mark && markOf(mark, 9) };
  return firstLedger({ ...origins, ...settings, ...remains }, aScene(owner, { jobs }));
}

/** The hours up to five that may still start. */
function openHours(ledger: Ledger, owner: LockedCronJob): number[] {
  const { from, schedule } = backlogOf(ledger, aScene(owner).schedule!);
  const hours: number[] = [];
  for (let tick = schedule.next(from)!; tick <= hour(5); tick = schedule.next(tick)!) {
    hours.push((tick - hour(0)) / HOUR);
  }
  return hours;
}

const SOURCES: ("last" | "mark" | "status")[][] = [
  ["last"],
  ["mark"],
  ["status"],
  ["last", "mark"],
  ["last", "status"],
  ["mark", "status"],
  ["last", "mark", "status"],
];

describe.each(["0 * * * *", "@every 1h"])("with the schedule %s", (schedule) => {
  const owner = aLockedCronJob({ schedule });
  const version = (more: Partial<Ledger>): Ledger =>
    aLedger({ schedule: specText(owner.spec), lastLaunched: hour(0), token: 5, ...more });
  const claimed = version({ lastTick: hour(1), runs: [claim(1)] });
  const waiting = version({ lastTick: hour(3), runs: [claim(1)], decisions: skips });
  const finished = version({ lastTick: hour(3), lastLaunched: hour(1), decisions: skips });
  const givenUp = version({
    lastTick: hour(3),
    decisions: [...skips, entry(1, "Missed", "MutexBusy")],
  });
  const paused = putBack(
    version({ lastTick: hour(3), decisions: [...skips, entry(1, "Waiting", "Suspended")] }),
    hour(1),
  );
  const open = (left: Left): number[] => openHours(rebuilt(left, owner), owner);

  describe.each(SOURCES.map((names) => [names]))("from %j", (names) => {
    it.each([
      ["a time that waited runs", waiting, [1, 4, 5]],
      ["a time that a suspension has put back runs", paused, [1, 4, 5]],
      ["a time that has run stays decided", finished, [4, 5]],
      ["a time that was given up stays decided", givenUp, [4, 5]],
    ])("%s, and skipped times stay decided", (_, ledger, want) => {
      expect(open(Object.fromEntries(names.map((name) => [name, ledger])))).toEqual(want);
    });
  });

  it.each([
    ["last", "mark"],
    ["last", "status"],
    ["mark", "last"],
    ["mark", "status"],
    ["status", "last"],
    ["status", "mark"],
  ])("an old %s gives way to a newer %s", (old, newer) => {
    expect(open({ [old]: claimed, [newer]: waiting })).toEqual([1, 4, 5]);
    expect(open({ [old]: waiting, [newer]: finished })).toEqual([4, 5]);
    expect(open({ [old]: waiting, [newer]: givenUp })).toEqual([4, 5]);
  });

  it.each([1, 4])("the Job of hour %d closes a time that all others show as waiting", (n) => {
    const over = { outcome: "Complete", hasLaunchFinalizer: false } as const;
    const jobs = [aJobView({ ...over, tick: hour(n), createdAt: hour(n), token: undefined })];
    expect(open({ last: waiting, status: waiting, jobs })).not.toContain(1);
  });

  it("a second rebuild from the status knows as much as the first", () => {
    expect(open({ status: rebuilt({ status: finished }, owner) })).toEqual([4, 5]);
  });

  it("manual runs in the status neither decide nor open a time", () => {
    const job = manualJobName("report", { kind: "trigger", id: "t" }, 0);
    const decisions = [entry(0, "Waiting", "MutexBusy"), entry(2.5, "Launched", "Triggered", job)];
    expect(open({ status: version({ decisions }) })).toEqual([1, 2, 3, 4, 5]);
  });

  it("a time that was put back stays decided when a later miss has covered it", () => {
    const decisions = [entry(1, "Waiting", "Suspended"), entry(3, "Missed", "Suspended")];
    expect(open({ status: version({ lastTick: hour(3), decisions }) })).toEqual([4, 5]);
  });

  it("a restored ledger records the skipped times of its mark, and starts the one that waited", () => {
    const restored = version({ lastTick: hour(0), token: 4 });
    const ledger = moveForward(restored, { mark: markOf(waiting, 9) }, aScene(owner));
    expect(openHours(ledger, owner)).toEqual([1, 4, 5]);
    expect(linesOf(ledger)).toEqual(["3 Skipped Restored 2"]);
  });

  it.each<[string, Partial<LockedCronJobSpec>, number[]]>([
    ["runs", {}, [1, 4, 5]],
    ["stays decided in a fleet", { fleet: {} }, [4, 5]],
  ])("a time that waited while a later one started %s", (_, spec, want) => {
    const last = { ...waiting, lastLaunched: hour(3) };
    const ledger = rebuilt({ last }, aLockedCronJob({ schedule, ...spec }));
    expect(openHours(ledger, owner)).toEqual(want);
  });
});

it("@every has the rhythm of its mark, which an edit has moved", () => {
  const owner = aLockedCronJob({ schedule: "@every 1h" });
  const mark = aLedger({ schedule: specText(owner.spec), anchor: hour(3.25) });
  expect(openHours(rebuilt({ mark }, owner), owner)).toEqual([4.25]);
});

describe.each(["trigger", "backfill"] as const)("a %s that was claimed", (kind) => {
  const manual: Manual = { kind, id: "r1" };
  const job = manualJobName("report", manual, hour(-3));
  const runs = [claim(-3, { manual, jobName: job })];
  const waiting = aLedger({ lastTick: hour(0), lastLaunched: hour(0), token: 5, runs });
  const owner = aLockedCronJob();

  it.each<Left>([{ last: waiting }, { status: waiting }, { last: waiting, status: waiting }])(
    "is recorded as missed once, and opens no scheduled time (%#)",
    (left) => {
      const ledger = rebuilt(left, owner);
      expect(ledger.decisions).toMatchObject([{ decision: "Missed", job }]);
      expect(ledger.past?.lines).toEqual([expect.stringMatching(`Missed,LedgerMissing,.*${job}`)]);
      expect([openHours(ledger, owner), ledger.missed]).toEqual([[1, 2, 3, 4, 5], 0]);
    },
  );

  it.each<[string, Left]>([
    ["its Job exists", { jobs: [aJobView({ name: job, manual })] }],
    [
      "the status shows its start",
      { status: { ...waiting, runs: [], decisions: [entry(-3, "Launched", "Triggered", job)] } },
    ],
    ["a newer status does not have it", { status: { ...waiting, runs: [], token: 6 } }],
  ])("is not recorded as missed if %s", (_, left) => {
    expect(rebuilt({ last: waiting, ...left }, owner).past).toBeUndefined();
  });
});
