/** Compares a shadow with the books of a quarter. The rules of the quarter's own checker judge the proofs that the tapes would give. */
import type { Violation } from "../judge/seen.ts";
import { jobOf, originOf, type BookedJob, type Books, type Proof, type Row } from "../quarter/books/books.ts";
import { entriesOf, isBooked, piecesOf, spanText } from "../quarter/books/entries.ts";
import { isMeantToRepeat } from "../quarter/books/manual-runs.ts";
import { requestsIn } from "../quarter/books/requests.ts";
import { bookedRuns, owedDates } from "../quarter/dates/books.ts";
import { withoutDatedJobs, falseProofsOfDates, isWaived } from "../quarter/dates/judge.ts";
import { falseProofs } from "../quarter/judge/proofs.ts";
import { falseAlarms } from "../quarter/judge/right-books.ts";
import { TEAM } from "../quarter/manifests.ts";
import { ALL_TIME, overlaps } from "../../../src/domain/formats/span.ts";
import { atWork, type Cluster } from "./cluster.ts";
import { createComparison } from "./decisions.ts";
import { passes, stateOf, whyNoRetry } from "./rules/cell.ts";
import { hasOwnRun, periodsIn, type Period } from "./rules/periods.ts";
import { createShadow } from "./shadow.ts";
import type { Trace } from "./trace.ts";

type Seen = Period & { isAtWork: boolean };

/** Under the name that the job has now. */
function periodsOf(cluster: Cluster, name: string, at: number): Seen[] {
  const key = [name, `eu-${name}`].map((one) => `${TEAM}/${one}`).find((one) => cluster.ownerOf(one) && cluster.tapeAt(one, at));
  if (key === undefined) return [];
  const busy = atWork(cluster.versions.get(key)!.ledger);
  return periodsIn(cluster.tapeAt(key, at)!, ALL_TIME)
    .filter(({ from }) => from > -Infinity)
    .map((period) => ({ ...period, isAtWork: busy.some((span) => overlaps(span, period)) }))
    .toArray();
}

/** The same call of `history --periods --check`, answered by the tape. A time brings the hours that were passed on to it. */
function proofOf(periods: Seen[], proof: Proof): Proof {
  const { first = 0, last = Infinity } = proof;
  const ownEnd = (index: number): number => periods.slice(index).find(hasOwnRun)?.to ?? periods[index]!.to;
  const shown = periods.filter(({ to }, index) => to <= last && first <= ownEnd(index));
  const rows = shown.map(({ from, to, cell, isPassedOn }): Row => ({
    time: to,
    periodStart: from,
    state: isPassedOn && passes(cell) ? "PassedOn" : stateOf(cell),
  }));
  return { ...proof, rows, passes: shown.length > 0 && shown.every(({ cell, isAtWork }) => passes(cell) && !isAtWork) };
}

/** What the tape would start by itself, or for a plain retry, has not been booked. */
function* unwarnedDoubles(books: Books, job: BookedJob, periods: Seen[], at: number): Iterable<Violation> {
  const entries = entriesOf(books.entries, job.name, at);
  for (const period of periods) {
    const { cell, isAtWork, date } = period;
    const why = whyNoRetry(cell);
    if (isAtWork || cell.lacks === "Outdated" || (why !== undefined && why !== "Due")) continue;
    const isOneOfTwo = periods.filter((one) => one.date === date).length > 1;
    const jobs = job.dates
      ? bookedRuns(books, job, at).filter((run) => run.date === date && !isOneOfTwo && !period.isPassedOn).map((run) => run.job)
      : piecesOf(entries, period).filter(isBooked).map(({ bookings }) => bookings[0]!.job);
    const isUnmeant = (name: string | undefined): boolean => {
      const run = books.runs.findLast((one) => one.job === name);
      return !run || !(isMeantToRepeat(books, run) && why === "Due") && run.manual !== "arguments";
    };
    if (jobs.some(isUnmeant))
      yield { kind: `the tape would ${why ? "start" : "retry"} booked work`, at, text: `${job.name} ${spanText(period)} ${stateOf(cell)} ${jobs.join()}` };
  }
}

/** Each date that has come has a period, and only a timetable of two times a day gives it two. */
function* wrongDates(books: Books, job: BookedJob, periods: Seen[], at: number): Iterable<Violation> {
  const origin = originOf(books, job);
  const booked = bookedRuns(books, job, at).map(({ date }) => date);
  for (const owed of owedDates(origin, Math.min(at, job.closedAt) - 2 * 86_400_000))
    if (!periods.some((one) => one.date === owed.date && hasOwnRun(one)) && !booked.includes(owed.date) && !isWaived(books, origin, owed))
      yield { kind: "the tape lacks a date", at, text: `${job.name} ${owed.date}` };
  if (origin.timetables.some(({ cadence }) => cadence === "twiceDaily")) return;
  const own = periods.filter((one) => hasOwnRun(one) && one.cell.lacks !== "LeftOut");
  for (const [date, same] of Map.groupBy(own, (one) => one.date))
    if (same.length > 1) yield { kind: "the tape has a date twice", at, text: `${job.name} ${date}` };
}

export interface ShadowVerdict {
  violations: Violation[];
  counts: Record<string, number>;
}

export function judgeShadow(books: Books, trace: Trace): ShadowVerdict {
  const comparison = createComparison();
  const shadow = createShadow(trace, comparison.observerOf(() => shadow.cluster));
  const violations: Violation[] = [];
  const proofs = books.proofs.map((proof) => {
    const { name, at } = proof;
    shadow.goTo(at);
    const [job, periods] = [jobOf(books, name), periodsOf(shadow.cluster, name, at)];
    if (proof.first === undefined) {
      violations.push(...unwarnedDoubles(books, job, periods, at));
      if (job.dates) violations.push(...wrongDates(books, job, periods, at));
    }
    const own = proofOf(periods, proof);
    comparison.count(`proofs: the tape ${own.passes ? "passes" : "fails"}, the operator ${proof.passes ? "passes" : "fails"}`, at, `${name} ${own.rows.map(r=>r.state)} / ${proof.rows.map(r=>r.state)}`);
    return own;
  });
  const judged = { ...books, proofs };
  const ofPeriods = withoutDatedJobs(judged);
  violations.push(
    ...falseProofs(ofPeriods),
    ...falseAlarms(ofPeriods, requestsIn(withoutDatedJobs(books))),
    ...books.jobs.filter(({ dates }) => dates).flatMap((job) => [...falseProofsOfDates(judged, job)]),
  );
  return { violations, counts: comparison.counts, notes: comparison.notes } as ShadowVerdict;
}
