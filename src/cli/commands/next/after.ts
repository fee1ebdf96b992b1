/** The flag --after of `lockedcron next`. */
import { readTypedTime, timeProblem } from "../../../client/time/read.ts";
import { loadZone } from "../../../domain/schedule/zone.ts";

/**
 * After a day or a month means after its end.
 * @param timeZone of the job, or of --time-zone. A wrong one gets its own error
 */
export function readAfter(
  text: string | undefined,
  timeZone: string,
  now: number,
): { ok: true; ms: number } | { ok: false; message: string } {
  const input = [
    "--after",
    text ?? "now",
    { timeZone: loadZone(timeZone).ok ? timeZone : "UTC", now },
  ] as const;
  const message = timeProblem(...input);
  return message === undefined
    ? { ok: true, ms: readTypedTime(...input).to }
    : { ok: false, message };
}
