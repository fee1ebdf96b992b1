/** This table gives each reason its actions. No message of the operator has any. */
import { decisionsOf } from "../../api/decisions.ts";
import { KIND, NAME_LABEL } from "../../api/names.ts";
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import type { RunRequest } from "../../domain/formats/request.ts";
import { hasTime, listTimes } from "../../domain/ledger/backlog.ts";
import { asRanges, isRepeatable, openAt } from "../../domain/ledger/open-times.ts";
import { asManual } from "../../domain/ledger/request-queue.ts";
import { jobsOfTriggers } from "../../domain/ledger/retries.ts";
import { kindOfRun, manualJobName } from "../../domain/ledger/run-kind.ts";
import { isCurable } from "../../domain/periods/edit-warning.ts";
import { voidSkips } from "../../domain/periods/open-times/skips.ts";
import { listOfStatus } from "../../domain/requests/open-times-status.ts";
import { namedBackfill, periodsLeft, remainingOf } from "../../domain/requests/open.ts";
import { isManual } from "../../domain/schedule/index.ts";
import { timesFrom } from "../../domain/schedule/spec.ts";
import { lastFailedRun } from "../../domain/status/last-runs.ts";
import { storedPauses } from "../../domain/suspend/commanded.ts";
import { asWritten } from "../../domain/takeover/reference.ts";
import { givesWay } from "../../domain/takeover/move.ts";
import { isCopy } from "../../domain/takeover/takeover.ts";
import type { Seen } from "../facts/records.ts";
import { writtenTimes } from "../facts/schedule.ts";
import { jobTime } from "../time/local.ts";
import {
  choicesFor,
  resumeCronJob,
  toConfirmSpan,
  TRIGGER,
  type Action,
  type Cause,
} from "./actions.ts";
import { unfinishedMove } from "./move.ts";
import { choicesOfListed, giveUpActions, openTimesActions } from "./open-times.ts";

type Row = (object: LockedCronJob, cause: Cause) => Action[];

const RESUME: Action = { purpose: "resume", verb: "resume" };
const TO_LOCKS: Action = { purpose: "see who holds it", verb: "locks" };
const REVIEW: Action = { purpose: "review the restore", verb: "restored" };

const toLog = (job: string | undefined): Action => ({ purpose: "read its log", verb: "logs", job });
const toStop = (job: string | undefined): Action => ({
  purpose: "stop the run",
  verb: "stop",
  job,
});

/** The keys are the reasons of the operator, and those of problems. */
const TABLE: Readonly<Record<string, Row>> = {
  // Runs that are over.
  Failed: (object, cause) =>
    ofEnd(object, cause, cause.endReason === Reason.NeverStarted ? [] : [toLog(cause.job)]),
  Lost: (object, cause) => ofEnd(object, cause),
  Missed: (object, cause) => ofEnd(object, cause),
  // The next run may be doing its work.
  Stopped: (object, cause) => (object.status?.activeCount ? [] : ofEnd(object, cause)),
  LastTimeNotDone: ofLastTime,
  OpenTimes: (object) => openTimesActions(object),
  Repeated: ofUnproven,
  UnknownSpan: ofUnproven,
  NeverSucceeded: () => [{ purpose: "see its runs", verb: "history" }],
  [Reason.MayHaveFinished]: ofDoubt,
  [Reason.MayHaveRun]: () => [REVIEW],
  [Reason.BackupIncomplete]: ({ spec }) => [
    REVIEW,
    { purpose: "see what has run", verb: "history", words: isManual(spec) ? [] : ["--periods"] },
  ],

  // Active runs.
  Slow: (_, { job }) => (job === undefined ? [] : [toLog(job), toStop(job)]),
  [Reason.PodsPending]: ofPendingPod,
  [Reason.NodeLost]: ofLostNode,

  // No run starts.
  NotSeen: ofNoOperator,
  Unanswered: ofNoOperator,
  NoOperator: ofNoOperator,
  Overdue: ofNoOperator,
  MoveNotFinished: (object) => unfinishedMove(object).actions,
  [Reason.Suspended]: ofSuspension,
  // A resume alone would leave the failed run undone.
  [Reason.PausedAfterFailures]: (object) => [...ofLastFailure(object), RESUME],
  [Reason.OnRequest]: ofTemplate,
  [Reason.RunsOnce]: () => [TRIGGER],
  [Reason.AlreadyPast]: () => [TRIGGER],
  [Reason.NeverFires]: ({ spec }) => toSeeJob(timesFrom(spec)),
  [Reason.ClusterStuck]: ofStuckCluster,
  [Reason.CronJobGivenBack]: () => [{ purpose: "use this copy again", verb: "migrate" }],
  [Reason.UpstreamFailed]: ofUpstreamFailure,
  [Reason.CronJobActive]: (object) => (object.spec.cronJobRef ? [] : besideCronJob(object)),
  [Reason.CronJobChanged]: () => [
    {
      purpose: "go back to the CronJob, before you deploy it again",
      verb: "migrate",
      words: ["--back"],
    },
  ],
  // The Job that such a run waits on does not exist, or is not a run.
  [Reason.CreateRefused]: () => [],
  [Reason.ForeignJob]: () => [],
};

export function actionsFor(object: LockedCronJob, cause: Cause): Action[] {
  const { reason, on } = cause;
  if (Object.hasOwn(TABLE, reason)) return TABLE[reason]?.(object, cause) ?? [];
  const isItself = on?.kind === KIND && on.name === object.metadata.name;
  return [...inFleet(object, reason), ...(isItself ? [] : toSee(on))];
}

const OF_EDITS: readonly string[] = [Reason.DateRepeated, Reason.DateDropped, Reason.SkipVoid];

/** For the warnings after an edit of the schedule. They share one condition, and only the ledger has their times. */
export function afterEdit({ object, ledger }: Seen, reason: string): Action[] {
  if (ledger === undefined || !OF_EDITS.includes(reason)) return [];
  const schedule = writtenTimes(object);
  const undo = voidSkips(ledger, schedule)
    .slice(0, 1)
    .map(({ tick }) => ({
      purpose: "remove the old skip",
      verb: "skip",
      words: ["--run", jobTime(object, tick), "--undo"],
    }));
  const { tick } = ledger.editWarning ?? {};
  if (tick === undefined || reason === Reason.SkipVoid) return undo;
  const time = jobTime(object, tick);
  if (reason === Reason.DateRepeated)
    return [...undo, { purpose: "skip the second run", verb: "skip", words: ["--run", time] }];
  const words = ["--from", time, "--to", time];
  const backfill = { purpose: "give it a run of its own", verb: "backfill", words };
  return isCurable(ledger, tick) ? [...undo, backfill] : undo;
}

/**
 * Right only just after the cancellation: days later it could repeat times, or mean others. Each job of a pipeline has its own rest, so
 * there is no `--downstream`.
 */
export function afterCancel(object: LockedCronJob, request: RunRequest, now: number): Action[] {
  const { kind, source, reached } = request;
  const from = reached === undefined ? request.from : reached + 1000;
  const [to, count] = [Math.min(request.to, now), remainingOf(request)];
  const range = (first = from, last = to): string[] => [
    "--from",
    jobTime(object, first),
    "--to",
    jobTime(object, last),
  ];
  if (count === 0 || from > to) return [];
  if (source === "List")
    return [{ purpose: "run the rest", verb: "retry", words: ["--all", ...range()] }];
  // A backfill would repeat the time even if another retry has repaired it since.
  if (kind === "Retry") return [];
  const schedule = writtenTimes(object);
  const times = schedule && listTimes(schedule, schedule.next(from - 1), { to, most: count + 1 });
  // Only a request with `--downstream` keeps its times after its end.
  const left = periodsLeft(request).map(({ tick }) => tick);
  const known = left.length > 0 ? left : [reached ?? from];
  // After an edit from daily to hourly, a new backfill of Wednesday to Friday would have 49 times instead of three.
  if (schedule && times?.length === count && known.every((tick) => hasTime(schedule, tick)))
    return [{ purpose: "run the rest", verb: "backfill", words: range(times[0], times.at(-1)) }];
  const words = [...range(), "--dry-run"];
  return times?.length === 0
    ? []
    : [{ purpose: "check a backfill of the rest", verb: "backfill", words }];
}

function ofEnd(object: LockedCronJob, cause: Cause, log: Action[] = []): Action[] {
  const { job, tick, endReason: reason = "" } = cause;
  if (tick === undefined) return [];
  // That problem has its own choices.
  if (reason === Reason.MayHaveFinished) return log;
  const hasNoTime =
    reason === Reason.AlreadyPast || kindOfRun({ job }, object.metadata.name) === "trigger";
  const first = beforeRepeat(object, { reason, tick });
  const words = isInDownstream(object, job, tick) && { words: ["--downstream"] };
  // That repair also repeats this job.
  if (words && first[0]?.verb === "retry") return first.with(0, { ...first[0], ...words });
  const obstacle =
    first[0]?.name === undefined ? "that is free" : "the upstream jobs have succeeded";
  const purpose = first.length === 0 ? "retry it" : `retry it once ${obstacle}`;
  const again = hasNoTime ? TRIGGER : { purpose, verb: "retry", job, tick, ...words };
  const listed = hasNoTime ? undefined : openAt(listOfStatus(object.status), tick);
  // A further trigger would close no open time, and those have their own advice.
  const isDetour = hasNoTime && job !== undefined && Boolean(object.status?.openTimes?.count);
  const repairs =
    listed && !isRepeatable(listed) ? choicesOfListed(object, listed) : isDetour ? [] : [again];
  // A job that shows its open times has this advice there.
  const list = { ranges: asRanges([{ tick }], "Missed") };
  const giveUp = object.status?.openTimes
    ? []
    : giveUpActions(object, list, [{ tick, reason, job }]);
  return [...log, ...first, ...repairs, ...giveUp];
}

function ofLastFailure(object: LockedCronJob): Action[] {
  const run = lastFailedRun(object);
  if (run === undefined) return [];
  const [job, tick] = [run.job, Date.parse(run.scheduledTime)];
  return actionsFor(object, { reason: "Failed", job, tick, endReason: run.reason });
}

function ofLastTime(object: LockedCronJob, cause: Cause): Action[] {
  const { job, tick, endReason: reason = "", isInDoubt } = cause;
  if (isInDoubt) return choicesFor(job ?? "", false);
  return [
    ...beforeRepeat(object, { reason, job, tick }),
    { purpose: "retry it", verb: "retry", job, tick },
    { purpose: "confirm it, if its work is done", verb: "confirm", tick },
  ];
}

/** A range begins behind the time before it. */
function ofUnproven(object: LockedCronJob, { unproven }: Cause): Action[] {
  return unproven ? [toConfirmSpan(object, unproven.from + 1000, unproven.to)] : [];
}

function ofDoubt({ metadata, status }: LockedCronJob, cause: Cause): Action[] {
  const runs = decisionsOf(status).map((one) => ({
    job: one.job,
    tick: Date.parse(one.scheduledTime),
  }));
  const triggered = jobsOfTriggers(metadata.name, [...runs, cause]);
  return cause.job === undefined ? [] : choicesFor(cause.job, triggered.has(cause.job));
}

function ofPendingPod({ metadata }: LockedCronJob, { job }: Cause): Action[] {
  const its = ["-l", `${NAME_LABEL}=${metadata.name}`, "-n", metadata.namespace];
  const see = { purpose: "see why", verb: "kubectl", words: ["describe", "jobs,pods", ...its] };
  // The Job is known only where its pod has said why.
  return job === undefined ? [see, toStop(job)] : [toStop(job)];
}

/** A person who may not list pods gets no command. One for all pods of the Job could hit a pod that works. */
function ofLostNode({ metadata }: LockedCronJob, { lostPods = [] }: Cause): Action[] {
  const words = ["delete", "pod", ...lostPods, "--force", "-n", metadata.namespace];
  const purpose = "go on without the node, if its machine is surely off";
  return lostPods.length === 0 ? [] : [{ purpose, verb: "kubectl", words }];
}

/** The other cluster may have deleted the job, and then has only its pods. */
function ofStuckCluster({ metadata, status }: LockedCronJob): Action[] {
  const there = `in cluster ${status?.fleet?.turn ?? "CLUSTER"}`;
  const pods = ["get", "pods", "-l", `${NAME_LABEL}=${metadata.name}`, "-n", metadata.namespace];
  return [
    { purpose: `see the job ${there}`, verb: "status", isElsewhere: true },
    { purpose: `find its pods ${there}`, verb: "kubectl", words: pods, isElsewhere: true },
  ];
}

function ofNoOperator({ metadata, spec }: LockedCronJob, { fallsBack }: Cause): Action[] {
  const pods = ["get", "pods", "-A", "-l", "app.kubernetes.io/component=operator"];
  const cronJob = ["get", "cronjob", spec.cronJobRef?.name ?? "", "-n", metadata.namespace];
  return [
    { purpose: "see whether the operator works", verb: "kubectl", words: pods },
    ...(fallsBack ? [{ purpose: "see those runs", verb: "kubectl", words: cronJob }] : []),
  ];
}

function ofSuspension(object: LockedCronJob): Action[] {
  const there = resumeCronJob(object);
  const isOwn = asWritten(object).spec.suspend || storedPauses(object.status).length > 0;
  return there.length === 0 || isOwn ? [RESUME, ...there] : there;
}

/** A CronJob that waits suspended for its first day looks like a template. */
function ofTemplate(object: LockedCronJob): Action[] {
  const purpose = "start its scheduled runs, if it is meant to have any";
  return [TRIGGER, ...resumeCronJob(object).map((action) => ({ ...action, purpose }))];
}

function ofUpstreamFailure({ spec }: LockedCronJob, { on, tick, lacks }: Cause): Action[] {
  if (on === undefined) return [];
  // Some of the times may need a backfill, and others a retry.
  if (spec.after?.some(({ name, require }) => name === on.name && require === "All"))
    return toSee(on);
  // Without a time, retry takes the newest run that did not succeed.
  const time = on.name === timesFrom(spec) ? tick : lacks && Date.parse(lacks.time);
  return [{ purpose: `retry ${on.name}`, verb: "retry", name: on.name, tick: time }, ...toSee(on)];
}

/** Without a move before, `migrate` refuses while both start runs. */
function besideCronJob(object: LockedCronJob): Action[] {
  if (isCopy(object))
    return [
      { purpose: "suspend the CronJob", verb: "migrate" },
      { purpose: "let the CronJob run instead", verb: "migrate", words: ["--back"] },
    ];
  if (givesWay(object)) return [{ purpose: "go on without the CronJob", verb: "migrate" }];
  return [
    { purpose: "stop the double runs", verb: "suspend" },
    { purpose: "go on without the CronJob after that", verb: "migrate" },
  ];
}

/** What has to be mended before a missed run can be repeated. Its record has the reason, but not what it waited on. */
function beforeRepeat(object: LockedCronJob, cause: Cause): Action[] {
  if (cause.reason === Reason.MutexBusy)
    return [{ ...TO_LOCKS, purpose: "see who holds its mutex" }];
  if (cause.reason !== Reason.UpstreamFailed && cause.reason !== Reason.UpstreamPending) return [];
  const jobs = (object.spec.after ?? []).map(({ name }) => ({ kind: KIND, name }) as const);
  return jobs.length === 1 ? actionsFor(object, { ...cause, on: jobs[0] }) : jobs.flatMap(toSee);
}

/** The Job belongs to a backfill of a whole pipeline. */
export function isInDownstream(
  object: LockedCronJob,
  job: string | undefined,
  tick: number,
): boolean {
  const named = namedBackfill(object);
  const requests = [
    ...(object.status?.requests ?? []).filter(({ downstream }) => downstream),
    ...(named?.upstream ? [named] : []),
  ];
  return requests.some((one) => job === manualJobName(object.metadata.name, asManual(one), tick));
}

function inFleet({ status }: LockedCronJob, reason: string): Action[] {
  const { cluster, turn, drained } = status?.fleet ?? {};
  const fleet = (purpose: string, ...words: string[]) => [{ purpose, verb: "fleet", words }];
  if (reason === Reason.ClusterSilent && turn !== undefined)
    return fleet(`go on without ${turn}, if it is lost for good`, "drain", turn, "--lost");
  if (reason === Reason.OtherCluster && cluster !== undefined && drained === true)
    return fleet("give this cluster runs again", "undrain", cluster);
  const isOfFleet = reason === Reason.VotesLost || reason === Reason.UnknownCluster;
  return isOfFleet || (reason === Reason.RunOverdue && cluster !== undefined)
    ? fleet("see the clusters", "status")
    : [];
}

const toSeeJob = (name: string | undefined): Action[] =>
  name === undefined ? [] : [{ purpose: `see ${name}`, verb: "status", name }];

function toSee(on: Cause["on"]): Action[] {
  if (on?.kind === "Job") return [{ purpose: `see Job ${on.name}`, verb: "logs", job: on.name }];
  if (on?.kind === "LockedCronJob") return toSeeJob(on.name);
  const isLock = on?.kind === "Mutex" || on?.kind === "Semaphore";
  return isLock ? [TO_LOCKS] : [];
}
