/** What a rule about conflicting fields gets, and what it answers. */
import type { Key } from "../../api/names.ts";
import type { LockedCronJobSpec } from "../../api/types.ts";
import type { TemplateFacts } from "./template.ts";

/** A replica does not keep each template, so no rule may read it from a spec. */
export type Spec = Omit<LockedCronJobSpec, "jobTemplate">;

export interface NamedSpec {
  key: Key;
  /** With the fields of its provider, if that is known. */
  spec: Spec;
}

export interface ConflictFacts extends NamedSpec {
  /** Without the fields of its provider. */
  written: Spec;
  /** undefined: the template is not known. */
  template(): TemplateFacts | undefined;
  /** Of another LockedCronJob; undefined if it is not known. */
  specOf(key: Key): Spec | undefined;
  /** Whether any job has a semaphore with this `namespace/name`. */
  isSemaphore(name: string): boolean;
  /** Whose clock changes and weekends count. A finer time would let replicas disagree, and repeat the event. */
  year: number;
}

export interface Conflict {
  /** Of the field that is defeated, below `spec`. */
  path: readonly (string | number)[];
  /** The effect, its cause and the way out. */
  message: string;
}

export type Rule = (facts: ConflictFacts) => Conflict[];

/** @param field such as `lock.waitSeconds` */
export const conflictAt = (field: string, message: string): Conflict[] => [
  { path: field.split("."), message },
];
