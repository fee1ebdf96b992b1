/** Reads the Ledgers and Histories of many jobs with two lists for each namespace, where two requests for each job would take longer. */
import type { KubeObject } from "../../api/types.ts";
import type { ResourceType } from "../../kube/resources.ts";
import { find } from "../facts/find.ts";

/** A list may have so many objects for each that is wanted. Ten customers among 10,000 jobs are read one by one. */
const MOST_FOR_EACH = 5;
const LEAST_JOBS = 10;

type ByName = ReadonlyMap<string, KubeObject>;

/**
 * A `find` for these jobs. The first question about a type lists it. So the order of a job's reads still holds: nobody asks for a
 * History before the Ledgers of its namespace are read.
 * @param objects that are read already
 */
export function findTogether(objects: readonly KubeObject[]): typeof find {
  const byNamespace = Map.groupBy(objects, ({ metadata }) => metadata.namespace);
  const lists = new Map<string, Promise<ByName | undefined>>();
  return async <T extends KubeObject>(named: Parameters<typeof find>[0], type: ResourceType<T>) => {
    const { client, namespace, name } = named;
    const count = byNamespace.get(namespace)?.length ?? 0;
    async function list(): Promise<ByName | undefined> {
      const atMost = MOST_FOR_EACH * count;
      const { items } = await client.list(type, { namespace, atMost });
      return items.length < atMost
        ? new Map(items.map((one) => [one.metadata.name, one]))
        : undefined;
    }
    if (count < LEAST_JOBS) return find(named, type);
    const key = `${type.kind}/${namespace}`;
    if (!lists.has(key)) lists.set(key, list());
    const listed = await lists.get(key);
    return listed === undefined ? find(named, type) : (listed.get(name) as T | undefined);
  };
}
