import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { isNote } from "../../src/client/requests/suspend.ts";
import { shownNote } from "../../src/domain/suspend/note.ts";
import { shellWord } from "../../src/base/text.ts";
import { call } from "../../tools/lab/call.ts";

test.each([
  ["suspend", "NAME is missing. Or add --all, --selector or --cluster."],
  ["suspend a --all", "NAME and --all do not go together. Keep one of them."],
  ["resume a -A", "--all-namespaces works only with --all or --selector."],
  ["suspend --cluster", "--operator-namespace is missing. Add --operator-namespace"],
  ["resume a --operator-namespace b", "--operator-namespace works only with --cluster."],
  ["resume --cluster --operator-namespace b --note c", "--note does not work with --cluster."],
  [
    "suspend a --until noon",
    '--until: "noon" is not a time such as 06:00 or 2027-01-04T06:00, nor',
  ],
  ["suspend a --until 2020-01-01T00:00:00Z", '--until: "2020-01-01T00:00:00Z" has passed.'],
  ["suspend a --from 25:00", '--from: "25:00" is no time of day.'],
  ["suspend a --from 3d --until 2020-01-01", '--until: "2020-01-01" has passed.'],
  [
    "suspend a --from 2099-01-05 --until 2099-01-02",
    '--until: "2099-01-02" is not after "2099-01-05".',
  ],
  ["suspend --cluster --operator-namespace b --from 1h", "--from does not work with --cluster."],
  ["suspend --cluster --operator-namespace b --wait", "--wait does not work with --cluster."],
  ["suspend a --wait --dry-run", "--wait does not go with --dry-run"],
  ["retry --all", "NAME is missing. Or add --selector or --all-namespaces."],
  ["history a -l b=c", "NAME and --selector do not go together."],
  ["stop a -A", "NAME and --all-namespaces do not go together."],
  [`suspend a --note ${"x".repeat(201)}`, "--note: write one line of at most 200 characters."],
])("lockedcron %s is refused with a way out", async (words, problem) => {
  const { code, error } = await call(words.split(" "));
  expect(code).toBe(2);
  expect(error).toContain(`\n  ${problem}`);
});

test.each([
  ["suspend", "-A", "-l"],
  ["resume", "-A", "--selector"],
  ["suspend", "--all", "--from"],
  ["retry", "--all", "-l"],
  ["stop", "report", "--run"],
  ["retry", "report", "--run"],
])("lockedcron %s %s %s refuses an empty value", async (...words) => {
  for (const value of ["", " "]) {
    const { code, error } = await call([...words, value]);
    expect([code, error]).toEqual([2, expect.stringContaining(`${words[2]} is empty.`)]);
  }
});

test.each([
  ["Persian", "\u0628\u0647\u200c\u0631\u0648\u0632", true],
  ["Hebrew with a direction mark", "\u05d2\u05d9\u05d1\u05d5\u05d9\u200f 2", true],
  ["a joined emoji", "\u{1f469}\u200d\u{1f4bb}", true],
  ["200 emoji", "\u{1f6a7}".repeat(200), true],
  ["201 emoji", "\u{1f6a7}".repeat(201), false],
  ["a line end", "a\nb", false],
  ["a line separator", "a\u2028b", false],
  ["an override of the direction", "a\u202eb", false],
])("a note with %s", (_, note, isTaken) => {
  expect([isNote(note), shownNote(note) === note]).toEqual([isTaken, isTaken]);
  expect(shownNote(note).isWellFormed()).toBe(true);
});

test.each(["prod", "my cluster", "it's", "$(id)", "a;b", ""])("a shell reads %j back", (word) => {
  const printed = execFileSync("sh", ["-c", `printf '[%s]' ${shellWord(word)}`]);
  expect(String(printed)).toBe(`[${word}]`);
});
