/** Triggers, backfills and tries that start no run: see domain/decide/requests.ts. */
import { splitKey } from "../../api/names.ts";
import { EventReason, Reason } from "../../api/reasons.ts";
import { withInheritedGiveUp } from "../../domain/after/left-out.ts";
import type { Upstreams } from "../../domain/after/upstream.ts";
import { addMissedJob } from "../../domain/ledger/ledger.ts";
import type { Entry, Ledger } from "../../domain/formats/ledger.ts";
import { withDropped, withTriggerTaken } from "../../domain/requests/taken.ts";
import { cancelRetry, isSameWork, workOfTry } from "../../domain/ledger/retries.ts";
import { manualJobName } from "../../domain/ledger/run-kind.ts";
import type { Manual } from "../../domain/formats/run.ts";
import { openAt, periodsOf } from "../../domain/ledger/open-times.ts";
import { withEndedElsewhere, withTimeSkipped } from "../../domain/requests/end.ts";
import { withOutdated } from "../../domain/after/outdated.ts";
import { asManual, findRequest } from "../../domain/ledger/request-queue.ts";
import { needsHistory, whyLeftToBackfill, whyNotStarted } from "../../domain/requests/served.ts";
import type { Needs, Step, Writes } from "../context/context.ts";
import { recordEvent, warn } from "../context/events.ts";
import { decideAgain, type DecisionTo, type StepInput, type StepResult } from "../context/step.ts";
import { awaitHistory, entryOf, writeLedger } from "./cas.ts";
import { isUpstreamNewer } from "./change.ts";
import { requestedPeriod } from "../../domain/periods/period.ts";
import { readPast } from "./queue.ts";

/** The ledger takes the id of a request or one of its times, and starts no run for it. */
export async function passRequest(
  context: Needs<Writes>,
  input: StepInput,
  { request, tick, upstream, reason, message }: Omit<DecisionTo<"passRequest">, "do">,
): Promise<StepResult> {
  if (await isUpstreamNewer(context, input, upstream))
    return decideAgain("the other job has changed");
  const ledger = withPassed(input.ledger, request, tick, { reason, message });
  const { lost } = await writeLedger(context, input, ledger);
  if (lost !== undefined) return lost;
  recordEvent(context, input, "Normal", EventReason.RequestDone, message);
  return decideAgain("it does not run again");
}

function withPassed(
  ledger: Ledger,
  { kind, id }: Manual,
  tick: number,
  why: Pick<Entry, "reason" | "message">,
): Ledger {
  if (kind === "trigger") return withTriggerTaken(ledger, id);
  return findRequest(ledger, id)
    ? withTimeSkipped(ledger, id, tick, why)
    : withEndedElsewhere(ledger, { id, to: tick });
}

/** The last check before a time of a request gets its Job or is missed. @returns undefined if it still needs a run */
export async function passIfNeedless(
  context: Needs<Writes>,
  input: StepInput,
  manual: Manual,
  tick: number,
): Promise<StepResult | undefined> {
  const { owner, ledger, calendar } = input;
  const request = manual.kind === "backfill" ? findRequest(ledger, manual.id) : undefined;
  if (request === undefined || owner === undefined || calendar?.ok !== true) return undefined;
  const facts = { owner, ledger, schedule: calendar.schedule };
  const served = needsHistory(facts, request, tick)
    ? whyNotStarted({ ...facts, past: await readPast(context, input) }, request, tick)
    : undefined;
  const why = served ?? whyLeftToBackfill(ledger, request, tick);
  return why && passRequest(context, input, { request: asManual(request), tick, ...why });
}

/** Records the run of a trigger as missed. It belongs to no scheduled time. */
export const dropRequest: Step<"dropRequest", Writes> = async (
  context,
  input,
  { request, jobName: job, tick, reason, message },
) => {
  const entry = { ...entryOf(context, tick, "Missed", { reason, message }), job };
  return write(context, input, addMissedJob(withDropped(input.ledger, request), entry, job), entry);
};

/** A gate has skipped a try, or one time of a backfill. */
export const skipRun: Step<"skipRun", Writes> = async (
  context,
  input,
  { request, tick, upstream, reason, message },
) => {
  if (await isUpstreamNewer(context, input, upstream))
    return decideAgain("the other job has changed");
  const passed = await passIfNeedless(context, input, request, tick);
  if (passed !== undefined) return passed;
  const { name } = splitKey(input.key);
  const job = manualJobName(name, request, tick);
  const entry = { ...entryOf(context, tick, "Missed", { reason, message }), job };
  const ledger =
    request.kind === "retry"
      ? cancelRetry(input.ledger, name, { ...request, tick }, entry)
      : withoutTime(
          input.ledger,
          name,
          request.id,
          entry,
          context.relations?.upstreamOf(input.key),
        );
  return awaitHistory(context, input) ?? write(context, input, ledger, entry);
};

type EntryOfJob = Entry & { job: string };

/** A try that has waited for the new results would start without them. */
function withoutTime(
  before: Ledger,
  name: string,
  id: string,
  entry: EntryOfJob,
  upstream: Upstreams | undefined,
): Ledger {
  const request = findRequest(before, id);
  const period = request && requestedPeriod(before, request, entry.tick);
  const retry =
    request?.upstream && before.retries?.find((one) => isSameWork(workOfTry(one), entry));
  const ledger = retry
    ? cancelRetry(before, name, retry, { ...entry, reason: Reason.RetryCancelled })
    : before;
  const skipped = withTimeSkipped(ledger, id, entry.tick, entry);
  const missed = addMissedJob(skipped, entry, entry.job, { previous: period?.previous });
  // An outdated time has a result, which only a person can accept or give up.
  const listed = openAt(before.openTimes, entry.tick);
  // With `--unfinished`, a person has found that a time which a restore has held back was missed too.
  const isMissed =
    listed?.state === "Missed" || (listed?.state === "MayHaveRun" && request?.unfinished === true);
  if (entry.reason === Reason.UpstreamSkipped && isMissed)
    return withInheritedGiveUp(missed, entry, periodsOf([listed])[0]?.previous, upstream);
  const isLost = request && period && entry.reason !== Reason.UpstreamSkipped;
  return isLost ? withOutdated(missed, request, [period], upstream) : missed;
}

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
