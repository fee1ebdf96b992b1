import type { Stay } from "./messages.ts";

export interface Seen extends Stay {
  readonly client: string;
}

const describe = ({ client, how, from, to }: Seen) =>
  `${client} ${how} it, and had it from ${Math.round(from)} to ${Math.round(to)}`;

/** Stays with one value are of one lock, which went from one process to another. */
export function violationsIn(stays: readonly Seen[]): { at: number; text: string }[] {
  const violations: { at: number; text: string }[] = [];
  for (const [key, all] of Map.groupBy(stays, (stay) => stay.key)) {
    let open: Seen[] = [];
    let highest = 0n;
    for (const stay of all.toSorted((a, b) => a.from - b.from)) {
      const at = stay.from;
      open = open.filter(({ to }) => to >= at);
      for (const other of open.filter(({ value }) => value !== stay.value)) {
        violations.push({
          at,
          text: `${key} is held twice: ${describe(other)}; ${describe(stay)}`,
        });
      }
      open.push(stay);
      if (stay.token === undefined) continue;
      if (BigInt(stay.token) > highest) highest = BigInt(stay.token);
      else
        violations.push({
          at,
          text: `${key} has token ${stay.token} after ${highest}: ${describe(stay)}`,
        });
    }
  }
  return violations;
}
