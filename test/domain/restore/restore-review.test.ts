/** What the status, the metrics and the views say after a restore. */
import { expect, it } from "vitest";
import { REVIEWED_ANNOTATION } from "../../../src/api/names.ts";
import { Reason } from "../../../src/api/reasons.ts";
import { difference } from "../../../src/controller/status/patch.ts";
import { conditionOf } from "../../../src/domain/objects/conditions.ts";
import { missedAt } from "../../../src/domain/status/last-runs.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import { parseSpec } from "../../../src/domain/schedule/index.ts";
import { problemOf } from "../../../src/client/view/problem.ts";
import { stateOf } from "../../../src/client/view/state.ts";
import { jobMetricsText } from "../../../src/telemetry/job-metrics.ts";
import {
  aDecision,
  aLedger,
  aLockedCronJob,
  at,
  HOUR,
  NOON,
} from "../../../tools/samples/objects.ts";
import { statusOf } from "../../builders/status.ts";

const RESTORE = NOON + 500;
const RANGE = { first: NOON - 2 * HOUR, ms: HOUR, count: 3, state: "MayHaveRun" } as const;
const TIMES = {
  restore: { at: RESTORE },
  heldBack: { at: RESTORE, from: RANGE.first },
  openTimes: { ranges: [RANGE] },
};
const PROBLEM = { restore: { at: RESTORE, problem: "Ledger team/report was not restored" } };

function job(fields: Partial<Ledger>, reviewed?: number) {
  const annotations =
    reviewed === undefined ? {} : { [REVIEWED_ANNOTATION]: new Date(reviewed).toISOString() };
  const bare = aLockedCronJob({}, { annotations });
  const ledger = aLedger({ lastTick: NOON, ...fields });
  const owner = { ...bare, status: statusOf({ owner: bare, ledger }) };
  return {
    owner,
    ledger,
    jobs: [],
    now: NOON + 1_000,
    schedule: parseSpec(owner.spec, "team/report"),
  };
}

it("times that may have run are a problem, and the job stays ready", () => {
  const { owner, now } = job(TIMES);
  expect(owner.status.restore).toEqual({
    time: "2026-01-01T12:00:00.500Z",
    mayHaveRun: [{ first: at(RANGE.first), last: at(NOON), count: 3 }],
  });
  expect(conditionOf(owner, "Restored")).toMatchObject({
    status: "True",
    message: `it was restored from a backup or created again, or its cluster was off, which has left 3 of the runs from ${at(RANGE.first)} to ${at(NOON)} in doubt`,
  });
  expect(conditionOf(owner, "Ready")?.status).toBe("True");
  expect(problemOf(owner, now)).toBe("MayHaveRun");
  expect(stateOf(owner, { pods: [], warnings: [] }, now).clauses.join("; ")).toContain(
    "runs in doubt",
  );
});

it("a problem of the backup is named", () => {
  const { owner, now } = job({ ...TIMES, ...PROBLEM });
  expect(problemOf(owner, now)).toBe("BackupIncomplete");
  expect(conditionOf(owner, "Restored")?.message).toContain(PROBLEM.restore.problem);
});

it("a restore that leaves nothing open is shown, and is no problem", () => {
  const { owner, now } = job({ restore: { at: RESTORE } });
  expect(owner.status.restore?.time).toBeDefined();
  expect(problemOf(owner, now)).toBeUndefined();
});

it("a review hides what is not after it", () => {
  const { owner } = job({ ...TIMES, ...PROBLEM }, RESTORE);
  expect([owner.status.restore, conditionOf(owner, "Restored")]).toEqual([undefined, undefined]);
  const { status } = job(
    { ...TIMES, heldBack: { at: RESTORE + 1, from: NOON - HOUR } },
    RESTORE,
  ).owner;
  expect(status.restore?.mayHaveRun).toMatchObject([{ count: 2 }]);
});

it("a later restore removes the fields of one that is reviewed", () => {
  const old = job({ ...TIMES, ...PROBLEM }).owner.status;
  const next = job({ ...TIMES, restore: { at: RESTORE + 1 } }, RESTORE).owner.status;
  expect(difference(old, next)?.restore).toMatchObject({ problem: null, mayHaveRun: null });
});

it("the condition stays while the ledger is not known", () => {
  const { owner } = job(TIMES);
  const status = statusOf({ owner, ledger: undefined });
  expect(status.restore).toEqual(owner.status.restore);
  expect(conditionOf({ status }, "Restored")?.reason).toBe("MayHaveRun");
});

it.each([
  [Reason.TooLate, true],
  [Reason.Restored, false],
  [Reason.MayHaveRun, false],
])("a time with the reason %s counts as missed: %s", (reason, isMissed) => {
  const decisions = [aDecision({ decision: "Missed", reason, tick: NOON + HOUR })];
  expect(missedAt(job({ decisions }).owner, NOON + HOUR) !== undefined).toBe(isMissed);
});

it("the newest restore is a metric, whatever the limit for jobs is", async () => {
  const jobs = [job({}), job(TIMES, RESTORE), job({ restore: { at: NOON } })];
  const sample = `\nlockedcron_restore_timestamp_seconds ${RESTORE / 1000}\n`;
  expect(await jobMetricsText(jobs, 1)).toContain(sample);
  expect(await jobMetricsText(jobs, 0)).toContain(sample);
  expect(await jobMetricsText([job({})], 0)).toBe("");
});

it("a job has a metric only while a person has something to review", async () => {
  const jobs = [job(TIMES), job(PROBLEM), job(TIMES, RESTORE), job({ restore: { at: RESTORE } })];
  const texts = await Promise.all(jobs.map((one) => jobMetricsText([one], 1)));
  const hasIt = texts.map((text) => text.includes("job_unreviewed_restore_timestamp_seconds{"));
  expect(hasIt).toEqual([true, true, false, false]);
});
