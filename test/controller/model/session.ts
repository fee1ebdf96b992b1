/**
 * Runs the real reconciler for one step of one process, from the caches and notes that it had when the step began and
 * with the answers that have come in since, up to the next request or to the end of the step. Everything below the
 * reconciler is real too (ledger and job stores, attempt book); only the client, the lock and membership are not. No replica
 * waits for another one.
 */
import { createScheduleCache } from "../../../src/controller/schedule-cache.ts";
import { createSetbacks } from "../../../src/controller/setbacks.ts";
import { keyOf } from "../../../src/api/names.ts";
import type { Job, StoredRecord, LockedCronJob } from "../../../src/api/types.ts";
import type { Clock } from "../../../src/clock.ts";
import { createAttemptBook, REQUEST_BOUND_MS } from "../../../src/controller/runs/attempts.ts";
import type { AttemptBook } from "../../../src/controller/context.ts";
import { createJobStore } from "../../../src/controller/runs/jobs.ts";
import { createLedgerStore } from "../../../src/controller/ledger/store.ts";
import { createMutexBook } from "../../../src/controller/mutexes/holders.ts";
import { createMutexStore } from "../../../src/controller/mutexes/store.ts";
import { createMutexSweep } from "../../../src/controller/mutexes/sweep.ts";
import type {
  ElectionOutcome,
  LedgerRecord,
  Locks,
  Members,
} from "../../../src/controller/interfaces.ts";
import { NO_FLEET } from "../../../src/controller/fleet/none.ts";
import { createReconciler } from "../../../src/controller/reconciler.ts";
import { hasReason, isKubeError, KubeError, type KubeClient } from "../../../src/kube/index.ts";
import type { JobView } from "../../../src/domain/job.ts";
import { serializeLedger } from "../../../src/domain/ledger-json.ts";
import { electionsOver, NO_MARKS } from "../../builders/context.ts";
import { noStandBy } from "../../builders/standby.ts";
import { once } from "./memo.ts";
import type {
  Answer,
  Failure,
  Item,
  Known,
  Note,
  Request,
  Start,
  Tamper,
  WatchEvent,
} from "./types.ts";

/** The mutex, and the other LockedCronJob that uses it. */
export const MUTEX = keyOf("team", "db");
export const RIVAL = "rival";
export const KEY = keyOf("team", "report");

/** How a step stands: it waits for an answer, or it is over. */
export type Standing = { request: Request } | { known: Known; notes: readonly Note[] };

/** Thrown where the reconciler would begin its next step: the model lets others act before that. */
const STEP_OVER = new Error("the step is over");

/** Read once: in all scenarios there are but a few. */
const schedules = createScheduleCache();

export interface Session {
  /** The answer to what it waits for, or what its watch tells it meanwhile. */
  tell(item: Item): Promise<void>;
  standing(): Promise<Standing>;
}

export function begin(process: string, start: Start, tamper: Tamper): Session {
  let pending: { request: Request; settle: (answer: Answer) => void } | undefined;
  let stepped = false;
  let over = false;
  let failure: Error | undefined;
  let wake: () => void = () => undefined;

  const ask: Ask = (asked) => {
    const request = tamper.request?.(asked) ?? asked;
    return new Promise((resolve, reject) => {
      pending = {
        request,
        settle(answer) {
          pending = undefined;
          if ("failed" in answer) reject(errorOf(answer.failed, request.verb));
          else resolve("elected" in answer ? answer : answer.ok);
        },
      };
      wake();
    });
  };

  const stores = openStores(start.known, ask);
  const { ledgers, jobs } = stores;
  const clock: Clock = { now: () => start.now, monotonic: () => start.now };

  const members: Members = {
    live: () => [replicaOf(process)],
    confirm: () => Promise.resolve(true),
    stateOf: (p) => (p === process ? "alive" : start.past.includes(p) ? "past" : "silent"),
  };
  const { book, notes } = bookOf(process, start, members, tamper);
  const locks: Locks = {
    async tryAcquire(key, _, leaseMs) {
      // Only elections are asked for; what a run locks in Redis is out of reach, for nothing may depend on it.
      if (leaseMs !== ELECTION_LEASE_MS) return { outcome: "noQuorum", isValid: () => false };
      const { elected } = (await ask({ verb: "elect" })) as { elected: ElectionOutcome };
      return { outcome: elected, isValid: () => elected === "won" };
    },
    extendMany: (entries) => Promise.resolve(entries.map(() => "renewed" as const)),
    release: () => Promise.resolve(),
  };
  const { fences } = stores;
  const real = createMutexBook({
    records: fences,
    ledgers,
    jobs,
    locks,
    lockPrefix: "lockedcron:c1",
  });
  const mutexes = {
    ...real,
    isOver: async (holder: string) => {
      const over = await real.isOver(holder);
      return tamper.holderOver?.(over) ?? over;
    },
  };
  const sweep = () =>
    createMutexSweep({
      records: fences,
      mutexes,
      members,
      replica: replicaOf(process),
      timers: { after: () => () => undefined },
    });
  const reconciler = createReconciler({
    context: {
      process,
      replica: replicaOf(process),
      clock,
      random: () => 0.5,
      clusterPause: () => undefined,
      ledgers,
      jobs,
      owners: {
        cached() {
          if (stepped) throw STEP_OVER;
          return stores.owner();
        },
        async read() {
          const object = await ask({ verb: "get", of: "owner" }).catch(undefinedIfGone);
          return object as LockedCronJob | undefined;
        },
      },
      elections: electionsOver(locks),
      fleet: NO_FLEET,
      marks: NO_MARKS,
      declaredAt: () => undefined,
      hasPods: () => false,
      locks,
      mutexes,
      members,
      calendars: { of: () => ({ ok: false, message: "there are none" }) },
      attempts: book,
      events: { event: () => undefined },
      observe: {
        ...silent,
        step({ error }) {
          stepped = true;
          // What is not the world's refusal is a mistake in the code, and it would be retried for ever.
          if (error instanceof Error && !isKubeError(error)) failure = error;
        },
      },
      history: {
        add: () => undefined,
        addFailed: () => undefined,
        check: () => Promise.resolve(undefined),
        stop: () => Promise.resolve(),
      },
      onStep: () => Promise.resolve(),
      lockPrefix: "lockedcron:c1",
      sharedMutexNamespaces: [],
    },
    // Nobody waits for anybody: in the model any process may act at any moment.
    clockSkewMs: () => 0,
    standBy: noStandBy(),
    setbacks: createSetbacks(clock),
    rankDelayMs: 0,
    rank: () => 0,
    schedules,
    dueAtOnce: () => 1,
    agenda: { set: () => undefined, delete: () => undefined },
    chores: { set: () => undefined, delete: () => undefined },
    followUp: () => undefined,
    onServed: () => undefined,
    onSettled: () => undefined,
  });

  let parked = new Promise<void>((resolve) => (wake = resolve));
  const ended = (): void => {
    over = true;
    wake();
  };
  const begun: Promise<unknown> =
    start.program === "sweep" ? sweep().round() : reconciler.reconcile(KEY);
  begun.then(ended, (error: unknown) => {
    if (error !== STEP_OVER) failure = new Error("the reconcile threw", { cause: error });
    ended();
  });

  return {
    async tell(item) {
      await parked;
      if ("event" in item) {
        stores.observe(item.event);
        return;
      }
      if (pending === undefined) throw new Error("an answer to a question that was not asked");
      parked = new Promise<void>((resolve) => (wake = resolve));
      pending.settle(item.answer);
    },
    async standing() {
      await parked;
      if (failure !== undefined) throw failure;
      if (!over && pending !== undefined) return { request: pending.request };
      return { known: stores.known(), notes: notes() };
    },
  };
}

/** What the caches hold after the watch has told this. */
export function learn(known: Known, event: WatchEvent): Known {
  const stores = openStores(known, () => Promise.reject(new Error("a watch asks nothing")));
  stores.observe(event);
  return stores.known();
}

/** The store keeps the object without its contents. */
function recordIn(cached: LedgerRecord | undefined): StoredRecord | undefined {
  if (cached === undefined) return undefined;
  const { object } = cached as LedgerRecord & { object: StoredRecord };
  const { contents } = cached;
  if (contents.state !== "present") return object;
  return { ...object, spec: { ...object.spec, contents: serializeLedger(contents.ledger) } };
}

type Ask = (request: Request) => Promise<object | undefined>;

/** The real stores, holding what the process knew. */
function openStores(before: Known, ask: Ask) {
  let { owner } = before;
  /** The Jobs that the store has been given, so that its views can be told in full again. */
  const given = [...before.jobs];
  const client = clientOf(ask, (job) => given.push(job));
  const clock: Clock = { now: () => 0, monotonic: () => 0 };
  const onChange = (): void => undefined;
  const ledgers = createLedgerStore({ client, clock, onChange });
  const jobs = createJobStore({ client, onChange });
  const fences = createMutexStore({ client, clock, onChange });
  if (before.record !== undefined) ledgers.observe(before.record);
  if (before.fence !== undefined) fences.observe(before.fence);
  for (const job of before.jobs) jobs.observe(job);

  function inFull({ uid, resourceVersion }: JobView): Job {
    const job = given.find(
      ({ metadata: m }) => m.uid === uid && m.resourceVersion === resourceVersion,
    );
    if (job === undefined) throw new Error(`the cache holds job ${uid}, which nobody gave it`);
    return job;
  }

  return {
    ledgers,
    jobs,
    fences,
    owner: () => owner,
    observe(event: WatchEvent): void {
      if (event.of === "owner") owner = event.gone ? undefined : event.object;
      else if (event.of === "fence") {
        (event.gone ? fences.observeDeleted : fences.observe)(event.object);
      } else if (event.of === "record") {
        (event.gone ? ledgers.observeDeleted : ledgers.observe)(event.object);
      } else {
        given.push(event.object);
        (event.gone ? jobs.observeDeleted : jobs.observe)(event.object);
      }
    },
    known(): Known {
      const record = recordIn(ledgers.cached(KEY));
      const fence = (fences.cached(MUTEX) as { object: StoredRecord } | undefined)?.object;
      const known = { owner, record, jobs: jobs.cached(KEY).map(inFull) };
      return fence === undefined ? known : { ...known, fence };
    },
  };
}

const silent = {
  elected: () => undefined,
  launched: () => undefined,
  missed: () => undefined,
  started: () => undefined,
  past: () => undefined,
  claimConflict: () => undefined,
  takeover: () => undefined,
  jobCreate: () => undefined,
  mutexWait: () => undefined,
  mutexBusy: () => undefined,
  lockTakenOver: () => undefined,
  lockHeld: () => undefined,
  lockRenewal: () => undefined,
};

/** The real book, with what the process noted before the step, and the notes as they are after it. */
function bookOf(process: string, start: Start, members: Members, tamper: Tamper) {
  const all = new Map(start.notes.map((note) => [`${note.runId}#${note.n}`, note]));
  let now = start.now - REQUEST_BOUND_MS - 1;
  const clock: Clock = { now: () => start.now, monotonic: () => now };
  const real = createAttemptBook({ process, clock, members });
  const replay = (note: Note): void => {
    real.sending(note.runId, note.n);
    if (note.state === "answered") real.answered(note.runId, note.n);
  };
  for (const note of start.notes) if (note.over) replay(note);
  now = start.now;
  for (const note of start.notes) if (!note.over) replay(note);
  const noted = (runId: string, n: number, state: Note["state"]): void =>
    void all.set(`${runId}#${n}`, { runId, n, state, over: false });

  const book: AttemptBook = {
    sending(runId, n) {
      noted(runId, n, "sent");
      real.sending(runId, n);
    },
    answered(runId, n) {
      noted(runId, n, "answered");
      real.answered(runId, n);
    },
    notSent(runId, n) {
      all.delete(`${runId}#${n}`);
      real.notSent(runId, n);
    },
    fateOf(run, attempt) {
      const fate = real.fateOf(run, attempt);
      return tamper.fate?.(fate) ?? fate;
    },
  };
  return { book, notes: () => [...all.values()] };
}

function clientOf(ask: Ask, seen: (job: Job) => void): KubeClient {
  const askForJob = async (request: Request): Promise<object | undefined> => {
    const job = (await ask(request)) as Job | undefined;
    if (job !== undefined) seen(job);
    return job;
  };
  const client: Partial<Record<keyof KubeClient, unknown>> = {
    get: (type: { plural: string }, { name }: { name: string }) =>
      type.plural === "jobs"
        ? askForJob({ verb: "get", of: "job", name })
        : ask({ verb: "get", of: name === RIVAL ? "rival" : kindOf(type) }),
    async list(type: { plural: string }, { labelSelector = "" }: { labelSelector?: string }) {
      if (type.plural === "pods") {
        const [label = "", value = ""] = labelSelector.split("=");
        return label.endsWith("/job-name")
          ? ask({ verb: "list", of: "podsNamed", jobName: value })
          : ask({ verb: "list", of: "pods", jobUid: value });
      }
      const list = (await ask({ verb: "list", of: "jobs" })) as { items: Job[] };
      list.items.forEach(seen);
      return list;
    },
    create: (type: { plural: string }, body: unknown) =>
      type.plural === "jobs"
        ? askForJob({ verb: "create", of: "job", body: withoutSpec(body as Job) })
        : ask({ verb: "create", of: kindOf(type), body: body as StoredRecord }),
    update: (type: { plural: string }, body: unknown) =>
      ask({ verb: "update", of: kindOf(type), body: body as StoredRecord }),
    patch: (_: unknown, { name }: { name: string }, patch: { body: unknown }) => {
      const { uid } = (patch.body as { metadata: { uid: string } }).metadata;
      return askForJob({ verb: "unhold", of: "job", name, uid });
    },
    delete: (
      _: unknown,
      { name }: { name: string },
      { preconditions = {} }: { preconditions?: { uid?: string } },
    ) => ask({ verb: "delete", of: "job", name, uid: preconditions.uid ?? "" }),
  };
  return client as unknown as KubeClient;
}

const ELECTION_LEASE_MS = 3_000;

/** What the model calls the objects of a type. */
function kindOf({ plural }: { plural: string }): "record" | "fence" {
  return plural === "mutexes" ? "fence" : "record";
}

function withoutSpec(job: Job): Job {
  const { spec: _, ...rest } = job;
  return rest;
}

function undefinedIfGone(error: unknown): undefined {
  if (!hasReason(error, "NotFound")) throw error;
  return undefined;
}

const STATUS: Record<Failure, number> = {
  Conflict: 409,
  NotFound: 404,
  AlreadyExists: 409,
  Forbidden: 403,
  NotSent: 0,
  Lost: 0,
};

const ERRORS = {};

/** Made once for each call and failure: the stack, which says nothing here, costs more than all the rest. */
function errorOf(failure: Failure, action: Request["verb"]): KubeError {
  return once(
    ERRORS,
    `${action} ${failure}`,
    () =>
      new KubeError({
        status: STATUS[failure],
        reason: failure === "Lost" ? "DeadlineExceeded" : failure,
        message: failure,
        outcome: failure === "Lost" ? "unknown" : "rejected",
      }),
  );
}

function replicaOf(process: string): string {
  return process.slice(0, process.indexOf("/"));
}
