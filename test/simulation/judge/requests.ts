/** Manual runs: none is lost, none has the options of another one, and none takes the place of a scheduled run. */
import { afterClear, beforeClear, meets, phasesOfKinds, STEP_MS } from "./faults.ts";
import {
  askedAt,
  believedAt,
  decidedAt,
  dueAt,
  noticedAt,
  type Asked,
  type Model,
} from "./model.ts";
import { wasMutexDenied } from "./mutexes.ts";
import { clock, type Entry, type Run, type Violation } from "./seen.ts";
import { delaysOf } from "./starts.ts";

export function* keepsRequests(m: Model): Iterable<Violation> {
  for (const asked of m.asked) {
    const { request, run, miss } = asked;
    if (miss !== undefined && run !== undefined) {
      yield { kind: "a manual run is missed and started", at: miss.at, text: run.job };
    } else if (miss !== undefined && !isTrue(m, asked, miss)) {
      yield { kind: `false reason ${miss.reason} of a manual run`, at: miss.at, text: request.id };
    }
    if (run !== undefined) yield* [...runsOnce(m, asked, run), ...inOrder(m, asked, run)];
  }
  for (const { id, at, replacedAt = Infinity, until = Infinity, policyOf } of m.requests) {
    const own = m.asked.filter(({ request }) => request.id === id);
    const isClaimed = (one: Asked): boolean => m.claims.some(({ job }) => job === one.job);
    const isOpen = own.some(
      (one) => one.decidedAt === Infinity && one.wantedUntil === replacedAt && !isClaimed(one),
    );
    const isRecorded = own.some(({ miss }) => miss?.reason === "Superseded");
    const recordAt = afterClear([...m.excuses, ...m.holds], replacedAt, 2 * STEP_MS);
    if (isOpen && !isRecorded && recordAt < Math.min(m.end, until)) {
      const isUnseen = replacedAt < noticedAt(m, at) || meets(m.excuses, replacedAt, recordAt);
      const exemption = isUnseen ? "unseenRequest" : undefined;
      yield { kind: "a replaced request is not recorded", at: recordAt, text: id, exemption };
    }
    const takenAt = m.runs.find(
      ({ request }) => request !== undefined && request === policyOf,
    )?.createdAt;
    if (afterClear(m.excuses, takenAt ?? Infinity, 2 * STEP_MS) < at) {
      yield {
        kind: "an option outlives its request",
        at,
        text: `${id} gets Override from ${policyOf}`,
      };
    }
  }
}

function isTrue(m: Model, { request }: Asked, { at, reason, job }: Entry): boolean {
  const { at: from, replacedAt = Infinity, until = Infinity } = request;
  switch (reason) {
    case "Superseded":
      return replacedAt <= at;
    case "CreateRefused":
      return (
        meets(phasesOfKinds(m.seen.faults, "createFails", "manualRefused"), from, at) &&
        [m, ...m.rivals].some(
          (one) =>
            one !== m ||
            m.times.some(({ time, run }) => time <= at && (run?.createdAt ?? Infinity) > from),
        )
      );
    case "MutexBusy":
    case "NoQuorum":
      return (
        at >= from + (m.rules.waitSeconds ?? Infinity) * 1000 &&
        wasMutexDenied(m, reason, { from, to: at })
      );
    case "StopRequested":
      return m.stops.some((stop) => stop.job === job && stop.at <= at);
    case "LedgerMissing":
      return (
        m.ledgerDeletions?.some((deletedAt) => deletedAt <= at) === true &&
        m.claims.some((claim) => claim.job === job)
      );
    case "Deleted":
      return Math.min(until, m.deletedAt) <= at;
    default:
      return false;
  }
}

/** A time that had not run when the backfill was asked for runs once. */
function* runsOnce(m: Model, { request, time }: Asked, run: Run): Iterable<Violation> {
  const scheduled = m.times.find((due) => due.time === time)?.run;
  if (scheduled === undefined || scheduled.createdAt <= request.at) return;
  const isUnseen = believedAt(m, beforeClear(m.excuses, scheduled.sentAt, 0)) <= request.at;
  yield {
    kind: "a backfill repeats a time that had not run",
    at: Math.max(run.createdAt, scheduled.createdAt),
    text: `${clock(time)} runs as ${scheduled.job} and as ${run.job}`,
    exemption: isUnseen ? "launchAcrossBackfill" : undefined,
  };
}

/** A due scheduled time starts before a waiting trigger, and a trigger before a backfill. */
function* inOrder(
  m: Model,
  { request }: Asked,
  { job, sentAt, createdAt: at }: Run,
): Iterable<Violation> {
  if (request.beside || m.rules.policy === "Allow") return;
  const refusals = phasesOfKinds(m.seen.faults, "manualRefused");
  const since = believedAt(m, beforeClear([...delaysOf(m), ...refusals], sentAt, STEP_MS));
  const due = dueAt(m, at);
  // "If the scheduled runs leave no gap and fall behind, every other run is a trigger."
  const isBeside = (run: Run): boolean =>
    m.requests.some(({ id, beside }) => id === run.request && beside);
  const [before, last] = [
    undefined,
    undefined,
    ...m.runs.filter((run) => run.createdAt < at && !isBeside(run)),
  ].slice(-2);
  const isBehind =
    m.times.filter((one) => one.time <= at && decidedAt(one) >= since).length > 1 ||
    m.times.some(
      ({ miss }) => miss !== undefined && (before?.createdAt ?? 0) <= miss.at && miss.at <= at,
    );
  const isItsTurn = request.kind === "trigger" && last?.request === undefined && isBehind;
  if (!isItsTurn && !meets(m.pauses, since, at) && due.some(({ time }) => time < since)) {
    yield { kind: "a manual run passes a scheduled time", at, text: job };
  }
  const isOlderTrigger = ({ request: other }: Asked): boolean =>
    other.kind === "trigger" && other.at < since;
  if (request.kind === "backfill" && askedAt(m, at).some(isOlderTrigger)) {
    yield { kind: "a backfill passes a trigger", at, text: job };
  }
}
