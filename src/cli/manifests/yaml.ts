/** The nodes of one YAML document, where the package `yaml` is stricter or less strict than kubectl. */
import { Composer, CST, isMap, Lexer, Parser, visit, YAMLParseError } from "yaml";
import type { Document, Range } from "yaml";
import { escapeOf } from "../../base/text.ts";
import { quote } from "../framework/command.ts";
import { createDefer, packFields, unpackFields } from "./list-items.ts";

/** All scalars are text. `valueOf` says what they mean. */
const ONLY_NODES = { schema: "failsafe", resolveKnownTags: false, uniqueKeys: false } as const;

/** What YAML allows only as an escape. */
const FORBIDDEN = /(?![\t\n\r\u0085])[\p{Cc}\uFFFE\uFFFF]/u;

export interface Doubt {
  offset: number;
  message: string;
}

/**
 * @param doubts gets what only kubectl does not read
 * @throws YAMLParseError where the text is no YAML, or kubectl would pass over a part of it
 */
export function yamlDocument(text: string, doubts: Doubt[]): Document.Parsed {
  const control = FORBIDDEN.exec(text);
  if (control !== null) {
    const escape = escapeOf(control[0]);
    refuseAt(
      control.index,
      `YAML does not allow this control character. Remove it, or write "${escape}" in double quotes`,
    );
  }
  const items = createListItems(text);
  const tokens = tokensOf(text, doubts, items.setAside);
  const [first, ...others] = new Composer(ONLY_NODES).compose(tokens, true, text.length);
  if (first === undefined) refuseAt(0, "not a YAML document");
  const error = errorOf(first);
  if (error !== undefined) throw error;
  const ignored = others.find(({ contents }) => contents?.range[0] !== contents?.range[1]);
  if (ignored !== undefined) {
    refuseAt(ignored.range[0], "kubectl ignores all that follows the line `...`. Write --- there");
  }
  if (text.includes("\\'")) restoreApostrophes(first);
  items.putBack(first);
  return first;
}

/** kubectl needs no blank before the # of a comment. */
const errorOf = ({ errors }: Document.Parsed): YAMLParseError | undefined =>
  errors.find(({ message }) => !message.startsWith("Comments must be separated"));

interface ListItems {
  /** Packs a map that the parser has passed, and leaves it without tokens. */
  setAside: (map: CST.BlockMap) => void;
  /** Gives those maps their fields again. */
  putBack: (document: Document.Parsed) => void;
}

function createListItems(text: string): ListItems {
  const hasApostrophes = text.includes("\\'");
  const byOffset = new Map<number | undefined, { fields: string; range: Range }>();
  return {
    setAside(map) {
      const { offset } = map;
      const alone: CST.Document = { type: "document", offset, start: [], value: map };
      const [document] = new Composer(ONLY_NODES).compose([alone]);
      // A wrong map keeps its tokens, so that the whole document reports the first of all errors.
      if (!isMap(document?.contents) || errorOf(document) !== undefined) return;
      if (hasApostrophes) restoreApostrophes(document);
      const { contents } = document;
      byOffset.set(offset, { fields: packFields(contents), range: contents.range });
      map.items = [];
    },
    putBack(document) {
      if (byOffset.size === 0) return;
      const defer = createDefer();
      visit(document, {
        Map(_, map) {
          const { fields, range } = byOffset.get(map.range?.[0]) ?? {};
          if (fields === undefined) return undefined;
          defer(Object.assign(map, { range }), () => unpackFields(fields));
          return visit.SKIP;
        },
      });
    },
  };
}

export function refuseAt(offset: number, message: string): never {
  throw new YAMLParseError([offset, offset], "IMPOSSIBLE", message);
}

/** Stands for the escape `\'`, which only kubectl knows. It is as long, and FORBIDDEN keeps it out of the text. */
const APOSTROPHE = "\uFFFE\uFFFF";

function restoreApostrophes(document: Document.Parsed): void {
  visit(document, {
    Scalar(_, scalar) {
      scalar.value = String(scalar.value).replaceAll(APOSTROPHE, "'");
    },
  });
}

function* tokensOf(
  text: string,
  doubts: Doubt[],
  onPassed: (map: CST.BlockMap) => void,
): Generator<CST.Token> {
  const parser = new Parser();
  const lexer = lenientLexer();
  let [offset, isPlain, isIndent] = [0, false, true];
  for (const lexeme of lexer.lex(text)) {
    const isInBrackets = lexer.flowLevel > 0;
    const message = doubtOf(lexeme, { isPlain, isIndent, isInBrackets });
    if (message !== undefined) doubts.push({ offset, message });
    const isQuoted = !isPlain && lexeme.startsWith('"');
    yield* parser.next(
      isQuoted ? lexeme.replaceAll(/\\./g, (one) => (one === "\\'" ? APOSTROPHE : one)) : lexeme,
    );
    const passed = lexeme === "-" && !isPlain ? mapBeforeDash(parser) : undefined;
    if (passed !== undefined) onPassed(passed);
    isPlain = lexeme === CST.SCALAR;
    // These three are marks of the lexer, and no text.
    if (isPlain || lexeme === CST.DOCUMENT || lexeme === CST.FLOW_END) continue;
    isIndent = lexeme.endsWith("\n") || (isIndent && /^ *$/.test(lexeme));
    offset += lexeme.length;
  }
  yield* parser.end();
}

/** At a dash in a list such as `items`, which is a field of the document: the item before it. The parser does not look at that again. */
function mapBeforeDash({ stack }: Parser): CST.BlockMap | undefined {
  const list = stack.length === 3 ? stack[2] : undefined;
  const item = list?.type === "block-seq" ? list.items.at(-2)?.value : undefined;
  return item?.type === "block-map" ? item : undefined;
}

/** Valid YAML that kubectl refuses or reads in another way. Other programs, such as Kustomize, may read it. */
function doubtOf(
  lexeme: string,
  { isPlain, isIndent, isInBrackets }: Record<"isPlain" | "isIndent" | "isInBrackets", boolean>,
): string | undefined {
  if (isPlain && isInBrackets && /^:|\?/.test(lexeme)) {
    return `kubectl does not read ${quote(lexeme)} as text inside of brackets. Put it in quotes`;
  }
  if (!isPlain && isIndent && !isInBrackets && lexeme.startsWith("\t")) {
    return "kubectl refuses a tab at the beginning of a line. Use spaces";
  }
  const isQuoted = !isPlain && /^["']/.test(lexeme);
  if ((isQuoted ? /\u0085/ : /[\u0085\u2028\u2029]/).test(lexeme)) {
    return "kubectl reads an invisible character here as the end of a line. Remove it, or write it as an escape in double quotes";
  }
  const escapes = isQuoted && lexeme.startsWith('"') ? lexeme.match(/\\(ud[89a-f]..|.)/gi) : null;
  const escape = escapes?.find((one) => one === "\\/" || one.length > 2);
  return escape && `kubectl refuses the escape ${escape} in YAML. Write the character itself`;
}

type Step = () => Generator<string, unknown>;

/** With private parts of the lexer. test/cli/manifests.test.ts fails when a new version has others. */
interface OpenLexer {
  lex: Lexer["lex"];
  /** How far the next line must be indented. */
  indentNext: number;
  /** How many brackets are open. */
  flowLevel: number;
  peek(length: number): string;
  parseFlowCollection: Step;
  parseQuotedScalar: Step;
  pushIndicators: Step;
}

/** The package has no options for what kubectl allows beyond YAML. */
function lenientLexer(): OpenLexer {
  const lexer = new Lexer() as unknown as OpenLexer;
  // Text in quotes or brackets may continue in any column.
  for (const name of ["parseFlowCollection", "parseQuotedScalar"] as const) {
    const strict = lexer[name].bind(lexer);
    lexer[name] = function* () {
      const { indentNext } = lexer;
      lexer.indentNext = 0;
      const next = yield* strict();
      lexer.indentNext = indentNext;
      return next;
    };
  }
  // The last dash of `[apply, -f, -]` is text.
  const indicators = lexer.pushIndicators.bind(lexer);
  lexer.pushIndicators = function* () {
    return lexer.flowLevel > 0 && /^-[,\]}]/.test(lexer.peek(2)) ? 0 : yield* indicators();
  };
  return lexer;
}
