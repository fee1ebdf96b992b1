/** This file reads and writes the form in which Redis stores a checkpoint. */
import { isJobName } from "../../api/names.ts";
import { CURSOR } from "./cursor-json.ts";
import { type Past, type PastRun, runOfLine } from "./past-run.ts";
import { integer, openObject, number, texts, text, fits } from "./schema.ts";
import * as v from "valibot";
import { OPEN_TIMES } from "./open-times-json.ts";
import { migrateMark } from "../migrations/mark.ts";
import { parseJson } from "../../base/json.ts";
import { isRecord } from "../../base/is-record.ts";
import { PAUSE, unverified } from "./pause.ts";
import { present } from "../../base/present.ts";
import type { Mark } from "./mark.ts";

/** From this bound a token can still go on counting exactly, and each time up to it is a valid date. */
const safeInteger = integer(0, 2 ** 52);

/** Of a job in the same namespace. */
const name = v.pipe(text, v.check(isJobName));
const names = v.array(name);

const MARK = openObject<Omit<Mark, "isHere" | "active">>()({
  token: safeInteger,
  generation: number,
  owners: texts,
  formerNames: v.optional(names),
  continuedBy: v.optional(name),
  schedule: text,
  settled: safeInteger,
  gaps: v.optional(openObject<Mark["gaps"]>()({ until: safeInteger, open: v.array(safeInteger) })),
  tried: safeInteger,
  launched: safeInteger,
  succeeded: v.optional(safeInteger),
  failures: safeInteger,
  suspended: v.optional(v.boolean()),
  pauses: v.optional(v.array(PAUSE)),
  moved: v.optional(v.boolean()),
  movedTimes: v.optional(v.array(v.tuple([number, number]))),
  taken: texts,
  backfill: v.optional(openObject<Mark["backfill"]>()({ digest: text, reached: number })),
  openRequests: v.optional(texts),
  retries: v.optional(texts),
  openTimes: v.optional(OPEN_TIMES),
  cursor: v.optional(CURSOR),
  past: v.optional(openObject<Past>()({ count: safeInteger, lines: v.pipe(texts, v.readonly()) })),
  endedAt: v.optional(safeInteger),
});

/** The checkpoint as `TOKEN GENERATION JSON`, without the fields that stay in memory. */
export function markText(mark: Mark): string {
  const { token, generation, isHere: _, active: __, ...rest } = mark;
  return `${token} ${generation} ${JSON.stringify(rest)}`;
}

/** Reads the text of `markText`; undefined for what no operator wrote. */
export function parseMark(text: string): Mark | undefined {
  const [, token, generation, fields = ""] = /^(\d+) (\d+) (.*)$/s.exec(text) ?? [];
  const rest = parseJson(fields);
  if (!isRecord(rest)) return undefined;
  const { isHere: _, active: __, ...stored } = rest;
  const mark = migrateMark(
    { ...stored, token: Number(token), generation: Number(generation) },
    MARK,
  );
  if (mark === undefined) return undefined;
  const past = mark.past && withoutVerifiedNames(mark.past);
  return { ...mark, ...present({ past, pauses: mark.pauses?.map(unverified) }) };
}

/** Whoever can write to Redis must not put a checked name into the history. Such lines go to the History at once, so few are lost. */
const withoutVerifiedNames = ({ count, lines }: Past): Past => ({
  count,
  lines: lines.filter((line) => {
    const run = runOfLine(line);
    return run !== undefined && !hasVerifiedName(run);
  }),
});

const hasVerifiedName = ({ requested, stoppedBy }: PastRun): boolean =>
  requested?.verifiedUser !== undefined || stoppedBy?.verifiedUser !== undefined;

/** The checkpoint of a mutex, which has only its token. */
export const tokenText = (token: number): string => `${token} 0 {}`;

/** The token of a checkpoint; 0 when the text has no valid one. */
export function parseToken(text: string): number {
  const token = Number.parseInt(text, 10);
  return fits(safeInteger, token) ? token : 0;
}
