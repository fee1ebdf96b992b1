import { expect, it } from "vitest";
import type { LockedCronJobSpec } from "../../src/api/types.ts";
import { Reason } from "../../src/api/reasons.ts";
import type { Ledger } from "../../src/domain/formats/ledger.ts";
import {
  aDecision,
  aJob,
  aLedger,
  aLockedCronJob,
  aRun,
  at,
  HOUR,
  NOON,
} from "../../tools/samples/objects.ts";
import type { CreatedJob } from "../../tools/lab/ticks.ts";
import { accountOfFleet, brokenInFleet, type Part } from "../../tools/lab/fleet-checker.ts";

/** The n-th full hour after noon. */
const hour = (n: number): number => NOON + n * HOUR;

/** The run of the n-th hour. It lasts half an hour. */
function job(n: number, fields: { endsAt?: number; token?: number } = {}): CreatedJob {
  const { endsAt = hour(n) + HOUR / 2, token = n } = fields;
  const status = endsAt === Infinity ? {} : { completionTime: at(endsAt), conditions: [DONE] };
  return {
    uid: `job-${n}`,
    name: `report-${n}`,
    owner: "owner-1",
    runId: `run-${n}`,
    tick: hour(n),
    token,
    attempt: 1,
    manual: undefined,
    createdAt: n,
    object: aJob({ creationTimestamp: at(hour(n)) }, status),
  };
}

const DONE = { type: "Complete", status: "True" } as const;

/** A cluster with these Jobs, and a ledger that has had these versions. */
function part(cluster: string, jobs: readonly CreatedJob[], ...ledgers: Partial<Ledger>[]): Part {
  const all = [{ anchor: NOON }, ...ledgers].map((fields) => aLedger({ anchor: NOON, ...fields }));
  const history = all.map((ledger, i) => ({ version: i, uid: "ledger", ledger }));
  return { cluster, jobs, history, withPods: new Set() };
}

const missed = (n: number) =>
  aDecision({ tick: hour(n), decision: "Missed", reason: Reason.TooLate });

const evidence = (parts: Part[], spec: Partial<LockedCronJobSpec> = {}) => ({
  name: "report",
  spec: aLockedCronJob(spec).spec,
  until: hour(3),
  parts,
});

it("is content when each scheduled time has a Job in one of the clusters", () => {
  const all = evidence([part("eu", [job(1), job(3)]), part("us", [job(2)])]);
  expect(accountOfFleet(all)).toMatchObject({
    launched: 3,
    missed: [],
    unexplained: [],
    duplicates: 0,
    strays: [],
  });
  expect(brokenInFleet(all)).toEqual([]);
});

it("finds a scheduled time that ran in two clusters, also when one Job was deleted since", () => {
  const deleted = { ...job(2), deletedAt: 9 };
  const all = evidence([part("eu", [job(1), deleted]), part("us", [job(2), job(3)])]);
  expect(accountOfFleet(all).duplicates).toBe(1);
  expect(brokenInFleet(all)[0]).toMatch(
    /^report: 2 Jobs for scheduled time .*: eu\/report-2 .*us\/report-2/,
  );
});

it("finds a scheduled time that has no Job and no reason", () => {
  const all = evidence([part("eu", [job(1)], { lastTick: hour(3) }), part("us", [job(3)])]);
  expect(accountOfFleet(all)).toMatchObject({ unexplained: [hour(2)], waiting: [] });
});

it("knows that a scheduled time waits when no cluster has decided about it", () => {
  const all = evidence([part("eu", [job(1)], { lastTick: hour(1) }), part("us", [])]);
  expect(accountOfFleet(all)).toMatchObject({ unexplained: [], waiting: [hour(2), hour(3)] });
});

it("takes the reason of a missed run from any cluster", () => {
  const us = part("us", [], { lastTick: hour(2), decisions: [missed(2)] });
  expect(accountOfFleet(evidence([part("eu", [job(1), job(3)]), us]))).toMatchObject({
    unexplained: [],
    missed: [{ tick: hour(2), reason: Reason.TooLate }],
  });
});

it("counts from when the last cluster has the LockedCronJob", () => {
  const us = part("us", [job(2)], { anchor: hour(1) });
  const late = { ...us, history: us.history.slice(1) };
  expect(accountOfFleet(evidence([part("eu", [job(3)]), late])).due).toEqual([hour(2), hour(3)]);
});

it("finds runs that were active at the same time, if the policy forbids it", () => {
  const long = job(1, { endsAt: hour(2) + 1_000 });
  const parts = [part("eu", [long, job(3)]), part("us", [job(2)])];
  expect(brokenInFleet(evidence(parts))).toEqual([
    "report: us/report-2 was created while eu/report-1 was active",
  ]);
  expect(brokenInFleet(evidence(parts, { concurrencyPolicy: "Allow" }))).toEqual([]);
});

it("takes a run without an end for active", () => {
  const open = job(1, { endsAt: Infinity });
  const parts = [part("eu", [open]), part("us", [job(2)])];
  expect(brokenInFleet(evidence(parts))).toHaveLength(1);
});

it("finds a token that another cluster has used before", () => {
  const parts = [part("eu", [job(1)]), part("us", [job(2, { token: 1 })])];
  expect(brokenInFleet(evidence(parts))).toEqual([
    "report: token 1 of us/report-2 after 1 of eu/report-1",
  ]);
});

/** It has failed, and its status counts no pod. */
const podless = (n: number): CreatedJob => ({
  ...job(n, { token: n - 0.5 }),
  uid: "podless",
  object: aJob({ creationTimestamp: at(hour(n)) }, { conditions: [{ ...DONE, type: "Failed" }] }),
});

it("takes a Job that failed without a pod for no run, unless a pod of it was seen", () => {
  const [eu, us] = [part("eu", [job(1), podless(2)]), part("us", [job(2), job(3)])];
  expect(accountOfFleet(evidence([eu, us])).duplicates).toBe(0);
  const withPod = { ...eu, withPods: new Set(["podless"]) };
  expect(accountOfFleet(evidence([withPod, us])).duplicates).toBe(1);
});

it("finds a time that a cluster has left to the others, and that none has run", () => {
  const left = { token: 2, turn: { n: 1, is: "ended", left: hour(2) } } as const;
  const parts = [
    part("eu", [job(1), podless(2)], left),
    part("us", [job(3)], { lastTick: hour(3) }),
  ];
  expect(accountOfFleet(evidence(parts)).unexplained).toEqual([hour(2)]);
});

it.each([
  { minutes: [1, 1.5, 2.5], faults: 0 },
  { minutes: [1, 2, 2.5], faults: 0 },
  // Both schedules ran.
  { minutes: [1, 1.5, 2, 2.5], faults: 1 },
  // None did for a while.
  { minutes: [1, 3.5], faults: 1 },
])("after an edit, runs at $minutes have $faults faults", ({ minutes, faults }) => {
  const minute = (n: number): number => NOON + n * 60_000;
  const jobs = minutes.map((n) => ({ ...job(n), tick: minute(n) }));
  const { unexplained, strays } = accountOfFleet({
    ...evidence([part("eu", jobs, { lastTick: minute(4) })], { schedule: "* * * * *" }),
    until: minute(Math.max(...minutes)),
    edit: { schedule: "30 * * * * *", at: minute(1.2) },
  });
  expect(unexplained.length + strays.length).toBe(faults);
});

it("takes the reason for a time that a cluster has claimed, given back, and then missed", () => {
  const claimed = { lastTick: hour(1), runs: [aRun({ tick: hour(1) })] };
  const later = { lastTick: hour(3), decisions: [missed(2)] };
  const eu = part("eu", [job(3)], claimed, { lastTick: hour(1) - 1 }, later);
  expect(accountOfFleet(evidence([eu])).unexplained).toEqual([]);
});
