/** Rule 4: if the books are right and no data was destroyed, `--check` passes. */
import type { Violation } from "../../judge/seen.ts";
import {
  isLostInRestore,
  jobOf,
  lossesOf,
  runsOf,
  type Books,
  type Proof,
  type Run,
} from "../books/books.ts";
import { entriesOf, isDouble, isGap, piecesOf, type Piece, type Span } from "../books/entries.ts";
import { toldRuns } from "../books/manual-runs.ts";
import { claimedFrom, knownBy, RECORD_MS, recordedBy } from "../books/order.ts";
import { requestOfRun, type Request } from "../books/requests.ts";
import { shownSpan, spanOfTimes } from "../books/times.ts";
import { ofProof } from "./violations.ts";

interface Scene {
  books: Books;
  requests: Request[];
  proof: Proof;
}

const overlaps = (one: Span, other: Span): boolean => one.from < other.to && other.from < one.to;

/** When a person last confirmed these instants, or gave them up while they lacked work. A word that a restore has destroyed does not count. */
function lastWord({ books, proof }: Scene, piece: Piece): number {
  const kinds = piece.bookings.length === 0 ? ["confirmation", "giveUp"] : ["confirmation"];
  const words = entriesOf(books.entries, proof.name, proof.at).filter(
    (entry) => kinds.includes(entry.kind) && !entry.isInherited && overlaps(entry, piece),
  );
  return words.findLast(({ at }) => !isLostInRestore(books, at, proof.at))?.at ?? 0;
}

/** Its node has lost the exit code, or its pod was deleted while no replica ran. */
const hasUnknownEnd = ({ outages }: Books, { outcome, endedAt }: Run): boolean =>
  outcome === "inDoubt" ||
  (outcome === "stopped" &&
    outages.some(({ from, to }) => from < endedAt + RECORD_MS && endedAt < to));

/** With `--unfinished`, a person says that the Jobs of this time have not done its work. */
const isSaidUnfinished = (
  { requests }: Scene,
  doubtful: Pick<Run, "createdAt" | "time">,
  later: Run[],
): boolean =>
  later.some(
    (run) =>
      run.createdAt > doubtful.createdAt &&
      run.time === doubtful.time &&
      requestOfRun(requests, run)?.command.argv.includes("--unfinished") === true,
  );

/**
 * Rule 4 holds only if no data was destroyed. A job that is deleted while no replica runs loses its Ledger, and nothing shows whether its
 * checkpoint lacks a run. So instants that were due and not booked then need a person's word: with a Redis outage in that gap, the same
 * records would stand for a double, which rule 1 forbids to pass. What was booked before the deletion, or before the backup of a restore without Redis, has to pass without a word.
 */
function awaitsWordOnLoss(scene: Scene, piece: Piece, runs: Run[], word: number): boolean {
  const { books, proof, requests } = scene;
  const job = jobOf(books, proof.name);
  return lossesOf(books, job).some(({ since, at }) => {
    const last = runs.at(-1)!;
    const isInBackup = since === at ? last.createdAt < at : recordedBy(books, last.endedAt) < since;
    if (word > at || isInBackup || proof.at < at) return false;
    const earlier = runs.filter(({ createdAt }) => createdAt < at);
    const due = spanOfTimes(books, job, {}, knownBy(books, at));
    const isRequested = runs.some(({ cause }) => cause === "request");
    const wasOpen =
      earlier.length > 0 || (isRequested && due !== undefined && overlaps(due, piece));
    const checked = runs.filter((run) => requestOfRun(requests, run)?.name === job.name);
    const times = (earlier.length > 0 ? earlier : runs).map(({ time }) => time);
    return (
      wasOpen && !times.every((time) => isSaidUnfinished(scene, { time, createdAt: at }, checked))
    );
  });
}

/** A job before this one has been asked to do this time again, so what this job has made of it is out of date. */
const isOwed = ({ books, requests, proof }: Scene, piece: Piece, since: number): boolean =>
  requests.some(
    ({ name, parts, command }) =>
      name !== proof.name &&
      command.startedAt <= proof.at &&
      since < recordedBy(books, command.endedAt) &&
      parts.get(proof.name)?.may.some((time) => {
        const row = proof.rows.find((one) => one.time === time) ?? { time, state: "" };
        return overlaps(shownSpan(books, jobOf(books, proof.name), row, proof.at), piece);
      }) === true,
  );

/**
 * The instants are booked once or given up, and nothing has happened to them since. A Job that has failed after the booking may have
 * spoilt it. A manual run, or a Job whose end is not known, needs a person's word.
 */
function isRight(scene: Scene, piece: Piece): boolean {
  const { books, proof } = scene;
  if (isGap(piece) || isDouble(piece)) return false;
  const word = lastWord(scene, piece);
  const runs = runsOf(books, proof.name).filter(
    (run) =>
      overlaps({ from: run.previous, to: run.time }, piece) &&
      run.endedAt > word &&
      claimedFrom(books, run) <= proof.at,
  );
  const [booking, last] = [piece.bookings[0], runs.at(-1)];
  const isOfLastJob = last?.outcome === "succeeded" && last.job === booking?.job;
  if (last === undefined ? word === 0 || booking?.kind === "run" : !isOfLastJob) return false;
  const isAfterBooking = (run: Run): boolean =>
    run.createdAt <= proof.at && run.endedAt > Math.max(word, last?.createdAt ?? 0);
  if (toldRuns(books, proof.name, piece).some(isAfterBooking)) return false;
  if (runs.some((run) => hasUnknownEnd(books, run) && !isSaidUnfinished(scene, run, runs)))
    return false;
  if (last !== undefined && awaitsWordOnLoss(scene, piece, runs, word)) return false;
  const isRecorded = recordedBy(books, last?.endedAt ?? word) <= proof.at;
  return isRecorded && !isOwed(scene, piece, last?.createdAt ?? word);
}

/** The failing checks, or the passing ones, whose books are right. */
export function proofsOfRightBooks(books: Books, requests: Request[], passes: boolean): Proof[] {
  return books.proofs.filter((proof) => {
    if (proof.passes !== passes) return false;
    const job = jobOf(books, proof.name);
    const entries = entriesOf(books.entries, job.name, proof.at);
    const spans = proof.rows.map((row) => shownSpan(books, job, row, proof.at));
    const asked = spanOfTimes(books, job, proof, proof.at);
    // Without a time in the range, there is nothing to prove.
    if (spans.length === 0 && (asked === undefined || asked.from >= asked.to)) return false;
    return [...spans, ...(asked ? [asked] : [])]
      .flatMap((span) => piecesOf(entries, span))
      .every((piece) => isRight({ books, requests, proof }, piece));
  });
}

export function* falseAlarms(books: Books, requests: Request[]): Iterable<Violation> {
  for (const proof of proofsOfRightBooks(books, requests, false)) {
    const states = new Set(proof.rows.map(({ state }) => state));
    yield ofProof("the check fails on right books", proof, [...states].join(", "));
  }
}
