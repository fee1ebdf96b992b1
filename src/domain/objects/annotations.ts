/** This file reads the annotations of an object, or of a patch of one. */
import type { ObjectMeta } from "../../api/types.ts";

/** A LockedCronJob, or a patch of one. */
export interface Annotated {
  metadata: Pick<ObjectMeta, "annotations">;
}

/** The names of Jobs that an annotation lists, separated by commas. */
export const jobsNamedIn = ({ metadata }: Annotated, annotation: string): string[] =>
  (metadata.annotations?.[annotation] ?? "")
    .split(",")
    .map((name) => name.trim())
    .filter(Boolean);
