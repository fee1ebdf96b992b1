import { describe, expect, it } from "vitest";
import { HEALTH_ANNOTATION, PROCESS_ANNOTATION } from "../../../src/api/names.ts";
import type { Lease, LockedCronJobSpec } from "../../../src/api/types.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import { healthText } from "../../../src/domain/replicas/replica.ts";
import { gapSign, isInDoubtAfterGap } from "../../../src/domain/restore/gap.ts";
import { NO_TIMES } from "../../../src/domain/schedule/schedule.ts";
import {
  aLedger,
  aLockedCronJob,
  aStartedRun,
  at,
  HOUR,
  NOON,
} from "../../../tools/samples/objects.ts";

const DAY = 24 * HOUR;

function leaseOf({ createdAt = NOON - DAY, renewedAt = NOON, clockSkewSeconds = 0 }): Lease {
  const annotations = {
    [PROCESS_ANNOTATION]: "a/1",
    [HEALTH_ANNOTATION]: healthText({ redis: [], clockSkewSeconds }),
  };
  const metadata = { resourceVersion: "5000", creationTimestamp: at(createdAt), annotations };
  return { metadata, spec: { renewTime: at(renewedAt) } } as unknown as Lease;
}

describe("the sign of a gap", () => {
  it.each([
    ["a bump right after the snapshot", 1e9, 0, "RevisionJumped"],
    ["the writes of a start after a day", 2_000, DAY, "NothingStored"],
    ["the writes of an idle API server", DAY / 10_400, DAY, undefined],
    ["a silence below an hour", 0, HOUR - 1, undefined],
    ["revisions that are nanoseconds", NOON * 1e6, DAY, undefined],
  ])("with %s", (_, writes, afterMs, sign) => {
    expect(
      gapSign(leaseOf({}), BigInt(5_000 + Math.floor(writes)).toString(), NOON + afterMs),
    ).toBe(sign);
  });

  it.each([
    ["a replica whose clock was a day behind", { clockSkewSeconds: -DAY / 1000 }],
    ["a Lease that a tool has just copied", { createdAt: NOON + DAY }],
  ])("does not come from %s", (_, lease) => {
    expect(gapSign(leaseOf(lease), "5010", NOON + DAY)).toBeUndefined();
  });
});

describe("a gap, without a scheduled run that is overdue,", () => {
  const GAP = NOON + DAY;
  const active = { runs: [aStartedRun({ tick: NOON })] };

  it.each<[string, boolean, Partial<Ledger>, Partial<LockedCronJobSpec>?]>([
    ["a run that was active before it", true, active],
    [
      "an automatic retry that was due in it",
      true,
      { retries: [{ id: "1-2", tick: NOON, at: GAP }] },
    ],
    ["a later retry", false, { retries: [{ id: "1-2", tick: NOON, at: GAP + 1 }] }],
    ["a later run", false, { runs: [aStartedRun({ tick: GAP + HOUR })] }],
    ["a ledger that has moved forward since", false, { ...active, token: GAP }],
    ["a job in a fleet", false, active, { fleet: {} }],
  ])("puts %s in doubt: %s", (_, expected, ledger, spec = {}) => {
    const owner = aLockedCronJob({ concurrencyPolicy: "Queue", ...spec });
    expect(isInDoubtAfterGap(owner, aLedger(ledger), NO_TIMES, GAP)).toBe(expected);
  });
});
