/**
 * The API server as the model has it: what each request does to the cluster, with resourceVersions, uids and finalizers as
 * the real one has them. Two invariants are judged here, at the moment a Job is made: no second one for a tick, no two
 * runs at once; and that a token never goes back.
 */
import {
  LAUNCH_FINALIZER,
  MANUAL_ANNOTATION,
  NAME_LABEL,
  PLACEHOLDER_ANNOTATION,
  RUN_ID_ANNOTATION,
  runIdOf,
  TICK_ANNOTATION,
  TOKEN_ANNOTATION,
} from "../../../src/api/names.ts";
import type { Job, StoredRecord, LockedCronJob, ObjectMeta } from "../../../src/api/types.ts";
import { at, HOUR } from "../../../tools/samples/objects.ts";
import { ledgerOf } from "./describe.ts";
import { once } from "./memo.ts";
import { withRecords } from "./records.ts";
import { raise } from "./redis.ts";
import { brokenByRival, podsNamed, rivalLedger } from "./rival.ts";
import type { Answer, Created, Failure, Redis, Request, WatchEvent, Cluster } from "./types.ts";

type Served = { cluster: Cluster; answer: Answer };

const ANSWERS = {};
const failed = (cluster: Cluster, failure: Failure): Served => ({
  cluster,
  answer: once(ANSWERS, failure, () => ({ failed: failure })),
});
const ok = (object: object | undefined): Answer =>
  once(object ?? ANSWERS, "ok", () => ({ ok: object }));
const found = (cluster: Cluster, object: object | undefined): Served =>
  object === undefined ? failed(cluster, "NotFound") : { cluster, answer: ok(object) };

export function serve(cluster: Cluster, request: Request): Served {
  switch (request.verb) {
    case "elect":
      return { cluster, answer: { elected: "won" } };
    case "recall":
      return { cluster, answer: recalled(cluster, request.of) };
    case "raise":
      return { cluster: raise(cluster, request), answer: ok(undefined) };
    case "get":
      if (request.of === "owner") return found(cluster, cluster.owner);
      if (request.of === "record") return found(cluster, cluster.record);
      if (request.of === "fence") return found(cluster, fenceNamed(cluster, request.name));
      if (request.of === "rival") return found(cluster, rivalLedger(cluster));
      return found(cluster, jobNamed(cluster, request.name));
    case "list":
      return { cluster, answer: { ok: listed(cluster, request) } };
    case "create":
      if (request.of === "fence") return writeFence(cluster, request.body, "create");
      return request.of === "record"
        ? createRecord(cluster, request.body)
        : createJob(cluster, request.body);
    case "update":
      if (request.of === "fence") return writeFence(cluster, request.body, "update");
      return updateRecord(cluster, request.body);
    case "unhold": {
      const job = jobNamed(cluster, request.name);
      if (job === undefined) return failed(cluster, "NotFound");
      if (job.metadata.uid !== request.uid) return failed(cluster, "Conflict");
      if (!(job.metadata.finalizers ?? []).includes(LAUNCH_FINALIZER)) return found(cluster, job);
      return setJob(cluster, job, "unhold", ({ metadata }) => ({
        metadata: withoutFinalizer(metadata),
      }));
    }
    case "delete": {
      const job = jobNamed(cluster, request.name);
      if (job === undefined) return failed(cluster, "NotFound");
      if (job.metadata.uid !== request.uid) return failed(cluster, "Conflict");
      return { cluster: deleteJob(cluster, job), answer: ok(undefined) };
    }
  }
}

function recalled({ redis }: Cluster, of: keyof Redis): Answer {
  return ok(once(ANSWERS, `${of} ${redis?.[of]}`, () => ({ [of]: redis?.[of] })));
}

function listed(cluster: Cluster, request: Extract<Request, { verb: "list" }>): object {
  if (request.of === "podsNamed") return { items: podsNamed(cluster, request.jobName) };
  if (request.of === "allPods") return { items: cluster.pods.map((p) => podOf(cluster, p.jobUid)) };
  if (request.of === "pods") {
    return { items: cluster.pods.filter((p) => p.jobUid === request.jobUid) };
  }
  return { items: cluster.jobs.filter((j) => j.metadata.labels?.[NAME_LABEL] !== undefined) };
}

function podOf({ created }: Cluster, jobUid: string): object {
  const {
    ownerUid = "",
    tick = 0,
    token = 0,
    job = "",
  } = created[Number(jobUid.slice("job-".length)) - 1] ?? {};
  const labels = {
    "batch.kubernetes.io/job-name": job,
    "batch.kubernetes.io/controller-uid": jobUid,
  };
  const annotations = {
    [RUN_ID_ANNOTATION]: runIdOf(job, ownerUid),
    [TICK_ANNOTATION]: at(tick),
    [TOKEN_ANNOTATION]: String(token),
  };
  return { metadata: { namespace: "team", labels, annotations } };
}

export const fenceNamed = ({ fences }: Cluster, name: string): StoredRecord | undefined =>
  fences.find(({ metadata }) => metadata.name === name);

export function jobNamed(cluster: Cluster, name: string): Job | undefined {
  return cluster.jobs.find((j) => j.metadata.name === name);
}

export function tell(cluster: Cluster, event: WatchEvent): Cluster {
  if (!cluster.everyVersion) return cluster;
  return {
    ...cluster,
    watches: cluster.watches.map((queue) => queue && [...queue, event]),
  };
}

function createRecord(cluster: Cluster, body: StoredRecord): Served {
  if (cluster.record !== undefined) return failed(cluster, "AlreadyExists");
  const now = at(cluster.now);
  return setRecord(cluster, body, `create ${now}`, (writes) => ({
    uid: `record-${writes}`,
    creationTimestamp: now,
    generation: 1,
  }));
}

/** A PUT with uid and resourceVersion; one without either writes over what is there, as the real server lets it. */
function updateRecord(cluster: Cluster, body: StoredRecord): Served {
  const { record } = cluster;
  const { uid, resourceVersion } = body.metadata as Partial<ObjectMeta>;
  if (record === undefined) {
    return uid === undefined ? createRecord(cluster, body) : failed(cluster, "Conflict");
  }
  if (uid !== undefined && uid !== record.metadata.uid) return failed(cluster, "Conflict");
  if (resourceVersion !== undefined && resourceVersion !== record.metadata.resourceVersion) {
    return failed(cluster, "Conflict");
  }
  const { deletionTimestamp } = record.metadata;
  const held = (meta: ObjectMeta): boolean => (meta.finalizers ?? []).length > 0;
  if (deletionTimestamp !== undefined && held(body.metadata) && !held(record.metadata)) {
    return failed(cluster, "Forbidden");
  }
  const back = (body.spec.token ?? 0) < (record.spec.token ?? 0);
  const judged = back ? { ...cluster, broken: "the fencing token went back" } : cluster;
  const { creationTimestamp } = record.metadata;
  const isEdited = body.spec.contents !== record.spec.contents;
  const generation = (record.metadata.generation ?? 0) + Number(isEdited);
  const change = `update ${record.metadata.uid} ${generation} ${deletionTimestamp}`;
  return setRecord(judged, body, change, () => ({
    generation,
    uid: record.metadata.uid,
    creationTimestamp,
    ...(deletionTimestamp === undefined ? {} : { deletionTimestamp }),
  }));
}

/** As updateRecord, without deletion, which fences do not meet here. */
export function writeFence(
  cluster: Cluster,
  body: StoredRecord,
  verb: "create" | "update",
): Served {
  const fence = fenceNamed(cluster, body.metadata.name);
  if (verb === "create" && fence !== undefined) return failed(cluster, "AlreadyExists");
  const { uid, resourceVersion } = body.metadata as Partial<ObjectMeta>;
  if (verb === "update") {
    if (fence === undefined) return failed(cluster, "NotFound");
    if (uid !== fence.metadata.uid) return failed(cluster, "Conflict");
    if (resourceVersion !== undefined && resourceVersion !== fence.metadata.resourceVersion) {
      return failed(cluster, "Conflict");
    }
  }
  const fenceWrites = cluster.fenceWrites + 1;
  const next = once(body, `fence ${verb} ${fenceWrites}`, () => {
    const { since: _, ...spec } = body.spec;
    const metadata = {
      ...body.metadata,
      uid: `fence ${body.metadata.name}`,
      resourceVersion: String(fenceWrites),
    };
    return { ...body, spec, metadata };
  });
  const fences = [...cluster.fences.filter((one) => one !== fence), next].toSorted((a, b) =>
    a.metadata.name.localeCompare(b.metadata.name),
  );
  const back = (next.spec.token ?? 0) < (fence?.spec.token ?? 0);
  const judged = back ? { ...cluster, broken: "the token of a mutex went back" } : cluster;
  return {
    cluster: tell({ ...judged, fenceWrites, fences }, { of: "fence", gone: false, object: next }),
    answer: ok(next),
  };
}

/** Puts the object there; one that is being deleted and that nothing holds any more goes. */
function setRecord(
  cluster: Cluster,
  body: StoredRecord,
  change: string,
  metadata: (writes: number) => Partial<ObjectMeta>,
): Served {
  const recordWrites = cluster.recordWrites + 1;
  const record = once(body, `${change} ${recordWrites}`, () =>
    plain({
      ...body,
      metadata: {
        ...body.metadata,
        resourceVersion: String(recordWrites),
        ...metadata(recordWrites),
      },
    }),
  );
  const gone = isOver(record.metadata);
  const next = {
    ...withRecords(cluster, ledgerOf(record)),
    recordWrites,
    record: gone ? undefined : record,
    ...(gone && cluster.remembers && { ended: record }),
  };
  return { cluster: tell(next, { of: "record", gone, object: record }), answer: ok(record) };
}

function createJob(cluster: Cluster, body: Job): Served {
  if (jobNamed(cluster, body.metadata.name) !== undefined) return failed(cluster, "AlreadyExists");
  const { annotations = {}, ownerReferences = [] } = body.metadata;
  const created = at(cluster.now - HOUR);
  // Made long ago by its own account: nothing that waits for a Job to be old enough waits in the model.
  const store = (into: Cluster, uid: string): Served =>
    setJob(into, body, `create ${uid} ${created}`, ({ metadata }) => ({
      metadata: { ...metadata, uid, creationTimestamp: created },
      status: { ready: 1 },
    }));
  if (PLACEHOLDER_ANNOTATION in annotations)
    return store(cluster, `placeholder-${cluster.jobWrites}`);
  const ownerUid = ownerReferences[0]?.uid ?? "";
  const tick = Date.parse(annotations[TICK_ANNOTATION] ?? "");
  const token = Number(annotations[TOKEN_ANNOTATION]);
  const uid = `job-${cluster.created.length + 1}`;
  const [, n] = /^retry\/.*-(\d+)$/.exec(annotations[MANUAL_ANNOTATION] ?? "") ?? [];
  const run = { ownerUid, tick, token, job: body.metadata.name, ...(n && { n: Number(n) }) };
  const made: Cluster = {
    ...cluster,
    created: [...cluster.created, run],
    pods: [...cluster.pods, { jobUid: uid, ownerUid }],
  };
  const broken = brokenBy(cluster, run);
  return store(broken === undefined ? made : { ...made, broken }, uid);
}

function brokenBy(cluster: Cluster, made: Cluster["created"][number]): string | undefined {
  if (made.tick > cluster.now) return "a Job was made before its time";
  const ledger = ledgerOf(cluster.record);
  const isClaimed = (ledger?.runs ?? []).some((run) => run.tick === made.tick);
  if (ledger?.suspended === true && !isClaimed) {
    return "a run started after the ledger had the suspension";
  }
  // Of each LockedCronJob that has had the name, and from before each restore.
  const before = cluster.created.filter((c) => c.inWindow !== true || c.job !== made.job);
  const tries = before.filter((c) => c.tick === made.tick);
  if (tries.some((c) => c.n === made.n)) return "a second Job was made for the tick";
  const wrongTry = made.n === undefined ? undefined : brokenByTry(cluster, made, tries);
  if (wrongTry !== undefined) return wrongTry;
  if (cluster.recorded.includes(made.tick)) return "a run started that was recorded as missed";
  // With policy Allow an older tick's Job may be made later; its token is older, too.
  // A try, and a run that has waited for its slot, get their token later.
  const ordered =
    cluster.slots === undefined && made.n === undefined
      ? before.filter((c) => c.n === undefined)
      : [];
  if (ordered.some((c) => c.tick < made.tick !== c.token < made.token)) {
    return "the fencing token did not grow";
  }
  if (cluster.pods.length >= cluster.mostActive) {
    return "two runs are active at once though the policy forbids it";
  }
  return brokenByRival(cluster, made.token);
}

export const RETRIED_SUCCESS = "a try follows a run that has not failed";

function brokenByTry(
  { owner }: Cluster,
  { n = 1, token }: Created,
  tries: readonly Created[],
): string | undefined {
  if (n > (owner?.spec.retry?.limit ?? Infinity) + 1) return "more tries than retry.limit allows";
  const last = tries.find((c) => (c.n ?? 1) === n - 1);
  if (last?.outcome !== "Failed" || tries.some((c) => c.outcome === "Complete"))
    return RETRIED_SUCCESS;
  return tries.some((c) => c.token >= token) ? "the fencing token did not grow" : undefined;
}

export function setJob(
  cluster: Cluster,
  old: Job,
  change: string,
  changed: (job: Job) => Partial<Job>,
): Served {
  const jobWrites = cluster.jobWrites + 1;
  const job = once(old, `${change} ${jobWrites}`, () => {
    const next = { ...old, ...changed(old) };
    return { ...next, metadata: { ...next.metadata, resourceVersion: String(jobWrites) } };
  });
  const gone = isOver(job.metadata);
  const others = cluster.jobs.filter((j) => j.metadata.name !== job.metadata.name);
  const next = { ...cluster, jobWrites, jobs: gone ? others : [...others, job] };
  const labelled = job.metadata.labels?.[NAME_LABEL] !== undefined;
  return {
    cluster: labelled ? tell(next, { of: "job", gone, object: job }) : next,
    answer: ok(job),
  };
}

/** DELETE by whomever: at once, or as soon as the last finalizer is off. */
export function deleteJob(cluster: Cluster, job: Job): Cluster {
  if (job.metadata.deletionTimestamp !== undefined) return cluster;
  const deletionTimestamp = at(cluster.now - HOUR);
  return setJob(cluster, job, `delete ${deletionTimestamp}`, ({ metadata }) => ({
    metadata: { ...metadata, deletionTimestamp },
  })).cluster;
}

export function deleteRecord(cluster: Cluster, record: StoredRecord): Cluster {
  if (record.metadata.deletionTimestamp !== undefined) return cluster;
  const deletionTimestamp = at(cluster.now);
  // It counts as an edit if a finalizer delays it.
  const { generation: before = 0, finalizers = [] } = record.metadata;
  const generation = before + Number(finalizers.length > 0);
  return setRecord(cluster, record, `delete ${deletionTimestamp}`, () => ({
    deletionTimestamp,
    generation,
  })).cluster;
}

export function setOwner(cluster: Cluster, owner: LockedCronJob, gone: boolean): Cluster {
  const next = { ...cluster, owner: gone ? undefined : owner };
  return tell(next, { of: "owner", gone, object: owner });
}

function isOver({ deletionTimestamp, finalizers = [] }: ObjectMeta): boolean {
  return deletionTimestamp !== undefined && finalizers.length === 0;
}

function withoutFinalizer(metadata: ObjectMeta): ObjectMeta {
  const finalizers = (metadata.finalizers ?? []).filter((f) => f !== LAUNCH_FINALIZER);
  return { ...metadata, finalizers };
}

/** The ledger's decisions are a report that nothing is decided on; left out, equal states look equal. */
function plain(record: StoredRecord): StoredRecord {
  const { since: _, contents, ...spec } = record.spec;
  if (contents === undefined) return record;
  const ledger = { ...(JSON.parse(contents) as object), decisions: [] };
  return { ...record, spec: { ...spec, contents: JSON.stringify(ledger) } };
}
