/** Which failed Jobs a later success has made useless. kube-prometheus alerts for as long as a failed Job exists. Pure. */
import { type PastRun, resultsIn } from "../formats/past-run.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { JobView } from "../job/job.ts";
import { endOf, ROUNDING_MS } from "../ledger/lines.ts";
import { isOfTrigger, jobsOfTriggers } from "../ledger/retries.ts";
import { stateOfLine } from "./outcome.ts";
import { triesOf } from "./tries.ts";

/** A person may retry first, and read the log of the failure afterwards, ms. */
const KEPT_FOR_PERSON_MS = 3_600_000;

/**
 * From when a failed Job is deleted because its run has succeeded, ms; Infinity while it has not. After an automatic retry, that is at
 * once. After a person's retry it is an hour later, or at the next success, which may push the line of the retry out of the ledger.
 * @param name of the LockedCronJob
 */
export function repairedAt(name: string, ledger: Ledger, failed: JobView): number {
  const past = resultsIn(ledger.past);
  const successes = past.filter((line) => stateOfLine(line) === "Done");
  const repairs = successes.filter(
    (line) => line.tick === failed.tick && endOf(line) + ROUNDING_MS >= (failed.finishedAt ?? 0),
  );
  if (repairs.length === 0) return Infinity;
  const tries = triesOf(name, [...past, { job: failed.name, tick: failed.tick }]);
  const firstOf = (job = ""): string => tries.get(job)?.first ?? job;
  if (repairs.some(({ job }) => firstOf(job) === firstOf(failed.name))) return 0;
  // A trigger has its own work, also if it shares its second with a scheduled run.
  const triggered = jobsOfTriggers(name, past);
  const isOfTime = ({ job = "" }: PastRun): boolean => !triggered.has(job);
  const repair = isOfTrigger(failed.manual) ? undefined : repairs.find(isOfTime);
  if (repair === undefined) return Infinity;
  return repair === successes.at(-1) ? endOf(repair) + KEPT_FOR_PERSON_MS : 0;
}
