import { quantile } from "./stats.ts";

const TURNS = 9;

export async function msOf(work: () => Promise<unknown>): Promise<number> {
  const began = performance.now();
  await work();
  return performance.now() - began;
}

export type Command = (turn: number) => Promise<unknown>;

/** The median of nine calls of each command, ms. They take turns, so that whatever slows the machine slows all alike. */
export async function mediansInTurns(commands: readonly Command[]): Promise<number[]> {
  const timed = commands.map((command) => ({ command, ms: [] as number[] }));
  for (let turn = 0; turn < TURNS; turn++) {
    for (const { command, ms } of timed) ms.push(await msOf(() => command(turn)));
  }
  return timed.map(({ ms }) => quantile(ms, 0.5));
}
