/** The text of a manifest file, decoded as kubectl decodes it. */
import { isUtf8 } from "node:buffer";
import { createReadStream } from "node:fs";
import { textOf } from "../../base/decode.ts";
import { messageOf, shellWord } from "../../base/text.ts";
import type { Io } from "../framework/command.ts";
import { crontabText } from "./crontab.ts";

/** Of one file, or of standard input. */
export const MAX_FILE_MB = 64;

export interface Problem {
  /** `FILE` or `FILE:LINE`. */
  place: string;
  message: string;
}

export interface Input {
  /** As the user wrote it; "-" is standard input. */
  name: string;
  /** Empty if the file cannot be read. */
  text: string;
  unreadable: Problem[];
  /** kubectl reads the file, but not as it was meant. */
  doubts: Problem[];
}

export const unreadableInput = (name: string, message: string): Input => ({
  name,
  text: "",
  unreadable: [{ place: name, message }],
  doubts: [],
});

export async function readInput(stdin: Io["stdin"], name: string): Promise<Input> {
  try {
    const bytes = await bytesOf(name === "-" ? stdin : createReadStream(name));
    return { name, unreadable: [], ...decoded(name, bytes) };
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    const message =
      code === "EISDIR"
        ? `is a folder. Name its files: ${shellWord(name)}/*.yaml`
        : messageOf(error);
    return unreadableInput(name, message);
  }
}

/** A pipe has no size, so the bytes are counted as they come. */
async function bytesOf(stream: Io["stdin"]): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of stream) {
    const bytes = typeof chunk === "string" ? Buffer.from(chunk) : chunk;
    size += bytes.length;
    if (size > MAX_FILE_MB * 2 ** 20) {
      throw new Error(
        `has more than ${MAX_FILE_MB} MB. Split it, for example into one file for each namespace`,
      );
    }
    chunks.push(bytes);
  }
  return Buffer.concat(chunks);
}

function decoded(name: string, bytes: Buffer): Pick<Input, "text" | "doubts"> {
  const read = textOf(bytes);
  if (read.slice(0, 8).includes("\0")) {
    throw new Error(
      "is not text, or is UTF-32, or UTF-16 without a byte order mark. Save it as UTF-8",
    );
  }
  const text = read.includes("\n") ? read : read.replaceAll("\r", "\n");
  const crontab = crontabText(text);
  if (crontab !== undefined) throw new Error(crontab);
  const lost = text.indexOf("\uFFFD");
  if (lost < 0 || isUtf8(bytes)) return { text, doubts: [] };
  const line = 1 + linesIn(text, 0, lost);
  const message =
    "has bytes that are not UTF-8. They become \uFFFD, here and in kubectl. Save the file as UTF-8";
  return { text, doubts: [{ place: `${name}:${line}`, message }] };
}

/** How many lines end between two places. */
export function linesIn(text: string, start: number, end: number): number {
  let lines = 0;
  for (let at = start; at < end; at++) if (text.charCodeAt(at) === 10) lines++;
  return lines;
}
