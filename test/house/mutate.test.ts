import { expect, it } from "vitest";
import { ROOT } from "../../tools/ci/command.ts";
import { filesOf, STAGES } from "../../tools/mutate/stages.ts";

it("each stage of make mutate has tests, and no file is in two stages", () => {
  const lists = Object.keys(STAGES).map((stage) => filesOf(stage, ROOT));
  expect(lists.filter((files) => files.length === 0)).toEqual([]);
  const files = lists.flat();
  expect(files.filter((file, index) => files.indexOf(file) !== index)).toEqual([]);
});
