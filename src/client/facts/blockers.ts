/** Which jobs further up a pipeline need a repair before times of a follower can run. */
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { parseTime } from "../../base/text.ts";
import { graphTrouble, originOf, type SpecOf } from "../../domain/after/graph.ts";
import { resultsOf, type Results } from "../../domain/after/results.ts";
import { obstaclesOf, upstreamFor } from "../../domain/after/upstream.ts";
import { isDone, isOpenState, outcomeAt } from "../../domain/history/outcome.ts";
import { dueIn, listTimes } from "../../domain/ledger/backlog.ts";
import { ticksFrom } from "../../domain/ledger/ledger.ts";
import type { OpenRange } from "../../domain/formats/open-times.ts";
import { openAt, periodsOf } from "../../domain/ledger/open-times.ts";
import { listOfStatus } from "../../domain/requests/open-times-status.ts";
import { hasInheritedTimes, timesFrom } from "../../domain/schedule/spec.ts";
import { isStopped } from "../../domain/suspend/pause.ts";
import type { SeenNamed } from "./coming-times.ts";
import { recentRuns } from "./recent.ts";
import type { Seen } from "./records.ts";
import { openBackfills } from "./requests.ts";
import { openRuns, waitingTries } from "./runs.ts";
import { writtenTimes } from "./schedule.ts";

/** A job that lacks a success although the jobs before it have theirs. */
export interface Blocker {
  readonly object: LockedCronJob;
  /** Its oldest time that is in the way, ms; undefined if it has had no run that could count. */
  readonly tick: number | undefined;
  /** A job between it and the follower has missed its time, and does not start by itself after the repair. */
  readonly needsDownstream: boolean;
  /** The follower lacks several of its times for one run. Some may need a backfill, and others a retry. */
  readonly lacksSeveral: boolean;
}

export interface Blockers {
  /** Those that wait for a person. */
  readonly toRepair: readonly Blocker[];
  /** The follower's times that wait for a repair which has begun. */
  readonly underRepair: readonly number[];
}

/** So many times of the follower are traced. */
const MOST_TRACED = 200;

/** What one run lacks of a job in its spec.after. */
interface Need {
  name: string;
  tick: number | undefined;
  /** The operator says that it has failed. That also holds for a time of which a client sees no record. */
  isTold: boolean;
}

/** @param ticks scheduled times of the follower, oldest first */
export function blockersOf(
  follower: Seen,
  ticks: readonly number[],
  named: SeenNamed | undefined,
  now: number,
): Blockers {
  if (named === undefined || follower.object.spec.after === undefined || ticks.length === 0)
    return { toRepair: [], underRepair: [] };
  const own = follower.object.metadata.name;
  const needsOf = createNeeds((name) => (name === own ? follower : named(name)), own, now);
  type Traced = Blocker & { isUnderWay: boolean };
  const traced = new Map<string, Traced[]>();
  function trace(job: Seen, tick: number): Traced[] {
    const key = `${job.object.metadata.name} ${tick}`;
    if (!traced.has(key)) {
      // The empty entry ends a cycle.
      traced.set(key, []);
      traced.set(key, oldestOfEach(needsOf(job, tick).flatMap((need) => rootsOf(job, need))));
    }
    return traced.get(key) ?? [];
  }
  function rootsOf(job: Seen, { name, tick, isTold }: Need): Traced[] {
    const upstream = named?.(name);
    if (upstream === undefined) return [];
    const state = tick === undefined ? undefined : stateAt(upstream, tick);
    if (tick !== undefined && state !== "done") {
      // With Queue, Sunday also waits for Saturday. A suspension of this job must not hide the failure of one before it.
      const oldest = dueTimes(upstream, now).find((time) => time <= tick);
      // A time that neither waits nor is open may have succeeded long ago.
      const lacking = new Set([oldest ?? [], (oldest ?? state) ? tick : []].flat());
      const earlier = [...lacking].flatMap((time) => trace(upstream, time));
      // A plain repair of the first job does not start a time that this one has missed.
      const isNext = earlier.every((one) => one.isUnderWay) && isLeftOpen(upstream, tick, now);
      if (earlier.length > 0 && !isNext)
        return earlier.map((one) => (state === "open" ? { ...one, needsDownstream: true } : one));
    }
    if (state === "done" || (state !== "open" && !isTold)) return [];
    return [
      {
        object: upstream.object,
        tick,
        needsDownstream: false,
        lacksSeveral:
          job.object.spec.after?.some((one) => one.name === name && one.require === "All") === true,
        isUnderWay: tick !== undefined && isUnderWay(upstream, tick, now),
      },
    ];
  }
  const first = ticks.slice(0, MOST_TRACED);
  const all = first.flatMap((tick) => trace(follower, tick));
  return {
    toRepair: oldestOfEach(all.filter((one) => !one.isUnderWay)),
    underRepair: first.filter((tick) => trace(follower, tick).some((one) => one.isUnderWay)),
  };
}

function oldestOfEach<One extends Blocker & { isUnderWay: boolean }>(all: readonly One[]): One[] {
  const sorted = all.toSorted((a, b) => (a.tick ?? 0) - (b.tick ?? 0));
  const groups = Map.groupBy(sorted, (one) => `${one.object.metadata.name} ${one.isUnderWay}`);
  return [...groups.values()].flatMap((group) => group.slice(0, 1));
}

/** By the operator's rule, as far as the newest records reach, and by the operator's word for the run that waits. */
function createNeeds(
  named: SeenNamed,
  follower: string,
  now: number,
): (job: Seen, tick: number) => Need[] {
  const specOf: SpecOf = (name) => named(name)?.object.spec;
  const isSound = graphTrouble(follower, specOf) === undefined;
  const results = new Map<string, Results>();
  function resultsFor(name: string): Results {
    const [seen, origin] = [named(name), originOf(name, specOf)];
    if (seen === undefined) throw new Error(`LockedCronJob ${name} was not read`);
    const known =
      results.get(name) ??
      resultsOf(
        seen.object,
        seen.ledger,
        origin === name ? writtenTimes(seen.object) : resultsFor(origin).times,
        recentRuns(seen),
      );
    results.set(name, known);
    return known;
  }
  return ({ object }, tick) => {
    const entries = isSound ? (object.spec.after ?? []) : [];
    const jobs = entries.map((entry) => upstreamFor(object, entry, specOf, resultsFor));
    const told = (object.status?.waiting ?? [])
      .filter((wait) => isForUpstream(wait) && parseTime(wait.scheduledTime) === tick)
      .map(({ on, lacks, reason }) => ({
        name: on.name,
        tick: lacks ? parseTime(lacks.time) : on.name === timesFrom(object.spec) ? tick : undefined,
        isTold: reason === Reason.UpstreamFailed,
      }));
    const others = obstaclesOf(jobs, tick, now)
      .filter(({ upstream }) => told.every(({ name }) => name !== upstream.name))
      .map(({ upstream: { name }, time }) => ({ name, tick: time, isTold: false }));
    return [...told, ...others];
  };
}

const isForUpstream = ({ reason }: { reason: string }): boolean =>
  reason === Reason.UpstreamFailed || reason === Reason.UpstreamPending;

function stateAt(seen: Seen, tick: number): "open" | "done" | undefined {
  const { object: owner, ledger } = seen;
  if (ledger === undefined && openAt(listOfStatus(owner.status), tick)) return "open";
  const outcome = outcomeAt({ owner, ledger, past: recentRuns(seen) }, tick);
  if (outcome !== undefined && isOpenState(outcome.state)) return "open";
  return isDone(outcome) ? "done" : undefined;
}

/** A run of this time is active, waits as a try, or is requested. */
const isUnderWay = (seen: Seen, tick: number, now: number): boolean =>
  [...openRuns(seen), ...waitingTries(seen)].some((run) => run.tick === tick) ||
  openBackfills(seen, now).some(({ has }) => has(tick));

/** The time is open, and nothing is going to run it. */
export const isLeftOpen = (seen: Seen, tick: number, now: number): boolean =>
  stateAt(seen, tick) === "open" && !isUnderWay(seen, tick, now);

/** A job before it has skipped the time without giving it up. The list lacks such a time, also if no later run has got its hours. */
export const isLeftByUpstream = (seen: Seen, tick: number): boolean =>
  recentRuns(seen).findLast((run) => run.tick === tick)?.reason === Reason.UpstreamSkipped;

/** The oldest times of these ranges. */
export const firstTimesOf = (ranges: readonly OpenRange[] = []): number[] =>
  periodsOf(ranges.map((range) => ({ ...range, count: Math.min(range.count, MOST_TRACED) })))
    .slice(0, MOST_TRACED)
    .map(({ tick }) => tick);

/** The times that are due in a follower, and that it has neither started nor missed. They are not open. Oldest first. */
export const waitingTimes = (seen: Seen, now: number): number[] =>
  isStopped(seen.object, seen.ledger ?? seen.object.status, now) ? [] : dueTimes(seen, now);

/** The same also during a suspension, unless the job is going to drop them when it resumes. */
export function dueTimes({ object, ledger }: Seen, now: number): number[] {
  const isSuspended = isStopped(object, ledger ?? object.status, now);
  if (object.spec.after === undefined || (isSuspended && object.spec.onResume === "FromNow"))
    return [];
  const told = (object.status?.waiting ?? [])
    .filter((wait) => wait.source === "Schedule" && isForUpstream(wait))
    .map(({ scheduledTime }) => parseTime(scheduledTime))
    .filter((tick) => ledger === undefined || tick > ticksFrom(ledger));
  // A time of its own that a calendar excludes would pass for one that waits. The status of a suspended job names none.
  const mayWait = told.length > 0 || isSuspended || hasInheritedTimes(object.spec);
  const times = mayWait ? writtenTimes(object) : undefined;
  const due = ledger && times && dueIn(ledger, times, now);
  const written = due
    ? listTimes(due.schedule, due.schedule.next(due.from), { to: due.latest, most: MOST_TRACED })
    : [];
  return [...new Set([...told, ...written])].toSorted((a, b) => a - b);
}
