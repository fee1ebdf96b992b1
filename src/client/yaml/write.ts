/** All YAML that people get from us. kubectl reads the same values from it, also for texts such as `on`, `0o644` or `1_000`. */
import { Document, visit } from "yaml";
import { escapeOf } from "../../base/text.ts";
import { plainValue } from "./scalar.ts";

/** YAML reads these only as escapes in double quotes, or takes them for line breaks. */
const INVISIBLE = /(?!\n)[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\uFFFE\uFFFF]/u;
/** JSON leaves these as they are. */
const ONLY_AS_ESCAPE = /[\u007f-\u009f\u2028-\u202e\u2066-\u2069\uFEFF\uFFFE\uFFFF]/g;
/** Words with a meaning of their own in YAML 1.1, and blanks that a block would take for its indentation. */
const SPECIAL = /^(?:<<|=)$|^\s/;

const escaped = (yaml: string): string => yaml.replaceAll(ONLY_AS_ESCAPE, escapeOf);

export const needsDoubleQuotes = (text: string): boolean =>
  plainValue(text) !== text || INVISIBLE.test(text) || SPECIAL.test(text);

/** Also valid JSON. */
export const doubleQuoted = (text: string): string => escaped(JSON.stringify(text));

/** @param indentSeq false: lists as kubectl prints them */
export function yamlOf(value: unknown, { indentSeq = true } = {}): string {
  const document = new Document(value, { compat: "yaml-1.1", aliasDuplicateObjects: false });
  visit(document, {
    Scalar(_, node) {
      if (typeof node.value === "string" && needsDoubleQuotes(node.value))
        node.type = "QUOTE_DOUBLE";
    },
  });
  return escaped(document.toString({ lineWidth: 0, indentSeq, doubleQuotedAsJSON: true }));
}
