/**
 * Values that several API servers keep together: CASPaxos. A change counts when a majority of the votes has it. So one of three
 * votes, or two of five, may be lost.
 */
import type { Clock, Timers } from "../../base/clock.ts";
import { accept, newest, promise, type AcceptorState } from "./acceptor.ts";
import { createCopies, MOST_REMEMBERED, type Stored, type Vote } from "./copies.ts";
import { majorityOf, poll } from "./poll.ts";
import type { Committed } from "./seen.ts";
import { createRecent } from "../../base/recent.ts";

export interface Registers<V> {
  /**
   * Changes the value. `to` may be called several times. It returns the value that it got when there is nothing to change.
   * @returns the value as a majority has it now
   * @throws NoMajority: the change may have happened, or may still happen
   */
  change(register: string, to: (value: V | undefined) => V | undefined): Promise<V | undefined>;
  /** What a watch has told of the copy at one vote. @param stored undefined: it is gone */
  hint(vote: number, register: string, stored: Stored<V> | undefined): void;
}

interface Options<V> {
  votes: readonly Vote<V>[];
  timers: Timers;
  clock: Clock;
  /** In [0, 1), as Math.random. */
  random: () => number;
  /** How long to wait for a majority, ms. */
  timeoutMs: number;
  /**
   * A value that a process has left at a minority of the votes may be completed, or dropped. For this one it is better to drop it:
   * its process may be cut off.
   */
  isBetterDropped?(value: V | undefined): boolean;
  /** The vote of this cluster. It gets such a value last, because a process that is cut off still reaches it. */
  ownVote?: string;
  /** What is known of the values. It saves requests, and may be old. */
  seen?: {
    of(register: string): Committed<V> | undefined;
    commit(register: string, committed: Committed<V>): void;
  };
}

/** A majority has this value, and has promised this ballot to this process. */
interface Prepared<V> {
  ballot: number;
  value: V | undefined;
}

/** Two processes change the same register at the same time. One of them waits, for as long as a change takes, ms. */
const CONTENTION_MS = 50;

export function createRegisters<V>(o: Options<V>): Registers<V> {
  const copies = createCopies(o.votes);
  const needed = majorityOf(o.votes.length);
  const ready = createRecent<Prepared<V>>(MOST_REMEMBERED);

  /** The value, if a majority has the same one. Changes nothing. */
  async function look(register: string): Promise<{ value: V | undefined } | undefined> {
    const [first, ...others] =
      (await poll(o.votes, (vote) => copies.read(vote, register), o)) ?? [];
    const isCommitted = others.every(({ accepted }) => accepted === first?.accepted);
    if (!isCommitted) return undefined;
    o.seen?.commit(register, { value: first?.value, version: first?.accepted ?? 0 });
    return { value: first?.value };
  }

  /** First half of a change. @returns undefined when another process has a higher ballot */
  async function prepare(register: string): Promise<Prepared<V> | undefined> {
    // A register that was removed may come back from a vote that still has it. So new ballots are higher than all old ones.
    const ballot = Math.max(copies.highestIn(register) + 1, o.clock.now());
    copies.see(register, ballot);
    const isInDoubt = (cells: readonly AcceptorState<V>[]): boolean =>
      o.isBetterDropped?.(newest(cells).value) === true &&
      cells.filter(({ accepted }) => accepted === newest(cells).accepted).length < needed;
    const cells = await poll(
      o.votes,
      (vote) => copies.change(vote, register, (cell) => promise(cell, ballot)),
      { ...o, needsMore: isInDoubt },
    );
    if (cells === undefined) return undefined;
    // The promises of any majority will do.
    const oldest = cells.toSorted((a, b) => a.accepted - b.accepted).slice(0, needed);
    return { ballot, value: newest(isInDoubt(cells) ? oldest : cells).value };
  }

  /** Second half. @returns whether a majority has the value now */
  async function commit(register: string, ballot: number, value: V | undefined): Promise<boolean> {
    const next = ballot + 1;
    copies.see(register, next);
    const cells = await poll(
      o.votes,
      (vote) => copies.change(vote, register, (cell) => accept(cell, ballot, value)),
      { ...o, last: o.isBetterDropped?.(value) === true ? o.ownVote : undefined },
    );
    if (cells === undefined) return false;
    ready.set(register, { ballot: next, value });
    o.seen?.commit(register, { value, version: ballot });
    return true;
  }

  return {
    hint: copies.hint,
    async change(register, to) {
      const prepared = ready.get(register);
      // ORDER: before the first write. Two changes of this process must not have the same ballot.
      ready.delete(register);
      if (prepared?.ballot === copies.highestIn(register)) {
        const value = to(prepared.value);
        const { ballot } = prepared;
        if (value !== prepared.value && (await commit(register, ballot, value))) return value;
      }
      const known = o.seen?.of(register);
      const isChange = known !== undefined && to(known.value) !== known.value;
      const seen = isChange ? undefined : await look(register);
      if (seen !== undefined && to(seen.value) === seen.value) return seen.value;
      for (;;) {
        const begun = o.clock.monotonic();
        const won = await prepare(register);
        if (won !== undefined) {
          const value = to(won.value);
          if (await commit(register, won.ballot, value)) return value;
        }
        const pauseMs = o.random() * (CONTENTION_MS + o.clock.monotonic() - begun);
        await new Promise<void>((resolve) => o.timers.after(pauseMs, resolve));
      }
    },
  };
}
