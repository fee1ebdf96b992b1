/** `lockedcron status`, and its wide form: next times, lock, conditions, runs, decisions. */
import { decisionsOf } from "../../api/decisions.ts";
import type { Job, JobTemplate, LockedCronJob } from "../../api/types.ts";
import { readAllowed } from "../../client/cluster/records.ts";
import { jobTime } from "../../client/time/local.ts";
import { removalAdvice } from "../../client/text/exit.ts";
import { readTemplate } from "../../client/facts/template.ts";
import { hasLog } from "../../domain/history/container-log.ts";
import type { Surroundings } from "../../client/forecast/forecast.ts";
import { overlapText } from "../../client/text/overlap.ts";
import { recentRuns } from "../../client/facts/recent.ts";
import { backfillsWithOwnRun } from "../../client/facts/requested-runs.ts";
import { endSentence, furtherJobWord } from "../../client/view/run-text.ts";
import { conditionOf } from "../../domain/objects/conditions.ts";
import { hasInheritedTimes } from "../../domain/schedule/spec.ts";
import { confirmedJobs } from "../../domain/history/doubt.ts";
import { viewOf } from "../../domain/job/job.ts";
import { triggeredJob } from "../../domain/ledger/run-kind.ts";
import { oldestWaiting } from "../../domain/status/oldest-waiting.ts";
import { isPaused } from "../../domain/suspend/pause.ts";
import { imagesOf, withReference } from "../../domain/takeover/reference.ts";
import {
  podsOfJob,
  podTrouble,
  RETRY_LIMITS,
  terminationMessageIn,
  whyPodsAreGone,
  type Found,
} from "../../domain/job/pods.ts";
import type { Presence } from "../../client/view/presence.ts";
import { parseWritten } from "../../client/facts/schedule.ts";
import { waitingTries } from "../../client/facts/runs.ts";
import type { Seen } from "../../client/facts/records.ts";
import { waitingTriggers, whyWaiting } from "../../client/view/waiting.ts";
import { doubtsIn } from "../../domain/schedule/index.ts";
import { inWords, movesInWords } from "../../client/text/schedule.ts";
import { mayLag, startsOfJobs, withStarts } from "../../client/view/starts.ts";
import { stateOf, offered } from "../../client/view/state.ts";
import type { JobFacts } from "../../client/view/statement.ts";
import { isSuspendedForGood, suspensionOf, untilAndWhy } from "../../domain/suspend/suspension.ts";
import { ago, parseTime, rfc3339 } from "../../base/text.ts";
import {
  activeIn,
  goesOnElsewhere,
  membersText,
  otherRuns,
  passedTo,
  standsBack,
} from "../../client/advice/fleet.ts";
import { historyIn } from "../../kube/history.ts";
import {
  withCluster,
  lockedCronJobs,
  scheduleText,
  table,
  type Cluster,
} from "../cluster/cluster.ts";
import { jobsOf } from "../cluster/jobs.ts";
import { lateStartWarner } from "../cluster/late-start.ts";
import { readSurroundings } from "../cluster/surroundings.ts";
import { onClocks } from "./next/index.ts";
import { readSlotRows, SLOTS_HEAD } from "../cluster/slots.ts";
import { podsOf, warningsIn } from "../cluster/pods.ts";
import { absenceText, isMissing, presenceFor, workingReplicas } from "../cluster/presence.ts";
import type { Call, CommandSpec, ExitCode, Io } from "../framework/command.ts";
import { CLUSTER, NAME } from "../framework/flags.ts";
import { commandFor } from "../../client/text/reader.ts";
import { commandOf, type Action } from "../../client/advice/actions.ts";
import { toldBy } from "../../client/view/problem.ts";
import { ConditionType, Reason } from "../../api/reasons.ts";
import { withRepairs } from "../../client/view/held-up.ts";
import { headlineOf } from "../../client/view/headline.ts";
import { lastDueTime } from "../../client/facts/moved.ts";
import { whyLogIsLost } from "./log-advice.ts";
import { refusalOfRetry, whyStuck } from "./retry-advice.ts";
import { describeShort } from "./status-short.ts";
import {
  actionRows,
  behindNote,
  nextRunText,
  openTimesSection,
  pausesSection,
  requestsSection,
  section,
  skipsSection,
  type Refusals,
} from "./status-sections.ts";

const LAST_RUNS = 10;

const OPERATOR: Readonly<Record<Presence, string>> = {
  active: "active",
  absent: "not active, so this status may be old",
  unanswered: "does not answer, so this status may be old",
  unknown: "not known, because you cannot list its Leases",
};

export const status: CommandSpec = {
  example: "lockedcron status report --namespace team",
  details:
    "On a terminal, it shows the state of the job, the causes and the commands for them, the next run, open requests and the last runs. Times are in the job's zone.\n\nWith -o wide, and in a pipe, it shows the next run, the next five scheduled times, the lock, the conditions, the last runs, and who holds the slots of its semaphores. The decisions say why the operator started a run or did not.",
  operand: NAME,
  flags: [
    {
      name: "output",
      short: "o",
      value: "short|wide|json",
      help: "The summary, all facts as text, or the status as JSON.",
      fallback: "short on a terminal, otherwise wide",
      oneOf: ["short", "wide", "json"],
    },
    ...CLUSTER,
  ],
  run: withCluster(showStatus),
};

async function showStatus(cluster: Cluster, call: Call, io: Io): Promise<ExitCode> {
  const { client, namespace } = cluster;
  const [name = ""] = call.operands;
  const object = withReference(await client.get(lockedCronJobs, { namespace, name }));
  const presence = presenceFor(object, await workingReplicas(cluster), io.now());
  const { output = io.isTerminal ? "short" : "wide" } = call.values;
  if (output === "json") {
    if (isMissing(presence)) io.error(absenceText(presence, "This status may be old."));
    await io.out(`${JSON.stringify(object.status ?? {}, null, 2)}\n`);
    return 0;
  }
  const [ofJobs, ofPods, warnings, slots] = await Promise.all([
    jobsOf(client, object),
    podsOf(client, object),
    warningsIn(client, namespace),
    readSlotRows(client, object),
  ]);
  const found = { jobs: ofJobs, pods: ofPods, warnings };
  const starts = mayLag(object, io.now()) ? startsOfJobs(object, found.jobs) : [];
  const current = withStarts(object, starts);
  const state = stateOf(current, found, io.now(), presence);
  const refusalsOf = async (actions: readonly Action[]): Promise<Refusals> => {
    const refusals = new Map<string, string | undefined>();
    for (const action of actions)
      refusals.set(
        commandOf(current, action),
        action.verb === "logs"
          ? await whyLogIsLost(cluster, current, found, action)
          : (whyStuck(current, action) ??
              (await refusalOfRetry({ ...cluster, name }, action, io.now()))),
      );
    return refusals;
  };
  const { named, ledger } = await readSurroundings(client, current);
  const hasFailed = current.status?.lastResult === "Failed";
  const template = hasFailed ? await readTemplate(client, current) : undefined;
  if (output === "short") {
    // Only the History shows a period that was done twice.
    const { past } = current.status?.openTimes ? await readAllowed(client, current, historyIn) : {};
    const facts = {
      object: current,
      ledger,
      ...(past && { past }),
      state,
      now: io.now(),
      named,
      template,
    };
    const { statements } = headlineOf(facts, state, facts.now, named);
    await io.out(
      describeShort(facts, await refusalsOf(statements.flatMap((one) => one.actions)), found),
    );
  } else {
    const refusals = await refusalsOf(
      actionsOf({ object: current, ledger, state, now: io.now(), named }),
    );
    await io.out(
      describe(current, { ...found, refusals, named, ledger }, io.now(), presence, slots) +
        removalNote({ object: current, ledger }, template),
    );
  }
  // `retry` warns too, but its run starts at once.
  const oldest = current.status?.openTimes?.oldest;
  if (oldest !== undefined) await lateStartWarner(cluster, io)(current, parseTime(oldest));
  return 0;
}

/** The pod is gone, and only the ledger says why. */
function removalNote({ object, ledger }: Seen, template: JobTemplate | undefined): string {
  if (object.status?.lastResult !== "Failed") return "";
  const run = recentRuns({ object, ledger }).findLast(({ outcome }) => outcome === "Failed");
  return run && removalAdvice(run, template) ? `\n${endSentence(object, run, template)}\n` : "";
}

export function describe(
  object: LockedCronJob,
  found: Found & Surroundings & { refusals?: Refusals },
  now: number,
  presence: Presence = "unknown",
  slots: readonly string[][] = [],
): string {
  const { status: told = {} } = object;
  const [others, back] = [otherRuns(object), standsBack(object)];
  const state = stateOf(object, found, now, presence);
  const { ledger, named } = found;
  const facts = table(factRows({ object, ledger, state, now, named }, presence));
  const actions = actionRows(
    object,
    actionsOf({ object, ledger, state, now, named }),
    found.refusals,
  );
  return [
    behindNote(object) + facts,
    actions.length === 0 ? "" : section("Actions", actions),
    openTimesSection(object),
    section("Next", nextRows(object, now)),
    back === undefined ? "" : `  This cluster starts none of them: ${back}.\n`,
    pausesSection({ object, ledger }, now),
    skipsSection(object),
    section(
      "Conditions",
      (told.conditions ?? []).map((c) => [c.type, c.status, c.reason, c.message]),
    ),
    section("Runs", runRows({ object, ledger }, found, now), ["NAME", "STATE", "CREATED", "WHY"]),
    (told.active ?? []).length > 0
      ? `  To stop a run: ${commandFor(object.metadata, "stop")}\n`
      : "",
    others === undefined ? "" : `  ${others}.\n`,
    requestsSection(object),
    slots.length === 0 ? "" : section("Slots", slots, SLOTS_HEAD),
    section(
      "Decisions",
      decisionsOf(told)
        .toReversed()
        .map((d) => [d.time, d.scheduledTime, d.decision, d.reason, d.message]),
      ["DECIDED AT", "SCHEDULED FOR", "DECISION", "REASON", "MESSAGE"],
    ),
  ].join("");
}

/** For the problems, and for what the operator says of the job and of the runs that wait. */
function actionsOf(facts: JobFacts): Action[] {
  const { object, state } = facts;
  const { problems } = state;
  const told = [conditionOf(object, "Ready") ?? [], object.status?.waiting ?? []].flat();
  const isOld = problems[0]?.effect === "Unattended";
  const all = [...problems, ...(isOld ? [] : told.map((one) => toldBy(object, one)))].flatMap(
    (problem) => withRepairs(facts, problem, problem.actions),
  );
  return offered(all, state).filter(
    ({ purpose }, i, actions) => actions.findIndex((one) => one.purpose === purpose) === i,
  );
}

/** From the spec, so they are right also before the operator has seen an edit. */
function wordRows(object: LockedCronJob): string[][] {
  const { spec } = object;
  const parsed = parseWritten(object);
  if (!parsed.ok || (hasInheritedTimes(spec) && !object.status?.resolvedSchedules?.length))
    return [];
  const words = parsed.schedule.resolved.map(({ schedule, timeZone }) =>
    inWords(schedule, timeZone),
  );
  return [
    ["In words:", words.join("; ")],
    ...(spec.businessDays ? [["Business days:", movesInWords(spec.businessDays)]] : []),
    ...doubtsIn(spec).map(({ message }) => ["Warning:", message]),
  ];
}

/** A row without a value is left out. */
function factRows(facts: JobFacts, presence: Presence): string[][] {
  const { object, state, now } = facts;
  const { metadata, spec, status: told = {} } = object;
  const { after, maxActiveRuns, retry, lock, startingDeadlineSeconds: deadline } = spec;
  const resolved = told.resolvedSchedules?.map(
    (one) => `${one.name === undefined ? "" : `${one.name}: `}${one.schedule} (${one.timeZone})`,
  );
  const semaphores = lock?.semaphores?.map(({ name, slots }) => `${name} (slots: ${slots})`);
  const zone = hasInheritedTimes(spec) ? "" : ` (${spec.timeZone ?? "UTC"})`;
  const oldest = oldestWaiting(object);
  return [
    ["Name:", `${metadata.namespace}/${metadata.name}`],
    ["State:", state.clauses.join("; ")],
    ["Next run:", nextRunText(facts)],
    ["Oldest waiting:", oldest && timeAndAge(object, rfc3339(oldest.since), now)],
    ["Fleet:", membersText(object)],
    ["Schedule:", scheduleText(object) + zone],
    ["Resolved:", resolved?.join("; ") || undefined],
    ...wordRows(object),
    ["Warning:", conditionOf(object, ConditionType.ScheduleEditSafe)?.message],
    ["Suspended:", suspendedText(object, now)],
    ["Policy:", spec.concurrencyPolicy ?? "Forbid"],
    ["Overlap:", overlapText(object)],
    [
      "After:",
      after
        ?.map(({ name, require }) => (require === "All" ? `${name} (all runs)` : name))
        .join(", ") || undefined,
    ],
    ["Active runs:", maxActiveRuns && `at most ${maxActiveRuns}`],
    ["Retry:", retry && `up to ${retry.limit + 1} attempts`],
    ["Semaphores:", semaphores?.join(", ") || undefined],
    ["Start deadline:", deadline === undefined ? "none" : `${deadline} s`],
    ...templateRows(spec),
    ["Images:", imagesOf(object) || "-"],
    [
      "Last scheduled:",
      timeAndAge(object, lastDueTime(object), now) +
        movedFrom(object, told.lastScheduleTime, lastDueTime(object)),
    ],
    ["Last success:", timeAndAge(object, told.lastSuccessfulTime, now)],
    ["Last failure:", timeAndAge(object, told.lastFailureTime, now)],
    [
      "Success deadline:",
      isSuspendedForGood(object, now)
        ? undefined
        : told.successDeadline && timeAndAge(object, told.successDeadline.time, now),
    ],
    ["Restored:", told.restore && timeAndAge(object, told.restore.time, now)],
    ["Failures in a row:", String(told.consecutiveFailures ?? 0)],
    ["Lock:", lockText(object)],
    ["Token:", String(told.token ?? 0)],
    ["Time zones:", told.tzdata ?? "-"],
    ["Operator:", OPERATOR[presence]],
  ].filter((row): row is string[] => typeof row[1] === "string");
}

function lockText(object: LockedCronJob): string {
  const { holder, key = "" } = object.status?.lock ?? {};
  if (holder !== undefined) return `held by ${holder} (${key})`;
  const other = activeIn(object);
  return other === undefined ? "free" : `held in cluster ${other}`;
}

function suspendedText(object: LockedCronJob, now: number): string {
  const suspension = suspensionOf(object, now);
  const { name, suspend } = object.status?.cronJob ?? {};
  const by = suspend === true ? `, by CronJob ${name}` : "";
  const where = `${by}${goesOnElsewhere(object) ? ", in this cluster" : ""}`;
  if (suspension !== undefined)
    return `yes${untilAndWhy(suspension, (ms) => jobTime(object, ms))}${where}`;
  return isPaused(object.spec, object.status) ? "yes, after failures" : "no";
}

/** The Jobs, the newest first, after the runs that have none: not yet, or not any more. */
function runRows({ object, ledger }: Seen, found: Found, now: number): string[][] {
  const { status } = object;
  const withoutJob = (status?.active ?? []).filter(
    ({ name }) => !found.jobs.some(({ metadata }) => metadata.name === name),
  );
  const waits = (job?: string): string | undefined => whyWaiting(object, job)?.message;
  const waiting = (job: string, what: string): string[] => [
    job,
    "Waiting",
    "-",
    [what, waits(job)].filter(Boolean).join("; "),
  ];
  const due = status?.waiting?.find(({ job }) => job === undefined);
  return [
    ...waitingTries({ object }).map(({ job, tick }) =>
      waiting(job, `${furtherJobWord(object)} of the run of ${jobTime(object, tick)}`),
    ),
    ...backfillsWithOwnRun({ object, ledger }, now)
      .toReversed()
      .map(({ job, next }) => waiting(job, `runs ${jobTime(object, next)} again`)),
    ...waitingTriggers({ object })
      .toReversed()
      .map(({ id }) => {
        const [job, there] = [triggeredJob(object.metadata.name, id), passedTo(object, id)];
        const what = "requested by lockedcron trigger";
        return there === undefined
          ? waiting(job, what)
          : [job, "Forwarded", "-", `${what}; it started in cluster ${there}`];
      }),
    ...(due === undefined
      ? []
      : [
          [
            "-",
            "Waiting",
            "-",
            `run ${jobTime(object, parseTime(due.scheduledTime))}; ${due.message}`,
          ],
        ]),
    ...withoutJob.map(({ name, uid }) => {
      const why = podTrouble(found, name, now) ?? (uid === undefined ? waits(name) : undefined);
      return [name, uid === undefined ? "Waiting" : "Job deleted", "-", why ?? ""];
    }),
    ...found.jobs
      .toSorted((a, b) => b.metadata.creationTimestamp.localeCompare(a.metadata.creationTimestamp))
      .slice(0, LAST_RUNS)
      .map((job) => rowOf(object, job, found, now)),
  ];
}

/** The run of a complete Job has failed if its pod was told to stop. */
function doubtAbout(object: LockedCronJob, job: string): string {
  if (confirmedJobs(object).includes(job)) return "confirmed as done";
  const isInDoubt = decisionsOf(object.status).some(
    (one) => one.job === job && one.reason === Reason.MayHaveFinished,
  );
  return isInDoubt ? `its run is in doubt (${Reason.MayHaveFinished})` : "";
}

function rowOf(object: LockedCronJob, job: Job, found: Found, now: number): string[] {
  const { name, creationTimestamp } = job.metadata;
  const { outcome, failure = "" } = viewOf(job);
  const age = ago(creationTimestamp, now);
  const message = terminationMessageIn(found, name);
  const said = message && `termination message: ${JSON.stringify(message)}`;
  const why = (...parts: (string | false | undefined)[]): string =>
    parts.filter(Boolean).join("; ");
  if (outcome === "Complete") return [name, outcome, age, why(doubtAbout(object, name), said)];
  const trouble = why(
    podTrouble(found, name, now) ?? (!RETRY_LIMITS.includes(failure) && failure),
    said,
  );
  if (outcome === "Failed") {
    const pods = podsOfJob(found, name);
    const log = pods.some(hasLog) && `log: ${commandFor(object.metadata, "logs", "--run", name)}`;
    return [name, outcome, age, why(trouble, pods.length === 0 ? whyPodsAreGone(job) : log)];
  }
  if (job.metadata.deletionTimestamp !== undefined) return [name, "Stopping", age, trouble];
  return conditionOf(job, "Suspended")?.status === "True"
    ? [name, "Suspended", age, trouble || "spec.suspend of the Job is true"]
    : [name, "Running", age, trouble];
}

function nextRows(object: LockedCronJob, now: number): string[][] {
  const parsed = parseWritten(object);
  const { nextScheduleTimes = [], movedTimes = [], skips = [] } = object.status ?? {};
  const moved = movedTimes.slice(-nextScheduleTimes.length);
  return nextScheduleTimes.map((time, i) => [
    ...(parsed.ok ? onClocks(parsed.schedule, Date.parse(time)) : [time]),
    ago(time, now) +
      movedFrom(object, moved[i]?.scheduledTime, time) +
      (skips.some(({ scheduledTime }) => scheduledTime === (moved[i]?.scheduledTime ?? time))
        ? ", skipped"
        : "") +
      (suspensionOf(object, Date.parse(time)) ? ", during a pause" : ""),
  ]);
}

const movedFrom = (
  object: LockedCronJob,
  scheduled: string | undefined,
  due: string | undefined,
): string =>
  scheduled === undefined || scheduled === due
    ? ""
    : `, moved from ${jobTime(object, parseTime(scheduled))}`;

function templateRows(spec: LockedCronJob["spec"]): string[][] {
  const {
    jobTemplate,
    successfulJobsHistoryLimit: good = 3,
    failedJobsHistoryLimit: bad = 1,
  } = spec;
  if (jobTemplate === undefined) return [["Template:", `of CronJob ${spec.cronJobRef?.name}`]];
  const { parallelism = 1, completions } = jobTemplate.spec as {
    parallelism?: number;
    completions?: number;
  };
  return [
    ["Jobs kept:", `${good} successful, ${bad} failed`],
    ["Pods of a Job:", `completions ${completions ?? 1}, parallelism ${parallelism}`],
  ];
}

function timeAndAge(object: LockedCronJob, time: string | undefined, now: number): string {
  return time === undefined ? "-" : `${jobTime(object, parseTime(time))} (${ago(time, now)})`;
}
