/** The faults of `known.yaml`, which the product or a checker has today. */
import { readFileSync } from "node:fs";
import { parse } from "yaml";

interface Fault {
  what: string;
  /** Work is doubled or lost, or a proof passes falsely. */
  severe?: true;
  /** Each kind of violation that the plan has. */
  kinds: string[];
  /** As JSON. Without it, the fault has the name of a fixed plan. */
  plan?: string;
}

const stored = parse(readFileSync(new URL("known.yaml", import.meta.url), "utf8")) as {
  faults: Record<string, Fault>;
  quarterSeeds: Record<string, number[]>;
};

export const KNOWN_FAULTS = stored.faults;

/** The quarter's seeds that fail, by the kind of violation, as a sweep from `from` to `to` counts them. */
export function knownQuarterSeeds(from: number, to: number): Record<string, number[]> {
  return Object.fromEntries(
    Object.entries(stored.quarterSeeds).flatMap(([kind, all]) => {
      const seeds = all.filter((seed) => from <= seed && seed <= to);
      return seeds.length > 0 ? [[kind, seeds]] : [];
    }),
  );
}
