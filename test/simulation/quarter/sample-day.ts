/** Right books of one day, into which the tests of the checker put their mistakes. */
import { stamp } from "../world/time.ts";
import { emptyBooks, type BookedJob, type Command, type Review, type Run } from "./books/books.ts";
import { DAY, HOUR } from "./timetable.ts";

export const TIME = Date.UTC(2027, 1, 1, 6);
export const minute = (count: number): number => TIME + count * 60_000;
export const BACKFILL = `backfill load --from ${stamp(TIME - HOUR)} --to ${stamp(TIME + HOUR)}`;

/** `load` fails, `mail` misses that time, and `retry --downstream` repairs both. */
export function repairedDay() {
  const books = emptyBooks();
  function job(name: string, more: Partial<BookedJob>): BookedJob {
    const life = { createdAt: minute(-60), closedAt: minute(60) };
    books.jobs.push({
      name,
      ...life,
      after: [],
      tries: 0,
      timetables: [],
      recreations: [],
      history: [],
      formerLines: [],
      shown: new Map(),
      ...more,
    });
    return books.jobs.at(-1)!;
  }
  function run(name: string, at: number, more: Partial<Run> = {}): Run {
    const times = {
      time: TIME,
      previous: TIME - DAY,
      createdAt: minute(at),
      endedAt: minute(at + 1),
    };
    books.runs.push({
      name,
      job: `${name}-${at}`,
      ...times,
      cause: "request",
      isOwn: true,
      id: "a",
      try: 1,
      outcome: "succeeded",
      ...more,
    });
    const added = books.runs.at(-1)!;
    const { previous: from, time: to, endedAt, outcome } = added;
    if (outcome === "succeeded")
      books.entries.push({ name, kind: "run", job: added.job, at: endedAt, from, to });
    return added;
  }
  function type(line: string, at: number, more: Partial<Command> = {}): Command {
    const times = { startedAt: minute(at), wroteAt: minute(at) + 10, endedAt: minute(at) + 20 };
    books.commands.push({ argv: line.split(" "), ...times, code: 0, output: "", ...more });
    return books.commands.at(-1)!;
  }
  /** The command asks, and the person types it again with `--yes`. */
  function approve(line: string, at: number, more: Partial<Command> = {}): Command {
    const question = type(line, at - 0.5, { code: 1, output: `${more.output}\nadd --yes` });
    delete question.wroteAt;
    return type(`${line} --yes`, at, { ...more, question });
  }
  const load = job("load", {
    timetables: [{ cadence: "daily", hour: 6, zone: "UTC", since: minute(-60) }],
  });
  const missed = { time: TIME, outcome: "Missed", reason: "UpstreamFailed", seenAt: minute(2) };
  const mail = job("mail", { after: [{ name: "load" }], history: [missed] });
  const failed = run("load", 0, { cause: "schedule", id: undefined, outcome: "failed" });
  const retry = type(`retry load --run ${stamp(TIME)} --downstream`, 10, { output: "(id a)" });
  const [loaded, mailed] = [run("load", 12), run("mail", 14)];
  function missAgain(): void {
    books.runs.pop();
    mail.history.push({ ...missed, seenAt: minute(20) });
  }
  function review(name: string, at: number, state: string, more: Partial<Review> = {}): void {
    books.reviews.push({
      name,
      at: minute(at),
      rows: [{ time: TIME, state }],
      count: Number(state !== "Done"),
      ...more,
    });
  }
  review("load", 5, "Failed");
  review("mail", 5, "Missed");
  return {
    books,
    review,
    run,
    type,
    approve,
    missAgain,
    load,
    mail,
    failed,
    retry,
    loaded,
    mailed,
  };
}
