import type { LockedCronJob } from "../../src/api/types.ts";
import { backfillOf } from "../../src/domain/manual/manual.ts";

/**
 * Its status shows the end of its backfill, whose range must end at a scheduled time. The status lags behind the history, and until
 * then a job with the times of another one refuses `retry`.
 */
export function showsNoBackfill(object: LockedCronJob): boolean {
  const { token, waiting, backfill: shown } = object.status ?? {};
  const asked = backfillOf(object);
  if (token === undefined || waiting !== undefined) return false;
  return (
    asked?.ok !== true ||
    (shown?.id === asked.value.id && Date.parse(shown.cursor ?? "") === asked.value.to)
  );
}
