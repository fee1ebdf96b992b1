/** The checkpoint of a LockedCronJob as Redis stores it: what one version of its ledger had decided (docs/design/extensions.md#restores). */
import type { MovedTime } from "./ledger.ts";
import type { OpenTimes } from "./open-times.ts";
import { type PeriodCursor, CURSOR } from "./cursor.ts";
import { type Past, runOfLine } from "./past-run.ts";
import type { Manual } from "./run.ts";
import { integer, openObject, number, texts, text, fits } from "./schema.ts";
import * as v from "valibot";
import { OPEN_TIMES } from "./open-times-json.ts";
import { parseJson } from "../../base/json.ts";
import { isRecord } from "../../base/is-record.ts";

/** The order of versions. Each claim raises the token, and each write the generation of the Ledger object. */
export interface Position {
  token: number;
  generation: number;
}

export interface Mark extends Position {
  /** The start of the uid of the LockedCronJob, after those of its newest predecessors. */
  owners: string[];
  /** As the ledger has it, or a hash of a long one. */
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
  done: string[];
  /** The newest backfill, which may go on. */
  backfill?: { digest: string; cursor: number };
  /** Digests of the backfills and retries that were open. */
  open?: string[];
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
  /** Only there as well, and with `endedAt`: the runs that had a Job and no result yet. */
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

export function markText(mark: Mark): string {
  const { token, generation, isHere: _, active: __, ...rest } = mark;
  return `${token} ${generation} ${JSON.stringify(rest)}`;
}

/** From here a token can still go on counting exactly. Dates end before it. */
const count = integer(0, 2 ** 52);

const MARK = openObject<Omit<Mark, "isHere" | "active">>()({
  token: count,
  generation: number,
  owners: texts,
  schedule: text,
  settled: count,
  gaps: v.optional(openObject<Mark["gaps"]>()({ until: count, open: v.array(count) })),
  tried: count,
  launched: count,
  succeeded: v.optional(count),
  failures: count,
  suspended: v.optional(v.boolean()),
  moved: v.optional(v.boolean()),
  movedTimes: v.optional(v.array(v.tuple([number, number]))),
  done: texts,
  backfill: v.optional(openObject<Mark["backfill"]>()({ digest: text, cursor: number })),
  open: v.optional(texts),
  retries: v.optional(texts),
  openTimes: v.optional(OPEN_TIMES),
  cursor: v.optional(CURSOR),
  past: v.optional(openObject<Past>()({ count, lines: v.pipe(texts, v.readonly()) })),
  endedAt: v.optional(count),
});

/** undefined for what no operator wrote. */
export function parseMark(text: string): Mark | undefined {
  const [, token, generation, json = ""] = /^(\d+) (\d+) (.*)$/s.exec(text) ?? [];
  const rest = parseJson(json);
  if (!isRecord(rest)) return undefined;
  const { isHere: _, active: __, ...stored } = rest;
  const mark: unknown = { ...stored, token: Number(token), generation: Number(generation) };
  if (!fits(MARK, mark)) return undefined;
  return mark.past === undefined ? mark : { ...mark, past: withoutVerifiedNames(mark.past) };
}

/** Whoever can write to Redis must not put a checked name into the history. Such lines go to the History at once, so few are lost. */
const withoutVerifiedNames = ({ count: all, lines }: Past): Past => ({
  count: all,
  lines: lines.filter((line) => {
    const run = runOfLine(line);
    return (
      run !== undefined &&
      (run.requested?.verifiedUser ?? run.stoppedBy?.verifiedUser) === undefined
    );
  }),
});

/** The mark of a mutex is its token. */
export const tokenText = (token: number): string => `${token} 0 {}`;

export function parseToken(text: string): number {
  const token = Number.parseInt(text, 10);
  return fits(count, token) ? token : 0;
}
