/** Schedules of other systems, and valid ones that hardly mean what their authors think. */
import { describe, expect, test } from "vitest";
import { doubtOf, parseSchedule } from "../../../src/domain/schedule/index.ts";
import { inWords } from "../../../src/client/text/schedule.ts";
import { MISTAKES } from "../../../tools/crd/schedule-rules.ts";
import { NOON } from "../../../tools/samples/objects.ts";
import { mulberry32 } from "../../builders/random.ts";
import { call, lockedCronJob } from "../../../tools/lab/call.ts";
import { randomExpressions } from "../../crd/random-expressions.ts";

const parse = (expression: string) => parseSchedule(expression, { seconds: "auto", seed: "a/b" });

function timesOf(expression: string): number[] {
  const parsed = parse(expression);
  if (!parsed.ok) throw new Error(parsed.message);
  let at = NOON;
  return Array.from({ length: 200 }, () => (at = parsed.schedule.next(at) ?? NaN));
}

function said(expression: string): string | undefined {
  const parsed = parse(expression);
  if (!parsed.ok) return `refused: ${parsed.message}`;
  const doubt = doubtOf(expression);
  return doubt && `${doubt.isMistake ? "mistake" : "doubt"}: ${doubt.message}`;
}

test.each([
  ["0 10 * * ? *", "mistake", "EventBridge", "0 10 * * *"],
  ["0/15 * * * ? *", "mistake", "EventBridge", "0/15 * * * *"],
  ["0 18 ? * 2-6 *", "mistake", "EventBridge", "0 18 * * MON-FRI"],
  ["0\u00a010 * * ? *", "mistake", "EventBridge", "0 10 * * *"],
  ["0 18 ? * MON-FRI *", "refused", "EventBridge", "0 18 * * MON-FRI"],
  ["cron(0 9 ? * 2#1 *)", "refused", "EventBridge", "0 9 * * MON#1"],
  ["rate(5 minutes)", "refused", "EventBridge", "@every 5m"],
  ["rate(1 day)", "refused", "EventBridge", "@every 24h"],
  ["0 15 10 ? * 2-6/2 *", "refused", "Quartz", "0 15 10 * * MON-FRI/2"],
  ["0 0 12 ? * 1,7", "refused", "are Saturday", "0 0 12 * * SUN,SAT"],
  ["0 0 12 ? * L", "refused", "are Saturday", "0 0 12 * * SAT"],
  ["0 0 22-2 * * ? *", "refused", "Quartz", "0 0 22-23,0-2 * * *"],
  ["cron(0 12 * * ? 2027)", "refused", "notBefore", "0 12 * * *"],
  ["0 0 * * 7", "refused", "Sunday is 0", "0 0 * * 0"],
  ["0 0 * * 5-7", "refused", "Sunday is 0", "0 0 * * FRI-SAT,SUN"],
  ["0 0 * * 0-7", "refused", "Sunday is 0", "0 0 * * 0-6"],
  ["0 0 * nov-feb *", "refused", "beyond its end", "0 0 * NOV-DEC,JAN-FEB *"],
  ["0 2 * * * /usr/bin/backup.sh --all", "refused", "command", "0 2 * * *"],
  ["0 2 * * 1 /usr/bin/backup.sh", "refused", "command", "0 2 * * 1"],
  ["* /5 * * * *", "refused", "blank", "*/5 * * * *"],
  ["0 9 -17 * * *", "refused", "blank", "0 9-17 * * *"],
  ["0 0 0 1-7 * MON", "doubt", "and also on each", "0 0 0 * * MON#1"],
  ["0 9 15-21 * 5", "doubt", "and also on each", "0 9 * * 5#3"],
  ["*/120 9-17 * * 1-5", "doubt", "no place for the other fields", "0 9-17 * * 1-5"],
  ["0 9, 17 * * *", "mistake", "comma", "0 9,17 * * *"],
  ["H 9 ,17 * * *", "mistake", "comma", "H 9,17 * * *"],
  ["0 9, 12, 17 * * *", "refused", "comma", "0 9,12,17 * * *"],
  ["0 15 10 ? * 2-6", "doubt", "runs on TUE-SAT", "0 15 10 * * MON-FRI"],
  ["15 10 ? * 6#3", "doubt", "runs on SAT#3", "15 10 * * FRI#3"],
  ["*/90 * * * *", "doubt", "minute 0 of each hour", "@every 90m"],
  ["0 */36 * * *", "doubt", "hour 0 of each day", "@every 36h"],
  ["* 2 * * *", "doubt", "each minute", "0 2 * * *"],
  ["* * * * 0", "doubt", "each minute", "0 0 * * 0"],
  ["* */5 * * * *", "doubt", "each second", "0 */5 * * * *"],
])("%j: %s, names %j, and offers %j", (expression, kind, cause, offer) => {
  expect(said(expression)).toMatch(new RegExp(`^${kind}: .*${cause}`));
  expect(said(expression)).toContain(`rite "${offer}"`);
  expect(said(offer)).toBeUndefined();
});

test("for a form that has no equal here, the message names the part", () => {
  expect(said("0 15 10 ? * 6L *")).toMatch(
    /^refused: .*Quartz.*For the last Friday, .*weekdays: FRI\}$/,
  );
});

test.each(["*/90 * * * *", "*/45 * * * *", "0 3/20 * * *", "0 0 */30 * *", "* */2 * * *"])(
  "%j has a form with the same times and no doubt",
  (expression) => {
    const [, same = ""] = /For these times, write "(.*)"$/.exec(said(expression) ?? "") ?? [];
    expect(timesOf(same)).toEqual(timesOf(expression));
    expect(said(same)).toBeUndefined();
  },
);

test.each([
  "0 0 12 * * ?",
  "0 0 12 ? * MON-FRI",
  "0 0 12 ? * 0-4",
  "0 15 10 * * 2-6",
  "* * * * *",
  "* 9-17 * * 1-5",
  "* * * * 1,3",
  "*/60 * * * *",
  "*/30 * * * *",
  "0 */24 * * *",
  "0 0 */2 * *",
  "@every 90m",
])("%j leaves no doubt", (expression) => {
  expect(said(expression)).toBeUndefined();
});

describe("of random valid expressions", () => {
  const random = mulberry32(46);
  const WORDS = ["*", "*", "?", "1", "2,", ",3", "2-6", "*/5", "0001", "?/2"];
  const word = () => WORDS[Math.floor(random() * WORDS.length)];
  const short = Array.from({ length: 4_000 }, (_, i) =>
    Array.from({ length: 5 + (i % 2) }, word).join(i % 7 === 0 ? " \t" : " "),
  );
  const valid = [...short, ...randomExpressions({ seed: 46, count: 2_000 })].filter(
    (expression) => parse(expression).ok,
  );

  test("the patterns of the CRD find the same mistakes as lint, and none in five fields", () => {
    const patterns = MISTAKES.map(({ pattern }) => new RegExp(pattern, "u"));
    const hasSix = (expression: string) => expression.match(/[^\s\u0085]+/g)?.length === 6;
    const byCrd = valid.filter((one) => hasSix(one) && patterns.some((each) => each.test(one)));
    expect(valid.filter((one) => doubtOf(one)?.isMistake === true)).toEqual(byCrd);
    expect(byCrd.length).toBeGreaterThan(100);
  });

  test("each has words", () => {
    const words = valid.map((expression) => {
      const parsed = parse(expression);
      return parsed.ok ? inWords(parsed.schedule.resolved[0]?.schedule ?? "") : "";
    });
    expect(words.filter((text) => !/^[A-Z]/.test(text) || /undefined|NaN/.test(text))).toEqual([]);
  });
});

test.each([
  ["0 2 * * *", "At 02:00 each day"],
  ["*/90 * * * *", "Every hour"],
  ["*/45 * * * *", "At 0 and 45 minutes past the hour"],
  ["0 9, 17 * * *", "At 17:09 each day"],
  ["0 15 10 ? * 2-6", "At 10:15, Tuesday through Saturday"],
  ["0 9 1-7 * 1", "At 09:00, between day 1 and 7 of the month, and on Monday"],
  ["0 9 1-31 * 1", "At 09:00 each day"],
  ["+5 2 , * 1", "At 02:05, only on Monday"],
  [", 2 * * *", "Never"],
  ["0 0/5 14,18 * * ?", "Every 5 minutes, at 14:00 through 14:59 and 18:00 through 18:59"],
  ["* 2-3 * * *", "Every minute, between 02:00 and 03:59"],
  ["* 0 2 * * *", "Every second, on the hour, at 02:00"],
])("the words for %j say what runs: %s", (expression, words) => {
  expect(inWords(expression)).toBe(words);
});

test("lint says each schedule in words, and names the line of each doubt", async () => {
  const entries = [
    '  - schedule: "0 9, 17 * * *"',
    "  - schedule: 0 2 * * *",
    '  - schedule: "* 2 * * *"',
  ];
  const lint = (...all: string[]) =>
    call(["lint", "--strict", "-"], lockedCronJob("schedules:", ...all));
  expect((await lint(...entries)).out).toMatch(
    /^-:8: error: spec.schedules\[0\].schedule: .*comma/m,
  );
  const { code, out, error } = await lint(...entries.slice(1));
  expect(code).toBe(1);
  expect(out).toMatch(/^-:9: warning: spec.schedules\[1\].schedule: .*"0 2 \* \* \*"/m);
  expect(error).toContain("-:8: note: spec.schedules[0].schedule: At 02:00 each day (UTC)\n");
});

test.each(["H 3 1-15 * 1-5", "0 H(0-5) 1,15 * MON"])(
  "%s is doubted, because Jenkins wants both day fields to match",
  (expression) => {
    expect(doubtOf(expression)?.message).toContain("as in Jenkins");
  },
);

test.each(["0 3 1-15 * THU", "H 3 * * 1-5"])(
  "%s is not taken for Jenkins with both day fields",
  (expression) => {
    expect(doubtOf(expression)).toBeUndefined();
  },
);
