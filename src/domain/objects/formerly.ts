/** The annotation by which a job names the one that it continues. */
import { FORMERLY_ANNOTATION } from "../../api/names.ts";
import type { ObjectMeta } from "../../api/types.ts";

/** A chart may write an empty text, or the job's own name, for a job that was never renamed. */
export function formerNameOf({
  metadata,
}: {
  metadata: Partial<Pick<ObjectMeta, "name" | "annotations">>;
}): string | undefined {
  const name = metadata.annotations?.[FORMERLY_ANNOTATION]?.trim();
  return name === "" || name === metadata.name ? undefined : name;
}
