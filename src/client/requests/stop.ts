/** Asks the operator to end runs that are active. */
import { STOP_ANNOTATION } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { Reason } from "../../api/reasons.ts";
import { parseTime } from "../../base/text.ts";
import { manualRepairs } from "../../domain/history/manual-repairs.ts";
import { isRepeatable, openAt } from "../../domain/ledger/open-times.ts";
import { isOfTrigger, workOfTry } from "../../domain/ledger/retries.ts";
import type { Stopper } from "../../domain/requests/queued-request.ts";
import type { RunPeriod } from "../../domain/formats/period-ranges.ts";
import { coverage, mayBeDoneByOther } from "../../domain/periods/coverage.ts";
import { wasDone } from "../../domain/periods/repeats.ts";
import { spanOf } from "../../domain/formats/span.ts";
import { conditionOf } from "../../domain/objects/conditions.ts";
import { isUnlimited, ticksFrom } from "../../domain/ledger/ledger.ts";
import {
  isExternal,
  manualJobName,
  kindOfRun,
  triggeredJob,
} from "../../domain/ledger/run-kind.ts";
import { jobsToStop } from "../../domain/requests/annotations.ts";
import { isPaused, isStopped } from "../../domain/suspend/pause.ts";
import { parseInstant } from "../../domain/schedule/index.ts";
import { suspensionOf } from "../../domain/suspend/suspension.ts";
import { shownJobTime } from "../time/local.ts";
import { runNamed } from "../periods/named-run.ts";
import { forecastsOf, forecastText } from "../forecast/forecast.ts";
import { isInDownstream } from "../advice/table.ts";
import { openBackfills } from "../facts/requests.ts";
import { openRuns, stopNameOf, waitingTries, type OpenRun } from "../facts/runs.ts";
import { writtenTimes } from "../facts/schedule.ts";
import type { Seen } from "../facts/records.ts";
import { Refusal, type Change } from "../../domain/requests/change.ts";
import { waitingTriggers, waitOf } from "../view/waiting.ts";
import {
  activeIn,
  askThere,
  goesOnElsewhere,
  here,
  isInFleet,
  newestRun,
  outsider,
  withoutUs,
} from "../advice/fleet.ts";
import { commandFor } from "../text/reader.ts";
import type { Annotations } from "./manual-runs.ts";
import { cancelCommand, requestAnnotation } from "./queue.ts";
import type { PastRun } from "../../domain/formats/past-run.ts";

export interface Stop {
  /** The name of a Job, or a scheduled time. */
  run?: string | undefined;
  all?: boolean;
}

interface Stopped extends Change {
  jobs: string[];
  /** What happens afterwards. They end the text. */
  notes: string[];
}

/** @throws Refusal when it is not clear which run is meant */
export function stopRequested(
  seen: Seen & { past?: readonly PastRun[] },
  wanted: Stop,
  now: number,
): Stopped {
  const before = jobsToStop(seen.object).map((job) => currentJobOf(seen, job));
  // A trigger that waits is stopped only by its name.
  const queued = waitingTriggers(seen)
    .map(({ id }) => ({ job: triggeredJob(seen.object.metadata.name, id) }))
    .filter(({ job }) => job === wanted.run || before.includes(job));
  const open: OpenRun[] = [...openRuns(seen), ...waitingTries(seen), ...queued];
  const run =
    wanted.run &&
    currentJobOf(
      seen,
      runNamed(seen, wanted.run, now, () => open, "active run"),
    );
  const chosen = choose(seen.object, open, { ...wanted, run });
  const jobs = chosen.map(({ job }) => job);
  const added = chosen.map(stopNameOf).filter((name) => !before.includes(name));
  const names = open
    .map(stopNameOf)
    .filter((name) => before.includes(name) || added.includes(name));
  const which = `${jobs.length === 1 ? "Job" : "Jobs"} ${few(jobs)}`;
  const next = names.length < open.length ? [] : [whatStartsNext(seen, names, now)];
  if (wanted.all === true && mayRunBeside(seen.object)) {
    next.push("Runs in other clusters of the fleet continue. To stop them, add --context.");
  }
  const isNew = added.length > 0;
  const text = [`stop ${isNew ? "requested" : "already requested"} for ${which}.`, ...next];
  const [first = ""] = jobs;
  if (jobs.length === 1 && !chosen.some(isExternal) && !isTriggered(seen, first)) {
    const { tick }: Partial<OpenRun> = open.find(({ job }) => job === first) ?? {};
    const further =
      tick !== undefined && isInDownstream(seen.object, first, tick) ? ["--downstream"] : [];
    const retry = commandFor(seen.object.metadata, "retry", "--run", first, ...further);
    const run = seen.ledger?.runs.find(({ jobName }) => jobName === first);
    const waitingTry = seen.ledger?.retries?.find((one) => one.tick === tick);
    const period = tick === undefined ? undefined : (run ?? waitingTry ?? { tick });
    const then = (period && otherWorkText(seen, period)) ?? `If its work is still to do: ${retry}`;
    text.push(`A stopped run is not repeated. ${then}`);
  }
  const stoppers = stopperAnnotations(seen, added, now);
  const body = {
    annotations: { [STOP_ANNOTATION]: names.join(), ...stoppers },
    isExact: true,
  } as const;
  return { jobs, notes: next, text: text.join("\n"), ...(isNew && { body }) };
}

/** Why a retry of the stopped run would be refused; undefined if nothing else may have done its work. */
function otherWorkText(
  { object: owner, ledger, past = [] }: Seen & { past?: readonly PastRun[] },
  period: RunPeriod & { jobUID?: string | undefined },
): string | undefined {
  const pieces = coverage({ owner, ledger, past }, spanOf(period));
  if (pieces.some(wasDone))
    return `${pieces.every(wasDone) ? "This run" : "A part of its period"} has succeeded before.`;
  const repair = manualRepairs(past).get(period.tick);
  if (repair) return `Job ${repair.job}, a manual run, may have done its work.`;
  if (pieces.some((one) => mayBeDoneByOther(one, period.tick)))
    return "Another run may have done a part of its work.";
  const listed = openAt(ledger?.openTimes, period.tick);
  // The end of a Job gives its time a new result, unless a restore holds it. A try or a claim without a Job leaves the old one.
  if (period.jobUID !== undefined && listed?.state !== "MayHaveRun") return undefined;
  const isInDoubt = listed ? !isRepeatable(listed) : pieces.some(({ is }) => is === "inDoubt");
  return isInDoubt ? "An earlier Job may have done its work." : undefined;
}

/** A Job that has failed since the person has read its name stands for the try that waits. */
const currentJobOf = (seen: Seen, job: string): string =>
  waitingTries(seen).find(({ failedJob }) => failedJob === job)?.job ?? job;

/** So many of the longest names fit into one request. */
const JOBS_PER_STOPPER = 20;

/** They get the name of the person. */
function stopperAnnotations(
  { object, ledger }: Seen,
  jobs: readonly string[],
  now: number,
): Annotations {
  const token = ledger?.token ?? object.status?.token ?? 0;
  const groups = Map.groupBy(jobs, (_, index) => Math.floor(index / JOBS_PER_STOPPER));
  return Object.fromEntries(
    [...groups.values()].map((stop) => {
      const stopper: Stopper = { uid: object.metadata.uid, id: `stop-${stop[0]}`, token, stop };
      return [requestAnnotation(stopper.id, now), JSON.stringify(stopper)];
    }),
  );
}

/** A trigger, or a try of one. */
function isTriggered({ object: { metadata }, ledger }: Seen, job: string): boolean {
  const { runs = [], retries = [] } = ledger ?? {};
  return (
    kindOfRun({ job }, metadata.name) === "trigger" ||
    [...runs, ...retries.map(workOfTry)].some(
      ({ manual, tick }) =>
        manual && isOfTrigger(manual) && manualJobName(metadata.name, manual, tick) === job,
    )
  );
}

function choose(object: LockedCronJob, open: readonly OpenRun[], { run, all }: Stop): OpenRun[] {
  const { name } = object.metadata;
  if (open.length === 0) throw new Refusal(`${name} has no active run${elsewhere(object)}`);
  const tick = parseInstant(run ?? "");
  const meant = open.filter((one) => run === undefined || one.job === run || one.tick === tick);
  if (meant.length === 0) {
    const active = few(open.map(({ job }) => job));
    throw new Refusal(`"${run}" is no active run of ${name}${here(object)}. Active: ${active}`);
  }
  if (meant.length === 1 || all === true) return meant;
  throw new Refusal(
    `${name} has ${meant.length} active runs: ${few(meant.map(({ job }) => job))}. ` +
      `Choose one with --run JOB, or stop all: ${commandFor(object.metadata, "stop", "--all")}`,
  );
}

/** With Allow, a cluster keeps no turn for its active runs. So any cluster may have some. */
const mayRunBeside = (object: LockedCronJob): boolean =>
  isInFleet(object) && isUnlimited(object.spec);

export const mayRunElsewhere = (object: LockedCronJob): boolean =>
  (activeIn(object) ?? outsider(object)) !== undefined || mayRunBeside(object);

function elsewhere(object: LockedCronJob): string {
  if (!mayRunElsewhere(object)) return "";
  const newest = newestRun(object);
  return newest === undefined
    ? `${here(object)}. For another cluster of the fleet, add --context`
    : `${here(object)}. ${newest.text}. ${askThere(newest.cluster)}`;
}

const MAX_NAMES = 10;

function few(names: readonly string[]): string {
  const more = names.length > MAX_NAMES ? ` and ${names.length - MAX_NAMES} more` : "";
  return names.slice(0, MAX_NAMES).join(", ") + more;
}

/** Whether a scheduled time has come, and is not decided. */
function isDue({ object, ledger }: Seen, now: number): boolean {
  if (ledger === undefined || object.spec.after !== undefined)
    return (waitOf(object)?.endsWhen ?? "UpstreamSucceeds") !== "UpstreamSucceeds";
  return typeof writtenTimes(object)?.lastDue(ticksFrom(ledger), now) === "number";
}

/** When no run is active any more. In the order of the operator. */
function whatStartsNext(seen: Seen, stopped: readonly string[], now: number): string {
  const { object, ledger } = seen;
  const ready = conditionOf(object, "Ready");
  if (ready?.reason === Reason.ClusterPaused) return `After it, ${ready.message}.`;
  const isIdle = isStopped(object, ledger, now);
  if (isDue(seen, now) && !isIdle) {
    return "A scheduled run waits. It starts at once when this one has ended.";
  }
  const trigger = waitingTriggers(seen)
    .map(({ id }) => triggeredJob(object.metadata.name, id))
    .find((job) => !stopped.includes(job));
  if (trigger !== undefined)
    return `Then Job ${trigger} starts at once. It was requested by trigger.`;
  const [backfill] = openBackfills(seen);
  if (backfill !== undefined) {
    const time = shownJobTime(object, backfill.next);
    const isManual = openRuns(seen).some((run) => isExternal(run) || isTriggered(seen, run.job));
    const then =
      isManual && backfill.request?.kind === "Retry"
        ? `Then the retry of ${time} starts, unless the stopped run may have done its work`
        : `Then a backfill starts the run of ${time} at once`;
    return `${then}. To cancel it: ${cancelCommand(object, backfill.id)}`;
  }
  const next = forecastsOf(seen, now, 1).find(({ source }) => source === "Schedule");
  const isOff = suspensionOf(object, now) !== undefined && !isPaused(object.spec, ledger);
  if (isOff && goesOnElsewhere(object)) return `It is suspended here, but ${withoutUs(object)}.`;
  // Another cluster may have a request that waits.
  const which = isInFleet(object) ? "scheduled run of the fleet" : "run";
  // Only the status has the next time of a cluster that stands back.
  const at = isInFleet(object) ? parseTime(object.status?.nextScheduleTime) : next?.at;
  if (at) return `The next ${which} starts at ${shownJobTime(object, at)}.`;
  if (next !== undefined && !isIdle) return `The next run starts ${forecastText(next, now)}.`;
  return isIdle ? "No run starts next, because it is suspended." : "No run starts next.";
}
