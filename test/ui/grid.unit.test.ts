import { expect, it } from "vitest";
import type { LockedCronJob, LockedCronJobStatus } from "../../src/api/types.ts";
import { headlineOf, type Statement } from "../../src/client/view/headline.ts";
import { stateOf } from "../../src/client/view/state.ts";
import { headingOf, type Evidence } from "../../src/ui/grid/heading.ts";
import { causesOf, shownStatements } from "../../src/ui/grid/message.ts";
import { filterOf, isShown, rowOf, rowsOf } from "../../src/ui/grid/rows.ts";
import { aLockedCronJob, at, HOUR, MINUTE, NOON } from "../../tools/samples/objects.ts";
import { aCondition, READY } from "../builders/in-fleet.ts";

it.each([
  ["team=billing REPORT", true],
  ["TEAM=Billing", true],
  ["team=bill", false],
])("the search %s finds a job of the team Billing: %s", (search, isFound) => {
  const object = aLockedCronJob();
  const row = rowOf(
    { ...object, metadata: { ...object.metadata, labels: { team: "Billing" } } },
    NOON,
  );
  expect(isShown(row, filterOf(new URLSearchParams({ search })), NOON)).toBe(isFound);
});

it("keeps a pipeline together and in its order, also with a cycle", () => {
  const object = aLockedCronJob();
  const jobs = Object.entries({ a: "yz", b: "", c: "x", m: "z", x: "c", y: "z", z: "" }).map(
    ([name, earlier]) => ({
      ...object,
      metadata: { ...object.metadata, name },
      spec: { ...object.spec, after: earlier.split("").map((one) => ({ name: one })) },
    }),
  );
  expect(
    rowsOf(jobs, NOON)
      .map((row) => row.object.metadata.name)
      .join(""),
  ).toBe("zyambxc");
});

const jobOf = (name: string, status: LockedCronJobStatus, after?: string): LockedCronJob => ({
  ...aLockedCronJob(after === undefined ? {} : { after: [{ name: after }] }, { name }),
  status: { conditions: [READY], ...status },
});

const statementsOf = (object: LockedCronJob, now: number): readonly Statement[] =>
  headlineOf({ object }, stateOf(object, { pods: [], warnings: [] }, now), now).statements;

it("puts each problem before the healthy steps of a pipeline, and indents only below a job that it waits for", () => {
  const failed = { consecutiveFailures: 1 };
  const jobs = [
    jobOf("s1", {}),
    jobOf("s2", {}, "s1"),
    jobOf("s3", failed, "s2"),
    jobOf("s4", failed, "s3"),
    jobOf("z", failed),
  ];
  const rows = rowsOf(jobs, NOON).map(
    ({ object, isFollower }) => `${isFollower ? ">" : ""}${object.metadata.name}`,
  );
  expect(rows.slice(0, 3).toSorted()).toEqual([">s4", "s3", "z"]);
  expect(rows.slice(3)).toEqual(["s1", ">s2"]);
});

it("a job does not become overdue while the page gets no news of it", () => {
  const jobs = [jobOf("a", { nextScheduleTime: at(NOON) })];
  const problemIf = (since: number | undefined) =>
    rowsOf(jobs, NOON + HOUR, undefined, {
      presenceOf: () => "unknown",
      unknownSince: () => since,
    })[0]?.problem;
  expect([problemIf(undefined), problemIf(NOON - MINUTE)]).toEqual(["Overdue", undefined]);
});

it.each([
  [0, undefined, []],
  [1, "Failed", ["Failed"]],
])(
  "in a paused cluster, the row of a job with %i failures has the problem %s",
  (consecutiveFailures, problem, told) => {
    const conditions = [aCondition("Ready", "True", "ClusterPaused")];
    const object = jobOf("a", { conditions, consecutiveFailures });
    const row = rowOf(object, NOON);
    const reasons = shownStatements(row, statementsOf(object, NOON)).map(({ reason }) => reason);
    expect([row.problem, reasons]).toEqual([problem, told]);
  },
);

const WELL = { problem: undefined, presence: "active" } as const;
const FAILED = { ...WELL, problem: "Failed" };

it.each<[Partial<Evidence>, string]>([
  [{}, "All is well: 2 jobs"],
  [{ rows: [WELL, { ...WELL, presence: "unknown" }] }, "No problem is known in 2 jobs"],
  [{ isPartial: true }, "No problem is known in 2 jobs, and some are not read"],
  [{ isClusterPaused: true }, "The cluster is paused"],
  [
    { isClusterPaused: true, rows: [WELL, FAILED] },
    "The cluster is paused, and 1 of 2 jobs needs attention",
  ],
  [{ rows: [WELL, FAILED] }, "1 of 2 jobs needs attention"],
  [{ unknownSince: NOON }, `The state is unknown since ${at(NOON)}`],
  [{ unknownSince: NOON, rows: [FAILED] }, `The state is unknown since ${at(NOON)}`],
  [{ rows: [] }, "No jobs"],
  [{ rows: [], isPartial: true }, "No job is known"],
])("the heading for %j is %s", (evidence, heading) => {
  const usual = {
    rows: [WELL, WELL],
    unknownSince: undefined,
    isPartial: false,
    isClusterPaused: false,
  };
  expect(headingOf({ ...usual, ...evidence })).toBe(heading);
});

it.each([
  ["NoRecentSuccess", 20 * MINUTE, ["Running"]],
  ["NoRecentSuccess", 30 * HOUR, ["Slow", "Running"]],
  ["SuccessDeadlineMissed", 20 * MINUTE, ["Running"]],
  [undefined, 30 * HOUR, ["Running"]],
  [undefined, MINUTE, []],
])(
  "the row of a job with %s whose run hangs for %i ms adds %j, and the log",
  (reason, ms, wanted) => {
    const job = "a-1";
    const launch = {
      time: at(NOON),
      scheduledTime: at(NOON),
      job,
      reason: "Due",
      message: "",
      replica: "r",
    };
    const object = jobOf("a", {
      conditions: [READY, ...(reason ? [aCondition("SuccessOverdue", "True", reason)] : [])],
      active: [{ name: job, uid: "1" }],
      activeCount: 1,
      decisions: [{ ...launch, decision: "Launched" }],
    } as LockedCronJobStatus);
    const now = NOON + ms;
    const causes = causesOf(rowOf(object, now), statementsOf(object, now));
    expect(causes.map((cause) => cause.reason)).toEqual(wanted);
    const logs = causes.flatMap(({ actions }) => actions).filter(({ verb }) => verb === "logs");
    expect(logs.map((action) => action.job)).toEqual(wanted.length === 0 ? [] : [job]);
  },
);
