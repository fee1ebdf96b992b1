/**
 * How far this replica's wall clock is from the API server's. Scheduled times are measured on the wall clock. A replica
 * whose clock is ahead would run jobs too early. The ledger would then count all earlier times as decided.
 *
 * Each answer of the server carries its time (the Date header, RFC 9110: whole seconds, rounded down). The answer was made
 * between two instants of our monotonic clock, which ties the server's clock to ours. So a change of our wall clock shows
 * at once, even without a new answer.
 *
 * Several API servers have several clocks. The one that is nearest to ours counts, so one wrong server corrects nothing.
 */
import type { Clock } from "../../base/clock.ts";
import type { ServerTime } from "../verbs.ts";

export interface SkewMeter {
  observe(answer: ServerTime): void;
  /** How far our clock is proven to be ahead (positive) or behind (negative), ms. 0 below a second, and before the first answer. */
  skewMs(): number;
  /** How far the clocks of the API servers are proven to be apart, ms. 0 below a second. */
  spreadMs(): number;
  /** A server has another time than we have. Only other servers can tell who is right. */
  isDisputed(): boolean;
}

/** Limits of the difference between the server's clock and our monotonic one, ms. */
interface Limits {
  least: number;
  most: number;
}

const within = (value: number, { least, most }: Limits): number =>
  Math.min(Math.max(value, least), most);

/** The precision of a Date header, ms. */
const DATE_PRECISION_MS = 1_000;

/** A server's clock is forgotten after so many seconds in which only other clocks have answered. */
const FORGET_AFTER = 30;

interface ServerClock extends Limits {
  /** The number of the last second in which it has answered. */
  second: number;
}

const gapOf = (a: Limits, b: Limits): number => Math.max(a.least - b.most, b.least - a.most);

/** Time limits are calculated with the result, and have to be whole numbers. */
const proven = (ms: number): number =>
  Math.abs(Math.round(ms)) < DATE_PRECISION_MS ? 0 : Math.round(ms);

export function createSkewMeter(clock: Clock): SkewMeter {
  let servers: ServerClock[] = [];
  /** Counts the seconds with an answer. An outage makes it forget nothing. */
  let [second, countedAt] = [0, -Infinity];

  function skews(): number[] {
    const ours = clock.now() - clock.monotonic();
    return servers.map((server) => proven(ours - within(ours, server)));
  }

  return {
    observe({ date, sentAt, receivedAt }) {
      if (Number.isNaN(date)) return;
      if (receivedAt - countedAt >= DATE_PRECISION_MS)
        [second, countedAt] = [second + 1, receivedAt];
      const next = { least: date - receivedAt, most: date + DATE_PRECISION_MS - sentAt };
      // Servers that differ a little count as one. Of a slow answer that fits several clocks, the nearest is taken.
      const [known] = servers.toSorted((a, b) => gapOf(a, next) - gapOf(b, next));
      const isKnown = known !== undefined && gapOf(known, next) < DATE_PRECISION_MS;
      // A slow answer proves little. Together the answers prove more.
      const limits = isKnown
        ? { least: within(known.least, next), most: within(known.most, next) }
        : next;
      const others = servers.filter(
        (one) => !(isKnown && one === known) && second - one.second < FORGET_AFTER,
      );
      servers = [{ ...limits, second }, ...others];
    },
    skewMs: () => skews().toSorted((a, b) => Math.abs(a) - Math.abs(b))[0] ?? 0,
    spreadMs: () => proven(Math.max(0, ...servers.flatMap((a) => servers.map((b) => gapOf(a, b))))),
    isDisputed: () => skews().some((skew) => skew !== 0),
  };
}
