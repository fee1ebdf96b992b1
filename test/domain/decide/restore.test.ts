/** After a restore, and after a job was deleted and created again, the ledger is mended before any other step. */
import { describe } from "vitest";
import { STOP_ANNOTATION, VELERO_LABEL } from "../../../src/api/names.ts";
import { markOf } from "../../../src/domain/restore/mark.ts";
import {
  aJobView,
  aLedger,
  aLockedCronJob,
  aRun,
  at,
  HOUR,
  MINUTE,
  NOON,
} from "../../../tools/samples/objects.ts";
import {
  checkWhole,
  idle,
  NOW,
  saying,
  SOON,
  WRONG_CLOCK,
  type Given,
  type Want,
} from "./whole-decisions.ts";

const mark = markOf(aLedger({ token: 2, lastTick: NOON, lastLaunched: NOON }), 7);
const launch: Want = { do: "launch", tick: NOON, reason: "Due" };
const deleted: Want = { do: "nothing", reason: "Deleted" };

describe("a ledger that has lost versions", () => {
  const restore = (loss: object): Want => ({ do: "restore", reason: "Restored", loss });
  const own = markOf(aLedger(), 0);
  checkWhole([
    ["is moved forward to its checkpoint", { mark }, restore({ mark })],
    [
      "is moved forward before its old claim gets a Job",
      { mark, run: aRun(), fate: "unsent" },
      restore({ mark }),
    ],
    [
      "is moved forward when an administrator declares a restore",
      { declaredAt: NOON },
      restore({ unknownUntil: NOON }),
    ],
    [
      "takes nothing then from a checkpoint that is not ahead",
      { declaredAt: NOON, mark: own },
      restore({ unknownUntil: NOON }),
    ],
    [
      "is left to a replica with a right clock",
      { mark, ...WRONG_CLOCK },
      { ...idle(SOON, "ClockSkew"), message: saying("move the ledger forward") },
    ],
    ["stays as it is when its job is deleted", { mark, owner: undefined }, deleted],
  ]);
});

describe("a ledger that comes from a backup before its job", () => {
  const copied = (copiedAt: number): Given => ({
    ledger: { state: "present", ledger: aLedger(), copiedAt },
  });
  checkWhole([
    [
      "waits ten minutes for it",
      { ...copied(NOON), owner: undefined },
      idle(NOON + 10 * MINUTE, "Restored"),
    ],
    [
      "belongs to a deleted job after that",
      { ...copied(NOW - 10 * MINUTE), owner: undefined },
      deleted,
    ],
    ["is used once the job is there", copied(NOON), launch],
  ]);
});

describe("a job without a ledger", () => {
  const created = { creationTimestamp: at(NOON) };
  const absent = { ledger: { state: "absent" }, owner: aLockedCronJob({}, created) } as const;
  const init: Want = { do: "initLedger", reason: "LedgerMissing" };
  const second = { ...absent, rank: 1, standByMs: 2_000 };
  checkWhole([
    [
      "gives Velero 20 seconds to restore it",
      { ...absent, owner: aLockedCronJob({}, { ...created, labels: { [VELERO_LABEL]: "r1" } }) },
      init,
      NOON + 20_000,
    ],
    [
      "gets it early from the second replica if a predecessor has left a checkpoint",
      { ...second, mark },
      init,
      NOON + 2_000,
    ],
    [
      "gets it early too if a predecessor has left its ledger",
      { ...second, ledger: { state: "orphan", why: "namesake" } },
      { ...init, reason: "LedgerOfNamesake" },
      NOON + 2_000,
    ],
    [
      "gets it at the usual time if its own is empty",
      { ...second, ledger: { state: "orphan", why: "empty", held: false } },
      init,
      NOON + 10_000,
    ],
  ]);
});

describe("a running Job of an earlier job of the same name", () => {
  const job = aJobView({
    name: "report-1",
    runId: "report-1.owner-0",
    ownerUid: "owner-0",
    tick: NOON - HOUR,
    hasLaunchFinalizer: false,
  });
  checkWhole([
    [
      "becomes an active run before the next one starts",
      { job },
      { do: "inherit", job, reason: "JobInherited" },
    ],
  ]);
});

describe("the claim of a deleted job", () => {
  const former = aRun({ tick: NOON - HOUR, formerOwner: "owner-0" });
  const own = aRun({ tick: NOON });
  const gone = { owner: undefined };
  const open: Want = { do: "abandon", missed: false, later: true, reason: "Deleted" };
  const ends = (missed: boolean): Want => ({ do: "abandon", missed, reason: "Deleted" });
  const placeholder: Want = { do: "takeName", reason: "Deleted" };
  const waits: Want = { do: "nothing", reason: "Deleted", at: SOON };
  const decided = { lastTick: NOON };
  const stop = { annotations: { [STOP_ANNOTATION]: own.jobName } };
  checkWhole([
    ["leaves its time to the successor", { run: former, fate: "past" }, open],
    [
      "does so if its own time is the newest that has started",
      { run: former, fate: "past", stored: { lastLaunched: former.tick } },
      open,
    ],
    [
      "is missed if a later run has started",
      { run: former, fate: "past", stored: { lastLaunched: NOON } },
      ends(true),
    ],
    [
      "is missed if the successor has a run",
      { run: former, fate: "past", stored: { runs: [former, own] } },
      ends(true),
    ],
    [
      "is not missed without a successor",
      { ...gone, run: own, fate: "past", stored: { lastLaunched: NOON + HOUR } },
      ends(false),
    ],
    [
      "leaves no time open if it is manual",
      { ...gone, run: aRun({ manual: { id: "t1", kind: "trigger" } }), fate: "past" },
      ends(false),
    ],
    ["waits while a POST of it may arrive", { ...gone, run: own }, waits],
    [
      "waits then also if a later run has started",
      { ...gone, run: own, stored: { lastLaunched: NOON + HOUR } },
      waits,
    ],
    [
      "waits then also if the successor is to get its time",
      { run: former, stored: decided },
      idle(SOON),
    ],
    [
      "gets a placeholder then if other jobs may wait for its mutexes",
      { ...gone, run: aRun({ lock: { mutexes: ["team/db"] } }) },
      placeholder,
    ],
    [
      "gets a placeholder then if its Job would run beside those of the successor",
      { run: former, stored: { lastLaunched: NOON } },
      placeholder,
    ],
    [
      "is not stopped by a request to the successor",
      { ...stop, run: aRun({ formerOwner: "owner-0" }), fate: "past" },
      open,
    ],
  ]);
});
