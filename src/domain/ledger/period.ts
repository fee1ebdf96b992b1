/**
 * The period of a run, and the success before it (docs/design/scheduling.md#periods). Both come from the records first, because the
 * present schedule does not know the times from before an edit. Pure.
 */
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { rfc3339 } from "../../base/text.ts";
import { withConfirmation } from "../history/doubt.ts";
import {
  endOf,
  endsPeriod,
  hasStarted,
  isResolution,
  lineOf,
  newIn,
  passesPeriodOn,
  ROUNDING_MS,
  runsOfLines,
  type PastRun,
  type Requested,
} from "../history/past-run.ts";
import { kindOfRun } from "../manual/manual.ts";
import { isRepeatable, openAt } from "../open-times/list.ts";
import { findRequest, type RunRequest } from "../requests/request.ts";
import type { Schedule } from "../schedule/index.ts";
import type { Ledger, Run } from "./ledger.ts";
import { periodAt, type RunPeriod } from "./period-ranges.ts";
import { isOfTrigger } from "./retries.ts";
import { restoredAt, isLostInRestore } from "../restore/review.ts";
import { backlogOf, isOnlyRequested } from "./backlog.ts";

export interface PeriodFacts {
  owner: LockedCronJob;
  ledger: Ledger;
  schedule: Schedule;
  /** Oldest first. Default: those of the ledger. */
  past?: readonly PastRun[] | undefined;
}

export const isScheduled = ({ metadata }: LockedCronJob, run: PastRun): boolean =>
  !isResolution(run) && kindOfRun(metadata.name, run) === undefined;

const fixedPeriods = ({ requests = [] }: Ledger, tick: number): RunPeriod[] =>
  requests.flatMap(({ periods }) => periodAt(periods, tick) ?? []);

/** Where the period of `tick` begins; undefined when there is no time before it. */
export function previousTime(facts: PeriodFacts, tick: number): number | undefined {
  const { openTimes } = facts.ledger;
  const { ms = 0 } = openAt(openTimes, tick) ?? {};
  if (ms > 0) return tick - ms;
  const time = timeBefore(facts, tick);
  const { passedOn } = openTimes ?? {};
  if (time === undefined || passedOn === undefined) return time;
  // Friday and Saturday are skipped, and a backfill has taken Friday back. The line of Saturday still has both days.
  if (passedOn.previous < tick && tick <= passedOn.tick) return Math.max(time, passedOn.previous);
  // Of several skipped times in a row, the origin may have run one, and its next period begins there.
  const isAmongSkipped =
    facts.schedule.origin !== undefined &&
    !isOnlyRequested(facts.schedule, tick) &&
    passedOn.previous < time &&
    time < passedOn.tick &&
    passedOn.tick < tick;
  return time === passedOn.tick || isAmongSkipped ? passedOn.previous : time;
}

function timeBefore(facts: PeriodFacts, tick: number): number | undefined {
  const { owner, ledger, schedule, past = runsOfLines(ledger.past?.lines) } = facts;
  const { anchor, lastTick, lastLaunched = 0, carried = [], runs } = ledger;
  const lines = past.filter((run) => isScheduled(owner, run));
  const written = schedule.previous(tick) ?? undefined;
  // An edit may drop a time in the origin after a job that inherits it has left it to a request, or has given it up.
  const droppedAfter = schedule.origin === undefined ? tick : Math.max(anchor, written ?? tick);
  const isDropped = (run: PastRun): boolean =>
    run.job === undefined && droppedAfter < run.tick && run.tick < tick;
  const times = [
    ...lines.filter((run) => endsPeriod(run) && !isDropped(run)),
    ...runs.filter(({ manual }) => manual === undefined),
  ]
    .map((run) => run.tick)
    .concat(
      lastLaunched,
      schedule.origin === undefined ? (ledger.lastMissed ?? 0) : 0,
      carried.filter((time) => time > lastTick),
    );
  const recorded = Math.max(0, ...times.filter((time) => time < tick));
  // Only a request has a time that the job has never had. A time of an older schedule must not cut its period short.
  const isRequested = (tick <= anchor || isOnlyRequested(schedule, tick)) && !times.includes(tick);
  const isLeftToRequest = lines.some((run) => run.tick === tick && run.reason === Reason.Backfill);
  const known =
    isRequested || isLeftToRequest ? [...past, ...runs, ...fixedPeriods(ledger, tick)] : lines;
  const stored = known.findLast((run) => run.tick === tick && run.previous !== undefined);
  if (stored !== undefined) return stored.previous;
  if (isRequested) return written ?? (recorded || undefined);
  if (recorded === 0) return beginOfFirstRun([...past.filter(hasStarted), ...runs], written, tick);
  if (written === undefined || written <= recorded) return recorded;
  const tokenOf = (time: number): number =>
    [...lines, ...runs].find((run) => run.tick === time)?.token ?? NaN;
  // The two runs followed each other.
  if (tokenOf(recorded) + 1 === tokenOf(tick)) return recorded;
  // The schedule has a time that the records lack. Either it is from before an edit, and never was one, or it has no line of its own.
  const { count = 1 } = lines.find((run) => run.tick >= written && endsPeriod(run)) ?? {};
  const isDecided = written === lastTick && lines.every((run) => run.tick !== written);
  // Each cluster of a fleet records only its own runs.
  const lacksRecords = tick <= anchor && owner.spec.fleet !== undefined;
  return written > anchor || count > 1 || isDecided || lacksRecords ? written : recorded;
}

/** A new job is backfilled up to Monday 04:00, and then moved to 02:00. Its first run must not do Monday's last two hours again. */
function beginOfFirstRun(
  backfills: readonly RunPeriod[],
  written: number | undefined,
  tick: number,
): number | undefined {
  if (written === undefined) return undefined;
  const reaching = backfills.filter(
    (run) => (run.previous ?? Infinity) <= written && run.tick < tick,
  );
  return Math.max(written, ...reaching.map((run) => run.tick));
}

/**
 * The period that the request has fixed. With `--downstream`, the first job may leave a skipped time out, because its next run has
 * done both periods. That run then has both in this job too.
 */
export function requestedPeriod(
  ledger: Ledger,
  request: RunRequest,
  tick: number,
): RunPeriod | undefined {
  const fixed = periodAt(request.periods, tick);
  if (fixed?.previous === undefined || request.source !== "Upstream") return fixed;
  // This job may have decided the time only after it has adopted the retry, and with a longer period because of its own skip.
  const listed = request.kind === "Retry" ? openAt(ledger.openTimes, tick) : undefined;
  if (listed !== undefined && listed.ms > 0 && isRepeatable(listed))
    return { tick, previous: tick - listed.ms };
  const lines = runsOfLines(ledger.past?.lines).filter((line) => line.tick === fixed.previous);
  const { job, reason } = lines.at(-1) ?? {};
  if (job === undefined || reason !== Reason.UpstreamSkipped) return fixed;
  const { passedOn } = ledger.openTimes ?? {};
  const skip = passedOn?.tick === fixed.previous ? passedOn : lines.find(passesPeriodOn);
  return { tick, previous: skip?.previous ?? fixed.previous };
}

/** Where the period of a run begins. A trigger has none, because the next scheduled run would cover it again. */
export function periodStart(
  facts: PeriodFacts,
  { tick, manual }: Pick<Run, "tick" | "manual">,
): number | undefined {
  if (isOfTrigger(manual)) return undefined;
  const request = manual?.kind === "backfill" ? findRequest(facts.ledger, manual.id) : undefined;
  const fixed = request && requestedPeriod(facts.ledger, request, tick);
  if (fixed !== undefined) return fixed.previous;
  return (
    facts.ledger.retries?.find((retry) => retry.tick === tick)?.previous ??
    previousTime(facts, tick)
  );
}

/** The line that this write has added gets further facts. */
export function withLastLine(ledger: Ledger, more: Partial<PastRun>): Ledger {
  const { past } = ledger;
  const [run] = runsOfLines(past?.lines.slice(-1));
  if (past === undefined || run === undefined) return ledger;
  return {
    ...ledger,
    past: { ...past, lines: [...past.lines.slice(0, -1), lineOf({ ...run, ...more })] },
  };
}

/** The newest line, which is of a missed time, gets its period. A retry needs that after an edit. */
export function withMissedPeriod(ledger: Ledger, previous: number | undefined): Ledger {
  const [line] = runsOfLines(ledger.past?.lines.slice(-1));
  const keepsPeriod = line?.outcome === "Missed" || line?.reason === Reason.JobAlreadyActive;
  return previous !== undefined && keepsPeriod ? withLastLine(ledger, { previous }) : ledger;
}

/** A new line of several times of `@every` gets their interval. After an edit, nothing else tells them from those of a backfill. */
export function withMissedInterval(ledger: Ledger, before: Ledger, schedule?: Schedule): Ledger {
  const intervalSeconds = schedule?.intervalSeconds;
  if (!schedule || !intervalSeconds || ledger.schedule !== before.schedule) return ledger;
  const line = runsOfLines(newIn(before.past, ledger.past)).at(-1);
  if (line?.count === undefined || line.job !== undefined || isResolution(line)) return ledger;
  // Times that an edit has carried over may have another rhythm.
  const hasCarried = backlogOf(before, schedule).from < before.anchor;
  return hasCarried ? ledger : withLastLine(ledger, { intervalSeconds });
}

/** A claim that an edit has dropped leaves its period to the next one. */
export function withPeriodPassedOn(ledger: Ledger, { tick, previous }: Run): Ledger {
  const inherits = (run: Run): boolean =>
    run.previous === tick && (run.manual ?? run.jobUID) === undefined;
  if (previous === undefined) return ledger;
  return {
    ...ledger,
    runs: ledger.runs.map((run) => (inherits(run) ? { ...run, previous } : run)),
  };
}

/** A trigger with other variables or arguments may not have done the usual work. */
export const isUsual = ({ env, args }: Requested = {}): boolean => (env ?? args) === undefined;

/** 0: there was none. It is not known after a restore, or if an older release or another cluster has raised `lastSuccess` alone. */
function newestSuccess(ledger: Ledger): number | undefined {
  const { succeeded, lastSuccess } = ledger;
  if (restoredAt(ledger) > (lastSuccess ?? 0)) return undefined;
  if (lastSuccess === undefined) return 0;
  return succeeded?.at === lastSuccess ? succeeded.tick : undefined;
}

export function withSuccess(
  ledger: Ledger,
  run: Pick<Run, "tick" | "manual"> | undefined,
  endedAt: number,
): Ledger {
  const { succeeded: _, ...rest } = ledger;
  const at = Math.max(endedAt, ledger.lastSuccess ?? 0);
  const own = run !== undefined && isUsual(run.manual?.requested) ? run.tick : 0;
  const before = newestSuccess(ledger);
  const isKnown = before !== undefined || (own > 0 && own >= (ledger.lastLaunched ?? 0));
  return {
    ...rest,
    lastSuccess: at,
    ...(isKnown && { succeeded: { tick: Math.max(own, before ?? 0), at } }),
  };
}

const lacksResult = ({ reason }: PastRun): boolean =>
  isLostInRestore(reason) || reason === Reason.JobGone;

/** The scheduled time of the newest success before that of a run; undefined when there is none, or it is not known. */
export function lastSuccessBefore(
  { owner, ledger }: PeriodFacts,
  { tick, previous }: Pick<Run, "tick" | "previous">,
): number | undefined {
  const newest = newestSuccess(ledger) ?? Infinity;
  // A line begins with its time, so a launch need not parse those before the newest success.
  const since = newest < tick ? rfc3339(newest) : "";
  const lines = ledger.past?.lines.filter((line) => line > since);
  const past = runsOfLines(lines).map((run) => withConfirmation(owner, run));
  const successes = past.filter(
    (run) => run.outcome === "Succeeded" && run.tick < tick && isUsual(run.requested),
  );
  const time = Math.max(newest < tick ? newest : 0, ...successes.map((run) => run.tick));
  // The lines have all results since a scheduled run that is among them, unless some were lost or are in another cluster.
  const hasNewest = past.some(
    (run) => run.outcome === "Succeeded" && endOf(run) + ROUNDING_MS >= (ledger.lastSuccess ?? 0),
  );
  const hasAllSince = (run: PastRun): boolean =>
    hasNewest && isScheduled(owner, run) && endOf(run) > restoredAt(ledger);
  const hasGap =
    past.some((run) => run.tick > time && lacksResult(run)) ||
    (previous !== undefined && past.every((run) => run.tick !== previous));
  const isKnown = newest < tick || time === previous || (!hasGap && successes.some(hasAllSince));
  return time > 0 && isKnown ? time : undefined;
}
