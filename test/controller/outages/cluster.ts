/**
 * A cluster in memory with one replica: the real reconciler over a fake clock. What happens to lost answers and with two replicas
 * is tested by the model (../model).
 */
import { keyOf } from "../../../src/api/names.ts";
import type { Job, LockedCronJob } from "../../../src/api/types.ts";
import { createClocks } from "../../../src/controller/ports/clocks.ts";
import { createJobState } from "../../../src/controller/caches/job-state.ts";
import { createReconciler } from "../../../src/controller/reconcile/reconciler.ts";
import { createAttemptBook } from "../../../src/controller/runs/attempts.ts";
import { createScheduleCache } from "../../../src/controller/caches/schedules.ts";
import { createSetbacks } from "../../../src/controller/health/setbacks.ts";
import type { LedgerRecord } from "../../../src/controller/ports/interfaces.ts";
import type { Fleet } from "../../../src/domain/fleet/interfaces.ts";
import { viewOf, type JobView } from "../../../src/domain/job/job.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import { aKubeError } from "../../builders/client.ts";
import { aContext, aRecord } from "../../builders/context.ts";
import { aLedger, at, MINUTE } from "../../../tools/samples/objects.ts";
import { noStandBy } from "../../builders/standby.ts";

export interface Ran {
  tick: number;
  token: number;
  /** Of a manual run: its kind and its id. */
  manual: string | undefined;
  from: number;
  /** Infinity while it runs. */
  to: number;
}

export interface TestCluster {
  /** The replica does all that there is to do now. */
  look(): Promise<void>;
  /** When it wants to look again. */
  nextLook(): number;
  /** When the next Job ends. */
  nextEnd(): number;
  /** Ends the Jobs whose time has come. */
  endJobs(): void;
  edit(spec: Partial<LockedCronJob["spec"]>): void;
  annotate(annotations: Record<string, string>): void;
  /** A person deletes the LockedCronJob with its Jobs, and creates it again. */
  recreate(): void;
  /** How often it has asked the API server to create a Job. */
  requests(): number;
  readonly runs: readonly Ran[];
  ledger(): Ledger;
}

const NO_ANSWER = aKubeError(0, "DeadlineExceeded", "unknown");
const QUOTA = aKubeError(403, "Forbidden");

export function createTestCluster(o: {
  owner: LockedCronJob;
  /** How long the n-th run lasts, ms. */
  lasts(n: number): number;
  now(): number;
  fleet?: Fleet;
  /** The API server refuses new Jobs now. */
  refuses?(): boolean;
  /** It does not answer, and creates no Job. */
  loses?(tick: number | undefined): boolean;
  /** An administrator has paused the cluster. */
  paused?(): boolean;
}): TestCluster {
  const { now } = o;
  let version = 0;
  let requests = 0;
  let record: LedgerRecord | undefined;
  let { owner } = o;
  const key = keyOf(owner.metadata.namespace, owner.metadata.name);
  const jobs = new Map<string, JobView>();
  const runs: (Ran & { name: string })[] = [];
  let wakeAt = -Infinity;
  let choreAt = Infinity;
  const clock = { now, monotonic: now };
  const askedFor = new Map<string, { request: string; at: number }>();

  const end = (name: string, change: Partial<JobView>): void => {
    const run = runs.find((r) => r.name === name);
    if (run?.to === Infinity) run.to = now();
    const job = jobs.get(name);
    if (job !== undefined) jobs.set(name, { ...job, ...change });
  };
  const write = (ledger: Ledger): Promise<LedgerRecord> => {
    record = aRecord(ledger, { resourceVersion: String(++version) });
    return Promise.resolve(record);
  };
  const reconciler = createReconciler({
    context: aContext({
      clock,
      clusterPause: () => (o.paused?.() === true ? { until: Infinity } : undefined),
      ...(o.fleet && { fleet: o.fleet }),
      owners: { cached: () => owner, read: () => Promise.resolve(owner) },
      ledgers: {
        cached: () => record,
        read: () => Promise.resolve(record),
        last: () => undefined,
        reserve() {
          const contents = { state: "orphan", why: "empty", held: false } as const;
          record = { ...aRecord(aLedger()), contents, resourceVersion: String(++version) };
          return Promise.resolve(record);
        },
        write: (_, ledger) => write(ledger),
      },
      jobs: {
        cached: () => [...jobs.values()],
        ended: () => undefined,
        sawDeleted: () => true,
        list: () => Promise.resolve([...jobs.values()]),
        read: (_, name) => Promise.resolve(jobs.get(name)),
        async create(job) {
          requests += 1;
          if (o.refuses?.() === true) throw QUOTA;
          if (o.loses?.(viewOf(job as Job).tick) === true) throw NO_ANSWER;
          return create(job as Job);
        },
        wouldCreate: () => Promise.resolve(true),
        dropFinalizer: (job) => {
          jobs.set(job.name, { ...job, hasLaunchFinalizer: false });
          return Promise.resolve();
        },
        delete: (job) => {
          end(job.name, {});
          jobs.delete(job.name);
          return Promise.resolve();
        },
        hasLivePods: () => Promise.resolve(false),
        hasLivePodsNamed: () => Promise.resolve(false),
        livePods: () => Promise.resolve([]),
      },
      podEnds: {
        of: async () => ({}),
        showSuccess: async () => false,
        expect: async () => {},
      },
      locks: {
        tryAcquire: () => Promise.resolve({ outcome: "won", isValid: () => true }),
        release: () => Promise.resolve(),
      },
      attempts: createAttemptBook({
        process: "me/1",
        clock,
        members: { stateOf: () => "alive" },
      }),
    }),
    schedules: createScheduleCache(),
    standBy: {
      ...noStandBy(),
      askedForMs(_, request) {
        const kind = request.slice(0, request.indexOf(" "));
        const known = askedFor.get(kind);
        if (known?.request === request) return now() - known.at;
        askedFor.set(kind, { request, at: now() });
        return 0;
      },
    },
    jobState: createJobState(),
    setbacks: createSetbacks(createClocks(clock).correctedClock),
    rankDelayMs: 75,
    rank: () => 0,
    dueAtOnce: () => 1,
    agenda: { set: (_, when) => (wakeAt = when), delete: () => (wakeAt = Infinity) },
    chores: { set: (_, when) => (choreAt = when), delete: () => (choreAt = Infinity) },
    followUp: () => (wakeAt = now()),
    onCreated: () => undefined,
    onSettled: () => undefined,
  });

  function create(job: Job): JobView {
    const uid = `job-${runs.length}`;
    const metadata = { ...job.metadata, uid, resourceVersion: "1", creationTimestamp: at(now()) };
    const view = viewOf({ ...job, metadata, status: { ready: 1 } });
    if (jobs.has(view.name)) {
      throw new Error(`${view.name} ran before`);
    }
    jobs.set(view.name, view);
    if (view.placeholder !== undefined) return view;
    const { tick = 0, token = 0 } = view;
    const manual = view.manual && `${view.manual.kind} ${view.manual.id}`;
    runs.push({ name: view.name, tick, token, manual, from: now(), to: Infinity });
    return view;
  }

  const endOf = ({ from, to }: Ran, n: number): number =>
    to === Infinity ? from + o.lasts(n) : Infinity;

  return {
    async look() {
      for (let looks = 0; ; looks++) {
        if (looks > 500) throw new Error("it goes round in circles");
        wakeAt = choreAt = Infinity;
        const outcome = await reconciler.reconcile(key);
        if (outcome.kind === "retry") {
          if (o.fleet === undefined) throw outcome.error;
          wakeAt = now() + MINUTE;
          return;
        }
        if (outcome.kind === "again") wakeAt = Math.min(wakeAt, outcome.at);
        if (wakeAt > now()) return;
      }
    },
    nextLook: () => Math.min(wakeAt, choreAt),
    nextEnd: () => Math.min(Infinity, ...runs.map(endOf)),
    endJobs() {
      for (const [n, run] of runs.entries()) {
        if (endOf(run, n) <= now()) end(run.name, { outcome: "Complete", finishedAt: now() });
      }
    },
    edit(spec) {
      owner = { ...owner, spec: { ...owner.spec, ...spec } };
    },
    annotate(annotations) {
      owner = { ...owner, metadata: { ...owner.metadata, annotations } };
    },
    recreate() {
      for (const name of jobs.keys()) end(name, {});
      jobs.clear();
      const uid = `owner-${now()}`;
      owner = { ...owner, metadata: { ...owner.metadata, uid, creationTimestamp: at(now()) } };
    },
    requests: () => requests,
    runs,
    ledger: () => {
      if (record?.contents.state !== "present") throw new Error("there is no ledger yet");
      return record.contents.ledger;
    },
  };
}
