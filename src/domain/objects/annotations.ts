/** The annotations of an object, or of a patch of one. */
import type { ObjectMeta } from "../../api/types.ts";

/** A LockedCronJob, or a patch of one. */
export interface Annotated {
  metadata: Pick<ObjectMeta, "annotations">;
}

export const jobsNamedIn = ({ metadata }: Annotated, annotation: string): string[] =>
  (metadata.annotations?.[annotation] ?? "")
    .split(",")
    .map((name) => name.trim())
    .filter(Boolean);
