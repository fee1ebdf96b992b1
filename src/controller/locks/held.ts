import type { Run } from "../../domain/formats/run.ts";
import { leaseMsOf } from "../../domain/ledger/lock-terms.ts";
import type { Basics } from "../context/context.ts";

/** `maxHold`: lock.atMostSeconds ended it. `taken`: another value has one of its locks. */
export type HoldEnd = "released" | "maxHold" | "taken";

/** Reports how long a run held its locks. @param since corrected clock, ms; undefined when it is not known any more */
export function reportHold(
  context: Basics,
  run: Run,
  since: number | undefined,
  end: HoldEnd,
): void {
  if (since === undefined) return;
  const ms = Math.max(0, context.correctedClock.now() - since);
  context.metrics.lockHold({ end, seconds: ms / 1000, shareOfLease: ms / leaseMsOf(run.lock) });
  if (end !== "taken") context.metrics.lockHeld({ seconds: ms / 1000 });
}
