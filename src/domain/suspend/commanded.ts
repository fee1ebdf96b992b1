/**
 * The pauses that `lockedcron suspend` sets. They live in the ledger, where no deploy reaches them. A request counts from the moment
 * of its annotation, so a pause at 01:59:59 stops the run of 02:00 before the ledger has it.
 */
import { PAUSE_REQUEST_PREFIX } from "../../api/names.ts";
import type { PauseStatus } from "../../api/status.ts";
import { parseJson } from "../../base/json.ts";
import { present } from "../../base/present.ts";
import { parseTime } from "../../base/text.ts";
import { PAUSE_REQUEST, type Pause, type PauseRequest } from "../formats/pause.ts";
import { fits } from "../formats/schema.ts";
import type { Annotated } from "../objects/annotations.ts";
import { shownNote } from "./note.ts";

/** The ledger of a job, or else its status. */
export interface PauseRecord {
  pauses?: readonly PauseStatus[] | undefined;
}

/** Of one job. Each write of its ledger has them all. */
export const MAX_PAUSES = 20;

export const endOfPause = ({ until }: PauseStatus): number =>
  until === undefined ? Infinity : parseTime(until);

/** The valid ones, also those that the ledger has already. */
export function pauseRequests({ metadata: { annotations } }: Annotated): PauseRequest[] {
  const requests: PauseRequest[] = [];
  for (const name in annotations) {
    if (!name.startsWith(PAUSE_REQUEST_PREFIX)) continue;
    const request = parseJson(annotations[name] ?? "");
    if (fits(PAUSE_REQUEST, request)) requests.push(request);
  }
  return requests;
}

/** The list after these requests, in whichever order they came, and however often. */
export function afterRequests(
  pauses: readonly Pause[],
  requests: readonly PauseRequest[],
  now: number,
): Pause[] {
  const ended = new Set(requests.flatMap(({ ends }) => ends));
  const all = new Map(pauses.map((pause) => [pause.id, pause]));
  for (const { id, begins, user } of requests) {
    if (begins === undefined || all.has(id)) continue;
    const { scope, from, until, note } = begins;
    const texts = { note: shownNote(note ?? "") || undefined, user: user && shownNote(user) };
    all.set(id, present({ id, scope, from, until, ...texts }));
  }
  return [...all.values()].filter((pause) => !ended.has(pause.id) && endOfPause(pause) > now);
}

/** Without the pause of the cluster, which a status lists too. */
export const storedPauses = ({ pauses = [] }: PauseRecord = {}): Pause[] =>
  pauses.filter((pause): pause is Pause => pause.id !== undefined);

/** Those that hold or are planned. */
export function commandedPauses(
  owner: Annotated,
  record: PauseRecord | undefined,
  now: number,
): Pause[] {
  const requests = pauseRequests(owner);
  // Each decision asks several times, and most jobs have none.
  if (record?.pauses === undefined && requests.length === 0) return [];
  return afterRequests(storedPauses(record), requests, now);
}
