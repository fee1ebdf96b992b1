/** What a claimed run needs until it has a Job. */
import { describe } from "vitest";
import {
  aJobView,
  aLedger,
  aLockedCronJob,
  anAttempt,
  aRun,
  HOUR,
  NOON,
} from "../../../tools/samples/objects.ts";
import { checkRuns, fates, GONE, LATER, NOW } from "../../builders/run-decisions.ts";
import { present } from "../../builders/snapshot.ts";

const inAMinute = aLockedCronJob({ startingDeadlineSeconds: 60 });
const LATE = NOON + 20 * 60_000;

describe("a claim without a Job", () => {
  checkRuns([
    [
      "of ours whose POST has not left yet is sent",
      aRun(),
      { fate: "unsent" },
      { do: "send", n: 1 },
    ],
    [
      "is sent even when another process has taken over since: that attempt is ours alone",
      fates("unsent", "foreign").run,
      { fateOf: fates("unsent", "foreign").fateOf },
      { do: "send", n: 1 },
    ],
    [
      "is taken over when it has had time enough",
      aRun(),
      {},
      { do: "takeOver", reason: "TakeOver" },
    ],
    ["is left alone until then", aRun(), LATER, { do: "nothing", reason: "NotDue", at: NOW + 500 }],
    [
      "that was not sent in time is missed",
      aRun(),
      { fate: "unsent", owner: inAMinute, now: LATE },
      { do: "abandon", reason: "TooLate" },
    ],
    [
      "is not sent while the cluster is paused",
      aRun(),
      { fate: "unsent", clusterPause: { until: Infinity } },
      { do: "nothing" },
    ],
    [
      "whose POST may arrive after its deadline loses its name to a placeholder",
      aRun(),
      { owner: inAMinute, now: LATE },
      { do: "takeName", reason: "TooLate" },
    ],
    [
      "is not repeated after its deadline by the process that got no answer",
      aRun(),
      { fate: "inDoubt", owner: inAMinute, now: LATE },
      { do: "takeName", reason: "TooLate" },
    ],
    [
      "is not caught up with catchUp None",
      aRun(),
      {
        fate: "past",
        owner: aLockedCronJob({ catchUp: { policy: "None" } }),
        now: LATE,
      },
      { do: "abandon", reason: "NotCaughtUp" },
    ],
    [
      "that has waited for a mutex is missed with catchUp None, like any other",
      aRun({ lock: { mutexes: ["team/db"] } }),
      {
        fate: "unsent",
        owner: aLockedCronJob({ catchUp: { policy: "None" } }),
        now: LATE,
      },
      { do: "abandon", reason: "NotCaughtUp" },
    ],
    ["whose POST is in doubt is looked for, too", aRun(), { fate: "inDoubt" }, { do: "takeOver" }],
    [
      "waits longer with each attempt that had no result",
      aRun({ attempts: [1, 2, 3, 4].map((n) => anAttempt({ n })) }),
      { fate: "inDoubt", oursAt: (_: unknown, pauseMs = 0) => NOW + pauseMs },
      { do: "nothing", at: NOW + 2_000 },
    ],
    [
      "whose Job is there is recorded, with the attempt that the Job bears",
      aRun(),
      { jobs: [aJobView({ attempt: 2 })] },
      { do: "recordStarted", jobUID: "job-1", n: 2, reason: "JobObserved" },
    ],
    [
      "which the one that made it records first",
      aRun(),
      { ...LATER, jobs: [aJobView()] },
      { do: "nothing", at: NOW + 500 },
    ],
    [
      "is not taken for started by a Job of the same name that is not of this run",
      aRun(),
      { jobs: [aJobView({ runId: "another run" })] },
      { do: "takeOver" },
    ],
  ]);
});

describe("a claim whose LockedCronJob is gone", () => {
  const deleting = aLockedCronJob({}, { deletionTimestamp: "2026-01-01T12:00:00Z" });
  checkRuns([
    [
      "ends as soon as no POST can arrive any more",
      fates("settled", "past", "unsent").run,
      { ...GONE, fateOf: fates("settled", "past", "unsent").fateOf },
      { do: "abandon", missed: false, reason: "Deleted" },
    ],
    [
      "also while it is only being deleted",
      aRun(),
      { owner: deleting, fate: "unsent" },
      { do: "abandon" },
    ],
    [
      "also when one of the same name has been made",
      aRun({ formerOwner: "owner-0" }),
      { fate: "past" },
      { do: "abandon", missed: false },
    ],
    ["never gets a new attempt", aRun(), GONE, { do: "nothing", at: NOW + 5_000 }],
    [
      "waits for a POST of ours that is in doubt",
      aRun(),
      { ...GONE, fate: "inDoubt" },
      { do: "nothing", at: NOW + 5_000 },
    ],
    [
      "is recorded all the same when its Job is there",
      aRun(),
      { ...GONE, jobs: [aJobView()] },
      { do: "recordStarted" },
    ],
  ]);
});

describe("a refused Job", () => {
  const refusal = { reason: "Forbidden", message: "quota", retryAt: NOW + 100, count: 1 };
  const settled = aRun({ attempts: [anAttempt({ settled: true })], refusal });
  const refusedForLong = { ...settled, refusal: { ...refusal, retryAt: NOON + 2 * HOUR } };
  const doubtful = aRun({ attempts: [anAttempt(), anAttempt({ n: 2, settled: true })], refusal });
  checkRuns([
    [
      "is tried again when its time has come",
      settled,
      { now: NOW + 100 },
      { do: "takeOver", reason: "RetryAfterRefusal" },
    ],
    ["and not before", settled, {}, { do: "nothing", at: NOW + 100 }],
    [
      "first by the first in line",
      settled,
      { now: NOW + 100, rank: 1, standByMs: 80 },
      { do: "nothing", at: NOW + 180 },
    ],
    [
      "is given up for a newer tick",
      settled,
      { now: NOON + HOUR },
      { do: "abandon", missed: true, reason: "CreateRefused" },
    ],
    [
      "is given up for a newer tick by any replica, so that no policy skips the newer one",
      settled,
      {
        oursAt: () => NOON + 2 * HOUR,
        now: NOON + HOUR,
        rank: 1,
        owner: aLockedCronJob({ concurrencyPolicy: "Skip" }),
      },
      { do: "abandon", missed: true, reason: "CreateRefused" },
    ],
    [
      "is kept when every run is to start",
      settled,
      { now: NOON + HOUR, owner: aLockedCronJob({ concurrencyPolicy: "Queue" }) },
      { do: "takeOver", reason: "RetryAfterRefusal" },
    ],
    [
      "is given up all the same when another program has its name",
      { ...settled, refusal: { ...refusal, reason: "ForeignJob" } },
      { now: NOON + HOUR, owner: aLockedCronJob({ concurrencyPolicy: "Queue" }) },
      { do: "abandon", reason: "CreateRefused" },
    ],
    [
      "or when the schedule was edited since, for the next run after the edit",
      settled,
      {
        now: NOON + 2 * HOUR - 1,
        owner: aLockedCronJob({ concurrencyPolicy: "Queue" }),
        ledger: present(aLedger({ lastTick: NOON, anchor: NOON + HOUR, runs: [refusedForLong] })),
      },
      { do: "nothing", at: NOON + 2 * HOUR },
    ],
    [
      "is put back when the LockedCronJob is suspended, so that it blocks no manual run",
      settled,
      {
        owner: aLockedCronJob({ concurrencyPolicy: "Queue", suspend: true }),
        ledger: present(aLedger({ lastTick: NOON, runs: [settled], suspended: true })),
      },
      { do: "abandon", missed: false, later: true, reason: "Suspended" },
    ],
    [
      "is not tried again before the ledger has noted the suspension",
      settled,
      { now: NOW + 100, owner: aLockedCronJob({ concurrencyPolicy: "Queue", suspend: true }) },
      { do: "noteSuspend" },
    ],
    [
      "that has a mutex lets it go for a newer run",
      { ...settled, lock: { ...settled.lock, mutexes: ["team/db"] } },
      { now: NOON + HOUR, owner: aLockedCronJob({ concurrencyPolicy: "Queue" }) },
      { do: "abandon", reason: "CreateRefused" },
    ],
    [
      "of the policy Allow keeps the later ones waiting: they would be refused, too",
      refusedForLong,
      {
        now: NOON + HOUR,
        owner: aLockedCronJob({ concurrencyPolicy: "Allow", catchUp: { policy: "All" } }),
      },
      { do: "nothing", reason: "LaunchInProgress", at: NOON + 2 * HOUR },
    ],
    [
      "is looked at again when the newer one is due",
      refusedForLong,
      {},
      { do: "nothing", at: NOON + HOUR },
    ],
    [
      "is given up when startingDeadlineSeconds are over",
      settled,
      { owner: aLockedCronJob({ startingDeadlineSeconds: 0 }) },
      { do: "abandon", missed: true, reason: "TooLate" },
    ],
    [
      "loses its name first while a POST may still arrive: the tick would run after it was called missed",
      doubtful,
      { now: NOON + HOUR },
      { do: "takeName", reason: "CreateRefused" },
    ],
    [
      "waits for its time with a POST in doubt as well",
      doubtful,
      { oursAt: () => 0 },
      { do: "nothing", at: NOW + 100 },
    ],
    [
      "whose new attempt was not sent yet is sent",
      { ...settled, attempts: [anAttempt({ n: 2 })] },
      { fate: "unsent" },
      { do: "send", n: 2 },
    ],
  ]);
});
