/** The nodes of one YAML document, where the package `yaml` is stricter or less strict than kubectl. */
import { Composer, Lexer, Parser, YAMLParseError, type CST, type Document } from "yaml";

/** The parser needs about forty times the size of a document in memory. */
export const MAX_YAML_MB = 16;

/** All scalars are text. `valueOf` says what they mean. */
const ONLY_NODES = { schema: "failsafe", resolveKnownTags: false, uniqueKeys: false } as const;

/** What YAML allows only as an escape. */
const FORBIDDEN = /(?![\t\n\r\u0085])[\p{Cc}\uFFFE\uFFFF]/u;

/** @throws YAMLParseError where kubectl refuses the text, or would pass over a part of it */
export function yamlDocument(text: string): Document.Parsed {
  if (text.length > MAX_YAML_MB * 2 ** 20) {
    refuseAt(
      0,
      `this YAML document has more than ${MAX_YAML_MB} MB. Use JSON (kubectl get -o json), or split it with ---`,
    );
  }
  const control = FORBIDDEN.exec(text);
  if (control !== null) {
    const escape = `\\u${control[0].charCodeAt(0).toString(16).padStart(4, "0")}`;
    refuseAt(
      control.index,
      `YAML does not allow this control character. Remove it, or write "${escape}" in double quotes`,
    );
  }
  const [first, ...others] = new Composer(ONLY_NODES).compose(tokensOf(text), true, text.length);
  if (first === undefined) refuseAt(0, "not a YAML document");
  const [error] = first.errors;
  if (error !== undefined) throw error;
  const ignored = others.find(({ contents }) => contents?.range[0] !== contents?.range[1]);
  if (ignored !== undefined) {
    refuseAt(ignored.range[0], "kubectl ignores all that follows the line `...`. Write --- there");
  }
  return first;
}

export function refuseAt(offset: number, message: string): never {
  throw new YAMLParseError([offset, offset], "IMPOSSIBLE", message);
}

function* tokensOf(text: string): Generator<CST.Token> {
  const parser = new Parser();
  for (const lexeme of lenientLexer().lex(text)) yield* parser.next(lexeme);
  yield* parser.end();
}

type Step = () => Generator<string, unknown>;

/** Private parts of the lexer. test/cli/manifests.test.ts fails when a new version has others. */
interface Inside {
  /** How far the next line must be indented. */
  indentNext: number;
  parseFlowCollection: Step;
  parseQuotedScalar: Step;
}

/** For kubectl, text in quotes or brackets may continue in any column. The package has no option for that. */
function lenientLexer(): Lexer {
  const lexer = new Lexer();
  const inside = lexer as unknown as Inside;
  for (const name of ["parseFlowCollection", "parseQuotedScalar"] as const) {
    const strict = inside[name].bind(lexer);
    inside[name] = function* () {
      const { indentNext } = inside;
      inside.indentNext = 0;
      const next = yield* strict();
      inside.indentNext = indentNext;
      return next;
    };
  }
  return lexer;
}
