/** The copies of the registers: one at each vote. */
import { type AcceptorState } from "./acceptor.ts";
import type { Outcome } from "./poll.ts";
import { createRecent } from "../../base/recent.ts";

/** One version of a cell. */
export interface Stored<V> {
  cell: AcceptorState<V>;
  /** undefined: the vote has no such register. */
  version?: string | undefined;
}

/** One API server that keeps a cell of each register. It rejects when it does not answer, or the result of a write is unknown. */
export interface Vote<V> {
  name: string;
  /** Linearizable. */
  read(register: string): Promise<Stored<V>>;
  /** Writes over this very version. @returns undefined when the cell has changed since */
  write(register: string, over: Stored<V>, cell: AcceptorState<V>): Promise<Stored<V> | undefined>;
}

/** Of so many registers a process remembers more than their copies. To forget one is as safe as a restart, and costs a request. */
export const MOST_REMEMBERED = 10_000;

export function createCopies<V>(votes: readonly Vote<V>[]) {
  /** What each vote stored when it last answered. */
  const known = new Map<string, (Stored<V> | undefined)[]>();
  /** The highest ballot that this process has seen or used. */
  const highest = createRecent<number>(MOST_REMEMBERED);

  function knownOf(register: string): (Stored<V> | undefined)[] {
    const cells = known.get(register) ?? [];
    known.set(register, cells);
    return cells;
  }

  const highestIn = (register: string): number => highest.get(register) ?? 0;
  function see(register: string, ballot: number): void {
    highest.set(register, Math.max(highestIn(register), ballot));
  }

  return {
    highestIn,
    see,
    /** What a watch has told. It saves a read. @param stored undefined: it is gone */
    hint(vote: number, register: string, stored: Stored<V> | undefined): void {
      const cells = knownOf(register);
      const { promised = 0 } = cells[vote]?.cell ?? {};
      if (stored === undefined || stored.cell.promised >= promised) cells[vote] = stored;
      see(register, stored?.cell.promised ?? 0);
      if (cells.every((one) => one === undefined)) known.delete(register);
    },
    async read(vote: number, register: string): Promise<Outcome<AcceptorState<V>>> {
      const stored = await (votes[vote] as Vote<V>).read(register);
      knownOf(register)[vote] = stored;
      see(register, stored.cell.promised);
      return { agreed: stored.cell };
    },
    /** Takes one step at one vote. @param step returns undefined when the vote has to refuse */
    async change(
      vote: number,
      register: string,
      step: (cell: AcceptorState<V>) => AcceptorState<V> | undefined,
    ): Promise<Outcome<AcceptorState<V>>> {
      const { read, write } = votes[vote] as Vote<V>;
      const cells = knownOf(register);
      for (;;) {
        // What we remember may be old. Then the write is refused, or the vote would not refuse the step any more.
        const remembered = cells[vote];
        cells[vote] = undefined;
        const stored = remembered ?? (await read(register));
        const next = step(stored.cell);
        if (next !== undefined) {
          const written = await write(register, stored, next);
          if (written === undefined) continue;
          cells[vote] = written;
          return { agreed: stored.cell };
        }
        if (remembered !== undefined) continue;
        see(register, stored.cell.promised);
        return "refused";
      }
    },
  };
}
