/** The events of a calendar, and those of them that `only` and `except` choose. */
import type { EventChoice } from "../../api/types.ts";
import { allTimes, type ExcludedTimes } from "./excluded.ts";

/** Why an event may be no day off, each with the end of the sentence "It has events that ...". */
export const DOUBTS = {
  workday: "look like working days",
  observance: "look like observances, on which most people work",
  regional: "look like holidays of single regions",
  encoding: "have names that are not UTF-8 text, and may be misread",
  instant: "have a time and no end, and so exclude nothing",
  joined: "have more dates in their names, which exclude nothing",
  mistake: "have a mistake in their times, and may exclude others than you meant",
} as const;
export type Doubt = keyof typeof DOUBTS;

/** For the doubts that are faults of the file. The others need a choice. */
export const REPAIRS: Readonly<Partial<Record<Doubt, string>>> = {
  encoding: "Save the file as UTF-8",
  instant: "Give them an end, or write DTSTART;VALUE=DATE for a whole day",
  joined: "Write one date in a line. In YAML, begin the text with | and not with >",
  mistake:
    "Look there for a misspelt name, a number that names no day or hour, or a time zone without a name",
};

export interface CalendarEvent {
  /** As the file has it. Only administrators may see it. */
  readonly name: string;
  /** What `only` and `except` are compared with, each by `labelOf`. */
  readonly labels: readonly string[];
  readonly times: ExcludedTimes;
  /** `text` is an entry of `except` that leaves the event out. `until`, in ms: the doubt lasts longer than `times`. `line`: where the file has a mistake. */
  readonly doubt?: {
    readonly kind: Doubt;
    readonly text?: string;
    readonly until?: number;
    readonly line?: number;
  };
}

/** Until then its doubt matters, ms. */
export const doubtedUntil = ({ doubt, times }: CalendarEvent): number =>
  doubt?.until ?? endOf(times);

/** What a schedule takes from a calendar. Times are in ms. For a date, they are those of that date in UTC. */
export interface Chosen {
  readonly events: readonly CalendarEvent[];
  readonly times: ExcludedTimes;
  /** When its last event is over; 0 without one. */
  readonly endsAt: number;
  /** When the last event with each doubt is over. Who writes `only` has decided, and gets none. */
  readonly doubts: ReadonlyMap<Doubt, number>;
}

/** Case, blanks and the forms of brackets and apostrophes make no difference. */
export const labelOf = (text: string): string =>
  text.normalize("NFKC").toLowerCase().replaceAll("’", "'").replaceAll(/\s+/g, " ").trim();

/** Whether a whole label of an event is `text`, in which `*` stands for any characters. */
export function matcherOf(text: string): (event: CalendarEvent) => boolean {
  const [first = "", ...middle] = labelOf(text).split("*");
  const last = middle.pop();
  const fits = (label: string): boolean => {
    if (last === undefined) return label === first;
    if (!label.startsWith(first) || !label.endsWith(last)) return false;
    // The earliest place of each part is the best one, so nothing is tried twice.
    let at = first.length;
    for (const part of middle) {
      const found = label.indexOf(part, at);
      if (found < 0) return false;
      at = found + part.length;
    }
    return at <= label.length - last.length;
  };
  return ({ labels }) => labels.some(fits);
}

export const endOf = ({ readings, instants }: ExcludedTimes): number =>
  1000 * Math.max(0, readings.at(-1)?.to ?? 0, instants.at(-1)?.to ?? 0);

/** Many schedules make the same choice, and share its times. */
const remembered = new WeakMap<readonly CalendarEvent[], Map<string, Chosen>>();
const MAX_REMEMBERED = 64;

export function choose(all: readonly CalendarEvent[], { only, except }: EventChoice): Chosen {
  const known = remembered.get(all) ?? new Map<string, Chosen>();
  const key = JSON.stringify([only, except]);
  const chosen = known.get(key) ?? chooseAnew(all, only, except);
  if (known.size >= MAX_REMEMBERED) known.clear();
  remembered.set(all, known.set(key, chosen));
  return chosen;
}

/**
 * A typing mistake in `only` must not start runs on all holidays. undefined: the choice is good.
 *
 * @param source ends the sentence "... chooses no event of"
 */
export function whyNoneIsChosen(
  all: readonly CalendarEvent[],
  choice: EventChoice,
  source: string,
): string | undefined {
  if (choice.only === undefined || all.length === 0) return undefined;
  if (choose(all, choice).events.length > 0) return undefined;
  return `${JSON.stringify(choice.only)} chooses no event of ${source}. Write the whole name or category of an event, or use * for a part of it`;
}

function chooseAnew(
  all: readonly CalendarEvent[],
  only: readonly string[] | undefined,
  except: readonly string[] = [],
): Chosen {
  const [wanted, unwanted] = [only?.map(matcherOf), except.map(matcherOf)];
  const events = all.filter(
    (event) => (wanted?.some((is) => is(event)) ?? true) && !unwanted.some((is) => is(event)),
  );
  const doubts = new Map<Doubt, number>();
  for (const event of only === undefined ? events : []) {
    const kind = event.doubt?.kind;
    if (kind) doubts.set(kind, Math.max(doubts.get(kind) ?? 0, doubtedUntil(event)));
  }
  const times = allTimes(events.map((event) => event.times));
  return { events, times, endsAt: endOf(times), doubts };
}
