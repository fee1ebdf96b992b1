/** Reads no-effect.yaml: the mutants that change no behavior, so that no test can catch them. */
import { parse } from "yaml";
import type { Mutant } from "./mutants.ts";

export const LIST = "tools/mutate/no-effect.yaml";

/** `within`: the text around `before`, if the file has other mutants of the same form. */
type Change = [before: string, after: string, within?: string];

interface Group {
  reason: string;
  mutants: Record<string, Change[]>;
}

export interface Listed {
  /** Why each listed mutant has no effect. */
  reasons: Map<Mutant, string>;
  /** The entries that match no mutant any more. */
  stale: string[];
}

const inOneLine = (text: string): string => text.replaceAll(/\s+/g, " ");

function isMeant(
  mutant: Mutant,
  source: string,
  [before, after, within = before]: Change,
): boolean {
  if (inOneLine(mutant.before) !== before || inOneLine(mutant.after) !== after) return false;
  const at = within.lastIndexOf(before);
  return (
    at >= 0 &&
    inOneLine(source.slice(0, mutant.start)).endsWith(within.slice(0, at)) &&
    inOneLine(source.slice(mutant.start)).startsWith(within.slice(at))
  );
}

/** @param read gives the text of a file of the tree */
export function listedAmong(mutants: readonly Mutant[], read: (file: string) => string): Listed {
  const listed: Listed = { reasons: new Map(), stale: [] };
  for (const { reason, mutants: byFile } of parse(read(LIST)) as Group[]) {
    for (const [file, changes] of Object.entries(byFile)) {
      const ofFile = mutants.filter((mutant) => mutant.file === file);
      const source = ofFile.length === 0 ? "" : read(file);
      for (const change of changes) {
        const meant = ofFile.filter((mutant) => isMeant(mutant, source, change));
        if (meant.length === 0) listed.stale.push(`${file}: ${JSON.stringify(change)}`);
        for (const mutant of meant) listed.reasons.set(mutant, reason);
      }
    }
  }
  return listed;
}
