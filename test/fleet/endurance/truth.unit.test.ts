import { expect, it } from "vitest";
import { Reason } from "../../../src/api/reasons.ts";
import type { Entry } from "../../../src/domain/formats/ledger.ts";
import {
  aDecision,
  aJob,
  aLedger,
  aLockedCronJob,
  at,
  HOUR,
  NOON,
} from "../../../tools/samples/objects.ts";
import type { CreatedJob } from "../../../tools/lab/ticks.ts";
import type { Evidence } from "../../../tools/lab/fleet-checker.ts";
import type { Fault } from "./faults.ts";
import { longestRestOf, untrueIn } from "./truth.ts";

/** The n-th full hour after noon. */
const hour = (n: number): number => NOON + n * HOUR;

/** An hourly LockedCronJob that has run at the first hour. */
function evidence(...decisions: Entry[]): Evidence {
  const job = { tick: hour(1), object: aJob({ creationTimestamp: at(hour(1)) }) } as CreatedJob;
  const history = [{ version: 1, uid: "ledger", ledger: aLedger({ anchor: NOON, decisions }) }];
  const parts = [{ cluster: "eu", jobs: [job], withPods: new Set<string>(), history }];
  return { name: "report", spec: aLockedCronJob().spec, until: hour(4), parts };
}

const missed = (n: number, reason: string, when: number): Entry =>
  aDecision({ tick: hour(n), decision: "Missed", reason, at: hour(when) });

it.each([
  { what: "a later time was due", miss: missed(2, Reason.Superseded, 3), lines: 0 },
  { what: "no later time was due", miss: missed(2, Reason.Superseded, 2.5), lines: 1 },
  { what: "it has run", miss: missed(1, Reason.Superseded, 3), lines: 1 },
  { what: "nobody has suspended it", miss: missed(2, Reason.Suspended, 3), lines: 1 },
])("a missed run has $lines false reasons when $what", ({ miss, lines }) => {
  expect(untrueIn(evidence(miss), [], [])).toHaveLength(lines);
});

const stopped: Fault = { kind: "cluster stopped", cluster: "us", names: [], from: 0, to: hour(2) };
const silent = (name: string): string => `cluster ${name} has the newest run, and is silent`;
const overdue = (n: number): string => `run ${at(hour(n))} is due, and no cluster has started it`;

it.each([
  { reason: Reason.ClusterSilent, message: silent("us"), when: 2, lines: 0 },
  { reason: Reason.ClusterSilent, message: silent("us"), when: 3, lines: 1 },
  { reason: Reason.ClusterSilent, message: silent("as"), when: 2, lines: 1 },
  { reason: Reason.RunOverdue, message: overdue(2), when: 2.5, lines: 0 },
  { reason: Reason.RunOverdue, message: overdue(1), when: 2.5, lines: 1 },
  { reason: Reason.ScheduleDiffers, message: "nobody has edited it", when: 2, lines: 1 },
])("$message, at hour $when: $lines false reasons", ({ reason, message, when, lines }) => {
  const complaint = { cluster: "eu", name: "report", at: hour(when), reason, message };
  expect(untrueIn(evidence(), [stopped], [complaint])).toHaveLength(lines);
});

it("finds the longest time without a decision, also one that has ended", () => {
  const rest = longestRestOf(evidence(missed(2, Reason.Superseded, 3.5)));
  expect(rest).toEqual({ from: hour(1), ms: 2.5 * HOUR });
});
