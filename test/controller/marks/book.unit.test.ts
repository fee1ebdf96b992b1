import { describe, expect, it } from "vitest";
import { createClocks } from "../../../src/controller/ports/clocks.ts";
import type { MarkStore } from "../../../src/controller/ports/interfaces.ts";
import { AWAIT_REDIS_MS, createMarkBook } from "../../../src/controller/marks/book.ts";
import { createMemory, MAX_ENDED } from "../../../src/controller/marks/memory.ts";
import { MARK_TTL_MS, markOf } from "../../../src/domain/restore/mark.ts";
import { markText } from "../../../src/domain/formats/mark-json.ts";
import { aRecord } from "../../builders/context.ts";
import { aLedger, aStartedRun, NOON } from "../../../tools/samples/objects.ts";
import { hour } from "../../builders/scene.ts";

const KEY = "team/report";
const version = (token: number, more = {}) => ({
  ledger: aLedger({ token, ...more }),
  generation: 2,
});
const textOf = (token: number, more = {}): string =>
  markText(markOf(version(token, more).ledger, 2));

function aBook(texts: string[], isSure = true, mayHaveTwin = false, skewMs = 0) {
  const time = { now: NOON };
  const clock = { now: () => time.now + skewMs, monotonic: () => time.now };
  const raised: Parameters<MarkStore["raise"]>[] = [];
  const ignored: number[] = [];
  const memory = createMemory(clock);
  const book = createMarkBook({
    markStore: {
      read: async () => ({ texts, isSure }),
      raise: async (key, text, ttlMs, replaces) => void raised.push([key, text, ttlMs, replaces]),
    },
    memory,
    ...createClocks(clock, () => skewMs),
    lockPrefix: "lockedcron:c1",
    mayHaveTwin,
    last: () => version(5),
    onIgnored: (_, at) => ignored.push(at),
  });
  return { book, memory, time, raised, ignored };
}

describe("the book of marks", () => {
  it("keeps the latest mark of any node until the ledger has passed it", async () => {
    const { book } = aBook([textOf(7), textOf(4), textOf(6)]);
    await book.recall(KEY);
    book.replaced(KEY, version(5), version(6));
    expect(book.of(KEY)?.token).toBe(7);
    book.replaced(KEY, version(6), version(7));
    expect(book.of(KEY)).toBeUndefined();
  });

  it("keeps the runs of a deleted ledger only in memory, also if Redis tells of its end first", async () => {
    const last = version(5, { runs: [aStartedRun()] });
    const text = markText({ ...markOf(last.ledger, 3), endedAt: NOON });
    const { book, raised } = aBook([text]);
    await book.recall(KEY);
    book.deleted(KEY, last, true);
    await book.recall(KEY);
    expect(book.of(KEY)?.active).toMatchObject([{ runId: aStartedRun().runId }]);
    expect(raised[0]?.[1]).toBe(text);
  });

  it("ignores a mark in the future, reports it once, and replaces it", async () => {
    const future = textOf(9, { lastTick: hour(24) });
    const { book, raised, ignored } = aBook([future]);
    await book.recall(KEY);
    await book.recall(KEY);
    await book.raise(KEY, aRecord(version(6).ledger));
    expect([book.of(KEY), ignored]).toEqual([undefined, [hour(24)]]);
    expect(raised).toEqual([["lockedcron:c1:mark:team/report", textOf(6), MARK_TTL_MS, future]]);
  });

  it.each([true, false])(
    "takes a mark for one of this cluster, unless it may have a twin: %s",
    async (mayHaveTwin) => {
      const { book } = aBook([textOf(7)], true, mayHaveTwin);
      await book.recall(KEY);
      expect(book.of(KEY)?.isHere).toBe(!mayHaveTwin);
    },
  );

  it("remembers what an older copy of the ledger has replaced", () => {
    const { book } = aBook([]);
    book.replaced(KEY, version(5), version(3));
    expect(book.of(KEY)?.token).toBe(5);
  });

  it("tells Redis of the end of a ledger only if that is surely its last version", () => {
    const { book, raised } = aBook([]);
    book.deleted(KEY, version(5), false);
    expect([book.of(KEY)?.endedAt, raised]).toEqual([undefined, []]);
    book.deleted(KEY, version(5), true);
    expect([book.of(KEY)?.endedAt, raised.length]).toEqual([NOON, 1]);
  });

  it("lets the mark of a deleted job expire, however often it is written again", async () => {
    const { book, memory, time, raised } = aBook([]);
    book.deleted(KEY, version(5), true);
    for (const now of [NOON + MARK_TTL_MS - 1_000, NOON + MARK_TTL_MS]) {
      time.now = now;
      await book.renew(KEY, book.of(KEY)!);
    }
    memory.prune(
      () => true,
      () => true,
    );
    expect([raised.map(([, , ttlMs]) => ttlMs), book.of(KEY)]).toEqual([
      [MARK_TTL_MS, 1_000],
      undefined,
    ]);
  });

  it("remembers only so many deleted jobs", () => {
    const { book, memory } = aBook([]);
    for (let n = 0; n < MAX_ENDED + 5; n++) book.deleted(`team/job-${n}`, version(5), true);
    expect([[...memory.all()].length, book.of("team/job-4"), book.of("team/job-5")?.token]).toEqual(
      [MAX_ENDED, undefined, 5],
    );
  });

  it("keeps all that a restore has taken away, and only so much from before", () => {
    const { book, memory } = aBook([]);
    const keys = (name: string, length: number) => Array.from({ length }, (_, n) => `${name}/${n}`);
    const [earlier, lost] = [keys("earlier", MAX_ENDED + 1), keys("lost", MAX_ENDED + 5)];
    const all = ["team/living", ...earlier, ...lost];
    for (const key of ["team/living", ...earlier]) book.deleted(key, version(5), false);
    for (const mutex of all) memory.tokens.set(mutex, 5);
    book.keep({ all: () => lost.map((key) => [key, {}]) });

    const exists = (key: string): boolean => key === "team/living";
    memory.prune(exists, exists);
    expect(all.filter((key) => book.of(key) === undefined)).toEqual(["earlier/0"]);
    expect(all.filter((mutex) => !memory.tokens.has(mutex))).toEqual(["earlier/0"]);
  });

  it.each([0, 25_000, -25_000, -5_000])(
    "makes only what was late at the start wait for Redis, and not for ever, with a clock that is %d ms off",
    async (skewMs) => {
      const { book, time } = aBook([], false, false, skewMs);
      await book.recall(KEY);
      expect([book.awaitsRedis(NOON - 1), book.awaitsRedis(NOON)]).toEqual([true, false]);
      time.now += AWAIT_REDIS_MS - 1;
      expect([book.awaitsRedis(NOON - 1), book.awaitsRedis(NOON)]).toEqual([true, false]);
      time.now += 1;
      expect(book.awaitsRedis(NOON - 1)).toBe(false);
      const informed = aBook([]).book;
      await informed.recall(KEY);
      expect(informed.awaitsRedis(NOON - 1)).toBe(false);
    },
  );
});
