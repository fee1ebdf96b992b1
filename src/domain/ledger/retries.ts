/**
 * This file has the automatic tries, which the ledger calls `retries`: those of spec.retry, and the restarts of a run that never started.
 * `lockedcron retry` makes a request instead
 * (request-queue.ts). The write that records a failure also stores the next try. A try is claimed like a manual run, so it changes
 * nothing that is decided about scheduled times (docs/design/launch.md#retries). Pure.
 */
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { backoffMs } from "../../base/backoff.ts";
import { orNone, present } from "../../base/present.ts";
import { kindOfRun, manualJobName, type RunRecord } from "./run-kind.ts";
import type { Manual, Run } from "../formats/run.ts";
import { addMissedJob } from "./ledger.ts";
import type { Entry, Ledger, Retry } from "../formats/ledger.ts";

/** Each run writes the ledger, so it has to stay small. */
export const MAX_RETRIES = 100;
export const DEFAULT_DELAY_SECONDS = 60;
const DEFAULT_MAX_DELAY_SECONDS = 86_400;
/** By default, Kubernetes replaces a failed pod six times, first after 10 s, and doubles that delay. Restarts do the same. */
export const KUBERNETES_RETRY = { limit: 6, delaySeconds: 10 } as const;

/** Whether spec.retry stands in for those, as after the move of a CronJob. */
export const isKubernetesRetry = (retry: LockedCronJob["spec"]["retry"]): boolean =>
  retry?.limit === KUBERNETES_RETRY.limit &&
  retry.delaySeconds === KUBERNETES_RETRY.delaySeconds &&
  retry.maxDelaySeconds === undefined;

/** What the run of a try has in `manual`. */
export const manualOfTry = ({ id }: Pick<Retry, "id">): Manual => ({ kind: "retry", id });

/**
 * The Job of the second try, or of a later one.
 * @param first the Job of try 1. It begins with the name that the LockedCronJob had then
 */
export function jobOfTry(first: string, number: number, tick: number): string {
  const end = first.lastIndexOf("-");
  const id = `${first.slice(end + 1)}-${number}`;
  return manualJobName(first.slice(0, end), manualOfTry({ id }), tick);
}

/** The number of a run's try. Its first Job is try 1. */
export const tryOf = (request: Manual | undefined): number =>
  request?.kind === "retry" ? Number(request.id.slice(request.id.lastIndexOf("-") + 1)) : 1;

/** The number that spec.retry and the program go by. A Job that never started does not count. */
export const attemptOf = ({ manual, restarts = 0 }: Pick<Run, "manual" | "restarts">): number =>
  tryOf(manual) - restarts;

/** The Job after whose failure this try follows. */
export function jobBeforeTry(name: string, retry: Pick<Retry, "id" | "tick">): string {
  const first = `${name}-${retry.id.slice(0, retry.id.lastIndexOf("-"))}`;
  const number = tryOf(manualOfTry(retry)) - 1;
  return number === 1 ? first : jobOfTry(first, number, retry.tick);
}

/** Whether try 1 was a run of the schedule. The id begins with the end of that Job's name, and only a scheduled Job has a digit there. */
export const isOfSchedule = ({ id }: Pick<Retry, "id">): boolean => /^\d/.test(id);

/** Whether a run is a trigger, or a try of one. The id of such a try begins with `m`, like the end of the trigger's Job name. */
export const isOfTrigger = (request: Manual | undefined): boolean =>
  request?.kind === "trigger" || (request?.kind === "retry" && request.id.startsWith("m"));

type Work = Pick<Run, "tick" | "manual">;

/**
 * All runs of one scheduled time do the same work. A trigger has its own, also if it shares its second with another run. If a trigger
 * of 02:00:00 and the scheduled run of 02:00 both fail, the claim of one's try would otherwise remove the try of the other.
 */
export function isSameWork(one: Work, other: Work): boolean {
  if (!isOfTrigger(one.manual) && !isOfTrigger(other.manual)) return one.tick === other.tick;
  return one.manual?.kind === other.manual?.kind && one.manual?.id === other.manual?.id;
}

export const workOfTry = (retry: Retry): Work => ({ tick: retry.tick, manual: manualOfTry(retry) });

/** The runs of scheduled times that have no result yet. */
export const runsAtWork = ({ runs }: Ledger): Run[] =>
  runs.filter(({ ended, manual }) => !ended && !isOfTrigger(manual));

/** The runs of `runsAtWork`, and the tries of scheduled times that wait. */
export const workUnderWay = (ledger: Ledger): (Work & Pick<Run, "previous">)[] => [
  ...runsAtWork(ledger),
  ...(ledger.retries ?? [])
    .map((retry) => ({ ...retry, ...workOfTry(retry) }))
    .filter(({ manual }) => !isOfTrigger(manual)),
];

/**
 * The Jobs of triggers and of their tries. The history has only names, and that of a try follows from the Job before it.
 * @param name of the LockedCronJob
 * @param runs oldest first
 */
export function jobsOfTriggers(
  name: string,
  runs: readonly (RunRecord & { tick?: number | undefined })[],
): Set<string> {
  const tries = new Map<string, { first: string; number: number }>();
  for (const { job = "", tick = 0, replica } of runs) {
    if (kindOfRun({ job, replica }, name) === "trigger") tries.set(job, { first: job, number: 1 });
    const { first, number = 0 } = tries.get(job) ?? {};
    if (first === undefined) continue;
    const next = jobOfTry(first, number + 1, tick);
    tries.set(next, { first, number: number + 1 });
  }
  return new Set(tries.keys());
}

/** The try that follows when this run has failed at `failedAt`; undefined when it was the last one. */
export function nextTry(owner: LockedCronJob, run: Run, failedAt: number): Retry | undefined {
  const { spec } = owner;
  const { limit = 0, delaySeconds = DEFAULT_DELAY_SECONDS } = spec.retry ?? {};
  const { maxDelaySeconds = Math.max(DEFAULT_MAX_DELAY_SECONDS, delaySeconds) } = spec.retry ?? {};
  const failed = attemptOf(run);
  if (failed > limit) return undefined;
  return tryAfter(owner, run, failedAt + 1000 * backoffMs(failed, delaySeconds, maxDelaySeconds));
}

/**
 * The try that follows a Job which has ended at `endedAt` before its program started; undefined when the run gets no more of them.
 * @param isAtOnce the cause is gone
 */
export function nextRestart(
  owner: LockedCronJob,
  run: Run,
  endedAt: number,
  isAtOnce: boolean,
): Retry | undefined {
  const restarts = (run.restarts ?? Infinity) + 1;
  if (restarts > KUBERNETES_RETRY.limit) return undefined;
  const seconds = isAtOnce ? 0 : backoffMs(restarts, KUBERNETES_RETRY.delaySeconds, Infinity);
  return { ...tryAfter(owner, run, endedAt + 1000 * seconds), restarts, isRestart: true };
}

function tryAfter({ metadata }: LockedCronJob, run: Run, at: number): Retry {
  const { tick, jobName, manual, previous, restarts = 0 } = run;
  const first =
    manual?.kind === "retry"
      ? manual.id.slice(0, manual.id.lastIndexOf("-"))
      : jobName.slice(metadata.name.length + 1);
  const id = `${first}-${tryOf(manual) + 1}`;
  return { id, tick, at, ...present({ previous }), ...(restarts > 0 && { restarts }) };
}

/** The automatic retry or the restart that follows this Job. @param name of the LockedCronJob */
export const retryAfter = (
  { retries = [] }: Ledger,
  name: string,
  { job }: RunRecord,
): Retry | undefined => retries.find((retry) => jobBeforeTry(name, retry) === job);

/** Adds a try. The list stays in the order in which the tries may start. */
export const withRetry = (ledger: Ledger, retry: Retry): Ledger => ({
  ...ledger,
  retries: [...(ledger.retries ?? []), retry].toSorted((a, b) => a.at - b.at),
});

export function withoutRetries(ledger: Ledger, isMeant: (retry: Retry) => boolean): Ledger {
  const { retries = [], ...rest } = ledger;
  return { ...rest, ...present({ retries: orNone(retries.filter((one) => !isMeant(one))) }) };
}

/**
 * Counts a failure for pauseAfterFailures, unless a run has succeeded since. Only the last failure of a time counts. So try 1, which
 * fails at 02:10, does not count while try 2 waits. If try 2 is cancelled or has no result, that failure was the last, and counts now.
 */
export function countLastFailure(ledger: Ledger): Ledger {
  const { lastFailure = 0, lastSuccess = 0, consecutiveFailures = 0 } = ledger;
  return lastSuccess > lastFailure
    ? ledger
    : { ...ledger, consecutiveFailures: consecutiveFailures + 1 };
}

/**
 * The ledger in which the try never starts, and a line says why.
 * @param name of the LockedCronJob
 */
export function cancelRetry(
  ledger: Ledger,
  name: string,
  { id, tick }: Pick<Retry, "id" | "tick">,
  why: Pick<Entry, "at" | "reason" | "message" | "replica">,
): Ledger {
  const job = manualJobName(name, manualOfTry({ id }), tick);
  const rest = withoutRetries(ledger, (one) => one.id === id);
  const mayHaveSucceeded = why.reason === Reason.MayHaveRun;
  const counted = mayHaveSucceeded ? rest : countLastFailure(rest);
  return addMissedJob(counted, { ...why, tick, decision: "Missed" }, job);
}

/** The run that gets no try after a failure. In a lost version of the ledger, it may have succeeded, or have had its next try. */
export function withoutFurtherTry(run: Run): Run {
  const { mayRetry: _, restarts: __, ...rest } = run;
  return rest;
}
