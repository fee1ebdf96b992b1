/** What may happen to the list of the public surface. Pure. */
import { nameOf } from "./entry.ts";

/** An item of corrections.yaml. It has `step` or `why`. */
export interface Correction {
  /** Words of the upgrade step that tells users what to do. */
  step?: string;
  /** Why no program that follows the manual is harmed. */
  why?: string;
  /** Lines of the list. One that ends in `*` stands for all that begin so. */
  entries?: readonly string[];
}

const FILE = "tools/surface/corrections.yaml";

const WAY_OUT = `Programs that follow the manual rely on these entries of tools/surface/list. Do one of these:
- If only the code has moved, tell tools/surface/*.ts where it is now.
- If users gain by the change, add an upgrade step to CHANGELOG.md. Copy the old line into ${FILE}, with words of that step as "step".
- If the change harms no such program, copy the old line into ${FILE}, and say "why".
Then run make generate.`;

const covers = (entry: string, line: string): boolean =>
  entry.endsWith("*") ? line.startsWith(entry.slice(0, -1)) : line === entry;

/** Of the newest version, because those of an earlier one cannot tell of this change. */
function upgradeStepsIn(changelog: string): string {
  const [, newest = ""] = changelog.split(/^## /m);
  return newest.split(/^### /m).find((part) => part.startsWith("Upgrade steps")) ?? "";
}

function flawOf(
  { step = "", why = "", entries = [] }: Correction,
  current: readonly string[],
  changelog: string,
): string | undefined {
  if (`${step}${why}`.trim() === "") return `add "step" or "why" to the item of: ${entries[0]}`;
  if (!upgradeStepsIn(changelog).includes(step))
    return `no upgrade step of the newest version in CHANGELOG.md says: ${step}`;
  // Else it would excuse a later removal.
  const kept = current.find((line) => entries.some((entry) => covers(entry, line)));
  return kept && `the product still has this entry, so remove it here: ${kept}`;
}

/** Why the list must not become `current`; undefined when it may. */
export function objectionTo(
  listed: readonly string[],
  current: readonly string[],
  corrections: readonly Correction[],
  changelog = "",
): string | undefined {
  const flaw = corrections.map((one) => flawOf(one, current, changelog)).find(Boolean);
  if (flaw !== undefined) return `${FILE}: ${flaw}`;
  const [before, now] = [new Set(listed), new Set(current)];
  const corrected = corrections.flatMap(({ entries = [] }) => entries);
  const added = new Map(
    [...now].filter((line) => !before.has(line)).map((line) => [nameOf(line), line]),
  );
  const broken = listed
    .filter((line) => !now.has(line) && !corrected.some((entry) => covers(entry, line)))
    .map((line) => {
      const next = added.get(nameOf(line));
      return next === undefined ? `gone:    ${line}` : `changed: ${line}\n     to: ${next}`;
    });
  return broken.length === 0 ? undefined : `${broken.join("\n")}\n\n${WAY_OUT}`;
}
