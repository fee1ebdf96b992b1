/** Rule 3: following the printed advice, and confirming what the books show, ends in a passing check. `../closing.ts` does both. */
import type { Violation } from "../../judge/seen.ts";
import type { Books } from "../books/books.ts";
import { isSettled } from "../books/times.ts";
import { ofProof } from "./violations.ts";

export function* deadEnds(books: Books): Iterable<Violation> {
  for (const proof of books.proofs) {
    if (!proof.isFinal || isSettled(books, proof)) continue;
    const states = new Set(proof.rows.map(({ state }) => state));
    yield ofProof("the advice ends in a failing check", proof, [...states].join(", "));
  }
}
