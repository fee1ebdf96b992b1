/**
 * Makes the checkpoint (`Mark`) of a ledger, and compares checkpoints with ledgers. A checkpoint says what one version of the ledger
 * had decided. It is kept outside of etcd, so a restore does not turn it back, and it can only prevent a start
 * (docs/design/extensions.md#restores). formats/mark.ts has its fields. Pure.
 */
import { MAX_CLOCK_SKEW_MS } from "../replicas/clock.ts";
import { hash32 } from "../../base/hash.ts";
import { carriedTimes, hasUnsettled, ticksFrom } from "../ledger/ledger.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { Run, Manual } from "../formats/run.ts";
import { orNone, present } from "../../base/present.ts";
import { digestOf } from "../requests/taken.ts";
import {
  asManual,
  isOpenRequest,
  closedUpTo,
  findRecord,
  requestsIn,
} from "../ledger/request-queue.ts";
import { listForMark } from "./open-times.ts";
import { cursorOfPeriods } from "../periods/cursor-record.ts";
import { newestTime } from "../ledger/cursor.ts";
import type { Trace, Mark, Position } from "../formats/mark.ts";

/** The runs that have a Job and have not ended. */
export const activeTraces = ({ runs }: Ledger): Trace[] =>
  runs.flatMap(({ jobName: name, jobUID: uid, runId, tick, token, manual, ended }) =>
    uid === undefined || ended === true ? [] : [{ name, uid, runId, tick, token, manual }],
  );

/** What is known of the lost versions. */
export interface Loss {
  mark?: Mark | undefined;
  /** Each time that was due until then may have run, ms. */
  unknownUntil?: number | undefined;
  /** Only a gap in the cluster's records shows it, so there may have been no restore. */
  isGap?: true;
}

/** Longer than most outages and accidents go unnoticed. The checkpoints of jobs that exist are renewed. */
export const MARK_TTL_MS = 14 * 86_400_000;

export const shortUid = (uid: string): string => uid.slice(0, 8);

/** These two limits keep a checkpoint small: the open times in `gaps`, and the characters of the schedule. */
const MAX_OPEN = 100;
const MAX_SCHEDULE = 500;

/** The schedule as a checkpoint has it: its text, or the hash of a long text. */
export const shortSchedule = (text: string): string =>
  text.length <= MAX_SCHEDULE ? text : `#${hash32(text)}`;

/**
 * The checkpoint of this version of the ledger. If 10:00 is claimed and has no Job, and 11:00 was skipped, `settled` ends right
 * before 10:00, so that a restore does not drop that run. `gaps` then tells that 11:00 is decided too.
 * @param generation of the Ledger object
 */
export function markOf(ledger: Ledger, generation: number): Mark {
  const { token, lastLaunched = 0 } = ledger;
  const jobless = ledger.runs.filter(({ jobUID }) => jobUID === undefined);
  const scheduled = jobless.filter(({ manual }) => manual === undefined);
  const open = [...carriedTimes(ledger), ...scheduled.map(({ tick }) => tick)];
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
    taken: takenRequestsIn(ledger, unsent),
    ...present({ succeeded: ledger.lastSuccess, suspended: ledger.suspended, moved: ledger.moved }),
    ...present({
      retries: orNone(unsentTriesIn(ledger, unsent)),
      openRequests: openRequestsIn(ledger),
      backfill: newestBackfillIn(ledger, unsent),
      movedTimes: ledger.movedTimes,
      pauses: ledger.pauses,
      formerNames: ledger.formerNames,
      openTimes: listForMark(ledger),
      past: ledger.past,
      cursor: cursor.at === undefined ? undefined : cursor,
    }),
  };
}

/**
 * The digests of the requests that were carried out. A trigger whose run has had no POST is left out, because that run may still
 * start after a restore.
 * @param unsent runs that wait for a mutex, or were refused
 */
function takenRequestsIn(
  { taken = [], triggers = [], requests: records = [], lastBackfill }: Ledger,
  unsent: Run[],
): string[] {
  const requests: Manual[] = [
    ...triggers
      .filter((id) => !unsent.some(({ manual }) => manual?.kind === "trigger" && manual.id === id))
      .map((id) => ({ kind: "trigger" as const, id })),
    ...records
      .filter((one) => one.id !== lastBackfill && closedUpTo(one) !== undefined)
      .map(asManual),
  ];
  return [...taken, ...requests.map(digestOf)];
}

const openRequestsIn = (ledger: Ledger): string[] | undefined =>
  orNone(requestsIn(ledger).filter(isOpenRequest).map(asManual).map(digestOf));

const unsentTriesIn = ({ retries = [] }: Ledger, unsent: Run[]): string[] => [
  ...retries.map(({ id }) => id),
  ...unsent.flatMap(({ manual }) => (manual?.kind === "retry" ? [manual.id] : [])),
];

/** If Tuesday of the backfill is claimed and has had no POST, its progress ends right before Tuesday. Else a restore would drop that run. */
function newestBackfillIn(ledger: Ledger, unsent: Run[]): Mark["backfill"] {
  const record = findRecord(ledger, ledger.lastBackfill);
  const closed = record && closedUpTo(record);
  if (record === undefined || closed === undefined) return undefined;
  const claim = unsent.find(
    ({ manual, tick }) => manual?.id === record.id && tick === record.reached,
  );
  return { digest: digestOf(asManual(record)), reached: claim ? claim.tick - 1 : closed };
}

/** Whether `a` is a later version of the ledger than `b`. */
export const isLater = (a: Position, b: Position): boolean =>
  a.token > b.token || (a.token === b.token && a.generation > b.generation);

/** Whether the checkpoint knows more than this version of the ledger: a later token, a later write, or a later Job. */
export function isAhead(
  mark: Position & Pick<Mark, "launched">,
  { token, lastLaunched = 0 }: Ledger,
  generation: number,
): boolean {
  return isLater(mark, { token, generation }) || mark.launched > lastLaunched;
}

/**
 * Whether the checkpoint was made from this ledger, or from that of a successor. Two clusters with one clusterId share the key in
 * Redis, but no uid. Without this check, Monday's run in one cluster would look like a restore in the other, which would skip Monday.
 */
export const descendsFrom = ({ owners }: Mark, { owner }: Ledger): boolean =>
  owners.includes(shortUid(owner));

/**
 * The latest time in a checkpoint, if that lies further in the future than the tolerance of clocks explains; else undefined. To obey
 * on Monday a checkpoint that names Friday would prevent each run until Friday. A job with moved times is exempt, because
 * spec.businessDays can make a time due that early.
 */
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
