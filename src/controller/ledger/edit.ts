/** Applies an edit of the schedule to the ledger. */
import { DONE_UNTIL_ANNOTATION, keyOf, splitKey, type Key } from "../../api/names.ts";
import { EventReason, Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { hasInheritedTimes, timesFrom, type TimesSpec } from "../../domain/schedule/spec.ts";
import { backlogOf, carryOver, type Edit } from "../../domain/ledger/backlog.ts";
import { withEndIfExhausted } from "../../domain/requests/end.ts";
import { present } from "../../base/present.ts";
import { missedRuns, missedText } from "../../domain/ledger/missed-text.ts";
import { parseTime, rfc3339 } from "../../base/text.ts";
import { editWarningText } from "../../domain/periods/edit-warning.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import { miss } from "../../domain/ledger/ledger.ts";
import { withMovedTimesStored } from "../../domain/periods/moved-periods.ts";
import { skipAt, voidSkips, voidSkipText } from "../../domain/periods/open-times/skips.ts";
import { beginOfFirstDropped, withFirstPeriodKept } from "../../domain/periods/first.ts";
import {
  allTimes,
  parseSpec,
  specOfText,
  specText,
  NO_TIMES,
  type ParseScheduleResult,
  type Schedule,
} from "../../domain/schedule/index.ts";
import type { Basics, Needs, Schedules, Writes } from "../context/context.ts";
import { recordEvent, warn } from "../context/events.ts";
import {
  againIn,
  decideAgain,
  type DecisionTo,
  type StepInput,
  type StepResult,
} from "../context/step.ts";
import { beforeSkip, skipText } from "../../domain/gates/skips.ts";
import { awaitHistory, commit, entryOf, writeLedger } from "./cas.ts";
import { previousTime } from "../../domain/periods/period.ts";
import {
  cureOf,
  lastTimeWithoutDate,
  timeBehindLastRun,
  type Cure,
} from "../../domain/periods/edit-cure.ts";
import type { ScheduleEdit } from "../../domain/periods/facts.ts";
import { neededAfter } from "./needed-after.ts";
import { liveOwner, STALE, writeMissed } from "./change.ts";

/** A job that runs each minute may have been suspended for weeks, and its dropped times must not fill the History. */
const MAX_DROPPED_RESULTS = 100;

/** An edited schedule: runs count from now on. Of those that were due and did not start, each stays that the new schedule has, too. */
export async function rebase(
  context: Needs<Writes | Schedules | "owners">,
  input: StepInput,
  { schedule }: DecisionTo<"rebase">,
): Promise<StepResult> {
  const { ledger, calendar } = input;
  // ORDER: with an old copy this replica would restore the old schedule, and skip what was due meanwhile.
  const owner = await liveOwner(context, input);
  if (owner === undefined || specText(owner.spec) !== schedule || calendar?.ok !== true)
    return againIn(context, 1_000, STALE);
  const edited: Ledger = { ...ledger, schedule };
  // A move gave it the schedule of the CronJob, which has run the earlier times: see resume.
  const mark = owner.metadata.annotations?.[DONE_UNTIL_ANNOTATION];
  const isMoved = mark !== undefined && (parseTime(mark) || Infinity) > ledger.lastTick;
  if (ledger.suspended === true && isMoved) {
    return commit(context, input, edited, "rebased");
  }
  const { ledger: fromNow, dropped, old } = await editOf(context, input, owner, calendar.schedule);
  const catchesUp = owner.spec.onScheduleChange === "CatchUp";
  const { requests, taken } = fromNow;
  const now = context.correctedClock.now();
  const after = catchesUp ? { ...edited, ...present({ requests, taken }) } : fromNow;
  const edit = {
    before: ledger,
    after,
    old,
    edited: calendar.schedule,
    ...neededAfter(context, input.key, old, now),
  };
  const cure = cureOf(owner, edit);
  const cured = { ...edit, after: cure.ledger };
  const lost = lastTimeWithoutDate(owner, cured, now);
  if (lost !== undefined) return missBeforeEdit(context, { ...input, owner }, old, lost);
  const opened = withDateOpened(context, owner, cured, now);
  const next =
    old.isMoved || calendar.schedule.isMoved ? withMovedTimesStored(opened, old, now) : opened;
  const outcome = catchesUp ? "rebased" : "runs count from now on";
  const done = (): StepResult => {
    const lastTick = Math.max(next.lastTick, dropped?.last ?? 0);
    tellOfEdit(context, owner, { ...cure, ledger: { ...next, lastTick } }, calendar.schedule);
    return decideAgain(outcome);
  };
  if (dropped === undefined) return (await writeLedger(context, input, next)).lost ?? done();
  const { last: tick, count } = dropped;
  const runs =
    count === 1 ? `run ${rfc3339(tick)} was` : `${count} runs up to ${rfc3339(tick)} were`;
  const message = `${runs} missed: the schedule was edited before they started`;
  // No schedule names them any more, and a dependent job may wait for any of them.
  const times = dropped.newest.slice(-MAX_DROPPED_RESULTS);
  const missed = { tick, count, times, reason: Reason.ScheduleChanged, message };
  // Earlier times of the new schedule may still be open.
  const open = backlogOf(next, calendar.schedule);
  const decided =
    open.schedule.lastFire(open.from, tick) === null && next.carried === undefined ? tick : 0;
  if (catchesUp && ledger.suspended === true) {
    // A CronJob may have run these times, as after `lockedcron migrate --back`. So only the history has them.
    const recorded = miss(next, decided, entryOf(context, tick, "Missed", missed), missed);
    return commit(context, input, recorded, outcome);
  }
  // Before its first time a job has no cursor, and the edited schedule would leave the dropped periods out.
  const previous = beginOfFirstDropped(owner, ledger, old);
  return (await writeMissed(context, input, next, { ...missed, previous }, decided)) ?? done();
}

const LACKS_DATE = "the edited schedule has no run on that date";

/**
 * Records the times up to `last` as missed, by the old schedule, which alone can name them. A skipped time among them gets its own step,
 * or a retry would run it. The edit follows after these steps.
 */
async function missBeforeEdit(
  context: Needs<Writes>,
  input: StepInput & { owner: LockedCronJob },
  old: Schedule,
  last: number,
): Promise<StepResult> {
  const { owner, ledger } = input;
  const { from, schedule } = backlogOf(ledger, old);
  const tick = beforeSkip(ledger, { from, schedule, latest: last }, last);
  const first = schedule.next(from) ?? tick;
  const planned = skipAt(ledger, first);
  const next = planned
    ? { tick: first, reason: Reason.SkipRequested, why: skipText(planned) }
    : { tick, reason: Reason.Superseded, why: LACKS_DATE };
  const { count, text } = missedRuns(schedule, from, next.tick);
  const missed = {
    ...next,
    count,
    message: missedText(text, next.reason, next.why),
    previous: previousTime({ owner, ledger, schedule: old }, next.tick),
    skip: planned && { requested: planned.by },
  };
  const unedited = { ...input, calendar: { ok: true, schedule: old } } as const;
  return (
    awaitHistory(context, input) ??
    (await writeMissed(context, unedited, ledger, missed)) ??
    decideAgain("missed")
  );
}

function withDateOpened(
  context: Basics,
  owner: LockedCronJob,
  edit: ScheduleEdit,
  now: number,
): Ledger {
  const { tick, previous } = timeBehindLastRun(owner, edit, now) ?? {};
  if (tick === undefined) return edit.after;
  const reason = Reason.Superseded;
  const message = missedText(`run ${rfc3339(tick)} was`, reason, LACKS_DATE);
  const entry = entryOf(context, tick, "Missed", { reason, message });
  return miss(edit.after, tick, entry, { previous });
}

function tellOfEdit(
  context: Basics,
  owner: LockedCronJob,
  { ledger, told }: Cure,
  edited: Schedule,
): void {
  const { editWarning } = ledger;
  for (const { reason, message } of told)
    recordEvent(context, { owner }, "Normal", reason, message);
  if (editWarning && told.length === 0)
    warn(context, { owner }, editWarning.reason, editWarningText(ledger, editWarning));
  for (const skip of voidSkips(ledger, edited))
    warn(context, { owner }, EventReason.RequestRefused, voidSkipText(skip));
}

async function editOf(
  context: Needs<Schedules>,
  { key, ledger }: StepInput,
  owner: LockedCronJob,
  edited: Schedule,
): Promise<Edit & { old: Schedule }> {
  const { spec } = owner;
  const before = specOfText(ledger.schedule) ?? {};
  const [followed, follows] = await Promise.all(
    [before, spec].map((one) => readFollowed(context, key, one)),
  );
  // Often a missing calendar is why the schedule was edited.
  const { parsed: old, isKnown } = withoutMissingCalendars(context, key, before, followed);
  const now = context.correctedClock.now();
  // The decision could not read the times of a job that this one no longer follows.
  const judged = withEndIfExhausted(owner, ledger, followed);
  const next = { ...judged, schedule: specText(spec) };
  if (!old.ok && !edited.isMoved)
    return {
      ledger: { ...next, anchor: Math.max(now, ledger.anchor) },
      dropped: undefined,
      old: NO_TIMES,
    };
  // With businessDays, a holiday takes no time away.
  const isWanted = (tick: number): boolean =>
    isKnown || before.businessDays !== undefined || tick <= ledger.anchor;
  const times = old.ok ? old.schedule : NO_TIMES;
  const edit = carryOver(next, times, follows ?? edited, now, isWanted);
  const kept = withFirstPeriodKept(owner, ledger, edit, { old: times, now });
  return { ...edit, ledger: kept, old: times };
}

/** The caches have the times of a job only while another one names it, and only a moment after that. */
async function readFollowed(
  context: Needs<"relations">,
  key: Key,
  spec: TimesSpec,
): Promise<Schedule | undefined> {
  const name = timesFrom(spec);
  return name === undefined
    ? undefined
    : context.relations?.readTimes(keyOf(splitKey(key).namespace, name));
}

/** A missing calendar excludes no time. @returns undefined when the spec is not valid */
export function timesOfSpec(
  context: Needs<Schedules>,
  key: Key,
  spec: Parameters<typeof parseSpec>[0] = {},
): Schedule | undefined {
  const { parsed } = withoutMissingCalendars(context, key, spec);
  return parsed.ok ? parsed.schedule : undefined;
}

/** @returns `isKnown` is false if a calendar is missing. Then any time of the schedule may have been a holiday */
function withoutMissingCalendars(
  context: Needs<Schedules>,
  key: Key,
  spec: Parameters<typeof parseSpec>[0],
  followed = hasInheritedTimes(spec) ? context.relations?.timesFor(key) : undefined,
): { parsed: ParseScheduleResult; isKnown: boolean } {
  if (followed !== undefined) return { parsed: { ok: true, schedule: followed }, isKnown: true };
  let isKnown = true;
  const parsed = parseSpec(spec, key, (name) => {
    const calendar = context.calendars.of(name);
    isKnown &&= calendar.ok;
    return calendar.ok ? calendar : { ok: true, times: allTimes([]) };
  });
  if (parsed.ok || parsed.reason !== Reason.NoBusinessDay) return { parsed, isKnown };
  return { parsed: parseSpec({ ...spec, excludes: [] }, key), isKnown: false };
}
