/** How far a backfill or a retry is, in words. */
import type { RequestStatus } from "../../api/status.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { jobTime } from "../time/local.ts";
import { parseTime } from "../../base/text.ts";
import type { Seen } from "../facts/records.ts";
import { knownLedger, shownRequests } from "../facts/requests.ts";
import {
  findRequest,
  asManual,
  isOpenRequest,
  requestName,
} from "../../domain/ledger/request-queue.ts";
import { requestStatus } from "../../domain/requests/status.ts";
import { isTaken } from "../../domain/requests/taken.ts";

/** Such as `2 of 5 runs started, 1 skipped`. */
export function progressText({ state, total, remaining, skipped = 0 }: RequestStatus): string {
  if (total === 0) return state === "Open" ? "not in the operator's queue yet" : "no run";
  const started = `${total - remaining - skipped} of ${total} ${total === 1 ? "run" : "runs"} started`;
  return skipped === 0 ? started : `${started}, ${skipped} skipped`;
}

export const rangeText = (
  object: LockedCronJob,
  { from, to }: Pick<RequestStatus, "from" | "to">,
): string => [...new Set([from, to])].map((time) => jobTime(object, parseTime(time))).join(" to ");

/** What has become of the request with this id; undefined when the id is new. */
export function outcomeText(seen: Seen, id: string): string | undefined {
  const [{ object }, ledger] = [seen, knownLedger(seen)];
  const request = findRequest(ledger, id);
  const shown = request ? requestStatus(request) : shownRequests(seen).find((one) => one.id === id);
  if (shown === undefined)
    return isTaken(object, ledger, asManual({ id })) ? `backfill ${id} has ended` : undefined;
  const state = isOpenRequest(shown) ? "is open" : `has ended as ${shown.state}`;
  return [
    `${requestName(shown)} ${state} (${rangeText(object, shown)}: ${progressText(shown)})`,
    shown.message ?? [],
  ]
    .flat()
    .join("\n");
}
