/**
 * Turns for entries with priorities. In a round, each group has the same number of turns, and the highest priority goes first. So a
 * priority gains its group an earlier place, and no larger share (docs/design/scheduling.md#priority).
 */
import { createTurns, type Turns } from "../../base/turns.ts";

export interface Entry {
  readonly group: string;
  readonly podPriority: number;
}

export interface Rounds<E extends Entry> {
  add(entry: E): void;
  delete(entry: E): void;
  has(group: string): boolean;
  /** Takes the next entry that may start. */
  shift(mayStart?: (entry: E) => boolean): E | undefined;
}

/** With a single turn, the second urgent run of a namespace would wait for a run of each other namespace. */
const TURNS_PER_ROUND = 4;

export function createRounds<E extends Entry>(): Rounds<E> {
  /** The highest priority first. None is empty. */
  const levels: { podPriority: number; turns: Turns<E> }[] = [];
  /** The turns that each group has had in this round. */
  const taken = new Map<string, number>();

  const levelOf = ({ podPriority }: E): number =>
    levels.findIndex((level) => level.podPriority === podPriority);

  function remove(entry: E): void {
    const i = levelOf(entry);
    levels[i]?.turns.delete(entry.group, entry);
    if (levels[i]?.turns.isEmpty() === true) levels.splice(i, 1);
    if (levels.length === 0 && taken.size > 0) taken.clear();
  }

  function first(mayStart?: (entry: E) => boolean): E | undefined {
    for (const { turns } of levels) {
      const next = turns.shift(mayStart);
      if (next !== undefined) return next;
    }
    return undefined;
  }

  function firstOfRound(mayStart?: (entry: E) => boolean): E | undefined {
    const turnsOf = ({ group }: E): number => taken.get(group) ?? 0;
    const next =
      first((one) => turnsOf(one) < TURNS_PER_ROUND && mayStart?.(one) !== false) ??
      first(mayStart);
    if (next === undefined) return undefined;
    if (turnsOf(next) === TURNS_PER_ROUND) taken.clear();
    taken.set(next.group, turnsOf(next) + 1);
    return next;
  }

  return {
    add(entry) {
      if (levelOf(entry) < 0) {
        const place = levels.findLastIndex((level) => level.podPriority > entry.podPriority) + 1;
        levels.splice(place, 0, { podPriority: entry.podPriority, turns: createTurns() });
      }
      levels[levelOf(entry)]?.turns.add(entry.group, entry);
    },
    delete: remove,
    has: (group) => levels.some(({ turns }) => turns.has(group)),
    shift(mayStart) {
      const next = levels.length > 1 ? firstOfRound(mayStart) : first(mayStart);
      if (next !== undefined) remove(next);
      return next;
    },
  };
}
