/** The history: each time is accounted for, each reason is true, and each result is kept. */
import { afterClear, beforeClear, isCrash, meets, NOTICE_MS, STEP_MS } from "./faults.ts";
import {
  activeSpan,
  believedAt,
  decidedAt,
  has,
  noticedAt,
  type Due,
  type Model,
} from "./model.ts";
import { clock, type Entry, type Run, type Violation } from "./seen.ts";

const DEFAULT_LIMIT = 100;

export const isMiss = ({ outcome }: Entry): boolean =>
  outcome === "Missed" || outcome === "Skipped";

/** Finds the times that each line means, and notes it there. */
export function* assignMisses(m: Model): Iterable<Violation> {
  // A line for one time names it. A line for several names only the last one.
  for (const entry of m.entries
    .filter(isMiss)
    .sort((a, b) => Math.sign(a.count - 1) - Math.sign(b.count - 1))) {
    const { at, time, count, reason } = entry;
    const text = `${count} up to ${clock(time)} (${reason})`;
    const last = m.times.find((due) => due.time === time);
    // The line of a time that may have run is true if it has.
    if (last?.run !== undefined && reason === "MayHaveRun") continue;
    if (last?.run !== undefined) yield { kind: "missed and started", at, text };
    else if (last?.miss !== undefined) yield { kind: "missed twice", at, text };
    const open = m.times.filter((due) => due.time < time && !due.run && !due.miss).reverse();
    const fits = (due: Due): number => Number(due.isSure) + 2 * Number(isTrue(m, due, entry));
    const earlier = open.sort((a, b) => fits(b) - fits(a)).slice(0, count - 1);
    if (last === undefined || earlier.length < count - 1 || at < time) {
      yield { kind: "missed a time that was not due", at, text };
    }
    for (const due of last === undefined ? earlier : [last, ...earlier]) due.miss ??= entry;
  }
}

export function* trueReasons(m: Model): Iterable<Violation> {
  for (const due of m.times) {
    const { miss, time } = due;
    if (miss === undefined || isTrue(m, due, miss)) continue;
    yield { kind: `false reason ${miss.reason}`, at: miss.at, text: `for ${clock(time)}` };
  }
}

function isTrue(m: Model, due: Due, { at, reason }: Entry): boolean {
  const { time } = due;
  const { policy, catchUp, onResume, limit = DEFAULT_LIMIT, deadlineSeconds = Infinity } = m.rules;
  const newer = m.times.filter((other) => time < other.time && other.time <= at).length;
  switch (reason) {
    case "TooLate":
      return at > time + deadlineSeconds * 1000;
    case "NotCaughtUp":
      return catchUp === "None" && at > time + 60_000;
    case "Superseded":
      return catchUp !== "All" && newer > 0;
    case "QueueFull":
    case "CatchUpLimit":
      return (
        catchUp === "All" && (policy === "Queue") === (reason === "QueueFull") && newer >= limit
      );
    case "JobAlreadyActive":
      return policy === "Skip" && wasBusy(m, due, at);
    case "CreateRefused":
      return (
        wasRefused(m, time, at) &&
        newer > 0 &&
        (catchUp !== "All" || policy === "Skip" || m.rules.mutex !== undefined)
      );
    case "Suspended": {
      const isGivenUp = wasRefused(m, time, at) || m.rules.mutex !== undefined;
      return m.pauses.some(
        ({ from, to }) =>
          from <= at && time <= noticedAt(m, to) && (onResume === "FromNow" || isGivenUp),
      );
    }
    case "ScheduleChanged":
      return m.versions.some((v) => v.from <= at && noticedAt(m, v.to) > time && !has(v, time));
    case "MutexBusy": {
      // A run has the mutex before it has its Job. A fault can make that long.
      const held = [...m.mutexTaken, ...m.runs.map(activeSpan), ...m.excuses];
      // lock.waitSeconds are a day. Only a deadline ends the wait sooner.
      const isOver = at > time + deadlineSeconds * 1000;
      return m.rules.mutex !== undefined && isOver && meets(held, time, at);
    }
    case "StopRequested":
      return m.stops.some((stop) => stop.time === time && stop.at <= at);
    case "Deleted":
    case "MayHaveRun":
      // Without a fault, the successor knows which times its predecessor has left.
      return (
        m.deletedAt <= at ||
        (m.gaps ?? []).some(
          ({ from, to, isTroubled }) => isTroubled && from <= at && believedAt(m, time) <= to,
        )
      );
    default:
      return false;
  }
}

const wasRefused = ({ seen }: Model, from: number, to: number): boolean =>
  meets(
    seen.faults.filter(({ kind }) => kind === "createFails"),
    from,
    to,
  );

/** Another run was active, or was chosen and still waited for its Job. */
function wasBusy(m: Model, { time }: Due, at: number): boolean {
  const since = believedAt(m, time);
  const askedAt = (run: Run): number =>
    m.requests.find(({ id }) => id === run.request)?.at ?? run.time;
  return (
    m.runs.some(
      (run) =>
        askedAt(run) <= at &&
        (run.request !== undefined || run.time < time) &&
        activeSpan(run).to > since,
    ) ||
    m.times.some((due) => due.time < time && !due.run && decidedAt(due) > at) ||
    (m.requests.some(
      ({ id, at: asked, runs }) =>
        asked <= at && m.runs.filter((run) => run.request === id).length < runs,
    ) &&
      meets([...m.excuses, ...m.mutexTaken], since, at))
  );
}

/** "Either it has one Job, or it is recorded as missed." */
export function* allAccountedFor(m: Model): Iterable<Violation> {
  const lastStarted = m.times.findLast(({ run }) => run !== undefined);
  for (const due of m.times) {
    if (!due.isSure || decidedAt(due) < Infinity) continue;
    const isPassed =
      m.rules.mutex === undefined && lastStarted !== undefined && lastStarted.time > due.time;
    if (!isPassed) continue;
    if (afterClear([...m.excuses, ...m.pauses], decidedAt(lastStarted), 2 * STEP_MS) > m.end)
      continue;
    const text = `${clock(due.time)} has neither a Job nor a line in the history`;
    yield { kind: "unrecorded time", at: due.time, text };
  }
}

export function* resultsKept(m: Model): Iterable<Violation> {
  for (const run of m.runs) {
    const { to: overAt } = activeSpan(run);
    // Its Job goes with its LockedCronJob, and its result may go with the ledger.
    const recordedAt = m.entries.find((one) => one.job === run.job)?.at ?? Infinity;
    if (m.gaps?.some(({ from }) => believedAt(m, run.sentAt) <= from && from <= recordedAt))
      continue;
    const [entry, second] = m.entries.filter((one) => one.job === run.job && !isMiss(one));
    const text = `${run.job} was ${run.outcome ?? "stopped"}, the history says ${entry?.outcome} ${entry?.reason}`;
    if (second !== undefined) yield { kind: "result twice", at: second.at, text };
    if (entry === undefined) {
      const at = afterClear(m.excuses, overAt, 2 * STEP_MS);
      if (at < m.end) yield { kind: "no result", at, text };
    } else if (entry.at < overAt && entry.at < run.podOverAt && run.podAt < Infinity) {
      yield { kind: "result before the end", at: entry.at, text };
    } else if (entry.at < m.deletedAt && !isResultTrue(m, run, entry)) {
      yield {
        kind: run.outcome === undefined ? "false result" : "result lost",
        at: entry.at,
        text,
      };
    }
  }
}

function isResultTrue(m: Model, run: Run, { at, outcome, reason }: Entry): boolean {
  if (outcome === run.outcome && reason !== "NeverStarted") return true;
  if (reason === "JobGone") {
    if (outcome !== "Stopped" || run.deletedAt > at) return false;
    if (run.deletedAt < run.endedAt)
      return run.deletedByOperator !== true || mayBeUnseen(m, run, at);
    return mayBeUnseen(m, run, at);
  }
  // The operator was stopping it, and it ended by itself in that moment.
  const isOvertaken = run.endedAt >= believedAt(m, beforeClear(m.excuses, at, STEP_MS));
  const wanted = reason === "NeverStarted" ? "Failed" : "Stopped";
  return outcome === wanted && isOvertaken && causesToStop(m, run, at).includes(reason);
}

/** A person deleted the Job, and each replica that could have seen its end was away or died. */
function mayBeUnseen({ seen, rules }: Model, run: Run, at: number): boolean {
  if (run.outcome === undefined || run.deletedByOperator === true) return false;
  if (rules.ttlSeconds !== undefined) return false;
  const near = seen.faults.filter(({ from, to }) => from <= at && to + STEP_MS >= run.endedAt);
  const isAway = near.some(({ kind }) => ["outage", "oldWatches"].includes(kind));
  // While the one that knows cannot write, a replica may start that does not know.
  const isOvertaken =
    near.some((f) => !isCrash(f)) && seen.faults.some((f) => isCrash(f) && f.from <= at);
  return isAway || isOvertaken || (near.length > 1 && near.some(isCrash));
}

/** The reasons for which the operator may have stopped this run by then. */
function causesToStop(m: Model, run: Run, at: number): string[] {
  const { policy, pendingSeconds = Infinity } = m.rules;
  const isAwaited =
    m.times.some((due) => due.run !== run && due.time <= at && decidedAt(due) > run.sentAt) ||
    m.requests.some(
      ({ id, kind, at: asked }) => kind === "trigger" && id !== run.request && asked <= at,
    );
  const limit = run.createdAt + pendingSeconds * 1000 - NOTICE_MS;
  return [
    ...(policy === "Replace" && isAwaited ? ["Replaced"] : []),
    ...(m.stops.some((stop) => stop.job === run.job && stop.at <= at) ? ["StopRequested"] : []),
    ...(limit <= at && run.runningAt > limit ? ["NeverStarted"] : []),
  ];
}

/** The operator stops the runs that it has to stop, and no others. */
export function* rightStops(m: Model): Iterable<Violation> {
  for (const run of m.runs) {
    const { job: text, createdAt, deletedAt } = run;
    const isCutShort =
      run.deletedByOperator === true && deletedAt < Math.min(run.endedAt, m.deletedAt);
    if (isCutShort && causesToStop(m, run, deletedAt).length === 0) {
      yield { kind: "stopped without a cause", at: deletedAt, text };
    }
    const goesOnUntil = Math.min(m.end, run.stoppingAt, activeSpan(run).to);
    const asked = m.stops.find(({ job }) => job === run.job)?.at ?? Infinity;
    const at = afterClear(m.excuses, Math.max(asked, createdAt), STEP_MS);
    if (at < goesOnUntil) yield { kind: "stop ignored", at, text };
    // The finalizer of the operator keeps a deleted Job, and Kubernetes then leaves its pod alone.
    const goneBy = afterClear(m.excuses, deletedAt, STEP_MS);
    if (goneBy < goesOnUntil) yield { kind: "a deleted Job goes on", at: goneBy, text };
    const limit = createdAt + (m.rules.pendingSeconds ?? Infinity) * 1000;
    const late = afterClear(m.excuses, limit, 2 * STEP_MS);
    if (late < Math.min(goesOnUntil, run.runningAt))
      yield { kind: "pending for ever", at: late, text };
  }
}
