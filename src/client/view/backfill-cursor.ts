/** The status shows how far a backfill is seconds later than the ledger. */
import type { LockedCronJob } from "../../api/types.ts";
import { rfc3339 } from "../../base/text.ts";
import type { Seen } from "./runs.ts";

/** The object with the `status.backfill` that its ledger gives. */
export function withBackfillCursor({ object, ledger }: Seen): LockedCronJob {
  if (ledger?.backfill === undefined) return object;
  const { id, cursor } = ledger.backfill;
  return { ...object, status: { ...object.status, backfill: { id, cursor: rfc3339(cursor) } } };
}
