/** What the metrics say of one LockedCronJob. They are computed at each scrape, from what the controller knows. */
import { ConditionType, Reason } from "../../api/reasons.ts";
import { causeOf } from "../history/cause.ts";
import { jobsBefore } from "../after/upstream.ts";
import { activeOf } from "../job/active.ts";
import { needsEachTime } from "../ledger/open-times.ts";
import { isTemplate } from "../ledger/scheduled-runs.ts";
import { openCount } from "../requests/open-times-status.ts";
import { isCountedActive, startOfActive } from "./active-start.ts";
import { firstToEnd } from "./calendar-health.ts";
import { checkpointRefusalOf, healthOf, statusSince } from "../objects/conditions.ts";
import {
  countedRunsOf,
  DEFAULT_RUN_SECONDS,
  isCounted,
  lastResultOf,
  lastSuccessOf,
  missedAt,
  resumedAt,
  runInDoubt,
  usualRunSecondsOf,
} from "./last-runs.ts";
import type { PastRun } from "../formats/past-run.ts";
import { dueAfter } from "../ledger/backlog.ts";
import { activeLimit, ticksFrom } from "../ledger/ledger.ts";
import type { Run } from "../formats/run.ts";
import { awaitedRun, OVERDUE_MS, type RunFacts } from "./overdue.ts";
import { oldestWaiting } from "./oldest-waiting.ts";
import { checkSuccess } from "./success.ts";
import { suspensionOf } from "../suspend/suspension.ts";
import { isPaused, isStopped } from "../suspend/pause.ts";
import { needsReview, restoreStatus } from "../restore/review.ts";
import { cursorOfPeriods } from "../periods/cursor-record.ts";
import { findProblems } from "./problems/find.ts";
import { tellsOfUndoneRun } from "./problems/one-alert.ts";
import { JOB_ALERTS, type Finding } from "./problems/problem.ts";

export type JobFacts = RunFacts;

/** Times are in seconds. A gauge that is undefined has no sample. */
export interface JobGauge {
  name: string;
  help: string;
  of(job: JobFacts): number | undefined;
  /** Beside those that name the job. Only asked while there is a sample. */
  labelsOf?(job: JobFacts): Record<string, string>;
}

/** Only the second and the third always exist. The others tell of a problem, an active run or a calendar, so that there are few samples. */
export const JOB_GAUGES: readonly JobGauge[] = [
  {
    name: "next_run_timestamp_seconds",
    help: "When the next run is due. If this is in the past, the run is late. Absent while the job or the cluster is suspended, and while a run waits for an earlier one or for a job in `after`. Also absent while another cluster of the fleet owns the job.",
    of: (job) => seconds(judged(job).next),
  },
  {
    name: "last_success_timestamp_seconds",
    help: "When a run last succeeded. 0: never.",
    of: (job) => lastSuccessOf(job) / 1000,
  },
  {
    name: "consecutive_failures",
    help: "How many runs have failed since the last success, or since a person resumed the paused job.",
    of: ({ ledger }) => ledger?.consecutiveFailures ?? 0,
  },
  {
    name: "last_failure_info",
    help: "1 while `consecutive_failures` is above 0. The label `run` is the Job that failed last, and `cause` says why.",
    of: (job) => (lastFailureOf(job) === undefined ? undefined : 1),
    labelsOf(job) {
      const run = lastFailureOf(job);
      return { run: run?.job ?? "", cause: run === undefined ? "" : causeOf(run) };
    },
  },
  {
    name: "may_have_finished_info",
    help: "1 after a failed run that is in doubt, and so gets no automatic retry: until a person confirms or repeats it, or a run has succeeded. A job that alerts at once keeps it for at least an hour.",
    of: ({ owner, now }) => (runInDoubt(owner, now) === undefined ? undefined : 1),
  },
  {
    name: "open_times",
    help: "How many runs are open, of a job with `Queue` or `catchUp.policy: All`, or whose template names its date. Only a success of the same run, `lockedcron confirm` or `lockedcron skip` lowers it. Absent at 0.",
    of: ({ owner, ledger }) => (ledger && needsEachTime(owner) && openCount(ledger)) || undefined,
  },
  {
    name: "paused_after_failures",
    help: "How many runs have failed, while `pauseAfterFailures` stops the job.",
    of: ({ owner, ledger }) =>
      isPaused(owner.spec, ledger) ? ledger?.consecutiveFailures : undefined,
  },
  {
    name: "active_timestamp_seconds",
    help: "When the oldest active run started, or began to wait for a mutex. A manual run of unknown work counts only while another run waits behind it.",
    of: (job) => seconds(activeSince(job)),
  },
  {
    name: "usual_seconds",
    help: "The longest of the last successful runs. 1800 if there is none. Only while a run is active.",
    of: (job) =>
      activeSince(job) === undefined ? undefined : (usualRunSecondsOf(job) ?? DEFAULT_RUN_SECONDS),
  },
  {
    name: "last_duration_seconds",
    help: "How long the Job of the last finished run took, whatever its result. A manual run of unknown work does not count. Absent if none of the last ten runs had a Job.",
    of: (job) => countedRunsOf(job).findLast((run) => run.seconds !== undefined)?.seconds,
  },
  {
    name: "oldest_waiting_timestamp_seconds",
    help: "The scheduled time of the oldest scheduled run that waits, so `time()` minus this is its age. Absent while the job is suspended, or another cluster of the fleet owns it.",
    of: ({ owner }) => seconds(oldestWaiting(owner)?.since),
  },
  {
    name: "falling_behind_timestamp_seconds",
    help: "Since when the condition `FallingBehind` is `True`: run after run needs more time than the schedule leaves it.",
    of: ({ owner }) => seconds(statusSince(owner, ConditionType.FallingBehind, "True")),
  },
  {
    name: "last_run_stopped",
    help: "1 if the last run was stopped or replaced, or its Job was deleted, until a run succeeds or fails. Absent while the job is suspended.",
    of: (job) => (isLastRunStopped(job) ? 1 : undefined),
  },
  {
    name: "success_overdue_timestamp_seconds",
    help: "Since when the condition `SuccessOverdue` is `True`: runs come due and none succeeds, or `successDeadlineSeconds` are over.",
    of: (job) =>
      checkSuccess(job).status === "True"
        ? seconds(statusSince(job.owner, ConditionType.SuccessOverdue, "True") ?? job.now)
        : undefined,
  },
  {
    name: "missed_deadline_timestamp_seconds",
    help: "When `successDeadlineSeconds` were over, until that run or a later one succeeds.",
    of: (job) => seconds(missedDeadline(job)),
  },
  {
    name: "missed_timestamp_seconds",
    help: "When a run was missed, until a later run starts. If the job's own spec did not ask for that: for at least an hour, or until that run is retried. Runs that you skipped by `concurrencyPolicy`, a suspension without an end or a new schedule do not count.",
    of: (job) => seconds(missedAt(job.owner, job.now)),
  },
  {
    name: "never_succeeded_timestamp_seconds",
    help: "When the first run was due, if runs have started or were missed, and none has succeeded.",
    of: (job) => seconds(neverSucceeded(job)),
  },
  {
    name: "not_ready_timestamp_seconds",
    help: "Since when the condition `Degraded` is `True`. Absent while the job is suspended.",
    of({ owner, ledger, now }) {
      const health = healthOf(owner);
      const trouble = health?.status === "False" ? health : checkpointRefusalOf(owner);
      return trouble === undefined || isStopped(owner, ledger, now)
        ? undefined
        : seconds(Date.parse(trouble.lastTransitionTime));
    },
  },
  {
    name: "fleet_out_of_sync_timestamp_seconds",
    help: "Since when the condition `FleetInSync` is `False`.",
    of: ({ owner }) => seconds(statusSince(owner, ConditionType.FleetInSync, "False")),
  },
  {
    name: "suspended_timestamp_seconds",
    help: "Since when the job is suspended. Absent for a CronJob that only serves as a template for manual runs.",
    of: ({ owner }) =>
      isTemplate(owner) ? undefined : seconds(statusSince(owner, ConditionType.Suspended, "True")),
  },
  {
    name: "unreviewed_restore_timestamp_seconds",
    help: "When a restore was recognised, while runs are in doubt or the backup had a problem. `lockedcron restored --dismiss` ends it.",
    of: ({ owner, ledger }) => {
      const status = restoreStatus(owner, ledger);
      return needsReview(status) ? seconds(Date.parse(status.time)) : undefined;
    },
  },
  {
    name: "calendar_end_timestamp_seconds",
    help: "When the last day of a calendar in `excludes` is over, for the one that ends first. 0: it has none. Absent while the job is suspended, or has no later run.",
    of: ({ owner, schedule, ledger, now }) =>
      isStopped(owner, ledger, now) ? undefined : seconds(firstToEnd(schedule, now)?.endsAt),
  },
  ...JOB_ALERTS.map((alert): JobGauge => ({
    name: `alert_${alert.replaceAll(/\B[A-Z]/g, "_$&").toLowerCase()}_timestamp_seconds`,
    help: `Since when the problem of \`LockedCronJob${alert}\` exists. Only while that alert has to fire.`,
    of: (job) => seconds(judged(job).problems.find((found) => found.alert === alert)?.since),
  })),
];

interface Judged {
  next: number | undefined;
  problems: readonly Finding[];
}

/** A scrape asks for all gauges of one job in turn, and most of them need this. */
const judgements = new WeakMap<JobFacts, Judged>();

function judged(job: JobFacts): Judged {
  const known = judgements.get(job);
  if (known !== undefined) return known;
  const next = nextOrOverdue(job);
  // A run that waits for a mutex, or for another cluster, has a next time in the past and is in order.
  const isLate =
    next !== undefined &&
    next + OVERDUE_MS < job.now &&
    (healthOf(job.owner)?.status !== "True" || (awaitedRun(job)?.at ?? Infinity) <= job.now);
  const dueSince = isLate ? next : undefined;
  const knowledge = { now: job.now, dueSince, isToldUpstream: isToldUpstream(job) };
  const found = { next, problems: findProblems(job.owner, knowledge) };
  judgements.set(job, found);
  return found;
}

const isToldUpstream = ({ owner, upstream, now }: JobFacts): boolean =>
  healthOf(owner)?.reason === Reason.UpstreamFailed &&
  jobsBefore(upstream).some((job) => tellsOfUndoneRun(findProblems(job.owner, { now })));

function lastFailureOf(facts: JobFacts): PastRun | undefined {
  if ((facts.ledger?.consecutiveFailures ?? 0) === 0) return undefined;
  return countedRunsOf(facts).findLast(
    ({ outcome, job }) => outcome === "Failed" && job !== undefined,
  );
}

const seconds = (ms: number | undefined): number | undefined =>
  ms === undefined ? undefined : ms / 1000;

/** A run that is overdue counts, whatever else is known. */
function nextOrOverdue(job: JobFacts): number | undefined {
  const next = nextRun(job);
  const { at = Infinity } = awaitedRun(job) ?? {};
  return at > job.now ? next : Math.min(next ?? Infinity, at - OVERDUE_MS);
}

/**
 * If a run is due, this is the first scheduled time since the last run that started. When Kubernetes refuses the Jobs, each run
 * replaces the one before it, and the job is late all the time.
 */
function nextRun({
  owner,
  schedule,
  ledger,
  clusterPause,
  renameWait,
  sharing,
  now,
}: JobFacts): number | undefined {
  if (!schedule.ok || (clusterPause ?? renameWait) !== undefined || isStopped(owner, ledger, now))
    return undefined;
  if (sharing?.left !== undefined) return schedule.schedule.dueAt(sharing.left.tick);
  const created = schedule.schedule.unmovedAt(Date.parse(owner.metadata.creationTimestamp));
  const { lastLaunched = 0, anchor } = ledger ?? { anchor: created };
  const active = activeOf({ owner, ledger });
  const isClaimed = active.some(
    (one) => one.by === "operator" && !one.uid && !one.run.manual && !one.run.waiting,
  );
  const next = dueAfter(schedule.schedule, ledger === undefined ? created : ticksFrom(ledger));
  if (!isClaimed && (next === undefined || next > now)) return next;
  // It starts when other jobs have succeeded. If it does not, the job is Degraded.
  if (owner.spec.after !== undefined) return undefined;
  if (sharing?.elsewhere?.ok === true) return undefined;
  const waits = !isClaimed && active.length >= activeLimit(owner.spec);
  return waits ? undefined : dueAfter(schedule.schedule, Math.max(lastLaunched, anchor));
}

function neverSucceeded(job: JobFacts): number | undefined {
  const { lastLaunched = 0, missed = 0, anchor = 0 } = job.ledger ?? {};
  if (!job.schedule.ok || lastLaunched + missed === 0 || lastSuccessOf(job) > 0) return undefined;
  const { next, movedAt, unmovedAt } = job.schedule.schedule;
  // As for SuccessOverdue, no success is expected of a time that a person has skipped.
  const { skipped = 0 } = job.ledger ? cursorOfPeriods(job.ledger) : {};
  const first = next(Math.max(anchor, skipped, unmovedAt(resumedAt(job.owner))));
  return first === null ? undefined : movedAt(first);
}

/** A shell that a person has started from the CronJob at 16:00 is no slow run, until the run of 02:00 waits behind it. */
function activeSince(job: JobFacts): number | undefined {
  const isInTheWay = job.owner.status?.waiting?.some(({ on }) => on.kind === "Job") === true;
  const counted = activeOf(job).filter((one) => isInTheWay || isCountedActive(job, one));
  const starts = counted.flatMap((one) => {
    const { ended, waiting } = one.by === "operator" ? one.run : {};
    // lock.atLeastSeconds keeps a run active that has ended.
    return ended === true ? [] : (startOfActive(job, one) ?? waiting?.since ?? []);
  });
  return starts.length === 0 ? undefined : Math.min(...starts);
}

/** A run whose Job is deleted stays in the ledger until its pods are gone. */
function isLastRunStopped(job: JobFacts): boolean {
  const { owner, ledger, jobs, hasPods, now } = job;
  if (suspensionOf(owner, now, ledger) !== undefined) return false;
  const isJobDeleted = ({ jobUID, ended, manual }: Run): boolean =>
    isCounted(job, manual) &&
    jobUID !== undefined &&
    ended !== true &&
    !jobs.some(({ uid, deleting }) => uid === jobUID && !deleting);
  const isStopping = hasPods === true && ledger?.runs.some(isJobDeleted) === true;
  return isStopping || lastResultOf(job) === "Stopped";
}

function missedDeadline(job: JobFacts): number | undefined {
  if (job.owner.spec.successDeadlineSeconds === undefined) return undefined;
  const { reason, deadline } = checkSuccess(job);
  const isMissed = reason === Reason.SuccessDeadlineMissed && deadline !== undefined;
  return isMissed ? Date.parse(deadline.time) : undefined;
}
