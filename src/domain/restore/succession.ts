/**
 * A LockedCronJob continues its predecessor, which is the deleted job of the same name. This file takes over the predecessor's ledger
 * or checkpoint, its undecided times, and its Jobs that still run (docs/design/extensions.md#restores). Pure.
 */
import { DONE_UNTIL_ANNOTATION } from "../../api/names.ts";
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { anchorAt, backlogOf, carryOver } from "../ledger/backlog.ts";
import { missedRuns } from "../ledger/missed-text.ts";
import { describesRun, jobOf, type JobView } from "../job/job.ts";
import { cureOf } from "../periods/edit-cure.ts";
import { withFirstPeriodKept } from "../periods/first.ts";
import { findRun, hasUnsettled, MAX_RUNS, miss, replaceRun } from "../ledger/ledger.ts";
import { newLedger, type Ledger } from "../formats/ledger.ts";
import type { Run } from "../formats/run.ts";
import { shortSchedule, shortUid } from "./mark.ts";
import type { Mark, Trace } from "../formats/mark.ts";
import { foundRun, isOfThisLedger } from "../runs/found.ts";
import { resumeOf } from "../suspend/pause.ts";
import { present } from "../../base/present.ts";
import type { RestoreFacts } from "./facts.ts";
import { specText } from "../schedule/index.ts";
import { withNewResult } from "../ledger/results.ts";

/** A deploy that deletes and creates takes no longer. After a longer gap it is a new job, which catches nothing up, ms. */
export const LONGEST_GAP_MS = 600_000;
const MAX_FORMER_OWNERS = 4;

/**
 * The predecessor's ledger, with this job as its owner. The predecessor's runs get no Job any more. Those that have a Job are active
 * until their pods are gone.
 */
export function fromLedger(ledger: Ledger, { owner, jobs }: RestoreFacts): Ledger {
  const runs = ledger.runs
    .filter((run) => run.ended !== true || hasUnsettled(run))
    .map((kept): Run => {
      const { keptUntil: _, ...run } = kept;
      const jobUID = run.jobUID ?? jobOf(jobs, run.runId)?.uid;
      return { ...run, ...present({ jobUID }), formerOwner: run.formerOwner ?? ledger.owner };
    });
  const found = runs.filter(
    ({ runId, manual }) => manual === undefined && jobOf(jobs, runId) !== undefined,
  );
  const launched = Math.max(ledger.lastLaunched ?? 0, ...found.map(({ tick }) => tick));
  return {
    ...ledger,
    ...(launched > 0 && { lastLaunched: launched }),
    owner: owner.metadata.uid,
    formerOwners: [...(ledger.formerOwners ?? []), shortUid(ledger.owner)].slice(
      -MAX_FORMER_OWNERS,
    ),
    runs,
  };
}

/** A new ledger that begins where the predecessor's checkpoint ends. `moveForward` adds what else the checkpoint knows. */
export function fromMark(mark: Mark, { owner }: RestoreFacts): Ledger {
  const schedule = specText(owner.spec);
  const resume = resumeOf(owner);
  // Any other checkpoint may be that of a job in another cluster with the same clusterId, whose past is not ours.
  const isOfThisCluster = mark.endedAt !== undefined || mark.isHere === true;
  return newLedger({
    owner: owner.metadata.uid,
    schedule: mark.schedule === shortSchedule(schedule) ? schedule : mark.schedule,
    anchor: mark.gaps?.until ?? mark.settled,
    ...present({ carried: mark.gaps?.open, cursor: mark.cursor, suspended: mark.suspended }),
    ...(mark.moved === true && { moved: true }),
    // The annotation of Monday's resume may still be there. Taken as a new request, it would end a pause that began on Wednesday.
    ...(resume !== undefined && { resumes: [resume] }),
    ...(isOfThisCluster && {
      formerOwners: mark.owners.slice(-MAX_FORMER_OWNERS),
      ...present({ past: mark.past }),
    }),
  });
}

const createdAt = ({ metadata }: LockedCronJob): number => Date.parse(metadata.creationTimestamp);

/**
 * The inherited ledger with the schedule of this job. Another schedule counts as an edit at the creation.
 *
 * The undecided times of the predecessor are dropped if a CronJob or another cluster may have run them. A job is moved back to a
 * CronJob at 01:55 and migrated again at 02:03: its old ledger has not decided 02:00, but the CronJob has run it. If both the job and
 * its predecessor belong to a fleet, the register tells what has run.
 * @param openTimes the predecessor's list, which a ledger from a checkpoint gets only later
 */
export function withOwnTimes(
  ledger: Ledger,
  scene: RestoreFacts,
  openTimes = ledger.openTimes,
): Ledger {
  const { metadata, spec } = scene.owner;
  const schedule = specText(spec);
  const mayHaveRunElsewhere =
    metadata.annotations?.[DONE_UNTIL_ANNOTATION] !== undefined ||
    (spec.fleet !== undefined) !== (ledger.turn !== undefined);
  if (schedule === ledger.schedule && !mayHaveRunElsewhere) return ledger;
  const created = createdAt(scene.owner);
  const old = mayHaveRunElsewhere ? undefined : scene.scheduleOf(ledger.schedule);
  if (old !== undefined && scene.schedule !== undefined) {
    const edit = carryOver({ ...ledger, schedule }, old, scene.schedule, created);
    const after = withFirstPeriodKept(scene.owner, ledger, edit, { old, now: created });
    const before = { ...ledger, ...present({ openTimes }) };
    const needs = scene.neededAfter?.(old);
    return cureOf(scene.owner, { before, after, old, edited: scene.schedule, ...needs }).ledger;
  }
  const { carried: _, ...rest } = ledger;
  const anchorsBySchedule = schedule === ledger.schedule || scene.schedule?.isMoved === true;
  return {
    ...rest,
    schedule,
    anchor: anchorAt(ledger, anchorsBySchedule ? scene.schedule : undefined, created),
    ...(scene.schedule?.isMoved === true && { moved: true }),
  };
}

/**
 * After a long gap, the times before the creation are recorded as missed. A deploy that deletes the job at 01:59 and creates it at
 * 02:01 still gets the run of 02:00. A job that is created again on Friday does not catch up the days since its deletion on Monday.
 * @param endedAt when the predecessor was deleted, ms
 */
export function afterGap(ledger: Ledger, scene: RestoreFacts, endedAt = 0): Ledger {
  const created = createdAt(scene.owner);
  // A follower holds its times back in a later step. As missed times, `retry --all` would run them again.
  if (scene.schedule === undefined || created <= (ledger.unknownUntil ?? 0)) return ledger;
  const { from, schedule } = backlogOf(ledger, scene.schedule);
  const tick = schedule.lastDue(from, created);
  const gapBegins = Math.max(endedAt, schedule.movedAt(schedule.next(from) ?? 0));
  if (tick === null || created - gapBegins <= LONGEST_GAP_MS) return ledger;
  const { count, text } = missedRuns(schedule, from, tick);
  const message = `${text} missed: the LockedCronJob of this name was deleted`;
  const { now: at, replica } = scene;
  const entry = { at, tick, reason: Reason.Deleted, message, replica };
  return miss(ledger, tick, { ...entry, decision: "Missed" }, { count });
}

/**
 * Matches the runs of a restored ledger with the Jobs that exist. A restored Job has a new uid. If a Job was not restored, its result
 * is unknown, and its run ends as `Stopped`. All attempts are settled, because no POST for the cluster of the backup can arrive.
 */
export function withRestoredJobs(
  ledger: Ledger,
  scene: RestoreFacts,
  pods: readonly Trace[],
): Ledger {
  let ended = ledger;
  const runs = ledger.runs.flatMap((run): Run[] => {
    const { runId, tick, token, jobName: job } = run;
    const jobUID = (jobOf(scene.jobs, runId) ?? pods.find((pod) => pod.runId === runId))?.uid;
    if (run.ended === true) return [];
    const attempts = run.attempts.map((attempt) => ({ ...attempt, settled: true }));
    if (jobUID !== undefined && attempts.length > 0) return [{ ...run, attempts, jobUID }];
    if (run.jobUID === undefined) return [{ ...run, attempts }];
    const { replica } = scene;
    const how = { outcome: "Stopped", reason: Reason.Restored } as const;
    ended = withNewResult(ended, { tick, ...how, token, job, replica });
    return [];
  });
  return { ...ended, runs };
}

/**
 * Whether the ledger has to take this Job as an active run: it still runs, and a predecessor or a lost version of the ledger has
 * started it. Otherwise the run of 03:00 would start beside the Job of 02:00, even with the policy Forbid.
 */
export function isToInherit(job: JobView, ledger: Ledger): boolean {
  if (job.outcome !== undefined || job.deleting || job.placeholder !== undefined) return false;
  if (isOfThisLedger(job, ledger)) return false;
  const run = ledger.runs.find(({ runId }) => runId === job.runId);
  if (run === undefined) return describesRun(job) && ledger.runs.length < MAX_RUNS;
  return run.ended !== true && run.jobUID !== undefined && run.jobUID !== job.uid;
}

/** The ledger with this Job or pod as an active run, which has no lock. A run that the ledger has already only gets the new uid. */
export function inherit(ledger: Ledger, trace: Trace): Ledger {
  const { name, uid: jobUID, runId = "" } = trace;
  const known = findRun(ledger, runId);
  if (known !== undefined) return replaceRun(ledger, { ...known, jobUID });
  if (!describesRun(trace) || ledger.runs.length >= MAX_RUNS) return ledger;
  const run = {
    ...foundRun(trace, Reason.JobInherited),
    formerOwner: runId.slice(name.length + 1),
  };
  return { ...ledger, runs: [...ledger.runs, run] };
}
