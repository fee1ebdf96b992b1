/** The fields that decide whether a run starts: overlap, late runs, suspension and manual runs. */
import { IMPLIED } from "../implied.ts";
import { isNativePolicy, NATIVE_POLICIES } from "../native-policy.ts";
import { nativeField, ownField, type SpecOf } from "./field.ts";
import { boolean, choice, integer, list, object, textItems, time, type Rule } from "./schema.ts";

export const RUN_FIELDS = {
  startingDeadlineSeconds: nativeField({
    group: "Overlap and late runs",
    withCronJobRef: "refused",
    schema: integer({
      description:
        "How many seconds late a run may start. A run that cannot start by then is recorded as missed.",
      format: "int64",
      minimum: 0,
      absent: "no limit",
    }),
  }),

  concurrencyPolicy: nativeField({
    group: "Overlap and late runs",
    withCronJobRef: "refused",
    nativeValues: NATIVE_POLICIES,
    implied: IMPLIED.concurrencyPolicy,
    schema: choice({
      description: "What happens to a run that is due while an earlier run is still active.",
      values: {
        Forbid:
          "it waits. When several wait, only the latest starts, and the others are recorded as missed.",
        Queue: "it waits in a queue, and every run starts.",
        Skip: "it never starts. The history shows it as Skipped.",
        Replace: "the earlier run is stopped. The new one starts when the old pods are gone.",
        Allow: "it starts at once, so runs overlap. This is the default of a CronJob.",
      },
      isSorted: true,
      absent: IMPLIED.concurrencyPolicy,
    }),
  }),

  queueLimit: ownField({
    group: "Overlap and late runs",
    lost: "a CronJob has no queue",
    schema: integer({
      description:
        "How many runs may wait with concurrencyPolicy Queue. When there are more, the oldest are recorded as missed.",
      minimum: 1,
      maximum: 1000,
      absent: "100",
    }),
  }),

  catchUp: ownField({
    group: "Overlap and late runs",
    lost: "a CronJob starts only the latest missed run",
    schema: object({
      description:
        "Which runs start late when they could not start on time, for example during an outage.",
      properties: {
        policy: choice({
          description: "Which of the missed runs start.",
          values: {
            Latest: "only the latest one.",
            All: "every one, in order.",
            None: "none that is more than a minute late.",
          },
          note: "The others are recorded as missed. With concurrencyPolicy Queue it is always All.",
          isSorted: true,
          absent: "Latest",
        }),
        limit: integer({
          description:
            "How many missed runs start with policy All. When there are more, the oldest never start.",
          minimum: 1,
          maximum: 1000,
          absent: "100",
        }),
      },
    }),
  }),

  onResume: ownField({
    group: "Overlap and late runs",
    lost: "when you resume a CronJob, the latest missed run starts",
    harmless: "CatchUp",
    schema: choice({
      description: "What happens to runs that were due during a suspension.",
      values: {
        CatchUp: "catchUp decides. By default, the latest one starts as soon as you resume.",
        FromNow: "none of them starts.",
      },
      absent: "CatchUp",
    }),
  }),

  onScheduleChange: ownField({
    group: "Overlap and late runs",
    lost: "a CronJob may start a run for a past time of the new schedule",
    harmless: "CatchUp",
    schema: choice({
      description: "From when a changed schedule applies.",
      values: {
        FromNow:
          "from the moment of the change. Unless you write this value, a week, a month or a longer period that the change would leave without a run still gets it, at once. So does a date, in a job that needs every run or a taken-over CronJob.",
        CatchUp:
          "from the last scheduled time, as in a CronJob. A run that only the new schedule has may start at once.",
      },
      isSorted: true,
      absent: "FromNow",
    }),
  }),

  suspend: nativeField({
    group: "Overlap and late runs",
    withCronJobRef: "allowed",
    schema: boolean({
      description:
        "Set it to true to stop new runs. Active runs continue. onResume decides what happens to the runs in between. The pauses of lockedcron suspend hold beside this one.",
      default: false,
    }),
  }),

  pauseAfterFailures: ownField({
    group: "Overlap and late runs",
    lost: "a CronJob continues, however many runs fail",
    schema: integer({
      description:
        "After so many failed runs in a row, no scheduled run starts. The pause ends when lockedcron retry has succeeded. It also ends with lockedcron resume, or when a trigger without changed arguments or variables succeeds, " +
        "but the failed run can then still be open. onResume decides what happens to the runs in between.",
      minimum: 1,
      absent: "no limit",
    }),
  }),

  pendingTimeoutSeconds: ownField({
    group: "Overlap and late runs",
    lost: "a CronJob waits for ever for pods that do not start",
    schema: integer({
      description:
        "A run fails and frees its locks if its containers have not started so many seconds after its Job. The cause may be a " +
        "wrong image, a missing Secret, no node, or a Job that stays suspended from its creation. An init container that is running gets its time. It also applies to a run that is active.",
      minimum: 1,
      absent: "no limit",
    }),
  }),

  successDeadlineSeconds: ownField({
    group: "Monitoring",
    lost: "a CronJob does not report a run that succeeds too late",
    schema: integer({
      description:
        "A run must have succeeded so many seconds after its scheduled time. Otherwise the condition SuccessOverdue is True, " +
        "until that run, a later one or a manual run of its work succeeds. It stops no run. A pause that delays the start of a run moves its deadline. " +
        "A trigger has no deadline, and neither has a job while it is suspended without an end.",
      minimum: 1,
      absent: "no deadline",
    }),
  }),

  manualRuns: ownField({
    group: "Manual runs",
    lost: "kubectl create job --from uses the template as it is",
    schema: object({
      description:
        "What lockedcron trigger may change for the manual run that it starts. Nothing by default.",
      properties: {
        env: list({
          description:
            "The variables that it may set. They are set in all containers, and replace those of the same name.",
          maxItems: 50,
          isSet: true,
          items: textItems({ maxLength: 100, pattern: "^[-._a-zA-Z][-._a-zA-Z0-9]*$" }),
        }),
        args: boolean({
          description: "Whether it may replace the arguments of the first container.",
          absent: "false",
        }),
      },
    }),
  }),

  suspendUntil: ownField({
    group: "Overlap and late runs",
    lost: "a CronJob does not resume by itself. Set suspend to false at that time",
    schema: time({
      description:
        "No run starts before this time, for example 2027-01-04T06:00:00Z. Then the job resumes by itself, as onResume says.",
      absent: "runs start",
    }),
  }),
};

interface RunSpec extends SpecOf<typeof RUN_FIELDS> {}
export type ConcurrencyPolicy = NonNullable<RunSpec["concurrencyPolicy"]>;

/** The policies that a CronJob lacks. */
export const OWN_POLICIES: readonly ConcurrencyPolicy[] =
  RUN_FIELDS.concurrencyPolicy.schema.enum?.filter((policy) => !isNativePolicy(policy)) ?? [];

export const RUN_RULES: readonly Rule<RunSpec>[] = [
  {
    rule: "!has(self.catchUp) || !has(self.catchUp.policy) || self.catchUp.policy != 'All' || !has(self.concurrencyPolicy) || self.concurrencyPolicy != 'Replace'",
    message:
      "cannot be All with concurrencyPolicy Replace, because each late run would stop the one before it",
    fieldPath: ".catchUp.policy",
    isBroken: (spec) => spec.catchUp?.policy === "All" && spec.concurrencyPolicy === "Replace",
  },
  {
    rule: "!has(self.catchUp) || !has(self.catchUp.policy) || self.catchUp.policy == 'All' || !has(self.concurrencyPolicy) || self.concurrencyPolicy != 'Queue'",
    message: "must be All or absent with concurrencyPolicy Queue, which starts every run",
    fieldPath: ".catchUp.policy",
    isBroken: (spec) =>
      (spec.catchUp?.policy ?? "All") !== "All" && spec.concurrencyPolicy === "Queue",
  },
  {
    rule: "!has(self.queueLimit) || (has(self.concurrencyPolicy) && self.concurrencyPolicy == 'Queue')",
    message: "works only with concurrencyPolicy Queue",
    fieldPath: ".queueLimit",
    isBroken: (spec) => spec.queueLimit !== undefined && spec.concurrencyPolicy !== "Queue",
  },
  {
    rule: "!has(self.manualRuns) || !has(self.manualRuns.env) || !self.manualRuns.env.exists(name, name.startsWith('LOCKEDCRON_'))",
    message: "must not have names that begin with LOCKEDCRON_, because the operator sets them",
    fieldPath: ".manualRuns.env",
    isBroken: ({ manualRuns }) =>
      manualRuns?.env?.some((name) => name.startsWith("LOCKEDCRON_")) === true,
  },
];
