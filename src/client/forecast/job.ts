/** What a forecast knows of one job: from its ledger, or else from its status. All times are in ms. */
import { Reason } from "../../api/reasons.ts";
import { parseTime } from "../../base/text.ts";
import { type PastRun, resultsIn } from "../../domain/formats/past-run.ts";
import { listTimes } from "../../domain/ledger/backlog.ts";
import type { Retry } from "../../domain/formats/ledger.ts";
import { outcomesOf } from "../../domain/history/outcome.ts";
import { timesLeft } from "../../domain/requests/open.ts";
import { MAX_FIXED_TIMES } from "../../domain/ledger/request-queue.ts";
import { pausesOf, suspensionOf } from "../../domain/suspend/suspension.ts";
import { clusterPauseOf } from "../facts/pauses.ts";
import { stoppedUntil } from "../../domain/suspend/pause.ts";
import {
  knownTimes,
  scheduledWait,
  type KnownTimes,
  type SeenNamed,
} from "../facts/coming-times.ts";
import { recentRuns } from "../facts/recent.ts";
import { openBackfills, type OpenBackfill } from "../facts/requests.ts";
import type { Seen } from "../facts/records.ts";

/** Why a run starts later than it is due. */
export interface Delay {
  /**
   * `Resume`: the end of a suspension, or of a pause after failures. `ClusterResume`: that of the whole cluster. `Retry`: a job
   * before it has failed. `Upstream`: a job before it has still to succeed. `ActiveRun`: one of its own. `Other`: see status.waiting.
   */
  readonly kind: "Resume" | "ClusterResume" | "Retry" | "Upstream" | "ActiveRun" | "Other";
  /** Of the other job, or of what status.waiting names. */
  readonly name?: string | undefined;
}

export const isPause = (delay: Delay | undefined): boolean =>
  delay?.kind === "Resume" || delay?.kind === "ClusterResume";

export interface Start {
  /** At the earliest. With `needsPerson`: if that person acts now. */
  readonly at: number;
  readonly waitsFor?: Delay | undefined;
  readonly needsPerson?: boolean;
  readonly isUnsure?: boolean;
  /** A wait whose end nobody knows is in its way, so it may start much later. Only a timeline looks for those. */
  readonly heldBy?: Delay | undefined;
}

export interface Prospect extends Start {
  /** `starts` includes a run that is active. `leftOut` is on purpose, and `failed` is each other end without a success. */
  readonly is: "starts" | "succeeded" | "leftOut" | "failed";
  readonly tick: number;
  /** The time that starts in its place. */
  readonly newer?: number | undefined;
  /** So many runs of the same moment go first, one after the other. */
  readonly runsAhead?: number;
  /** It is missed, or will be given up, for a deadline of its own job. */
  readonly isLate?: boolean;
  /** A run that waits for a retry of another job is missed then. */
  readonly givesUpAt?: number | undefined;
}

export interface ActiveRun {
  readonly job: string;
  /** undefined if the status does not have its start any more. */
  readonly startedAt: number | undefined;
  /** When it ends if it takes as long as usual, and not before now. */
  readonly to: number;
  readonly isEndKnown: boolean;
}

/** How long the runs of a job keep others waiting. */
export interface Room {
  readonly usual: number | undefined;
  /** As `usual`, and very short if that is not known. */
  readonly length: number;
  readonly active: readonly ActiveRun[];
  /** The active runs, and those that are foreseen so far, in the order of their starts. */
  readonly taken: { from: number; to: number }[];
  readonly heldBy: Delay | undefined;
}

export interface KnownJob extends Seen, KnownTimes {
  now: number;
  /** From when triggers and backfills may start. */
  unpaused: Start;
  /** From when scheduled runs and tries may start. */
  resumed: Start;
  /** As `from`, and after the times that onResume FromNow drops. */
  countsFrom: number;
  tries: readonly (Retry & { isUnsure?: boolean })[];
  backfills: readonly OpenBackfill[];
  /** The times that these have still to start, oldest first. With `@every`, they lie between those of the schedule. */
  requested(): readonly number[];
  /** The newest results, oldest first. */
  results(): readonly PastRun[];
  other(name: string): KnownJob | undefined;
  /** Each job after it asks about the same times. */
  prospects: Map<number, Prospect>;
  /** A timeline sets it before its first question. Without it, each run ends at once. */
  room?: Room;
}

/** The one that holds a run back longest. Of equal ones, the first. */
export function latest<T extends Start>(first: T, ...others: T[]): T {
  const all = [first, ...others];
  const at = Math.max(...all.map((one) => one.at));
  const cause = all.find((one) => one.needsPerson) ?? all.find((one) => one.at === at) ?? first;
  const heldBy = all.find((one) => one.heldBy)?.heldBy;
  return { ...cause, at, isUnsure: all.some((one) => one.isUnsure), heldBy };
}

/** @param until as if the job was suspended until then, whatever its spec says */
export const knownJob = (seen: Seen, now: number, named?: SeenNamed, until?: number): KnownJob =>
  knownJobs(now, named)(seen, until);

/** As knownJob, for several jobs of one namespace. Each is read once. */
export function knownJobs(
  now: number,
  named?: SeenNamed,
): (seen: Seen, until?: number) => KnownJob {
  const jobs = new Map<string, KnownJob>();
  function read(one: Seen, end: number | undefined, path: readonly string[]): KnownJob {
    const facts = factsOf(one, now, knownTimes(one, now, named), end);
    const before = new Map<string, KnownJob | undefined>();
    // A step that closes a cycle does not count.
    for (const { name } of one.object.spec.after ?? []) {
      if (path.includes(name)) continue;
      const found = jobs.has(name) ? undefined : named?.(name);
      before.set(name, found ? read(found, undefined, [...path, name]) : jobs.get(name));
    }
    const job = { ...facts, other: (name: string) => before.get(name) };
    jobs.set(one.object.metadata.name, job);
    return job;
  }
  return (seen, until) => {
    const { name } = seen.object.metadata;
    return jobs.get(name) ?? read(seen, until, [name]);
  };
}

function factsOf(
  seen: Seen,
  now: number,
  times: KnownTimes,
  until = stoppedUntil(seen.object, seen.ledger ?? seen.object.status, now),
): Omit<KnownJob, "other"> {
  const { object, ledger } = seen;
  const endOf = (kind: Delay["kind"], end: number | undefined): Start =>
    end === undefined
      ? { at: now }
      : { at: end === Infinity ? now : end, needsPerson: end === Infinity, waitsFor: { kind } };
  const [own, unpaused] = [endOf("Resume", until), endOf("ClusterResume", clusterPauseEnd(seen))];
  // The operator may not have seen the end of a suspension yet.
  const isMarked = ledger ? ledger.suspended : scheduledWait(object)?.reason === Reason.Suspended;
  const drops = object.spec.onResume === "FromNow" && (until !== undefined || isMarked === true);
  const { from, schedule } = times;
  const backfills = object.status?.requests?.length === 0 ? [] : openBackfills(seen, Infinity);
  const timesOf = (one: OpenBackfill): number[] =>
    ledger
      ? timesLeft(one)
      : listTimes(times.written, one.next, { to: one.to, most: MAX_FIXED_TIMES });
  let requested: number[] | undefined;
  let results: PastRun[] | undefined;
  return {
    ...seen,
    ...times,
    now,
    unpaused,
    resumed: latest(own, unpaused),
    countsFrom: (drops ? schedule.lastFire(from, schedule.unmovedAt(own.at - 1)) : null) ?? from,
    tries: ledger === undefined ? triesInStatus(seen) : (ledger.retries ?? []),
    backfills,
    requested: () => (requested ??= backfills.flatMap(timesOf).toSorted((a, b) => a - b)),
    results: () => (results ??= resultsOf(seen)),
    prospects: new Map(),
  };
}

/** As the status has it, also if that end has just passed. */
export const clusterPauseEnd = ({ object }: Seen): number | undefined =>
  clusterPauseOf(object, 0)?.until;

/** A scheduled run or a try that would start during a planned pause waits for its end. */
export function afterPlannedPause<T extends Start>({ object, ledger, now }: KnownJob, start: T): T {
  const { until } = (start.at > now && suspensionOf(object, start.at, ledger)) || {};
  if (until === undefined || start.needsPerson) return start;
  const end = until === Infinity ? { needsPerson: true } : { at: until };
  return { ...start, ...end, waitsFor: { kind: "Resume" } };
}

/**
 * onResume FromNow drops each time that has not started when a pause ends. That is also 02:00, if it waits for another job until
 * 06:00, and a pause is planned for 03:00 to 04:00. Under a pause without an end, the first time stands for all, and waits.
 */
export function droppedByPlannedPause(job: KnownJob, run: Prospect): Prospect | undefined {
  const { object, ledger, now, schedule } = job;
  if (object.spec.onResume !== "FromNow") return undefined;
  const [due, end] = [schedule.dueAt(run.tick), run.givesUpAt ?? run.at];
  const pause = pausesOf(object, now, ledger).find(
    ({ from, until }) => now < from && from <= end && due < until,
  );
  const dropped =
    pause && afterPlannedPause<Prospect>(job, { tick: run.tick, is: "leftOut", at: pause.from });
  return dropped?.needsPerson
    ? { ...dropped, is: "starts", at: Math.max(due, dropped.at) }
    : dropped;
}

/** During a suspension, the status does not tell when the delay of a try ends. */
const triesInStatus = ({ object: { status } }: Seen): KnownJob["tries"] =>
  (status?.waiting ?? [])
    .filter(({ source }) => source === "Retry")
    .map(({ request = "", scheduledTime, reason, until }) => ({
      id: request,
      tick: parseTime(scheduledTime),
      at: reason === Reason.RetryDelay ? parseTime(until) : 0,
      isUnsure: reason === Reason.Suspended || reason === Reason.PausedAfterFailures,
    }));

function resultsOf({ object, ledger }: Seen): PastRun[] {
  const lines = resultsIn(ledger?.past);
  const told = recentRuns({ object }).filter(
    ({ tick, job }) => !lines.some((line) => line.tick === tick && line.job === job),
  );
  const outcomes = outcomesOf({ owner: object, past: [...told, ...lines] });
  return [...outcomes.values()].map(({ line }) => line).toSorted((a, b) => a.tick - b.tick);
}
