/** Triggers, backfills and tries that start no run: see domain/decide/requests.ts. */
import { splitKey } from "../../api/names.ts";
import { EventReason, Reason } from "../../api/reasons.ts";
import { addPast, missedRun } from "../../domain/history/past-run.ts";
import { withEnd, withEndIfExhausted } from "../../domain/ledger/backfill-end.ts";
import { withEntry, type Entry, type Ledger } from "../../domain/ledger/ledger.ts";
import { withCancelled, withDropped, withRequest } from "../../domain/ledger/requests-done.ts";
import { cancelRetry } from "../../domain/ledger/retries.ts";
import { manualJobName, type Manual } from "../../domain/manual/manual.ts";
import type { Needs, Step, Writes } from "../context.ts";
import { warn } from "../events.ts";
import { decideAgain, type StepInput, type StepResult } from "../step.ts";
import { entryOf, writeLedger } from "./cas.ts";
import { isUpstreamNewer } from "./change.ts";

/** The request is carried out up to `cursor`. If that was the last time of a backfill, the same version has its end. */
export function advanced(
  { owner, ledger, calendar }: StepInput,
  request: Manual,
  cursor: number,
): Ledger {
  const next = withRequest(ledger, request, cursor);
  if (owner === undefined || calendar?.ok !== true || request.kind !== "backfill") return next;
  return withEndIfExhausted(owner, next, calendar.schedule);
}

/** Records the runs of a request as missed. They belong to no scheduled time. */
export const dropRequest: Step<"dropRequest", Writes> = async (
  context,
  input,
  { request, jobName: job, tick, count, reason, message },
) => {
  const entry = { ...entryOf(context, tick, "Missed", { reason, message }), job };
  const withRecord = reason === Reason.BackfillCancelled ? withCancelled : withDropped;
  return write(context, input, withMissed(withRecord(input.ledger, request), entry, count), entry);
};

/** A gate has skipped a try, or one time of a backfill. */
export const skipRun: Step<"skipRun", Writes> = async (
  context,
  input,
  { request, tick, upstream, reason, message },
) => {
  if (await isUpstreamNewer(context, input, upstream))
    return decideAgain("the other job has changed");
  const { name } = splitKey(input.key);
  const job = manualJobName(name, request, tick);
  const entry = { ...entryOf(context, tick, "Missed", { reason, message }), job };
  const ledger =
    request.kind === "retry"
      ? cancelRetry(input.ledger, name, { ...request, tick }, entry)
      : withMissed(advanced(input, request, tick), entry, 1);
  return write(context, input, ledger, entry);
};

export const endBackfill: Step<"endBackfill", Writes> = async (context, input, step) => {
  const { lost } = await writeLedger(context, input, withEnd(input.ledger, step));
  if (lost !== undefined) return lost;
  if (step.warns === true) warn(context, input, EventReason.RequestDone, step.message);
  return decideAgain("it has ended");
};

type EntryOfJob = Entry & { job: string };

const withMissed = (ledger: Ledger, entry: EntryOfJob, count: number): Ledger => ({
  ...withEntry(ledger, entry),
  past: addPast(ledger.past, { ...missedRun(entry, count), job: entry.job }),
});

async function write(
  context: Needs<Writes>,
  input: StepInput,
  ledger: Ledger,
  { job, message }: EntryOfJob,
): Promise<StepResult> {
  const { lost } = await writeLedger(context, input, ledger);
  if (lost !== undefined) return lost;
  warn(context, input, EventReason.MissSchedule, `Job ${job} did not start: ${message}`);
  return decideAgain("dropped");
}
