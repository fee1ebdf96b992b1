/**
 * The high-water mark of a LockedCronJob: what one version of its ledger had decided. It is kept outside of etcd, so a restore
 * does not turn it back. A mark can only prevent a start (docs/design/extensions.md#restores). Pure.
 */
import * as v from "valibot";
import { parseJson } from "../../base/json.ts";
import { MAX_CLOCK_SKEW_MS } from "../decide/clock.ts";
import { hash32 } from "../../base/hash.ts";
import { isRecord } from "../../base/is-record.ts";
import {
  hasUnsettled,
  lastTimeOf,
  ticksFrom,
  withClaims,
  type Ledger,
  type MovedTime,
  type Run,
} from "../ledger/ledger.ts";
import type { JobView } from "../job/job.ts";
import type { Manual } from "../manual/manual.ts";
import { runOfLine, type Past } from "../history/past-run.ts";
import { orNone, present } from "../../base/present.ts";
import { digestOf } from "../ledger/requests-done.ts";
import { OPEN_TIMES } from "../open-times/json.ts";
import type { OpenTimes } from "../open-times/list.ts";
import { asManual, isOpenRequest } from "../requests/request.ts";
import { fits, integer, number, openObject, text, texts } from "../stored.ts";
import { listForMark } from "./open-times.ts";
import { cursorOfPeriods } from "../periods/cursor-record.ts";
import { newestTime, type PeriodCursor } from "../periods/cursor.ts";
import { CURSOR } from "../periods/json.ts";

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
export type Trace = Pick<JobView, "name" | "uid" | "runId" | "tick" | "token" | "manual">;

export const activeTraces = ({ runs }: Ledger): Trace[] =>
  runs.flatMap(({ jobName: name, jobUID: uid, runId, tick, token, manual, ended }) =>
    uid === undefined || ended === true ? [] : [{ name, uid, runId, tick, token, manual }],
  );

/** What is known of the lost versions. */
export interface Loss {
  mark?: Mark | undefined;
  /** Each time that was due until then may have run, ms. */
  unknownUntil?: number | undefined;
}

/** Longer than most outages and accidents go unnoticed. The marks of living jobs are renewed. */
export const MARK_TTL_MS = 14 * 86_400_000;

export const shortUid = (uid: string): string => uid.slice(0, 8);

/** So a mark stays small. */
const MAX_OPEN = 100;
const MAX_SCHEDULE = 500;
export const shortSchedule = (text: string): string =>
  text.length <= MAX_SCHEDULE ? text : `#${hash32(text)}`;

export function markOf(ledger: Ledger, generation: number): Mark {
  const { token, lastTick, lastLaunched = 0, carried = [], backfill } = ledger;
  const jobless = withClaims(ledger).filter(({ jobUID }) => jobUID === undefined);
  const scheduled = jobless.filter(({ manual }) => manual === undefined);
  const open = [...carried.filter((tick) => tick > lastTick), ...scheduled.map(({ tick }) => tick)];
  const unsent = jobless.filter((run) => !hasUnsettled(run));
  const cursor = cursorOfPeriods(ledger);
  return {
    token,
    generation,
    owners: [...(ledger.formerOwners ?? []), shortUid(ledger.owner)],
    schedule: shortSchedule(ledger.schedule),
    settled: Math.min(ticksFrom(ledger), ...open.map((tick) => tick - 1)),
    ...(open.length > 0 &&
      open.length <= MAX_OPEN && {
        gaps: { until: ticksFrom(ledger), open: open.toSorted((a, b) => a - b) },
      }),
    tried: Math.max(lastLaunched, ...scheduled.filter(hasUnsettled).map(({ tick }) => tick)),
    launched: lastLaunched,
    failures: ledger.consecutiveFailures ?? 0,
    done: doneIn(ledger, unsent),
    ...present({ succeeded: ledger.lastSuccess, suspended: ledger.suspended, moved: ledger.moved }),
    ...present({
      retries: orNone(retriesIn(ledger, unsent)),
      open: openIn(ledger),
      movedTimes: ledger.movedTimes,
      openTimes: listForMark(ledger),
      past: ledger.past,
      cursor: cursor.at === undefined ? undefined : cursor,
    }),
    ...(backfill && { backfill: progressOf(backfill, unsent) }),
  };
}

/** @param unsent runs that wait for a mutex, or were refused */
function doneIn({ done = [], triggers = [], backfills = [] }: Ledger, unsent: Run[]): string[] {
  const requests: Manual[] = [
    ...triggers
      .filter((id) => !unsent.some(({ manual }) => manual?.kind === "trigger" && manual.id === id))
      .map((id) => ({ kind: "trigger" as const, id })),
    ...backfills.map(({ id }) => ({ kind: "backfill" as const, id })),
  ];
  return [...done, ...requests.map(digestOf)];
}

const openIn = ({ requests }: Ledger): string[] | undefined =>
  requests && orNone(requests.filter(isOpenRequest).map(asManual).map(digestOf));

const retriesIn = ({ retries = [] }: Ledger, unsent: Run[]): string[] => [
  ...retries.map(({ id }) => id),
  ...unsent.flatMap(({ manual }) => (manual?.kind === "retry" ? [manual.id] : [])),
];

function progressOf(backfill: NonNullable<Ledger["backfill"]>, unsent: Run[]) {
  const [{ id, cursor }, last] = [backfill, lastTimeOf(backfill)];
  const isUnsent = unsent.some(({ manual, tick }) => manual?.id === id && tick === last);
  return { digest: digestOf({ kind: "backfill", id }), cursor: isUnsent ? last - 1 : cursor };
}

export const isLater = (a: Position, b: Position): boolean =>
  a.token > b.token || (a.token === b.token && a.generation > b.generation);

/** The mark knows more than this version. */
export function isAhead(
  mark: Position & Pick<Mark, "launched">,
  { token, lastLaunched = 0 }: Ledger,
  generation: number,
): boolean {
  return isLater(mark, { token, generation }) || mark.launched > lastLaunched;
}

/** It was made from this ledger, or from that of a successor. Two clusters with one clusterId share the key, and no uid. */
export const descendsFrom = ({ owners }: Mark, { owner }: Ledger): boolean =>
  owners.includes(shortUid(owner));

/** The latest time in a mark that lies in the future. Obeyed, it would prevent each run until then. A moved time can be decided that early. */
export function futureIn(
  { settled, gaps, tried, launched, cursor, moved }: Mark,
  now: number,
): number | undefined {
  const latest = Math.max(
    settled,
    gaps?.until ?? 0,
    tried,
    launched,
    cursor ? newestTime(cursor) : 0,
  );
  return moved !== true && latest > now + 2 * MAX_CLOCK_SKEW_MS ? latest : undefined;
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
