/** The checker of a quarter. It reads only the books, and has no exemptions. */
import type { Violation } from "../../judge/seen.ts";
import type { Books } from "../books/books.ts";
import { isRepair } from "../books/manual-runs.ts";
import { requestsIn } from "../books/requests.ts";
import { withoutDatedJobs, wrongDates } from "../dates/judge.ts";
import { failedAdvice } from "./advice.ts";
import { falseAnswers } from "./answers.ts";
import { unaskedJobs } from "./asked.ts";
import { deadEnds } from "./dead-ends.ts";
import { doubleBookings } from "./doubles.ts";
import { wrongOpenCounts } from "./open-count.ts";
import { falseProofs } from "./proofs.ts";
import { lostRuns } from "./served.ts";
import { falseAlarms, proofsOfRightBooks } from "./right-books.ts";

const RULES = [
  falseProofs,
  doubleBookings,
  deadEnds,
  falseAlarms,
  unaskedJobs,
  lostRuns,
  falseAnswers,
  failedAdvice,
  wrongOpenCounts,
];

/** How much the rules had to judge. Rule 1 says nothing about a sweep in which no check passes. */
export function countsOfQuarter(all: Books): Record<string, number> {
  const books = withoutDatedJobs(all);
  const { proofs, entries, runs, jobs, crashes } = books;
  return {
    "checks that pass": proofs.filter(({ passes }) => passes).length,
    "checks that fail": proofs.filter(({ passes }) => !passes).length,
    "checks that had to pass": proofsOfRightBooks(books, requestsIn(books), true).length,
    "kills at the end of a run": crashes,
    "re-creations": jobs.flatMap(({ recreations }) => recreations).length,
    "repairs by hand": runs.filter(isRepair).length,
    "dates booked": all.entries.length - entries.length,
    "periods confirmed": entries.filter(({ kind }) => kind === "confirmation").length,
    "periods given up": entries.filter(({ kind }) => kind === "giveUp").length,
  };
}

export function judgeQuarter(all: Books): Violation[] {
  const { error, end } = all;
  if (error !== undefined) return [{ kind: "the quarter breaks off", at: end, text: error }];
  const books = withoutDatedJobs(all);
  const requests = requestsIn(books);
  return [...RULES.flatMap((rule) => [...rule(books, requests)]), ...wrongDates(all)];
}
