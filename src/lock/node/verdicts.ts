import type { NodeVerdict } from "../types.ts";
import { type NodeFailure, replyReason, safeMessage } from "../reasons.ts";

/** Turns the answers of one node into verdicts. */
export type Verdicts = ReturnType<typeof createVerdicts>;

export function createVerdicts(node: string) {
  const failed =
    (outcome: "unknown" | "unavailable") =>
    ({ reason, message }: NodeFailure): NodeVerdict => ({ node, outcome, reason, message });
  const unknown = failed("unknown");
  const unavailable = failed("unavailable");

  // The usual answers are made once.
  const yes: NodeVerdict = { node, outcome: "yes" };
  const mine: NodeVerdict = { node, outcome: "yes", mine: true };
  const absent: NodeVerdict = { node, outcome: "absent" };

  return {
    /** @param item what a script returned for one key, as scripts.ts documents it */
    of(item: unknown): NodeVerdict {
      if (item === 1) return yes;
      if (item === 2) return mine;
      if (item === 0) return absent;
      const [text, detail] = Array.isArray(item) ? (item as unknown[]) : [];
      if (typeof text === "string" && typeof detail === "number") {
        return { node, outcome: "held", holder: text, pttlMs: detail };
      }
      if (typeof detail === "string") {
        return unavailable({ reason: replyReason(detail), message: safeMessage(detail, []) });
      }
      return unknown({ reason: "PROTOCOL", message: "the answer is not from a lock script" });
    },
    unknown,
    unavailable,
  };
}
