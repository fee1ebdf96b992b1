/**
 * Writes the status. It is a report, so it has low priority, and is written only when something changed. The replica that ranks
 * first for a key writes it. The others do it when that replica does not.
 */
import { splitKey, type Key } from "../../api/names.ts";
import { ConditionType, Reason } from "../../api/reasons.ts";
import type { LockedCronJob, LockedCronJobStatus } from "../../api/types.ts";
import { isAlive, ledgerOf } from "../../domain/decide/types.ts";
import { isClockWrong } from "../../domain/replicas/clock.ts";
import { ledgerTroubleOf } from "../../domain/decide/ledger.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import { rankOf, backlogMs } from "../../domain/replicas/election.ts";
import { calendarHealth } from "../../domain/status/calendar-health.ts";
import { checkpointRefusalOf, conditionOf, healthOf } from "../../domain/objects/conditions.ts";
import { standsStillAt, type LockBackend } from "../../domain/status/conditions.ts";
import { jobOf, type JobView } from "../../domain/job/job.ts";
import { mutexesOf } from "../../domain/ledger/lock-terms.ts";
import type { RunFacts } from "../../domain/status/overdue.ts";
import { nextLossAt } from "../../domain/status/lost-node.ts";
import { nextHoldAt } from "../../domain/status/rename-wait.ts";
import { firstWaitAt } from "../../domain/status/waiting.ts";
import { buildStatus, type ExtendedFacts, type AddedFacts } from "../../domain/wiring/status.ts";
import { checkSuccess } from "../../domain/status/success.ts";
import { nextPauseChange } from "../../domain/suspend/suspension.ts";
import { versionOf } from "../../domain/job/provider.ts";
import { undefinedIf } from "../../kube/errors.ts";
import { resources, type KubeClient } from "../../kube/index.ts";
import type { Context } from "../context/context.ts";
import type { Jobs, LedgerRecord, Ledgers, Members, PodEnds } from "../ports/interfaces.ts";
import type { JobState } from "../caches/job-state.ts";
import { lastingWait } from "../../domain/restore/renamed.ts";
import { renameWaitFor } from "../ledger/predecessor.ts";
import { ledgerFor } from "../ledger/make.ts";
import type { ScheduleCache } from "../caches/schedules.ts";
import type { Agenda } from "../queue/agenda.ts";
import type { Setbacks } from "../health/setbacks.ts";
import type { MarkRefusals } from "../marks/refusals.ts";
import { createConflictCheck } from "./conflicts.ts";
import { tellOfWaits, warnOfDoubts } from "./events.ts";
import type { LingeringPods } from "./lingering.ts";
import { difference } from "./patch.ts";
import { createRequestAges, noteTaken } from "./requests.ts";
import { verdictInStatus, type TemplateCheck } from "./template-check.ts";
import { newsDueAt, RUN_MS } from "./timing.ts";
import { again, done, type Outcome } from "../queue/workqueue.ts";

/** What the status asks the extensions. */
export interface StatusExtensions {
  /** What they add to this status is not known yet. */
  isLoading(key: Key): boolean;
  factsOf(key: Key, facts: RunFacts): AddedFacts;
  /** More news will come in a moment, and one write can tell of all. */
  isNewsNear(owner: LockedCronJob, ledger: Ledger | undefined, now: number): boolean;
  /** Tells them why the job is Degraded. Never rejects. @returns when to call it again; Infinity: only after a change */
  reportHealth(key: Key, why: Reason | undefined): Promise<number>;
}

type Needed =
  | "owners"
  | "correctedClock"
  | "clusterPause"
  | "relations"
  | "events"
  | "onStep"
  | "names";

export interface WriterContext extends Pick<Context, Needed | "replica" | "sharedMutexNamespaces"> {
  ledgers: Pick<Ledgers, "cached" | "read">;
  jobs: Pick<Jobs, "cached"> & { podEnds: Pick<PodEnds, "lostOf"> };
  members: Pick<Members, "live">;
  mutexes: Pick<Context["mutexes"], "queuesFor">;
}

export interface StatusWriterOptions {
  client: KubeClient;
  jobState: JobState;
  schedules: ScheduleCache;
  lockBackend(): LockBackend;
  templates: TemplateCheck;
  setbacks: Pick<Setbacks, "of" | "electionWait">;
  markRefusals?: Pick<MarkRefusals, "look"> | undefined;
  pods: LingeringPods;
  extensions?: StatusExtensions | undefined;
  /** When to look at a key even if nothing else asks for it: a run that does not start changes no object. */
  alarms: Pick<Agenda, "set" | "delete">;
  /** How much longer everything takes, because many runs are due at once, ms. */
  burstMs?: ((key: Key) => number) | undefined;
}

/** How long a replica waits for each rank before it, ms. */
const STAND_BY_MS = 5_000;
/** The priority of such a look. A replica that is behind with its own statuses would only repeat the writes of others. */
const OF_OTHERS = -1;

/** How long a status waits for the ledger to have the Job of a new run, ms. */
const STARTING_MS = 2_000;
/** After this time the status is written all the same, ms. */
const STARTING_MOST_MS = 30_000;
/** The longest wait for the ledger to have the end of a Job, ms. */
const ENDING_MOST_MS = 10_000;

/** While a LockedCronJob stands still, its last error may change, ms. */
const STILL_MS = 15_000;

export interface StatusWriter {
  reconcile(key: Key): Promise<Outcome>;
  /** It leaves this key to another replica, and its next look is set. */
  standsBy(key: Key): boolean;
}

export function createStatusWriter(
  context: WriterContext,
  options: StatusWriterOptions,
): StatusWriter {
  /** When a replica that does not rank first checks whether the others have written. */
  const lookAt = new Map<Key, number>();
  const withRequestAge = createRequestAges(options.jobState);
  const { isLoading, isNewsNear, reportHealth } = options.extensions ?? {};
  const conflictOf = createConflictCheck(context);

  async function reconcile(key: Key): Promise<Outcome> {
    const asked = context.owners.cached(key);
    if (!isAlive(asked)) {
      lookAt.delete(key);
      options.alarms.delete(key);
      return againAt((await reportHealth?.(key, Reason.Deleted)) ?? Infinity);
    }
    let now = context.correctedClock.now();
    // It starts no runs, so it cannot say what will happen next. If no other replica can, the next time in the status passes.
    if (isClockWrong({ clockSkewMs: context.correctedClock.skewMs() })) {
      lookAt.delete(key);
      return again(now + STAND_BY_MS);
    }
    const rank = rankOf(context.replica, context.members.live(splitKey(key).namespace), key);
    const burstMs = options.burstMs?.(key) ?? 0;
    const standByMs = rank * (STAND_BY_MS + backlogMs(burstMs));
    if (rank > 0) {
      const at = lookAt.get(key) ?? now + standByMs;
      lookAt.set(key, at);
      if (now < at) return again(at, OF_OTHERS);
    }
    lookAt.delete(key);
    if (isLoading?.(key) || isEnding(context, key, now, burstMs)) return again(now + STARTING_MS);
    const told = rank > 0 ? verdictInStatus(asked) : undefined;
    const template = told ?? (await options.templates.verdict(key, asked));
    await options.pods.look(key);
    // ORDER: all facts are read after the dry run, which may hang at a webhook.
    const owner = context.owners.cached(key);
    now = context.correctedClock.now();
    if (!isAlive(owner) || (template && versionOf(owner) !== versionOf(asked))) return again(now);
    const jobs = context.jobs.cached(key);
    const record = context.ledgers.cached(key);
    const ledger = ledgerOf({ ledger: ledgerFor(owner, record) });
    if (isStarting(ledger, jobs, now)) return again(now + STARTING_MS);
    const recheckAt = rank > 0 ? undefined : options.templates.recheckAt(key);
    const ledgerTrouble = record && ledgerTroubleOf(record.contents);
    const known = { owner, ledger, ledgerTrouble, jobs, now, template };
    const facts = withRequestAge(key, factsOf(context, options, key, known, rank));
    const stillAt = standsStillAt(facts);
    if (stillAt > now && isNewsNear?.(owner, ledger, now)) return again(now + STARTING_MS);
    const { message: markRefusal, lookAt: retryAt } = markRefusalOf(options, key, owner, rank);
    const alarmAt = Math.min(stillAt > now ? stillAt : now + STILL_MS, changesAt(facts), retryAt);
    options.alarms.set(key, alarmAt);
    const status = buildStatus({ ...facts, markRefusal, conflict: conflictOf(key, owner, now) });
    // ORDER: before the write, which may be what fails.
    const reportAt = (await reportHealth?.(key, whyDegraded(status))) ?? Infinity;
    const patch = difference(owner.status ?? {}, status);
    let { metadata } = owner;
    if (patch !== undefined) {
      const writeAt = turnAt(patch, facts, standByMs);
      if (now < writeAt) {
        // Until the next look, more urgent news may come.
        if (rank > 0) lookAt.set(key, Math.min(writeAt, now + standByMs));
        return again(Math.min(lookAt.get(key) ?? writeAt, reportAt));
      }
      // Our watch may be behind, and the run has started.
      if (stillAt <= now && (await isBehind(context, key, record))) return again(now);
      metadata = (await write(options, owner, patch)) ?? metadata;
      warnOfDoubts(context.events, owner, status);
      tellOfWaits(context.events, owner, status);
      await context.onStep("statusWritten", key);
    }
    await noteTaken(options.client, { ...owner, metadata }, ledger);
    return againAt(Math.min(recheckAt ?? Infinity, reportAt));
  }

  return { reconcile, standsBy: (key) => lookAt.has(key) };
}

/** When the status changes although no object does, ms. */
function changesAt(facts: ExtendedFacts): number {
  const calendarsAt = calendarHealth(facts.schedule, facts.now)?.changesAt ?? Infinity;
  const successAt = checkSuccess(facts).changesAt;
  const pausesAt = nextPauseChange(facts.owner, facts.now, facts.ledger);
  const troubleAt = Math.min(nextLossAt(facts), nextHoldAt(facts));
  return Math.min(successAt, firstWaitAt(facts), calendarsAt, troubleAt, pausesAt);
}

/** From when this rank writes the patch. The first replica has its time from when the news is due, however often the others look. */
function turnAt(patch: object, { owner, ledger, now }: ExtendedFacts, standByMs: number): number {
  const dueAt = newsDueAt(patch, owner.status ?? {}, ledger, now) ?? -Infinity;
  return standByMs === 0 ? dueAt : dueAt + RUN_MS + standByMs;
}

const againAt = (at: number): Outcome => (at === Infinity ? done() : again(at));

function whyDegraded(status: LockedCronJobStatus): Reason | undefined {
  const health = healthOf({ status });
  return health?.status === "False" ? (health.reason as Reason) : undefined;
}

function factsOf(
  context: WriterContext,
  options: StatusWriterOptions,
  key: Key,
  known: Pick<ExtendedFacts, "owner" | "ledger" | "ledgerTrouble" | "jobs" | "now" | "template">,
  rank: number,
): ExtendedFacts {
  const { owner } = known;
  const schedule = options.schedules.of(key, owner);
  const renameWait =
    renameWaitFor(context, key, owner, known.ledger) ??
    (known.ledger ? undefined : lastingWait(owner));
  const here = { ...known, clusterPause: context.clusterPause(), schedule, renameWait };
  return {
    ...here,
    replicas: context.members.live(owner.metadata.namespace),
    ...options.extensions?.factsOf(key, here),
    // During an upgrade, replicas of two releases must not overwrite each other's value.
    tzdata: rank > 0 ? owner.status?.tzdata : undefined,
    mutexes: mutexesOf(owner, context.sharedMutexNamespaces),
    lock: (rank > 0 ? lockInStatus(owner) : undefined) ?? options.lockBackend(),
    hasPods: options.pods.has(key),
    lostPods: context.jobs.podEnds.lostOf(key),
    setback: options.setbacks.of(key),
    upstream: context.relations?.upstreamOf(key),
    disagreement: context.relations?.disagreementOf(key),
    mutexQueues: context.mutexes.queuesFor(known.ledger),
    electionWait:
      (rank > 0 ? electionInStatus(owner) : undefined) ?? options.setbacks.electionWait(key),
    follows: rank > 0,
  };
}

/** A ledger that cannot be read may be the very trouble that the status has to tell of. */
async function isBehind(
  { ledgers }: WriterContext,
  key: Key,
  cached: LedgerRecord | undefined,
): Promise<boolean> {
  const live = await ledgers.read(key).catch(() => cached);
  return live?.resourceVersion !== cached?.resourceVersion;
}

/** The Job of a run exists, and the ledger will have it in a moment. Then one write of the status tells of both. */
function isStarting(ledger: Ledger | undefined, jobs: readonly JobView[], now: number): boolean {
  return (ledger?.runs ?? []).some(
    ({ runId, jobUID }) =>
      jobUID === undefined && now - (jobOf(jobs, runId)?.createdAt ?? -Infinity) < STARTING_MOST_MS,
  );
}

/** In a burst, a Job has just ended, and the ledger will have that in a moment. A look before then would list its pods in vain. */
function isEnding(
  { ledgers, jobs }: WriterContext,
  key: Key,
  now: number,
  burstMs: number,
): boolean {
  const { contents } = ledgers.cached(key) ?? {};
  const [run, another] = contents?.state === "present" ? contents.ledger.runs : [];
  // Of runs that overlap, one might always be at its end.
  if (run === undefined || another !== undefined) return false;
  const ageMs = now - (jobOf(jobs.cached(key), run.runId)?.finishedAt ?? Infinity);
  return ageMs >= 0 && ageMs < Math.min(backlogMs(burstMs), ENDING_MOST_MS);
}

/** @returns the metadata of the new version; undefined when the object is gone */
async function write(
  { client }: StatusWriterOptions,
  { metadata: { name, namespace, uid } }: LockedCronJob,
  status: object,
): Promise<LockedCronJob["metadata"] | undefined> {
  // The uid makes sure that a new LockedCronJob of the same name does not get it. For a subresource, the API server keeps the
  // stored managedFields whatever a patch says, and null saves it from decoding them once more.
  const body = { metadata: { uid, managedFields: null }, status };
  const patching = client.patch(
    resources.lockedCronJobs,
    { namespace, name },
    { type: "merge", body },
    { subresource: "status", priority: "low", fieldValidation: "Ignore", metadataOnly: true },
  );
  return (await undefinedIf(["NotFound", "Conflict"], patching))?.metadata;
}

/**
 * What the status says about the lock backend. Replicas may see it differently, for example when one is cut off from Redis. Only
 * the first one writes its own view. Else they would overwrite each other for ever.
 */
function lockInStatus(owner: LockedCronJob): LockBackend | undefined {
  const told = conditionOf(owner, ConditionType.LockBackendAvailable);
  return told === undefined ? undefined : { quorum: told.status === "True", message: told.message };
}

/** As lockInStatus, for the answer to a checkpoint. */
function markRefusalOf(
  { markRefusals }: StatusWriterOptions,
  key: Key,
  owner: LockedCronJob,
  rank: number,
): { message?: string | undefined; lookAt: number } {
  const told = checkpointRefusalOf(owner)?.message;
  if (rank > 0) return { message: told, lookAt: Infinity };
  return markRefusals?.look(key, told) ?? { lookAt: Infinity };
}

/** As lockInStatus, for the answer to an election. */
function electionInStatus({ status }: LockedCronJob): ExtendedFacts["electionWait"] {
  const told = status?.waiting?.find(({ on }) => on.kind === "Redis");
  return told && { ...told, reason: told.reason as Reason, until: undefined };
}
