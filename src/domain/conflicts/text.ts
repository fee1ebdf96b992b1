/** Conflicts of fields in the words of `lint` and of the condition FieldsConflict. */
import type { Conflict } from "./rule.ts";

export function conflictText({ path, message }: Conflict): string {
  const steps = path.map((step) => (typeof step === "number" ? `[${step}]` : `.${step}`));
  return `spec${steps.join("")}: ${message}`;
}

/** So many fit into the message of a condition. */
const MOST_SHOWN = 3;

/** The message of the condition; undefined without a conflict. */
export function conflictSummary(conflicts: readonly Conflict[]): string | undefined {
  if (conflicts.length === 0) return undefined;
  const shown = conflicts.slice(0, MOST_SHOWN).map(conflictText).join(". ");
  return conflicts.length > MOST_SHOWN
    ? `${MOST_SHOWN} of ${conflicts.length} conflicts: ${shown}`
    : shown;
}
