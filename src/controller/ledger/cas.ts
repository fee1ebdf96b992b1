/** Compare-and-set on the ledger: the only way to change it. */
import { splitKey, type Key } from "../../api/names.ts";
import { serializeLedger } from "../../domain/formats/ledger-json.ts";
import {
  isOutdated,
  LEDGER_VERSION,
  type Entry,
  type Ledger,
} from "../../domain/formats/ledger.ts";
import { specText } from "../../domain/schedule/spec.ts";
import { isResolution, leavesPeriod } from "../../domain/ledger/lines.ts";
import { hasReason, isUnknown } from "../../kube/errors.ts";
import type { Basics, Needs, PeriodSource, Writes } from "../context/context.ts";
import { decideAgain, type StepInput, type StepResult, againIn } from "../context/step.ts";
import type { LedgerRecord } from "../ports/interfaces.ts";
import { retryAfter } from "../../domain/ledger/retries.ts";
import { kindOfRun } from "../../domain/ledger/run-kind.ts";
import { withStopper } from "./persons.ts";
import { isBatch, BATCH } from "../../domain/ledger/results.ts";
import { writeNeedsHistory, type Booked, book } from "../../domain/periods/books.ts";
import { Reason } from "../../api/reasons.ts";
import { lineOf } from "../../domain/formats/past-run.ts";
import { present } from "../../base/present.ts";
import { withoutTimesRunSince } from "../../domain/migrations/held-back.ts";

/** The input with its new ledger, or how the step ends because the write was not confirmed. */
export type Written<S extends StepInput> =
  | { written: S; lost?: undefined }
  | { written?: undefined; lost: StepResult };

/** By a live read: the step is based on an older version. */
export async function hasChanged(
  context: Needs<"ledgers">,
  { key, record }: StepInput,
): Promise<boolean> {
  return (await context.ledgers.read(key))?.resourceVersion !== record.resourceVersion;
}

/** Writes the next version of the ledger. The API server takes it only over the resourceVersion of `input.record`. */
export async function writeLedger<S extends StepInput>(
  context: Needs<Writes>,
  input: S,
  wanted: Ledger,
): Promise<Written<S>> {
  const { owner, ledger: before, calendar } = input;
  const stop = wanted.unbooked?.find(({ reason }) => reason === Reason.StopRequested);
  const schedule = calendar?.ok === true ? calendar.schedule : undefined;
  const named = stop === undefined ? wanted : await withStopper(context, input, wanted, stop);
  // A run has to end also if the History cannot be read. A time then stays in doubt, and the next write tries again for the done spans.
  const past = writeNeedsHistory(named, { owner, before, schedule })
    ? await context.relations?.readPast(input.key, before).catch(() => undefined)
    : undefined;

  const facts = { owner, before, schedule, past, now: context.correctedClock.now() };
  const booked = book(past ? withoutTimesRunSince(named, past) : named, facts);
  const { ledger } = booked;
  try {
    const record = await context.ledgers.write(input.record, ledger);
    return await confirmed(context, input, record, booked);
  } catch (error) {
    const lost = await casLost(context, input.key, error);
    const now = context.ledgers.cached(input.key);
    // Only its answer was lost. What follows from the write is done now: nothing else would tell of it.
    if (isUnknown(error) && now !== undefined && isArrived(now, input.record, ledger)) {
      return confirmed(context, input, now, booked);
    }
    return { lost };
  }
}

/** Ends a step with its write. @param outcome what the step has done, if the write is confirmed */
export async function commit(
  context: Needs<Writes>,
  input: StepInput,
  ledger: Ledger,
  outcome: string,
): Promise<StepResult> {
  return (await writeLedger(context, input, ledger)).lost ?? decideAgain(outcome);
}

async function confirmed<S extends StepInput>(
  context: Needs<"marks" | "history">,
  input: S,
  record: LedgerRecord,
  booked: Booked,
): Promise<Written<S>> {
  const { ledger } = booked;
  reportPast(context, input.key, input.owner, input.ledger, booked);
  const periods = periodSourceOf(input);
  if (periods && isOutdated(input.ledger)) context.history.storePeriods(input.key, periods);
  context.history.addAfterRestart(input.key, input.ledger, ledger, periods);
  // ORDER: before a POST that this version allows. The checkpoint is kept in Redis and in memory. It shows that a restored
  // ledger has lost this version, and the ledger is then moved past its times. Without Redis, the POST still follows.
  await context.marks.raise(input.key, record);
  return { written: { ...input, record, ledger: { ...ledger, version: LEDGER_VERSION } } };
}

/** undefined unless the step knows the schedule that its ledger has. */
function periodSourceOf({ owner, ledger, calendar }: StepInput): PeriodSource | undefined {
  const isKnown = calendar?.ok === true && owner && specText(owner.spec) === ledger.schedule;
  return isKnown ? { owner, ledger, schedule: calendar.schedule } : undefined;
}

/** Tells of the runs that this write has ended. The history gets them in batches. */
export function reportPast(
  context: Needs<"history">,
  key: Key,
  owner: StepInput["owner"],
  before: { past?: Ledger["past"] },
  { ledger: after, results: runs }: Booked,
): void {
  for (const run of runs.filter((one) => !isResolution(one))) {
    const retry = retryAfter(after, splitKey(key).name, run);
    if (retry?.isRestart !== true) context.observe.past({ key, owner, run, isRetried: !!retry });
  }
  // Repairs follow outages, in which several batches in a row may be lost.
  const isRepair = runs.some(
    (run) =>
      isResolution(run) ||
      run.mayHaveDone !== undefined ||
      kindOfRun(run, splitKey(key).name) === "backfill",
  );
  // Only its line shows that a time has passed its period on. Without it, the proof of that day would have no row.
  const passesOn = runs.some(leavesPeriod);
  if (!isRepair && !passesOn && !isBatch(before.past, after.past)) return;
  // The results of one edit or restore may be more than the ledger has room for.
  const lines = [...(before.past?.lines ?? []), ...runs.map(lineOf)];
  const past = runs.length > BATCH ? { count: after.past?.count ?? 0, lines } : after.past;
  context.history.add(key, { ...after, ...present({ past }) });
}

/** The ledger has the lines of two batches. Times without a Job follow each other so fast that a crash could lose more. */
export function awaitHistory(
  context: Needs<"history">,
  { key, ledger: { past } }: StepInput,
  lines = 1,
): StepResult | undefined {
  const beginsBatch = past !== undefined && isBatch(past, { ...past, count: past.count + lines });
  return beginsBatch && context.history.flush(key)
    ? againIn(context, 50, "the History is behind")
    : undefined;
}

/** The record that is there `now` is what this process wrote over `before`. */
function isArrived(now: LedgerRecord, before: LedgerRecord, ledger: Ledger): boolean {
  return (
    now.resourceVersion !== before.resourceVersion &&
    now.contents.state === "present" &&
    serializeLedger(now.contents.ledger) === serializeLedger(ledger)
  );
}

/**
 * After a compare-and-set that was not confirmed: another replica was first, or the answer was lost. The next decision
 * uses the ledger that is read here.
 */
export async function casLost(
  context: Needs<"ledgers">,
  key: Key,
  error: unknown,
): Promise<StepResult> {
  const refused = isRefused(error);
  if (refused) context.metrics.claimConflict();
  const failed = await readAgain(error, "the ledger", () => context.ledgers.read(key));
  if (failed !== undefined) return failed;
  return refused
    ? decideAgain("another replica was first")
    : { next: "decide", outcome: "the answer was lost", error };
}

/** Reads what a write may have met or changed. @returns how the step ends when it cannot be read, or the write was wrong */
export async function readAgain(
  error: unknown,
  what: string,
  read: () => Promise<unknown>,
): Promise<StepResult | undefined> {
  if (!isRefused(error) && !isUnknown(error)) {
    return { next: "retry", error, outcome: `${what} was not written` };
  }
  try {
    await read();
  } catch (reading) {
    return { next: "retry", error: reading, outcome: `${what} could not be read` };
  }
  return undefined;
}

/** The object has changed since it was read. */
export const isRefused = (error: unknown): boolean =>
  hasReason(error, "Conflict", "AlreadyExists", "NotFound");

/** An entry of the ledger's history, by this replica, now. */
export function entryOf(
  context: Basics,
  tick: number,
  decision: Entry["decision"],
  { reason, message }: { reason: string; message: string },
): Entry {
  const { correctedClock, replica } = context;
  return { at: correctedClock.now(), tick, decision, reason, message, replica };
}
