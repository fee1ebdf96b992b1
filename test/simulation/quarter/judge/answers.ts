/** A product that refuses everything would lose no run. So refusals, and the answers of the other commands, must be true too. */
import type { Violation } from "../../judge/seen.ts";
import { stamp } from "../../world/time.ts";
import { adviceIn } from "../books/advice.ts";
import {
  isLostInRestore,
  closingsOf,
  flagOf,
  hasLostLedger,
  IN_DOUBT,
  jobOf,
  runsOf,
  timesWith,
  type Books,
  type Command,
  type Run,
} from "../books/books.ts";
import { meetsBlockedJob } from "../books/blocked.ts";
import { hasManualWork } from "../books/manual-runs.ts";
import { knownBy, RECORD_MS } from "../books/order.ts";
import { isQuestion } from "../books/questions.ts";
import { firstPart, firstUseOf, idOf, isRequest } from "../books/requests.ts";
import { isBookedElsewhere } from "../books/times.ts";
import { ofCommand } from "./violations.ts";

/** By a manual run, or by a retry that only a lost Ledger knew of. A backfill that has failed since says nothing of that retry. */
function mayBeRepaired(books: Books, runs: Run[], by: number): boolean {
  const last = runs.at(-1)!;
  const isOfBackfill = ({ id }: Run): boolean =>
    books.commands.some(
      (one) => one.argv[0] === "backfill" && id !== undefined && idOf(one) === id,
    );
  const other = runs.findLast((run) => run.cause !== "try" && !isOfBackfill(run));
  const since = other?.createdAt ?? last.time;
  return hasManualWork(books, last, by) || hasLostLedger(books, jobOf(books, last.name), since, by);
}

/** All Jobs of this time have failed, and nothing else may have done its work. */
function isPlainFailure(
  books: Books,
  command: Pick<Command, "argv" | "startedAt" | "endedAt">,
  time: number | undefined,
): boolean {
  const { argv, startedAt, endedAt } = command;
  const runs = runsOf(books, argv[1]!, time).filter(
    ({ createdAt }) => createdAt < knownBy(books, endedAt) + RECORD_MS,
  );
  return (
    runs.length > 0 &&
    !isBookedElsewhere(books, jobOf(books, argv[1]!), time!, endedAt) &&
    (argv.includes("--unfinished") || !mayBeRepaired(books, runs, endedAt)) &&
    closingsOf(books, argv[1]!, time!, ["confirm"]).length === 0 &&
    runs.every(
      (run) => run.outcome === "failed" && knownBy(books, run.endedAt + RECORD_MS) < startedAt,
    )
  );
}

function isValid(books: Books, command: Command): boolean {
  const { argv, rows = [] } = command;
  const [time] = firstPart(books, command).must;
  if (argv[0] === "backfill") return time !== undefined;
  if (argv.includes("--all"))
    return timesWith(rows, IN_DOUBT).some((one) => isPlainFailure(books, command, one));
  return argv.includes("--run") && isPlainFailure(books, command, time);
}

/** It asks for the same as the first command with its id, and that request has lost no time. */
function repeats(books: Books, command: Command, first: Command): boolean {
  const asked = ({ argv }: Command): string => argv.filter((word) => word !== "--yes").join(" ");
  const shown = books.jobs.flatMap((job) => job.shown.get(idOf(first)!) ?? []);
  return (
    asked(command) === asked(first) &&
    shown.every(({ state, skipped }) => state === "Done" && !skipped)
  );
}

function faultOfRequest(books: Books, command: Command): string | undefined {
  const { code, output, argv } = command;
  if (isQuestion(command)) return undefined;
  const first = firstUseOf(books, command);
  const saysUsed = output.includes("This id was used before");
  if (first !== undefined) {
    if (first.code === 1) return undefined;
    if (!saysUsed) return "a used id is not reported";
    return code === 0 || !repeats(books, command, first) ? undefined : "a repeated command fails";
  }
  if (saysUsed) return "a new id is reported as used";
  if (code === 1 && command.wroteAt !== undefined && meetsBlockedJob(books, command))
    return undefined;
  return code !== 0 && isValid(books, command) ? `a valid ${argv[0]} is refused` : undefined;
}

function faultOf(books: Books, command: Command): string | undefined {
  const { argv, code, output, endedAt } = command;
  if (code === "killed") return undefined;
  if (isRequest(command)) return faultOfRequest(books, command);
  if (code !== 0) return undefined;
  if (argv[0] === "confirm") {
    const isAskedAgain = books.commands.some(
      (one) =>
        one.startedAt > knownBy(books, endedAt) + RECORD_MS &&
        !isLostInRestore(books, endedAt, one.startedAt) &&
        !runsOf(books, argv[1]!, Date.parse(flagOf(command, "--run")!)).some(
          ({ createdAt }) => createdAt > endedAt,
        ) &&
        adviceIn(one).some(
          (line) =>
            line.startsWith(`retry ${argv[1]} `) &&
            line.includes(`--run ${flagOf(command, "--run")} --unfinished`),
        ),
    );
    return isAskedAgain ? "a confirmed run is still in doubt" : undefined;
  }
  const goesOn =
    argv[0] === "stop" &&
    books.runs.some(
      (run) =>
        output
          .split("\n")
          .some((line) => line.includes("stop requested for") && line.includes(run.job)) &&
        run.outcome !== "stopped" &&
        run.endedAt > knownBy(books, endedAt) + RECORD_MS,
    );
  return goesOn ? "a stopped run goes on" : undefined;
}

/** A probe or a smoke test has booked nothing, so a plain retry must stay possible, whether or not anyone tries it. */
export function* needlessDoubts(books: Books): Iterable<Violation> {
  for (const { name, at, rows } of books.reviews) {
    const retry = { argv: ["retry", name], startedAt: at, endedAt: at };
    const idle = books.runs.filter(
      (run) =>
        run.name === name &&
        run.endedAt < at &&
        (run.manual === "probe" || run.manual === "noPeriod"),
    );
    for (const time of timesWith(rows, IN_DOUBT))
      if (idle.some((run) => time < run.time) && isPlainFailure(books, retry, time))
        yield { kind: "a run without work blocks a repair", at, text: `${name} ${stamp(time)}` };
  }
}

export function* falseAnswers(books: Books): Iterable<Violation> {
  for (const command of books.commands) {
    const fault = faultOf(books, command);
    if (fault !== undefined) yield ofCommand(fault, command);
  }
  for (const { name, history } of books.jobs) {
    for (const [index, { time, outcome, reason, seenAt }] of history.entries()) {
      if (outcome !== "Missed" || reason !== "BackfillCancelled") continue;
      const earlier = new Set(history.slice(0, index).map(({ job }) => job));
      const last = runsOf(books, name, time).findLast(({ job }) => earlier.has(job));
      if (last?.outcome === "succeeded")
        yield {
          kind: "a cancel turns a success into a miss",
          at: seenAt,
          text: `${name} ${stamp(time)}`,
        };
    }
  }
}
