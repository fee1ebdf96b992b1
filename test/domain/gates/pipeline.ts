/** Jobs with their results, and one that comes after them. */
import type { LockedCronJobSpec } from "../../../src/api/types.ts";
import { hasInheritedTimes } from "../../../src/domain/schedule/spec.ts";
import { resultsOf, type Results } from "../../../src/domain/after/results.ts";
import { upstreamFor } from "../../../src/domain/after/upstream.ts";
import { lineOf, type PastRun, resultsIn } from "../../../src/domain/formats/past-run.ts";
import { parseSpec, specText } from "../../../src/domain/schedule/index.ts";
import {
  aLedger,
  aLockedCronJob,
  aStartedRun,
  at,
  HOUR,
  MINUTE,
  NOON,
} from "../../../tools/samples/objects.ts";
import type { World } from "./world.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import { missedRun } from "../../../src/domain/ledger/results.ts";

export const CREATED = NOON - 2.5 * HOUR;
export const HOURLY = { schedule: "0 * * * *" };
export const MANUAL = { schedule: "@manual" };
export const QUEUE = { concurrencyPolicy: "Queue" } as const;
export const after = (...names: string[]): LockedCronJobSpec => ({
  after: names.map((name) => ({ name })),
});

/** A run that is over, or the time of an active one. */
export type Run = PastRun | number;
export const success = (tick: number, seconds = 1): PastRun => ({
  tick,
  seconds,
  outcome: "Succeeded",
  reason: "",
  replica: "a",
});
export const failure = (tick: number): PastRun => ({ ...success(tick), outcome: "Failed" });
export const missed = (tick: number, reason: string, count = 1): PastRun =>
  missedRun({ tick, reason, replica: "a" }, { count });

/** @param first the job that it has its times from */
export function job(
  name: string,
  spec: LockedCronJobSpec,
  runs: Run[],
  first?: Results,
  stored: Partial<Ledger> = {},
): Results {
  const owner = { ...aLockedCronJob({}, { name, creationTimestamp: at(CREATED) }), spec };
  const lines = runs.filter((run) => typeof run !== "number").map(lineOf);
  const ledger = aLedger({
    past: { count: lines.length, lines: lines.slice(-10) },
    schedule: specText(spec),
    anchor: CREATED,
    lastTick: Math.max(0, ...runs.map((run) => (typeof run === "number" ? run : run.tick))),
    runs: runs.filter((run) => typeof run === "number").map((tick) => aStartedRun({ tick })),
    ...stored,
  });
  const parsed = parseSpec(spec, `team/${name}`);
  return resultsOf(
    owner,
    ledger,
    first?.inherited ?? (parsed.ok ? parsed.schedule : undefined),
    resultsIn({ lines }),
  );
}

/** A follower that has decided all times before noon. */
export function follower(
  spec: LockedCronJobSpec,
  jobs: Results[],
  now = NOON + 70 * MINUTE,
): World {
  const own = job("report", spec, []);
  const named = (name: string): Results =>
    [own, ...jobs].find(({ owner }) => owner.metadata.name === name)!;
  const parents = spec.after!.map((entry) =>
    upstreamFor(own.owner, entry, (name) => named(name).owner.spec, named),
  );
  return {
    owner: own.owner,
    ledger: {
      anchor: NOON - 1,
    },
    upstream: { ok: true, jobs: parents },
    now,
    ...(hasInheritedTimes(spec) && { schedule: { ok: true, schedule: parents[0]!.times } }),
  };
}

/** The first job in spec.after of the last one. */
export function upstreamOf(...jobs: Results[]) {
  const named = (name: string) => jobs.find(({ owner }) => owner.metadata.name === name)!;
  const { owner } = jobs.at(-1)!;
  return upstreamFor(owner, owner.spec.after![0]!, (name) => named(name).owner.spec, named);
}
