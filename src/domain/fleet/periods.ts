/**
 * What the register has of a job's periods. A replica refuses a register with a field that it does not know, so the periods are an
 * entry of `took` in one of the parts, among the ids of triggers. Pure.
 */
import * as v from "valibot";
import { parseJson } from "../../base/json.ts";
import { orNone, present } from "../../base/present.ts";
import { activeRuns } from "../ledger/ledger.ts";
import type { Ledger } from "../formats/ledger.ts";
import { SHARED_SPANS } from "../formats/open-times-json.ts";
import { withList } from "../ledger/open-times.ts";
import { mergedCursor } from "../ledger/cursor.ts";
import type { PeriodCursor } from "../formats/cursor.ts";
import { CURSOR } from "../formats/cursor-json.ts";
import {
  hasUnnotedChange,
  lacksSpans,
  spansToTell,
  withLearnedSpans,
} from "../periods/done-shared.ts";
import { withUnknownSpans } from "../ledger/done-spans.ts";
import type { DoneSpans, SharedSpans } from "../formats/done-spans.ts";
import { cursorOfPeriods } from "../periods/cursor-record.ts";
import { nextPeriod } from "../periods/period.ts";
import { spanOf } from "../formats/span.ts";
import type { Schedule } from "../schedule/schedule.ts";
import { fits, openObject } from "../formats/schema.ts";
import { nameOf, type Cluster, type FleetState, type Part } from "./state.ts";

interface SharedPeriods {
  cursor?: PeriodCursor;
  done?: SharedSpans;
}

const SHARED_PERIODS = openObject<SharedPeriods>()({
  cursor: v.optional(CURSOR),
  done: v.optional(SHARED_SPANS),
});

const PREFIX = "\0periods ";

export const isPeriodsEntry = (entry: string): boolean => entry.startsWith(PREFIX);

const entryIn = ({ shared }: FleetState): string | undefined =>
  shared.parts?.flatMap(({ took = [] }) => took).find(isPeriodsEntry);

const parsedEntries = new WeakMap<FleetState, SharedPeriods>();

function periodsIn(state: FleetState): SharedPeriods {
  if (!parsedEntries.has(state)) {
    const periods = parseJson(entryIn(state)?.slice(PREFIX.length) ?? "{}");
    parsedEntries.set(state, fits(SHARED_PERIODS, periods) ? periods : {});
  }
  return parsedEntries.get(state) ?? {};
}

/** A cluster without spec.fleet would drop the entry from its part. */
function withEntry(state: FleetState, entry: string | undefined): FleetState {
  const { parts: old = [] } = state.shared;
  const keeper = old.find(({ outside }) => outside !== true);
  if (keeper === undefined || entry === undefined || entry === entryIn(state)) return state;
  const parts = old.map((part): Part => {
    const others = (part.took ?? []).filter((one) => !isPeriodsEntry(one));
    return present({ ...part, took: part === keeper ? [entry, ...others] : orNone(others) });
  });
  return { ...state, shared: { ...state.shared, parts } };
}

/** The entry outlasts the part that had it. */
export const withPeriodsKept = (state: FleetState, before: FleetState): FleetState =>
  withEntry(state, entryIn(before));

const withPeriods = (state: FleetState, periods: SharedPeriods): FleetState =>
  withEntry(state, PREFIX + JSON.stringify({ ...periodsIn(state), ...periods }));

export const cursorIn = (state: FleetState): PeriodCursor | undefined => periodsIn(state).cursor;

/** ORDER: with the `lastTick` of the ledger. During a turn, the cursor may be past a run that a failover starts again. */
export function withCursorTold(state: FleetState, ledger: Ledger): FleetState {
  const cursor = cursorOfPeriods(ledger);
  if (cursor.at === undefined) return state;
  // Only the cluster that has decided last knows which times still wait.
  const { waiting: _, ...told } = cursorIn(state) ?? cursor;
  return withPeriods(state, { cursor: mergedCursor(told, cursor) });
}

/** @returns the state that it got when there is no news */
export function withSpansTold(state: FleetState, cluster: Cluster, ledger: Ledger): FleetState {
  // The write that ends the turn will have them.
  if (state.holder === cluster && activeRuns(ledger).length === 0) return state;
  const done = spansToTell(ledger.openTimes?.done ?? {}, periodsIn(state).done, nameOf(cluster));
  return done === undefined ? state : withPeriods(state, { done });
}

/** undefined if the job keeps none, or has still to read its History. Its old lines must not count as newer than the fleet's spans. */
const spansOf = ({ openTimes, past }: Ledger): DoneSpans | undefined =>
  openTimes?.done ?? (openTimes !== undefined && past === undefined ? {} : undefined);

export function lacksSpansOfFleet(ledger: Ledger, state: FleetState, cluster: Cluster): boolean {
  const [own, { done }] = [spansOf(ledger), periodsIn(state)];
  if (own === undefined || done === undefined) return false;
  return lacksSpans(own, done, nameOf(cluster)) && !hasUnnotedChange(own);
}

export function withSpansOfFleet(ledger: Ledger, state: FleetState, cluster: Cluster): Ledger {
  const [own, { done }] = [spansOf(ledger), periodsIn(state)];
  if (own === undefined || done === undefined || hasUnnotedChange(own)) return ledger;
  return withList(ledger, { done: withLearnedSpans(own, done, nameOf(cluster)) });
}

/** The owner is lost, and may have run the oldest time that is due. A success of it here would not show that it was done once. */
export function withLostRun(ledger: Ledger, schedule: Schedule | undefined, now: number): Ledger {
  const [own, period] = [spansOf(ledger), nextPeriod(ledger, schedule)];
  if (own === undefined || period === undefined || period.tick > now) return ledger;
  return withList(ledger, { done: withUnknownSpans(own, [spanOf(period)]) });
}
