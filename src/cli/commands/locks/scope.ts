/** The namespaces that `lockedcron locks` shows. It takes the settings of the operator, and also -n and -A as kubectl does. */
import type { StoredRecord } from "../../../api/types.ts";
import { undefinedIfForbidden } from "../../../kube/errors.ts";
import { ledgers, listIn, openCluster } from "../../cluster/cluster.ts";
import type { Io } from "../../framework/command.ts";
import type { View } from "../../framework/settings-command.ts";

export interface Scope {
  /** Of -n. */
  namespace?: string;
  isAll?: true;
  /** --namespace was given, which may mean the namespace of the operator or that of the jobs. */
  isUnclear?: true;
}

/** @returns also the other words, which are settings */
export function scopeIn(argv: readonly string[]): { scope: Scope; rest: string[] } {
  const [scope, rest, words]: [Scope, string[], string[]] = [{}, [], [...argv]];
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    if (word === "-A" || word === "--all-namespaces") scope.isAll = true;
    else if (word.startsWith("-n"))
      scope.namespace = word.replace(/^-n=?/, "") || (words.shift() ?? "");
    else rest.push(word);
    if (/^--namespace(?:$|=)/.test(word)) scope.isUnclear = true;
  }
  if (scope.namespace === "" || scope.namespace?.startsWith("-")) {
    throw new Error("-n needs a value. Write the name of a namespace after it");
  }
  return { scope, rest };
}

/** @param hasReplicas in the namespace of the settings */
export async function ledgersIn(
  { client, config }: View,
  scope: Scope,
  hasReplicas: boolean,
  io: Io,
): Promise<StoredRecord[]> {
  const read = (...namespaces: (string | undefined)[]): Promise<StoredRecord[]> =>
    listIn(client, ledgers, namespaces, {});
  const { watchNamespaces: watched, sharedMutexNamespaces: shared } = config;
  if (scope.namespace !== undefined && !scope.isAll) return read(scope.namespace);
  if (watched.length > 0) {
    // The operator may read only the Mutexes of a shared namespace.
    const others = shared.filter((one) => !watched.includes(one));
    const more = await Promise.all(others.map((one) => undefinedIfForbidden(read(one))));
    return [...(await read(...new Set(watched))), ...more.flatMap((list) => list ?? [])];
  }
  if (scope.isAll) return read(undefined);
  const named = scope.isUnclear && !hasReplicas ? await read(config.namespace) : [];
  const all = named.length > 0 ? named : await undefinedIfForbidden(read(undefined));
  if (all !== undefined) return all;
  const { kubeconfig, context } = config;
  await using own = await openCluster({ kubeconfig, context });
  const namespace = scope.isUnclear ? config.namespace : own.namespace;
  io.error(
    `You may not read all namespaces. This is namespace ${namespace}. For another one, add -n NAME.\n`,
  );
  return await read(namespace);
}
