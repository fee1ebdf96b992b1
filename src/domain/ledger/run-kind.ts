/** This file names the Jobs of manual runs, and tells from a record what kind of run it is. Pure. */
import type { Manual } from "../formats/run.ts";
import { hash32 } from "../../base/hash.ts";
import { FROM_CRON_JOB } from "../../api/cron-job.ts";

const LETTERS = { trigger: "m", backfill: "b", retry: "r" } as const;

export const MANUAL_KINDS = Object.keys(LETTERS) as readonly Manual["kind"][];

const KIND_BY_LETTER = new Map(MANUAL_KINDS.map((kind) => [LETTERS[kind] as string, kind]));

/** The Job of the run that a trigger starts. */
export const triggeredJob = (name: string, id: string): string =>
  manualJobName(name, { id, kind: "trigger" }, 0);

/**
 * The name of a manual run's Job: `<name>-m…`, `<name>-b…` or `<name>-r…` with nine characters of a hash. It is not longer than the name of a
 * scheduled Job. Every replica finds the same name for the same request.
 */
export function manualJobName(name: string, { id, kind }: Manual, tick: number): string {
  const what = kind === "trigger" ? id : `${id}@${tick}`;
  const bits = (BigInt(hash32(`${what}|1`)) << 32n) | BigInt(hash32(`${what}|2`));
  const digits = bits.toString(36).padStart(13, "0").slice(-9);
  return `${name}-${LETTERS[kind]}${digits}`;
}

/**
 * The name that an external Job would have as a trigger. Its own name may look like anything, and may return: a stop of Monday's
 * `bill-manual` must not end Tuesday's.
 */
export const aliasOf = (name: string, jobUid: string): string => triggeredJob(name, jobUid);

/** A line of the history, a decision, or an active run. */
export interface RunRecord {
  job?: string | undefined;
  replica?: string | undefined;
}

/** Whether the record is of an external Job: see external-jobs.ts. */
export const isExternal = ({ replica }: RunRecord): boolean => replica === FROM_CRON_JOB;

/**
 * What has asked for a run; undefined for the first Job of a scheduled time. An external Job counts as a trigger, whatever its name.
 * @param name of the LockedCronJob. A record without `replica` needs it: a person's Job `bill-x-redo202701` ends like a try of `bill-x`
 */
export function kindOfRun(run: RunRecord, name?: string): Manual["kind"] | undefined {
  if (isExternal(run)) return "trigger";
  const { job = "" } = run;
  // The history of a renamed job also has Jobs with its former name.
  const isOwnName = name !== undefined && run.replica === undefined && job.startsWith(`${name}-`);
  const suffix = job.slice(isOwnName ? name.length : job.lastIndexOf("-"));
  // A proof asks this of each line several times, and nearly all are scheduled runs, which have a digit here.
  const kind = KIND_BY_LETTER.get(suffix.charAt(1));
  return kind !== undefined && /^-[0-9a-z]{10}$/.test(suffix) ? kind : undefined;
}
