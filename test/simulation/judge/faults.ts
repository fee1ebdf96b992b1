/**
 * The two phases. From a fault until RECOVERY_MS after its end, a run may be late, and only safety and true reasons count.
 * Outside of that phase nothing is excused. A single crash begins no such phase.
 */
import { allows } from "./allows.ts";
import type { Fault, Span } from "./seen.ts";

export type { Span };

/** For each step that is due: to start a run, to stop one, to record one. It includes the loss of one replica. */
export const STEP_MS = 5_000;
/** To notice an edit, and to get a POST on its way. */
export const NOTICE_MS = 1_000;
/** The same after each fault: a request times out after 10 s, and "the operator tries again, at least once a minute". */
export const RECOVERY_MS = 70_000;
/** To write a status: two seconds, five for each replica that ranks before the writer, and the time for a step. */
export const STATUS_MS = 17_000;

const HARMLESS = new Set<Fault["kind"]>([
  "jobUpdatesFail",
  "redisAway",
  "noPods",
  "manualRefused",
  "standsBy",
]);
/** In a fleet, the pages say that nothing starts then. Nothing is broken, so nothing has to recover. */
const STATED = new Set<Fault["kind"]>(["waits", "rollout"]);
export const isCrash = ({ kind }: Fault): boolean => kind === "crash" || kind === "freeze";
export const covers = (spans: readonly Span[], at: number): boolean =>
  spans.some(({ from, to }) => from <= at && at < to);
export const meets = (spans: readonly Span[], from: number, to: number): boolean =>
  spans.some((span) => span.from <= to && from < span.to);

/** Spans that touch each other become one. In order. */
export function joined(spans: readonly Span[]): Span[] {
  const all: Span[] = [];
  for (const { from, to } of spans.toSorted((a, b) => a.from - b.from)) {
    const last = all.at(-1);
    if (last !== undefined && from <= last.to) last.to = Math.max(last.to, to);
    else all.push({ from, to });
  }
  return all;
}

/** The faults of these kinds, each with the time to recover from it. */
export const phasesOfKinds = (faults: readonly Fault[], ...kinds: Fault["kind"][]): Span[] =>
  faults
    .filter(({ kind }) => kinds.includes(kind))
    .map(({ from, to }) => ({ from, to: to + RECOVERY_MS }));

/** The first phase. A replica that has crashed need not come back, so the recovery begins with the crash. */
export function excusesOf(faults: readonly Fault[]): Span[] {
  const broken = faults.filter(({ kind }) => !HARMLESS.has(kind));
  // A refused manual run is given up only when none of its POSTs can arrive. Another fault can leave that in doubt.
  const isInDoubt = ({ kind, from, to }: Fault): boolean =>
    kind === "manualRefused" && meets(broken, from - STEP_MS, to);
  const harmful = [...broken, ...faults.filter(isInDoubt)];
  const spans = harmful.map((fault) => ({
    from: fault.from,
    to: (isCrash(fault) ? fault.from : fault.to) + (STATED.has(fault.kind) ? 0 : RECOVERY_MS),
  }));
  const isSingleCrash = (span: Span, i: number): boolean =>
    isCrash(harmful[i]!) && !meets(spans.toSpliced(i, 1), span.from, span.to);
  const isExcused = (span: Span, i: number): boolean =>
    STATED.has(harmful[i]!.kind) || (!isSingleCrash(span, i) && allows("recovery"));
  return joined(spans.filter(isExcused));
}

/** In a fleet: for how long the clusters that start nothing may delay a step. */
export const ranksMs = (faults: readonly Fault[], from: number, to: number): number =>
  faults.reduce((sum, one) => sum + (meets([one], from, to) ? (one.delayMs ?? 0) : 0), 0);

/** When the second phase begins, apart from an outage without an end. */
export const calmAt = (faults: readonly Fault[]): number =>
  Math.max(0, ...excusesOf(faults.filter(({ to }) => to < Infinity)).map(({ to }) => to));

/** When a replica may act on an old spec. A broken watch opens again within 5 s. */
export const blindOf = (faults: readonly Fault[]): Span[] =>
  faults
    .filter(({ kind }) => ["oldWatches", "apiAway", "freeze", "rollout"].includes(kind))
    .filter(({ kind }) => STATED.has(kind) || allows("staleSpec"))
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
