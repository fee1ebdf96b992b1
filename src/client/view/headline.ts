/** The state of a job in a few words, and its causes in sentences that are made of facts. */
import { Reason } from "../../api/reasons.ts";
import { duration, parseTime } from "../../base/text.ts";
import { hasStarted, isResolution, isSkippedByPerson } from "../../domain/ledger/lines.ts";
import { hasAllLines } from "../../domain/periods/uncounted.ts";
import { Refusal } from "../../domain/requests/change.ts";
import { isDone, isOpenState, outcomesOf } from "../../domain/history/outcome.ts";
import { openCount } from "../../domain/requests/open-times-status.ts";
import { ALL_TIME } from "../../domain/formats/span.ts";
import type { PastRun } from "../../domain/formats/past-run.ts";
import { countsForHealth } from "../../domain/ledger/health.ts";
import type { WaitingStatus } from "../../api/status.ts";
import { writtenTimes } from "../facts/schedule.ts";
import { isManual } from "../../domain/schedule/index.ts";
import { conditionOf } from "../../domain/objects/conditions.ts";
import { NO_WAIT } from "../../domain/status/oldest-waiting.ts";
import { isHeldBack, suspendedCronJob } from "../../domain/takeover/reference.ts";
import type { Readable } from "../facts/records.ts";
import { shownJobTime } from "../time/local.ts";
import { TRIGGER, type Action } from "../advice/actions.ts";
import { actionsFor } from "../advice/table.ts";
import { activeIn, goesOnElsewhere, here, isInFleet, lastIn, standsBack } from "../advice/fleet.ts";
import type { SeenNamed } from "../forecast/forecast.ts";
import { isAccountedFor, periodRows, type PeriodRow } from "../periods/rows.ts";
import { isUnderWay } from "../periods/row.ts";
import { furtherPauseStatements, heldStatements } from "./pauses.ts";
import { blockersFor } from "./held-up.ts";
import { causeOfWait } from "./waiting.ts";
import { toldBy } from "./problem.ts";
import { isLeftByChoice } from "../../domain/status/problems/undone.ts";
import { ProblemReason } from "../../api/problem-reasons.ts";
import { rowsText } from "../periods/proof.ts";
import { recentRuns, startedRuns } from "../facts/recent.ts";
import { runName } from "./run-text.ts";
import { offered, otherClusters, type State } from "./state.ts";
import {
  asSentence,
  endStatement,
  openTimesText,
  problemStatement,
  waitStatement,
  type JobFacts,
  type Statement,
} from "./statement.ts";

export type { Statement };

export interface Headline {
  readonly tone: "Problem" | "Running" | "Waiting" | "Idle" | "Healthy";
  /** Such as `Failed`, `3 runs not done`, `Running`, `Suspended` or `Up to date`. */
  readonly title: string;
  /** The most important one first. */
  readonly statements: readonly Statement[];
}

/** The result of `unprovenRows`. It is asked for only if nothing else speaks against "Up to date". */
export type Unproven = () => readonly PeriodRow[] | undefined;

export function headlineOf(
  seen: Readable,
  state: State,
  now: number,
  named?: SeenNamed,
  unproven: Unproven = () => unprovenRows(seen, now),
): Headline {
  const facts = { ...seen, state, now, named };
  const problem = problems(facts);
  // The rest of the status is old.
  if (state.problems[0]?.effect === "Unattended") {
    const open = seen.object.status?.openTimes?.count
      ? [plain(ProblemReason.OpenTimes, openTimesText(seen.object))]
      : [];
    return { ...problem, statements: [...problem.statements, ...open] };
  }
  const current = [problem, running(facts), suspended(facts), waiting(facts)].filter(
    ({ statements }) => statements.length > 0,
  );
  const isQuiet = current.length === 0;
  const [result, ready] = [lastResult(facts, isQuiet, unproven), readiness(facts, isQuiet)];
  const { tone, title } = current[0] ?? (ready.statements.length > 0 ? ready : result);
  const parts = [...current, ...(tone === "Problem" ? [] : [result]), ready];
  const statements = [
    ...parts.flatMap((part) => part.statements),
    ...furtherPauseStatements(facts, now),
    ...inFleet(facts),
  ];
  return {
    tone,
    title,
    statements: statements.map((one) => ({ ...one, actions: offered(one.actions, state) })),
  };
}

const plain = (reason: string, sentence: string, actions: readonly Action[] = []): Statement => ({
  reason,
  sentence,
  actions,
});

/** Where the words of the reason are too long for a badge, or unclear. */
const TITLES: Readonly<Record<string, string>> = {
  [Reason.SuccessDeadlineMissed]: "Deadline missed",
  [Reason.PausedAfterFailures]: "Paused by failures",
  [Reason.UnparseableSchedule]: "Invalid schedule",
  [Reason.UpstreamFailed]: "Blocked",
  [Reason.PodsPending]: "Pod cannot start",
  [Reason.CreateRefused]: "Job refused",
  [ProblemReason.Repeated]: "Done twice",
  [ProblemReason.UnknownSpan]: "In doubt",
  [ProblemReason.LastTimeNotDone]: "Scheduled run not done",
  [Reason.NeverFires]: "No further runs",
  [Reason.UpstreamRetired]: "No further runs",
};

/** `CronJobNotFound` becomes `CronJob not found`. */
const titleOf = (reason: string): string =>
  TITLES[reason] ??
  reason.replaceAll(/(?<=[a-z])(?<!Cron)[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);

function problems(facts: JobFacts): Headline {
  const { object, state } = facts;
  const { reason = "" } = state.problems[0] ?? {};
  const { consecutiveFailures: failures = 0, openTimes } = object.status ?? {};
  const counted: Readonly<Record<string, string>> = {
    Failed: failures > 1 ? `Failed ${failures} times` : "Failed",
    OpenTimes: openTimes?.count === 1 ? "1 run not done" : `${openTimes?.count} runs not done`,
  };
  const title =
    counted[reason] ?? titleOf(reason === state.block?.reason ? Reason.PodsPending : reason);
  // A run that may have finished is also the last failure.
  const same = Map.groupBy(
    state.problems.map((problem) => problemStatement(facts, problem)),
    ({ sentence }) => sentence,
  );
  const statements = [...same.values()].flatMap((group) =>
    group[0] ? { ...group[0], actions: group.flatMap(({ actions }) => actions) } : [],
  );
  return { tone: "Problem", title, statements };
}

/** With Allow, there may be 250. */
const MOST_ACTIVE = 3;

function running(facts: JobFacts): Headline {
  const {
    object,
    state: { block, troubles },
    now,
  } = facts;
  const runs = startedRuns(facts).filter(({ job }) => job !== block?.job);
  const named = runs
    .toSorted((a, b) => Number(!troubles.get(a.job)) - Number(!troubles.get(b.job)))
    .slice(0, MOST_ACTIVE);
  const statements = named.map((run): Statement => {
    const { job, startedAt, isEnding } = run;
    const details = troubles.get(job);
    const is =
      startedAt === undefined
        ? "is active"
        : `has been active for ${duration(Math.max(0, now - startedAt))}`;
    const text = isEnding
      ? "is being stopped"
      : `${is}${details ? ", and its pod has a problem" : ""}`;
    const actions = actionsFor(object, { reason: "Slow", job }).filter(
      ({ verb }) => verb !== "stop" || !isEnding,
    );
    return {
      ...plain("Running", `${runName(object, run)} ${text}.`, actions),
      details,
      needsDetails: true,
    };
  });
  if (runs.length > MOST_ACTIVE)
    statements.push(plain("Running", `${runs.length} runs are active in all.`));
  if (runs.length > 1) return { tone: "Running", title: `${runs.length} running`, statements };
  if (conditionOf(object, "Ready")?.reason === Reason.JobSuspended)
    return { tone: "Waiting", title: titleOf(Reason.JobSuspended), statements };
  return { tone: "Running", title: runs[0]?.isEnding ? "Stopping" : "Running", statements };
}

function suspended(facts: JobFacts): Headline {
  const { object, now } = facts;
  const title = goesOnElsewhere(object) ? "Suspended here" : "Suspended";
  const ready = conditionOf(object, "Ready");
  // To resume a template would start its work, such as a restore.
  if (isHeldBack(object) || (ready?.reason === Reason.OnRequest && suspendedCronJob(object)))
    return { tone: "Idle", title, statements: [] };
  const [first, ...others] = heldStatements(facts, now);
  const details = ready?.reason === Reason.Suspended ? ready.message : undefined;
  return { tone: "Idle", title, statements: first ? [{ ...first, details }, ...others] : [] };
}

const isProblem = ({ state }: JobFacts, reason: string): boolean =>
  state.problems.some((problem) => problem.reason === reason);

function waiting(facts: JobFacts): Headline {
  const waits = (facts.object.status?.waiting ?? []).filter(
    ({ reason, source }) => !(source === "Schedule" && NO_WAIT.includes(reason)),
  );
  // The request passes that time once the schedule has started it, so the two are one run.
  const isOfScheduledRun = ({ reason, scheduledTime }: WaitingStatus): boolean =>
    reason === Reason.ScheduleGoesFirst &&
    waits.some((one) => one.source === "Schedule" && one.scheduledTime === scheduledTime);
  const statements = waits
    .filter((wait) => !isProblem(facts, wait.reason) && !isOfScheduledRun(wait))
    .map((wait) => waitStatement(facts, wait));
  const isBlocked = facts.object.status?.waiting?.some(
    (wait) => blockersFor(facts, causeOfWait(wait)).length > 0,
  );
  return { tone: "Waiting", title: isBlocked ? "Blocked" : "Waiting", statements };
}

/** The other parts tell these from newer facts. */
const TOLD: readonly string[] = [Reason.Scheduled, Reason.Suspended, Reason.PodsPending];

/** What only the condition Ready says, such as that the job runs on request. */
function readiness(facts: JobFacts, isQuiet: boolean): Headline {
  const { object } = facts;
  const { reason = Reason.Scheduled, message = "" } = conditionOf(object, "Ready") ?? {};
  const isWait =
    !NO_WAIT.includes(reason) &&
    object.status?.waiting?.some(
      (wait) =>
        wait.reason === reason || (reason === Reason.JobAlreadyActive && wait.on.kind === "Job"),
    );
  const isTold = TOLD.includes(reason) || isProblem(facts, reason) || isWait;
  const told = toldBy(object, { reason, message });
  const actions = told.actions.filter((action) => isQuiet || action !== TRIGGER);
  const statements = isTold ? [] : [problemStatement(facts, { ...told, actions })];
  return { tone: "Idle", title: titleOf(reason), statements };
}

/**
 * The newest scheduled time, and the run that ended last if that says more. Only a list of open times speaks for earlier ones.
 * @param isQuiet no run is active or waits. The list leaves those out
 */
function lastResult(facts: JobFacts, isQuiet: boolean, unproven: Unproven): Headline {
  const { object, ledger } = facts;
  const { lastScheduleTime, lastSuccessfulTime, lastResult: told } = object.status ?? {};
  const past = lastIn(object) === undefined ? recentRuns(facts) : [];
  const times = outcomesOf({ owner: object, ledger, past }, { most: 1 });
  const tick = Math.max(...times.keys());
  const isCounted = (run: PastRun): boolean =>
    run.reason !== Reason.UnknownWork &&
    countsForHealth({ owner: object, ledger, schedule: writtenTimes(object) }, run);
  const [newest, last] = [
    times.get(tick),
    past.findLast((run) => hasStarted(run) && !isResolution(run) && isCounted(run)),
  ];
  const isCurrent = isDone(newest) && tick >= parseTime(lastScheduleTime);
  const isStopped = last !== undefined && times.get(last.tick)?.state === "Stopped";
  const isNews = last && last.tick !== tick && (isStopped || !isDone(newest) || last.tick > tick);
  const runs = [isNews && last, newest?.line]
    .flatMap((run) => run || [])
    .toSorted((a, b) => b.tick - a.tick);
  const statements = runs.map((run): Statement => {
    const mayRetry =
      isQuiet &&
      run === newest?.line &&
      !isManual(object.spec) &&
      ["Failed", "Stopped"].includes(newest.state);
    const retry = { purpose: "retry it", verb: "retry", job: run.job, tick: run.tick };
    return { ...endStatement(facts, run), actions: mayRetry ? [retry] : [] };
  });
  if (lastSuccessfulTime !== undefined && runs.every(({ outcome }) => outcome !== "Succeeded"))
    statements.push(
      plain(
        "Succeeded",
        `The last success was on ${shownJobTime(object, parseTime(lastSuccessfulTime))}.`,
      ),
    );
  if (isQuiet && statements.length > 0) statements.push(...noneOpen(facts));
  const headline = (tone: Headline["tone"], title: string, fallback: string): Headline => ({
    tone,
    title,
    statements: statements.length > 0 ? statements : [plain("NoResult", fallback)],
  });
  const unknown = `No result of a run is known${here(object)}.`;
  if (activeIn(object) !== undefined) return headline("Running", "Running elsewhere", unknown);
  if (standsBack(object) !== undefined) return headline("Idle", "Runs elsewhere", unknown);
  const outcome =
    isStopped && isDone(newest)
      ? "Stopped"
      : (runs.find((run) => hasStarted(run) || isSkippedByPerson(run.reason))?.outcome ?? told);
  // A manual run without its period, or the retry of an older time, does not do the newest one.
  if (outcome === "Succeeded" && newest && isOpenState(newest.state) && !newest.manualJob)
    return isLeftByChoice(object, newest)
      ? headline("Idle", `Scheduled run ${newest.line.outcome.toLowerCase()}`, unknown)
      : headline("Waiting", titleOf(ProblemReason.LastTimeNotDone), unknown);
  if (outcome === "Succeeded")
    return isQuiet && isCurrent && object.status?.openTimes?.since !== undefined
      ? withProof(facts, statements, unproven())
      : headline("Healthy", "Last run succeeded", "The last run succeeded.");
  if (outcome !== undefined)
    return headline("Idle", `Last run ${outcome.toLowerCase()}`, "The last run did not succeed.");
  if (!isQuiet) return { tone: "Idle", title: "Idle", statements };
  const hasRun = (lastScheduleTime ?? lastSuccessfulTime) !== undefined;
  return hasRun
    ? headline("Idle", "Idle", unknown)
    : headline("Idle", "No run yet", "No run has started yet.");
}

/**
 * The rows that fail `history --periods --check`, without the work that is under way. undefined if the records at hand cannot tell.
 * @param seen needs no `past` while the ledger has each of its lines, or their done spans
 */
export function unprovenRows(seen: Readable, now: number): PeriodRow[] | undefined {
  const { object, ledger, past = recentRuns(seen) } = seen;
  if (ledger === undefined) return undefined;
  const { count = Infinity, lines = [] } = ledger.past ?? {};
  // A History that is deleted or forbidden reads as an empty one.
  const lacksLines = isInFleet(object) || (count > lines.length && past.length <= lines.length);
  if (lacksLines && !hasAllLines(ledger.openTimes?.done, ledger.past)) return undefined;
  try {
    return periodRows({ object, ledger, past }, ALL_TIME, now).filter(
      (row) => !isAccountedFor(row) && !isUnderWay(row),
    );
  } catch (error) {
    if (error instanceof Refusal) return undefined;
    throw error;
  }
}

/** The reason of the statement about `unprovenRows`. */
export const UNPROVEN = "Unproven";

/** An empty list of open times does not show a period that ran twice, or whose record is lost. */
function withProof(
  { object }: JobFacts,
  statements: readonly Statement[],
  rows: readonly PeriodRow[] | undefined,
): Headline {
  if (rows === undefined) return { tone: "Healthy", title: "Nothing to retry", statements };
  const newest = rows.at(-1);
  if (newest === undefined) return { tone: "Healthy", title: "Up to date", statements };
  const [word, verdict] = rows.every(({ state }) => state === "Repeated")
    ? ["repeated", "done more than once"]
    : ["not proven", "not proven to be done once"];
  const [count, time] = [rows.length, shownJobTime(object, newest.tick)];
  const sentence =
    count === 1
      ? `The ${newest.span ? "range" : "period"} that ends on ${time} is ${verdict}.`
      : `${rowsText(rows)} are ${verdict}. The last of them ends on ${time}.`;
  const check = { purpose: "check each period", verb: "history", words: ["--periods", "--check"] };
  return {
    tone: "Waiting",
    title: `${rowsText(rows)} ${word}`,
    statements: [
      plain(UNPROVEN, `${sentence} Confirm a run when your data has its period once.`, [check]),
      ...statements,
    ],
  };
}

/** A list that has begun so soon after the creation of its job is the job's first, ms. */
const FIRST_LIST_MS = 10_000;

function noneOpen({ object, ledger }: JobFacts): Statement[] {
  const since = parseTime(object.status?.openTimes?.since);
  // The ledger is seconds ahead of the status.
  if (since === 0 || (ledger !== undefined && openCount(ledger) > 0)) return [];
  const isWhole = since <= parseTime(object.metadata.creationTimestamp) + FIRST_LIST_MS;
  const span = isWhole ? "" : ` since ${shownJobTime(object, since)}`;
  return [plain("NoOpenTimes", `No scheduled run${span} is open.`)];
}

function inFleet({ object }: JobFacts): Statement[] {
  const clauses = otherClusters(object, conditionOf(object, "Ready")?.reason ?? "");
  return clauses.flatMap((clause) => (clause ? plain("Fleet", asSentence(clause)) : []));
}
