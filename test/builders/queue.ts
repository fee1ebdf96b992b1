/** Accepted requests. Decisions about the runs of a backfill come after the step that accepts it. */
import { decide, type Snapshot } from "../../src/domain/wiring/decide.ts";
import { ledgerOf } from "../../src/domain/decide/types.ts";
import type { Decision } from "../../src/domain/decide/steps.ts";
import { withAccepted } from "../../src/domain/requests/accept.ts";
import { present } from "./snapshot.ts";
import { HOUR, NOON } from "../../tools/samples/objects.ts";
import type {
  RequestProgress,
  RequestQueue,
  RunRequest,
} from "../../src/domain/formats/request.ts";
import { QUEUED_REQUEST_PREFIX } from "../../src/api/names.ts";
import { type Change } from "../../src/domain/requests/change.ts";

/** The snapshot after the operator has accepted what its annotations ask for. */
export function accepted(snapshot: Snapshot): Snapshot {
  const step = decide(snapshot);
  if (step.do !== "acceptRequest") return snapshot;
  const facts = { ...step, owner: snapshot.owner!, ledger: ledgerOf(snapshot)!, now: snapshot.now };
  return accepted({
    ...snapshot,
    ledger: present(withAccepted({ ...facts, past: [], followers: [] }, step.asked)),
  });
}

export const decideAccepted = (snapshot: Snapshot): Decision => decide(accepted(snapshot));

/** The value of the annotation `request.*` that a command writes. */
export const requestIn = (body: Change["body"]): string =>
  Object.entries(body?.annotations ?? {}).find(([name]) =>
    name.startsWith(QUEUED_REQUEST_PREFIX),
  )?.[1] ?? "";

export const hour = (n: number): number => NOON + n * HOUR;

/** The periods of one hour that end so many hours after noon. */
export const hourly = (...hours: number[]) =>
  hours.map((n) => ({ tick: hour(n), previous: hour(n - 1) }));

/** The fields of a ledger that knows only how far its newest backfill is. */
export const begunUpTo = (
  id: string,
  reached: number,
  state: RequestProgress["state"] = "Open",
): Required<Pick<RequestQueue, "requests" | "lastBackfill">> => ({
  requests: [{ id, state, reached }],
  lastBackfill: id,
});

/** An open backfill of noon. */
export const aRequest = (fields: Partial<RunRequest> = {}): RunRequest => ({
  id: "a",
  kind: "Backfill",
  source: "Command",
  state: "Open",
  at: hour(9),
  from: NOON,
  to: NOON,
  policy: "Forbid",
  periods: [[NOON, HOUR, 1]],
  total: 1,
  ...fields,
});
