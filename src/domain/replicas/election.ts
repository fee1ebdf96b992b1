/**
 * Rendezvous (highest random weight) hashing: every replica ranks the live replicas for a key without asking the others. When a
 * replica goes, only its keys move. It is only an optimisation: a wrong list of live replicas costs milliseconds.
 * Source: D. G. Thaler and C. V. Ravishankar, "A Name-Based Mapping Scheme for Rendezvous", 1996.
 */
import { hash32 } from "../../base/hash.ts";

/**
 * How many members go before `self` for this key; 0 goes first. `self` counts as a member even if it is not in the list yet.
 */
export function rankOf(self: string, members: Iterable<string>, key: string): number {
  const own = hash32(`${self}|${key}`);
  let rank = 0;
  for (const member of members) {
    if (member === self) continue;
    const weight = hash32(`${member}|${key}`);
    if (weight > own || (weight === own && member < self)) rank++;
  }
  return rank;
}

/** A smaller number of runs that are due at once is done before it could delay anything. */
const BURST_FROM = 16;
const BURST_MS_PER_RUN = 10;
const BURST_MAX_MS = 20_000;

/** How much longer everything may take while so many runs are due at once, ms. */
export function burstMs(dueAtOnce: number): number {
  return Math.min((dueAtOnce - 1) * BURST_MS_PER_RUN, BURST_MAX_MS);
}

/** Until the starts and ends of short runs are recorded, after launches that may take so long, ms. */
export const backlogMs = (launchesMs: number): number => Math.min(8 * launchesMs, BURST_MAX_MS);

/** However many runs are due. Some have a deadline of seconds. */
const STAND_BY_MAX_MS = 5_000;

/** How long this rank leaves a due run to the ranks before it, ms. In a burst, an impatient replica only adds load. */
export function standByMs(rank: number, dueAtOnce: number, rankDelayMs: number): number {
  return rank * (rankDelayMs + Math.min(burstMs(dueAtOnce) / 2, STAND_BY_MAX_MS));
}

const NEWS_MAX_MS = 10_000;

/** How long this rank leaves news of the watches to the ranks before it, ms. After a burst, most runs are over by then. */
export function newsStandByMs(rank: number, dueAtOnce: number, rankDelayMs: number): number {
  return rank * (rankDelayMs + Math.min(4 * burstMs(dueAtOnce), NEWS_MAX_MS));
}

const BATCH_MAX_MS = 500;

/** How long news of a busy watch may wait for more, ms. It is less than what a burst adds to standByMs, so the next rank has it in time. */
export function batchMs(dueAtOnce: number): number {
  return dueAtOnce < BURST_FROM ? 0 : Math.min(Math.floor(burstMs(dueAtOnce) / 4), BATCH_MAX_MS);
}
