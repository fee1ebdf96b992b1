/** What two clusters of a fleet have made of one tape. Pure. */
import { isSameCell, type Cell } from "./cell.ts";
import { endOf, withEndAt, withStretches, type Tape } from "./tape.ts";

const cellAt = ({ stretches }: Tape, instant: number): Cell | undefined =>
  stretches.find(({ to }) => to >= instant)?.cell;

/** Two equal results may be two runs, so a period that both have changed is in doubt. */
function mergedCell(base: Cell | undefined, ours: Cell, theirs: Cell | undefined): Cell {
  const isUnchanged = (cell: Cell): boolean =>
    base ? isSameCell(cell, base) : cell.lacks === "Due" && !cell.maybe;
  if (theirs === undefined || isUnchanged(theirs)) return ours;
  if (isUnchanged(ours)) return theirs;
  return { done: ours.done > theirs.done ? ours.done : theirs.done, maybe: "Run", lacks: "Failed" };
}

/** @param base the register's tape as this cluster has last learned it */
export function merged(base: Tape, ours: Tape, theirs: Tape): Tape {
  const [longer, shorter] = cellAt(ours, endOf(theirs)) ? [ours, theirs] : [theirs, ours];
  const ends = [...base.stretches, ...shorter.stretches].map(({ to }) => to);
  const stretches = ends.reduce(withEndAt, longer).stretches.map((one) => ({
    ...one,
    cell: mergedCell(cellAt(base, one.to), one.cell, cellAt(shorter, one.to)),
  }));
  return withStretches({ ...longer, anchor: Math.max(ours.anchor, theirs.anchor) }, stretches);
}
