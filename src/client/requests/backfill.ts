/** Asks for the runs of a past range again. */
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { namesAfter, timesFrom } from "../../domain/after/graph.ts";
import { hasStarted, passesPeriodOn, type PastRun } from "../../domain/history/past-run.ts";
import { backlogOf, carryOver, listTimes } from "../../domain/ledger/backlog.ts";
import { withDroppedTime } from "../../domain/ledger/edit-warning.ts";
import { ticksFrom } from "../../domain/ledger/ledger.ts";
import { adjacentPeriods, type RunPeriod } from "../../domain/ledger/period-ranges.ts";
import { isScheduled, previousTime } from "../../domain/ledger/period.ts";
import { runsAtWork } from "../../domain/ledger/retries.ts";
import { Refusal } from "../../domain/manual/change.ts";
import { manualKindOf } from "../../domain/manual/manual.ts";
import { linesOfTimes } from "../../domain/open-times/outcome.ts";
import type { PeriodRecords } from "../../domain/periods/lines.ts";
import { countRepeats, type RepeatCounts } from "../../domain/periods/repeats.ts";
import { timesOfAsked, type AskedBackfill } from "../../domain/requests/open.ts";
import type { Readable } from "../records.ts";
import { jobTime, spanIn } from "../time/local.ts";
import type { TypedSpan } from "../time/read.ts";
import { waitsForTurn } from "../view/fleet.ts";
import type { Records } from "../view/may-have-run.ts";
import { isMoved } from "../view/moved.ts";
import { knownLedger, outcomeText, lacksQueue } from "../view/requests.ts";
import { hasCalendar, timesBeforeEdit, writtenTimes } from "../view/runs.ts";
import {
  beginFor,
  fromFor,
  MANY_TIMES,
  refuseStuck,
  scheduleOf,
  timesIn,
  usedIdText,
} from "./manual-runs.ts";
import { cancelCommand, queueRequested, type RunsChange, type WantedRuns } from "./queue.ts";

/** A backfill with more runs may have a mistyped date. */
export const LARGE_BACKFILL = 100;

/**
 * @param seen without `past` for people who may not read the history
 * @throws Refusal when it has no run to start
 */
export function backfillRequested(seen: Readable, wanted: WantedRuns, now: number): RunsChange {
  const { object, past } = seen;
  const { id, from, to } = wanted;
  const outcome = outcomeText(seen, id);
  if (outcome !== undefined) return { text: `${outcome}\n${usedIdText(object)}` };
  refuseStuck(object);
  const runs = past?.filter(({ tick }) => tick === from && tick === to) ?? [];
  // An edit or a calendar may have removed a single time since its run.
  const isRecorded =
    timesIn(object, from, to) === undefined
      ? keepsTime(object, runs)
      : hasCalendar(object) && !lacksQueue(object) && runs.some(hasStarted);
  const first = isRecorded ? from : firstIn(object, from, to, now);
  const change = queueRequested(
    seen,
    { ...wanted, from: fromFor(object, from), ...(isRecorded && { recorded: true }) },
    now,
  );
  const { count = 0 } = timesIn(object, from, to) ?? {};
  const names = namesAfter(object.spec).join(", ");
  const origin = timesFrom(object.spec);
  const lines = [
    `backfill requested for the runs ${onwards(object, first)} (id ${id})`,
    past === undefined
      ? WITHOUT_HISTORY
      : repeatText(repeatsOf({ object, ledger: knownLedger(seen), past }, change.asked)),
    count > LARGE_BACKFILL &&
      `That is ${count}${count < MANY_TIMES ? "" : " or more"} runs. To cancel them: ${cancelCommand(object, id)}`,
    names !== "" &&
      `A time starts only if ${names} has succeeded for it, or has a backfill of it under way.`,
    origin !== undefined &&
      `A time that is not in the history of ${origin} is no time of this job, and gets no record.`,
    waitsForTurn(object),
  ];
  return { ...change, text: lines.filter(Boolean).join("\n") };
}

/** `@every` counts from the start of a backfill. So a day or a month begins at its first time in the rhythm that the runs have had. */
export function backfillSpan(
  seen: Readable,
  texts: { from: string; to: string },
  now: number,
  fields?: { from: string; to: string },
): TypedSpan {
  const { object, past = [] } = seen;
  const { from, to } = spanIn(object, texts, now, fields);
  const stepMs = 1000 * (writtenTimes(object)?.intervalSeconds ?? 0);
  if (stepMs === 0 || spanIn(object, { to: texts.from }, now).to === from) return { from, to };
  const known =
    past.find((run) => run.tick >= from && isScheduled(object, run))?.tick ??
    ticksFrom(knownLedger(seen));
  return { from: known - stepMs * Math.floor((known - from) / stepMs), to };
}

type RunOfTime = Pick<PastRun, "tick" | "job"> & { outcome: string; reason?: string };

/** An edit has given the period of these runs' time to the next run, and the time has never had a Job. */
export const isPassedOn = (runs: readonly RunOfTime[]): boolean =>
  runs.some(({ reason }) => reason === Reason.ScheduleChanged) && !runs.some(hasStarted);

/** The time of these runs is none of the present schedule, and neither an exclusion nor a later run has taken its period. */
export function keepsTime(object: LockedCronJob, runs: readonly RunOfTime[]): boolean {
  const { tick } =
    runs.find(({ job = "" }) => manualKindOf(object.metadata.name, job) !== "trigger") ?? {};
  if (tick === undefined || isPassedOn(runs)) return false;
  const { excludes: _, notBefore: __, notAfter: ___, ...spec } = object.spec;
  return timesIn({ ...object, spec }, tick, tick) === undefined;
}

export const WITHOUT_HISTORY =
  "Whether these periods have succeeded before is not known without the history.";

export interface Repeats extends RepeatCounts {
  periods: number;
  /** So many of them share hours with the next scheduled run, as after an edit to a shorter interval. */
  ofNextRun: number;
  /** After an edit, no record has the first period, and it reaches back over holidays that only the operator knows. */
  mayBeginEarlier: boolean;
  /** The scheduled times at both ends, and where the first period begins, ms. */
  first: number;
  last: number;
  begin: number | undefined;
}

/** Of the newest periods, as far as they are counted. */
export function repeatsOf(
  { object, ledger: stored, past }: Records,
  asked: AskedBackfill,
): Repeats {
  const written = scheduleOf(object);
  const schedule = timesOfAsked(asked, written);
  const first =
    schedule.lastFire(asked.from - 1, asked.to, MANY_TIMES - 1) ?? schedule.next(asked.from - 1);
  const times = listTimes(schedule, first, { to: asked.to });
  const old = timesBeforeEdit({ object, ledger: stored });
  const ledger = old
    ? carryOver(stored, old, written, asked.to).ledger
    : withDroppedTime(
        stored,
        times.map((tick) => ({ tick })),
      );
  const facts = { owner: object, ledger, past, schedule: written };
  const periods = withInheritedTimes(
    adjacentPeriods(times, (tick) => previousTime(facts, tick)),
    facts,
    asked,
  );
  const oldest = schedule.next(asked.from - 1) ?? asked.from;
  const begin = previousTime(facts, oldest);
  const skipped = new Set(past.filter(passesPeriodOn).map(({ tick }) => tick));
  const backlog = backlogOf(ledger, written);
  const next = backlog.schedule.next(backlog.from);
  // The schedule leaves a time that waits to the backfill. A new time between two such times lies in the period of the later one.
  const isWaiting = (tick: number): boolean =>
    tick > backlog.from && backlog.schedule.lastFire(backlog.from, tick) === tick;
  const nextBegin = (next === null ? undefined : previousTime(facts, next)) ?? Infinity;
  return {
    ...countRepeats(facts, periods),
    mayBeginEarlier:
      hasCalendar(object) &&
      oldest <= ledger.anchor &&
      past.some(({ tick }) => tick < oldest) &&
      past.every(({ tick }) => tick !== oldest && tick !== begin),
    first: oldest,
    begin,
    last: periods.at(-1)?.tick ?? asked.to,
    periods: periods.length,
    ofNextRun: times.filter((tick) => nextBegin < tick && !isWaiting(tick) && !skipped.has(tick))
      .length,
  };
}

/** A follower also repeats the times that it has had under an older schedule of its origin. Oldest first. */
function withInheritedTimes(
  written: RunPeriod[],
  records: PeriodRecords,
  { from, to }: AskedBackfill,
): RunPeriod[] {
  const { owner, ledger, past } = records;
  if (timesFrom(owner.spec) === undefined) return written;
  const had = [...linesOfTimes(owner, past), ...(ledger ? runsAtWork(ledger) : [])].filter(
    (run) => from <= run.tick && run.tick <= to && run.previous !== undefined,
  );
  const periods = new Map(
    [...had, ...written].map(({ tick, previous }) => [tick, { tick, previous }]),
  );
  return [...periods.values()].toSorted((a, b) => a.tick - b.tick);
}

export function repeatText(repeats: Repeats): string {
  const { periods, succeeded, unknown, active, ofNextRun } = repeats;
  const some = (count: number): string => (periods === 1 ? "it" : `${count} of them`);
  const which =
    periods === 1
      ? "this period has"
      : `${unknown} of these periods ${unknown === 1 ? "has" : "have"}`;
  return [
    (succeeded > 0 || unknown === 0) && successText(repeats),
    unknown > 0 && `Whether ${which} been done is not known, so check your own data.`,
    repeats.mayBeginEarlier &&
      "After a holiday, the first period begins earlier, and whether that part has been done is not known.",
    repeats.cutsOpen > 0 &&
      `It does only a part of ${repeats.cutsOpen === 1 ? "an open period" : `${repeats.cutsOpen} open periods`}, whose rest you then have to do by hand. A retry would do all of it.`,
    active > 0 &&
      `A run of ${some(active)} is active now, and may be repeated even if it succeeds.`,
    ofNextRun > 0 &&
      `The period of the next scheduled run overlaps ${some(ofNextRun)}, so that work runs again then.`,
  ]
    .filter(Boolean)
    .join(" ");
}

function successText({ periods, succeeded, partly }: Repeats): string {
  if (succeeded === 0)
    return `The history has no success of ${periods === 1 ? "this period" : "these periods"}.`;
  if (periods === 1)
    return `${partly > 0 ? "A part of this" : "This"} period has succeeded before, and runs again.`;
  const verbs =
    succeeded === 1 ? "has succeeded before, and runs" : "have succeeded before, and run";
  const part = partly > 0 ? ` Of ${partly}, only a part has succeeded.` : "";
  return `${succeeded} of these ${periods}${periods < MANY_TIMES ? "" : " or more"} periods ${verbs} again.${part}`;
}

/** The first scheduled time of the range. */
function firstIn(object: LockedCronJob, from: number, to: number, now: number): number {
  const schedule = scheduleOf(object);
  const first = schedule.next(beginFor(schedule, from) - 1);
  if (first !== null && first <= to) return first;
  // Only the operator knows the inherited times from before an edit.
  if (timesFrom(object.spec) !== undefined && !lacksQueue(object) && from <= to) return from;
  const more = first === null || first > now ? "" : `. There are runs ${onwards(object, first)}`;
  const near = [schedule.previous(from) ?? [], first ?? []]
    .flat()
    .map((time) => jobTime(object, time));
  const moved = ` that has been due. With businessDays, name a run by its unmoved time. The nearest ones are ${near.join(" and ")}`;
  throw new Refusal(
    `no scheduled time from ${jobTime(object, from)} to ${jobTime(object, Math.max(from, to))}${isMoved(object) ? moved : more}`,
  );
}

/** Stands behind "the runs". */
function onwards(object: LockedCronJob, first: number): string {
  const unless = hasCalendar(object) ? ", unless a calendar excludes them" : "";
  return `from ${jobTime(object, first)} on${unless}`;
}
