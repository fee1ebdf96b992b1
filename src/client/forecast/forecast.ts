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
  nextOfBackfill,
  scheduledProspect,
  startsAll,
  timeAfter,
  tryProspect,
} from "./prospect.ts";
import { nextScheduledTime } from "../facts/moved.ts";
import type { Seen } from "../facts/records.ts";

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
  const { status: { waiting = [], active = [] } = {} } = job.object;
  const as = (source: RunSource, prospects: readonly Prospect[]): Forecast[] =>
    prospects.filter(({ is }) => is === "starts").map((one) => forecastFor(job, source, one));
  const ofWait = ({ source, scheduledTime }: WaitingStatus): Forecast[] => {
    const start = source === "Schedule" ? job.resumed : job.unpaused;
    return as(source, [{ ...start, is: "starts", tick: parseTime(scheduledTime) || job.now }]);
  };
  const claimed = waiting.filter((wait) => active.some(({ name }) => name === wait.job));
  const triggers = waiting.filter((wait) => wait.source === "Trigger" && !claimed.includes(wait));
  const tries = job.tries.filter(({ id }) => !claimed.some(({ request }) => request === id));
  const scheduled = as("Schedule", scheduledRuns(job, most));
  const backfills = job.backfills.filter(
    ({ next }) => !scheduled.some(({ tick }) => tick === next),
  );
  // ORDER: as in decideNextRun.
  const all = [
    ...claimed.flatMap(ofWait),
    ...as(
      "Retry",
      tries.flatMap((retry) => tryProspect(job, retry) ?? []),
    ),
    ...scheduled,
    ...triggers.flatMap(ofWait),
    ...as(
      "Backfill",
      backfills.flatMap((backfill) => nextOfBackfill(job, backfill) ?? []),
    ),
  ];
  // A run that waits for a person stays before the later times of the schedule.
  const placeOf = ({ at, tick }: Forecast): number =>
    at ?? scheduled.find((one) => one.tick > tick && one.at !== undefined)?.at ?? Infinity;
  return all.toSorted((a, b) => placeOf(a) - placeOf(b) || 0);
}

/** With these reasons, no time of the schedule starts, and nothing tells for how long. */
const WITHOUT_RUNS: readonly (string | undefined)[] = [
  ...RENAME_WAITS,
  Reason.UpstreamCycle,
  Reason.UpstreamNotFound,
  Reason.UpstreamUnusable,
];

function scheduledRuns(job: KnownJob, most: number): Prospect[] {
  const { object, schedule } = job;
  if (standsBack(object) || WITHOUT_RUNS.includes(conditionOf(object, "Ready")?.reason)) return [];
  const runs: Prospect[] = [];
  let [tick, free, isUnsure] = [schedule.next(job.countsFrom), 0, false];
  for (let steps = 0; tick !== null && runs.length < most && steps < most + MOST_STEPS; steps++) {
    const run = scheduledProspect(job, tick);
    const isLeftToBackfill = (backfillWith(job, tick)?.next ?? tick) < tick;
    isUnsure ||= run.isUnsure === true;
    if (run.is === "starts" && !isLeftToBackfill)
      runs.push(latest(run, { ...run, at: free, isUnsure }));
    // In a queue, the later times wait until this one has started or is given up.
    if (startsAll(job)) free = Math.max(free, run.givesUpAt ?? run.at);
    tick = timeAfter(job, run);
  }
  // The search has ended before the schedule has.
  if (tick !== null && runs.length === 0)
    return [{ ...scheduledProspect(job, tick), is: "starts", isUnsure: true }];
  return runs;
}

function forecastFor(job: KnownJob, source: RunSource, run: Prospect): Forecast {
  const isDue = run.at <= job.now && !run.needsPerson;
  const wait = job.object.status?.waiting?.find(
    (one) => isDue && one.source === source && !FORESEEN.includes(one.reason),
  );
  const until = wait?.endsWhen === "TimePasses" ? parseTime(wait.until) : 0;
  const needsPerson = run.needsPerson === true || wait?.endsWhen === "UserActs";
  return {
    tick: run.tick,
    at: needsPerson ? undefined : Math.max(run.at, until),
    source,
    ...present({ waitsFor: wait ? delayOf(wait) : run.waitsFor }),
    ...(run.isUnsure === true && { isUnsure: true }),
  };
}

/** A prospect has these waits already. Only the operator knows the others. */
const FORESEEN: readonly string[] = [
  Reason.Suspended,
  Reason.PausedAfterFailures,
  Reason.ClusterPaused,
  Reason.RetryDelay,
  Reason.NotDue,
  Reason.ScheduleGoesFirst,
  Reason.UpstreamPending,
  Reason.UpstreamFailed,
];

const delayOf = ({ on, endsWhen }: WaitingStatus): Delay =>
  endsWhen === "JobEnds" && on.kind !== "Cluster"
    ? { kind: "ActiveRun" }
    : { kind: "Other", name: `${on.kind} ${on.name}` };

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
