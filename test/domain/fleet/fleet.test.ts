/** What the register and a ledger tell each other, and what people read of it. */
import { assert, describe, expect, it } from "vitest";
import { BACKFILL_ANNOTATION, TRIGGER_ANNOTATION } from "../../../src/api/names.ts";
import type { Job, LockedCronJobSpec } from "../../../src/api/types.ts";
import { keptOfJob } from "../../../src/controller/caches/kept.ts";
import { hasToLearn, learn } from "../../../src/domain/fleet/learn.ts";
import { withNews } from "../../../src/domain/fleet/news.ts";
import { keepersOf, ownPart } from "../../../src/domain/fleet/own-part.ts";
import { askingIn, placeOf } from "../../../src/domain/fleet/place.ts";
import { withPassedElsewhere } from "../../../src/domain/fleet/request-order.ts";
import type { Clusters } from "../../../src/domain/fleet/sight.ts";
import { isBriefTurn, standingOf } from "../../../src/domain/fleet/standing.ts";
import {
  GOES_FIRST,
  scheduleId,
  type FleetState,
  type Part,
  type Shared,
} from "../../../src/domain/fleet/state.ts";
import { withPart, withResults } from "../../../src/domain/fleet/tell.ts";
import { turnEnded, turnTaken } from "../../../src/domain/fleet/turns.ts";
import { viewOf } from "../../../src/domain/job/job.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import type { Run } from "../../../src/domain/formats/run.ts";
import { digestOf } from "../../../src/domain/requests/taken.ts";
import { parseSpec, specText } from "../../../src/domain/schedule/index.ts";
import { AS, aSight, aState, EU, US } from "../../builders/fleet.ts";
import {
  aJob,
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

const HOURLY = aLedger().schedule;
const DAILY = specText({ schedule: "0 2 * * *" });
const over = (n: number, more: Partial<Ledger> = {}) =>
  aLedger({ turn: { n, is: "over" }, ...more });
const ended = (n: number, more: Partial<Ledger> = {}) =>
  aLedger({ turn: { n, is: "ended" }, ...more });

describe("the turn of another cluster", () => {
  const held = aState({ turn: 3, holder: US }, { token: 7 });

  it("is not taken while that cluster lives", () => {
    expect(turnTaken(held, 4, EU, () => false)).toBe(held);
  });

  it("is taken when it is lost, with a token above each that its ledger can have", () => {
    const { holder, shared } = turnTaken(held, 4, EU, () => true, NOON);
    expect([holder, shared.token]).toEqual([EU, NOON]);
  });

  it("is not ended by this one", () => {
    expect(turnEnded(held, 3, EU, ended(3))).toBe(held);
  });
});

describe("a ledger that follows the register", () => {
  const after = (ledger: Ledger) => turnEnded(aState({ turn: 3, holder: US }), 3, US, ledger);

  it("takes a resume, and does not carry it out again", () => {
    const paused = { consecutiveFailures: 2, lastFailure: NOON };
    const state = after(ended(3, { ...paused, consecutiveFailures: 0, resumes: ["r"] }));
    expect(learn(over(2, paused), state, EU)).toMatchObject({
      consecutiveFailures: 0,
      resumes: ["r"],
    });
  });

  it("keeps its trigger after twenty of other clusters", () => {
    const triggers = Array.from({ length: 20 }, (_, i) => `t${i}`);
    const ledger = learn(over(2, { triggers: ["mine"] }), after(ended(3, { triggers })), EU);
    expect(ledger).toMatchObject({ triggers, taken: [digestOf({ kind: "trigger", id: "mine" })] });
  });

  it("takes an edited schedule with the anchor of the first edit, once its spec has it", () => {
    const state = after(ended(3, { schedule: DAILY, anchor: NOON }));
    const behind = learn(over(2), state, EU);
    expect(behind).toMatchObject({ schedule: HOURLY, turn: { behind: true } });
    expect([HOURLY, DAILY].map((spec) => hasToLearn(behind, state, spec))).toEqual([false, true]);
    const adopted = learn(behind, state, EU, DAILY);
    expect(adopted).toMatchObject({ schedule: DAILY, anchor: NOON });
    expect(adopted.turn).toEqual({ n: 3, is: "over" });
  });

  it("does not make its schedule count with a turn for a trigger", () => {
    const calendar = { schedule: scheduleId(DAILY), anchor: NOON };
    const ledger = aLedger({ turn: { n: 3, is: "ended", behind: true } });
    const state = turnEnded(aState({ turn: 3, holder: EU }, { calendar }), 3, EU, ledger);
    expect(state.shared.calendar).toEqual(calendar);
  });

  it("keeps its own schedule if the register tells of none", () => {
    const ledger = over(2, { anchor: NOON, turn: { n: 2, is: "over", behind: true } });
    const next = learn(ledger, aState({ turn: 3 }, { lastTick: NOON + HOUR }), EU);
    expect(next).toMatchObject({ anchor: NOON, lastTick: NOON + HOUR });
    expect(next.turn).toEqual({ n: 3, is: "over" });
  });

  it("tells a failure that came after its turn, and only once", () => {
    const ledger = over(3, { lastFailure: NOON, consecutiveFailures: 2 });
    const told = withResults(aState({ turn: 3 }, { consecutiveFailures: 1 }), ledger);
    expect(told.shared).toMatchObject({ lastFailure: NOON, consecutiveFailures: 2 });
    expect(withResults(told, ledger)).toBe(told);
  });
});

it.each([
  [MINUTE, true],
  [HOUR, false],
])("a job that no cluster had for %i ms goes on from where it was: %s", (gapMs, goesOn) => {
  const part = { cluster: EU, schedule: "s" };
  const state = aState({ turn: 3 }, { parts: [part], calendar: { schedule: "s", anchor: 1 } });
  const back = withPart(withPart(state, EU, undefined, NOON), EU, part, NOON + gapMs);
  expect(back.shared.calendar !== undefined).toBe(goesOn);
});

it("a holder tells of a run that gets no Job, and of its beginning", () => {
  const refusal = { reason: "Forbidden", message: "quota", retryAt: NOON, count: 1 };
  const turn = { n: 3, is: "ours", from: 0 } as const;
  const tell = (state: FleetState | undefined, run: Run) =>
    withNews(state, aSight(), { ...here({}, aLedger({ turn, runs: [run] })), jobs: [aJobView()] });
  const held = aState({ turn: 3, holder: EU });
  expect(tell(held, aRun())?.shared.left).toBeUndefined();
  const stuck = tell(held, aRun({ refusal }));
  expect(stuck?.shared.left).toEqual({ tick: NOON, at: NOON });
  expect(tell(stuck, aStartedRun())?.shared.left).toBeUndefined();
});

function here(spec: Partial<LockedCronJobSpec>, ledger = over(3)) {
  const owner = aLockedCronJob({ fleet: {}, ...spec });
  return { owner, ledger, schedule: parseSpec(owner.spec, "team/report"), now: NOON };
}
const sightWith = (counting: string, us: Partial<Part>, clusters: Partial<Clusters> = {}) => {
  const schedule = scheduleId(counting);
  const shared = { calendar: { schedule, anchor: 0 }, parts: [{ cluster: US, schedule, ...us }] };
  return aSight(clusters, aState({ turn: 3 }, shared));
};
const behind = aLedger({ turn: { n: 3, is: "over", behind: true } });

describe("a cluster stands back for the schedule of another one", () => {
  const edit = { schedule: "0 2 * * *" };
  const drained = (...names: string[]) => ({ isDrained: (one: string) => names.includes(one) });
  it.each<[string, ReturnType<typeof aSight>, ReturnType<typeof here>, boolean]>([
    ["not after an edit of the one that counts", sightWith(HOURLY, {}), here(edit), false],
    [
      "after such an edit in a suspension",
      sightWith(HOURLY, {}),
      here({ ...edit, suspend: true }),
      true,
    ],
    [
      "not if all are suspended",
      sightWith(HOURLY, { off: true }),
      here({ ...edit, suspend: true }),
      false,
    ],
    ["after an edit to 31 February", sightWith(HOURLY, {}), here({ schedule: "0 0 31 2 *" }), true],
    ["while the rollout has not reached it", sightWith(DAILY, {}), here({}, behind), true],
    ["also if that one is suspended", sightWith(DAILY, { off: true }), here({}, behind), true],
    ["not if that one is drained", sightWith(DAILY, {}, drained(US)), here({}, behind), false],
    ["if both are drained", sightWith(DAILY, {}, drained(US, EU)), here({}, behind), true],
    [
      "not if that one is lost",
      sightWith(DAILY, {}, { isLost: () => true }),
      here({}, behind),
      false,
    ],
  ])("%s", (_, sight, facts, standsBack) => {
    expect(keepersOf(sight, facts).length > 0).toBe(standsBack);
  });
});

describe("the second cluster goes first", () => {
  const { owner } = here({ fleet: { prefer: ["us-1", "eu-1"] } });
  it.each<[string, ReturnType<typeof aSight>, number]>([
    ["not while the first one runs it", sightWith(HOURLY, {}), 1],
    ["when it is suspended in the first one", sightWith(HOURLY, { off: true }), 0],
    ["when the first one has another schedule", sightWith(HOURLY, { schedule: "old" }), 0],
    ["when the first one could not start a run", sightWith(HOURLY, { lastUntil: NOON + 1 }), 0],
    ["when the first one does not have it", aSight({}, aState()), 0],
  ])("%s", (_, sight, rank) => {
    expect(placeOf(sight, owner, NOON).rank).toBe(rank);
  });
});

describe("a cluster with a waiting trigger goes first", () => {
  const held = aSight({}, aState({ turn: 4, holder: US }));
  const told = aSight(
    {},
    aState({ turn: 4 }, { parts: [{ cluster: EU, schedule: "", lastUntil: GOES_FIRST }] }),
  );
  const refused = over(3, { handedOver: { at: NOON, count: 1 } });
  it.each<[string, ReturnType<typeof aSight>, ReturnType<typeof here>, boolean]>([
    ["behind another owner", held, here({}), true],
    ["also when that one has released the job", told, here({}), true],
    ["not if it has never waited", aSight({}, aState({ turn: 3 })), here({}), false],
    ["not after it could not start a run", held, here({}, refused), false],
    ["not with Allow", held, here({ concurrencyPolicy: "Allow" }), false],
    [
      "with Allow and a mutex",
      held,
      here({ concurrencyPolicy: "Allow", lock: { mutexes: ["a"] } }),
      true,
    ],
    ["also after its first run", told, here({}, ended(4)), true],
    ["after a run of its own", aSight({}, aState({ turn: 4 })), here({}, ended(4)), true],
    ["not then if it is suspended", told, here({ suspend: true }, ended(4)), false],
  ])("%s", (_, sight, facts, goesFirst) => {
    const metadata = { ...facts.owner.metadata, annotations: { [TRIGGER_ANNOTATION]: "now" } };
    const part = ownPart(sight, { ...facts, owner: { ...facts.owner, metadata } });
    expect(part?.lastUntil === GOES_FIRST).toBe(goesFirst);
  });

  it("not once the trigger has started", () => {
    expect(ownPart(told, here({}))?.lastUntil).toBeUndefined();
  });
});

describe("with requests in several clusters", () => {
  const asking = (cluster: string): Part => ({ cluster, schedule: "", lastUntil: GOES_FIRST });
  const idle = (cluster: string): Part => ({ cluster, schedule: "" });
  const queueOf = (state: FleetState) => askingIn(aSight({}, state));

  it("the cluster that becomes the owner goes last", () => {
    const state = aState({ turn: 3 }, { parts: [asking(EU), asking(US)] });
    expect(queueOf(turnTaken(state, 4, EU, () => false))).toEqual([US, EU]);
  });

  it("one that begins to wait goes behind the owner, also if that asks later", () => {
    const state = aState({ turn: 3, holder: US }, { parts: [idle(EU), idle(US)] });
    const released = turnEnded(withPart(state, EU, asking(EU), NOON), 3, US, ended(3));
    expect(queueOf(withPart(released, US, asking(US), NOON))).toEqual([US, EU]);
  });

  const ranOf = (id: string) => ({ backfills: [{ id, cursor: NOON - 5 * HOUR }] });
  const waited = { parts: [asking(EU), idle(US)], lastCluster: "us-1", lastLaunched: NOON };
  it.each<[string, Partial<Shared>, Partial<Ledger>, boolean]>([
    ["by a scheduled run that began while it waited", waited, {}, true],
    ["not by one that began before", { ...waited, parts: [idle(US), asking(EU)] }, {}, false],
    ["not before the fleet knew of it", { ...waited, parts: [idle(EU), idle(US)] }, {}, false],
    ["not by a run that the ledger knew of", waited, { lastLaunched: NOON }, false],
    ["still after a run of another one", ranOf("other"), { yielded: ["backfill"] }, true],
    ["not after a run of it elsewhere", ranOf("again"), { yielded: ["backfill"] }, false],
  ])("a backfill counts as passed %s", (_, shared, known, isPassed) => {
    const { owner, ledger, schedule } = here({}, over(2, known));
    assert(schedule.ok);
    const backfill = { id: "again", from: at(NOON - 5 * HOUR), to: at(NOON - HOUR) };
    owner.metadata.annotations = { [BACKFILL_ANNOTATION]: JSON.stringify(backfill) };
    const state = aState({ turn: 3 }, shared);
    const before = { owner, ledger, schedule: schedule.schedule };
    const { yielded } = withPassedElsewhere(learn(ledger, state, EU), before, state, EU);
    expect(yielded).toEqual(isPassed ? ["backfill"] : undefined);
  });
});

describe("FleetInSync", () => {
  const twice = () => [EU, US, AS, "us-1.other"];
  it.each<[string, ReturnType<typeof aSight>, ReturnType<typeof here>, string]>([
    ["InSync", sightWith(HOURLY, {}), here({ fleet: { prefer: ["us-1"] } }), "agree"],
    [
      "UnknownCluster",
      sightWith(HOURLY, {}),
      here({ fleet: { prefer: ["us1"] } }),
      '"us1", and the fleet has no such cluster. It has as-1, eu-1, us-1',
    ],
    ["DuplicateCluster", sightWith(HOURLY, {}, { live: twice }), here({}), "the name us-1"],
    ["DuplicateCluster", sightWith(HOURLY, {}, { hasTwin: () => true }), here({}), "no run starts"],
    ["ScheduleDiffers", sightWith(HOURLY, { wants: "other" }), here({}), "differs in us-1"],
    ["ScheduleDiffers", sightWith(DAILY, {}), here({}, behind), "that of us-1"],
    [
      "RunsOutsideFleet",
      sightWith(HOURLY, { outside: true }),
      here({}),
      "in addition to the fleet",
    ],
  ])("can be %s", (reason, sight, facts, words) => {
    expect(standingOf(sight, facts)?.sync).toEqual({
      ok: reason === "InSync",
      reason,
      message: expect.stringContaining(words),
    });
  });
});

it("the status waits for a short run of another cluster, and for no longer", () => {
  const status = { nextScheduleTime: at(NOON), observedGeneration: 1 };
  const owner = { ...aLockedCronJob({ fleet: {} }, { generation: 1 }), status };
  const waits = (ms: number, ledger = over(3)) => isBriefTurn(owner, ledger, NOON + ms);
  const decided = over(4, { lastTick: NOON });
  expect([waits(-1), waits(2_000), waits(2_000, decided), waits(10_000)]).toEqual([
    false,
    true,
    false,
    false,
  ]);
});

describe("a Job has had no pod", () => {
  const failed = [{ type: "Failed", status: "True" }];
  const ignore = { podFailurePolicy: { rules: [{ action: "Ignore" }] } };
  it.each<[string, Pick<Job, "spec" | "status">, number, boolean]>([
    ["if it counts none", {}, 1, true],
    [
      "also after it was expired",
      { spec: { activeDeadlineSeconds: 1 }, status: { conditions: failed } },
      2,
      true,
    ],
    ["not with one that waits", { status: { active: 1 } }, 1, false],
    ["not with one that has failed", { status: { failed: 1, conditions: failed } }, 1, false],
    [
      "not with one that is being counted",
      { status: { uncountedTerminatedPods: { failed: ["u"] } } },
      1,
      false,
    ],
    ["not surely after an edit", {}, 2, false],
    [
      "not surely after a suspension",
      { status: { conditions: [{ type: "Suspended", status: "False" }] } },
      1,
      false,
    ],
    ["not surely if it ignores some", { spec: ignore }, 1, false],
    ["not surely under another controller", { spec: { managedBy: "example.com/queue" } }, 1, false],
  ])("%s", (_, { spec = {}, status = {} }, generation, isPodless) => {
    const job = { ...aJob(), metadata: { ...aJob().metadata, generation }, spec, status };
    const found = [job, keptOfJob(job)].map((one) => viewOf(one).podless === true);
    expect(found).toEqual([isPodless, isPodless]);
  });
});
