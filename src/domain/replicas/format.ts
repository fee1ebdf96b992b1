/**
 * Which ledger format a replica writes, and whether a newer replica has to wait for it
 * (docs/design/packaging.md#a-rollout-to-a-newer-format). Pure.
 */
import { LEDGER_FORMAT_ANNOTATION, WATCH_NAMESPACES_ANNOTATION } from "../../api/names.ts";
import type { Lease } from "../../api/types.ts";
import { LEDGER_VERSION } from "../formats/ledger.ts";
import { isClockWrong } from "./clock.ts";
import { healthIn, isFence, namespacesOf, processOf, runsIn } from "./replica.ts";

/**
 * The namespaces on the Lease of a replica that waits. No namespace can have this name, so the others give that replica no
 * rank, and leave no work to it.
 */
export const NO_NAMESPACE: readonly string[] = ["-"];

/** It names the process, because the next process of the replica may be of another format, and keep annotations that it does not know. */
export const formatText = (process: string): string => `${LEDGER_VERSION} ${process}`;

/** Whether its process cannot read the ledgers that this one writes. One that does not say its format cannot. */
export function hasOlderFormat(lease: Lease): boolean {
  const text = lease.metadata.annotations?.[LEDGER_FORMAT_ANNOTATION] ?? "";
  const [, format, process] = /^(\d+) (.+)$/.exec(text) ?? [];
  return process !== processOf(lease) || Number(format ?? 0) < LEDGER_VERSION;
}

/**
 * Whether the replica of this Lease, as long as it renews it, starts runs of these namespaces from ledgers of an older format.
 * @param namespaces none: all
 */
export function holdsBack(lease: Lease, namespaces: readonly string[]): boolean {
  const process = processOf(lease);
  if (process === undefined || isFence(process) || !hasOlderFormat(lease)) return false;
  // Without this annotation it does not use Ledger objects at all, and upgrade/ has stopped its runs.
  if (lease.metadata.annotations?.[WATCH_NAMESPACES_ANNOTATION] === undefined) return false;
  // It starts nothing, so all jobs would stand still beside a healthy replica.
  if (isClockWrong({ clockSkewMs: (healthIn(lease)?.clockSkewSeconds ?? 0) * 1000 })) return false;
  const its = namespacesOf(lease);
  if (its.length === 0) return true;
  return its.some((one) => !NO_NAMESPACE.includes(one) && runsIn(namespaces, one));
}
