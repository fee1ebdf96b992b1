/** Asks for a run now, and has the checks that backfills share with it. */
import { parseTime, shellWord } from "../../base/text.ts";
import { QUEUED_TRIGGER_PREFIX, TRIGGER_ANNOTATION } from "../../api/names.ts";
import { ConditionType } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { refusalOf } from "../../domain/job/container-changes.ts";
import type { Changes } from "../../domain/formats/changes.ts";
import { conditionOf } from "../../domain/objects/conditions.ts";
import { hasStarted } from "../../domain/ledger/lines.ts";
import { triggeredJob } from "../../domain/ledger/run-kind.ts";
import { MAX_QUEUED, parseTrigger, queuedTriggers } from "../../domain/requests/annotations.ts";
import { isUnderWay } from "../../domain/objects/move-mark.ts";
import { activeLimit, isUnlimited } from "../../domain/ledger/ledger.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import { runsAtWork, attemptOf } from "../../domain/ledger/retries.ts";
import { shownJobTime } from "../time/local.ts";
import { manualJobAt, manualWorkText } from "../advice/actions.ts";
import { openText, openTimesCommand } from "../advice/open-times.ts";
import type { Readable, Records, Seen } from "../facts/records.ts";
import { knownLedger } from "../facts/requests.ts";
import { openRuns, waitingTries } from "../facts/runs.ts";
import { hash32 } from "../../base/hash.ts";
import { waitingTriggers, wasTaken } from "../view/waiting.ts";
import { Refusal, type Change } from "../../domain/requests/change.ts";
import { activeIn, askThere, isDrained, noFleet, silence, waitsForTurn } from "../advice/fleet.ts";
import { commandFor } from "../text/reader.ts";
import { underWay } from "../advice/move.ts";
import type { ManualWork } from "../../domain/periods/manual-work.ts";
import { isTaken } from "../../domain/requests/taken.ts";
import type { AskingChange } from "./question.ts";
import { questionOfTrigger, workOfTrigger } from "./trigger-question.ts";

export interface RunNow {
  id: string;
  /** It starts at once, beside any run that is active. */
  override: boolean;
  changes: Changes;
}

/**
 * @param records as `readForTrigger` gives them. The ledger has a waiting try some seconds before the status
 * @throws Refusal when the operator would not start it
 */
export function runRequested(
  object: LockedCronJob,
  wanted: RunNow,
  now: number,
  records: Omit<Readable, "object"> = {},
): Required<Change> & AskingChange & { warnings: string[] } {
  const seen = { ...records, object };
  const { metadata, spec } = object;
  const { id, changes } = wanted;
  refuseStuck(object);
  const parsed = parseTrigger(TRIGGER_ANNOTATION, requestText(wanted));
  const refusal = parsed.ok ? refusalOf(spec, changes) : parsed.message;
  if (refusal !== undefined) throw new Refusal(`${metadata.name}: ${refusal}`);
  if (queuedTriggers(object).length >= MAX_QUEUED) {
    throw new Refusal(
      `${metadata.name}: ${MAX_QUEUED} triggers wait already. To see why: ${commandFor(object.metadata, "status")}`,
    );
  }
  const annotations = triggerAnnotations(wanted, now);
  const job = triggeredJob(metadata.name, id);
  if (wasTaken(object, id) || isTaken(object, knownLedger(seen), { kind: "trigger", id })) {
    const text = `no new run is requested. Its Job is ${job} (id ${id})\n${usedIdText(object)}`;
    return { text, body: { annotations }, warnings: [] };
  }
  const work = workOfTrigger(seen, changes, now);
  // A CI step is repeated while its trigger still waits.
  const isAsked = waitingTriggers(seen).some((one) => one.id === id);
  const question = isAsked ? undefined : questionOfTrigger(seen, changes, now);
  const { about = [], repeats = [] } = question ?? {};
  const warnings = [...triggerWarnings(seen, wanted, work), ...about];
  const commands = otherCommands(object, wanted, seen.ledger);
  const requested = `${isAsked ? "the run is requested already" : "run requested"}. Its Job is ${job} (id ${id})`;
  const text = [requested, ...warnings, ...repeats, ...commands].join("\n");
  const replaced = isAsked ? undefined : replacedJob(seen, wanted);
  const newsSince = (older: Seen): string[] =>
    replaced === undefined || openRuns(older).some(({ job: one }) => one === replaced)
      ? []
      : [`Job ${replaced} has started, and this run would stop it.`];
  return { text, body: { annotations }, question, warnings, newsSince };
}

/** Whether the run does not have to wait for a place among the active ones. */
const hasRoom = ({ spec, status }: LockedCronJob, { override }: RunNow): boolean =>
  override || (status?.active?.length ?? 0) < activeLimit(spec);

/** The Job that the run stops. Replace leaves the Jobs that people have created, so the run waits for them. */
function replacedJob(seen: Seen, wanted: RunNow): string | undefined {
  const { spec, status } = seen.object;
  if (spec.concurrencyPolicy !== "Replace" || hasRoom(seen.object, wanted)) return undefined;
  const own = openRuns(seen).filter(({ alias }) => alias === undefined);
  return (status?.active?.length ?? 0) - own.length < activeLimit(spec) ? own[0]?.job : undefined;
}

export const usedIdText = ({ metadata }: LockedCronJob): string =>
  `This id was used before, so no further run starts. For its result: ${commandFor(metadata, "history")}`;

export type Annotations = Record<string, string | null>;

const requestText = ({ id, override, changes }: RunNow): string =>
  JSON.stringify({ id, ...(override && { policy: "Override" }), ...changes });

/** No other request has its name, so none replaces it. The names are in the order of their times. */
export const triggerAnnotations = (wanted: RunNow, now: number): Annotations => ({
  [`${QUEUED_TRIGGER_PREFIX}${Math.floor(now)}-${hash32(wanted.id).toString(36)}`]:
    requestText(wanted),
});

/** What a new run means for others. */
function triggerWarnings({ object, ledger }: Seen, wanted: RunNow, work: ManualWork): string[] {
  const { after } = object.spec;
  const replaced = replacedJob({ object, ledger }, wanted);
  const first = replaced === undefined ? AFTER_OTHERS : `It stops Job ${replaced} first.`;
  const passes = after === undefined ? [] : ["It needs no result of the jobs in spec.after."];
  const { count = 0 } = object.status?.openTimes ?? {};
  const repair = `${openText(count)}, and a trigger does not count as a retry.`;
  const tick = parseTime(object.status?.lastScheduleTime);
  // A run with a date has its question, and one without a period does no scheduled work.
  const mayDoLastTime = work.is === "usual" || work.is === "unknown";
  const doubt = manualWorkText(object, { tick, manualJob: manualJobAt(object, tick) });
  return [
    ...(hasRoom(object, wanted) ? [] : [first]),
    ...passes,
    ...waitingTries({ object, ledger }).map(
      ({ tick }) =>
        `An automatic retry of ${shownJobTime(object, tick)} waits, and starts even if this run succeeds.`,
    ),
    ...jobsWithTriesLeft(object, ledger).map(
      (job) => `If Job ${job} fails, an automatic retry may start even if this run succeeds.`,
    ),
    ...(doubt === undefined || !mayDoLastTime ? [] : [`${doubt} This run may do it again.`]),
    ...(count > 0 ? [repair] : []),
    ...inFleet(object, wanted),
  ];
}

/**
 * A person sees a pod fail, and starts the program by hand before a replica has recorded that. So no try waits yet. With Allow, runs
 * are meant to overlap, and there may be many.
 */
function jobsWithTriesLeft(object: LockedCronJob, ledger: Ledger | undefined): string[] {
  if (ledger === undefined || isUnlimited(object.spec)) return [];
  const { limit = 0 } = object.spec.retry ?? {};
  return runsAtWork(ledger)
    .filter((run) => run.mayRetry && !run.stop && attemptOf(run) <= limit)
    .map(({ jobName }) => jobName);
}

/** What to type instead. The page shows only the warnings. */
function otherCommands(
  object: LockedCronJob,
  { id, override, changes }: RunNow,
  ledger?: Ledger,
): string[] {
  const other = override && Object.keys(changes).length > 0 ? inTheWay(object) : undefined;
  return [
    other !== undefined && askThere(other),
    ...waitingTries({ object, ledger }).map(
      ({ job }) => `To cancel that retry: ${commandFor(object.metadata, "stop", "--run", job)}`,
    ),
    ...jobsWithTriesLeft(object, ledger).map(
      (job) =>
        `To end that Job without an automatic retry: ${commandFor(object.metadata, "stop", "--run", job)}`,
    ),
    isDrained(object) &&
      `Or ask another cluster with the same id, so that it runs once: --id ${shellWord(id)}`,
    Boolean(object.status?.openTimes?.count) && `For the open runs: ${openTimesCommand(object)}`,
  ].filter((text) => text !== false);
}

export const AFTER_OTHERS = "It starts after the runs before it.";

/** The living cluster whose run is in the way. With Allow, none is. */
const inTheWay = (object: LockedCronJob): string | undefined =>
  isUnlimited(object.spec) || silence(object) !== undefined ? undefined : activeIn(object);

/** A run that does not wait goes to the cluster that has the turn, unless it changes the containers. */
function inFleet(object: LockedCronJob, { override, changes }: RunNow): string[] {
  const other = inTheWay(object);
  const goesAhead = override || object.spec.concurrencyPolicy === "Replace";
  if (other === undefined || !goesAhead || Object.keys(changes).length > 0) {
    const beside =
      other !== undefined && override
        ? `Variables and arguments are not forwarded, so only ${other} can start a run beside its own.`
        : [];
    return [waitsForTurn(object) ?? [], beside].flat();
  }
  return [
    override
      ? `Cluster ${other} has an active run. So the new one starts there, beside that run.`
      : `It stops the run in cluster ${other} first. Then it starts there, or in this cluster.`,
  ];
}

/** During a move, without its fleet, or when the schedule cannot be used, the request would wait until a person repairs it, maybe for days. */
export function refuseStuck(object: LockedCronJob): void {
  const { name, generation } = object.metadata;
  if (isUnderWay(object)) throw new Refusal(`${name}: ${underWay(object)}`);
  const alone = noFleet(object);
  if (alone !== undefined) throw new Refusal(`${name}: ${alone}`);
  const schedule = conditionOf(object, ConditionType.ScheduleValid);
  if (schedule?.status === "False" && schedule.observedGeneration === generation) {
    throw new Refusal(`${name}: no run can start. ${schedule.message}`);
  }
}

/** The Job of `trigger --id JOB`, which repeats a manual run in doubt; undefined until a person has asked for it. */
export function repeatOfManualRun(records: Records, job: string): string | undefined {
  const repeat = triggeredJob(records.object.metadata.name, job);
  const started = records.past.filter(hasStarted);
  const isAsked =
    waitingTriggers(records).some(({ id }) => id === job) ||
    [...started, ...openRuns(records)].some((one) => one.job === repeat);
  return isAsked ? repeat : undefined;
}
