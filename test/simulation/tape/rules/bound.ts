/** Keeps a tape small, because each run writes it. Pure. */
import { isSameCell, passes, type Cell } from "./cell.ts";
import { isBeat } from "./rhythm.ts";
import { withStretches, type Stretch, type Tape } from "./tape.ts";

export const MAX_STRETCHES = 400;
/** A request may arrive so many results after its command has read the job. */
const NEWEST_STAMPS = 10;
/** Dependent jobs wait for a repair from the end of a failure, and pair the runs of jobs without a schedule by their ends. */
const NEEDED_STAMPS = 100;

const FOLDED: Cell = { done: 0, maybe: "Run", lacks: "Failed" };

export const withinBounds = (tape: Tape): Tape => folded(withoutOldStamps(tape));

function withoutOldStamps(tape: Tape): Tape {
  const tokens = new Set(tape.stretches.flatMap(({ stamp }) => stamp?.token ?? []));
  const newestFirst = [...tokens].toSorted((a, b) => b - a);
  let { forgotten = 0 } = tape;
  const stretches = tape.stretches.map((one) => {
    if (one.stamp === undefined) return one;
    const isNeeded = one.cell.lacks !== undefined || !isBeat(one.rhythm, one.to);
    if (newestFirst.indexOf(one.stamp.token) < (isNeeded ? NEEDED_STAMPS : NEWEST_STAMPS))
      return one;
    forgotten = Math.max(forgotten, one.stamp.token);
    return { ...one, stamp: undefined };
  });
  return withStretches({ ...tape, forgotten }, stretches);
}

/** The oldest stretches lose their cuts first. Only where they differ, they become doubt. */
function folded(tape: Tape): Tape {
  const stretches = [...tape.stretches];
  while (stretches.length > MAX_STRETCHES) {
    const older = stretches.slice(0, MAX_STRETCHES / 2);
    const isAlike = ({ cell }: Stretch, index: number): boolean =>
      passes(cell) && isSameCell(cell, stretches[index + 1]?.cell ?? FOLDED);
    const index = Math.max(1, older.findIndex(isAlike));
    const [one, next] = stretches.slice(index, index + 2) as [Stretch, Stretch];
    const cell = isAlike(one, index) ? one.cell : FOLDED;
    stretches.splice(index, 2, { to: next.to, rhythm: next.rhythm, cell, isOne: true });
  }
  return { ...tape, stretches };
}
