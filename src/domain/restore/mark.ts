/**
 * The high-water mark of a LockedCronJob: what one version of its ledger had decided. It is kept outside of etcd, so a restore
 * does not turn it back. A mark can only prevent a start (docs/design/extensions.md#restores). Pure.
 */
import { MAX_CLOCK_SKEW_MS } from "../replicas/clock.ts";
import { hash32 } from "../../base/hash.ts";
import { hasUnsettled, ticksFrom, withClaims } from "../ledger/ledger.ts";
import { lastTimeOf, type Ledger } from "../formats/ledger.ts";
import type { Run, Manual } from "../formats/run.ts";
import { orNone, present } from "../../base/present.ts";
import { digestOf } from "../requests/taken.ts";
import { asManual, isOpenRequest } from "../ledger/request-queue.ts";
import { listForMark } from "./open-times.ts";
import { cursorOfPeriods } from "../periods/cursor-record.ts";
import { newestTime } from "../ledger/cursor.ts";
import type { Trace, Mark, Position } from "../formats/mark.ts";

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
