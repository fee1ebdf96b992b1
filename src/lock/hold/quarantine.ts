import { quorumOf } from "../quorum.ts";
import type { AcquireResult, NodeVerdict } from "../types.ts";

/** The part of one wait for a lock that went into waiting for new or restarted nodes. The default wait does not count it. */
export type Quarantine = ReturnType<typeof watchQuarantine>;

export function watchQuarantine() {
  let [totalMs, longestMs] = [0, 0];
  let firstAtMs: number | undefined;
  let last = { atMs: 0, leftMs: 0 };
  return {
    /** @param atMs when the try failed, since the start of the wait */
    saw(result: AcquireResult, atMs: number): void {
      const leftMs = result.outcome === "noQuorum" ? quarantineLeftMs(result.perNode) : 0;
      if (leftMs > 0) firstAtMs ??= atMs;
      if (leftMs > 0 || last.leftMs > 0) totalMs += atMs - last.atMs;
      longestMs = Math.max(longestMs, leftMs);
      last = { atMs, leftMs };
    },
    /** Limited by the longest quarantine, so that a node which restarts again and again cannot prolong a wait for ever. */
    waitedMs: () => Math.min(totalMs, (firstAtMs ?? 0) + longestMs),
  };
}

/** 0 when no node is quarantined, or when too many others have failed for a majority. */
export function quarantineLeftMs(perNode: readonly NodeVerdict[]): number {
  const working = perNode.filter((one) => !("reason" in one) || one.reason === "PENDING");
  if (working.length < quorumOf(perNode.length)) return 0;
  const times = working.map((one) => (one.outcome === "quarantined" ? one.remainingMs : 0));
  return Math.max(0, ...times.filter(Number.isFinite));
}
