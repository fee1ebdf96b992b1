/** Votes in memory. Each request waits until a test delivers it, or loses it or its answer. */
import { createRegisters, type Registers } from "../../src/fleet/paxos/registers.ts";
import { createSeen } from "../../src/fleet/paxos/seen.ts";
import type { Stored, Vote } from "../../src/fleet/paxos/copies.ts";
import { EMPTY, type AcceptorState } from "../../src/fleet/paxos/acceptor.ts";

/** deliver: it arrives, and so does the answer. lose: it never arrives. mute: it arrives, and its answer is lost. late: it arrives later. */
export type Fate = "deliver" | "lose" | "mute" | "late";

interface Request {
  /** `a reads 1`: also the name of the move. */
  what: string;
  isWrite: boolean;
  arrive(): unknown;
  answer?: (result: unknown) => void;
  fail?: (error: Error) => void;
}

/** A safeguard that is removed, so that a test sees that it is needed. */
export interface Tamper {
  /** The API server takes a write over another version. */
  noCompare?: boolean;
  /** A vote does not remember its promises. */
  noPromise?: boolean;
  /** No safeguard: with this source of chance, watches tell each process of old and new versions. */
  watches?: () => number;
  /** No safeguard: the first process is in the cluster of the first vote, and so on. */
  hasOwnVotes?: boolean;
}

export type Value = readonly string[];

export interface World {
  requests: Request[];
  /** What each vote stores. */
  cells: () => string;
  /** What a process has seen so far. The code that it runs depends on nothing else. */
  seen: Map<string, string[]>;
  process(name: string): Registers<Value>;
  take(index: number, fate: Fate): Promise<void>;
  settle(): Promise<void>;
}

const REGISTER = "r";

/** Time passes only when nothing is under way. Lost requests stand for time-outs. */
const quickTimers = (waiting: (() => void)[]) => ({
  after(ms: number, fn: () => void) {
    if (ms <= 1_000) waiting.push(fn);
    return () => undefined;
  },
});

export function createWorld(votes: number, tamper: Tamper = {}): World {
  const stored: Stored<Value>[] = Array.from({ length: votes }, () => ({ cell: EMPTY }));
  const requests: Request[] = [];
  const seen = new Map<string, string[]>();
  const timers: (() => void)[] = [];
  const history: [vote: number, Stored<Value>][] = [];
  const watchers: ((vote: number, stored: Stored<Value>) => void)[] = [];

  function send<T>(by: string, what: string, isWrite: boolean, arrive: () => T): Promise<T> {
    return new Promise((resolve, reject) => {
      const note = (text: string): void => {
        seen.set(by, [...(seen.get(by) ?? []), `${what} ${text}`]);
      };
      requests.push({
        what: `${by} ${what}`,
        isWrite,
        arrive,
        answer(result) {
          note(JSON.stringify(result) ?? "");
          resolve(result as T);
        },
        fail(error) {
          note("failed");
          reject(error);
        },
      });
    });
  }

  function write(
    vote: number,
    over: Stored<Value>,
    cell: AcceptorState<Value>,
  ): Stored<Value> | undefined {
    const old = stored[vote] as Stored<Value>;
    if (old.version !== over.version && tamper.noCompare !== true) return undefined;
    const kept = tamper.noPromise === true ? { ...cell, promised: cell.accepted } : cell;
    const next = { cell: kept, version: `${Number(old.version ?? 0) + 1}` };
    history.push([vote, next]);
    return (stored[vote] = next);
  }

  function report(random: () => number): void {
    for (const tell of watchers) {
      const version = history[Math.floor(random() * history.length * 2)];
      if (version !== undefined) tell(...version);
    }
  }

  const votesOf = (by: string): Vote<Value>[] =>
    stored.map((_, i) => ({
      name: `${i}`,
      read: () => send(by, `reads ${i}`, false, () => stored[i] as Stored<Value>),
      write: (_name, over, cell) =>
        send(by, `writes ${i} ${JSON.stringify(cell)}`, true, () => write(i, over, cell)),
    }));

  async function settle(): Promise<void> {
    await new Promise((resolve) => setImmediate(resolve));
    while (requests.length === 0 && timers.length > 0) {
      timers.shift()?.();
      await new Promise((resolve) => setImmediate(resolve));
    }
  }

  function process(name: string): Registers<Value> {
    const known = createSeen<Value>(votes, () => undefined);
    const registers = createRegisters<Value>({
      votes: votesOf(name),
      clock: { now: () => 0, monotonic: () => 0 },
      timers: quickTimers(timers),
      random: () => 0,
      timeoutMs: 10_000,
      ...(tamper.hasOwnVotes && { ownVote: `${watchers.length}` }),
      ...(tamper.watches && { seen: known, isBetterDropped: () => true }),
    });
    watchers.push((vote, version) => {
      registers.hint(vote, REGISTER, version);
      known.stored(vote, REGISTER, version.cell);
    });
    return registers;
  }

  return {
    requests,
    seen,
    settle,
    cells: () => JSON.stringify(stored.map(({ cell }) => cell)),
    process,
    async take(index, fate) {
      const [request] = requests.splice(index, 1) as [Request];
      const { arrive, answer, fail } = request;
      if (fate === "lose" || fate === "late") fail?.(new Error("no answer"));
      if (fate === "late") requests.push({ what: `late ${request.what}`, isWrite: false, arrive });
      if (fate === "deliver" || fate === "mute") {
        const result = arrive();
        if (fate === "mute") fail?.(new Error("no answer"));
        else answer?.(result);
      }
      if (tamper.watches) report(tamper.watches);
      await settle();
    },
  };
}

/** Each process adds its name once. */
export const add = (registers: Registers<Value>, name: string): Promise<Value | undefined> =>
  registers.change(REGISTER, (value = []) => (value.includes(name) ? value : [...value, name]));

/** What is wrong with the answers that the processes got; undefined when each one continues the one before. */
export function contradiction(answers: readonly Value[]): string | undefined {
  const sorted = answers.toSorted((a, b) => a.length - b.length);
  for (const [i, value] of sorted.entries()) {
    const next = sorted[i + 1];
    if (next !== undefined && value.some((name, k) => next[k] !== name)) {
      return `${JSON.stringify(value)} and ${JSON.stringify(next)}`;
    }
  }
  return undefined;
}
