/** The documents of a file, one at a time: the nodes of a document need far more memory than its text. */
import { YAMLParseError } from "yaml";
import { messageOf } from "../../base/text.ts";
import { quote } from "../framework/command.ts";
import { linesIn } from "./input.ts";
import { endOfObject, jsonNode } from "./json.ts";
import { valueOf } from "./value.ts";
import { refuseAt, yamlDocument, type Doubt } from "./yaml.ts";

/** The YAML parser needs about seventy times the size of a document in memory, except for the items of a List in block style. */
export const MAX_YAML_MB = 16;

/** The texts of all parts of a file, one after the other, are the text of the file. */
export interface Part {
  text: string;
  /** Where it begins, from 1. */
  line: number;
  /** `json`: one of several values that follow each other. */
  form: "document" | "separator" | "json";
}

export interface Contents {
  /** Null where there are only comments. */
  value: unknown;
  /** Its ranges count from the beginning of the part. */
  node: unknown;
  doubts?: Doubt[];
}

export interface Refusal {
  line: number;
  message: string;
}

export function* partsOf(text: string): Generator<Part> {
  let [start, line] = [0, 1];
  for (const [end, form] of isJsonStream(text) ? jsonEnds(text) : yamlEnds(text)) {
    if (end > start) yield { text: text.slice(start, end), line, form };
    line += linesIn(text, start, end);
    start = end;
  }
}

type End = [offset: number, form: Part["form"]];

/** kubectl cuts the file at these lines before it reads any YAML. */
function* yamlEnds(text: string): Generator<End> {
  for (const { index, 0: found } of text.matchAll(/(?<=^\uFEFF?|\n)---[^\n]*\n?/g)) {
    yield [index, "document"];
    yield [index + found.length, "separator"];
  }
  yield [text.length, "document"];
}

function* jsonEnds(text: string): Generator<End> {
  for (let end = 0; end < text.length;) {
    const blanks = /\s*/y;
    blanks.lastIndex = endOfObject(text, end);
    end = blanks.test(text) ? blanks.lastIndex : text.length;
    yield [end, "json"];
  }
}

/** As `jq '.items[]'` prints it. */
function isJsonStream(text: string): boolean {
  return /^\s*\{\s*["}]/.test(text) && /^\s*\{/.test(text.slice(endOfObject(text, 0)));
}

/** @param isLimited false for what `convert` has made of a part, which may be a little longer */
export function readPart(part: Part, isLimited = true): Contents | Refusal {
  const { text, line } = part;
  try {
    return contentsOf(part, isLimited);
  } catch (error) {
    const offset = error instanceof YAMLParseError ? error.pos[0] : 0;
    const message = error instanceof RangeError ? "is nested too deeply" : messageOf(error);
    return { line: line + linesIn(text, 0, offset), message: withAdvice(message, text, offset) };
  }
}

function contentsOf({ text, form }: Part, isLimited: boolean): Contents {
  if (form === "separator") {
    if (/^---\s*(#|$)/.test(text)) return { value: null, node: null };
    refuseAt(
      0,
      `${quote(text.trim())}: kubectl allows only a comment behind ---. Begin a new line`,
    );
  }
  if (form === "json" || /^\s*\{\s*"/.test(text)) {
    try {
      return { value: JSON.parse(text.replace(/^\uFEFF/, " ")), node: jsonNode(text) };
    } catch (error) {
      const offset = Number(/ at position (\d+)/.exec(messageOf(error))?.[1] ?? 0);
      // What is not quite JSON may still be YAML.
      if (form === "json")
        refuseAt(offset, "not valid JSON. Check the commas, quotes and brackets");
    }
  }
  if (isLimited && text.length > MAX_YAML_MB * 2 ** 20) {
    refuseAt(
      0,
      `this YAML document has more than ${MAX_YAML_MB} MB. Use JSON (kubectl get -o json), or split it with ---`,
    );
  }
  const doubts: Doubt[] = [];
  const document = yamlDocument(text, doubts);
  return { value: valueOf(document), node: document.contents, doubts };
}

/** A value that begins with a character that YAML keeps for itself, as `*` and `@` in schedules. */
const NEEDS_QUOTES =
  /^\s*(?:- +)*(?:[\w./-]+: +|- +)((?:\*(?![\w-]+\s*(?:#|$))|[@`%]).*?)(?: +#.*)?$/;

function withAdvice(message: string, text: string, offset: number): string {
  if (/^[ \t]*(- )?\{\{|: +\{\{/m.test(text)) {
    return `${message}. Is it a Helm template? Then run \`helm template\` first`;
  }
  const start = text.lastIndexOf("\n", offset - 1) + 1;
  const [line = ""] = text.slice(start, start + 500).split(/\r?\n/, 1);
  const near = text.slice(Math.max(0, text.lastIndexOf("\n", start - 2)), start + line.length);
  if (/[:\n-] *\u00a0/.test(near)) return `${message}. Replace each no-break space with a space`;
  const value = NEEDS_QUOTES.exec(line)?.[1];
  return value === undefined
    ? message
    : `YAML does not read a value that begins with ${value[0]} as text. Put it in quotes: ${quote(value.trim())}`;
}
