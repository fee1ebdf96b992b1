/** The events that steps record on a LockedCronJob. */
import { EventReason, type Reason } from "../../api/reasons.ts";
import type { Basics, Context } from "./context.ts";
import type { StepInput } from "./step.ts";

/** Records an event on the LockedCronJob, if it still exists. */
export function recordEvent(
  context: Pick<Context, "events">,
  { owner }: Pick<StepInput, "owner">,
  type: "Normal" | "Warning",
  reason: EventReason,
  message: string,
): void {
  if (owner !== undefined) context.events.event(owner, type, reason, message);
}

export const warn = (
  context: Pick<Context, "events">,
  input: Pick<StepInput, "owner">,
  reason: EventReason,
  message: string,
): void => recordEvent(context, input, "Warning", reason, message);

/** Counts scheduled times that the ledger has recorded as missed, and warns of them. */
export function reportMissed(
  context: Basics,
  input: Pick<StepInput, "key" | "owner">,
  { reason, count, message }: { reason: Reason; count: number; message: string },
): void {
  context.observe.missed({ key: input.key, reason, count });
  warn(context, input, EventReason.MissSchedule, message);
}
