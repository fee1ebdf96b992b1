/** The fields that say when a LockedCronJob runs. */
import { object, type Field, type Fields } from "./object.ts";
import type { ValidationRule } from "./openapi.ts";
import {
  mistakeListRules,
  mistakeRules,
  scheduleItemRules,
  scheduleRules,
} from "./schedule-rules.ts";
import { timeZoneRules } from "./time-zone-rules.ts";

export const SCHEDULE_RULES: ValidationRule[] = [
  {
    rule: "has(self.schedule) || has(self.schedules) || has(self.cronJobRef)",
    message: "set schedule, or schedules when there are several",
    reason: "FieldValueRequired",
    fieldPath: ".schedule",
  },
  {
    rule: "!has(self.schedule) || !has(self.schedules)",
    message: "cannot be set together with schedule; add that schedule to this list",
    reason: "FieldValueForbidden",
    fieldPath: ".schedules",
  },
  {
    rule: "!has(self.notBefore) || !has(self.notAfter) || self.notBefore <= self.notAfter",
    message: "must not be before notBefore",
    fieldPath: ".notAfter",
  },
];

const timeZone = (description: string, absent: string): Field => ({
  description,
  type: "string",
  maxLength: 64,
  "x-kubernetes-validations": timeZoneRules(),
  absent,
});

export function scheduleFields(): Fields {
  return {
    schedule: {
      description:
        "When to run, in cron format: minute, hour, day of month, month, day of week. With six fields, the first is the " +
        "second. L is the last day of the month, and fri#3 the third Friday. @daily and @every 90m work too. H stands for a fixed number that is made from the name, so that many " +
        "jobs do not start together. One of schedule, schedules and cronJobRef is required.",
      type: "string",
      maxLength: 512, // bounds the estimated cost of the rules
      "x-kubernetes-validations": [...scheduleRules(), ...mistakeRules()],
    },
    schedules: schedulesField(),
    timeZone: timeZone(
      "Time zone of the schedule, by its IANA name, such as Europe/Berlin. See dstPolicy for clock changes.",
      "UTC",
    ),
    dstPolicy: {
      description:
        "What happens to a scheduled time that a clock change skips or repeats.\n" +
        "RunOnce: it runs once. A skipped time runs right after the change, a repeated time only the first time.\n" +
        "WallClock: a skipped time does not run, and a repeated time runs twice.\n" +
        "Kubernetes: the same as in a CronJob, which may skip or repeat it.\n" +
        "A schedule for every hour, such as */15 * * * *, keeps its interval.",
      type: "string",
      enum: ["RunOnce", "WallClock", "Kubernetes"],
      absent: "RunOnce",
    },
    hashSeed: {
      description:
        "The text from which H and jitter are made. Objects with the same text get the same numbers.",
      type: "string",
      minLength: 1,
      maxLength: 253,
      absent: "namespace/name of the object",
    },
    jitterSeconds: {
      description:
        "Delays each run by up to this many seconds, so that many jobs do not start together. The delay always ends " +
        "before the next scheduled time.",
      type: "integer",
      format: "int32",
      minimum: 0,
      maximum: 86_400,
      absent: "0",
    },
    notBefore: {
      description: "The schedule has no runs before this time.",
      type: "string",
      format: "date-time",
      absent: "no limit",
    },
    notAfter: {
      description: "The schedule has no runs after this time.",
      type: "string",
      format: "date-time",
      absent: "no limit",
    },
    excludes: excludesField(),
  };
}

const DATE = "\\d{4}-[01]\\d-[0-3]\\d";

const eventTexts = (description: string): Field => ({
  description,
  type: "array",
  minItems: 1,
  maxItems: 32,
  items: { type: "string", maxLength: 128 },
  "x-kubernetes-list-type": "atomic",
});

function excludesField(): Field {
  const exclude: Fields = {
    dates: {
      description:
        "Days without runs, in the time zone of the schedule: 2026-12-24, or 2026-12-24/2027-01-01 with both days.",
      type: "array",
      minItems: 1,
      maxItems: 50,
      items: {
        type: "string",
        maxLength: 21,
        pattern: `^${DATE}(/${DATE})?$`,
      },
      "x-kubernetes-list-type": "atomic",
    },
    from: {
      description: "No runs from this time on, until to.",
      type: "string",
      format: "date-time",
    },
    to: {
      description: "The first time with runs again.",
      type: "string",
      format: "date-time",
    },
    calendar: {
      description: "A calendar of the administrator. Without it, no run starts.",
      type: "string",
      maxLength: 253,
    },
    only: eventTexts("Only events with such a name or category count. * is any text."),
    except: eventTexts("Such events do not count."),
  };
  return {
    description: "Times without runs, such as holidays.",
    type: "array",
    // Each date can cost a step of the search for the next run. A calendar has no such limit.
    maxItems: 8,
    items: object("Exactly one of dates, calendar, and from with to.", exclude, {
      "x-kubernetes-validations": [
        {
          rule: "has(self.from) == has(self.to) && [has(self.dates), has(self.calendar), has(self.from)].filter(is, is).size() == 1",
          message: "needs exactly one of dates, calendar, and from with to",
        },
        {
          rule: "!has(self.from) || !has(self.to) || self.from < self.to",
          message: "must be later than from",
          fieldPath: ".to",
        },
        {
          rule: "has(self.calendar) || !has(self.only) && !has(self.except)",
          message: "only and except need calendar",
        },
      ],
    }),
    "x-kubernetes-list-type": "atomic",
  };
}

function schedulesField(): Field {
  return {
    description:
      "Several schedules in place of one. When two of them have the same scheduled time, there is one run.",
    type: "array",
    minItems: 1,
    maxItems: 16,
    items: object("One of several schedules.", {
      schedule: {
        description: "When to run, in cron format. @every is not possible here.",
        mandatory: true,
        type: "string",
        maxLength: 256,
        "x-kubernetes-validations": scheduleItemRules(),
      },
      timeZone: timeZone("Time zone of this schedule.", "spec.timeZone"),
      name: {
        description:
          "Name of this schedule. Its runs show the name in status.decisions, in the annotation " +
          "lockedcron.io/schedule-names and in the variable LOCKEDCRON_SCHEDULE_NAMES.",
        type: "string",
        maxLength: 63,
        pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$",
      },
    }),
    "x-kubernetes-list-type": "atomic",
    "x-kubernetes-validations": [
      {
        rule: "self.all(a, !has(a.name) || self.exists_one(b, has(b.name) && b.name == a.name))",
        message: "names must be unique",
      },
      ...mistakeListRules(),
    ],
  };
}
