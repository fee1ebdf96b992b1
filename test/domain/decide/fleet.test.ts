/** In a fleet, a cluster acts only while it has the turn. */
import { describe } from "vitest";
import { TRIGGER_ANNOTATION } from "../../../src/api/names.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import type { Run } from "../../../src/domain/formats/run.ts";
import { nameOf } from "../../../src/domain/fleet/state.ts";
import type { Turn } from "../../../src/domain/formats/turn.ts";
import { AS, aSight, EU, US } from "../../builders/fleet.ts";
import {
  aJobView,
  aLedger,
  anAttempt,
  aRun,
  aStartedRun,
  HOUR,
  MINUTE,
  NOON,
} from "../../../tools/samples/objects.ts";
import {
  checkWhole,
  CLUSTER_PAUSE,
  idle,
  INVALID,
  NOW,
  ONE_PM,
  saying,
  SOON,
  WRONG_CLOCK,
  type Given,
  type Want,
} from "./whole-decisions.ts";

const NAMES = [EU, US, AS];
/** @param others how many of the other two may get runs */
const place = (rank: number, others = 2) => {
  const cluster = NAMES[rank] ?? EU;
  const rest = NAMES.filter((one) => one !== cluster).slice(0, others);
  return { fleet: aSight({ cluster, ready: () => (rank < Infinity ? [cluster, ...rest] : rest) }) };
};

/** The first of three clusters, at this point of turn 4. */
const inFleet = (is: Turn["is"] | undefined, more: Given = {}): Given => ({
  ...place(0),
  ...more,
  spec: { fleet: { prefer: NAMES.map(nameOf) }, ...more.spec },
  stored: { ...(is && { turn: { n: 4, is, from: 0 } }), ...more.stored },
});
const askedFor = (ms: number) => ({ askedForMs: () => ms });
const decided = { stored: { lastTick: NOON } };
const running = { run: aStartedRun(), job: aJobView({ hasLaunchFinalizer: false }) };
const allow = { spec: { concurrencyPolicy: "Allow" } } as const;

const reason = "OtherCluster";
const launch: Want = { do: "launch", tick: NOON, reason: "Due" };
const ask = (more = {}): Want => ({ do: "takeTurn", reason, nextRunAt: ONE_PM, ...more });
const endTurn: Want = { do: "endTurn", reason };
const dropTurn: Want = { do: "dropTurn", reason };
const othersFirst = (ms: number): Want => ({ ...idle(NOW + ms, reason), nextRunAt: ONE_PM });

describe("a LockedCronJob", () => {
  const message = saying("this cluster is in no fleet");
  const event = { reason: "NoFleet", type: "Warning", message, once: message };
  const left = (is: Turn["is"], more: Given = {}) => ({ ...inFleet(is, more), spec: {} });
  checkWhole([
    ["without spec.fleet runs as if the cluster was alone", place(1), launch],
    [
      "with spec.fleet starts nothing in a cluster that is in no fleet",
      { spec: { fleet: {} } },
      { do: "nothing", reason: "NoFleet", event },
    ],
    ["that has left the fleet forgets its last turn", left("over"), dropTurn],
    ["that has left the fleet ends its turn first", left("ours", decided), endTurn],
    [
      "forgets its turn when its cluster has left, too",
      left("ours", { fleet: undefined }),
      dropTurn,
    ],
  ]);
});

describe("a cluster without the turn", () => {
  const trigger = { ...decided, annotations: { [TRIGGER_ANNOTATION]: "t1" } };
  checkWhole([
    ["joins the fleet at once", inFleet(undefined, { ...decided, ...place(1) }), ask()],
    ["joins by its first replica", inFleet(undefined, { rank: 1 }), idle(NOW + 3_000, "StandBy")],
    ["asks for it while a run is active", inFleet("over", running), ask()],
    ["needs none for a Job that may overlap", inFleet("over", { ...running, ...allow }), idle()],
    ["needs none while nothing is due", inFleet("over", decided), idle()],
    ["asks for it when a run is due", inFleet("over"), ask({ message: saying("is due") })],
    [
      "asks for none before most voters have answered, as it may be drained",
      inFleet("over", { fleet: aSight({ hasHeard: () => false }) }),
      othersFirst(250),
    ],
    ["asks at once on any replica if it goes first", inFleet("over", { rank: 1 }), ask()],
    [
      "counts for a missed run only the time since it saw that",
      inFleet("over", { spec: { startingDeadlineSeconds: 0 }, ...askedFor(7) }),
      ask(),
    ],
    [
      "leaves five seconds to each cluster before it",
      inFleet("over", place(2)),
      othersFirst(10_000),
    ],
    [
      "leaves three more seconds to each replica before this one",
      inFleet("over", { ...place(1), rank: 2, ...askedFor(400) }),
      othersFirst(10_600),
    ],
    [
      "asks when the others have had their time",
      inFleet("over", { ...place(1), ...askedFor(5_000) }),
      ask(),
    ],
    [
      "leaves a trigger to no other cluster",
      inFleet("over", { ...trigger, ...place(2) }),
      { do: "takeTurn", reason, message: saying("trigger t1") },
    ],
    [
      "starts no trigger while it is drained",
      inFleet("over", { ...trigger, ...place(Infinity) }),
      { do: "nothing", reason },
    ],
  ]);
});

describe("a cluster that has left a run to another one", () => {
  const since = (ms: number, count: number, rank = 0) =>
    inFleet("over", { ...place(rank), stored: { handedOver: { at: NOW - ms, count } } });
  checkWhole([
    ["goes behind all others for an hour", since(HOUR - 1, 1), othersFirst(15_000)],
    ["keeps its order among such clusters", since(0, 1, 1), othersFirst(20_000)],
    ["waits twice as long each time", since(0, 4), othersFirst(40_000)],
    ["waits five minutes at most", since(0, 20), othersFirst(5 * MINUTE)],
    ["has its place again after the hour", since(HOUR, 20, 1), othersFirst(5_000)],
  ]);
});

describe("a turn", () => {
  const used = { stored: { token: 1 } };
  const second = { ...decided, rank: 1 };
  checkWhole([
    [
      "that was asked for is asked for again",
      inFleet("asked"),
      ask({ at: ONE_PM, nextRunAt: undefined }),
    ],
    [
      "is asked for by the first replica",
      inFleet("asked", { rank: 1 }),
      idle(NOW + 3_000, "StandBy"),
    ],
    ["lets the due run start", inFleet("ours"), launch],
    [
      "lasts while another replica is about to start the run",
      inFleet("ours", { standByMs: 2_000 }),
      idle(NOON + 2_000, "StandBy"),
    ],
    ["lasts while its run excludes the next one", inFleet("ours", { ...running, ...used }), idle()],
    [
      "ends when the Job exists, if runs may overlap",
      inFleet("ours", { ...running, ...allow }),
      endTurn,
    ],
    ["ends when nothing is to do", inFleet("ours", decided), endTurn],
    ["ends after one run, though the next one is due", inFleet("ours", used), endTurn],
    ["is ended by the first replica", inFleet("ours", second), idle(NOW + 3_000)],
    ["that has ended starts nothing more", inFleet("ended"), endTurn],
    [
      "that has ended starts nothing on other replicas",
      inFleet("ended", { rank: 1 }),
      idle(NOW + 500, "StandBy"),
    ],
    [
      "is not ended for a minute by a replica with a wrong clock",
      inFleet("ours", { ...WRONG_CLOCK, ...askedFor(MINUTE - 1) }),
      idle(NOW + 1, "ClockSkew"),
    ],
    ["is ended by it then", inFleet("ours", { ...WRONG_CLOCK, ...askedFor(MINUTE) }), endTurn],
  ]);
});

describe("a cluster that can start nothing", () => {
  const gone = { owner: undefined };
  const deleted: Want = { do: "nothing", reason: "Deleted" };
  checkWhole([
    ["ends its turn when the LockedCronJob is gone", inFleet("ours", gone), endTurn],
    ["ends its turn when the schedule is invalid", inFleet("ours", INVALID), endTurn],
    [
      "ends its turn when finalizers keep its deleted ledger",
      inFleet("ours", {
        ledger: {
          state: "present",
          ledger: aLedger({ turn: { n: 4, is: "ours" } }),
          leaving: ["x/y"],
        },
      }),
      endTurn,
    ],
    ["keeps its turn while a Job runs", inFleet("ours", { ...gone, ...running }), deleted],
    ["has nothing to do without a turn", inFleet("over", gone), deleted],
    ["forgets its turn without a fleet", inFleet("ours", { ...gone, fleet: undefined }), dropTurn],
  ]);
});

describe("a run without a Job", () => {
  const refused = (count: number, more: Partial<Run> = {}): Run =>
    aRun({
      attempts: [anAttempt({ settled: true })],
      refusal: { reason: "Forbidden", message: "quota", retryAt: NOW + 100, count },
      ...more,
    });
  const tried = (n: number): Run =>
    aRun({ attempts: Array.from({ length: n }, (_, i) => anAttempt({ n: i + 1 })) });
  const ours = (run: Run, more: Given = {}) => inFleet("ours", { run, ...more });
  const stored = (fields: Partial<Ledger>) => ({ stored: fields });
  const manual = { manual: { id: "t1", kind: "trigger" } } as const;
  const waiting = { by: "me/1", since: NOON, until: ONE_PM, retryMs: 1_000 };
  const left: Want = { do: "abandon", missed: false, again: true, reason };
  const ends = (why: string, missed: boolean): Want => ({ do: "abandon", reason: why, missed });
  const retried: Want = { do: "takeOver", reason: "RetryAfterRefusal" };
  checkWhole([
    ["is tried again after two refusals", ours(refused(2)), retried, NOW + 100],
    [
      "is left to the others after three",
      ours(refused(3)),
      { ...left, message: saying("cannot create") },
    ],
    [
      "is left after one, if the run before it was left, too",
      ours(refused(1), stored({ handedOver: { at: NOON, count: 1 } })),
      left,
    ],
    [
      "is not left before it was refused",
      ours(aRun(), { fate: "past", ...stored({ handedOver: { at: NOON, count: 1 } }) }),
      { do: "takeOver", reason: "TakeOver" },
    ],
    ["stays when no other cluster may run it", ours(refused(3), place(0, 0)), retried, NOW + 100],
    ["is left when one other cluster may", ours(refused(3), place(0, 1)), left],
    [
      "stays when the turn is not ours",
      inFleet("asked", { run: refused(3), now: NOW + 100 }),
      retried,
    ],
    [
      "stays in a cluster that is in no fleet",
      ours(refused(3), { fleet: undefined }),
      retried,
      NOW + 100,
    ],
    ["gets a third attempt", ours(tried(2)), { do: "takeOver", reason: "TakeOver" }],
    [
      "gets a fourth one only if a dry run works",
      ours(tried(3)),
      { do: "takeOver", reason: "TakeOver", probes: true, at: SOON },
    ],
    ["gets no seventh one, and waits while they may arrive", ours(tried(6)), idle(SOON)],
    ["is left when none of the three can arrive", ours(tried(3), { fate: "past" }), left],
    [
      "is left in a pause of the cluster",
      ours(refused(1), CLUSTER_PAUSE),
      { ...left, message: saying("paused") },
    ],
    [
      "is left in a pause also if it waits for a mutex",
      ours(aRun({ attempts: [], waiting }), CLUSTER_PAUSE),
      left,
    ],
    [
      "stays if it only waits for a mutex",
      ours(aRun({ attempts: [], waiting, lock: { mutexes: ["team/db"] } })),
      { do: "lockMutexes", reason: "Due" },
    ],
    ["ends if it is manual", ours(refused(3, manual)), ends("CreateRefused", false)],
    [
      "ends in a pause if it is manual",
      ours(refused(1, manual), CLUSTER_PAUSE),
      ends("ClusterPaused", false),
    ],
    [
      "is missed when a later run has started",
      ours(refused(3), stored({ lastTick: ONE_PM, lastLaunched: ONE_PM })),
      ends("CreateRefused", true),
    ],
    ["is left when a later time was missed", ours(refused(3), stored({ lastTick: ONE_PM })), left],
    ["is left when the schedule is invalid", ours(refused(3), INVALID), left],
    [
      "stays if it was claimed before the cluster joined",
      ours(refused(3), stored({ turn: { n: 4, is: "ours", from: 1 } })),
      retried,
      NOW + 100,
    ],
    [
      "is left if it is the last one of its schedule",
      ours(refused(3), { spec: { notAfter: "2026-01-01T12:30:00Z" } }),
      left,
    ],
    ["is left when another cluster has taken over", ours(refused(1, { overruled: true })), left],
    [
      "does not count as missed then, also when a later run has started",
      ours(refused(1, { overruled: true }), stored({ lastTick: ONE_PM, lastLaunched: ONE_PM })),
      ends(reason, false),
    ],
  ]);
});
