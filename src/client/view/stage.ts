/** What the command line and the page tell of one job in the plan of `--downstream`. */
import { successCheck } from "../../domain/requests/succeeded.ts";
import type { Stage } from "../requests/downstream.ts";
import { hasHiddenMoves } from "./moved.ts";

export const nameOf = ({ records }: Stage): string => records.object.metadata.name;

/** How many of its times have a success that the new runs repeat. */
export const successesOf = ({ records: { object, past }, periods }: Stage): number =>
  periods.filter(successCheck(object, past)).length;

/** Which of its times depend on the earlier stages follows from a calendar that only the operator reads. */
export const isChosenWithoutCalendar = ({ records: { object }, upstream }: Stage): boolean =>
  upstream.length > 0 && object.spec.businessDays !== undefined && hasHiddenMoves(object);
