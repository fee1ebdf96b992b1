/**
 * Decides what to do next for one LockedCronJob. It is a pure function from everything that is known to one step with its reason.
 * This file has the order of the questions, which follows CronJob's syncCronJob (kubernetes, pkg/controller/cronjob). The other files
 * of the folder answer them, and return undefined when they have no step.
 */
import { EventReason, Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { decideMigration } from "./migrate.ts";
import { clockSkewMessage, isClockWrong } from "../replicas/clock.ts";
import { decideNextRun } from "./next-run.ts";
import { decidePastTime } from "./past-time.ts";
import { decideMark, decidePause } from "./pause.ts";
import { endPodRetries } from "./pod-retries.ts";
import { decideQueue } from "./queue.ts";
import { decideInherit, decideRestore, decideMoves } from "./restore.ts";
import { afterTimeLimit } from "./rescue.ts";
import { decideRun } from "./runs.ts";
import { decideCopy, decideStrays } from "./strays.ts";
import type { Ledger } from "../formats/ledger.ts";
import { specText } from "../schedule/index.ts";
import {
  isGone,
  ledgerOf,
  warning,
  type DecisionExtensions,
  type DecisionInput,
  type PolicyInput,
  type Snapshot,
} from "./types.ts";
import { lookSoon } from "./timing.ts";
import { nothing, type Decision } from "./steps.ts";
import { upkeepOf } from "./upkeep.ts";
import { initLedger, ledgerTroubleOf } from "./ledger.ts";

/** As long as a request may take by default, ms. */
const HANGS_MS = 10_000;

/**
 * The next step, or `nothing` with the reason and with the time of the next look.
 *
 * A step that has failed may hang again, at a webhook. So it comes after all others, and `dropFinalizer` does not come right before a
 * run: tried again at 01:59:55, it could hold up the run of 02:00 until 02:00:05.
 */
export function decideWith(extensions: DecisionExtensions, snapshot: Snapshot): Decision {
  const { pausedUntil, now } = snapshot;
  if (pausedUntil === undefined) return decideStep(extensions, snapshot);
  const forEver = (id: string): number => (pausedUntil(id) > 0 ? Infinity : 0);
  const withoutFailed = decideStep(extensions, { ...snapshot, pausedUntil: forEver });
  if (withoutFailed.do !== "nothing") return withoutFailed;
  const withFailed = decideStep(extensions, snapshot);
  const isRunNear = (withoutFailed.nextRunAt ?? Infinity) - now < HANGS_MS;
  return withFailed.do === "dropFinalizer" && isRunNear ? withoutFailed : withFailed;
}

/** One pass through all questions. The decision gets, as `at`, the earliest time that any of them has asked to wait for. */
function decideStep(extensions: DecisionExtensions, snapshot: Snapshot): Decision {
  let at = Infinity;
  const wait = (when: number): void => {
    at = Math.min(at, when);
  };
  const jobsByName = new Map(snapshot.jobs.map((job) => [job.name, job]));
  const input = { ...snapshot, wait, jobsByName, extensions };
  const step = decideNow(input);
  const upkeep = step.do === "nothing" ? (extensions.upkeep(input) ?? upkeepOf(input)) : undefined;
  const decision = extensions.amend(
    input,
    upkeep ? { ...upkeep, nextRunAt: step.nextRunAt } : step,
  );
  return at === Infinity ? decision : { ...decision, at };
}

function decideNow(input: DecisionInput): Decision {
  const ledger = ledgerOf(input);
  if (input.ledger.state === "newer") {
    return nothing(Reason.LedgerUnreadable, input.ledger.message);
  }
  // ORDER: before all that may wait, because the Job controller does not. This step needs nothing of the ledger to be up to date.
  for (const run of ledger?.runs ?? []) {
    const step = endPodRetries(input, run);
    if (step !== undefined) return step;
  }
  // ORDER: before each write of the ledger. A restored ledger has claims whose runs are long over. Monday's backup has the claim of 02:00 without a Job, and
  // after a restore on Wednesday a further attempt would run Monday again.
  const restore =
    decideRestore(input) ??
    decideMigration(input, ledger) ??
    input.extensions.beforeRuns(input, ledger);
  if (restore !== undefined) return restore;
  const queue = decideCopy(input, ledger) ?? decideQueue(input, ledger);
  if (queue !== undefined) return queue;
  for (const run of ledger?.runs ?? []) {
    if (input.passOver?.has(run.runId) === true) continue;
    const step = decideRun(input, run) ?? afterTimeLimit(input, run);
    if (step !== undefined) return step;
  }
  const owner = isGone(input) ? undefined : input.owner;
  // ORDER: a lost ledger is rebuilt before any finalizer is judged. Until then the Job may be the only record of its run, and
  // without the finalizer it may disappear.
  if (ledger === undefined && owner !== undefined) return initLedger(input, owner);
  const step = decideStrays(input, ledger?.runs ?? []);
  if (step !== undefined) return step;
  if (ledger === undefined) return DELETED;
  const prepared = prepareNextRun(input, owner, ledger);
  if (!("do" in prepared)) return input.extensions.nextRun(prepared, decideTick);
  if (prepared.do !== "nothing") return prepared;
  return input.extensions.whenBlocked(input, ledger) ?? prepared;
}

const DELETED = nothing(Reason.Deleted, "the LockedCronJob is being deleted");

/** The facts on which the next run is decided. A `Decision` in their place is a step that comes first, or says why no run can start. */
function prepareNextRun(
  input: DecisionInput,
  owner: LockedCronJob | undefined,
  ledger: Ledger,
): PolicyInput | Decision {
  const { schedule } = input;
  if (owner === undefined || schedule === undefined) return DELETED;
  const trouble = ledgerTroubleOf(input.ledger);
  if (trouble) return warning(input, trouble.reason, EventReason.LedgerBlocked, trouble.message);
  const first = decideInherit(input, ledger);
  if (first !== undefined) return first;
  if (schedule.ok) return { input, owner, ledger, schedule: schedule.schedule };
  // A person suspends a broken job on Monday, which ends its alert, and forgets it. The alert after a week counts from the flag.
  const mark = isClockWrong(input) ? undefined : decideMark({ input, owner, ledger });
  if (mark !== undefined) return mark;
  const { reason, message } = schedule;
  const once = owner.spec.cronJobRef ? message : `generation ${owner.metadata.generation ?? 0}`;
  return warning(input, reason, reason, message, once);
}

/** Brings the ledger in line with an edit, moved times and a suspension, and then decides about the next run. */
function decideTick(known: PolicyInput): Decision {
  const { input, owner, ledger } = known;
  // ORDER: before anything that our clock measures is written. If a clock shows Friday on Monday, its claim or its anchor would
  // stop all runs until Friday.
  if (isClockWrong(input)) {
    lookSoon(input);
    return nothing(Reason.ClockSkew, clockSkewMessage(input.clockSkewMs));
  }
  const schedule = specText(owner.spec);
  const looksEdited = ledger.schedule !== schedule;
  if (looksEdited && known.standsBack === undefined) {
    const then =
      owner.spec.onScheduleChange === "CatchUp"
        ? "missed runs of the new one start late"
        : "runs count from now on";
    const message = `the schedule was edited: ${then}`;
    return { do: "rebase", schedule, reason: Reason.ScheduleChanged, message };
  }
  return decideMoves(known) ?? decidePause(known) ?? decidePastTime(known) ?? decideNextRun(known);
}
