/** What a run with a Job needs next, until it is off the ledger. */
import { describe, expect, it } from "vitest";
import { decide } from "../../../src/domain/wiring/decide.ts";
import type { Case } from "../../builders/decisions.ts";
import {
  aJobView,
  aLedger,
  aRun,
  aStartedRun,
  HOUR,
  NOON,
} from "../../../tools/samples/objects.ts";
import { checkRuns, fates, GONE, LATER, NOW } from "../../builders/run-decisions.ts";
import { aSnapshot, present } from "../../builders/snapshot.ts";

const running = aJobView({ hasLaunchFinalizer: false });
const finished = aJobView({
  hasLaunchFinalizer: false,
  outcome: "Complete",
  finishedAt: NOON + 900,
});

describe("a started run", () => {
  checkRuns([
    [
      "settles what can arrive no more, before anything else",
      { ...fates("settled", "past", "foreign", "unsent").run, jobUID: "job-1" },
      { fateOf: fates("settled", "past", "foreign", "unsent").fateOf, jobs: [aJobView()] },
      { do: "settle", ns: [2, 4], reason: "AttemptSettled" },
    ],
    [
      "keeps its Job while a POST may still arrive",
      aRun({ jobUID: "job-1" }),
      { jobs: [aJobView()] },
      { do: "nothing", at: NOW + 5_000 },
    ],
    [
      "lets its Job go when all is settled",
      aStartedRun(),
      { jobs: [aJobView()] },
      { do: "dropFinalizer", stray: false },
    ],
    [
      "whose launcher does so first",
      aStartedRun(),
      { ...LATER, rank: 1, jobs: [aJobView()] },
      { do: "nothing", at: NOW + 500 },
    ],
    [
      "but not before the first in line",
      aStartedRun(),
      { ...LATER, jobs: [aJobView()] },
      { do: "dropFinalizer" },
    ],
    [
      "that goes on is left alone",
      aStartedRun(),
      { jobs: [running] },
      { do: "nothing", reason: "NotDue" },
    ],
    [
      "whose Job has finished ends",
      aStartedRun(),
      { jobs: [finished] },
      { do: "finish", job: finished, reason: "JobFinished" },
    ],
    [
      "ends by the first in line; the others give it two seconds a rank",
      aStartedRun(),
      { rank: 1, standByMs: 80, jobs: [finished] },
      { do: "nothing", at: NOON + 900 + 2_080 },
    ],
    [
      "whose Job is not in the cache is looked for",
      aStartedRun(),
      {},
      { do: "lookForJob", reason: "JobGone" },
    ],
    [
      "but later by a process that has not seen it go: another one may know its result",
      aStartedRun(),
      { isUnseen: () => true, oursAt: (_, pauseMs = 0) => NOW + pauseMs },
      { do: "nothing", at: NOW + 2_500 },
    ],
    [
      "also when another Job has its name",
      aStartedRun(),
      { jobs: [aJobView({ uid: "job-2" })] },
      { do: "lookForJob" },
    ],
    [
      "whose Job has finished ends even while a POST may still arrive: the next tick need not wait for that",
      aRun({ jobUID: "job-1" }),
      { jobs: [aJobView({ outcome: "Failed", finishedAt: NOON })] },
      { do: "finish" },
    ],
  ]);
});

describe("an ended run", () => {
  const ended = aStartedRun({ ended: true });
  checkRuns([
    [
      "keeps its Job while a POST may still arrive",
      aRun({ jobUID: "job-1", ended: true }),
      { jobs: [aJobView({ outcome: "Complete", finishedAt: NOON })] },
      { do: "nothing", at: NOW + 5_000 },
    ],
    [
      "lets it go then",
      ended,
      { jobs: [aJobView({ outcome: "Complete", finishedAt: NOON })] },
      { do: "dropFinalizer", stray: false },
    ],
    ["leaves the ledger when its Job is free", ended, { jobs: [finished] }, { do: "close" }],
    ["leaves the ledger when its Job is gone", ended, {}, { do: "close" }],
  ]);
});

describe("a finalizer of which no run knows", () => {
  const stray = aJobView({ runId: "long ago", name: "report-1" });
  const ledger = present(aLedger({ lastTick: NOON }));
  const strays: Case[] = [
    [
      "is dropped, but looked into first",
      { ledger, jobs: [stray], now: NOON + 2_000 },
      { do: "dropFinalizer", job: stray, stray: true },
    ],
    [
      "may be of a ledger that is newer than the cache: it is given two seconds",
      { ledger, jobs: [stray], now: NOON + 1_999 },
      { do: "nothing", at: NOON + 2_000 },
    ],
    [
      "waits until a lost ledger is made anew: the Job may be all that is known of its tick",
      { ledger: { state: "absent" }, jobs: [stray], now: NOON + 2_000 },
      { do: "initLedger" },
    ],
    [
      "is dropped when the LockedCronJob and its ledger are gone",
      { ...GONE, ledger: { state: "absent" }, jobs: [stray], now: NOON + 2_000 },
      { do: "dropFinalizer", stray: true },
    ],
    [
      "is not judged by a ledger that cannot be read",
      { ledger: { state: "newer", message: "" }, jobs: [stray], now: NOON + HOUR },
      { do: "nothing", reason: "LedgerUnreadable" },
    ],
  ];
  it.each(strays)("%s", (_, snapshot, want) => {
    expect(decide(aSnapshot(snapshot))).toMatchObject(want);
  });
});
