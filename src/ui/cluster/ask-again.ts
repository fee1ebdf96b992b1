/**
 * No refusal is final. An API server that starts answers 403 until it has read its roles, and a person may get a role while the page is
 * open. The pauses grow, so that a lasting refusal adds little to the audit log.
 */
import { backoffMs } from "../../base/backoff.ts";
import { systemTimers } from "../../base/clock.ts";
import { pause } from "../../kube/transport/waiting.ts";

const FIRST_PAUSE_MS = 1_000;
const LONGEST_PAUSE_MS = 60_000;

/** @param refusals in a row, from 1 */
export const pauseAfterMs = (refusals: number): number =>
  backoffMs(refusals, FIRST_PAUSE_MS, LONGEST_PAUSE_MS);

/**
 * After a refusal: asks until there is an answer. An error is none.
 * @param refused how many refusals there have been in a row
 * @returns undefined if it has ended before
 */
export async function askAgain<T>(
  ask: () => Promise<T | undefined>,
  ended: AbortSignal,
  refused = 1,
): Promise<T | undefined> {
  for (let refusals = refused; ; refusals++) {
    await pause(pauseAfterMs(refusals), systemTimers, ended);
    if (ended.aborted) return undefined;
    const answer = await ask().catch(() => undefined);
    if (answer !== undefined) return ended.aborted ? undefined : answer;
  }
}
