/**
 * The ledger of one LockedCronJob: what was decided about its runs. It is stored in a Ledger object, and changes only by
 * compare-and-set. So every function here is pure: it takes one version and returns the next one.
 *
 * A run is  claimed (no jobUID) -> started (jobUID known) -> ended (Job finished or gone) -> removed from the ledger.
 * With mutexes it is claimed without an attempt, and gets its first one when it holds them all (`grant`).
 * An attempt authorises exactly one POST of the run's Job. It is settled when that POST can no longer arrive. Until all attempts
 * are settled, an ended run stays in the ledger, and its Job keeps the finalizer.
 */
import type { Reason } from "../../api/reasons.ts";
import type { DecisionRecord } from "../../api/status.ts";
import type { LockedCronJobSpec } from "../../api/types.ts";
import type { OpenTimes } from "../open-times/list.ts";
import type { PeriodCursor } from "../periods/cursor.ts";
import type { Queue } from "../requests/request.ts";
import { activeExternalJobs, type ExternalJob } from "./external-jobs.ts";
import type { LockTerms, Waiting } from "./lock-terms.ts";
import { withoutChanges, type Manual } from "../manual/manual.ts";
import { addPast, missedRun, type MayHaveRun, type Past } from "../history/past-run.ts";
import { withoutOldest } from "./decisions.ts";
import { semaphoreOf } from "./slots.ts";
import type { FleetPart } from "./turn.ts";
import type { OldLedgerFields } from "../legacy/fields.ts";

/**
 * The newest format of a ledger's JSON. A replica leaves a ledger of a newer format alone, so json.ts writes the lowest one that fits:
 *
 * 1. None of the following applies.
 * 2. A run waits for a mutex, or keeps its locks after its end.
 * 3. A triggered run has its own variables or arguments.
 * 4. The job belongs to a fleet.
 * 5. The job uses `after`, `retry`, `maxActiveRuns` or `lock.semaphores`.
 * 6. The job uses `businessDays` or `require: All`.
 * 7. A person has skipped a time that the schedule has not reached yet.
 */
export const LEDGER_VERSION = 7;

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

export interface Attempt {
  /** 1, 2, … */
  n: number;
  /** The process that may send this attempt's POST: `<replica>/<nonce>`. */
  by: string;
  settled: boolean;
}

export interface Run {
  /** The scheduled time, ms since the epoch. */
  tick: number;
  /** The scheduled time before it, where its period begins, ms. */
  previous?: number;
  runId: string;
  jobName: string;
  /** Fencing token: strictly increasing per LockedCronJob. */
  token: number;
  lockKey: string;
  lockValue: string;
  attempts: Attempt[];
  /** How it is locked; absent when everything has its default. */
  lock?: LockTerms;
  waiting?: Waiting;
  /** When it got its locks, wall clock, ms; always with lock.atLeastSeconds. */
  lockedAt?: number;
  /** Why it was claimed; becomes the reason of its entry when its Job exists. */
  why: string;
  /**
   * uid of the deleted LockedCronJob with the same name that this run belonged to. It gets no Job any more, and has no lock.
   */
  formerOwner?: string;
  /** Set when the run's Job, or its placeholder, is known to exist. From then on no attempt is added. */
  jobUID?: string;
  /** Its Job is over and has no live pods. It excludes no other run, and only its attempts are left to settle. */
  ended?: boolean;
  /** It had no Job when another cluster took over. It gets none any more. */
  overruled?: true;
  /** A manual run: `tick` is when it was claimed, or the scheduled time that runs again. */
  manual?: Manual;
  /** It was claimed with spec.retry, and nothing about it has been lost since. */
  mayRetry?: true;
  /** Why the operator stops it. Set before its Job is deleted. */
  stop?: { reason: Reason; message: string };
  /** Why its pods do not start. */
  pending?: string;
  /** It has ended, and lock.atLeastSeconds keeps its locks until then (wall clock, ms). Until then it excludes others. */
  keptUntil?: number;
  /** Set when the API server refused the last attempt; the next one waits until `retryAt` (wall clock, ms). */
  refusal?: { reason: string; message: string; at?: number; retryAt: number; count: number };
}

/** A try that is not claimed yet. */
export interface Retry extends Pick<Run, "previous"> {
  /** The end of the name of the first Job, and the number of this try: `29975040-2`. */
  id: string;
  tick: number;
  /** When it may start, ms. */
  at: number;
}

/** How far a backfill is. */
export interface BackfillProgress {
  id: string;
  /** No time up to this one starts for it any more, ms. */
  cursor: number;
  /** Only `Open` can change. Absent: an older release has written the cursor, or the ledger was rebuilt. */
  state?: "Open" | "Done";
  /** Its last time, if its end has moved the cursor beyond that, ms. */
  last?: number;
}

/** The newest time that a backfill has started or skipped. */
export const lastTimeOf = ({ cursor, last }: BackfillProgress): number => last ?? cursor;

/** One entry of status.decisions. */
export interface Entry extends Pick<DecisionRecord, "job" | "outcome"> {
  /** Wall clock of the replica that decided, ms. */
  at: number;
  tick: number;
  decision: "Launched" | "Missed" | "Finished" | "Waiting";
  reason: string;
  message: string;
  replica: string;
  /** Who has written this entry, if that is not `replica`. */
  recordedBy?: string;
  /** As in the line of the run, ms. */
  mayHaveDone?: number;
}

export type MovedTime = [tick: number, moved: number];

export interface Ledger extends FleetPart, Queue, OldLedgerFields {
  version: number;
  /** uid of the LockedCronJob. */
  owner: string;
  /** The start of the uids of its newest predecessors, oldest first. */
  formerOwners?: string[];
  /** The schedule that `anchor` belongs to. */
  schedule: string;
  /** Runs count from here: the creation, the last edit of the schedule, or the last resume with onResume FromNow (see anchorAt), ms. */
  anchor: number;
  /** Every scheduled time up to and including this one is decided, ms; 0 when none is. */
  lastTick: number;
  /** The newest fencing token. */
  token: number;
  runs: Run[];
  /** The active ones, and the newest that have ended. */
  externalJobs?: ExternalJob[];
  /** Scheduled times up to `anchor` that are still to run, if they are after `lastTick`: see backlog.ts. */
  carried?: number[];
  /** The next run, which a replica of release d0ec88d has claimed ahead of its time: see ahead.ts. */
  ahead?: Run;
  /** The tries that follow failed runs: see retries.ts. */
  retries?: Retry[];
  /** The newest generation of the LockedCronJob, if that has fields which coordinate runs: see coordinated.ts. */
  coordinated?: number;
  /** The version that those fields need, if it is above 5. */
  needsVersion?: number;
  /** spec.businessDays moves its times, or has done so. Then `anchor` is an unmoved time, and times of the future may be decided. */
  moved?: true;
  /** The moved times that runs have got, oldest first: see moved-periods.ts. */
  movedTimes?: MovedTime[];
  /** A restore has still to hold back the moved times that were due until then, ms: see restore/moved.ts. */
  unknownUntil?: number;
  decisions: Entry[];
  /** Runs that are over. */
  past?: Past;
  /** Scheduled time of the newest run that started, ms. */
  lastLaunched?: number;
  /** Where the next period begins. Read it with `cursorOfPeriods`, because it may lack times that were decided elsewhere. */
  cursor?: PeriodCursor;
  lastSuccess?: number;
  /** The newest scheduled time that had succeeded when `lastSuccess` was `at`: see period.ts. */
  succeeded?: { tick: number; at: number };
  lastFailure?: number;
  consecutiveFailures?: number;
  /** The newest requests to go on after failures that were carried out, oldest first. */
  resumes?: string[];
  /** The newest triggers that started a run, oldest first. */
  triggers?: string[];
  /** The newest backfill. */
  backfill?: BackfillProgress;
  /** The ones before it, oldest first. */
  backfills?: BackfillProgress[];
  /** The kinds of request that waited when the newest scheduled run was claimed: see request-order.ts. */
  passed?: string[];
  /** Digests of older requests, and of those that a predecessor or a lost version carried out: see requests-done.ts. */
  done?: string[];
  /** When it was last found to be restored, ms. `problem`: what the backup lacked, and what to do. */
  restore?: { at: number; problem?: string };
  /** What each restore has held back, for its review. Oldest first. */
  mayHaveRun?: MayHaveRun[];
  openTimes?: OpenTimes;
  /** Of the last edit of the schedule: see edit-warning.ts. `span` names the date, the week or the month. */
  editWarning?: { reason: "DateRepeated" | "DateDropped"; tick: number; span: string };
  /** It is suspended or paused, or was not resumed yet. */
  suspended?: boolean;
  /** When the newest suspension ends by itself, ms. Absent: a person has to resume it. */
  suspendedUntil?: number;
  /** How many runs were missed since the ledger was created. */
  missed: number;
}

export function newLedger(
  init: Pick<Ledger, "owner" | "schedule" | "anchor"> & Partial<Ledger>,
): Ledger {
  return {
    version: 1,
    lastTick: 0,
    token: 0,
    runs: [],
    decisions: [],
    missed: 0,
    ...init,
  };
}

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
