import { keyOf } from "../../api/names.ts";
import type { LockedCronJob, LockedCronJobStatus, LockStatus } from "../../api/types.ts";
import { activeOf, isRecorded } from "../job/active.ts";
import { storedMovedTime } from "../periods/moved-periods.ts";
import { openTimesStatus, skipsStatus } from "../requests/open-times-status.ts";
import { requestsStatus, backfillStatus } from "../requests/status.ts";
import { NO_TIMES } from "../schedule/schedule.ts";
import { conditions, type StatusFacts } from "./conditions.ts";
import { rankOf } from "../replicas/election.ts";
import { lastResultOf, lastSuccessOf, usualRunSecondsOf } from "./last-runs.ts";
import { checkSuccess } from "./success.ts";
import { activeReference } from "../job/job.ts";
import { listTimes } from "../ledger/backlog.ts";
import { type Ledger } from "../formats/ledger.ts";
import { activeRuns, ticksFrom } from "../ledger/ledger.ts";
import type { Run } from "../formats/run.ts";
import { triggerOf } from "../requests/annotations.ts";
import { isPaused } from "../suspend/pause.ts";
import { orNone, present } from "../../base/present.ts";
import { tzdataVersion, type Schedule } from "../schedule/index.ts";
import { pausesStatus, suspensionOf } from "../suspend/suspension.ts";
import { cut, rfc3339 } from "../../base/text.ts";
import { restoreStatus } from "../restore/review.ts";
import { waitingRuns, waitingStatus, type WaitingRun } from "./waiting.ts";
import { currentOf, dueAtOf } from "../gates/lateness.ts";
import { timesInLedger } from "../restore/decided.ts";
import type { StatusAdditions } from "./additions.ts";
import { needsEachTime } from "../ledger/open-times.ts";

const NEXT_TIMES = 5;
/** The fields that only the ledger knows. */
const OF_LEDGER = [
  "active",
  "activeCount",
  "token",
  "lastTrigger",
  "requests",
  "openTimes",
  "skips",
  "backfill",
  "lastScheduleTime",
  "lastEarlyTime",
  "lastFailureTime",
  "consecutiveFailures",
  "decisions",
  "lock",
] as const satisfies readonly (keyof LockedCronJobStatus)[];

/**
 * The status as a function of spec, ledger and schedule. Any replica would write the same, and a lost status loses nothing.
 */
export function statusWith(additions: StatusAdditions, facts: StatusFacts): LockedCronJobStatus {
  const { owner, ledger, schedule } = facts;
  const runs = ledger === undefined ? [] : activeRuns(ledger);
  const waits = waitingRuns(facts, additions.gates);
  const lastSuccess = lastSuccessOf(facts);
  const ticks =
    schedule.ok && !facts.renameWait ? nextTicks(owner, schedule.schedule, ledger, facts.now) : [];
  const next = ticks.map((tick) => rfc3339(dueAtOf(facts, tick)));
  return present({
    observedGeneration: owner.metadata.generation ?? 0,
    conditions: conditions(facts, runs, waits, additions),
    waiting: orNone(waits.map((one) => waitingStatus(one, facts))),
    ...(ledger === undefined ? keptFrom(owner) : factsOf(facts, ledger, runs)),
    pauses: pausesStatus(facts, facts.clusterPause),
    lastSuccessfulTime: lastSuccess === 0 ? undefined : rfc3339(lastSuccess),
    lastResult: lastResultOf(facts),
    usualRunSeconds: usualRunSecondsOf(facts),
    successDeadline: checkSuccess(facts).deadline,
    nextScheduleTime: next[0],
    nextScheduleTimes: orNone(next),
    movedTimes: movedTimes(facts, waits, ticks),
    resolvedSchedules: schedule.ok ? resolvedIn(owner, schedule.schedule) : undefined,
    restore: restoreStatus(owner, ledger),
    ...additions.fields,
    tzdata: facts.tzdata ?? tzdataVersion,
  });
}

function nextTicks(
  owner: LockedCronJob,
  schedule: Schedule,
  ledger: Ledger | undefined,
  now: number,
): number[] {
  const begin = Math.max(now, suspensionOf(owner, now, ledger)?.until ?? 0);
  if (begin === Infinity || isPaused(owner.spec, ledger)) return [];
  const from = ledger === undefined ? schedule.unmovedAt(now) : ticksFrom(ledger);
  const first = schedule.next(schedule.lastDue(from, begin) ?? from);
  const later = listTimes(schedule, first, { most: NEXT_TIMES });
  if (!schedule.isMoved || ledger === undefined) return later;
  // A carried time may have moved to the future.
  const carried = timesInLedger({ ...ledger, runs: [] }).open.filter(
    (tick) => schedule.dueAt(tick) > begin,
  );
  return [...carried, ...later].slice(0, NEXT_TIMES);
}

/** With its jitter. No later edit of a calendar changes it. */
function wasDueAt(schedule: Schedule, ledger: Ledger, tick: number): number {
  return storedMovedTime(ledger, schedule, tick) + schedule.dueAt(tick) - schedule.movedAt(tick);
}

/** kubectl prints a time of the future as `<invalid>`, so its column takes this one first. */
function lastEarlyTime({ schedule }: StatusFacts, ledger: Ledger): string | undefined {
  const { lastLaunched: tick, moved } = ledger;
  if (tick === undefined || !moved) return undefined;
  const time = storedMovedTime(ledger, schedule.ok ? schedule.schedule : NO_TIMES, tick);
  return time < tick ? rfc3339(time) : undefined;
}

/** Only the operator can read the calendars, so the views get the moved times from here. */
function movedTimes(
  facts: StatusFacts,
  waits: readonly WaitingRun[],
  next: readonly number[],
): LockedCronJobStatus["movedTimes"] {
  const { schedule, ledger } = facts;
  if (!schedule.ok || !schedule.schedule.isMoved) return undefined;
  const waiting = waits.filter(({ run }) => run.source === "Schedule").map(({ run }) => run.tick);
  const ticks = new Set([ledger?.lastLaunched ?? [], waiting, next].flat());
  return orNone(
    [...ticks].map((tick) => ({
      scheduledTime: rfc3339(tick),
      time: rfc3339(
        tick === ledger?.lastLaunched
          ? wasDueAt(schedule.schedule, ledger, tick)
          : dueAtOf(facts, tick),
      ),
    })),
  );
}

/**
 * The ledger is not known yet: the watch has just started, or the ledger is being rebuilt. The old values stay, because a lost
 * ledger is rebuilt from them.
 */
function keptFrom({ status = {} }: LockedCronJob): LockedCronJobStatus {
  return Object.fromEntries(OF_LEDGER.map((field) => [field, status[field]]));
}

function factsOf(facts: StatusFacts, ledger: Ledger, runs: readonly Run[]) {
  const { owner } = facts;
  const { triggers, lastLaunched, lastFailure } = ledger;
  // The answer to the request that stands there now, though a newer one may have come and gone.
  const asked = triggerOf(owner);
  const { namespace } = owner.metadata;
  const active = activeOf(facts)
    .filter(isRecorded)
    .map(({ name, uid }) => activeReference(namespace, name, uid));
  return {
    active,
    activeCount: active.length,
    token: ledger.token,
    lastTrigger:
      triggers?.find((id) => asked?.ok === true && id === asked.value.id) ?? triggers?.at(-1),
    requests: requestsStatus(ledger),
    openTimes: needsEachTime(owner) ? openTimesStatus(ledger) : undefined,
    skips: ledger.openTimes?.skips && skipsStatus(ledger, currentOf(facts)),
    backfill: backfillStatus(ledger),
    lastScheduleTime: lastLaunched === undefined ? undefined : rfc3339(lastLaunched),
    lastEarlyTime: lastEarlyTime(facts, ledger),
    lastFailureTime: lastFailure === undefined ? undefined : rfc3339(lastFailure),
    consecutiveFailures: ledger.consecutiveFailures,
    lock: lockOf(facts, runs),
    decisions: ledger.decisions.map(
      ({ at, tick, decision, reason, message, replica, job, outcome, mayHaveDone }) => ({
        time: new Date(at).toISOString(),
        scheduledTime: rfc3339(tick),
        decision,
        reason,
        message: cut(message),
        replica,
        ...present({
          job,
          outcome,
          mayHaveDone: mayHaveDone === undefined ? undefined : rfc3339(mayHaveDone),
        }),
      }),
    ),
  };
}

/** Only when the spec does not show it already. */
function resolvedIn({ spec }: LockedCronJob, { resolved }: Schedule) {
  return resolved.every((one) => one.schedule === spec.schedule) ? undefined : [...resolved];
}

function lockOf(facts: StatusFacts, runs: readonly Run[]): LockStatus | undefined {
  const newest = runs.at(-1);
  if (newest === undefined) return undefined;
  return present({
    key: newest.lockKey,
    holder: newest.runId,
    mutexes: newest.lock?.mutexes,
    renewedBy: newest.waiting === undefined ? renewerOf(facts, newest) : undefined,
  });
}

/**
 * All replicas renew a lock, the first in rank most often. A name stays while its replica lives. Else replicas that disagree on
 * the ranks would overwrite each other.
 */
function renewerOf({ owner, replicas = [] }: StatusFacts, { runId }: Run): string | undefined {
  const { holder, renewedBy = "" } = owner.status?.lock ?? {};
  if (holder === runId && replicas.includes(renewedBy)) return renewedBy;
  const key = keyOf(owner.metadata.namespace, owner.metadata.name);
  return replicas.find((replica) => rankOf(replica, replicas, key) === 0);
}
