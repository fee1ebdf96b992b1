/** The calendars of spec.excludes: ConfigMaps in the namespace of the operator. Only an administrator can write them. */
import { isDeepStrictEqual } from "node:util";
import { CALENDAR_LABEL, type Key } from "../../api/names.ts";
import { EventReason } from "../../api/reasons.ts";
import type { ConfigMap, LockedCronJob } from "../../api/types.ts";
import { LIMIT_SECONDS, readInWorker, type ReadResult } from "../../calendars/in-worker.ts";
import { filesOf, type CalendarFiles } from "../../calendars/files.ts";
import { needsThread, readPlain } from "../../calendars/plain.ts";
import type { Timers } from "../../base/clock.ts";
import { backoffMs } from "../../base/backoff.ts";
import type { CalendarOf, CalendarResult } from "../../domain/schedule/index.ts";
import type { LocalClock } from "../ports/clocks.ts";
import type { EventSink } from "../ports/interfaces.ts";
import type { Listener, Watches } from "./watches.ts";

export interface Calendars extends Listener<ConfigMap> {
  of: CalendarOf;
  /** Resolves when each that was observed has had its first try, or after `START_WAIT_MS`. */
  settled(): Promise<void>;
  /** Ends the threads and the retries. */
  close(): void;
}

export interface CalendarsOptions {
  namespace: string;
  localClock: LocalClock;
  timers: Timers;
  hooks: { calendarFailed?(name: string, why: string, next: string): void };
  /** A calendar is new, different or gone. */
  onChange(name: string): void;
  /** A calendar was edited, and its dates from before the edit still count. */
  onOutdated(name: string, message: string): void;
  readInWorker?: typeof readInWorker;
}

/** The first try is short, so that a slow calendar does not hold up the others. */
const FIRST_TRY_SECONDS = 2;
const START_WAIT_MS = 5_000;
const RETRY_MS = 1_000;
const MAX_RETRY_MS = 60_000;
/** Kubernetes deletes an event after an hour. */
const REPORT_AGAIN_MS = 30 * 60_000;
const DAY_MS = 86_400_000;
/** Repeating events are listed for some years around the time of the read. Time passes, and a wrong clock gets corrected. */
const READ_AGAIN_MS = 7 * DAY_MS;
const USABLE_MS = 365 * DAY_MS;

/** The newest contents of a ConfigMap. */
interface Entry {
  name: string;
  files: CalendarFiles;
  /** What counts. It may come from earlier `files`. */
  last?: { files: CalendarFiles; at: number; result: CalendarResult } | undefined;
  /** There is a read, or one is planned. */
  reading?: { tries: number; why?: string; reportedAt?: number; cancel?(): void } | undefined;
}

export function createCalendars(o: CalendarsOptions): Calendars {
  const entries = new Map<string, Entry>();
  const closing = new AbortController();
  /** First tries, and retries. In each, one after the other, because a read can need much memory. */
  const lanes = { first: Promise.resolve(), again: Promise.resolve() };
  const isWanted = (entry: Entry): boolean =>
    entries.get(entry.name) === entry && !closing.signal.aborted;

  function read(entry: Entry): void {
    const reading = (entry.reading ??= { tries: 0 });
    const isFirst = reading.tries++ === 0;
    const lane = isFirst ? "first" : "again";
    lanes[lane] = lanes[lane].then(async () => {
      if (!isWanted(entry)) return;
      const at = o.localClock.now();
      const limit = isFirst ? FIRST_TRY_SECONDS : LIMIT_SECONDS;
      const result = await (o.readInWorker ?? readInWorker)(entry.files, at, limit, closing.signal);
      if (!isWanted(entry)) return;
      if (isVerdict(entry, result)) return accept(o, entry, result, at);
      if (isFirst) return read(entry);
      const pauseMs = backoffMs(reading.tries - 1, RETRY_MS, MAX_RETRY_MS);
      reading.cancel = o.timers.after(pauseMs, () => read(entry));
      report(o, entry, reading, result.ok ? "" : result.message);
    });
  }

  return {
    of(name) {
      const entry = entries.get(name);
      const isOld = entry !== undefined && ageOf(o, entry) > READ_AGAIN_MS;
      if (isOld && entry.reading === undefined) read(entry);
      const found = entry && resultOf(o, entry);
      if (found?.ok === true) return found;
      return { ok: false, message: whyNot(o, name, entry), ...(entry && { isUnread: true }) };
    },
    async settled() {
      const { promise: late, resolve } = Promise.withResolvers<void>();
      const cancel = o.timers.after(START_WAIT_MS, resolve);
      await Promise.race([lanes.first, late]);
      cancel();
    },
    observe(configMap) {
      const { name } = configMap.metadata;
      const files = filesOf(configMap);
      const before = entries.get(name);
      // A watch that starts again lists each ConfigMap once more.
      if (isDeepStrictEqual(before?.files, files)) return;
      before?.reading?.cancel?.();
      const entry: Entry = { name, files, last: before?.last };
      entries.set(name, entry);
      const now = o.localClock.now();
      if (needsThread(files)) read(entry);
      else accept(o, entry, readPlain(files), now);
    },
    observeDeleted({ metadata: { name } }) {
      entries.get(name)?.reading?.cancel?.();
      entries.delete(name);
      o.onChange(name);
    },
    close() {
      closing.abort();
      for (const { reading } of entries.values()) reading?.cancel?.();
    },
  };
}

/** Plain dates do not age. */
const ageOf = ({ localClock }: CalendarsOptions, { last }: Entry): number =>
  last !== undefined && needsThread(last.files) ? Math.abs(localClock.now() - last.at) : 0;

/** undefined: there is nothing to say before the read has ended. */
function resultOf(o: CalendarsOptions, entry: Entry): CalendarResult | undefined {
  const result = entry.last?.result;
  if (result?.ok === true) return ageOf(o, entry) > USABLE_MS ? undefined : result;
  return entry.reading?.why === undefined ? result : undefined;
}

const isEdited = ({ files, last }: Entry): boolean => !isDeepStrictEqual(last?.files, files);

/** Files that were good once do not become wrong by a later read. */
const isVerdict = (entry: Entry, result: ReadResult): boolean =>
  result.ok || (!("unfinished" in result) && (isEdited(entry) || entry.last?.result.ok !== true));

function accept(o: CalendarsOptions, entry: Entry, result: CalendarResult, at: number): void {
  const before = resultOf(o, entry);
  // Each schedule with this calendar is parsed again when the object is another one.
  const isSame = before !== undefined && isDeepStrictEqual(before, result);
  entry.last = { files: entry.files, at, result: isSame ? before : result };
  entry.reading = undefined;
  if (!isSame) o.onChange(entry.name);
}

function report(
  o: CalendarsOptions,
  entry: Entry,
  reading: NonNullable<Entry["reading"]>,
  why: string,
): void {
  const { name } = entry;
  const isNew = reading.why !== why;
  reading.why = why;
  const hasDates = resultOf(o, entry) !== undefined;
  if (isNew && !hasDates) o.onChange(name);
  const now = o.localClock.monotonic();
  if (now - (reading.reportedAt ?? -Infinity) < REPORT_AGAIN_MS) return;
  reading.reportedAt = now;
  const meanwhile = hasDates ? "the dates of the last read count" : "its runs do not start";
  o.hooks.calendarFailed?.(name, why, `retrying; until then ${meanwhile}`);
  if (!hasDates || !isEdited(entry)) return;
  o.onOutdated(
    name,
    `calendar ${name} was edited, but the operator could not read it: ${why}. The dates from before the edit still count, ` +
      `so a run may start on a new holiday. ${retrying(o, name)}`,
  );
}

const retrying = ({ namespace }: CalendarsOptions, name: string): string =>
  `The operator tries again. If this lasts, an administrator has to simplify ConfigMap ${namespace}/${name}, or give the operator more CPU`;

function whyNot(o: CalendarsOptions, name: string, entry: Entry | undefined): string {
  if (entry === undefined) {
    return `there is no calendar ${name}, so no run starts. An administrator creates it as a ConfigMap in namespace ${o.namespace}, with the label ${CALENDAR_LABEL}=true`;
  }
  const found = resultOf(o, entry);
  if (found?.ok === false) {
    return `calendar ${name} cannot be read, so no run starts. An administrator has to correct ConfigMap ${o.namespace}/${name}: ${found.message}`;
  }
  const why = entry.reading?.why;
  return why === undefined
    ? `the operator is reading calendar ${name}. No run starts until then`
    : `calendar ${name} could not be read, so no run starts: ${why}. ${retrying(o, name)}`;
}

/** What the LockedCronJobs that use a calendar learn about it. */
export function calendarUsers(
  events: EventSink,
  owners: () => Pick<Watches["owners"], "keys" | "cached">,
  changed: (key: Key) => void,
): Pick<CalendarsOptions, "onChange" | "onOutdated"> {
  function* usersOf(name: string): Generator<[Key, LockedCronJob]> {
    const { keys, cached } = owners();
    for (const key of keys()) {
      const owner = cached(key);
      if (owner?.spec.excludes?.some(({ calendar }) => calendar === name)) yield [key, owner];
    }
  }
  return {
    onChange(name) {
      for (const [key] of usersOf(name)) changed(key);
    },
    onOutdated(name, message) {
      // Each replica with old dates tells it, whatever its rank: it starts the run when the others leave out the new holiday.
      for (const [, owner] of usersOf(name)) {
        events.event(owner, "Warning", EventReason.CalendarOutdated, message);
      }
    },
  };
}
