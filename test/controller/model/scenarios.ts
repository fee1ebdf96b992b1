/**
 * What is gone through. Each is exhaustive within its bounds: every interleaving of the requests of its processes with
 * every move of the cluster, of people and of watches, and with as many faults as it allows.
 */
import type { LockedCronJob, LockedCronJobSpec } from "../../../src/api/types.ts";
import { aLockedCronJob, at, MINUTE, NOON } from "../../../tools/samples/objects.ts";
import type { Scenario } from "./types.ts";

/** Each namesake has a uid of its own and is as old as the moment it was made. */
function owners(spec: Partial<LockedCronJobSpec> = {}): Scenario["owner"] {
  return (n, now): LockedCronJob =>
    aLockedCronJob(spec, {
      uid: `owner-${n}`,
      creationTimestamp: at(n === 1 ? NOON - 30 * MINUTE : now),
    });
}

/** Moments a little after these minutes past noon. */
function minutes(...list: number[]): number[] {
  return list.map((minute) => NOON + minute * MINUTE + 5_000);
}

const ONE = ["a/1"];
const TWO = ["a/1", "b/1"];
const THREE = ["a/1", "b/1", "c/1"];

/** Two replicas, one tick that is due, up to three attempts, no fault. */
const oneTick: Scenario = {
  processes: TWO,
  owner: owners(),
  times: minutes(0),
  faults: {},
  maxAttempts: 3,
  elections: ["won", "held"],
};
const twoAttempts: Scenario = { ...oneTick, maxAttempts: 2 };
const oneAttempt: Scenario = { ...oneTick, maxAttempts: 1, elections: ["won"] };
const alone: Scenario = { ...twoAttempts, processes: ONE };

/** It waits for five minutes. */
const MUTEX: Partial<LockedCronJobSpec> = { lock: { mutexes: ["db"], waitSeconds: 300 } };

const DEADLINE: Partial<LockedCronJobSpec> = { startingDeadlineSeconds: 120 };
const REPLACE: Partial<LockedCronJobSpec> = { concurrencyPolicy: "Replace" };

/** Of two replicas. */
export const ofTwo = {
  /** An answer is lost (the write arrives at once, late, or never), a process dies, a person deletes the Job. */
  launch: { ...twoAttempts, faults: { lost: 1, buried: 1, killed: 1 } },
  withoutLedger: { ...twoAttempts, noLedger: true, faults: { lost: 1 } },
  withoutRedis: { ...twoAttempts, elections: ["noQuorum"], faults: { lost: 1 } },
  /** The next tick comes due at any moment of the first one's launch; the policy is Forbid. */
  nextTick: { ...oneAttempt, times: minutes(0, 60) },
  /** The deadline passes at any moment of the launch, also while the process that has claimed the run is paused. */
  givenUp: { ...oneAttempt, owner: owners(DEADLINE), times: minutes(0, 10) },
  /** The next tick replaces the first one at any moment of its launch. */
  replaced: { ...oneAttempt, owner: owners(REPLACE), times: minutes(0, 60) },
  suspended: { ...oneAttempt, faults: { suspended: 1 } },
  edited: { ...oneAttempt, faults: { edited: 1 } },
  refused: { ...twoAttempts, times: minutes(0, 10), faults: { refused: 1 } },
  notSent: { ...twoAttempts, faults: { notSent: 1 } },
  tooLate: {
    ...twoAttempts,
    owner: owners({ startingDeadlineSeconds: 120 }),
    times: minutes(0, 10),
    faults: { refused: 1 },
  },
  ledgerDeleted: { ...oneTick, faults: { ledgerDeleted: 1 } },
  /** Another LockedCronJob uses the same mutex, and may leave its fence behind or lose its ledger. */
  mutex: { ...oneAttempt, owner: owners(MUTEX), rivalRuns: 1 },
} satisfies Record<string, Scenario>;

/** Of one, with more that goes wrong around it. */
export const ofOne = {
  launchAlone: { ...alone, faults: { lost: 2 } },
  nextTickAlone: {
    ...oneAttempt,
    processes: ONE,
    times: minutes(0, 60),
    slowPods: true,
    faults: { lost: 1, killed: 1 },
  },
  nextTickAllowed: {
    ...oneAttempt,
    processes: ONE,
    owner: owners({ concurrencyPolicy: "Allow" }),
    times: minutes(0, 60),
    faults: { lost: 1 },
  },
  refusedAlone: {
    ...alone,
    times: minutes(0, 10),
    faults: { refused: 1, lost: 1 },
  },
  foreignJobAlone: {
    ...alone,
    maxAttempts: 3,
    foreignJob: true,
    times: minutes(0, 10),
    faults: { lost: 1, foreignDeleted: 1 },
  },
  ledgerDeletedAlone: { ...alone, faults: { ledgerDeleted: 1, lost: 1 } },
  /** Watches overtake answers, and tell of every version. */
  overtakenAlone: {
    ...oneAttempt,
    processes: ONE,
    everyVersion: true,
    busyWatches: true,
    slowAnswers: true,
    slowPods: true,
  },
  mutexAlone: {
    ...alone,
    owner: owners(MUTEX),
    times: minutes(0, 10),
    rivalRuns: 1,
    faults: { lost: 1, rivalCrashed: 1 },
  },
  /** Twice, for a write of the fence that comes late may undo the next. */
  mutexTwiceAlone: {
    ...alone,
    owner: owners(MUTEX),
    times: minutes(0, 10),
    rivalRuns: 2,
    faults: { rivalCrashed: 1 },
  },
  mutexKilledAlone: {
    ...alone,
    owner: owners(MUTEX),
    times: minutes(0, 10),
    rivalRuns: 1,
    slowPods: true,
    faults: { killed: 1, rivalDeleted: 1 },
  },
  mutexNotWaitedForAlone: {
    ...oneAttempt,
    processes: ONE,
    owner: owners({ lock: { mutexes: ["db"] } }),
    rivalRuns: 1,
    faults: { ownerDeleted: 1, rivalDeleted: 1 },
  },
  /** The POST of the run and that of its placeholder arrive in any order, and late. */
  givenUpAlone: { ...alone, owner: owners(DEADLINE), times: minutes(0, 10), faults: { lost: 2 } },
  replacedAlone: {
    ...alone,
    owner: owners(REPLACE),
    times: minutes(0, 60),
    slowPods: true,
    faults: { lost: 1 },
  },
  /** A refused run is put back for the time after the suspension. */
  putBackAlone: { ...alone, times: minutes(0, 10), faults: { refused: 1, suspended: 1, lost: 1 } },
  /** A dead process of release d0ec88d has claimed the run ahead of its time, and its POST may arrive at any moment. */
  aheadAlone: { ...alone, ahead: true, times: minutes(0, 10), faults: { suspended: 1, lost: 1 } },
  aheadDeletedAlone: {
    ...alone,
    ahead: true,
    faults: { ledgerDeleted: 1, ownerDeleted: 1, ownerCreated: 1 },
  },
  namesakeAlone: { ...alone, faults: { ownerDeleted: 1, ownerCreated: 1, lost: 1 } },
} satisfies Record<string, Scenario>;

/** Marks are in Redis and in the memory of each process. After a restore a process has that memory, or not. */
const marked: Scenario = { ...alone, elections: ["won"], redis: true, remembers: true };
const restored: Scenario = { ...marked, faults: { restored: 1 } };
/** Redis is lost as well, and the process lives. */
const remembered: Scenario = { ...restored, redis: false };
/** Nothing remembers anything, and an administrator says so. */
const declared: Scenario = { ...restored, redis: false, remembers: false, declared: true };
const NAMESAKE = { ownerDeleted: 1, ownerCreated: 1 };

/** With marks, and with etcd going back. */
export const ofMarks = {
  /** No restore: the marks must prevent nothing, whichever replica is behind. */
  marksUnneeded: { ...marked, processes: TWO },
  restoredAlone: restored,
  restoredWithoutLedger: { ...restored, noLedger: true },
  /** The next tick comes due before the restore, or after it. */
  restoredNextTick: { ...restored, maxAttempts: 1, oldBackup: true, times: minutes(0, 60) },
  restoredTwoReplicas: {
    ...restored,
    processes: TWO,
    maxAttempts: 1,
    oldBackup: true,
    allForget: true,
  },
  restoredMutex: {
    ...restored,
    owner: owners(MUTEX),
    maxAttempts: 1,
    oldBackup: true,
    allForget: true,
    rivalRuns: 1,
  },
  /** The ledger of the predecessor is handed over, or only its mark is left. */
  namesakeMarked: { ...marked, maxAttempts: 1, markSweep: true, faults: NAMESAKE },
  rememberedAlone: remembered,
  declaredWithoutLedger: { ...declared, noLedger: true, faults: { restored: 1, lost: 1 } },
} satisfies Record<string, Scenario>;

const slots = (count: number, spec: Partial<LockedCronJobSpec> = {}): Scenario["owner"] =>
  owners({ lock: { semaphores: [{ name: "db", slots: count }], waitSeconds: 300 }, ...spec });

/** Two ticks are due at once, and both may run. */
const TWO_RUNS: Partial<LockedCronJobSpec> = { maxActiveRuns: 2, catchUp: { policy: "All" } };

const retried = {
  owner: owners({ retry: { limit: 1, delaySeconds: 60 } }),
  fails: true,
};

/** With slots, and with tries. */
export const ofCoordination = {
  /** Two runs and the rival want two slots. */
  slotsAlone: {
    ...oneAttempt,
    processes: ONE,
    owner: slots(2, TWO_RUNS),
    times: minutes(60),
    rivalRuns: 1,
  },
  oneSlotAlone: { ...ofOne.mutexAlone, owner: slots(1) },
  /** Each replica may take another slot for the same run. */
  slots: { ...oneAttempt, owner: slots(2), rivalRuns: 1 },
  retryAlone: { ...alone, ...retried, faults: { lost: 1, killed: 1 } },
  retry: { ...oneAttempt, ...retried },
  /** The next tick cancels the try, at any moment. */
  retryNextTick: { ...oneAttempt, ...retried, processes: ONE, times: minutes(0, 60) },
  retryLedgerDeleted: { ...oneAttempt, ...retried, processes: ONE, faults: { ledgerDeleted: 1 } },
  retryRestored: { ...restored, ...retried, maxAttempts: 1, allForget: true },
  retryDeclared: { ...declared, ...retried, maxAttempts: 1 },
} satisfies Record<string, Scenario>;

/** Those with marks, with wider bounds. */
export const wideMarks = {
  marksUnneeded: { ...ofMarks.marksUnneeded, markSweep: true, faults: { lost: 1, buried: 1 } },
  restoredAlone: { ...restored, markSweep: true, faults: { restored: 1, lost: 1 } },
  restoredTwice: { ...restored, faults: { restored: 2 } },
  restoredNextTick: { ...restored, times: minutes(0, 60) },
  /** Both are due at once. The end of one run is written while the other one has no Job. */
  restoredTwoRuns: {
    ...restored,
    owner: owners({ concurrencyPolicy: "Allow", catchUp: { policy: "All" } }),
    times: minutes(60),
    allForget: true,
  },
  restoredTwoReplicas: { ...restored, processes: TWO, allForget: true },
  restoredMutex: { ...restored, owner: owners(MUTEX), allForget: true, rivalRuns: 1 },
  rememberedAlone: { ...remembered, faults: { restored: 1, lost: 1 } },
  rememberedNextTick: { ...remembered, times: minutes(0, 60) },
  declaredNextTick: { ...declared, times: minutes(0, 60) },
  /**
   * Its pods outlive the predecessor. It needs a memory: a replica whose watch is behind may launch a tick of the successor in
   * the old ledger, and then only the mark is left of that run.
   */
  namesakeNextTick: {
    ...oneAttempt,
    remembers: true,
    processes: ONE,
    times: minutes(0, 60),
    slowPods: true,
    faults: NAMESAKE,
  },
} satisfies Record<string, Scenario>;

/** Those without marks with wider bounds: minutes each, and up to 4 GB. */
export const wide = {
  launch: { ...oneTick, faults: { lost: 2, buried: 1, killed: 1 } },
  launchFourAttempts: { ...oneTick, maxAttempts: 4, faults: { lost: 1, buried: 1 } },
  nextTick: {
    ...oneTick,
    maxAttempts: 1,
    times: minutes(0, 60),
    slowPods: true,
    faults: { killed: 1 },
  },
  nextTickAlone: {
    ...alone,
    times: minutes(0, 60),
    slowPods: true,
    faults: { lost: 1, killed: 1 },
  },
  nextTickAllowed: {
    ...alone,
    owner: owners({ concurrencyPolicy: "Allow" }),
    times: minutes(0, 60),
    faults: { lost: 1 },
  },
  refused: { ...twoAttempts, times: minutes(0, 10), faults: { refused: 1, lost: 1 } },
  refusedNextTick: {
    ...alone,
    times: minutes(0, 10, 60),
    faults: { refused: 1, lost: 1 },
  },
  overtakenAlone: { ...ofOne.overtakenAlone, faults: { killed: 1 } },
  mutexNotWaitedForAlone: {
    ...ofOne.mutexNotWaitedForAlone,
    maxAttempts: 2,
    faults: { lost: 1, ownerDeleted: 1, rivalDeleted: 1 },
  },
  foreignJob: {
    ...twoAttempts,
    foreignJob: true,
    times: minutes(0, 10),
    faults: { lost: 1, foreignDeleted: 1 },
  },
  ledgerDeleted: { ...twoAttempts, faults: { ledgerDeleted: 1, lost: 1 } },
  /** Two replicas make the ledger at the same time, and it is deleted once it has served. */
  ledgerMadeAndDeleted: { ...twoAttempts, noLedger: true, faults: { ledgerDeleted: 1 } },
  ledgerDeletedNextTick: {
    ...oneAttempt,
    processes: ONE,
    owner: owners({ concurrencyPolicy: "Allow" }),
    times: minutes(0, 60),
    faults: { ledgerDeleted: 1, lost: 1 },
  },
  replaced: { ...ofTwo.replaced, slowPods: true, faults: { lost: 1 } },
  givenUp: { ...ofTwo.givenUp, maxAttempts: 2, faults: { lost: 1, buried: 1 } },
  namesake: { ...oneAttempt, faults: { ownerDeleted: 1, ownerCreated: 1 } },
  namesakeTwoAttempts: { ...twoAttempts, faults: { ownerDeleted: 1, ownerCreated: 1 } },
  mutexAlone: {
    ...alone,
    owner: owners(MUTEX),
    times: minutes(0, 10),
    rivalRuns: 2,
    faults: { lost: 1, rivalCrashed: 1 },
  },
  mutex: {
    ...oneAttempt,
    owner: owners(MUTEX),
    times: minutes(0, 10),
    rivalRuns: 2,
    slowPods: true,
    faults: { rivalCrashed: 1 },
  },
} satisfies Record<string, Scenario>;

/** For walks: three replicas, four ticks, every version of every object, and plenty of everything that can go wrong. */
const anything: Scenario = {
  processes: THREE,
  owner: owners(),
  times: minutes(0, 10, 60, 61, 120, 180),
  faults: { lost: 10, crashed: 5, restarted: 5, killed: 3, refused: 3, notSent: 3 },
  maxAttempts: Infinity,
  elections: ["won", "held", "noQuorum"],
  everyVersion: true,
  busyWatches: true,
  slowAnswers: true,
  slowPods: true,
};

const withMarks: Scenario = { ...anything, redis: true, remembers: true, markSweep: true };
const RESTORES = { ...anything.faults, restored: 3 };

export const walks = {
  forbid: anything,
  allow: { ...anything, owner: owners({ concurrencyPolicy: "Allow" }) },
  replace: { ...anything, owner: owners(REPLACE) },
  deadline: { ...anything, owner: owners({ startingDeadlineSeconds: 300 }) },
  people: {
    ...withMarks,
    noLedger: true,
    foreignJob: true,
    faults: { ...anything.faults, foreignDeleted: 1, ownerDeleted: 2, ownerCreated: 2 },
  },
  ledgerDeleted: { ...anything, faults: { ...anything.faults, ledgerDeleted: 1 } },
  mutex: {
    ...anything,
    owner: owners({ lock: { mutexes: ["db"], waitSeconds: 3600 } }),
    rivalRuns: 8,
    faults: { ...anything.faults, rivalCrashed: 3, rivalDeleted: 1 },
  },
  slots: {
    ...anything,
    owner: slots(2, { maxActiveRuns: 3, catchUp: { policy: "All" } }),
    rivalRuns: 8,
    faults: { ...anything.faults, rivalCrashed: 3, rivalDeleted: 1 },
  },
  tries: {
    ...anything,
    owner: owners({ retry: { limit: 2, delaySeconds: 30 }, catchUp: { policy: "All" } }),
    fails: true,
  },
  restores: { ...withMarks, faults: RESTORES },
  restoresAllowed: {
    ...withMarks,
    owner: owners({ concurrencyPolicy: "Allow" }),
    faults: RESTORES,
  },
  declared: { ...anything, declared: true, faults: RESTORES },
  restoredMutex: {
    ...withMarks,
    owner: owners({ lock: { mutexes: ["db"], waitSeconds: 3600 } }),
    rivalRuns: 8,
    faults: RESTORES,
  },
} satisfies Record<string, Scenario>;
