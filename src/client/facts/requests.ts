/** The backfills and retries of a job: those of its ledger or its status, and those that the operator has still to accept. */
import type { RequestStatus } from "../../api/status.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { parseTime } from "../../base/text.ts";
import { downstreamOf } from "../../domain/after/graph.ts";
import { newLedger, type Ledger } from "../../domain/formats/ledger.ts";
import { ticksFrom } from "../../domain/ledger/ledger.ts";
import { toRanges } from "../../domain/formats/period-ranges.ts";
import { manualJobName } from "../../domain/ledger/run-kind.ts";
import { newRequest } from "../../domain/requests/accept.ts";
import {
  pendingBackfills,
  unacceptedBackfills,
  type PendingBackfill,
} from "../../domain/requests/open.ts";
import { asManual, reachedBy, withReached } from "../../domain/ledger/request-queue.ts";
import { requestOfStatus, requestsStatus, requestStatus } from "../../domain/requests/status.ts";
import { writtenTimes } from "./schedule.ts";
import type { Seen } from "./records.ts";

/** The ledger, or what the status tells of it. That has only the next time of each request. */
export function knownLedger({ object: { metadata, status = {} }, ledger }: Seen): Ledger {
  if (ledger !== undefined) return ledger;
  const { id, cursor } = status.backfill ?? {};
  const known = newLedger({
    owner: metadata.uid,
    schedule: "",
    anchor: Math.max(parseTime(status.lastScheduleTime), parseTime(metadata.creationTimestamp)),
    requests: (status.requests ?? []).map((shown) => ({
      ...requestOfStatus(shown),
      periods: toRanges(shown.next === undefined ? [] : [{ tick: parseTime(shown.next) }]),
      ...(shown.downstream && { downstream: { origin: shown.origin ?? metadata.name, jobs: [] } }),
    })),
  });
  return id === undefined ? known : withReached(known, id, parseTime(cursor));
}

export interface OpenBackfill extends PendingBackfill {
  /** The Job of its next run. */
  job: string;
}

/**
 * Those that have still to start a run, in their order.
 * @param now with it, also one whose time has passed and waits for the schedule, as during a suspension
 */
export function openBackfills(seen: Seen, now = 0): OpenBackfill[] {
  const [{ object }, ledger] = [seen, knownLedger(seen)];
  return pendingBackfills(object, ledger, writtenTimes(object))
    .filter((one) => one.next <= Math.max(ticksFrom(ledger), now))
    .map((one) => ({ ...one, job: manualJobName(object.metadata.name, asManual(one), one.next) }));
}

/** As status.requests. Then come those that are not accepted, which are open and have no times. */
export function shownRequests(seen: Seen): RequestStatus[] {
  const [{ object }, ledger] = [seen, knownLedger(seen)];
  const pending = openBackfills(seen, Infinity).map(({ id }) => id);
  const asked = unacceptedBackfills(object, ledger)
    .filter(({ id }) => pending.includes(id) || reachedBy(ledger, id) === undefined)
    .map((one) => requestStatus(newRequest(object, one, 0)));
  return [...(seen.ledger ? requestsStatus(ledger) : (object.status?.requests ?? [])), ...asked];
}

/** The jobs that come after this one, through all steps. Each stands behind those that it waits for. */
export function jobsAfter(
  { metadata: own }: LockedCronJob,
  all: readonly LockedCronJob[],
): LockedCronJob[] {
  const near = all.filter(({ metadata }) => metadata.namespace === own.namespace);
  const names = downstreamOf(
    own.name,
    new Map(near.map(({ metadata, spec }) => [metadata.name, spec])),
  );
  return names.flatMap((name) => near.filter(({ metadata }) => metadata.name === name));
}
