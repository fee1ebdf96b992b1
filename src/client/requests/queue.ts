/** The one write that asks for a backfill or a retry, or cancels some. */
import { BACKFILL_ANNOTATION, QUEUED_REQUEST_PREFIX } from "../../api/names.ts";
import type { RequestStatus } from "../../api/status.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { hash32 } from "../../base/hash.ts";
import { present } from "../../base/present.ts";
import { Refusal, type Change } from "../../domain/requests/change.ts";
import { backfillOf, backfillOfFields } from "../../domain/requests/annotations.ts";
import {
  MAX_QUEUED_REQUESTS,
  queuedRequests,
  type QueuedBackfill,
} from "../../domain/requests/queued-request.ts";
import { isOfList } from "../../domain/requests/accept.ts";
import { namedBackfill, unacceptedBackfills } from "../../domain/requests/open.ts";
import {
  isCancellable,
  isOpenRequest,
  MAX_OPEN_REQUESTS,
  requestName,
} from "../../domain/ledger/request-queue.ts";
import { requestStatus } from "../../domain/requests/status.ts";
import { specText } from "../../domain/schedule/spec.ts";
import { commandFor } from "../text/reader.ts";
import { here } from "../advice/fleet.ts";
import { knownLedger, lacksQueue, shownRequests } from "../facts/requests.ts";
import { outcomeText, rangeText } from "../advice/requests.ts";
import type { Seen } from "../facts/records.ts";
import type { Annotations } from "./manual-runs.ts";
import type { BackfillRepeats } from "../periods/repeats.ts";

export type WantedRuns = Omit<QueuedBackfill, "uid" | "schedule" | "token" | "upstream">;

export interface RunsChange extends Change {
  /** Absent if it was asked for before. */
  asked?: QueuedBackfill;
  /** Of a single retry. With `@every`, the range of the request begins before it. */
  tick?: number;
  /** Only a new backfill has them. */
  repeats?: BackfillRepeats;
}

const rangeFields = ({ id, from, to, policy, recorded }: WantedRuns): object => ({
  id,
  from: new Date(from).toISOString(),
  to: new Date(to).toISOString(),
  policy,
  recorded,
});

/** The annotation `backfill`, which is all that releases up to 0.2.0 read. */
export const backfillAnnotations = (wanted: WantedRuns): Annotations => ({
  [BACKFILL_ANNOTATION]: JSON.stringify(rangeFields(wanted)),
});

export const requestAnnotation = (id: string, now: number): string =>
  `${QUEUED_REQUEST_PREFIX}${Math.floor(now)}-${hash32(id).toString(36)}`;

/** Their names come before those of all requests, so the operator reads them first. */
const cancellations = (
  { metadata: { uid } }: LockedCronJob,
  requests: readonly { id: string }[],
): Annotations =>
  Object.fromEntries(
    requests.map(({ id }) => [requestAnnotation(id, 0), JSON.stringify({ uid, cancel: id })]),
  );

/**
 * The annotation `backfill` gets the request too, unless it has an open one. So people can remove it to cancel.
 * @param token default: that of the ledger
 * @throws Refusal when the operator has no room for it
 */
export function queueRequested(
  seen: Seen,
  wanted: WantedRuns,
  now: number,
  token = seen.ledger?.token,
): Required<Pick<RunsChange, "asked" | "body">> {
  const { object } = seen;
  const { id, retry, downstream, onlyOpen, times, unfinished } = wanted;
  if (backfillOfFields({ ...rangeFields(wanted) }) === undefined)
    throw new Refusal(`--id has ${id.length} characters. Use at most 253`);
  const own = present({
    uid: object.metadata.uid,
    schedule: hash32(specText(object.spec)),
    token,
    retry,
    downstream,
    onlyOpen,
    times,
    unfinished,
  });
  const asked = { ...wanted, ...own };
  const named = shownRequests(seen).find(
    (one) => isOpenRequest(one) && one.id === namedBackfill(object)?.id,
  );
  if (lacksQueue(object)) {
    refuseWithoutQueue(object, wanted, named);
    return { asked, body: { annotations: backfillAnnotations(wanted), isExact: true } };
  }
  refuseFull(seen);
  const queued = {
    [requestAnnotation(id, now)]: JSON.stringify({ ...rangeFields(wanted), ...own }),
  };
  // Releases up to 0.2.0 would run each time of the range.
  if (named !== undefined || isOfList(wanted)) return { asked, body: { annotations: queued } };
  // The operator may not have seen that the annotation was removed, and would not see it after this write.
  const removed = backfillOf(object) === undefined ? cancellations(object, ownRequests(seen)) : {};
  return {
    asked,
    body: { annotations: { ...removed, ...queued, ...backfillAnnotations(wanted) }, isExact: true },
  };
}

/** Those that a removal of the annotation `backfill` cancels. */
function ownRequests(seen: Seen): { id: string }[] {
  const ledger = knownLedger(seen);
  const accepted = (ledger.requests ?? []).filter(
    (one) => isCancellable(one) && one.source !== "Upstream" && one.source !== "List",
  );
  return [...accepted, ...unacceptedBackfills(seen.object, ledger).filter((one) => !isOfList(one))];
}

export const OLDER = "the operator or its CRD is of release 0.2.0 or older";

function refuseWithoutQueue(
  object: LockedCronJob,
  wanted: WantedRuns,
  open: RequestStatus | undefined,
): void {
  if (isOfList(wanted))
    throw new Refusal(`${OLDER}, and cannot take --all. Upgrade it, or name one time with --run`);
  if (wanted.downstream)
    throw new Refusal(
      `${OLDER}, and cannot take --downstream from this command. Upgrade it, or use the command of its release`,
    );
  if (open === undefined) return;
  throw new Refusal(
    `backfill ${open.id} has still to start runs, and ${OLDER}, which takes one at a time. Wait for it, or cancel it: ${cancelCommand(object, open.id)}`,
  );
}

export function refuseFull(seen: Seen): void {
  const { object } = seen;
  const open = shownRequests(seen).filter(isOpenRequest);
  if (open.length < MAX_OPEN_REQUESTS && queuedRequests(object).length < MAX_QUEUED_REQUESTS)
    return;
  throw new Refusal(
    `${object.metadata.name}: ${MAX_OPEN_REQUESTS} backfills and retries wait already, which is the limit. To see why: ${commandFor(object.metadata, "status")}`,
  );
}

export const cancelCommand = ({ metadata }: LockedCronJob, id: string): string =>
  commandFor(metadata, "cancel", ...(id.startsWith("-") ? [`--id=${id}`] : ["--id", id]));

export interface Cancel {
  id?: string | undefined;
  all?: boolean;
  /** The ids of its requests that are done here, and that a job after it has still to finish. */
  openLater?: readonly string[];
}

/** @throws Refusal when it is not clear which request is meant */
export function cancelRequested(
  seen: Seen,
  { id, all, openLater = [] }: Cancel,
): Change & { ids: string[] } {
  const [{ object }, ledger] = [seen, knownLedger(seen)];
  const { name } = object.metadata;
  const later = (ledger.requests ?? []).filter(
    (one) => !isOpenRequest(one) && isCancellable(one) && openLater.includes(one.id),
  );
  const open = [
    ...later.map((one) => requestStatus(ledger, one)),
    ...shownRequests(seen).filter(isOpenRequest),
  ];
  const meant = open.filter((one) => id === undefined || one.id === id);
  if (meant.length === 0) {
    const outcome =
      id === undefined ? `no backfill or retry is open${here(object)}` : outcomeText(seen, id);
    if (outcome !== undefined) return { ids: [], text: `nothing to cancel: ${outcome}` };
    throw new Refusal(
      `--id: "${id}" is no request of ${name}${here(object)}. To list them: ${commandFor(object.metadata, "status")}`,
    );
  }
  if (meant.length > 1 && all !== true) {
    const lines = meant
      .map((one) => `\n  ${requestName(one)}: ${rangeText(seen.object, one)}`)
      .join("");
    throw new Refusal(
      `${name} has ${meant.length} open requests:${lines}\nChoose one with --id ID, or cancel all: ${commandFor(object.metadata, "cancel", "--all")}`,
    );
  }
  const body = lacksQueue(object)
    ? ({ annotations: { [BACKFILL_ANNOTATION]: null }, isExact: true } as const)
    : { annotations: cancellations(object, meant) };
  const further = meant.some(({ downstream }) => downstream) ? ", also in the jobs after it" : "";
  return {
    ids: meant.map((one) => one.id),
    text: `cancellation requested for ${meant.map(requestName).join(", ")}${further}`,
    body,
  };
}
