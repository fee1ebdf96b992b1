/** spec.lock */
import { DNS_LABEL } from "../names.ts";
import { ownField } from "./field.ts";
import { choice, integer, list, object, required, text, textItems } from "./schema.ts";
import { uniqueNames, type ValueOf } from "./schema.ts";

const SECONDS_PER_DAY = 86_400;

const SHARED_NAME = { maxLength: 127, pattern: `^(${DNS_LABEL}/)?${DNS_LABEL}$` };

const SEMAPHORE = object({
  description: "One semaphore.",
  properties: {
    name: required(
      text({
        description:
          "Name of the semaphore, shared like a mutex name. A mutex of the same name is another lock.",
        ...SHARED_NAME,
      }),
    ),
    slots: required(
      integer({
        description:
          "How many runs may hold it at once. If jobs disagree, the smallest number counts.",
        minimum: 1,
        maximum: 100,
      }),
    ),
  },
});

const LOCK = object({
  description: "How a run excludes other runs. A change applies from the next run on.",
  properties: {
    mutexes: list({
      description:
        "Names that several LockedCronJobs share. Runs that share a name never run at the same time. A plain name is " +
        "shared within the namespace. namespace/name is from another namespace, which the operator must allow with " +
        "--shared-mutex-namespaces.",
      maxItems: 8,
      isSet: true,
      items: textItems(SHARED_NAME),
    }),
    semaphores: list({
      description:
        "Limits that several LockedCronJobs share. A run takes one slot of each, and the run that has waited longest goes first.",
      maxItems: 8,
      items: SEMAPHORE,
      rules: [uniqueNames()],
    }),
    waitSeconds: integer({
      description:
        "How long a run waits for a mutex or a slot that another run holds. After that the run is recorded as missed.",
      minimum: 0,
      maximum: SECONDS_PER_DAY,
      default: SECONDS_PER_DAY,
    }),
    retryIntervalSeconds: integer({
      description:
        "How often a waiting run checks whether its mutexes are free. The end of another run is noticed at once.",
      minimum: 1,
      maximum: 3600,
      default: 1,
    }),
    leaseSeconds: integer({
      description:
        "How long the locks of a run last in Redis without renewal. The operator renews them while the run has pods. " +
        "After a crash of all replicas, other users of the locks wait this long.",
      minimum: 5,
      maximum: 3600,
      default: 30,
    }),
    atLeastSeconds: integer({
      description:
        "The shortest time that a run keeps its locks, even when it ends sooner. The next run waits until then.",
      minimum: 0,
      maximum: SECONDS_PER_DAY,
      default: 0,
    }),
    atMostSeconds: integer({
      description:
        "The longest time that a run may take. After that its Job is stopped and has failed. Without a limit, a run " +
        "that hangs blocks all later runs. It becomes activeDeadlineSeconds of the Job, unless that is shorter. " +
        "It also ends a suspended Job that is so old.",
      minimum: 1,
      maximum: 7 * SECONDS_PER_DAY,
      absent: "no limit",
    }),
    onLost: choice({
      description:
        "What happens to a run when another holder takes its lock. This is rare: most Redis nodes must have lost their data.",
      values: {
        Continue: "the run continues, and an event reports the loss.",
        Suspend:
          "the Job is suspended, which stops its pods. With Kueue use Delete, because Kueue resumes the Job.",
        Delete: "the Job is deleted.",
      },
      default: "Continue",
    }),
    onQuorumLoss: choice({
      description: "What happens to a run that is due while most Redis nodes do not answer.",
      values: {
        Proceed: "it starts. It still starts only once, because the record in the cluster decides.",
        Wait: "it starts when most Redis nodes answer again.",
      },
      absent: "Proceed",
    }),
  },
  rules: [
    {
      rule: "!has(self.atMostSeconds) || !has(self.atLeastSeconds) || self.atLeastSeconds <= self.atMostSeconds",
      message: "atLeastSeconds must not be more than atMostSeconds",
      fieldPath: ".atLeastSeconds",
      isBroken: ({ atLeastSeconds = 0, atMostSeconds = Infinity }) =>
        atLeastSeconds > atMostSeconds,
    },
  ],
});

export const LOCK_FIELDS = {
  lock: ownField({
    group: "Locks",
    lost: "a CronJob has no locks. Jobs that share a mutex run together, and runs can overlap after a restart of its controller",
    schema: LOCK,
  }),
};

export interface LockSpec extends ValueOf<typeof LOCK> {}
export type OnLost = NonNullable<LockSpec["onLost"]>;
