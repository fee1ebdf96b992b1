/** What the ledger learns of the runs that the CronJob controller has started. */
import { EventReason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { parseTime } from "../../base/text.ts";
import { skipTo, ticksFrom } from "../../domain/ledger/ledger.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import { withCursorAt, withPeriodsDoneUntil } from "../../domain/periods/cursor-record.ts";
import { specText } from "../../domain/schedule/index.ts";
import { startedDespiteSkip } from "../../domain/takeover/follow.ts";
import { continuesPredecessor } from "../../domain/takeover/guard.ts";
import { endOfFinished } from "../../domain/takeover/external-record.ts";
import type { Step, Writes } from "../context/context.ts";
import { recordEvent } from "../context/events.ts";
import { decideAgain, type StepInput } from "../context/step.ts";
import { commit, entryOf, writeLedger } from "../ledger/cas.ts";
import { CRON_JOB_CONTROLLER } from "../../api/cron-job.ts";
import { endRun } from "../../domain/runs/end.ts";
import type { PastRun } from "../../domain/formats/past-run.ts";

/** The ledger continues after the last time of the CronJob controller. */
export const follow: Step<"follow", Writes> = async (context, input, { tick, message }) => {
  const owner = input.owner as LockedCronJob;
  const { metadata, spec } = owner;
  if (spec.cronJobRef === undefined)
    return commit(context, input, keptUp(owner, input, tick), "follows the CronJob");
  // No earlier time is open. So the schedule counts from there, also if it is another one.
  const schedule = tick >= ticksFrom(input.ledger) ? specText(spec) : input.ledger.schedule;
  // A new reference goes back to the last time of its CronJob. A successor must not, because the times up to its anchor are decided.
  const created = continuesPredecessor(owner, input.ledger)
    ? 0
    : parseTime(metadata.creationTimestamp);
  const followed = skipTo({ ...input.ledger, schedule }, tick, created);
  const next = withCursorAt(followed, startedDespiteSkip(owner, input.ledger));
  const { lost } = await writeLedger(context, input, next);
  if (lost === undefined) recordEvent(context, input, "Normal", EventReason.CronJobHeld, message);
  return lost ?? decideAgain("follows the CronJob");
};

/** As at the end of a move to the copy: its next period begins at that time. */
function keptUp(
  { metadata }: LockedCronJob,
  { ledger, calendar }: StepInput,
  tick: number,
): Ledger {
  const moved = calendar?.ok ? withPeriodsDoneUntil(ledger, calendar.schedule, tick) : ledger;
  return skipTo(moved, tick, parseTime(metadata.creationTimestamp));
}

/** The run had no claim, lock or token. No replica has started it, so the history names the controller in that place. */
export const recordOfCronJob: Step<"recordOfCronJob", Writes> = async (
  context,
  input,
  { job, reason, message },
) => {
  const { name, tick = 0 } = job;
  const { result, ...outcome } = endOfFinished(job);
  const past: PastRun = { ...result, tick, replica: CRON_JOB_CONTROLLER, job: name };
  const entry = entryOf(context, tick, "Finished", { reason, message });
  // A manual run may have repaired this failure while the operator was away, and is recorded first.
  const isRepaired = (outcome.failure ?? Infinity) < (input.ledger.lastSuccess ?? 0);
  const ending = { entry, past, ...(!isRepaired && outcome) };
  const lastLaunched = Math.max(tick, input.ledger.lastLaunched ?? 0);
  return commit(context, input, endRun({ ...input.ledger, lastLaunched }, "", ending), "recorded");
};
