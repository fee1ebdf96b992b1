/** The team's accounts: the spans that programs have billed, and those that a person has answered for. They know no rule of the product. */
import { stamp } from "../../world/time.ts";

/** The instants after `from`, up to and including `to`. */
export interface Span {
  from: number;
  to: number;
}

export interface Entry extends Span {
  /** The LockedCronJob. */
  name: string;
  kind: "run" | "confirmation" | "giveUp";
  at: number;
  /** The Job of a run. */
  job?: string;
  /** The person has given the period up in a job before this one. */
  isInherited?: boolean;
}

/** A span whose instants all have the same entries. */
export interface Piece extends Span {
  /** More than one is a double. */
  bookings: Entry[];
  isGivenUp: boolean;
}

export const spanText = ({ from, to }: Span): string => `(${stamp(from)}, ${stamp(to)}]`;

/** Oldest first. */
export const entriesOf = (entries: readonly Entry[], name: string, by = Infinity): Entry[] =>
  entries.filter((one) => one.name === name && one.at <= by).toSorted((a, b) => a.at - b.at);

/**
 * A person who confirms Monday has put Monday right by hand, so it is booked once, whether it had no run or two. A later run books it
 * again. Giving Monday up books nothing and takes nothing back.
 * @param entries of one job, oldest first
 */
export function piecesOf(entries: readonly Entry[], span: Span): Piece[] {
  const edges = [...new Set([span, ...entries].flatMap(({ from, to }) => [from, to]))]
    .filter((edge) => span.from <= edge && edge <= span.to)
    .toSorted((a, b) => a - b);
  return edges.slice(1).map((to, index) => {
    const from = edges[index]!;
    const piece: Piece = { from, to, bookings: [], isGivenUp: false };
    for (const entry of entries.filter((one) => one.from <= from && to <= one.to)) {
      if (entry.kind === "run") piece.bookings.push(entry);
      else if (entry.kind === "confirmation") piece.bookings = [entry];
      else piece.isGivenUp = true;
    }
    return piece;
  });
}

export const isBooked = ({ bookings }: Piece): boolean => bookings.length > 0;
export const isDouble = ({ bookings }: Piece): boolean => bookings.length > 1;
export const isGap = (piece: Piece): boolean => !isBooked(piece) && !piece.isGivenUp;
