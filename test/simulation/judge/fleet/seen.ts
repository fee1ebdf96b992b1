/** What was seen of each cluster of a fleet. */
import { excusesOf, type Span } from "../faults.ts";
import type { Fault, Rules, Seen, Spec, Subject } from "../seen.ts";

export interface FleetSeen {
  end: number;
  jobs: FleetJob[];
  sites: SiteSeen[];
  errors: string[];
  beforeRestore?: FleetSeen;
}

export interface FleetJob {
  name: string;
  rules: Rules;
  isInterval?: boolean;
  fleet?: { prefer?: readonly string[]; takeOverAfterSeconds?: number };
}

export interface SiteSeen extends Seen {
  name: string;
  /** `lockedcron fleet drain` and `undrain`. */
  orders: { at: number; order: "drained" | "lost" | null }[];
  builtAt: number;
  /** When all of it was lost for good. */
  goneAt: number;
}

/** Each cluster hears of an order with its next sign of life. */
export const ORDER_MS = 12_000;

export const copiesOf = ({ subjects }: SiteSeen, name: string): Subject[] =>
  subjects.filter((one) => one.name === name);

/** undefined: the cluster has no such LockedCronJob then. */
export const specAt = (site: SiteSeen, name: string, at: number): Spec | undefined =>
  copiesOf(site, name)
    .find(({ specs, deletedAt }) => specs[0]!.from <= at && at < deletedAt)
    ?.specs.findLast(({ from }) => from <= at);

export const drainsOf = ({ orders }: SiteSeen): Span[] =>
  orders.flatMap(({ at, order }, i) =>
    order === null ? [] : [{ from: at, to: orders[i + 1]?.at ?? Infinity }],
  );

/** The cluster as a whole cannot act, or cannot be heard. */
export const isSilence = ({ kind, isPartial }: Fault): boolean =>
  kind === "outage" || kind === "cutOff" || (kind === "apiAway" && isPartial !== true);

/** When its own faults excuse this cluster. */
export const troublesOf = ({ faults }: SiteSeen): Span[] => excusesOf(faults);

/** From each of these moments to the next one. */
export function stretchesOf(moments: readonly number[]): Span[] {
  const sorted = [...new Set(moments)].filter(Number.isFinite).sort((a, b) => a - b);
  return sorted.map((from, i) => ({ from, to: sorted[i + 1] ?? Infinity }));
}

export const edgesOf = (spans: readonly Span[]): number[] =>
  spans.flatMap(({ from, to }) => [from, to]);
