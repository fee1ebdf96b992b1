/** spec.pauseAfterFailures, and how a person ends such a pause. */
import { RESUME_ANNOTATION } from "../../api/names.ts";
import type { LockedCronJob, LockedCronJobSpec } from "../../api/types.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { PauseRecord } from "./commanded.ts";
import { suspensionOf, type Pausable } from "./suspension.ts";

/** Where the failures are counted and the pauses listed: the ledger, and the status. */
interface Failures extends PauseRecord {
  consecutiveFailures?: number;
}

/** So many runs in a row have failed that no scheduled run starts. */
export function isPaused(
  { pauseAfterFailures = Infinity }: LockedCronJobSpec,
  { consecutiveFailures = 0 }: Failures = {},
): boolean {
  return consecutiveFailures >= pauseAfterFailures;
}

export const failuresText = (count = 1): string =>
  `the last ${count === 1 ? "run" : `${count} runs`} failed`;

export const pausedText = ({ spec }: LockedCronJob): string =>
  `no scheduled run starts, because ${failuresText(spec.pauseAfterFailures)}`;

/**
 * Until when no scheduled run starts, because a person has suspended it, or it is paused, ms. Infinity: until a person resumes it.
 * undefined: runs start.
 */
export function stoppedUntil(
  owner: Pausable,
  failures: Failures | undefined,
  now: number,
): number | undefined {
  return isPaused(owner.spec, failures) ? Infinity : suspensionOf(owner, now, failures)?.until;
}

/** No scheduled run starts: a person has suspended it, or it is paused. */
export const isStopped = (...facts: Parameters<typeof stoppedUntil>): boolean =>
  stoppedUntil(...facts) !== undefined;

/** Whether the ledger has the mark of this stop. */
export function isMarked({ suspended, suspendedUntil = Infinity }: Ledger, until: number): boolean {
  return suspended === true && suspendedUntil === until;
}

/** The ledger keeps it. */
const MAX_REQUEST = 253;

/** The newest request of a person to go on after failures. */
export function resumeOf({ metadata }: LockedCronJob): string | undefined {
  return metadata.annotations?.[RESUME_ANNOTATION]?.slice(0, MAX_REQUEST) || undefined;
}
