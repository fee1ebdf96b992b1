/** What one sentinel says of its master and of the other sentinels. */
import type { Redis } from "ioredis";
import { NodeError, replyReason } from "../../reasons.ts";
import type { Endpoint } from "../../options/node-config.ts";

/** The server that is the master now. */
export interface Master extends Endpoint {
  /** Changes with each failover. '-' without Sentinel. */
  readonly epoch: string;
}

/** Another sentinel, at the address that it has announced. */
export interface Peer extends Endpoint {
  readonly id: string;
  /** A sentinel cannot tell a peer that has ended from one that is cut off, and forgets neither. */
  readonly isDown: boolean;
  /** The time since its last reply to a ping. At an address that drops packets, it is down only after `down-after-milliseconds`. */
  readonly silentMs: number;
}

export interface View {
  /** Its address, if our user may not ask for its id. */
  readonly id: string;
  /** Its peers know it by `id`, which takes SENTINEL MYID. */
  readonly hasPeerId: boolean;
  /** Undefined while this sentinel leads a failover. */
  readonly master: Master | undefined;
  /** The sentinels that it knows, itself included. It needs their majority for a failover. */
  readonly count: number;
  /** It also needs so many votes. */
  readonly quorum: number;
  /** Undefined if our user may not ask for them, or for its id. */
  readonly peers: readonly Peer[] | undefined;
}

export const SENTINEL_RIGHTS = "+sentinel|master +sentinel|myid +sentinel|sentinels";

/** Sentinel describes a server by pairs of names and values. */
function fieldsOf(answer: unknown): ReadonlyMap<string, string | undefined> {
  const words = Array.isArray(answer) ? (answer as unknown[]).map(String) : [];
  return new Map(words.flatMap((word, i) => (i % 2 === 0 ? [[word, words[i + 1]]] : [])));
}

function masterOf(fields: ReturnType<typeof fieldsOf>): Master | undefined {
  const [host, port] = [fields.get("ip"), Number(fields.get("port"))];
  if (host === undefined || !Number.isInteger(port)) return undefined;
  // This sentinel names the new epoch already, and the old master still.
  if (fields.get("flags")?.includes("failover_in_progress") === true) return undefined;
  return { host, port, epoch: fields.get("config-epoch") ?? "0" };
}

function peerOf(answer: unknown): Peer {
  const fields = fieldsOf(answer);
  return {
    id: fields.get("runid") ?? "",
    host: fields.get("ip") ?? "",
    port: Number(fields.get("port")),
    isDown: /s_down|disconnected/.test(fields.get("flags") ?? ""),
    silentMs: Number(fields.get("last-ok-ping-reply") ?? 0),
  };
}

/** @returns undefined if the server refuses the command or does not have it */
function unlessRefused(answer: Promise<unknown>): Promise<unknown> {
  return answer.catch((error: unknown) => {
    if ((error as Error).name !== "ReplyError") throw error;
    return undefined;
  });
}

/** Redis before 6.2 has no SENTINEL MYID. Its `run_id` tells sentinels apart, too, but its peers know it by another id. */
async function runIdOf(client: Redis): Promise<string | undefined> {
  const info = String(await unlessRefused(client.call("INFO", "server")));
  return /^run_id:(\w+)/m.exec(info)?.[1];
}

/** One round trip. */
export async function readView(client: Redis, masterName: string): Promise<View> {
  const [master, id, others] = await Promise.all([
    client.call("SENTINEL", "MASTER", masterName).catch((error: unknown) => {
      if (replyReason((error as Error).message) !== "NOPERM") throw error;
      throw new NodeError(
        "NOPERM",
        `it does not name the master; give the user ${SENTINEL_RIGHTS}`,
      );
    }),
    unlessRefused(client.call("SENTINEL", "MYID")),
    unlessRefused(client.call("SENTINEL", "SENTINELS", masterName)),
  ]);
  const fields = fieldsOf(master);
  const peers = Array.isArray(others) ? (others as unknown[]).map(peerOf) : undefined;
  const known = typeof id === "string" ? id : await runIdOf(client);
  return {
    id: known ?? `${client.stream.remoteAddress}:${client.stream.remotePort}`,
    hasPeerId: typeof id === "string",
    master: masterOf(fields),
    count: 1 + Math.max(Number(fields.get("num-other-sentinels") ?? 0), peers?.length ?? 0),
    quorum: Number(fields.get("quorum") ?? 1),
    // Without its id, it would count again at the address that its peers know.
    peers: known === undefined ? undefined : peers,
  };
}
