import { setTimeout as sleep } from "node:timers/promises";
import { lagBehind, type SentinelGroup } from "../../../tools/redis/sentinel.ts";
import type { Paths } from "./paths.ts";
import type { Dice } from "./seeded.ts";

/** What happens to the master of one group. One client may have lost its way to some of the group. */
interface Context {
  readonly group: SentinelGroup;
  /** Of the client that is cut off, if the fault cuts one off. */
  readonly paths: Paths;
  /** Of another client. */
  readonly others: Paths;
  readonly d: Dice;
  /** An interim master has to vote, or nothing can go wrong with its votes. */
  readonly votes: () => Promise<unknown>;
  /** Runs after the fault, before everything has to work again. */
  readonly later: (heal: () => unknown) => void;
}

export type FailoverFault = (context: Context) => Promise<void>;

/** The client reaches the last sentinel and the old master, and nothing else of the group. */
async function leaveBehind({ group, paths, d, later }: Context): Promise<void> {
  const master = await group.master();
  const replicas = group.servers.filter((server) => server !== master);
  later(paths.block([...group.sentinels.slice(0, -1), ...replicas], d.random() < 0.5));
  await group.failover();
}

export const FAILOVER_FAULTS = {
  /** Planned, with the master alive. */
  failover: async ({ group }) => {
    await group.failover();
  },

  /** Planned, and the new master has not the last votes. */
  lag: async ({ group, d }) => {
    const catchUp = await lagBehind(group);
    await sleep(d.between(100, 1_500));
    await group.failover();
    await catchUp();
  },

  /** The master hangs until it is replaced, and goes on with its old data. */
  crash: async ({ group, d }) => {
    const master = await group.master();
    master.pause();
    try {
      await group.failover();
      await sleep(d.between(0, 2_000));
    } finally {
      master.resume();
    }
  },

  /** Two failovers. The first master is never a replica in between, and one client sees nothing of both. */
  flip: async ({ group, others, d, votes }) => {
    const heal = others.block([...group.sentinels, ...group.servers], d.random() < 0.5);
    await group.failover();
    await votes();
    await sleep(d.between(500, 2_000));
    await group.failover();
    heal();
  },

  /** One client stays with the old master, and with one sentinel. */
  split: (context) => leaveBehind(context),

  /** The same, and this sentinel has not heard of the failover. */
  stale: async (context) => {
    context.later(await context.group.deafen(context.group.sentinels.at(-1)!));
    await leaveBehind(context);
  },

  /** One sentinel or all of them in turn get a new id and a new address, and the others remember the old ones. */
  replaced: async ({ group, d }) => {
    const all = [...group.sentinels.keys()];
    for (const i of d.random() < 0.5 ? all : [d.pick(all)]) {
      await group.replace(i, d.pick(["before", "after"]));
    }
    await group.failover();
  },
} satisfies Record<string, FailoverFault>;
