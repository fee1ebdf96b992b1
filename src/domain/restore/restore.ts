/**
 * Moves a ledger forward that has lost its newest versions, so that nothing that they may have started starts again. What the
 * checkpoint shows as decided is recorded as `Restored`. What no record tells is held back as `MayHaveRun`, for a person to review
 * (docs/design/extensions.md#restores). Pure.
 */
import { commandFor } from "../../api/commands.ts";
import { REVIEWED_ANNOTATION } from "../../api/names.ts";
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { present } from "../../base/present.ts";
import { nameTaken } from "../runs/end.ts";
import { backlogOf, withListed, withUndecided, listTimes } from "../ledger/backlog.ts";
import { missedRuns } from "../ledger/missed-text.ts";
import { jobOf, type JobView } from "../job/job.ts";
import { timesInLedger } from "./decided.ts";
import {
  addMissed,
  addMissedJob,
  changeRun,
  hasUnsettled,
  replaceRun,
  ticksFrom,
  withEntry,
} from "../ledger/ledger.ts";
import type { Entry, Ledger, Retry } from "../formats/ledger.ts";
import type { Run, Manual } from "../formats/run.ts";
import { periodsIn, type RunPeriod, periodAt } from "../formats/period-ranges.ts";
import {
  withoutRetries,
  cancelRetry,
  manualOfTry,
  tryOf,
  withoutFurtherTry,
} from "../ledger/retries.ts";
import { hasInheritedTimes } from "../schedule/spec.ts";
import { newRequest } from "../requests/accept.ts";
import { withRequestEnded, withEndedElsewhere, withEndIfExhausted } from "../requests/end.ts";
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
import { shortSchedule, type Loss } from "./mark.ts";
import type { Mark } from "../formats/mark.ts";
import type { TimeRange } from "../formats/past-run.ts";
import {
  digestOf,
  hasEnded,
  hasBegun,
  isTaken,
  requestsOf,
  withDigests,
  withTriggerTaken,
} from "../requests/taken.ts";
import type { Schedule } from "../schedule/index.ts";
import { parseTime, rfc3339 } from "../../base/text.ts";
import { withListOfMark } from "./open-times.ts";
import { cursorAfterOldMark } from "../migrations/periods.ts";
import { skippedPeriod, mergedCursor } from "../ledger/cursor.ts";
import { missedRun, withNewResult } from "../ledger/results.ts";
import { MAX_LISTED_TIMES } from "../formats/open-times.ts";
import { asRanges, countOf, heldRanges, lastOf, withTimesOpen } from "../ledger/open-times.ts";
import { cursorOfPeriods, endOfLastPeriod, withCursorAt } from "../periods/cursor-record.ts";
import { periodBySchedule } from "../periods/period.ts";
import { isDoneInBooks, withSuccessesOfMark } from "./second-end.ts";
import { resultsIn } from "../formats/past-run.ts";
import { passesPeriodOn } from "../ledger/lines.ts";

/** What is known of the job at the moment when its ledger is made or moved forward. */
export interface RestoreFacts {
  owner: LockedCronJob;
  /** undefined when the schedule is not valid. Then the job has no times. */
  schedule: Schedule | undefined;
  /** Reads the schedule of a ledger. */
  scheduleOf(text: string): Schedule | undefined;
  /** Read after the ledger. */
  jobs: readonly JobView[];
  now: number;
  replica: string;
}

const WHY = {
  [Reason.Restored]: "decided before the restore, and the record is lost",
  [Reason.MayHaveRun]: "held back: no record shows whether that ran before the restore",
} as const;
export type Why = keyof typeof WHY;

export const isOfRestore = (reason: Reason): reason is Why => reason in WHY;

/** `restore.problem` keeps so many characters. */
const MAX_PROBLEM = 1_000;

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
  if (mark === undefined) ledger = withSkipHeld(ledger, scene);
  const { spec } = scene.owner;
  // The job that this one has its times from may be restored later, or may not be read yet. So moved.ts holds all of them back.
  if (hasInheritedTimes(spec)) return { ...ledger, unknownUntil };
  const mayLackTimes =
    spec.businessDays !== undefined ||
    ledger.moved !== undefined ||
    scene.schedule?.isMoved === true;
  // A calendar may be restored later too, and then moved.ts holds back the rest.
  return { ...holdDue(ledger, unknownUntil, scene), ...(mayLackTimes && { unknownUntil }) };
}

/** Friday is skipped in the backup, and a backfill may have done it since. Saturday's run must not get those hours. */
function withSkipHeld(ledger: Ledger, scene: RestoreFacts): Ledger {
  const cursor = cursorOfPeriods(ledger);
  const skipped = skippedPeriod(cursor);
  if (skipped === undefined || endOfLastPeriod(ledger, cursor) !== skipped.previous) return ledger;
  return withRequestedHeld(withCursorAt(ledger, skipped.tick), [skipped], scene);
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

/** The ledger in which each undecided time that was due by the instant `until` is held back, because it may have run. */
export const holdDue = (ledger: Ledger, until: number, scene: RestoreFacts): Ledger =>
  passOver(ledger, (s, from) => s.lastDue(from, until), Reason.MayHaveRun, scene);

/** Cancels a try that may have started since the backup, and asks a person to look at its time. */
function holdRetry(ledger: Ledger, retry: Pick<Retry, "id" | "tick">, scene: RestoreFacts): Ledger {
  const { owner } = scene;
  const what = `try ${tryOf(manualOfTry(retry))} of run ${rfc3339(retry.tick)} was`;
  const entry = entryFor(retry.tick, Reason.MayHaveRun, what, scene);
  const problem = `Run ${rfc3339(retry.tick)} waited for its next try in the backup, and may have had it since. To see whether it is done: ${commandFor(owner.metadata, "history", "--periods")}`;
  return asRestored(cancelRetry(ledger, owner.metadata.name, retry, entry), scene, problem);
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
    : asRestored(recorded, scene, heldTriggerText(manual, scene.owner));
}

/** The open times up to the one that `lastOf` finds are decided, and recorded. */
function passOver(
  ledger: Ledger,
  lastOf: (schedule: Schedule, from: number) => number | null,
  why: Why,
  scene: RestoreFacts,
): Ledger {
  if (scene.schedule === undefined) return ledger;
  const { from, schedule } = backlogOf(ledger, scene.schedule);
  const last = lastOf(schedule, from);
  if (last === null) return ledger;
  const { count, text } = missedRuns(schedule, from, last);
  const decided = { ...ledger, lastTick: Math.max(ledger.lastTick, last) };
  const first = schedule.next(from) ?? last;
  return record(decided, entryFor(last, why, text, scene), { first, count }, scene);
}

function entryFor(tick: number, reason: Why, what: string, { now, replica }: RestoreFacts): Entry {
  const message = `${what} ${WHY[reason]}`;
  return { at: now, tick, decision: "Missed", reason, message, replica };
}

/** A time that may have run counts as missed, and is listed for review. A time that was decided only gets a line `Skipped`. */
function record(
  ledger: Ledger,
  entry: Entry,
  { first, count }: Pick<TimeRange, "first" | "count">,
  scene: RestoreFacts,
): Ledger {
  if (entry.reason === Reason.MayHaveRun) {
    return withReviewFrom(addMissed(ledger, entry, { count }), first, scene);
  }
  return withNewResult(withEntry(ledger, entry), {
    ...missedRun(entry, { count }),
    outcome: "Skipped",
  });
}

/** The ledger in which the review of a restore reaches back to this time. */
function withReviewFrom(ledger: Ledger, tick: number, { owner, now }: RestoreFacts): Ledger {
  const { at = 0, from = tick } = ledger.heldBack ?? {};
  const isReviewed = at <= parseTime(owner.metadata.annotations?.[REVIEWED_ANNOTATION]) && at < now;
  return { ...ledger, heldBack: { at: now, from: isReviewed ? tick : Math.min(from, tick) } };
}

/** Opens the times of a request as `MayHaveRun`, also those that have succeeded before: the request may have done them a second time. */
function withRequestedHeld(
  ledger: Ledger,
  periods: readonly RunPeriod[],
  scene: RestoreFacts,
): Ledger {
  const openTimes = withTimesOpen(ledger.openTimes ?? {}, asRanges(periods, "MayHaveRun"));
  return withReviewFrom({ ...ledger, openTimes }, periods[0]?.tick ?? Infinity, scene);
}

/**
 * The ledger with the note that it was restored now.
 * @param problem what a person has to know of this restore. The problems of earlier restores stay until a person has reviewed them.
 */
export function asRestored(ledger: Ledger, { owner, now }: RestoreFacts, problem?: string): Ledger {
  const { at = 0, problem: earlier } = ledger.restore ?? {};
  const isReviewed = at <= parseTime(owner.metadata.annotations?.[REVIEWED_ANNOTATION]) && at < now;
  const problems = new Set([isReviewed ? undefined : earlier, problem].flatMap((one) => one ?? []));
  const text = [...problems].join(". ").slice(-MAX_PROBLEM);
  return { ...ledger, restore: { at: now, ...(text !== "" && { problem: text }) } };
}

/** Takes from the checkpoint the token, the cursor, the results and the requests that were carried out, where they are newer. */
function withFactsOfMark(before: Ledger, mark: Mark): Ledger {
  const { token, failures, launched, tried, succeeded = 0 } = mark;
  return {
    ...withDigests(before, mark.taken),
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

/**
 * A checkpoint has only the progress of its newest backfill, which goes on from there. Any other request that had begun and was still
 * open is held back, because from its progress in the backup it would repeat times.
 */
function withBackfills(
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
  const problem = `Open backfills or retries were lost with the Ledger: ${lost.length}. To see what has run: ${commandFor(scene.owner.metadata, "history")}`;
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
  const message = `${requestName(request)} has ended, because its times may have run since the backup. To review them: ${commandFor(owner.metadata, isListed ? "status" : "restored")}`;
  const ended = withRequestEnded(ledger, request, {
    state: "Cancelled",
    reason: Reason.MayHaveRun,
    message,
  });
  return held.length === 0 || isListed
    ? asRestored(ended, scene, message)
    : withRequestedHeld(ended, held, scene);
}

const heldTriggerText = ({ id }: Manual, owner: LockedCronJob): string =>
  `Trigger ${id} had no Job in the backup, and may have run since. To start a run now: ${commandFor(owner.metadata, "trigger")}`;

/**
 * The ledger in which no request of the backup starts any more. The backup of 12:05 has a trigger in its annotation, which the
 * operator has carried out at 12:06. Without a checkpoint that shows this, the restored annotation would start a second run.
 */
export function holdRequests(before: Ledger, scene: RestoreFacts): Ledger {
  const { owner, now } = scene;
  let ledger = owner.spec.after === undefined ? before : { ...before, adoptsAfter: now };
  for (const request of requestsOf(owner)) {
    if (request.kind === "trigger" && !isTaken(owner, ledger, request))
      ledger = asRestored(
        withTriggerTaken(ledger, request.id),
        scene,
        heldTriggerText(request, owner),
      );
  }
  for (const backfill of [...requestsIn(ledger), ...unacceptedBackfills(owner, ledger)])
    ledger = holdBackfill(ledger, backfill, scene);
  return ledger;
}

export type PastOf = Pick<Ledger, "owner" | "past" | "restore">;

/** Whether a restore lies between the two versions of a ledger, also if the ledger has not moved forward yet. */
export const hasLostPast = (now: PastOf, before: PastOf): boolean =>
  now.owner === before.owner &&
  ((now.restore?.at ?? 0) > (before.restore?.at ?? 0) ||
    (now.past?.count ?? 0) < (before.past?.count ?? 0));

/** The message for the event of a restore that was recognised at `now`. */
export function restoredText(ledger: Ledger, { owner, now }: RestoreFacts): string {
  const ranges = ledger.heldBack?.at === now ? heldRanges(ledger) : [];
  const count = countOf(ranges);
  const last = rfc3339(Math.max(0, ...ranges.map(lastOf)));
  const times = count === 1 ? `Run ${last}` : `${count} runs up to ${last}`;
  return [
    "It was restored from a backup. What has run since then does not start again",
    ...(count === 0 ? [] : [`${times} may have run: ${commandFor(owner.metadata, "restored")}`]),
    ...(ledger.restore?.problem === undefined ? [] : [ledger.restore.problem]),
  ].join(". ");
}
