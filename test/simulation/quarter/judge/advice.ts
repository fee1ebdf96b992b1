/** Each recommended command works, if need be after its question. `served.ts` then asks for its runs. */
import type { Violation } from "../../judge/seen.ts";
import { meetsBlockedJob } from "../books/blocked.ts";
import { IN_DOUBT, timesWith, type Books, type Command } from "../books/books.ts";
import { knownBy } from "../books/order.ts";
import { isQuestion } from "../books/questions.ts";
import { isRequest } from "../books/requests.ts";
import { ofCommand } from "./violations.ts";

/** So long the status may lag behind a Job. */
const LAG_MS = 3_000;

/** Advice is for the state in which it was given. A Job or another person may have changed that. */
function isOvertaken(books: Books, command: Command, source: Command): boolean {
  const [verb] = source.argv;
  const lagMs = verb === "status" ? LAG_MS : 0;
  const changes = [
    ...books.runs.flatMap(({ createdAt, endedAt, outcome }) =>
      outcome === "stopped" && verb === "stop" ? [createdAt] : [createdAt, endedAt],
    ),
    ...books.commands.flatMap((one) =>
      one === command || one === source ? [] : (one.wroteAt ?? []),
    ),
    ...books.jobs.flatMap(({ timetables }) => timetables.map(({ since }) => since)),
  ];
  return changes.some(
    (at) => at <= command.endedAt && knownBy(books, at) + lagMs >= source.startedAt,
  );
}

/**
 * The exit code is true: `retry --all` has requested the failed times and left out one in doubt, or a job before this one lacks its result.
 * `answers.ts` asks whether that doubt has a reason.
 */
function fallsShort(books: Books, command: Command): boolean {
  const { argv, wroteAt, rows = [] } = command;
  if (!isRequest(command)) return false;
  if (wroteAt !== undefined && timesWith(rows, IN_DOUBT).length > 0) return true;
  return (wroteAt !== undefined || argv.includes("--all")) && meetsBlockedJob(books, command);
}

/** The proof recommends a confirmation, which exits with 0 and changes nothing. */
export function* idleConfirmations(books: Books): Iterable<Violation> {
  for (const command of books.commands) {
    const { advisedBy, code, argv, wroteAt } = command;
    const isIdle = argv[0] === "confirm" && code === 0 && wroteAt === undefined;
    if (isIdle && advisedBy?.argv[0] === "history" && !isOvertaken(books, command, advisedBy))
      yield ofCommand("a confirm that the check recommends does nothing", command);
  }
}

export function* failedAdvice(books: Books): Iterable<Violation> {
  for (const command of books.commands) {
    const { advisedBy, code, argv } = command;
    if (advisedBy === undefined || code === 0 || isQuestion(command) || fallsShort(books, command))
      continue;
    if (code === 2 || !isOvertaken(books, command, advisedBy))
      yield ofCommand(`a ${argv[0]} that ${advisedBy.argv[0]} recommends fails`, command);
  }
}
