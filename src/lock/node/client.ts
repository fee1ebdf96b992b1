import { randomUUID } from "node:crypto";
import type { Redis } from "ioredis";
import { type Stamp, stampOf, type Clock } from "../../base/clock.ts";
import type { NodeConfig } from "../options/node-config.ts";
import { scripts } from "../scripts.ts";
import type { NodeFacts } from "../types.ts";
import { dial, type DialOptions, discard, type Line } from "./dial.ts";
import { PROBE_KEY } from "./keys.ts";
import { parseInfo } from "./facts.ts";
import { NodeError, replyReason } from "../reasons.ts";
import { connectSentinels, type Locator, type Master } from "./sentinel.ts";
import type { Limit } from "./within.ts";

/** A connection to a master that accepts our login and runs our scripts. */
export interface ReadyClient extends Line {
  readonly facts: NodeFacts;
  readonly master: Master;
  /** When we began to look for the master. */
  readonly sought: Stamp;
}

interface ClientContext {
  readonly clock: Clock;
  readonly clientName: string;
}

type Words = [name: string, ...args: (string | number)[]];

/** Each command that the scripts need, so that a missing ACL right is found now. It also loads the scripts. */
function probe(key: string): Words[] {
  const { acquire, extend, release, inspect } = scripts;
  const load = ({ source }: { source: string }): Words => ["EVAL", source, 1, key, "", "", 0];
  return [
    ["SET", key, "probe", "PX", 1_000],
    ["GET", key],
    // Not OBJECT: `takeSeat` tries it, and has another check without it.
    ["APPEND", key, ""],
    ["PTTL", key],
    ["PEXPIRE", key, 1_000],
    ["DEL", key],
    ["TIME"],
    ["PING"],
    ...[acquire, extend, release, inspect].map(load),
    ["EVALSHA", release.sha, 1, key, "", "", 0],
  ];
}

/** Errors that say nothing of our rights. SEAT is the answer of the vote scripts to the probe. */
const HARMLESS = /^(SEAT|OOM|MISCONF|NOREPLICAS)$/;

async function call(client: Redis, ...words: Words): Promise<unknown> {
  try {
    return await client.call(...words);
  } catch (error) {
    const { message } = error as Error;
    const reason = replyReason(message);
    if (HARMLESS.test(reason)) return undefined;
    if (reason === "NOPERM") {
      // A user who lacks APPEND mostly lacks OBJECT, too.
      const what = words[0] === "APPEND" ? "give it +append +object|encoding" : message;
      throw new NodeError("NOPERM", `the ACL user may not call ${words[0]}: ${what}`);
    }
    if (/unknown command/i.test(message)) {
      throw new NodeError("NOCOMMAND", `the server has no ${words[0]}: renamed or disabled`);
    }
    throw error;
  }
}

async function greet(
  client: Redis,
  { db }: NodeConfig,
  { clientName }: ClientContext,
): Promise<NodeFacts> {
  if (db !== 0) await call(client, "SELECT", db);
  const facts = parseInfo(String(await call(client, "INFO")));
  client.call("CLIENT", "SETNAME", clientName).catch(() => undefined);
  const key = `${PROBE_KEY}:${randomUUID()}`;
  await Promise.all(probe(key).map((words) => call(client, ...words)));
  return facts;
}

export function locatorOf({ host, port, sentinel }: NodeConfig, clock: Clock): Locator {
  if (sentinel !== undefined) return connectSentinels(sentinel, clock);
  return { locate: () => Promise.resolve({ host, port, epoch: "-" }), close: () => undefined };
}

/** After a connection has ended, DNS has so long to answer before the address of that connection is tried, ms. */
const LAST_ADDRESS_AFTER_MS = 250;

/**
 * Finds, connects, logs in and checks one node.
 * @param last the connection that has just ended
 * @throws NodeError without secrets
 */
export async function connectClient(
  config: NodeConfig,
  context: ClientContext,
  locator: Locator,
  limit: Limit,
  last: ReadyClient | undefined,
): Promise<ReadyClient> {
  const sought = stampOf(context.clock);
  const master = await locator.locate(limit);

  async function connect(how: Omit<DialOptions, keyof Limit>): Promise<ReadyClient> {
    const { line, greeting } = await dial(master, config.access, { ...limit, ...how }, (client) =>
      greet(client, config, context),
    );
    return { ...line, facts: greeting, master, sought };
  }

  if (last?.master.host !== master.host) return connect({});
  try {
    return await connect({ lookUpMs: LAST_ADDRESS_AFTER_MS });
  } catch (error) {
    if ((error as NodeError).code !== "EAI_AGAIN") throw error;
    const ready = await connect({ addresses: last.addresses });
    // Only DNS can say that another server has the name now.
    if (ready.facts.runId === last.facts.runId) return ready;
    discard(ready.client);
    throw error;
  }
}
