/** This file records the result of a run, and removes the run from the ledger. Pure. */
import { Reason } from "../../api/reasons.ts";
import { putBack } from "../ledger/backlog.ts";
import { recordFailureToStart, withTurn } from "../ledger/turn.ts";
import {
  activeRuns,
  addMissed,
  changeRun,
  findRun,
  hasUnsettled,
  replaceRun,
  withEntry,
  withJob,
} from "../ledger/ledger.ts";
import type { Entry, Ledger, Retry } from "../formats/ledger.ts";
import type { Run } from "../formats/run.ts";
import { countLastFailure, withRetry } from "../ledger/retries.ts";
import type { PastRun } from "../formats/past-run.ts";
import { withLastSuccess } from "../history/last-success.ts";
import { present } from "../../base/present.ts";
import { withNewResult } from "../ledger/results.ts";

/** How a run ended. */
export interface Ending {
  entry: Entry;
  /** When its Job succeeded or failed, ms. */
  success?: number;
  failure?: number;
  /** It has failed, and this try follows. */
  retry?: Retry | undefined;
  /** It never started, and counts as missed. */
  missed?: boolean;
  /** It never started, and another cluster of the fleet starts it. */
  again?: true;
  /** It never started, and its scheduled time waits for the end of a suspension. */
  later?: true;
  /** What the history has of it. */
  past?: PastRun;
  /** Until then lock.atLeastSeconds keeps the run in the ledger, with its locks. */
  keptUntil?: number;
  /** Only its Job has ended. The run stays as it is, because a copy of that Job takes it over. */
  goesOn?: boolean;
}

/** Records the end of a run. The run leaves the ledger now, unless an attempt is not settled or lock.atLeastSeconds keeps its locks. */
export function endRun(before: Ledger, runId: string, ending: Ending): Ledger {
  const run = findRun(before, runId);
  const isStillToRun = ending.later === true || ending.again === true;
  const isReopened = isStillToRun && run !== undefined;
  const ledger = withAbilityToStart(
    isReopened ? reopened(before, run, ending.entry.at) : before,
    run,
    ending,
  );
  const past = ending.past && {
    ...ending.past,
    ...present({ previous: run?.previous, requested: run?.manual?.requested }),
  };
  // Without the name of the try, a ledger that is rebuilt from the status would take the scheduled time for open.
  const ofTry = isReopened && run.manual !== undefined && { job: run.jobName };
  const entry = withResult({ ...ending.entry, ...ofTry }, past);
  const told =
    past === undefined ? withEntry(ledger, entry) : withNewResult(withEntry(ledger, entry), past);
  const recorded = ending.missed === true ? addMissed(ledger, entry) : told;
  const counted = withOutcome(recorded, run, ending);
  if (ending.goesOn === true) return counted;
  const kept = ending.keptUntil === undefined ? undefined : { keptUntil: ending.keptUntil };
  const stays = run !== undefined && (hasUnsettled(run) || kept !== undefined);
  return withTurnEndedIfIdle(
    stays ? replaceRun(counted, { ...run, ...kept, ended: true }) : closeRun(counted, runId),
  );
}

/** The end of a run that does not count for the job's health. Its reason tells that to each reader of the status. */
export function uncounted(ending: Ending): Ending {
  const { success: _, failure: __, entry, ...rest } = ending;
  const reason = entry.decision === "Finished" ? Reason.UnknownWork : entry.reason;
  return { ...rest, entry: { ...entry, reason } };
}

/** The scheduled time or the try waits again, as before its claim. */
const reopened = (ledger: Ledger, { tick, manual, previous, restarts }: Run, at: number): Ledger =>
  manual?.kind === "retry"
    ? withRetry(ledger, {
        id: manual.id,
        tick,
        at,
        ...present({ previous, restarts: restarts || undefined }),
      })
    : putBack(ledger, tick);

/** The ledger with the last success, the last failure and the failures in a row after this end, and with the try that follows. */
export function withOutcome(
  ledger: Ledger,
  run: Pick<Run, "tick" | "manual"> | undefined,
  ending: Omit<Ending, "entry">,
): Ledger {
  const { success, failure, retry, later } = ending;
  const { lastFailure = 0, consecutiveFailures = 0 } = ledger;
  if (success !== undefined) {
    return { ...withLastSuccess(ledger, run, success), consecutiveFailures: 0 };
  }
  if (failure === undefined) {
    const isLastTryWithoutResult = run?.manual?.kind === "retry" && later !== true;
    return isLastTryWithoutResult ? countLastFailure(ledger) : ledger;
  }
  const failed = { ...ledger, lastFailure: Math.max(failure, lastFailure) };
  return retry === undefined
    ? { ...failed, consecutiveFailures: consecutiveFailures + 1 }
    : withRetry(failed, retry);
}

/** The entry with the Job and the outcome of the run's line, so that the status says what the history says. */
export function withResult(entry: Entry, past: PastRun | undefined): Entry {
  if (past?.job === undefined) return entry;
  const { job, outcome, mayHaveDone } = past;
  return {
    ...entry,
    job,
    ...present({ mayHaveDone }),
    ...(outcome !== "Missed" && outcome !== "Skipped" && { outcome }),
  };
}

/** In a fleet, the turn ends with its last run. That saves a write. */
function withTurnEndedIfIdle(ledger: Ledger): Ledger {
  const { turn } = ledger;
  const isLast = turn?.is === "ours" && activeRuns(ledger).length === 0;
  return isLast ? withTurn(ledger, { n: turn.n, is: "ended" }) : ledger;
}

/** In a fleet, a cluster that cannot start runs goes last, until one of its runs has begun. */
function withAbilityToStart(
  ledger: Ledger,
  run: Run | undefined,
  { again, entry }: Ending,
): Ledger {
  if (again === true) return recordFailureToStart(ledger, entry.at, run?.tick);
  if (entry.reason === Reason.NeverStarted) return recordFailureToStart(ledger, entry.at);
  const { handedOver: _, ...rest } = ledger;
  return entry.decision === "Finished" ? rest : ledger;
}

/** Records that a placeholder has the name of the run's Job. So the open attempts of the run can create nothing. */
export function nameTaken(ledger: Ledger, runId: string, jobUID: string): Ledger {
  return changeRun(ledger, runId, (run) => withJob(run, jobUID));
}

/** Removes the run from the ledger. All its attempts have to be settled. */
export function closeRun(ledger: Ledger, runId: string): Ledger {
  const run = findRun(ledger, runId);
  if (run !== undefined && hasUnsettled(run)) {
    throw new Error(`run ${runId} has an attempt whose POST may still arrive`);
  }
  return { ...ledger, runs: ledger.runs.filter((r) => r.runId !== runId) };
}

/** The ledger once lock.atLeastSeconds are over. The run excludes no other run any more, and leaves when its attempts are settled. */
export function releaseKept(ledger: Ledger, runId: string): Ledger {
  const run = findRun(ledger, runId);
  if (run === undefined || !hasUnsettled(run)) return closeRun(ledger, runId);
  const { keptUntil: _, ...rest } = run;
  return replaceRun(ledger, rest);
}
