import { type LockScript, scripts } from "../scripts.ts";
import type { LockEntry, NodeVerdict } from "../types.ts";

/** A question about one key. All nodes share the object, so its text is written only once. */
export interface Request extends LockEntry {
  readonly script: LockScript;
  /** Key and value in one text. The length comes first, so that two pairs are never equal. */
  readonly pair: string;
  /** Its part of KEYS and of ARGV as RESP bulk strings. */
  readonly keyOnWire: string;
  readonly argsOnWire: string;
  /** For a release, on `performance.now()`: afterwards the pair cannot be there. */
  readonly until: number;
}

/** One request on one node. */
export interface NodeOp {
  readonly request: Request;
  /** Called exactly once, sometimes synchronously. */
  readonly settle: (verdict: NodeVerdict) => void;
  /** It can wait for some milliseconds, because other nodes probably decide without it. */
  readonly isSpare?: boolean;
  /** The answer came after `settle` was called with `unknown`. */
  readonly late?: (verdict: NodeVerdict) => void;
}

export function requestOf(script: LockScript, { key, value, leaseMs }: LockEntry): Request {
  return {
    script,
    key,
    value,
    leaseMs,
    pair: `${key.length}:${key}${value}`,
    keyOnWire: bulkString(key),
    until: script === "release" ? performance.now() + leaseMs : 0,
    argsOnWire: bulkString(value) + (isVote(script) ? bulkString(String(leaseMs)) : ""),
  };
}

/** @param at the scheduled time, ms since the epoch */
export function markRequestOf(entry: LockEntry, at: number): Request {
  const argsOnWire = bulkString(entry.value) + bulkString(String(at));
  return { ...requestOf("mark", entry), argsOnWire };
}

/** Whether a yes is a vote. The script of a vote checks the seat of the server. */
export function isVote(script: LockScript): boolean {
  return script === "acquire" || script === "extend" || script === "mark";
}

/** https://redis.io/docs/latest/develop/reference/protocol-spec/#bulk-strings */
function bulkString(text: string): string {
  return `$${Buffer.byteLength(text)}\r\n${text}\r\n`;
}

const BY_SHA = new Map(
  Object.entries(scripts).map(([name, { sha }]) => [name, bulkString("evalsha") + bulkString(sha)]),
);

function beginning(script: LockScript, by: EvalBy): string {
  const bySha = by === "evalsha" ? BY_SHA.get(script) : undefined;
  return bySha ?? bulkString("eval") + bulkString(scripts[script].source);
}

export type EvalBy = "evalsha" | "eval";

/** The first key and the first arguments of every script call, as RESP bulk strings. */
export interface CallHead {
  readonly keyOnWire: string;
  readonly argsOnWire: string;
}

/** The arguments as `forEachKey` in scripts.ts documents them. */
export function callHead(seatKey: string, seat: string, evicted: string, mostMs: number): CallHead {
  return {
    keyOnWire: bulkString(seatKey),
    argsOnWire: [seat, evicted, String(mostMs)].map(bulkString).join(""),
  };
}

/** One script call for many keys, as it goes over the wire. */
export function callOnWire(
  script: LockScript,
  by: EvalBy,
  ops: readonly NodeOp[],
  head: CallHead,
): string {
  const vote = isVote(script);
  let keys = vote ? head.keyOnWire : "";
  let args = vote ? head.argsOnWire : "";
  for (const { request } of ops) {
    keys += request.keyOnWire;
    args += request.argsOnWire;
  }
  // The name, the script and the number of keys; for a vote, the head with its key and three arguments.
  const words = vote ? 7 + 3 * ops.length : 3 + 2 * ops.length;
  const numkeys = bulkString(String(ops.length + Number(vote)));
  return `*${words}\r\n${beginning(script, by)}${numkeys}${keys}${args}`;
}
