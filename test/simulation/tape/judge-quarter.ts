/** Compares a shadow with the books of a quarter. The rules of the quarter's own checker judge the proofs that the tapes would give. */
import { ALL_TIME, overlaps } from "../../../src/domain/formats/span.ts";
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
import { falseProofsOfDates, isWaived, withoutDatedJobs } from "../quarter/dates/judge.ts";
import { falseProofs } from "../quarter/judge/proofs.ts";
import { proofsOfRightBooks } from "../quarter/judge/right-books.ts";
import { ofProof } from "../quarter/judge/violations.ts";
import { TEAM } from "../quarter/manifests.ts";
import { DAY } from "../quarter/timetable.ts";
import type { Tell } from "../world/stage.ts";
import { atWork, type Cluster } from "./cluster.ts";
import { count, observerOf, type Counts } from "./decisions.ts";
import { skipsIn } from "./edits.ts";
import { passes, stateOf, whyNoRetry } from "./rules/cell.ts";
import { hasOwnRun, periodsIn, type Period } from "./rules/periods.ts";
import { createShadow } from "./shadow.ts";
import type { Trace } from "./trace.ts";

interface Seen extends Period {
  isAtWork: boolean;
  /** The operator has given it another run, or none, because its rule for an edit is not that of the tape. */
  differs: boolean;
}

const nearEdit = (kind: string, isNear: boolean): string =>
  isNear ? `${kind}, near an edit` : kind;

/** @param name by which the team calls the job */
function periodsOf(cluster: Cluster, name: string, at: number): Seen[] {
  const key = [name, `eu-${name}`].map((one) => `${TEAM}/${one}`).find(cluster.hasLedger);
  if (key === undefined) return [];
  const version = cluster.versions.get(key)!;
  const [busy, skips] = [atWork(version.ledger), skipsIn(version)];
  return periodsIn(cluster.tapeAt(key, at)!, ALL_TIME)
    .filter(({ from }) => from > -Infinity)
    .map((period) => ({
      ...period,
      ...(skips.includes(period.to) && { isPassedOn: true as const }),
      isAtWork: busy.some((span) => overlaps(span, period)),
      differs: cluster.differsAt(key, period),
    }))
    .toArray();
}

/** The rows of `history --periods` with these flags. A time brings the hours that were passed on to it. */
function shownIn(periods: Seen[], { first, last = Infinity, rows }: Proof): Seen[] {
  const begin = first ?? periods.find(({ cell }) => cell.lacks !== "Early")?.to ?? Infinity;
  const ownEnd = (index: number): number =>
    (periods.slice(index).find(hasOwnRun) ?? periods[index]!).to;
  const shown = periods.filter(({ to }, index) =>
    [to, ownEnd(index)].some((end) => begin <= end && end <= last),
  );
  // A holiday has no cut, so a range with only that day gets the period that has its hours.
  return shown.length > 0 || rows.length === 0
    ? shown
    : periods.filter(({ from, to }) => from < begin && last < to);
}

const isLacking = ({ cell, isAtWork }: Seen): boolean => isAtWork || !passes(cell);

const rowOf = ({ from, to, cell, isPassedOn }: Seen): Row => ({
  time: to,
  periodStart: from,
  state: isPassedOn && passes(cell) ? "PassedOn" : stateOf(cell),
});

/** The Jobs that have booked work of the period, and undefined for a confirmation. The operator has had the time to record each. */
function bookersOf(books: Books, job: BookedJob, period: Seen, at: number): (string | undefined)[] {
  if (job.dates) {
    const runs = bookedRuns(books, job, at).filter(({ date }) => date === period.date);
    return runs.filter(({ endedAt }) => recordedBy(books, endedAt) <= at).map((run) => run.job);
  }
  const entries = entriesOf(books.entries, job.name, at).filter(
    (one) => recordedBy(books, one.at) <= at,
  );
  return piecesOf(entries, period)
    .filter(isBooked)
    .map(({ bookings }) => bookings[0]!.job);
}

/** As in rule 2, a person answers for a date in a run's arguments, for the scheduled run after a repeat that was asked, and for `--unfinished`. */
function isAnswered(books: Books, name: string | undefined, isDue: boolean, at: number): boolean {
  const run = books.runs.findLast(({ job }) => job === name);
  if (!run?.manual) return false;
  const isDenied = writesOf(books, "retry", run.name).some(
    ({ argv, wroteAt }) =>
      argv.includes("--unfinished") && run.createdAt < wroteAt && wroteAt <= at,
  );
  return run.manual === "arguments" || isDenied || (isDue && isMeantToRepeat(books, run));
}

/** What the tape would start by itself, or for a plain retry, has not been booked. */
function* unwarnedDoubles(
  books: Books,
  job: BookedJob,
  periods: Seen[],
  at: number,
): Iterable<Violation> {
  for (const period of periods) {
    const { cell, isAtWork, isPassedOn, date, differs } = period;
    const why = whyNoRetry(cell);
    if (isAtWork || cell.lacks === "Outdated" || (why ?? "Due") !== "Due") continue;
    const sharesDate =
      isPassedOn || periods.some((one) => one !== period && hasOwnRun(one) && one.date === date);
    if (job.dates && sharesDate) continue;
    const bookers = bookersOf(books, job, period, at);
    if (bookers.every((name) => isAnswered(books, name, why === "Due", at))) continue;
    const text = `${job.name} ${spanText(period)} is ${stateOf(cell)} after ${bookers.map((name) => name ?? "a confirmation").join(", ")}`;
    yield {
      kind: nearEdit(`the tape would ${why ? "start" : "retry"} booked work`, differs),
      at,
      text,
    };
  }
}

/** Each date that has come has a period, and only a timetable with two times a day gives it two. */
function* wrongDates(
  books: Books,
  job: BookedJob,
  periods: Seen[],
  at: number,
): Iterable<Violation> {
  const origin = originOf(books, job);
  const served = [
    ...periods.filter((one) => hasOwnRun(one) || !passes(one.cell)),
    ...bookedRuns(books, job, at),
  ];
  for (const owed of owedDates(origin, Math.min(at, job.closedAt) - 2 * DAY))
    if (served.every(({ date }) => date !== owed.date) && !isWaived(books, origin, owed))
      yield { kind: "the tape lacks a date", at, text: `${job.name} ${owed.date}` };
  if (origin.timetables.some(({ cadence }) => cadence === "twiceDaily")) return;
  for (const [date, same] of Map.groupBy(periods.filter(hasOwnRun), (one) => one.date))
    if (same.length > 1)
      yield {
        kind: nearEdit(
          "the tape has a date twice",
          same.some(({ differs }) => differs),
        ),
        at,
        text: `${job.name} ${date}`,
      };
}

export function judgeShadowOfQuarter(books: Books, trace: Trace, tell?: Tell) {
  const counts: Counts = {};
  const violations: Violation[] = [];
  const shadow = createShadow(trace, observerOf(counts, tell));
  const nearEdits = new Set<Proof>();
  const proofs = books.proofs.map((asked) => {
    const { name, at } = asked;
    shadow.goTo(at);
    const [job, periods] = [jobOf(books, name), periodsOf(shadow.cluster, name, at)];
    if (asked.first === undefined) {
      tell?.(
        at,
        `TAPE ${name}: ${periods.map((one) => `${spanText(one)} ${rowOf(one).state}`).join(", ")}`,
      );
      violations.push(...unwarnedDoubles(books, job, periods, at));
      if (job.dates) violations.push(...wrongDates(books, job, periods, at));
    }
    const shown = shownIn(periods, asked);
    const proof = {
      ...asked,
      rows: shown.map(rowOf),
      passes: shown.length > 0 && !shown.some(isLacking),
    };
    if (shown.filter(isLacking).every(({ differs }) => differs)) nearEdits.add(proof);
    if (asked.rows.length > 0)
      count(
        counts,
        `checks: the tape's ${proof.passes ? "passes" : "fails"}, the operator's ${asked.passes ? "passes" : "fails"}`,
      );
    return proof;
  });
  const judged = { ...books, proofs };
  const byHours = withoutDatedJobs(judged);
  const alarms = proofsOfRightBooks(byHours, requestsIn(withoutDatedJobs(books)), false).map(
    (proof) =>
      ofProof(
        nearEdit("the check fails on right books", nearEdits.has(proof)),
        proof,
        proof.rows.map(({ state }) => state).join(", "),
      ),
  );
  const byDates = books.jobs.flatMap((job) =>
    job.dates ? [...falseProofsOfDates(judged, job)] : [],
  );
  return { violations: [...violations, ...falseProofs(byHours), ...byDates, ...alarms], counts };
}
