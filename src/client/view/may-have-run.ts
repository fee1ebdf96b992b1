/** The times that may have run before a restore, and what people have done with each of them since. */
import { Reason } from "../../api/reasons.ts";
import { MAX_COUNTED } from "../../domain/ledger/backlog.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import { MAX_REQUESTS } from "../../domain/ledger/ledger.ts";
import { RESTORED_ID } from "../../domain/ledger/request-queue.ts";
import { kindOfRun } from "../../domain/ledger/run-kind.ts";
import { hasStarted, isResolution } from "../../domain/ledger/lines.ts";
import type { MayHaveRun, PastRun } from "../../domain/formats/past-run.ts";
import { beginFor, MANY_TIMES, hasCalendar, writtenTimes } from "../facts/schedule.ts";
import { specText, type Schedule } from "../../domain/schedule/index.ts";
import { reviewedAt } from "../../domain/restore/review.ts";
import { openBackfills } from "../facts/requests.ts";
import type { Records, Span } from "../facts/records.ts";

/**
 * Requested: a backfill is going to start it. Unknown: the history is too short to tell whether a backfill has started it.
 * ScheduleChanged: a backfill would start other times than these.
 */
export type TimeState =
  | "Open"
  | "Requested"
  | "Started"
  | "Dismissed"
  | "Unknown"
  | "ScheduleChanged";

/** Times in a row that have the same state. */
export interface Stretch extends MayHaveRun {
  state: TimeState;
}

/** The oldest first. */
export function stretchesOf(records: Records): Stretch[] {
  const { object, ledger } = records;
  const schedule = writtenTimes(object);
  const stretches = (ledger.mayHaveRun ?? []).flatMap((range): Stretch[] => {
    const isDismissed = range.at <= reviewedAt(object);
    if (schedule === undefined || !hasSameTimes(records, schedule, range)) {
      return [{ ...range, state: isDismissed ? "Dismissed" : "ScheduleChanged" }];
    }
    const steps: [TimeState, Span[]][] = [
      ["Started", startedSince(records, range.at)],
      ["Dismissed", closedByPeople(records)],
      ["Requested", openBackfills(records).map(({ next, to }) => ({ from: next, to }))],
      ["Dismissed", isDismissed ? [{ from: range.first, to: range.last }] : []],
      ["Unknown", [{ from: range.first, to: unknownUntil(records, range) }]],
    ];
    let parts: Stretch[] = [{ ...range, state: "Open" }];
    for (const [state, spans] of steps) {
      for (const span of spans) parts = parts.flatMap((one) => marked(schedule, one, span, state));
    }
    return parts;
  });
  return joined(
    schedule,
    stretches.toSorted((a, b) => a.first - b.first),
  );
}

/** By `confirm` or `skip`. */
const closedByPeople = ({ past }: Records): Span[] =>
  past.filter(isResolution).map(({ tick, previous = tick, count = 1 }) => ({
    from: tick - (tick - previous) * (count - 1),
    to: tick,
  }));

/** Only the operator can leave out the times that a calendar excludes. So with a calendar, we count more. */
function hasSameTimes({ object, ledger }: Records, schedule: Schedule, range: MayHaveRun): boolean {
  const found = within(schedule, range, { from: range.first, to: range.last });
  if (found?.first !== range.first || found.last !== range.last) return false;
  const most = Math.min(MAX_COUNTED, MANY_TIMES);
  if (found.count === range.count && range.count < most) return true;
  const isEdited = ledger.anchor > range.at || ledger.schedule !== specText(object.spec);
  return !isEdited && (hasCalendar(object) || range.count >= most);
}

/** The times of a range that lie in a span; undefined when there is none. `@every` counts from the first time of the range. */
export function within<T extends MayHaveRun>(
  schedule: Schedule,
  range: T,
  { from, to }: Span,
): T | undefined {
  if (from > range.last || to < range.first) return undefined;
  const begin = beginFor(schedule, range.first) - 1;
  const before = from > range.first ? (schedule.lastFire(begin, from - 1) ?? begin) : begin;
  const first = schedule.next(before);
  const last = schedule.lastFire(before, Math.min(to, range.last));
  if (first === null || last === null) return undefined;
  return { ...range, first, last, count: schedule.countFires(before, last) };
}

/** The open times in the span get the state. */
function marked(schedule: Schedule, stretch: Stretch, span: Span, state: TimeState): Stretch[] {
  const inside = stretch.state === "Open" ? within(schedule, stretch, span) : undefined;
  if (inside === undefined) return [stretch];
  return [
    within(schedule, stretch, { from: stretch.first, to: inside.first - 1 }),
    { ...inside, state },
    within(schedule, stretch, { from: inside.last + 1, to: stretch.last }),
  ].filter((one) => one !== undefined);
}

function joined(schedule: Schedule | undefined, stretches: readonly Stretch[]): Stretch[] {
  const all: Stretch[] = [];
  for (const next of stretches) {
    const last = all.at(-1);
    const isAlike = last?.state === next.state && last.at === next.at;
    if (isAlike && schedule?.next(last.last) === next.first) {
      all[all.length - 1] = { ...last, last: next.last, count: last.count + next.count };
    } else all.push(next);
  }
  return all;
}

/** The backfills and retries that have begun. */
const backfillsOf = ({ requests = [] }: Ledger): { id: string; reached: number }[] =>
  requests.flatMap(({ id, reached }) => (reached === undefined ? [] : { id, reached }));

/** The times that have had a run since a restore. */
export function startedSince({ object, ledger, past }: Records, at: number): Span[] {
  const byId = backfillsOf(ledger).flatMap((progress) => {
    const [, itsRestore, first] = RESTORED_ID.exec(progress.id) ?? [];
    return Number(itsRestore) >= at ? [{ from: Number(first), to: progress.reached }] : [];
  });
  const ended = past.filter(
    (run) =>
      run.job !== undefined &&
      hasStarted(run) &&
      kindOfRun(run, object.metadata.name) !== "trigger" &&
      // At a restore, the tokens leap to the clock.
      Math.max(run.token ?? 0, endOf(run) ?? 0) >= at,
  );
  const active = ledger.runs.filter(({ manual }) => manual?.kind !== "trigger");
  return [...byId, ...[...ended, ...active].map(({ tick }) => ({ from: tick, to: tick }))];
}

/** The history has whole seconds, so this is the latest moment. */
const endOf = ({ startedAt, seconds = 0 }: PastRun): number | undefined =>
  startedAt === undefined ? undefined : startedAt + (seconds + 2) * 1000;

/** Up to this time, a backfill may have started runs that the history has forgotten. */
function unknownUntil({ ledger, past }: Records, { at, last }: MayHaveRun): number {
  const reachesBack =
    past.length >= (ledger.past?.count ?? 0) ||
    past.some(
      (run) => (run.reason === Reason.MayHaveRun && run.tick === last) || (endOf(run) ?? at) < at,
    );
  if (reachesBack) return -Infinity;
  const backfills = backfillsOf(ledger);
  if (backfills.length > MAX_REQUESTS) return Infinity;
  return Math.max(
    ...backfills.filter(({ id }) => !RESTORED_ID.test(id)).map(({ reached }) => reached),
  );
}
