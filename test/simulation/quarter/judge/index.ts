/** The checker of a quarter. It reads only the books, and has no exemptions. */
import type { Violation } from "../../judge/seen.ts";
import type { Books } from "../books/books.ts";
import { requestsIn } from "../books/requests.ts";
import { failedAdvice } from "./advice.ts";
import { falseAnswers } from "./answers.ts";
import { unaskedJobs } from "./asked.ts";
import { wrongOpenTimes } from "./open-times.ts";
import { wrongPeriods } from "./periods.ts";
import { lostRuns } from "./served.ts";

export function judgeQuarter(books: Books): Violation[] {
  const { error, end } = books;
  if (error !== undefined) return [{ kind: "the quarter breaks off", at: end, text: error }];
  const requests = requestsIn(books);
  return [unaskedJobs, wrongPeriods, lostRuns, falseAnswers, failedAdvice, wrongOpenTimes].flatMap(
    (rule) => [...rule(books, requests)],
  );
}
