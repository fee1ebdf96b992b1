/** Stops the scheduled runs of a LockedCronJob. */
import type { LockedCronJob } from "../../api/types.ts";
import { present } from "../../base/present.ts";
import { rfc3339 } from "../../base/text.ts";
import { Refusal, type Change } from "../../domain/requests/change.ts";
import { MAX_PAUSES } from "../../domain/suspend/commanded.ts";
import { MAX_NOTE, shownNote } from "../../domain/suspend/note.ts";
import { isPaused } from "../../domain/suspend/pause.ts";
import type { JobPause } from "../../domain/suspend/suspension.ts";
import { isUnderWay } from "../../domain/objects/move-mark.ts";
import { withoutUs } from "../advice/fleet.ts";
import { underWay } from "../advice/move.ts";
import { ownPauses } from "../facts/pauses.ts";
import { deadlineSentences } from "../forecast/deadlines.ts";
import type { Surroundings } from "../forecast/forecast.ts";
import { plannedSentences, suspensionSentences } from "../forecast/resume.ts";
import { commandFor } from "../text/reader.ts";
import type { PauseWindow } from "../time/window.ts";
import { spanAndWhy } from "../view/pauses.ts";
import { changed, foreseen, parts, pauseAnnotation } from "./pause-request.ts";

export const isNote = (text: string): boolean => shownNote(text) === text;
export const NOTE_FORM = `write one line of at most ${MAX_NOTE} characters`;

export interface WantedPause extends PauseWindow {
  note?: string | undefined;
  /** It was not asked for by name. */
  isBulk?: boolean;
  /** Names this request. */
  id: string;
}

const wholeSecond = (ms: number): number => Math.floor(ms / 1000) * 1000;

/**
 * Adds a pause beside those that the job has. One with the same note, and set in the same way, is the same pause: so a repeated command
 * changes nothing, and a later end replaces the earlier one.
 * @param neighbors the jobs of its namespace, for the deadlines of those that wait for it
 * @throws Refusal
 */
export function suspended(
  object: LockedCronJob,
  wanted: WantedPause,
  now: number,
  around: Surroundings = {},
  neighbors: readonly LockedCronJob[] = [],
): Change {
  const { name } = object.metadata;
  // The CronJob continues in a moment, whatever this reference says.
  if (isUnderWay(object) && object.spec.cronJobRef !== undefined)
    throw new Refusal(`${name}: ${underWay(object)}`);
  const scope = wanted.isBulk ? ("Selection" as const) : ("Job" as const);
  const [from, until] = [wholeSecond(wanted.from ?? 0), wholeSecond(wanted.until)];
  const note = wanted.note || undefined;
  const pause: JobPause = present({ scope, from, until, note });
  const others = ownPauses({ object, ledger: around.ledger }, now).filter(({ id }) => id);
  // Today's pause without an end also covers a colleague's window on Sunday. Only a note tells that the two have one purpose.
  const same = others.filter(
    (one) =>
      one.scope === scope &&
      one.note === note &&
      (note !== undefined || one.from > now === from > now),
  );
  const covers = (a: JobPause, b: JobPause): boolean =>
    a.from <= Math.max(b.from, now) && a.until >= b.until;
  const enough = same.find((one) => covers(one, pause));
  if (enough !== undefined)
    return {
      text: parts(`already suspended${spanAndWhy(object, enough, now)}`, withoutUs(object)),
    };
  const ends = same.filter((one) => covers(pause, one)).flatMap(({ id }) => id ?? []);
  if (others.length - ends.length >= MAX_PAUSES)
    throw new Refusal(
      `${name} has ${MAX_PAUSES} pauses already, which is the limit. To see them: ${commandFor(object.metadata, "status")}`,
    );
  const begins = present({
    scope,
    from: from === 0 ? undefined : rfc3339(from),
    until: until === Infinity ? undefined : rfc3339(until),
    note,
  });
  const annotations = pauseAnnotation({ id: wanted.id, begins, ends });
  return {
    text: suspendedText(changed(object, annotations), pause, now, around, neighbors),
    body: { annotations },
  };
}

/** @param object with the pause */
function suspendedText(
  object: LockedCronJob,
  pause: JobPause,
  now: number,
  around: Surroundings,
  neighbors: readonly LockedCronJob[],
): string {
  const isPlanned = pause.from > now;
  const { activeCount = 0, waiting = [] } = object.status ?? {};
  // A scheduled run that is claimed and waits for its Job is suspended, too.
  const active = activeCount - waiting.filter((one) => one.source === "Schedule" && one.job).length;
  const rest = active === 1 ? "1 active run continues" : `${active} active runs continue`;
  const others = ownPauses({ object, ledger: around.ledger }, now).length - 1;
  const job = isPaused(object.spec, object.status) ? undefined : foreseen(object, around, now);
  const first = parts(
    `suspended${spanAndWhy(object, pause, now)}`,
    others > 0 && `it has ${others === 1 ? "another pause" : `${others} other pauses`}, too`,
    active > 0 && !isPlanned && rest,
    withoutUs(object),
  );
  const sentences = job && (isPlanned ? plannedSentences(job, pause) : suspensionSentences(job));
  const deadlines = job ? deadlineSentences(job, pause, neighbors) : [];
  return [first, ...(sentences ?? []), ...deadlines].join("\n");
}
