/** A ledger in which each list that goes into the checkpoint is at its bound, with the longest entries. */
import { MAX_NAME_LENGTH } from "../../src/api/names.ts";
import type { SpanLists } from "../../src/domain/formats/done-spans.ts";
import type { Ledger } from "../../src/domain/formats/ledger.ts";
import type { OpenTimes } from "../../src/domain/formats/open-times.ts";
import type { Past, Requested } from "../../src/domain/formats/past-run.ts";
import { MAX_CARRIED } from "../../src/domain/ledger/backlog.ts";
import { MAX_DONE_SPANS } from "../../src/domain/ledger/done-spans.ts";
import { MAX_OPEN_RANGES } from "../../src/domain/ledger/open-times.ts";
import { MAX_NOTE } from "../../src/domain/requests/queued-request.ts";
import { MAX_SKIPS } from "../../src/domain/requests/resolve.ts";
import { MAX_DONE } from "../../src/domain/requests/taken.ts";
import { MAX_PAUSES } from "../../src/domain/suspend/commanded.ts";
import { aLedger, HOUR, NOON } from "../../tools/samples/objects.ts";
import { addPast } from "../../src/domain/ledger/results.ts";

const JOB = "j".repeat(MAX_NAME_LENGTH + 11);
/** Three bytes for each character, and nine in a line of the history. */
const words = (length: number): string => "請".repeat(length);
const PERSON: Requested = { unverifiedUser: words(128), tool: words(128), note: words(MAX_NOTE) };

/** With gaps, so that nothing merges. */
const times = (count: number): number[] =>
  Array.from({ length: count }, (_, i) => NOON - 2 * (count - i) * HOUR);

/** A span in doubt is the longest kind. */
const spans = (count: number): SpanLists => ({
  inDoubt: times(count).map((to) => ({ from: to - HOUR, to, tick: to, job: JOB, toldAt: to })),
});

function openTimes(): OpenTimes {
  const changes = Object.fromEntries(times(9).map((at, i) => [`${i}`.padEnd(63, "c"), at]));
  // A fleet has the spans of the register too, and a change that replaces all of them.
  const own = [{ at: NOON, before: spans(MAX_DONE_SPANS), after: spans(MAX_DONE_SPANS) }];
  return {
    since: NOON,
    changes,
    ranges: times(MAX_OPEN_RANGES).map((first) => ({
      first,
      ms: HOUR,
      count: 1,
      state: "MayHaveRun",
      job: JOB,
      manualJob: JOB,
      isClaimed: true,
    })),
    skips: times(MAX_SKIPS).map((tick) => ({ tick, by: PERSON })),
    formerDates: times(100).map((tick) => ({ tick, date: "2027-01-14" })),
    done: { ...spans(MAX_DONE_SPANS), learned: { spans: spans(MAX_DONE_SPANS), changes, own } },
  };
}

function past(): Past {
  const run = {
    outcome: "Stopped",
    reason: JOB,
    replica: JOB,
    job: JOB,
    stoppedBy: PERSON,
  } as const;
  let lines: Past = { count: 0, lines: [] };
  for (const tick of times(20)) lines = addPast(lines, { ...run, tick, requested: PERSON });
  return lines;
}

export function largestLedger(): Ledger {
  const waiting = times(MAX_CARRIED).map((tick) => ({ tick, previous: tick - HOUR }));
  return aLedger({
    lastTick: NOON,
    cursor: { at: NOON, lastTick: NOON, waiting },
    movedTimes: times(2 * MAX_OPEN_RANGES + 64).map((tick) => [tick, tick + HOUR]),
    taken: times(MAX_DONE).map((at) => at.toString(36).padEnd(11, "x")),
    openTimes: openTimes(),
    past: past(),
    pauses: times(MAX_PAUSES).map((at) => ({
      id: `${at}`.padEnd(64, "x"),
      scope: "Selection",
      note: words(MAX_NOTE),
      user: words(MAX_NOTE),
    })),
  });
}
