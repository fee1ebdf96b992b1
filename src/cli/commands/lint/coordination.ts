/** What only several LockedCronJobs together show: a cycle or an unknown name in spec.after, and disagreement on slots. */
import { keyOf, splitKey, type Key } from "../../../api/names.ts";
import { Reason } from "../../../api/reasons.ts";
import type { LockedCronJobSpec } from "../../../api/types.ts";
import { present } from "../../../base/present.ts";
import { graphTrouble } from "../../../domain/after/graph.ts";
import { fullName } from "../../../domain/ledger/lock-terms.ts";
import { disagreementOn } from "../../../domain/ledger/slots.ts";
import type { Manifest } from "../../manifests/manifests.ts";
import type { Finding } from "./finding.ts";
import type { Subject } from "./rules.ts";

/** All that is kept of a manifest until the last file is read. */
export interface Relations {
  key: Key;
  spec: Pick<LockedCronJobSpec, "after" | "fleet">;
  /** Of each entry of spec.after. */
  lines: number[];
  semaphores: { name: string; slots: number; line: number }[];
}

/** @param spec empty for a manifest with a wrong type. Its name still exists */
export function relationsOf({ key, namespace, spec }: Subject, { lineOf }: Manifest): Relations {
  const { after, fleet, lock } = spec;
  return {
    key,
    spec: present({ after, fleet }),
    lines: (after ?? []).map((_, i) => lineOf(["spec", "after", i])),
    semaphores: (lock?.semaphores ?? []).map(({ name: own, slots }, i) => ({
      name: fullName(namespace, own),
      slots,
      line: lineOf(["spec", "lock", "semaphores", i]),
    })),
  };
}

/** @param all of the LockedCronJobs of all files */
export function relationFindings(all: readonly Relations[]): (one: Relations) => Finding[] {
  const specs = new Map(all.map(({ key, spec }) => [key, spec]));
  const uses = all.flatMap(({ key, semaphores }) => semaphores.map((one) => ({ ...one, key })));
  const disagreements = new Map(
    Array.from(
      Map.groupBy(uses, ({ name }) => name),
      ([name, users]) => [
        name,
        disagreementOn(name, new Map(users.map(({ key, slots }) => [key, slots]))),
      ],
    ),
  );
  return (one) => [
    ...afterFindings(one, specs),
    ...one.semaphores.flatMap(({ name, line }, i): Finding[] => {
      const text = disagreements.get(name);
      return text === undefined
        ? []
        : [{ line, severity: "warning", text: `spec.lock.semaphores[${i}]: ${text}` }];
    }),
  ];
}

function afterFindings(
  { key, spec, lines }: Relations,
  specs: ReadonlyMap<Key, Relations["spec"]>,
): Finding[] {
  const { namespace, name } = splitKey(key);
  const names = (spec.after ?? []).map((one) => one.name);
  // The job may be in another file, or in the cluster. So that is only a warning, and must not hide a cycle.
  const unknown = names.flatMap((other, i): Finding[] => {
    const text = `spec.after[${i}].name: these files have no LockedCronJob ${other} in namespace ${namespace}. Without it, no scheduled run starts`;
    return specs.has(keyOf(namespace, other))
      ? []
      : [{ line: lines[i] ?? 0, severity: "warning", text }];
  });
  const trouble = graphTrouble(name, (other) =>
    other === name ? spec : (specs.get(keyOf(namespace, other)) ?? {}),
  );
  // A job that only comes after a cycle has nothing to correct.
  if (
    trouble === undefined ||
    (trouble.reason === Reason.UpstreamCycle && trouble.path.at(-1) !== name)
  )
    return unknown;
  const line = lines[Math.max(0, names.indexOf(trouble.path[1] ?? ""))] ?? 0;
  return [...unknown, { line, severity: "error", text: trouble.message }];
}
