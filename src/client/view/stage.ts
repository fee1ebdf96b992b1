/** What the command line and the page tell of one job in the plan of `--downstream`. */
import type { Stage } from "../requests/downstream.ts";
import { hasHiddenMoves } from "./moved.ts";

export const nameOf = ({ records }: Stage): string => records.object.metadata.name;

/** How many of its times have a success that the new runs repeat. */
export function successesOf({ records: { past }, times }: Stage): number {
  const successes = new Set(
    past.filter(({ outcome }) => outcome === "Succeeded").map(({ tick }) => tick),
  );
  return times.filter((tick) => successes.has(tick)).length;
}

/** Which of its times depend on the earlier stages follows from a calendar that only the operator reads. */
export const isChosenWithoutCalendar = ({ records: { object }, upstream }: Stage): boolean =>
  upstream.length > 0 && object.spec.businessDays !== undefined && hasHiddenMoves(object);
