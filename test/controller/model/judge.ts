/** What must hold in the end, judged on a state. What must never happen is judged where it would, in api-server.ts. */
import { LAUNCH_FINALIZER } from "../../../src/api/names.ts";
import type { ObjectMeta } from "../../../src/api/types.ts";
import { runOfLine } from "../../../src/domain/formats/past-run.ts";
import { hasUnsettled } from "../../../src/domain/ledger/ledger.ts";
import type { Run } from "../../../src/domain/formats/run.ts";
import { holderOf } from "../../../src/domain/ledger/lock-terms.ts";
import { HOUR, NOON } from "../../../tools/samples/objects.ts";
import { ledgerOf } from "./describe.ts";
import { KEY } from "./stores.ts";
import type { Cluster } from "./types.ts";

/**
 * Every tick that is due was launched or is recorded as one that will not run; or a Job was refused and waits to be tried
 * again, of which the ledger says why and when, and what comes after it waits with it. A Job that a restore has
 * taken away needs a record, too.
 */
export function isDecided(cluster: Cluster): boolean {
  const { owner, created, recorded, owed, now } = cluster;
  // What is due after an edit is judged in test/simulation.
  const { suspend, onScheduleChange } = owner?.spec ?? {};
  if (owner === undefined || suspend === true || onScheduleChange !== undefined) return true;
  const { uid, creationTimestamp } = owner.metadata;
  const ledger = ledgerOf(cluster.record);
  if (ledger?.owner === uid && ledger.runs.some((r) => waits(r, now))) return true;
  if (ledger?.retries?.some(({ at }) => at <= now) === true || lacksTry(cluster)) return false;
  const since = owed.owner === uid ? owed.since : Date.parse(creationTimestamp);
  for (let tick = NOON; tick <= now; tick += HOUR) {
    if (tick <= since || recorded.includes(tick)) continue;
    if (!created.some((c) => c.tick === tick && c.lost !== true)) return false;
  }
  return true;
}

/** A failed run has its next try, or that waits, or is recorded as one that will not run. A restore or a deletion may cancel it. */
function lacksTry({ owner, created, recorded, record, faults }: Cluster): boolean {
  const { limit = 0 } = owner?.spec.retry ?? {};
  const { runs = [], retries = [], past } = ledgerOf(record) ?? {};
  if (faults.restored + faults.ledgerDeleted > 0) return false;
  const failed =
    past?.lines.map(runOfLine).flatMap((run) => (run?.outcome === "Failed" ? run.job : [])) ?? [];
  return created.some(
    ({ tick, job, n = 1, deletedEarly }) =>
      failed.includes(job) &&
      deletedEarly !== true &&
      n <= limit &&
      !recorded.includes(tick) &&
      ![...runs, ...retries].some((one) => one.tick === tick) &&
      !created.some((next) => next.tick === tick && next.n === n + 1),
  );
}

/** Nothing bears our finalizer and no run is open, or only until a refused Job is tried again. */
export function isClean(cluster: Cluster): boolean {
  const holds = ({ finalizers = [] }: ObjectMeta): boolean => finalizers.includes(LAUNCH_FINALIZER);
  if (cluster.jobs.some((j) => holds(j.metadata))) return false;
  const runs = ledgerOf(cluster.record)?.runs ?? [];
  const isLeft = (holder = ""): boolean =>
    holder.startsWith(KEY) && !runs.some((r) => holderOf(KEY, r.lockValue) === holder);
  if (cluster.fences.some(({ spec }) => isLeft(spec.holder))) return false;
  if (cluster.record === undefined) return true;
  if (!runs.every((run) => waits(run, cluster.now))) return false;
  if (!holds(cluster.record.metadata) || runs.some(hasUnsettled)) return true;
  // A ledger that was deleted serves on until its last run has ended.
  return cluster.record.metadata.deletionTimestamp !== undefined && runs.length > 0;
}

function waits({ refusal }: Run, now: number): boolean {
  return refusal !== undefined && refusal.retryAt > now;
}
