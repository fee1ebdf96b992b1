/** What one LockedCronJob does in the next 24 hours, or in a window of them. The forecast has all rules. */
import type { Seen } from "../../client/facts/records.ts";
import { parseWritten } from "../../client/facts/schedule.ts";
import { timelinesOf, type Question, type Timeline } from "../../client/forecast/timeline.ts";
import type { ClockChange } from "../../domain/schedule/index.ts";
import type { Row } from "../grid/rows.ts";
import { dayFrom, type Period } from "./period.ts";

export interface Plan extends Timeline {
  /** As the grid has it, so that both have the same filters. */
  readonly row: Row;
  readonly now: number;
  readonly clockChange: ClockChange | undefined;
  /** Why its schedule cannot be read. */
  readonly error: string | undefined;
  /** With it, `next` is the first run in this window. */
  readonly window?: Period;
}

/** For the jobs of one namespace. */
export function planner(
  question: Omit<Question, "to">,
): (row: Row, ledger?: Seen["ledger"]) => Plan {
  const { now } = question;
  const { to } = dayFrom(now);
  const timelineOf = timelinesOf({ ...question, to });
  return (row, ledger) => {
    const parsed = parseWritten(row.object);
    const changes = parsed.ok ? parsed.schedule.clockChanges(now) : [];
    return {
      ...timelineOf({ object: row.object, ledger }),
      row,
      now,
      clockChange: changes.find(({ at }) => at < to),
      error: parsed.ok ? undefined : parsed.message,
    };
  };
}

/** Those that have a run in the window or may have one, the earliest first. */
export function plansIn(plans: readonly Plan[], window: Period): Plan[] {
  const found = plans.flatMap((plan) => {
    const active = plan.active.filter(({ to, isEndKnown }) => !isEndKnown || to >= window.from);
    // A backfill may lie within a bar of many scheduled runs.
    const [next] = plan.runs
      .filter(({ from, to }) => from < window.to && to > window.from)
      .flatMap(({ firstAt }) => firstAt(window.from) ?? [])
      .filter(({ at }) => at < window.to)
      .toSorted((a, b) => a.at - b.at);
    const isOpen = (plan.openFrom ?? Infinity) < window.to;
    if (active.length === 0 && next === undefined && !isOpen) return [];
    const held = plan.next?.heldBy && plan.next.at < window.to ? plan.next : undefined;
    return [{ ...plan, active, next: held ?? next, window }];
  });
  return found.toSorted(byNext);
}

const placeOf = ({ active, next }: Plan): number =>
  active.length > 0 ? 0 : (next?.at ?? Infinity);

export const byNext = (a: Plan, b: Plan): number => placeOf(a) - placeOf(b) || 0;
