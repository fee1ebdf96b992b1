/** What is written into the ledger before any run starts: the ledger itself, an edit, a suspension. */
import { describe, expect, it } from "vitest";
import { RESUME_ANNOTATION } from "../../../src/api/names.ts";
import { clockSkewMessage } from "../../../src/domain/replicas/clock.ts";
import { decide } from "../../../src/domain/wiring/decide.ts";
import { ledgerTroubleOf } from "../../../src/domain/decide/ledger.ts";
import { specText } from "../../../src/domain/schedule/index.ts";
import { aLockedCronJob, at, HOUR, MINUTE, NOON } from "../../../tools/samples/objects.ts";
import {
  checkWhole,
  idle,
  INVALID,
  NOW,
  saying,
  snapshotOf,
  type Want,
} from "./whole-decisions.ts";

const waits = (reason: string, text: string): Want => ({
  do: "nothing",
  reason,
  message: saying(text),
});
const warning = (reason: string, text: string, once = saying(text)) => ({
  reason,
  type: "Warning",
  message: saying(text),
  once,
});

describe("a suspension", () => {
  const until = NOW + 30_000;
  const timed = { spec: { suspendUntil: at(until) } };
  const marked = { stored: { suspended: true } };
  const note = (end: number, reason = "Suspended"): Want => ({
    do: "noteSuspend",
    until: end,
    reason,
  });
  const resume = (text: string): Want => ({
    do: "resume",
    reason: "Resumed",
    message: saying(text),
  });
  const lifted = { ...timed, stored: { suspendedUntil: until } };
  const paused = { spec: { pauseAfterFailures: 1 }, stored: { consecutiveFailures: 1 } };
  const request = { ...paused, annotations: { [RESUME_ANNOTATION]: "r1" } };
  checkWhole([
    ["is marked with its end", timed, note(until)],
    [
      "ends at that time",
      { ...timed, stored: { suspended: true, suspendedUntil: until } },
      resume("starts late"),
      until,
    ],
    ["ends as onResume says", { ...marked, spec: { onResume: "FromNow" } }, resume("from now on")],
    ["is marked again when its end changes", { ...timed, ...marked }, note(until)],
    [
      "is not marked again when a clock that is ahead has ended it",
      lifted,
      idle(until, "Suspended"),
    ],
    [
      "is marked again when no right clock is so far ahead",
      { ...lifted, now: NOW - 1 },
      note(until),
    ],
    ["after failures is marked without an end", paused, note(Infinity, "PausedAfterFailures")],
    [
      "after failures is marked by the first rank",
      { ...paused, rank: 1 },
      idle(NOW + 3_000, "PausedAfterFailures"),
    ],
    [
      "after failures ends on request",
      request,
      { do: "resetFailures", request: "r1", reason: "Resumed" },
    ],
    [
      "after failures is ended by the first rank",
      { ...request, rank: 1 },
      idle(NOW + 3_000, "PausedAfterFailures"),
    ],
  ]);
});

describe("a ledger", () => {
  const created = NOON - 30 * MINUTE;
  const absent = { ledger: { state: "absent" } } as const;
  const init = (text: string, reason = "LedgerMissing"): Want => ({
    do: "initLedger",
    reason,
    message: saying(text),
  });
  const corrupt = (held: boolean) => ({ state: "orphan", why: "corrupt", held }) as const;
  const schedule = specText({ schedule: "0 * * * *" });
  const rebase = (text: string): Want => ({
    do: "rebase",
    schedule,
    reason: "ScheduleChanged",
    message: saying(text),
  });
  const edited = { stored: { schedule: "old" } };
  checkWhole([
    [
      "is created by the first rank, whatever its clock says",
      { ...absent, now: created - 1 },
      init("no ledger"),
    ],
    [
      "is left for ten seconds to each rank before",
      { ...absent, rank: 2 },
      init("no ledger"),
      created + 20_000,
    ],
    [
      "is left as long without a valid schedule",
      { ...absent, ...INVALID, rank: 1 },
      init("no ledger"),
      created + 10_000,
    ],
    [
      "is left only until the first run is due",
      { ...absent, rank: 1_000, standByMs: 75 },
      init("no ledger"),
      NOON + 75,
    ],
    ["that is corrupt is rebuilt", { ledger: corrupt(false) }, init("corrupt")],
    [
      "of a namesake is rebuilt",
      { ledger: { state: "orphan", why: "namesake" } },
      init("deleted", "LedgerOfNamesake"),
    ],
    ["takes an edited schedule from now on", edited, rebase("from now on")],
    [
      "takes its missed runs on request",
      { ...edited, spec: { onScheduleChange: "CatchUp" } },
      rebase("start late"),
    ],
    [
      "takes no invalid schedule, and each edit gets one event",
      INVALID,
      {
        ...waits("UnparseableSchedule", "no such minute"),
        event: warning("UnparseableSchedule", "no such minute", "generation 1"),
      },
    ],
  ]);

  it("needs a person if it is newer, or corrupt while a POST may arrive", () => {
    const reason = "LedgerUnreadable";
    expect(ledgerTroubleOf({ state: "newer", message: "v9" })).toEqual({ reason, message: "v9" });
    expect(ledgerTroubleOf(corrupt(true))).toEqual({ reason, message: saying("in flight") });
    expect(ledgerTroubleOf(corrupt(false))).toBeUndefined();
    expect(ledgerTroubleOf({ state: "orphan", why: "namesake" })).toBeUndefined();
    expect(ledgerTroubleOf({ state: "absent" })).toBeUndefined();
  });
});

it("a clock is wrong from 30.001 seconds on, and the message says in which direction", () => {
  expect(decide(snapshotOf({ clockSkewMs: -30_001 })).reason).toBe("ClockSkew");
  expect(clockSkewMessage(HOUR)).toContain("3600 s ahead of");
  expect(clockSkewMessage(-45_400)).toContain("45 s behind");
});

it("the first rank has its head start again for each edit that suspends", () => {
  const requests = new Set<string>();
  const askedForMs = (request: string): number => requests.add(request).size;
  for (const generation of [1, 1, 2]) {
    const owner = aLockedCronJob({ suspend: true }, { generation });
    decide(snapshotOf({ owner, rank: 1, askedForMs }));
  }
  expect(requests.size).toBe(2);
});
