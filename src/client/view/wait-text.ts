/** Why a run waits, from the facts in status.waiting. */
import { Reason } from "../../api/reasons.ts";
import type { WaitingStatus } from "../../api/status.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { parseTime } from "../../base/text.ts";
import { shownJobTime } from "../time/local.ts";
import { activeIn, isDrained } from "../advice/fleet.ts";
import type { SeenNamed } from "../forecast/forecast.ts";
import { clauseOf } from "../text/meaning.ts";

export type WaitFacts = Pick<WaitingStatus, "reason"> & Partial<WaitingStatus>;

/** Stands behind "waits:". */
export const waitCause = (object: LockedCronJob, wait: WaitFacts, named?: SeenNamed): string =>
  blockerText(object, wait, named) ?? clauseOf(wait.reason, object) ?? wait.reason;

/** undefined if the facts add nothing to the meaning of the reason. */
export function blockerText(
  object: LockedCronJob,
  wait: WaitFacts,
  named?: SeenNamed,
): string | undefined {
  const { reason, on, holders = [], lacks } = wait;
  if (reason === Reason.JobAlreadyActive) return "another run of this job is still active";
  if (reason === Reason.Replaced) return "the run that it replaces is being stopped";
  if (reason === Reason.RetryDelay)
    return object.spec.retry === undefined
      ? "its last pod did not start, and the next one follows after a delay"
      : "the delay after its last attempt is not over";
  if (reason === Reason.Suspended) return "the job is suspended";
  if (reason === Reason.NotDue) return "its scheduled time is still to come";
  if (reason === Reason.OtherCluster) {
    const other = activeIn(object);
    if (isDrained(object)) return "this cluster is drained";
    return other && `cluster ${other} has an active run`;
  }
  if (reason === Reason.MutexBusy) {
    const lock = on === undefined ? "a mutex" : `${on.kind.toLowerCase()} ${on.name}`;
    const names = [...new Set(holders.map(({ lockedCronJob }) => lockedCronJob))].join(" and ");
    return `${lock} is ${names === "" ? "busy" : `held by ${names}`}`;
  }
  const isFailed = reason === Reason.UpstreamFailed;
  if (on === undefined || (!isFailed && reason !== Reason.UpstreamPending)) return undefined;
  const lack = `${on.name} has ${isFailed ? "no success for" : "not finished"}`;
  if (lacks === undefined) return `${lack} a run that this one needs`;
  const { time, count = 1, ranges = [] } = lacks;
  const upstream = named?.(on.name)?.object ?? object;
  return count > 1
    ? `${lack} ${count} runs (${spansText(upstream, ranges)})`
    : `${lack} its run of ${shownJobTime(upstream, parseTime(time))}`;
}

/** A further sentence, with its leading blank; empty if the wait has no limit. */
export function waitEnd(object: LockedCronJob, { until, endsWhen }: WaitFacts): string {
  if (until === undefined) return "";
  const time = shownJobTime(object, parseTime(until));
  return endsWhen === "TimePasses"
    ? ` The wait ends on ${time}.`
    : ` It is missed if it still waits on ${time}.`;
}

const MOST_SPANS = 3;

/** Semicolons part them, because a time has a comma. */
export function spansText(
  object: LockedCronJob,
  spans: readonly { first: string; last: string }[],
): string {
  const texts = spans
    .slice(0, MOST_SPANS)
    .map(({ first, last }) =>
      [...new Set([first, last])].map((time) => shownJobTime(object, parseTime(time))).join(" to "),
    );
  return [...texts, ...(spans.length > MOST_SPANS ? ["and later ones"] : [])].join("; ");
}

/** The times that people have skipped in advance; empty without any. */
export const skipsText = (object: LockedCronJob): string =>
  spansText(
    object,
    (object.status?.skips ?? []).map(({ scheduledTime: time }) => ({ first: time, last: time })),
  );
