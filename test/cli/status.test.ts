import { describe, expect, it } from "vitest";
import { NAME_LABEL } from "../../src/api/names.ts";
import type { LockedCronJobStatus, Pod } from "../../src/api/types.ts";
import { describe as text } from "../../src/cli/commands/status.ts";
import { markOf } from "../../src/domain/objects/move-mark.ts";
import { blocksOf, type Found } from "../../src/domain/job/pods.ts";
import { problemOf } from "../../src/client/view/problem.ts";
import { aJob, aLockedCronJob, at, HOUR, MINUTE, NOON } from "../../tools/samples/objects.ts";

const READY = {
  type: "Ready",
  status: "True",
  reason: "Scheduled",
  message: "runs start as scheduled",
};
const JOB = "report-29454480";
const BLOCK = { reason: "ErrImagePull", job: JOB, text: "no such image" };

function shown(status: object, found: Partial<Found> = {}, now = NOON): string {
  const object = { ...aLockedCronJob(), status: status as LockedCronJobStatus };
  return text(object, { jobs: [], pods: [], warnings: [], ...found }, now);
}

function aPod(status: Pod["status"], metadata: object = {}): Pod {
  const labels = { [NAME_LABEL]: "report", "batch.kubernetes.io/job-name": JOB };
  const pod = { metadata: { name: `${JOB}-x7k2p`, labels, ...metadata }, status };
  return pod as unknown as Pod;
}

const waiting = (reason: string, message?: string) => ({
  containerStatuses: [
    { name: "main", state: { waiting: { reason, ...(message && { message }) } } },
  ],
});

describe("without a replica that is active", () => {
  const status = { nextScheduleTime: at(NOON), conditions: [READY] };

  it("says since when a run is overdue, whatever the old status claims", () => {
    const late = shown(status, {}, NOON + 2 * HOUR);
    expect(late).toMatch(/^State: +overdue since 2026-01-01T12:00:00Z \(2h\): no operator pod/m);
    const object = { ...aLockedCronJob(), status: status as never };
    expect(problemOf(object, NOON + 2 * HOUR)).toBe("Overdue");
    // A finalizer keeps it.
    const deletionTimestamp = object.metadata.creationTimestamp;
    const deleted = { ...object, metadata: { ...object.metadata, deletionTimestamp } };
    expect(problemOf(deleted, NOON + 2 * HOUR)).not.toBe("Overdue");
  });

  it("is not said of a run that was due a moment ago, or of one that is suspended", () => {
    expect(shown(status, {}, NOON + MINUTE / 2)).toMatch(/^State: +runs start as scheduled$/m);
    const object = { ...aLockedCronJob({ suspend: true }), status: status as never };
    expect(problemOf(object, NOON + 2 * HOUR)).toBeUndefined();
  });
});

describe("the operator says that a job stands still:", () => {
  const statusWith = (reason: string) => ({
    active: [{ name: JOB }],
    conditions: [{ ...READY, status: "False", reason, message: "webhook is down" }],
  });
  const pods = [aPod(waiting("ErrImagePull"))];

  it.each(["RunOverdue", "ReconcileFailed"])("no pod hides the last error of %s", (reason) => {
    expect(shown(statusWith(reason), { pods })).toMatch(/^State: +webhook is down$/m);
    const object = { ...aLockedCronJob(), status: statusWith(reason) as never };
    expect(problemOf(object, NOON, BLOCK)).toBe(reason);
  });

  it("a list names why the pods are pending, if it knows", () => {
    const object = { ...aLockedCronJob(), status: statusWith("PodsPending") as never };
    expect(problemOf(object, NOON, BLOCK)).toBe("ErrImagePull");
    expect(problemOf(object, NOON)).toBe("PodsPending");
  });

  it("an old status is not blamed on a missing replica while one is active", () => {
    const status = { ...statusWith("RunOverdue"), nextScheduleTime: at(NOON) } as never;
    const found = { jobs: [], pods: [], warnings: [] };
    expect(text({ ...aLockedCronJob(), status }, found, NOON + HOUR, "active")).toMatch(
      /^State: +overdue .*: an operator pod is active, .*: webhook is down$/m,
    );
  });
});

describe("why a run does not go on is said in the words of Kubernetes:", () => {
  const job = aJob({ name: JOB });
  const pulling = "Back-off pulling image";
  it.each<[situation: string, found: Partial<Found>, row: RegExp]>([
    [
      "an image that cannot be pulled",
      { pods: [aPod(waiting("ImagePullBackOff", pulling))] },
      /Running +\S+ +container main: ImagePullBackOff: Back-off pulling image$/m,
    ],
    [
      "no node that fits",
      {
        pods: [
          aPod({
            conditions: [
              {
                type: "PodScheduled",
                status: "False",
                reason: "Unschedulable",
                message: "0/3 nodes",
              },
            ],
          }),
        ],
      },
      /Running +\S+ +Unschedulable: 0\/3 nodes$/m,
    ],
    [
      "a pod that cannot be created",
      {
        warnings: [
          {
            metadata: {},
            involvedObject: { name: JOB },
            reason: "FailedCreate",
            message: 'serviceaccount "x" not found',
          },
        ],
      },
      /Running +\S+ +FailedCreate: serviceaccount "x" not found$/m,
    ],
    [
      "a node that is lost",
      {
        pods: [
          {
            ...aPod({
              conditions: [
                { type: "Ready", status: "False" },
                { type: "ContainersReady", status: "True" },
              ],
            }),
            spec: { nodeName: "node-2" },
          },
        ],
      },
      /Running +\S+ +node node-2 does not answer, and the pod may still be running there$/m,
    ],
    [
      "a pod that terminates",
      { pods: [aPod(undefined, { deletionTimestamp: at(NOON - 12_000) })] },
      /Running +\S+ +pod \S+ is terminating, and should have ended 12s ago$/m,
    ],
    [
      "a Job that is being deleted",
      { jobs: [aJob({ name: JOB, deletionTimestamp: at(NOON) })] },
      /Stopping +\S+$/m,
    ],
    [
      "a Job that is suspended",
      { jobs: [aJob({ name: JOB }, { conditions: [{ type: "Suspended", status: "True" }] })] },
      /Suspended +\S+ +spec\.suspend of the Job is true$/m,
    ],
    [
      "a container that starts needs no word",
      { pods: [aPod(waiting("ContainerCreating"))] },
      /Running +\S+$/m,
    ],
  ])("%s", (_, found, row) => {
    expect(shown({}, { jobs: [job], ...found })).toMatch(row);
  });
});

it("the state is the trouble of the active run, which blocks the later ones", () => {
  const pod = aPod(waiting("ErrImagePull", "no such image"));
  const text = shown(
    { active: [{ name: JOB }], activeCount: 1, conditions: [READY] },
    { jobs: [aJob({ name: JOB })], pods: [pod] },
  );
  expect(text).toMatch(/^State: +active run report-\d+: container main: ErrImagePull: no such/m);
  expect(text).toContain("To stop a run: lockedcron stop report -n team");
});

it("the state has the failures of the last runs", () => {
  const state = (consecutiveFailures: number) =>
    shown({ conditions: [READY], consecutiveFailures });
  expect(state(1)).toMatch(/^State: +runs start as scheduled; the last run failed$/m);
  expect(state(3)).toMatch(/^State: +runs start as scheduled; the last 3 runs failed$/m);
  const paused = { ...READY, reason: "PausedAfterFailures", message: "the last 3 runs failed" };
  const once = shown({ conditions: [paused], consecutiveFailures: 3 });
  expect(once).toMatch(/^State: +the last 3 runs failed$/m);
});

it("the state is a move that has not ended", () => {
  const object = aLockedCronJob({ suspend: true });
  object.metadata.annotations = markOf("back");
  expect(text(object, { jobs: [], pods: [], warnings: [] }, NOON)).toMatch(
    /^State: +a move has begun.*^  To end the move: +lockedcron migrate report -n team --back$/ms,
  );
  expect(problemOf(object, NOON)).toBe("MoveNotFinished");
});

it("a list names in one word what is wrong", () => {
  const block = (status?: Pod["status"], warnings: Found["warnings"] = []) => {
    const pods = status === undefined ? [] : [aPod({ phase: "Pending", ...status })];
    return blocksOf({ pods, warnings }).get(`/${JOB}`);
  };
  const warning = (name: string, reason: string) => [
    { metadata: {}, involvedObject: { name }, reason },
  ];
  expect(block(waiting("ErrImagePull", "no such image"))).toBe("ErrImagePull");
  expect(block(waiting("ContainerCreating"))).toBeUndefined();
  const unmounted = warning(`${JOB}-x7k2p`, "FailedMount");
  expect(block(waiting("ContainerCreating"), unmounted)).toBe("FailedMount");
  expect(block({ phase: "Running" }, unmounted)).toBeUndefined();
  const uncreated = warning(JOB, "FailedCreate");
  expect(block(undefined, uncreated)).toBe("FailedCreate");
  expect(block({ phase: "Running" }, uncreated)).toBeUndefined();
  const conditions = [{ type: "PodScheduled", status: "False", reason: "Unschedulable" }];
  expect(block({ conditions })).toBe("Unschedulable");
  const blocked = { conditions: [{ ...READY, reason: "JobAlreadyActive" }] };
  const never = { conditions: [{ ...READY, reason: "NeverFires" }] };
  expect(problemOf({ ...aLockedCronJob(), status: never as never }, NOON)).toBe("NeverFires");
  const failed = { ...blocked, consecutiveFailures: 1 };
  expect(problemOf({ ...aLockedCronJob(), status: failed as never }, NOON)).toBe("Failed");
  const resumed = { ...READY, type: "Suspended", status: "False", lastTransitionTime: at(NOON) };
  const decision = { decision: "Missed", reason: "TooLate", message: "" };
  const late = { ...decision, time: at(NOON + HOUR), scheduledTime: at(NOON + HOUR) };
  const missed = { conditions: [READY, resumed], decisions: [late] };
  expect(problemOf({ ...aLockedCronJob(), status: missed as never }, NOON)).toBe("Missed");
  expect(shown(missed)).toMatch(/^State: +runs start as scheduled; a run was missed$/m);
});

it("a failed run has its exit code, and the command that shows its log", () => {
  const failed = aJob({ name: JOB }, { conditions: [{ type: "Failed", status: "True" }] });
  const pod = aPod({
    containerStatuses: [{ name: "main", state: { terminated: { exitCode: 3, reason: "Error" } } }],
  });
  expect(shown({}, { jobs: [failed], pods: [pod] })).toContain(
    `container main ended with exit code 3; log: lockedcron logs report -n team --run ${JOB}`,
  );
});

it("a program that does not exist leaves no log, so the reason is shown", () => {
  const terminated = { exitCode: 128, reason: "StartError", message: 'exec: "/no": no such file' };
  const pod = aPod({ containerStatuses: [{ name: "main", state: { terminated } }] });
  expect(shown({}, { jobs: [aJob({ name: JOB })], pods: [pod] })).toContain(
    'ended with exit code 128 (StartError: exec: "/no": no such file)',
  );
});

it("the next times are shown in the time zone of the schedule, too", () => {
  const object = aLockedCronJob({ timeZone: "Asia/Tokyo" });
  object.status = { nextScheduleTimes: [at(NOON + HOUR)] };
  expect(text(object, { jobs: [], pods: [], warnings: [] }, NOON)).toMatch(
    /^  2026-01-01T13:00:00Z +2026-01-01T22:00:00\+09:00 +in 60m$/m,
  );
});

it("a run without a Job is shown too: one that waits, and one whose Job was deleted", () => {
  const busy = "mutex team/db is held by team/other";
  const conditions = [{ ...READY, type: "MutexesAvailable", status: "False", message: busy }];
  expect(shown({ active: [{ name: JOB }], conditions })).toMatch(
    new RegExp(`${JOB} +Waiting +- +${busy}$`, "m"),
  );
  expect(shown({ active: [{ name: JOB }], conditions: [READY, ...conditions] })).toMatch(
    new RegExp(`^State: +${busy}$`, "m"),
  );
  const ending = aPod(undefined, { deletionTimestamp: at(NOON - 12_000) });
  expect(shown({ active: [{ name: JOB, uid: "job-1" }] }, { pods: [ending] })).toMatch(
    /Job deleted +- +pod \S+ is terminating, and should have ended 12s ago$/m,
  );
});

it("says each schedule in words, and warns of a doubtful one", () => {
  const { schedule: _, ...spec } = aLockedCronJob().spec;
  const schedules = [{ schedule: "0 2 * * *" }, { schedule: "0 10 * * ? *" }];
  const object = { ...aLockedCronJob(), spec: { ...spec, schedules } };
  const all = text(object, { jobs: [], pods: [], warnings: [] }, NOON);
  expect(all).toMatch(/^In words: +At 02:00 each day; At 10 minutes past the hour$/m);
  expect(all).toMatch(/^Warning: .*EventBridge.*Write "0 10 \* \* \*"$/m);
});

describe("with a pod that cannot start", () => {
  const found = {
    jobs: [],
    pods: [aPod({ phase: "Pending", ...waiting("ErrImagePull") }, { namespace: "team" })],
    warnings: [],
  };
  const on = { kind: "Job", name: JOB };
  const status = {
    conditions: [{ ...READY, status: "False", reason: "PodsPending" }],
    active: [{ name: JOB }],
    waiting: [
      { source: "Schedule", scheduledTime: at(NOON), reason: "JobAlreadyActive", message: "", on },
    ],
  };

  it("offers no log, and the stop comes last", () => {
    expect(shown(status, found).match(/^ {2}To [^:]+(?=:  )/gm)).toEqual([
      "  To see why",
      "  To stop the run",
    ]);
  });

  it("still says that the job is suspended", () => {
    const object = { ...aLockedCronJob({ suspend: true }), status: status as never };
    expect(text(object, found, NOON)).toMatch(/^State: .*ErrImagePull.*; suspended$/m);
  });
});
