/** The checker of a quarter. It reads only the books, and has no exemptions. */
import type { Violation } from "../../judge/seen.ts";
import type { Books, Run } from "../books/books.ts";
import { isApproved, isQuestion } from "../books/questions.ts";
import { requestsIn } from "../books/requests.ts";
import { withoutDatedJobs, wrongDates } from "../dates/judge.ts";
import { failedAdvice, idleConfirmations } from "./advice.ts";
import { falseAnswers, needlessDoubts } from "./answers.ts";
import { unaskedJobs } from "./asked.ts";
import { deadEnds } from "./dead-ends.ts";
import { doubleBookings } from "./doubles.ts";
import { falseSuccesses, isRetryOfAll } from "./exit-codes.ts";
import { shiftedRepairs } from "./repairs.ts";
import { isAlone, probesThatCount } from "./probes.ts";
import { wrongQuestions } from "./questions.ts";
import { wrongOpenCounts } from "./open-count.ts";
import { falseProofs } from "./proofs.ts";
import { lostRuns } from "./served.ts";
import { falseAlarms, proofsOfRightBooks } from "./right-books.ts";

const RULES = [
  falseProofs,
  doubleBookings,
  deadEnds,
  falseAlarms,
  shiftedRepairs,
  unaskedJobs,
  lostRuns,
  falseAnswers,
  needlessDoubts,
  failedAdvice,
  wrongOpenCounts,
];
/** These hold for a job that books its date too. */
const RULES_OF_ALL = [
  wrongDates,
  wrongQuestions,
  falseSuccesses,
  probesThatCount,
  idleConfirmations,
];

const MANUAL_RUNS: Record<NonNullable<Run["manual"]>, string> = {
  probe: "unknown work: a probe",
  arguments: "unknown work: a date in the arguments",
  noDate: "unknown work: no date",
  variables: "a date in our variables",
  noPeriod: "no period",
  clock: "the usual work",
};

const kindOfManualRun = ({ manual, isOwn }: Run): string =>
  `manual runs with ${MANUAL_RUNS[manual!]}, by ${isOwn ? "trigger" : "kubectl"}`;

const tally = (names: string[]): Record<string, number> =>
  Object.fromEntries(names.map((name) => [name, names.filter((one) => one === name).length]));

/** How much the rules had to judge. Rule 1 says nothing about a sweep in which no check passes. */
export function countsOfQuarter(all: Books): Record<string, number> {
  const books = withoutDatedJobs(all);
  const { proofs, entries, jobs, crashes } = books;
  return {
    "checks that pass": proofs.filter(({ passes }) => passes).length,
    "checks that fail": proofs.filter(({ passes }) => !passes).length,
    "checks that had to pass": proofsOfRightBooks(books, requestsIn(books), true).length,
    "kills at the end of a run": crashes,
    ...tally(all.restores.map(({ way }) => `restores: ${way}`)),
    "jobs with default settings": jobs.filter(({ hasDefaults }) => hasDefaults).length,
    "re-creations": jobs.flatMap(({ recreations }) => recreations).length,
    ...tally(all.runs.filter(({ cause }) => cause === "trigger").map(kindOfManualRun)),
    ...tally(all.commands.filter(isQuestion).map(({ argv }) => `questions of ${argv[0]}`)),
    ...tally(all.commands.filter(isRetryOfAll).map(({ code }) => `retry --all with exit ${code}`)),
    "questions answered with --yes": all.commands.filter(isApproved).length,
    "probes whose gauges are compared": all.probes.filter((one) => isAlone(all, one)).length,
    "dates booked": all.runs.filter(({ date, finishedAt }) => date && finishedAt).length,
    "periods confirmed": entries.filter(({ kind }) => kind === "confirmation").length,
    "periods given up": entries.filter(({ kind }) => kind === "giveUp").length,
  };
}

export function judgeQuarter(all: Books): Violation[] {
  const { error, end } = all;
  if (error !== undefined) return [{ kind: "the quarter breaks off", at: end, text: error }];
  const books = withoutDatedJobs(all);
  const requests = requestsIn(books);
  return [
    ...RULES.flatMap((rule) => [...rule(books, requests)]),
    ...RULES_OF_ALL.flatMap((rule) => [...rule(all)]),
  ];
}
