/** The question before a trigger that gets a date. The program then does the same work as the scheduled run of that date. */
import { SCHEDULED_DATE_ENV } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import type { Changes } from "../../domain/formats/changes.ts";
import type { PastRun } from "../../domain/formats/past-run.ts";
import type { RunPeriod } from "../../domain/formats/period-ranges.ts";
import { spanOf } from "../../domain/formats/span.ts";
import { manualRepairs } from "../../domain/history/manual-repairs.ts";
import { mayHaveSucceeded } from "../../domain/history/outcome.ts";
import { ticksFrom } from "../../domain/ledger/ledger.ts";
import { isOfUnknownWork } from "../../domain/ledger/lines.ts";
import { isRepeatable, needsEachTime, openAt } from "../../domain/ledger/open-times.ts";
import { isOfTrigger, jobsOfTriggers } from "../../domain/ledger/retries.ts";
import { isExternal, triggeredJob } from "../../domain/ledger/run-kind.ts";
import { lacksTemplate, VARIABLES } from "../../domain/objects/variables.ts";
import { openManualRuns } from "../../domain/periods/manual-runs.ts";
import { workOfManualRun, type ManualWork } from "../../domain/periods/manual-work.ts";
import { skipAt } from "../../domain/periods/open-times/skips.ts";
import { countDone } from "../../domain/periods/repeats.ts";
import { localDate } from "../../domain/schedule/units.ts";
import { objectKey } from "../../kube/resources.ts";
import type { Readable, Records } from "../facts/records.ts";
import { knownLedger, openBackfills } from "../facts/requests.ts";
import { scheduleOf, writtenTimes } from "../facts/schedule.ts";
import { coverageOf, periodRecordsOf } from "../periods/row.ts";
import { requestedOfTrigger } from "../../domain/requests/requested.ts";
import { unknownRunsOf } from "../periods/unknown-work.ts";
import { commandFor } from "../text/reader.ts";
import { jobTime, shownJobTime } from "../time/local.ts";
import { waitingTriggers } from "../view/waiting.ts";
import type { Question } from "./question.ts";
import { unknownWorkWarnings } from "./repeat-warnings.ts";

/** The person may not read the CronJob. The status only shows that each of its times needs a run, as with a template that names its date. */
const mayNameDate = (object: LockedCronJob): boolean =>
  lacksTemplate(object.spec) && needsEachTime(object);

const WITH_CHANGES: string =
  "It does that date, unless its other variables or arguments give it other work. The proof does not count it.";

/** What a trigger that starts now counts for. `--env LOG_LEVEL=debug` makes that unknown, so the question goes by the plain trigger. */
export function workOfTrigger(seen: Readable, changes: Changes, now: number): ManualWork {
  const { object, past } = seen;
  const assumed = { ...object.spec, [VARIABLES]: [SCHEDULED_DATE_ENV] };
  const owner = mayNameDate(object) ? { ...object, spec: assumed } : object;
  return workOfManualRun(
    { owner, ledger: knownLedger(seen), past, schedule: writtenTimes(object) },
    { tick: now, requested: requestedOfTrigger(changes), isExternal: false },
  );
}

/**
 * @param seen without `past` for people who may not read the history
 * @returns undefined if the run gets no date, or is the only run of that date
 */
export function questionOfTrigger(
  seen: Readable,
  changes: Changes,
  now: number,
): Question | undefined {
  const { is, time, told } = workOfTrigger(seen, {}, now);
  if (is !== "date") return undefined;
  const { object, ledger, past } = seen;
  const records = ledger && past && { ...seen, ledger, past };
  const period = told && time !== undefined ? { tick: time, previous: told.from } : undefined;
  const repeats = records
    ? [
        ...(period ? ofScheduledRun(records, period) : []),
        ...ofManualRuns(records, time, period, now),
      ]
    : ["Whether that date has had its run is not known without the history."];
  const open = time === undefined ? undefined : openAt(ledger?.openTimes, time);
  const failed = open && isRepeatable(open) && repeats.length === 0 ? time : undefined;
  if (repeats.length === 0 && failed === undefined) return undefined;
  const about = [
    `This run of ${objectKey(object)} gets ${localDate(scheduleOf(object), now)} as ${SCHEDULED_DATE_ENV}.`,
    ...(isOfUnknownWork({ requested: requestedOfTrigger(changes) }) ? [WITH_CHANGES] : []),
    ...(mayNameDate(object) ? ["Its CronJob cannot be read, and may name that variable."] : []),
  ];
  if (failed === undefined) return { about, repeats, instead: [] };
  const retry = commandFor(object.metadata, "retry", "--run", jobTime(object, failed));
  const doubt = `The run of ${shownJobTime(object, failed)} is not done. A trigger can only put it in doubt, and a retry repairs it.`;
  return { about: [...about, doubt], repeats, instead: [`To retry it: ${retry}`] };
}

/** Whether the period of that date is done, may be, or is going to be. */
function ofScheduledRun(records: Records, period: RunPeriod): string[] {
  const { object, ledger, past } = records;
  const { tick } = period;
  const run = `The run of ${shownJobTime(object, tick)}`;
  const { succeeded, unknown, active } = countDone(coverageOf(records), [period]);
  if (succeeded > 0) return [`${run} is done, so the work of that date runs twice.`];
  if (active > 0) return [`${run} is under way, so the work of that date may run twice.`];
  const isUndecided = tick > ticksFrom(ledger) || ledger.carried?.includes(tick) === true;
  const isRequested = openBackfills(records, Infinity).some((request) => request.has(tick));
  if (isRequested || (isUndecided && skipAt(ledger, tick) === undefined))
    return [`${run} is still to come, and does the work of that date again.`];
  // A manual run that is the cause of the doubt is named apart.
  return unknown === 0 || manualRepairs(past).has(tick)
    ? []
    : [`Whether the work of that date has been done is not known, so check your own data.`];
}

/** A weekly job has no scheduled time on most dates, and a second trigger still repeats the first. */
function ofManualRuns(
  records: Records,
  time: number | undefined,
  period: RunPeriod | undefined,
  now: number,
): string[] {
  const { object, ledger, past } = records;
  const { name } = object.metadata;
  const schedule = scheduleOf(object);
  const isOfToday = ({ tick }: Pick<PastRun, "tick">): boolean =>
    localDate(schedule, tick) === localDate(schedule, now);
  const triggered = jobsOfTriggers(name, past);
  const finished = past.filter((line) => {
    if (time !== undefined && line.mayHaveDone === time) return true;
    return (
      mayHaveSucceeded(line) &&
      triggered.has(line.job ?? "") &&
      !isExternal(line) &&
      isOfToday(line)
    );
  });
  const periods = period === undefined ? [] : [period];
  const open = new Set([
    ...openManualRuns(periodRecordsOf(records), periods.map(spanOf)).map(({ job }) => job),
    ...ledger.runs
      .filter(({ ended, manual, tick }) => !ended && isOfTrigger(manual) && isOfToday({ tick }))
      .map(({ jobName }) => jobName),
    ...waitingTriggers(records).map(({ id }) => triggeredJob(name, id)),
  ]);
  const unknown = unknownRunsOf(records, periods).filter(
    ({ job }) => !open.has(job) && job !== finished.at(-1)?.job,
  );
  return [
    ...finished.slice(-1).map(({ job }) => `Job ${job}, a manual run, may have done that date.`),
    ...[...open].map((job) => `Job ${job}, a manual run, has no result yet, and may do that date.`),
    ...unknownWorkWarnings(unknown).map(({ full }) => full),
  ];
}
