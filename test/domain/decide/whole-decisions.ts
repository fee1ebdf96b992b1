/** Cases that name every field of a decision, and the millisecond from which it is taken. */
import { expect, it } from "vitest";
import type { LockedCronJobSpec } from "../../../src/api/types.ts";
import { isOfExtension, type Decision } from "../../../src/domain/decide/steps.ts";
import type { Snapshot } from "../../../src/domain/wiring/decide.ts";
import type { JobView } from "../../../src/domain/job/job.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import type { Run } from "../../../src/domain/formats/run.ts";
import { specText } from "../../../src/domain/schedule/index.ts";
import { aLedger, aLockedCronJob, HOUR, NOON } from "../../../tools/samples/objects.ts";
import { aSnapshot, present } from "../../builders/snapshot.ts";
import { decideAccepted } from "../../builders/queue.ts";

export type Given = NonNullable<Parameters<typeof aSnapshot>[0]> & {
  spec?: Partial<LockedCronJobSpec>;
  annotations?: Record<string, string>;
  /** Fields of the ledger. */
  stored?: Partial<Ledger>;
  /** The only run. Its time is the last one that is decided. */
  run?: Run;
  /** The only Job. */
  job?: JobView;
};

export const NOW = NOON + 1_000;
export const ONE_PM = NOON + HOUR;
/** When a fact that no watch reports is looked at again. */
export const SOON = NOW + 5_000;
export const WRONG_CLOCK = { clockSkewMs: HOUR };
export const CLUSTER_PAUSE = { clusterPause: { until: Infinity } };
export const INVALID = {
  schedule: { ok: false, reason: "UnparseableSchedule", message: "no such minute" },
} as const satisfies Given;

export function snapshotOf({ spec, annotations, stored, run, job, ...rest }: Given): Snapshot {
  const owner = aLockedCronJob(spec, annotations && { annotations });
  const runs = run && { lastTick: run.tick, runs: [run] };
  const ledger = present(aLedger({ schedule: specText(owner.spec), ...runs, ...stored }));
  return aSnapshot({ owner, ledger, jobs: job === undefined ? [] : [job], ...rest });
}

/** No step, until this time. */
export const idle = (at = ONE_PM, reason = "NotDue"): Want => ({ do: "nothing", reason, at });

export const saying = (text: string | RegExp): unknown =>
  typeof text === "string" ? expect.stringContaining(text) : expect.stringMatching(text);

/** `message`, `at` and `nextRunAt` may be left out. So may `run` and `job`, if they are the given ones. */
export type Want = { do: Decision["do"]; reason: string; [field: string]: unknown };

/** `from`: a millisecond earlier there is no step, and the replica waits for this time. */
export type Case = [situation: string, given: Given, want: Want, from?: number];

const OF_BOTH = ["stop", "lookAtPods", "finish"];
const OF_JOB = [...OF_BOTH, "dropFinalizer", "discard"];
const OF_RUN = [
  ...OF_BOTH,
  "adopt",
  "send",
  "takeOver",
  "lockMutexes",
  "recordStarted",
  "settle",
  "lookForJob",
  "takeName",
  "releaseLock",
  "close",
  "abandon",
];

/** Only such a job may get a step of a fleet or a takeover. */
const usesExtension = ({ fleet, stored, spec }: Given): boolean =>
  (fleet ?? stored?.turn ?? spec?.cronJobRef) !== undefined;

export function checkWhole(cases: Case[]): void {
  it.each(cases)("%s", (_, given, want, from) => {
    if (from !== undefined) {
      const before = decideAccepted(snapshotOf({ ...given, now: from - 1 }));
      expect(before).toMatchObject({ do: "nothing", at: from });
    }
    const decision = decideAccepted(
      snapshotOf(from === undefined ? given : { ...given, now: from }),
    );
    expect(decision).toEqual({
      at: decision.at,
      nextRunAt: decision.nextRunAt,
      message: expect.not.stringMatching(/^$|undefined|NaN/),
      ...(OF_RUN.includes(want.do) && { run: given.run }),
      ...(OF_JOB.includes(want.do) && { job: given.job }),
      ...want,
    });
    expect(decision.message).toBeTypeOf("string");
    if (isOfExtension(decision)) expect(usesExtension(given)).toBe(true);
  });
}

/** For a step that a replica leaves to others for a time: it has seen the cause so long ago. */
export const askedFor = (ms: number): Given => ({ askedForMs: () => ms });

/** The last decision of one replica that sees these situations, each at its `now`, and remembers since when it sees what. */
export function decideOverTime(...situations: Given[]): Decision | undefined {
  const firstSeen = new Map<string, number>();
  const decisions = situations.map(({ now = NOW, ...given }) => {
    const askedForMs = (what: string): number => {
      if (!firstSeen.has(what)) firstSeen.set(what, now);
      return now - firstSeen.get(what)!;
    };
    return decideAccepted(snapshotOf({ ...given, now, askedForMs }));
  });
  return decisions.at(-1);
}
