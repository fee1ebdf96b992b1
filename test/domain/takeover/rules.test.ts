import { describe, expect, it } from "vitest";
import type { LockedCronJob, LockedCronJobSpec } from "../../../src/api/types.ts";
import type { HeldCronJob } from "../../../src/domain/takeover/hold.ts";
import { decideLabel } from "../../../src/domain/takeover/label.ts";
import { nextLease } from "../../../src/domain/takeover/lease.ts";
import { withReference } from "../../../src/domain/takeover/reference.ts";
import { namesCollide, ownRuleOf } from "../../../src/domain/takeover/rules.ts";

const NOON = Date.parse("2027-01-14T12:00:00Z");
const LABEL = "lockedcron.io/takeover";

const aCronJob = (spec = {}, more = {}, metadata = {}) =>
  ({
    metadata: { name: "report", uid: "c", creationTimestamp: "2027-01-14T11:30:00Z", ...metadata },
    spec: { schedule: "0 12 * * *", ...spec },
    ...more,
  }) as HeldCronJob;

const aReference = (spec: Partial<LockedCronJobSpec> = {}, metadata = {}) =>
  ({
    metadata: { name: "report", uid: "r", ...metadata },
    spec: { cronJobRef: { name: "report", fallback: true }, ...spec },
  }) as LockedCronJob;

it("the page keeps an applied Forbid of an old reference after it has dropped managedFields", () => {
  const fieldsV1 = { "f:spec": { "f:concurrencyPolicy": {} } };
  const stored = aReference(
    { concurrencyPolicy: "Forbid", successfulJobsHistoryLimit: 3, failedJobsHistoryLimit: 1 },
    { managedFields: [{ manager: "helm", operation: "Apply", fieldsV1 }] },
  );
  const status = { cronJob: { name: "report", concurrencyPolicy: "Allow" } } as const;
  const kept = { ...withReference({ ...stored, status }), metadata: aReference().metadata };
  expect(withReference(kept).spec.concurrencyPolicy).toBe("Forbid");
});

describe("a start by the CronJob controller", () => {
  const facts = { ledger: undefined, isClusterPaused: false, now: NOON };

  it.each<[Partial<LockedCronJobSpec>, string | undefined]>([
    [{ concurrencyPolicy: "Forbid", lock: { mutexes: [] }, excludes: [] }, undefined],
    [{ suspendUntil: "2027-01-14T11:00:00Z" }, undefined],
    [{ suspendUntil: "2027-01-14T13:00:00Z" }, "its suspension"],
    [{ lock: { mutexes: ["db"] } }, "spec.lock.mutexes"],
    [{ lock: { atLeastSeconds: 5 } }, "spec.lock.atLeastSeconds"],
    [{ lock: { onQuorumLoss: "Wait" } }, "spec.lock.onQuorumLoss"],
    [{ notAfter: "2028-01-01T00:00:00Z" }, "spec.notAfter"],
    [{ fleet: {} }, "spec.fleet"],
    [{ concurrencyPolicy: "Skip" }, "spec.concurrencyPolicy"],
  ])("with %j breaks the rule %s", (spec, rule) => {
    expect(ownRuleOf(aReference(spec), facts)).toBe(rule);
  });

  it("breaks a pause of the cluster", () => {
    expect(ownRuleOf(aReference(), { ...facts, isClusterPaused: true })).toContain("cluster");
  });

  it.each([
    ["the same name", aCronJob({}, { ttlSeconds: 30 }), true],
    ["another name", aCronJob({}, {}, { name: "other" }), false],
    ["a short TTL", aCronJob({}, { ttlSeconds: 29 }), false],
    ["no history", aCronJob({ failedJobsHistoryLimit: 0 }), false],
    ["an interval", aCronJob({ schedule: "@every 1h" }), false],
  ])("with %s: whether it meets the Job of the operator", (_, cronJob, meets) => {
    expect(namesCollide(aReference(), cronJob)).toBe(meets);
  });
});

describe("the lease of a reference that falls back", () => {
  const expired = { until: NOON - 3_600_000, settled: 0 };
  const at = (seconds: number, lease = expired) =>
    nextLease(aReference(), aCronJob(), lease, NOON + seconds * 1000);

  it("is written only when a time is near, and ends 20 seconds after that time", () => {
    expect([at(-21), at(-20)]).toEqual([undefined, { until: NOON + 20_000, settled: 0 }]);
  });

  it("makes the run wait when the controller may have come in", () => {
    expect(at(1)?.settled).toBe(NOON + 11_000);
  });

  it("costs a time that waits for hours one write in five minutes", () => {
    const lease = { until: NOON + 7_210_000, settled: 0 };
    expect(at(7_200, lease)).toEqual({ until: NOON + 7_500_000, settled: 0 });
  });
});

describe("the label", () => {
  const ownerReferences = [{ kind: "CronJob", uid: "c", controller: true }];
  const stepOf = (labels: object, isNamespaceLabelled: boolean, ...users: LockedCronJob[]) =>
    decideLabel({ cronJob: aCronJob({}, {}, { labels }), users, isNamespaceLabelled, now: NOON })
      ?.do;

  it("leaves the CronJob alone that renews the certificate of Redis", () => {
    const labels = {
      "app.kubernetes.io/part-of": "lockedcron",
      "app.kubernetes.io/component": "credentials",
    };
    expect([stepOf(labels, true), stepOf({}, true)]).toEqual([undefined, "create"]);
  });

  it("neither doubles nor removes a reference that a person wrote", () => {
    const steps = [
      stepOf({}, true, aReference()),
      stepOf({ [LABEL]: "false" }, true, aReference()),
    ];
    expect(steps).toEqual([undefined, undefined]);
  });

  it("gives a CronJob back unless a person has suspended its reference", () => {
    const steps = [false, true].map((suspend) =>
      stepOf({}, false, aReference({ suspend }, { ownerReferences })),
    );
    expect(steps).toEqual(["giveBack", undefined]);
  });
});
