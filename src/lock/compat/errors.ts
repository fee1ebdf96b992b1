import * as errors from "../errors.ts";
import type { NodeVerdict } from "../types.ts";
import type { LockConfigCode, LockLostReason } from "./types.ts";

/** @deprecated Use `LockConfigError` of `lockedcron-lock`, and its `field`. */
export class LockConfigError extends errors.LockConfigError {
  readonly code: LockConfigCode;

  constructor(
    code: LockConfigCode,
    field: string,
    message: string,
    perNode: readonly NodeVerdict[] = [],
  ) {
    super(field, message, perNode);
    this.code = code;
  }
}

export interface LockLostError extends Omit<errors.LockLostError, "reason"> {
  readonly reason: LockLostReason;
}
/** @deprecated Use `LockLostError` of `lockedcron-lock`. */
export const LockLostError = errors.LockLostError as new (
  reason: LockLostReason,
  keys: readonly string[],
  perNode?: readonly NodeVerdict[],
) => LockLostError;

/** By the message, which begins with the field. The first match counts. */
const CODES: readonly (readonly [RegExp, LockConfigCode])[] = [
  [/^keys?:/, "BadKey"],
  [/^value:/, "BadValue"],
  [/^leaseMs:/, "BadLease"],
  [/^nodes: is empty/, "NoNodes"],
  [/^nodes: has 2/, "TwoNodes"],
  [/ is the same Redis as /, "DuplicateNode"],
  [/^\S+\](\.url)?:/, "BadUrl"],
];

/** Throws the error again, a LockConfigError with its code. @param perNode given when the nodes are at fault */
export function throwWithCode(error: unknown, perNode?: readonly NodeVerdict[]): never {
  if (!(error instanceof errors.LockConfigError) || error instanceof LockConfigError) throw error;
  const { field, message } = error;
  const code = perNode ? "BadNode" : CODES.find(([pattern]) => pattern.test(message))?.[1];
  const text = message.slice(`${field}: `.length);
  throw new LockConfigError(code ?? "BadOption", field, text, perNode ?? error.perNode);
}
