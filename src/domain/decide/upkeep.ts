/**
 * Decides the steps for which no run waits: a look at pods, a migration, the deletion of old Jobs, and the release of a deleted ledger.
 * They come when there is nothing else to do, and mostly the first replica in rank takes them.
 */
import { Reason } from "../../api/reasons.ts";
import { repairedAt } from "../history/repaired-jobs.ts";
import { keptJobs, triesOf } from "../history/tries.ts";
import { mustStay } from "../ledger/ledger.ts";
import type { Ledger } from "../formats/ledger.ts";
import { migration } from "./migrate.ts";
import { lookAtPods } from "./rescue.ts";
import { isGone, ledgerOf, type DecisionInput, type Snapshot } from "./types.ts";
import { hasWaited, isTime, lookSoon } from "./timing.ts";
import type { Decision } from "./steps.ts";
import type { LockedCronJob } from "../../api/types.ts";
import type { JobView } from "../job/job.ts";

export function upkeepOf(input: DecisionInput): Decision | undefined {
  for (const run of ledgerOf(input)?.runs ?? []) {
    const look = input.passOver?.has(run.runId) === true ? undefined : lookAtPods(input, run);
    if (look !== undefined) return look;
  }
  const step = migrateLater(input) ?? pruneHistory(input) ?? releaseLedger(input);
  // No watch reports that the replica before this one has died.
  return step === undefined || input.rank === 0 ? step : lookSoon(input);
}

const MIGRATION_DELAY_MS = 1_500;

/** After an upgrade, all ledgers are written. First each job gets a look that notes when it is due, so that its run goes before them. */
function migrateLater(input: DecisionInput): Decision | undefined {
  const step = migration(input, ledgerOf(input));
  return step && hasWaited(input, "migration", MIGRATION_DELAY_MS) ? step : undefined;
}

function pruneHistory(input: DecisionInput): Decision | undefined {
  const { owner } = input;
  if (owner === undefined || input.ledger.state !== "present") return undefined;
  const { ledger } = input.ledger;
  const repaired = historyOf(owner, ledger, input.jobs, "Failed").filter((job) =>
    isTime(input, repairedAt(owner.metadata.name, ledger, job)),
  );
  // The failed Job of a run that is still open stays, if that of a repaired one makes room.
  const others = input.jobs.filter((job) => !repaired.includes(job));
  const jobs = [...repaired, ...beyondHistory(owner, ledger, others)];
  if (jobs.length === 0) return undefined;
  const message = `${jobs.length} finished Jobs are beyond the history limits, or their run has succeeded since`;
  return { do: "prune", jobs, reason: Reason.JobFinished, message };
}

/** A deleted ledger loses our finalizer when it has no runs. Without its LockedCronJob, it does so as soon as no POST can arrive. */
function releaseLedger(input: Snapshot): Decision | undefined {
  if (input.ledger.state !== "present" || input.ledger.heldInDeletion !== true) return undefined;
  const { ledger } = input.ledger;
  if (mustStay(ledger) || (ledger.runs.length > 0 && !isGone(input))) return undefined;
  const message = "the ledger was deleted, and nothing needs it any more";
  return { do: "releaseLedger", reason: Reason.FinalizerPending, message };
}

/** The finished Jobs with this outcome. A Job that still has a run in the ledger, or the launch finalizer, is not history yet. */
const historyOf = (
  owner: LockedCronJob,
  { runs }: Ledger,
  jobs: readonly JobView[],
  outcome: JobView["outcome"],
): JobView[] =>
  jobs.filter(
    (job) =>
      job.outcome === outcome &&
      job.ownerUid === owner.metadata.uid &&
      !job.deleting &&
      !job.hasLaunchFinalizer &&
      !runs.some(({ jobName }) => jobName === job.name),
  );

/** The finished Jobs beyond the history limits; the first to start comes first. */
export function beyondHistory(
  owner: LockedCronJob,
  ledger: Ledger,
  jobs: readonly JobView[],
): JobView[] {
  // Earlier tries stay for their logs, but must not use up a quota of Jobs that a run needs.
  const isRefused = ledger.runs.some(({ refusal }) => refusal !== undefined);
  const beyondLimit = (outcome: JobView["outcome"], limit: number): JobView[] => {
    const finished = historyOf(owner, ledger, jobs, outcome);
    if (finished.length <= limit) return [];
    const all = finished
      .toSorted((a, b) => a.startedAt - b.startedAt || a.name.localeCompare(b.name))
      .map((view) => ({ job: view.name, tick: view.tick, view }));
    const kept = new Set(keptJobs(all, limit, triesOf(owner.metadata.name, isRefused ? [] : all)));
    return all.filter((one) => !kept.has(one)).map(({ view }) => view);
  };
  return [
    ...beyondLimit("Complete", owner.spec.successfulJobsHistoryLimit ?? 3),
    ...beyondLimit("Failed", owner.spec.failedJobsHistoryLimit ?? 1),
  ];
}
