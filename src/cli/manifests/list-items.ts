/**
 * The objects in a List. For 10,000 jobs, the tokens and the nodes of the package `yaml` would need about 700 MB. So an object
 * has nodes only while it is used. Until then it is its JSON, or its nodes are packed into a text.
 */
import { Alias, isAlias, isMap, isScalar, Pair, Scalar, YAMLMap, YAMLSeq } from "yaml";
import type { Node, ParsedNode } from "yaml";

/** Lets `map` get its fields from `read` when they are used. */
export type Defer = (map: YAMLMap, read: () => Pair[]) => YAMLMap;

/** Of all maps that it is given, only the one that was used last has its fields in memory. */
export function createDefer(): Defer {
  let last: { map: YAMLMap; fields: Pair[] } | undefined;
  return (map, read) =>
    Object.defineProperty(map, "items", {
      get() {
        if (last?.map !== map) last = { map, fields: read() };
        return last.fields;
      },
    });
}

/** All of a node but its comments, which only the text needs to have. */
type Packed = [start: number, end: number, ...Content, names?: Names];
type Content =
  | [form: "ALIAS", source: string]
  | [form: Scalar.Type, value: unknown]
  | [form: "SEQ" | "FLOW_SEQ", items: Packed[]]
  | [form: "MAP" | "FLOW_MAP", pairs: PackedPair[]];
type Names = Record<"tag" | "anchor", string | undefined>;
type PackedPair = [key: Packed, value: Packed | null];

export const packFields = (map: YAMLMap.Parsed): string => JSON.stringify(packedPairs(map));

export const unpackFields = (text: string): Pair[] => pairsOf(JSON.parse(text) as PackedPair[]);

const packedPairs = ({ items }: YAMLMap.Parsed): PackedPair[] =>
  items.map(({ key, value }) => [packed(key), value && packed(value)]);

function packed(node: ParsedNode): Packed {
  const { range, tag, anchor } = node;
  const [form, content] = contentOf(node);
  const all = [range[0], range[1], form, content];
  if (tag !== undefined || anchor !== undefined) all.push({ tag, anchor });
  return all as Packed;
}

function contentOf(node: ParsedNode): Content {
  if (isScalar(node)) return [node.type ?? "PLAIN", node.value];
  if (isAlias(node)) return ["ALIAS", node.source];
  return isMap(node)
    ? [node.flow === true ? "FLOW_MAP" : "MAP", packedPairs(node)]
    : [node.flow === true ? "FLOW_SEQ" : "SEQ", node.items.map(packed)];
}

const pairsOf = (pairs: readonly PackedPair[]): Pair[] =>
  pairs.map(([key, value]) => new Pair(unpacked(key), value && unpacked(value)));

function unpacked(one: Packed): Node {
  const [start, end, , , names] = one;
  const node = Object.assign(nodeOf(one), names);
  node.range = [start, end, end];
  return node;
}

function nodeOf([, , form, content]: Packed): Node {
  if (form === "ALIAS") return new Alias(content);
  if (form === "MAP" || form === "FLOW_MAP")
    return Object.assign(new YAMLMap(), { items: pairsOf(content), flow: form !== "MAP" });
  if (form === "SEQ" || form === "FLOW_SEQ")
    return Object.assign(new YAMLSeq(), { items: content.map(unpacked), flow: form !== "SEQ" });
  return Object.assign(new Scalar(content), { type: form });
}
