/** A LockedCronJob continues the deleted one of the same name: from its ledger, or from its mark (docs/design/extensions.md#restores). Pure. */
import { DONE_UNTIL_ANNOTATION, runIdOf } from "../../api/names.ts";
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { adopt } from "../legacy/ahead.ts";
import { anchorAt, backlogOf, carryOver } from "../ledger/backlog.ts";
import { missedRuns } from "../ledger/missed-text.ts";
import { jobOf, type JobView } from "../job/job.ts";
import { withEditWarning } from "../periods/edit-warning.ts";
import { findRun, hasUnsettled, MAX_RUNS, miss, replaceRun } from "../ledger/ledger.ts";
import { newLedger, type Ledger } from "../formats/ledger.ts";
import type { Run } from "../formats/run.ts";
import { shortSchedule, shortUid } from "./mark.ts";
import type { Mark, Trace } from "../formats/mark.ts";
import { addPast } from "../ledger/lines.ts";
import { resumeOf } from "../suspend/pause.ts";
import { present } from "../../base/present.ts";
import type { Scene } from "./restore.ts";
import { specText } from "../schedule/index.ts";

/** A deploy that deletes and creates takes no longer. After a longer gap it is a new job, which catches nothing up, ms. */
export const LONGEST_GAP_MS = 600_000;
const MAX_FORMER_OWNERS = 4;

/** The runs of the predecessor get no Job any more. Those that have one are active until their pods are gone. */
export function fromLedger(old: Ledger, { owner, jobs }: Scene): Ledger {
  const ledger = old.ahead === undefined ? old : adopt(old, old.ahead);
  const runs = ledger.runs
    .filter((run) => run.ended !== true || hasUnsettled(run))
    .map((kept): Run => {
      const { keptUntil: _, ...run } = kept;
      const jobUID = run.jobUID ?? jobOf(jobs, run.runId)?.uid;
      return { ...run, ...present({ jobUID }), formerOwner: run.formerOwner ?? old.owner };
    });
  const found = runs.filter(
    ({ runId, manual }) => manual === undefined && jobOf(jobs, runId) !== undefined,
  );
  const launched = Math.max(ledger.lastLaunched ?? 0, ...found.map(({ tick }) => tick));
  return {
    ...ledger,
    ...(launched > 0 && { lastLaunched: launched }),
    owner: owner.metadata.uid,
    formerOwners: [...(old.formerOwners ?? []), shortUid(old.owner)].slice(-MAX_FORMER_OWNERS),
    runs,
  };
}

/** What else the mark knows comes with moveForward. */
export function fromMark(mark: Mark, { owner }: Scene): Ledger {
  const schedule = specText(owner.spec);
  const resume = resumeOf(owner);
  return newLedger({
    owner: owner.metadata.uid,
    schedule: mark.schedule === shortSchedule(schedule) ? schedule : mark.schedule,
    anchor: mark.gaps?.until ?? mark.settled,
    ...present({ carried: mark.gaps?.open, cursor: mark.cursor, suspended: mark.suspended }),
    ...(mark.moved === true && { moved: true }),
    // Else an old request would end a pause.
    ...(resume !== undefined && { resumes: [resume] }),
    // Else it may be the mark of a twin in another cluster.
    ...((mark.endedAt !== undefined || mark.isHere === true) && {
      formerOwners: mark.owners.slice(-MAX_FORMER_OWNERS),
      ...present({ past: mark.past }),
    }),
  });
}

const createdAt = ({ metadata }: LockedCronJob): number => Date.parse(metadata.creationTimestamp);

/**
 * Another schedule counts as an edit at the creation. The open times of the predecessor are dropped if a CronJob or another
 * cluster may have run them. In a fleet, the register tells.
 */
export function withOwnTimes(ledger: Ledger, scene: Scene): Ledger {
  const { metadata, spec } = scene.owner;
  const schedule = specText(spec);
  const isShared =
    metadata.annotations?.[DONE_UNTIL_ANNOTATION] !== undefined ||
    (spec.fleet !== undefined) !== (ledger.turn !== undefined);
  if (schedule === ledger.schedule && !isShared) return ledger;
  const created = createdAt(scene.owner);
  const old = isShared ? undefined : scene.scheduleOf(ledger.schedule);
  if (old !== undefined && scene.schedule !== undefined) {
    const edited = carryOver({ ...ledger, schedule }, old, scene.schedule, created).ledger;
    return withEditWarning(ledger, edited, old, scene.schedule);
  }
  const { carried: _, ...rest } = ledger;
  const counts = schedule === ledger.schedule || scene.schedule?.isMoved === true;
  return {
    ...rest,
    schedule,
    anchor: anchorAt(ledger, counts ? scene.schedule : undefined, created),
    ...(scene.schedule?.isMoved === true && { moved: true }),
  };
}

/** After a long gap, the times before the creation are recorded as missed. */
export function afterGap(ledger: Ledger, scene: Scene, endedAt = 0): Ledger {
  if (scene.schedule === undefined) return ledger;
  const created = createdAt(scene.owner);
  const { from, schedule } = backlogOf(ledger, scene.schedule);
  const tick = schedule.lastDue(from, created);
  const since = Math.max(endedAt, schedule.movedAt(schedule.next(from) ?? 0));
  if (tick === null || created - since <= LONGEST_GAP_MS) return ledger;
  const { count, text } = missedRuns(schedule, from, tick);
  const message = `${text} missed: the LockedCronJob of this name was deleted`;
  const { now: at, replica } = scene;
  const entry = { at, tick, reason: Reason.Deleted, message, replica };
  return miss(ledger, tick, count, { ...entry, decision: "Missed" });
}

/**
 * In a restored ledger, each Job has a new uid, or was not restored: then its result is unknown. No POST for the cluster of the
 * backup can arrive.
 */
export function withRestoredJobs(ledger: Ledger, scene: Scene, pods: readonly Trace[]): Ledger {
  let { past } = ledger;
  const runs = ledger.runs.flatMap((run): Run[] => {
    const { runId, tick, token, jobName: job } = run;
    const jobUID = (jobOf(scene.jobs, runId) ?? pods.find((pod) => pod.runId === runId))?.uid;
    if (run.ended === true) return [];
    const attempts = run.attempts.map((attempt) => ({ ...attempt, settled: true }));
    if (jobUID !== undefined && attempts.length > 0) return [{ ...run, attempts, jobUID }];
    if (run.jobUID === undefined) return [{ ...run, attempts }];
    const { replica } = scene;
    const how = { outcome: "Stopped", reason: Reason.Restored } as const;
    past = addPast(past, { tick, ...how, token, job, replica });
    return [];
  });
  return { ...ledger, ...present({ past }), runs };
}

/** A Job that still runs, and that a predecessor or a lost version of the ledger has started. */
export function isToInherit(job: JobView, ledger: Ledger): boolean {
  if (job.outcome !== undefined || job.deleting || job.placeholder !== undefined) return false;
  const isOwn = job.runId === runIdOf(job.name, ledger.owner);
  if (isOwn && (job.token ?? Infinity) >= (ledger.restore?.at ?? 0)) return false;
  const run = ledger.runs.find(({ runId }) => runId === job.runId);
  if (run === undefined) return isRun(job) && ledger.runs.length < MAX_RUNS;
  return run.ended !== true && run.jobUID !== undefined && run.jobUID !== job.uid;
}

const isRun = ({ name, runId, tick, token }: Trace): boolean =>
  runId?.startsWith(`${name}.`) === true && tick !== undefined && token !== undefined;

/** From now on it is an active run, without a lock. */
export function inherit(ledger: Ledger, trace: Trace): Ledger {
  const { name: jobName, uid: jobUID, runId = "", tick = 0, token = 0, manual } = trace;
  const known = findRun(ledger, runId);
  if (known !== undefined) return replaceRun(ledger, { ...known, jobUID });
  if (!isRun(trace) || ledger.runs.length >= MAX_RUNS) return ledger;
  const run: Run = {
    tick,
    runId,
    token,
    jobName,
    jobUID,
    lockKey: "",
    lockValue: "",
    attempts: [{ n: 1, by: "unknown/rebuilt", settled: true }],
    why: Reason.JobInherited,
    formerOwner: runId.slice(jobName.length + 1),
    ...present({ manual }),
  };
  return { ...ledger, runs: [...ledger.runs, run] };
}
