/** Reads the Ledgers and Histories of many jobs with two lists, or two for each namespace, where two requests for each job would take longer. */
import { keyOf } from "../../api/names.ts";
import type { KubeObject } from "../../api/types.ts";
import { undefinedIfForbidden } from "../../kube/errors.ts";
import { objectKey, type ResourceType } from "../../kube/resources.ts";
import { find } from "../facts/find.ts";

/** A list may have so many objects for each that is wanted. Ten customers among 10,000 jobs are read one by one. */
const MOST_FOR_EACH = 5;
const LEAST_JOBS = 10;

type ByKey = ReadonlyMap<string, KubeObject>;

/**
 * A `find` for these jobs. The first question about a type lists it. So the order of a job's reads still holds: nobody asks for a
 * History before the Ledgers of its namespace are read.
 * @param objects that are read already
 */
export function findTogether(objects: readonly KubeObject[]): typeof find {
  const byNamespace = Map.groupBy(objects, ({ metadata }) => metadata.namespace);
  const lists = new Map<string, Promise<ByKey | undefined>>();
  return async <T extends KubeObject>(named: Parameters<typeof find>[0], type: ResourceType<T>) => {
    const { client, namespace, name } = named;
    async function list(scope: string | undefined, atMost: number): Promise<ByKey | undefined> {
      const found = await undefinedIfForbidden(client.list(type, { namespace: scope, atMost }));
      return found !== undefined && found.items.length < atMost
        ? new Map(found.items.map((one) => [objectKey(one), one]))
        : undefined;
    }
    async function listOnce(scope: string | undefined, count = 0): Promise<ByKey | undefined> {
      const key = `${type.kind}/${scope ?? ""}`;
      if (count >= LEAST_JOBS && !lists.has(key))
        lists.set(key, list(scope, MOST_FOR_EACH * count));
      return lists.get(key);
    }
    const everywhere = byNamespace.size > 1 ? await listOnce(undefined, objects.length) : undefined;
    const listed = everywhere ?? (await listOnce(namespace, byNamespace.get(namespace)?.length));
    return listed === undefined
      ? find(named, type)
      : (listed.get(keyOf(namespace, name)) as T | undefined);
  };
}
