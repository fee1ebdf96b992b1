/** The reasons that need the help of a person. reason-texts.ts has all others, and says how the texts are written. */
export type Row = readonly [meaning: string, todo?: string];
export type Rows = Readonly<Record<string, Row>>;

export const TROUBLE: Rows = {
  AtMostExceeded: [
    "It ran longer than `lock.atMostSeconds`, and was stopped.",
    "Find out why it took so long, or raise the limit. Then run `lockedcron retry NAME`.",
  ],
  BackupIncomplete: [
    "The job was restored from a backup that did not give back all its records.",
    "Follow the message. Then run `lockedcron restored NAME --dismiss`.",
  ],
  CalendarDoubtful: [
    "A calendar in `excludes` has events that are not clearly days off. No run starts during them.",
    "[Choose the events](../calendars.md#choose-events) that count, or correct the file. `lockedcron lint` names them.",
  ],
  CalendarOutdated: [
    "A calendar in `excludes` was edited, and the operator could not read it to its end. The dates from before the edit still count.",
    "The operator tries again. If a run must not start on a new date, suspend the LockedCronJob.",
  ],
  CalendarRunsOut: [
    "A calendar in `excludes` has less than 30 days left. Runs after its end start on holidays too.",
    "Ask your administrator to [add the next days](../calendars.md#when-a-calendar-runs-out).",
  ],
  CalendarUnavailable: [
    "A calendar in `excludes` cannot be used. No run starts.",
    "Ask your administrator for the [calendar](../calendars.md#not-on-holidays). The message says what is wrong.",
  ],
  CheckpointRefused: [
    "Redis answers, but refuses the job's [checkpoint](../backup-and-restore.md#checkpoints), as when it is full. Runs still start, but a restore of etcd could repeat them.",
    "Ask your administrator to correct what the message names. The operator tries again each minute.",
  ],
  ClockSkew: [
    "The clock of this replica is wrong by 30 seconds or more. It starts no runs.",
    "Repair NTP on its node. The other replicas do its work.",
  ],
  CreateRefused: [
    "The API server refuses the Job, for example because of a quota.",
    "Correct what the message names.",
  ],
  CronJobActive: [
    "A CronJob with the same name is active. A job that has never run leaves the runs to it. Beside any other job, a run can start twice, unless the admission policy refuses the CronJob's Jobs.",
    "Run `lockedcron migrate NAME`, or suspend or delete the CronJob. If a tool deploys the CronJob, [take it over with `cronJobRef`](../migrate.md#take-over-a-cronjob).",
  ],
  CronJobChanged: [
    "The schedule or the template of a CronJob has changed since it was copied, and the copy still runs the old one.",
    "Make the same change in the copy, and [change the kind in your manifests](../migrate.md#change-your-manifests). Or [go back](../migrate.md#back-to-cronjob), deploy again, and take the CronJob over.",
  ],
  CronJobGivenBack: [
    "The job was migrated back, so its CronJob starts the runs, and the LockedCronJob does not.",
    "Delete the LockedCronJob, and remove it from your manifests.",
  ],
  CronJobInUse: [
    "Another LockedCronJob has taken over the CronJob of `cronJobRef`. This one starts no runs.",
    "Delete one of the two.",
  ],
  CronJobNotFound: [
    "The CronJob of `cronJobRef` does not exist. No run starts, and none is caught up later.",
    "Create the CronJob again, or delete the LockedCronJob.",
  ],
  CronJobNotHeld: [
    "The operator has not yet [kept the CronJob controller](../migrate.md#what-your-tools-show) from starting the next run. The run waits. In a job that starts every late run, as with `Queue`, it is missed if that controller starts a later one first.",
    "This takes seconds. If it stays, correct what the message names. Often a permission or a CRD is missing. Retry a missed run.",
  ],
  FailedCreate: [
    "The API server refuses the Job. This is the event for `CreateRefused`.",
    "Read the message. The operator tries again.",
  ],
  FailedDelete: ["An old Job could not be deleted.", "Read the message. The operator tries again."],
  FallingBehind: [
    "Run after run needs more time than the schedule leaves it, so later runs start late or are missed.",
    "Make the runs faster, or run less often. [On call](../on-call.md#lockedcronjobfallingbehind) has more choices.",
  ],
  FieldsConflict: [
    "The spec is valid, but one field defeats another, such as `after` with `@manual`.",
    "Make one of the changes in the message. `lockedcron lint` finds the same conflicts in manifests.",
  ],
  FinalizerStuck: [
    "The API server refuses to remove the finalizer of the operator from a Job. Runs continue, but this Job cannot be deleted.",
    "Correct what the message names. Often it is a webhook that changes Jobs on each update.",
  ],
  ForeignJob: [
    "Another Job already has the name that this run needs.",
    "If a CronJob created it, suspend the CronJob and keep the Job: it does the work of this run. Otherwise, delete the Job.",
  ],
  ClusterSilent: [
    "Another cluster of the fleet has the newest run, and sends no heartbeat. The next run waits for it, so that nothing runs twice.",
    "Repair the connection of that cluster. If it is lost for good, run `lockedcron fleet drain CLUSTER --lost`.",
  ],
  ClusterStuck: [
    "Another cluster of the fleet owns the job, and cannot continue. The next run waits for it, so that nothing runs twice.",
    "Look at the job in the cluster that the message names.",
  ],
  DuplicateCluster: [
    "Two live clusters of the fleet have the same name. `prefer` and `fleet drain` mean both. If they also have the same `clusterId`, they start no runs.",
    "Change `fleet.cluster` in the chart of one of them.",
  ],
  HeartbeatFailed: [
    "`spec.heartbeat` is true, but the monitoring service did not get the report of a run.",
    "Read the message. The runs themselves are not affected.",
  ],
  InvalidAnnotation: [
    "An annotation that requests a run, such as a trigger or a backfill, is invalid.",
    "The message says what to write.",
  ],
  "JobGone MissingJob": [
    "Its Job was deleted before the operator saw its end.",
    "Check whether its work is done. If it is not, run `lockedcron retry NAME`.",
  ],
  ContinuedElsewhere: [
    "A job of another name [has continued](../daily-use.md#rename-a-job) the one of this name, so this one starts no run.",
    "Delete one of the two. To use this name for other work, remove the annotation `lockedcron.io/formerly` from the other job.",
  ],
  DeletedUnfinished: [
    "The job was deleted with runs that are not done. The message lists them.",
    "Do that work by hand, or create the job again and run `lockedcron retry NAME --all`.",
  ],
  RenameIgnored: [
    "The annotation `lockedcron.io/formerly` came after the job had begun, and has no effect.",
    "Delete the old job, and backfill what it has not done.",
  ],
  RenameRefused: [
    "The operator cannot continue the job that the annotation `lockedcron.io/formerly` names. No run starts.",
    "Follow the message. The annotation needs a valid name that no other job has there, and the job must not be in a fleet.",
  ],
  LedgerBlocked: [
    "The Ledger is being deleted, but another finalizer keeps it. No run starts.",
    "Remove the finalizer that the message names.",
  ],
  LedgerUnreadable: [
    "The operator cannot read the ledger. While a condition says so, no run starts.",
    "If the ledger is from a newer version, upgrade this replica. If it is corrupt, follow the message.",
  ],
  MigrationFailed: [
    "During an upgrade, the operator cannot convert the stored record of a job or a mutex. Runs that need it wait.",
    "Remove the cause that the message names. See [Upgrade](../upgrade.md#ledgers-in-leases).",
  ],
  NoRecentSuccess: [
    "Runs keep coming due, and none succeeds.",
    "See [On call](../on-call.md#lockedcronjobsuccessoverdue).",
  ],
  SuccessDeadlineMissed: [
    "A scheduled run has not succeeded within `successDeadlineSeconds`.",
    "See [On call](../on-call.md#lockedcronjobdeadlinemissed).",
  ],
  RunFailed: [
    "A run has failed. The message names its Job and the cause.",
    "See [On call](../on-call.md#lockedcronjobfailed).",
  ],
  LockLost: [
    "Another program holds the lock of an active run in Redis. The cluster still prevents a second run.",
    "See [On call](../on-call.md#lockedcronlockslost).",
  ],
  LockStuck: ["A key in Redis keeps blocking the lock.", "Follow the message. It names the key."],
  MarkIgnored: [
    "The checkpoint of this job in Redis has a time in the future. The operator ignores it, and runs continue.",
    "Check the clocks of the nodes, and who else writes to this Redis.",
  ],
  MayHaveFinished: [
    "Its work may be done, but the end of its pod does not prove that. The run is in doubt, so it is not repeated automatically.",
    "Check its results, and [confirm or retry it](../on-call.md#lockedcronjobmayhavefinished).",
  ],
  MayHaveRun: [
    "After a restore or a re-creation, no record shows whether this run has started. It is in doubt, and does not start by itself.",
    "Run `lockedcron restored`. See [Runs in doubt](../backup-and-restore.md#runs-in-doubt-after-a-restore).",
  ],
  MutexNotAllowed: [
    "The mutex belongs to another namespace, which does not share it. No run starts.",
    "Ask your administrator for `lock.sharedMutexNamespaces`, or use a mutex of your namespace.",
  ],
  MutexHolderUnknown: [
    "The holder of the mutex is not a run, so the operator never frees it. Runs that need it wait.",
    "Make sure that nothing uses the mutex. Then remove `spec.holder` from the Mutex object.",
  ],
  NeverFires: [
    "No scheduled run comes in the next five years.",
    "Check the date. `0 0 31 2 *` is 31 February.",
  ],
  NeverStarted: [
    "Its pods did not start. Unless the message says that it starts again, the run has failed.",
    "Correct what the message names. Then run `lockedcron retry NAME`. A run waits for its pods for `pendingTimeoutSeconds`, or until the template has changed.",
  ],
  NoBusinessDay: [
    "The job has `businessDays`, and `excludes` leaves none in 366 days. No run starts.",
    "Correct the dates or the calendar. The message names the first of those days.",
  ],
  NoFleet: [
    "`spec.fleet` is set, but this cluster is in no fleet. No run starts.",
    "Ask your administrator to set `fleet.cluster` in the chart, or remove `spec.fleet`.",
  ],
  NodeLost: [
    "The node of a run's pod does not answer. The program may still be running there, so the run waits and keeps its locks.",
    "Bring the node back. Only if its machine is surely off, [force-delete the pod](../on-call.md#a-pod-on-a-lost-node-blocks-the-next-run).",
  ],
  PausedAfterFailures: [
    "As many runs in a row have failed as `pauseAfterFailures` says. No scheduled run starts.",
    "Fix the cause, then run `lockedcron retry NAME`. Its success ends the pause. `lockedcron resume NAME` ends the pause too, but the failed run is then still not done.",
  ],
  PodsPending: [
    "A run has its Job, but its pods do not start. It keeps its locks, so later runs may wait.",
    "Correct what the message names. A new template replaces the Job. If a container has started already, run `lockedcron stop NAME` and `lockedcron retry NAME`.",
  ],
  QuorumLost: [
    "Most Redis nodes do not answer.",
    "See [On call](../on-call.md#lockedcronredismajoritylost).",
  ],
  ReconcileFailed: [
    "For 30 seconds or more, the operator has failed at a step that later runs need.",
    "Correct what the message names. The operator tries again.",
  ],
  Restored: [
    "The records of the job were restored from a backup. What happened to a run since that backup is lost. It does not start again.",
    "Run `lockedcron restored`. For the result of a run, look at the data that the job writes.",
  ],
  RunOverdue: [
    "A due run has had no Job for 30 seconds or more, although no policy holds it back. In a fleet, no cluster has reported its start.",
    "The message has the last error. If it has none, read the log of the operator. In a fleet, run `lockedcron fleet status`.",
  ],
  DateRepeated: [
    "After an edit of the schedule, a date, a week or a month gets a second run, unless that is skipped.",
    "If it must run only once, use the `lockedcron skip` that `status` prints. A Normal event says that the operator has done that, and `lockedcron skip --undo` takes it back.",
  ],
  DateDropped: [
    "After an edit of the schedule, a date, a week or a month has no scheduled run left.",
    "A Normal event says that [the operator starts that run](../schedules.md#after-you-edit-a-schedule). Otherwise no run gets that date. If it needs one, use the `lockedcron backfill` that `status` prints. If it prints none, a backfill would do the period twice.",
  ],
  SkipVoid: [
    "A person has skipped a run that the edited schedule does not have, so the skip has no effect.",
    "If the run must still be skipped, skip it at its new scheduled time. Remove the old skip with `lockedcron skip --undo`.",
  ],
  RunsAffected: [
    "At a clock change in the next year, some scheduled times do not get exactly one run.",
    "Set `dstPolicy: RunOnce`. See [When clocks change](../schedules.md#when-clocks-change).",
  ],
  RunsOutsideFleet: [
    "Another cluster has this LockedCronJob without `spec.fleet`. During a rollout, it starts all runs. Otherwise, it runs in addition to the fleet. The message says which.",
    "Add `spec.fleet` in the cluster that the message names. Or suspend or delete the LockedCronJob there.",
  ],
  ScheduleDoubtful: [
    "The schedule is valid and runs, but probably not at the times that its author meant.",
    "Write one of the forms in the message. See [Schedules](../schedules.md#schedules-from-other-systems).",
  ],
  ScheduleDiffers: [
    "The clusters of the fleet have different schedules for this job. Only one counts. A cluster with another one starts no scheduled runs.",
    "Give all clusters the same manifest. During a rollout, this ends by itself.",
  ],
  SlotsDiffer: [
    "Jobs give one semaphore different numbers of slots. The smallest number counts.",
    "Write the same `slots` into each job that the message names.",
  ],
  TemplateDoubtful: [
    "The API server accepts the Job, but warns of it. A policy such as Pod Security may refuse its pods.",
    "Before the next run, correct what the message names in the Job template.",
  ],
  TemplateRejected: [
    "The API server would refuse the Job. The operator has tried it without creating it.",
    "Before the next run, correct the Job template, or the quota or permission that the message names.",
  ],
  TooManyRuns: [
    "As many Jobs are active as [one LockedCronJob can have](api.md#coordination). New runs wait.",
    "Stop some of them, or do not use `Allow`.",
  ],
  UnexpectedJob: [
    "A person or a tool has created a Job of this LockedCronJob. A copy of a run's Job counts as a further Job of that run, and any other Job blocks no run.",
    "For a copy, check whether the work was done twice, and [keep the tool away from these Jobs](special-cases.md#copies-of-a-job).",
  ],
  UnknownCluster: [
    "`fleet.prefer` has a name that no cluster of the fleet has. Runs continue in the other clusters.",
    "Correct the name. `lockedcron fleet status` lists the clusters.",
  ],
  UnknownTimeZone: [
    "The job has no time zone that the operator knows.",
    "The message suggests a name. Capital letters matter. A CronJob to take over may need a `timeZone`.",
  ],
  UnparseableSchedule: [
    "The schedule is not valid. No run starts.",
    "The message says what is wrong.",
  ],
  UpstreamCycle: [
    "Jobs name each other in `after`, so none of them starts a scheduled run.",
    "Remove one step of the cycle that the message shows.",
  ],
  UpstreamNotFound: [
    "`after` names a LockedCronJob that is not in this namespace. No scheduled run starts.",
    "Create that job, or correct the name.",
  ],
  UpstreamUnusable: [
    "The operator cannot follow the jobs in `after`. No scheduled run starts.",
    "None of them may have `fleet`, and this job may have at most 100 upstream jobs, direct or indirect. See the [limits](../run-policies.md#run-b-after-a).",
  ],
  VotesLost: [
    "Most voters of the fleet do not answer. No run of the fleet starts.",
    "Run `lockedcron fleet status`.",
  ],
};
