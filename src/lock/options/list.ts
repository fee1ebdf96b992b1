import { createHash } from "node:crypto";
import { LockConfigError } from "../errors.ts";
import { checkMs, MIN_LEASE_MS } from "./checks.ts";
import { type NodeConfig, parseNodes } from "./node-config.ts";
import type { QuorumLockOptions } from "./options.ts";

/** The name of the list of nodes, and of the list that it replaces. */
export interface ListNames {
  readonly list: string;
  readonly nodes: readonly string[];
  readonly previous?: { readonly list: string; readonly nodes: readonly string[] };
}

/** @throws LockConfigError when the previous list is wrong */
export function parseLists(
  options: QuorumLockOptions,
  configs: readonly NodeConfig[],
  maxLeaseMs: number,
): {
  readonly names: ListNames;
  /** Nodes that are only in the previous list. */
  readonly retiring: readonly NodeConfig[];
  /** The longest lease of both lists. */
  readonly longestMs: number;
} {
  const { fenced = false, listId } = options;
  const list = nameOf(listId, configs, maxLeaseMs, fenced);
  const nodes = configs.map(({ name }) => name);
  const { previous } = options;
  if (previous === undefined)
    return { names: { list, nodes }, retiring: [], longestMs: maxLeaseMs };

  const before =
    previous.nodes === undefined ? configs : parseNodes(previous.nodes, "previous.nodes");
  const itsLeaseMs = checkMs(
    "previous.maxLeaseMs",
    previous.maxLeaseMs ?? maxLeaseMs,
    MIN_LEASE_MS,
  );
  const itsList = nameOf(previous.listId ?? listId, before, itsLeaseMs, fenced);
  if (itsList === list && listId !== undefined && previous.nodes !== undefined) {
    const text = `"${listId}" is also the name of the previous list; give the new nodes another listId, and this one as previous.listId`;
    throw new LockConfigError("listId", text);
  }
  const longestMs = Math.max(maxLeaseMs, itsLeaseMs);
  // Only the order has changed.
  if (itsList === list) return { names: { list, nodes }, retiring: [], longestMs };
  const known = new Map(configs.map((config) => [addressOf(config), config.name]));
  const named = before.map((config) => ({
    ...config,
    name: known.get(addressOf(config)) ?? `previous ${config.name}`,
  }));
  return {
    names: { list, nodes, previous: { list: itsList, nodes: named.map(({ name }) => name) } },
    retiring: named.filter(({ name }) => !nodes.includes(name)),
    longestMs,
  };
}

/** All users of a list must agree on everything that is in its name. */
function nameOf(
  id: string | undefined,
  configs: readonly NodeConfig[],
  maxLeaseMs: number,
  fenced: boolean,
): string {
  if (id !== undefined && !/^[\w.:-]{1,64}$/.test(id)) {
    const text = `${JSON.stringify(id)} is not 1 to 64 letters, digits or any of "._:-"`;
    throw new LockConfigError("listId", text);
  }
  return `${id ?? listIdOf(configs)}-${maxLeaseMs}ms${fenced ? "-fenced" : ""}`;
}

/** The parts of a name: the `listId`, and what follows it. */
export function splitName(name: string): { id: string; terms: string } {
  const at = name.search(/-[\d.]+ms(-fenced)?$/);
  return { id: name.slice(0, at), terms: name.slice(at) };
}

/** The same for all users of the same addresses, in any order: the number of nodes and a digest. */
export function listIdOf(configs: readonly NodeConfig[]): string {
  const addresses = configs.map(addressOf).toSorted().join("\n");
  const digest = createHash("sha256").update(addresses).digest("hex");
  return `${configs.length}-${digest.slice(0, 10)}`;
}

/** Sentinels come and go, so the name identifies their master. */
function addressOf({ name, host, port, db, sentinel }: NodeConfig): string {
  const place = sentinel === undefined ? `${host.toLowerCase()}:${port}` : `sentinel:${name}`;
  return `${place}/${db}`;
}
