/** A cluster acts on what the voters say of the job, and tells them what they lack. */
import { describe, expect, it } from "vitest";
import { TRIGGER_ANNOTATION } from "../../../src/api/names.ts";
import { goneAt } from "../../../src/domain/fleet/decide-news.ts";
import { GOES_FIRST } from "../../../src/domain/fleet/state.ts";
import {
  aJobView,
  aLockedCronJob,
  aRun,
  aStartedRun,
  at,
  HOUR,
  NOON,
} from "../../../tools/samples/objects.ts";
import { AS, aSight, EU, US } from "../../builders/fleet.ts";
import { backfill } from "../gates/world.ts";
import { aMember, aPart, DRAINED, newMember, OWNED_BY_OTHER, type Member } from "./members.ts";
import {
  askedFor,
  checkWhole,
  decideOverTime,
  idle,
  INVALID,
  NOW,
  ONE_PM,
  saying,
  snapshotOf,
  SOON,
  WRONG_CLOCK,
  type Given,
  type Want,
} from "./whole-decisions.ts";

const reason = "OtherCluster";
const launch: Want = { do: "launch", tick: NOON, reason: "Due" };
const ask: Want = { do: "takeTurn", reason };
const learn: Want = { do: "learn", reason };
const dropTurn: Want = { do: "dropTurn", reason };
const waits = (ms: number, why = reason): Want => idle(NOW + ms, why);
const decided = { stored: { lastTick: NOON } };
const running = { run: aStartedRun(), job: aJobView({ hasLaunchFinalizer: false }) };
const earlier = aStartedRun({ tick: NOON - HOUR });
const earlierJob = aJobView({
  name: earlier.jobName,
  runId: earlier.runId,
  hasLaunchFinalizer: false,
});
const cutOff = { clusters: { isConnected: () => false } };
const lost = { clusters: { isLost: () => true } };
const second = { spec: { fleet: { prefer: ["us-1", "eu-1"] } } };

describe("while another cluster owns the job, a due run", () => {
  const silentFor = (ms: number) =>
    aMember("over", { ...OWNED_BY_OTHER, clusters: { silentMs: () => ms } });
  const message = saying("cluster us-1");
  const event = { reason: "ClusterSilent", type: "Warning", message, once: message };
  checkWhole([
    [
      "waits, and is looked at again when the owner would be silent for a minute",
      silentFor(20_000),
      { ...waits(40_000), message: "cluster us-1 owns the job", nextRunAt: ONE_PM },
    ],
    [
      "raises a warning when the owner is silent for longer",
      silentFor(60_001),
      { ...waits(5_000, "ClusterSilent"), event },
    ],
    [
      "asks for ownership when the owner is lost",
      aMember("over", { ...OWNED_BY_OTHER, ...lost }),
      ask,
    ],
  ]);
});

describe("a cluster that does not own the job", () => {
  const named = (turn: number, more: Member = {}) =>
    aMember("over", { ...decided, register: { turn, holder: EU }, ...more });
  const invalid: Want = { do: "nothing", reason: "UnparseableSchedule", event: expect.anything() };
  checkWhole([
    ["asks for ownership when it is free", aMember("over"), ask],
    [
      "asks for none without a majority of the voters",
      aMember("over", cutOff),
      idle(ONE_PM, "VotesLost"),
    ],
    [
      "asks for none while another cluster has its name",
      aMember("over", { clusters: { hasTwin: () => true } }),
      idle(ONE_PM, "DuplicateCluster"),
    ],
    [
      "waits for the owner also if it has an active run",
      aMember("over", { ...OWNED_BY_OTHER, ...running }),
      waits(60_000),
    ],
    [
      "learns what the others have decided before it asks",
      aMember("over", { register: { turn: 5 } }),
      learn,
    ],
    [
      "accepts a new term that the voters have given it",
      named(5),
      { ...ask, message: saying("term 5") },
    ],
    [
      "gives the voters five seconds to report the end of its own term",
      named(4, askedFor(1_000)),
      waits(4_000, "StandBy"),
    ],
    [
      "takes its term again if they still name it then",
      named(4, askedFor(5_000)),
      { ...ask, message: saying("term 4") },
    ],
    [
      "accepts a new term also if it can start nothing, so that it can end it",
      named(5, INVALID),
      { ...ask, message: saying("term 5") },
    ],
    ["does not accept its old term then", named(4, INVALID), invalid],
    [
      "does not accept the term of another cluster then",
      aMember("over", { ...INVALID, ...OWNED_BY_OTHER }),
      invalid,
    ],
    ["accepts no term then if it has never joined", { ...named(5, INVALID), stored: {} }, invalid],
  ]);
});

describe("an owner", () => {
  const twoAtOnce = { spec: { concurrencyPolicy: "Allow", maxActiveRuns: 2 } } as const;
  const busy: Member = {
    ...twoAtOnce,
    run: earlier,
    job: earlierJob,
    stored: { token: 1 },
  };
  const idleAndBusy: Member = { ...busy, ...DRAINED, stored: { ...busy.stored, lastTick: NOON } };
  const annotations = { [TRIGGER_ANNOTATION]: JSON.stringify({ id: "t1", policy: "Override" }) };
  const drained: Want = { ...idle(ONE_PM, reason), message: "this cluster is drained" };
  checkWhole([
    [
      "learns of a failover before its claimed run gets a Job",
      aMember("ours", { ...OWNED_BY_OTHER, run: aRun(), fate: "unsent" }),
      learn,
    ],
    [
      "goes on while the voters know of no later term",
      aMember("ours", { register: { turn: 4 } }),
      launch,
    ],
    [
      "goes on when the later term is its own",
      aMember("ours", { register: { turn: 5, holder: EU } }),
      launch,
    ],
    ["keeps the job below maxActiveRuns, also with Allow", aMember("ours", busy), launch],
    ["that is drained starts no further run", aMember("ours", { ...busy, ...DRAINED }), drained],
    ["that is drained starts the run for which it got the job", aMember("ours", DRAINED), launch],
    [
      "that is drained lets its own triggers wait",
      aMember("ours", { ...idleAndBusy, annotations }),
      drained,
    ],
    [
      "that is drained starts a trigger that another cluster has forwarded",
      aMember("ours", { ...idleAndBusy, other: { asks: { id: "t9", policy: "Override" } } }),
      {
        do: "launch",
        reason: "Triggered",
        tick: NOW,
        beside: true,
        manual: { id: "t9", kind: "trigger" },
      },
    ],
    [
      "that is drained still stops a run that the next one replaces",
      aMember("ours", {
        ...busy,
        ...DRAINED,
        spec: { concurrencyPolicy: "Replace" },
        stored: { token: 1 },
      }),
      { do: "stop", reason: "Replaced" },
    ],
    [
      "leaves the end of its term to the replicas before it",
      aMember("ended", { rank: 2, standByMs: 300, ...askedFor(100) }),
      waits(1_200, "StandBy"),
    ],
    [
      "takes over a running Job of a predecessor before it ends its term",
      aMember("ours", {
        ...decided,
        job: { ...earlierJob, runId: `${earlier.jobName}.owner-0`, ownerUid: "owner-0" },
      }),
      {
        do: "inherit",
        reason: "JobInherited",
        job: expect.objectContaining({ name: earlier.jobName }),
      },
    ],
  ]);
});

describe("a job of the same name without spec.fleet gets five seconds to take the job", () => {
  const fresh = { turn: { n: 0 }, register: { turn: 0 } };
  const outsider = { shared: { parts: [aPart(), aPart({ cluster: AS, outside: true })] } };
  checkWhole([
    ["when the register is new", aMember("over", { ...fresh, ...askedFor(1_000) }), waits(4_000)],
    ["and no longer", aMember("over", { ...fresh, ...askedFor(5_000) }), ask],
    ["when another cluster has told of one", aMember("over", outsider), waits(5_000)],
    [
      "but not when it is that of this cluster",
      newMember("over", { other: { cluster: EU, outside: true } }),
      ask,
    ],
    [
      "but not when a lost cluster owns the job",
      aMember("over", { ...outsider, ...OWNED_BY_OTHER, ...lost }),
      ask,
    ],
    [
      "while this cluster creates the register",
      newMember("over", {
        fleet: { ...aSight(), seen: { state: undefined, version: 0, isSure: false } },
      }),
      { do: "tellFleet", reason, at: SOON },
    ],
  ]);

  it("anew when the register was deleted", () => {
    const later = { now: NOW + 60_000 };
    expect(decideOverTime(aMember("over"), aMember("over", { ...fresh, ...later }))).toMatchObject(
      waits(65_000),
    );
  });
});

describe("the order of the clusters", () => {
  const asking = { other: { lastUntil: GOES_FIRST } };
  const bothAsk = [aPart({ cluster: EU, lastUntil: GOES_FIRST }), aPart({ lastUntil: GOES_FIRST })];
  const third = {
    spec: { fleet: { prefer: ["us-1", "as-1", "eu-1"] } },
    shared: { parts: [aPart({ lastUntil: GOES_FIRST }), aPart({ cluster: AS })] },
  };
  const goesLast = { other: { lastUntil: ONE_PM } };
  const pending = (more = {}): Member => ({
    spec: { concurrencyPolicy: "Allow" },
    run: { ...earlier, pending: "no node", ...more },
    job: { ...earlierJob, unready: true },
  });
  checkWhole([
    [
      "gives the cluster before this one more time in a burst",
      aMember("over", { ...second, burstMs: 700 }),
      waits(5_700),
    ],
    [
      "does not hold for a run that was due when its own term ended",
      aMember("over", { ...second, turn: { endedAt: NOON } }),
      ask,
    ],
    [
      "holds for a run that became due after that",
      aMember("over", { ...second, turn: { endedAt: NOON - 1 } }),
      waits(5_000),
    ],
    [
      "holds for the record of a missed run",
      aMember("over", {
        spec: { ...second.spec, startingDeadlineSeconds: 0 },
        turn: { endedAt: NOON },
      }),
      waits(5_000),
    ],
    [
      "does not hold for an edit of the schedule",
      aMember("over", {
        spec: { ...second.spec, schedule: "5 * * * *" },
        stored: { schedule: "old" },
      }),
      ask,
    ],
    [
      "puts this cluster first while a request waits here",
      newMember("over", {
        ...second,
        shared: { parts: bothAsk },
        annotations: backfill(NOON - HOUR, NOON - HOUR),
      }),
      ask,
    ],
    [
      "does not put it first if only the register still says so",
      newMember("over", { ...second, shared: { parts: bothAsk } }),
      { do: "tellFleet", reason: "OtherCluster" },
    ],
    [
      "puts another cluster first while a request waits there",
      aMember("over", { ...asking, rank: 1 }),
      waits(8_000),
    ],
    ["stays for the other clusters then", aMember("over", third), waits(10_000)],
    [
      "passes over a cluster that could not start a run",
      aMember("over", { ...second, ...goesLast }),
      ask,
    ],
    [
      "stays among clusters that all could not",
      aMember("over", {
        ...second,
        ...goesLast,
        rank: 1,
        stored: { handedOver: { at: NOON, count: 1 } },
      }),
      waits(18_000),
    ],
    [
      "puts a cluster last while the pods of its run do not start",
      aMember("over", pending()),
      waits(10_000),
    ],
    [
      "gives it its place again when that run has ended",
      aMember("over", pending({ ended: true, attempts: aRun().attempts })),
      ask,
    ],
  ]);

  it("counts anew after each run in the fleet", () => {
    const seeing = (token: number, now: number) =>
      aMember("over", { ...second, now, shared: { token }, stored: { token: 100 } });
    expect(decideOverTime(seeing(1, NOW), seeing(1, NOW + 5_000))).toMatchObject(ask);
    expect(decideOverTime(seeing(1, NOW), seeing(2, NOW + 5_000))).toMatchObject(waits(10_000));
  });
});

describe("after spec.fleet is removed, a cluster", () => {
  const left = (more: Member, spec = {}): Given => ({
    ...newMember("over", { ...OWNED_BY_OTHER, ...more }),
    spec,
  });
  checkWhole([
    ["waits for the run of another cluster", left({}), waits(60_000)],
    ["leaves when no cluster owns the job", left({ register: { turn: 4 } }), dropTurn],
    [
      "leaves when the owner has no spec.fleet either",
      left({ register: { turn: 5, holder: US, outside: true } }),
      dropTurn,
    ],
    ["leaves when the owner is silent", left({ clusters: { live: () => [EU] } }), dropTurn],
    ["leaves when the owner is lost", left(lost), dropTurn],
    [
      "leaves when it starts no runs anyway",
      left({ stored: { suspended: true } }, { suspend: true }),
      dropTurn,
    ],
    [
      "leaves without the voters, also as the owner",
      { ...newMember("ours", { ...cutOff, ...running }), spec: {} },
      dropTurn,
    ],
  ]);
});

describe("the voters", () => {
  const tell: Want = { do: "tellFleet", reason, nextRunAt: ONE_PM };
  const leave: Want = { do: "leaveFleet", reason };
  const deleted: Want = { do: "nothing", reason: "Deleted" };
  const untold = (more: Member = {}) => newMember("over", { ...decided, ...more });
  const gone = { owner: undefined, shared: { parts: [aPart(), aPart({ cluster: EU })] } };
  const created = aLockedCronJob({ fleet: {} }, { creationTimestamp: at(NOW) });
  checkWhole([
    ["are told that this cluster has the job", untold(), tell],
    ["are told nothing that they know", aMember("over", decided), idle()],
    ["are told by the first replica", untold({ rank: 1 }), waits(3_000, "NotDue")],
    ["are told by the next one after three seconds", untold({ rank: 1, ...askedFor(3_000) }), tell],
    ["are told nothing without a majority", untold(cutOff), idle()],
    [
      "are told nothing by a replica with a wrong clock",
      untold(WRONG_CLOCK),
      idle(SOON, "ClockSkew"),
    ],
    [
      "are told nothing while two clusters have this name",
      untold({ clusters: { hasTwin: () => true } }),
      idle(ONE_PM, "DuplicateCluster"),
    ],
    [
      "are told nothing before the job has a ledger",
      untold({ owner: created, ledger: { state: "absent" }, rank: 1, ...askedFor(3_000) }),
      waits(10_000, "StandBy"),
    ],
    ["are told that the job was deleted here", untold(gone), leave],
    [
      "are told so also when its ledger is gone",
      untold({ ...gone, ledger: { state: "absent" } }),
      leave,
    ],
    ["are told so only once", untold({ owner: undefined }), deleted],
    [
      "are not told so while its last run is active",
      newMember("ours", { ...gone, ...running }),
      deleted,
    ],
    [
      "are not told so if they have no register",
      untold({
        owner: undefined,
        fleet: { ...aSight(), seen: { state: undefined, version: 0, isSure: false } },
      }),
      deleted,
    ],
  ]);
});

it("a deleted job surely starts no run here from now on, or since its ledger was seen to be gone", () => {
  const seen = { owner: undefined, ...askedFor(700.5) };
  expect(goneAt(snapshotOf(seen))).toBe(NOW);
  expect(goneAt(snapshotOf({ ...seen, ledger: { state: "absent" } }))).toBe(NOW - 700);
});
