/** The last check before a claim, and before each POST. */
import { notAMember, type Needs, type StepInput, type StepResult } from "../context.ts";

/** @returns how the step ends when this process may not start a run now */
export async function checkFence(
  context: Needs<"members" | "extensions">,
  input: StepInput,
): Promise<StepResult | undefined> {
  const unsure = await context.extensions.confirmOwnership(input);
  if (unsure !== undefined) return unsure;
  if (!(await context.members.confirm())) return notAMember(context);
  // ORDER: last. The machine may have slept until now, and another cluster may have taken over.
  return context.extensions.checkOwnership(input);
}
