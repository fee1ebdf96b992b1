/** Whether the operator is well: its replicas and its Redis nodes, as their Leases say. Pure. */
import type { Condition, Lease, LockedCronJob } from "../../api/types.ts";
import { conditionOf } from "../../domain/objects/conditions.ts";
import { isClockWrong } from "../../domain/replicas/clock.ts";
import { overdueSince } from "../../domain/status/problems/held.ts";
import {
  healthIn,
  isFence,
  namespacesOf,
  isLive,
  isWord,
  podOf,
  processOf,
  type RedisNode,
  type ReplicaHealth,
} from "../../domain/replicas/replica.ts";

export interface Replica {
  /** Of its pod, if it has one. */
  readonly name: string;
  /** As the status of a LockedCronJob names it. */
  readonly id: string;
  readonly state: "Works" | "ClockWrong" | "Silent" | "Replaced";
  /** When it renewed its Lease last, ms. */
  readonly seen: number;
  /** The namespaces whose LockedCronJobs it runs; none: all. */
  readonly namespaces: readonly string[];
  readonly health: ReplicaHealth | undefined;
}

/** What the live replicas say of one Redis node. */
export interface SeenNode extends RedisNode {
  /** How many replicas say so, and how many say anything. */
  readonly by: number;
  readonly of: number;
}

/** The replicas in one namespace. */
export interface Installation {
  readonly namespace: string;
  readonly replicas: readonly Replica[];
  /** The worst state of each. */
  readonly redis: readonly SeenNode[];
}

export function installationsIn(leases: Iterable<Lease>, now: number): Installation[] {
  const groups = Map.groupBy(leases, ({ metadata }) => metadata.namespace);
  return [...groups]
    .map(([namespace, found]) => {
      const replicas = found
        .map((lease) => replicaOf(lease, now))
        .toSorted((a, b) => a.name.localeCompare(b.name));
      return { namespace, replicas, redis: nodesOf(replicas) };
    })
    .toSorted((a, b) => a.namespace.localeCompare(b.namespace));
}

function replicaOf(lease: Lease, now: number): Replica {
  const { metadata, spec } = lease;
  const id = spec?.holderIdentity ?? metadata.name;
  const health = healthIn(lease);
  const pod = podOf(lease) ?? id;
  const skewMs = (health?.clockSkewSeconds ?? 0) * 1000;
  return {
    name: isWord(pod) ? pod : metadata.name,
    id,
    // ORDER: its own clock wrote the time of the renewal.
    state: isFence(processOf(lease) ?? "")
      ? "Replaced"
      : !isLive(lease, now + skewMs)
        ? "Silent"
        : isClockWrong({ clockSkewMs: skewMs })
          ? "ClockWrong"
          : "Works",
    seen: Date.parse(spec?.renewTime ?? "") - skewMs,
    namespaces: namespacesOf(lease).filter(isWord),
    health,
  };
}

export const isAlive = ({ state }: Replica): boolean => state === "Works" || state === "ClockWrong";

function nodesOf(replicas: readonly Replica[]): SeenNode[] {
  const said = replicas.filter(isAlive).flatMap(({ health }) => health?.redis ?? []);
  return [...Map.groupBy(said, ({ node }) => node).values()].flatMap((views) => {
    const bad = views.filter(({ state }) => state !== "up");
    const same = bad.length > 0 ? bad : views;
    const [first] = same.toSorted((a, b) => a.since - b.since);
    return first === undefined ? [] : [{ ...first, by: same.length, of: views.length }];
  });
}

export interface Verdict {
  /** `wrong`: runs do not start. `wait`: something does not work. */
  readonly tone: "wrong" | "wait" | "well" | "unknown";
  readonly text: string;
}

/** @param installations undefined if their Leases cannot be read */
export function verdictOf(
  objects: readonly LockedCronJob[],
  installations: readonly Installation[] | undefined,
  now: number,
): Verdict {
  const works = installations?.flatMap(workingIn);
  if (works?.length === 0) {
    return { tone: "wrong", text: "No replica of the operator works, so no run starts." };
  }
  const late = objects.filter((object) => overdueSince(object, now) !== undefined).length;
  if (late > 0) {
    const runs = late === 1 ? "a run that is" : `${late} runs that are`;
    return { tone: "wrong", text: `The operator has not started ${runs} due.` };
  }
  const lost = said(objects, "LockBackendAvailable", ({ status }) => status === "False");
  if (lost !== undefined) {
    const text = `${lost}. Runs start, except those with lock.onQuorumLoss: Wait.`;
    return { tone: "wait", text };
  }
  const trouble = troubleIn(installations ?? []);
  if (trouble !== undefined) return { tone: "wait", text: trouble };
  // An operator that has ended at noon leaves no run overdue until the night.
  if (works === undefined)
    return {
      tone: "unknown",
      text: "The page cannot tell whether the operator runs. No run is overdue so far.",
    };
  return { tone: "well", text: `The operator is well: ${works.join(", ")}.` };
}

/** SECURITY: a tenant can write a Lease, too, but not into the namespace of the operator. So each text names the namespace. */
function workingIn({ namespace, replicas }: Installation): string[] {
  const count = replicas.filter(({ state }) => state === "Works").length;
  if (count === 0) return [];
  return [`${count === 1 ? "1 replica works" : `${count} replicas work`} in ${namespace}`];
}

/** What the operator says of its lock backend. */
export function lockBackendText(objects: readonly LockedCronJob[]): string | undefined {
  return said(objects, "LockBackendAvailable", () => true);
}

/** The message of the first such condition. */
function said(
  objects: readonly LockedCronJob[],
  type: string,
  isMeant: (condition: Condition) => boolean,
): string | undefined {
  return objects
    .map((object) => conditionOf(object, type))
    .find((one) => one !== undefined && isMeant(one))?.message;
}

const STILL = "Runs still start.";

function troubleIn(installations: readonly Installation[]): string | undefined {
  for (const one of installations) {
    const { namespace, replicas, redis } = one;
    const whose = `The operator in ${namespace}:`;
    if (workingIn(one).length === 0) return `${whose} no replica works.`;
    const wrong = replicas.find(({ state }) => state === "ClockWrong");
    if (wrong !== undefined)
      return `${whose} the clock of replica ${wrong.name} is wrong. ${STILL}`;
    const [first, ...others] = redis.filter(({ state }) => state !== "up");
    if (first === undefined) continue;
    return others.length === 0
      ? `${whose} Redis node ${first.node} does not work. ${STILL}`
      : `${whose} ${others.length + 1} of ${redis.length} Redis nodes do not work. ${STILL}`;
  }
  return undefined;
}
