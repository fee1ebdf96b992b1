/** The accounts of a program that books its date, and the dates that the team's timetables ask for. */
import type { Job, JobTemplate } from "../../../../src/api/types.ts";
import type { Simulated } from "../../world/command-line.ts";
import type { BookedJob, Books, Run } from "../books/books.ts";
import { dateOf, DAY, timesIn, type Timetable } from "../timetable.ts";

export type DatedRun = Run & { date?: string | undefined };

/** ORDER: after `watchJobs`, which adds the run. */
export function watchDates({ stage }: Simulated, books: Books): void {
  stage.api.on<Job>("jobs", ({ before, after }) => {
    const run: DatedRun | undefined = books.runs.at(-1);
    if (before !== undefined || run === undefined || run.job !== after!.metadata.name) return;
    const { env } = (after!.spec as JobTemplate["spec"]).template.spec.containers[0]!;
    run.date = env?.find(({ name }) => name === "LOCKEDCRON_SCHEDULED_DATE")?.value;
  });
}

export const runsOfJob = ({ runs }: Books, { name }: BookedJob): DatedRun[] =>
  runs.filter((run) => run.name === name);

/** The runs whose program has finished by then. */
export const bookedRuns = (books: Books, job: BookedJob, by = Infinity): DatedRun[] =>
  runsOfJob(books, job).filter((run) =>
    books.entries.some((entry) => entry.job === run.job && entry.at <= by),
  );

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
