/** What a rebuilt ledger takes from the status, the Jobs, and the last version that was seen. */
import { describe, expect, it } from "vitest";
import { RESUME_ANNOTATION } from "../../../src/api/names.ts";
import type { LockedCronJobStatus } from "../../../src/api/types.ts";
import type { JobView } from "../../../src/domain/job/job.ts";
import { rebuildLedger, type Remains } from "../../../src/domain/ledger/rebuild.ts";
import type { Ledger } from "../../../src/domain/ledger/ledger.ts";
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
const cursor = (id: string, ms: number) => ({ backfill: { id, cursor: ms } });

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
    ...cursor("b2", 5),
    backfills: [{ id: "b1", cursor: 1 }],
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
    ["has the backfill of the status", { status: inStatus("b1", NOON) }, cursor("b1", NOON)],
    [
      "prefers the backfill of the last version",
      { status: inStatus("b1", NOON), last: aLedger(cursor("b2", 5)) },
      cursor("b2", 5),
    ],
    [
      "prefers the backfill of the newest Job, as far as its own Jobs show",
      {
        last: aLedger(cursor("b0", NOON)),
        jobs: [
          backfilled("b2", 20, 3),
          backfilled("b2", 10, 4),
          backfilled("b1", 90, 1),
          backfilled("b1", 95, 2),
          over({ manual: { id: "b2", kind: "trigger" }, token: 5 }),
        ],
      },
      { ...cursor("b2", 20), token: 5, triggers: ["b2"] },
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
      "does not open it if the run had a Job",
      { last: aLedger({ lastTick: NOON, runs: [aStartedRun()] }) },
      { lastTick: NOON },
    ],
    [
      "does not open it for a run of a namesake",
      { last: aLedger({ lastTick: NOON, runs: [aRun({ formerOwner: "owner-0" })] }) },
      { lastTick: NOON },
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
    expect(rebuilt({ jobs })).toMatchObject(cursor("b2", 20));
    expect(rebuilt({ jobs: jobs.toReversed() })).toMatchObject(cursor("b2", 20));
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
