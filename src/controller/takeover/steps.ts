/** The writes for a CronJob that is taken over. */
import type { CronJob, Takeover } from "../../api/cron-job.ts";
import { PERSON_MANAGERS } from "../../api/managers.ts";
import { keyOf, splitKey, type Key } from "../../api/names.ts";
import type { Job, LockedCronJob } from "../../api/types.ts";
import { present } from "../../base/present.ts";
import { isAlive } from "../../domain/decide/types.ts";
import { trialJob } from "../../domain/job/trial.ts";
import { isUnderWay, UNMARKED } from "../../domain/objects/move-mark.ts";
import type { TakeoverFacts, TakeoverStep } from "../../domain/takeover/facts.ts";
import { holdIn, timeOrNone, type Hold } from "../../domain/takeover/hold.ts";
import { ownership } from "../../domain/takeover/jobs.ts";
import { leaseIn } from "../../domain/takeover/lease.ts";
import type { ControllerLease } from "../../domain/takeover/reference.ts";
import { versionOf } from "../../domain/job/provider.ts";
import { endedHold, isCopy, isGoingBack, isOrphan } from "../../domain/takeover/takeover.ts";
import { statusPatch, type StatusNews } from "../../domain/takeover/true-status.ts";
import { refusalOfJob } from "../../kube/dry-run.ts";
import { resources, undefinedIfGone, type KubeClient } from "../../kube/index.ts";
import type { ObjectKey } from "../../kube/resources.ts";
import type { Jobs, Ledgers } from "../ports/interfaces.ts";
import { referenceTo } from "../ledger/object.ts";
import { withTemplate } from "../caches/templates.ts";
import type { SharedOptions } from "../context/options.ts";
import type { References } from "./references.ts";

export type Write = Exclude<TakeoverStep, { do: "nothing" }>;

export interface StepParts {
  references: References;
  ledgers: Pick<Ledgers, "cached" | "read">;
  jobs: Pick<Jobs, "cached" | "read" | "delete">;
}

type StepOptions = Pick<SharedOptions, "client" | "correctedClock">;

/** A cache that has a Job so young as running is right, ms. */
const NEW_JOB_MS = 2_000;

/** ORDER: before a CronJob changes hands. With an old copy, this replica would undo what another one has done. */
export async function isUpToDate(
  { client, correctedClock }: StepOptions,
  { references, ledgers, jobs }: StepParts,
  cronJob: Key,
  step: Write,
): Promise<boolean> {
  const { namespace, name } = splitKey(cronJob);
  if (step.do === "status" && !step.isNew) {
    // The controller would remove a Job that has ended, and an old cache would add it again and again.
    for (const job of step.news.active ?? []) {
      if (correctedClock.now() - job.createdAt < NEW_JOB_MS) continue;
      const live = await jobs.read(namespace, job.name);
      if (live?.uid !== job.uid || live.outcome !== undefined) return false;
    }
    return true;
  }
  const hasLease = leaseIn(references.objectsOf(cronJob)?.takeover) !== undefined;
  if (step.do === "wake" || (step.do === "lease" && step.lease && hasLease)) return true;
  const key = keyOf(namespace, step.by);
  const wishOf = (owner: LockedCronJob | undefined): string =>
    isAlive(owner) ? `${versionOf(owner)} ${isCopy(owner)} ${isGoingBack(owner)}` : "";
  const owner = references.unresolved.cached(key);
  const version = ledgers.cached(key)?.resourceVersion;
  const live = await references.unresolved.read(key);
  if (wishOf(owner) !== wishOf(live)) return false;
  if (step.do === "collect") {
    // ORDER: the LockedCronJob first. It has this finalizer until its Takeover has lost its owner.
    if (live?.metadata.finalizers?.includes("orphan") === true) return false;
    const selection = { namespace, fieldSelector: `metadata.name=${name}` };
    if ((await client.list(resources.takeovers, selection)).items.some(isOrphan)) return false;
    // ORDER: the hold last. A reference that has given the CronJob back leaves its Jobs there, and another replica ends the hold
    // before it drops an orphaned Takeover. With the hold first, both could change between the reads, and look like a cascade.
    const { uid } = holdIn(await client.get(resources.cronJobs, { namespace, name })) ?? {};
    return step.jobs.every(({ ownerUid }) => ownerUid === uid);
  }
  if (!isAlive(owner) || (step.do !== "release" && step.do !== "lease")) return true;
  return (await ledgers.read(key))?.resourceVersion === version;
}

function patchStatus(
  client: KubeClient,
  cronJob: CronJob,
  news: StatusNews,
  hold?: Hold | null,
): Promise<unknown> {
  const { namespace, name } = cronJob.metadata;
  const patch = { type: "merge", body: statusPatch(cronJob, news, hold) } as const;
  const how = { subresource: "status", metadataOnly: true } as const;
  return client.patch(resources.cronJobs, { namespace, name }, patch, how);
}

/** @param lease undefined: the policy refuses the controller without an end */
export function patchLease(
  client: KubeClient,
  place: ObjectKey,
  lease: ControllerLease | undefined,
  resourceVersion?: string,
): Promise<Takeover> {
  const { until = 0, settled = 0 } = lease ?? {};
  const spec = { until: timeOrNone(until) ?? null, settled: timeOrNone(settled) ?? null };
  const body = { metadata: present({ resourceVersion }), spec };
  return client.patch(resources.takeovers, place, { type: "merge", body });
}

/** @returns why the API server refuses the Jobs of a reference, which then takes nothing over */
export async function carryOut(
  o: StepOptions,
  parts: StepParts,
  key: Key,
  f: TakeoverFacts,
  step: Exclude<Write, { do: "probe" }>,
): Promise<string | undefined> {
  const [{ client }, place, cronJob] = [o, splitKey(key), f.cronJob as CronJob];
  const { uid = "", resourceVersion = "" } = f.takeover?.metadata ?? {};
  switch (step.do) {
    case "take":
      return take(o, parts, cronJob, step);
    case "status":
      await patchStatus(client, cronJob, step.news, step.hold);
      break;
    case "lease":
      await undefinedIfGone(patchLease(client, place, step.lease, resourceVersion));
      break;
    case "adopt": {
      const { namespace, name, uid: job } = step.job;
      const body = { metadata: { uid: job, ...ownership(step.owner, cronJob) } };
      await undefinedIfGone(
        client.patch(resources.jobs, { namespace, name }, { type: "merge", body }),
      );
      break;
    }
    case "collect":
      // In the foreground, a Job stays in status.active until its pods are gone.
      for (const job of step.jobs) await parts.jobs.delete(job, "Foreground");
      break;
    case "release": {
      const ended = endedHold(step.by, step.isLeftByDeleted ? step.until : 0);
      await patchStatus(client, cronJob, { lastScheduleTime: step.until }, ended);
      break;
    }
    case "drop":
      await undefinedIfGone(
        client.delete(resources.takeovers, place, { preconditions: { uid, resourceVersion } }),
      );
      break;
    case "wake":
      await patchStatus(client, cronJob, {}, null);
      break;
    case "endMove":
    case "markAsCopy":
      await endMove(client, place, step, f.cronJob);
  }
  return undefined;
}

/** It writes in the name of the command, whose fields the operator releases, so that no deploy conflicts with them. */
async function endMove(
  client: KubeClient,
  place: ObjectKey,
  { do: kind, owner, annotations, resumes }: Extract<Write, { annotations: object }>,
  cronJob: CronJob | undefined,
): Promise<void> {
  // The status of a job that goes on is being written just now, and a mark alone undoes nobody's change.
  const { uid, resourceVersion } = owner.metadata;
  const metadata = { ...(kind === "endMove" ? { resourceVersion } : { uid }), annotations };
  const body = { metadata, ...(resumes && { spec: { suspend: false } }) };
  const how = { fieldManager: PERSON_MANAGERS.commandLine, metadataOnly: true } as const;
  await client.patch(resources.lockedCronJobs, place, { type: "merge", body }, how);
  if (kind !== "endMove" || !isUnderWay(cronJob)) return;
  const unmarked = { metadata: { annotations: UNMARKED } };
  const inStatus = { subresource: "status", metadataOnly: true } as const;
  await client.patch(resources.cronJobs, place, { type: "merge", body: unmarked }, inStatus);
}

async function take(
  { client, correctedClock }: StepOptions,
  { references }: StepParts,
  cronJob: CronJob,
  { by, owner, lease, needsTrial }: Extract<Write, { do: "take" }>,
): Promise<string | undefined> {
  const { namespace, name } = cronJob.metadata;
  const resolved = references.owners.cached(keyOf(namespace, by));
  if (needsTrial && resolved !== undefined) {
    const whole = await withTemplate(client, resolved);
    const refusal = await refusalOfJob(client, () => trialJob(whole, correctedClock.now()) as Job);
    if (refusal !== undefined) return refusal;
  }
  const metadata = { namespace, name, ownerReferences: [referenceTo(owner)] };
  const spec = present({ holder: by, until: lease && timeOrNone(lease.until) });
  await client.create(resources.takeovers, { metadata, spec } as Takeover);
  return undefined;
}
