/** Changes of a ledger that belong to no single run: suspension, missed runs, deletion. */
import { DONE_UNTIL_ANNOTATION, keyOf, splitKey } from "../../api/names.ts";
import { EventReason, Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { withInheritedGiveUp } from "../../domain/after/left-out.ts";
import { skipBehind } from "../../domain/gates/skips.ts";
import { anchorAt, backlogOf } from "../../domain/ledger/backlog.ts";
import { remember } from "../../domain/runs/claim.ts";
import { isAlive } from "../../domain/decide/types.ts";
import { MAX_CLOCK_SKEW_MS } from "../../domain/replicas/clock.ts";
import { missedRuns, missedText } from "../../domain/ledger/missed-text.ts";
import { apartFromBackfill } from "../../domain/gates/backfill.ts";
import { orNone, present } from "../../base/present.ts";
import { afterRequests } from "../../domain/suspend/commanded.ts";
import { parseTime } from "../../base/text.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import { tokenFromClock, miss, skipTo, ticksFrom } from "../../domain/ledger/ledger.ts";
import { isStopped, resumeOf, stoppedUntil } from "../../domain/suspend/pause.ts";
import { type ParseScheduleResult } from "../../domain/schedule/index.ts";
import type { Needs, Step, Writes } from "../context/context.ts";
import { recordEvent, warn } from "../context/events.ts";
import {
  againIn,
  decideAgain,
  type DecisionTo,
  type StepInput,
  type StepResult,
} from "../context/step.ts";
import { awaitHistory, casLost, commit, entryOf, writeLedger } from "./cas.ts";
import { previousTime } from "../../domain/periods/period.ts";
import { withPeriodsDoneUntil } from "../../domain/periods/cursor-record.ts";
import { backfillStatus } from "../../domain/requests/status.ts";
import type { Missed } from "../../domain/ledger/results.ts";

export const STALE = "our copy of the LockedCronJob is out of date";

/** Marks the ledger as suspended, so that onResume can be obeyed later. */
export const noteSuspend: Step<"noteSuspend", Writes | "owners"> = async (
  context,
  input,
  { until, reason, message },
) => {
  // ORDER: with an old copy this replica would mark a LockedCronJob that was resumed.
  const owner = await liveOwner(context, input);
  if (
    owner === undefined ||
    stoppedUntil(owner, input.ledger, context.correctedClock.now()) !== until
  )
    return againIn(context, 1_000, STALE);
  const { suspendedUntil: _, ...ledger } = input.ledger;
  const end = until === Infinity ? {} : { suspendedUntil: until };
  const { lost } = await writeLedger(context, input, { ...ledger, suspended: true, ...end });
  if (lost !== undefined) return lost;
  if (reason === Reason.PausedAfterFailures) {
    warn(context, input, EventReason.PausedAfterFailures, message);
  }
  return decideAgain("suspended");
};

/** A person has asked to go on after failures. They count from now on. */
export const resetFailures: Step<"resetFailures", Writes | "owners"> = async (
  context,
  input,
  { request },
) => {
  // ORDER: with an old copy this replica would carry out an old request again.
  const owner = await liveOwner(context, input);
  if (owner === undefined || resumeOf(owner) !== request) return againIn(context, 1_000, STALE);
  const resumes = remember(input.ledger.resumes, request);
  const reset: Ledger = { ...input.ledger, consecutiveFailures: 0, resumes };
  return commit(context, input, reset, "failures count from now on");
};

/** Removes the mark. With onResume FromNow, the runs that were due meanwhile are recorded as missed. */
export async function resume(
  context: Needs<Writes | "owners" | "extensions">,
  input: StepInput,
  { keepsTimes, since = Infinity }: DecisionTo<"resume">,
  { now: decidedAt }: { now: number },
): Promise<StepResult> {
  const { calendar } = input;
  const owner = await liveOwner(context, input);
  const now = context.correctedClock.now();
  if (calendar === undefined || owner === undefined || isStopped(owner, input.ledger, now)) {
    return againIn(context, 1_000, STALE);
  }
  // A deploy may have resumed the CronJob of a copy before any replica could guard it.
  const ranUntil = context.extensions.ranUntil(input.key, owner);
  if (ranUntil === undefined) return againIn(context, 200, "its CronJob is not known yet");
  const { suspended: _, pauses = [], ...rest } = input.ledger;
  const marked = { ...rest, ...present({ pauses: orNone(afterRequests(pauses, [], now)) }) };
  const movedAt = parseTime(owner.metadata.annotations?.[DONE_UNTIL_ANNOTATION]);
  const doneUntil = Math.max(movedAt, ranUntil);
  // Our clock may be behind the one that wrote the time.
  const latest = now + MAX_CLOCK_SKEW_MS;
  const created = parseTime(owner.metadata.creationTimestamp);
  const until = Math.min(doneUntil, latest);
  const moved = calendar.ok ? withPeriodsDoneUntil(marked, calendar.schedule, until) : marked;
  const resumed = skipTo(moved, until, created);
  if (owner.spec.onResume !== "FromNow" || keepsTimes === true) {
    return commit(context, input, resumed, "resumed");
  }
  // A run that is due when the suspension ends by itself, or later, starts. So does one that has come since the decision.
  const end = Math.min(decidedAt, Math.min(since, resumed.suspendedUntil ?? Infinity) - 1);
  const known = { owner, ledger: resumed, schedule: calendar };
  return startFromNow(context, input, known, end);
}

export const recordMiss: Step<"miss", Writes | "jobs"> = async (context, input, missed) => {
  const { behind } = missed;
  // A miss is final, and the watch may be seconds behind, as after a restart of the API server.
  const live = behind && (await context.jobs.read(behind.namespace, behind.name));
  if (live?.outcome !== undefined && live.uid === behind?.uid) {
    return againIn(context, 1_000, "the Job has ended, and the cache is behind");
  }
  if (await isUpstreamNewer(context, input, missed.upstream))
    return decideAgain("the other job has changed");
  const skip = skipBehind(input.ledger, missed, context.relations?.upstreamOf(input.key));
  // A time that a job before this one has given up gets a second line.
  const lines = missed.reason === Reason.UpstreamSkipped ? 2 : 1;
  const { owner, ledger, calendar } = input;
  const previous =
    owner !== undefined && calendar?.ok === true && missed.reason !== Reason.ScheduleChanged
      ? previousTime({ owner, ledger, schedule: calendar.schedule }, missed.tick)
      : undefined;
  return (
    awaitHistory(context, input, lines) ??
    (await writeMissed(context, input, ledger, { ...missed, skip, previous })) ??
    decideAgain("missed")
  );
};

/** By a live read: the ledger of this job in spec.after has changed since the decision. */
export async function isUpstreamNewer(
  { ledgers }: Needs<"ledgers">,
  { key }: StepInput,
  name: string | undefined,
): Promise<boolean> {
  if (name === undefined) return false;
  const other = keyOf(splitKey(key).namespace, name);
  const known = ledgers.cached(other)?.resourceVersion;
  return (await ledgers.read(other))?.resourceVersion !== known;
}

/** Writes `ledger` with these runs as missed, and tells of them. @returns what to do instead if the ledger has changed */
export async function writeMissed(
  context: Needs<Writes>,
  input: StepInput,
  ledger: Ledger,
  { reason, message, event, ...result }: Omit<DecisionTo<"miss">, "do"> & Missed,
  decided = result.tick,
): Promise<StepResult | undefined> {
  const { tick, count, skip, previous } = result;
  const entry = entryOf(context, tick, "Missed", { reason, message });
  const missed = miss(ledger, decided, entry, result);
  const upstream = context.relations?.upstreamOf(input.key);
  const next = skip ? missed : withInheritedGiveUp(missed, entry, previous, upstream);
  const { lost } = await writeLedger(context, input, next);
  if (lost !== undefined) return lost;
  if (reason !== Reason.Backfill && reason !== Reason.SkipRequested)
    context.observe.missed({ key: input.key, reason, count });
  if (event === undefined) warn(context, input, EventReason.MissSchedule, message);
  else recordEvent(context, input, event.type, event.reason, event.message);
  return undefined;
}

/**
 * Releases a ledger that was deleted while our finalizer kept it. It was in use until now, and the Jobs of its runs may be
 * gone. So its replacement has to know as much.
 */
export async function releaseLedger(
  context: Needs<"ledgers" | "marks" | "owners">,
  input: StepInput,
): Promise<StepResult> {
  const { ledger } = input;
  const owner = await liveOwner(context, input);
  const lives = isAlive(owner);
  if (lives && !statusKnows(owner, ledger)) {
    return againIn(context, 1_000, "the status does not have all facts of the ledger yet");
  }
  try {
    await context.ledgers.release(input.record);
    // CRASH WINDOW: without the next lines it is rebuilt from the status.
    if (lives) {
      // In two writes. An object that is created with its contents counts as a copy from a backup.
      const next = { ...ledger, token: tokenFromClock(ledger.token, context.correctedClock.now()) };
      await context.marks.raise(
        input.key,
        await context.ledgers.write(await context.ledgers.reserve(owner), next),
      );
    }
  } catch (error) {
    return casLost(context, input.key, error);
  }
  return decideAgain(lives ? "created again" : "gone");
}

/** The LockedCronJob as it is now; undefined when the ledger is not its own. */
export async function liveOwner(
  context: Needs<"owners">,
  input: StepInput,
): Promise<LockedCronJob | undefined> {
  const owner = await context.owners.read(input.key);
  return owner?.metadata.uid === input.ledger.owner ? owner : undefined;
}

/** Writes the resumed ledger, in which runs count from `now` on. What was due before and did not start is recorded as missed. */
async function startFromNow(
  context: Needs<Writes>,
  input: StepInput,
  known: { owner: LockedCronJob; ledger: Ledger; schedule: ParseScheduleResult },
  now: number,
): Promise<StepResult> {
  const { ledger: resumed, schedule: calendar } = known;
  const { carried: _, ...rest } = resumed;
  const schedule = calendar.ok ? calendar.schedule : undefined;
  const next: Ledger = {
    ...rest,
    anchor: Math.max(anchorAt(resumed, schedule, now), ticksFrom(resumed)),
  };
  const outcome = "runs count from now on";
  const backlog = schedule && backlogOf(resumed, schedule);
  const last =
    backlog?.schedule.lastFire(
      backlog.from,
      Math.max(backlog.schedule.unmovedAt(now), ticksFrom(resumed)),
    ) ?? null;
  if (backlog === undefined || last === null) return commit(context, input, next, outcome);
  const why = "the LockedCronJob was suspended, and onResume is FromNow";
  const all = { reason: Reason.Suspended, message: why, tick: last };
  const { tick, reason, message: said } = apartFromBackfill(all, backlog, known);
  const { count, text } = missedRuns(backlog.schedule, backlog.from, tick);
  const message = missedText(text, reason, said);
  const type = reason === Reason.Backfill ? "Normal" : "Warning";
  const event = { type, reason: EventReason.MissSchedule, message, once: message } as const;
  // The mark of the suspension stays until the last part is recorded.
  const ledger: Ledger = tick === last ? next : { ...resumed, suspended: true };
  const previous =
    schedule && previousTime({ owner: known.owner, ledger: resumed, schedule }, tick);
  const missed = { tick, count, reason, message, event, previous };
  return (await writeMissed(context, input, ledger, missed)) ?? decideAgain(outcome);
}

/** Whether a ledger that is rebuilt from the status would have the same facts. */
function statusKnows({ status }: LockedCronJob, ledger: Ledger): boolean {
  const { token, lastLaunched = 0, triggers } = ledger;
  const backfill = backfillStatus(ledger);
  return (
    (status?.token ?? 0) === token &&
    parseTime(status?.lastScheduleTime) === lastLaunched &&
    (status?.lastTrigger === undefined
      ? triggers === undefined
      : triggers?.includes(status.lastTrigger) === true) &&
    status?.backfill?.id === backfill?.id &&
    status?.backfill?.cursor === backfill?.cursor
  );
}
