/**
 * A checkpoint says what one version of a job's ledger had decided (docs/design/extensions.md#restores). This file reads and writes the
 * form in which Redis stores it, and restore/mark.ts makes it from a ledger.
 */
import type { MovedTime } from "./ledger.ts";
import type { OpenTimes } from "./open-times.ts";
import type { PeriodCursor } from "./cursor.ts";
import { CURSOR } from "./cursor-json.ts";
import { type Past, type PastRun, runOfLine } from "./past-run.ts";
import type { Manual } from "./run.ts";
import { integer, openObject, number, texts, text, fits } from "./schema.ts";
import * as v from "valibot";
import { OPEN_TIMES } from "./open-times-json.ts";
import { parseJson } from "../../base/json.ts";
import { isRecord } from "../../base/is-record.ts";
import { migrateMark } from "../migrations/mark.ts";

/** The order of versions. Each claim raises the token, and each write the generation of the Ledger object. */
export interface Position {
  token: number;
  generation: number;
}

export interface Mark extends Position {
  /** The start of the uid of the LockedCronJob, after those of its newest predecessors. */
  owners: string[];
  /** The schedule as the ledger has it, or the hash of a long schedule. */
  schedule: string;
  /** Each scheduled time up to this one got its Job, or was recorded as missed, ms. */
  settled: number;
  /** If later times are decided: up to this one all are, except those of the list, ms. */
  gaps?: { until: number; open: number[] };
  /** No POST was allowed for a later time, ms. */
  tried: number;
  /** The newest scheduled time that got its Job, ms. */
  launched: number;
  /** When the last run succeeded, ms. */
  succeeded?: number;
  failures: number;
  suspended?: boolean;
  /** As in the ledger. */
  moved?: boolean;
  movedTimes?: MovedTime[];
  /** Digests of the requests that were carried out. */
  taken: string[];
  /** The newest backfill, which may go on. No time up to `reached` starts for it any more, ms. */
  backfill?: { digest: string; reached: number };
  /** Digests of the backfills and retries that were open. */
  openRequests?: string[];
  /** The ids of the tries that had still to get their first POST. Any other one may have run. */
  retries?: string[];
  openTimes?: OpenTimes;
  cursor?: PeriodCursor;
  /** When the ledger was deleted, ms. Only such a mark shows that nothing came after it. */
  endedAt?: number;
  /** The History may lack these lines, so they would be lost with the ledger. */
  past?: Past | undefined;
  /** Only in the memory of a replica: this ledger is known to be of this cluster. */
  isHere?: boolean;
  /** Also only in memory, and with `endedAt`: the runs that had a Job and no result yet. */
  active?: readonly Trace[];
}

/** What a Job or a pod says of its run. Users may write it, and so block only their own runs. */
export interface Trace {
  name: string;
  uid: string;
  runId: string | undefined;
  /** The scheduled time, ms. */
  tick: number | undefined;
  token: number | undefined;
  manual?: Manual | undefined;
}

/** From this bound a token can still go on counting exactly, and each time up to it is a valid date. */
const safeInteger = integer(0, 2 ** 52);

const MARK = openObject<Omit<Mark, "isHere" | "active">>()({
  token: safeInteger,
  generation: number,
  owners: texts,
  schedule: text,
  settled: safeInteger,
  gaps: v.optional(openObject<Mark["gaps"]>()({ until: safeInteger, open: v.array(safeInteger) })),
  tried: safeInteger,
  launched: safeInteger,
  succeeded: v.optional(safeInteger),
  failures: safeInteger,
  suspended: v.optional(v.boolean()),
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
  const [, token, generation, json = ""] = /^(\d+) (\d+) (.*)$/s.exec(text) ?? [];
  const rest = parseJson(json);
  if (!isRecord(rest)) return undefined;
  const { isHere: _, active: __, ...stored } = rest;
  const mark: unknown = {
    ...migrateMark(stored),
    token: Number(token),
    generation: Number(generation),
  };
  if (!fits(MARK, mark)) return undefined;
  return mark.past === undefined ? mark : { ...mark, past: withoutVerifiedNames(mark.past) };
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
