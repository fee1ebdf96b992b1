/**
 * With `--downstream`, a job before this one gets a new result. If the request then starts no run for a time that has used the old result,
 * as after a cancellation, that time is open as `Outdated`. Pure.
 */
import { present } from "../../base/present.ts";
import { upstreamNames } from "./graph.ts";
import { neededUpTo } from "./needs.ts";
import { backfillsWith, type Upstream } from "./progress.ts";
import { jobsBeforeByName, pairOf, type Upstreams } from "./upstream.ts";
import type { Ledger } from "../formats/ledger.ts";
import { periodsIn, type RunPeriod } from "../formats/period-ranges.ts";
import { goesToComingRun } from "../periods/cursor-record.ts";
import { isSameWork, runsAtWork } from "../ledger/retries.ts";
import type { Rerun, RunRequest } from "../formats/request.ts";
import { cancellationOf } from "../requests/queued-request.ts";
import { asRanges, openAt, withTimesOpen } from "../ledger/open-times.ts";
import { findRequest, isCancellable } from "../ledger/request-queue.ts";

/**
 * The ledger in which the periods that have used a replaced result are open. A request repeats the loads of 12:00 and 14:00, and is
 * cancelled in between. The runs of an hourly follower at 12:30 and 13:30 are outdated, and that of 14:30 is not.
 * @param periods those that the request leaves without a run, and that the schedule has decided
 */
export function withOutdated(
  ledger: Ledger,
  request: RunRequest,
  periods: readonly RunPeriod[],
  upstream: Upstreams | undefined,
): Ledger {
  const { openTimes: list = {} } = ledger;
  if (request.upstream === undefined || upstream === undefined) return ledger;
  const { token = Infinity, claimed = [] } = request;
  // These runs are at work on the old results, so even their success does not close their times.
  const olderRuns = runsAtWork(ledger).filter(
    (run) => run.token <= token || claimed.includes(run.jobName),
  );
  const olderJobAt = (time: number): string | undefined =>
    olderRuns.find(({ tick }) => tick === time)?.jobName;
  const doneOrAtWork = periods
    .filter((period) => !goesToComingRun(ledger, period))
    .filter(({ tick }) => openAt(list, tick) === undefined || olderJobAt(tick));
  // While spec.after has a mistake, it is not known which results were replaced.
  if (!upstream.ok)
    return { ...ledger, openTimes: withTimesOpen(list, asRanges(doneOrAtWork, "InDoubt")) };
  const checks = request.upstream.flatMap((rerun) =>
    upstream.jobs
      .filter(({ name }) => name === rerun.name)
      .map((job) => dependsOn(job, replacedTimes(job, rerun, request.id))),
  );
  const ranges = doneOrAtWork
    .filter((period) => checks.some((usesReplaced) => usesReplaced(period)))
    .flatMap((period) => asRanges([period], "Outdated"));
  return {
    ...ledger,
    openTimes: withTimesOpen(
      list,
      ranges.map((range) => present({ ...range, job: olderJobAt(range.first) })),
    ),
  };
}

/** The times of a request that have a newer result, are about to get one, or are outdated themselves. */
function replacedTimes(job: Upstream, { periods, from, to, token }: Rerun, id: string): number[] {
  const { ledger, lines, known } = job;
  const times = periods
    ? periodsIn(periods).map(({ tick }) => tick)
    : known.filter((tick) => from <= tick && tick <= to);
  return times.filter(
    (tick) =>
      (lines.get(tick)?.token ?? 0) > token ||
      ledger?.runs.some((run) => isSameWork(run, { tick }) && run.token > token) === true ||
      openAt(ledger?.openTimes, tick)?.state === "Outdated" ||
      backfillsWith(job, tick).some((one) => one.id === id),
  );
}

/** Makes the test of whether a period of the follower needs one of these times of the job. */
const dependsOn =
  (job: Upstream, times: readonly number[]) =>
  ({ tick, previous = tick }: RunPeriod): boolean => {
    if (job.hasSameTimes) return times.includes(tick);
    const from = neededUpTo(pairOf(job), previous);
    const to = neededUpTo(pairOf(job), tick);
    const latest = job.times.lastFire(0, to);
    return times.some((time) => time === latest || (from < time && time <= to));
  };

/** Whether a job before this one has still to record the cancellation. Until then, it is not known which results the request replaces. */
export function awaitsCancellation({ id }: RunRequest, upstream: Upstreams | undefined): boolean {
  const jobs = jobsBeforeByName(upstream);
  const isCancelledIn = (name: string): boolean =>
    findRequest(jobs.get(name)?.ledger, id)?.downstream?.isCancelled === true;
  return [...jobs.values()].some(({ owner, ledger }) => {
    if (ledger === undefined) return true;
    const part = findRequest(ledger, id);
    if (part === undefined || !isCancellable(part)) return false;
    return cancellationOf(owner, id) !== undefined || upstreamNames(owner.spec).some(isCancelledIn);
  });
}
