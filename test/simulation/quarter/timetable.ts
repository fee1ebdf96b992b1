/** The scheduled times of a billing job, computed without the product's calendar. */
export const HOUR = 3_600_000;
export const DAY = 24 * HOUR;

/** The day fields of each cron expression, and the dates that they match. */
const CADENCES = {
  daily: ["* * *", () => true],
  twiceDaily: ["* * *", () => true],
  weekdays: ["* * 1-5", (date) => date.getUTCDay() % 6 !== 0],
  weekly: ["* * 1", (date) => date.getUTCDay() === 1],
  halfMonthly: ["1,16 * *", (date) => [1, 16].includes(date.getUTCDate())],
  monthly: ["1 * *", (date) => date.getUTCDate() === 1],
} satisfies Record<string, [string, (date: Date) => boolean]>;

export type Cadence = keyof typeof CADENCES;

export const ZONES = [
  "UTC",
  "Europe/Berlin",
  "America/New_York",
  "Asia/Kolkata",
  "Australia/Sydney",
];
/** No clock change in these zones skips or repeats one of them. */
export const HOURS = [0, 4, 6, 18, 22];

export interface Timetable {
  cadence: Cadence;
  hour: number;
  zone: string;
  /** The dates of its calendar, if it has one. */
  holidays?: string[] | undefined;
}

const hoursOf = ({ cadence, hour }: Timetable): number[] =>
  cadence === "twiceDaily" ? [hour % 12, (hour % 12) + 12] : [hour];

export const cronOf = (table: Timetable): string =>
  `0 ${hoursOf(table).join()} ${CADENCES[table.cadence][0]}`;

const FORMATS = new Map(
  ZONES.map((timeZone) => [
    timeZone,
    new Intl.DateTimeFormat("sv", { timeZone, dateStyle: "short", timeStyle: "medium" }),
  ]),
);
const instants = new Map<string, number>();

const wallOf = (zone: string, time: number): string =>
  FORMATS.get(zone)!.format(time).replace(" ", "T");

export const dateOf = (zone: string, time: number): string => wallOf(zone, time).slice(0, 10);

/** @param wall a reading of the zone's clock, as if it were UTC */
function instantOf(zone: string, wall: number): number {
  const key = `${zone} ${wall}`;
  const offsetAt = (time: number): number => Date.parse(`${wallOf(zone, time)}Z`) - time;
  if (!instants.has(key)) instants.set(key, wall - offsetAt(wall - offsetAt(wall)));
  return instants.get(key)!;
}

export const startOfDay = (time: number): number => time - (time % DAY);

/** Both ends are included. */
export function timesIn(table: Timetable, from: number, to: number): number[] {
  const times: number[] = [];
  for (let day = startOfDay(from) - DAY; day <= to + DAY; day += DAY) {
    const date = new Date(day);
    if (!CADENCES[table.cadence][1](date)) continue;
    if (table.holidays?.includes(date.toISOString().slice(0, 10))) continue;
    for (const hour of hoursOf(table)) {
      const time = instantOf(table.zone, day + hour * HOUR);
      if (from <= time && time <= to) times.push(time);
    }
  }
  return times;
}

export const hasTime = (table: Timetable, time: number): boolean =>
  timesIn(table, time, time).length > 0;

export const timeAfter = (table: Timetable, time: number): number =>
  timesIn(table, time + 1, time + 8 * DAY)[0] ?? timeAfter(table, time + 8 * DAY);

export const timeBefore = (table: Timetable, time: number): number =>
  timesIn(table, time - 8 * DAY, time - 1).at(-1) ?? timeBefore(table, time - 8 * DAY);
