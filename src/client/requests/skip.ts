/** Leaves out a time that the schedule has still to start, takes that back, or gives up past times. */
import { PREVIOUS_TIME_ENV, SCHEDULED_DATE_ENV } from "../../api/names.ts";
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { parseTime } from "../../base/text.ts";
import { isSkippedByPerson } from "../../domain/ledger/lines.ts";
import { backlogOf } from "../../domain/ledger/backlog.ts";
import { namesOnlyDate, namesPeriod } from "../../domain/ledger/each-time.ts";
import { runsAtMostDaily } from "../../domain/schedule/units.ts";
import { withList } from "../../domain/ledger/open-times.ts";
import { isStopped } from "../../domain/suspend/pause.ts";
import { isResolved } from "../../domain/requests/taken.ts";
import { Refusal } from "../../domain/requests/change.ts";
import { queuedResolutions } from "../../domain/requests/queued-request.ts";
import { isUndecided, MAX_SKIPS } from "../../domain/requests/resolve.ts";
import { skipAt, voidSkips } from "../../domain/periods/open-times/skips.ts";
import { commandFor } from "../text/reader.ts";
import { jobTime } from "../time/local.ts";
import { clusterPauseOf, ownPauses } from "../facts/pauses.ts";
import { isHidden } from "../facts/due.ts";
import { forecastsIn } from "../forecast/forecast.ts";
import { knownJob } from "../forecast/job.ts";
import { chainOf, skipsOf, type SeenNamed } from "../facts/coming-times.ts";
import type { Records } from "../facts/records.ts";
import { dueUpTo, nextScheduledTime } from "../facts/moved.ts";
import { outcomeIn, periodRowAt, timeNamed } from "../periods/rows.ts";
import { openBackfills } from "../facts/requests.ts";
import { writtenTimes, scheduleOf } from "../facts/schedule.ts";
import { byText, closeRequested, resolutionBody, type Word, type WordChange } from "./close.ts";
import { cancelCommand } from "./queue.ts";

/** @throws Refusal if the time is none of the schedule, or has a run */
export function skipRequested(records: Records, word: Word, now: number): WordChange {
  const { object, ledger } = records;
  const tick = word.run === undefined ? undefined : timeNamed(records, word.run);
  if (tick === undefined || !isUndecided(ledger, tick))
    return closeRequested(records, "GiveUp", word, now);
  const time = jobTime(object, tick);
  if (isPlanned(records, tick))
    return {
      text: `the run of ${time} is skipped already${byText(skipAt(ledger, tick)?.by)}`,
    };
  refuseSkip(records, tick);
  const text = [
    `the run of ${time} is skipped, also in the jobs that inherit this job's schedule`,
    skippedWorkText(object, tick),
    tick > dueUpTo(object, now) &&
      `To take it back until then: ${commandFor(object.metadata, "skip", "--run", time, "--undo")}`,
    object.spec.cronJobRef?.fallback &&
      "If the operator is down then, cronJobRef.fallback starts the run anyway.",
  ];
  return {
    text: text.filter(Boolean).join("\n"),
    body: resolutionBody(records, word, { action: "Skip", from: tick, to: tick }, now),
    isRecorded: (after) =>
      skipAt(after.ledger, tick) !== undefined || outcomeIn(after, tick)?.state === "Skipped",
  };
}

/** What becomes of the work of a run that is skipped before its start. */
export function skippedWorkText(object: LockedCronJob, tick: number): string {
  const schedule = scheduleOf(object);
  if (schedule.next(tick) === null) return "Its work is not done, because no run follows.";
  if (namesOnlyDate(object.spec) && runsAtMostDaily(schedule, tick - 1))
    return `The work of that date is not done: the template names ${SCHEDULED_DATE_ENV}, and no later run gets that date.`;
  const period = `The next run gets its period in ${PREVIOUS_TIME_ENV}.`;
  return namesPeriod(object.spec)
    ? period
    : `${period} If the program reads only its date or its scheduled time, the work of the skipped run is not done.`;
}

/**
 * @param named the jobs before it
 * @throws Refusal if the time has passed
 */
export function unskipRequested(
  records: Records,
  word: Word,
  now: number,
  named?: SeenNamed,
): WordChange {
  const change = ownSkipRemoved(records, word, now);
  const tick = timeNamed(records, word.run ?? "");
  const earlier = chainOf(records, named)
    .slice(1)
    .find((job) => skipsOf(job).includes(tick));
  if (earlier === undefined || isVoid(records, tick)) return change;
  const [{ metadata }, time] = [earlier.object, jobTime(records.object, tick)];
  const own = change.body ? "its own skip is removed, but " : "";
  const text = `${own}the run of ${time} stays skipped, because ${metadata.name} skips it. To take that back: ${commandFor(metadata, "skip", "--run", time, "--undo")}`;
  return { ...change, text, fallsShort: true };
}

const isVoid = ({ object, ledger }: Records, tick: number): boolean =>
  voidSkips(ledger, writtenTimes(object)).some((skip) => skip.tick === tick);

function ownSkipRemoved(records: Records, word: Word, now: number): WordChange {
  const { object, ledger } = records;
  const tick = timeNamed(records, word.run ?? "");
  const time = jobTime(object, tick);
  const removal = (text: string): WordChange => ({
    text,
    body: resolutionBody(records, word, { action: "Unskip", from: tick, to: tick }, now),
    isRecorded: (after) =>
      skipAt(after.ledger, tick) === undefined &&
      !isSkippedByPerson(outcomeIn(after, tick)?.line.reason),
  });
  if (isVoid(records, tick)) return removal(`the obsolete skip of ${time} is removed`);
  if (isUndecided(ledger, tick)) {
    if (isPlanned(records, tick)) return removal(`the run of ${time} starts as scheduled`);
    refuseOtherTime(records, tick);
    return { text: `the run of ${time} is not skipped` };
  }
  const { line, state } = periodRowAt(records, tick, now);
  const reason = line?.reason;
  if (!isSkippedByPerson(reason))
    return {
      text: `the run of ${time} was not skipped in this job`,
      ...(state === "Skipped" && { fallsShort: true }),
    };
  const wayOut =
    reason === Reason.GivenUp
      ? `To run it after all: ${commandFor(object.metadata, "retry", "--run", time, "--downstream")}`
      : "Its period belongs to the next run";
  throw new Refusal(`${time} has passed, so its skip cannot be taken back. ${wayOut}`);
}

/** Also by a request that the operator has not seen yet. */
function isPlanned({ object, ledger }: Records, tick: number): boolean {
  const last = queuedResolutions(object).findLast(
    (one) => one.from === tick && !isResolved(object, ledger, one),
  );
  return last ? last.action === "Skip" : skipAt(ledger, tick) !== undefined;
}

function refuseOtherTime({ object, ledger }: Records, tick: number): void {
  const { from, schedule } = backlogOf(ledger, scheduleOf(object));
  const before = schedule.lastFire(from, tick);
  const isWaiting = object.status?.waiting?.some(
    ({ scheduledTime }) => parseTime(scheduledTime) === tick,
  );
  if (before === tick || isWaiting) return;
  const near = [before ?? [], schedule.next(before ?? from) ?? []]
    .flat()
    .map((time) => jobTime(object, time));
  const moved = schedule.isMoved ? " With businessDays, name a run by its unmoved time." : "";
  throw new Refusal(
    `--run: ${jobTime(object, tick)} is no scheduled time of ${object.metadata.name}.${moved} ${near.length > 0 ? `Use ${near.join(" or ")}` : "It has no coming one"}`,
  );
}

function refuseSkip(records: Records, tick: number): void {
  const { object, ledger } = records;
  refuseOtherTime(records, tick);
  const request = openBackfills(records, Infinity).find(({ has }) => has(tick));
  if (request !== undefined)
    throw new Refusal(
      `request ${request.id} is going to run ${jobTime(object, tick)}. Cancel it first: ${cancelCommand(object, request.id)}`,
    );
  if ((ledger.openTimes?.skips?.length ?? 0) >= MAX_SKIPS)
    throw new Refusal(
      `${MAX_SKIPS} skips wait already, which is the limit. To skip more runs, use spec.excludes`,
    );
}

/**
 * The run that the views call next, if a pause has a say in that. A daily job is paused from Monday to Thursday noon. Its next run is
 * Thursday's, which starts on resume. To skip Tuesday's would change nothing.
 */
function nextAfterPause(
  { object, ledger }: Records,
  now: number,
  named: SeenNamed | undefined,
): number | undefined {
  const isHeld = isStopped(object, ledger, now) || clusterPauseOf(object, now) !== undefined;
  if (!isHeld && ownPauses({ object, ledger }, now).length === 0) return undefined;
  const unskipped = { object, ledger: withList(ledger, { skips: undefined }) };
  const job = knownJob(unskipped, now, named);
  const next = forecastsIn(job, MOST_DUE).find(
    ({ source, tick }) =>
      source === "Schedule" &&
      isUndecided(ledger, tick) &&
      (isHeld || job.schedule.dueAt(tick) > now),
  );
  if (next?.isUnsure && isHidden(object))
    throw new Refusal(
      `--next: which run of ${object.metadata.name} starts after its pause is unknown here. Name it, such as --run ${jobTime(object, next.tick)}`,
    );
  return next?.tick;
}

/** Behind a longer queue, the next run is the next one of the schedule. */
const MOST_DUE = 10;

/**
 * The first scheduled time that is not due yet, or that starts after a pause, also if it is skipped. So the same command, typed twice,
 * skips one run.
 * @throws Refusal
 */
export function comingTime(records: Records, now: number, named?: SeenNamed): number {
  const { object, ledger } = records;
  const afterPause = nextAfterPause(records, now, named);
  if (afterPause !== undefined) return afterPause;
  const { from, schedule } = backlogOf(ledger, scheduleOf(object));
  const written = schedule.next(schedule.lastDue(from, now) ?? from);
  const { metadata, status } = object;
  if (written === null) throw new Refusal(`--next: ${metadata.name} has no coming scheduled time`);
  if (!isHidden(object)) return written;
  if (
    status?.observedGeneration === metadata.generation &&
    parseTime(status?.nextScheduleTime) > now
  )
    return parseTime(nextScheduledTime(object));
  throw new Refusal(
    `--next: the status of ${metadata.name} does not have its next run now. Name it, such as --run ${jobTime(object, written)}`,
  );
}
