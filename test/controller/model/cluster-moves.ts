/** What the rest of the cluster does: Jobs finish and go, people delete things, garbage is collected, time passes. */
import { PLACEHOLDER_ANNOTATION, RUN_ID_ANNOTATION } from "../../../src/api/names.ts";
import type { Job } from "../../../src/api/types.ts";
import { hasUnsettled } from "../../../src/domain/ledger/ledger.ts";
import { at, HOUR } from "../../../tools/samples/objects.ts";
import { deleteJob, deleteRecord, setJob, setOwner } from "./api-server.ts";
import { ledgerOf } from "./describe.ts";
import { once } from "./memo.ts";
import { aSecondLater, blame, may, type Move } from "./move.ts";
import { rivalMoves } from "./rival-moves.ts";
import type { Scenario, Cluster } from "./types.ts";

export function clusterMoves(cluster: Cluster, scenario: Scenario): Move[] {
  return [
    ...cluster.jobs.flatMap((job) => jobMoves(cluster, scenario, job)),
    ...podMoves(cluster),
    ...garbageMoves(cluster),
    ...peopleMoves(cluster, scenario),
    ...statusMoves(cluster, scenario),
    ...rivalMoves(cluster, scenario),
  ];
}

const fair = (label: string, cluster: Cluster): Move => ({ label, cluster, fault: false });
const fault = (label: string, cluster: Cluster): Move => ({ label, cluster, fault: true });

function isOurs(job: Job): boolean {
  return job.metadata.annotations?.[RUN_ID_ANNOTATION] !== undefined;
}

const OUTCOMES = ["Complete", "Failed"] as const;

/** No try follows a failed Job that is deleted before its end is recorded. */
function noteEarly(cluster: Cluster, { metadata }: Job): Cluster {
  const run = ledgerOf(cluster.record)?.runs.find(({ jobName }) => jobName === metadata.name);
  if (run === undefined || run.ended === true) return cluster;
  const created = cluster.created.map((one) =>
    one.job === metadata.name && one.outcome === "Failed"
      ? { ...one, deletedEarly: true as const }
      : one,
  );
  return { ...cluster, created };
}

function jobMoves(cluster: Cluster, scenario: Scenario, job: Job): Move[] {
  const { uid, deletionTimestamp } = job.metadata;
  if (!isOurs(job)) {
    if (!may(cluster, scenario, "foreignDeleted")) return [];
    return [
      fault("a person deletes the foreign Job", blame(deleteJob(cluster, job), "foreignDeleted")),
    ];
  }
  if (job.metadata.annotations?.[PLACEHOLDER_ANNOTATION] !== undefined) return [];
  if (job.status?.conditions !== undefined) {
    return deletionTimestamp === undefined
      ? [fair(`TTL deletes ${uid}`, deleteJob(noteEarly(cluster, job), job))]
      : [];
  }
  const mayFail = scenario.fails === true && deletionTimestamp === undefined;
  const list = (mayFail ? OUTCOMES : OUTCOMES.slice(0, 1)).map((type) => {
    // Before each deletion, which has a time long ago. So its next try is due at once.
    const time = at(type === "Complete" ? cluster.now : cluster.now - HOUR);
    const conditions = [{ type, status: "True", lastTransitionTime: time }];
    const status = { ...(type === "Complete" && { completionTime: time }), conditions };
    const ended = setJob(cluster, job, `${type} ${time}`, () => ({ status })).cluster;
    // A success from before a restore stays one.
    const created = ended.created.map((one, i) =>
      uid === `job-${i + 1}` && one.outcome !== "Complete" ? { ...one, outcome: type } : one,
    );
    const finished = scenario.fails === true ? { ...ended, created } : ended;
    const label = `${uid} ${type === "Complete" ? "finishes" : "fails"}`;
    return fair(label, scenario.slowPods === true ? finished : withoutPods(finished, uid));
  });
  if (deletionTimestamp === undefined && may(cluster, scenario, "killed")) {
    const next = blame(deleteJob(cluster, job), "killed");
    list.push(fault(`a person deletes ${uid}, which runs`, next));
  }
  return list;
}

/** Pods go when their Job has finished or is being deleted. */
function podMoves(cluster: Cluster): Move[] {
  return cluster.pods.flatMap(({ jobUid }) => {
    const job = cluster.jobs.find((j) => j.metadata.uid === jobUid);
    const ending =
      job === undefined ||
      job.metadata.deletionTimestamp !== undefined ||
      job.status?.conditions !== undefined;
    return ending ? [fair(`the pods of ${jobUid} are gone`, withoutPods(cluster, jobUid))] : [];
  });
}

function withoutPods(cluster: Cluster, jobUid: string): Cluster {
  return { ...cluster, pods: cluster.pods.filter((p) => p.jobUid !== jobUid) };
}

function garbageMoves(cluster: Cluster): Move[] {
  const orphaned = (owners: { uid: string }[] | undefined): boolean =>
    owners?.some((o) => o.uid !== cluster.owner?.metadata.uid) ?? false;
  const list: Move[] = [];
  const { record } = cluster;
  if (record?.metadata.deletionTimestamp === undefined && record !== undefined) {
    if (orphaned(record.metadata.ownerReferences)) {
      list.push(fair("the ledger is garbage", deleteRecord(cluster, record)));
    }
  }
  for (const job of cluster.jobs) {
    const { deletionTimestamp, ownerReferences, uid } = job.metadata;
    if (deletionTimestamp === undefined && orphaned(ownerReferences)) {
      list.push(fair(`${uid} is garbage`, deleteJob(cluster, job)));
    }
  }
  return list;
}

function peopleMoves(cluster: Cluster, scenario: Scenario): Move[] {
  const { owner, record } = cluster;
  const list: Move[] = [];
  if (owner !== undefined && may(cluster, scenario, "ownerDeleted")) {
    const next = blame(setOwner(cluster, owner, true), "ownerDeleted");
    list.push(fault("the LockedCronJob is deleted", next));
  }
  if (owner === undefined && may(cluster, scenario, "ownerCreated")) {
    const ownersMade = cluster.ownersMade + 1;
    // With one tick there are no tokens to compare, and a second moment would multiply the states.
    const later = scenario.times.length > 1 ? aSecondLater(cluster) : cluster;
    const next = setOwner({ ...later, ownersMade }, scenario.owner(ownersMade, later.now), false);
    list.push(fault("one of the same name is made", blame(next, "ownerCreated")));
  }
  if (owner !== undefined && may(cluster, scenario, "suspended")) {
    const next = once(owner, "suspend", () => ({
      ...owner,
      spec: { ...owner.spec, suspend: true },
    }));
    list.push(fault("a person suspends it", blame(setOwner(cluster, next, false), "suspended")));
  }
  if (owner !== undefined && may(cluster, scenario, "edited")) {
    const next = once(owner, "edit", () => ({
      ...owner,
      spec: { ...owner.spec, schedule: "45 * * * *", onScheduleChange: "CatchUp" as const },
    }));
    list.push(fault("a person edits it", blame(setOwner(cluster, next, false), "edited")));
  }
  const unfinished = (ledgerOf(record)?.runs ?? []).some(hasUnsettled);
  if (
    record !== undefined &&
    record.metadata.deletionTimestamp === undefined &&
    (unfinished || reported(cluster)) &&
    may(cluster, scenario, "ledgerDeleted")
  ) {
    const next = blame(deleteRecord(cluster, record), "ledgerDeleted");
    list.push(fault("a person deletes the ledger", next));
  }
  return list;
}

/** Whether the status says what a new ledger has to know. */
function reported({ owner, record }: Cluster): boolean {
  const { status } = owner ?? {};
  const ledger = ledgerOf(record);
  return (
    status !== undefined &&
    status.token === ledger?.token &&
    status.lastScheduleTime === at(ledger?.lastTick ?? 0)
  );
}

/** Of all that a status says only what a lost ledger is rebuilt from matters here. */
function statusMoves(cluster: Cluster, scenario: Scenario): Move[] {
  const { owner, record } = cluster;
  const ledger = ledgerOf(record);
  const { ledgerDeleted = 0, ownerDeleted = 0 } = scenario.faults;
  if (ledgerDeleted + ownerDeleted === 0 || owner === undefined) return [];
  if (scenario.noStatus === true) return [];
  if (ledger?.owner !== owner.metadata.uid) return [];
  const { lastLaunched } = ledger;
  const lastScheduleTime = lastLaunched === undefined ? undefined : at(lastLaunched);
  if (owner.status?.token === ledger.token && owner.status.lastScheduleTime === lastScheduleTime) {
    return [];
  }
  const { token } = ledger;
  const next = once(owner, `${token} ${lastScheduleTime}`, () => ({
    ...owner,
    status: { token, ...(lastScheduleTime === undefined ? {} : { lastScheduleTime }) },
  }));
  return [fair("the status is written", { ...cluster, owner: next })];
}

export function clockMoves(cluster: Cluster, { times }: Scenario): Move[] {
  const next = times.find((time) => time > cluster.now);
  return next === undefined
    ? []
    : [{ ...fair(`it is ${at(next)}`, { ...cluster, now: next }), clock: true }];
}
