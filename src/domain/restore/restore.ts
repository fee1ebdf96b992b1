/**
 * Moves a ledger forward that has lost its newest versions, so that nothing that they may have started starts again. What the
 * checkpoint shows as decided is recorded as `Restored`. What no record tells is held back as `MayHaveRun`, for a person to review
 * (docs/design/extensions.md#restores). Pure.
 */
import { Reason } from "../../api/reasons.ts";
import { present } from "../../base/present.ts";
import { nameTaken } from "../runs/end.ts";
import { backlogOf, withUndecided } from "../ledger/backlog.ts";
import { jobOf } from "../job/job.ts";
import { timesInLedger } from "./decided.ts";
import { addMissedJob, changeRun, hasUnsettled, replaceRun, ticksFrom } from "../ledger/ledger.ts";
import type { Ledger } from "../formats/ledger.ts";
import type { Run } from "../formats/run.ts";
import { withoutRetries, manualOfTry, withoutFurtherTry } from "../ledger/retries.ts";
import { hasInheritedTimes } from "../schedule/spec.ts";
import { withEndIfExhausted } from "../requests/end.ts";
import { shortSchedule, type Loss } from "./mark.ts";
import type { Pause } from "../formats/pause.ts";
import type { Mark } from "../formats/mark.ts";
import { digestOf, withDigests } from "../requests/taken.ts";
import { rfc3339 } from "../../base/text.ts";
import { withListOfMark } from "./open-times.ts";
import { cursorAfterOldMark } from "../migrations/periods.ts";
import { skippedPeriod, mergedCursor } from "../ledger/cursor.ts";
import { missedRun, withNewResult } from "../ledger/results.ts";
import { countOf, heldRanges, lastOf } from "../ledger/open-times.ts";
import { isDoneInBooks, withSuccessesOfMark } from "./second-end.ts";
import { resultsIn } from "../formats/past-run.ts";
import { passesPeriodOn } from "../ledger/lines.ts";
import type { RestoreFacts } from "./facts.ts";
import {
  type Why,
  withSkipHeld,
  holdDue,
  holdRetry,
  passOver,
  entryFor,
  record,
  withRequestedHeld,
  asRestored,
} from "./held.ts";
import { withBackfills, heldTriggerText } from "./held-requests.ts";

/**
 * The ledger after the loss. An hourly job is restored at 17:30 from a backup of 12:05, and its checkpoint ends with 15:00. Then 13:00
 * to 15:00 are recorded as `Restored`, and 16:00 and 17:00 are left to the catch-up policy. With `unknownUntil`, each further time up
 * to that instant is held back too.
 */
export function moveForward(before: Ledger, loss: Loss, scene: RestoreFacts): Ledger {
  const { mark, unknownUntil } = loss;
  let ledger = withListOfMark(before, mark, unknownUntil === undefined);
  for (const run of ledger.runs) {
    const isJobless = run.jobUID === undefined && jobOf(scene.jobs, run.runId) === undefined;
    const why = isJobless ? whyNot(run, loss) : undefined;
    if (why !== undefined) ledger = withoutRun(ledger, run, why, scene);
    // A run that is active in the backup may have failed since, and may have had its next try.
    if (!isJobless) ledger = replaceRun(ledger, withoutFurtherTry(run));
  }
  for (const retry of ledger.retries ?? []) {
    const why = whyNot({ ...retry, manual: manualOfTry(retry) }, loss);
    if (why === undefined) continue;
    // The try has succeeded after the backup, and the checkpoint has its span.
    ledger =
      mark !== undefined && isDoneInBooks(ledger, retry)
        ? withoutRetries(ledger, ({ id }) => id === retry.id)
        : holdRetry(ledger, retry, scene);
  }
  if (mark !== undefined) ledger = upToMark(withSuccessesOfMark(ledger, mark), mark, scene);
  if (unknownUntil === undefined) return ledger;
  const withSkip = (one: Ledger): Ledger => (mark === undefined ? withSkipHeld(one, scene) : one);
  const { spec } = scene.owner;
  // The job that this one has its times from may be restored later, or may not be read yet. So moved.ts holds all of them back.
  if (hasInheritedTimes(spec)) return { ...withSkip(ledger), unknownUntil };
  const mayLackTimes =
    spec.businessDays !== undefined ||
    ledger.moved !== undefined ||
    scene.schedule?.isMoved === true;
  const held = holdDue(ledger, unknownUntil, scene);
  // A held Saturday has the hours of a skipped Friday. With both held, retries of the two would do Friday twice.
  const next = held.lastTick > ledger.lastTick ? held : withSkip(held);
  // A calendar may be restored later too, and then moved.ts holds back the rest.
  return { ...next, ...(mayLackTimes && { unknownUntil }) };
}

/** Records the times that the checkpoint has decided or tried, and takes over its counters, its requests and its open times. */
function upToMark(before: Ledger, mark: Mark, scene: RestoreFacts): Ledger {
  const { settled, launched, tried, gaps } = mark;
  // If the backup is from before the step `noteMoves`, only the checkpoint has an anchor that is an unmoved time.
  const anchor = Math.min(before.anchor, gaps?.until ?? settled);
  let ledger: Ledger =
    mark.moved === true && before.moved !== true ? { ...before, moved: true, anchor } : before;
  // A lost edit may have passed over moved times that were still to come. No run has their period, so a person decides.
  const isEdited = ledger.moved === true && mark.schedule !== shortSchedule(ledger.schedule);
  const decidedUntil = isEdited ? Math.min(settled, launched) : settled;
  // If the POST for 14:00 was on its way at the checkpoint, nothing shows whether it has created the Job.
  const triedUntil = Math.max(settled, tried);
  ledger = withSkipOfMark(ledger, mark, scene);
  ledger = passOver(ledger, (s, from) => s.lastFire(from, decidedUntil), Reason.Restored, scene);
  ledger = passOver(ledger, (s, from) => s.lastFire(from, triedUntil), Reason.MayHaveRun, scene);
  // The POST was for a time that only the lost schedule has. The next period must not cover that time again.
  if (isEdited && tried > Math.max(launched, ledger.lastTick)) {
    const entry = entryFor(tried, Reason.MayHaveRun, `run ${rfc3339(tried)} was`, scene);
    ledger = record(ledger, entry, { first: tried, count: 1 }, scene);
  }
  ledger = withBackfills(withFactsOfMark(ledger, mark), mark, scene);
  // A ledger that was rebuilt did not know whether its backfill had times left. Only the schedule of its checkpoint tells.
  if (mark.backfill !== undefined)
    ledger = withEndIfExhausted(scene.owner, ledger, scene.scheduleOf(mark.schedule));
  return withRhythm(passOverGaps(ledger, mark, scene), mark, scene);
}

/** Friday was skipped after the backup, and Saturday is to get its hours. Recorded as lost, Friday would ask for a person's check. */
function withSkipOfMark(
  before: Ledger,
  { cursor, settled, past }: Mark,
  scene: RestoreFacts,
): Ledger {
  const { tick = Infinity, previous } = (cursor && skippedPeriod(cursor)) ?? {};
  const backlog = scene.schedule && backlogOf(before, scene.schedule);
  if (tick > settled || backlog?.schedule.lastFire(backlog.from, tick) !== tick) return before;
  const ledger = passOver(before, (s, from) => s.lastFire(from, tick - 1), Reason.Restored, scene);
  // A checkpoint lacks each line with a verified name.
  const result =
    resultsIn(past).findLast((one) => one.tick === tick && passesPeriodOn(one)) ??
    missedRun(
      { tick, reason: Reason.SkipRequested, replica: scene.replica },
      { previous, skip: {} },
    );
  return withNewResult({ ...ledger, lastTick: Math.max(ledger.lastTick, tick) }, result);
}

/**
 * Keeps the times decided that the checkpoint has after a time that still waited. 10:00 had no Job yet, and the policy Skip had
 * skipped 11:00. Then 10:00 may still start. Without this, 11:00 would be due again too.
 */
function passOverGaps(before: Ledger, { gaps }: Mark, scene: RestoreFacts): Ledger {
  if (gaps === undefined) return before;
  const carried = timesInLedger({ ...before, runs: [] }).open;
  const isOpen = (tick: number): boolean => tick > ticksFrom(before) || carried.includes(tick);
  const waiting = gaps.open.filter(isOpen);
  let ledger = before;
  for (const end of [...waiting, gaps.until + 1]) {
    ledger = passOver(ledger, (s, from) => s.lastFire(from, end - 1), Reason.Restored, scene);
    if (end <= gaps.until) ledger = { ...ledger, lastTick: end };
  }
  // Only the checkpoint may know where the open times of `@every` lie.
  const needsNoAnchor = scene.schedule === undefined || ticksFrom(before) >= gaps.until;
  const hasRecordedNothing = ledger.unbooked === before.unbooked;
  if (needsNoAnchor && hasRecordedNothing) return before;
  const later = carried.filter((tick) => tick > gaps.until);
  const anchor = Math.max(ledger.anchor, gaps.until);
  return withUndecided({ ...ledger, anchor }, [...waiting, ...later]);
}

/**
 * `@every` counts from where the checkpoint does, because edits in the lost versions may have moved its times. If the backup has
 * `@every 2h` at 10:00 and the checkpoint ends with 12:30, the next time is 14:30, and not 14:00.
 */
function withRhythm(ledger: Ledger, mark: Mark, { schedule }: RestoreFacts): Ledger {
  const { settled, gaps } = mark;
  if (typeof schedule?.intervalSeconds !== "number" || gaps !== undefined) return ledger;
  if (mark.schedule !== shortSchedule(ledger.schedule) || settled <= ticksFrom(ledger))
    return ledger;
  // A checkpoint with too many open times for `gaps` ends right before the first of them.
  return schedule.next(ticksFrom(ledger)) === settled + 1 ? ledger : { ...ledger, anchor: settled };
}

/**
 * Why a claim of the backup must not get a Job; undefined when the checkpoint shows that it still waited. The backup has the claim of
 * 13:00 without a Job. If the checkpoint has settled 13:00, the Job came after the backup, and a POST would run that time twice.
 */
export function whyNot(
  { tick, manual }: Pick<Run, "tick" | "manual">,
  { mark, unknownUntil }: Loss,
): Why | undefined {
  if (manual === undefined && tick <= (mark?.settled ?? 0)) return Reason.Restored;
  if (mark === undefined || unknownUntil !== undefined) return Reason.MayHaveRun;
  if (manual === undefined) return tick <= mark.tried ? Reason.MayHaveRun : undefined;
  if (manual.kind === "retry")
    return mark.retries?.includes(manual.id) ? undefined : Reason.MayHaveRun;
  const digest = digestOf(manual);
  const isReached = mark.backfill?.digest === digest && tick <= mark.backfill.reached;
  return isReached || mark.taken.includes(digest) ? Reason.MayHaveRun : undefined;
}

/** Removes the claim. If it has a placeholder and open attempts, it stays as an ended run, which keeps the placeholder's finalizer. */
function endClaim(ledger: Ledger, run: Run, { jobs }: RestoreFacts): Ledger {
  const placeholder = jobs.find(({ runId }) => runId === run.runId);
  if (placeholder === undefined || !hasUnsettled(run))
    return { ...ledger, runs: ledger.runs.filter(({ runId }) => runId !== run.runId) };
  const taken = nameTaken(ledger, run.runId, placeholder.uid);
  return changeRun(taken, run.runId, (one) => ({ ...one, ended: true }));
}

/** The ledger in which a claim that must not get a Job has ended, and is recorded with the reason `why`. */
export function withoutRun(ledger: Ledger, run: Run, why: Why, scene: RestoreFacts): Ledger {
  const { tick, jobName, manual } = run;
  const rest = endClaim(ledger, run, scene);
  if (manual?.kind === "retry") return holdRetry(rest, { ...manual, tick }, scene);
  const entry = entryFor(tick, why, `Job ${jobName} was`, scene);
  if (manual === undefined) return record(rest, entry, { first: tick, count: 1 }, scene);
  const recorded = addMissedJob(rest, entry, jobName, manual);
  return manual.kind === "backfill"
    ? withRequestedHeld(recorded, [run], scene)
    : asRestored(recorded, scene, heldTriggerText(manual));
}

/** Takes from the checkpoint the token, the cursor, the results and the requests that were carried out, where they are newer. */
function withFactsOfMark(before: Ledger, mark: Mark): Ledger {
  const { token, failures, launched, tried, succeeded = 0 } = mark;
  return {
    ...withDigests(withPausesOfMark(before, mark), mark.taken),
    ...present({
      cursor: mark.cursor
        ? mergedCursor(mark.cursor, before.cursor)
        : cursorAfterOldMark(before, mark),
    }),
    token: Math.max(token, before.token),
    ...(token >= before.token && present({ movedTimes: mark.movedTimes })),
    // The restored schedule may lack the time that was tried, or may be invalid. That time must be decided all the same.
    lastTick: Math.max(before.lastTick, tried),
    ...(launched > (before.lastLaunched ?? 0) && { lastLaunched: launched }),
    ...(succeeded > (before.lastSuccess ?? 0) && { lastSuccess: succeeded }),
    ...(token >= before.token &&
      failures !== (before.consecutiveFailures ?? 0) && { consecutiveFailures: failures }),
  };
}

/** Each change of the pauses raises the token. A pause that the ledger has too keeps its verified name. */
function withPausesOfMark(before: Ledger, { token, pauses }: Mark): Ledger {
  if (token < before.token) return before;
  const { pauses: known = [], ...ledger } = before;
  const own = (pause: Pause): Pause => known.find(({ id }) => id === pause.id) ?? pause;
  return { ...ledger, ...present({ pauses: pauses?.map(own) }) };
}

export type PastOf = Pick<Ledger, "owner" | "past" | "restore">;

/** Whether a restore lies between the two versions of a ledger, also if the ledger has not moved forward yet. */
export const hasLostPast = (now: PastOf, before: PastOf): boolean =>
  now.owner === before.owner &&
  ((now.restore?.at ?? 0) > (before.restore?.at ?? 0) ||
    (now.past?.count ?? 0) < (before.past?.count ?? 0));

/** The message for the event of a restore that was recognised at `now`. */
export function restoredText(ledger: Ledger, { now }: RestoreFacts, loss: Loss = {}): string {
  const ranges = ledger.heldBack?.at === now ? heldRanges(ledger) : [];
  const count = countOf(ranges);
  const last = rfc3339(Math.max(0, ...ranges.map(lastOf)));
  const times = count === 1 ? `Run ${last} is` : `${count} runs up to ${last} are`;
  return [
    loss.isGap === true
      ? "Its cluster was restored from a backup or switched off, and nothing shows which runs have happened"
      : "It was restored from a backup. What has run since then does not start again",
    ...(count === 0 ? [] : [`${times} in doubt`]),
    ...(ledger.restore?.problem === undefined ? [] : [ledger.restore.problem]),
  ].join(". ");
}
