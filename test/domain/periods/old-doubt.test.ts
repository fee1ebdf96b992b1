import { describe, expect, it } from "vitest";
import type { DoneSpans } from "../../../src/domain/formats/done-spans.ts";
import { MAX_DONE_SPANS, withinBound } from "../../../src/domain/ledger/done-spans.ts";
import { openTimesStatus } from "../../../src/domain/requests/open-times-status.ts";
import { aLedger, at, HOUR, NOON } from "../../../tools/samples/objects.ts";

const span = (from: number, to: number) => ({ from: NOON + from * HOUR, to: NOON + to * HOUR });
const runs = (from: number, to: number) => ({ ...span(from, to), runs: to - from });
const shown = (done: DoneSpans) =>
  openTimesStatus(aLedger({ openTimes: { since: NOON, done } }))?.unknownSpan;
const told = (from: number, to: number) => ({
  from: at(NOON + from * HOUR),
  to: at(NOON + to * HOUR),
});

describe("the status leaves out the doubt", () => {
  it.each<[string, DoneSpans]>([
    ["before the first record", { unknown: [span(0, 500)], succeeded: [runs(500, 600)] }],
    [
      "that the repair of an old open time has cut in two",
      { unknown: [span(0, 9), span(10, 500)], succeeded: [runs(9, 10), runs(500, 600)] },
    ],
    [
      "of which a person has confirmed the beginning",
      { confirmed: [span(0, 50)], unknown: [span(50, 500)], succeeded: [runs(500, 600)] },
    ],
  ])("%s, and shows a later one", (_, done) => {
    expect(shown(done)).toBeUndefined();
    expect(shown({ ...done, unknown: [...done.unknown!, span(600, 601)] })).toEqual(told(600, 601));
  });

  const many = Array.from({ length: MAX_DONE_SPANS + 20 }, (_, i) => 2 * i + 1);
  it.each<[string, DoneSpans]>([
    ["gaps", { succeeded: many.map((hour) => runs(hour, hour + 1)) }],
    ["repetitions", { succeeded: [runs(0, 900)], again: many.map((hour) => span(hour, hour + 1)) }],
  ])("that the bound makes of too many %s, and shows a later one", (_, books) => {
    const done = withinBound(books);
    expect([done.unknown?.length, shown(done)]).toEqual([1, undefined]);
    expect(shown({ ...done, unknown: [...done.unknown!, span(800, 801)] })).toEqual(told(800, 801));
  });
});

it.each<[string, number, DoneSpans["succeeded"]]>([
  ["a first run that may have been done twice", 0, [runs(0, 5)]],
  ["a later one", 3, [runs(0, 5)]],
  ["records that a young job has lost", 2, [runs(0, 2), runs(3, 5)]],
])("the status shows the doubt about %s", (_, hour, succeeded = []) => {
  expect(shown({ succeeded, unknown: [span(hour, hour + 1)] })).toEqual(told(hour, hour + 1));
});
