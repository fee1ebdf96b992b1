/**
 * These functions read and change the runs of a ledger, their attempts, and the entries that tell of them. A ledger changes only by
 * compare-and-set, so every function here is pure: it takes one version and returns the next one.
 *
 * A run is  claimed (no jobUID) -> started (jobUID known) -> ended (Job finished or gone) -> removed from the ledger.
 * With mutexes it is claimed without an attempt, and gets its first one when it holds them all (`grant`).
 * An attempt authorises exactly one POST of the run's Job. It is settled when that POST can no longer arrive. Until all attempts
 * are settled, an ended run stays in the ledger, and its Job keeps the finalizer.
 */
import type { LockedCronJobSpec } from "../../api/types.ts";
import { activeExternalJobs } from "./external-jobs.ts";
import type { Waiting, Manual, Run } from "../formats/run.ts";
import { withoutOldest } from "./decisions.ts";
import { semaphoreOf } from "./slots.ts";
import type { Ledger, Entry } from "../formats/ledger.ts";
import { missedRun, type Missed, withNewResult } from "./results.ts";
import { present } from "../../base/present.ts";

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

/** Whether no rule of the job keeps a run from starting beside the active ones. */
export const isUnlimited = (spec: LockedCronJobSpec, policy = spec.concurrencyPolicy): boolean =>
  activeLimit(spec, policy) === MAX_RUNS;

/** The instant after which the schedule counts, ms. Earlier times are decided, carried, or were before the LockedCronJob existed. */
export const ticksFrom = ({ lastTick, anchor }: Ledger): number => Math.max(lastTick, anchor);

/** The times from before an edit that are still to be decided, oldest first. */
export const carriedTimes = ({
  carried = [],
  lastTick,
}: Pick<Ledger, "carried" | "lastTick">): number[] => carried.filter((tick) => tick > lastTick);

/** When the newest run with a result ended, ms. */
export const lastResult = (results: Pick<Ledger, "lastSuccess" | "lastFailure">): number =>
  Math.max(results.lastSuccess ?? 0, results.lastFailure ?? 0);

/** When the newest restore was recognised, ms; 0: never. */
export const restoredAt = ({ restore, heldBack }: Ledger): number =>
  Math.max(restore?.at ?? 0, heldBack?.at ?? 0);

/** A CronJob that has not run for so long was suspended, or runs in leap years, ms. Its older runs do not start any more. */
const LONGEST_PAUSE_MS = 366 * 86_400_000;

/**
 * The ledger after the scheduled times up to `tick` ran elsewhere. The later ones are still to run, also those in the year before
 * `created`, when the LockedCronJob was created.
 *
 * A CronJob has last run on Friday 02:00, and its LockedCronJob is created on Saturday 09:00. The anchor goes back to Friday, or
 * Saturday 02:00 would run nowhere. An anchor after `created` stays: the schedule was edited, and counts from then on.
 */
export function skipTo(ledger: Ledger, tick: number, created: number): Ledger {
  if (tick <= ledger.lastTick) return ledger;
  const oldest = Math.max(tick, created - LONGEST_PAUSE_MS);
  const hasLaterAnchor = ledger.anchor > created;
  const anchor = hasLaterAnchor ? ledger.anchor : Math.min(ledger.anchor, oldest);
  return { ...ledger, lastTick: tick, anchor };
}

/** True while a POST may still arrive for this run. */
export function hasUnsettled(run: Run): boolean {
  return run.attempts.some((a) => !a.settled);
}

/** True while a finalizer must keep the ledger, because only the ledger knows of POSTs that may still arrive. */
export function mustStay(ledger: Ledger): boolean {
  const mayHaveTurn = ledger.turn !== undefined && ledger.turn.is !== "over";
  return mayHaveTurn || ledger.runs.some(hasUnsettled);
}

export function findRun(ledger: Ledger, runId: string): Run | undefined {
  return ledger.runs.find((r) => r.runId === runId);
}

/**
 * Claims, and runs that may have live pods. They exclude others, and the status shows them as active. A predecessor's claim without
 * a Job is not among them, because it gets no Job any more.
 */
export function activeRuns(ledger: Ledger): Run[] {
  return ledger.runs.filter((run) => !isOver(run) && !isJoblessOfPredecessor(run));
}

const isJoblessOfPredecessor = ({ formerOwner, jobUID }: Run): boolean =>
  formerOwner !== undefined && jobUID === undefined;

/** Whether the run excludes no other run: its pods are gone, and lock.atLeastSeconds does not keep its locks. */
export function isOver(run: Run): boolean {
  return run.ended === true && run.keptUntil === undefined;
}

/**
 * Whether the run still needs a mutex that names it. A run that waits may get any slot of its semaphore. Once it was granted
 * `team/db.1`, it does not need `team/db.2`, so that slot is freed before the run ends.
 */
export function stillNeedsMutex(run: Run, mutex = ""): boolean {
  const { semaphores = [], mutexes = [] } = run.lock ?? {};
  const isSlot = semaphores.some(({ name }) => name === semaphoreOf(mutex));
  const isSpareSlot = isSlot && run.waiting === undefined && !mutexes.includes(mutex);
  return !isOver(run) && !isSpareSlot;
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

/** Adds an entry to `decisions`. If the list is full, decisions.ts chooses the entry that goes. */
export function withEntry(ledger: Ledger, entry: Entry): Ledger {
  const before = ledger.decisions.slice(-MAX_DECISIONS);
  const kept =
    before.length < MAX_DECISIONS
      ? before
      : withoutOldest(before, entry.at, activeJobNames(ledger));
  return { ...ledger, decisions: [...kept, entry] };
}

/** The ledger in which every scheduled time up to `tick` is decided, and the times of the entry are recorded as missed. */
export function miss(ledger: Ledger, tick: number, entry: Entry, missed?: Missed): Ledger {
  return { ...addMissed(ledger, entry, missed), lastTick: Math.max(ledger.lastTick, tick) };
}

/** Records scheduled times as missed, with one entry. Unlike `miss`, it leaves `lastTick` alone. */
export function addMissed(ledger: Ledger, entry: Entry, missed: Missed = {}): Ledger {
  const counted = { ...withEntry(ledger, entry), missed: ledger.missed + (missed.count ?? 1) };
  const { count = 1, times = [] } = missed;
  if (times.length < 2) return withNewResult(counted, missedRun(entry, missed));
  // The first result also stands for the older times that are not named.
  return times
    .map((tick, index) =>
      missedRun(
        { ...entry, tick },
        { ...missed, count: index === 0 ? count - times.length + 1 : 1 },
      ),
    )
    .reduce(withNewResult, counted);
}

/** Records that a manual run or a try gets no Job. Unlike a scheduled time, such a run does not count in `missed`. */
export function addMissedJob(
  ledger: Ledger,
  entry: Entry,
  job: string,
  { requested, ...missed }: Missed & Pick<Manual, "requested"> = {},
): Ledger {
  const result = { ...missedRun(entry, missed), job, ...present({ requested }) };
  return withNewResult(withEntry(ledger, { ...entry, job }), result);
}

/**
 * Authorises one more POST, and returns the number of its attempt. Settled attempts are removed, and unsettled ones stay.
 *
 * The sender of attempt 1 is paused, and attempt 2 creates the Job. If attempt 1 were forgotten, the Job would lose its finalizer and
 * could be deleted. The late POST would then create it again.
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

/** Records that attempt `n` has created the run's Job. So the POST of that attempt has arrived. */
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

/** The run once its Job or its placeholder exists. From then on, the ledger need not keep the changes of a trigger. */
export function withJob({ manual, ...run }: Run, jobUID: string): Run {
  return { ...run, ...(manual && { manual: withoutChanges(manual) }), jobUID };
}

/** The request without the variables and arguments of its trigger. They may be secret, and the ledger has to stay small. */
export function withoutChanges(manual: Manual): Manual {
  const { changes: _, ...rest } = manual;
  return rest;
}

/** Records why the operator stops the run. */
export function stopRun(ledger: Ledger, runId: string, stop: NonNullable<Run["stop"]>): Ledger {
  return changeRun(ledger, runId, (run) => ({ ...run, stop }));
}

/**
 * Marks these attempts as settled: their POSTs were answered, or REQUEST_BOUND_MS has passed since their senders gave up or were
 * proven dead.
 */
export function settle(ledger: Ledger, runId: string, numbers: readonly number[]): Ledger {
  return changeRun(ledger, runId, (run) => ({
    ...run,
    attempts: run.attempts.map((a) => (numbers.includes(a.n) ? { ...a, settled: true } : a)),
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

/** Records which mutex the run waits for. */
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
export const tokenFromClock = (token: number, now: number): number =>
  Math.max(token + 1, Math.floor(now));
