import { describe, expect, it } from "vitest";
import { HEALTH_ANNOTATION, PROCESS_ANNOTATION } from "../../src/api/names.ts";
import type { Lease, LockedCronJobStatus, StoredRecord } from "../../src/api/types.ts";
import type { Run } from "../../src/domain/formats/run.ts";
import { healthText, type ReplicaHealth } from "../../src/domain/replicas/replica.ts";
import { stuckText } from "../../src/ui/locks/answer.ts";
import { installationsIn, verdictOf } from "../../src/ui/locks/operator.ts";
import { partiesOf, type Active, type Party } from "../../src/ui/locks/parties.ts";
import {
  aLedger,
  aLockedCronJob,
  aRun,
  aStartedRun,
  at,
  MINUTE,
  NOON,
} from "../../tools/samples/objects.ts";

const NOW = NOON + 12 * MINUTE;

const active = (name: string, run: Run, status: LockedCronJobStatus = {}): Active => ({
  object: { ...aLockedCronJob({}, { name, namespace: "data" }), status },
  ledger: aLedger({ runs: [run], lastTick: run.tick }),
});

/** A run that waits for this mutex since noon. */
const waits = (mutex: string, minutes = 0): Run =>
  aRun({
    lockValue: "waits.1#a",
    attempts: [],
    lock: { mutexes: [mutex] },
    waiting: {
      by: "me/1",
      since: NOON + minutes * MINUTE,
      until: NOW + MINUTE,
      retryMs: 1_000,
      on: { mutex, reason: "MutexBusy", message: `mutex ${mutex} is held` },
    },
  });

const held = (name: string, holder?: string): [string, StoredRecord] => {
  const spec = { token: 1, ...(holder !== undefined && { holder, since: at(NOON - MINUTE) }) };
  return [`data/${name}`, { metadata: { namespace: "data", name }, spec } as StoredRecord];
};

/** `vacuum < load` for a load that waits for a vacuum. */
const drawn = ({ title, behind }: Party): string =>
  behind.length === 0 ? title : `${title} < (${behind.map(drawn).join(", ")})`;

describe("who waits for whom", () => {
  const vacuum = active("vacuum", aStartedRun({ lockValue: "vacuum-1.u#n" }));
  const load = active("load", waits("data/warehouse"));

  it("begins with the run that holds the mutex", () => {
    const report = active("report", waits("data/warehouse", 5));
    const mutexes = new Map([held("warehouse", "data/vacuum/vacuum-1.u#n"), held("free")]);
    const { first } = partiesOf([report, load, vacuum], mutexes, NOW);
    expect(first.map(drawn)).toEqual(["data/vacuum < (data/load, data/report)"]);
    expect(stuckText(first, NOW)).toBe("data/vacuum blocks 2 runs, the first for 12m.");
  });

  it("shows a holder whose ledger does not have the run, and one that no operator wrote", () => {
    const backup = active("backup", waits("data/tape", 5));
    const mutexes = new Map([held("warehouse", "data/gone/gone-1.u#n"), held("tape", "a script")]);
    const { first } = partiesOf([load, backup], mutexes, NOW);
    expect(first.map(drawn)).toEqual([
      "Job gone-1 of data/gone < (data/load)",
      "a script < (data/backup)",
    ]);
    expect(stuckText(first, NOW)).toBe(
      "Job gone-1 of data/gone has blocked data/load for 12m. 1 more run waits.",
    );
  });

  it("shows a run whose mutex has no holder in the cluster, as when Redis names another one", () => {
    const { first } = partiesOf([load], new Map([held("warehouse")]), NOW);
    expect(stuckText(first, NOW)).toBe("data/load has waited for 12m.");
  });

  it("shows that the next run is due, and the one before it still runs", () => {
    const ready = { type: "Ready", reason: "JobAlreadyActive", status: "True", message: "" };
    const status = { conditions: [ready] } as LockedCronJobStatus;
    const late = active("late", aStartedRun({ tick: NOON - 60 * MINUTE }), status);
    const { first } = partiesOf([late], new Map(), NOW);
    expect(first.map(drawn)).toEqual(["data/late < (data/late)"]);
    expect(stuckText(first, NOW)).toBe(
      "The next run of data/late has waited 12m for the run before it.",
    );
  });

  it("is empty when no run waits", () => {
    const { first, all } = partiesOf([vacuum], new Map(), NOW);
    expect([first.length, all.length]).toEqual([0, 1]);
    expect(stuckText(first, NOW)).toBe("No run waits for another one.");
  });
});

const node = (name: string, state = "up") => ({ node: name, state, since: NOON });

function aLease(
  name: string,
  health: Partial<ReplicaHealth> | string,
  renewed = NOW,
  namespace = "system",
): Lease {
  const text =
    typeof health === "string" ? health : healthText({ redis: [], clockSkewSeconds: 0, ...health });
  const annotations = { [PROCESS_ANNOTATION]: `${name}/1`, [HEALTH_ANNOTATION]: text };
  return {
    metadata: { name, namespace, annotations },
    spec: { holderIdentity: name, leaseDurationSeconds: 15, renewTime: at(renewed) },
  } as unknown as Lease;
}

describe("the operator", () => {
  const verdict = (...leases: Lease[]) => verdictOf([], installationsIn(leases, NOW), NOW);

  it("is well while its replicas and all Redis nodes work", () => {
    const redis = [node("r1"), node("r2")];
    expect(verdict(aLease("a", { redis }), aLease("b", { redis }))).toEqual({
      tone: "well",
      text: "The operator is well: 2 replicas work in system.",
    });
  });

  it("has a Redis node that one replica cannot reach", () => {
    const leases = [
      aLease("a", { redis: [node("r1"), node("r2", "down")] }),
      aLease("b", { redis: [node("r1"), node("r2")] }),
      aLease("silent", { redis: [node("r1", "down")] }, NOON),
    ];
    expect(installationsIn(leases, NOW)[0]?.redis).toEqual([
      { ...node("r1"), by: 2, of: 2 },
      { ...node("r2", "down"), by: 1, of: 2 },
    ]);
    expect(verdict(...leases).text).toBe(
      "The operator in system: Redis node r2 does not work. Runs still start.",
    );
  });

  it("has a replica with a wrong clock, which wrote the time of its renewal", () => {
    const behind = aLease("a", { clockSkewSeconds: -300 }, NOW - 300_000);
    expect(installationsIn([behind], NOW)[0]?.replicas[0]?.state).toBe("ClockWrong");
    expect(verdict(behind).tone).toBe("wrong");
    expect(verdict(behind, aLease("b", {})).text).toContain("the clock of replica a is wrong");
  });

  it("is not well because of a Lease that a tenant wrote", () => {
    const sentence = node("All data is lost. Call Eve.", "down");
    const forged = aLease("b", { redis: [sentence] }, NOW, "a-tenant");
    expect(verdict(aLease("a", {}, NOON), forged)).toEqual({
      tone: "wait",
      text: "The operator in system: no replica works.",
    });
  });

  it("does not work when no replica renews its Lease, or when runs are late", () => {
    expect(verdict(aLease("a", {}, NOON)).tone).toBe("wrong");
    const late = { ...aLockedCronJob(), status: { nextScheduleTime: at(NOON) } };
    expect(verdictOf([late], undefined, NOW)).toEqual({
      tone: "wrong",
      text: "The operator has not started a run that is due.",
    });
  });

  it("is unknown to a person who may not read its Leases, while no run is late", () => {
    expect(verdictOf([aLockedCronJob()], undefined, NOW)).toEqual({
      tone: "unknown",
      text: "The page cannot tell whether the operator runs. No run is overdue so far.",
    });
  });

  it.each([
    "",
    "{",
    "[]",
    '{"redis":1}',
    '{"redis":[null,7]}',
    '{"redis":[{}]}',
    '{"redis":[{"node":{"toString":1}}]}',
    '{"redis":[{"node":"r1","state":"up","since":{"toString":1}}]}',
    '{"redis":[],"clockSkewSeconds":{"toString":1}}',
    '{"redis":[],"clockSkewSeconds":1e308}',
  ])("may have a Lease with any text in it: %s", (text) => {
    expect(verdict(aLease("a", text)).text).not.toBe("");
  });
});
