/** How people stop new runs: of one LockedCronJob by its spec, or of the whole cluster by the pause Lease. */
import { SUSPEND_NOTE_ANNOTATION, SUSPEND_UNTIL_ANNOTATION } from "../../api/names.ts";
import type { Lease, LockedCronJob, ObjectMeta } from "../../api/types.ts";
import { present } from "../../base/present.ts";
import { parseInstant } from "../schedule/index.ts";
import { rfc3339 } from "../../base/text.ts";

export interface Suspension {
  /** When it ends by itself, ms; Infinity: never. */
  until: number;
  note?: string;
}

export const MAX_NOTE = 200;

/** Line ends, control characters, and those that turn the text behind them around. Scripts and emoji need the other invisible ones. */
const UNSAFE = /[\p{Cc}\p{Cs}\p{Zl}\p{Zp}\u202a-\u202e\u2066-\u2069]+/gu;

/** The note as people get to see it. */
export const shownNote = (text: string): string =>
  Array.from(text.slice(0, 2 * MAX_NOTE))
    .slice(0, MAX_NOTE)
    .join("")
    .replaceAll(UNSAFE, " ");

/** undefined while its runs start. */
export function suspensionOf(
  { metadata, spec }: Pick<LockedCronJob, "metadata" | "spec">,
  now: number,
): Suspension | undefined {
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

export const clusterPausedMessage = (pause: Suspension): string =>
  `no run of the cluster starts${untilAndWhy(pause)}: an administrator has paused all of them`;

/** Stands behind a sentence: ` until 2026-01-01T06:00:00Z (note: "database upgrade")`. The quotes show that these are words of a person. */
export function untilAndWhy({ until, note }: Suspension, timeText = rfc3339): string {
  const end = until === Infinity ? "" : ` until ${timeText(until)}`;
  return note === undefined ? end : `${end} (note: ${JSON.stringify(note)})`;
}
