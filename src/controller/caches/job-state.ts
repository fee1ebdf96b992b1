/** The owner of what a replica remembers of each LockedCronJob. A part takes its maps from here, and never has to clean them. */
import type { Key } from "../../api/names.ts";

export interface JobMap<T> extends Pick<Map<Key, T>, "get" | "has"> {
  set(key: Key, value: T): void;
  delete(key: Key): void;
}

export interface JobState {
  /** Its entries end with the LockedCronJob. It takes none for one that is gone, so a late answer leaves nothing behind. */
  whileJobExists<T>(): JobMap<T>;
  /** For the reconciler, which goes on after a deletion: it ends the runs, and releases the Jobs. */
  whileWorkRemains<T>(): JobMap<T>;
  jobDeleted(key: Key): void;
  /** The LockedCronJob and its Jobs are gone, and no step waits. */
  workEnded(key: Key): void;
}

export function createJobState(exists: (key: Key) => boolean = () => true): JobState {
  const ofJobs: JobMap<unknown>[] = [];
  const ofWork: JobMap<unknown>[] = [];
  return {
    whileJobExists<T>() {
      const map = new Map<Key, T>();
      ofJobs.push(map);
      return {
        get: (key: Key) => map.get(key),
        has: (key: Key) => map.has(key),
        set: (key: Key, value: T) => void (exists(key) && map.set(key, value)),
        delete: (key: Key) => void map.delete(key),
      };
    },
    whileWorkRemains<T>() {
      const map = new Map<Key, T>();
      ofWork.push(map);
      return map;
    },
    jobDeleted: (key) => ofJobs.forEach((map) => map.delete(key)),
    workEnded: (key) => ofWork.forEach((map) => map.delete(key)),
  };
}
