/** What LockedCronJobs mean for each other: spec.after, and the semaphores that they share. */
import type { Key } from "../../api/names.ts";
import type { Relations } from "../context/context.ts";
import type { SharedOptions } from "../context/options.ts";
import { createSemaphores, type Semaphores } from "./semaphores.ts";
import { createUpstreams, type UpstreamParts } from "./upstreams.ts";

export interface RelationCache extends Relations, Pick<Semaphores, "version"> {
  ownerChanged(key: Key): void;
  ledgerChanged(key: Key): void;
  calendarChanged(key: Key): void;
  close(): void;
}

interface Hooks {
  changed(key: Key): void;
  slotsChanged(semaphore: string): void;
}

export function createRelations(
  o: Pick<SharedOptions, "client" | "timers" | "sharedMutexNamespaces">,
  parts: UpstreamParts,
  on: Hooks,
): RelationCache {
  const upstreams = createUpstreams(o, parts, on.changed);
  const semaphores = createSemaphores(parts.owners, o.sharedMutexNamespaces, (name, users) => {
    on.slotsChanged(name);
    for (const key of users) on.changed(key);
  });
  return {
    ...upstreams,
    ...semaphores,
    ownerChanged: (key) => [upstreams, semaphores].forEach((part) => part.ownerChanged(key)),
  };
}
