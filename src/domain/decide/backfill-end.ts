/**
 * Ends a backfill that did not end with its last run: a release up to 0.2.0 ran it and stored no end, or the schedule lacks its times.
 * Without a stored end, a finished backfill of Monday 00:00 to 23:59 would go on when an edit moves the daily time from 02:00 to 04:00.
 */
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { rfc3339 } from "../../base/text.ts";
import { exhaustedBackfill, outdatedBackfill } from "../requests/backfill-end.ts";
import type { Ledger } from "../formats/ledger.ts";
import { hasEnded, progressOf, hasDigest } from "../requests/taken.ts";
import { specText, type Schedule } from "../schedule/index.ts";
import type { Decision } from "./steps.ts";
import { hasWaited, isTime } from "./timing.ts";
import type { DecisionInput } from "./types.ts";

/** A deploy may write the request before the calendar or the earlier job that gives it its times, ms. */
const DEPLOY_MS = 60_000;

/** The step `endBackfill` for the backfill in the annotation; undefined while it may have times left, or when there is none. */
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
  if (!progress && hasDigest(owner, ledger, { kind: "backfill", id })) return undefined;
  const step = { do: "endBackfill", id, to, reason: Reason.RequestDone } as const;
  const restText = `${progress ? "after" : "from"} ${rfc3339(progress?.cursor ?? from)} up to ${rfc3339(to)}`;
  if (exhausted === undefined) {
    const message = `backfill ${id} has ended, because the schedule was edited since its last run. If a time ${restText} must still run, ask for it again`;
    return { ...step, message, warns: true };
  }
  // Releases up to 0.2.0 and a rebuild leave a cursor without a state.
  const isCursorOnly = progress !== undefined && progress.state === undefined;
  if (hasEnded(owner, ledger, backfill) || isCursorOnly)
    return { ...step, message: `backfill ${id} has started all its runs` };
  // The backfill may still get times: another schedule is about to count or counts in the fleet, or its range is not over.
  if (isEdited() || ledger.turn?.behind === true || !isTime(input, to)) return undefined;
  const waitId = `exhausted ${id} ${progress?.cursor} ${owner.metadata.generation}`;
  if (!hasWaited(input, waitId, DEPLOY_MS + input.standByMs)) return undefined;
  const message = `backfill ${id} has ended, because the schedule has no time ${restText}. If an edit has removed a time that must run, ask for it again`;
  return { ...step, message, warns: true };
}
