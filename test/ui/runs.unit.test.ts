import { expect, it } from "vitest";
import { Reason } from "../../src/api/reasons.ts";
import type { LockedCronJobSpec } from "../../src/api/types.ts";
import { EMPTY_HISTORY } from "../../src/domain/formats/history.ts";
import type { Standing } from "../../src/domain/fleet/standing.ts";
import { manualJobName } from "../../src/domain/ledger/run-kind.ts";
import { lineOf, type PastRun } from "../../src/domain/formats/past-run.ts";
import type { Ledger } from "../../src/domain/formats/ledger.ts";
import { runIn, runsOf } from "../../src/ui/runs/runs.ts";
import { aStanding } from "../builders/fleet.ts";
import {
  aDecision,
  aJobView,
  aLedger,
  aLockedCronJob,
  aStartedRun,
  at,
  HOUR,
  MINUTE,
  NOON,
} from "../../tools/samples/objects.ts";
import { statusOf } from "../builders/status.ts";

const done = (fields: Partial<PastRun> = {}): PastRun => ({
  tick: NOON,
  outcome: "Succeeded",
  reason: "",
  replica: "a",
  job: `report-${NOON / MINUTE}`,
  ...fields,
});

/** Each full hour; every run up to noon is decided. */
function shown(
  now: number,
  { past = [], ...fields }: Partial<Omit<Ledger, "past">> & { past?: PastRun[] } = {},
  spec: Partial<LockedCronJobSpec> = {},
  fleet?: Standing,
) {
  const lines = past.map(lineOf);
  const ledger = aLedger({ lastTick: NOON, past: { count: lines.length, lines }, ...fields });
  const owner = aLockedCronJob(spec);
  const object = { ...owner, status: statusOf({ owner, ledger, now, fleet, jobs: [aJobView()] }) };
  return runsOf({ object, ledger, history: EMPTY_HISTORY }, now);
}

it("runs that are due wait for the active one, and the next one follows", () => {
  const runs = shown(NOON + 2 * HOUR, { runs: [aStartedRun()] });
  expect(runs).toMatchObject([
    { tick: NOON, state: "Running" },
    { tick: NOON + 2 * HOUR, state: "Waiting", reason: Reason.JobAlreadyActive, count: 2 },
    { tick: NOON + 3 * HOUR, state: "Planned" },
  ]);
});

it("while no run starts, the first one of them stays in its place", () => {
  const spec = { suspend: true };
  for (const now of [NOON, NOON + 5 * HOUR]) {
    expect(shown(now, { suspended: true }, spec)).toMatchObject([
      { tick: NOON + HOUR, state: "Planned", reason: Reason.Suspended },
    ]);
  }
  expect(shown(NOON, { consecutiveFailures: 3 }, { pauseAfterFailures: 3 })).toMatchObject([
    { reason: Reason.PausedAfterFailures },
  ]);
});

it("a run that is over is there once, also while its locks are kept", () => {
  const run = aStartedRun({ ended: true, keptUntil: NOON + HOUR });
  expect(shown(NOON + MINUTE, { runs: [run], past: [done()] })).toMatchObject([
    { state: "Succeeded" },
    { state: "Planned" },
  ]);
});

it("a run that another cluster of the fleet has is skipped here", () => {
  const [now, reason] = [NOON + MINUTE, Reason.OtherCluster];
  const held = { ok: true, reason, message: "cluster eu-1 owns the job" };
  const fleet = aStanding("us-1", held);
  const next = { tick: NOON + HOUR, state: "Planned" };
  expect(shown(now, { lastTick: 0 }, { fleet: {} }, fleet)).toMatchObject([
    { tick: NOON, state: "Skipped", message: held.message },
    next,
  ]);
  const told = { lastLaunched: NOON, lastCluster: "eu-1" };
  expect(shown(now, told, { fleet: {} }, fleet)).toMatchObject([
    { tick: NOON, state: "Skipped", reason, message: "it started in cluster eu-1" },
    next,
  ]);
  // In that cluster.
  expect(shown(now, { ...told, past: [done()] }, { fleet: {} }, fleet)).toMatchObject([
    { tick: NOON, state: "Succeeded" },
    next,
  ]);
});

it("a run on request is known by its Job, and does not hide the run of the same time", () => {
  const job = manualJobName("report", { id: "again", kind: "backfill" }, NOON);
  const runs = shown(NOON + MINUTE, { past: [done({ outcome: "Failed" }), done({ job })] });
  expect(runIn(runs, job)).toMatchObject({ state: "Succeeded", manual: "backfill" });
  // The address of a planned run leads to the run also when it has its Job.
  expect(runIn(runs, at(NOON))).toMatchObject({ state: "Failed" });
});

it("a cancelled backfill is a miss only of a time that has no other result", () => {
  const job = manualJobName("report", { id: "again", kind: "backfill" }, NOON);
  const cancelled = done({ job, outcome: "Missed", reason: Reason.BackfillCancelled });
  const statesAfter = (first: PastRun) =>
    shown(NOON + MINUTE, { past: [first, cancelled] }).map(({ state }) => state);
  expect(statesAfter(done())).toEqual(["Succeeded", "Planned"]);
  expect(statesAfter(done({ outcome: "Failed" }))).toEqual(["Failed", "Planned"]);
  expect(shown(NOON + MINUTE, { past: [cancelled] })[0]?.state).toBe("Missed");
});

it("without the right to read the ledger, the status tells the newest runs", () => {
  const [job, next] = [`report-${NOON / MINUTE}`, NOON + HOUR];
  const decisions = [
    aDecision({ job, at: NOON + 50 }),
    aDecision({
      decision: "Finished",
      reason: Reason.JobFinished,
      job,
      outcome: "Failed",
      replica: "b",
    }),
    aDecision({ tick: next, decision: "Missed", reason: Reason.TooLate, message: "late" }),
  ];
  const now = next + MINUTE;
  const status = statusOf({ ledger: aLedger({ lastTick: next, decisions }), now });
  const object = { ...aLockedCronJob(), status };
  const known = { object, ledger: undefined, history: EMPTY_HISTORY };
  expect(runsOf(known, now)).toMatchObject([
    { job, state: "Failed", replica: "me", startedAt: NOON + 50 },
    { tick: next, state: "Missed", message: "late" },
    { tick: next + HOUR, state: "Planned" },
  ]);
  // What the history has is not there twice.
  const runs = [lineOf(done({ outcome: "Failed" }))];
  expect(runsOf({ ...known, history: { ...EMPTY_HISTORY, runs } }, now)).toMatchObject([
    { state: "Failed" },
    { state: "Missed" },
    { state: "Planned" },
  ]);
});
