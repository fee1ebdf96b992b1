/** The manual runs of unknown work that a request for some periods could repeat. */
import type { RunPeriod } from "../../domain/formats/period-ranges.ts";
import { spanOf, within } from "../../domain/formats/span.ts";
import { isOfUnknownWork } from "../../domain/ledger/lines.ts";
import { triggeredJob } from "../../domain/ledger/run-kind.ts";
import { unknownRunsSince, type UnknownRun } from "../../domain/periods/manual-runs.ts";
import { wasDone } from "../../domain/periods/repeats.ts";
import type { Records } from "../facts/records.ts";
import { requestedOfTrigger } from "../../domain/requests/requested.ts";
import { openTriggers } from "../../domain/requests/taken.ts";
import { coverageOf, periodRecordsOf } from "./row.ts";

/**
 * Also a trigger that has still to start, and a Job that no replica has judged yet. The operator holds no request back for such a run,
 * so a retry would wait for its end, and then do the same work.
 */
export function unknownRunsOf(records: Records, periods: readonly RunPeriod[]): UnknownRun[] {
  const pieces = coverageOf(records);
  const undone = periods.filter((period) => !within(pieces, spanOf(period)).every(wasDone));
  if (undone.length === 0) return [];
  const waiting = openTriggers(records.object, records.ledger).map((trigger) => ({
    job: triggeredJob(records.object.metadata.name, trigger.id),
    requested: requestedOfTrigger(trigger.changes),
    isActive: true,
  }));
  return [
    ...unknownRunsSince(periodRecordsOf(records), undone),
    ...waiting.filter(isOfUnknownWork),
    ...(records.unrecorded ?? []).map((job) => ({ job, requested: undefined, isActive: true })),
  ];
}
