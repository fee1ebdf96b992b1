/**
 * Tells when a step is due, and which replica takes it first. A function that answers "not yet" also calls `input.wait`, so that the
 * controller decides again then. It therefore matters whether a condition calls these functions or ends before them.
 */
import { Reason } from "../../api/reasons.ts";
import { nothing, stepId, type Decision } from "./steps.ts";
import type { DecisionInput } from "./types.ts";

/** How often to look at a fact that no watch reports, ms. */
const POLL_MS = 5_000;

/** There is no step now, and no watch reports when there is one. */
export function lookSoon(input: DecisionInput): undefined {
  input.wait(input.now + POLL_MS);
}

/** Whether the time for a step has come. Else look again then. */
export function isTime(input: DecisionInput, at: number): boolean {
  if (input.now < at) input.wait(at);
  return input.now >= at;
}

/** Whether so long has passed since this process first saw `what`. Else look again then. */
export const hasWaited = (input: DecisionInput, what: string, ms: number): boolean =>
  isTime(input, input.now + ms - input.askedForMs(what));

/** The step; undefined while it has a pause, because it has failed or found nothing. */
export function unlessPaused(input: DecisionInput, step: Decision): Decision | undefined {
  return isTime(input, input.pausedUntil?.(stepId(step)) ?? 0) ? step : undefined;
}

/** `nothing` while a step that is due since `from` is left to the earlier ranks; undefined when it is this replica's turn. */
export function standBy(input: DecisionInput, from: number, what: string): Decision | undefined {
  if (isTime(input, from + input.standByMs)) return undefined;
  return nothing(Reason.StandBy, `another replica ${what}`);
}

/** How long the second rank leaves a manual request to the first, ms. */
const REQUEST_HEAD_START_MS = 3_000;
/** What each further rank adds, ms. It is short: the replica that replaces a dead one may push the others back by a rank. */
const NEXT_RANK_MS = 400;

/** Whether it is this rank's turn to act on a manual request. */
export function isOurTurn(input: DecisionInput, request: string): boolean {
  const headStartMs = REQUEST_HEAD_START_MS + (input.rank - 1) * NEXT_RANK_MS;
  return input.rank === 0 || hasWaited(input, request, headStartMs);
}
