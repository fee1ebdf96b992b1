/**
 * Several clusters have the same LockedCronJob, and form a fleet. One cluster at a time has the turn. Only it decides about runs,
 * as if it was alone. All that belongs to the fleet is in one register, which a majority of the votes keeps (fleet/paxos/registers.ts).
 *
 *   turns.ts   a cluster takes the turn, and ends it with what it has decided
 *   tell.ts    a cluster tells of itself, at any time
 *   learn.ts   a ledger follows the register
 *
 * A register has no version, and a cluster refuses one with a field that it does not know. An absent field means "not known".
 */
import { hash32 } from "../../base/hash.ts";
import { lastResult } from "../ledger/ledger.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { Trigger } from "../requests/annotations.ts";

/**
 * A cluster as the fleet knows it: its name, a dot, and a part that follows from its id. So a cluster that was built again under
 * the same name is another one.
 */
export type Cluster = string;
export const nameOf = (cluster: Cluster): string => cluster.split(".")[0] ?? "";

export interface FleetState {
  /** Counts the turns. */
  turn: number;
  /** The cluster that has the turn; absent: none. */
  holder?: Cluster;
  /** The holder runs it without spec.fleet. It keeps the turn until it has spec.fleet, or stops. */
  outside?: true;
  /** The holder cannot go on: the reason of its condition Ready, or `Deleted`. */
  stuck?: string;
  shared: Shared;
  /** Only in the register of a mutex: the turns of the holder that may use it. */
  users?: MutexUser[];
}

export interface MutexUser {
  /** Of the LockedCronJob. */
  key: string;
  turn: number;
}

type FromLedger = Latest | "lastCluster" | "consecutiveFailures" | "resumes";

export interface Shared extends Pick<Ledger, FromLedger> {
  triggers: string[];
  /** The newest one comes last. */
  backfills: { id: string; cursor: number }[];
  /** `taken` of the ledgers. */
  done?: string[];
  calendar?: Calendar;
  /** One for each cluster that has the LockedCronJob. A part goes last when its cluster takes the turn, or tells news while another has it. */
  parts?: Part[];
  /** When the first cluster got spec.fleet, ms. */
  since?: number;
  /** Since when no cluster has it, ms. */
  goneAt?: number;
  /** When a run last started, ended or was missed, ms. */
  decidedAt?: number;
  /** A cluster could not start this run. No run has begun since then. */
  left?: { tick: number; at: number };
  /** The last turn was one outside the fleet. */
  wasOutside?: true;
}

/** The schedule that counts, and from where. */
export interface Calendar extends Pick<Ledger, "anchor" | "carried"> {
  /** See scheduleId. */
  schedule: string;
}

/** What one cluster tells of itself. */
export interface Part {
  cluster: Cluster;
  /** The start of the uid of its LockedCronJob. */
  owner?: string;
  /** The schedule of its ledger: see scheduleId. */
  schedule: string;
  /** The schedule of its spec, if that is another one. */
  wants?: string;
  /** It could not start a run, and goes behind the others until then, ms. Or GOES_FIRST. */
  lastUntil?: number;
  /** It starts no scheduled runs: it is suspended there, the cluster is paused, the schedule has no times, or its CronJob is not taken over. */
  off?: true;
  /** Its suspension ended then, and it has still to obey onResume, ms. */
  resumedAt?: number;
  /** It runs there without spec.fleet. */
  outside?: true;
  /** A trigger that must not wait for the end of the turn. */
  asks?: Pick<Trigger, "id" | "policy">;
  /** The newest triggers that it has started for others, and its open times: see open-times.ts. */
  took?: string[];
}

/**
 * As `lastUntil`: a request of this cluster waits for ownership, so it goes before the others. As a time it has passed, so
 * that cluster does not go last.
 */
export const GOES_FIRST = -1;

/** @param text as the ledger has it */
export const scheduleId = (text: string): string =>
  `${hash32(text).toString(36)}-${hash32(`${text} `).toString(36)}`;

/** The key of the register of a mutex. No LockedCronJob has such a key. */
export const MUTEX_KEY = "mutex:";
export const mutexKey = (mutex: string): string => `${MUTEX_KEY}${mutex}`;

/** Fields of a ledger that only grow. */
export const LATEST = ["lastTick", "token", "lastLaunched", "lastSuccess", "lastFailure"] as const;
type Latest = (typeof LATEST)[number];

export const NEW: FleetState = {
  turn: 0,
  shared: { lastTick: 0, token: 0, triggers: [], backfills: [] },
};

/** The newest turn that has ended. */
export const endedTurn = ({ turn, holder }: FleetState): number =>
  holder === undefined ? turn : turn - 1;

/** The largest value that any of them has. */
export function latestOf(...all: readonly Pick<Ledger, Latest>[]): Pick<Ledger, Latest> {
  const latest = (field: Latest): number => Math.max(...all.map((one) => one[field] ?? 0));
  const others = LATEST.map((field) => [field, latest(field)] as const);
  return {
    lastTick: latest("lastTick"),
    token: latest("token"),
    ...Object.fromEntries(others.filter(([, value]) => value > 0)),
  };
}

type Results = Pick<Ledger, "lastSuccess" | "lastFailure" | "consecutiveFailures">;

/** Between two turns, no resume lowers the count. With concurrencyPolicy Allow, runs end then. */
export function hasLaterResult(a: Results, b: Results, isSameTurn: boolean): boolean {
  if (lastResult(a) !== lastResult(b)) return lastResult(a) > lastResult(b);
  return isSameTurn && (a.consecutiveFailures ?? 0) > (b.consecutiveFailures ?? 0);
}
