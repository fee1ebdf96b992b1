import type { Clock } from "../../src/base/clock.ts";
import { createClocks, type Clocks } from "../../src/controller/ports/clocks.ts";
import type { Context, Elections, Marks } from "../../src/controller/context/context.ts";
import type { LaunchInput } from "../../src/controller/context/step.ts";
import { createElections } from "../../src/controller/locks/elections.ts";
import type {
  LedgerRecord,
  Ledgers,
  Locks,
  PodEnds,
} from "../../src/controller/ports/interfaces.ts";
import type { Ledger } from "../../src/domain/formats/ledger.ts";
import { parseSchedule } from "../../src/domain/schedule/index.ts";
import { aLedger, aLockedCronJob, NOON } from "../../tools/samples/objects.ts";
import { ignoring } from "./ignored.ts";
import { present } from "./snapshot.ts";
import { withExtensions } from "../../src/controller/wiring/extensions.ts";
import type { Fleet } from "../../src/domain/fleet/interfaces.ts";

export function aRecord(ledger: Ledger, fields: Partial<LedgerRecord> = {}): LedgerRecord {
  return {
    uid: "lease-1",
    resourceVersion: "1",
    generation: 2,
    isCopy: false,
    createdAt: 0,
    contents: present(ledger),
    token: ledger.token,
    ...fields,
  };
}

/** Every write of a ledger succeeds, and is noted here. */
export function ledgersInto(written: Ledger[]): Pick<Ledgers, "write"> {
  return {
    async write(_, ledger) {
      written.push(ledger);
      return aRecord(ledger);
    },
  };
}

/** The LockedCronJob `team/report` as an effect finds it, with this ledger. */
export function aStepInput(
  ledger: Ledger = aLedger(),
  fields: Partial<LaunchInput> = {},
): LaunchInput {
  const parsed = parseSchedule("0 * * * *", {});
  if (!parsed.ok) throw new Error(parsed.message);
  return {
    key: "team/report",
    owner: aLockedCronJob(),
    schedule: parsed.schedule,
    rank: 0,
    begunAt: { wall: NOON + 1_000, monotonic: 0 },
    askedForMs: () => 0,
    record: aRecord(ledger),
    ledger,
    ...fields,
  };
}

/** A call that a test does not expect. */
function unasked(name: string): () => never {
  return () => {
    throw new Error(`${name} was not to be called`);
  };
}

export const NO_MARKS: Marks = {
  of: () => undefined,
  recall: () => Promise.resolve(true),
  raise: () => Promise.resolve(),
  awaitsRedis: () => false,
  tokenOf: () => Promise.resolve(0),
  raiseToken: () => Promise.resolve(),
};

/** A namespace in which no job was renamed, and only this one has a checkpoint. */
export const namesWith = (marks: Pick<Marks, "of">): Context["names"] => ({
  beside: (key) => ({
    job: () => undefined,
    ledger: () => undefined,
    mark: () => marks.of(key),
    jobs: () => [],
    claimants: () => [],
  }),
});

export function electionsOver(locks: Locks): Elections {
  return createElections({ locks, random: () => 0.5, electionLeaseMs: 3_000 }, NO_MARKS);
}

/**
 * A context in which time stands still at one second past noon and every call to the world fails the test, but for those
 * that it gives.
 */
export function aContext(
  parts: {
    [K in Exclude<keyof Context, keyof Clocks>]?: Context[K] extends object
      ? Partial<Context[K]>
      : Context[K];
  } & { clock?: Partial<Clock>; skewMs?: () => number; fleet?: Fleet; podEnds?: Partial<PodEnds> },
): Context {
  const calls = <T extends object>(name: string, given: Partial<T> | undefined): T =>
    new Proxy(given ?? {}, {
      get: (target, call) => Reflect.get(target, call) ?? unasked(`${name}.${String(call)}`),
    }) as T;
  const locks = calls("locks", parts.locks);
  return withExtensions(
    {
      process: parts.process ?? "me/1",
      replica: parts.replica ?? "me",
      ...createClocks(
        { now: () => NOON + 1_000, monotonic: () => 0, ...parts.clock },
        parts.skewMs,
      ),
      random: () => 0.5,
      clusterPause:
        (parts.clusterPause as Context["clusterPause"] | undefined) ?? (() => undefined),
      ledgers: calls("ledgers", parts.ledgers),
      jobs: calls("jobs", {
        ...parts.jobs,
        podEnds: calls<PodEnds>("podEnds", {
          reportsOf: () => [],
          lostOf: () => [],
          ...parts.podEnds,
        }),
      }),
      owners: calls("owners", { cached: () => aLockedCronJob(), ...parts.owners }),
      elections: { ...electionsOver(locks), ...parts.elections },
      locks,
      mutexes: calls("mutexes", {
        freeAllOf: () => Promise.resolve(),
        queuesFor: () => undefined,
        ...parts.mutexes,
      }),
      members: calls("members", { confirm: () => Promise.resolve(true), ...parts.members }),
      calendars: calls("calendars", parts.calendars),
      attempts: calls("attempts", parts.attempts),
      events: { event: () => undefined, ...parts.events },
      observe: ignoring(parts.observe),
      metrics: ignoring(parts.metrics),
      history: calls("history", {
        add: () => undefined,
        addAfterRestart: () => undefined,
        storePeriods: () => undefined,
        addFailed: () => undefined,
        flush: () => false,
        check: () => Promise.resolve(undefined),
        ...parts.history,
      }),
      marks: { ...NO_MARKS, ...parts.marks },
      names: namesWith({ ...NO_MARKS, ...parts.marks }),
      declaredAt: (parts.declaredAt as Context["declaredAt"] | undefined) ?? (() => undefined),
      onStep: () => Promise.resolve(),
      lockPrefix: "lockedcron:c1",
      sharedMutexNamespaces: [],
    },
    parts.fleet,
  );
}
