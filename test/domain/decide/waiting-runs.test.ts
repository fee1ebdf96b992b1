/** A run that is claimed, and waits for its mutexes or its Job. */
import { describe, expect, it } from "vitest";
import type { Run } from "../../../src/domain/formats/run.ts";
import { waitersIn } from "../../../src/domain/ledger/mutex-queue.ts";
import { aRun, aStartedRun, HOUR, MINUTE, NOON } from "../../../tools/samples/objects.ts";
import { heldByOther } from "../../builders/mutex-queues.ts";
import {
  checkWhole,
  CLUSTER_PAUSE,
  decideOverTime,
  idle,
  NOW,
  SOON,
  type Given,
  type Want,
} from "./whole-decisions.ts";

const ELEVEN = NOON - HOUR;
const lock = { mutexes: ["team/db"] };
const on = { mutex: "team/db", reason: "MutexBusy", message: "held" };
const waiting = { by: "me/1", since: NOON, until: NOON + MINUTE, retryMs: 1_000 };
const waiter = (more: Partial<Run> = {}): Run => aRun({ attempts: [], waiting, lock, ...more });
const known = waiter({ waiting: { ...waiting, on } });

describe("in a suspension, a run without a Job", () => {
  const retry = waiter({ manual: { id: "29454480-2", kind: "retry" } });
  const suspended = (run: Run, others: Run[] = [], more: Given = {}): Given => ({
    run,
    ...more,
    spec: { suspend: true, onResume: "FromNow", ...more.spec },
    stored: { suspended: true, runs: [run, ...others] },
  });
  const ends = { do: "abandon", missed: false, reason: "Suspended" } as const;
  checkWhole([
    [
      "waits again if it is a try, whatever onResume says",
      suspended(retry, [aStartedRun({ tick: ELEVEN })]),
      { ...ends, later: true },
    ],
    [
      "ends if it is a try, and another run has its time",
      suspended(retry, [aStartedRun({ runId: "other" })]),
      ends,
    ],
    [
      "is not missed while the cluster is paused too",
      suspended(waiter(), [], CLUSTER_PAUSE),
      idle(SOON, "Suspended"),
    ],
    [
      "gets a placeholder if it holds mutexes, and a POST may arrive",
      suspended(aRun({ lock }), [], { spec: { onResume: "CatchUp" }, now: NOON + 30 * MINUTE }),
      { do: "takeName", reason: "Suspended" },
    ],
  ]);
});

describe("a run behind an older waiter", () => {
  const older = waiter({
    lockValue: "value-0",
    waiting: { ...waiting, since: ELEVEN, until: NOON + 9_000 },
  });
  const queued = (run: Run): Given => ({
    run,
    mutexQueues: {
      waiters: waitersIn([
        ["team/other", { runs: [older] }],
        ["team/report", { runs: [run] }],
      ]),
      states: new Map(),
    },
  });
  checkWhole([
    [
      "records that it is not its turn",
      queued(waiter()),
      {
        do: "lockMutexes",
        reason: "MutexBusy",
        queue: expect.objectContaining({ mutex: "team/db" }),
      },
    ],
    ["looks again when that one has to give up", queued(known), idle(NOON + 9_001)],
  ]);
});

describe("a run whose mutex is held", () => {
  const gives: Want = { do: "lockMutexes", reason: "MutexBusy", at: undefined };
  checkWhole([
    [
      "asks again when lock.waitSeconds are over",
      { run: known, ...heldByOther() },
      gives,
      NOON + MINUTE + 1,
    ],
    [
      "is missed at its deadline, if that comes first",
      { run: known, ...heldByOther(), spec: { startingDeadlineSeconds: 10 }, now: NOON + 12_000 },
      { do: "abandon", missed: true, reason: "TooLate" },
    ],
  ]);
});

describe("a run that waits for a mutex, and has to give way to a later time,", () => {
  const old = waiter({ tick: ELEVEN, waiting: { ...waiting, on } });
  checkWhole([
    [
      "ends at once if that time is claimed already",
      { run: old, stored: { lastTick: NOON, runs: [old, known] } },
      { do: "abandon", missed: true, reason: "Superseded" },
    ],
  ]);

  it("ends after 15 seconds in which no run was claimed", () => {
    const seen = (token: number, now: number): Given => ({
      run: old,
      now,
      standByMs: MINUTE,
      stored: { token },
    });
    expect(decideOverTime(seen(1, NOW), seen(1, NOW + 15_000))?.do).toBe("abandon");
    expect(decideOverTime(seen(1, NOW), seen(2, NOW + 15_000))?.do).toBe("nothing");
  });
});

describe("a run whose POST another replica may still send", () => {
  checkWhole([
    [
      "is looked at again only when that replica has had its time",
      { run: aRun(), oursAt: () => NOW + 9_000 },
      idle(NOW + 9_000),
    ],
  ]);
});
