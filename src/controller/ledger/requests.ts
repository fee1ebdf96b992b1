/** Triggers and backfills that start no run: see domain/decide/requests.ts. */
import { EventReason } from "../../api/reasons.ts";
import { addPast, missedRun } from "../../domain/history/past-run.ts";
import { withEntry } from "../../domain/ledger/ledger.ts";
import { withDropped } from "../../domain/ledger/requests-done.ts";
import {
  decideAgain,
  recordEvent,
  type Context,
  type DecisionTo,
  type StepInput,
  type StepResult,
} from "../context.ts";
import { entryOf, writeLedger } from "./cas.ts";

/** Records the runs of a request as missed. They belong to no scheduled time. */
export async function dropRequest(
  c: Context,
  s: StepInput,
  { request, jobName: job, tick, count, reason, message }: DecisionTo<"dropRequest">,
): Promise<StepResult> {
  const entry = { ...entryOf(c, tick, "Missed", { reason, message }), job };
  const past = addPast(s.ledger.past, { ...missedRun(entry, count), job });
  const { lost } = await writeLedger(c, s, {
    ...withEntry(withDropped(s.ledger, request), entry),
    past,
  });
  if (lost !== undefined) return lost;
  recordEvent(c, s, "Warning", EventReason.MissSchedule, `Job ${job} did not start: ${message}`);
  return decideAgain("dropped");
}
