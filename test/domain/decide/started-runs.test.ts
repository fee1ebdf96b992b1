/** A run whose Job was created: its record, its time limits, and the deletion of the Job. */
import { describe, expect, it } from "vitest";
import type { RunRequest } from "../../../src/domain/formats/request.ts";
import { aRequest } from "../../builders/queue.ts";
import { decide } from "../../../src/domain/wiring/decide.ts";
import type { JobView } from "../../../src/domain/job/job.ts";
import { aJobView, aRun, aStartedRun, HOUR, NOON } from "../../../tools/samples/objects.ts";
import { backfill } from "../gates/world.ts";
import {
  checkWhole,
  idle,
  INVALID,
  NOW,
  ONE_PM,
  saying,
  snapshotOf,
  type Given,
  type Want,
} from "./whole-decisions.ts";

describe("the start of a run is recorded", () => {
  const job = aJobView({ pendingBackfill: "b1" });
  const seen: Given = { run: aRun(), job, annotations: backfill(NOON, NOON) };
  const started: Want = {
    do: "recordStarted",
    reason: "JobObserved",
    jobUID: job.uid,
    n: 1,
    names: [],
  };
  const onlyNamed = { ...started, backfills: ["b1"] };
  const beside = (second: Partial<RunRequest>): Given => {
    const requests = [{ id: "b1" }, { id: "b2", ...second }];
    return { ...seen, stored: { requests: requests.map((one) => aRequest({ at: NOON, ...one })) } };
  };
  checkWhole([
    ["without a valid schedule", { ...seen, ...INVALID }, started],
    [
      "for a backfill only if it is a scheduled run",
      { ...seen, run: aRun({ manual: { id: "t1", kind: "trigger" } }) },
      started,
    ],
    [
      "for each backfill that was accepted up to the second in which the Job was created",
      beside({ at: job.createdAt + 999 }),
      { ...started, backfills: ["b1", "b2"] },
    ],
    ["for no later backfill", beside({ at: job.createdAt + 1_000 }), onlyNamed],
    ["for no retry", beside({ kind: "Retry" }), onlyNamed],
    ["for no part of a request with --downstream", beside({ source: "Upstream" }), onlyNamed],
    ["for no backfill if the Job names none", { ...beside({}), job: aJobView() }, started],
  ]);
});

describe("when the next run is due, the look at pods that do not start", () => {
  const job = aJobView({ hasLaunchFinalizer: false, unready: true });
  const due = (spec = {}): Given => ({
    run: aStartedRun(),
    job,
    now: ONE_PM,
    spec: { concurrencyPolicy: "Allow", ...spec },
  });
  checkWhole([
    ["comes after it", due(), { do: "launch", tick: ONE_PM, reason: "Due" }],
    [
      "comes first if pendingTimeoutSeconds are over",
      due({ pendingTimeoutSeconds: 60 }),
      { do: "lookAtPods", isLate: true, reason: "PodsPending" },
    ],
  ]);
});

describe("a Job that stays suspended", () => {
  const job = aJobView({ hasLaunchFinalizer: false, suspended: true, neverResumed: true });
  const limited: Given = {
    run: aStartedRun({ lock: { atMostSeconds: 20 } }),
    job,
    now: NOON + 21_000,
  };
  const ends = (reason: string, text: string): Want => ({
    do: "lookAtPods",
    isLate: true,
    reason,
    message: saying(text),
  });
  const tooOld = ends("AtMostExceeded", "older than lock.atMostSeconds (20)");
  checkWhole([
    ["ends with the name of its limit", limited, tooOld],
    ["ends also after its job is deleted", { ...limited, owner: undefined }, tooOld],
    [
      "has never started if both limits are the same",
      { ...limited, spec: { pendingTimeoutSeconds: 20 } },
      ends("NeverStarted", "within pendingTimeoutSeconds (20)"),
    ],
  ]);
});

describe("the three seconds that a replica leaves the end of a deleted Job to another one", () => {
  const deleted = aJobView({ deleting: true, deletedAt: NOW });
  const run = aRun({ jobUID: deleted.uid });

  it.each<[string, JobView, string]>([
    [
      "pass while the deletion settles, if our finalizer keeps its pods running",
      deleted,
      "lookForJob",
    ],
    ["begin only afterwards otherwise", { ...deleted, hasLaunchFinalizer: false }, "nothing"],
    ["do not pass while the Job runs", aJobView(), "nothing"],
  ])("%s", (_, first, step) => {
    let oursAt: number | undefined;
    const look = (job: JobView, now: number) =>
      decide(snapshotOf({ run, job, now, rank: 1, oursAt: () => (oursAt ??= now + 3_000) }));
    look(first, NOW);
    expect(look(deleted, NOW + 3_000).do).toBe(step);
  });
});

describe("a run whose Job is gone", () => {
  const run = aStartedRun();
  const gone: Given = { run, oursAt: (_, pauseMs = 0) => NOW + pauseMs };
  const look: Want = { do: "lookForJob", reason: "JobGone" };
  const unseen = { isUnseen: (uid: string) => uid === run.jobUID };
  const job = aJobView({ hasLaunchFinalizer: false, outcome: "Complete" });
  checkWhole([
    ["is looked for at once by a replica that has seen the deletion", gone, look],
    [
      "is left for a while to the others by a replica that has not",
      { ...gone, ...unseen },
      look,
      NOW + 2_500,
    ],
    [
      "waits for no other replica if the finished Job is there after all",
      { ...gone, ...unseen, job },
      { do: "finish", reason: "JobFinished" },
    ],
    [
      "keeps the reason for which it was stopped",
      { run: aStartedRun({ stop: { reason: "Replaced", message: "replaced" } }) },
      look,
    ],
  ]);
});

describe("of the Jobs whose runs are over", () => {
  const over = (hours: number, more: Partial<JobView> = {}) =>
    aJobView({
      name: `report-${hours}`,
      uid: `job-${hours}`,
      runId: `run-${hours}`,
      outcome: "Complete",
      hasLaunchFinalizer: false,
      createdAt: NOON - hours * HOUR,
      startedAt: NOON - hours * HOUR,
      ...more,
    });
  const having = (jobs: JobView[], spec = {}): Given => ({
    jobs,
    spec,
    stored: { lastTick: NOON },
  });
  const stray = over(1, { hasLaunchFinalizer: true });
  const failed = { outcome: "Failed" } as const;
  checkWhole([
    ["none is deleted below the history limit", having([over(2), over(1)]), idle()],
    [
      "as many failed ones stay as the job says",
      having([over(2, failed), over(1, failed)], { failedJobsHistoryLimit: 2 }),
      idle(),
    ],
    [
      "each loses the launch finalizer, wherever it is listed",
      having([over(2), stray]),
      { do: "dropFinalizer", job: stray, stray: true, reason: "FinalizerPending" },
    ],
  ]);
});
