/** The single things that a person does, chosen by what the books show. */
import type { Simulated } from "../world/command-line.ts";
import type { Dice } from "../plan.ts";
import type { Stage } from "../world/stage.ts";
import { stamp } from "../world/time.ts";
import {
  isLostInRestore,
  timeOf,
  hasOpenRequest,
  originOf,
  runsOf,
  succeededAt,
  type BookedJob,
  type Books,
  type Command,
} from "./books/books.ts";
import { adviceIn } from "./books/advice.ts";
import { entriesOf, isBooked, piecesOf, type Span } from "./books/entries.ts";
import { isRepair, workOfDate } from "./books/manual-runs.ts";
import { sorted } from "./books/times.ts";
import { editJob } from "./manifests.ts";
import type { Operator } from "./operator.ts";
import type { Terminal } from "./terminal.ts";
import { dateOf, DAY, HOURS, startOfDay, timeBefore, ZONES, type Cadence } from "./timetable.ts";

export interface Scene extends Dice {
  stage: Stage;
  cluster: Simulated;
  books: Books;
  /** Those of one pipeline. */
  jobs: BookedJob[];
  operator: Operator;
  type: Terminal;
  /** Each run of these jobs fails. */
  broken: Set<string>;
  /** Puts the rest of an incident on the agenda, unless the pipeline has ended by then. */
  later: (at: number, act: () => Promise<void>) => void;
}

export const anyJob = ({ jobs, pick }: Scene): BookedJob => pick(jobs[0]!, ...jobs);

export const hesitate = ({ operator, pick, between }: Scene): Promise<void> =>
  operator.wait(between(1, pick(30, 2_000, 8_000)));

/** The times that were missed, or whose newest run is no success. */
export function timesToRepair({ books }: Scene, { name, history }: BookedJob): number[] {
  return sorted([...history, ...runsOf(books, name)].map(({ time }) => time)).filter((time) => {
    const last = runsOf(books, name, time).at(-1);
    return last === undefined || succeededAt(books, last) === Infinity;
  });
}

/** Whether a manual run makes up for this failed period: the period has today's date, the books lack that, and no request waits. */
export function lacksWorkOfDate({ books, stage }: Scene, job: BookedJob, failed: Span): boolean {
  const work = workOfDate(books, job, stage.time.now);
  return (
    failed.to === work.to &&
    failed.from <= work.from &&
    !hasOpenRequest(job) &&
    !piecesOf(entriesOf(books.entries, job.name), work).some(isBooked)
  );
}

/** One of the last times of the present schedule; 0 is the newest. */
export function recentTime({ books, stage }: Scene, job: BookedJob, back: number): number {
  const table = originOf(books, job).timetables.at(-1)!;
  let time = stage.time.now;
  for (let i = 0; i <= back; i++) time = timeBefore(table, time);
  return time;
}

export const wholeDays = (first: number, last = first): string =>
  `--from ${stamp(startOfDay(first))} --to ${stamp(startOfDay(last) + DAY - 1_000)}`;

export const maybeDownstream = ({ jobs, chance }: Scene): string =>
  jobs.length > 1 && chance(0.5) ? " --downstream" : "";

export function backfillLine(scene: Scene, job: BookedJob): string {
  const back = scene.pick(0, 0, 1, 2);
  const first = recentTime(scene, job, back + scene.pick(0, 1, 2));
  return `backfill ${job.name} ${wholeDays(first, recentTime(scene, job, back))}${maybeDownstream(scene)}`;
}

/** A retry if the job needs one, and otherwise a backfill. */
export function requestLine(scene: Scene, job: BookedJob): string {
  const times = timesToRepair(scene, job);
  if (times.length === 0 || scene.chance(0.25)) return backfillLine(scene, job);
  return `retry ${job.name} --run ${stamp(scene.pick(...times))}${maybeDownstream(scene)}`;
}

export function otherHour({ books, pick }: Scene, job: BookedJob): number {
  const { hour } = originOf(books, job).timetables.at(-1)!;
  return pick(...HOURS.filter((one) => one !== hour));
}

/** Changes the hour, the zone or the calendar. */
export function edit(scene: Scene, job: BookedJob): void {
  const { books, stage, pick, chance } = scene;
  const origin = originOf(books, job);
  const { zone, holidays } = origin.timetables.at(-1)!;
  if (holidays !== undefined && chance(0.6)) {
    const time = pick(recentTime(scene, job, pick(0, 1, 2)), stage.time.now + DAY);
    editJob(stage, origin, { holidays: [...new Set([...holidays, dateOf(zone, time)])] });
  } else if (chance(0.6)) editJob(stage, origin, { hour: otherHour(scene, job) });
  else editJob(stage, origin, { zone: pick(...ZONES.filter((one) => one !== zone)) });
}

/** By the first cadence of a job. A job that lives for the whole quarter would cost too many runs as a daily one. */
const OTHER_CADENCES: Record<Cadence, Cadence[]> = {
  daily: ["daily", "weekdays", "weekly", "twiceDaily"],
  twiceDaily: ["twiceDaily", "daily"],
  weekdays: ["daily", "weekdays", "weekly", "twiceDaily"],
  weekly: ["daily", "weekly"],
  halfMonthly: ["weekly", "halfMonthly", "monthly"],
  monthly: ["weekly", "halfMonthly", "monthly"],
};

export function editFrequency({ books, stage, pick }: Scene, job: BookedJob): void {
  const origin = originOf(books, job);
  const present = origin.timetables.at(-1)!.cadence;
  const others = OTHER_CADENCES[origin.timetables[0]!.cadence].filter((one) => one !== present);
  editJob(stage, origin, { cadence: pick(...others) });
}

function isBookedUnseen({ books }: Scene, line: string): boolean {
  const argv = line.split(" ");
  const time = timeOf(books, { argv, output: "" });
  return entriesOf(books.entries, argv[1]!).some(
    (entry) =>
      entry.from < time &&
      time <= entry.to &&
      entry.kind !== "giveUp" &&
      (isLostInRestore(books, entry.at) ||
        runsOf(books, argv[1]!, time).some(
          ({ job, outcome }) => job === entry.job && outcome === "stopped",
        )),
  );
}

/** Pastes one of the commands that the output recommends, and goes on with what that one says. */
export async function followAdvice(scene: Scene, advisedBy: Command, most = 3): Promise<void> {
  const advice = adviceIn(advisedBy);
  if (advice.length === 0 || most === 0) return;
  const line = scene.pick(...advice);
  // A confirmation books work by hand. Beside an active repair, that would be a double of two people, which no product can prevent.
  const isBeingRepaired = scene.books.runs.some((run) => isRepair(run) && run.endedAt === Infinity);
  if (line.startsWith("confirm ") && isBeingRepaired) return;
  // A restore may have lost a success, and a stopped program may have finished. The advice is for work that is not done, and the person looks that up.
  if (line.includes(" --unfinished") && isBookedUnseen(scene, line)) return;
  let command = await scene.type(line, { advisedBy });
  if (line.includes(" --dry-run"))
    command = await scene.type(line.replace(" --dry-run", ""), { advisedBy });
  if (command.wroteAt === undefined) await followAdvice(scene, command, most - 1);
}

export async function ask(scene: Scene, line: string): Promise<Command> {
  const command = await scene.type(line);
  if (scene.chance(command.code === 0 ? 0.1 : 0.7)) await followAdvice(scene, command);
  return command;
}
