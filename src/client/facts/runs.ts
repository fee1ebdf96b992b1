/** The runs that are active, and the requests that wait. The status tells of them seconds later than the ledger. */
import { FROM_CRON_JOB } from "../../api/cron-job.ts";
import { PLACEHOLDER_ANNOTATION } from "../../api/names.ts";
import type { Job, LockedCronJob } from "../../api/types.ts";
import { activeOf } from "../../domain/job/active.ts";
import { jobBeforeTry, manualOfTry } from "../../domain/ledger/retries.ts";
import { aliasOf, manualJobName } from "../../domain/ledger/run-kind.ts";
import { parseTime } from "../../base/text.ts";
import { externalJobsOf } from "./external.ts";
import type { Seen } from "./records.ts";
import { conditionOf } from "../../domain/objects/conditions.ts";
import { Reason } from "../../api/reasons.ts";

export interface OpenRun {
  job: string;
  /** The scheduled time, ms. Only the ledger has it. */
  tick?: number;
  /** The operator has begun to stop it. Only the ledger has it. */
  isEnding?: boolean;
  /** Only of an external Job: its name in a stop request, and what stands for its replica. */
  alias?: string;
  replica?: string;
}

/** Without those that are over, and whose locks lock.atLeastSeconds keeps. */
export function openRuns({ object, ledger, unrecorded = [] }: Seen): OpenRun[] {
  const external = (job: string, uid: string): OpenRun => ({
    job,
    alias: aliasOf(object.metadata.name, uid),
    replica: FROM_CRON_JOB,
  });
  if (ledger === undefined) {
    const names = externalJobsOf(object);
    return (object.status?.active ?? []).map(({ name, uid = "" }) =>
      names.includes(name) ? external(name, uid) : { job: name },
    );
  }
  return activeOf({ owner: object, ledger }).flatMap((one): OpenRun | [] => {
    if (one.by === "operator") {
      const { tick, ended, stop } = one.run;
      return ended === true ? [] : { job: one.name, tick, isEnding: stop !== undefined };
    }
    if (one.by !== "person" || one.entry === undefined || unrecorded.includes(one.name)) return [];
    const { name, uid, tick, isStopped } = one.entry;
    return { ...external(name, uid), tick, isEnding: isStopped === true };
  });
}

/** What the stop annotation calls it. */
export const stopNameOf = ({ alias, job }: OpenRun): string => alias ?? job;

/** A placeholder only holds the name of a run that was given up. */
export const isRun = ({ metadata }: Job): boolean =>
  metadata.annotations?.[PLACEHOLDER_ANNOTATION] === undefined;

export interface WaitingTry extends Required<Pick<OpenRun, "job" | "tick">> {
  /** The Job that it repeats. Only the ledger has its name. */
  failedJob?: string | undefined;
}

/** The tries that wait for their delay, or for other runs. Without the ledger, only the first one is known. */
export function waitingTries({ object, ledger }: Seen): WaitingTry[] {
  const { metadata, status } = object;
  if (ledger !== undefined) {
    return (ledger.retries ?? []).map((retry) => ({
      job: manualJobName(metadata.name, manualOfTry(retry), retry.tick),
      tick: retry.tick,
      failedJob: jobBeforeTry(metadata.name, retry),
    }));
  }
  return (status?.waiting ?? []).flatMap(({ source, job = "", scheduledTime }) =>
    source === "Retry" && !status?.active?.some(({ name }) => name === job)
      ? [{ job, tick: parseTime(scheduledTime) }]
      : [],
  );
}

/** The operator reports that the pod of an active run does not start. */
export const hasPendingPod = (object: LockedCronJob): boolean =>
  conditionOf(object, "Ready")?.reason === Reason.PodsPending;
