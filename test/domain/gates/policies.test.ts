/** The table of docs/run-policies.md: what each policy does to each kind of waiting run, before its claim and after it. */
import { describe, expect, it } from "vitest";
import { STOP_ANNOTATION, TRIGGER_ANNOTATION } from "../../../src/api/names.ts";
import type { Decision } from "../../../src/domain/decide/steps.ts";
import { claim } from "../../../src/domain/runs/claim.ts";
import { endRun } from "../../../src/domain/runs/end.ts";
import type { Entry, Ledger } from "../../../src/domain/formats/ledger.ts";
import type { Run, Manual } from "../../../src/domain/formats/run.ts";
import { manualJobName } from "../../../src/domain/ledger/run-kind.ts";
import { awaitedRun } from "../../../src/domain/status/overdue.ts";
import { aLedger, aRun, HOUR, MINUTE, NOON } from "../../../tools/samples/objects.ts";
import { heldByOther } from "../../builders/mutex-queues.ts";
import { backfill, behind, factsOf, stepIn, type World } from "./world.ts";

const TRY = { kind: "retry", id: `${NOON / MINUTE}-2` } as const;
const ENTRY: Entry = {
  at: NOON,
  tick: NOON,
  decision: "Missed",
  reason: "",
  message: "",
  replica: "me",
};
const NEXT_HOUR = NOON + HOUR + 1_000;

/** It has found its mutex busy. Unless a world says otherwise, the mutex is free now. */
function waiter(manual?: Manual, tick = NOON): Run {
  const on = { mutex: "team/db", reason: "MutexBusy", message: "mutex team/db is held" };
  return aRun({
    tick,
    attempts: [],
    lock: { mutexes: ["team/db"] },
    waiting: { by: "me/1", since: tick, until: tick + 24 * HOUR, retryMs: 1_000, on },
    ...(manual && { manual, jobName: manualJobName("report", manual, tick) }),
  });
}

function merged(...worlds: World[]): World {
  const all: World = { now: NOON + 5 * MINUTE };
  const spec = { retry: { limit: 1 } };
  const ledger = { lastTick: NOON };
  const annotations = {};
  for (const world of worlds) {
    Object.assign(all, world);
    Object.assign(spec, world.spec);
    Object.assign(ledger, world.ledger);
    Object.assign(annotations, world.annotations);
  }
  return { ...all, spec, ledger, annotations };
}

interface Kind {
  request?: Manual;
  /** The run of noon, before its claim. */
  unclaimed: World;
}

const TIME: Kind = { unclaimed: { ledger: { lastTick: NOON - HOUR } } };
const RETRY: Kind = {
  request: TRY,
  unclaimed: { ledger: { retries: [{ id: TRY.id, tick: NOON, at: NOON }] } },
};
const TRIGGER: Kind = {
  request: { kind: "trigger", id: "t1" },
  unclaimed: { annotations: { [TRIGGER_ANNOTATION]: "t1" } },
};
const BACKFILL: Kind = {
  request: { kind: "backfill", id: "b1" },
  unclaimed: { annotations: backfill(NOON, NOON) },
};
const KINDS = [TIME, RETRY, TRIGGER, BACKFILL];

/** What the step does to the run of noon: `starts`, `waits`, `replaces`, or the reason why it never starts. */
function fateIn(step: Decision, { request }: Kind): string {
  if (step.do === "nothing" || (step.do === "abandon" && step.later === true)) return "waits";
  if (step.do === "lockMutexes") return "starts";
  if (step.do === "stop") return "replaces";
  if (step.do !== "launch") return step.reason;
  if (request !== undefined) return step.manual?.id === request.id ? "starts" : "waits";
  return step.outdated?.reason ?? (step.tick === NOON ? "starts" : "Superseded");
}

/** The requests have let a scheduled run go first already. */
const PASSED: World = { ledger: { yielded: ["trigger", "backfill"] } };
const unclaimed = (world: World): string =>
  KINDS.map((kind) => fateIn(stepIn(merged(PASSED, kind.unclaimed, world)), kind)).join(" ");
const claimed = (world: World): string =>
  KINDS.map((kind) =>
    fateIn(stepIn(merged({ ledger: { runs: [waiter(kind.request)] } }, world)), kind),
  ).join(" ");

const newer = (spec: NonNullable<World["spec"]>): World => ({ now: NEXT_HOUR, spec });
const ALL_START = "starts starts starts starts";
const ONLY_NEWEST = "Superseded RetryCancelled starts starts";
const ONLY_REQUESTS = "waits waits starts starts";

describe("the fates of a scheduled time, a try, a trigger and a backfill", () => {
  it.each<[string, World, string]>([
    ["nothing in the way", {}, ALL_START],
    ["a newer time, Forbid", newer({}), ONLY_NEWEST],
    ["a newer time, Replace", newer({ concurrencyPolicy: "Replace" }), ONLY_NEWEST],
    ["a newer time, Skip", newer({ concurrencyPolicy: "Skip" }), ONLY_NEWEST],
    ["a newer time, maxActiveRuns", newer({ maxActiveRuns: 3 }), ONLY_NEWEST],
    ["a newer time, None", newer({ catchUp: { policy: "None" } }), ONLY_NEWEST],
    ["a newer time, All", newer({ catchUp: { policy: "All" } }), ALL_START],
    ["a queue at its limit", newer({ concurrencyPolicy: "Queue", queueLimit: 2 }), ALL_START],
    [
      "a queue beyond it",
      newer({ concurrencyPolicy: "Queue", queueLimit: 1 }),
      "QueueFull starts starts starts",
    ],
    [
      "catchUp.limit",
      newer({ catchUp: { policy: "All", limit: 1 } }),
      "CatchUpLimit starts starts starts",
    ],
    ["None", { spec: { catchUp: { policy: "None" } } }, "NotCaughtUp starts starts starts"],
    ["a deadline", { spec: { startingDeadlineSeconds: 60 } }, "TooLate starts starts starts"],
    ["a suspension", { spec: { suspend: true }, ledger: { suspended: true } }, ONLY_REQUESTS],
    [
      "pauseAfterFailures",
      { spec: { pauseAfterFailures: 1 }, ledger: { suspended: true, consecutiveFailures: 1 } },
      ONLY_REQUESTS,
    ],
    ["a paused cluster", { clusterPause: { until: Infinity } }, "waits waits waits waits"],
    [
      "a lower retry.limit",
      { spec: { retry: { limit: 0 } } },
      "starts RetryCancelled starts starts",
    ],
  ])("are the same before and after the claim: %s", (_, world, fates) => {
    expect([unclaimed(world), claimed(world)]).toEqual([fates, fates]);
  });

  it.each([
    ["Forbid", "waits waits waits waits"],
    ["Queue", "waits waits waits waits"],
    ["Allow", "waits waits waits waits"],
    ["Skip", "JobAlreadyActive waits waits waits"],
    ["Replace", "replaces waits replaces waits"],
  ] as const)("depend on %s only at maxActiveRuns", (concurrencyPolicy, fates) => {
    const withLimit = (maxActiveRuns: number): string =>
      unclaimed({ ...behind(), spec: { concurrencyPolicy, maxActiveRuns } });
    expect([withLimit(1), withLimit(2)]).toEqual([fates, ALL_START]);
  });

  it("differ with Allow, which keeps each time that it has claimed", () => {
    const world = newer({ concurrencyPolicy: "Allow" });
    expect([unclaimed(world), claimed(world)]).toEqual([
      ONLY_NEWEST,
      "starts RetryCancelled starts starts",
    ]);
  });

  it("differ for a stop, which reaches a scheduled time and a backfill only after the claim", () => {
    const names = KINDS.map(({ request }) => waiter(request).jobName).join();
    const world = { annotations: { [STOP_ANNOTATION]: names } };
    expect(unclaimed(world)).toBe("starts StopRequested StopRequested starts");
    expect(claimed(world)).toBe("StopRequested StopRequested StopRequested StopRequested");
  });

  it("end a claimed time that an edit has removed", () => {
    const edited = { spec: { schedule: "30 * * * *" }, ledger: { anchor: NOON + MINUTE } };
    expect(claimed(edited)).toBe("ScheduleChanged starts starts starts");
  });
});

/** The ledger after the claim that this step asks for. */
function afterLaunch(ledger: Ledger, step: Decision): Ledger {
  if (step.do !== "launch") throw new Error(`the step is ${step.do}`);
  const { tick, manual, passed, outdated } = step;
  const { runId, jobName, lockKey, lockValue, why, waiting } = waiter(manual, tick);
  return claim(ledger, {
    tick,
    runId,
    jobName,
    lockKey,
    lockValue,
    why,
    manual,
    passed,
    by: "me/1",
    locks: { waiting: waiting! },
    outdated: outdated && { runId: outdated.run.runId, entry: ENTRY },
  });
}

describe("a claim that a newer time has outdated", () => {
  const world = merged(heldByOther(), { now: NEXT_HOUR, ledger: { runs: [waiter()] } });

  it("leaves its place to that time, which gets its own lock.waitSeconds", () => {
    expect(afterLaunch(factsOf(world).ledger, stepIn(world))).toMatchObject({
      missed: 1,
      runs: [{ tick: NOON + HOUR, waiting: { since: NOON, until: NOON + 25 * HOUR } }],
    });
  });

  it("lets the later claims of a queue move up", () => {
    const queue = merged(world, {
      spec: { concurrencyPolicy: "Queue", queueLimit: 2, maxActiveRuns: 2 },
      ledger: { runs: [waiter(undefined, NOON - HOUR), waiter()] },
    });
    expect(afterLaunch(factsOf(queue).ledger, stepIn(queue)).runs).toMatchObject([
      { tick: NOON, waiting: { since: NOON - HOUR } },
      { tick: NOON + HOUR, waiting: { since: NOON } },
    ]);
  });

  it("is missed for the mutex once the job has waited for lock.waitSeconds", () => {
    const fate = (waitSeconds: number): string =>
      fateIn(stepIn(merged(world, { spec: { lock: { waitSeconds } } })), TIME);
    expect([fate(3_602), fate(3_601)]).toEqual(["Superseded", "MutexBusy"]);
  });

  it("ends alone if that time is not claimed within 15 seconds", () => {
    expect(stepIn({ ...world, askedForMs: () => 15_000 })).toMatchObject({
      do: "abandon",
      missed: true,
      reason: "Superseded",
    });
  });

  it("stays while spec.after holds that time back", () => {
    const upstream = { ok: false, reason: "UpstreamNotFound", message: "", path: [] } as const;
    expect(stepIn({ ...world, upstream, mutexQueues: undefined }).do).toBe("lockMutexes");
  });
});

it("a claimed try waits again during a suspension, and neither reopens its time nor counts as a failure", () => {
  const run = waiter(TRY);
  const ledger = endRun(aLedger({ lastTick: NOON, runs: [run] }), run.runId, {
    entry: ENTRY,
    later: true,
  });
  expect(ledger).toMatchObject({
    lastTick: NOON,
    runs: [],
    retries: [{ id: TRY.id, tick: NOON }],
    decisions: [{ job: run.jobName }],
  });
  expect(ledger.consecutiveFailures).toBeUndefined();
});

describe("under a schedule that leaves no room", () => {
  it("scheduled runs, triggers and the runs of a backfill take turns", () => {
    const annotations = {
      [`${TRIGGER_ANNOTATION}.a`]: "t1",
      [`${TRIGGER_ANNOTATION}.b`]: "t2",
      ...backfill(NOON - 2 * HOUR, NOON),
    };
    let { ledger } = factsOf(merged());
    const order = [1, 2, 3, 4, 5, 6, 7, 8, 9].map((hours) => {
      const step = stepIn(merged({ annotations, ledger, now: NOON + hours * HOUR }));
      ledger = { ...afterLaunch(ledger, step), runs: [] };
      return step.reason;
    });
    expect(order.join(" ")).toBe("Due Triggered Backfill Due Triggered Backfill Due Backfill Due");
  });

  it("a backfill that was passed starts beside the runs of Allow, unless one has its time", () => {
    const fate = (...worlds: World[]): string =>
      fateIn(
        stepIn(merged(BACKFILL.unclaimed, { spec: { concurrencyPolicy: "Allow" } }, ...worlds)),
        BACKFILL,
      );
    expect(fate(behind())).toBe("waits");
    expect(fate(behind(), PASSED)).toBe("starts");
    expect(fate(behind({ tick: NOON }), PASSED)).toBe("waits");
  });

  it("Replace leaves a request that went first to the next time, and is not overdue meanwhile", () => {
    const active = behind({ manual: BACKFILL.request! });
    const world = merged(TIME.unclaimed, active, { spec: { concurrencyPolicy: "Replace" } });
    expect(stepIn(world).do).toBe("nothing");
    expect(awaitedRun(factsOf(world))).toBeUndefined();
    expect(stepIn({ ...world, now: NEXT_HOUR }).do).toBe("stop");
    expect(awaitedRun(factsOf({ ...world, now: NEXT_HOUR }))).toBeDefined();
  });
});
