/** What people ask of a LockedCronJob. The command line and the page make the same changes, and say the same words. */
import type { LockedCronJob } from "../../api/types.ts";

export interface Change {
  /** What happened, when it is written. */
  readonly text: string;
  /** undefined: nothing has to change. */
  readonly body?: {
    readonly annotations: Record<string, string | null>;
    readonly spec?: object;
    /** It would undo a request that another person has made meanwhile. So it applies only to the version that was read. */
    readonly isExact?: true;
  };
}

/** Why it cannot be done, and what to do instead. */
export class Refusal extends Error {}

/** With the uid the API server refuses the change of a new object under the same name. */
export function patchOf(
  { metadata: { uid, resourceVersion } }: LockedCronJob,
  { annotations, spec, isExact }: NonNullable<Change["body"]>,
) {
  return {
    metadata: { uid, ...(isExact && { resourceVersion }), annotations },
    ...(spec && { spec }),
  };
}

/** Why this work is refused; undefined if it is not. */
export function refusalOf(work: () => unknown): string | undefined {
  try {
    work();
    return undefined;
  } catch (error) {
    if (error instanceof Refusal) return error.message;
    throw error;
  }
}
