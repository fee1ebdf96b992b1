/** A CronJob allows overlapping runs by default, and a LockedCronJob does not. */
import type { LockedCronJob } from "../../api/types.ts";
import { isUnlimited } from "../../domain/ledger/ledger.ts";

/**
 * undefined if runs cannot overlap, or if the LockedCronJob itself says how many may.
 * @param object after `withReference`
 */
export function overlapText({ spec }: LockedCronJob): string | undefined {
  const { cronJobRef, lock: { mutexes = [], semaphores = [] } = {} } = spec;
  const isExclusive = mutexes.length > 0 || semaphores.some(({ slots }) => slots === 1);
  if (cronJobRef === undefined || !isUnlimited(spec) || isExclusive) return undefined;
  return `Runs may overlap, because CronJob ${cronJobRef.name} has concurrencyPolicy Allow. To prevent that, set Forbid in the CronJob.`;
}
