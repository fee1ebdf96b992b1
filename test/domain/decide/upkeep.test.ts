import { describe, expect, it } from "vitest";
import { Reason } from "../../../src/api/reasons.ts";
import { releaseLedger } from "../../../src/controller/ledger/change.ts";
import { decide, EXTENSIONS } from "../../../src/domain/wiring/decide.ts";
import { upkeepOf } from "../../../src/domain/decide/upkeep.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import { conflict } from "../../builders/client.ts";
import { aContext, aRecord, aStepInput } from "../../builders/context.ts";
import {
  aJobView,
  aLedger,
  aLockedCronJob,
  aRun,
  aStartedRun,
  at,
  HOUR,
  NOON,
} from "../../../tools/samples/objects.ts";
import { aSnapshot } from "../../builders/snapshot.ts";

const old = aJobView({ outcome: "Complete", hasLaunchFinalizer: false });

function look(ledger: Ledger, fields: Parameters<typeof aSnapshot>[0] = {}, held = true) {
  const state = { state: "present", ledger } as const;
  return aSnapshot({ ledger: held ? { ...state, heldInDeletion: true } : state, ...fields });
}

const upkeep = (...args: Parameters<typeof look>) =>
  upkeepOf({
    ...look(...args),
    wait: () => undefined,
    jobsByName: new Map(),
    extensions: EXTENSIONS,
  });

describe("a ledger that was deleted and is held by its finalizer", () => {
  type Case = [
    situation: string,
    ledger: Ledger,
    fields: Parameters<typeof aSnapshot>[0],
    goes: boolean,
  ];
  it.each<Case>([
    ["goes when it is at rest", aLedger(), {}, true],
    ["stays while a run is active", aLedger({ runs: [aStartedRun()] }), {}, false],
    ["stays while a POST may still arrive", aLedger({ runs: [aRun()] }), {}, false],
    [
      "goes with its LockedCronJob as soon as no POST can arrive",
      aLedger({ runs: [aStartedRun()] }),
      { owner: undefined },
      true,
    ],
    [
      "stays without its LockedCronJob while one may",
      aLedger({ runs: [aRun()] }),
      { owner: undefined },
      false,
    ],
    ["is left to the first in line", aLedger(), { rank: 1 }, false],
  ])("%s", (_, ledger, fields, goes) => {
    expect(upkeep(ledger, fields)?.do).toBe(goes ? "releaseLedger" : undefined);
  });

  it("is looked at again by the others: the first in line may have died", () => {
    expect(decide(look(aLedger(), { owner: undefined, rank: 1 }))).toMatchObject({
      do: "nothing",
      at: NOON + 6_000,
    });
  });

  it("is one that was deleted: others stay as they are", () => {
    expect(upkeep(aLedger(), {}, false)).toBeUndefined();
  });

  it("goes after the history is pruned, and neither changes when the next run is due", () => {
    const owner = aLockedCronJob({ successfulJobsHistoryLimit: 0 });
    const rest = aLedger({ lastTick: NOON });
    const at = NOON + HOUR;
    expect(decide(look(rest, { owner, jobs: [old] }))).toMatchObject({ do: "prune", at });
    expect(decide(look(rest))).toMatchObject({ do: "releaseLedger", at });
  });

  it("goes after everything else is done", () => {
    expect(decide(look(aLedger()))).toMatchObject({ do: "launch", reason: Reason.Due });
  });
});

it("history is kept by the first in line", () => {
  const owner = aLockedCronJob({ successfulJobsHistoryLimit: 0 });
  expect(upkeep(aLedger(), { owner, jobs: [old], rank: 1 }, false)).toBeUndefined();
  expect(upkeep(aLedger(), { owner, jobs: [old] }, false)).toMatchObject({
    do: "prune",
    jobs: [old],
  });
});

describe("the release of a ledger", () => {
  const ledger = aLedger({ token: 3, lastTick: NOON, lastLaunched: NOON });
  const told = { token: 3, lastScheduleTime: at(NOON) };

  async function releasing(owner: ReturnType<typeof aLockedCronJob> | undefined, fails = false) {
    const did: string[] = [];
    const context = aContext({
      owners: { read: async () => owner },
      ledgers: {
        async release() {
          did.push("release");
          if (fails) await conflict();
        },
        reserve: async () => aRecord(aLedger()),
        async write(_, made) {
          did.push("create");
          expect(made).toEqual({ ...ledger, token: NOON + 1_000 });
          return aRecord(made);
        },
        read: async () => undefined,
      },
    });
    const result = await releaseLedger(context, aStepInput(ledger));
    return { did, next: result.next };
  }

  it.each<[situation: string, owner: ReturnType<typeof aLockedCronJob> | undefined, did: string[]]>(
    [
      [
        "waits for the status, from which the next ledger may have to be made",
        { ...aLockedCronJob(), status: { ...told, token: 2 } },
        [],
      ],
      [
        "waits for the last tick as well",
        { ...aLockedCronJob(), status: { token: 3, lastScheduleTime: at(NOON - 60_000) } },
        [],
      ],
      ["waits for a status at all", aLockedCronJob(), []],
      [
        "makes a ledger of the same contents at once",
        { ...aLockedCronJob(), status: told },
        ["release", "create"],
      ],
      ["makes none for a LockedCronJob that is gone", undefined, ["release"]],
      ["makes none for a namesake", aLockedCronJob({}, { uid: "owner-2" }), ["release"]],
      [
        "makes none for a LockedCronJob that is going",
        aLockedCronJob({}, { deletionTimestamp: at(NOON) }),
        ["release"],
      ],
    ],
  )("%s", async (_, owner, did) => {
    const result = await releasing(owner);
    expect(result).toEqual({ did, next: did.length === 0 ? "again" : "decide" });
  });

  it("makes none when somebody has written the ledger since", async () => {
    const result = await releasing({ ...aLockedCronJob(), status: told }, true);
    expect(result).toEqual({ did: ["release"], next: "decide" });
  });
});
