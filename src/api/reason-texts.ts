/**
 * What each reason means, and what to do. docs/reference/reasons.md is made from these tables, and the page of `lockedcron ui` shows them.
 * The texts are Markdown, with links from that page. Reasons with the same meaning share a row, with blanks between.
 */
import { TROUBLE, type Row, type Rows } from "./trouble-texts.ts";

export { TROUBLE };

/** A run is late or missed. The views write the first sentence of the meaning behind "did not start:". */
export const LATE: Rows = {
  AlreadyPast: [
    "The time of `@at` had passed when the operator first saw the schedule.",
    "If the work is still to do: `lockedcron trigger NAME`. Otherwise delete the job.",
  ],
  BackfillCancelled: [
    "Its request was cancelled before all its runs had started.",
    "If the runs are still needed, backfill those that the message names. It also says who cancelled the request. A deploy that removes the annotation `backfill` does that, too.",
  ],
  CatchUpLimit: [
    "More runs were late than `catchUp.limit` allows. The oldest do not start.",
    "To start more of them, raise `catchUp.limit`.",
  ],
  AwaitsFormerJob: [
    "The job [continues one of another name](../daily-use.md#rename-a-job), and starts no run until that one is gone.",
    "Delete the old job.",
  ],
  ClusterPaused: [
    "An administrator has [paused everything](../on-call.md#pause-everything). Runs wait.",
    "Ask your administrator.",
  ],
  JobAlreadyActive: [
    "The run before it was still active. `Forbid` and `Queue`: this run waits. `Skip`: it never starts.",
    "Find out why the active run takes so long, or run less often.",
  ],
  LaunchInProgress: [
    "The operator has still to record a step of the last run. This run waits.",
    "Nothing.",
  ],
  LockHeld: [
    "Another program has the lock of this job in Redis. The run waits until it is free.",
    "The message names the holder. If it is another cluster, give each cluster its own `clusterId`.",
  ],
  MissSchedule: [
    "A run will never start. This is the event for all missed runs.",
    "The message says why.",
  ],
  MutexBusy: [
    "Other runs held a lock that it needs. A run waits for `lock.waitSeconds`, then it is missed.",
    "Start one of the jobs at another time, or raise `lock.waitSeconds`.",
  ],
  NoQuorum: [
    "Most Redis nodes did not answer, and `lock.onQuorumLoss` is `Wait`.",
    "See [On call](../on-call.md#lockedcronredismajoritylost).",
  ],
  NotCaughtUp: [
    "It was more than a minute late, and `catchUp.policy` is `None`.",
    "To start late runs, set `catchUp.policy: Latest`.",
  ],
  PausedTooLong: [
    "Its `startingDeadlineSeconds` passed during a pause.",
    "Retry the run if its work is needed. To let runs start after a pause, raise `startingDeadlineSeconds`.",
  ],
  QueueFull: [
    "More runs waited than `queueLimit` allows. The oldest do not start.",
    "Run less often, or raise `queueLimit`.",
  ],
  RequestRefused: [
    "The operator has refused a request of a person. The event says why.",
    "Remove the cause, and ask again with a new id.",
  ],
  RetryCancelled: [
    "The automatic retry of a failed run was cancelled.",
    "The message has the cause, such as a newer run. To retry the run: `lockedcron retry NAME`.",
  ],
  RetryDelay: [
    "The run has failed, and its automatic retry waits for the delay of `retry`.",
    "To cancel the retry: `lockedcron stop NAME`.",
  ],
  RunWaiting: [
    "A run has begun to wait. `status.waiting` has the same reason.",
    "The message says why.",
  ],
  ScheduleGoesFirst: [
    "The schedule has not yet started or skipped the next run of a backfill. The backfill waits.",
    "Nothing.",
  ],
  ScheduleChanged: ["The schedule was edited, and does not have this run any more.", "Nothing."],
  Superseded: [
    "Something newer has taken its place before it started.",
    "The message says what. If the run is open, retry it. To start each late run, set `concurrencyPolicy: Queue`.",
  ],
  Suspended: ["The job was suspended.", "To start runs again: `lockedcron resume NAME`."],
  TooLate: [
    "It could not start within `startingDeadlineSeconds`.",
    "To let runs start later, raise `startingDeadlineSeconds`.",
  ],
  UpstreamFailed: [
    "The run that this one needs from a job in `after` has not succeeded. This run waits for a retry of the upstream job, and then it is missed.",
    "Retry the upstream job's run, or backfill it if it never started. If this run was missed already, do the same for it.",
  ],
  UpstreamPending: [
    "A job in `after` has not finished the run that this one needs. The run waits.",
    "Look at the status of the job that the message names.",
  ],
  UpstreamSkipped: [
    "A job in `after` with the same schedule has skipped its run. If a policy kept that run from starting, a job that needs every run has `UpstreamFailed` instead.",
    "Nothing.",
  ],
};

export const WELL: Rows = {
  AtLeastKept: [
    "A run is over, and `lock.atLeastSeconds` keeps its lock. Later runs wait for that.",
  ],
  "AttemptSettled FinalizerPending": ["The operator cleans up after it created a Job."],
  Backfill: ["You asked for this run with a backfill, which starts it."],
  CaughtUp: ["A missed run starts now."],
  StartedByCronJob: [
    "The CronJob controller has started this run, so the operator creates no Job for it.",
  ],
  CronJobHeld: ["The operator starts the runs of the CronJob in `cronJobRef`."],
  NotOverdue: ["No success is overdue. Single runs may have failed."],
  DaysAhead: ["No calendar in `excludes` ends within 30 days."],
  Deleted: [
    "The LockedCronJob is being deleted, or did not exist at the scheduled time. Or a deleted one of the same name has claimed this run.",
  ],
  Due: ["It is time for this run."],
  InSync: ["The clusters of the fleet agree on this LockedCronJob."],
  "JobFinished SawCompletedJob": ["The Job has ended, and none of its pods is running."],
  UnknownWork: [
    "A manual run has started or ended that had another command, other arguments or other variables, or lacked its date. It [changes no alert](special-cases.md#what-a-manual-run-counts-for).",
  ],
  JobCopied: [
    "A person or a tool has created the Job of a run again. The copy counts as a further Job of that run.",
  ],
  JobInherited: [
    "A Job from before a restore, or of a deleted LockedCronJob of this name, still runs. It counts as an active run.",
  ],
  "JobObserved SuccessfulCreate": ["The Job exists."],
  JobSuspended: ["The Job of the active run is suspended. It may wait in a queue such as Kueue."],
  LabelRestored: ["A label was missing on a Job. The operator put it back."],
  "LedgerMissing LedgerOfNamesake": [
    "The operator creates the Ledger of a new LockedCronJob, or repairs it. A trigger, backfill or retry that was missed for this reason had no Job when its Ledger was deleted.",
  ],
  LedgerVersion: ["The operator updates its records of the job."],
  LockAcquired: [
    "The run holds its lock in Redis. You see this event only with `--log-level=debug`.",
  ],
  LockTakenOver: ["This replica took over the lock renewal of a run."],
  MutexesFree: ["The run has its mutexes."],
  NotDue: [
    "There is nothing to do before the next run. A trigger of a `@manual` job waits for the next second, so that each run has its own scheduled time.",
  ],
  "NotSuspended Scheduled": ["Runs start as scheduled."],
  OnRequest: [
    "Only manual runs start: the schedule is `@manual` or names 30 or 31 February, or the CronJob of `cronJobRef` is only a template for them.",
  ],
  OtherCluster: [
    "Another cluster of the fleet goes first, or this cluster acquires or releases ownership of the job.",
  ],
  QuorumReachable: ["Most Redis nodes answer."],
  Replaced: ["A newer run replaced it, because `concurrencyPolicy` is `Replace`."],
  Confirmed: ["A person has confirmed that the work of this run is done."],
  GivenUp: ["A person has skipped this run after it was due. No other run gets its period."],
  SkipRequested: [
    "A person has skipped this run in advance. The next run gets its period, but not its date.",
  ],
  TimesResolved: ["A person has confirmed or skipped runs, or has undone a skip."],
  RequestDone: [
    "A request does not start a run that it asked for. The request was carried out before, or another run has taken its place.",
  ],
  Resumed: ["The job is not paused any more."],
  Retry: ["The run has failed before, and `spec.retry` starts an automatic retry."],
  RetryAfterRefusal: ["The API server refused the Job before. The operator tries again."],
  RunsOnce: ["The schedule is `@at`, and its time has passed. The message says whether it ran."],
  RunsUnaffected: ["No clock change skips or repeats a run in the next year."],
  ScheduleParsed: ["The schedule is valid."],
  SlotsAgree: ["All jobs of a semaphore give it the same number of slots."],
  StandBy: ["Another replica does it."],
  StopRequested: ["A person stopped the run."],
  SuccessfulDelete: ["An old Job was deleted, as the history limits say."],
  "TakeOver TakenOver": ["Another replica did not create the Job in time. This replica does it."],
  TemplateTaken: ["The API server accepts the Job."],
  Triggered: ["You asked for this run."],
  UpstreamRetired: [
    "No further run comes, because the job inherits its schedule from one whose `notAfter` has ended it.",
  ],
};

/** Only the operator's message has the cause of this reason, so a view shows that message at once. */
export const needsMessage = (reason: string): boolean =>
  reason in TROUBLE || reason === "RetryCancelled" || reason === "BackfillCancelled";

const ROWS = new Map(
  [TROUBLE, LATE, WELL]
    .flatMap((rows) => Object.entries(rows))
    .flatMap(([names, row]) => names.split(" ").map((name) => [name, row] as const)),
);

/** undefined for a reason of another program. */
export const textOf = (reason: string): Row | undefined => ROWS.get(reason);
