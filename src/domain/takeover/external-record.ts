/** What the ledger records of Jobs that the operator has not created. Pure. */
import { FROM_CRON_JOB } from "../../api/cron-job.ts";
import { Reason } from "../../api/reasons.ts";
import type { Job, JobTemplate, LockedCronJob } from "../../api/types.ts";
import { orNone, present } from "../../base/present.ts";
import { clipped, parseTime } from "../../base/text.ts";
import { addPast } from "../ledger/lines.ts";
import type { PastRun, Requested } from "../formats/past-run.ts";
import { finishedText, type JobView } from "../job/job.ts";
import { withOutcome, withResult, type Ending } from "../runs/end.ts";
import { withExternalJob } from "../ledger/external-jobs.ts";
import type { ExternalJob } from "../formats/run.ts";
import { lastResult, withEntry } from "../ledger/ledger.ts";
import type { Entry, Ledger } from "../formats/ledger.ts";
import { timeOfManualWork } from "../periods/manual-work.ts";
import { managersOf, owns } from "../objects/managed-fields.ts";
import { aliasOf } from "../ledger/run-kind.ts";
import type { Schedule } from "../schedule/schedule.ts";

/** An older Job may differ from the template only because the CronJob was edited since, ms. */
const FRESH_MS = 10_000;
const MOST_VARIABLES = 5;
const MAX_NAME = 63;

/** The tool that has created the Job, and what it has changed. */
export function requestedIn(job: Job, owner: LockedCronJob, now: number): Requested | undefined {
  const tool = managersOf(job).find((entry) => owns(entry, ["spec"]))?.manager;
  const isFresh = now - parseTime(job.metadata.creationTimestamp) < FRESH_MS;
  const requested = present({
    tool: typeof tool === "string" ? clipped(tool, MAX_NAME) : undefined,
    ...(isFresh && changesIn(job.spec as JobTemplate["spec"], owner.spec.jobTemplate?.spec)),
  });
  return Object.keys(requested).length === 0 ? undefined : requested;
}

/** A further variable or container is no change, because webhooks and tools add them to Jobs that do the usual work. */
function changesIn(job: JobTemplate["spec"], template: JobTemplate["spec"] | undefined): Requested {
  const differs = (a: unknown, b: unknown): boolean => JSON.stringify(a) !== JSON.stringify(b);
  const pairs = (template?.template.spec.containers ?? []).flatMap((usual) => {
    const own = job.template.spec.containers.find(({ name }) => name === usual.name);
    return own === undefined ? [] : { usual, own };
  });
  const env = pairs.flatMap(({ usual, own }) =>
    (usual.env ?? [])
      .filter((variable) => (own.env ?? []).every((one) => differs(one, variable)))
      .map(({ name }) => clipped(name, MAX_NAME)),
  );
  const args = pairs.some(
    ({ usual, own }) => differs(usual.command, own.command) || differs(usual.args, own.args),
  );
  return present({
    env: orNone([...new Set(env)].slice(0, MOST_VARIABLES)),
    args: args || undefined,
  });
}

type Result = Pick<PastRun, "outcome" | "reason" | "startedAt" | "seconds">;

export interface JobEnd extends Pick<Ending, "success" | "failure"> {
  result: Result;
}

/** Of a Job that has succeeded or failed. */
export function endOfFinished(job: JobView): JobEnd {
  const { startedAt, finishedAt = startedAt, failure: reason = "" } = job;
  const seconds = Math.max(0, Math.round((finishedAt - startedAt) / 1000));
  return job.outcome === "Complete"
    ? { result: { outcome: "Succeeded", reason, startedAt, seconds }, success: finishedAt }
    : { result: { outcome: "Failed", reason, startedAt, seconds }, failure: finishedAt };
}

function endOf(job: ExternalJob, seen: JobView | undefined, now: number): JobEnd {
  const { outcome, startedAt = job.tick, finishedAt = now, deletedAt = Infinity } = seen ?? {};
  // The Job controller counts the pods of a deleted Job as failed.
  const hasFailed = outcome === "Failed" && !job.isStopped && finishedAt <= deletedAt;
  if (seen !== undefined && (outcome === "Complete" || hasFailed)) return endOfFinished(seen);
  const reason = job.isStopped ? Reason.StopRequested : Reason.JobGone;
  const seconds = seen && Math.max(0, Math.round((finishedAt - startedAt) / 1000));
  return { result: { outcome: "Stopped", reason, startedAt, ...present({ seconds }) } };
}

function textOf({ name }: ExternalJob, seen: JobView | undefined, result: Result): string {
  if (result.outcome !== "Stopped") return finishedText(name, seen?.outcome);
  if (result.reason === Reason.StopRequested) return `a person stopped Job ${name}`;
  return seen === undefined
    ? `Job ${name} was deleted while no replica watched it, so its result is not known`
    : `Job ${name} was deleted before it finished`;
}

export interface ExternalEnd {
  job: ExternalJob;
  /** Its last version; undefined if it has vanished unseen, as by its TTL during an outage. */
  seen: JobView | undefined;
  exit: { exitCode?: number | undefined; exitReason?: string | undefined } | undefined;
  now: number;
}

/** Its result counts like that of a trigger, but it gets no try. */
export function withExternalEnd(
  facts: { owner: LockedCronJob; ledger: Ledger; schedule: Schedule | undefined },
  { job, seen, exit, now }: ExternalEnd,
): Ledger {
  const { owner, ledger } = facts;
  const { name, uid, tick, requested } = job;
  const { result, ...ending } = endOf(job, seen, now);
  // No watch has the pods of a stopped one, and its program may finish within the grace period.
  const mayHaveWorked = result.outcome !== "Failed";
  const past: PastRun = {
    ...result,
    tick,
    job: name,
    alias: aliasOf(owner.metadata.name, uid),
    replica: FROM_CRON_JOB,
    ...present({
      exitCode: exit?.exitCode,
      exitReason: exit?.exitReason,
      mayHaveDone: mayHaveWorked ? timeOfManualWork(facts, job) : undefined,
    }),
  };
  const recorded = {
    ...withExternalJob(ledger, { name, uid, tick, ended: true }),
    past: addPast(ledger.past, past, requested),
  };
  // Monday's success, found after an upgrade on Wednesday, must not end the alert for Tuesday's failure.
  if ((ending.success ?? ending.failure ?? Infinity) < lastResult(ledger)) return recorded;
  const entry: Entry = {
    at: now,
    tick,
    decision: "Finished",
    reason: result.outcome === "Stopped" ? result.reason : Reason.JobFinished,
    message: textOf(job, seen, result),
    replica: FROM_CRON_JOB,
  };
  const manual = { kind: "trigger", id: uid, ...present({ requested }) } as const;
  return withOutcome(withEntry(recorded, withResult(entry, past)), { tick, manual }, ending);
}
