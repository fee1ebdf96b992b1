/** What each vote keeps: ConfigMaps in one namespace. */
import type { Key } from "../api/names.ts";
import { MUTEX_KEY, mutexKey, type Cluster } from "../domain/fleet/state.ts";
import { hash32 } from "../base/hash.ts";

export const FLEET_NAMESPACE = "lockedcron-fleet";
/** The ConfigMap that tells of the votes and the clusters. */
export const MEMBERS = { namespace: FLEET_NAMESPACE, name: "members" };

/** Its field with the names of all votes. A vote counts only for clusters that know the same ones. */
export const VOTES = "votes";
export const votesText = (names: readonly string[]): string => names.toSorted().join(",");
/** Its field with the number of this list: it rises each time that `lockedcron fleet join` changes something. */
export const NUMBER = "number";

/** Its fields with what people have ordered: one for each name of a cluster. */
export const ORDER = "order.";
export const orderField = (name: string): string => `${ORDER}${name}`;
/**
 *   drained  it gets no new runs
 *   lost     the same, and the others need not wait for the runs that it has
 */
export type Order = "drained" | "lost";

/** Its fields with the signs of life: one for each replica. */
export const SIGN = "sign.";
export const signField = (cluster: string, replica: string): string =>
  `${SIGN}${cluster}.${replica}`;
/** How the signs of one installation of the operator begin. The name of a process follows, with `_` for its slash. */
export const installationPrefix = (cluster: Cluster, namespaces: readonly string[]): string =>
  signField(cluster, `${scopeOf(namespaces)}_`);
/** @param namespaces that an installation watches; none: all */
const scopeOf = (namespaces: readonly string[]): string =>
  hash32(namespaces.toSorted().join()).toString(16);
export const signPrefix = (cluster: string): string => signField(cluster, "");
export const clusterOfSign = (field: string): Cluster | undefined => clusterBehind(SIGN, field);
/** The name in the field of an order or a sign. */
export const clusterNameIn = (field: string): string | undefined =>
  /^(?:order|sign)\.([^.]+)/.exec(field)?.[1];

export const clusterNamed = (name: string, id: string): Cluster =>
  `${name}.${hash32(id).toString(16)}`;

const clusterBehind = (prefix: string, text: string): Cluster | undefined =>
  text.startsWith(prefix) ? text.slice(prefix.length).split(".", 2).join(".") : undefined;

/** A LockedCronJob in the name of a field or a ConfigMap. A namespace has no dots. */
export const fieldOf = (key: Key): string => key.replace("/", ".");
export const keyOfField = (field: string): Key => field.replace(".", "/");

/** The ConfigMap with the register of a LockedCronJob, or of a mutex. */
const REGISTER = "job.";
const MUTEX = "mutex.";
export const registerOf = (key: Key) => ({
  namespace: FLEET_NAMESPACE,
  name: key.startsWith(MUTEX_KEY)
    ? `${MUTEX}${fieldOf(key.slice(MUTEX_KEY.length))}`
    : `${REGISTER}${fieldOf(key)}`,
});
/** undefined: the ConfigMap of this name is no register. */
export function keyOfRegister(name: string): Key | undefined {
  if (name.startsWith(MUTEX)) return mutexKey(keyOfField(name.slice(MUTEX.length)));
  return name.startsWith(REGISTER) ? keyOfField(name.slice(REGISTER.length)) : undefined;
}

/** The ConfigMap in which a cluster tells its LockedCronJobs: one field for each, with a hash of its spec. */
const SPECS = "specs.";
export const specsNameOf = (cluster: Cluster, namespaces: readonly string[]): string =>
  `${SPECS}${cluster}.${scopeOf(namespaces)}`;
/** undefined: the ConfigMap of this name tells no LockedCronJobs. */
export const clusterOfSpecs = (name: string): Cluster | undefined => clusterBehind(SPECS, name);
