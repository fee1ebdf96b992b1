/** The rules of docs/schedules.md and docs/run-policies.md for business days, periods and `require: All`. It counts days by itself. */
import type { Violation } from "../judge/seen.ts";
import { BEGIN, stamp } from "../world/time.ts";
import { dateOf, DAY_MS, DAYS, OPEN_MS, type CalendarPlan, type Times } from "./plan.ts";
import { CREATED_AT, SUM_TIMES, type CalendarSeen, type Start, type Version } from "./world.ts";

const dayOf = (time: number): number => Math.floor((time - BEGIN) / DAY_MS);
const timesIn = ({ days, second }: Times): number[] =>
  days.map((day) => BEGIN + day * DAY_MS + second * 1000);
const END = BEGIN + DAYS.at(-1)! * DAY_MS + OPEN_MS;

/** NaN: the version does not have this time. */
function dueAt(version: Version, time: number): number {
  const { businessDays, holidays } = version;
  const day = dayOf(time);
  if (!timesIn(version).includes(time)) return NaN;
  if (businessDays === undefined) return holidays.includes(day) ? NaN : time;
  const { roll, offset, weekdays } = businessDays;
  const weekend = weekdays === "MON-FRI" ? [6, 0] : [5, 6];
  const open = Array.from({ length: 60 }, (_, i) => i - 10).filter(
    (one) => !holidays.includes(one) && !weekend.includes(dateOf(one).getUTCDay()),
  );
  const [next, before] = [
    open.findIndex((one) => one >= day),
    open.findLastIndex((one) => one <= day),
  ];
  const leavesMonth = dateOf(open[next]!).getUTCMonth() !== dateOf(day).getUTCMonth();
  const goesBack = roll === "Preceding" || (roll === "ModifiedFollowing" && leavesMonth);
  return time + (open[(goesBack ? before : next) + offset]! - day) * DAY_MS;
}

function faultsOfMovedPeriod(start: Start, starts: Start[], versions: Version[]): string[] {
  const { name, time, at, previous, moved, previousMoved } = start;
  if (Number.isNaN(moved))
    return name !== "sum" && versions.every(({ businessDays }) => businessDays)
      ? ["no moved time"]
      : [];
  const endsOf = (job: string, of: number): number[] =>
    starts
      .filter((one) => one.name === job && one.time === of && one.at <= at)
      .map((one) => one.moved || one.time);
  return [
    !(previousMoved <= moved && moved <= at) && "the moved period is not over",
    endsOf(name, previous).some((end) => end !== previousMoved) && "moved periods do not join",
    endsOf("bill", time).some((end) => end !== moved) && "a time has two moved times",
    versions.length === 1 && moved !== dueAt(versions[0]!, time) && "wrong moved time",
  ].filter((kind) => kind !== false);
}

export function judgeCalendar(
  plan: CalendarPlan,
  { starts, versions, objects, errors }: CalendarSeen,
): Violation[] {
  const found: Violation[] = errors.map((text) => ({ kind: "error", at: END, text }));
  const wrong = (kind: string, { name, time, at }: Pick<Start, "name" | "time" | "at">): void =>
    void found.push({ kind, at, text: `${name} ${stamp(time)}` });
  const of = (name: string): Start[] => starts.filter((one) => one.name === name);
  const bills = of("bill");
  const hasSucceeded = (time: number, by: number): boolean =>
    bills.some((one) => one.time === time && one.succeededAt <= by);
  const isHeld = (name: string, time: number): boolean =>
    objects
      .get(name)
      ?.status?.restore?.mayHaveRun?.some(
        ({ first, last }) => Date.parse(first) <= time && time <= Date.parse(last),
      ) === true;
  const restore = plan.steps.find((step) => step.do === "restore");
  const losesResults =
    restore !== undefined ||
    plan.steps.some((step) => step.do === "deleteLedger" || step.do === "recreate");
  /** What a replica may have acted on, and until when. Its watches of the job and of the calendar lag independently. */
  const lagging = versions.map((one, i) => ({
    ...one,
    to: (versions[i + 1]?.from ?? Infinity) + OPEN_MS,
  }));
  const spans = lagging
    .flatMap((job) =>
      lagging.map(({ holidays, from, to }) => ({
        ...job,
        holidays,
        from: Math.max(job.from, from),
        to: Math.min(job.to, to),
      })),
    )
    .filter(({ from, to }) => from <= to);

  for (const start of starts) {
    const { name, time, at, previous, lastSuccess } = start;
    const earlier = of(name).slice(0, of(name).indexOf(start));
    const same = earlier.filter((one) => one.time === time);
    if (same.some((one) => one.try === start.try || one.succeededAt < at))
      wrong("duplicate", start);
    if (same.some((one) => one.previous !== previous)) wrong("a try has another period", start);
    for (const kind of faultsOfMovedPeriod(start, starts, versions)) wrong(kind, start);
    if (start.date !== stamp(time).slice(0, 10)) wrong("wrong date", start);
    const before = Math.max(
      ...of(name)
        .map((one) => one.time)
        .filter((one) => one < time),
    );
    if (!(previous < time && previous >= before)) wrong("periods overlap", start);
    // The period of a time that is held back or missed is left to its backfill.
    const isLeft =
      isHeld(name, previous) ||
      (name !== "bill" &&
        (losesResults ||
          (!hasSucceeded(previous, END) && bills.some((one) => one.time === previous))));
    if (before > 0 && previous > before && !isLeft && name !== "sum")
      wrong("gap between periods", start);
    const success = Math.max(
      ...earlier.filter((one) => one.time < time && one.succeededAt <= at).map((one) => one.time),
    );
    const isRight = Number.isNaN(lastSuccess)
      ? success < 0 || losesResults
      : lastSuccess === success;
    // The result of a run that was active at the backup is lost, and its pod fails after the restore.
    const backupAt = BEGIN + (restore?.at ?? Infinity);
    const isUndone = earlier.some(
      (one) => one.time === success && one.at <= backupAt && backupAt <= one.succeededAt,
    );
    if (!isRight && !isUndone) wrong("wrong last success", start);
    if (name === "mail" && !hasSucceeded(time, at)) wrong("starts before its upstream", start);
    if (
      name === "bill" &&
      !spans.some((one) => one.from <= at && dueAt(one, time) <= Math.min(at, one.to))
    )
      wrong("starts before its moved time", start);
  }

  // Each time that all versions have must run, unless it was due before the job existed.
  const wanted = timesIn(plan.times).filter(
    (time) => dueAt(versions[0]!, time) > CREATED_AT && spans.every((one) => dueAt(one, time) > 0),
  );
  const isCalm = (day: number): boolean =>
    plan.steps.every(
      (step) => dayOf(BEGIN + step.at + (step.do === "restore" ? step.ageMs : 0)) !== day,
    );
  for (const at of DAYS.filter(isCalm).map((day) => BEGIN + day * DAY_MS + OPEN_MS)) {
    const version = versions.findLast(({ from }) => from <= at)!;
    for (const time of wanted.filter((one) => dueAt(version, one) <= at && !isHeld("bill", one))) {
      if (!bills.some((one) => one.time === time && one.at <= at))
        wrong("does not start on its day", { name: "bill", time, at });
    }
  }
  for (const { time, succeededAt } of plan.followers.includes("mail") ? bills : []) {
    const isLost =
      losesResults &&
      plan.steps.some(
        (step) =>
          succeededAt < BEGIN + step.at + (step.do === "restore" ? step.ageMs : 0) + OPEN_MS,
      );
    const isDue = succeededAt < END - 5_000 && dueAt(versions.at(-1)!, time) < END;
    if (isDue && !isLost && !isHeld("mail", time) && !of("mail").some((one) => one.time === time))
      wrong("a follower does not run", { name: "mail", time, at: END });
  }
  for (const time of plan.followers.includes("sum") ? timesIn(SUM_TIMES).slice(1) : []) {
    const endOf = (version: Version, one: number): number => Math.max(one, dueAt(version, one));
    const isInPeriod = (version: Version, one: number): boolean =>
      time - 3 * DAY_MS < endOf(version, one) && endOf(version, one) <= time;
    const start = of("sum").find((one) => one.time === time);
    const needed = timesIn(plan.times).filter((one) =>
      versions.every((version) => isInPeriod(version, one)),
    );
    if (start && !needed.every((one) => hasSucceeded(one, start.at)))
      wrong("starts without a time of its period", start);
    const isReady = needed.length > 0 && needed.every((one) => hasSucceeded(one, END - 5_000));
    if (!start && isReady && versions.length === 1 && !losesResults)
      wrong("a follower does not run", { name: "sum", time, at: END });
  }
  return found;
}
