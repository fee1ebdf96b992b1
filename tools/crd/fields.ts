/** The fields of `status`, and the columns of `kubectl get`. The fields of `spec` are declared in src/api/spec. */
import { object, type Field, type Fields } from "./object.ts";
import type { OpenApiDocument, ValidationRule } from "./openapi.ts";
import { structuralSchema } from "./openapi.ts";
import { REPLACEMENTS } from "./job-template.ts";
import { OBJECT_REFERENCE } from "./source.ts";

/** A Job's name may have 63 characters, and eleven of them are the scheduled time: `name-1234567890`. */
export const NAME_RULE: ValidationRule = {
  rule: "self.metadata.name.size() <= 52",
  message: "must be no more than 52 characters",
  fieldPath: ".metadata.name",
};

const time = (description: string): Field => ({
  description,
  type: "string",
  format: "date-time",
});
const text = (description: string): Field => ({ description, type: "string" });
const count = (description: string, format: "int32" | "int64"): Field => ({
  description,
  type: "integer",
  format,
  minimum: 0,
});

export function statusFields(document: OpenApiDocument): Fields {
  return {
    observedGeneration: count(
      "The version of the spec that this status is about. While it is lower than metadata.generation, the operator has " +
        "not seen the latest change. It is 0 until an operator has seen the object.",
      "int64",
    ),
    conditions: {
      description:
        "What the operator has checked. Ready is false for a mistake in the manifest, and Degraded is true while runs do not start as they should.",
      type: "array",
      items: object("One check.", conditionFields),
      "x-kubernetes-list-type": "map",
      "x-kubernetes-list-map-keys": ["type"],
    },
    active: {
      description:
        "The Jobs that are active. After a short run, the next one may show 15 seconds late.",
      type: "array",
      items: structuralSchema(document, OBJECT_REFERENCE, REPLACEMENTS),
      "x-kubernetes-list-type": "atomic",
    },
    activeCount: count("How many Jobs are active.", "int32"),
    waiting: waitingField(),
    ...historyFields(),
    ...calendarFields(),
    token: count("The newest fencing token. It rises with each run.", "int64"),
    lastTrigger: text("The id of the last trigger that started a run."),
    requests: requestsField(),
    openTimes: openTimesField(),
    skips: skipsField(),
    pauses: pausesField(),
    backfill: object("Progress of the backfill or retry that has last started or skipped a run.", {
      id: text("Its id."),
      cursor: time(
        "The scheduled time of the latest run that it has started. If only a checkpoint or another cluster knows that the backfill has ended, the end of its range.",
      ),
    }),
    lock: {
      // A backup may have `validUntil` here, and kubectl would refuse to restore an object with an unknown field.
      "x-kubernetes-preserve-unknown-fields": true,
      ...object("The lock of the newest active run.", {
        key: text("Its key in Redis."),
        holder: text("The id of the run."),
        mutexes: {
          description:
            "The mutexes that the run holds or waits for, and its slots, as namespace/name.",
          type: "array",
          items: { type: "string" },
          "x-kubernetes-list-type": "atomic",
        },
        renewedBy: text("A live replica that renews it."),
      }),
    },
    restore: restoreField(),
    fleet: fleetStatusField(),
    cronJob: cronJobStatusField(),
    decisions: decisionsField(),
  };
}

function historyFields(): Fields {
  return {
    lastScheduleTime: time("The scheduled time of the latest run that has started."),
    lastSuccessfulTime: time("When a run last succeeded."),
    lastFailureTime: time("When a run last failed."),
    consecutiveFailures: count("How many runs have failed since the last success.", "int32"),
    lastResult: text("How the last run ended: Succeeded, Failed or Stopped."),
    usualRunSeconds: count("How long the longest of the last successful runs took.", "int64"),
    successDeadline: object("The next deadline of successDeadlineSeconds, or the missed one.", {
      scheduledTime: time("The scheduled time of the oldest run that still has to succeed."),
      time: time("By when it has to succeed."),
    }),
    lastCluster: {
      description: "In a fleet: the name of the cluster in which the newest scheduled run started.",
      type: "string",
    },
  };
}

function calendarFields(): Fields {
  return {
    nextScheduleTime: time("When the next run is due, with businessDays and jitter."),
    nextScheduleTimes: {
      description:
        "When the next runs are due, with businessDays and jitter. The earliest comes first.",
      type: "array",
      maxItems: 5,
      items: { type: "string", format: "date-time" },
      "x-kubernetes-list-type": "atomic",
    },
    movedTimes: {
      description:
        "Only where businessDays moves runs: the last run, those that wait, and the next ones.",
      type: "array",
      items: object("One run.", {
        scheduledTime: { ...time("Its unmoved time."), mandatory: true },
        time: { ...time("When it is due."), mandatory: true },
      }),
      "x-kubernetes-list-type": "atomic",
    },
    lastEarlyTime: time(
      "Only if businessDays has moved the run of lastScheduleTime to an earlier time: that time.",
    ),
    resolvedSchedules: {
      description:
        "The schedules as the operator reads them, with a number for each H. Absent when spec says the same.",
      type: "array",
      items: object("One schedule.", {
        schedule: { ...text("In cron format, without H."), mandatory: true },
        timeZone: { ...text("Its time zone."), mandatory: true },
        name: text("Its name."),
      }),
      "x-kubernetes-list-type": "atomic",
    },
    tzdata: text("Release of the time zone data that the operator uses, such as 2026f."),
  };
}

function requestsField(): Field {
  return {
    description: "The ten backfills and retries that have ended last, then all open ones.",
    type: "array",
    items: object("One request.", {
      id: { ...text("Its id, for lockedcron cancel."), mandatory: true },
      kind: { ...text("Backfill or Retry."), mandatory: true },
      state: {
        ...text(
          "Open, Done, Cancelled or Refused. Done: each run has started or was skipped; the history has the results.",
        ),
        mandatory: true,
      },
      acceptedTime: time("When the operator accepted it."),
      from: text("The start of its range, in RFC 3339."),
      to: text("The end of its range."),
      total: {
        ...count("How many runs it has. At most 11,000 are counted ahead.", "int64"),
        mandatory: true,
      },
      remaining: { ...count("How many of them it has not reached.", "int64"), mandatory: true },
      skipped: count("How many it has reached and not started.", "int64"),
      next: time("The scheduled time of the run that it starts next."),
      reason: text("Why it was cancelled or refused, or else why it has last skipped a run."),
      message: text("The same in a sentence."),
      user: text("Who asked. The history says whether the name is verified."),
      origin: text("The job that was asked, if this one has adopted the request."),
      downstream: { description: "The dependent jobs adopt it.", type: "boolean" },
    }),
    "x-kubernetes-list-type": "atomic",
  };
}

function openTimesField(): Field {
  const ends = {
    from: { ...time("Where it begins."), mandatory: true },
    to: { ...time("Where it ends."), mandatory: true },
  } as const;
  const span = {
    first: { ...time("The first scheduled time."), mandatory: true },
    last: { ...time("The last one."), mandatory: true },
    count: { ...count("How many runs.", "int64"), mandatory: true },
  } as const;
  return object(
    "The open runs of a job that needs every run. They wait for a retry, a confirmation or a skip.",
    {
      since: time("Each run that has become open since then is counted."),
      count: { ...count("How many are open.", "int64"), mandatory: true },
      oldest: time("The oldest one."),
      ranges: {
        description: "The newest 20 ranges. lockedcron history --periods lists each run.",
        type: "array",
        items: object("Runs in a row, whose periods have the same length.", {
          ...span,
          periodStart: time("Where the first period begins."),
          manualJob: text("With InDoubt: the Job of a manual run that may have done the work."),
          state: {
            ...text("Failed, Stopped, Missed, Outdated, InDoubt or MayHaveRun."),
            mandatory: true,
          },
        }),
        "x-kubernetes-list-type": "atomic",
      },
      unknown: object(
        "Up to so many runs of this range are open, and it is not known which.",
        span,
      ),
      repeated: object(
        "The oldest range that was done twice although nobody had asked for that, until it is confirmed.",
        ends,
      ),
      unknownSpan: object(
        "The oldest range that is in doubt, because no record tells how often it was done, until it is confirmed. The range before the oldest record does not count.",
        ends,
      ),
    },
  );
}

function skipsField(): Field {
  return {
    description: "The coming runs that are skipped with lockedcron skip.",
    type: "array",
    items: object("One run.", {
      scheduledTime: { ...time("The scheduled time."), mandatory: true },
      user: text("Who asked. The history says whether the name is verified."),
      note: text("Why."),
    }),
    "x-kubernetes-list-type": "atomic",
  };
}

function pausesField(): Field {
  return {
    description:
      "The pauses of lockedcron suspend that hold or are planned, at most 20, and the pause of the cluster. The one in the spec is not listed.",
    type: "array",
    items: object("One pause.", {
      id: text("The id of the request that has set it."),
      scope: {
        ...text("Job: set by name. Selection: by --all or a selector. Cluster: by --cluster."),
        mandatory: true,
      },
      from: time("Its beginning."),
      until: time("Its end. Absent if a person has to end it."),
      note: text("Why."),
      user: text("Who has set it."),
      verified: { description: "The API server has checked that name.", type: "boolean" },
    }),
    "x-kubernetes-list-type": "atomic",
  };
}

function waitingField(): Field {
  return {
    description:
      "The runs that have no Job yet, and why. For each source, it lists the first claimed run and the next one. Absent when no run waits.",
    type: "array",
    items: object("One run that waits.", {
      source: {
        ...text("Schedule, Trigger, Backfill or Retry. lockedcron retry is a Backfill."),
        mandatory: true,
      },
      scheduledTime: time(
        "Its scheduled time. During a suspension, the oldest one. Absent for a trigger that is not claimed.",
      ),
      request: text("The id of the trigger, the backfill or the retry."),
      job: text("The name that its Job will have. Absent for a scheduled run that is not claimed."),
      reason: { ...text("Why, in one word."), mandatory: true },
      message: text("Why, in a sentence."),
      on: object("What it waits for.", {
        kind: text("Job, Mutex, Semaphore, LockedCronJob, CronJob, Lease, Cluster or Redis."),
        name: text(
          "Its name. A mutex or a semaphore has namespace/name, and a lock in Redis its key.",
        ),
      }),
      holders: {
        description:
          "Up to three runs that hold the mutex or the slots. Absent far back in a queue, and for a holder outside of this cluster.",
        type: "array",
        items: object("One run.", {
          lockedCronJob: text("Its LockedCronJob, as namespace/name."),
          job: text("Its Job."),
        }),
        "x-kubernetes-list-type": "atomic",
      },
      lacks: object("The runs of a job in spec.after that it lacks, by scheduled time.", {
        time: time("The oldest one that has failed, or else the oldest one."),
        count: { description: "With require: All, how many it lacks.", type: "integer" },
        ranges: {
          description: "With require: All, the oldest eight ranges of them.",
          type: "array",
          items: object("Runs in a row.", {
            first: time("The first one."),
            last: time("The last one."),
          }),
          "x-kubernetes-list-type": "atomic",
        },
      }),
      until: time("The latest end of this wait. Absent when there is no limit."),
      endsWhen: text(
        "JobEnds, MutexIsFree, UpstreamSucceeds, TimePasses, BackendAnswers or UserActs.",
      ),
    }),
    "x-kubernetes-list-type": "atomic",
  };
}

function decisionsField(): Field {
  return {
    description:
      "The last ten decisions about runs, newest last. They say why a run started, waits or was missed.",
    type: "array",
    maxItems: 10,
    items: {
      // A status from a backup may have its scheduled times under another name, and the rebuild of a ledger needs them
      // (src/domain/migrations/status.ts). The API server would drop that field on each read.
      "x-kubernetes-preserve-unknown-fields": true,
      ...object("One decision.", {
        time: { ...time("When it was made."), mandatory: true },
        scheduledTime: time("The scheduled time that it is about."),
        decision: { ...text("Launched, Waiting, Finished or Missed."), mandatory: true },
        reason: { ...text("Why, in one word."), mandatory: true },
        message: text("Why, in a sentence."),
        replica: text(
          "The replica that decided, or from-cronjob for a Job that a person or a tool has created.",
        ),
        job: text("The Job of the run."),
        outcome: text("With Finished: Succeeded, Failed or Stopped."),
        mayHaveDone: time(
          "Of a manual run: the scheduled time of the run whose work it may have done.",
        ),
      }),
    },
    "x-kubernetes-list-type": "atomic",
  };
}

const restoreField = (): Field =>
  object("A restore from a backup, until a person has reviewed it. See lockedcron restored.", {
    time: time("When the operator recognised it."),
    problem: { description: "What the backup lacked, and what to do.", type: "string" },
    mayHaveRun: {
      description: "The runs that the restore has left in doubt. They do not start by themselves.",
      type: "array",
      items: object("Runs in a row.", {
        first: time("The first one."),
        last: time("The last one."),
        count: { description: "How many they are.", type: "integer", format: "int64", minimum: 0 },
      }),
      "x-kubernetes-list-type": "atomic",
    },
  });

const clusters = (description: string): Field => ({
  description,
  type: "array",
  items: { type: "string" },
  "x-kubernetes-list-type": "atomic",
});

function fleetStatusField(): Field {
  return object("In a fleet: what this cluster knows of the LockedCronJob in the others.", {
    cluster: text("The name of this cluster."),
    drained: {
      description: "This cluster is drained. It gets no new runs, also no triggers and backfills.",
      type: "boolean",
    },
    turn: text("Another cluster that owns the job: it starts a run, or has an active one."),
    active: clusters("The other clusters that have this LockedCronJob, and would start its runs."),
    inactive: clusters(
      "The other clusters that have it, and start no scheduled runs. It is suspended there, has a schedule that does not count, or has not taken its CronJob over. Or the cluster is paused or drained.",
    ),
    standsBack: text("Why its runs start elsewhere: RunsOutsideFleet or ScheduleDiffers."),
    passedOn: object("A trigger of this cluster that runs in the cluster that owns the job.", {
      trigger: text("The id of the trigger."),
      cluster: text("The cluster in which it runs."),
    }),
  });
}

const asThere = (type: "string" | "integer" | "boolean"): Field => ({
  description: "As in the CronJob.",
  type,
});

const cronJobStatusField = (): Field =>
  object("The CronJob of cronJobRef, as the operator has last seen it.", {
    name: asThere("string"),
    generation: asThere("integer"),
    schedule: asThere("string"),
    timeZone: asThere("string"),
    concurrencyPolicy: asThere("string"),
    startingDeadlineSeconds: asThere("integer"),
    suspend: asThere("boolean"),
    images: { description: "The images of its containers, separated by commas.", type: "string" },
  });

/** Bounds and patterns of metav1.Condition, which tools such as `kubectl wait` and kstatus build on. */
const conditionFields: Fields = {
  type: {
    ...text("Name of the check, such as Ready."),
    mandatory: true,
    maxLength: 316,
    pattern:
      "^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$",
  },
  status: {
    ...text("The result of the check."),
    mandatory: true,
    enum: ["True", "False", "Unknown"],
  },
  observedGeneration: count("The version of the spec that was checked.", "int64"),
  lastTransitionTime: { ...time("When status last changed."), mandatory: true },
  reason: {
    ...text("Why, in one word."),
    mandatory: true,
    minLength: 1,
    maxLength: 1024,
    pattern: "^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$",
  },
  message: { ...text("Why, in a sentence."), mandatory: true, maxLength: 32768 },
};

export interface PrinterColumn {
  name: string;
  type: "string" | "integer" | "boolean" | "date";
  jsonPath: string;
  description: string;
  priority?: 1;
}

/**
 * A column shows the first match: that of `spec`, or else that of `status`. Its path must begin with a dot, and a union cannot follow
 * one dot. After two dots, the API server would walk through the whole template for each row.
 */
const ownOrOfCronJob = (field: string): string => `.*['${field}','cronJob.${field}']`;

/** CronJob's columns in CronJob's order, then ours. */
export const COLUMNS: PrinterColumn[] = [
  column("Schedule", "string", ownOrOfCronJob("schedule"), "When it runs"),
  column("Timezone", "string", ownOrOfCronJob("timeZone"), "Time zone of the schedule"),
  column(
    "Suspend",
    "string",
    '.status.conditions[?(@.type=="Suspended")].status',
    "Whether new runs are stopped",
  ),
  column("Active", "integer", ".status.activeCount", "Active Jobs"),
  column(
    "Last Schedule",
    "date",
    ".status['lastEarlyTime','lastScheduleTime']",
    "Time since the scheduled time of the latest run that has started, or since its earlier moved time",
  ),
  column("Age", "date", ".metadata.creationTimestamp", "Time since the object was created"),
  // A string, because kubectl prints a date in the future as <invalid>.
  column("Next", "string", ".status.nextScheduleTime", "When the next run is due"),
  column(
    "Ready",
    "string",
    '.status.conditions[?(@.type=="Ready")].status',
    "Whether the manifest has no mistake",
  ),
  column("Last Result", "string", ".status.lastResult", "How the last run ended"),
  column(
    "Degraded",
    "string",
    '.status.conditions[?(@.type=="Degraded")].reason',
    "Why runs do not start as they should",
  ),
  {
    ...column("Holder", "string", ".status.lock.holder", "The run that holds the lock"),
    priority: 1,
  },
  { ...column("Token", "integer", ".status.token", "The newest fencing token"), priority: 1 },
  {
    ...column("Cluster", "string", ".status.lastCluster", "Where the newest run started"),
    priority: 1,
  },
  // ORDER: new columns come last, also with `-o wide`, because scripts read the others by position.
  column("Open", "integer", ".status.openTimes.count", "Open runs, whose work is not done"),
];

function column(
  name: string,
  type: PrinterColumn["type"],
  jsonPath: string,
  description: string,
): PrinterColumn {
  return { name, type, jsonPath, description };
}
