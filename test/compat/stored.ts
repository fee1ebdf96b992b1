/** What the releases have stored, as record.ts has kept it. */
import { existsSync, globSync, readFileSync } from "node:fs";
import path from "node:path";
import type { CronJob, Takeover } from "../../src/api/cron-job.ts";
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
  CronJob: CronJob;
  History: HistoryObject;
  Job: Job;
  Lease: Lease;
  Ledger: StoredRecord;
  LockedCronJob: LockedCronJob;
  Mutex: StoredRecord;
  Takeover: Takeover;
}

export interface Recording {
  release: string;
  objects: readonly KubeObject[];
  /** The texts in Redis, by their keys. */
  marks: Readonly<Record<string, string>>;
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
  const marks = path.join(FOLDER, "marks", `${release}.json`);
  return {
    release,
    objects,
    marks: existsSync(marks) ? JSON.parse(readFileSync(marks, "utf8")) : {},
    all,
    one(kind, name) {
      const found = all(kind).find(({ metadata }) => metadata.name === name);
      if (found === undefined) throw new Error(`${release} has no ${kind} ${name}`);
      return found;
    },
  };
}

export const recordings = (): Recording[] =>
  globSync("*.json", { cwd: FOLDER }).map((file) => recordingOf(path.basename(file, ".json")));
