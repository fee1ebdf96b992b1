/** What the Lease of a replica says. Other programs may write a Lease, so all of it is only text. Pure. */
import * as v from "valibot";
import { parseJson } from "../../base/json.ts";
import {
  COMPONENT_LABEL,
  HEALTH_ANNOTATION,
  POD_ANNOTATION,
  PROCESS_ANNOTATION,
  REPLICA_COMPONENT,
  WATCH_NAMESPACES_ANNOTATION,
} from "../../api/names.ts";
import type { Lease } from "../../api/types.ts";
import { present } from "../../base/present.ts";
import { rfc3339 } from "../../base/text.ts";
import { number, type Entries } from "../formats/schema.ts";

/** Selects the Leases of replicas. */
export const REPLICAS = { labelSelector: `${COMPONENT_LABEL}=${REPLICA_COMPONENT}` };

/** The process that has the Lease. */
export function processOf(lease: Lease): string | undefined {
  return lease.metadata.annotations?.[PROCESS_ANNOTATION];
}

export function podOf(lease: Lease): string | undefined {
  return lease.metadata.annotations?.[POD_ANNOTATION];
}

/** The namespaces whose LockedCronJobs the replica of this Lease runs; none: all. */
export function namespacesOf({ metadata }: Lease): readonly string[] {
  return (metadata.annotations?.[WATCH_NAMESPACES_ANNOTATION] ?? "").split(",").filter(Boolean);
}

export function runsIn(namespaces: readonly string[], namespace: string): boolean {
  return namespaces.length === 0 || namespaces.includes(namespace);
}

/** In the name of a process: another replica took its Lease away. */
export const FENCED = "fenced-";

export function isFence(process: string): boolean {
  return process.startsWith(FENCED, process.lastIndexOf("/") + 1);
}

/** Whether a replica still renews its Lease, by our clock. A replica that stopped normally has none. */
export function isLive({ spec }: Lease, now: number): boolean {
  const renewed = Date.parse(spec?.renewTime ?? "");
  return renewed + (spec?.leaseDurationSeconds ?? 0) * 1000 > now;
}

/** A Redis node, as one replica sees it. */
export interface RedisNode {
  /** Its address, without a password. */
  node: string;
  /** Only a node that is `up` elects replicas. */
  state: string;
  /** Why not, in one word. */
  reason?: string;
  /** Since when it has this state, ms. */
  since: number;
}

/** What a replica says of what it depends on, for people. */
export interface ReplicaHealth {
  /** None: it works without Redis. */
  redis: readonly RedisNode[];
  /** How far its clock is ahead of the API server's, as far as that is proven. */
  clockSkewSeconds: number;
}

export function healthText({ redis, clockSkewSeconds }: ReplicaHealth): string {
  const nodes = redis.map(({ since, ...node }) => ({ ...node, since: rfc3339(since) }));
  return JSON.stringify({ redis: nodes, clockSkewSeconds });
}

/** An installation has fewer Redis nodes. */
const MAX_NODES = 50;

/** SECURITY: a tenant can write a Lease. Without spaces, its texts cannot be sentences of the page. */
export const isWord = (text: string): boolean => /^[\w.:/@*[\]-]{1,253}$/.test(text);

const word = v.pipe(v.string(), v.check(isWord));

const NODE = v.object({
  node: word,
  state: word,
  reason: v.optional(word),
  since: v.fallback(v.pipe(v.string(), v.transform(Date.parse)), Number.NaN),
} satisfies Entries<RedisNode>);

/** The nodes that can be read. */
const nodesIn = (entries: unknown[]): RedisNode[] =>
  entries.slice(0, MAX_NODES).flatMap((entry) => {
    const { success, output } = v.safeParse(NODE, entry);
    return success ? [present(output)] : [];
  });

const HEALTH = v.object({
  redis: v.pipe(v.array(v.unknown()), v.transform(nodesIn)),
  clockSkewSeconds: v.fallback(number, 0),
} satisfies Entries<ReplicaHealth>);

/** undefined when the Lease does not say it. */
export function healthIn({ metadata }: Lease): ReplicaHealth | undefined {
  const said = parseJson(metadata.annotations?.[HEALTH_ANNOTATION] ?? "");
  const { success, output } = v.safeParse(HEALTH, said);
  return success ? output : undefined;
}
