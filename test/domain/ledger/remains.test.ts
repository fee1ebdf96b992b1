/** What a rebuilt ledger takes from the status, the Jobs, and the last version that was seen. */
import { describe, expect, it } from "vitest";
import { RESUME_ANNOTATION } from "../../../src/api/names.ts";
import type { LockedCronJobStatus } from "../../../src/api/types.ts";
import type { JobView } from "../../../src/domain/job/job.ts";
import { rebuildLedger, type Remains } from "../../../src/domain/restore/rebuild.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import { markOf } from "../../../src/domain/restore/mark.ts";
import {
  aJobView,
  aLedger,
  aLockedCronJob,
  aRun,
  aStartedRun,
  at,
  HOUR,
  NOON,
} from "../../../tools/samples/objects.ts";

type Given = Partial<Remains> & { status?: LockedCronJobStatus };

const rebuilt = ({ status, ...remains }: Given): Ledger =>
  rebuildLedger({
    owner: { ...aLockedCronJob(), ...(status && { status }) },
    jobs: [],
    last: undefined,
    storedToken: 0,
    runs: [],
    lockPrefix: "lockedcron:c1",
    sharedMutexNamespaces: [],
    ...remains,
  });

/** A Job whose run is over, and that names no token. */
const over = (fields: Partial<JobView> = {}): JobView =>
  aJobView({ outcome: "Complete", hasLaunchFinalizer: false, token: undefined, ...fields });
const noon = { lastTick: NOON, lastLaunched: NOON };
const backfilled = (id: string, tick: number, token: number) =>
  over({ manual: { id, kind: "backfill" }, tick, token });
const inStatus = (id: string, cursor: number) =>
  ({ backfill: { id, cursor: at(cursor) } }) as LockedCronJobStatus;
/** Backfills of which only the progress is known. The newest one comes last. */
const reached = (times: Record<string, number>): Partial<Ledger> => ({
  requests: Object.entries(times).map(([id, ms]) => ({ id, state: "Unknown", reached: ms })),
  lastBackfill: Object.keys(times).at(-1)!,
});

describe("a rebuilt ledger", () => {
  const outcomes = {
    lastSuccessfulTime: at(NOON),
    lastFailureTime: at(NOON + HOUR),
    consecutiveFailures: 2,
  };
  const seen = {
    ...noon,
    token: 4,
    missed: 3,
    triggers: ["t1"],
    ...reached({ b1: 1, b2: 5 }),
  };
  it.each<[string, Given, Partial<Ledger>]>([
    ["is a new one when nothing remains", {}, {}],
    ["is the last version, if that is all", { last: aLedger(seen) }, seen],
    ["has the last run of the status", { status: { lastScheduleTime: at(NOON) } }, noon],
    [
      "has the outcomes of the status",
      { status: outcomes },
      { lastSuccess: NOON, lastFailure: NOON + HOUR, consecutiveFailures: 2 },
    ],
    ["has the last run of the Jobs", { jobs: [over({ tick: NOON - HOUR }), over()] }, noon],
    [
      "believes a Job that is 30 seconds early",
      { jobs: [over({ createdAt: NOON - 30_000 })] },
      noon,
    ],
    ["believes no earlier one", { jobs: [over({ createdAt: NOON - 30_001 })] }, {}],
    ["takes no time from a Job that has none", { jobs: [over({ tick: undefined })] }, {}],
    ["has the stored token", { storedToken: 7, status: { token: 6 } }, { token: 7 }],
    ["has the token of the status", { storedToken: 6, status: { token: 7 } }, { token: 7 }],
    [
      "has the token of a Job",
      { storedToken: 6, jobs: [over({ token: 7 })] },
      { ...noon, token: 7 },
    ],
    [
      "counts a request to resume as carried out",
      { owner: aLockedCronJob({}, { annotations: { [RESUME_ANNOTATION]: "r1" } }) },
      { resumes: ["r1"] },
    ],
    [
      "has each trigger once",
      {
        last: aLedger({ triggers: ["t1", "t2"] }),
        jobs: ["t2", "t3"].map((id) => over({ manual: { id, kind: "trigger" } })),
        status: { lastTrigger: "t4" },
      },
      { triggers: ["t1", "t2", "t3", "t4"] },
    ],
    ["has the backfill of the status", { status: inStatus("b1", NOON) }, reached({ b1: NOON })],
    [
      "prefers the backfill of the last version",
      { status: inStatus("b1", NOON), last: aLedger(reached({ b2: 5 })) },
      reached({ b2: 5 }),
    ],
    [
      "prefers the backfill of the newest Job, as far as its own Jobs show",
      {
        last: aLedger(reached({ b0: NOON })),
        jobs: [
          backfilled("b2", 20, 3),
          backfilled("b2", 10, 4),
          backfilled("b1", 90, 1),
          backfilled("b1", 95, 2),
          over({ manual: { id: "b2", kind: "trigger" }, token: 5 }),
        ],
      },
      { ...reached({ b0: NOON, b2: 20 }), token: 5, triggers: ["b2"] },
    ],
    [
      "opens the time of a claim that has no Job",
      { last: aLedger({ lastTick: NOON, runs: [aRun()] }) },
      { lastTick: NOON - 1, anchor: NOON, carried: [NOON] },
    ],
    [
      "does not open it if the claim is kept",
      { last: aLedger({ lastTick: NOON, runs: [aRun()] }), runs: [aRun({ runId: "r0" }), aRun()] },
      { lastTick: NOON, runs: [aRun({ runId: "r0" }), aRun()] },
    ],
    [
      "does not open it if the run had a Job, and keeps the run until its end is recorded",
      { last: aLedger({ lastTick: NOON, runs: [aStartedRun()] }) },
      { lastTick: NOON, runs: [aStartedRun()] },
    ],
    [
      "drops a run whose Job is gone if the status is newer than the last version",
      {
        last: aLedger({ lastTick: NOON, runs: [aStartedRun()] }),
        status: { token: 2 },
      },
      { lastTick: NOON, token: 2 },
    ],
    [
      "does not open it for a run of a namesake",
      { last: aLedger({ lastTick: NOON, runs: [aRun({ formerOwner: "owner-0" })] }) },
      { lastTick: NOON },
    ],
    [
      "has the earlier backfills of the last version",
      { last: aLedger(reached({ b1: 1, b2: 5 })) },
      reached({ b1: 1, b2: 5 }),
    ],
    [
      "prefers the backfill of the status if that has the newest token",
      {
        status: { ...inStatus("b1", NOON), token: 2 },
        last: aLedger({ ...reached({ b2: 5 }), token: 1 }),
      },
      { ...reached({ b2: 5, b1: NOON }), token: 2 },
    ],
    [
      "prefers the backfill of the last version to that of an older Job",
      { last: aLedger({ ...reached({ b2: 5 }), token: 2 }), jobs: [backfilled("b1", 90, 1)] },
      { ...reached({ b2: 5 }), token: 2 },
    ],
    [
      "keeps the last run of the last version, if the status is older",
      { last: aLedger(noon), status: { lastScheduleTime: at(NOON - HOUR) } },
      noon,
    ],
    [
      "prefers a known run to what its Job shows",
      { runs: [aRun()], jobs: [aJobView()] },
      { ...noon, token: 1, runs: [aRun()] },
    ],
  ])("%s", (_, given, want) => {
    expect(rebuilt(given)).toStrictEqual(aLedger(want));
  });

  it("takes a Job without a token for the oldest one, wherever it stands", () => {
    const jobs = [backfilled("b2", 20, 1), over({ manual: { id: "b1", kind: "backfill" } })];
    expect(rebuilt({ jobs })).toMatchObject(reached({ b2: 20 }));
    expect(rebuilt({ jobs: jobs.toReversed() })).toMatchObject(reached({ b2: 20 }));
  });

  it("has the backfill of the newest Job, wherever that stands", () => {
    const jobs = [backfilled("b1", 10, 1), backfilled("b2", 20, 2)];
    const given = { status: { token: 1 }, last: aLedger({ token: 1 }) };
    expect(rebuilt({ ...given, jobs })).toMatchObject(reached({ b2: 20 }));
    expect(rebuilt({ ...given, jobs: jobs.toReversed() })).toMatchObject(reached({ b2: 20 }));
  });

  it("keeps the newest 20 triggers", () => {
    const triggers = Array.from({ length: 20 }, (_, i) => `t${i}`);
    const { triggers: kept } = rebuilt({
      last: aLedger({ triggers }),
      status: { lastTrigger: "new" },
    });
    expect(kept).toEqual([...triggers.slice(1), "new"]);
  });
});

it("a rebuilt ledger keeps showing the decisions of the status", () => {
  const told = {
    decision: "Finished",
    reason: "JobFinished",
    message: "done",
    replica: "me",
    job: "report-1",
    outcome: "Succeeded",
  } as const;
  const decisions = [{ ...told, time: at(NOON + 5_000), scheduledTime: at(NOON) }];
  expect(rebuilt({ status: { decisions } }).decisions).toEqual([
    { ...told, at: NOON + 5_000, tick: NOON },
  ]);
});

it("a job that has its times from another one gets a time in the second of its creation", () => {
  const owner = {
    ...aLockedCronJob({}, { creationTimestamp: at(NOON) }),
    spec: { after: [{ name: "load" }] },
  };
  expect(rebuilt({ owner }).anchor).toBe(NOON - 1);
});

describe("a time that waited in the last version", () => {
  const ELEVEN = NOON - HOUR;
  const putBack = { lastTick: ELEVEN - 1, anchor: NOON, carried: [ELEVEN], token: 2 };
  const isOpen = (last: Partial<Ledger>, jobs: JobView[] = []): boolean => {
    const { carried = [], lastTick } = rebuilt({ last: aLedger({ ...putBack, ...last }), jobs });
    return carried.includes(ELEVEN) && lastTick < ELEVEN;
  };
  const turn = { n: 1, is: "over" } as const;

  it.each<[string, boolean, Partial<Ledger>, JobView[]?]>([
    ["is open again", true, {}],
    [
      "is open although a later time has started",
      true,
      { lastLaunched: NOON },
      [over({ token: 2 })],
    ],
    [
      "is decided if a Job has a newer token, because it may have run since",
      false,
      { lastLaunched: NOON },
      [over({ token: 3 })],
    ],
    ["is decided in a fleet if a later time has started", false, { lastLaunched: NOON, turn }],
    ["is decided in a fleet if it has started itself", false, { lastLaunched: ELEVEN, turn }],
  ])("%s", (...[, want, last, jobs]) => {
    expect(isOpen(last, jobs)).toBe(want);
  });
});

describe("the times that a checkpoint has as decided", () => {
  const markAt = (lastTick: number, token = 1) => markOf(aLedger({ token, lastTick }), 1);
  const last = aLedger({ token: 1, lastTick: NOON });

  it.each<[string, Given, number]>([
    [
      "stay decided if they were missed after the last version",
      { last, mark: markAt(NOON + HOUR) },
      NOON + HOUR,
    ],
    ["change nothing if the last version has them", { last, mark: markAt(NOON) }, last.anchor],
    [
      "are left to the restore if the checkpoint has a newer token",
      { last, mark: markAt(NOON + HOUR, 2) },
      last.anchor,
    ],
    [
      "are left to the restore without a last version",
      { storedToken: 1, mark: markAt(NOON + HOUR) },
      last.anchor,
    ],
  ])("%s", (_, given, anchor) => {
    expect(rebuilt(given).anchor).toBe(anchor);
  });
});

describe("a Job that has ended or is deleted", () => {
  const known = aStartedRun({ why: "CaughtUp" });
  const whyOf = (job: Partial<JobView>, last?: Partial<Ledger>) =>
    rebuilt({ jobs: [aJobView(job)], last: last && aLedger(last) }).runs.map(({ why }) => why);
  const [failed, deleted] = [
    { outcome: "Failed" },
    { deleting: true, hasLaunchFinalizer: false },
  ] as const;

  it.each<[string, Partial<JobView>, Partial<Ledger> | undefined, string[]]>([
    [
      "keeps its run if the last version has still to record its end",
      { ...failed, hasLaunchFinalizer: false },
      { token: 1, runs: [known] },
      ["CaughtUp"],
    ],
    ["becomes no run if the last version has recorded it", failed, { token: 1 }, []],
    ["becomes no run either if it is deleted", deleted, { token: 1 }, []],
    [
      "becomes a run if it is newer than the last version",
      { ...failed, token: 2 },
      { token: 1 },
      ["LedgerMissing"],
    ],
    [
      "becomes a run if the last version has only its claim",
      failed,
      { token: 1, runs: [aRun()] },
      ["LedgerMissing"],
    ],
    [
      "becomes a run without a last version if its pods may still run",
      deleted,
      undefined,
      ["LedgerMissing"],
    ],
    [
      "may count as recorded, but a running one always becomes a run",
      {},
      { token: 1 },
      ["LedgerMissing"],
    ],
  ])("%s", (_, job, last, want) => {
    expect(whyOf(job, last)).toEqual(want);
  });
});

describe("a Job", () => {
  const runsOf = (fields: Partial<JobView>) => rebuilt({ jobs: [aJobView(fields)] }).runs;
  const attempts = (n: number) => [{ n, by: "unknown/rebuilt", settled: true }];
  const run = aStartedRun({ lockValue: "", why: "LedgerMissing", attempts: attempts(1) });

  it("becomes a run with its attempt, its lock and its request", () => {
    const shared = {
      lock: { atLeastSeconds: 5 },
      manual: { id: "t1", kind: "trigger" },
      token: 8,
    } as const;
    expect(runsOf({ ...shared, attempt: 3, createdAt: NOON + 2 })).toStrictEqual([
      { ...run, ...shared, attempts: attempts(3), lockedAt: NOON + 2 },
    ]);
  });

  it("gets no lock of another job whose name is as long", () => {
    expect(runsOf({ lockKey: "lockedcron:c1:team/import" })).toStrictEqual([
      { ...run, lockKey: "" },
    ]);
  });

  it.each<[string, Partial<JobView>]>([
    ["names no attempt", { attempt: undefined }],
    ["runs without the finalizer", { hasLaunchFinalizer: false }],
    ["has ended, and has the finalizer", { outcome: "Failed" }],
    [
      "has a lock value that only ends like ours",
      { lockValue: `${"x".repeat(run.runId.length)}#1a` },
    ],
  ])("becomes a run if it %s", (_, fields) => {
    expect(runsOf(fields)).toStrictEqual([run]);
  });

  it.each<[string, Partial<JobView>]>([
    ["is a placeholder", { placeholder: "TooLate" }],
    ["names no time", { tick: undefined }],
    ["names no token", { token: undefined }],
    ["has ended, and is free", { outcome: "Failed", hasLaunchFinalizer: false }],
  ])("becomes no run if it %s", (_, fields) => {
    expect(runsOf(fields)).toEqual([]);
  });
});
