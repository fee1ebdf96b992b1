/** What a job starts next, and when: for all views. status.nextScheduleTime has only the next time of the schedule. */
import { RENAME_WAITS } from "../../domain/restore/renamed.ts";
import { Reason } from "../../api/reasons.ts";
import type { RunSource, WaitingStatus } from "../../api/status.ts";
import { present } from "../../base/present.ts";
import { parseTime, span } from "../../base/text.ts";
import { conditionOf } from "../../domain/objects/conditions.ts";
import { isStopped } from "../../domain/suspend/pause.ts";
import { pausesOf } from "../../domain/suspend/suspension.ts";
import { skipsOf, type SeenNamed } from "../facts/coming-times.ts";
import { standsBack } from "../advice/fleet.ts";
import {
  clusterPauseEnd,
  knownJob,
  latest,
  type Delay,
  type KnownJob,
  type Prospect,
} from "./job.ts";
import {
  backfillWith,
  MOST_STEPS,
  runsOfBackfill,
  scheduledProspect,
  startsAll,
  timeAfter,
  tryProspect,
} from "./prospect.ts";
import { nextScheduledTime } from "../facts/moved.ts";
import type { Seen } from "../facts/records.ts";
import { claimedWaits, delayOf, unforeseenWaits } from "./waits.ts";

export type { SeenNamed };

export interface Forecast {
  /** The scheduled time of the run, ms. */
  readonly tick: number;
  /** When it starts at the earliest, ms; undefined if a person has to act first. */
  readonly at: number | undefined;
  /** `Retry` is a try of spec.retry. */
  readonly source: RunSource;
  readonly waitsFor?: Delay;
  /** It depends on a calendar, a record or a job that the reader cannot see. So a later run may be the next one. */
  readonly isUnsure?: true;
  /** A wait whose end nobody knows is in its way. Only a timeline has it. */
  readonly heldBy?: Delay;
}

/** What makes the forecast of a job more exact, as far as the reader may see it. */
export interface Surroundings extends Pick<Seen, "ledger"> {
  named?: SeenNamed | undefined;
}

/** undefined if no run is planned. */
export function forecastOf(seen: Seen, now: number, named?: SeenNamed): Forecast | undefined {
  return plainForecast(seen, now) ?? forecastsIn(knownJob(seen, now, named), 1)[0];
}

/** The tries that wait, the next run of each request, and up to `most` scheduled runs, in the order of their starts. */
export const forecastsOf = (seen: Seen, now: number, most: number, named?: SeenNamed): Forecast[] =>
  forecastsIn(knownJob(seen, now, named), most);

/** Nothing waits or is left out, so the next runs are those of the schedule. */
export function isOnSchedule(seen: Seen, now: number): boolean {
  const { object, ledger } = seen;
  const { spec, status } = object;
  return (
    (spec.after ?? status?.waiting ?? ledger?.retries ?? clusterPauseEnd(seen)) === undefined &&
    !isStopped(object, status, now) &&
    pausesOf(object, now).length === 0 &&
    skipsOf(seen).length === 0 &&
    standsBack(object) === undefined
  );
}

/** For most jobs the status has the answer, which saves reading the schedule. */
function plainForecast(seen: Seen, now: number): Forecast | undefined {
  const { object, ledger } = seen;
  const [tick, at] = [
    parseTime(nextScheduledTime(object)),
    parseTime(object.status?.nextScheduleTime),
  ];
  if (tick <= (ledger?.lastTick ?? 0) || !isOnSchedule(seen, now)) return undefined;
  if (!object.spec.jitterSeconds) return { tick, at, source: "Schedule" };
  if (at <= now) return undefined;
  return {
    // The status has the time only with its jitter, and a list that is sorted needs no other.
    get tick(): number {
      return forecastsOf(seen, now, 1)[0]?.tick ?? tick;
    },
    at,
    source: "Schedule",
  };
}

/** As forecastsOf. */
export function forecastsIn(job: KnownJob, most: number): Forecast[] {
  const { first, last } = requestedForecasts(job);
  const scheduled = as(job, "Schedule", scheduledRuns(job, most));
  // A run that waits for a person stays before the later times of the schedule.
  const placeOf = ({ at, tick }: Forecast): number =>
    at ?? scheduled.find((one) => one.tick > tick && one.at !== undefined)?.at ?? Infinity;
  const all = [...first, ...scheduled, ...last(scheduled, 1)];
  return all.toSorted((a, b) => placeOf(a) - placeOf(b) || 0);
}

const as = (job: KnownJob, source: RunSource, prospects: readonly Prospect[]): Forecast[] =>
  prospects.filter(({ is }) => is === "starts").map((one) => forecastFor(job, source, one));

/** The claims and tries, which go before the scheduled runs, and the requests, which go after them. ORDER: as in decideNextRun. */
export function requestedForecasts(job: KnownJob): {
  first: Forecast[];
  /** @param most runs of each backfill */
  last(scheduled: readonly Forecast[], most: number): Forecast[];
} {
  const ofWait = ({ source, scheduledTime }: WaitingStatus): Forecast[] => {
    const start = source === "Schedule" ? job.resumed : job.unpaused;
    return as(job, source, [{ ...start, is: "starts", tick: parseTime(scheduledTime) || job.now }]);
  };
  const [claimed, waiting = []] = [claimedWaits(job.object), job.object.status?.waiting];
  const triggers = waiting.filter((wait) => wait.source === "Trigger" && !claimed.includes(wait));
  const tries = job.tries
    .filter(({ id }) => !claimed.some(({ request }) => request === id))
    .flatMap((retry) => tryProspect(job, retry) ?? []);
  return {
    first: [...claimed.flatMap(ofWait), ...as(job, "Retry", tries)],
    last(scheduled, most) {
      const isScheduled = (next: number): boolean =>
        scheduled.some(({ source, tick }) => source === "Schedule" && tick === next);
      const backfills = job.backfills
        .flatMap((backfill) => runsOfBackfill(job, backfill, most))
        .filter(({ tick }) => !isScheduled(tick));
      return [...triggers.flatMap(ofWait), ...as(job, "Backfill", backfills)];
    },
  };
}

/** With these reasons, no time of the schedule starts, and nothing tells for how long. */
const WITHOUT_RUNS: readonly (string | undefined)[] = [
  ...RENAME_WAITS,
  Reason.UpstreamCycle,
  Reason.UpstreamNotFound,
  Reason.UpstreamUnusable,
];

function scheduledRuns(job: KnownJob, most: number): Prospect[] {
  const runs: Prospect[] = [];
  const rest = walkSchedule(job, most, (run) => (runs.push(run) < most ? run.tick : undefined));
  if (rest === undefined || runs.length > 0) return runs;
  return [{ ...scheduledProspect(job, rest), is: "starts", isUnsure: true }];
}

/**
 * Shows each scheduled run that starts to `visit`, oldest first. That answers with the time after which the walk goes on, or ends it.
 * @returns the time at which the search has ended, if that was before the end of the schedule
 */
export function walkSchedule(
  job: KnownJob,
  most: number,
  visit: (run: Prospect) => number | undefined,
): number | undefined {
  const { object, schedule } = job;
  if (standsBack(object) || WITHOUT_RUNS.includes(conditionOf(object, "Ready")?.reason))
    return undefined;
  let [tick, free, isUnsure] = [schedule.next(job.countsFrom), 0, false];
  for (let steps = 0; tick !== null && steps < most + MOST_STEPS; steps++) {
    const run = scheduledProspect(job, tick);
    const isLeftToBackfill = (backfillWith(job, tick)?.next ?? tick) < tick;
    isUnsure ||= run.isUnsure === true;
    const isStart = run.is === "starts" && !isLeftToBackfill;
    const last = isStart ? visit(latest(run, { ...run, at: free, isUnsure })) : tick;
    if (last === undefined) return undefined;
    // In a queue, the later times wait until this one has started or is given up.
    if (startsAll(job)) free = Math.max(free, run.givesUpAt ?? run.at);
    tick = last === tick ? timeAfter(job, run) : schedule.next(last);
  }
  return tick ?? undefined;
}

export function forecastFor(job: KnownJob, source: RunSource, run: Prospect): Forecast {
  const isDue = run.at <= job.now && !run.needsPerson;
  const wait = isDue ? unforeseenWaits(job.object).find((one) => one.source === source) : undefined;
  const until = wait?.endsWhen === "TimePasses" ? parseTime(wait.until) : 0;
  const needsPerson = run.needsPerson === true || wait?.endsWhen === "UserActs";
  return {
    tick: run.tick,
    at: needsPerson ? undefined : Math.max(run.at, until),
    source,
    ...present({ waitsFor: wait ? delayOf(wait) : run.waitsFor, heldBy: run.heldBy }),
    ...(run.isUnsure === true && { isUnsure: true }),
  };
}

/** To stand behind "Next run", such as `in 9h`, `on resume, in 2m` or `after a retry of load`. */
export function forecastText(forecast: Forecast | undefined, now: number): string {
  if (forecast === undefined) return "not planned";
  const { at = now, waitsFor, isUnsure } = forecast;
  const cause = waitsFor && delayText(waitsFor);
  if (at <= now) return cause ?? (now - at < 1000 ? "now" : `due ${span(now - at)} ago`);
  const time = `in ${span(at - now)}${isUnsure ? " at the earliest" : ""}`;
  if (cause === undefined) return time;
  return waitsFor?.kind === "Upstream" ? `${time}, ${cause}` : `${cause}, ${time}`;
}

export function delayText({ kind, name }: Delay): string {
  return {
    Resume: name === undefined ? "on resume" : `on resume of ${name}`,
    ClusterResume: "on resume of the cluster",
    Retry: `after a retry of ${name}`,
    Upstream: `after ${name}`,
    ActiveRun: "after the active run",
    Other: `after a wait for ${name}`,
  }[kind];
}
