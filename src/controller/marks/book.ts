/** The second memory: high-water marks in Redis and in this process (docs/design/extensions.md#restores). It sends nothing to the API server. */
import type { Key } from "../../api/names.ts";
import { EventReason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { hasUnsettled } from "../../domain/ledger/ledger.ts";
import {
  activeTraces,
  descendsFrom,
  futureIn,
  isAhead,
  MARK_TTL_MS,
  markOf,
} from "../../domain/restore/mark.ts";
import { parseMark, parseToken, tokenText } from "../../domain/formats/mark-json.ts";
import type { Mark } from "../../domain/formats/mark.ts";
import { rfc3339 } from "../../base/text.ts";
import type { Context, Marks } from "../context/context.ts";
import { recordEvent } from "../context/events.ts";
import { createMarkWriter, type MarkWriterOptions } from "./writer.ts";
import type { Version, VersionListener } from "../ledger/store.ts";

export interface MarkBook extends Marks, VersionListener {
  /** This cache is about to be dropped. */
  keep(ledgers: { all(): Iterable<[Key, unknown]> }): void;
  /** Whether Redis has a checkpoint of one of these ledgers that is not older than it. */
  hasAny(ledgers: Iterable<[Key, unknown]>): Promise<boolean>;
  /** Writes a mark again: a node may have lost it, and it would expire. */
  renew(key: Key, mark: Mark): Promise<void>;
}

export interface MarkBookOptions extends MarkWriterOptions {
  /** A person chose the id of this cluster, so another one may have it, too. */
  mayHaveTwin?: boolean;
  /** The newest version that the cache has had. */
  last(key: Key): Version | undefined;
  /** A mark has this time, which lies in the future. */
  onIgnored(key: Key, time: number): void;
}

/** After a restore, Redis may start as late as the operator. What is late already waits so long for it, ms. */
export const AWAIT_REDIS_MS = 20_000;

/** Redis loses all checkpoints or none, so a sample tells. */
const SAMPLE = 100;

const remembered = ({ ledger, generation }: Version): Mark => ({
  ...markOf(ledger, generation),
  isHere: true,
});

const ended = ({ ledger, generation }: Version, now: number): Mark => ({
  ...remembered({ ledger, generation: generation + 1 }),
  endedAt: Math.floor(now),
  active: activeTraces(ledger),
});

/** The snapshot may have this very version, and lack a Job that an open attempt of it has created. So it counts as a later one. */
function beforeRestore(last: Version): Mark {
  const isOpen = last.ledger.runs.some((run) => run.jobUID === undefined && hasUnsettled(run));
  return remembered({ ...last, generation: last.generation + Number(isOpen) });
}

/** Neither the checkpoint of a twin cluster nor one from an older backup of Redis tells what this ledger has started since. */
function isCurrent(text: string, last: Version | undefined): boolean {
  const mark = parseMark(text);
  if (mark === undefined || last === undefined) return false;
  return descendsFrom(mark, last.ledger) && mark.token >= last.ledger.token;
}

export function createMarkBook(o: MarkBookOptions): MarkBook {
  const { markStore: store, memory, correctedClock } = o;
  const { nameOf, keep, raise, renew } = createMarkWriter(o);
  /** Texts in Redis that count for nothing here. They would keep our marks out. */
  const ignored = new Map<Key, string>();

  function learn(key: Key, text: string): void {
    const mark = parseMark(text);
    const last = o.last(key);
    if (mark === undefined) return void ignored.set(key, text);
    if (last !== undefined && !isAhead(mark, last.ledger, last.generation)) return;
    const future = futureIn(mark, correctedClock.now());
    if (future !== undefined && ignored.get(key) !== text) o.onIgnored(key, future);
    if (future !== undefined || (last && !descendsFrom(mark, last.ledger))) ignored.set(key, text);
    if (future === undefined) memory.keep(key, { ...mark, isHere: o.mayHaveTwin !== true });
  }

  async function recall(key: Key): Promise<boolean> {
    if (store === undefined) return true;
    const { texts, isSure } = await store.read(nameOf(key));
    memory.isInformed ||= isSure;
    for (const text of new Set(texts)) learn(key, text);
    return isSure;
  }

  async function isKept([key]: [Key, unknown]): Promise<boolean> {
    const { texts = [] } = (await store?.read(nameOf(key))) ?? {};
    return texts.some((text) => isCurrent(text, o.last(key)));
  }

  return {
    hasAny: async (ledgers) =>
      (await Promise.all([...ledgers].slice(0, SAMPLE).map(isKept))).includes(true),
    renew,
    of: memory.get,
    recall,
    async raise(key, { contents, generation }) {
      // The status may still have a refusal from before Redis was turned off.
      if (store === undefined) return o.onAnswer?.(key, undefined);
      if (contents.state !== "present") return;
      const replaces = ignored.get(key);
      ignored.delete(key);
      await raise(key, markOf(contents.ledger, generation), MARK_TTL_MS, replaces);
    },
    awaitsRedis(dueAt) {
      if (store === undefined || memory.isInformed) return false;
      const uptimeMs = correctedClock.monotonic() - memory.startedAt;
      return uptimeMs < AWAIT_REDIS_MS && dueAt < correctedClock.now() - uptimeMs;
    },
    async tokenOf(mutex) {
      const { texts = [] } = (await store?.read(nameOf(`mutex:${mutex}`))) ?? {};
      return Math.max(memory.tokens.get(mutex) ?? 0, ...texts.map(parseToken));
    },
    async raiseToken(mutex, token) {
      await store?.raise(nameOf(`mutex:${mutex}`), tokenText(token), MARK_TTL_MS);
    },
    replaced(key, last, { ledger, generation }) {
      // A person has put an older copy in its place.
      if (last !== undefined && last.ledger.token > ledger.token)
        memory.keep(key, remembered(last));
      if (ledger.formerNames !== undefined) keep(key, remembered({ ledger, generation }));
      const mark = memory.get(key);
      if (mark !== undefined && !isAhead(mark, ledger, generation)) memory.forget(key);
    },
    deleted(key, last, isFinal) {
      const mark = isFinal ? ended(last, correctedClock.now()) : remembered(last);
      ignored.delete(key);
      keep(key, mark);
      if (isFinal) void renew(key, mark);
    },
    keep(ledgers) {
      const all = [...ledgers.all()];
      memory.mostAtRestore = Math.max(memory.mostAtRestore, all.length);
      for (const [key] of all) {
        const last = o.last(key);
        if (last !== undefined) keep(key, beforeRestore(last));
      }
    },
  };
}

export function recordMarkIgnored(
  c: Pick<Context, "events">,
  owner: LockedCronJob | undefined,
  time: number,
): void {
  const message = `Its checkpoint in Redis has the time ${rfc3339(time)}, which lies in the future. The operator ignores and replaces it. Check the clocks`;
  recordEvent(c, { owner }, "Warning", EventReason.MarkIgnored, message);
}
