/**
 * This file adds the claim of a run to the ledger. From then on its scheduled time, or its manual request, is decided. The time is open
 * again only if the run ends without a Job that could have had a pod, and no POST of it can arrive (`putBack` in ledger/backlog.ts).
 */
import { withEndIfDone } from "../requests/end.ts";
import { addMissed, MAX_REQUESTS } from "../ledger/ledger.ts";
import type { Entry, Ledger } from "../formats/ledger.ts";
import type { Run, Manual } from "../formats/run.ts";
import { present } from "../../base/present.ts";
import { withYielded, withYieldCleared } from "../requests/order.ts";
import { withTriggerTaken } from "../requests/taken.ts";
import { closedUpTo, findRecord, withReached } from "../ledger/request-queue.ts";
import { isSameWork, withoutRetries, workOfTry } from "../ledger/retries.ts";
import type { Missed } from "../ledger/results.ts";

type Names = Pick<Run, "tick" | "previous" | "runId" | "jobName" | "lockKey" | "lockValue" | "why">;

export interface Claim extends Names {
  /** The process that claims, and that may send the first POST. */
  by: string;
  /** Earlier runs that this one replaces, and the entry that says so. */
  superseded?: ({ entry: Entry } & Missed) | undefined;
  /** A claim that waits for mutexes. It is missed, as the entry says, and this run takes its place. */
  outdated?: { runId: string; entry: Entry } | undefined;
  /** The kinds of request that a scheduled run passes. */
  passed?: readonly string[] | undefined;
  /** How the run is locked. With mutexes (`waiting`) it gets no attempt before it holds them. */
  locks?: Pick<Run, "lock" | "waiting" | "lockedAt">;
  manual?: Manual | undefined;
  /** The LockedCronJob has spec.retry. */
  hasRetry?: boolean;
}

/**
 * Adds the run with the next token, and marks its scheduled time as decided, or its request as carried out. The run has its
 * first attempt, unless it waits for a mutex. The write of this version is THE COMMIT POINT.
 */
export function claim(ledger: Ledger, claimed: Claim): Ledger {
  const { by, superseded, outdated, passed, locks, manual, hasRetry, ...names } = claimed;
  const token = ledger.token + 1;
  const attempts = locks?.waiting === undefined ? [{ n: 1, by, settled: false }] : [];
  // The ledger does not keep the changes of a trigger, so no further try could have them.
  const isRepeatable = manual?.changes === undefined;
  const mayRetry = hasRetry === true && isRepeatable ? (true as const) : undefined;
  const waited =
    manual?.kind === "retry" ? ledger.retries?.find(({ id }) => id === manual.id) : undefined;
  const restarts = isRepeatable ? (waited?.restarts ?? 0) : undefined;
  const run: Run = {
    ...names,
    token,
    attempts,
    ...locks,
    ...present({ manual, mayRetry, restarts }),
  };
  if (manual?.kind === "retry" && waited === undefined) {
    throw new Error(`automatic retry ${manual.id} is decided already`);
  }
  // Any run of a time takes the place of its next try. If a backfill starts Saturday while try 2 of Saturday waits, that try would
  // otherwise do the same work again.
  let next = withoutRetries(ledger, (retry) => isSameWork(workOfTry(retry), run));
  if (outdated) next = addMissed(next, outdated.entry);
  if (superseded) next = addMissed(next, superseded.entry, superseded);
  return {
    ...(manual
      ? carriedOut(withYieldCleared(next, manual.kind), manual, names.tick)
      : { ...withYielded(next, passed), ...decided(next, names.tick) }),
    token,
    runs: outdated ? inPlaceOf(ledger, outdated.runId, run) : [...ledger.runs, run],
  };
}

/** The scheduled runs that wait for mutexes, in the order of their claims. */
export const waitingTimes = ({ runs }: Ledger): Run[] =>
  runs.filter((run) => run.waiting !== undefined && isOwnScheduledRun(run));

/** The run comes from the schedule, and belongs neither to a predecessor nor to a turn that another cluster has taken over. */
const isOwnScheduledRun = ({ manual, formerOwner, overruled }: Run): boolean =>
  manual === undefined && formerOwner === undefined && overruled === undefined;

/**
 * The runs without the outdated claim `runId`. The job keeps its places in the queue: each later time moves up by one, and `added`
 * gets the last place. If 12:01 replaces the waiting 12:00, it waits since 12:00. Otherwise a job that runs each minute would go to
 * the end of the queue each minute.
 */
function inPlaceOf(ledger: Ledger, runId: string, added: Run): Run[] {
  const claims = waitingTimes(ledger);
  const first = claims.findIndex((run) => run.runId === runId);
  // A run that waits has no attempt, so no POST of it can arrive.
  if (first < 0) throw new Error(`run ${runId} does not wait for mutexes`);
  return ledger.runs.map((run) => {
    const place = claims.indexOf(run);
    if (place < first) return run;
    const next = claims[place + 1] ?? added;
    if (next.waiting === undefined || run.waiting === undefined) return next;
    return { ...next, waiting: { ...next.waiting, since: run.waiting.since } };
  });
}

/** The `lastTick` after the claim of a scheduled time. Throws if that time is decided already. */
function decided({ lastTick }: Ledger, tick: number): Pick<Ledger, "lastTick"> {
  if (tick <= lastTick)
    throw new Error(`run ${tick} is decided already (the last one is ${lastTick})`);
  return { lastTick: tick };
}

/** Notes the request as carried out, for a backfill up to `tick`, and throws if it was before. That changes no scheduled run. */
function carriedOut(ledger: Ledger, manual: Manual, tick: number): Ledger {
  const { id, kind } = manual;
  if (kind === "retry") return ledger;
  if (kind === "trigger") {
    if (ledger.triggers?.includes(id)) throw new Error(`trigger ${id} is carried out already`);
    return withTriggerTaken(ledger, id);
  }
  const record = findRecord(ledger, id);
  if (record !== undefined && tick <= (closedUpTo(record) ?? -Infinity))
    throw new Error(`run ${tick} of backfill ${id} was started already`);
  return withEndIfDone(withReached(ledger, id, tick), id);
}

/** The list with one more entry, of which only the newest MAX_REQUESTS stay. */
export const remember = <T>(old: readonly T[] = [], added: T): T[] =>
  [...old, added].slice(-MAX_REQUESTS);
