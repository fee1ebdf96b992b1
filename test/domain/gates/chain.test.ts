import { afterEach, describe, expect, it } from "vitest";
import { TRIGGER_ANNOTATION } from "../../../src/api/names.ts";
import type { Reason } from "../../../src/api/reasons.ts";
import { describe as statusText } from "../../../src/cli/commands/status.ts";
import { claimedRun } from "../../../src/domain/gates/candidates.ts";
import { checkGates } from "../../../src/domain/gates/chain.ts";
import type { Gate } from "../../../src/domain/gates/types.ts";
import { EMPTY_HISTORY } from "../../../src/domain/formats/history.ts";
import type { Run } from "../../../src/domain/formats/run.ts";
import { triggeredJob } from "../../../src/domain/ledger/run-kind.ts";
import { awaitedRequest } from "../../../src/domain/status/overdue.ts";
import { resolved } from "../../../src/domain/takeover/provider.ts";
import { runsOf } from "../../../src/ui/runs/runs.ts";
import { healthOf } from "../../../src/domain/objects/conditions.ts";
import { aJobView, anAttempt, aRun, at, HOUR, NOON } from "../../../tools/samples/objects.ts";
import { heldByOther } from "../../builders/mutex-queues.ts";
import { backfill, behind, factsOf, statusIn, stepIn, type World } from "./world.ts";
import { GATES } from "../../../src/domain/wiring/gates.ts";

const trigger = { [TRIGGER_ANNOTATION]: "t1" };
const manual = { id: "t0", kind: "trigger" } as const;
const yesterday = backfill(NOON - 24 * HOUR, NOON - 23 * HOUR);
const all = { annotations: { ...trigger, ...yesterday } };
const reasonsIn = (world: World) =>
  statusIn(world).waiting?.map(({ source, reason }) => `${source} ${reason}`);

describe("status.waiting", () => {
  it("is absent when no run waits", () => {
    expect(statusIn(all).waiting).toBeUndefined();
    expect(statusIn({ ...behind(), now: NOON - 1 }).waiting).toBeUndefined();
  });

  it("says of each source which run waits, on what, and what ends the wait", () => {
    const name = "report-29454420";
    const wait = {
      reason: "JobAlreadyActive",
      message: `Job ${name} is still active`,
      on: { kind: "Job", name },
      endsWhen: "JobEnds",
    };
    expect(
      statusIn({ ...behind(), ...all, spec: { startingDeadlineSeconds: 60 } }).waiting,
    ).toEqual([
      { source: "Schedule", scheduledTime: at(NOON), until: at(NOON + 60_000), ...wait },
      { source: "Trigger", request: "t1", job: triggeredJob("report", "t1"), ...wait },
      {
        source: "Backfill",
        request: "b1",
        scheduledTime: at(NOON - 24 * HOUR),
        job: expect.stringMatching(/^report-b/),
        ...wait,
      },
    ]);
  });

  it.each<[reason: string, world: World]>([
    ["AtLeastKept", behind({ ended: true, keptUntil: NOON + HOUR })],
    ["ClusterPaused", { clusterPause: { until: Infinity } }],
    ["MutexNotAllowed", { mutexes: { ok: false, reason: "MutexNotAllowed", message: "no" } }],
    [
      "LockHeld",
      {
        electionWait: {
          reason: "LockHeld",
          message: "held",
          on: { kind: "Redis", name: "key" },
          endsWhen: "BackendAnswers",
        },
      },
    ],
  ])("has the same reason %s for all sources", (reason, world) => {
    expect(reasonsIn({ ...all, ...world })).toEqual(
      ["Schedule", "Trigger", "Backfill"].map((source) => `${source} ${reason}`),
    );
  });

  it("has no end that lies beyond the year 9999", () => {
    const [wait] =
      statusIn({ ...behind(), spec: { startingDeadlineSeconds: 2 ** 53 } }).waiting ?? [];
    expect(Object.keys(wait ?? {})).toEqual([
      "source",
      "scheduledTime",
      "reason",
      "message",
      "on",
      "endsWhen",
    ]);
  });

  it("stays the same while the times of a suspension pass, and lets manual runs go", () => {
    const world = { ...all, spec: { suspend: true }, ledger: { suspended: true } };
    expect(statusIn(world).waiting).toMatchObject([
      { reason: "Suspended", scheduledTime: at(NOON), endsWhen: "UserActs" },
    ]);
    expect(statusIn({ ...world, now: NOON + 5 * HOUR }).waiting).toEqual(statusIn(world).waiting);
  });

  it("names the present holder of a mutex, and not the one that the ledger has", () => {
    const on = { mutex: "team/db", reason: "MutexBusy", message: "held by an earlier run" };
    const waiting = { by: "me/1", since: NOON, until: NOON + HOUR, retryMs: 1_000, on };
    const run = aRun({ attempts: [], lock: { mutexes: ["team/db"] }, waiting });
    const ledger = { lastTick: NOON, runs: [run] };
    expect(statusIn({ ledger, ...heldByOther() }).waiting).toMatchObject([
      {
        job: run.jobName,
        message: "mutex team/db is held by Job other-29 of team/other",
        until: at(NOON + HOUR),
      },
    ]);
    expect(statusIn({ ledger }).waiting).toBeUndefined();
  });

  it.each(["Skip", "late"])("a miss behind a kept lock (%s) calls no Job active", (how) => {
    const spec =
      how === "Skip" ? { concurrencyPolicy: "Skip" as const } : { startingDeadlineSeconds: 0 };
    const step = stepIn({ ...behind({ ended: true, keptUntil: NOON + HOUR }), spec });
    expect(step).toMatchObject({
      do: "miss",
      message: expect.stringContaining("lock.atLeastSeconds"),
    });
    expect(JSON.stringify(step)).not.toMatch(/still active|is running/);
  });
});

describe("while a reference is suspended, a claim of a time that the CronJob controller has started", () => {
  const facts = factsOf({ spec: { suspend: true, retry: { limit: 3 } } });
  const owner = resolved(facts.owner, { name: "report", jobs: [], lastStarted: NOON });
  const refusal = { reason: "Forbidden", message: "exceeded quota", retryAt: NOON, count: 1 };
  const answerTo = (fields: Partial<Run>) =>
    checkGates(
      claimedRun(aRun({ tick: NOON, refusal, ...fields })),
      { ...facts, owner },
      GATES.all,
    );

  it("is given up at once", () => {
    expect(answerTo({})).toMatchObject({ is: "skip", reason: "StartedByCronJob" });
    expect(answerTo({ tick: NOON + HOUR })).toMatchObject({ is: "wait", reason: "Suspended" });
  });

  it("waits if it is a try", () => {
    const answer = answerTo({ manual: { id: "2", kind: "retry" } });
    expect(answer).toMatchObject({ is: "wait", reason: "Suspended" });
  });
});

describe("one more gate in the chain", () => {
  const gates = GATES.all as Gate[];
  const count = gates.length;
  const forEver: Gate = () => ({
    is: "wait",
    reason: "Frozen" as Reason,
    message: "the books are frozen",
    on: { kind: "Lease", name: "freeze" },
    endsWhen: "UserActs",
  });
  afterEach(() => void gates.splice(count));
  const decided = { lastTick: NOON };
  const SOURCES: [string, World][] = [
    ["a scheduled time", {}],
    ["a trigger", { ledger: decided, annotations: trigger }],
    ["a backfill", { ledger: decided, annotations: yesterday }],
    ["a claimed run", { ledger: { ...decided, runs: [aRun()] } }],
  ];

  it.each(SOURCES)(
    "holds %s back, and the status, the command and the page say why",
    (_, world) => {
      expect(stepIn(world).do).not.toBe("nothing");
      gates.push(forEver);
      expect(stepIn(world).do).toBe("nothing");
      const { owner, ledger, now } = factsOf(world);
      const object = { ...owner, status: statusIn(world) };
      expect(object.status.waiting).toMatchObject([{ reason: "Frozen" }]);
      expect(statusText(object, { jobs: [], pods: [], warnings: [] }, now)).toMatch(
        /Waiting .*the books are frozen/,
      );
      expect(runsOf({ object, ledger, history: EMPTY_HISTORY }, now)).toContainEqual(
        expect.objectContaining({
          state: "Waiting",
          reason: "Frozen",
          message: "the books are frozen",
        }),
      );
    },
  );

  it.each(SOURCES)("does not keep the overdue alarm quiet about %s", (_, world) => {
    gates.push(forEver);
    const name = awaitedRequest(factsOf(world));
    const request = name === undefined ? undefined : { name, since: NOON };
    const readyAt = (now: number) => healthOf({ status: statusIn({ ...world, request, now }) });
    expect(readyAt(NOON + 29_999)).toMatchObject({ type: "Ready", status: "True" });
    expect(readyAt(NOON + 30_000)).toMatchObject({ status: "False", reason: "RunOverdue" });
  });
});

describe("a manual run costs no scheduled time", () => {
  it("Skip waits behind it, and skips behind a scheduled run", () => {
    const spec = { concurrencyPolicy: "Skip" } as const;
    expect(stepIn({ ...behind({ manual }), spec })).toMatchObject({
      do: "nothing",
      reason: "JobAlreadyActive",
    });
    expect(stepIn({ ...behind(), spec }).do).toBe("miss");
  });

  it("if its Job is refused, it is given up when a time is due that it would block", () => {
    const refusal = {
      reason: "Invalid",
      message: "too long",
      at: NOON - 1_000,
      retryAt: NOON + 59_000,
      count: 9,
    };
    const ledger = {
      runs: [
        aRun({ tick: NOON - HOUR, manual, refusal, attempts: [anAttempt({ settled: true })] }),
      ],
    };
    expect(stepIn({ ledger })).toMatchObject({
      do: "abandon",
      reason: "CreateRefused",
      missed: false,
    });
    expect(stepIn({ ledger, now: NOON - 1 }).do).toBe("nothing");
    expect(stepIn({ ledger, spec: { concurrencyPolicy: "Allow" } })).toMatchObject({
      do: "launch",
      tick: NOON,
    });
    expect(stepIn({ ledger: { ...ledger, suspended: true }, spec: { suspend: true } }).do).toBe(
      "nothing",
    );
  });
});

describe("a time that has not run when a backfill asks for it", () => {
  const now = NOON + 2 * HOUR + 1_000;
  const annotations = backfill(NOON, NOON + 2 * HOUR);
  const queue = { concurrencyPolicy: "Queue" } as const;

  it("waits for the end of a suspension", () => {
    const world = { now, annotations, spec: { suspend: true }, ledger: { suspended: true } };
    expect(stepIn(world).do).toBe("nothing");
    expect(reasonsIn(world)).toEqual(["Schedule Suspended", "Backfill Suspended"]);
  });

  it("is started by the schedule if it is the next one of the backfill, which goes past it with the Job", () => {
    expect(stepIn({ now, annotations, spec: queue })).toMatchObject({
      do: "launch",
      tick: NOON,
      reason: "CaughtUp",
    });
    const ledger = { lastTick: NOON, runs: [aRun()] };
    const jobs = [aJobView({ pendingBackfill: "b1" })];
    expect(stepIn({ now, annotations, ledger, jobs })).toMatchObject({
      do: "recordStarted",
      backfills: ["b1"],
    });
  });

  it("is repeated if its Job is older than the request, however late that Job is recorded", () => {
    const ledger = { lastTick: NOON, runs: [aRun()] };
    const step = stepIn({ now, annotations, ledger, jobs: [aJobView()] });
    expect(step.do).toBe("recordStarted");
    expect(step).not.toHaveProperty("backfills");
  });

  it("also runs once if it is claimed, and waits for a mutex", () => {
    const waiting = { by: "me/1", since: NOON, until: NOON + HOUR, retryMs: 1_000 };
    const run = aRun({ attempts: [], lock: { mutexes: ["team/db"] }, waiting });
    const world = { ledger: { lastTick: NOON, runs: [run] }, ...heldByOther() };
    expect(reasonsIn({ ...world, annotations })).toEqual([
      "Schedule MutexBusy",
      "Backfill ScheduleGoesFirst",
    ]);
    expect(stepIn({ ...world, annotations: backfill(NOON - HOUR, NOON) })).toMatchObject({
      do: "abandon",
      reason: "Backfill",
    });
  });

  it("is else left to the backfill, as far as its range goes", () => {
    const left = { do: "miss", reason: "Backfill", event: { type: "Normal" } };
    expect(stepIn({ now, annotations })).toMatchObject({
      ...left,
      tick: NOON + 2 * HOUR,
      count: 3,
    });
    const shorter = { now, annotations: backfill(NOON - HOUR, NOON + HOUR) };
    expect(stepIn(shorter)).toMatchObject({ ...left, tick: NOON + HOUR, count: 2 });
    expect(stepIn({ ...shorter, spec: queue })).toMatchObject({ ...left, tick: NOON, count: 1 });
  });

  it.each([
    ["a later time is due", {}],
    ["its deadline has passed", { startingDeadlineSeconds: 0 }],
    ["catchUp is None", { catchUp: { policy: "None" } }],
    ["the queue is full", { ...queue, queueLimit: 1 }],
  ] as const)("is not recorded as missed because %s", (_, spec) => {
    const world = { now: now + 60_000, spec };
    expect(stepIn({ ...world, annotations: backfill(NOON, NOON + HOUR) })).toMatchObject({
      do: "miss",
      reason: "Backfill",
      tick: NOON + HOUR,
      message: expect.stringContaining("were skipped: backfill b1"),
    });
    const before = stepIn({ ...world, annotations: backfill(NOON + HOUR, NOON + HOUR) });
    expect(before).toMatchObject({ do: "miss", tick: NOON, count: 1 });
    expect(before.reason).not.toBe("Backfill");
  });

  it("takes no time with it that is before the range", () => {
    expect(stepIn({ now, annotations: backfill(NOON + HOUR, NOON + 2 * HOUR) })).toMatchObject({
      do: "miss",
      reason: "Superseded",
      tick: NOON,
    });
  });
});
