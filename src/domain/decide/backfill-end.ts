/** Ends a backfill that did not end with its last run: an older release ran it, or the schedule lacks its times. */
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { rfc3339 } from "../../base/text.ts";
import { exhaustedBackfill, outdatedBackfill } from "../requests/backfill-end.ts";
import type { Ledger } from "../formats/ledger.ts";
import { hasEnded, progressOf, wasDoneBefore } from "../requests/taken.ts";
import { specText, type Schedule } from "../schedule/index.ts";
import type { Decision } from "./steps.ts";
import { hasWaited, isTime } from "./timing.ts";
import type { DecisionInput } from "./types.ts";

/** A deploy may write the request before the calendar or the earlier job that gives it its times, ms. */
const DEPLOY_MS = 60_000;

export function decideBackfillEnd(
  input: DecisionInput,
  owner: LockedCronJob,
  ledger: Ledger,
): Decision | undefined {
  const isEdited = (): boolean => ledger.schedule !== specText(owner.spec);
  const schedule = (): Schedule | undefined => {
    if (isEdited()) return input.scheduleOf?.(ledger.schedule);
    return input.schedule?.ok === true ? input.schedule.schedule : undefined;
  };
  const exhausted = exhaustedBackfill(owner, ledger, schedule);
  const backfill = exhausted ?? outdatedBackfill(owner, ledger, schedule);
  if (backfill === undefined) return undefined;
  const { id, from, to } = backfill;
  const progress = progressOf(ledger, id);
  // A copy of a request gets its event from decideRequests first.
  if (!progress && wasDoneBefore(owner, ledger, { kind: "backfill", id })) return undefined;
  const step = { do: "endBackfill", id, to, reason: Reason.RequestDone } as const;
  const rest = `${progress ? "after" : "from"} ${rfc3339(progress?.cursor ?? from)} up to ${rfc3339(to)}`;
  if (exhausted === undefined) {
    const message = `backfill ${id} has ended, because the schedule was edited since its last run. If a time ${rest} must still run, ask for it again`;
    return { ...step, message, warns: true };
  }
  if (hasEnded(owner, ledger, backfill) || (progress && progress.state === undefined))
    return { ...step, message: `backfill ${id} has started all its runs` };
  // Another schedule is about to count, or counts in the fleet.
  if (isEdited() || ledger.turn?.behind === true || !isTime(input, to)) return undefined;
  const wait = `exhausted ${id} ${progress?.cursor} ${owner.metadata.generation}`;
  if (!hasWaited(input, wait, DEPLOY_MS + input.standByMs)) return undefined;
  const message = `backfill ${id} has ended, because the schedule has no time ${rest}. If an edit has removed a time that must run, ask for it again`;
  return { ...step, message, warns: true };
}
