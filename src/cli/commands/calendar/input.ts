/** The text of a holiday list. */
import { createReadStream } from "node:fs";
import { normalizeEncoding } from "@exodus/bytes/encoding.js";
import { chardet } from "jschardet";
import { textOf } from "../../../base/decode.ts";
import { MAX_FILE_BYTES, withWholeCharacters } from "../../../calendars/files.ts";
import { quote, type Io } from "../../framework/command.ts";

/** The bytes or their mark prove these. */
const CERTAIN = ["ascii", "utf-8", "utf-8-sig", "utf-16"];
/** Unicode, and what Windows and Excel write in each region. Among the others, a short list often fits one of DOS or an old Mac best. */
// oxfmt-ignore
const DETECTED = [
  ...CERTAIN, "utf-16le", "utf-16be",
  "cp1250", "cp1251", "cp1252", "cp1253", "cp1254", "cp1255", "cp1256", "cp1257", "tis-620",
  "shift_jis", "euc-jp", "euc-kr", "gb18030", "big5",
];

export interface ListText {
  text: string;
  /** A note, if its encoding is a guess. */
  guess: string | undefined;
}

/** @param named by `--encoding` */
export async function readText(
  file: string,
  stdin: Io["stdin"],
  named: string | undefined,
): Promise<ListText> {
  if (named !== undefined && normalizeEncoding(named) === null)
    throw new Error(`--encoding ${quote(named)} is not an encoding. Try another, such as big5`);
  const bytes = withWholeCharacters(await bytesOf(file === "-" ? stdin : createReadStream(file)));
  const encoding = named ?? detected(bytes);
  const text = textOf(bytes, encoding);
  if (named !== undefined && text.includes("\uFFFD"))
    throw new Error(`--encoding ${quote(named)} cannot read it. Try another, such as big5`);
  if (text.includes("\0") || /^\s*(?:%PDF|<)/.test(text))
    throw new Error(
      "it is not CSV, JSON, plain text or iCalendar, or is UTF-16 without a byte order mark. Save its table as CSV in UTF-8",
    );
  if (encoding === undefined && text.includes("\uFFFD"))
    throw new Error("its encoding is unknown. Add --encoding, such as --encoding shift_jis");
  const isSure = named !== undefined || CERTAIN.includes(encoding ?? "utf-8");
  const guess = `read as ${encoding}. If the names look wrong, add --encoding`;
  return { text, guess: isSure ? undefined : guess };
}

/** Below this, no language fits, as with a list in capitals. "AÑO NUEVO" of a Western Excel would then be read as Big5. */
const LEAST_CONFIDENCE = 0.03;

function detected(bytes: Uint8Array): string | undefined {
  const how = { includeEncodings: DETECTED, maxBytes: MAX_FILE_BYTES };
  const { encoding, confidence } = chardet.detect(bytes, how);
  // Its name of utf-16le is utf-16-le.
  return confidence < LEAST_CONFIDENCE
    ? "windows-1252"
    : encoding?.toLowerCase().replace("16-", "16");
}

async function bytesOf(stream: Io["stdin"]): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of stream) {
    chunks.push(Buffer.from(chunk));
    size += chunk.length;
    if (size > MAX_FILE_BYTES)
      throw new Error(`it has over ${MAX_FILE_BYTES / 2 ** 20} MiB. Export fewer years`);
  }
  return Buffer.concat(chunks);
}
