/** What a CronJob or a LockedCronJob runs and when, in a form that tells whether a copy has fallen behind its CronJob. Pure. */
import { DONE_UNTIL_ANNOTATION } from "../../api/names.ts";
import type { KubeObject, LockedCronJob } from "../../api/types.ts";
import { hash32 } from "../../base/hash.ts";
import { isRecord } from "../../base/is-record.ts";
import { parseTime } from "../../base/text.ts";
import { managersOf, owns } from "./managed-fields.ts";

const FIELDS = ["schedule", "timeZone", "jobTemplate"] as const;

export interface Work {
  hash: number;
  /** The last write of anyone who owns one of these fields, but at least the creation and the end of the move, ms. That write may have changed only a label. */
  writtenAt: number;
}

/** The API server prints the fields of the two kinds in different orders, and drops the nulls of one. */
const canonical = (_: string, value: unknown): unknown =>
  isRecord(value)
    ? Object.fromEntries(Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1)))
    : (value ?? undefined);

/** @param object with its managedFields and its template */
export function workOf(object: Pick<LockedCronJob, "metadata" | "spec">): Work {
  const writes = managersOf(object)
    .filter((entry) => FIELDS.some((field) => owns(entry, ["spec", field])))
    .map(({ time }) => parseTime(time));
  const { creationTimestamp, annotations } = object.metadata;
  const values = FIELDS.map((field) => object.spec[field]);
  return {
    hash: hash32(JSON.stringify(values, canonical)),
    writtenAt: Math.max(
      ...[creationTimestamp, annotations?.[DONE_UNTIL_ANNOTATION]].map((time) => parseTime(time)),
      ...writes,
    ),
  };
}

type Kept = KubeObject & { work?: Work };

/** A deploy has changed the CronJob, and nobody has changed the copy since. A copy that was edited later differs on purpose. */
export const isBehind = ({ work: own }: Kept, { work }: Kept): boolean =>
  own !== undefined &&
  work !== undefined &&
  own.hash !== work.hash &&
  own.writtenAt < work.writtenAt;
