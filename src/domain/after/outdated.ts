/** `--downstream`: a time is open if the job before it gets a new result, and the request starts no run for it here. Pure. */
import { present } from "../../base/present.ts";
import { namesAfter } from "./graph.ts";
import { neededUpTo } from "./needs.ts";
import { backfillsWith, type Upstream } from "./progress.ts";
import { earlierJobs, pairOf, type Upstreams } from "./upstream.ts";
import type { Ledger } from "../formats/ledger.ts";
import { periodsIn, type RunPeriod } from "../formats/period-ranges.ts";
import { isSameWork, runsAtWork } from "../ledger/retries.ts";
import type { Rerun, RunRequest } from "../formats/request.ts";
import { cancellationOf } from "../requests/queued-request.ts";
import { asRanges, openAt, opened } from "../ledger/open-times.ts";
import { findRequest, isCancellable } from "../ledger/request-queue.ts";

/** @param periods those that the request leaves without a run, and that the schedule has decided */
export function withOutdated(
  ledger: Ledger,
  request: RunRequest,
  periods: readonly RunPeriod[],
  upstream: Upstreams | undefined,
): Ledger {
  const { openTimes: list } = ledger;
  if (list?.since === undefined || request.upstream === undefined || upstream === undefined)
    return ledger;
  const { token = Infinity, claimed = [] } = request;
  const older = runsAtWork(ledger).filter(
    (run) => run.token <= token || claimed.includes(run.jobName),
  );
  const jobAt = (time: number): string | undefined =>
    older.find(({ tick }) => tick === time)?.jobName;
  const done = periods.filter(({ tick }) => openAt(list, tick) === undefined || jobAt(tick));
  if (!upstream.ok) return { ...ledger, openTimes: opened(list, asRanges(done, "InDoubt")) };
  const checks = request.upstream.flatMap((rerun) =>
    upstream.jobs
      .filter(({ name }) => name === rerun.name)
      .map((job) => dependsOn(job, replacedTimes(job, rerun, request.id))),
  );
  const ranges = done
    .filter((period) => checks.some((has) => has(period)))
    .flatMap((period) => asRanges([period], "Outdated"));
  return {
    ...ledger,
    openTimes: opened(
      list,
      ranges.map((range) => present({ ...range, job: jobAt(range.first) })),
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

const dependsOn =
  (job: Upstream, times: readonly number[]) =>
  ({ tick, previous = tick }: RunPeriod): boolean => {
    if (job.hasSameTimes) return times.includes(tick);
    const [from, to] = [neededUpTo(pairOf(job), previous), neededUpTo(pairOf(job), tick)];
    const latest = job.times.lastFire(0, to);
    return times.some((time) => time === latest || (from < time && time <= to));
  };

/** A job before this one has still to record the cancellation, so it is not known which results it replaces. */
export function awaitsCancellation({ id }: RunRequest, upstream: Upstreams | undefined): boolean {
  const jobs = earlierJobs(upstream?.ok === true ? upstream.jobs : []);
  const isCancelledIn = (name: string): boolean =>
    findRequest(jobs.get(name)?.ledger, id)?.downstream?.isCancelled === true;
  return [...jobs.values()].some(({ owner, ledger }) => {
    const part = findRequest(ledger, id);
    return (
      ledger === undefined ||
      (part !== undefined &&
        isCancellable(part) &&
        (cancellationOf(owner, id) !== undefined || namesAfter(owner.spec).some(isCancelledIn)))
    );
  });
}
