/** The days of the year around today, and what ran on them. A day begins at midnight UTC, as in the history. */
import type { LockedCronJob } from "../../api/types.ts";
import { OUTCOMES, type Outcome } from "../../domain/history/past-run.ts";
import { stoppedUntil } from "../../domain/suspend/pause.ts";
import { duration, rfc3339, parseTime } from "../../base/text.ts";
import { DATE, dateText } from "../parts/clock.ts";
import { chainStart, scheduleOf } from "../runs/schedule.ts";
import { isMoved } from "../../client/view/moved.ts";

const DAY_MS = 86_400_000;
const MONTHS = { before: 10, after: 1 };
/** The first of these that a day has is its sign. */
const WORST_FIRST = ["Failed", "Stopped", "Missed", "Succeeded", "Skipped"] as const;

export interface Day {
  /** `2026-12-24` */
  readonly date: string;
  readonly sign: Outcome | "Planned" | undefined;
  /** Some of its runs succeeded, and some did not. */
  readonly isMixed: boolean;
  readonly words: string;
}

interface Month {
  readonly name: string;
  /** How many days of its first week are in the month before it. Weeks begin on Monday. */
  readonly skipped: number;
  readonly days: readonly Day[];
}

/**
 * The months before the first run are left out.
 * @param lines `days` of its history
 */
export function monthsOf(object: LockedCronJob, lines: readonly string[], now: number): Month[] {
  const today = new Date(now);
  const [year, month] = [today.getUTCFullYear(), today.getUTCMonth()];
  const starts = Array.from({ length: MONTHS.before + 1 + MONTHS.after }, (_, i) =>
    Date.UTC(year, month - MONTHS.before + i),
  );
  const first = Math.min(now, Date.parse(lines[0]?.split(",")[0] ?? "") || now);
  const countRuns = plannedRuns(object, now);
  const past = new Map(lines.map((line) => [line.split(",", 1)[0], line]));
  return starts
    .filter((_, i) => (starts[i + 1] ?? Infinity) > first)
    .map((start) => ({
      name: dateText(start, { month: "short", year: "numeric" }),
      skipped: (new Date(start).getUTCDay() + 6) % 7,
      days: daysFrom(start).map((at) => {
        const date = dayOf(at);
        const line = past.get(date);
        return {
          date,
          ...(line === undefined ? plannedDay(at, countRuns(at)) : pastDay(at, line)),
        };
      }),
    }));
}

/** Such as `2026-12-24`. */
export const dayOf = (at: number): string => rfc3339(at).slice(0, "2026-12-24".length);

/** Midnight of each day of a month. */
function daysFrom(start: number): number[] {
  const days: number[] = [];
  const month = new Date(start).getUTCMonth();
  for (let at = start; new Date(at).getUTCMonth() === month; at += DAY_MS) days.push(at);
  return days;
}

function pastDay(at: number, line: string): Omit<Day, "date"> {
  const [, ...numbers] = line.split(",").map(Number);
  const countOf = (outcome: Outcome): number => numbers[OUTCOMES.indexOf(outcome)] ?? 0;
  const sign = WORST_FIRST.find((outcome) => countOf(outcome) > 0);
  const told = OUTCOMES.filter((outcome) => countOf(outcome) > 0).map(
    (outcome) => `${countOf(outcome)} ${outcome.toLowerCase()}`,
  );
  const seconds = numbers[OUTCOMES.length] ?? 0;
  const took = seconds > 0 ? `, ${duration(1_000 * seconds)} of work` : "";
  return {
    sign,
    isMixed: countOf("Succeeded") > 0 && sign !== "Succeeded",
    words: `${nameOf(at)}: ${told.join(", ")}${took}`,
  };
}

/** @returns how many runs a day has that begins at an instant */
function plannedRuns(object: LockedCronJob, now: number): (day: number) => number {
  const schedule = scheduleOf(object);
  const told = isMoved(object) ? (object.status?.nextScheduleTimes ?? []).map(parseTime) : [];
  if (schedule === undefined)
    return (day) => told.filter((at) => day <= at && at < day + DAY_MS).length;
  const start = chainStart(object, schedule, now);
  const from = Math.max(now, stoppedUntil(object, object.status, now) ?? 0);
  return (day) => {
    const end = day + DAY_MS - 1;
    if (end < from) return 0;
    return schedule.countFires(
      schedule.lastFire(start, schedule.unmovedAt(Math.max(day - 1, from))) ?? start,
      schedule.unmovedAt(end),
    );
  };
}

function plannedDay(at: number, runs: number): Omit<Day, "date"> {
  const words = runs === 0 ? "no runs" : runs === 1 ? "1 run planned" : `${runs} runs planned`;
  return {
    sign: runs === 0 ? undefined : "Planned",
    isMixed: false,
    words: `${nameOf(at)}: ${words}`,
  };
}

const nameOf = (at: number): string => dateText(at, { ...DATE, year: "numeric" });
