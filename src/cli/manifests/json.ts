/**
 * JSON, which kubectl reads with another parser than YAML: values may follow each other without `---`. `JSON.parse` says what a
 * value means. This file finds where it ends, and where its fields are.
 */
import { Pair, Scalar, YAMLMap, YAMLSeq, type Node } from "yaml";
import { createDefer } from "./list-items.ts";

/** What is more than a separator. */
const FILLED = /[^\s,:]/g;

/** The place behind the text in quotes that begins at `start`. */
function endOfString(text: string, start: number): number {
  let at = start + 1;
  while (at < text.length && text[at] !== '"') at += text[at] === "\\" ? 2 : 1;
  return at + 1;
}

/** The place behind the object that begins at `start`, or the end of the text. */
export function endOfObject(text: string, start: number): number {
  const marks = /["{}]/g;
  marks.lastIndex = start;
  let depth = 0;
  for (let found = marks.exec(text); found !== null; found = marks.exec(text)) {
    if (found[0] === '"') marks.lastIndex = endOfString(text, found.index);
    else depth += found[0] === "{" ? 1 : -1;
    if (depth === 0) return marks.lastIndex;
  }
  return text.length;
}

/**
 * The nodes that the package `yaml` would find, in a fraction of its time. Of the objects in a List, only the one that was used last
 * has its nodes in memory.
 *
 * @param text valid JSON
 */
export function jsonNode(text: string): Node {
  const defer = createDefer();

  /** @param depth how many lists and maps are around it */
  function nodeAt(from: number, depth: number): Node {
    const start = nextOf(FILLED, text, from);
    if (text[start] === "{" && depth === ITEM) return itemAt(start);
    return "{[".includes(text.charAt(start)) ? collectionAt(start, depth) : scalarAt(text, start);
  }

  function collectionAt(start: number, depth: number): YAMLMap | YAMLSeq {
    const node = text[start] === "{" ? new YAMLMap() : new YAMLSeq();
    let at = nextOf(FILLED, text, start + 1);
    const next = (): Node => {
      const part = nodeAt(at, depth + 1);
      at = nextOf(FILLED, text, part.range?.[1] ?? text.length);
      return part;
    };
    while (!"}]".includes(text.charAt(at))) {
      if (node instanceof YAMLMap) node.items.push(new Pair(next(), next()));
      else node.items.push(next());
    }
    return Object.assign(node, { flow: true, range: [start, at + 1, at + 1] });
  }

  function itemAt(start: number): Node {
    const end = endOfObject(text, start);
    const node = defer(new YAMLMap(), () => collectionAt(start, ITEM).items as Pair[]);
    return Object.assign(node, { flow: true, range: [start, end, end] });
  }

  return nodeAt(0, 0);
}

/** The depth of an object in a List. */
const ITEM = 2;

function scalarAt(text: string, start: number): Node {
  const isString = text[start] === '"';
  const end = isString ? endOfString(text, start) : nextOf(/[\s,\]}]/g, text, start);
  const source = text.slice(start, end);
  const scalar = new Scalar<unknown>(isString ? JSON.parse(source) : source);
  scalar.type = isString ? "QUOTE_DOUBLE" : "PLAIN";
  scalar.range = [start, end, end];
  return scalar;
}

function nextOf(pattern: RegExp, text: string, from: number): number {
  pattern.lastIndex = from;
  return pattern.exec(text)?.index ?? text.length;
}
