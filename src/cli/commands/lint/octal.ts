/** Numbers with a leading 0. kubectl reads them as octal, which people mean only for file modes. */
import { isMap, isScalar, isSeq } from "yaml";
import type { Path } from "../../manifests/manifests.ts";
import type { Report } from "./schema.ts";

export function checkOctal(node: unknown, path: Path, warn: Report): void {
  if (isSeq(node)) {
    for (const [index, item] of node.items.entries()) checkOctal(item, [...path, index], warn);
  } else if (isMap(node)) {
    for (const { key, value } of node.items) {
      if (isScalar(key)) checkOctal(value, [...path, String(key.value)], warn);
    }
  } else if (isScalar(node) && node.type === "PLAIN" && node.tag === undefined) {
    const message = leadingZeroText(String(path.at(-1)), String(node.value));
    if (message !== undefined) warn(path, message);
  }
}

function leadingZeroText(field: string, text: string): string | undefined {
  if (!/^0+[1-9]\d+$/.test(text) || /mode$/i.test(field)) return undefined;
  const isOctal = !/[89]/.test(text);
  const read = `kubectl reads ${text} as ${isOctal ? `octal, which is ${Number.parseInt(text, 8)}` : Number(text)}`;
  if (field.endsWith("Seconds")) {
    return `${read}. This field is a duration, not a time of day. Write its seconds without a leading 0`;
  }
  return isOctal ? `${read}. Remove the leading 0` : undefined;
}
