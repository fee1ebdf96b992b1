import type { NodeHealth, NodeReason, NodeVerdict } from "./types.ts";

/** Why a node does not answer or vote. Safe to log. */
export interface NodeFailure {
  readonly reason: NodeReason;
  /** One short line without secrets. */
  readonly message: string;
}

export const ENDED: NodeFailure = {
  reason: "ECONNRESET",
  message: "the server closed the connection",
};

export const CLOSED: NodeFailure = { reason: "CLOSED", message: "the lock was closed" };

/** The lock was closed, so another try cannot help. */
export function isClosed(nodes: readonly (NodeVerdict | NodeHealth)[]): boolean {
  return nodes.some((node) => "reason" in node && node.reason === CLOSED.reason);
}

/** A name has no address, or sentinels lead to no majority. The configuration is wrong, or pods are away, or DNS fails. */
export const OUT_OF_REACH = /^(ENOTFOUND|EAI_AGAIN|MINORITY)$/;

/** Reasons that need another configuration, of this process or of the node. Waiting does not help. */
export const MISCONFIGURED =
  /^(CLUSTER|READONLY|PROTOCOL|NOPERM|NOAUTH|WRONGPASS|NOCOMMAND|PASSWORDFILE|TLSFILE|NOMASTER|EVICTION|DUPLICATE|NODELIST|NOREPLICAS|ERR_(TLS|SSL)_\w+|\w*(CERT|SELF_SIGNED)\w*)$/;

/** Redis errors that do not start with a useful code. */
const BY_TEXT: readonly (readonly [RegExp, NodeReason])[] = [
  [/\bWRONGPASS\b|invalid password/i, "WRONGPASS"],
  [/\bNOAUTH\b|Authentication required/i, "NOAUTH"],
  [/\bNOPERM\b|user executing the script can't|has no permissions/i, "NOPERM"],
  [/\bWRONGTYPE\b/, "WRONGTYPE"],
  [/\bOOM\b/, "OOM"],
  [/\bREADONLY\b|write against a read only replica/i, "READONLY"],
  [/\bNOREPLICAS\b/, "NOREPLICAS"],
  [/\bMISCONF\b/, "MISCONF"],
  [/\b(MOVED|CLUSTERDOWN|CROSSSLOT|ASK)\b/, "CLUSTER"],
  [/Protocol error|unexpected (first byte|char)|Please report this/i, "PROTOCOL"],
];

const MAX_MESSAGE_LENGTH = 200;

/** One short line without secrets. An "unknown command" error repeats its arguments, so it can hold a password. */
export function safeMessage(text: string, secrets: readonly string[]): string {
  let line = text.replaceAll(/\s+/g, " ").trim();
  for (const secret of secrets) if (secret !== "") line = line.replaceAll(secret, "***");
  return line.length > MAX_MESSAGE_LENGTH ? `${line.slice(0, MAX_MESSAGE_LENGTH - 1)}…` : line;
}

/** The reason in a Redis error. */
export function replyReason(message: string): NodeReason {
  const known = BY_TEXT.find(([pattern]) => pattern.test(message));
  if (known !== undefined) return known[1];
  return /^-?([A-Z]{2,})\b/.exec(message)?.[1] ?? "ERR";
}

/** The reason in an error of a socket, TLS, ioredis or Redis. The error itself may hold arguments, so it ends here. */
export function failureOf(error: unknown, secrets: readonly string[]): NodeFailure {
  const { code, message, name } = error as { code?: unknown; message?: unknown; name?: unknown };
  const text = typeof message === "string" && message !== "" ? message : String(code ?? name);
  // ioredis says it in its own words, for instance after the process was suspended.
  if (/Stream isn't writeable|Connection is closed/.test(text)) return ENDED;
  const reason =
    typeof code === "string" && code !== "" && name !== "ReplyError" ? code : replyReason(text);
  return { reason, message: safeMessage(text, secrets) };
}

/** An error with a known reason. */
export class NodeError extends Error {
  readonly code: NodeReason;

  constructor(code: NodeReason, message: string) {
    super(message);
    this.name = "NodeError";
    this.code = code;
  }
}

/** After these errors the connection is useless: the server is not the same master any more, or refuses the login. */
export const ENDS_CONNECTION = /^(READONLY|MASTERDOWN|NOAUTH|WRONGPASS|CLUSTER|PROTOCOL)$/;
