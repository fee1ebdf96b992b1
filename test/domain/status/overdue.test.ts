/** Ready follows from the outcome. */
import { describe, expect, it } from "vitest";
import type { LockedCronJobSpec } from "../../../src/api/types.ts";
import { standsStillAt } from "../../../src/domain/status/conditions.ts";
import { JOB_GAUGES } from "../../../src/domain/status/job-gauges.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import { awaitedRun } from "../../../src/domain/status/overdue.ts";
import { parseSpec, specText } from "../../../src/domain/schedule/index.ts";
import { buildStatus, type ExtendedFacts } from "../../../src/domain/wiring/status.ts";
import { healthOf } from "../../../src/domain/objects/conditions.ts";
import { aStanding } from "../../builders/fleet.ts";
import { aRequest } from "../../builders/queue.ts";
import {
  aDecision,
  aJobView,
  aLedger,
  aLockedCronJob,
  aRun,
  aStartedRun,
  at,
  HOUR,
  MINUTE,
  NOON,
} from "../../../tools/samples/objects.ts";

type Given = Partial<Omit<ExtendedFacts, "ledger">> & {
  spec?: Partial<LockedCronJobSpec>;
  ledger?: Partial<Ledger> | null;
  resumedAt?: number;
  told?: { reason: string; message: string };
  /** The stored condition SuccessOverdue. */
  success?: { status: "False" | "Unknown"; at: number };
};

/** The run of noon is not decided, 30 seconds after its time. */
function facts(given: Given = {}): ExtendedFacts {
  const { spec, ledger, resumedAt = NOON - HOUR, told, success, ...rest } = given;
  const since = { status: "False", lastTransitionTime: at(resumedAt) } as const;
  const conditions = [
    { type: "Suspended", reason: "NotSuspended", message: "", ...since },
    ...(told === undefined ? [] : [{ type: "Ready", ...told, ...since }]),
    ...(success === undefined ? [] : [success]).map((one) => ({
      type: "SuccessOverdue",
      status: one.status,
      reason: "",
      message: "",
      lastTransitionTime: at(one.at),
    })),
  ];
  const owner = { ...aLockedCronJob(spec), status: { conditions } };
  return {
    owner,
    schedule: parseSpec(owner.spec, "team/report"),
    ledger: ledger === null ? undefined : aLedger({ schedule: specText(owner.spec), ...ledger }),
    jobs: [],
    lock: { quorum: true, message: "" },
    now: NOON + 30_000,
    ...rest,
  };
}

const conditionOf = (given: Given) => healthOf({ status: buildStatus(facts(given)) });

const earlier = aStartedRun({ tick: NOON - HOUR, runId: "r1" });
const behind = (job: object, more: Given = {}): Given => ({
  ledger: { runs: [earlier] },
  jobs: [aJobView({ runId: "r1", ...job })],
  ...more,
});
const claimed = (run = {}): Given => ({ ledger: { lastTick: NOON, runs: [aRun(run)] } });
const allow = { spec: { concurrencyPolicy: "Allow" } } as const;
const replace = { spec: { concurrencyPolicy: "Replace" } } as const;
const waiting = { by: "me/1", since: NOON, until: NOON + HOUR, retryMs: 1_000 };
const on = { mutex: "team/db", reason: "MutexBusy", message: "held" };

describe("a run is overdue after 30 seconds", () => {
  it.each<[string, Given]>([
    ["when nothing has decided it", {}],
    ["without a ledger", { ledger: null }],
    ["without one behind a Job that has ended", behind({ outcome: "Failed" }, { ledger: null })],
    ["without one behind a placeholder", behind({ placeholder: "TooLate" }, { ledger: null })],
    ["without one behind a Job that Replace has to stop", behind({}, { ...replace, ledger: null })],
    ["when it is claimed", claimed()],
    [
      "when only a placeholder has its name",
      { ...claimed(), jobs: [aJobView({ placeholder: "TooLate" })] },
    ],
    ["when it has not even asked for its mutexes", claimed({ attempts: [], waiting })],
    [
      "when it is manual, in a suspension",
      { ...claimed({ manual: { id: "a", kind: "trigger" } }), spec: { suspend: true } },
    ],
    ["when it was carried over an edit", { ledger: { anchor: NOON + 1, carried: [NOON] } }],
    ["behind a run whose Job has ended", behind({ outcome: "Complete" })],
    ["behind a run whose Job is deleted", behind({ deleting: true })],
    ["behind a run that Replace should stop", behind({}, replace)],
    ["beside a run with Allow", behind({}, allow)],
    [
      "with Allow, though later runs start",
      {
        ...allow,
        ledger: { lastTick: NOON, runs: [aRun()], decisions: [aDecision({ at: NOON + 29_000 })] },
      },
    ],
  ])("%s", (_, given) => {
    expect(conditionOf({ ...given, now: NOON + 29_999 })?.status).toBe("True");
    const message = `run ${at(NOON)} is due, and has no Job`;
    expect(conditionOf(given)).toMatchObject({ status: "False", reason: "RunOverdue", message });
    expect(JOB_GAUGES[0]?.of(facts(given))).toBe(NOON / 1000);
  });
});

describe("a run is not overdue", () => {
  it.each<[string, Given]>([
    ["while the Job before it runs", behind({})],
    ["while that Job runs, and the ledger is lost", behind({}, { ledger: null })],
    ["while a pod of the run before it lives", behind({ outcome: "Failed" }, { hasPods: true })],
    [
      "while the pods of a replaced run end",
      behind({ deleting: true }, { ...replace, hasPods: true }),
    ],
    [
      "while lock.atLeastSeconds lasts",
      { ledger: { runs: [{ ...earlier, ended: true, keptUntil: NOON + HOUR }] } },
    ],
    [
      "while it waits for a mutex",
      { ...claimed({ attempts: [], waiting: { ...waiting, on } }), now: NOON + HOUR },
    ],
    ["when its Job exists", { ...claimed(), jobs: [aJobView()] }],
    ["in a suspension", { spec: { suspend: true } }],
    ["in a pause of the cluster", { clusterPause: { until: Infinity } }],
    ["right after a resume", { resumedAt: NOON + 1_000 }],
    [
      "right after the end of the run before it",
      { ledger: { decisions: [aDecision({ decision: "Finished", at: NOON + 1 })] } },
    ],
    ["while that end is being recorded", behind({ outcome: "Complete", finishedAt: NOON + 1_000 })],
    ["while Allow catches up", { ...allow, ledger: { decisions: [aDecision({ at: NOON + 1 })] } }],
    ["when only the edited schedule has its time", { ledger: { schedule: "old" } }],
  ])("%s", (_, given) => {
    expect(conditionOf(given)?.status).toBe("True");
  });
});

it("in a suspension, a run that has its mutexes and no Job is overdue", () => {
  const { owner, ...rest } = facts({
    ...claimed({ lock: { mutexes: ["team/db"] } }),
    spec: { suspend: true },
  });
  expect(standsStillAt({ ...rest, owner: { ...owner, status: {} } })).toBe(NOON + 30_000);
});

describe.each<[string, Given]>([
  ["a due run", {}],
  ["a claimed run", claimed()],
])("%s that has waited for a pause of the cluster", (_, given) => {
  const now = NOON + 10 * MINUTE;
  const stillAt = (more: Given): number => standsStillAt(facts({ ...given, now, ...more }));

  it("has 30 seconds from the status that tells of its end", () => {
    expect(stillAt({ success: { status: "Unknown", at: NOON - HOUR } })).toBe(now + 30_000);
    expect(stillAt({ success: { status: "False", at: now - 5_000 } })).toBe(now + 25_000);
  });

  it("gets no more time from the success of an older run", () => {
    const told = { reason: "RunOverdue", message: "" };
    expect(stillAt({ success: { status: "False", at: now }, told })).toBe(NOON + 30_000);
    expect(stillAt({ success: { status: "False", at: NOON + 29_000 } })).toBe(NOON + 30_000);
  });
});

it("a run that takes the place of a refused one goes on with its wait", () => {
  const after = (miss: object): number => {
    const refused = {
      decision: "Missed",
      reason: "CreateRefused",
      tick: NOON - HOUR,
      at: NOON,
    } as const;
    return standsStillAt(facts({ ledger: { decisions: [aDecision({ ...refused, ...miss })] } }));
  };
  expect(after({})).toBe(NOON - HOUR + 30_000);
  expect(after({ at: NOON - 1 })).toBe(NOON + 30_000);
  expect(after({ reason: "JobAlreadyActive" })).toBe(NOON + 30_000);
});

it("a run of a backfill has 30 seconds from its request, or from the run before it", () => {
  const [asked, later] = [NOON + MINUTE, NOON + 2 * MINUTE];
  const stillAt = (decisions: Ledger["decisions"], given: Given = {}): number => {
    const runs = [aRun({ manual: { id: "a", kind: "backfill" } })];
    const ledger = { lastTick: NOON, runs, requests: [aRequest({ at: asked })], decisions };
    return standsStillAt(facts({ ...given, ledger }));
  };
  expect(stillAt([])).toBe(asked + 30_000);
  expect(stillAt([aDecision({ decision: "Launched", at: later })])).toBe(later + 30_000);
  expect(stillAt([aDecision({ decision: "Finished", at: later })], allow)).toBe(later + 30_000);
  expect(stillAt([aDecision({ decision: "Missed", at: later })])).toBe(asked + 30_000);
});

it("in a fleet, each cluster has its time first", () => {
  const sharing = { ...aStanding("a"), patience: (dueAt: number) => dueAt + 10_000 };
  expect(standsStillAt(facts({ sharing }))).toBe(NOON + 40_000);
});

it("a run that the clusters leave to each other is overdue, whichever has the turn", () => {
  const elsewhere = { ok: true, reason: "OtherCluster", message: "" } as const;
  const sharing = { ...aStanding("a", elsewhere), left: { tick: NOON, at: NOON + 3_000 } };
  expect(standsStillAt(facts({ sharing }))).toBe(NOON + 33_000);
});

it("a run that waits for the pod of a deleted Job says so", () => {
  const { message } = conditionOf({ ledger: { runs: [earlier] }, hasPods: true }) ?? {};
  expect(message).toContain(`Job ${earlier.jobName} is deleted, and its last pod is still active`);
});

it("the status is looked at again when the next run would be overdue", () => {
  expect(standsStillAt(facts({ ledger: { lastTick: NOON } }))).toBe(NOON + HOUR + 30_000);
  expect(standsStillAt(facts({ spec: { suspend: true } }))).toBe(Infinity);
});

describe("the last error", () => {
  const setback = { message: "denied", since: NOON };
  const idle = { ledger: { lastTick: NOON } };

  it("stands behind an overdue run", () => {
    expect(conditionOf({ setback })?.message).toMatch(/has no Job\. Last error: denied$/);
  });

  it("shows after 30 seconds of failures, also before a run is due", () => {
    const message = expect.stringMatching(/Last error: denied$/);
    expect(conditionOf({ ...idle, setback })).toMatchObject({ reason: "ReconcileFailed", message });
    expect(conditionOf({ ...idle, setback, now: NOON + 29_999 })?.status).toBe("True");
    expect(conditionOf({ ...idle, setback: { message: "denied" } })?.status).toBe("True");
  });

  it("of the first replica is not overwritten by another one, until the trouble is over", () => {
    const second = { told: { reason: "RunOverdue", message: "its words" }, follows: true };
    const young = { message: "denied", since: NOON + MINUTE };
    expect(conditionOf({ ...second, setback })?.message).toBe("its words");
    expect(conditionOf({ ...second, ...idle, setback: young })?.message).toBe("its words");
    expect(conditionOf({ ...second, ...idle })?.status).toBe("True");
    expect(conditionOf({ ...second, setback, follows: false })?.message).toContain("denied");
  });
});

it("a run whose pods do not start is Degraded, until one of them is ready", () => {
  const ledger = { lastTick: NOON, runs: [aStartedRun({ pending: "no node" })] };
  expect(conditionOf({ ledger, jobs: [aJobView({ unready: true })] })).toMatchObject({
    status: "False",
    reason: "PodsPending",
    message: expect.stringMatching(/does not start: no node\./),
  });
  expect(conditionOf({ ledger, jobs: [aJobView()] })?.status).toBe("True");
});

describe("the run that has to get the next Job", () => {
  const due = (tick: number, since = tick) => ({ tick, at: since + 30_000 });
  const finished = [aDecision({ decision: "Finished", at: NOON + 7 })];
  const manual = { manual: { id: "a", kind: "trigger" } } as const;
  const crowd = (length: number): Given => ({
    ...allow,
    ledger: { runs: Array.from({ length }, () => earlier) },
  });
  const kept = (keptUntil: number) => ({
    ledger: { runs: [{ ...earlier, ended: true, keptUntil }] },
  });
  const elsewhere = { ok: true, reason: "OtherCluster", message: "" } as const;

  it.each<[string, Given, object | undefined]>([
    ["is none without a valid schedule", { spec: { schedule: "never" } }, undefined],
    ["is none until the mark of a suspension is gone", { ledger: { suspended: true } }, undefined],
    ["is no scheduled claim in a suspension", { ...claimed(), spec: { suspend: true } }, undefined],
    ["is none while another cluster goes first", { sharing: aStanding("a", elsewhere) }, undefined],
    ["is the due one in the cluster that goes first", { sharing: aStanding("a") }, due(NOON)],
    ["is the due one beside 249 others", crowd(249), due(NOON)],
    ["is none beside 250", crowd(250), undefined],
    ["is none for 30 seconds after lock.atLeastSeconds", kept(NOON + 1), undefined],
    ["is the due one then", kept(NOON), due(NOON)],
    ["is the due one behind a run whose Job is gone", behind({ runId: "other" }), due(NOON)],
    [
      "is none while one of two Jobs runs",
      behind({}, { ledger: { runs: [aStartedRun(), earlier] } }),
      undefined,
    ],
    [
      "is a claim whose own Job is missing",
      { ...claimed(), jobs: [aJobView({ runId: "other" })] },
      due(NOON),
    ],
    [
      "is no claim whose Job is among others",
      { ...claimed(), jobs: [aJobView({ runId: "other" }), aJobView()] },
      undefined,
    ],
    [
      "has its time from the end of the run before",
      { ledger: { ...claimed().ledger, decisions: finished } },
      due(NOON, NOON + 7),
    ],
    [
      "has its time from the last start if it is manual and runs may overlap",
      { ...allow, ledger: { ...claimed(manual).ledger, decisions: [aDecision({ at: NOON + 7 })] } },
      due(NOON, NOON + 7),
    ],
  ])("%s", (_, given, want) => {
    const run = awaitedRun(facts(given));
    expect(run && { tick: run.tick, at: run.at }).toEqual(want);
  });

  it("follows the last one in the status when the ledger is lost", () => {
    const owner = { ...aLockedCronJob(), status: { lastScheduleTime: at(NOON) } };
    expect(awaitedRun(facts({ ledger: null, owner }))).toMatchObject(due(NOON + HOUR));
  });

  it("follows a time that the status has as missed when the ledger is lost", () => {
    const decisions = [aDecision({ decision: "Missed", tick: NOON })];
    const status = buildStatus(facts({ ledger: { lastTick: NOON, decisions } }));
    const owner = { ...aLockedCronJob(), status };
    expect(awaitedRun(facts({ ledger: null, owner }))).toMatchObject(due(NOON + HOUR));
  });
});
