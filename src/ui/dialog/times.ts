/** Times as an input field has them. */
import type { LockedCronJob } from "../../api/types.ts";
import { clockOf, jobTime } from "../../client/time/local.ts";
import { timeProblem } from "../../client/time/read.ts";

/** An offset would be wrong after an edit of the month, so only a time that needs one has it. */
export function fieldTime(object: LockedCronJob, ms: number): string {
  const exact = jobTime(object, ms);
  const local = exact.slice(0, 19).replace("T", " ").replace(/:00$/, "");
  return timeProblem("", local, clockOf(object, ms)) === undefined ? local : exact;
}
