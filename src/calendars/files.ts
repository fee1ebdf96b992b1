/** The files of a calendar, and their text. */
import { isUtf8 } from "node:buffer";
import { textOf } from "../base/decode.ts";
import { storedEncoding } from "../domain/migrations/calendar.ts";

/** By their names. Bytes are what `binaryData` of a ConfigMap has, or a file on a disk. */
export type CalendarFiles = Readonly<Record<string, string | Uint8Array>>;

/** Of one file. A ConfigMap holds 1 MiB, so only `lockedcron next` can meet this limit. */
export const MAX_FILE_BYTES = 4 * 1024 * 1024;

export const isIcs = (name: string): boolean => name.toLowerCase().endsWith(".ics");

export const bytesIn = (file: string | Uint8Array): number =>
  typeof file === "string" ? Buffer.byteLength(file) : file.length;

/** `kubectl create configmap --from-file` puts each file that is not UTF-8 into `binaryData`. */
export function filesOf(configMap: {
  data?: Readonly<Record<string, string>> | undefined;
  binaryData?: Readonly<Record<string, string>> | undefined;
}): CalendarFiles {
  const binary = Object.entries(configMap.binaryData ?? {}).map(
    ([name, text]) => [name, Buffer.from(text, "base64")] as const,
  );
  return { ...configMap.data, ...Object.fromEntries(binary) };
}

export interface Decoded {
  text: string;
  /** It is neither UTF-8 nor UTF-16. Its dates are right all the same, because they are ASCII. */
  isGuessed: boolean;
}

export function decode(file: string | Uint8Array): Decoded {
  if (typeof file === "string") return { text: file.replace(/^\uFEFF/, ""), isGuessed: false };
  const whole = withWholeCharacters(file);
  const { name, isGuessed } = storedEncoding(file, isUtf8(whole));
  return { text: textOf(name === "utf-8" ? whole : file, name), isGuessed };
}

/**
 * Some programs fold a line of iCalendar after 75 bytes, also inside a character of UTF-8. This moves the fold behind it, and leaves
 * a file in another encoding as it is.
 */
export function withWholeCharacters(bytes: Uint8Array): Uint8Array {
  const text = Buffer.from(bytes).toString("latin1");
  const whole = Buffer.from(
    text.replaceAll(/([\r\n]{1,3}[ \t])([\x80-\xBF]{1,3})/g, "$2$1"),
    "latin1",
  );
  return isUtf8(whole) ? whole : bytes;
}
