/** The fields that give the scheduled times. A change of one of them is a new schedule. */
import { nativeField, ownField, translatedField, type SpecOf } from "./field.ts";
import { choice, integer, list, object, required, text, textItems, time } from "./schema.ts";
import { uniqueNames, type Rule, type Schema, type ValueOf } from "./schema.ts";

const DATE = "\\d{4}-[01]\\d-[0-3]\\d";

const timeZone = (description: string, absent: string): Schema<string> =>
  text({ description, maxLength: 64, generated: "timeZone", absent });

const eventTexts = (description: string): Schema<readonly string[]> =>
  list({ description, minItems: 1, maxItems: 32, items: textItems({ maxLength: 128 }) });

const ONE_SCHEDULE = object({
  description: "One of several schedules.",
  properties: {
    schedule: required(
      text({
        description: "When to run, in cron format. @every, @at and @manual are not possible here.",
        maxLength: 256,
        generated: "cronInList",
      }),
    ),
    timeZone: timeZone("Time zone of this schedule.", "spec.timeZone"),
    name: text({
      description:
        "Name of this schedule. Its runs show the name in status.decisions, in the annotation " +
        "lockedcron.io/schedule-names and in the variable LOCKEDCRON_SCHEDULE_NAMES.",
      maxLength: 63,
      pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$",
    }),
  },
});

const EXCLUDE = object({
  description: "Exactly one of dates, calendar, and from with to.",
  properties: {
    dates: list({
      description:
        "Days without runs, in the time zone of the schedule: 2026-12-24, or 2026-12-24/2027-01-01 with both days.",
      minItems: 1,
      maxItems: 50,
      items: textItems({ maxLength: 21, pattern: `^${DATE}(/${DATE})?$` }),
    }),
    from: time({ description: "Start of a window without runs." }),
    to: time({ description: "End of that window. A run at this time starts." }),
    calendar: text({
      description: "Name of a calendar ConfigMap. While it is missing, no run starts.",
      maxLength: 253,
    }),
    only: eventTexts("Only events with such a name or category count. * is any text."),
    except: eventTexts("Events with such a name or category do not count."),
  },
  // lint leaves these to readExclude in domain/schedule.
  rules: [
    {
      rule: "has(self.from) == has(self.to) && [has(self.dates), has(self.calendar), has(self.from)].filter(is, is).size() == 1",
      message: "needs exactly one of dates, calendar, and from with to",
      isBroken: undefined,
    },
    {
      rule: "!has(self.from) || !has(self.to) || self.from < self.to",
      message: "must be later than from",
      fieldPath: ".to",
      isBroken: undefined,
    },
    {
      rule: "has(self.calendar) || !has(self.only) && !has(self.except)",
      message: "only and except need calendar",
      isBroken: undefined,
    },
  ],
});

/** Which events of a calendar count. */
export type EventChoice = {
  [Name in "only" | "except"]?: ValueOf<typeof EXCLUDE>[Name] | undefined;
};

export interface ExcludeSpec
  extends Omit<ValueOf<typeof EXCLUDE>, keyof EventChoice>, EventChoice {}

export const SCHEDULE_FIELDS = {
  schedule: nativeField({
    group: "When it runs",
    withCronJobRef: "refused",
    schema: text({
      description:
        "When to run, in cron format: minute, hour, day of month, month, day of week. With six fields, the first is for " +
        "seconds. L is the last day of the month, and fri#3 the third Friday. @daily and @every 90m work too. H stands for a " +
        "fixed number that is made from the name, so that many jobs do not start together. @manual runs only on request, and " +
        "@at 2027-01-04T06:00:00Z once. One of schedule, schedules, after and cronJobRef is required.",
      maxLength: 512, // bounds the estimated cost of the rules
      generated: "cron",
    }),
  }),

  schedules: translatedField({
    group: "When it runs",
    withCronJobRef: "refused",
    schema: list({
      description:
        "Several schedules in place of one. When two of them have the same scheduled time, there is one run.",
      minItems: 1,
      maxItems: 16,
      items: ONE_SCHEDULE,
      rules: [uniqueNames()],
      generated: "cronList",
    }),
  }),

  timeZone: nativeField({
    group: "When it runs",
    withCronJobRef: "refused",
    schema: timeZone(
      "Time zone of the schedule, by its IANA name, such as Europe/Berlin. See dstPolicy for clock changes.",
      "UTC",
    ),
  }),

  dstPolicy: ownField({
    group: "When it runs",
    lost: "a CronJob always does what Kubernetes does here",
    harmless: "Kubernetes",
    schema: choice({
      description: "What happens to a scheduled time that a clock change skips or repeats.",
      values: {
        RunOnce:
          "it runs once. A skipped time runs right after the change, a repeated time only the first time.",
        WallClock: "a skipped time does not run, and a repeated time runs twice.",
        Kubernetes: "the same as in a CronJob, which may skip or repeat it.",
      },
      note: "A schedule for every hour, such as */15 * * * *, keeps its interval.",
      absent: "RunOnce",
    }),
  }),

  hashSeed: translatedField({
    group: "When it runs",
    withCronJobRef: "allowed",
    schema: text({
      description: "Seed for H and jitter. Objects with the same seed get the same numbers.",
      minLength: 1,
      maxLength: 253,
      absent: "namespace/name of the object",
    }),
  }),

  jitterSeconds: ownField({
    group: "When it runs",
    lost: "a CronJob has no jitter",
    harmless: 0,
    schema: integer({
      description:
        "Delays each run by up to this many seconds, so that many jobs do not start together. The delay always ends " +
        "before the next scheduled time.",
      minimum: 0,
      maximum: 86_400,
      absent: "0",
    }),
  }),

  notBefore: ownField({
    group: "When it runs",
    lost: "a CronJob has no start time. Suspend it until then",
    schema: time({ description: "The schedule has no runs before this time.", absent: "no limit" }),
  }),

  notAfter: ownField({
    group: "When it runs",
    lost: "a CronJob has no end time. Suspend it then",
    schema: time({ description: "The schedule has no runs after this time.", absent: "no limit" }),
  }),

  excludes: ownField({
    group: "When it runs",
    lost: "a CronJob runs on each day of its schedule",
    schema: list<ExcludeSpec>({
      description: "Times without runs, such as holidays.",
      // Each date can cost a step of the search for the next run. A calendar has no such limit.
      maxItems: 8,
      items: EXCLUDE,
    }),
  }),
};

export interface ScheduleSpec extends SpecOf<typeof SCHEDULE_FIELDS> {}
export type DstPolicy = NonNullable<ScheduleSpec["dstPolicy"]>;

export const SCHEDULE_RULES: readonly Rule<
  ScheduleSpec & { cronJobRef?: object; after?: object }
>[] = [
  {
    rule: "has(self.schedule) || has(self.schedules) || has(self.cronJobRef) || has(self.after)",
    message: "set schedule, or schedules when there are several",
    reason: "FieldValueRequired",
    fieldPath: ".schedule",
    isBroken: (spec) =>
      (spec.schedule ?? spec.schedules ?? spec.cronJobRef ?? spec.after) === undefined,
  },
  {
    rule: "!has(self.schedule) || !has(self.schedules)",
    message: "cannot be set together with schedule; add that schedule to this list",
    reason: "FieldValueForbidden",
    fieldPath: ".schedules",
    isBroken: (spec) => spec.schedule !== undefined && spec.schedules !== undefined,
  },
  {
    rule: "!has(self.notBefore) || !has(self.notAfter) || self.notBefore <= self.notAfter",
    message: "must not be before notBefore",
    fieldPath: ".notAfter",
    isBroken: ({ notBefore, notAfter }) =>
      notBefore !== undefined &&
      notAfter !== undefined &&
      Date.parse(notBefore) > Date.parse(notAfter),
  },
];
