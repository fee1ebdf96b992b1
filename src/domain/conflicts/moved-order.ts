/** spec.after between two schedules whose order spec.businessDays changes. */
import { present } from "../../base/present.ts";
import { neededUpTo } from "../after/needs.ts";
import type { Schedule } from "../schedule/index.ts";
import type { Conflict, ConflictFacts, NamedSpec } from "./rule.ts";
import {
  calendarsOf,
  dueDate,
  movedTimes,
  sampledTicks,
  scheduleOwner,
  siblingOf,
} from "./times.ts";

const DAY_MS = 86_400_000;
/** A week, less a margin for clock changes. */
const WEEKLY_MS = 6 * DAY_MS;

/** A scheduled time of the follower, and the upstream time whose result it is meant to use. */
interface Pairing {
  tick: number;
  meant: number;
}

export function dueBeforeUpstream(facts: ConflictFacts): Conflict[] {
  const { key, spec, year } = facts;
  return (spec.after ?? []).flatMap(({ name, require }, index) => {
    // The API server does not fill in this default, so a person has asked for whichever success is the latest.
    if (require === "Latest") return [];
    const [ours, theirs] = [key, siblingOf(key, name)].map((job) => scheduleOwner(facts, job));
    if (ours === undefined || theirs === undefined || ours.key === theirs.key) return [];
    if ((ours.spec.businessDays ?? theirs.spec.businessDays) === undefined) return [];
    const when = whenEarly(ours, theirs, year);
    if (when === undefined) return [];
    const { businessDays, excludes } = theirs.spec;
    const alike = { ...ours, spec: present({ ...ours.spec, businessDays, excludes }) };
    const cure =
      whenEarly(alike, theirs, year) === undefined
        ? "Give both schedules the same businessDays and excludes"
        : "Schedule this job later";
    const message = `with businessDays, this job is due before ${name} ${when}, and then starts on the previous success of ${name}. ${cure}. If any latest success will do, write require: Latest`;
    return [{ path: ["after", index], message }];
  });
}

/** The part of the message that says when; undefined if the follower is never due first. */
function whenEarly(ours: NamedSpec, theirs: NamedSpec, year: number): string | undefined {
  const [follower, upstream] = [movedTimes(ours), movedTimes(theirs)];
  if (follower === undefined || upstream === undefined) return undefined;
  const pairings = pairingsIn(follower, upstream, year);
  const earlyFor = (moved: Schedule): Pairing[] =>
    pairings.filter(({ tick, meant }) => follower.movedAt(tick) < moved.movedAt(meant));
  const early = earlyFor(upstream);
  if (early[0] !== undefined) {
    const share = early.length === pairings.length ? "each time" : "at times";
    return `${share}, as on ${dueDate(follower, early[0].tick)}`;
  }
  // No rule reads a calendar. So one that only the upstream has is assumed to close the day of each run.
  const calendar = calendarsOf(theirs.spec).find((one) => !calendarsOf(ours.spec).includes(one));
  if (calendar === undefined || !upstream.isMoved) return undefined;
  const holidays = pairings.map(({ meant }) => dueDate(upstream, meant));
  const delayed = movedTimes(theirs, holidays);
  return delayed && earlyFor(delayed).length > 0
    ? `when calendar ${calendar} moves that job`
    : undefined;
}

/**
 * Empty unless the follower keeps about the same distance from the upstream's times. A daily job after a monthly one does not, and
 * so is content with any latest result.
 */
function pairingsIn(follower: Schedule, upstream: Schedule, year: number): Pairing[] {
  const samples: { tick: number; last: number; next: number }[] = [];
  let [leastLag, mostLag, interval] = [Infinity, 0, Infinity];
  for (const tick of sampledTicks(follower, Date.UTC(year, 0, 1))) {
    const [last, next] = [upstream.previous(tick + 1000), upstream.next(tick)];
    if (last === null || next === null) return [];
    [leastLag, mostLag] = [Math.min(leastLag, tick - last), Math.max(mostLag, tick - last)];
    interval = Math.min(interval, next - last);
    if (2 * (mostLag - leastLag) >= interval) return [];
    samples.push({ tick, last, next });
  }
  // A run that moves to an earlier day still finds a recent result of a frequent job.
  if (interval < WEEKLY_MS && !upstream.isMoved) return [];
  // If a move gives some runs the result of the next time, the other runs are meant to have it too.
  const pair = { follower, upstream, needsAll: false };
  const usesNext =
    interval >= WEEKLY_MS && samples.some(({ tick, next }) => neededUpTo(pair, tick) >= next);
  return samples.map(({ tick, last, next }) => ({ tick, meant: usesNext ? next : last }));
}
