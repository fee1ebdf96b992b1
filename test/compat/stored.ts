/** What the releases have stored, as record.ts has kept it. */
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import type {
  ConfigMap,
  HistoryObject,
  Job,
  KubeObject,
  Lease,
  LockedCronJob,
  StoredRecord,
} from "../../src/api/types.ts";

interface Kinds {
  ConfigMap: ConfigMap;
  History: HistoryObject;
  Job: Job;
  Lease: Lease;
  Ledger: StoredRecord;
  LockedCronJob: LockedCronJob;
  Mutex: StoredRecord;
}

export interface Recording {
  release: string;
  objects: readonly KubeObject[];
  all<K extends keyof Kinds>(kind: K): Kinds[K][];
  /** @throws Error when there is none */
  one<K extends keyof Kinds>(kind: K, name: string): Kinds[K];
}

const FOLDER = path.join(import.meta.dirname, "stored");

export function recordingOf(release: string): Recording {
  const objects = JSON.parse(
    readFileSync(path.join(FOLDER, `${release}.json`), "utf8"),
  ) as KubeObject[];
  const all = <K extends keyof Kinds>(kind: K): Kinds[K][] =>
    objects.filter((object): object is Kinds[K] => object.kind === kind);
  return {
    release,
    objects,
    all,
    one(kind, name) {
      const found = all(kind).find(({ metadata }) => metadata.name === name);
      if (found === undefined) throw new Error(`${release} has no ${kind} ${name}`);
      return found;
    },
  };
}

export const recordings = (): Recording[] =>
  readdirSync(FOLDER).map((file) => recordingOf(path.basename(file, ".json")));
