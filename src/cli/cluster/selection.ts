/** Which LockedCronJobs a command acts on: those that it names, those with some labels, or all. */
import type { LockedCronJob } from "../../api/types.ts";
import { messageOf } from "../../base/text.ts";
import { hasReason } from "../../kube/errors.ts";
import type { ListOptions } from "../../kube/verbs.ts";
import { quote, type Call, type Flag, type Mistake, type Operand } from "../framework/command.ts";
import { ALL_NAMESPACES, NAME, SELECTOR } from "../framework/flags.ts";
import { lockedCronJobs, type Cluster } from "./cluster.ts";

export const NAMES: Operand = { ...NAME, many: true, optional: true };

/** For a command whose `--all` has another meaning, or that has none. */
export const SELECTION: readonly Flag[] = [
  { ...SELECTOR, help: "Act on all LockedCronJobs that have these labels, such as team=billing." },
  { ...ALL_NAMESPACES, help: "Act on those of all namespaces, with or without --selector." },
];

export function selectionProblems({ operands, values, switches }: Call): Mistake[] {
  const way = values.selector === undefined ? "--all-namespaces" : "--selector";
  const isSelected = values.selector !== undefined || switches.has("all-namespaces");
  return [
    operands.length === 0 &&
      !isSelected &&
      "NAME is missing. Or add --selector or --all-namespaces.",
    operands.length > 0 && isSelected && `NAME and ${way} do not go together. Keep one of them.`,
  ];
}

/** Also a selector that matches one job is a selection, so that a script behaves the same with one customer and with forty. */
export const isSingle = ({ operands }: Call): boolean => new Set(operands).size === 1;

/** Those of `--selector` and `--all-namespaces`. */
export async function listSelected(
  { client, namespace }: Cluster,
  { values: { selector }, switches }: Call,
  how: Pick<ListOptions<LockedCronJob>, "map" | "pageSize"> = {},
): Promise<LockedCronJob[]> {
  const within = switches.has("all-namespaces") ? undefined : namespace;
  try {
    const list = { ...how, namespace: within, labelSelector: selector };
    return (await client.list(lockedCronJobs, list)).items;
  } catch (error) {
    if (selector === undefined || !hasReason(error, "BadRequest")) throw error;
    const wrong = `--selector: ${quote(selector)} is not a selector such as team=billing or "tier in (a,b)"`;
    throw new Error(`${wrong}: ${messageOf(error)}`, { cause: error });
  }
}

export interface Selected {
  namespace: string;
  name: string;
  /** As it was listed. A job that is named is not read yet. */
  object?: LockedCronJob;
}

/**
 * @param more finds deleted jobs that belong to a selection too
 * @throws if nothing matches
 */
export async function select(
  cluster: Cluster,
  call: Call,
  more?: (living: readonly LockedCronJob[]) => Promise<Selected[]>,
): Promise<Selected[]> {
  const { namespace } = cluster;
  if (call.operands.length > 0)
    return [...new Set(call.operands)].map((name) => ({ namespace, name }));
  const objects = await listSelected(cluster, call);
  const living = objects.map((object): Selected => ({
    namespace: object.metadata.namespace,
    name: object.metadata.name,
    object,
  }));
  const all = living.concat((await more?.(objects)) ?? []);
  if (all.length > 0) return all;
  const which = call.values.selector === undefined ? "" : ` with ${call.values.selector}`;
  const place = call.switches.has("all-namespaces") ? "" : ` in namespace ${namespace}`;
  throw new Error(`No LockedCronJobs found${which}${place}.`);
}

export const readSelected = async ({ client }: Cluster, one: Selected): Promise<LockedCronJob> =>
  one.object ?? client.get(lockedCronJobs, one);
