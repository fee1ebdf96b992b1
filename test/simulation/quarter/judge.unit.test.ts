/** Each rule of the checker can fail: right books get one mistake each. */
import { expect, it } from "vitest";
import { stamp } from "../world/time.ts";
import { judgeQuarter } from "./judge/index.ts";
import { BACKFILL, minute, repairedDay, TIME } from "./sample-day.ts";
import { DAY } from "./timetable.ts";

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
  ["the status counts other open times", ({ review }) => review("load", 6, "Failed", { count: 0 })],
  ["the schedule starts a skipped time", ({ type }) => type(`skip load --run ${stamp(TIME)}`, -5)],
  ["a request starts a time twice", ({ run }) => run("load", 20)],
  ["a cancelled request starts a Job", ({ type }) => type("cancel load --id a", 13)],
  [
    "a request repeats a time that has succeeded since",
    ({ type, run }) => [type(`${BACKFILL} --id b`, 11), run("load", 20, { id: "b" })],
  ],
  [
    "a follower starts without the result that it needs",
    ({ books, loaded }) => [books.entries.shift(), (loaded.outcome = "failed")],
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
  [
    "a repeated command fails",
    ({ type }) => [
      type(`${BACKFILL} --id b`, 20),
      type(`${BACKFILL} --id b`, 30, { code: 1, output: "This id was used before" }),
    ],
  ],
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
