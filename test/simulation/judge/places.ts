/** "A newer time takes the place of the waiting run in the queue." */
import { covers } from "./faults.ts";
import type { Claim, Subject } from "./seen.ts";

/** Since when the job has had the place that this claim has at `at`. */
export function placeOf(job: Pick<Subject, "claims" | "runs">, claim: Claim, at: number): number {
  if (claim.isManual) return claim.from;
  const scheduled = job.claims.filter(({ isManual }) => !isManual);
  const earlier = scheduled.slice(0, scheduled.indexOf(claim));
  const outdated = earlier.findLast(
    ({ to, job: name }) =>
      claim.from <= to &&
      to <= at &&
      scheduled.some(({ from }) => from === to) &&
      !job.runs.some((run) => run.job === name),
  );
  if (outdated === undefined) return claim.from;
  const before = outdated.to - 1;
  return placeOf(job, earlier.findLast((other) => covers([other], before)) ?? outdated, before);
}

/** The claims that are open at this moment, each with its place. */
export const waitersAt = (job: Subject, at: number): (Claim & { since: number })[] =>
  job.claims
    .filter((claim) => covers([claim], at))
    .map((claim) => ({ ...claim, since: placeOf(job, claim, at) }));
