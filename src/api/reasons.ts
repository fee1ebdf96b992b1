/**
 * Every reason of an event, a condition or a decision. The documentation explains each of them, and a test checks that.
 */

/** Reasons of events. CronJob has the first block as well, so its alerts still work. */
export const EventReason = {
  SuccessfulCreate: "SuccessfulCreate",
  FailedCreate: "FailedCreate",
  SawCompletedJob: "SawCompletedJob",
  SuccessfulDelete: "SuccessfulDelete",
  FailedDelete: "FailedDelete",
  JobAlreadyActive: "JobAlreadyActive",
  MissSchedule: "MissSchedule",
  MissingJob: "MissingJob",
  UnexpectedJob: "UnexpectedJob",
  UnparseableSchedule: "UnparseableSchedule",
  UnknownTimeZone: "UnknownTimeZone",

  CalendarUnavailable: "CalendarUnavailable",
  NoBusinessDay: "NoBusinessDay",
  CalendarOutdated: "CalendarOutdated",
  CalendarRunsOut: "CalendarRunsOut",
  CalendarDoubtful: "CalendarDoubtful",
  ScheduleDoubtful: "ScheduleDoubtful",
  TemplateDoubtful: "TemplateDoubtful",
  ForeignJob: "ForeignJob",
  TemplateRejected: "TemplateRejected",
  InvalidAnnotation: "InvalidAnnotation",
  PausedAfterFailures: "PausedAfterFailures",
  RunFailed: "RunFailed",
  NoRecentSuccess: "NoRecentSuccess",
  SuccessDeadlineMissed: "SuccessDeadlineMissed",
  TakenOver: "TakenOver",
  LockAcquired: "LockAcquired",
  LockLost: "LockLost",
  LockStuck: "LockStuck",
  LabelRestored: "LabelRestored",
  LockTakenOver: "LockTakenOver",
  MutexBusy: "MutexBusy",
  MutexNotAllowed: "MutexNotAllowed",
  LedgerUnreadable: "LedgerUnreadable",
  MigrationFailed: "MigrationFailed",
  LedgerBlocked: "LedgerBlocked",
  DeletedUnfinished: "DeletedUnfinished",
  RenameIgnored: "RenameIgnored",
  HeartbeatFailed: "HeartbeatFailed",
  FinalizerStuck: "FinalizerStuck",
  PodsPending: "PodsPending",
  NeverStarted: "NeverStarted",
  NoFleet: "NoFleet",
  ClusterSilent: "ClusterSilent",
  Restored: "Restored",
  MarkIgnored: "MarkIgnored",
  RequestDone: "RequestDone",
  RequestRefused: "RequestRefused",
  TimesResolved: "TimesResolved",
  DateRepeated: "DateRepeated",
  DateDropped: "DateDropped",
  RunWaiting: "RunWaiting",
  CronJobHeld: "CronJobHeld",
  CronJobNotHeld: "CronJobNotHeld",
  CronJobNotFound: "CronJobNotFound",
  CronJobInUse: "CronJobInUse",
  CronJobActive: "CronJobActive",
  SlotsDiffer: "SlotsDiffer",
  FieldsConflict: "FieldsConflict",
} as const;
export type EventReason = (typeof EventReason)[keyof typeof EventReason];

/** Condition types of status.conditions. */
export const ConditionType = {
  /** kstatus: the manifest has no mistake. Its reason and its message tell of any trouble. */
  Ready: "Ready",
  /** Only while runs do not start as they should, whatever the cause, or one waits for a lost node. */
  Degraded: "Degraded",
  ScheduleValid: "ScheduleValid",
  TemplateAccepted: "TemplateAccepted",
  ClockChangeSafe: "ClockChangeSafe",
  ScheduleEditSafe: "ScheduleEditSafe",
  CalendarsHealthy: "CalendarsHealthy",
  LockBackendAvailable: "LockBackendAvailable",
  Suspended: "Suspended",
  /** Ready does not depend on it, because a deploy must not wait for a run. */
  SuccessOverdue: "SuccessOverdue",
  /** Only while run after run needs more time than the schedule leaves it. Ready does not depend on it. */
  FallingBehind: "FallingBehind",
  /** kstatus: it needs an edit. */
  Stalled: "Stalled",
  /** kstatus: it waits for another object, or for a setting. */
  Reconciling: "Reconciling",
  MutexesAvailable: "MutexesAvailable",
  /** Only with spec.lock.semaphores. */
  SemaphoresInSync: "SemaphoresInSync",
  /** Only while fields defeat each other. Ready does not depend on it, because such a job still runs. */
  FieldsConflict: "FieldsConflict",
  /** Only while a person has something to review after a restore. */
  Restored: "Restored",
  /** Only with spec.fleet. */
  FleetInSync: "FleetInSync",
  /** Only with spec.cronJobRef. */
  CronJobTaken: "CronJobTaken",
} as const;
export type ConditionType = (typeof ConditionType)[keyof typeof ConditionType];

/** Reasons of conditions and decisions. */
export const Reason = {
  // Why a run started, or how it continues.
  Due: "Due",
  Triggered: "Triggered",
  Backfill: "Backfill",
  BackfillCancelled: "BackfillCancelled",
  CaughtUp: "CaughtUp",
  TakeOver: "TakeOver",
  RetryAfterRefusal: "RetryAfterRefusal",
  JobObserved: "JobObserved",
  JobCopied: "JobCopied",
  JobFinished: "JobFinished",
  JobGone: "JobGone",
  UnknownWork: "UnknownWork",
  Replaced: "Replaced",
  AtMostExceeded: "AtMostExceeded",
  MayHaveFinished: "MayHaveFinished",
  AtLeastKept: "AtLeastKept",
  StopRequested: "StopRequested",
  PodsPending: "PodsPending",
  NodeLost: "NodeLost",
  NeverStarted: "NeverStarted",

  // Why no run started.
  ClockSkew: "ClockSkew",
  NotDue: "NotDue",
  NeverFires: "NeverFires",
  Suspended: "Suspended",
  PausedAfterFailures: "PausedAfterFailures",
  ClusterPaused: "ClusterPaused",
  AwaitsFormerJob: "AwaitsFormerJob",
  ContinuedElsewhere: "ContinuedElsewhere",
  RenameRefused: "RenameRefused",
  Deleted: "Deleted",
  StandBy: "StandBy",
  LaunchInProgress: "LaunchInProgress",
  JobAlreadyActive: "JobAlreadyActive",
  TooManyRuns: "TooManyRuns",
  ScheduleGoesFirst: "ScheduleGoesFirst",
  LockHeld: "LockHeld",
  NoQuorum: "NoQuorum",
  CreateRefused: "CreateRefused",
  ForeignJob: "ForeignJob",
  InvalidAnnotation: "InvalidAnnotation",
  RunOverdue: "RunOverdue",
  ReconcileFailed: "ReconcileFailed",

  // Mutexes: why a run waits, or was missed.
  MutexBusy: "MutexBusy",
  MutexNotAllowed: "MutexNotAllowed",
  MutexHolderUnknown: "MutexHolderUnknown",

  // Jobs that work together.
  UpstreamPending: "UpstreamPending",
  UpstreamFailed: "UpstreamFailed",
  UpstreamSkipped: "UpstreamSkipped",
  UpstreamNotFound: "UpstreamNotFound",
  UpstreamCycle: "UpstreamCycle",
  UpstreamUnusable: "UpstreamUnusable",
  Retry: "Retry",
  RetryDelay: "RetryDelay",
  RetryCancelled: "RetryCancelled",
  SlotsAgree: "SlotsAgree",
  SlotsDiffer: "SlotsDiffer",
  OnRequest: "OnRequest",
  RunsOnce: "RunsOnce",
  UpstreamRetired: "UpstreamRetired",

  // Fleets.
  OtherCluster: "OtherCluster",
  VotesLost: "VotesLost",
  ClusterSilent: "ClusterSilent",
  ClusterStuck: "ClusterStuck",
  NoFleet: "NoFleet",
  InSync: "InSync",
  ScheduleDiffers: "ScheduleDiffers",
  RunsOutsideFleet: "RunsOutsideFleet",
  UnknownCluster: "UnknownCluster",
  DuplicateCluster: "DuplicateCluster",

  // What people decide about single times, and edits that need such a decision.
  Confirmed: "Confirmed",
  GivenUp: "GivenUp",
  SkipRequested: "SkipRequested",
  DateRepeated: "DateRepeated",
  DateDropped: "DateDropped",
  SkipVoid: "SkipVoid",

  // Restores, and LockedCronJobs that are created again.
  Restored: "Restored",
  MayHaveRun: "MayHaveRun",
  BackupIncomplete: "BackupIncomplete",
  CheckpointRefused: "CheckpointRefused",
  RequestDone: "RequestDone",
  RequestRefused: "RequestRefused",
  JobInherited: "JobInherited",

  // CronJobs that are taken over.
  CronJobHeld: "CronJobHeld",
  CronJobNotHeld: "CronJobNotHeld",
  CronJobNotFound: "CronJobNotFound",
  CronJobInUse: "CronJobInUse",
  CronJobGivenBack: "CronJobGivenBack",
  StartedByCronJob: "StartedByCronJob",
  CronJobActive: "CronJobActive",

  // Why a run was missed.
  TooLate: "TooLate",
  PausedTooLong: "PausedTooLong",
  AlreadyPast: "AlreadyPast",
  Superseded: "Superseded",
  NotCaughtUp: "NotCaughtUp",
  CatchUpLimit: "CatchUpLimit",
  QueueFull: "QueueFull",

  // Ledger upkeep.
  LedgerMissing: "LedgerMissing",
  LedgerOfNamesake: "LedgerOfNamesake",
  LedgerUnreadable: "LedgerUnreadable",
  LedgerBlocked: "LedgerBlocked",
  ScheduleChanged: "ScheduleChanged",
  LedgerVersion: "LedgerVersion",
  Resumed: "Resumed",
  AttemptSettled: "AttemptSettled",
  FinalizerPending: "FinalizerPending",

  // Conditions.
  Scheduled: "Scheduled",
  JobSuspended: "JobSuspended",
  ScheduleParsed: "ScheduleParsed",
  TemplateTaken: "TemplateTaken",
  TemplateRejected: "TemplateRejected",
  NotSuspended: "NotSuspended",
  RunsUnaffected: "RunsUnaffected",
  RunsAffected: "RunsAffected",
  UnparseableSchedule: "UnparseableSchedule",
  UnknownTimeZone: "UnknownTimeZone",
  CalendarUnavailable: "CalendarUnavailable",
  NoBusinessDay: "NoBusinessDay",
  CalendarRunsOut: "CalendarRunsOut",
  CalendarDoubtful: "CalendarDoubtful",
  ScheduleDoubtful: "ScheduleDoubtful",
  TemplateDoubtful: "TemplateDoubtful",
  FieldsConflict: "FieldsConflict",
  DaysAhead: "DaysAhead",
  NotOverdue: "NotOverdue",
  NoRecentSuccess: "NoRecentSuccess",
  SuccessDeadlineMissed: "SuccessDeadlineMissed",
  FallingBehind: "FallingBehind",
  QuorumReachable: "QuorumReachable",
  QuorumLost: "QuorumLost",
  MutexesFree: "MutexesFree",
} as const;
export type Reason = (typeof Reason)[keyof typeof Reason];
