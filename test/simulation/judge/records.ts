/** The history: each time is accounted for, each reason is true, and each result is kept. */
import { allows } from "./allows.ts";
import { afterClear, beforeClear, covers, isCrash, meets, NOTICE_MS, STEP_MS } from "./faults.ts";
import {
  believedAt,
  decidedAt,
  has,
  isLedgerLost,
  isManual,
  isMiss,
  noticedAt,
  type Due,
  liesInPause,
  type Model,
} from "./model.ts";
import { wasMutexDenied } from "./mutexes.ts";
import { waitersAt } from "./places.ts";
import { activeSpan, clock, overAt, type Entry, type Run, type Violation } from "./seen.ts";

const DEFAULT_LIMIT = 100;

/** The line may be about a time whose record was in a Ledger that no replica saw to its end. */
function lostLedger(m: Model, { at, time, count }: Entry): Violation["exemption"] {
  const first = m.times.filter((due) => due.time <= time).at(-count)?.time ?? 0;
  const isLost = m.ledgerDeletions?.some(
    (deletedAt) => first <= deletedAt && deletedAt <= at && covers(m.excuses, deletedAt),
  );
  return isLost === true ? "unseenLedger" : undefined;
}

/** Finds the times that each line means, and notes it there. */
export function* assignMisses(m: Model): Iterable<Violation> {
  const isNamed = (due: Due): boolean =>
    m.entries.some((one) => isMiss(one) && !isManual(one) && one.time === due.time);
  // A line for one time names it. A line for several names only the last one.
  for (const entry of m.entries
    .filter((one) => isMiss(one) && !isManual(one))
    .sort((a, b) => Math.sign(a.count - 1) - Math.sign(b.count - 1))) {
    const { at, time, count, reason } = entry;
    const text = `${count} up to ${clock(time)} (${reason})`;
    const last = m.times.find((due) => due.time === time);
    const exemption = lostLedger(m, entry);
    // The line of a time that may have run is true if it has.
    if (last?.run !== undefined && reason === "MayHaveRun") continue;
    if (last?.run !== undefined) yield { kind: "missed and started", at, text, exemption };
    else if (last?.miss !== undefined) yield { kind: "missed twice", at, text, exemption };
    const open = m.times
      .filter((due) => due.time < time && !due.run && !due.miss && !isNamed(due))
      .reverse();
    const fits = (due: Due): number => Number(due.isSure) + 2 * Number(isTrue(m, due, entry));
    const earlier = open.sort((a, b) => fits(b) - fits(a)).slice(0, count - 1);
    if (last === undefined || earlier.length < count - 1 || at < time) {
      yield { kind: "missed a time that was not due", at, text, exemption };
    }
    for (const due of last === undefined ? earlier : [last, ...earlier]) due.miss ??= entry;
  }
}

export function* trueReasons(m: Model): Iterable<Violation> {
  for (const due of m.times) {
    const { miss, time } = due;
    if (miss === undefined || isTrue(m, due, miss)) continue;
    const exemption = miss.reason === "Restored" ? lostLedger(m, miss) : undefined;
    yield {
      kind: `false reason ${miss.reason}`,
      at: miss.at,
      text: `for ${clock(time)}`,
      exemption,
    };
  }
}

function isTrue(m: Model, due: Due, { at, reason }: Entry): boolean {
  const { time } = due;
  const { policy, catchUp, onResume, limit = DEFAULT_LIMIT, deadlineSeconds = Infinity } = m.rules;
  const newer = m.times.filter((other) => time < other.time && other.time <= at).length;
  switch (reason) {
    case "TooLate":
      return at > time + deadlineSeconds * 1000;
    case "PausedTooLong":
      return at > time + deadlineSeconds * 1000 && liesInPause(m, { time, at });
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
        (catchUp !== "All" || policy === "Skip" || m.rules.mutexes !== undefined)
      );
    case "Suspended": {
      // With CatchUp, only a claim that cannot be put back is lost: a POST of it may arrive, or a fleet has gone on.
      const isGivenUp = (): boolean =>
        (wasRefused(m, time, at) || m.rules.mutexes !== undefined) && meets(m.excuses, time, at);
      return liesInPause(m, { time, at }) && (onResume === "FromNow" || isGivenUp());
    }
    case "ScheduleChanged":
      return m.versions.some((v) => v.from <= at && noticedAt(m, v.to) > time && !has(v, time));
    case "MutexBusy":
    case "NoQuorum": {
      const waitMs = Math.min(m.mostLateMs, (m.rules.waitSeconds ?? Infinity) * 1000);
      // A run that gives way to a newer one tells for how long the job has waited.
      const places = newer > 0 ? waitersAt(m, at - 1).filter(({ to }) => to === at) : [];
      const from = Math.min(
        time,
        ...places.map(({ since }) => beforeClear(m.excuses, since, NOTICE_MS)),
      );
      return at >= from + waitMs && wasMutexDenied(m, reason, { from, to: at });
    }
    case "Backfill":
      // After an edit, a backfill has other times than at its request. Such a time counts only if the backfill starts it.
      return m.requests.some(
        ({ id, kind, runs, at: askedAt }) =>
          kind === "backfill" &&
          askedAt <= at &&
          [...runs, ...m.runs.filter(({ request }) => request === id)].some((r) => r.time === time),
      );
    case "StopRequested":
      return m.stops.some((stop) => stop.time === time && stop.at <= at);
    case "Deleted":
    case "MayHaveRun":
      // Without a fault, the successor knows which times its predecessor has left.
      return (
        m.deletedAt <= at ||
        (m.gaps ?? []).some(
          ({ from, to, isTroubled }) =>
            isTroubled && from <= at && believedAt(m, time) <= to && allows("unseenDeletion"),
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

/** A scheduled run was active, or was chosen and still waited for its Job. A manual run costs no scheduled time. */
function wasBusy(m: Model, { time }: Due, at: number): boolean {
  const since = believedAt(m, time);
  return m.times.some(
    (due) => due.time < time && (due.run ? activeSpan(due.run).to > since : decidedAt(due) > at),
  );
}

/** "Either it has one Job, or it is recorded as missed." */
export function* allAccountedFor(m: Model): Iterable<Violation> {
  const lastStarted = m.times.findLast(({ run }) => run !== undefined);
  for (const due of m.times) {
    if ((!due.isSure && due.doubt === undefined) || decidedAt(due) < Infinity) continue;
    const isPassed = lastStarted !== undefined && lastStarted.time > due.time;
    if (!isPassed) continue;
    if (
      afterClear([...m.excuses, ...m.pauses, ...m.holds], decidedAt(lastStarted), 2 * STEP_MS) >
      m.end
    )
      continue;
    const text = `${clock(due.time)} has neither a Job nor a line in the history`;
    yield { kind: "unrecorded time", at: due.time, text, exemption: due.doubt };
  }
}

export function* resultsKept(m: Model): Iterable<Violation> {
  for (const run of m.runs) {
    const { to: endsAt } = activeSpan(run);
    const [entry, second] = m.entries.filter((one) => one.job === run.job && !isMiss(one));
    const { at = afterClear(m.excuses, endsAt, 2 * STEP_MS) } = entry ?? {};
    const isDeleted = m.gaps?.some(
      ({ from }) => believedAt(m, run.sentAt) <= from && from <= (entry?.at ?? Infinity),
    );
    const found = {
      at,
      text: `${run.job} was ${run.outcome ?? "stopped"}, the history says ${entry?.outcome} ${entry?.reason}`,
      exemption: isDeleted
        ? ("resultOfPredecessor" as const)
        : isLedgerLost(m, run.sentAt)
          ? ("unseenLedger" as const)
          : undefined,
    };
    if (second !== undefined) yield { ...found, kind: "result twice" };
    if (entry === undefined) {
      if (at < m.end) yield { ...found, kind: "no result" };
    } else if (at < overAt(run) && at < run.podOverAt && run.podAt < Infinity) {
      yield { ...found, kind: "result before the end" };
    } else if (at < m.deletedAt && !isResultTrue(m, run, entry)) {
      const isUnseen = entry.reason === "JobGone" && run.deletedAt <= at && mayBeUnseen(m, run, at);
      const kind = run.outcome === undefined ? "false result" : "result lost";
      yield { ...found, kind, ...(isUnseen && { exemption: "unseenResult" }) };
    }
  }
}

function isResultTrue(m: Model, run: Run, { at, outcome, reason }: Entry): boolean {
  if (outcome === run.outcome && reason !== "NeverStarted") return true;
  if (reason === "JobGone") {
    return (
      outcome === "Stopped" &&
      run.deletedAt <= at &&
      run.deletedAt < run.endedAt &&
      run.deletedByOperator !== true
    );
  }
  // The operator was stopping it, and it ended by itself in that moment.
  const isOvertaken = run.endedAt >= believedAt(m, beforeClear(m.excuses, at, STEP_MS));
  const wanted = reason === "NeverStarted" || reason === "AtMostExceeded" ? "Failed" : "Stopped";
  return outcome === wanted && isOvertaken && causesToStop(m, run, at).includes(reason);
}

/** pauseAfterFailures acts on this count. A success and a resume set it back. A trigger with other variables leaves it alone. */
export function* trueFailures(m: Model): Iterable<Violation> {
  if (m.rules.pauseAfter === undefined) return;
  const changed = new Set(m.runs.flatMap(({ env, job }) => (env === undefined ? [] : job)));
  const failedIn = (from: number, to: number): number =>
    m.entries
      .filter(({ at, job }) => from <= at && at <= to && !changed.has(job))
      .reduce(
        (count, { outcome }) =>
          outcome === "Succeeded" ? 0 : count + Number(outcome === "Failed"),
        0,
      );
  const resumes = (m.resumes ?? []).map((from) => ({
    from,
    to: afterClear([...m.excuses, ...m.holds], from, STEP_MS),
  }));
  for (const at of [...m.entries.map((entry) => entry.at), ...resumes.map(({ to }) => to)]) {
    if (at >= m.end || covers(resumes, at)) continue;
    const { from = 0, to = 0 } = resumes.findLast((one) => one.to <= at) ?? {};
    const count = m.failures.findLast((one) => one.at <= at)?.count ?? 0;
    if (failedIn(to, at) <= count && count <= failedIn(from, at)) continue;
    yield {
      kind: "false count of failures",
      at,
      text: `${count} and not ${failedIn(from, at)}`,
      exemption: covers(m.excuses, at) ? "recovery" : undefined,
    };
  }
}

/** A person deleted the Job, and each replica that could have seen its end was away or died. */
function mayBeUnseen({ seen, rules }: Model, run: Run, at: number): boolean {
  if (run.outcome === undefined || run.deletedByOperator === true) return false;
  if (rules.ttlSeconds !== undefined) return false;
  const near = seen.faults.filter(({ from, to }) => from <= at && to + STEP_MS >= run.endedAt);
  const isAway = near.some(({ kind }) => ["outage", "oldWatches", "apiAway"].includes(kind));
  // While the one that knows cannot write, a replica may start that does not know.
  const isOvertaken =
    near.some((f) => !isCrash(f)) && seen.faults.some((f) => isCrash(f) && f.from <= at);
  return isAway || isOvertaken || (near.length > 1 && near.some(isCrash));
}

/** The reasons for which the operator may have stopped this run by then. */
function causesToStop(m: Model, run: Run, at: number): string[] {
  const { policy, pendingSeconds = Infinity, atMostSeconds = Infinity } = m.rules;
  const isNextDue = m.times.some(
    (due) => due.run !== run && due.time <= at && decidedAt(due) > run.sentAt,
  );
  const isAwaited =
    isNextDue ||
    m.requests.some(
      ({ id, kind, at: asked }) => kind === "trigger" && id !== run.request && asked <= at,
    );
  const limit = run.createdAt + pendingSeconds * 1000 - NOTICE_MS;
  return [
    ...(run.wasOutdated === true && isNextDue && run.runningAt > at ? ["NeverStarted"] : []),
    ...(policy === "Replace" && isAwaited ? ["Replaced"] : []),
    ...(m.stops.some((stop) => stop.job === run.job && stop.at <= at) ? ["StopRequested"] : []),
    ...(limit <= at && run.runningAt > limit ? ["NeverStarted"] : []),
    ...(run.createdAt + atMostSeconds * 1000 - NOTICE_MS <= at ? ["AtMostExceeded"] : []),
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
    const goesOnUntil = Math.min(m.end, run.stoppingAt, overAt(run));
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
    const tooLong = afterClear(
      m.excuses,
      createdAt + (m.rules.atMostSeconds ?? Infinity) * 1000,
      2 * STEP_MS,
    );
    if (tooLong < goesOnUntil) yield { kind: "active after atMostSeconds", at: tooLong, text };
  }
}
