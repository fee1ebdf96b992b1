/** What a person should know of one job in the plan of a pipeline. Pure. */
import type { Stage } from "../../client/requests/downstream.ts";
import { hasCalendar } from "../../client/view/runs.ts";
import { isChosenWithoutCalendar, repeatsIn } from "../../client/view/stage.ts";
import { isStopped } from "../../domain/suspend/pause.ts";
import { requestedJobs, timesOf } from "./rerun.ts";

export function warningsOf(stage: Stage, now: number): string[] {
  const [{ records }, times] = [stage, timesOf(stage)];
  const { object, ledger } = records;
  const { succeeded, partly, unknown, active, cutsOpen } = repeatsIn(stage);
  const isOne = times.length === 1;
  const some = (count: number): string => (isOne ? "it" : `${count} of them`);
  return [
    succeeded > partly && `${isOne ? "It" : some(succeeded - partly)} succeeded before.`,
    partly > 0 && `A part of ${some(partly)} succeeded before.`,
    unknown > 0 && `Whether ${some(unknown)} succeeded before is not known.`,
    active > 0 && `A run of ${some(active)} is active now, and may be repeated.`,
    stage.ofNextRun > 0 && `A scheduled run may repeat ${some(stage.ofNextRun)}.`,
    cutsOpen > 0 && "It does only a part of an open period, whose rest then needs work by hand.",
    stage.mayBeginEarlier === true && "After a holiday, its first period begins earlier.",
    stage.mayHaveMore === true && "After a holiday, further times may be repeated.",
    requestedJobs(stage).length > 0 && "Another request for it waits already.",
    isStopped(object, ledger, now) && "It runs although the job is suspended.",
    hasCalendar(object) && "A calendar may exclude it.",
    isChosenWithoutCalendar(stage) && "The times are chosen without its calendar.",
  ].filter((text) => typeof text === "string");
}
