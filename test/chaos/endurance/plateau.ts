/** Whether the memory of the replica that is never killed has stopped growing. */
import type { Account } from "./record.ts";

/** A shorter life says nothing, because the bounded caches still fill. */
export const LEAST_RUNS = 20_000;
export const MOST_GROWTH = 0.05;

export interface Growth {
  what: string;
  /** The means of the third and of the last quarter, MB. */
  third: number;
  last: number;
  hasGrown: boolean;
}

const MEASURES = { heapMb: "heap after a collection", residentMb: "resident size" } as const;

/** Of its longest life, in quarters of the rounds. undefined: no life had four rounds and LEAST_RUNS. */
export function growthOf({ figures }: Pick<Account, "figures">): Growth[] | undefined {
  const lives = [...Map.groupBy(figures, ({ since }) => since).values()];
  const [life = []] = lives.toSorted((a, b) => b.length - a.length);
  const { runs = 0, since = 0 } = life.at(-1) ?? {};
  if (life.length < 4 || runs - since < LEAST_RUNS) return undefined;
  const quarter = Math.round(life.length / 4);
  return Object.entries(MEASURES).map(([field, what]) => {
    const values = life.map((round) => round[field as keyof typeof MEASURES]);
    const meanOf = (part: number[]): number => part.reduce((sum, mb) => sum + mb) / quarter;
    const third = meanOf(values.slice(-2 * quarter, -quarter));
    const last = meanOf(values.slice(-quarter));
    return { what, third, last, hasGrown: last > third * (1 + MOST_GROWTH) };
  });
}
