/** The flag --after of `lockedcron next`. */
import { parseInstant } from "../../../domain/schedule/index.ts";
import { quote } from "../../framework/command.ts";

/** @param _timeZone of the job, or of --time-zone, which is not checked yet */
export function readAfter(
  text: string | undefined,
  _timeZone: string,
  now: number,
): { ok: true; ms: number } | { ok: false; message: string } {
  const ms = text === undefined ? now : parseInstant(text);
  return ms === null
    ? { ok: false, message: `--after: ${quote(text)} is not a time such as 2026-11-30T12:00:00Z` }
    : { ok: true, ms };
}
