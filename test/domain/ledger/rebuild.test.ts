/** Users may write the annotations of a Job. A ledger that is rebuilt from Jobs must not reach into what belongs to others. */
import { describe, expect, it } from "vitest";
import {
  LOCK_TERMS_ANNOTATION,
  LOCK_VALUE_ANNOTATION,
  TOKEN_ANNOTATION,
} from "../../../src/api/names.ts";
import { viewOf, type JobView } from "../../../src/domain/job/job.ts";
import { rebuildLedger } from "../../../src/domain/restore/rebuild.ts";
import { MAX_REQUESTS, MAX_RUNS } from "../../../src/domain/ledger/ledger.ts";
import {
  aJob,
  aJobView,
  aLockedCronJob,
  aRun,
  HOUR,
  NOON,
} from "../../../tools/samples/objects.ts";

function rebuiltFrom(...jobs: Partial<JobView>[]) {
  return rebuildLedger({
    owner: aLockedCronJob(),
    jobs: jobs.map(aJobView),
    last: undefined,
    storedToken: 0,
    runs: [],
    lockPrefix: "lockedcron:c1",
    sharedMutexNamespaces: ["pool"],
  });
}

const runFrom = (job: Partial<JobView>) => rebuiltFrom(job).runs[0];

describe("the lock of a rebuilt run", () => {
  it.each([
    ["lockedcron:c1:team/report", "lockedcron:c1:team/report"],
    ["lockedcron:c1:team/report@1767268800", "lockedcron:c1:team/report@1767268800"],
    ["lockedcron:c1:team/report-2", ""],
    ["lockedcron:c1:other/backup", ""],
    ["lockedcron:c1:mutex:other/db", ""],
    [undefined, ""],
  ])("by the annotation %s is %j", (lockKey, want) => {
    expect(runFrom({ lockKey })?.lockKey).toBe(want);
  });

  it.each([
    [["team/db", "pool/db"], true],
    [["other/db"], false],
    [["team/db", "other/db"], false],
  ])("has the mutexes %j: %s", (mutexes, kept) => {
    expect(runFrom({ lock: { mutexes } })?.lock).toEqual(kept ? { mutexes } : undefined);
  });
});

describe("a Job whose annotations users have changed", () => {
  const { runId, jobName } = aRun();

  it("is no run with the id of another run", () => {
    expect(runFrom({ runId })?.runId).toBe(runId);
    expect(runFrom({ runId: `${jobName}.owner-2` })).toBeUndefined();
  });

  it("has no lock of another run", () => {
    expect(runFrom({ lockValue: `${runId}#1a` })?.lockValue).toBe(`${runId}#1a`);
    expect(runFrom({ lockValue: "other/backup-1.owner-2#1a" })?.lockValue).toBe("");
    expect(runFrom({ lockValue: `${runId}#${"1".repeat(11)}` })?.lockValue).toBe("");
  });

  it("does not move the schedule into the future", () => {
    expect(rebuiltFrom({ tick: NOON, createdAt: NOON }).lastTick).toBe(NOON);
    expect(rebuiltFrom({ tick: NOON + HOUR, createdAt: NOON }).lastTick).toBe(0);
  });

  it("cannot make the ledger too large to write", () => {
    const jobs = Array.from({ length: 3 * MAX_RUNS }, (_, i) => ({
      name: `report-${i}`,
      runId: `report-${i}.owner-1`,
      manual: { kind: "trigger" as const, id: `id-${i}` },
    }));
    const { runs, triggers } = rebuiltFrom(...jobs);
    expect(runs).toHaveLength(MAX_RUNS);
    expect(triggers).toHaveLength(MAX_REQUESTS);
  });
});

describe("an annotation of a Job that the operator cannot have written counts as absent", () => {
  const view = (name: string, text: string) => viewOf(aJob({ annotations: { [name]: text } }));

  it.each([
    ["0", undefined],
    ["1", 1],
    [String(2 ** 52), 2 ** 52],
    [String(Number.MAX_SAFE_INTEGER), undefined],
    ["1.5", undefined],
    ["1e999", undefined],
  ])("token %s", (text, token) => {
    expect(view(TOKEN_ANNOTATION, text).token).toBe(token);
  });

  it.each([
    [{ mutexes: ["team/db"] }, true],
    [{ mutexes: Array(17).fill("team/db") }, false],
    [{ mutexes: ["team/db.2"], semaphores: [{ name: "team/db", slots: 2 }] }, true],
    [{ mutexes: ["team/db.*"] }, false],
    [{ mutexes: [`team/${"x".repeat(64)}`] }, false],
    [{ mutexes: ["team/db/x"] }, false],
    [{ leaseSeconds: -1 }, false],
  ])("lock %j", (lock, isKnown) => {
    const known = isKnown ? lock : undefined;
    expect(view(LOCK_TERMS_ANNOTATION, JSON.stringify(lock)).lock).toEqual(known);
  });

  it.each([2_048, 2_049])("a lock value of %d characters", (length) => {
    const known = length === 2_048 ? "x".repeat(length) : undefined;
    expect(view(LOCK_VALUE_ANNOTATION, "x".repeat(length)).lockValue).toBe(known);
  });
});
