import { hash } from "node:crypto";
import type { Key } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { hasInheritedTimes } from "../../domain/schedule/spec.ts";
import { providerOf } from "../../domain/job/provider.ts";
import {
  parseSpec,
  specText,
  type CalendarOf,
  type CalendarResult,
  type ParseScheduleResult,
  type Schedule,
} from "../../domain/schedule/index.ts";
import { createJobState } from "./job-state.ts";

export interface ScheduleCache {
  of(key: Key, owner: LockedCronJob): ParseScheduleResult;
}

interface Parsed {
  text: string;
  result: ParseScheduleResult;
  /** The calendars that it was parsed with, by name. */
  calendars: ReadonlyMap<string, CalendarResult>;
}

/** What is wrong with a calendar comes in a new object each time. */
const isSame = (a: CalendarResult, b: CalendarResult | undefined): boolean =>
  a === b || (!a.ok && b?.ok === false && a.message === b.message);

/** These depend on the name of the LockedCronJob: `H` in an expression, and `jitterSeconds`. */
const HASHED = /H|jitter/;
/** Of so many schedules, the next LockedCronJob with the same one gets what is parsed already. */
const SHARED = 2_000;
/** Of a longer text, only a digest is kept. The texts of spec.excludes can have 76,000 characters. */
const LONG_TEXT = 1_000;

/**
 * Each schedule is parsed once, not on each look. Equal ones are kept once, because each needs some kilobytes.
 * @param timesFor the times of a job that has them from spec.after
 */
export function createScheduleCache(
  calendarOf?: CalendarOf,
  timesFor?: (key: Key) => Schedule | undefined,
  jobState = createJobState(),
): ScheduleCache {
  const known = jobState.whileJobExists<{ spec: object; parsed: Parsed }>();
  const shared = new Map<string, Parsed>();

  function parse(key: Key, spec: LockedCronJob["spec"], text: string): Parsed {
    const calendars = new Map<string, CalendarResult>();
    const result = parseSpec(
      spec,
      key,
      calendarOf &&
        ((name) => {
          const calendar = calendarOf(name);
          calendars.set(name, calendar);
          return calendar;
        }),
    );
    return { text, result, calendars };
  }

  const isCurrent = ({ calendars }: Parsed): boolean =>
    [...calendars].every(([name, one]) => isSame(one, calendarOf?.(name)));

  return {
    of(key, owner) {
      const trouble = providerOf(owner)?.trouble;
      if (trouble !== undefined) return trouble;
      const { spec } = owner;
      const followed = hasInheritedTimes(spec) ? timesFor?.(key) : undefined;
      if (followed !== undefined) return { ok: true, schedule: followed };
      const last = known.get(key);
      const current = last !== undefined && isCurrent(last.parsed) ? last : undefined;
      // The usual case: the object has not changed, and no text is needed.
      if (current?.spec === spec) return current.parsed.result;
      // specText has no names, because they change no scheduled time. The parsed schedule has them.
      const names = spec.schedules?.map(({ name }) => name ?? "").join() ?? "";
      const whole = `${specText(spec)} ${names}`;
      const text = whole.length > LONG_TEXT ? hash("sha256", whole) : whole;
      const same = [current?.parsed, shared.get(text)].find((one) => one?.text === text);
      const parsed = same !== undefined && isCurrent(same) ? same : parse(key, spec, text);
      if (parsed !== same && !HASHED.test(whole)) {
        if (shared.size >= SHARED) shared.clear();
        shared.set(text, parsed);
      }
      known.set(key, { spec, parsed });
      return parsed.result;
    },
  };
}
