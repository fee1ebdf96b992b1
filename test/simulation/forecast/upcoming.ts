/** Reads Upcoming as a person does, and compares all that it lists with the Jobs that follow. */
import type { Seen } from "../../../src/client/facts/records.ts";
import type { Start } from "../../../src/client/forecast/timeline.ts";
import { rowOf } from "../../../src/ui/grid/rows.ts";
import { planner, plansIn, type Plan } from "../../../src/ui/next/plan.ts";
import { usualSeconds } from "../../../src/ui/runs/usual.ts";
import { clock } from "../judge/seen.ts";

export function upcomingOf(name: string, now: number, named: (name: string) => Seen): Plan {
  function usualOf({ object, ledger }: Seen): number | undefined {
    const seconds = usualSeconds(ledger?.past?.lines ?? []) ?? object.status?.usualRunSeconds;
    return seconds === undefined ? undefined : 1000 * seconds;
  }
  const { object, ledger } = named(name);
  return planner({ now, named, usualOf })(rowOf(object, now), ledger);
}

/** Each single one, also of a bar that stands for many. */
export function startsIn({ runs }: Plan, to: number): Start[] {
  return runs.flatMap(({ firstAt, length }) => {
    const starts: Start[] = [];
    for (let run = firstAt(0); run && run.at <= to; run = firstAt(run.at + length))
      starts.push(run);
    return starts;
  });
}

export interface Real {
  at: number;
  tick: number;
}

/**
 * What is wrong with the row of a job, by the Jobs up to `end`; undefined if nothing is.
 * @param slack how far a start may be from the listed one, ms
 */
export function faultOf(plan: Plan, real: readonly Real[], end: number, slack: number) {
  const listed = startsIn(plan, end + slack);
  const text = ({ tick, at }: Real): string => `${clock(tick)} at ${clock(at)}`;
  const isSure = ({ isUnsure, heldBy }: Start): boolean => !isUnsure && !heldBy;
  const isSame = (a: Real, b: Real): boolean => a.tick === b.tick && Math.abs(a.at - b.at) <= slack;
  const absent = listed.find(
    (one) => isSure(one) && one.at + slack < end && !real.some((other) => isSame(one, other)),
  );
  if (absent) return { kind: "Upcoming lists a start that does not come", text: text(absent) };
  // Behind "at the earliest" and the like, the row has told the reader that it does not know.
  const doubts = listed.filter((one) => !isSure(one)).map(({ at }) => at);
  const sureUntil = Math.min(plan.openFrom ?? Infinity, ...doubts) - slack;
  const told = real.filter(({ at }) => at < sureUntil);
  const unlisted = told.find((one) => !listed.some((other) => isSame(one, other)));
  if (unlisted) return { kind: "Upcoming lacks a start", text: text(unlisted) };
  const hidden = told.find(
    ({ at }) => plansIn([plan], { from: at - slack, to: at + slack }).length === 0,
  );
  return hidden && { kind: "a window of Upcoming lacks a start", text: text(hidden) };
}
