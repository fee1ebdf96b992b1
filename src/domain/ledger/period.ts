/** What a line of the history says of the period of its run, and the success before a run. Pure. */
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { rfc3339 } from "../../base/text.ts";
import { withConfirmation } from "../history/doubt.ts";
import {
  endOf,
  isResolution,
  lineOf,
  newIn,
  ROUNDING_MS,
  runsOfLines,
  type PastRun,
  type Requested,
} from "../history/past-run.ts";
import { kindOfLine } from "../manual/manual.ts";
import type { Schedule } from "../schedule/index.ts";
import type { Ledger, Run } from "./ledger.ts";
import { restoredAt, isLostInRestore } from "../restore/review.ts";
import { backlogOf } from "./backlog.ts";

export interface PeriodFacts {
  owner: LockedCronJob;
  ledger: Ledger;
  schedule: Schedule;
  /** Oldest first. Default: those of the ledger. */
  past?: readonly PastRun[] | undefined;
}

export const isScheduled = (line: PastRun): boolean =>
  !isResolution(line) && kindOfLine(line) === undefined;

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
    hasNewest && isScheduled(run) && endOf(run) > restoredAt(ledger);
  const hasGap =
    past.some((run) => run.tick > time && lacksResult(run)) ||
    (previous !== undefined && past.every((run) => run.tick !== previous));
  const isKnown = newest < tick || time === previous || (!hasGap && successes.some(hasAllSince));
  return time > 0 && isKnown ? time : undefined;
}
