/** Changes of a ledger that belong to no single run: schedule edits, suspension, missed runs, deletion. */
import { DONE_UNTIL_ANNOTATION, keyOf, splitKey, type Key } from "../../api/names.ts";
import { EventReason, Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { timesFrom, type TimesSpec } from "../../domain/after/graph.ts";
import { anchorAt, backlogOf, carryOver, type Edit } from "../../domain/ledger/backlog.ts";
import { remember } from "../../domain/ledger/claim.ts";
import { withCoordinated } from "../../domain/ledger/coordinated.ts";
import { isAlive, MAX_CLOCK_SKEW_MS, missedRuns } from "../../domain/decide/index.ts";
import { missedText } from "../../domain/decide/missed.ts";
import { apartFromBackfill } from "../../domain/gates/backfill.ts";
import { parseTime, rfc3339 } from "../../base/text.ts";
import { miss, skipTo, ticksFrom, type Ledger } from "../../domain/ledger/ledger.ts";
import { leap } from "../../domain/restore/mark.ts";
import { isStopped, resumeOf, stoppedUntil } from "../../domain/suspend/pause.ts";
import {
  allTimes,
  parseSpec,
  specOfText,
  specText,
  type ParseScheduleResult,
  type Schedule,
} from "../../domain/schedule/index.ts";
import {
  againIn,
  decideAgain,
  recordEvent,
  type Context,
  type DecisionTo,
  type StepResult,
  type StepInput,
} from "../context.ts";
import { casLost, entryOf, writeLedger } from "./cas.ts";

export const STALE = "our copy of the LockedCronJob is out of date";

/** An edited schedule: runs count from now on. Of those that were due and did not start, each stays that the new schedule has, too. */
export async function rebase(
  c: Context,
  s: StepInput,
  { schedule }: DecisionTo<"rebase">,
  calendar: ParseScheduleResult | undefined,
): Promise<StepResult> {
  const { ledger } = s;
  // ORDER: with an old copy this replica would restore the old schedule, and skip what was due meanwhile.
  const owner = await liveOwner(c, s);
  if (owner === undefined || specText(owner.spec) !== schedule || calendar?.ok !== true)
    return againIn(c, 1_000, STALE);
  const edited: Ledger = { ...ledger, schedule };
  // A move gave it the schedule of the CronJob, which has run the earlier times: see resume.
  const mark = owner.metadata.annotations?.[DONE_UNTIL_ANNOTATION];
  const isMoved = mark !== undefined && (parseTime(mark) || Infinity) > ledger.lastTick;
  if (ledger.suspended === true && isMoved) {
    return (await writeLedger(c, s, edited)).lost ?? decideAgain("rebased");
  }
  const { ledger: fromNow, dropped } = await editOf(c, s, owner, calendar.schedule);
  const catchesUp = owner.spec.onScheduleChange === "CatchUp";
  const next = catchesUp ? edited : fromNow;
  const written = decideAgain(catchesUp ? "rebased" : "runs count from now on");
  if (dropped === undefined) return (await writeLedger(c, s, next)).lost ?? written;
  const { last: tick, count } = dropped;
  const runs =
    count === 1 ? `run ${rfc3339(tick)} was` : `${count} runs up to ${rfc3339(tick)} were`;
  const message = `${runs} missed: the schedule was edited before they started`;
  const missed = { tick, count, reason: Reason.ScheduleChanged, message };
  // Earlier times of the new schedule may still be open.
  const open = backlogOf(next, calendar.schedule);
  const decided =
    open.schedule.lastFire(open.from, tick) === null && next.carried === undefined ? tick : 0;
  if (catchesUp && ledger.suspended === true) {
    // A CronJob may have run these times, as after `lockedcron migrate --back`. So only the history has them.
    const recorded = miss(next, decided, count, entryOf(c, tick, "Missed", missed));
    return (await writeLedger(c, s, recorded)).lost ?? written;
  }
  return (await writeMissed(c, s, next, missed, decided)) ?? written;
}

async function editOf(
  c: Context,
  { key, ledger }: StepInput,
  { spec }: LockedCronJob,
  edited: Schedule,
): Promise<Edit> {
  const before = specOfText(ledger.schedule) ?? {};
  const [followed, follows] = await Promise.all(
    [before, spec].map((one) => readFollowed(c, key, one)),
  );
  // Often a missing calendar is why the schedule was edited.
  const { parsed: old, isKnown } = withoutMissingCalendars(c, key, before, followed);
  const now = c.correctedClock.now();
  const next = { ...ledger, schedule: specText(spec) };
  if (!old.ok)
    return { ledger: { ...next, anchor: Math.max(now, ledger.anchor) }, dropped: undefined };
  const isWanted = (tick: number): boolean => isKnown || tick <= ledger.anchor;
  return carryOver(next, old.schedule, follows ?? edited, now, isWanted);
}

/** The caches have the times of a job only while another one names it, and only a moment after that. */
async function readFollowed(c: Context, key: Key, spec: TimesSpec): Promise<Schedule | undefined> {
  const name = timesFrom(spec);
  return name === undefined
    ? undefined
    : c.relations?.readTimes(keyOf(splitKey(key).namespace, name));
}

/** @returns `isKnown` is false if a calendar is missing. Then any time of the schedule may have been a holiday */
export function withoutMissingCalendars(
  c: Context,
  key: Key,
  spec: Parameters<typeof parseSpec>[0],
  followed = timesFrom(spec) === undefined ? undefined : c.relations?.timesFor(key),
): { parsed: ParseScheduleResult; isKnown: boolean } {
  if (followed !== undefined) return { parsed: { ok: true, schedule: followed }, isKnown: true };
  let isKnown = true;
  const parsed = parseSpec(spec, key, (name) => {
    const calendar = c.calendars.of(name);
    isKnown &&= calendar.ok;
    return calendar.ok ? calendar : { ok: true, times: allTimes([]) };
  });
  return { parsed, isKnown };
}

/** The ledger continues after the last time of the CronJob controller. */
export async function follow(
  c: Context,
  s: StepInput,
  { tick, message }: DecisionTo<"follow">,
): Promise<StepResult> {
  const { metadata, spec } = s.owner as LockedCronJob;
  // No earlier time is open. So the schedule counts from there, also if it is another one.
  const schedule = tick >= ticksFrom(s.ledger) ? specText(spec) : s.ledger.schedule;
  const next = skipTo({ ...s.ledger, schedule }, tick, parseTime(metadata.creationTimestamp));
  const { lost } = await writeLedger(c, s, next);
  if (lost === undefined) recordEvent(c, s, "Normal", EventReason.CronJobHeld, message);
  return lost ?? decideAgain("follows the CronJob");
}

/** Marks the ledger as suspended, so that onResume can be obeyed later. */
export async function noteSuspend(
  c: Context,
  s: StepInput,
  { until, reason, message }: DecisionTo<"noteSuspend">,
): Promise<StepResult> {
  // ORDER: with an old copy this replica would mark a LockedCronJob that was resumed.
  const owner = await liveOwner(c, s);
  if (owner === undefined || stoppedUntil(owner, s.ledger, c.correctedClock.now()) !== until)
    return againIn(c, 1_000, STALE);
  const { suspendedUntil: _, ...ledger } = s.ledger;
  const end = until === Infinity ? {} : { suspendedUntil: until };
  const { lost } = await writeLedger(c, s, { ...ledger, suspended: true, ...end });
  if (lost !== undefined) return lost;
  if (reason === Reason.PausedAfterFailures) {
    recordEvent(c, s, "Warning", EventReason.PausedAfterFailures, message);
  }
  return decideAgain("suspended");
}

export async function noteCoordinated(c: Context, s: StepInput): Promise<StepResult> {
  // ORDER: with an old copy this replica would open the ledger to older releases again.
  const owner = await liveOwner(c, s);
  if (owner === undefined || owner.metadata.generation !== s.owner?.metadata.generation)
    return againIn(c, 1_000, STALE);
  return (await writeLedger(c, s, withCoordinated(s.ledger, owner))).lost ?? decideAgain("noted");
}

/** A person has asked to go on after failures. They count from now on. */
export async function resetFailures(
  c: Context,
  s: StepInput,
  { request }: DecisionTo<"resetFailures">,
): Promise<StepResult> {
  // ORDER: with an old copy this replica would carry out an old request again.
  const owner = await liveOwner(c, s);
  if (owner === undefined || resumeOf(owner) !== request) return againIn(c, 1_000, STALE);
  const resumes = remember(s.ledger.resumes, request);
  const reset: Ledger = { ...s.ledger, consecutiveFailures: 0, resumes };
  return (await writeLedger(c, s, reset)).lost ?? decideAgain("failures count from now on");
}

/** Removes the mark. With onResume FromNow, the runs that were due meanwhile are recorded as missed. */
export async function resume(
  c: Context,
  s: StepInput,
  calendar: ParseScheduleResult | undefined,
  { keepsTimes, since = Infinity }: Partial<DecisionTo<"resume">> = {},
): Promise<StepResult> {
  const owner = await liveOwner(c, s);
  const now = c.correctedClock.now();
  if (calendar === undefined || owner === undefined || isStopped(owner, s.ledger, now)) {
    return againIn(c, 1_000, STALE);
  }
  // A deploy may have resumed the CronJob of a copy before any replica could guard it.
  const ranUntil = c.originalRanUntil === undefined ? 0 : c.originalRanUntil(s.key, owner);
  if (ranUntil === undefined) return againIn(c, 200, "its CronJob is not known yet");
  const { suspended: _, ...marked } = s.ledger;
  const movedAt = parseTime(owner.metadata.annotations?.[DONE_UNTIL_ANNOTATION]);
  const doneUntil = Math.max(movedAt, ranUntil);
  // Our clock may be behind the one that wrote the time.
  const latest = now + MAX_CLOCK_SKEW_MS;
  const created = parseTime(owner.metadata.creationTimestamp);
  const resumed = skipTo(marked, Math.min(doneUntil, latest), created);
  if (owner.spec.onResume !== "FromNow" || keepsTimes === true) {
    return (await writeLedger(c, s, resumed)).lost ?? decideAgain("resumed");
  }
  // A run that is due when the suspension ends by itself, or later, starts.
  const end = Math.min(now, Math.min(since, resumed.suspendedUntil ?? Infinity) - 1);
  return startFromNow(
    c,
    s,
    { owner, ledger: resumed, schedule: calendar },
    Math.max(end, ticksFrom(resumed)),
  );
}

export async function recordMiss(
  c: Context,
  s: StepInput,
  missed: DecisionTo<"miss">,
): Promise<StepResult> {
  const { behind } = missed;
  // A miss is final, and the watch may be seconds behind, as after a restart of the API server.
  const live = behind && (await c.jobs.read(behind.namespace, behind.name));
  if (live?.outcome !== undefined && live.uid === behind?.uid) {
    return againIn(c, 1_000, "the Job has ended, and the cache is behind");
  }
  if (await isUpstreamNewer(c, s, missed.upstream)) return decideAgain("the other job has changed");
  return (await writeMissed(c, s, s.ledger, missed)) ?? decideAgain("missed");
}

/** By a live read: the ledger of this job in spec.after has changed since the decision. */
export async function isUpstreamNewer(
  { ledgers }: Context,
  { key }: StepInput,
  name: string | undefined,
): Promise<boolean> {
  if (name === undefined) return false;
  const other = keyOf(splitKey(key).namespace, name);
  const known = ledgers.cached(other)?.resourceVersion;
  return (await ledgers.read(other))?.resourceVersion !== known;
}

/** Writes `ledger` with these runs as missed, and tells of them. @returns what to do instead if the ledger has changed */
async function writeMissed(
  c: Context,
  s: StepInput,
  ledger: Ledger,
  { tick, count, reason, message, event }: Omit<DecisionTo<"miss">, "do">,
  decided = tick,
): Promise<StepResult | undefined> {
  const entry = entryOf(c, tick, "Missed", { reason, message });
  const { lost } = await writeLedger(c, s, miss(ledger, decided, count, entry));
  if (lost !== undefined) return lost;
  if (reason !== Reason.Backfill) c.observe.missed({ key: s.key, reason, count });
  if (event === undefined) recordEvent(c, s, "Warning", EventReason.MissSchedule, message);
  else recordEvent(c, s, event.type, event.reason, event.message);
  return undefined;
}

/**
 * Releases a ledger that was deleted while our finalizer kept it. It was in use until now, and the Jobs of its runs may be
 * gone. So its replacement has to know as much.
 */
export async function releaseLedger(c: Context, s: StepInput): Promise<StepResult> {
  const { ledger } = s;
  const owner = await liveOwner(c, s);
  const lives = isAlive(owner);
  if (lives && !statusKnows(owner, ledger)) {
    return againIn(c, 1_000, "the status does not have all facts of the ledger yet");
  }
  try {
    await c.ledgers.release(s.record);
    // CRASH WINDOW: without the next lines it is rebuilt from the status.
    if (lives) {
      // In two writes. An object that is created with its contents counts as a copy from a backup.
      const next = { ...ledger, token: leap(ledger.token, c.correctedClock.now()) };
      await c.marks.raise(s.key, await c.ledgers.write(await c.ledgers.reserve(owner), next));
    }
  } catch (error) {
    return casLost(c, s.key, error);
  }
  return decideAgain(lives ? "created again" : "gone");
}

/** The LockedCronJob as it is now; undefined when the ledger is not its own. */
export async function liveOwner(c: Context, s: StepInput): Promise<LockedCronJob | undefined> {
  const owner = await c.owners.read(s.key);
  return owner?.metadata.uid === s.ledger.owner ? owner : undefined;
}

/** Writes the resumed ledger, in which runs count from `now` on. What was due before and did not start is recorded as missed. */
async function startFromNow(
  c: Context,
  s: StepInput,
  known: { owner: LockedCronJob; ledger: Ledger; schedule: ParseScheduleResult },
  now: number,
): Promise<StepResult> {
  const { ledger: resumed, schedule: calendar } = known;
  const { carried: _, ...rest } = resumed;
  const schedule = calendar.ok ? calendar.schedule : undefined;
  const next: Ledger = { ...rest, anchor: anchorAt(resumed, schedule, now) };
  const written = decideAgain("runs count from now on");
  const backlog = schedule && backlogOf(resumed, schedule);
  const last = backlog?.schedule.lastFire(backlog.from, now) ?? null;
  if (backlog === undefined || last === null)
    return (await writeLedger(c, s, next)).lost ?? written;
  const why = "the LockedCronJob was suspended, and onResume is FromNow";
  const all = { reason: Reason.Suspended, message: why, tick: last };
  const { tick, reason, message: said } = apartFromBackfill(all, backlog, known);
  const { count, text } = missedRuns(backlog.schedule, backlog.from, tick);
  const message = missedText(text, reason, said);
  const type = reason === Reason.Backfill ? "Normal" : "Warning";
  const event = { type, reason: EventReason.MissSchedule, message, once: message } as const;
  // The mark of the suspension stays until the last part is recorded.
  const ledger: Ledger = tick === last ? next : { ...resumed, suspended: true };
  return (await writeMissed(c, s, ledger, { tick, count, reason, message, event })) ?? written;
}

/** Whether a ledger that is rebuilt from the status would have the same facts. */
function statusKnows({ status }: LockedCronJob, ledger: Ledger): boolean {
  const { token, lastLaunched = 0, triggers, backfill } = ledger;
  return (
    (status?.token ?? 0) === token &&
    parseTime(status?.lastScheduleTime) === lastLaunched &&
    (status?.lastTrigger === undefined
      ? triggers === undefined
      : triggers?.includes(status.lastTrigger) === true) &&
    status?.backfill?.id === backfill?.id &&
    parseTime(status?.backfill?.cursor) === (backfill?.cursor ?? 0)
  );
}
