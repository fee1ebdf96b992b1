/** A Job that is suspended: by a queue, by a person, or by lock.onLost. */
import { describe, expect, it } from "vitest";
import type { Job } from "../../../src/api/types.ts";
import { keptOfJob } from "../../../src/controller/caches/kept.ts";
import { viewOf, type JobView } from "../../../src/domain/job/job.ts";
import { conditionOf } from "../../../src/domain/objects/conditions.ts";
import {
  aJob,
  aJobView,
  aLedger,
  aLockedCronJob,
  aStartedRun,
  HOUR,
  MINUTE,
  NOON,
} from "../../../tools/samples/objects.ts";
import { checkRuns } from "../../builders/run-decisions.ts";
import { statusOf } from "../../builders/status.ts";

const halted = aJobView({ hasLaunchFinalizer: false, suspended: true });
const queued: JobView = { ...halted, neverResumed: true };

it.each<[string, number, Job["status"], Partial<JobView>]>([
  ["from its creation has never run", 1, {}, { suspended: true, neverResumed: true }],
  ["by an edit may have run", 2, {}, { suspended: true }],
  ["after its end is only finished", 2, { conditions: [{ type: "Failed", status: "True" }] }, {}],
])("in the cache, a Job that is suspended %s", (_, generation, status, want) => {
  const job = { ...aJob({ generation }, status), spec: { suspend: true } };
  const { suspended, neverResumed, unready } = viewOf(keptOfJob(job));
  expect({ suspended, neverResumed, unready }).toEqual(want);
});

describe("a suspended Job", () => {
  const unlimited = aStartedRun();
  const limited = aStartedRun({ lock: { atMostSeconds: 20 } });
  const after = (seconds: number, job: JobView, pendingTimeoutSeconds?: number) => ({
    owner: aLockedCronJob(pendingTimeoutSeconds === undefined ? {} : { pendingTimeoutSeconds }),
    now: NOON + seconds * 1000,
    jobs: [job],
  });
  const ends = (reason: "NeverStarted" | "AtMostExceeded") =>
    ({ do: "lookAtPods", isLate: true, reason }) as const;
  const waitsUntil = (seconds: number) => ({ do: "nothing", at: NOON + seconds * 1000 }) as const;
  checkRuns([
    ["waits in its queue without a limit", unlimited, after(3_000, queued), waitsUntil(3_600)],
    ["gets all of pendingTimeoutSeconds", limited, after(10, queued, 10), waitsUntil(11)],
    ["that never started ends then", limited, after(11, queued, 10), ends("NeverStarted")],
    ["that may have run does not", unlimited, after(3_000, halted, 10), waitsUntil(3_600)],
    ["gets all of lock.atMostSeconds", limited, after(20, halted, 10), waitsUntil(21)],
    ["ends then", limited, after(21, halted, 10), ends("AtMostExceeded")],
    ["ends by the shorter limit", limited, after(21, queued, 60), ends("AtMostExceeded")],
    [
      "gains no time by a resume in between",
      limited,
      after(21, { ...halted, startedAt: NOON + 15_000 }),
      ends("AtMostExceeded"),
    ],
    [
      "is left to the first replica for a moment",
      limited,
      { ...after(21, halted), rank: 1 },
      waitsUntil(23),
    ],
    [
      "is not judged by a wrong clock",
      limited,
      { ...after(60, halted), clockSkewMs: MINUTE },
      { do: "nothing" },
    ],
    [
      "is left to Kubernetes once it is resumed",
      limited,
      after(60, aJobView({ hasLaunchFinalizer: false })),
      { do: "nothing" },
    ],
  ]);

  it.each([
    ["no run waits", NOON + MINUTE, "JobSuspended", {}],
    ["it has only manual runs", NOON + MINUTE, "OnRequest", { schedule: "0 0 31 2 *" }],
    ["a run waits behind it", NOON + HOUR + MINUTE, "JobAlreadyActive", {}],
  ])("is named in Ready, which stays true, when %s", (_, now, reason, spec) => {
    const ledger = aLedger({ lastTick: NOON, runs: [unlimited] });
    const status = statusOf({ owner: aLockedCronJob(spec), ledger, jobs: [queued], now });
    const message = expect.stringContaining(`Job ${queued.name} is suspended`);
    expect(conditionOf({ status }, "Ready")).toMatchObject({ status: "True", reason, message });
  });
});
