/**
 * Rebuilds a lost ledger from what remains: the status, the Jobs, the checkpoint, and the last version that this process saw. A new
 * job has none of these, and gets an empty ledger the same way (docs/design/launch.md#the-ledger). Pure.
 */
import { decisionsOf } from "../../api/decisions.ts";
import { Reason } from "../../api/reasons.ts";
import { keyOf, runIdOf } from "../../api/names.ts";
import type { LockedCronJob, LockedCronJobStatus } from "../../api/types.ts";
import { hasInheritedTimes } from "../schedule/spec.ts";
import type { JobView } from "../job/job.ts";
import type { Mark } from "../formats/mark.ts";
import { withUndecided } from "../ledger/backlog.ts";
import {
  closedInStatus,
  undecidedTimes,
  timesInLedger,
  timesInMark,
  timesInStatus,
  canBeDue,
} from "./decided.ts";
import { MAX_DECISIONS, MAX_REQUESTS, MAX_RUNS } from "../ledger/ledger.ts";
import { newLedger, type Entry, type Ledger } from "../formats/ledger.ts";
import type { Run, LockTerms } from "../formats/run.ts";
import { mayUse, queuesOf, runLockKey } from "../ledger/lock-terms.ts";
import { resumeOf } from "../suspend/pause.ts";
import { storedPauses } from "../suspend/commanded.ts";
import { unverified } from "../formats/pause.ts";
import { orNone, present } from "../../base/present.ts";
import { specText, type Schedule } from "../schedule/index.ts";
import { parseTime } from "../../base/text.ts";
import { reachedBy, withReached } from "../ledger/request-queue.ts";

export interface Remains {
  owner: LockedCronJob;
  jobs: readonly JobView[];
  /** The last version that this process saw, or what a predecessor has left. The real one may have been newer. */
  last: Ledger | undefined;
  /** The checkpoint of this same LockedCronJob. */
  mark?: Mark | undefined;
  /** undefined when the schedule is not valid. */
  schedule?: Schedule | undefined;
  /** The token that the Ledger object has beside its contents. It remains when the contents are corrupt. */
  storedToken: number;
  /** Runs that are known from elsewhere. */
  runs: readonly Run[];
  /** Prefix of lock keys. */
  lockPrefix: string;
  /** Namespaces whose mutexes may be used from any other. */
  sharedMutexNamespaces: readonly string[];
}

/** A ledger with the runs that the Jobs show, the highest token of any source, and all that was decided or carried out. */
export function rebuildLedger(remains: Remains): Ledger {
  const { owner, jobs, last, storedToken, runs: others } = remains;
  const { status } = owner;
  const resume = resumeOf(owner);
  const started = jobs.flatMap((job) => runOf(job, remains) ?? []).slice(0, MAX_RUNS);
  const runs = uniqueRuns([...others, ...started, ...vanishedRuns(remains)]);
  const launched = Math.max(
    parseTime(status?.lastScheduleTime),
    last?.lastLaunched ?? 0,
    ...jobs.map((job) => scheduledTimeOf(owner, job)),
  );
  const base =
    last ??
    newLedger({
      owner: owner.metadata.uid,
      schedule: specText(owner.spec),
      // A follower is created at 10:00:00, and the job whose times it has is triggered in that second. Only times after the anchor
      // count, so the follower needs an anchor before 10:00:00.
      anchor:
        Date.parse(owner.metadata.creationTimestamp) - (hasInheritedTimes(owner.spec) ? 1 : 0),
      ...present({
        lastSuccess: parseTime(status?.lastSuccessfulTime) || undefined,
        lastFailure: parseTime(status?.lastFailureTime) || undefined,
        consecutiveFailures: status?.consecutiveFailures,
        past: remains.mark?.past,
        pauses: orNone(storedPauses(status).map(unverified)),
      }),
      decisions: entriesIn(status),
      // The annotation of Monday's resume is still there. Taken as a new request, it would end a pause that began on Wednesday.
      ...(resume === undefined ? {} : { resumes: [resume] }),
    });
  const ledger: Ledger = {
    ...base,
    ...triggersIn(owner, jobs, last),
    ...(launched === 0 ? {} : { lastLaunched: launched }),
    token: Math.max(storedToken, base.token, status?.token ?? 0, ...jobs.map((j) => j.token ?? 0)),
    runs,
  };
  return withDecidedTimes(withNewestBackfill(ledger, remains), remains);
}

/** The triggers that were carried out. */
function triggersIn(
  { status }: LockedCronJob,
  jobs: readonly JobView[],
  last: Ledger | undefined,
): Pick<Ledger, "triggers"> {
  const triggered = jobs.flatMap(({ manual }) => (manual?.kind === "trigger" ? [manual.id] : []));
  const triggers = new Set(
    [...(last?.triggers ?? []), ...triggered, status?.lastTrigger].filter((id) => id !== undefined),
  );
  return triggers.size === 0 ? {} : { triggers: [...triggers].slice(-MAX_REQUESTS) };
}

/** The source with the newest token names the newest backfill, and the one that is furthest tells how far it is. */
function withNewestBackfill(ledger: Ledger, { owner: { status }, jobs, last }: Remains): Ledger {
  const id = [
    { id: status?.backfill?.id, token: status?.token },
    { id: last?.lastBackfill, token: last?.token },
    ...jobs.map(({ manual, token }) => ({
      id: manual?.kind === "backfill" ? manual.id : undefined,
      token,
    })),
  ]
    .toSorted((a, b) => (a.token ?? 0) - (b.token ?? 0))
    .findLast((source) => source.id !== undefined)?.id;
  if (id === undefined) return ledger;
  const reached = Math.max(
    status?.backfill?.id === id ? parseTime(status.backfill.cursor) : 0,
    ...jobs.map((j) => (j.manual?.kind === "backfill" && j.manual.id === id ? (j.tick ?? 0) : 0)),
  );
  return reached > (reachedBy(ledger, id) ?? -Infinity)
    ? withReached(ledger, id, reached, "Unknown")
    : { ...ledger, lastBackfill: id };
}

/** The scheduled time that a Job has used up. 0 for a manual run, and for a Job that was created before the time that it names. */
function scheduledTimeOf(owner: LockedCronJob, { tick = 0, manual, createdAt }: JobView): number {
  return manual === undefined && canBeDue(owner, tick, createdAt) ? tick : 0;
}

/** What the lost ledger had decided stays decided. A time that waited for its Job is open again, and is claimed anew. */
function withDecidedTimes(ledger: Ledger, { owner, jobs, last, mark, schedule }: Remains): Ledger {
  const { lastLaunched = 0, runs } = ledger;
  const inStatus = timesInStatus(owner, schedule);
  const inMark = mark && timesInMark(mark);
  const started = jobs.map((job) => scheduledTimeOf(owner, job));
  const launched = Math.max(0, ...started);
  const token = Math.max(0, ...jobs.map((job) => job.token ?? 0));
  const inJobs = { token, launched, until: launched, open: [], isComplete: false };
  const sources = [last && timesInLedger(last), inMark, inStatus, inJobs];
  const closed = new Set([
    ...started,
    ...closedInStatus(owner, schedule),
    ...runs.filter(({ manual }) => manual === undefined).map(({ tick }) => tick),
  ]);
  // A fleet may replace the anchor, which is all that keeps a started time decided while an earlier one is open.
  // If 10:00 waits and 11:00 has started, to reopen 10:00 could then run 11:00 twice.
  const isInFleet = owner.spec.fleet !== undefined || ledger.turn !== undefined;
  const reopensAfter = isInFleet ? lastLaunched : 0;
  const open = undecidedTimes(sources.filter((source) => source !== undefined)).filter(
    (tick) => tick > reopensAfter && !closed.has(tick),
  );
  const lastTick = Math.max(ledger.lastTick, lastLaunched, inStatus.until);
  // moveForward records the times of a checkpoint with a newer token. But a miss or an edit raises no token: if the last version
  // ends with 10:00, a checkpoint with the same token may know that 11:00 was skipped. The anchor then keeps 11:00 decided.
  const decidedInMark = inMark !== undefined && last !== undefined ? inMark.until : 0;
  const isMarkAhead =
    mark?.token === ledger.token && decidedInMark > Math.max(lastTick, ledger.anchor);
  return withUndecided(
    { ...ledger, lastTick, ...(isMarkAhead && { anchor: decidedInMark }) },
    open,
  );
}

/** The entries of status.decisions, as the ledger stores them. So the status keeps showing them, and the next rebuild finds them. */
function entriesIn(status: LockedCronJobStatus | undefined): Entry[] {
  return decisionsOf(status)
    .slice(-MAX_DECISIONS)
    .map(
      ({ time, scheduledTime, decision, reason, message, replica, job, outcome, mayHaveDone }) => ({
        at: parseTime(time),
        tick: parseTime(scheduledTime),
        decision,
        reason,
        message,
        replica,
        ...present({ job, outcome, mayHaveDone: parseTime(mayHaveDone) || undefined }),
      }),
    );
}

/**
 * The runs of the last version whose Job is gone, and whose end is still to be recorded. A person deletes Monday's Job, and then the
 * Ledger. Without its run, Monday would be neither done nor open. If another source is newer, the lost version may have had that end.
 */
function vanishedRuns({ owner: { status }, jobs, last, mark }: Remains): Run[] {
  if (last === undefined || Math.max(status?.token ?? 0, mark?.token ?? 0) > last.token) return [];
  const finished = decisionsOf(status).filter(({ decision }) => decision === "Finished");
  return last.runs.filter(
    ({ jobName, jobUID, ended }) =>
      jobUID !== undefined &&
      ended !== true &&
      !jobs.some(({ uid }) => uid === jobUID) &&
      !finished.some(({ job }) => job === jobName),
  );
}

function uniqueRuns(runs: readonly Run[]): Run[] {
  return runs.filter((run, i) => runs.findIndex((r) => r.runId === run.runId) === i);
}

/**
 * A run as its Job shows it; undefined when the run is over. Users may write the annotations of a Job, so it gets only an id and locks
 * that a run of this LockedCronJob can have.
 */
function runOf(job: JobView, remains: Remains): Run | undefined {
  const { tick, token, lockValue = "", attempt = 1 } = job;
  const runId = runIdOf(job.name, remains.owner.metadata.uid);
  const lock = allowedTerms(job.lock, remains);
  if (job.outcome !== undefined || job.deleting) {
    // The last version knows whether the end of the Job is still to be recorded.
    const { runs = [], token: newest = -1 } = remains.last ?? {};
    const known = runs.find((run) => run.runId === runId);
    if (known?.jobUID === job.uid) return known;
    const isRecorded = known === undefined && (token ?? Infinity) <= newest;
    if (isRecorded || (job.outcome !== undefined && !job.hasLaunchFinalizer)) return undefined;
  }
  if (job.placeholder !== undefined) return undefined;
  if (tick === undefined || job.runId !== runId || token === undefined) return undefined;
  return {
    tick,
    runId,
    token,
    jobName: job.name,
    lockKey: ownLockKey(job, remains),
    lockValue: isLockValue(lockValue, runId) ? lockValue : "",
    attempts: [{ n: attempt, by: "unknown/rebuilt", settled: true }],
    why: Reason.LedgerMissing,
    jobUID: job.uid,
    ...(lock === undefined ? {} : { lock, lockedAt: job.createdAt }),
    ...(job.manual === undefined ? {} : { manual: job.manual }),
  };
}

/** Whether the text has the form of this run's lock value, as the election makes it: the id of the run, and a random number. */
export const isLockValue = (text: string, runId: string): boolean =>
  text.startsWith(runId) && /^#[\da-z]{1,10}$/.test(text.slice(runId.length));

function ownLockKey({ lockKey = "" }: JobView, { owner, lockPrefix }: Remains): string {
  const { namespace, name } = owner.metadata;
  return isLockKeyOf(lockKey, lockPrefix, keyOf(namespace, name)) ? lockKey : "";
}

/** Whether a run of the LockedCronJob `key` can have this lock. */
export function isLockKeyOf(lockKey: string, lockPrefix: string, key: string): boolean {
  const own = runLockKey(lockPrefix, key);
  return lockKey.startsWith(own) && /^(@[-.\da-z]{1,63})?$/.test(lockKey.slice(own.length));
}

/** undefined if the Job names a mutex that its namespace may not use. Else an edited Job could claim the mutex of another tenant. */
function allowedTerms(
  terms: LockTerms | undefined,
  { owner, sharedMutexNamespaces }: Remains,
): LockTerms | undefined {
  const { namespace } = owner.metadata;
  const isAllowed = (mutex: string): boolean => mayUse(namespace, mutex, sharedMutexNamespaces);
  return queuesOf(terms).every(isAllowed) ? terms : undefined;
}
