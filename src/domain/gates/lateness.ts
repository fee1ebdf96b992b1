/** Whether a run may still start after its scheduled time. */
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob, LockedCronJobSpec } from "../../api/types.ts";
import { providerOf } from "../job/provider.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { Run } from "../formats/run.ts";
import { backlogOf, dueAfter } from "../ledger/backlog.ts";
import { specText, type ParseScheduleResult, type Schedule } from "../schedule/index.ts";

interface Spec {
  owner: LockedCronJob | undefined;
  schedule: ParseScheduleResult | undefined;
}

type CatchUp = "None" | "Latest" | "All";

export function catchUpOf({ concurrencyPolicy, catchUp }: LockedCronJobSpec): CatchUp {
  return catchUp?.policy ?? (concurrencyPolicy === "Queue" ? "All" : "Latest");
}

export const ONLY_LATEST =
  "only the latest one starts late. Set catchUp.policy to All to start each of them";

/** How many runs wait in a queue or start late, by default; the same as in the CRD. */
const DEFAULT_LIMIT = 100;

/** How many scheduled times may wait, and why the older ones are missed. */
export function backlogRuleOf(spec: LockedCronJobSpec): {
  limit: number;
  reason: Reason;
  message: string;
} {
  if (catchUpOf(spec) !== "All")
    return { limit: 1, reason: Reason.Superseded, message: ONLY_LATEST };
  const isQueue = spec.concurrencyPolicy === "Queue";
  const limit = (isQueue ? spec.queueLimit : spec.catchUp?.limit) ?? DEFAULT_LIMIT;
  const field = isQueue ? "queueLimit" : "catchUp.limit";
  const message = `more than ${limit} runs were due. Raise ${field} to keep more`;
  return { limit, reason: isQueue ? Reason.QueueFull : Reason.CatchUpLimit, message };
}

/** The last moment at which the run may still start; Infinity without startingDeadlineSeconds. */
export function deadlineOf(s: Spec, tick: number): number {
  const seconds = s.owner?.spec.startingDeadlineSeconds;
  if (seconds === undefined) return Infinity;
  const deadline = dueAtOf(s, tick) + seconds * 1000;
  return providerOf(s.owner)?.deadlineOf(tick, deadline) ?? deadline;
}

export const dueAtOf = ({ schedule }: Spec, tick: number): number =>
  schedule?.ok === true ? schedule.schedule.dueAt(tick) : tick;

/** With catchUp None a run may start so late, ms: long enough for another replica to take over. */
export const ON_TIME_MS = 60_000;

/** The last moment at which a claimed run may start. */
export function lastStartOf(s: Spec, { tick, manual }: Pick<Run, "tick" | "manual">): number {
  if (manual !== undefined) return Infinity;
  const isNone = s.owner !== undefined && catchUpOf(s.owner.spec) === "None";
  const onTime = isNone ? dueAtOf(s, tick) + ON_TIME_MS : Infinity;
  return Math.min(deadlineOf(s, tick), onTime);
}

/** Whether the later runs wait for a run whose Job was refused, because every run is to start. Otherwise the next one replaces it. */
export function holdsBack(s: Spec, { refusal, manual, lock }: Run): boolean {
  if (refusal === undefined || manual !== undefined || s.owner === undefined) return false;
  const { spec } = s.owner;
  // Another program has its name, and may do its work.
  if (refusal.reason === Reason.ForeignJob || spec.concurrencyPolicy === "Skip") return false;
  // Other LockedCronJobs wait for the mutexes that it has.
  if ((lock?.mutexes ?? []).length > 0) return false;
  return catchUpOf(spec) === "All";
}

/** A claim is stale after a minute. Recovery from a crash is faster. */
export const staleAt = (s: Spec, { tick }: Run): number => dueAtOf(s, tick) + ON_TIME_MS;

type WithLedger = Spec & { ledger: Ledger | undefined };

/** The schedule that the ledger belongs to; undefined right after an edit. */
export function currentOf({ owner, schedule, ledger }: WithLedger): Schedule | undefined {
  const isCurrent = owner !== undefined && ledger?.schedule === specText(owner.spec);
  return isCurrent && schedule?.ok === true ? schedule.schedule : undefined;
}

/** When the next run after `tick` is due; Infinity when there is none. */
export function nextDue(s: WithLedger, tick: number): number {
  const current = currentOf(s);
  if (current === undefined || s.ledger === undefined) return Infinity;
  const { from, schedule } = backlogOf({ ...s.ledger, lastTick: tick }, current);
  return dueAfter(schedule, from) ?? Infinity;
}
