/**
 * What kubectl reads in a YAML document. Its Go library treats keys, tags and merges differently from the package `yaml`, which only
 * finds the nodes here.
 */
import {
  isAlias,
  isMap,
  isNode,
  isScalar,
  isSeq,
  YAMLParseError,
  type Alias,
  type Document,
  type Node,
  type Scalar,
  type YAMLMap,
} from "yaml";
import { isRecord } from "../../base/is-record.ts";
import { plainValue } from "../../client/yaml/scalar.ts";

const TAG = "tag:yaml.org,2002:";
/** What must follow a tag. After any other tag, kubectl reads text. */
const TAGGED = new Map([
  [`${TAG}null`, "object"],
  [`${TAG}bool`, "boolean"],
  [`${TAG}int`, "number"],
  [`${TAG}float`, "number"],
]);

interface Anchored {
  value: unknown;
  nodes: number;
}

/** @throws YAMLParseError where kubectl refuses the document */
export function valueOf(document: Document.Parsed): unknown {
  const anchors = new Map<string, Anchored | undefined>();
  let nodes = 0;
  let copied = 0;

  function read(node: unknown): unknown {
    nodes += 1;
    if (isAlias(node)) return copyOf(node);
    // The value of `a` in `{a}`.
    if (!isNode(node)) return null;
    const before = nodes;
    const { anchor } = node;
    if (anchor !== undefined) anchors.set(anchor, undefined);
    const value = isScalar(node) ? scalarValue(node) : isMap(node) ? fieldsOf(node) : itemsOf(node);
    if (anchor !== undefined) anchors.set(anchor, { value, nodes: nodes - before });
    return value;
  }

  function copyOf(alias: Alias): unknown {
    const { source } = alias;
    const anchored = anchors.get(source);
    if (anchored === undefined) {
      const isInside = anchors.has(source);
      refuse(alias, isInside ? `*${source} contains itself` : `Unresolved alias *${source}`);
    }
    nodes += anchored.nodes;
    copied += anchored.nodes;
    return anchored.value;
  }

  const itemsOf = (node: unknown): unknown[] => (isSeq(node) ? node.items.map(read) : []);

  function fieldsOf(map: YAMLMap): Record<string, unknown> {
    const fields = new Map<string, unknown>();
    for (const { key, value } of map.items) {
      if (!isMergeKey(key)) {
        fields.set(nameOf(key, map), read(value));
        continue;
      }
      // The first item is the most important one. Unlike in YAML 1.1, all replace the fields above `<<`.
      for (const source of isSeq(value) ? itemsOf(value).toReversed() : [read(value)]) {
        if (!isRecord(source)) refuse(key, "Only maps can be merged by <<");
        for (const [name, field] of Object.entries(source)) fields.set(name, field);
      }
    }
    return Object.fromEntries(fields);
  }

  function nameOf(key: unknown, map: YAMLMap): string {
    const name = read(key);
    const isPlain =
      typeof name === "string" || typeof name === "number" || typeof name === "boolean";
    return isPlain
      ? String(name)
      : refuse(isNode(key) ? key : map, "A key must be text or a number");
  }

  const value = read(document.contents);
  // kubectl has these limits. Without them, a few lines could stand for billions of fields.
  if (nodes > 1_000 && copied > Math.min(0.99 * nodes, 400_000)) {
    refuse(document.contents, "Too many aliases");
  }
  return value;
}

function isMergeKey(key: unknown): key is Scalar {
  return isScalar(key) && key.value === "<<" && key.type === "PLAIN" && key.tag === undefined;
}

function scalarValue(scalar: Scalar): unknown {
  const { type, tag } = scalar;
  const text = String(scalar.value);
  if (tag === `${TAG}binary`) return Buffer.from(text, "base64").toString();
  const wanted = TAGGED.get(tag ?? "");
  if (wanted === undefined && (tag !== undefined || type !== "PLAIN")) return text;
  const value = plainValue(text);
  if (wanted !== undefined && typeof value !== wanted) refuse(scalar, `${text} is no ${tag}`);
  if (typeof value === "number" && !Number.isFinite(value)) {
    refuse(scalar, `Kubernetes has no number ${text}. If it is text, put it in quotes`);
  }
  return value;
}

function refuse(node: Node | null, message: string): never {
  const [start, end] = node?.range ?? [0, 0];
  throw new YAMLParseError([start, end], "IMPOSSIBLE", message);
}
