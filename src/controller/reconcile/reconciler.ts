/**
 * Reconcile one LockedCronJob: gather what is known, decide, carry out one step, and repeat until there is nothing to do now.
 * The decision is pure (domain/decide). All I/O is in the effects.
 */
import type { Key } from "../../api/names.ts";
import { decide } from "../../domain/wiring/decide.ts";
import { hasTrait, type Decision } from "../../domain/decide/steps.ts";
import { ledgerOf } from "../../domain/decide/types.ts";
import { standByMs } from "../../domain/replicas/election.ts";
import type { Run } from "../../domain/formats/run.ts";
import { mutexesOf } from "../../domain/ledger/lock-terms.ts";
import type { Context } from "../context/context.ts";
import { recordEvent } from "../context/events.ts";
import type { ReconcileInput, StepResult } from "../context/step.ts";
import { carryOut } from "./effects.ts";
import type { JobState } from "../caches/job-state.ts";
import { specOfText } from "../../domain/schedule/index.ts";
import { timesOfSpec } from "../ledger/edit.ts";
import { renameWaitFor } from "../ledger/predecessor.ts";
import { ledgerFor } from "../ledger/make.ts";
import type { Agenda } from "../queue/agenda.ts";
import { duePriority } from "../queue/sweeper.ts";
import { again, done, retry, type Outcome } from "../queue/workqueue.ts";
import type { StandBy } from "../runs/standby.ts";
import type { ScheduleCache } from "../caches/schedules.ts";
import { keptTemplateHash } from "../caches/templates.ts";
import type { Setbacks } from "../health/setbacks.ts";

export interface ReconcilerOptions {
  context: Context;
  jobState: JobState;
  schedules: ScheduleCache;
  standBy: StandBy;
  setbacks: Setbacks;
  rankDelayMs: number;
  /** How many replicas go before this one for a key. */
  rank(key: Key): number;
  /** See Sweeper. */
  dueAtOnce(key: Key): number;
  /** When the next run of a key is due, if that is further away than the next pulse. */
  agenda: Pick<Agenda, "set" | "delete">;
  /** When there is something else to do for it before. */
  chores: Pick<Agenda, "set" | "delete">;
  /** Looks at a key again as soon as no run is due. */
  followUp(key: Key): void;
  /** The Job of a run was created. */
  onCreated(key: Key): void;
  /** There is nothing more to do now: the status may have changed. */
  onSettled(key: Key): void;
  /** The replica is stopping: it finishes the launches that it has begun, and begins none. */
  stopping?: () => boolean;
}

export interface Reconciler {
  reconcile(key: Key): Promise<Outcome>;
}

/** Steps of one reconcile. A run needs five from due to started, so more than this means a circle. */
const MAX_STEPS = 12;
/** The work queue's own timer handles moments nearer than this, the pulse the others, ms. */
const SOON_MS = 1_000;

export function createReconciler(options: ReconcilerOptions): Reconciler {
  const { context } = options;
  /** What the last event of a key was about. */
  const lastEvent = options.jobState.whileJobExists<string>();

  function rest(seen: ReconcileInput, decision: Decision, later: number): Outcome {
    const { key, owner, record, snapshot } = seen;
    const { at = Infinity, event } = decision;
    if (event === undefined) lastEvent.delete(key);
    else if (lastEvent.get(key) !== event.once) {
      lastEvent.set(key, event.once);
      recordEvent(context, seen, event.type, event.reason, event.message);
    }
    options.setbacks.rested(key);
    if (owner === undefined && record === undefined) context.ledgers.forget(key);
    // Not while a step waits: a head start that begins again at each look never ends.
    const hasWork = owner !== undefined || snapshot.jobs.length > 0 || at !== Infinity;
    if (!hasWork) options.jobState.workEnded(key);
    options.onSettled(key);
    const soonAt = context.correctedClock.now() + SOON_MS;
    note(options, key, decision, soonAt);
    if (at > soonAt && later === Infinity) return done();
    const priority =
      at === decision.nextRunAt && at < later ? duePriority(snapshot.rank) : undefined;
    return again(Math.min(at, later), priority);
  }

  async function reconcile(key: Key): Promise<Outcome> {
    /** Runs whose next step has to wait until `later`. They delay neither each other nor what is due. */
    const passOver = new Set<string>();
    let later = Infinity;
    let lost = 0;
    for (let steps = 0; steps < MAX_STEPS + passOver.size; steps++) {
      const stopping = options.stopping?.() === true;
      const seen = gather(options, key, passOver);
      const decision = decide(seen.snapshot);
      if (decision.do === "nothing") return rest(seen, decision, later);
      if (stopping && !hasTrait(decision, "endsLaunch")) return done();
      const result = await takeStep(context, seen, decision);
      options.setbacks.note(key, decision, result);
      // One lost answer costs no time. After more, the API server gets a pause.
      const isLost = result.next === "decide" && result.error !== undefined;
      if (result.next === "retry" || (isLost && ++lost > 1)) {
        // A history that cannot be pruned must not delay the next run.
        if (decision.do === "prune" && decision.at !== undefined)
          options.agenda.set(key, decision.at);
        options.onSettled(key);
        return retry(result.error);
      }
      if (result.next === "followUp" && !stopping) {
        if (decision.do !== "prune") options.onCreated(key);
        keepNextRun(options, key, decision);
        options.followUp(key);
        return done();
      }
      if (result.next === "again" && "run" in decision && !stopping) {
        passOver.add(decision.run.runId);
        later = Math.min(later, result.at);
      } else if (result.next === "again") {
        options.onSettled(key);
        return again(Math.min(result.at, decision.at ?? Infinity));
      }
    }
    options.onSettled(key);
    return again(context.correctedClock.now() + SOON_MS);
  }

  return { reconcile };
}

/** Notes when to look at the key again. The work queue has its own timer for what comes soon. */
function note(
  { agenda, chores }: ReconcilerOptions,
  key: Key,
  { at = Infinity, nextRunAt = at }: Decision,
  soonAt: number,
): void {
  const keep = (list: typeof agenda, moment: number): void => {
    if (moment === Infinity) list.delete(key);
    else if (moment > soonAt) list.set(key, moment);
  };
  keep(chores, at < nextRunAt ? at : Infinity);
  keep(agenda, nextRunAt);
}

/** The rest of this look may have to wait for other keys, for longer than until the next run. */
function keepNextRun(
  { agenda, context }: ReconcilerOptions,
  key: Key,
  { nextRunAt }: Decision,
): void {
  const at = nextRunAt ?? context.correctedClock.now() + SOON_MS;
  if (at !== Infinity) agenda.set(key, at);
}

/** Everything that a decision looks at. */
function gather(options: ReconcilerOptions, key: Key, passOver: Set<string>): ReconcileInput {
  const { context } = options;
  const owner = context.owners.cached(key);
  const record = context.ledgers.cached(key);
  const rank = options.rank(key);
  const dueAtOnce = options.dueAtOnce(key);
  const standBy = standByMs(rank, dueAtOnce, options.rankDelayMs);
  const jobs = context.jobs.cached(key);
  const ledger = ledgerFor(owner, record);
  const present = ledgerOf({ ledger });
  options.standBy.keep(key, present?.runs ?? []);
  const snapshot = {
    passOver,
    pausedUntil: options.setbacks.pausedUntil(key),
    now: context.correctedClock.now(),
    clockSkewMs: context.correctedClock.skewMs(),
    clusterPause: context.clusterPause(),
    owner,
    schedule: owner === undefined ? undefined : options.schedules.of(key, owner),
    scheduleOf: (text: string) => timesOfSpec(context, key, specOfText(text)),
    templateHash: () => keptTemplateHash(owner?.spec),
    ...context.extensions.snapshotOf(key, owner, ledger),
    generation: record?.generation,
    mark: context.marks.of(key),
    renameWait: renameWaitFor(context, key, owner, present),
    declaredAt: context.declaredAt(),
    gapAt: context.gapAt?.(),
    jobs,
    lostPods: context.jobs.podEnds.lostOf(key),
    podsOf: context.jobs.podEnds.reportsOf,
    isUnseen: (uid: string) => !context.jobs.sawDeleted(uid),
    rank,
    standByMs: standBy,
    burstMs: standByMs(1, dueAtOnce, 0),
    fateOf: context.attempts.fateOf,
    oursAt: (run: Run, pauseMs?: number) => options.standBy.oursAt(key, run, standBy, pauseMs),
    askedForMs: (request: string) => options.standBy.askedForMs(key, request),
    upstream: context.relations?.upstreamOf(key),
    ...(owner === undefined ||
    (owner.spec.lock?.mutexes ?? owner.spec.lock?.semaphores) === undefined
      ? {}
      : { mutexes: mutexesOf(owner, context.sharedMutexNamespaces) }),
    mutexQueues: context.mutexes.queuesFor(present),
  };
  return { key, owner, record, snapshot };
}

/** Carries out one decision, and reports it. */
async function takeStep(
  context: Context,
  seen: ReconcileInput,
  decision: Decision,
): Promise<StepResult> {
  const begun = context.localClock.monotonic();
  let result: StepResult;
  try {
    result = await carryOut(context, seen, decision);
  } catch (error) {
    result = { next: "retry", error, outcome: "failed" };
  }
  context.observe.step({
    key: seen.key,
    action: decision.do,
    reason: decision.reason,
    message: decision.message,
    outcome: result.outcome,
    ms: context.localClock.monotonic() - begun,
    ...("run" in decision
      ? { tick: decision.run.tick, runId: decision.run.runId, token: decision.run.token }
      : {}),
    ...("tick" in decision ? { tick: decision.tick } : {}),
    ...(result.next !== "decide" && "error" in result ? { error: result.error } : {}),
  });
  return result;
}
