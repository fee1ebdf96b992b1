/** Rule 1: if `--check` passes, the books have each instant of its span once, or a person's word for it. */
import type { Violation } from "../../judge/seen.ts";
import { jobOf, type Books, type Proof } from "../books/books.ts";
import {
  entriesOf,
  isDouble,
  isGap,
  piecesOf,
  spanText,
  type Piece,
  type Span,
} from "../books/entries.ts";
import { spanOfTimes } from "../books/times.ts";
import { ofProof } from "./violations.ts";

/** The rows alone would not do: a proof that lacks Tuesday's row would then claim nothing about Tuesday. */
function claimedSpans(books: Books, proof: Proof): Span[] {
  const printed = proof.rows.flatMap(({ periodStart, time }) =>
    periodStart === undefined ? [] : { from: periodStart, to: time },
  );
  const asked = spanOfTimes(books, jobOf(books, proof.name), proof, proof.at);
  return asked === undefined ? printed : [asked, ...printed];
}

/**
 * Monday is repaired by hand, and a colleague backfills it in spite of the warning. The product cannot know what the manual run has done,
 * so the summary must name it. Rule 2 judges the second booking like any other. A run that was told its period in our variables has no such excuse.
 */
function isLeftToReader({ runs }: Books, { summary = "" }: Proof, { bookings }: Piece): boolean {
  const first = runs.find(({ job }) => job === bookings[0]!.job);
  const isUntold = first?.manual === "clock" || first?.manual === "arguments";
  return bookings.length === 2 && isUntold && summary.includes(first.job);
}

export function* falseProofs(books: Books): Iterable<Violation> {
  for (const proof of books.proofs.filter(({ passes }) => passes)) {
    const entries = entriesOf(books.entries, proof.name, proof.at);
    const pieces = claimedSpans(books, proof).flatMap((span) => piecesOf(entries, span));
    const gap = pieces.find(isGap);
    if (gap) yield ofProof("the check passes over a gap", proof, spanText(gap));
    const double = pieces.filter(isDouble).find((piece) => !isLeftToReader(books, proof, piece));
    if (double) yield ofProof("the check passes over a double", proof, spanText(double));
  }
}
