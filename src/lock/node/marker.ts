/**
 * Processes that import `lockedcron/lock` of a release up to 0.4.0 have no seats. They keep a marker on each node, and their leases
 * are not limited. One may hold a lock during a rollout, so this file reads what they leave (docs/design/lock.md#markers).
 */
import type { Redis } from "ioredis";
import type { Clock } from "../../base/clock.ts";
import { MARKER_KEY } from "./keys.ts";

/** Their default lease. */
export const MARKER_LEASE_MS = 30_000;

/** Stored as `HISTORY LIST`. A `?` follows while the list replaces another one. */
export interface Marker {
  /** As it is stored; '' when there is none. */
  readonly text: string;
  /** Changes when data were lost. `f.RUN_ID.…`: the list was new under this server process. `a.RUN_ID.…`: it was not. */
  readonly history: string;
  readonly listId: string;
  readonly isPending: boolean;
  /** The longest lease that its users have announced; 0 for none. */
  readonly announcedMs: number;
}

export async function readMarker(client: Redis): Promise<Marker> {
  const [stored, announced] = await Promise.all([
    client.get(MARKER_KEY),
    client.get(`${MARKER_KEY}:lease`),
  ]);
  const text = stored ?? "";
  const [history = "", list = ""] = text.split(" ");
  const [listId, isPending] = [list.replace(/\?$/, ""), list.endsWith("?")];
  return { text, history, listId, isPending, announcedMs: Number(announced) || 0 };
}

/** This server process has had its data since before the first lock. */
export function isFounder({ history }: Marker, runId: string): boolean {
  return history.startsWith(`f.${runId}.`);
}

const SWAP = `if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('SET', KEYS[1], ARGV[2]) end`;

/** Users of the list that the marker had get no more votes there. */
export async function changeList(client: Redis, marker: Marker, list: string): Promise<void> {
  await client.call("EVAL", SWAP, 1, MARKER_KEY, marker.text, `${marker.history} ${list}`);
}

/** Leases of other clients. They are remembered, because the nodes that showed them may lose their data next. */
export type OtherLeases = ReturnType<typeof createOtherLeases>;

/** @param lookMs time between two looks at a node */
export function createOtherLeases(clock: Clock, lookMs: number) {
  const ends = new Map<number, number>();
  return {
    saw: (leaseMs: number): void => void ends.set(leaseMs, clock.monotonic() + leaseMs + lookMs),
    longestMs(): number {
      for (const [leaseMs, end] of ends) if (end < clock.monotonic()) ends.delete(leaseMs);
      return Math.max(0, ...ends.keys());
    },
  };
}
