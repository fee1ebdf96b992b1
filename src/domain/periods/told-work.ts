/** This file finds the scheduled work of the date or the period that a manual run was told. Pure. */
import type { RunPeriod } from "../formats/period-ranges.ts";
import { parseInterval, type TimeSpan } from "../formats/span.ts";
import { linesOfTimes } from "../history/outcome.ts";
import { inRhythm } from "../ledger/backlog.ts";
import { isWordOnSpan, leavesPeriod } from "../ledger/lines.ts";
import { between, lastOf, periodsOf } from "../ledger/open-times.ts";
import { workUnderWay } from "../ledger/retries.ts";
import type { Schedule } from "../schedule/schedule.ts";
import { DATE, localDate, runsAtMostDaily, spanOfDate, unitOf } from "../schedule/units.ts";
import type { ManualFacts } from "./facts.ts";
import { dateOfTime } from "./former-dates.ts";
import { lastUndoneTime } from "./last-time.ts";
import { present } from "../../base/present.ts";
import { resultsIn } from "../formats/past-run.ts";

interface ToldWork {
  time?: number;
  told?: TimeSpan;
}

interface Facts extends ManualFacts {
  schedule: Schedule;
}

const DAY_MS = 86_400_000;

/** @param text as in `Requested.date` */
export function workOfDate(facts: ManualFacts, text: string): ToldWork {
  const { schedule } = facts;
  const period = parseInterval(text);
  if (period !== undefined) return { told: period, ...present({ time: lastIn(facts, period) }) };
  if (schedule === undefined) return {};
  if (!text.includes("T")) return workOfDay({ ...facts, schedule }, text);
  const instant = Date.parse(text);
  return runsAtMostDaily(schedule, instant)
    ? workOfDay({ ...facts, schedule }, localDate(schedule, instant))
    : workUpTo(facts, [lastIn(facts, { from: instant - DAY_MS, to: instant }) ?? instant]);
}

/** The times in the span of which the job has a record, oldest first. A skipped time has left its hours to another. */
function recordedIn({ owner, ledger, past }: ManualFacts, { from, to }: TimeSpan): RunPeriod[] {
  const lines = linesOfTimes(owner, past ?? resultsIn(ledger.past));
  // A range may have each minute of a month.
  const open = between(ledger.openTimes?.ranges, from + 1, to).flatMap((range) =>
    [range.first, lastOf(range)].flatMap((tick) => periodsOf(between([range], tick, tick))),
  );
  return [
    ...lines.filter((line) => !leavesPeriod(line) && !isWordOnSpan(line)),
    ...workUnderWay(ledger),
    ...open,
  ]
    .filter(({ tick }) => from < tick && tick <= to)
    .toSorted((a, b) => a.tick - b.tick);
}

/** The first and the last time of the present schedule in the span. */
function writtenIn({ ledger, schedule }: ManualFacts, { from, to }: TimeSpan): number[] {
  if (schedule === undefined) return [];
  const begin = inRhythm(ledger, schedule, from);
  const last = schedule.lastFire(begin, to);
  return last === null ? [] : [schedule.next(begin) ?? last, last];
}

/** An open time comes first, because only it can be put in doubt. */
const lastIn = (facts: ManualFacts, span: TimeSpan): number | undefined =>
  between(facts.ledger.openTimes?.ranges, span.from + 1, span.to)
    .map(lastOf)
    .at(-1) ??
  recordedIn(facts, span).at(-1)?.tick ??
  writtenIn(facts, span).at(-1);

function workOfDay(facts: Facts, date: string): ToldWork {
  const { ledger, schedule } = facts;
  const day = spanOfDate(schedule, date);
  // A time keeps its date through an edit of the zone.
  const dateOf = (tick: number): string => dateOfTime(ledger.openTimes, schedule, tick);
  const recorded = recordedIn(facts, { from: day.from - DAY_MS, to: day.to + DAY_MS })
    .map(({ tick }) => tick)
    .filter((tick) => dateOf(tick) === date);
  // Saturday has run at 02:00, and an edit has moved the job to 22:00. The present schedule has another time for that date.
  const isRecorded = recorded.length > 0 && runsAtMostDaily(schedule, day.from);
  const times = isRecorded ? recorded : [...recorded, ...writtenIn(facts, day)];
  if (times.length > 0) return workUpTo(facts, times);
  // The run of 1 February has failed, and a person starts the job on the 2nd. A monthly program may well bill January for either date.
  const unit = unitOf([schedule], day.from) ?? DATE;
  const time = lastUndoneTime(facts, day.to);
  return time !== undefined && unit(dateOf(time)) === unit(date) ? { time } : {};
}

/**
 * The periods of these times, and of all between them. After a skipped Friday, Saturday's period has two days, of which a program that
 * is told Saturday does the last.
 */
function workUpTo(facts: ManualFacts, times: readonly number[]): ToldWork {
  const [first, to] = [Math.min(...times), Math.max(...times)];
  const before = recordedIn(facts, { from: -Infinity, to: first });
  const own = before.findLast(({ tick, previous }) => tick === first && previous !== undefined);
  const begins = [
    own?.previous,
    before.findLast(({ tick }) => tick < first)?.tick,
    facts.schedule?.previous(first) ?? undefined,
  ].filter((begin) => begin !== undefined);
  const told = { from: begins.length === 0 ? first - 1 : Math.max(...begins), to };
  return { told, time: lastIn(facts, told) ?? to };
}
