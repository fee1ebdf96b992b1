/**
 * Runs the real reconciler for one step of one process, from the caches and notes that it had when the step began and
 * with the answers that have come in since, up to the next request or to the end of the step. Everything below the
 * reconciler is real too (ledger and job stores, attempt book, mark book); only the client, Redis and membership are not. No
 * replica waits for another one.
 */
import { namesWith } from "../../builders/context.ts";
import { createScheduleCache } from "../../../src/controller/caches/schedules.ts";
import { createJobState } from "../../../src/controller/caches/job-state.ts";
import { createClocks } from "../../../src/controller/ports/clocks.ts";
import { createSetbacks } from "../../../src/controller/health/setbacks.ts";
import type { LockedCronJob } from "../../../src/api/types.ts";
import type { Clock } from "../../../src/base/clock.ts";
import type {
  ElectionOutcome,
  Locks,
  Members,
  Observer,
} from "../../../src/controller/ports/interfaces.ts";
import { createAttemptBook } from "../../../src/controller/runs/attempts.ts";
import { REQUEST_BOUND_MS } from "../../../src/domain/replicas/request-bound.ts";
import type { AttemptBook } from "../../../src/controller/context/context.ts";
import { createElections } from "../../../src/controller/locks/elections.ts";
import { createMarkSweep } from "../../../src/controller/marks/sweep.ts";
import { createMutexBook } from "../../../src/controller/mutexes/holders.ts";
import { createMutexSweep } from "../../../src/controller/mutexes/sweep.ts";
import { createReconciler } from "../../../src/controller/reconcile/reconciler.ts";
import { hasReason, isKubeError, KubeError } from "../../../src/kube/index.ts";
import { ignoring } from "../../builders/ignored.ts";
import { noStandBy } from "../../builders/standby.ts";
import { once } from "./memo.ts";
import { KEY, LOCK_PREFIX, openStores, type Ask } from "./stores.ts";
import type {
  Answer,
  Failure,
  Item,
  Known,
  Note,
  Request,
  Scenario,
  Start,
  Tamper,
} from "./types.ts";
import { withExtensions } from "../../../src/controller/wiring/extensions.ts";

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

export function begin(process: string, start: Start, scenario: Scenario, tamper: Tamper): Session {
  /** Requests that leave together are answered in the order in which they were made. */
  const pending: { request: Request; settle: (answer: Answer) => void }[] = [];
  let { now } = start;
  let stepped = false;
  let over = false;
  let failure: Error | undefined;
  let wake: () => void = () => undefined;

  const ask: Ask = (asked) => {
    const request = tamper.request?.(asked) ?? asked;
    return new Promise((resolve, reject) => {
      pending.push({
        request,
        settle(answer) {
          if ("failed" in answer) reject(errorOf(answer.failed, request.verb));
          else resolve("elected" in answer ? answer : answer.ok);
        },
      });
      wake();
    });
  };

  const clock: Clock = { now: () => now, monotonic: () => now };
  const stores = openStores(start.known, clock, ask, scenario.redis === true);
  const { ledgers, jobs, marks } = stores;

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
    lockPrefix: LOCK_PREFIX,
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
      timers: NO_TIMERS,
    }).round();
  const markSweep = () =>
    new Promise<void>((resolve) => {
      // It sets its timer when a round is over.
      const after = (): (() => void) => {
        resolve();
        return () => undefined;
      };
      const onAhead = (): void => undefined;
      createMarkSweep({ ...stores, records: fences, timers: { after }, onAhead }).start();
    });
  const reconciler = createReconciler({
    context: withExtensions({
      process,
      replica: replicaOf(process),
      ...createClocks(clock),
      random: () => 0.5,
      clusterPause: () => undefined,
      ledgers,
      // A Job of the model fails only when its program does.
      jobs: {
        ...jobs,
        podEnds: {
          reportsOf: () => [],
          showSuccess: async () => false,
          lostOf: () => [],
          expect: async () => undefined,
          of: async () => ({ work: "Unfinished" }),
        },
      },
      owners: {
        cached() {
          if (stepped) throw STEP_OVER;
          return stores.owner();
        },
        async read() {
          const object = await ask({ verb: "get", of: "owner" }).catch(undefinedIfGone);
          const owner = object as LockedCronJob | undefined;
          // The clock stands still within a step, but not before the creation of what it reads.
          if (owner !== undefined)
            now = Math.max(now, Date.parse(owner.metadata.creationTimestamp));
          return owner;
        },
      },
      elections: createElections(
        { locks, random: () => 0.5, electionLeaseMs: ELECTION_LEASE_MS },
        marks,
      ),
      marks,
      names: namesWith(marks),
      declaredAt: () => start.declaredAt,
      locks,
      mutexes,
      members,
      calendars: { of: () => ({ ok: false, message: "there are none" }) },
      attempts: book,
      events: { event: () => undefined },
      metrics: ignoring(),
      observe: ignoring<Observer>({
        step({ error }) {
          stepped = true;
          // What is not the world's refusal is a mistake in the code, and it would be retried for ever.
          if (error instanceof Error && !isKubeError(error)) failure = error;
        },
      }),
      history: {
        add: () => undefined,
        addAfterRestart: () => undefined,
        storePeriods: () => undefined,
        addFailed: () => undefined,
        continueFrom: () => Promise.resolve(),
        flush: () => false,
        check: () => Promise.resolve(undefined),
        stop: () => Promise.resolve(),
      },
      onStep: () => Promise.resolve(),
      lockPrefix: LOCK_PREFIX,
      sharedMutexNamespaces: [],
    }),
    // Nobody waits for anybody: in the model any process may act at any moment.
    standBy: noStandBy(),
    jobState: createJobState(),
    setbacks: createSetbacks(createClocks(clock).correctedClock),
    rankDelayMs: 0,
    rank: () => 0,
    schedules,
    dueAtOnce: () => 1,
    agenda: { set: () => undefined, delete: () => undefined },
    chores: { set: () => undefined, delete: () => undefined },
    followUp: () => undefined,
    onCreated: () => undefined,
    onSettled: () => undefined,
  });

  let parked = new Promise<void>((resolve) => (wake = resolve));
  const ended = (): void => {
    over = true;
    wake();
  };
  const begun: Promise<unknown> =
    start.program === undefined ? reconciler.reconcile(KEY) : { sweep, markSweep }[start.program]();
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
      const asked = pending.shift();
      if (asked === undefined) throw new Error("an answer to a question that was not asked");
      // Nothing waits for the other reads any more.
      if ("failed" in item.answer && item.answer.failed === "Lost") pending.length = 0;
      if (pending.length === 0) parked = new Promise<void>((resolve) => (wake = resolve));
      asked.settle(item.answer);
    },
    async standing() {
      await parked;
      if (failure !== undefined) throw failure;
      if (!over && pending[0] !== undefined) return { request: pending[0].request };
      return { known: stores.known(), notes: notes() };
    },
  };
}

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

const ELECTION_LEASE_MS = 3_000;
const NO_TIMERS = { after: () => () => undefined };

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
