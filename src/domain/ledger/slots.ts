/**
 * This file names the slots of a semaphore. Each slot is a mutex, such as `team/db.2`. No other mutex has a dot in its name. So the
 * slots of one semaphore stand together in the order in which runs take their mutexes. Pure.
 */

import type { Semaphore } from "../formats/run.ts";

export const slotsOf = ({ name, slots }: Semaphore): string[] =>
  Array.from({ length: slots }, (_, i) => `${name}.${i + 1}`);

/** What a run waits for until it has its slot, such as `team/db.*`. */
export const anySlotOf = (semaphore: string): string => `${semaphore}.*`;

/** The semaphore of a slot, or of the result of `anySlotOf`; undefined for a plain mutex. */
export const semaphoreOf = (mutex: string): string | undefined =>
  /^(.*)\.(?:\d+|\*)$/.exec(mutex)?.[1];

/** The name under which runs wait for this mutex. */
export function queueOf(mutex: string): string {
  const semaphore = semaphoreOf(mutex);
  return semaphore === undefined ? mutex : anySlotOf(semaphore);
}

/** `mutex team/books`, `semaphore team/db` or `slot 2 of semaphore team/db`. */
export function lockText(mutex: string): string {
  const semaphore = semaphoreOf(mutex);
  if (semaphore === undefined) return `mutex ${mutex}`;
  const slot = mutex.slice(semaphore.length + 1);
  return `${slot === "*" ? "" : `slot ${slot} of `}semaphore ${semaphore}`;
}

/** A message names so many jobs for each number. */
const MOST_NAMED = 3;

/**
 * How jobs disagree on the slots of a semaphore; undefined when they agree.
 * @param users the number that each job gives, by its `namespace/name`
 */
export function disagreementOn(
  semaphore: string,
  users: ReadonlyMap<string, number>,
): string | undefined {
  const groups = [...Map.groupBy(users, ([, slots]) => slots)].toSorted(([a], [b]) => a - b);
  if (groups.length < 2) return undefined;
  const said = groups.map(([slots, jobs]) => {
    const names = jobs.map(([key]) => key).toSorted();
    return `${slots} in ${names.slice(0, MOST_NAMED).join(", ")}${names.length > MOST_NAMED ? " and others" : ""}`;
  });
  return `jobs disagree on the slots of semaphore ${semaphore}, and the smallest number counts: ${said.join("; ")}`;
}
