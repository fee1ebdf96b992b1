import { expect, it } from "vitest";
import { newsDueAt, SHORT_RUN_MS } from "../../../src/controller/status/timing.ts";
import type { Entry } from "../../../src/domain/formats/ledger.ts";
import { aDecision, aLedger, at, MINUTE, NOON } from "../../../tools/samples/objects.ts";
import { addPast } from "../../../src/domain/ledger/results.ts";

const TOLD = aDecision({ at: NOON - MINUTE, decision: "Finished" });
const START = aDecision({ at: NOON });
const END = aDecision({ at: NOON + 3_000, decision: "Finished" });

function dueAt(
  news: Entry[],
  {
    seconds = 3,
    patch = { active: [], decisions: [] },
    next = at(NOON),
  }: { seconds?: number; patch?: object; next?: string } = {},
) {
  const past = addPast(undefined, {
    tick: NOON - MINUTE,
    outcome: "Succeeded",
    reason: "",
    replica: "me",
    seconds,
  });
  const status = {
    decisions: [{ ...TOLD, time: new Date(TOLD.at).toISOString() }],
    nextScheduleTime: next,
  };
  return newsDueAt(
    patch,
    status as never,
    aLedger({ decisions: [TOLD, ...news], past }),
    NOON + 4_000,
  );
}

it.each([
  ["a start after a short run waits for its end", dueAt([START]), NOON + SHORT_RUN_MS],
  ["its end does not wait", dueAt([START, END]), END.at],
  ["a start after a long run does not wait", dueAt([START], { seconds: 16 }), NOON],
  ["nor does a start that the status has not announced", dueAt([START], { next: "" }), NOON],
  ["nor does a start on request", dueAt([{ ...START, reason: "Triggered" }]), NOON],
  ["nor a missed run before a start", dueAt([{ ...START, decision: "Missed" }, START]), NOON],
  [
    "a condition is no news of a run",
    dueAt([START], { patch: { active: [], conditions: [] } }),
    undefined,
  ],
  ["nor is an edit", dueAt([START], { patch: { active: [], observedGeneration: 2 } }), undefined],
  ["a wrong clock delays nothing", dueAt([{ ...START, at: NOON + MINUTE }]), undefined],
])("%s", (_, actual, expected) => {
  expect(actual).toBe(expected);
});

it("the first run does not wait", () => {
  expect(newsDueAt({ active: [] }, {}, aLedger({ decisions: [START] }), NOON)).toBe(NOON);
});
