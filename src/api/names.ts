/** Every name that the operator writes into a cluster, in one place. */

export const GROUP = "lockedcron.io";
export const VERSION = "v1alpha1";
export const API_VERSION = `${GROUP}/${VERSION}`;
export const KIND = "LockedCronJob";
export const PLURAL = "lockedcronjobs";
/** What only the operator writes: for each LockedCronJob a Ledger and a History of the same name, and a Mutex for each mutex. */
export const LEDGER_KIND = "Ledger";
export const MUTEX_KIND = "Mutex";
export const HISTORY_KIND = "History";
/** For each CronJob that is taken over. */
export const TAKEOVER_KIND = "Takeover";

/** The default namespace of the operator. */
export const OPERATOR_NAMESPACE = "lockedcron-system";

/** The web UI in the cluster acts as this user, with the groups of a login behind this prefix, and its name in this extra. */
export const UI_USER = "lockedcron:ui";
export const UI_GROUP_PREFIX = "lockedcron:";
export const PERSON_EXTRA = `${GROUP}/person`;

/** On Jobs and their pods: the name of the LockedCronJob. The operator selects them by it. */
export const NAME_LABEL = `${GROUP}/name`;
/** On the pods of a run: the number of its try. The operator watches the pods that have it. */
export const TRY_LABEL = `${GROUP}/try`;
/** On a LockedCronJob, set by people: labels of its alerts. */
export const SEVERITY_LABEL = `${GROUP}/severity`;
export const RECEIVER_LABEL = `${GROUP}/receiver`;
/** On a History, set by the operator: what the deletion of its job leaves undone, as JSON, and a label by which such Histories are listed. */
export const REMAINS_ANNOTATION = `${GROUP}/remains`;
export const REMAINS_LABEL = `${GROUP}/remains`;
/** On the Leases of replicas. */
export const COMPONENT_LABEL = `${GROUP}/component`;
export const REPLICA_COMPONENT = "replica";
/** A Lease beside them, set by people: while it exists, no replica starts a run. */
export const PAUSE_LEASE = "lockedcron-pause";
export const PAUSE_COMPONENT = "pause";
/** Another one: the cluster was restored from a backup. What was due before the creation of this Lease may have run. */
export const RESTORE_LEASE = "lockedcron-restore";
/** And one that a replica writes: the cluster's records have a gap, which has ended by its `renewTime`. */
export const GAP_LEASE = "lockedcron-gap";
export const RESTORE_COMPONENT = "restore";
/** Velero puts it on each object that it restores. */
export const VELERO_LABEL = "velero.io/restore-name";
/** With "true", Velero leaves the object out of its backups. */
export const NO_BACKUP_LABEL = "velero.io/exclude-from-backup";
/** On the Leases that upgrade/ copies: the ledger, and how far the copy is. */
export const LEDGER_ANNOTATION = `${GROUP}/ledger`;
export const MIGRATION_LABEL = `${GROUP}/migration`;
/** What the operator has replaced: the contents of such a Lease, or of a Ledger that it could not read. */
export const ORIGINAL_ANNOTATION = `${GROUP}/original`;
/** On ConfigMaps in the namespace of the operator, with the value `true`: it is a calendar of spec.excludes. */
export const CALENDAR_LABEL = `${GROUP}/calendar`;

/** CronJob's annotation, for tools that read it. RFC 3339, in the job's time zone. */
export const SCHEDULED_TIMESTAMP_ANNOTATION = "batch.kubernetes.io/cronjob-scheduled-timestamp";
export const RUN_ID_ANNOTATION = `${GROUP}/run-id`;
export const TOKEN_ANNOTATION = `${GROUP}/token`;
export const ATTEMPT_ANNOTATION = `${GROUP}/attempt`;
export const TICK_ANNOTATION = `${GROUP}/tick`;
/** On Jobs and their pods: the names of the schedules that the run belongs to, separated by commas. */
export const SCHEDULE_NAMES_ANNOTATION = `${GROUP}/schedule-names`;
export const LOCK_KEY_ANNOTATION = `${GROUP}/lock-key`;
export const LOCK_VALUE_ANNOTATION = `${GROUP}/lock-value`;
/** On Jobs: spec.lock as the run has it, to rebuild a lost ledger. */
export const LOCK_TERMS_ANNOTATION = `${GROUP}/lock`;
/** On a LockedCronJob, set by people: start one run now, once for each id. */
export const TRIGGER_ANNOTATION = `${GROUP}/trigger`;
/** The same with any ending, for requests that wait side by side. The operator removes each one when it has taken it. */
export const QUEUED_TRIGGER_PREFIX = `${TRIGGER_ANNOTATION}.`;
/** On a LockedCronJob, set by people: run a past range again, once for each id. JSON. */
export const BACKFILL_ANNOTATION = `${GROUP}/backfill`;
/** On a LockedCronJob, set by the commands and the page: one backfill, retry, cancellation, confirmation or skip, or who stops a run. The operator removes it when the ledger has it. */
export const QUEUED_REQUEST_PREFIX = `${GROUP}/request.`;
/** The same for `suspend` and `resume`. It sorts first, so the operator reads it also behind a full queue. */
export const PAUSE_REQUEST_PREFIX = `${QUEUED_REQUEST_PREFIX}0-pause-`;
/** On a LockedCronJob, set by people: the id of the request in `trigger` or `backfill`, and the name of its user. JSON. */
export const TRIGGER_BY_ANNOTATION = `${GROUP}/trigger-by`;
export const BACKFILL_BY_ANNOTATION = `${GROUP}/backfill-by`;
/** On a LockedCronJob, set by the operator: digests of the trigger and the backfill that it has taken. A copy does not run them. */
export const TAKEN_ANNOTATION = `${GROUP}/taken`;
/** On a LockedCronJob, set by people: they have dealt with each restore up to this time. RFC 3339. */
export const REVIEWED_ANNOTATION = `${GROUP}/restore-reviewed`;
/** On a LockedCronJob, set by people: end the runs with these Jobs, also before their Job exists. Names, separated by commas. */
export const STOP_ANNOTATION = `${GROUP}/stop`;
/** On a LockedCronJob, set by people: these Jobs failed as MayHaveFinished, and have done their work. Names, separated by commas. */
export const CONFIRMED_ANNOTATION = `${GROUP}/confirmed`;
/** On a Job that only holds the name of a run that was given up: why it was given up. Such a Job never has a pod. */
export const PLACEHOLDER_ANNOTATION = `${GROUP}/placeholder`;
/** On a LockedCronJob, set by people: the name of the deleted job that it continues. */
export const FORMERLY_ANNOTATION = `${GROUP}/formerly`;
/** On a LockedCronJob, set by people: go on after failures (spec.pauseAfterFailures), once for each value. */
export const RESUME_ANNOTATION = `${GROUP}/resume`;
/** On a LockedCronJob and on the pause Lease, set by people: why its spec or that Lease stops the runs. */
export const SUSPEND_NOTE_ANNOTATION = `${GROUP}/suspend-note`;
/** On the pause Lease: when it ends by itself. RFC 3339. */
export const SUSPEND_UNTIL_ANNOTATION = `${GROUP}/suspend-until`;
/** On the Lease of a replica: the namespaces whose LockedCronJobs it runs, separated by commas. Empty: all. */
export const WATCH_NAMESPACES_ANNOTATION = `${GROUP}/watch-namespaces`;
/** On the Lease of a replica: the version of the ledgers that it writes, and its process. */
export const LEDGER_FORMAT_ANNOTATION = `${GROUP}/ledger-format`;
/** On the Lease of a replica: the name of its pod. */
export const POD_ANNOTATION = `${GROUP}/pod`;
/** On the Lease of a replica, for people: what it sees of the Redis nodes, and how wrong its clock is. JSON. */
export const HEALTH_ANNOTATION = `${GROUP}/health`;
/**
 * On a LockedCronJob, set by `lockedcron migrate`: the CronJob has run every scheduled time up to this one. The operator reads it
 * when the LockedCronJob is resumed. Without a time: the move is under way.
 */
export const DONE_UNTIL_ANNOTATION = `${GROUP}/done-until`;
/** On a copy, set by `lockedcron migrate --back`: it starts no scheduled run while the CronJob of its name is active. */
export const MOVED_BACK_ANNOTATION = `${GROUP}/moved-back`;
/** On a CronJob that spec.cronJobRef names, set by the operator: see domain/takeover/hold.ts. JSON. */
export const HOLD_ANNOTATION = `${GROUP}/hold`;
/** On a Job that a CronJob owns: the uid of the LockedCronJob whose run it is. */
export const OWNER_UID_ANNOTATION = `${GROUP}/owner-uid`;
/** On such a Job: the admission policy refuses it after this time, because the CronJob controller may have started the run. */
export const CREATE_BEFORE_ANNOTATION = `${GROUP}/create-before`;
/** On a Job in a dry run: the admission policy refuses it whenever its CronJob has a Takeover. */
export const PROBE_ANNOTATION = `${GROUP}/probe`;
/** On a namespace or a CronJob, set by people: `true` asks for a reference, and `false` on a CronJob declines it. */
export const TAKEOVER_LABEL = `${GROUP}/takeover`;
/** On Jobs and pods of manual runs: `trigger`, `backfill` or `retry`, and its id. */
export const MANUAL_ANNOTATION = `${GROUP}/manual`;
/** On the Job of a scheduled run: the id of a backfill that had asked for the same time before. */
export const PENDING_BACKFILL_ANNOTATION = `${GROUP}/pending-backfill`;
/** On a Job, before the uid of a pod: how that pod has ended. */
export const POD_END_PREFIX = `${GROUP}/pod.`;
/** On a Job whose template does not write `podReplacementPolicy: Failed`: a pod that exits with 0 after it was told to stop is no success. */
export const CHECK_PODS_ANNOTATION = `${GROUP}/check-pods`;
/** On a Job: a hash of the jobTemplate that it was made from. */
export const TEMPLATE_HASH_ANNOTATION = `${GROUP}/template-hash`;
/** `kubectl create job --from=cronjob/…` writes it, and tools recognise manual Jobs by it. */
export const INSTANTIATE_ANNOTATION = "cronjob.kubernetes.io/instantiate";
export const PROCESS_ANNOTATION = `${GROUP}/process`;

/**
 * Keeps a Job, a Ledger or a Mutex from being deleted while a POST of one of its attempts may still arrive. See ARCHITECTURE.md.
 */
export const LAUNCH_FINALIZER = `${GROUP}/launch`;

export const TOKEN_ENV = "LOCKEDCRON_TOKEN";
export const RUN_ID_ENV = "LOCKEDCRON_RUN_ID";
export const SCHEDULED_TIME_ENV = "LOCKEDCRON_SCHEDULED_TIME";
export const SCHEDULED_DATE_ENV = "LOCKEDCRON_SCHEDULED_DATE";
export const PREVIOUS_TIME_ENV = "LOCKEDCRON_PREVIOUS_TIME";
export const MOVED_TIME_ENV = "LOCKEDCRON_MOVED_TIME";
export const PREVIOUS_MOVED_TIME_ENV = "LOCKEDCRON_PREVIOUS_MOVED_TIME";
export const LAST_SUCCESS_TIME_ENV = "LOCKEDCRON_LAST_SUCCESS_TIME";
export const TRY_ENV = "LOCKEDCRON_TRY";
export const LOCK_KEY_ENV = "LOCKEDCRON_LOCK_KEY";
export const SCHEDULE_NAMES_ENV = "LOCKEDCRON_SCHEDULE_NAMES";

/** Field selector of pods that are not terminal: what may still run. */
export const LIVE_PODS = "status.phase!=Succeeded,status.phase!=Failed";

/** 63 (the name of a Job is a label of its pods) less the 11 characters of `-<minutes since epoch>`. */
export const MAX_NAME_LENGTH = 52;

/** Whether a LockedCronJob can have this name. */
export const isJobName = (text: string): boolean =>
  text.length <= MAX_NAME_LENGTH && /^[a-z\d]([-a-z\d.]*[a-z\d])?$/.test(text);

/** Of spec.retry.limit. A run has at most so many further names of Jobs. */
export const MAX_RETRY_LIMIT = 100;

/**
 * The name of a run's Job: `<name>-<minutes since epoch>`, as CronJob has it. Schedules finer than a minute use seconds,
 * because two of their runs share a minute.
 */
export function jobName(name: string, tickMs: number, finerThanMinute: boolean): string {
  return `${name}-${Math.floor(tickMs / (finerThanMinute ? 1000 : 60_000))}`;
}

/** Pattern of the name of a namespace, or of a mutex. */
export const DNS_LABEL = "[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?";

/** A run of this LockedCronJob, also apart from the runs of one that had the same name before. */
export function runIdOf(job: string, uid: string): string {
  return `${job}.${uid.slice(0, 8)}`;
}

/** `namespace/name`. */
export type Key = string;

export function keyOf(namespace: string, name: string): Key {
  return `${namespace}/${name}`;
}

export function splitKey(key: Key): { namespace: string; name: string } {
  const slash = key.indexOf("/");
  return { namespace: key.slice(0, slash), name: key.slice(slash + 1) };
}

/** Where to list or watch. undefined stands for all namespaces. */
export type Scopes = readonly (string | undefined)[];

/** All namespaces if `watched` is empty. Otherwise `watched` and `more`, each once. */
export const scopesOf = (watched: readonly string[], more: readonly string[] = []): Scopes =>
  watched.length === 0 ? [undefined] : [...new Set([...watched, ...more])];
