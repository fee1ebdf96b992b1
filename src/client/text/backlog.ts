/** What happens to several runs that are due at once. */
import type { LockedCronJobSpec } from "../../api/types.ts";
import { catchUpOf } from "../../domain/gates/lateness.ts";

/** How many of them wait, and a sentence about the others. */
export function backlogText(
  spec: LockedCronJobSpec,
  due: number,
): { waiting: number; others: string } {
  if (due <= 1 || catchUpOf(spec) === "All") return { waiting: due, others: "" };
  const earlier = due === 2 ? "The run before it" : `The ${due - 1} runs before it`;
  return { waiting: 1, others: ` ${earlier} will not start: only the newest one waits.` };
}
