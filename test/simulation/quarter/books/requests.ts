/** What each `retry` and `backfill` has asked of each job, by the command line and the team's own timetables. */
import { timesIn } from "../timetable.ts";
import {
  closingsOf,
  flagOf,
  isOrFollows,
  jobOf,
  OPEN,
  originOf,
  REPEATABLE,
  runsOf,
  timeOf,
  timesWith,
  writesOf,
  type BookedJob,
  type Books,
  type Command,
  type Run,
} from "./books.ts";
import { knownBy } from "./order.ts";
import {
  dueTimes,
  skippedTimes,
  sorted,
  startedTimes,
  timesBehind,
  timetablesOf,
} from "./times.ts";

/** The two lists differ where the answer depends on the order of an edit and the request, or on a time that never had a Job. */
export interface Part {
  must: number[];
  may: number[];
}

export interface Request {
  command: Command;
  id: string | undefined;
  /** The job that was asked. */
  name: string;
  at: number;
  /** By the name of the job. */
  parts: Map<string, Part>;
}

export const isRequest = ({ argv }: Command): boolean =>
  ["retry", "backfill"].includes(argv[0]!) && !argv.includes("--dry-run");

export const idOf = (command: Command): string | undefined =>
  flagOf(command, "--id") ?? /\(id ([^)]+)\)/.exec(command.output)?.[1] ?? command.writtenId;

/** The earlier command that has written the same `--id` to this job. */
export function firstUseOf(books: Books, command: Command): Command | undefined {
  const id = flagOf(command, "--id");
  return writesOf(books, "backfill", command.argv[1]).find(
    (one) => id !== undefined && idOf(one) === id && one.wroteAt <= command.startedAt,
  );
}

export const namesTime = (argv: readonly string[], time: number): boolean =>
  argv.some((word, i) => argv[i - 1] === "--run" && Date.parse(word) === time);

/** The part of the job that the command names. */
export function firstPart(books: Books, command: Command): Part {
  const { argv, startedAt, wroteAt = startedAt } = command;
  if (command.rows !== undefined) {
    const named = (states: ReadonlySet<string>) =>
      timesWith(command.rows!, states).filter(
        (time) => !argv.includes("--run") || namesTime(argv, time),
      );
    const states = argv.includes("--unfinished") ? OPEN : REPEATABLE;
    return {
      must: command.output.includes("under way") ? [] : named(states),
      may: named(new Set([...states, "Active", "Waiting"])),
    };
  }
  if (argv[0] === "retry") {
    const times = [timeOf(books, command)];
    return { must: times, may: times };
  }
  const job = jobOf(books, argv[1]!);
  const known = knownBy(books, wroteAt);
  const from = Date.parse(flagOf(command, "--from")!);
  const to = Math.min(Date.parse(flagOf(command, "--to")!), startedAt);
  // A single time that has had a Job stays a time of the job after an edit.
  if (from === to && runsOf(books, job.name, to).some(({ createdAt }) => createdAt < startedAt))
    return { must: [to], may: [to] };
  if (from === to && skippedTimes(books, job).includes(to)) return { must: [], may: [to] };
  if (job.timetables.length === 0) {
    return {
      must: startedTimes(books, job, startedAt).filter((time) => from <= time && time <= to),
      may: sorted(timetablesOf(books, job, 0, known).flatMap((table) => timesIn(table, from, to))),
    };
  }
  // Only the operator reads calendars.
  const lists = timetablesOf(books, job, startedAt, wroteAt).flatMap((table) =>
    timetablesOf(books, job, startedAt, known).map(({ holidays }) =>
      timesIn({ ...table, holidays }, from, to),
    ),
  );
  // A backfill takes a confirmation back, also of a time that an edit has removed since.
  const isConfirmed =
    from === to &&
    closingsOf(books, job.name, to, ["confirm"]).some((one) => one.wroteAt < wroteAt);
  // So does one of a single time that was due or requested, and has got no Job.
  const wasDue =
    from === to &&
    (dueTimes(books, job, startedAt).includes(to) || job.history.some(({ time }) => time === to));
  const may = isConfirmed || wasDue ? [to] : sorted(lists.flat());
  return { must: may.filter((time) => lists.every((list) => list.includes(time))), may };
}

function partAfter(
  books: Books,
  job: BookedJob,
  upstream: BookedJob,
  part: Part,
  at: number,
): Part {
  if (originOf(books, job) === originOf(books, upstream)) return part;
  const known = knownBy(books, at);
  const runs = runsOf(books, job.name);
  // As in any backfill, the timetable also reaches back before the job's first period.
  const begin = runs.find(({ cause }) => cause === "schedule")?.previous ?? known;
  const older = timetablesOf(books, job, at, known).flatMap((table) =>
    timesIn(table, part.may[0] ?? at, Math.max(job.createdAt, begin)),
  );
  const had = [...older, ...dueTimes(books, job, known), ...startedTimes(books, job, known)];
  const must = runs
    .filter(({ cause, createdAt }) => cause === "schedule" && createdAt < at)
    .filter(({ previous, time }) => part.must.some((one) => previous < one && one <= time));
  const may = sorted(had).filter(
    (time) =>
      time <= known &&
      timesBehind(books, job, time, upstream, known).some((one) => part.may.includes(one)),
  );
  return { must: must.map(({ time }) => time), may };
}

export function requestOf(books: Books, command: Command): Request {
  const name = command.argv[1]!;
  const at = command.wroteAt ?? command.startedAt;
  const parts = new Map([[name, firstPart(books, command)]]);
  for (const job of command.argv.includes("--downstream") ? books.jobs : []) {
    const all = job.after
      .filter((one) => parts.has(one.name))
      .map((one) => partAfter(books, job, jobOf(books, one.name), parts.get(one.name)!, at));
    const union = (list: keyof Part): number[] => sorted(all.flatMap((part) => part[list]));
    if (all.length > 0) parts.set(job.name, { must: union("must"), may: union("may") });
  }
  return { command, id: idOf(command), name, at, parts };
}

/** A command that has written has asked for all that it names, also if it was killed then, or has said that it falls short. */
export const requestsIn = (books: Books): Request[] =>
  books.commands
    .filter((one) => isRequest(one) && firstUseOf(books, one) === undefined)
    .filter(({ code, wroteAt }) => code === 0 || wroteAt !== undefined)
    .map((command) => requestOf(books, command));

/** The commands that have cancelled this job's part of the request, or have raced with the request. */
export function cancelsOf(books: Books, request: Request, name: string) {
  const named = writesOf(books, "cancel").filter(
    (one) =>
      request.parts.has(one.argv[1]!) &&
      isOrFollows(books, name, one.argv[1]!) &&
      (flagOf(one, "--id") ?? request.id) === request.id,
  );
  return named.filter(({ wroteAt }) => wroteAt >= request.command.startedAt);
}

export const requestOfRun = (requests: Request[], run: Run): Request | undefined =>
  requests.find(
    ({ id, parts, command }) =>
      command.wroteAt !== undefined &&
      run.cause === "request" &&
      id === run.id &&
      parts.has(run.name),
  );
