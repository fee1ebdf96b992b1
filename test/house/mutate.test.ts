import { globSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { ROOT } from "../../tools/ci/command.ts";
import { mutantsOf } from "../../tools/mutate/mutants.ts";
import { LIST, listedAmong } from "../../tools/mutate/no-effect.ts";
import { allMutants, sourceOf, SOURCES } from "../../tools/mutate/sources.ts";
import { filesOf, STAGES } from "../../tools/mutate/stages.ts";

it("each stage of make mutate has tests, and no file is in two stages", () => {
  const lists = Object.keys(STAGES).map((stage) => filesOf(stage, ROOT));
  expect(lists.filter((files) => files.length === 0)).toEqual([]);
  const files = lists.flat();
  expect(files.filter((file, index) => files.indexOf(file) !== index)).toEqual([]);
});

it("each file that make mutate names exists", () => {
  const names = SOURCES.flatMap((pattern) => {
    const [, start = pattern, choices = "", end = ""] = /^(.*)\{(.*)\}(.*)$/.exec(pattern) ?? [];
    return choices.split(",").map((choice) => start + choice + end);
  });
  expect(names.filter((name) => globSync(name, { cwd: ROOT }).length === 0)).toEqual([]);
});

describe("the list of mutants without an effect", () => {
  it(`has no entry whose code is gone: correct or remove it in ${LIST}`, () => {
    expect(listedAmong(allMutants(ROOT), (file) => sourceOf(ROOT, file)).stale).toEqual([]);
  });

  it("tells mutants of the same form apart by the text around them, whatever the line breaks", () => {
    const source = "const { time =\n  0, count = 0 } = run;";
    const list =
      '[{ reason: old, mutants: { a.ts: [["0", "1", "time = 0"], ["0", "1", "tick = 0"]] } }]';
    const { reasons, stale } = listedAmong(mutantsOf("a.ts", source), (file) =>
      file === LIST ? list : source,
    );
    expect([...reasons].map(([{ start }, reason]) => [start, reason])).toEqual([
      [source.indexOf("0"), "old"],
    ]);
    expect(stale).toEqual(['a.ts: ["0","1","tick = 0"]']);
  });
});
