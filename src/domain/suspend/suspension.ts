/** How people stop new runs: of one LockedCronJob by its spec or by a command, or of the whole cluster by the pause Lease. */
import { SUSPEND_NOTE_ANNOTATION, SUSPEND_UNTIL_ANNOTATION } from "../../api/names.ts";
import type { PauseStatus } from "../../api/status.ts";
import type { Lease, LockedCronJob, ObjectMeta } from "../../api/types.ts";
import { orNone, present } from "../../base/present.ts";
import { parseInstant } from "../schedule/index.ts";
import { parseTime, rfc3339 } from "../../base/text.ts";
import { commandedPauses, endOfPause, type PauseRecord } from "./commanded.ts";
import { shownNote } from "./note.ts";

export interface Suspension {
  /** When it ends by itself, ms; Infinity: never. */
  until: number;
  note?: string;
}

/** One of the pauses of a job. `Manifest` stands for spec.suspend and spec.suspendUntil. */
export interface JobPause extends Suspension, Pick<PauseStatus, "id" | "user" | "verified"> {
  scope: PauseStatus["scope"] | "Manifest";
  /** When it begins, ms; 0: it holds, and its beginning is not known. */
  from: number;
}

export type Pausable = Pick<LockedCronJob, "metadata" | "spec" | "status">;

export const asJobPause = (pause: PauseStatus): JobPause => ({
  ...pause,
  from: parseTime(pause.from),
  until: endOfPause(pause),
});

/**
 * The pauses of a job that hold or are planned, by their beginning.
 * @param record the operator has to pass the ledger, because the status follows later
 */
export function pausesOf(
  owner: Pausable,
  now: number,
  record: PauseRecord | undefined = owner.status,
): JobPause[] {
  const pauses = commandedPauses(owner, record, now).map(asJobPause);
  const own = manifestPause(owner, now);
  if (own !== undefined) pauses.unshift({ ...own, scope: "Manifest", from: 0 });
  return pauses.sort((a, b) => a.from - b.from);
}

/**
 * Whether a person has paused the job at this instant; undefined if not. Pauses that overlap count as one: with 01:00 to 02:00 and
 * 01:30 to 03:00, the answer at 01:10 ends at 03:00. It has the note of the pause that ends last.
 */
export function suspensionOf(
  owner: Pausable,
  at: number,
  record?: PauseRecord,
): Suspension | undefined {
  let last: Suspension | undefined;
  for (const { from, until, note } of pausesOf(owner, at, record)) {
    const end = last?.until ?? at;
    if (from <= end && until > end) last = present({ until, note });
  }
  return last;
}

/** Only a person can start its runs again. */
export const isSuspendedForGood = (...facts: Parameters<typeof suspensionOf>): boolean =>
  suspensionOf(...facts)?.until === Infinity;

/** When the next pause begins or ends, ms. */
export const nextPauseChange = (...[owner, now, record]: Parameters<typeof pausesOf>): number =>
  Math.min(...pausesOf(owner, now, record).map(({ from, until }) => (from > now ? from : until)));

function manifestPause({ metadata, spec }: Pausable, now: number): Suspension | undefined {
  const { suspendUntil } = spec;
  const until = suspendUntil === undefined ? 0 : (parseInstant(suspendUntil) ?? Infinity);
  if (spec.suspend !== true) return until > now ? suspension(until, metadata) : undefined;
  // The note of a suspension that has ended by itself says nothing about the next one.
  const isOld = until > 0 && until <= now;
  return isOld ? { until: Infinity } : suspension(Infinity, metadata);
}

/** What the pause Lease says; undefined when there is none, or its time is over. */
export function pauseOf(lease: Lease | undefined, now: number): Suspension | undefined {
  if (lease === undefined) return undefined;
  const end = lease.metadata.annotations?.[SUSPEND_UNTIL_ANNOTATION] ?? "";
  const until = parseInstant(end) ?? Infinity;
  return until > now ? suspension(until, lease.metadata) : undefined;
}

function suspension(until: number, { annotations = {} }: Pick<ObjectMeta, "annotations">) {
  const note = shownNote(annotations[SUSPEND_NOTE_ANNOTATION] ?? "");
  return present({ until, note: note === "" ? undefined : note });
}

/** status.pauses. Tenants may not read the Lease, so they learn of the cluster's pause here. */
export function pausesStatus(
  { owner, ledger, now }: { owner: Pausable; ledger: PauseRecord | undefined; now: number },
  clusterPause: Suspension | undefined,
): PauseStatus[] | undefined {
  const own = commandedPauses(owner, ledger ?? owner.status, now);
  if (clusterPause === undefined) return orNone(own);
  const { until, note } = clusterPause;
  const end = until === Infinity ? undefined : rfc3339(until);
  return [...own, present({ scope: "Cluster" as const, until: end, note })];
}

export const clusterPausedMessage = (pause: Suspension): string =>
  `no run of the cluster starts${untilAndWhy(pause)}: an administrator has paused all of them`;

/** Stands behind a sentence: ` until 2026-01-01T06:00:00Z (note: "database upgrade")`. The quotes show that these are words of a person. */
export function untilAndWhy({ until, note }: Suspension, timeText = rfc3339): string {
  const end = until === Infinity ? "" : ` until ${timeText(until)}`;
  return note === undefined ? end : `${end} (note: ${JSON.stringify(note)})`;
}
