/**
 * The runs of a ledger and their attempts. A ledger changes only by compare-and-set, so every function here is pure: it takes one
 * version and returns the next one.
 *
 * A run is  claimed (no jobUID) -> started (jobUID known) -> ended (Job finished or gone) -> removed from the ledger.
 * With mutexes it is claimed without an attempt, and gets its first one when it holds them all (`grant`).
 * An attempt authorises exactly one POST of the run's Job. It is settled when that POST can no longer arrive. Until all attempts
 * are settled, an ended run stays in the ledger, and its Job keeps the finalizer.
 */
import type { LockedCronJobSpec } from "../../api/types.ts";
import { activeExternalJobs } from "./external-jobs.ts";
import type { Waiting, Manual, Run } from "../formats/run.ts";
import { addPast, missedRun } from "./lines.ts";
import { withoutOldest } from "./decisions.ts";
import { semaphoreOf } from "./slots.ts";
import type { Ledger, Entry } from "../formats/ledger.ts";

/** Older entries are dropped. The ledger has to stay small, because each run writes it. */
export const MAX_DECISIONS = 10;
/** How many requests of each kind are remembered after their end. */
export const MAX_REQUESTS = 20;

/**
 * Open runs of one LockedCronJob. With concurrencyPolicy Allow, further runs wait until one ends. Each run writes the whole
 * ledger, so it has to stay small.
 */
export const MAX_RUNS = 250;

/** How many runs may be active before a run with this policy has to wait, replace one, or be skipped. */
export const activeLimit = (
  { maxActiveRuns, concurrencyPolicy }: LockedCronJobSpec,
  policy = concurrencyPolicy,
): number => maxActiveRuns ?? (policy === "Allow" ? MAX_RUNS : 1);

/** No rule of the job keeps a run from starting beside the active ones. */
export const isUnlimited = (spec: LockedCronJobSpec, policy = spec.concurrencyPolicy): boolean =>
  activeLimit(spec, policy) === MAX_RUNS;

/** Scheduled times up to this one are decided, carried, or were before the LockedCronJob existed. */
export const ticksFrom = ({ lastTick, anchor }: Ledger): number => Math.max(lastTick, anchor);

/** When the newest run with a result ended, ms. */
export const lastResult = (results: Pick<Ledger, "lastSuccess" | "lastFailure">): number =>
  Math.max(results.lastSuccess ?? 0, results.lastFailure ?? 0);

/** A CronJob that has not run for so long was suspended, or runs in leap years, ms. Its older runs do not start any more. */
const LONGEST_PAUSE_MS = 366 * 86_400_000;

/**
 * Scheduled times up to `tick` ran elsewhere. The later ones are still to run, also those in the year before `created`, when the
 * LockedCronJob was created. A later anchor stays: the schedule was edited, and counts from then on.
 */
export function skipTo(ledger: Ledger, tick: number, created: number): Ledger {
  if (tick <= ledger.lastTick) return ledger;
  const oldest = Math.max(tick, created - LONGEST_PAUSE_MS);
  const anchor = ledger.anchor > created ? ledger.anchor : Math.min(ledger.anchor, oldest);
  return { ...ledger, lastTick: tick, anchor };
}

/** The runs, and the next one if it is claimed ahead of its time. */
export const withClaims = ({ runs, ahead }: Pick<Ledger, "runs" | "ahead"> = { runs: [] }): Run[] =>
  ahead === undefined ? runs : [...runs, ahead];

/** True while a POST may still arrive for this run. */
export function hasUnsettled(run: Run): boolean {
  return run.attempts.some((a) => !a.settled);
}

/** True while a finalizer must keep the ledger, because only the ledger knows of POSTs that may still arrive. */
export function mustStay(ledger: Ledger): boolean {
  const mayHaveTurn = ledger.turn !== undefined && ledger.turn.is !== "over";
  return mayHaveTurn || withClaims(ledger).some(hasUnsettled);
}

export function findRun(ledger: Ledger, runId: string): Run | undefined {
  return ledger.runs.find((r) => r.runId === runId);
}

/** Every scheduled time up to `tick` is decided, and did not run. */
export function miss(ledger: Ledger, tick: number, count: number, entry: Entry): Ledger {
  return { ...addMissed(ledger, entry, count), lastTick: Math.max(ledger.lastTick, tick) };
}

export function addMissed(ledger: Ledger, entry: Entry, count: number): Ledger {
  return {
    ...withEntry(ledger, entry),
    missed: ledger.missed + count,
    past: addPast(ledger.past, missedRun(entry, count)),
  };
}

/** A manual run or a try gets no Job. Unlike a scheduled time, it does not count in `missed`. */
export function addMissedJob(
  ledger: Ledger,
  entry: Entry,
  job: string,
  manual?: Manual,
  count = 1,
): Ledger {
  const past = addPast(ledger.past, { ...missedRun(entry, count), job }, manual?.requested);
  return { ...withEntry(ledger, { ...entry, job }), past };
}

/**
 * Authorises one more POST. Unsettled attempts stay in the list. Without one of them the finalizer could be dropped while its
 * POST may still arrive. Settled ones are removed.
 */
export function addAttempt(
  ledger: Ledger,
  runId: string,
  by: string,
): { ledger: Ledger; n: number } {
  const run = findRun(ledger, runId);
  if (run === undefined || run.jobUID !== undefined) {
    throw new Error(`run ${runId} takes no further attempt`);
  }
  const n = Math.max(...run.attempts.map((a) => a.n)) + 1;
  const attempts = [...run.attempts.filter((a) => !a.settled), { n, by, settled: false }];
  return { ledger: replaceRun(ledger, { ...run, attempts }), n };
}

/** The run's Job exists, created by attempt `n`. So the POST of that attempt has arrived. */
export function recordStarted(
  ledger: Ledger,
  runId: string,
  jobUID: string,
  n: number,
  entry: Entry,
): Ledger {
  const found = findRun(ledger, runId);
  const started: Ledger = {
    ...withEntry(ledger, { ...entry, ...(found && { job: found.jobName }) }),
    ...(found?.manual ? {} : { lastLaunched: Math.max(entry.tick, ledger.lastLaunched ?? 0) }),
  };
  return changeRun(settle(started, runId, [n]), runId, (run) => {
    const { refusal: _, ...rest } = run;
    return withJob(rest, jobUID);
  });
}

/** Its Job or its placeholder exists, so the ledger need not keep the changes of a trigger. */
export function withJob({ manual, ...run }: Run, jobUID: string): Run {
  return { ...run, ...(manual && { manual: withoutChanges(manual) }), jobUID };
}

/** The operator stops the run. */
export function stopRun(ledger: Ledger, runId: string, stop: NonNullable<Run["stop"]>): Ledger {
  return changeRun(ledger, runId, (run) => ({ ...run, stop }));
}

/** These attempts' POSTs were answered, or REQUEST_BOUND_MS has passed since their senders gave up or were proven dead. */
export function settle(ledger: Ledger, runId: string, ns: readonly number[]): Ledger {
  return changeRun(ledger, runId, (run) => ({
    ...run,
    attempts: run.attempts.map((a) => (ns.includes(a.n) ? { ...a, settled: true } : a)),
  }));
}

/** The API server refused attempt `n` (undefined: none was sent). The next attempt waits. */
export function recordRefusal(
  ledger: Ledger,
  runId: string,
  n: number | undefined,
  refusal: Omit<NonNullable<Run["refusal"]>, "count">,
): Ledger {
  return changeRun(settle(ledger, runId, n === undefined ? [] : [n]), runId, (run) => ({
    ...run,
    refusal: { ...refusal, count: (run.refusal?.count ?? 0) + 1 },
  }));
}

/** Claims, and runs that may have live pods. They exclude others, and the status shows them as active. */
export function activeRuns(ledger: Ledger): Run[] {
  return ledger.runs.filter(
    (r) => !isOver(r) && (r.formerOwner === undefined || r.jobUID !== undefined),
  );
}

/** It excludes no other run: its pods are gone, and lock.atLeastSeconds does not keep its locks. */
export function isOver(run: Run): boolean {
  return run.ended === true && run.keptUntil === undefined;
}

/** It is not over, and has no other slot of the same semaphore in place of this mutex. */
export function needs(run: Run, mutex = ""): boolean {
  const { semaphores = [], mutexes = [] } = run.lock ?? {};
  const isSlot = semaphores.some(({ name }) => name === semaphoreOf(mutex));
  return !isOver(run) && (!isSlot || run.waiting !== undefined || mutexes.includes(mutex));
}

export function changeRun(ledger: Ledger, runId: string, change: (run: Run) => Run): Ledger {
  const run = findRun(ledger, runId);
  return run === undefined ? ledger : replaceRun(ledger, change(run));
}

export function replaceRun(ledger: Ledger, run: Run): Ledger {
  return { ...ledger, runs: ledger.runs.map((r) => (r.runId === run.runId ? run : r)) };
}

const activeJobNames = (ledger: Ledger): string[] => [
  ...ledger.runs.filter(({ ended }) => ended !== true).map(({ jobName }) => jobName),
  ...activeExternalJobs(ledger).map(({ name }) => name),
];

export function withEntry(ledger: Ledger, entry: Entry): Ledger {
  const before = ledger.decisions.slice(-MAX_DECISIONS);
  const kept =
    before.length < MAX_DECISIONS
      ? before
      : withoutOldest(before, entry.at, activeJobNames(ledger));
  return { ...ledger, decisions: [...kept, entry] };
}

/**
 * The run holds all its mutexes: it gets its first attempt, and the token that all mutexes have. `mutexes` has its slots, too.
 * ORDER: only after every mutex was seen to name the run, and on the version in which the run waits. A mutex is freed only
 * after the ledger says that the run is over, and from then on this write is refused.
 */
export function grant(
  ledger: Ledger,
  runId: string,
  { by, token, now, mutexes }: { by: string; token: number; now: number; mutexes?: string[] },
): Ledger {
  const run = findRun(ledger, runId);
  if (run?.waiting === undefined || token <= 0 || token < run.token) {
    throw new Error(`run ${runId} does not wait for mutexes, or its token would go back`);
  }
  const { waiting: _, ...rest } = run;
  // lock.atLeastSeconds count from now on.
  const lockedAt = run.lockedAt === undefined ? {} : { lockedAt: now };
  const lock = mutexes && { lock: { ...run.lock, mutexes } };
  const granted = {
    ...rest,
    ...lockedAt,
    ...lock,
    token,
    attempts: [{ n: 1, by, settled: false }],
  };
  return { ...replaceRun(ledger, granted), token: Math.max(ledger.token, token) };
}

/** The run waits for this mutex. */
export function keepWaiting(
  ledger: Ledger,
  runId: string,
  on: NonNullable<Waiting["on"]>,
  entry: Entry,
): Ledger {
  return changeRun(withEntry(ledger, entry), runId, (run) =>
    run.waiting === undefined ? run : { ...run, waiting: { ...run.waiting, on } },
  );
}

/**
 * A token that is above all earlier ones, even if they are lost: the clock in ms. No count that began at an earlier time has
 * reached it, because a run takes longer than a millisecond.
 */
export const leap = (token: number, now: number): number => Math.max(token + 1, Math.floor(now));

/** The Job has its changes. They may be secret, and the ledger has to stay small. */
export function withoutChanges(manual: Manual): Manual {
  const { changes: _, ...rest } = manual;
  return rest;
}

/** When the newest restore was recognised, ms; 0: never. */
export const restoredAt = ({ restore, mayHaveRun = [] }: Ledger): number =>
  Math.max(restore?.at ?? 0, ...mayHaveRun.map(({ at }) => at));
