/** `lockedcron logs`: what the containers of one run have written. */
import { isExternal } from "../../../domain/ledger/run-kind.ts";
import { setTimeout as sleep } from "node:timers/promises";
import type { Job, LockedCronJob } from "../../../api/types.ts";
import { readTemplate } from "../../../client/facts/template.ts";
import { needsLookup, runNamed } from "../../../client/periods/named-run.ts";
import { LOG_RIGHTS, whyNotKept } from "../../../domain/history/container-log.ts";
import { tailOf } from "../../../domain/history/failed-log.ts";
import type { FailedLog } from "../../../domain/formats/history.ts";
import { viewOf } from "../../../domain/job/job.ts";
import { triggeredJob } from "../../../domain/ledger/run-kind.ts";
import { hasStarted } from "../../../domain/ledger/lines.ts";
import { runsOfLines, type PastRun } from "../../../domain/formats/past-run.ts";
import { waitingTriggers, whyWaiting, waitText } from "../../../client/view/waiting.ts";
import type { Seen } from "../../../client/facts/records.ts";
import { pendingRuns } from "../../../client/view/awaited.ts";
import { formatInstant, parseInstant } from "../../../domain/schedule/index.ts";
import { ago, parseTime } from "../../../base/text.ts";
import {
  activeIn,
  askThere,
  here,
  isInFleet,
  newestRun,
  noFleet,
  otherRuns,
  passedTo,
} from "../../../client/advice/fleet.ts";
import { hasReason } from "../../../kube/errors.ts";
import { withCluster, type Cluster } from "../../cluster/cluster.ts";
import { jobsOf } from "../../cluster/jobs.ts";
import {
  quote,
  type Call,
  type CommandSpec,
  type ExitCode,
  type Io,
} from "../../framework/command.ts";
import { historyOf } from "../../cluster/records.ts";
import { followLogs, printLogs, whyLogIsGone, whyNoLog } from "./output.ts";
import { CLUSTER, NAME, RUN } from "../../framework/flags.ts";
import { commandFor } from "../../../client/text/reader.ts";

/** How often to look whether a run has started, ms. */
const LOOK_MS = 1_000;

/** A run that has a Job, or had one. */
interface Run {
  job: string;
  tick: number | undefined;
  token: number;
  outcome: string | undefined;
  startedAt: number;
  endedAt: number | undefined;
  /** Absent once the Job is deleted. */
  stored?: Job;
}

interface Known extends Seen {
  /** The newest comes last. */
  runs: readonly Run[];
  past: readonly PastRun[];
  /** Of failed runs, if the operator keeps them. */
  logs: readonly FailedLog[];
}

export const logs: CommandSpec = {
  example: "lockedcron logs report --namespace team --follow",
  details: `Prints the log of the newest run, with all its pods and containers. When the pods are deleted, it prints the last lines of a failed or stopped run. For this, the operator needs --keep-failed-logs.

Unlike in kubectl, --previous means the run before, and not the container before its restart.`,
  operand: NAME,
  flags: [
    { ...RUN, fallback: "the newest run" },
    { name: "previous", help: "Print the log of the run before the newest one." },
    {
      name: "follow",
      short: "f",
      help: "Wait for a run that is queued, and continue until its Job has ended.",
    },
    {
      name: "tail",
      value: "N",
      range: [0, 999_999_999],
      help: "Print only the last N lines of each container, and with --follow the new ones.",
      fallback: "all lines",
    },
    ...CLUSTER,
  ],
  problems: ({ values, switches }) =>
    values.run !== undefined && switches.has("previous")
      ? ["--run and --previous exclude each other. Give one of them"]
      : [],
  run: withCluster(async (cluster, call, io) => {
    try {
      return await logsOfRun(cluster, call, io);
    } catch (error) {
      if (!hasReason(error, "Forbidden")) throw error;
      throw new Error(`${error.message}. ${LOG_RIGHTS}`, { cause: error });
    }
  }),
};

async function logsOfRun(cluster: Cluster, typed: Call, io: Io): Promise<ExitCode> {
  const call = await withRunNamed(cluster, typed, io.now());
  const known = await look(cluster, call, io);
  const run = choose(known, call);
  if (call.values.run === undefined) warnOfNewer(known, run, io);
  if (run.outcome === "Missed") {
    const { reason } = known.past.findLast(({ job }) => job === run.job) ?? {};
    throw new Error(`Job ${run.job} has no log, because it did not start: ${reason}`);
  }
  const isActive = run.outcome === undefined;
  const print = isActive && call.switches.has("follow") ? followLogs : printLogs;
  const tail = call.values.tail === undefined ? undefined : Number(call.values.tail);
  if (await print(cluster, run.job, io, tail)) return 0;
  if (!isActive) return recordedEnd(cluster, known, run, io, tail);
  const why = await whyNoLog(cluster, run.job, io);
  io.error(`Job ${run.job} has no log yet: ${why}\n--follow waits for it.\n`);
  return 1;
}

async function withRunNamed(cluster: Cluster, call: Call, now: number): Promise<Call> {
  const { run: text } = call.values;
  if (text === undefined || !needsLookup(text)) return call;
  const known = await read(cluster, call);
  const runs = [...known.runs, ...known.past].map(({ tick, outcome }) => ({
    tick,
    state: outcome,
  }));
  const run = runNamed(known, text, now, () => [...pendingRuns(known, now), ...runs]);
  return { ...call, values: { ...call.values, run } };
}

/** People ask for the newest run, and another cluster of the fleet has a newer one. */
function warnOfNewer({ object, runs }: Known, { job }: Run, io: Io): void {
  const newest = newestRun(object);
  const last = parseTime(object.status?.lastScheduleTime);
  const isOlder = activeIn(object) !== undefined || runs.every(({ tick = 0 }) => tick < last);
  if (newest !== undefined && isOlder) {
    io.error(`Job ${job} is an older run. ${newest.text}. ${askThere(newest.cluster)}.\n`);
  } else if (hasLaterToken(object, runs)) {
    io.error("Another cluster of the fleet may have a newer run. To ask it, add --context.\n");
  }
}

/** Each run of the fleet raises the token, also one on request. */
const hasLaterToken = (object: LockedCronJob, runs: readonly Run[]): boolean =>
  isInFleet(object) && (object.status?.token ?? 0) > (runs.at(-1)?.token ?? 0);

/** With --follow, waits for a run that is queued and has no Job yet. */
async function look(cluster: Cluster, call: Call, io: Io): Promise<Known> {
  const { values, switches } = call;
  const waits = switches.has("follow") && !switches.has("previous");
  let told = "";
  for (;;) {
    const known = await read(cluster, call);
    if (!waits) return known;
    const job =
      values.run === undefined ? startingJob(known) : queuedJob(known, values.run, io.now());
    if (job === undefined) return known;
    refuseToWait(known.object, job);
    const why = waitText(known.object, whyWaiting(known.object, job));
    const what = values.run === undefined ? "the next run" : `Job ${job}`;
    const text = `Waiting for ${what} to start${why === undefined ? "." : `: ${why}`}\n`;
    if (text !== told) io.error(text);
    told = text;
    await sleep(LOOK_MS);
  }
}

/** @throws when the requested run never gets a Job in this cluster */
function refuseToWait(object: LockedCronJob, job: string): void {
  const asked = waitingTriggers({ object }).find(
    ({ id }) => triggeredJob(object.metadata.name, id) === job,
  );
  const there = asked && passedTo(object, asked.id);
  const why = there && `the requested run starts in cluster ${there}. ${askThere(there)}`;
  const never = why ?? noFleet(object);
  if (never !== undefined) throw new Error(never);
}

async function read(cluster: Cluster, { operands: [name = ""] }: Call): Promise<Known> {
  const { object, ledger, logs, runs: lines } = await historyOf({ ...cluster, name });
  const past = runsOfLines(lines);
  const runs = new Map<string, Run>();
  for (const { job, tick, token = 0, outcome, startedAt, seconds = 0 } of past) {
    const endedAt = startedAt === undefined ? undefined : startedAt + seconds * 1000;
    if (job !== undefined)
      runs.set(job, { job, tick, token, outcome, startedAt: startedAt ?? tick, endedAt });
  }
  for (const stored of await jobsOf(cluster.client, object)) {
    const {
      name: job,
      createdAt,
      tick = createdAt,
      token = 0,
      outcome,
      finishedAt,
    } = viewOf(stored);
    runs.set(job, { job, tick, token, outcome, startedAt: createdAt, endedAt: finishedAt, stored });
  }
  // A Job that the operator has not created has no token. It follows the runs that started before it.
  const all = [...runs.values()];
  const orderOf = ({ token, outcome = "", startedAt }: Run): number =>
    token === 0 && hasStarted({ outcome })
      ? Math.max(0, ...all.map((one) => (one.startedAt <= startedAt ? one.token : 0))) + 0.5
      : token;
  const sorted = all.toSorted((a, b) => orderOf(a) - orderOf(b) || a.startedAt - b.startedAt);
  return { object, ledger, past, logs, runs: sorted };
}

/** If no run is active: the Job of one that has been requested or claimed. */
function startingJob({ object, runs }: Known): string | undefined {
  if (runs.some(({ outcome }) => outcome === undefined)) return undefined;
  const asked = waitingTriggers({ object })[0]?.id;
  const claimed = object.status?.active?.filter(({ uid }) => uid === undefined) ?? [];
  const awaited = claimed.map(({ name }) => name);
  if (asked !== undefined) awaited.push(triggeredJob(object.metadata.name, asked));
  return awaited.find((name) => !runs.some(({ job }) => job === name));
}

/** The Job that the run of --run still waits for. */
function queuedJob(known: Known, wanted: string, now: number): string | undefined {
  const time = parseInstant(wanted);
  const run = pendingRuns(known, now).find(({ job, tick }) => job === wanted || tick === time);
  return known.runs.some(({ job }) => job === run?.job) ? undefined : run?.job;
}

function choose({ object, runs, past }: Known, { values, switches }: Call): Run {
  const { name } = object.metadata;
  const { run: wanted } = values;
  if (wanted === undefined) {
    const run = runs.at(switches.has("previous") ? -2 : -1);
    if (run !== undefined) return run;
    throw new Error(
      runs.length === 0
        ? whyNoRun(object)
        : `${name} has run only once${here(object)}. Its log: ${commandFor(object.metadata, "logs")}`,
    );
  }
  const tick = parseInstant(wanted);
  const run = runs.findLast((one) => one.job === wanted || one.tick === tick);
  if (run !== undefined) return run;
  const missed = past.findLast((one) => one.tick === tick);
  if (missed !== undefined && isExternal(missed))
    throw new Error(
      `the log of that run is gone, because Job ${missed.job} was deleted and created again`,
    );
  const text =
    missed === undefined
      ? `--run: ${quote(wanted)} is no run of ${name}${here(object)}. ${commandFor(object.metadata, "history")} lists its runs. Write the name of a Job, or a day or a scheduled time`
      : `the run of ${wanted} has no log, because it did not start${here(object)}: ${missed.outcome}, ${missed.reason}`;
  throw new Error([text, otherRuns(object)].filter(Boolean).join(". "));
}

function whyNoRun(object: LockedCronJob): string {
  const { metadata } = object;
  const newest = newestRun(object);
  const none = `${metadata.name} has not run${here(object)} yet`;
  if (newest !== undefined) return `${none}. ${newest.text}. ${askThere(newest.cluster)}`;
  if (hasLaterToken(object, [])) return `${none}. ${otherRuns(object)}`;
  // A restore can lose both the Job and its history. A trigger would then do the work twice.
  const last = object.status?.lastScheduleTime;
  if (last !== undefined && !isInFleet(object)) {
    return `${metadata.name} started the run of ${last}, but has no Job or history of it. For details: ${commandFor(metadata, "status")}`;
  }
  return `${none}. ${noFleet(object) ?? `To start a run now: ${commandFor(metadata, "trigger")}`}`;
}

/** No pod has a log. */
async function recordedEnd(
  cluster: Cluster,
  { object, logs, past }: Known,
  run: Run,
  io: Io,
  tail?: number,
): Promise<ExitCode> {
  const { job, endedAt, outcome, stored } = run;
  const since =
    endedAt === undefined
      ? ""
      : ` The run ended at ${formatInstant(endedAt)} (${ago(formatInstant(endedAt), io.now())} ago).`;
  io.error(`${await whyLogIsGone(cluster, job, io)}.${since}\n`);
  const log = logs.find((one) => one.job === job);
  if (log?.eviction !== undefined) io.error(`Its ${log.eviction}.\n`);
  if (log !== undefined && log.container !== "") {
    io.error(`The operator has kept the last lines of container ${log.container}:\n`);
    await io.out(tailOf(log, tail));
    return 0;
  }
  const { reason, exitReason } = past.findLast((one) => one.job === job) ?? {};
  const { spec } = stored ?? (await readTemplate(cluster.client, object)) ?? {};
  const facts = { job, outcome, reason, exitReason, spec, hasJob: stored !== undefined, logs };
  for (const line of whyNotKept(facts)) io.error(`${line}\n`);
  return 1;
}
