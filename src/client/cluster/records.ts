/** Reads the ledger and the history of a job from the API server. */
import { NAME_LABEL } from "../../api/names.ts";
import type { HistoryObject, LockedCronJob } from "../../api/types.ts";
import { addRuns } from "../../domain/history/history.ts";
import type { HistoryContents } from "../../domain/formats/history.ts";
import { runsOfLines } from "../../domain/formats/past-run.ts";
import { hasInheritedTimes, timesFrom } from "../../domain/schedule/spec.ts";
import { withExternalJob } from "../../domain/ledger/external-jobs.ts";
import { unrecordedJobs } from "../../domain/takeover/external.ts";
import { externalJobsIn, isMadeFrom } from "../../domain/takeover/foreign-job.ts";
import { withReference } from "../../domain/takeover/reference.ts";
import { hasReason, undefinedIfForbidden, undefinedIfGone } from "../../kube/errors.ts";
import { resources } from "../../kube/kinds.ts";
import type { KubeClient } from "../../kube/verbs.ts";
import { ownLedger, readLedger, withPresentSchedule } from "./ask.ts";
import { commandFor } from "../text/reader.ts";
import type { Records, Seen, Readable } from "../facts/records.ts";
import { isRun } from "../facts/runs.ts";
import { find } from "../facts/find.ts";

/**
 * The newest runs are in the ledger. The History object gets them later.
 * @param historyIn Node and browsers unpack that object in different ways
 * @param findOne for many jobs, see together.ts
 */
export async function readKept(
  client: KubeClient,
  stored: LockedCronJob,
  historyIn: (stored: HistoryObject | undefined) => Promise<HistoryContents>,
  findOne = find,
): Promise<HistoryContents & Seen> {
  return readRuns(client, await withPresentSchedule(client, stored), historyIn, findOne);
}

/** The same without a look at the CronJob of a reference, for callers that need no schedule. */
export async function readRuns(
  client: KubeClient,
  object: LockedCronJob,
  historyIn: (stored: HistoryObject | undefined) => Promise<HistoryContents>,
  findOne = find,
): Promise<HistoryContents & Seen> {
  const named = { client, ...object.metadata };
  // ORDER: object, ledger, history. Each is at least as new as the one before, so no request and no run is between two of them.
  const ledger = ownLedger(object, await findOne(named, resources.ledgers));
  const kept = await historyIn(await findOne(named, resources.histories));
  return { object, ledger, ...kept, ...addRuns(kept, ledger?.past?.lines ?? []) };
}

/** For a request that cannot be checked without them. @param why for people who may not read them */
export async function requireRecords(
  reading: Promise<HistoryContents & Seen>,
  why: string,
): Promise<Records> {
  const { object, ledger, runs } = await reading.catch((error: unknown) => {
    if (!hasReason(error, "Forbidden")) throw error;
    throw new Error(`${error.message}. ${why}. Ask for the role view`, { cause: error });
  });
  if (ledger === undefined) {
    throw new Error(
      `the operator has no record of the runs of ${object.metadata.name}. See ${commandFor(object.metadata, "status")}`,
    );
  }
  return { object, ledger, past: runsOfLines(runs) };
}

/** As much of the records as the person may read. */
export async function readAllowed(
  client: KubeClient,
  object: LockedCronJob,
  historyIn: (stored: HistoryObject | undefined) => Promise<HistoryContents>,
): Promise<Readable> {
  const kept = await undefinedIfForbidden(readKept(client, object, historyIn));
  return kept === undefined
    ? { object, ledger: await readLedger(client, object) }
    : { object: kept.object, ledger: kept.ledger, past: runsOfLines(kept.runs) };
}

/** With all else that tells what a backfill of this job would repeat. */
export const withBackfillFacts = async <Read extends Seen>(
  client: KubeClient,
  seen: Read,
  historyIn: (stored: HistoryObject | undefined) => Promise<HistoryContents>,
): Promise<Read & Pick<Records, "source">> =>
  withSource(client, await withUnrecordedJobs(client, seen), historyIn);

/**
 * With the Jobs from its CronJob that no replica has recorded yet, as active ones. While the operator is down, a person repairs the
 * night with `kubectl create job --from`, and a colleague backfills or retries it. A person who may not list Jobs gets the ledger as it is.
 */
export async function withUnrecordedJobs<Read extends Seen>(
  client: KubeClient,
  stored: Read,
): Promise<Read> {
  const seen = await withJobsOfClaims(client, stored);
  const { object, ledger } = seen;
  const { cronJobRef } = object.spec;
  if (cronJobRef === undefined || ledger === undefined) return seen;
  const selection = { namespace: object.metadata.namespace, labelSelector: `!${NAME_LABEL}` };
  const { items = [] } = (await undefinedIfForbidden(client.list(resources.jobs, selection))) ?? {};
  const named = unrecordedJobs(object, ledger, externalJobsIn(items, cronJobRef.name));
  const key = { namespace: selection.namespace, name: cronJobRef.name };
  const cronJob =
    named[0] && (await undefinedIfForbidden(undefinedIfGone(client.get(resources.cronJobs, key))));
  // Without the CronJob, the name of the owner has to do. A needless warning is better than a repetition.
  const jobs = named.filter((job) => cronJob === undefined || isMadeFrom(cronJob, job));
  const added = jobs.reduce(
    (next, { name, uid, createdAt }) => withExternalJob(next, { name, uid, tick: createdAt }),
    ledger,
  );
  return { ...seen, ledger: added, unrecorded: jobs.map(({ name }) => name) };
}

/** A replica has created the Job of a backfill, and was killed before it recorded that. Such a run no longer waits. */
async function withJobsOfClaims<Read extends Seen>(client: KubeClient, seen: Read): Promise<Read> {
  const { object, ledger } = seen;
  if (ledger === undefined) return seen;
  const { namespace } = object.metadata;
  const runs = ledger.runs.map(async (run) => {
    if (run.jobUID !== undefined || run.manual?.kind !== "backfill") return run;
    const job = await undefinedIfForbidden(
      find({ client, namespace, name: run.jobName }, resources.jobs),
    );
    return job && isRun(job) ? { ...run, jobUID: job.metadata.uid } : run;
  });
  return { ...seen, ledger: { ...ledger, runs: await Promise.all(runs) } };
}

/**
 * With the records of the job that it has its times from, through all steps. They stay absent if one of those jobs is missing, or may
 * not be read.
 * @param followers the names so far, which end a cycle
 */
async function withSource<Read extends Seen>(
  client: KubeClient,
  seen: Read,
  historyIn: (stored: HistoryObject | undefined) => Promise<HistoryContents>,
  followers: readonly string[] = [],
): Promise<Read & Pick<Records, "source">> {
  const { metadata, spec } = seen.object;
  const name = timesFrom(spec);
  if (name === undefined || followers.includes(name)) return seen;
  const named = { client, namespace: metadata.namespace, name };
  const found = await undefinedIfForbidden(find(named, resources.lockedCronJobs));
  const read = found && (await readAllowed(client, withReference(found), historyIn));
  const { ledger, past } = read ?? {};
  if (read === undefined || ledger === undefined || past === undefined) return seen;
  const source = await withSource(client, { ...read, ledger, past }, historyIn, [
    ...followers,
    metadata.name,
  ]);
  const isComplete = source.source !== undefined || !hasInheritedTimes(source.object.spec);
  return isComplete ? { ...seen, source } : seen;
}
