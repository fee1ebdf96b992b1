/** A `Change` is what a person asks of a LockedCronJob. The command line and the page make the same changes, and say the same words. */
import type { LockedCronJob } from "../../api/types.ts";

export interface Change {
  /** What the person is told once the change is written. */
  readonly text: string;
  /** undefined: nothing has to change. */
  readonly body?: {
    readonly annotations: Record<string, string | null>;
    readonly spec?: object;
    /** The patch would undo a request that another person has made meanwhile. So it applies only to the version that was read. */
    readonly isExact?: true;
  };
}

/** A change that may reach only a part of what was asked. */
export interface PartialChange extends Change {
  /** It leaves out some or all of what was asked, and the text says what. A command then exits with 1. */
  readonly fallsShort?: boolean;
}

/** Its message says why a change cannot be made, and what to do instead. */
export class Refusal extends Error {}

/** The merge patch of a change. It has the uid, so that the API server refuses it for a new object under the same name. */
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
