/** What the ledgers have said of ticks that they did not launch, and whether they had a right to. */
import { Reason } from "../../../src/api/reasons.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import { runOfLine } from "../../../src/domain/formats/past-run.ts";
import { HOUR } from "../../../tools/samples/objects.ts";
import { ledgerOf } from "./describe.ts";
import { once } from "./memo.ts";
import type { Cluster } from "./types.ts";

export const PREVENTED = "a mark prevented a run, and nothing was restored";
export const NO_RESTORE = "a restore is reported, and nothing was restored";
const UNDECIDED = "a tick is recorded as decided before the restore, and was not";

/** The cluster after this version was written. */
export function withRecords(cluster: Cluster, ledger: Ledger | undefined): Cluster {
  if (ledger === undefined) return cluster;
  let next = withOwner(cluster, ledger);
  if (ledger.restore !== undefined && cluster.faults.restored === 0) {
    next = { ...next, broken: NO_RESTORE };
  }
  for (const { tick, reason } of passedOver(ledger)) {
    const { recorded } = next;
    if (recorded.includes(tick)) continue;
    const broken = brokenBy(cluster, tick, reason);
    next = { ...next, recorded: union(recorded, [tick]), ...(broken !== undefined && { broken }) };
  }
  return next;
}

export const union = (ticks: readonly number[], more: readonly number[]): readonly number[] =>
  once(ticks, more.join(), () => [...new Set([...ticks, ...more])].toSorted((a, b) => a - b));

/** A namesake that is given the ledger or the last mark of its predecessor owes what that one owed. */
function withOwner(cluster: Cluster, { owner, formerOwners, anchor }: Ledger): Cluster {
  const { owed, record } = cluster;
  if (owner === owed.owner) return cluster;
  const continues =
    ledgerOf(record)?.owner === owed.owner || formerOwners?.includes(owed.owner) === true;
  return { ...cluster, owed: { owner, since: continues ? owed.since : anchor } };
}

function passedOver(ledger: Ledger): { tick: number; reason: string }[] {
  return once(ledger, "passed over", () =>
    (ledger.past?.lines ?? []).flatMap((line) => {
      const { outcome, tick = 0, count = 1, reason = "" } = runOfLine(line) ?? {};
      if (outcome !== "Missed" && outcome !== "Skipped") return [];
      return Array.from({ length: count }, (_, i) => ({ tick: tick - i * HOUR, reason }));
    }),
  );
}

function brokenBy(cluster: Cluster, tick: number, reason: string): string | undefined {
  const { created, forgotten, faults, owner } = cluster;
  if (reason !== Reason.Restored && reason !== Reason.MayHaveRun) return undefined;
  if (created.some((c) => c.tick === tick) || forgotten.includes(tick)) return undefined;
  // Without any mark, a namesake would not run what was due before its creation.
  if (tick <= Date.parse(owner?.metadata.creationTimestamp ?? "")) return undefined;
  if (faults.restored === 0) return owner === undefined ? undefined : PREVENTED;
  return reason === Reason.Restored ? UNDECIDED : undefined;
}
