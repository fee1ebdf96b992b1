/**
 * Each cluster tells its list of open times in its part of the register. A replica refuses a register with a field that it does not
 * know, so the list is an entry of `took`, among the ids of triggers. Pure.
 */
import * as v from "valibot";
import { parseJson } from "../../base/json.ts";
import type { Ledger } from "../formats/ledger.ts";
import { SHARED_TIMES } from "../formats/open-times-json.ts";
import { withList } from "../ledger/open-times.ts";
import type { SharedTimes } from "../formats/open-times.ts";
import { hasChangesOf, mergeOpenTimes, sharedOf } from "../periods/open-times/shared.ts";
import { allOf, fits, instant, openObject, type Schema } from "../formats/schema.ts";
import type { PeriodCursor } from "../formats/cursor.ts";
import { storedCursor } from "../history/cursor-lines.ts";
import { mergedCursor, skippedPeriod } from "../ledger/cursor.ts";
import { cursorIn } from "./periods.ts";
import type { FleetState, Part } from "./state.ts";

/** No id of a trigger that a command or a manifest has written begins with it. */
const PREFIX = "\0open-times ";

export const isListEntry = (entry: string): boolean => entry.startsWith(PREFIX);

/** A list as the register has it. */
interface ToldList extends SharedTimes {
  passedOn?: SkippedPeriod;
}

type SkippedPeriod = NonNullable<ReturnType<typeof skippedPeriod>>;

const TOLD_LIST = allOf(
  SHARED_TIMES,
  openObject<Pick<ToldList, "passedOn">>()({
    passedOn: v.optional(openObject<SkippedPeriod>()({ tick: instant, previous: instant })),
  }),
) as Schema<ToldList>;

const parsedLists = new WeakMap<Part, ToldList>();

function toldIn(part: Part | undefined): ToldList {
  const entry = part?.took?.findLast(isListEntry);
  if (part === undefined || entry === undefined) return {};
  if (!parsedLists.has(part)) {
    const list = parseJson(entry.slice(PREFIX.length));
    parsedLists.set(part, fits(TOLD_LIST, list) ? list : {});
  }
  return parsedLists.get(part) ?? {};
}

const listIn = (part: Part | undefined): SharedTimes => sharedOf(toldIn(part));

/**
 * The newest skipped time that the register or this cursor knows, with its period. Each list has to have it as `passedOn` while
 * release 0.4.0 may be a member, which takes a list without it for a backfill of that time. With Friday skipped, its Saturday would
 * then begin on Friday, and Friday would be lost. An outdated one does no harm, because a cursor never moves back.
 */
function newestSkip(state: FleetState | undefined, own: PeriodCursor): SkippedPeriod | undefined {
  const told = (state?.shared.parts ?? []).flatMap((part) => toldIn(part).passedOn ?? []);
  const pending = skippedPeriod(mergedCursor(own, state && cursorIn(state)));
  return [...told, ...(pending ? [pending] : [])]
    .toSorted((a, b) => a.tick - b.tick || a.previous - b.previous)
    .at(-1);
}

/** What this cluster tells. A replica whose ledger is behind takes nothing back. */
export function listEntries(
  ledger: Ledger,
  told: Part | undefined,
  state: FleetState | undefined,
): string[] {
  const list = mergeOpenTimes(listIn(told), sharedOf(ledger.openTimes));
  if (list.changes === undefined) return [];
  const passedOn = newestSkip(state, storedCursor(ledger));
  return [PREFIX + JSON.stringify({ ...sharedOf(list), passedOn })];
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
