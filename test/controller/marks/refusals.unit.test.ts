import { expect, it } from "vitest";
import { keyOf, type Key } from "../../../src/api/names.ts";
import { createJobState } from "../../../src/controller/caches/job-state.ts";
import { createMarkRefusals } from "../../../src/controller/marks/refusals.ts";

const KEY = keyOf("team", "bill");

it("a checkpoint that Redis takes causes no further write and no further look", () => {
  const calls: Key[] = [];
  const note = (key: Key): void => void calls.push(key);
  const refusals = createMarkRefusals({
    jobState: createJobState(),
    clock: { now: () => 0 },
    writeAgain: note,
    changed: note,
  });
  refusals.note(KEY, undefined);
  expect([refusals.look(KEY, undefined), calls]).toEqual([undefined, []]);
});
