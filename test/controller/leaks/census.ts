/** Finds what `src` keeps in this process: its large Maps and Sets, and the signals of parts that have ended. Needs `--expose-gc`. */
import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { setImmediate } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { getCallSites } from "node:util";

/** A collection is noted when it reaches this size. What a replica has of each kind, watch or peer stays below it. */
const LARGE = 10;
const SOURCES = new URL("../../../src/", import.meta.url).href;

type Collection = { size: number };

const large: { ref: WeakRef<Collection>; name: string }[] = [];
const seen = new WeakSet<Collection>();
const names = new Map<string, string>();

/** As "jobs.ts results": the file, and the variable in the line that adds to it. */
function nameOf(url: string, line: number): string {
  const text = readFileSync(fileURLToPath(url), "utf8").split("\n")[line - 1] ?? "";
  return `${basename(url)} ${/(\w+)\??\.(?:set|add)\(/.exec(text)?.[1] ?? `line ${line}`}`;
}

function note(collection: Collection): void {
  if (collection.size !== LARGE || seen.has(collection)) return;
  seen.add(collection);
  const { scriptName = "", lineNumber = 0 } = getCallSites(3)[2] ?? {};
  if (!scriptName.startsWith(SOURCES)) return;
  const place = `${scriptName}:${lineNumber}`;
  const name = names.get(place) ?? nameOf(scriptName, lineNumber);
  names.set(place, name);
  large.push({ ref: new WeakRef(collection), name });
}

let signals: WeakRef<AbortSignal>[] = [];

export function startCensus(): void {
  globalThis.Map = class<K, V> extends Map<K, V> {
    override set(key: K, value: V): this {
      note(super.set(key, value));
      return this;
    }
  };
  globalThis.Set = class<T> extends Set<T> {
    override add(value: T): this {
      note(super.add(value));
      return this;
    }
  };
  globalThis.AbortController = class extends AbortController {
    constructor() {
      super();
      signals.push(new WeakRef(this.signal));
    }
  };
}

/** The signals that were made since the last call. Each part that runs by itself has one, and aborts it when it ends. */
export function takeSignals(): WeakRef<AbortSignal>[] {
  const taken = signals;
  signals = [];
  return taken;
}

export async function collectGarbage(): Promise<void> {
  // A WeakRef keeps its target until the end of the turn in which it was used.
  await setImmediate();
  gc!();
}

/** The size of the largest collection of each name. */
export function largeCollections(): Record<string, number> {
  const sizes: Record<string, number> = {};
  for (const { ref, name } of large) {
    const size = ref.deref()?.size ?? 0;
    if (size >= LARGE) sizes[name] = Math.max(size, sizes[name] ?? 0);
  }
  return sizes;
}
