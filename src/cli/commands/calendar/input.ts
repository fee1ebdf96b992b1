/** The text of a holiday list. */
import { createReadStream } from "node:fs";
import { decode, MAX_FILE_BYTES } from "../../../calendars/files.ts";
import { quote, type Io } from "../../framework/command.ts";

/** Most bytes are valid in several encodings, so a word that holiday lists have in its language identifies each. */
const WORDS = {
  shift_jis: /の日|休日/,
  "euc-kr": /설날|추석/,
  gb18030: /春节|国庆/,
  big5: /春節|國慶/,
  "windows-1251": /день/i,
};

export async function readText(
  file: string,
  stdin: Io["stdin"],
  encoding: string | undefined,
  notes: string[],
): Promise<string> {
  const chunks: Buffer[] = [];
  const stream: Io["stdin"] = file === "-" ? stdin : createReadStream(file);
  let size = 0;
  for await (const chunk of stream) {
    chunks.push(Buffer.from(chunk));
    size += chunk.length;
    if (size > MAX_FILE_BYTES)
      throw new Error(`it has over ${MAX_FILE_BYTES / 2 ** 20} MiB. Export fewer years`);
  }
  const bytes = Buffer.concat(chunks);
  if (encoding !== undefined) {
    const text = decodeAs(encoding, bytes);
    if (text !== undefined) return text;
    throw new Error(`--encoding ${quote(encoding)} cannot read it. Try another, such as big5`);
  }
  const { text, isGuessed } = decode(bytes);
  if (text.includes("\0") || /^\s*(?:%PDF|<)/.test(text))
    throw new Error("it is not CSV, JSON, plain text or iCalendar. Save its table as CSV in UTF-8");
  if (!isGuessed) return text;
  const [known] =
    Object.entries(WORDS).find(([name, word]) => word.test(decodeAs(name, bytes) ?? "")) ?? [];
  if (known === undefined && /\P{ASCII}{4}/u.test(text))
    throw new Error("its encoding is unknown. Add --encoding, such as --encoding shift_jis");
  notes.push(`read as ${known ?? "windows-1252"}. If the names look wrong, add --encoding`);
  return known === undefined ? text : new TextDecoder(known).decode(bytes);
}

function decodeAs(encoding: string, bytes: Uint8Array): string | undefined {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    return undefined;
  }
}
