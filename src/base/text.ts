/** How the operator writes times, errors and long messages. */

/** Whole seconds, as metav1.Time has them. */
export function rfc3339(ms: number): string {
  return new Date(ms).toISOString().replace(/\.\d+Z$/, "Z");
}

/** An RFC 3339 time of a status, ms; 0 when there is none. */
export const parseTime = (text: string | undefined): number => Date.parse(text ?? "") || 0;

/** The message of anything that was thrown. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** The API server allows 32,768. */
const MAX_MESSAGE = 1_024;

/** The API server replaces half a character at the end. Without toWellFormed the status would never look as we wrote it. */
export function cut(message: string): string {
  return clipped(message, MAX_MESSAGE).toWellFormed();
}

/** The beginning of a text, as a copy. A slice would keep the whole text in memory. */
export const clipped = (text: string, length: number): string =>
  text.length <= length ? text : (JSON.parse(JSON.stringify(text.slice(0, length))) as string);

/** `5s`, `12m`, `3h`, `4d`: an age as kubectl shows it; "-" for none. */
export function ago(instant: string | undefined, now: number): string {
  const at = Date.parse(instant ?? "");
  if (Number.isNaN(at)) return "-";
  const age = span(Math.abs(now - at));
  return at > now ? `in ${age}` : age;
}

export function span(ms: number): string {
  const seconds = Math.floor(ms / 1000);
  if (seconds < 120) return `${seconds}s`;
  const minutes = Math.floor(seconds / 60);
  if (minutes < 120) return `${minutes}m`;
  const hours = Math.floor(minutes / 60);
  return hours < 48 ? `${hours}h` : `${Math.floor(hours / 24)}d`;
}

/** `45 s`, `12 min`, `1 h 5 min`, `2 d`: how long something takes, for a sentence. */
export function duration(ms: number): string {
  const seconds = Math.round(ms / 1000);
  if (seconds < 120) return `${seconds} s`;
  const minutes = Math.round(seconds / 60);
  if (minutes < 60) return `${minutes} min`;
  const [hours, rest] = [Math.floor(minutes / 60), minutes % 60];
  if (hours >= 48) return `${Math.round(hours / 24)} d`;
  return rest === 0 ? `${hours} h` : `${hours} h ${rest} min`;
}

/** A character as JSON and YAML escape it. */
export const escapeOf = (character: string): string =>
  `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;

/** One word of a command for a POSIX shell. */
export const shellWord = (text: string): string =>
  /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", String.raw`'\''`)}'`;

/** A value in a message: quoted, and cut where it is long. */
export function quote(value: unknown): string {
  const text = JSON.stringify(value) ?? String(value);
  return text.length > 80 ? `${text.slice(0, 77)}…"` : text;
}

/** Such as `1 run` or `3 runs`. */
export const counted = (count: number, noun: string): string =>
  `${count} ${noun}${count === 1 ? "" : "s"}`;
