/** A command that asks says what it may repeat, and requests nothing. No advice answers for the person. */
import type { Violation } from "../../judge/seen.ts";
import { adviceIn } from "../books/advice.ts";
import { isOrFollows, type Books, type Command } from "../books/books.ts";
import { isQuestion, runsNamedIn } from "../books/questions.ts";
import { ofCommand } from "./violations.ts";

/** A plain retry repeats no scheduled run, so only a manual run that the product cannot see through is a reason to ask. */
function lacksReason(books: Books, command: Command): boolean {
  const [verb, name = "", ...flags] = command.argv;
  if (verb !== "retry" || flags.includes("--unfinished") || flags.includes("--downstream"))
    return false;
  return !runsNamedIn(books, command).some(
    (run) =>
      isOrFollows(books, run.name, name) &&
      run.manual !== "clock" &&
      !(run.manual === "noPeriod" && run.isOwn),
  );
}

function faultOf(books: Books, command: Command): string | undefined {
  if (adviceIn(command).some((line) => line.includes(" --yes"))) return "printed advice has --yes";
  if (!isQuestion(command)) return undefined;
  if (command.wroteAt !== undefined) return "a command that asks has requested a run";
  if (command.argv.includes("--yes")) return "a command asks in spite of --yes";
  return lacksReason(books, command) ? "a retry asks without a reason" : undefined;
}

export function* wrongQuestions(books: Books): Iterable<Violation> {
  for (const command of books.commands) {
    const fault = faultOf(books, command);
    if (fault !== undefined) yield ofCommand(fault, command);
  }
}
