import { keyOf, type Key } from "../../api/names.ts";
import type { LockedCronJob, LockedCronJobSpec } from "../../api/types.ts";
import { specHash } from "../caches/templates.ts";

interface CachedOwners {
  keys(): Iterable<Key>;
  cached(key: Key): LockedCronJob | undefined;
}

/** A spec is the same object until a person edits it. */
const hashes = new WeakMap<LockedCronJobSpec, string>();

/** A hash of the spec of each LockedCronJob that is in the fleet; undefined when another replica reports them. */
export function fleetSpecs(
  { watchNamespaces }: { watchNamespaces: readonly string[] },
  members: { rank(key: Key): number },
  owners: CachedOwners,
): Map<Key, string> | undefined {
  // Replicas that watch other namespaces report on their own.
  if (members.rank(keyOf(watchNamespaces[0] ?? "", "fleet")) > 0) return undefined;
  const specs = new Map<Key, string>();
  for (const key of owners.keys()) {
    const spec = owners.cached(key)?.spec;
    if (spec?.fleet !== undefined) specs.set(key, hashOf(spec));
  }
  return specs;
}

function hashOf(spec: LockedCronJobSpec): string {
  const hash = hashes.get(spec) ?? specHash(spec).toString(16);
  hashes.set(spec, hash);
  return hash;
}
