/** Each rule of the checker can fail: right books get one mistake each. */
import { expect, it } from "vitest";
import { stamp } from "../world/time.ts";
import { emptyBooks, type BookedJob, type Command, type Review, type Run } from "./books/books.ts";
import { judgeQuarter } from "./judge/index.ts";
import { DAY, HOUR } from "./timetable.ts";

const TIME = Date.UTC(2027, 1, 1, 6);
const minute = (count: number): number => TIME + count * 60_000;
const BACKFILL = `backfill load --from ${stamp(TIME - HOUR)} --to ${stamp(TIME + HOUR)}`;

/** `load` fails, `mail` misses that time, and `retry --downstream` repairs both. */
function repairedDay() {
  const books = emptyBooks();
  function job(name: string, more: Partial<BookedJob>): BookedJob {
    const life = { createdAt: minute(-60), closedAt: minute(60) };
    books.jobs.push({
      name,
      ...life,
      after: [],
      tries: 0,
      timetables: [],
      history: [],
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
      id: "a",
      try: 1,
      outcome: "succeeded",
      ...more,
    });
    return books.runs.at(-1)!;
  }
  function type(line: string, at: number, more: Partial<Command> = {}): Command {
    const times = { startedAt: minute(at), wroteAt: minute(at) + 10, endedAt: minute(at) + 20 };
    books.commands.push({ argv: line.split(" "), ...times, code: 0, output: "", ...more });
    return books.commands.at(-1)!;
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
      periods: new Map([[TIME, state]]),
      count: Number(state !== "Done"),
      ...more,
    });
  }
  review("load", 5, "Failed");
  review("mail", 5, "Missed");
  return { books, review, run, type, missAgain, load, mail, failed, retry, loaded, mailed };
}

const MISTAKES: [kind: string, make: (day: ReturnType<typeof repairedDay>) => unknown][] = [
  [
    "the schedule starts a time that it never had",
    ({ run }) => run("load", 20, { cause: "schedule", time: minute(20) }),
  ],
  [
    "the schedule starts a time that has had a Job",
    ({ run }) => run("load", 20, { cause: "schedule" }),
  ],
  ["the schedule starts a Job during a suspension", ({ type }) => type("suspend load", -5)],
  [
    "a try follows no failure that allows one",
    ({ run }) => run("load", 20, { cause: "try", try: 2 }),
  ],
  ["a Job runs that no command has asked for", ({ retry }) => retry.argv.pop()],
  ["a Job runs that no command has asked for", ({ run }) => run("load", 20, { time: TIME - DAY })],
  ["a finished time is open", ({ review }) => review("load", 30, "Failed")],
  ["a time without success is not open", ({ review }) => review("load", 6, "Done")],
  ["a missed time is not open", ({ review }) => review("mail", 6, "Done")],
  ["a time in doubt counts as not done", ({ failed }) => (failed.outcome = "inDoubt")],
  [
    "a time that nobody wanted is open",
    ({ review }) => review("load", 30, "Missed", { periods: new Map([[TIME - DAY, "Missed"]]) }),
  ],
  [
    "an outdated time is not open",
    ({ review, type, run }) => [
      type(`${BACKFILL} --id b --downstream`, 20),
      run("load", 21, { id: "b" }),
      review("mail", 30, "Done"),
    ],
  ],
  ["the status counts other open times", ({ review }) => review("load", 6, "Failed", { count: 0 })],
  ["retry --all leaves a time open", ({ review }) => review("load", 6, "Failed", { isLast: true })],
  ["the schedule starts a skipped time", ({ type }) => type(`skip load --run ${stamp(TIME)}`, -5)],
  ["a request starts a time twice", ({ run }) => run("load", 20)],
  ["a cancelled request starts a Job", ({ type }) => type("cancel load --id a", 13)],
  [
    "a request repeats a time that has succeeded since",
    ({ type, run }) => [type(`${BACKFILL} --id b`, 11), run("load", 20, { id: "b" })],
  ],
  [
    "a retry repeats a success",
    ({ retry, failed }) => [retry.argv.pop(), (failed.outcome = "succeeded")],
  ],
  [
    "a follower starts without the result that it needs",
    ({ loaded }) => (loaded.outcome = "failed"),
  ],
  [
    "a try has another period than the failed run",
    ({ run }) => run("load", 20, { cause: "try", previous: 0 }),
  ],
  ["a retry has another period than the failed run", ({ loaded }) => (loaded.previous += HOUR)],
  [
    "a follower has another period than the job before it",
    ({ mailed }) => (mailed.previous += HOUR),
  ],
  [
    "a requested run has no whole period",
    ({ type, run }) => [
      type(`${BACKFILL} --id b`, 20),
      run("load", 21, { id: "b", previous: TIME - 5_000 }),
    ],
  ],
  ["a backfill loses a run", ({ type }) => type(`${BACKFILL} --id b`, 20)],
  [
    "a backfill loses a run",
    ({ type, load }) => [
      type(`${BACKFILL} --id b`, 20),
      load.shown.set("b", { id: "b", state: "Cancelled" }),
    ],
  ],
  [
    "a retry loses a run of a follower",
    ({ books, loaded }) => [books.runs.pop(), (loaded.outcome = "failed")],
  ],
  ["a retry loses a run of a follower", ({ missAgain }) => missAgain()],
  [
    "a killed command loses a run of a follower",
    ({ books, retry }) => [books.runs.pop(), (retry.code = "killed")],
  ],
  ["a request never ends", ({ mail }) => mail.shown.set("a", { id: "a", state: "Open" })],
  ["a scheduled time has no Job and no reason", ({ load }) => (load.closedAt += DAY)],
  ["a valid retry is refused", ({ retry }) => (retry.code = 1)],
  ["a valid backfill is refused", ({ type }) => type(BACKFILL, 20, { code: 1 })],
  ["a used id is not reported", ({ type }) => [20, 30].map((at) => type(`${BACKFILL} --id b`, at))],
  ["a new id is reported as used", ({ retry }) => (retry.output += "This id was used before")],
  [
    "a stopped run goes on",
    ({ type }) => type("stop load", 12, { output: "stop requested for Job load-12" }),
  ],
  [
    "a confirmed run is still in doubt",
    ({ type }) => [
      type("confirm load --run load-0", 3),
      type("status load", 4, {
        output: "lockedcron retry load -n billing --run load-0 --unfinished",
      }),
    ],
  ],
  [
    "a cancel turns a success into a miss",
    ({ load }) =>
      load.history.push(
        { time: TIME, outcome: "Succeeded", job: "load-12", seenAt: minute(20) },
        { time: TIME, outcome: "Missed", reason: "BackfillCancelled", seenAt: minute(20) },
      ),
  ],
  [
    "a resume that status recommends fails",
    ({ type }) => type("resume load", 21, { code: 1, advisedBy: type("status load", 20) }),
  ],
];

it("the checker accepts a repaired day, and a miss whose reason is true", () => {
  const { books, loaded, missAgain } = repairedDay();
  expect(judgeQuarter(books)).toEqual([]);
  loaded.outcome = "failed";
  missAgain();
  expect(judgeQuarter(books)).toEqual([]);
});

it.each(MISTAKES)("the checker finds that %s", (kind, make) => {
  const day = repairedDay();
  make(day);
  expect(judgeQuarter(day.books).map((one) => one.kind)).toContain(kind);
});
