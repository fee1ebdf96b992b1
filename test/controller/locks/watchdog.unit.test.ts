import { describe, expect, it } from "vitest";
import { createWatchdog, type Watchdog } from "../../../src/controller/locks/watchdog.ts";
import { rankOf } from "../../../src/domain/replicas/election.ts";
import { claim } from "../../../src/domain/runs/claim.ts";
import { endRun } from "../../../src/domain/runs/end.ts";
import { newLedger, type Ledger } from "../../../src/domain/formats/ledger.ts";
import { recordStarted } from "../../../src/domain/ledger/ledger.ts";
import type { LedgerRecord } from "../../../src/controller/ports/interfaces.ts";
import { aRecord } from "../../builders/context.ts";
import { aLockedCronJob } from "../../../tools/samples/objects.ts";
import { manualTime, type ManualTime } from "../manual-time.ts";

const KEY = "team/report";
const REPLICAS = ["a", "b", "c"];
const [first, second, third] = REPLICAS.toSorted(
  (x, y) => rankOf(x, REPLICAS, KEY) - rankOf(y, REPLICAS, KEY),
) as [string, string, string];
const LEASE_MS = 15_000;
const RUN = {
  tick: 1_000,
  runId: "report-0.owner-1",
  jobName: "report-0",
  lockKey: "k",
  lockValue: "v",
};

function started(by: string): Ledger {
  const ledger = newLedger({ owner: "uid", schedule: "[]", anchor: 0 });
  const locks = { lock: { leaseSeconds: LEASE_MS / 1000 } };
  const claimed = claim(ledger, {
    ...RUN,
    locks,
    by: `${by}/1`,
    why: "Due",
  });
  const entry = { at: 0, tick: RUN.tick, reason: "Due", message: "", replica: by };
  return recordStarted(claimed, RUN.runId, "job-uid", 1, { ...entry, decision: "Launched" });
}

/** The watchdog of one replica, which believes that all three live; each renewal is a moment of `time`. */
function watchdogOf(
  replica: string,
  time: ManualTime,
  launchedBy: string,
  o: {
    live?: () => readonly string[];
    onTakenOver?: () => void;
    /** What Redis says to each renewal; default: renewed. */
    answer?: () => "renewed" | "noQuorum" | "lost";
    onLost?: () => Promise<void>;
    /** What Redis says when a lost lock is taken again; default: another value holds it. */
    again?: "won" | "held";
    /** A value that holds the lock until it is released. */
    left?: string;
    /** The uid of the LockedCronJob that has the name now. */
    uid?: string;
    /** The watch of ledgers stands still, and this is what the API server says when it is asked; rejects: it is away. */
    stale?: () => Promise<LedgerRecord | undefined>;
  } = {},
) {
  const renewals: number[] = [];
  const told: string[] = [];
  const counted: string[] = [];
  const contents = { state: "present" as const, ledger: started(launchedBy) };
  const record = { contents } as LedgerRecord;
  const released: string[] = [];
  let there: LedgerRecord | undefined = record;
  const watchdog: Watchdog = createWatchdog(
    {
      ledgers: {
        inUse: () =>
          there?.contents.state === "present" ? [[KEY, there.contents.ledger] as const] : [],
        cached: () => there,
        read: o.stale ?? (async () => record),
      },
      owners: { cached: () => aLockedCronJob({}, { uid: o.uid ?? "owner-1" }) },
      locks: {
        tryAcquire: async () =>
          o.left !== undefined && !released.includes(`k ${o.left}`)
            ? { outcome: "held", holder: o.left, isValid: () => false }
            : { outcome: o.again ?? "held", isValid: () => false },
        async extendMany(entries) {
          for (const { leaseMs } of entries) {
            expect(leaseMs).toBe(LEASE_MS);
            renewals.push(time.clock.monotonic());
          }
          return entries.map(() => o.answer?.() ?? "renewed");
        },
        release: async (key, value) => released.push(`${key} ${value}`),
      },
      members: { live: o.live ?? (() => REPLICAS) },
      events: { event: (_, type, reason, message) => told.push(`${type} ${reason}: ${message}`) },
      metrics: {
        lockRenewal({ outcome, count = 1 }) {
          if (count > 0) counted.push(outcome);
        },
        lockTakenOver: o.onTakenOver ?? (() => undefined),
      },
      lockPrefix: "lockedcron:c1",
      localClock: time.localClock,
      replica,
      process: `${replica}/1`,
    },
    {
      onLost: o.onLost ?? (async () => undefined),
      onLostFailed: () => undefined,
      timers: time.timers,
      isStale: () => o.stale !== undefined,
    },
  );
  const becomes = (ledger: Ledger | undefined): void => {
    there = ledger === undefined ? undefined : aRecord(ledger);
  };
  return { watchdog, renewals, told, counted, released, becomes };
}

async function renewalsOf(replica: string, launchedBy: string, ms: number): Promise<number[]> {
  const time = manualTime();
  const { watchdog, renewals } = watchdogOf(replica, time, launchedBy);
  watchdog.start();
  await time.pass(ms);
  await watchdog[Symbol.asyncDispose]();
  return renewals;
}

it("the first in line renews at once, and each third of the lease", async () => {
  expect(await renewalsOf(first, second, 11_000)).toEqual([0, 5_000, 10_000]);
});

it("so does the replica that launched, once: its election's lease is short, and the first in line may just have died", async () => {
  expect(await renewalsOf(third, third, 16_000)).toEqual([0, 5_000, 15_000]);
});

it("the others give a head start, and then see to it that no more than a half, or two thirds, of the lease is used up", async () => {
  expect(await renewalsOf(second, first, 10_000)).toEqual([1_000, 9_000]);
  expect(await renewalsOf(third, first, 13_000)).toEqual([2_000, 12_000]);
});

it("one that becomes the first in line says so, once", async () => {
  const time = manualTime();
  const taken: string[] = [];
  let live = REPLICAS;
  const { watchdog, told } = watchdogOf(second, time, first, {
    live: () => live,
    onTakenOver: () => taken.push(second),
  });
  await watchdog.round();
  expect(taken).toEqual([]);
  live = REPLICAS.filter((replica) => replica !== first);
  await watchdog.round();
  await watchdog.round();
  expect(taken).toEqual([second]);
  expect(told).toEqual([
    `Normal LockTakenOver: Replica ${second} took over the lock renewal of job report-0`,
  ]);
});

it("the replica that launched says that the run has its lock, once it has it for the lease of a run", async () => {
  const time = manualTime();
  let answer: "renewed" | "noQuorum" = "noQuorum";
  const { watchdog, told } = watchdogOf(third, time, third, { answer: () => answer });
  await watchdog.round();
  expect(told).toEqual([]);
  answer = "renewed";
  await watchdog.round();
  await time.pass(LEASE_MS);
  await watchdog.round();
  expect(told).toEqual(["Normal LockAcquired: Job report-0 holds k with a lease of 15 s, token 1"]);
  const other = watchdogOf(first, time, third);
  await other.watchdog.round();
  expect(other.told).toEqual([]);
});

it("the replica that launched says so, too, when the run started without a majority of Redis, and takes its lock only now", async () => {
  const time = manualTime();
  const { watchdog, told } = watchdogOf(third, time, third, { answer: () => "lost", again: "won" });
  await watchdog.round();
  expect(told).toEqual(["Normal LockAcquired: Job report-0 holds k with a lease of 15 s, token 1"]);
});

it.each([
  ["regained when it is free", "won", "regained"],
  ["lost when another value holds it", "held", "lost"],
] as const)(
  "at each renewal, the missing lock of a live run counts as %s",
  async (_, again, outcome) => {
    const time = manualTime();
    const { watchdog, counted } = watchdogOf(first, time, second, { answer: () => "lost", again });
    await watchdog.round();
    await time.pass(LEASE_MS);
    await watchdog.round();
    expect(counted).toEqual([outcome, outcome]);
  },
);

it.each([
  [
    "an ended run of the job is released",
    "report-9.owner-1#x",
    ["k report-9.owner-1#x"],
    "regained",
  ],
  ["a job with another uid stays", "report-9.owner-2#x", [], "lost"],
  ["another program stays", "a-script", [], "lost"],
])("where the lock of a live run is missing, that of %s", async (_, left, gone, outcome) => {
  const o = { answer: () => "lost" as const, again: "won" as const, left };
  const { watchdog, counted, released } = watchdogOf(first, manualTime(), second, o);
  await watchdog.round();
  expect({ released, counted }).toEqual({ released: gone, counted: [outcome] });
});

describe("when a run has left its ledger", () => {
  const without = newLedger({ owner: "uid", schedule: "[]", anchor: 0 });

  it("the first two in line release its lock once more: whoever ended it may have died before he did", async () => {
    for (const replica of [first, second]) {
      const { watchdog, released, becomes } = watchdogOf(replica, manualTime(), third);
      await watchdog.round();
      becomes(without);
      await watchdog.round();
      await watchdog.round();
      expect(released).toEqual(["k v"]);
    }
  });

  it("so they do when the job was deleted, and another one has its name", async () => {
    const { watchdog, released, becomes } = watchdogOf(first, manualTime(), third, { uid: "new" });
    await watchdog.round();
    becomes(undefined);
    await watchdog.round();
    expect(released).toEqual(["k v"]);
  });

  it("the others do not, and nobody does when the ledger itself was deleted", async () => {
    const other = watchdogOf(third, manualTime(), second);
    const deleted = watchdogOf(first, manualTime(), second);
    for (const { watchdog, becomes } of [other, deleted]) {
      await watchdog.round();
      becomes(watchdog === other.watchdog ? without : undefined);
      await watchdog.round();
    }
    expect([...other.released, ...deleted.released]).toEqual([]);
  });
});

describe("while the watch of ledgers stands still", () => {
  const recordOf = (ledger: Ledger): LedgerRecord => aRecord(ledger);
  const over = endRun(started(first), RUN.runId, {
    entry: {
      at: 1,
      tick: RUN.tick,
      decision: "Finished",
      reason: "JobFinished",
      message: "",
      replica: first,
    },
  });

  it.each<[what: string, stale: () => Promise<LedgerRecord | undefined>, renewed: number]>([
    [
      "a run that lives by the ledger as it is now keeps its lock",
      async () => recordOf(started(first)),
      1,
    ],
    ["the lock of one that is over is not renewed", async () => recordOf(over), 0],
    ["nor that of one whose ledger is gone", async () => undefined, 0],
    ["a run of which nobody can tell counts as alive", () => Promise.reject(new Error("away")), 1],
  ])("%s", async (_, stale, renewed) => {
    const { watchdog, renewals } = watchdogOf(first, manualTime(), second, { stale });
    await watchdog.round();
    expect(renewals).toHaveLength(renewed);
  });

  it("a run that ends during the renewal has not lost its lock", async () => {
    const answers = [started(first), over];
    const stale = async () => recordOf(answers.shift() ?? over);
    const { watchdog, counted } = watchdogOf(first, manualTime(), second, {
      stale,
      answer: () => "lost",
    });
    await watchdog.round();
    expect(answers).toEqual([]);
    expect(counted).toEqual([]);
  });
});

it("counts as held what it renews as the first in line", async () => {
  const time = manualTime();
  const held = async (replica: string): Promise<number> => {
    const { watchdog } = watchdogOf(replica, time, first);
    await watchdog.round();
    return watchdog.held();
  };
  expect(await held(first)).toBe(1);
  expect(await held(second)).toBe(0);
});

it("the loss of a lock is reported until it was acted on, and then no more", async () => {
  const time = manualTime();
  let asked = 0;
  const { watchdog } = watchdogOf(first, time, second, {
    answer: () => "lost",
    async onLost() {
      if (++asked === 1) throw new Error("the API server is away");
    },
  });
  watchdog.start();
  await time.pass(60_000);
  await watchdog[Symbol.asyncDispose]();
  expect(asked).toBe(2);
});
