/** This file sorts each trigger, and each Job that others create, by what it was told (docs/design/scheduling.md#manual-runs). Pure. */
import { type PastRun, resultsIn } from "../formats/past-run.ts";
import type { TimeSpan } from "../formats/span.ts";
import { namesDate, namesPeriod } from "../ledger/each-time.ts";
import { isOfUnknownWork } from "../ledger/lines.ts";
import { jobsOfTriggers } from "../ledger/retries.ts";
import { isExternal } from "../ledger/run-kind.ts";
import { isManual } from "../schedule/spec.ts";
import { runsAtMostDaily } from "../schedule/units.ts";
import type { ManualFacts } from "./facts.ts";
import { dateOfTime } from "./former-dates.ts";
import { lastUndoneTime } from "./last-time.ts";
import { workOfDate } from "./told-work.ts";
import { present } from "../../base/present.ts";

export interface ManualWork {
  /**
   * - `unknown`: it has another command, other arguments or other variables, or lacks a date that its template names.
   * - `date`: it was told a date or a period.
   * - `none`: its program works on a period, and has got none.
   * - `usual`: its program does what it does in a scheduled run.
   */
  is: "unknown" | "date" | "none" | "usual";
  /** The scheduled time whose work it may do, ms. With `date`, that time may be done, or still to come. */
  time?: number;
  /** With `date`: the work that its success has done. Absent if the schedule has no time for that date. */
  told?: TimeSpan;
}

export interface ManualRun extends Pick<PastRun, "tick" | "requested"> {
  /** A person or a tool has created its Job, so the operator has set none of its variables. */
  isExternal: boolean;
}

/** ORDER: the first kind that fits applies. A trigger of a daily job that names both its date and its period has the date. */
export function workOfManualRun(facts: ManualFacts, run: ManualRun): ManualWork {
  if (isOfUnknownWork(run)) return { is: "unknown" };
  const { spec } = facts.owner;
  const date = isManual(spec) ? undefined : dateOfRun(facts, run);
  if (date !== undefined) return { is: "date", ...workOfDate(facts, date) };
  if (namesPeriod(spec)) return { is: "none" };
  return { is: "usual", ...present({ time: lastUndoneTime(facts, run.tick) }) };
}

const dateOfRun = (facts: ManualFacts, run: ManualRun): string | undefined =>
  run.requested?.date ?? dateOfTrigger(facts, run);

/** In an hourly job, the date does not tell which of its 24 runs a trigger stands for. */
function dateOfTrigger(
  { owner, ledger, schedule }: ManualFacts,
  run: ManualRun,
): string | undefined {
  if (run.isExternal || schedule === undefined || !namesDate(owner.spec)) return undefined;
  return runsAtMostDaily(schedule, run.tick)
    ? dateOfTime(ledger.openTimes, schedule, run.tick)
    : undefined;
}

/**
 * The dates that the newest manual runs have done. A weekly job is triggered on Tuesday, and becomes daily at noon. No span shows that
 * Tuesday has had its run, and after an edit of the zone a span has other dates.
 */
export function datesByHand(facts: ManualFacts): string[] {
  const { owner, ledger } = facts;
  if (!namesDate(owner.spec)) return [];
  const past = resultsIn(ledger.past);
  const manual = jobsOfTriggers(owner.metadata.name, past);
  return past
    .filter(({ job = "", outcome }) => manual.has(job) && outcome === "Succeeded")
    .filter((line) => !isOfUnknownWork(line))
    .flatMap((line) => dateOfRun(facts, { ...line, isExternal: isExternal(line) }) ?? []);
}

/** What the line of a manual run gets, if the run has finished or may have. A run that was stopped has not surely done its date. */
export function withManualWork(facts: ManualFacts, run: ManualRun, line: PastRun): PastRun {
  const { time: mayHaveDone, told } = workOfManualRun(facts, run);
  return {
    ...line,
    ...present({ mayHaveDone, told: line.outcome === "Succeeded" ? told : undefined }),
  };
}
