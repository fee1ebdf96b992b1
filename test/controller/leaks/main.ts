/**
 * Two replicas on virtual time, while JOBS jobs with mutexes come, run and go, and etcd is restored five times. Prints what is left.
 *
 *   node --expose-gc test/controller/leaks/main.ts JOBS
 */
import { lendTime } from "../../simulation/world/stand-ins.ts";
import { TRIGGER_ANNOTATION } from "../../../src/api/names.ts";
import type { Lease, StoredRecord } from "../../../src/api/types.ts";
import { processOf } from "../../../src/domain/replicas/replica.ts";
import { resources } from "../../../src/kube/kinds.ts";
import type { Seen } from "../../simulation/judge/seen.ts";
import type { Stored } from "../../simulation/world/api-server.ts";
import { startNodes } from "../../simulation/world/nodes.ts";
import { createReplicas } from "../../simulation/world/replicas.ts";
import { backUpAndRestore } from "../../simulation/world/restore.ts";
import { podSpecWith } from "../../simulation/world/spec.ts";
import { createStage } from "../../simulation/world/stage.ts";
import { createTime } from "../../simulation/world/time.ts";
import { collectGarbage, largeCollections, startCensus, takeSignals } from "./census.ts";

export interface Left {
  runs: number;
  /** How many jobs the restores have taken away. */
  lost: number;
  /** How often each replica has begun again. */
  restarts: number[];
  /** Signals of their earlier instances that are still reachable. */
  oldSignals: number;
  collections: Record<string, number>;
  errors: string[];
}

const RESTORES = 5;
/** So many jobs exist at once. */
const BATCH = 200;
const NAMESPACE = "team";
const LIFE_MS = 21_000;
/** A replica notices a restore, and the runs that it has brought back end. */
const RECOVERY_MS = 70_000;

const jobTemplate = { spec: { backoffLimit: 0, template: { spec: podSpecWith("report:1") } } };
const CRON_JOB = { schedule: "* * * * *", jobTemplate };

/** Each kind makes other parts of the controller remember its jobs. */
const KINDS: ((previous: string, name: string) => object)[] = [
  () => ({}),
  (previous) => ({ after: [{ name: previous }] }),
  () => ({ retry: { limit: 1, delaySeconds: 1 } }),
  (_, name) => ({ lock: { mutexes: [name], semaphores: [{ name: `pool-${name}`, slots: 1 }] } }),
  (_, name) => ({ excludes: [{ calendar: `missing-${name}` }] }),
  (_, name) => ({ cronJobRef: { name }, schedule: undefined, jobTemplate: undefined }),
];

startCensus();
const time = createTime(Infinity);
const stage = createStage(1, undefined, time);
const { api } = stage;
const seen: Seen = { end: 0, subjects: [], faults: [], errors: [] };
const replicas = createReplicas(stage, seen);
const oldSignals: WeakRef<AbortSignal>[] = [];
let [created, runs] = [0, 0];
const nodes = startNodes(stage, () => ({ lastsMs: 3_000, stopsMs: 100, fails: ++runs % 3 === 0 }));
lendTime(time, stage.random);
process.on("unhandledRejection", (error) => seen.errors.push(String(error)));

const pass = (ms: number): Promise<void> => time.runUntil(time.now + ms);
const objectsOf = (plural: string): Stored[] => [...api.table(plural).objects.values()];

function createJobs(count: number): void {
  for (let i = 0; i < count; i++) {
    const [previous, name] = [`job-${created}`, `job-${++created}`];
    const kind = KINDS[i % KINDS.length]!(previous, name);
    const spec = { schedule: "*/20 * * * * *", lock: { mutexes: [name] }, jobTemplate, ...kind };
    if ("cronJobRef" in kind) {
      const metadata = { namespace: NAMESPACE, name };
      api.create(resources.cronJobs, { metadata, spec: CRON_JOB } as unknown as Stored);
    }
    const annotations = i % KINDS.length === 0 ? { [TRIGGER_ANNOTATION]: name } : {};
    const metadata = { namespace: NAMESPACE, name, annotations };
    api.create(resources.lockedCronJobs, { metadata, spec } as unknown as Stored);
  }
}

function deleteJobs(): void {
  for (const plural of ["lockedcronjobs", "cronjobs"])
    for (const { metadata } of objectsOf(plural)) api.delete(plural, metadata);
}

/** The operator leaves them, and would rightly have each in its cache. */
function deleteFreeMutexes(): void {
  for (const { metadata, spec } of objectsOf("mutexes") as StoredRecord[])
    if (spec.holder === undefined) api.delete("mutexes", metadata);
}

async function churn(count: number): Promise<void> {
  for (let left = count; left > 0; left -= BATCH) {
    createJobs(Math.min(left, BATCH));
    await pass(LIFE_MS);
    deleteJobs();
    await pass(5_000);
    deleteFreeMutexes();
  }
}

/** It brings back jobs that were deleted, and takes away others that run. */
async function restore(count: number, bump: boolean): Promise<void> {
  createJobs(count);
  await pass(LIFE_MS);
  const how = { ageMs: LIFE_MS, downMs: 2_000, restarts: false, declared: false };
  backUpAndRestore(
    { stage, seen, replicas, told: [nodes] },
    { do: "restore", at: 0, ...how, bump, wipesRedis: bump },
  );
  deleteJobs();
  createJobs(count);
  await pass(LIFE_MS);
  oldSignals.push(...takeSignals());
  await pass(RECOVERY_MS);
  deleteJobs();
}

const total = Number(process.argv[2]);
/** Half of the jobs come after the last restore, because only that instance is left to look at. */
const share = Math.floor(total / 2 / RESTORES);
const atRestore = Math.min(BATCH, Math.floor(share / 4));
replicas.start(0);
replicas.start(1);
for (let n = 0; n < RESTORES; n++) {
  await churn(share - 2 * atRestore);
  await restore(atRestore, n % 2 === 0);
}
await churn(total - created);
await pass(RECOVERY_MS);
deleteFreeMutexes();
await pass(1_000);
await collectGarbage();

const restartsOf = (lease: Stored): number =>
  Number(/\/.*-(\d+)$/.exec(processOf(lease as Lease) ?? "")?.[1] ?? 0);
const left: Left = {
  runs,
  lost: RESTORES * atRestore,
  restarts: objectsOf("leases").map(restartsOf),
  oldSignals: oldSignals.filter((signal) => signal.deref()?.aborted).length,
  collections: largeCollections(),
  errors: seen.errors,
};
console.log(JSON.stringify(left));
