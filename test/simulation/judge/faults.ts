/** The stated times: how long the operator may need, with faults and without. */
import type { Fault } from "./seen.ts";

/** For each step that is due: to start a run, to stop one, to record one. It includes the loss of one replica. */
export const STEP_MS = 5_000;
/** To notice an edit, and to get a POST on its way. */
export const NOTICE_MS = 1_000;
/** A request that a fault has swallowed ends after this time. */
const TIME_OUT_MS = 10_000;
/** Pauses between tries double, up to this. */
const LONGEST_PAUSE_MS = 60_000;
/** The others count on a replica that is gone for 15 s. Only together with another fault does that excuse a delay. */
const CRASH_MS = 20_000;

/** "Schedules go on within 60 s", of which the last step takes its part. */
const RESTORE_MS = 55_000;

/** A replica that joins counts on a dead one for 15 s from its own start. So a crash can add to a much later one. */
const CRASHES_ADD_UP_MS = 60_000;

export interface Span {
  from: number;
  to: number;
}

const HARMLESS = new Set<Fault["kind"]>(["jobUpdatesFail", "redisAway", "noPods", "standsBy"]);
export const isCrash = ({ kind }: Fault): boolean => kind === "crash" || kind === "freeze";
export const covers = (spans: readonly Span[], at: number): boolean =>
  spans.some(({ from, to }) => from <= at && at < to);
export const meets = (spans: readonly Span[], from: number, to: number): boolean =>
  spans.some((span) => span.from <= to && from < span.to);

/** When a run may be late: during faults, and while the operator recovers. In order, and apart from each other. */
export function excusesOf(faults: readonly Fault[]): Span[] {
  const harmful = faults.filter(({ kind }) => !HARMLESS.has(kind)).sort((a, b) => a.from - b.from);
  const spans: Span[] = [];
  for (const fault of harmful) {
    const last = spans.at(-1);
    const joins = last !== undefined && fault.from <= last.to + STEP_MS;
    const from = joins ? last.from : fault.from;
    let { to } = fault;
    if (isCrash(fault)) {
      const isNear = (other: Fault): boolean =>
        other !== fault && Math.abs(other.from - fault.from) < CRASH_MS;
      if (!joins && !harmful.some(isNear)) continue;
      to = fault.from + CRASH_MS;
    } else if (fault.kind === "restore") to += RESTORE_MS;
    else if (fault.kind === "outage" || fault.kind === "awaitsRedis") to += STEP_MS;
    else if (fault.kind !== "waits" && fault.kind !== "rollout")
      to += TIME_OUT_MS + Math.min(LONGEST_PAUSE_MS, 2 * (to - from));
    if (joins) last.to = Math.max(last.to, to);
    else spans.push({ from, to });
  }
  return spans;
}

/** How long nothing may start: one step, or one for each crash of the last minute. */
export function patienceFor(faults: readonly Fault[], { from, to }: Span): number {
  const crashes = faults.filter(
    (fault) => isCrash(fault) && from - CRASHES_ADD_UP_MS < fault.from && fault.from <= to,
  );
  return STEP_MS * Math.max(1, crashes.length) + ranksMs(faults, from, to);
}

/** In a fleet: for how long the clusters that start nothing may delay a step. */
export const ranksMs = (faults: readonly Fault[], from: number, to: number): number =>
  faults.reduce((sum, one) => sum + (meets([one], from, to) ? (one.delayMs ?? 0) : 0), 0);

/** From when no fault excuses anything, apart from an outage without an end. */
export const calmAt = (faults: readonly Fault[]): number =>
  Math.max(0, ...excusesOf(faults.filter(({ to }) => to < Infinity)).map(({ to }) => to));

/** When a replica may act on an old spec. A broken watch opens again within 5 s. */
export const blindOf = (faults: readonly Fault[]): Span[] =>
  faults
    .filter(({ kind }) => ["oldWatches", "apiAway", "freeze", "rollout"].includes(kind))
    .map(({ from, to }) => ({ from, to: to + STEP_MS + NOTICE_MS }));

/** The moment at which `ms` in a row have passed outside of the spans, counted from `at`. */
export function afterClear(spans: readonly Span[], at: number, ms: number): number {
  const span = spans.find(({ from, to }) => from < at + ms && at < to);
  return span === undefined ? at + ms : afterClear(spans, span.to, ms);
}

/** The same into the past. */
export function beforeClear(spans: readonly Span[], at: number, ms: number): number {
  const span = spans.find(({ from, to }) => from < at && at - ms < to);
  return span === undefined ? at - ms : beforeClear(spans, span.from, ms);
}
