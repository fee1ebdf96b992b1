/**
 * Each cluster tells its list of open times in its part of the register. A replica refuses a register with a field that it does not
 * know, so the list is an entry of `took`, among the ids of triggers. Pure.
 */
import { parseJson } from "../../base/json.ts";
import type { Ledger } from "../formats/ledger.ts";
import { SHARED_TIMES } from "../formats/open-times-json.ts";
import { withList } from "../ledger/open-times.ts";
import type { SharedTimes } from "../formats/open-times.ts";
import { hasChangesOf, mergeOpenTimes, sharedOf } from "../periods/open-times/shared.ts";
import { fits } from "../formats/schema.ts";
import type { FleetState, Part } from "./state.ts";

/** No id of a trigger that a command or a manifest has written begins with it. */
const PREFIX = "\0open-times ";

export const isListEntry = (entry: string): boolean => entry.startsWith(PREFIX);

const parsedLists = new WeakMap<Part, SharedTimes>();

function listIn(part: Part | undefined): SharedTimes {
  const entry = part?.took?.findLast(isListEntry);
  if (part === undefined || entry === undefined) return {};
  if (!parsedLists.has(part)) {
    const list = parseJson(entry.slice(PREFIX.length));
    parsedLists.set(part, fits(SHARED_TIMES, list) ? sharedOf(list) : {});
  }
  return parsedLists.get(part) ?? {};
}

/** What this cluster tells. A replica whose ledger is behind takes nothing back. */
export function listEntries(ledger: Ledger, told: Part | undefined): string[] {
  const list = mergeOpenTimes(listIn(told), sharedOf(ledger.openTimes));
  if (list.changes === undefined) return [];
  const text = JSON.stringify(sharedOf(list));
  // Another version may write further fields. In a rollout, its replicas and ours would remove and add them in turns.
  const isTold = text === JSON.stringify(listIn(told));
  return isTold ? (told?.took ?? []).filter(isListEntry) : [PREFIX + text];
}

export const lacksOpenTimes = ({ openTimes }: Ledger, state: FleetState | undefined): boolean =>
  state?.shared.parts?.some((part) => !hasChangesOf(openTimes, listIn(part))) === true;

export function withOpenTimesOfFleet(ledger: Ledger, state: FleetState | undefined): Ledger {
  if (!lacksOpenTimes(ledger, state)) return ledger;
  const lists = (state?.shared.parts ?? []).map(listIn);
  // A list that another one has replaced would look like a conflict.
  const newest = lists.filter((list) =>
    lists.every((other) => hasChangesOf(list, other) || !hasChangesOf(other, list)),
  );
  const list = newest.reduce(mergeOpenTimes, sharedOf(ledger.openTimes));
  const { ranges, unknown, skips, changes } = list;
  return withList(ledger, { ranges, unknown, skips, changes });
}
