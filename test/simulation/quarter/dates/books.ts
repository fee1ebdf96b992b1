/** The accounts of a program that books its date, and the dates that the team's timetables ask for. */
import { originOf, type BookedJob, type Books, type Run } from "../books/books.ts";
import { dateOf, DAY, hasTime, timesIn, type Timetable } from "../timetable.ts";

export const runsOfJob = ({ runs }: Books, { name }: BookedJob): Run[] =>
  runs.filter((run) => run.name === name);

/** The runs whose program has booked a date by then. */
export const bookedRuns = (books: Books, job: BookedJob, by = Infinity): Run[] =>
  runsOfJob(books, job).filter(
    ({ date, finishedAt }) => date !== undefined && finishedAt !== undefined && finishedAt <= by,
  );

/** The date that its Job has got, or else the one in the zone that has had this time. */
export function dateOfTime(books: Books, job: BookedJob, time: number): string {
  const { timetables } = originOf(books, job);
  const { zone } = timetables.find((one) => hasTime(one, time)) ?? timetables.at(-1)!;
  const run = runsOfJob(books, job).find((one) => one.time === time && !one.manual);
  return run?.date ?? dateOf(zone, time);
}

export interface OwedDate {
  date: string;
  /** When it came due, or when the edit passed over it. */
  time: number;
}

/** Each date whose time has come, and each whose time an edit has moved from the future into the past. */
export function owedDates({ timetables }: BookedJob, by: number): OwedDate[] {
  return timetables.flatMap((table, i) => {
    const { since, zone } = table;
    const [old, next] = [timetables[i - 1], timetables[i + 1]];
    const due = timesIn(table, since, Math.min(by, next?.since ?? by));
    const coming = (one: Timetable | undefined): string[] =>
      one ? timesIn(one, since, since + 2 * DAY).map((time) => dateOf(one.zone, time)) : [];
    const passedOver = timesIn(table, since - 2 * DAY, since)
      .map((time) => ({ date: dateOf(zone, time), time: since }))
      .filter(
        ({ date }) => since <= by && coming(old).includes(date) && !coming(table).includes(date),
      );
    return [...passedOver, ...due.map((time) => ({ date: dateOf(zone, time), time }))];
  });
}
