/** "A run that never starts is either asked for by that job's own spec, or it is a problem", with an event and an alert. */
import { afterClear, meets, NOTICE_MS, STATUS_MS, STEP_MS } from "./faults.ts";
import { isLedgerLost, isManual, isMiss, liesInPause, type Model } from "./model.ts";
import { clock, type Entry, type Violation } from "./seen.ts";

/** `for` of the alert LockedCronJobMissed. */
export const ALERT_MS = 600_000;

/** Whether a field of the job, or a person, asks for this. Other rules check that the reason is true. */
function isAskedFor(job: Model, entry: Entry): boolean {
  const { rules, stops, requests, specs } = job;
  const hasDeadline = rules.deadlineSeconds !== undefined || rules.catchUp === "None";
  switch (entry.reason) {
    case "JobAlreadyActive":
      return rules.policy === "Skip";
    case "Superseded":
      return rules.catchUp !== "All" && !isManual(entry);
    case "TooLate":
    case "PausedTooLong":
    case "NotCaughtUp":
      return hasDeadline && rules.times !== "at";
    case "QueueFull":
    case "CatchUpLimit":
      return rules.limit !== undefined;
    case "MutexBusy":
      return (hasDeadline || rules.waitSeconds !== undefined) && rules.times !== "at";
    case "Suspended":
      return liesInPause(job, entry);
    case "ScheduleChanged":
      return specs.length > 1;
    case "StopRequested":
      return stops.length > 0;
    case "Backfill":
      return requests.some(({ kind }) => kind === "backfill");
    case "UpstreamSkipped":
      return rules.times === "after";
    default:
      return false;
  }
}

/** The time has had a Job, or the review of a restore lists it. */
const mayHaveStarted = ({ reason }: Entry): boolean =>
  ["RetryCancelled", "Restored", "MayHaveRun", "StartedByCronJob"].includes(reason);

export function* dropsAreTold(job: Model): Iterable<Violation> {
  const { alerts, seen, gaps = [] } = job;
  if (alerts === undefined) return;
  const drops = job.entries.filter(
    (entry) => isMiss(entry) && !mayHaveStarted(entry) && !isAskedFor(job, entry),
  );
  const faults = seen.faults.map((fault) =>
    fault.isForGood === true ? { ...fault, to: Infinity } : fault,
  );
  for (const { at, time, reason } of drops) {
    const text = `${job.name} ${clock(time)}`;
    const hasEvent = job.warnings.some(
      (event) => event.reason === "MissSchedule" && at <= event.at && event.at <= at + STEP_MS,
    );
    if (!hasEvent && at + STEP_MS < job.end) {
      // The write of a replica may arrive after its death.
      const exemption = meets([...faults, ...job.excuses], at - NOTICE_MS, at + STEP_MS)
        ? "lostEvent"
        : undefined;
      yield { kind: `dropped as ${reason} without an event`, at, text, exemption };
    }
    // A person who starts a dropped time again knows of the problem.
    const repairs = job.runs.filter(
      (run) => (run.recordedAt ?? 0) > at && drops.some((drop) => drop.time === run.time),
    );
    const shownBy = afterClear(job.excuses, at, STATUS_MS);
    const until = Math.min(shownBy + ALERT_MS, job.end, ...repairs.map((run) => run.createdAt));
    if (until <= shownBy || alerts.some(({ from, to }) => from <= shownBy && until <= to)) continue;
    const losses = [...gaps, ...seen.faults.filter(({ kind }) => kind === "restore")];
    const isForgotten = meets(losses, at, until) || isLedgerLost(job, at);
    const exemption = isForgotten ? "forgottenMiss" : undefined;
    yield { kind: `dropped as ${reason} without an alert`, at: shownBy, text, exemption };
  }
}
