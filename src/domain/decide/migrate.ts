/**
 * Decides when a ledger that was migrated on read is written. Any write stores the present format, so no run waits for this step.
 * It is for the job that has nothing else to do: commands accept a job only when its ledger has that format.
 */
import { Reason } from "../../api/reasons.ts";
import { isOutdated, LEDGER_VERSION, type Ledger } from "../formats/ledger.ts";
import { dueAtOf } from "../gates/lateness.ts";
import { isClockWrong } from "../replicas/clock.ts";
import { specText } from "../schedule/spec.ts";
import { nothing, type Decision } from "./steps.ts";
import { isTime } from "./timing.ts";
import { isAlive, type DecisionInput } from "./types.ts";

/** A migrated claim may be due up to so much later, ms. */
const EARLY_CLAIM_MS = 30_000;

/** Whether a migrated claim is not due yet. A ledger of the present format has no such claim, and would start it at once. */
const hasEarlyClaim = (input: DecisionInput, { runs }: Ledger): boolean =>
  runs
    .filter(({ manual, jobUID }) => manual === undefined && jobUID === undefined)
    .map(({ tick }) => dueAtOf(input, tick))
    .some((dueAt) => dueAt < input.now + EARLY_CLAIM_MS && !isTime(input, dueAt));

/** The step `migrate`; undefined if the ledger has the present format, or must not be written yet. */
export function migration(input: DecisionInput, ledger: Ledger | undefined): Decision | undefined {
  if (ledger === undefined || !isOutdated(ledger) || !isAlive(input.owner)) return undefined;
  if (isClockWrong(input) || hasEarlyClaim(input, ledger)) return undefined;
  const message = `the ledger has version ${ledger.version}, and gets version ${LEDGER_VERSION}`;
  const schedule = input.scheduleOf?.(ledger.schedule);
  return { do: "migrate", schedule, reason: Reason.LedgerVersion, message };
}

/** What has to happen before any other step is taken on a migrated ledger. */
export function decideMigration(
  input: DecisionInput,
  ledger: Ledger | undefined,
): Decision | undefined {
  const { owner } = input;
  if (ledger === undefined || !isOutdated(ledger) || owner === undefined) return undefined;
  if (hasEarlyClaim(input, ledger)) return nothing(Reason.NotDue, "a claimed run is not due yet");
  // ORDER: before the ledger takes an edit. Only its own schedule tells the periods that its lines lack.
  return ledger.schedule === specText(owner.spec) ? undefined : migration(input, ledger);
}
