/**
 * A check before each election, and before each POST. A process sends only within 15 s after it has renewed its membership Lease.
 * The others prove a silent process dead by overwriting that Lease, when its pod is gone or after 15 minutes
 * (membership/fencing.ts). So a frozen process that wakes up fails here. Its attempts are "past" REQUEST_BOUND_MS later. A POST
 * that arrives after those four minutes, or after a person has removed the finalizer, can create a second Job. That includes
 * the POST of a process that freezes for so long between this check and its request.
 */
import type { Needs } from "../context/context.ts";
import { notAMember, type StepInput, type StepResult } from "../context/step.ts";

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
