/**
 * What the deletion of a job would leave undone. It is an annotation of the History, which outlives the job. The operator writes it while
 * the job exists, because after a deletion during an outage nothing else is left. status/deleted.ts has the rules.
 */
import * as v from "valibot";
import { REMAINS_ANNOTATION, REMAINS_LABEL } from "../../api/names.ts";
import type { ObjectMeta } from "../../api/types.ts";
import { present } from "../../base/present.ts";
import type { OpenRange } from "./open-times.ts";
import type { TimeRange } from "./past-run.ts";
import { anyName, fits, flag, instant, number, openObject, text, texts } from "./schema.ts";

export type RemainingRange = Pick<OpenRange, "first" | "ms" | "count" | "state">;

export interface Remains {
  /** Of the job. They are not labels of the History, which a deploy tool would then take for its own, and prune. */
  labels: Record<string, string>;
  /** The job had too many labels, so only those of its alerts are here. */
  lacksLabels?: true;
  timeZone?: string;
  hasDeadline?: true;
  /** The needed runs that are not done, oldest first. */
  open?: RemainingRange[];
  /** Those that the ledger only counted. */
  unknown?: TimeRange;
  /** It is retired, or goes back to its CronJob. */
  isEnding?: true;
  /** After a rollback, a job of one of these names continues it. */
  formerNames?: string[];
  /** When the operator found it gone without a job that continues it, ms. */
  deletedAt?: number;
}

const LABEL_VALUE = v.pipe(text, v.regex(/^[\w.-]*$/));

const REMAINS = openObject<Remains>()({
  labels: v.record(text, LABEL_VALUE),
  lacksLabels: v.optional(flag),
  timeZone: v.optional(text),
  hasDeadline: v.optional(flag),
  open: v.optional(
    v.array(
      openObject<RemainingRange>()({
        first: instant,
        ms: number,
        count: number,
        state: anyName<RemainingRange["state"]>(),
      }),
    ),
  ),
  unknown: v.optional(openObject<TimeRange>()({ first: instant, last: instant, count: number })),
  isEnding: v.optional(flag),
  formerNames: v.optional(texts),
  deletedAt: v.optional(instant),
});

/** Selects the Histories whose remains have `deletedAt`. The label alone selects all that have remains. */
export const OF_DELETED_JOBS = `${REMAINS_LABEL}=deleted`;

/** @param metadata of a History */
export function remainsIn({ annotations }: ObjectMeta): Remains | undefined {
  try {
    const value: unknown = JSON.parse(annotations?.[REMAINS_ANNOTATION] ?? "null");
    return fits(REMAINS, value) ? value : undefined;
  } catch {
    return undefined;
  }
}

export function withRemains(metadata: ObjectMeta, remains: Remains | undefined): ObjectMeta {
  const label = remains && (remains.deletedAt === undefined ? "if-deleted" : "deleted");
  const annotation = remains && JSON.stringify(remains);
  return {
    ...metadata,
    labels: present({ ...metadata.labels, [REMAINS_LABEL]: label }),
    annotations: present({ ...metadata.annotations, [REMAINS_ANNOTATION]: annotation }),
  };
}

export const isSameRemains = (a: Remains | undefined, b: Remains | undefined): boolean =>
  JSON.stringify(a) === JSON.stringify(b);
