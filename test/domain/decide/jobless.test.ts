/** When a run without a Job is tried again, and when it is given up. */
import { describe, expect, it } from "vitest";
import { heldByOther } from "../../builders/mutex-queues.ts";
import { STOP_ANNOTATION } from "../../../src/api/names.ts";
import { decide } from "../../../src/domain/wiring/decide.ts";
import type { Run } from "../../../src/domain/formats/run.ts";
import {
  aJobView,
  aLedger,
  anAttempt,
  aRun,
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
  snapshotOf,
  SOON,
  WRONG_CLOCK,
  type Given,
  type Want,
} from "./whole-decisions.ts";

const run = aRun();
const manual = { manual: { id: "t1", kind: "trigger" } } as const;
const mutexes = { lock: { mutexes: ["team/db"] } };
const refusal = {
  reason: "Forbidden",
  message: "quota",
  retryAt: NOON + 5 * 60 * MINUTE,
  count: 1,
};
const refused = (fields: Partial<NonNullable<Run["refusal"]>> = {}, more: Partial<Run> = {}): Run =>
  aRun({ attempts: [anAttempt({ settled: true })], refusal: { ...refusal, ...fields }, ...more });
const deadline = { spec: { startingDeadlineSeconds: 10 } };
const catchUp = (policy: "None" | "All") => ({ spec: { catchUp: { policy } } });
/** Every replica may act from NOW on, after the pause. */
const afterPause = { oursAt: (_: Run, pauseMs = 0) => NOW + pauseMs };
const notYet = { oursAt: () => NOW + 700 };

const takeOver: Want = { do: "takeOver", reason: "TakeOver" };
const retry: Want = { do: "takeOver", reason: "RetryAfterRefusal" };
const missed = (reason: string, more = {}): Want => ({
  do: "abandon",
  missed: true,
  reason,
  ...more,
});

describe("the next attempt", () => {
  const after = (count: number): Given => {
    const attempts = Array.from({ length: count }, (_, i) => anAttempt({ n: i + 1 }));
    return { run: aRun({ attempts }), ...afterPause };
  };
  const second = aRun({ attempts: [anAttempt({ settled: true }), anAttempt({ n: 2 })] });
  checkWhole([
    ["follows one lost answer at once", after(1), takeOver, NOW],
    ["follows two after half a second", after(2), takeOver, NOW + 500],
    [
      "follows three after a second, and names the last",
      after(3),
      { ...takeOver, message: saying("attempt 3 by me/1") },
      NOW + 1_000,
    ],
    ["waits a minute at most", after(20), takeOver, NOW + MINUTE],
    [
      "is sent if it is claimed, and a settled one is not",
      { run: second, fate: "unsent" },
      { do: "send", n: 2, reason: "Due" },
    ],
    ["is not made by a wrong clock", { run, ...WRONG_CLOCK }, idle(SOON, "ClockSkew")],
    ["is not made in a pause of the cluster", { run, ...CLUSTER_PAUSE }, idle(SOON)],
    [
      "is not made without a valid schedule",
      { run, ...INVALID, rank: 1 },
      idle(SOON, "UnparseableSchedule"),
    ],
    [
      "is not added to a ledger that is being deleted",
      { rank: 1, ledger: { state: "present", ledger: aLedger({ runs: [run] }), leaving: ["x/y"] } },
      idle(SOON, "LedgerBlocked"),
    ],
  ]);
});

describe("a refused run is tried again", () => {
  const due = { retryAt: NOW + 100 };
  const open = { attempts: [anAttempt(), anAttempt({ n: 2 }), anAttempt({ n: 3, settled: true })] };
  const atNoon = { at: NOON };
  checkWhole([
    [
      "at its time, and later by later ranks",
      { run: refused(due), standByMs: 75 },
      { ...retry, message: saying("attempt 1 (Forbidden)") },
      NOW + 175,
    ],
    ["whoever made the refused attempt", { run: refused(due), ...notYet }, retry, NOW + 100],
    [
      "only after a pause while a POST may arrive",
      { run: refused(due, open), ...afterPause },
      { ...retry, message: saying("attempt 3 ") },
      NOW + 1_000,
    ],
    ["when it is time, and needs no look before", { run: refused() }, idle()],
    ["or earlier looked at, while a POST may arrive", { run: refused({}, open) }, idle(SOON)],
    ["1.5 seconds before its deadline", { run: refused(atNoon), ...deadline }, retry, NOON + 8_501],
    ["1.5 seconds before a newer run replaces it", { run: refused(atNoon) }, retry, ONE_PM - 1_500],
    ["at its time, if that is earlier", { run: refused({ ...atNoon, ...due }) }, retry, NOW + 100],
    ["only once so late", { run: refused({ at: ONE_PM - 1_500 }), now: ONE_PM - 1 }, idle()],
    [
      "at its time if it is not known when it was refused",
      { run: refused(), now: ONE_PM - 1 },
      idle(),
    ],
    ["also before a manual one gives way", { run: refused(atNoon, manual) }, retry, ONE_PM - 1_500],
    [
      "at its time if later runs wait for it",
      { run: refused(atNoon), ...catchUp("All"), now: ONE_PM - 1 },
      idle(),
    ],
  ]);
});

describe("a run is given up", () => {
  const past = { run, fate: "past" } as const;
  const slow = { ...past, oursAt: () => NOON + 2 * MINUTE };
  const quota = { message: saying("(Forbidden: quota)") };
  const minutely = { spec: { schedule: "@every 10s" } };
  const stop = { annotations: { [STOP_ANNOTATION]: `other, ${run.jobName}` } };
  const placeholder = (why: string) => ({ run, job: aJobView({ placeholder: why }) });
  checkWhole([
    [
      "a millisecond after its deadline",
      { run: refused(), ...deadline },
      missed("TooLate", quota),
      NOON + 10_001,
    ],
    [
      "a minute after its time with catchUp None",
      { run: refused(), ...catchUp("None") },
      missed("NotCaughtUp"),
      NOON + MINUTE + 1,
    ],
    [
      "for catchUp None at the last moment of a longer deadline",
      {
        ...past,
        spec: { ...catchUp("None").spec, startingDeadlineSeconds: 90 },
        now: NOON + 90_000,
      },
      missed("NotCaughtUp", { message: saying("no Job was created") }),
    ],
    [
      "by another replica only after its own had time",
      { ...slow, ...deadline },
      missed("TooLate"),
      NOON + 2 * MINUTE,
    ],
    [
      "for a newer one, when it is refused",
      { run: refused() },
      missed("CreateRefused", quota),
      ONE_PM,
    ],
    [
      "for a newer one, when it is a minute late",
      { ...past, ...minutely, now: NOON + MINUTE },
      missed("Superseded"),
    ],
    ["for no newer one before that", { ...past, ...minutely, now: NOON + MINUTE - 1 }, takeOver],
    [
      "for no newer one when the schedule has ended",
      { ...past, spec: { notAfter: "2026-01-01T12:30:00Z" }, now: ONE_PM },
      takeOver,
    ],
    [
      "for no newer one while the schedule is invalid",
      { run: refused(), ...INVALID, rank: 1, now: ONE_PM },
      idle(ONE_PM + 5_000, "UnparseableSchedule"),
    ],
    ["when a person names it among others", { ...past, ...stop }, missed("StopRequested")],
    [
      "by a placeholder while a POST may arrive",
      { run, ...stop, ...notYet },
      { do: "takeName", reason: "StopRequested" },
      NOW + 700,
    ],
    [
      "later when the placeholder cannot be created",
      { run, ...stop, pausedUntil: () => ONE_PM },
      idle(SOON),
    ],
    [
      "with its own message once the placeholder exists",
      { ...placeholder("StopRequested"), ...stop, ...notYet },
      missed("StopRequested", { message: saying("a person stopped") }),
    ],
    [
      "with a plain message when the reason has gone since",
      placeholder("StopRequested"),
      missed("StopRequested", { message: "no Job was created in time" }),
    ],
    [
      "with its LockedCronJob, and its time stays open for a successor",
      { ...past, owner: undefined },
      { do: "abandon", missed: false, later: true, reason: "Deleted" },
    ],
  ]);
});

describe("when every run is to start, a refused run", () => {
  const all = (one: Run, more: Given = {}): Given => ({
    run: one,
    ...catchUp("All"),
    now: ONE_PM,
    ...more,
  });
  const waits: Want = { do: "nothing", reason: "LaunchInProgress" };
  const edited = (anchor: number, tick: number) =>
    all(refused({}, { tick }), { stored: { anchor } });
  const half = NOON + 30 * MINUTE;
  checkWhole([
    ["holds the later ones back", all(refused()), waits],
    [
      "does so with a lock that has no mutex",
      all(refused({}, { lock: { leaseSeconds: 60 } })),
      waits,
    ],
    ["does so after an edit that keeps its time", edited(half, NOON), waits],
    ["does so if it was claimed after the edit", edited(half - 1, half), waits],
    [
      "gives way after an edit that removes its time",
      edited(half, half),
      missed("ScheduleChanged"),
    ],
    [
      "stays while the edited schedule is invalid",
      { ...edited(half, half), ...INVALID, rank: 1 },
      { do: "nothing", reason: "UnparseableSchedule" },
    ],
    ["gives way if it has a mutex", all(refused({}, mutexes)), missed("CreateRefused")],
    [
      "gives way with the policy Skip",
      all(refused(), { spec: { ...catchUp("All").spec, concurrencyPolicy: "Skip" } }),
      missed("CreateRefused"),
    ],
    [
      "holds nothing back if it is manual and runs may overlap",
      all(refused({}, manual), { spec: { ...catchUp("All").spec, concurrencyPolicy: "Allow" } }),
      { do: "launch", tick: ONE_PM, reason: "Due" },
    ],
  ]);
});

describe("in a suspension, a run without a Job", () => {
  const off = { spec: { suspend: true }, stored: { suspended: true } };
  const late = { now: NOON + MINUTE + 1 };
  const putBack: Want = { do: "abandon", missed: false, later: true, reason: "Suspended" };
  checkWhole([
    ["starts up to a minute after its time", { run, ...off, now: NOON + MINUTE }, takeOver],
    ["is put back after that", { run, ...off, ...late, fate: "past" }, putBack],
    [
      "is looked at again while its POST may arrive",
      { run, ...off, ...late },
      idle(late.now + 5_000, "Suspended"),
    ],
    ["starts at any time if it is manual", { run: aRun(manual), ...off, ...late }, takeOver],
  ]);
});

describe("a run that waits for a mutex", () => {
  const until = NOON + 30_000;
  const on = { mutex: "team/db", reason: "MutexBusy", message: "held" };
  const terms = { by: "me/1", since: NOON, until, retryMs: 1_000 };
  const first = aRun({ ...mutexes, attempts: [], waiting: terms });
  const known = aRun({ ...first, waiting: { ...terms, on } });
  const busy = heldByOther;
  const lock = (reason: string): Want => ({ do: "lockMutexes", reason, message: saying("team/") });
  checkWhole([
    ["takes it when it is free again", { run: known }, lock("Due")],
    ["leaves that to its own replica at first", { run: first, ...notYet }, lock("Due"), NOW + 700],
    ["asks again when its time is over", { run: known, ...busy() }, lock("MutexBusy"), until + 1],
    [
      "asks at once when another mutex is busy",
      { run: { ...known, lock: { mutexes: ["team/b", "team/db"] } }, ...busy("team/b") },
      lock("MutexBusy"),
    ],
    ["may take it at its deadline", { run: first, ...deadline, now: NOON + 10_000 }, lock("Due")],
    [
      "is missed after its deadline",
      { run: first, ...deadline, now: NOON + 10_001 },
      missed("TooLate"),
    ],
    [
      "names the busy mutex also after its deadline",
      { run: first, ...deadline, ...busy(), now: until },
      lock("MutexBusy"),
    ],
    [
      "has no deadline if it is manual",
      { run: { ...first, ...manual }, ...deadline, now: until },
      lock("Due"),
    ],
    ["takes nothing in a pause of the cluster", { run: first, ...CLUSTER_PAUSE }, idle(SOON)],
    ["takes nothing by a wrong clock", { run: first, ...WRONG_CLOCK }, idle(SOON, "ClockSkew")],
    [
      "waits for a valid schedule",
      { run: first, ...INVALID, rank: 1 },
      idle(SOON, "UnparseableSchedule"),
    ],
    [
      "waits for that only until its time is over",
      { run: first, ...INVALID },
      missed("TooLate"),
      until + 1,
    ],
  ]);
});

it("a run whose step has to wait does not hold up the next run", () => {
  const next = aRun({ tick: ONE_PM });
  const given = { stored: { runs: [run, next] }, passOver: new Set([run.runId]) };
  expect(decide(snapshotOf(given))).toMatchObject({ do: "takeOver", run: next });
});
