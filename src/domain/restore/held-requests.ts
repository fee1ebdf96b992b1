/** What a restore does with the triggers, backfills and retries of the backup, which may have run since. Pure. */
import { Reason } from "../../api/reasons.ts";
import { withListed, listTimes } from "../ledger/backlog.ts";
import { ticksFrom } from "../ledger/ledger.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { Manual } from "../formats/run.ts";
import { periodsIn, periodAt } from "../formats/period-ranges.ts";
import { newRequest } from "../requests/accept.ts";
import { withRequestEnded, withEndedElsewhere } from "../requests/end.ts";
import {
  askedBackfills,
  timesOfAsked,
  unacceptedBackfills,
  type AskedBackfill,
} from "../requests/open.ts";
import {
  asManual,
  isOpenRequest,
  requestName,
  reachedBy,
  requestsIn,
  withReached,
} from "../ledger/request-queue.ts";
import type { RunRequest } from "../formats/request.ts";
import { NO_TIMES } from "../schedule/schedule.ts";
import type { Mark } from "../formats/mark.ts";
import {
  digestOf,
  hasEnded,
  hasBegun,
  isTaken,
  requestsOf,
  withDigests,
  withTriggerTaken,
} from "../requests/taken.ts";
import { MAX_LISTED_TIMES } from "../formats/open-times.ts";
import { periodBySchedule } from "../periods/period.ts";
import type { RestoreFacts } from "./facts.ts";
import { withRequestedHeld, asRestored } from "./held.ts";

/**
 * A checkpoint has only the progress of its newest backfill, which goes on from there. Any other request that had begun and was still
 * open is held back, because from its progress in the backup it would repeat times.
 */
export function withBackfills(
  before: Ledger,
  { backfill, taken, openRequests: open = [] }: Mark,
  scene: RestoreFacts,
): Ledger {
  const all = [...askedBackfills(scene.owner), ...requestsIn(before)];
  const known = new Map(all.map((one) => [digestOf(asManual(one)), one]));
  let ledger = before;
  for (const [digest, one] of known) {
    if (digest === backfill?.digest || !taken.includes(digest)) continue;
    if (open.includes(digest)) ledger = holdBackfill(ledger, one, scene);
    else if (hasBegun(ledger, asManual(one))) ledger = withEndedElsewhere(ledger, one);
  }
  const newest = backfill && known.get(backfill.digest);
  if (backfill && newest === undefined) ledger = withDigests(ledger, [backfill.digest]);
  if (backfill && newest && backfill.reached > (reachedBy(ledger, newest.id) ?? -Infinity))
    ledger = withReached(ledger, newest.id, backfill.reached);
  const lost = open.filter((digest) => !known.has(digest));
  const problem = `Open backfills or retries were lost with the Ledger: ${lost.length}`;
  return lost.length === 0 ? ledger : asRestored(withDigests(ledger, lost), scene, problem);
}

/** Cancels a backfill or a retry, because the times that it had left in the backup may have run since. */
function holdBackfill(
  ledger: Ledger,
  asked: AskedBackfill | RunRequest,
  scene: RestoreFacts,
): Ledger {
  const { owner, schedule = NO_TIMES, now } = scene;
  const request = "state" in asked ? asked : newRequest(owner, asked, now);
  if (!isOpenRequest(request) || hasEnded(owner, ledger, request)) return ledger;
  const { id, from, to, later } = request;
  const fixed = periodsIn(request.periods).map(({ tick }) => tick);
  const times =
    "state" in asked
      ? withListed(fixed, fixed.at(-1) ?? to, later ? schedule : NO_TIMES)
      : timesOfAsked(asked, schedule);
  const held = listTimes(times, times.next(reachedBy(ledger, id) ?? from - 1), {
    to: Math.min(to, Math.max(now, ticksFrom(ledger))),
    most: MAX_LISTED_TIMES,
  }).map((tick) => periodAt(request.periods, tick) ?? periodBySchedule(times, tick));
  // The annotation may ask for times of the future.
  if (held.length === 0 && request.source === "Annotation") return ledger;
  const isListed = request.source === "List";
  const message = `${requestName(request)} has ended, because its runs are in doubt: they may have started since the backup`;
  const ended = withRequestEnded(ledger, request, {
    state: "Cancelled",
    reason: Reason.MayHaveRun,
    message,
  });
  return held.length === 0 || isListed
    ? asRestored(ended, scene, message)
    : withRequestedHeld(ended, held, scene);
}

export const heldTriggerText = ({ id }: Manual): string =>
  `Trigger ${id} is in doubt: it had no Job in the backup, and may have started since`;

/**
 * The ledger in which no request of the backup starts any more. The backup of 12:05 has a trigger in its annotation, which the
 * operator has carried out at 12:06. Without a checkpoint that shows this, the restored annotation would start a second run.
 */
export function holdRequests(before: Ledger, scene: RestoreFacts): Ledger {
  const { owner, now } = scene;
  let ledger = owner.spec.after === undefined ? before : { ...before, adoptsAfter: now };
  for (const request of requestsOf(owner)) {
    if (request.kind === "trigger" && !isTaken(owner, ledger, request))
      ledger = asRestored(withTriggerTaken(ledger, request.id), scene, heldTriggerText(request));
  }
  for (const backfill of [...requestsIn(ledger), ...unacceptedBackfills(owner, ledger)])
    ledger = holdBackfill(ledger, backfill, scene);
  return ledger;
}
