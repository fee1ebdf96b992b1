/** What a move has to know of the cluster, and wait for. */
import { setTimeout as sleep } from "node:timers/promises";
import { conditionOf } from "../../domain/condition-of.ts";
import { viewOf } from "../../domain/job.ts";
import { parseLedger } from "../../domain/ledger-json.ts";
import { parseTime } from "../../domain/text.ts";
import { handOverAt } from "../../domain/backlog.ts";
import type { CronJob } from "../../api/cron-job.ts";
import { isAllowed, type Right } from "../../kube/rights.ts";
import { cronJobs, jobs, ledgers, lockedCronJobs, type Named } from "../cluster.ts";
import type { Io } from "../command.ts";

export interface Move extends Named {
  io: Pick<Io, "out" | "error" | "now">;
}

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const LOOK_MS = 1_000;
/** Until then, a replica that watches the namespace has answered. */
const ANSWER_MS = 60_000;

/** Waits until no replica can start a run any more. */
export async function isSuspended({ client, namespace, name, io }: Move): Promise<void> {
  const until = io.now() + ANSWER_MS;
  for (;;) {
    const object = await client.get(lockedCronJobs, { namespace, name });
    const condition = conditionOf(object, "Suspended");
    const isSeen = condition?.observedGeneration === object.metadata.generation;
    if (isSeen && condition?.status === "True") return;
    if (io.now() > until && isSeen) {
      const why = conditionOf(object, "Ready")?.message;
      throw new Error(`the operator cannot suspend LockedCronJob ${name}: ${why}`);
    }
    if (io.now() > until) {
      throw new Error(
        `no replica of the operator has seen LockedCronJob ${name} for a minute. Does one run, and watch namespace ${namespace}? ` +
          "Start the operator, and repeat this command",
      );
    }
    await sleep(LOOK_MS);
  }
}

/** Waits until no run is active. `active` names their Jobs. */
export async function haveEnded({ io }: Move, active: () => Promise<string[]>): Promise<void> {
  const told = new Set<string>();
  for (;;) {
    const names = await active();
    if (names.length === 0) return;
    for (const name of names) {
      if (!told.has(name)) await io.out(`   Job ${name} is still running.\n`);
      told.add(name);
    }
    await sleep(LOOK_MS);
  }
}

export async function activeJobsOf(
  { client, namespace }: Move,
  cronJob: CronJob,
): Promise<string[]> {
  const { items } = await client.list(jobs, { namespace });
  return items
    .map(viewOf)
    .filter(({ ownerUid, outcome }) => ownerUid === cronJob.metadata.uid && outcome === undefined)
    .map(({ name }) => name);
}

/** Also those whose Job is still to be created. */
export async function activeRunsOf(move: Move): Promise<string[]> {
  const { status } = await move.client.get(lockedCronJobs, move);
  return (status?.active ?? []).map(({ name }) => name);
}

/** The last scheduled time of the CronJob, ms. Its status can be older than its newest Job. Without a run, its creation. */
export async function lastTimeOf({ client, namespace, name, io }: Move): Promise<number> {
  const { metadata, status } = await client.get(cronJobs, { namespace, name });
  const { items } = await client.list(jobs, { namespace });
  const times = items
    .filter((job) => job.metadata.ownerReferences?.some(({ uid }) => uid === metadata.uid))
    .map((job) => Number(job.metadata.name?.slice(name.length + 1)))
    .map((minute) => minute * MINUTE_MS)
    // People create Jobs as well, and may put any number there.
    .filter((time) => time <= io.now() + HOUR_MS);
  return Math.max(
    parseTime(metadata.creationTimestamp),
    parseTime(status?.lastScheduleTime),
    ...times,
  );
}

/** The last scheduled time that the operator has decided, ms; or since when the schedule counts. */
export async function decidedUntil({ client, namespace, name }: Move): Promise<number> {
  const { spec } = await client.get(ledgers, { namespace, name });
  const parsed = parseLedger(spec.contents);
  if (!parsed.ok) throw new Error(`cannot read Ledger ${name}: ${parsed.message}`);
  return handOverAt(parsed.ledger);
}

/** Asked before anything changes. The role `edit` may not write the status of CronJobs. */
export async function may(
  { client, namespace }: Move,
  right: Omit<Right, "namespace">,
): Promise<void> {
  if (await isAllowed(client, { namespace, ...right })) return;
  const what = [right.resource, right.subresource].filter(Boolean).join("/");
  throw new Error(
    `you may not ${right.verb} ${what} in namespace ${namespace}. The CronJob learns its last run that way. Nothing was changed`,
  );
}
