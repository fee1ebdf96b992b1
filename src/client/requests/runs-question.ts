/** The question before a backfill or a retry. */
import { timesText } from "../../domain/ledger/missed-text.ts";
import { objectKey } from "../../kube/resources.ts";
import type { Readable } from "../facts/records.ts";
import type { BackfillRepeats } from "../periods/repeats.ts";
import { commandFor } from "../text/reader.ts";
import { jobTime } from "../time/local.ts";
import { LARGE_BACKFILL, WITHOUT_HISTORY } from "./backfill.ts";
import type { Stage } from "./downstream.ts";
import type { Question } from "./question.ts";
import type { RunsChange } from "./queue.ts";
import { mayRepeat, repeatWarnings, type RepeatWarning } from "./repeat-warnings.ts";
import { nameOf, repeatsIn } from "./stage.ts";

/** @param later the jobs after the first one, with `--downstream` */
export function questionOfRuns(
  seen: Readable,
  { repeats }: RunsChange,
  later: readonly Stage[] = [],
): Question | undefined {
  return repeats && backfillQuestion(seen, repeats, later);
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
  const instead = object.status?.openTimes?.count
    ? [`To retry only what is not done: ${commandFor(object.metadata, "retry", "--all")}`]
    : [];
  return { about, repeats, instead };
}

const ofLaterJob = (stage: Stage, counts: (warning: RepeatWarning) => boolean): string[] =>
  repeatsIn(stage)
    .filter(counts)
    .map(({ full }) => `${nameOf(stage)}: ${full}`);
