/** `lockedcron next --calendar`. Most calls have no calendar, and do not load this. */
import { createReadStream } from "node:fs";
import { buffer } from "node:stream/consumers";
import type { EventChoice } from "../../../api/types.ts";
import { readInWorker } from "../../../calendars/in-worker.ts";
import { decode, isIcs, MAX_FILE_BYTES } from "../../../calendars/files.ts";
import { refusalText, runsOut, warningsOf } from "../../../calendars/report.ts";
import { choose, whyNoneIsChosen, type ExcludedTimes } from "../../../domain/schedule/index.ts";
import { messageOf } from "../../../base/text.ts";

type Answer =
  | { ok: false; message: string }
  /** `warnings` is for the scheduled times after an instant and up to the last one shown, in ms. */
  | { ok: true; times: ExcludedTimes; warnings(after: number, last?: number): string[] };

export async function calendarIn(file: string, choice: EventChoice, now: number): Promise<Answer> {
  let bytes: Uint8Array;
  try {
    // One byte more than allowed shows that it is too large. The rest is not read.
    bytes = await buffer(createReadStream(file, { end: MAX_FILE_BYTES }));
  } catch (error) {
    return { ok: false, message: messageOf(error) };
  }
  const read = await readInWorker({ [file]: bytes }, now);
  if (!read.ok) {
    const isManifest = /^kind:/m.test(decode(bytes).text) && !(isIcs(file) && "line" in read);
    const message = isManifest
      ? `${file} is a manifest. Give a text with one date in a line, or an iCalendar file with the ending .ics. For manifests of jobs and calendars, use -f`
      : refusalText(read);
    return { ok: false, message };
  }
  const { events: all = [] } = read;
  const why = whyNoneIsChosen(all, choice, file);
  if (why !== undefined) return { ok: false, message: `--only ${why}` };
  const { times, endsAt } = choose(all, choice);
  const wayOut = (texts: readonly string[]): string =>
    `To run then, add --except for ${texts.join(" and for ")}`;
  return {
    ok: true,
    times,
    warnings: (after, last = after) =>
      [
        ...warningsOf(all, choice, after, wayOut),
        runsOut(endsAt, last >= endsAt ? last : after) ?? [],
      ]
        .flat()
        .map((text) => `${file} ${text}`),
  };
}
