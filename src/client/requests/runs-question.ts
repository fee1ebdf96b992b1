/** The question before a backfill or a retry. */
import type { RunPeriod } from "../../domain/formats/period-ranges.ts";
import { manualRepairs } from "../../domain/history/manual-repairs.ts";
import { timesText } from "../../domain/ledger/missed-text.ts";
import { periodsOfAsked } from "../../domain/requests/accept.ts";
import { objectKey } from "../../kube/resources.ts";
import { manualWorkText } from "../advice/actions.ts";
import type { Readable, Records } from "../facts/records.ts";
import { scheduleOf } from "../facts/schedule.ts";
import { manualRunsOf, mayRepeatText } from "../periods/manual-runs.ts";
import type { BackfillRepeats } from "../periods/repeats.ts";
import { unknownRunsOf } from "../periods/unknown-work.ts";
import { commandFor } from "../text/reader.ts";
import { jobTime } from "../time/local.ts";
import { LARGE_BACKFILL, WITHOUT_HISTORY } from "./backfill.ts";
import type { Stage } from "./downstream.ts";
import type { Question } from "./question.ts";
import type { RunsChange } from "./queue.ts";
import {
  mayRepeat,
  repeatWarnings,
  unknownWorkWarnings,
  type RepeatWarning,
} from "./repeat-warnings.ts";
import { nameOf, repeatsIn } from "./stage.ts";
import { listOfStatus } from "../../domain/requests/open-times-status.ts";
import { isRepeatable, openAt } from "../../domain/ledger/open-times.ts";
import { spanOf, within } from "../../domain/formats/span.ts";
import { wasDone } from "../../domain/periods/repeats.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import { namesDate } from "../../domain/ledger/each-time.ts";
import { dateOfTime } from "../../domain/periods/former-dates.ts";
import { runsAtMostDaily } from "../../domain/schedule/units.ts";
import { coverageOf } from "../periods/row.ts";
import { repeatWarning } from "./retry-coverage.ts";

/** @param later the jobs after the first one, with `--downstream` */
export function questionOfRuns(
  seen: Readable,
  { asked, repeats, tick }: RunsChange,
  later: readonly Stage[] = [],
): Question | undefined {
  if (repeats !== undefined) return backfillQuestion(seen, repeats, later);
  const { object, ledger, past } = seen;
  if (asked === undefined || ledger === undefined || past === undefined) return undefined;
  const planned = periodsOfAsked(
    { owner: object, ledger, past, schedule: scheduleOf(object) },
    asked,
  );
  // An edit may have removed the time of a single retry from the schedule.
  const periods = planned.length === 0 && tick !== undefined ? [{ tick }] : planned;
  return retryQuestion({ ...seen, ledger, past }, periods, later);
}

/**
 * A retry refuses what is done or in doubt, so manual runs and the known work of a held time are left to ask about. `--downstream` is a person's word that the later
 * jobs repeat their successes, which rest on the old result. `--unfinished` is no answer: a person who has checked the failed Job may
 * not know of a colleague's repair.
 */
export function retryQuestion(
  records: Records,
  periods: readonly RunPeriod[],
  later: readonly Stage[] = [],
): Question | undefined {
  const { object } = records;
  const repeats = [
    ...heldButDone(records, periods),
    ...heldOfDoneDate(records, periods),
    ...unknownWorkWarnings(unknownRunsOf(records, periods)).map(({ full }) => full),
    ...later.flatMap((stage) => repairsByHand(stage).map((text) => `${nameOf(stage)}: ${text}`)),
  ];
  const [first, last] = [periods[0]?.tick, periods.at(-1)?.tick];
  if (repeats.length === 0 || first === undefined || last === undefined) return undefined;
  const times = timesText(periods.length, jobTime(object, first), jobTime(object, last));
  return { about: [`${objectKey(object)}: this retries ${times}.`], repeats, instead: [] };
}

const isHeld = ({ openTimes }: Ledger, tick: number): boolean =>
  openAt(openTimes, tick)?.state === "MayHaveRun";

/** Two held times share Friday, and a retry of the first has done it. `restored --start --all` must not do it again on the same word. */
function heldButDone(records: Records, periods: readonly RunPeriod[]): string[] {
  const hasDoneHours = (period: RunPeriod): boolean =>
    isHeld(records.ledger, period.tick) &&
    within(coverageOf(records), spanOf(period)).some(
      (piece) => wasDone(piece) && piece.line?.tick !== period.tick,
    );
  const partlyDone = periods.filter(hasDoneHours);
  return partlyDone.length === 0 ? [] : repeatWarning(records, partlyDone).slice(0, 1);
}

/** Monday has run at 02:00, and the job is moved to 22:00. The operator skips that second run, but a restore holds it back. */
function heldOfDoneDate(
  { object, ledger, past }: Records,
  periods: readonly RunPeriod[],
): string[] {
  if (!namesDate(object.spec)) return [];
  const schedule = scheduleOf(object);
  const dateOf = (tick: number): string => dateOfTime(ledger.openTimes, schedule, tick);
  const successes = Map.groupBy(
    past.filter(({ outcome, previous }) => outcome === "Succeeded" && previous !== undefined),
    ({ tick }) => dateOf(tick),
  );
  const [repeated] = periods.filter(
    ({ tick }) =>
      isHeld(ledger, tick) &&
      runsAtMostDaily(schedule, tick) &&
      successes.get(dateOf(tick))?.some((line) => line.tick !== tick) === true,
  );
  return repeated
    ? [`Another time has done the date ${dateOf(repeated.tick)}, so its work runs twice.`]
    : [];
}

/** The load has failed, and a person has sent the mail by hand. No doubt keeps a later job from its part of a request. */
function repairsByHand({ records, periods }: Stage): string[] {
  const repairs = manualRepairs(records.past);
  return [
    ...periods.flatMap(
      ({ tick }) =>
        manualWorkText(records.object, { tick, manualJob: repairs.get(tick)?.job }) ?? [],
    ),
    ...manualRunsOf(records, periods)
      .filter(({ job }) => records.unrecorded?.includes(job) !== true)
      .map((run) => mayRepeatText(records, run)),
    ...unknownWorkWarnings(unknownRunsOf(records, periods)).map(({ full }) => full),
  ];
}

/** undefined if the backfill is small, and has no warning. */
function backfillQuestion(
  { object, past }: Readable,
  counted: BackfillRepeats,
  later: readonly Stage[],
): Question | undefined {
  const warnings = past === undefined ? [] : repeatWarnings(counted);
  const repeats = [
    ...(past === undefined ? [WITHOUT_HISTORY] : []),
    ...warnings.filter(mayRepeat).map(({ full }) => full),
    ...later.flatMap((stage) => ofLaterJob(stage, mayRepeat)),
  ];
  const cautions = [
    ...warnings.filter((one) => !mayRepeat(one)).map(({ full }) => full),
    ...later.flatMap((stage) => ofLaterJob(stage, (one) => !mayRepeat(one))),
  ];
  const runs = later.reduce((sum, { periods }) => sum + periods.length, counted.periods);
  if (repeats.length + cautions.length === 0 && runs <= LARGE_BACKFILL) return undefined;
  const [first, last] = [jobTime(object, counted.first), jobTime(object, counted.last)];
  const about = [
    `${objectKey(object)}: this runs ${timesText(counted.periods, first, last)}.`,
    ...(counted.begin === undefined
      ? []
      : [`That is the work from ${jobTime(object, counted.begin)} to ${last}.`]),
    ...later.map((stage) => `Then ${nameOf(stage)} runs ${stage.periods.length} of its times.`),
    ...cautions,
  ];
  const instead = listOfStatus(object.status).ranges?.some(isRepeatable)
    ? [`To retry only what is not done: ${commandFor(object.metadata, "retry", "--all")}`]
    : [];
  return { about, repeats, instead };
}

const ofLaterJob = (stage: Stage, counts: (warning: RepeatWarning) => boolean): string[] =>
  repeatsIn(stage)
    .filter(counts)
    .map(({ full }) => `${nameOf(stage)}: ${full}`);
