/**
 * What to do next for one LockedCronJob: a pure function from everything that is known to one step with its reason. The order
 * of the questions follows CronJob's syncCronJob (kubernetes, pkg/controller/cronjob).
 */
import { EventReason, Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { decideAhead } from "./ahead.ts";
import { decideBackfillEnd } from "./backfill-end.ts";
import { clockSkewMessage, isClockWrong } from "../replicas/clock.ts";
import { decideNextRun } from "./next-run.ts";
import { decidePastTime } from "./past-time.ts";
import { decidePause } from "./pause.ts";
import { decideQueue } from "./queue.ts";
import { decideInherit, decideRestore, decideMoves } from "./restore.ts";
import { afterTimeLimit } from "./rescue.ts";
import { decideRun } from "./runs.ts";
import { decideStrays } from "./strays.ts";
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
import { decideCoordinated, initLedger, ledgerTroubleOf } from "./ledger.ts";
import { isPruned, PRUNED_TEXT } from "../ledger/coordinated.ts";

/** As long as a request may take by default, ms. */
const HANGS_MS = 10_000;

/** A step that has failed may hang again, at a webhook. So it comes after all others, and `dropFinalizer` not right before a run. */
export function decideWith(extensions: DecisionExtensions, snapshot: Snapshot): Decision {
  const { pausedUntil, now } = snapshot;
  if (pausedUntil === undefined) return decideStep(extensions, snapshot);
  const forEver = (id: string): number => (pausedUntil(id) > 0 ? Infinity : 0);
  const fresh = decideStep(extensions, { ...snapshot, pausedUntil: forEver });
  if (fresh.do !== "nothing") return fresh;
  const again = decideStep(extensions, snapshot);
  const isNear = (fresh.nextRunAt ?? Infinity) - now < HANGS_MS;
  return again.do === "dropFinalizer" && isNear ? fresh : again;
}

function decideStep(extensions: DecisionExtensions, snapshot: Snapshot): Decision {
  let at = Infinity;
  const wait = (when: number): void => {
    at = Math.min(at, when);
  };
  const jobsByName = new Map(snapshot.jobs.map((job) => [job.name, job]));
  const input = { ...snapshot, wait, jobsByName, extensions };
  const now = decideNow(input);
  const upkeep = now.do === "nothing" ? (extensions.upkeep(input) ?? upkeepOf(input)) : undefined;
  const decision = extensions.amend(input, upkeep ? { ...upkeep, nextRunAt: now.nextRunAt } : now);
  return at === Infinity ? decision : { ...decision, at };
}

function decideNow(input: DecisionInput): Decision {
  const ledger = ledgerOf(input);
  if (input.ledger.state === "newer") {
    return nothing(Reason.LedgerUnreadable, input.ledger.message);
  }
  // ORDER: first. A restored ledger has claims whose runs are long over.
  const restore = decideRestore(input) ?? input.extensions.beforeRuns(input, ledger);
  if (restore !== undefined) return restore;
  const queue = decideQueue(input, ledger);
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
  if (ledger?.ahead !== undefined) return decideAhead(input, ledger.ahead);
  if (ledger === undefined) return DELETED;
  const known = prepare(input, owner, ledger);
  if (!("do" in known)) return input.extensions.nextRun(known, decideTick);
  return known.do === "nothing" ? (input.extensions.whenBlocked(input, ledger) ?? known) : known;
}

const DELETED = nothing(Reason.Deleted, "the LockedCronJob is being deleted");

/** What the next run is decided on. Or else the step that comes first, or why no run can start. */
function prepare(
  input: DecisionInput,
  owner: LockedCronJob | undefined,
  ledger: Ledger,
): PolicyInput | Decision {
  const { schedule } = input;
  if (owner === undefined || schedule === undefined) return DELETED;
  const trouble = ledgerTroubleOf(input.ledger);
  if (trouble) return warning(input, trouble.reason, EventReason.LedgerBlocked, trouble.message);
  const first =
    decideCoordinated(owner, ledger) ??
    decideInherit(input, ledger) ??
    // ORDER: before an edit or the fleet replaces the schedule of the ledger.
    decideBackfillEnd(input, owner, ledger);
  if (first !== undefined) return first;
  if (schedule.ok) return { input, owner, ledger, schedule: schedule.schedule };
  const { reason, message } = schedule;
  const once = owner.spec.cronJobRef ? message : `generation ${owner.metadata.generation ?? 0}`;
  return warning(input, reason, reason, message, once);
}

function decideTick(known: PolicyInput): Decision {
  const { input, owner, ledger } = known;
  // ORDER: before anything that our clock measures is written. A claimed run of the future, or an anchor in the future, would
  // stop all runs until then.
  if (isClockWrong(input)) {
    lookSoon(input);
    return nothing(Reason.ClockSkew, clockSkewMessage(input.clockSkewMs));
  }
  const schedule = specText(owner.spec);
  // Without the pruned fields, the schedule would look edited.
  if (ledger.schedule !== schedule && isPruned(owner, ledger))
    return nothing(Reason.FieldsPruned, PRUNED_TEXT);
  if (ledger.schedule !== schedule && known.standsBack === undefined) {
    const then =
      owner.spec.onScheduleChange === "CatchUp"
        ? "missed runs of the new one start late"
        : "runs count from now on";
    const message = `the schedule was edited: ${then}`;
    return { do: "rebase", schedule, reason: Reason.ScheduleChanged, message };
  }
  return decideMoves(known) ?? decidePause(known) ?? decidePastTime(known) ?? decideNextRun(known);
}
