/** Compares a shadow with the books of a quarter. The rules of the quarter's own checker judge the proofs that the tapes would give. */
import type { Violation } from "../judge/seen.ts";
import {
  jobOf,
  originOf,
  writesOf,
  type BookedJob,
  type Books,
  type Proof,
  type Row,
} from "../quarter/books/books.ts";
import { entriesOf, isBooked, piecesOf, spanText } from "../quarter/books/entries.ts";
import { isMeantToRepeat } from "../quarter/books/manual-runs.ts";
import { recordedBy } from "../quarter/books/order.ts";
import { requestsIn } from "../quarter/books/requests.ts";
import { bookedRuns, owedDates } from "../quarter/dates/books.ts";
import { withoutDatedJobs, falseProofsOfDates, isWaived } from "../quarter/dates/judge.ts";
import { falseProofs } from "../quarter/judge/proofs.ts";
import { proofsOfRightBooks } from "../quarter/judge/right-books.ts";
import { ofProof } from "../quarter/judge/violations.ts";
import { TEAM } from "../quarter/manifests.ts";
import { ALL_TIME, overlaps } from "../../../src/domain/formats/span.ts";
import { isOfEdit } from "../../../src/domain/periods/open-times/skips.ts";
import { atWork, type Cluster } from "./cluster.ts";
import { createComparison } from "./decisions.ts";
import { passes, stateOf, whyNoRetry } from "./rules/cell.ts";
import { hasOwnRun, periodsIn, type Period } from "./rules/periods.ts";
import { createShadow } from "./shadow.ts";
import type { Trace } from "./trace.ts";

type Seen = Period & { isAtWork: boolean; differs: boolean };

/** Under the name that the job has now. */
function periodsOf(cluster: Cluster, name: string, at: number): Seen[] {
  const key = [name, `eu-${name}`]
    .map((one) => `${TEAM}/${one}`)
    .find((one) => cluster.ownerOf(one) && cluster.tapeAt(one, at));
  if (key === undefined) return [];
  const { ledger } = cluster.versions.get(key)!;
  const busy = atWork(ledger);
  const skips = (ledger.openTimes?.skips ?? [])
    .filter((skip) => !isOfEdit(skip))
    .map(({ tick }) => tick);
  return periodsIn(cluster.tapeAt(key, at)!, ALL_TIME)
    .filter(({ from }) => from > -Infinity)
    .map((period) => ({
      ...period,
      differs: cluster.differsAt(key, period),
      ...(skips.includes(period.to) && { isPassedOn: true as const }),
      isAtWork: busy.some((span) => overlaps(span, period)),
    }))
    .toArray();
}

/** The same call of `history --periods --check`, answered by the tape. A time brings the hours that were passed on to it. */
function proofOf(periods: Seen[], proof: Proof): Proof & { lacking: Seen[] } {
  const { first = 0, last = Infinity } = proof;
  const ownEnd = (index: number): number =>
    periods.slice(index).find(hasOwnRun)?.to ?? periods[index]!.to;
  const shown = periods.filter(({ to }, index) =>
    [to, ownEnd(index)].some((end) => first <= end && end <= last),
  );
  const rows = shown.map(({ from, to, cell, isPassedOn }): Row => ({
    time: to,
    periodStart: from,
    state: isPassedOn && passes(cell) ? "PassedOn" : stateOf(cell),
  }));
  const lacking = shown.filter(({ cell, isAtWork }) => isAtWork || !passes(cell));
  return { ...proof, rows, lacking, passes: shown.length > 0 && lacking.length === 0 };
}

/** What the tape would start by itself, or for a plain retry, has not been booked. */
function* unwarnedDoubles(
  books: Books,
  job: BookedJob,
  periods: Seen[],
  at: number,
): Iterable<Violation> {
  const entries = entriesOf(books.entries, job.name, at).filter(
    (one) => recordedBy(books, one.at) <= at,
  );
  for (const period of periods) {
    const { cell, isAtWork, date } = period;
    const why = whyNoRetry(cell);
    if (isAtWork || cell.lacks === "Outdated" || (why !== undefined && why !== "Due")) continue;
    const isOneOfTwo = periods.filter((one) => one.date === date).length > 1;
    const jobs = job.dates
      ? bookedRuns(books, job, at)
          .filter((run) => run.date === date && !isOneOfTwo && !period.isPassedOn)
          .map((run) => run.job)
      : piecesOf(entries, period)
          .filter(isBooked)
          .map(({ bookings }) => bookings[0]!.job);
    const isUnmeant = (name: string | undefined): boolean => {
      const run = books.runs.findLast((one) => one.job === name);
      if (!run) return true;
      const isKnown = run.manual !== "arguments" && recordedBy(books, run.endedAt) <= at;
      // A person who has said `--unfinished` since then answers for it.
      const isDenied = writesOf(books, "retry", job.name).some(
        ({ argv, wroteAt }) =>
          argv.includes("--unfinished") && run.createdAt < wroteAt && wroteAt <= at && run.manual,
      );
      return isKnown && !isDenied && !(isMeantToRepeat(books, run) && why === "Due");
    };
    if (jobs.some(isUnmeant))
      yield {
        kind: `the tape would ${why ? "start" : "retry"} booked work`,
        at,
        text: `${job.name} ${spanText(period)} ${stateOf(cell)} ${jobs.join()}`,
      };
  }
}

/** Each date that has come has a period, and only a timetable of two times a day gives it two. */
function* wrongDates(
  books: Books,
  job: BookedJob,
  periods: Seen[],
  at: number,
): Iterable<Violation> {
  const origin = originOf(books, job);
  const booked = bookedRuns(books, job, at).map(({ date }) => date);
  for (const owed of owedDates(origin, Math.min(at, job.closedAt) - 2 * 86_400_000))
    if (
      !periods.some((one) => one.date === owed.date && (hasOwnRun(one) || !passes(one.cell))) &&
      !booked.includes(owed.date) &&
      !isWaived(books, origin, owed)
    )
      yield { kind: "the tape lacks a date", at, text: `${job.name} ${owed.date}` };
  if (origin.timetables.some(({ cadence }) => cadence === "twiceDaily")) return;
  const own = periods.filter((one) => hasOwnRun(one));
  for (const [date, same] of Map.groupBy(own, (one) => one.date))
    if (same.length > 1)
      yield { kind: "the tape has a date twice", at, text: `${job.name} ${date}` };
}

export interface ShadowVerdict {
  violations: Violation[];
  counts: Record<string, number>;
}

export function judgeShadow(books: Books, trace: Trace): ShadowVerdict {
  const comparison = createComparison();
  const shadow = createShadow(
    trace,
    comparison.observerOf(() => shadow.cluster),
  );
  const violations: Violation[] = [];
  const nearEdits = new Set<Proof>();
  const proofs = books.proofs.map((proof) => {
    const { name, at } = proof;
    shadow.goTo(at);
    const [job, periods] = [jobOf(books, name), periodsOf(shadow.cluster, name, at)];
    if (proof.first === undefined) {
      violations.push(...unwarnedDoubles(books, job, periods, at));
      if (job.dates) violations.push(...wrongDates(books, job, periods, at));
    }
    const own = proofOf(periods, proof);
    comparison.count(
      `proofs: the tape ${own.passes ? "passes" : "fails"}, the operator ${proof.passes ? "passes" : "fails"}`,
      at,
      `${name} ${own.rows.map((r) => r.state)} / ${proof.rows.map((r) => r.state)}`,
    );
    if (!own.passes && own.lacking.every(({ differs }) => differs)) nearEdits.add(own);
    return own;
  });
  const judged = { ...books, proofs };
  const ofPeriods = withoutDatedJobs(judged);
  violations.push(
    ...falseProofs(ofPeriods),
    ...proofsOfRightBooks(ofPeriods, requestsIn(withoutDatedJobs(books)), false).map((proof) =>
      ofProof(
        `the check fails on right books${nearEdits.has(proof) ? ", near an edit" : ""}`,
        proof,
        proof.rows.map(({ state }) => state).join(", "),
      ),
    ),
    ...books.jobs
      .filter(({ dates }) => dates)
      .flatMap((job) => [...falseProofsOfDates(judged, job)]),
  );
  return { violations, counts: comparison.counts, notes: comparison.notes } as ShadowVerdict;
}
