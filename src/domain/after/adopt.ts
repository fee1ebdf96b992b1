/**
 * A follower adopts a request with `--downstream` from the ledgers of the jobs in its spec.after. It stores its own _part_ under the same
 * id: the times that it repeats, and the new results that they need (docs/design/launch.md#after). Pure.
 */
import { orNone, present } from "../../base/present.ts";
import { upstreamNames, originOf } from "./graph.ts";
import type { Upstream } from "./progress.ts";
import { resultsOf, type Results } from "./results.ts";
import { earlierJobs, jobsBeforeByName, type Upstreams } from "./upstream.ts";
import type { PastRun } from "../formats/past-run.ts";
import type { Ledger } from "../formats/ledger.ts";
import { periodsIn, toRanges } from "../formats/period-ranges.ts";
import type { PeriodFacts } from "../periods/facts.ts";
import { isTaken } from "../requests/taken.ts";
import { isUndecided } from "../requests/resolve.ts";
import { decidedFor, TOO_MANY_TIMES, whyFull, withRefused } from "../requests/accept.ts";
import { partOfFollower } from "./downstream.ts";
import { withEndIfDone } from "../requests/end.ts";
import { askedBackfills, unacceptedBackfills } from "../requests/open.ts";
import { withOutdated } from "./outdated.ts";
import {
  asManual,
  findRequest,
  MAX_FIXED_TIMES,
  MAX_OPEN_REQUESTS,
  withStoredRequest,
  requestsIn,
} from "../ledger/request-queue.ts";
import type { RunRequest } from "../formats/request.ts";

type Job = Pick<Results, "owner" | "ledger">;

/**
 * Whether the request names the job, which has not adopted it. A job that was created again on Tuesday takes no request of Monday, which
 * was meant for its predecessor.
 */
function isOffered({ owner, ledger }: Job, request: RunRequest): boolean {
  const { id, at, downstream } = request;
  const { name, creationTimestamp } = owner.metadata;
  if (downstream?.jobs.includes(name) !== true || at < Date.parse(creationTimestamp)) return false;
  if (ledger === undefined) return true;
  return (
    at > (ledger.adoptsAfter ?? 0) &&
    !findRequest(ledger, id) &&
    !isTaken(owner, ledger, asManual(request))
  );
}

/** Whether the job has still to adopt or to finish this request of a job before it. */
export const isOpenIn = (job: Job, request: RunRequest): boolean =>
  findRequest(job.ledger, request.id)?.state === "Open" || isOffered(job, request);

/** The oldest request that the job has to adopt. */
export function offeredRequest(job: Job, upstream: Upstreams | undefined): RunRequest | undefined {
  if (upstream?.ok !== true) return undefined;
  return upstream.jobs
    .flatMap(({ ledger }) => requestsIn(ledger).filter((request) => isOffered(job, request)))
    .toSorted((a, b) => a.at - b.at)[0];
}

/** An earlier job that has still to accept or to adopt a request with `--downstream`, which then comes to this job. */
export function jobWithComingRequest(upstream: Upstreams): Job | undefined {
  const earlier = jobsBeforeByName(upstream);
  return [...earlier.values()].find((job) => {
    const { owner, ledger } = job;
    const asked = ledger ? unacceptedBackfills(owner, ledger) : askedBackfills(owner);
    const before = upstreamNames(owner.spec).flatMap((name) =>
      requestsIn(earlier.get(name)?.ledger),
    );
    return asked.some(({ downstream }) => downstream) || before.some((one) => isOffered(job, one));
  });
}

/**
 * Whether each earlier job has its part, if it gets one. `report` comes after `load` and `rate`, and `rate` after `load`. If `report`
 * adopted the request of `load` before `rate` has, it would not wait for the new result of `rate`.
 */
export function isReadyToAdopt(jobs: readonly Upstream[], request: RunRequest): boolean {
  const earlier = earlierJobs(jobs);
  const hasPart = (name: string): boolean =>
    findRequest(earlier.get(name)?.ledger, request.id)?.downstream !== undefined;
  return [...earlier.values()].every(
    (job) =>
      job.schedule !== undefined &&
      !(isOffered(job, request) && upstreamNames(job.owner.spec).some(hasPart)),
  );
}

/** The commands refuse at half of this limit. So a pipeline stays whole if several requests pass their check at once. */
const MAX_ADOPTED = 2 * MAX_OPEN_REQUESTS;

/** The follower's ledger with its part of the request. If that part is refused, the times that it would have repeated may be outdated. */
export function withAdopted(
  facts: PeriodFacts & { past: readonly PastRun[]; jobs: readonly Upstream[]; now: number },
  { id, kind, at, requested, downstream: plan = { origin: "", jobs: [] }, ...range }: RunRequest,
): Ledger {
  const { owner, ledger, schedule, past, jobs, now } = facts;
  const earlier = jobs.flatMap((job) => {
    const { periods = [], token = 0, downstream } = findRequest(job.ledger, id) ?? {};
    return downstream === undefined ? [] : { job, token, periods: periodsIn(periods) };
  });
  const all = earlierJobs(jobs);
  const origin =
    all.get(originOf(owner.metadata.name, (name) => (all.get(name)?.owner ?? owner).spec)) ??
    resultsOf(owner, ledger, schedule, past);
  const dueUpTo = Math.max(schedule.unmovedAt(now), ledger.lastTick);
  const { periods, token, upstream } = partOfFollower(
    {
      token: ledger.token,
      schedule,
      origin,
      dueUpTo,
      retried: kind === "Retry" ? facts : undefined,
    },
    earlier,
  );
  // These runs have passed spec.after on the old results. A mutex may still raise their tokens, and they must not count as new then.
  const claimed = ledger.runs
    .filter(({ jobUID }) => jobUID === undefined)
    .map(({ jobName }) => jobName);
  const from = periods[0]?.tick ?? range.from;
  const to = periods.at(-1)?.tick ?? range.to;
  const request: RunRequest = {
    id,
    kind,
    source: "Upstream",
    state: "Open",
    at,
    from,
    to,
    policy: "Forbid",
    periods: toRanges(periods),
    total: periods.length,
    token,
    upstream,
    downstream: { origin: plan.origin, jobs: plan.jobs },
    ...decidedFor(ledger, schedule, to),
    ...present({ requested, claimed: orNone(claimed) }),
  };
  const refusal =
    periods.length > MAX_FIXED_TIMES ? TOO_MANY_TIMES : whyFull(ledger, request, MAX_ADOPTED);
  if (refusal === undefined) return withEndIfDone(withStoredRequest(ledger, request), id);
  const decided = periods.filter(({ tick }) => !isUndecided(ledger, tick));
  const outdated = withOutdated(ledger, request, decided, { ok: true, jobs });
  return withRefused(outdated, { ...request, periods: [], remaining: periods.length }, refusal);
}
