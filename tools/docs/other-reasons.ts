/** The words of docs/reference/reasons.md that the operator never writes, so that src/api/reason-texts.ts lacks them. */
import type { Rows } from "../../src/api/trouble-texts.ts";

/** What src/domain/status/problems/ derives from a status. */
export const PROBLEMS: Rows = {
  Failed: [
    "The last run failed.",
    "Read `lockedcron logs NAME`, fix the cause, and [retry the run](../on-call.md#lockedcronjobfailed).",
  ],
  Missed: [
    "A run got no Job.",
    "`lockedcron status NAME` gives the reason, and the command that starts the run.",
  ],
  Lost: [
    "The Job of a run was deleted without `lockedcron stop`, for example by a deploy that replaced its CronJob.",
    "Check what the run has done, and [retry it](../on-call.md#lockedcronjobmissed).",
  ],
  OpenTimes: [
    "Some scheduled runs are not done, whatever the result of later runs is.",
    "[Retry, confirm or skip them](../periods.md).",
  ],
  LastTimeNotDone: [
    "The newest scheduled run is not done, although a manual run with an older date or without its period, or the retry of an older run, has succeeded since.",
    "Retry the scheduled run, or confirm it if its work is done.",
  ],
  Repeated: [
    "Work was done twice, although nobody had asked for that.",
    "Correct your data, and [confirm the range](../periods.md#periods-that-are-repeated-or-in-doubt).",
  ],
  UnknownSpan: [
    "A range is in doubt: no record shows that its work was done once, so the proof fails for it.",
    "Check your data, do what it lacks, and [confirm the range](../periods.md#periods-that-are-repeated-or-in-doubt).",
  ],
  Slow: [
    "A run [takes much longer than usual](../on-call.md#lockedcronjobslow).",
    "Read its log, and [stop it](../on-call.md#a-run-hangs) if it makes no progress.",
  ],
  Stopped: [
    "A run was stopped when it was slow or its pod had not started for 15 minutes, and no run has succeeded or failed since.",
    "Fix the cause, and run `lockedcron retry NAME`.",
  ],
  Deleted: [
    "The job was [deleted with a deadline or with open runs](../daily-use.md#delete-a-job).",
    "Deploy it again, or [delete its History](../on-call.md#lockedcronjobdeleted).",
  ],
  LongSuspension: [
    "The job has been suspended for a week.",
    "[Resume or delete it](../on-call.md#lockedcronjobsuspended).",
  ],
  "NoOperator NotSeen Overdue Unanswered": [
    "No operator seems to handle this job, so its status may be out of date.",
    "See [No operator runs](../on-call.md#no-operator-runs).",
  ],
  MoveNotFinished: [
    "`lockedcron migrate` began to move this job, and has not finished.",
    "Run the command that `lockedcron status NAME` prints.",
  ],
};

/** Reasons of a Job's condition `Failed`. */
export const JOB_FAILURES: Rows = {
  BackoffLimitExceeded: [
    "More pods failed than `backoffLimit` allows. [That limit may be 0](../run-policies.md#when-a-pod-fails), and the reason then only says that one pod failed, was evicted or was lost.",
    "Read `lockedcron logs NAME`, and the exit code in `lockedcron status NAME`.",
  ],
  DeadlineExceeded: [
    "The Job ran for longer than its `activeDeadlineSeconds`.",
    "Find out why it was slow, or raise `activeDeadlineSeconds` in the Job template.",
  ],
  PodFailurePolicy: [
    "A pod failed, and a `FailJob` rule of the Job's `podFailurePolicy` matched.",
    "Fix the cause, and retry the run. `spec.retry` does not repeat it.",
  ],
};
