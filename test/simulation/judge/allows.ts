/**
 * Counts the exemptions that act before there is a finding to label, such as a longer deadline or a run that is left out of a merge.
 * The checker runs again without each of them, and what it then finds gets the name of that exemption.
 */
import type { Exemption } from "./exemptions.ts";
import type { Violation } from "./seen.ts";

/** Set only during `withExemptions`. Checkers are synchronous, so two histories never share it. */
let decide: ((name: Exemption) => boolean) | undefined;

/** Put it last in the condition of an exemption, because each name that is asked for costs a run of the checker. */
export const allows = (name: Exemption): boolean => decide?.(name) ?? true;

/** The spans or faults that an exemption adds. */
export function allowed<T>(name: Exemption, items: Iterable<T>): T[] {
  const all = [...items];
  return all.length > 0 && allows(name) ? all : [];
}

/** The findings of `check`. If none is a violation, also those that `allows` has prevented. */
export function withExemptions(check: () => Violation[]): Violation[] {
  const granted = new Set<Exemption>();
  decide = (name) => granted.add(name).has(name);
  try {
    const found = check();
    const labelled = new Set(found.map(({ exemption }) => exemption));
    if (labelled.has(undefined)) return found;
    decide = (name) => granted.has(name);
    for (const name of [...granted].filter((one) => !labelled.has(one))) {
      granted.delete(name);
      const prevented = check().filter(({ exemption }) => !labelled.has(exemption));
      // A needless exemption stays withheld. Otherwise two that excuse the same finding would both go uncounted.
      if (prevented.length > 0) granted.add(name);
      found.push(...prevented.map((one) => ({ ...one, exemption: name })));
    }
    return found;
  } finally {
    decide = undefined;
  }
}
