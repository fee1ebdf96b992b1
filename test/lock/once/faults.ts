/** One scheduled time with three callers and seeded faults, on real servers. The seed fixes the steps, but not their races. */
import { setImmediate as nextTurn } from "node:timers/promises";
import type { FaultProxy } from "../../../tools/redis/proxy.ts";
import type { RedisServer } from "../../../tools/redis/server.ts";
import type { Bed } from "../fixture.ts";
import { dice } from "../history/seeded.ts";
import {
  ageServers,
  comingTime,
  type Instance,
  type instancesOn,
  outcomeOf,
  voting,
} from "./instances.ts";

/** `ways` lead from each caller to the server. */
type Fault = (server: RedisServer, ways: readonly FaultProxy[]) => Promise<unknown>;

const FAULTS: Readonly<Record<string, Fault>> = {
  flush: (server) => server.command("FLUSHALL"),
  wipe: (server) => server.wipe(),
  // With the snapshot from before the time.
  restart: (server) => server.restart(),
  kill: (server) => server.kill(),
  async cut(_, ways) {
    for (const way of ways) way.cut();
  },
  async "lose answers"(_, ways) {
    for (const way of ways) way.faults.dropReplies = true;
    await Promise.race(ways.map((way) => way.replyDropped()));
    for (const way of ways) {
      way.faults.dropReplies = false;
      way.cut();
    }
  },
};

export interface Round {
  readonly steps: readonly string[];
  /** The faults hit at most one of the three servers. */
  readonly hasMajority: boolean;
  readonly starts: number;
  readonly outcomes: readonly (boolean | string)[];
}

/** What is wrong with a round; nothing for a good one. */
export function violationsOf({ hasMajority, starts, outcomes }: Round): string[] {
  return Object.entries({
    "started twice": starts > 1,
    "lost although a majority was healthy": hasMajority && starts === 0,
    "lost without an error": starts === 0 && outcomes.includes(false),
    "the results do not tell who ran": outcomes.filter((one) => one === true).length !== starts,
  }).flatMap(([violation, isThere]) => (isThere ? violation : []));
}

/** @returns what plays the round of a seed */
export async function openRounds(bed: Bed, connect: ReturnType<typeof instancesOn>) {
  const ways = await Promise.all([0, 1, 2].map(() => Promise.all([0, 1, 2].map(bed.proxy))));

  /** @returns the callers of the next round */
  async function heal(): Promise<Instance[]> {
    for (const server of bed.servers) if (!server.alive()) await server.start();
    await ageServers(bed, connect);
    await bed.all("SAVE");
    return Promise.all(
      ways.map(async (way) =>
        (await voting(connect({ nodes: way.map(({ url }) => url) }))).hurry(),
      ),
    );
  }

  return async (seed: number): Promise<Round> => {
    const callers = await heal();
    const d = dice(seed);
    const [at, steps, hit] = [comingTime() - 1000, [] as string[], new Set<number>()];
    const targets = d.pick([[d.below(3)], [0, 1, 2], [0, 1, 2]]);
    const calls: Promise<boolean | string>[] = [];
    let starts = 0;
    const work = (): void => void (starts += 1);
    for (const caller of callers) {
      const call = outcomeOf(caller.once(`task-${seed}`, at, work));
      calls.push(call);
      const isAwaited = d.random() < 0.5;
      steps.push(isAwaited ? "a call, to its end" : "a call");
      await (isAwaited ? call : nextTurn());
      for (const i of targets.filter(() => d.random() < 0.6 && caller !== callers.at(-1))) {
        const name = d.pick(Object.keys(FAULTS));
        if (!bed.servers[i]!.alive()) continue;
        steps.push(`${name} ${i}`);
        hit.add(i);
        await FAULTS[name]!(
          bed.servers[i]!,
          ways.map((way) => way[i]!),
        );
      }
    }
    const outcomes = await Promise.all(calls);
    await Promise.all(callers.map((caller) => caller.close()));
    return { steps, hasMajority: hit.size <= 1, starts, outcomes };
  };
}
