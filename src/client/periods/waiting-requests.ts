/** The periods that backfills and retries have still to start. */
import type { RunPeriod } from "../../domain/formats/period-ranges.ts";
import { requestName, reachedBy } from "../../domain/ledger/request-queue.ts";
import { newRequest, periodsOfAsked } from "../../domain/requests/accept.ts";
import { pendingBackfills, periodsLeft, unacceptedBackfills } from "../../domain/requests/open.ts";
import type { Records } from "../facts/records.ts";
import { writtenTimes } from "../facts/schedule.ts";

/** Each request has a name such as `retry 5f1c`. */
export function waitingRequests({ object, ledger, past }: Records): [string, RunPeriod[]][] {
  const accepted = pendingBackfills(object, ledger, undefined).flatMap(
    ({ request }) => request ?? [],
  );
  const schedule = writtenTimes(object);
  const asked =
    schedule === undefined
      ? []
      : unacceptedBackfills(object, ledger).map((one): [string, RunPeriod[]] => [
          requestName(newRequest(object, one, 0)),
          periodsOfAsked({ owner: object, ledger, past, schedule }, one, reachedBy(ledger, one.id)),
        ]);
  return [
    ...accepted.map((one): [string, RunPeriod[]] => [requestName(one), periodsLeft(one)]),
    ...asked,
  ];
}

export const waitingPeriods = (records: Records): RunPeriod[] =>
  waitingRequests(records).flatMap(([, periods]) => periods);
