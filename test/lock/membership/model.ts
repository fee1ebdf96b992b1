/**
 * What sentinels know of each other, after sentinel.c of Redis. A sentinel learns a peer only from that peer's own hello, and
 * forgets it only by a reset, or when another id announces its address.
 */
import type { Peer, View } from "../../../src/lock/node/sentinels/view.ts";

/** The default of `down-after-milliseconds`. */
const DOWN_AFTER_MS = 30_000;
const MASTER = { host: "master", port: 6379, epoch: "0" };

export type Side = 0 | 1;

export interface Sentinel {
  readonly id: string;
  readonly port: number;
  side: Side;
  /** By id. */
  readonly peers: Map<string, { readonly port: number; repliedAt: number }>;
}

export interface Model {
  readonly quorum: number;
  now: number;
  running: Sentinel[];
  /** The addresses that refuse a connection which does not reach their sentinel. All others are silent. */
  readonly refusing: Set<number>;
}

export const onSide = ({ running }: Model, side: Side): Sentinel[] =>
  running.filter((one) => one.side === side);

const reaches = ({ running }: Model, { side }: Sentinel, port: number): boolean =>
  running.some((one) => one.port === port && one.side === side);

export const knows = (one: Sentinel, other: Sentinel): boolean =>
  one === other || one.peers.get(other.id)?.port === other.port;

function hearHello({ now }: Model, { peers }: Sentinel, { id, port }: Sentinel): void {
  if (!peers.has(id)) {
    for (const [oldId, old] of peers) if (old.port === port) peers.delete(oldId);
  }
  peers.set(id, { port, repliedAt: now });
}

/** Lets time pass, in which each side exchanges pings, and the hellos that are not late. */
export function pass(model: Model, ms: number, isLate = (): boolean => false): void {
  model.now += ms;
  for (const one of model.running) {
    for (const other of onSide(model, one.side)) {
      if (!knows(one, other) && !isLate()) hearHello(model, one, other);
    }
    for (const peer of one.peers.values()) {
      if (reaches(model, one, peer.port)) peer.repliedAt = model.now;
    }
  }
}

export function viewOf(model: Model, one: Sentinel): View {
  const peers = [...one.peers].map(([id, { port, repliedAt }]): Peer => {
    const silentMs = model.now - repliedAt;
    const isRefused = model.refusing.has(port) && !reaches(model, one, port);
    return { id, host: "sentinel", port, silentMs, isDown: isRefused || silentMs > DOWN_AFTER_MS };
  });
  const { quorum } = model;
  return { id: one.id, hasPeerId: true, master: MASTER, count: 1 + peers.length, quorum, peers };
}
