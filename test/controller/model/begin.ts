import { API_VERSION, LAUNCH_FINALIZER, LEDGER_KIND } from "../../../src/api/names.ts";
import type { Job, LockedCronJob, StoredRecord } from "../../../src/api/types.ts";
import { buildJob } from "../../../src/domain/job/build.ts";
import { serializeLedger } from "../../../src/domain/formats/ledger-json.ts";
import { activeLimit } from "../../../src/domain/ledger/ledger.ts";
import { aJob, aLedger, anAttempt, aRun } from "../../../tools/samples/objects.ts";
import { serve } from "./api-server.ts";
import { backupOf, listedIn } from "./restore.ts";
import { FAULTS, type Cluster, type Request, type Scenario, type World } from "./types.ts";

/** A due tick, nothing done about it yet, and every cache up to date. */
export function begin(scenario: Scenario): World {
  const owner = scenario.owner(1, scenario.times[0] ?? 0);
  const empty: Cluster = {
    now: scenario.times[0] ?? 0,
    owner,
    ownersMade: 1,
    record: undefined,
    fences: [],
    fenceWrites: 0,
    rival: undefined,
    jobs: scenario.foreignJob === true ? [foreignJob()] : [],
    pods: [],
    recordWrites: 0,
    jobWrites: 0,
    created: [],
    recorded: [],
    forgotten: [],
    owed: { owner: owner.metadata.uid, since: Date.parse(owner.metadata.creationTimestamp) },
    redis: scenario.redis === true ? {} : undefined,
    flights: scenario.ahead === true ? [{ by: OLD, request: oldPost(owner) }] : [],
    watches: [],
    dead: scenario.ahead === true ? [OLD] : [],
    past: [],
    faults: Object.fromEntries(FAULTS.map((f) => [f, 0])) as Cluster["faults"],
    mostActive: activeLimit(owner.spec),
    slots: owner.spec.lock?.semaphores?.[0]?.slots,
    everyVersion: scenario.everyVersion === true,
    remembers: scenario.remembers === true,
  };
  const made = scenario.noLedger === true ? empty : withRecord(empty, newRecord(owner, scenario));
  const known = listedIn(made);
  return {
    // What has been made by now was there before the watches began.
    cluster: {
      ...made,
      watches: scenario.processes.map(() => []),
      ...(scenario.oldBackup === true && { backup: backupOf(made) }),
    },
    processes: scenario.processes.map((name) => ({ name, dead: false, known, notes: [] })),
  };
}

/** In two writes, as the operator makes it. An object that is created with contents is a copy from a backup. */
function withRecord(cluster: Cluster, record: StoredRecord): Cluster {
  const body = { ...record, spec: { token: 0 } };
  const reserved = serve(cluster, { verb: "create", of: "record", body }).cluster;
  const filled = { ...record, ...reserved.record, spec: record.spec };
  return serve(reserved, { verb: "update", of: "record", body: filled }).cluster;
}

const OLD = "old/1";
const AHEAD = aRun({ attempts: [anAttempt({ by: OLD })] });

function oldPost(owner: LockedCronJob): Request {
  const { spec: _, ...body } = buildJob(owner, AHEAD, 1, { timestamp: "", names: [] });
  return { verb: "create", of: "job", body: body as Job };
}

function newRecord(owner: LockedCronJob, { ahead = false }: Scenario): StoredRecord {
  const { metadata, spec } = owner;
  const ledger = aLedger({
    owner: metadata.uid,
    schedule: JSON.stringify([spec.schedule, spec.timeZone ?? null]),
  });
  const { name, namespace, uid } = metadata;
  return {
    apiVersion: API_VERSION,
    kind: LEDGER_KIND,
    metadata: {
      name,
      namespace,
      uid: "",
      resourceVersion: "",
      creationTimestamp: metadata.creationTimestamp,
      ...(ahead && { finalizers: [LAUNCH_FINALIZER] }),
      ownerReferences: [{ apiVersion: "", kind: "LockedCronJob", name, uid }],
    },
    spec: {
      token: 0,
      contents: ahead
        ? JSON.stringify({ ...ledger, version: 1, ahead: AHEAD })
        : serializeLedger(ledger),
    },
  };
}

function foreignJob(): Job {
  const { jobName } = aRun();
  return aJob({
    name: jobName,
    uid: "foreign",
    labels: {},
    annotations: {},
    ownerReferences: [],
    finalizers: [],
  });
}
