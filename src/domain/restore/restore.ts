/** A ledger that has lost its newest versions moves forward, so that nothing that they may have started starts again. Pure. */
import { commandFor } from "../../api/commands.ts";
import { REVIEWED_ANNOTATION } from "../../api/names.ts";
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { present } from "../../base/present.ts";
import { adopt } from "../legacy/ahead.ts";
import { withEndIfExhausted } from "../requests/backfill-end.ts";
import { nameTaken } from "../runs/end.ts";
import { backlogOf, rangeOf, withListed, withUndecided } from "../ledger/backlog.ts";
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
import { periodsIn } from "../formats/period-ranges.ts";
import { cancelRetry, requestOf, tryOf, withoutFurtherTry } from "../ledger/retries.ts";
import { timesFrom } from "../schedule/spec.ts";
import { newRequest } from "../requests/accept.ts";
import { withRequestEnded } from "../requests/end.ts";
import {
  askedBackfills,
  timesOfAsked,
  unacceptedBackfills,
  type AskedBackfill,
} from "../requests/open.ts";
import { asManual, isOpenRequest, requestName } from "../ledger/request-queue.ts";
import type { RunRequest } from "../formats/request.ts";
import { NO_TIMES } from "../schedule/schedule.ts";
import { shortSchedule, type Loss } from "./mark.ts";
import type { Mark } from "../formats/mark.ts";
import { addPast, missedRun } from "../ledger/lines.ts";
import type { TimeRange } from "../formats/past-run.ts";
import {
  cursorOf,
  digestOf,
  hasEnded,
  hasRequest,
  isTaken,
  requestsOf,
  withDone,
  withRequest,
} from "../requests/taken.ts";
import type { Schedule } from "../schedule/index.ts";
import { parseTime, rfc3339 } from "../../base/text.ts";
import { withListOfMark } from "./open-times.ts";
import { laterCursor } from "../ledger/cursor.ts";

/** What a ledger is fixed with. */
export interface Scene {
  owner: LockedCronJob;
  /** undefined when it is not valid. Then it has no times. */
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

/** The history has the older ones. */
const MAX_RANGES = 50;
const MAX_PROBLEM = 1_000;

export function moveForward(before: Ledger, loss: Loss, scene: Scene): Ledger {
  const { mark, unknownUntil } = loss;
  let ledger = before.ahead === undefined ? before : adopt(before, before.ahead);
  ledger = withListOfMark(ledger, mark, unknownUntil === undefined);
  for (const run of ledger.runs) {
    const isJobless = run.jobUID === undefined && jobOf(scene.jobs, run.runId) === undefined;
    const why = isJobless ? whyNot(run, loss) : undefined;
    if (why !== undefined) ledger = withoutRun(ledger, run, why, scene);
    if (!isJobless) ledger = replaceRun(ledger, withoutFurtherTry(run));
  }
  for (const retry of ledger.retries ?? []) {
    const why = whyNot({ ...retry, manual: requestOf(retry) }, loss);
    if (why !== undefined) ledger = holdRetry(ledger, retry, scene);
  }
  if (mark !== undefined) ledger = upToMark(ledger, mark, scene);
  if (unknownUntil === undefined) return ledger;
  const { spec } = scene.owner;
  const isMoved =
    (spec.businessDays ?? ledger.moved) !== undefined || scene.schedule?.isMoved === true;
  // The schedule of the scene may lack a calendar: see moved.ts.
  return isMoved
    ? { ...passOverDue(ledger, unknownUntil, scene), unknownUntil }
    : holdDue(ledger, unknownUntil, scene);
}

function upToMark(before: Ledger, mark: Mark, scene: Scene): Ledger {
  const { settled, launched, tried, gaps } = mark;
  // Only the mark has an anchor that is an unmoved time.
  const anchor = Math.min(before.anchor, gaps?.until ?? settled);
  let ledger: Ledger =
    mark.moved === true && before.moved !== true ? { ...before, moved: true, anchor } : before;
  // A lost edit may have passed over moved times that were still to come. No run has their period, so a person decides.
  const isEdited = ledger.moved === true && mark.schedule !== shortSchedule(ledger.schedule);
  const [sure, last] = [isEdited ? Math.min(settled, launched) : settled, Math.max(settled, tried)];
  ledger = passOver(ledger, (s, from) => s.lastFire(from, sure), Reason.Restored, scene);
  ledger = passOver(ledger, (s, from) => s.lastFire(from, last), Reason.MayHaveRun, scene);
  // A time that only the lost schedule has. The next period must not cover it again.
  if (isEdited && tried > Math.max(launched, ledger.lastTick)) {
    const entry = entryFor(tried, Reason.MayHaveRun, `run ${rfc3339(tried)} was`, scene);
    ledger = record(ledger, entry, { first: tried, count: 1 }, scene);
  }
  ledger = withBackfills(withFacts(ledger, mark), mark, scene);
  // The mark of an older release has no end of its backfill.
  if (mark.backfill !== undefined)
    ledger = withEndIfExhausted(scene.owner, ledger, scene.scheduleOf(mark.schedule));
  return withRhythm(passOverGaps(ledger, mark, scene), mark, scene);
}

const passOverDue = (ledger: Ledger, until: number, scene: Scene): Ledger =>
  passOver(ledger, (s, from) => s.lastDue(from, until), Reason.MayHaveRun, scene);

/** Each open time that was due by this instant may have run. */
export function holdDue(ledger: Ledger, until: number, scene: Scene): Ledger {
  const held = passOverDue(ledger, until, scene);
  // The job whose times this one has may be restored later, and bring further times.
  const anchor =
    timesFrom(scene.owner.spec) === undefined ? 0 : (scene.schedule?.unmovedAt(until) ?? until);
  return { ...held, anchor: Math.max(held.anchor, anchor) };
}

function holdRetry(ledger: Ledger, retry: Pick<Retry, "id" | "tick">, scene: Scene): Ledger {
  const { owner } = scene;
  const what = `try ${tryOf(requestOf(retry))} of run ${rfc3339(retry.tick)} was`;
  const entry = entryFor(retry.tick, Reason.MayHaveRun, what, scene);
  const problem = `Run ${rfc3339(retry.tick)} waited for its next try in the backup, and may have had it since. To retry it: ${commandFor(owner.metadata, "retry")}`;
  return asRestored(cancelRetry(ledger, owner.metadata.name, retry, entry), scene, problem);
}

/** The mark has decided times after one that still waited, such as those that policy Skip has skipped. They stay decided. */
function passOverGaps(before: Ledger, { gaps }: Mark, scene: Scene): Ledger {
  if (gaps === undefined) return before;
  const carried = timesInLedger({ ...before, runs: [] }).open;
  const isOpen = (tick: number): boolean => tick > ticksFrom(before) || carried.includes(tick);
  const waiting = gaps.open.filter(isOpen);
  let ledger = before;
  for (const end of [...waiting, gaps.until + 1]) {
    ledger = passOver(ledger, (s, from) => s.lastFire(from, end - 1), Reason.Restored, scene);
    if (end <= gaps.until) ledger = { ...ledger, lastTick: end };
  }
  // Only the mark may know where the open times of `@every` lie.
  const isKnown = scene.schedule === undefined || ticksFrom(before) >= gaps.until;
  if (isKnown && ledger.past === before.past) return before;
  const later = carried.filter((tick) => tick > gaps.until);
  const anchor = Math.max(ledger.anchor, gaps.until);
  return withUndecided({ ...ledger, anchor }, [...waiting, ...later]);
}

/** `@every` counts from where the mark does. An edit in the lost versions may have moved its times. */
function withRhythm(ledger: Ledger, mark: Mark, { schedule }: Scene): Ledger {
  const { settled, gaps } = mark;
  if (typeof schedule?.intervalSeconds !== "number" || gaps !== undefined) return ledger;
  if (mark.schedule !== shortSchedule(ledger.schedule) || settled <= ticksFrom(ledger))
    return ledger;
  // A mark with too many open times for `gaps` ends right before the first of them.
  return schedule.next(ticksFrom(ledger)) === settled + 1 ? ledger : { ...ledger, anchor: settled };
}

/** Why a claim without a Job must not get one; undefined when it still waited at the mark. */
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
  const isPassed = mark.backfill?.digest === digest && tick <= mark.backfill.cursor;
  return isPassed || mark.done.includes(digest) ? Reason.MayHaveRun : undefined;
}

/** Behind a placeholder it stays as an ended run, because its open attempts keep the finalizer there. */
function endClaim(ledger: Ledger, run: Run, { jobs }: Scene): Ledger {
  const placeholder = jobs.find(({ runId }) => runId === run.runId);
  if (placeholder === undefined || !hasUnsettled(run))
    return { ...ledger, runs: ledger.runs.filter(({ runId }) => runId !== run.runId) };
  const taken = nameTaken(ledger, run.runId, placeholder.uid);
  return changeRun(taken, run.runId, (one) => ({ ...one, ended: true }));
}

/** Records a claim that must not get a Job. */
export function withoutRun(ledger: Ledger, run: Run, why: Why, scene: Scene): Ledger {
  const { tick, jobName, manual } = run;
  const rest = endClaim(ledger, run, scene);
  if (manual?.kind === "retry") return holdRetry(rest, { ...manual, tick }, scene);
  const entry = entryFor(tick, why, `Job ${jobName} was`, scene);
  if (manual === undefined) return record(rest, entry, { first: tick, count: 1 }, scene);
  const told = addMissedJob(rest, entry, jobName, manual);
  return manual.kind === "backfill"
    ? withRange(told, { first: tick, last: tick, count: 1 }, scene)
    : asRestored(told, scene, triggerHeld(manual, scene.owner));
}

/** The open times up to the one that `lastOf` finds are decided, and recorded. */
function passOver(
  ledger: Ledger,
  lastOf: (schedule: Schedule, from: number) => number | null,
  why: Why,
  scene: Scene,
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

function entryFor(tick: number, reason: Why, what: string, { now, replica }: Scene): Entry {
  const message = `${what} ${WHY[reason]}`;
  return { at: now, tick, decision: "Missed", reason, message, replica };
}

function record(
  ledger: Ledger,
  entry: Entry,
  { first, count }: Pick<TimeRange, "first" | "count">,
  scene: Scene,
): Ledger {
  if (entry.reason === Reason.MayHaveRun) {
    return withRange(addMissed(ledger, entry, count), { first, last: entry.tick, count }, scene);
  }
  const past = addPast(ledger.past, { ...missedRun(entry, count), outcome: "Skipped" });
  return { ...withEntry(ledger, entry), past };
}

/** A range that goes on where the last one ends becomes a part of it. */
function withRange(ledger: Ledger, times: TimeRange, scene: Scene): Ledger {
  const { mayHaveRun: ranges = [] } = ledger;
  const range = { ...times, at: scene.now };
  const before = ranges.at(-1);
  const goesOn = before?.at === range.at && scene.schedule?.next(before.last) === range.first;
  const mayHaveRun = goesOn
    ? [...ranges.slice(0, -1), { ...range, first: before.first, count: before.count + range.count }]
    : [...ranges, range].slice(-MAX_RANGES);
  return { ...ledger, mayHaveRun };
}

/** @param problem what a person has to know of this restore. Those of earlier ones stay until a person has seen them. */
export function asRestored(ledger: Ledger, { owner, now }: Scene, problem?: string): Ledger {
  const { at = 0, problem: earlier } = ledger.restore ?? {};
  const isSeen = at <= parseTime(owner.metadata.annotations?.[REVIEWED_ANNOTATION]) && at < now;
  const problems = new Set([isSeen ? undefined : earlier, problem].flatMap((one) => one ?? []));
  const text = [...problems].join(". ").slice(-MAX_PROBLEM);
  return { ...ledger, restore: { at: now, ...(text !== "" && { problem: text }) } };
}

function withFacts(before: Ledger, mark: Mark): Ledger {
  const { token, failures, launched, tried, succeeded = 0 } = mark;
  return {
    ...withDone(before, mark.done),
    ...present({ cursor: mark.cursor && laterCursor(mark.cursor, before.cursor) }),
    token: Math.max(token, before.token),
    ...(token >= before.token && present({ movedTimes: mark.movedTimes })),
    // The schedule of the mark may have had other times.
    lastTick: Math.max(before.lastTick, tried),
    ...(launched > (before.lastLaunched ?? 0) && { lastLaunched: launched }),
    ...(succeeded > (before.lastSuccess ?? 0) && { lastSuccess: succeeded }),
    ...(token >= before.token &&
      failures !== (before.consecutiveFailures ?? 0) && { consecutiveFailures: failures }),
  };
}

/** The newest backfill of the mark goes on from its cursor. Of another one that had begun, the cursor is lost. */
function withBackfills(before: Ledger, { backfill, done, open = [] }: Mark, scene: Scene): Ledger {
  const all = [...askedBackfills(scene.owner), ...(before.requests ?? [])];
  const known = new Map(all.map((one) => [digestOf(asManual(one)), one]));
  let ledger = before;
  for (const [digest, one] of known) {
    if (digest === backfill?.digest || !done.includes(digest)) continue;
    if (open.includes(digest)) ledger = holdBackfill(ledger, one, scene);
    else if (hasRequest(ledger, asManual(one))) ledger = withRequest(ledger, asManual(one), one.to);
  }
  const newest = backfill && known.get(backfill.digest);
  if (backfill && newest === undefined) ledger = withDone(ledger, [backfill.digest]);
  if (backfill && newest && backfill.cursor > (cursorOf(ledger, newest.id) ?? -Infinity))
    ledger = withRequest(ledger, asManual(newest), backfill.cursor);
  const lost = open.filter((digest) => !known.has(digest));
  const problem = `Open backfills or retries were lost with the Ledger: ${lost.length}. To see what has run: ${commandFor(scene.owner.metadata, "history")}`;
  return lost.length === 0 ? ledger : asRestored(withDone(ledger, lost), scene, problem);
}

/** The times that it had left may have run. */
function holdBackfill(ledger: Ledger, asked: AskedBackfill | RunRequest, scene: Scene): Ledger {
  const { owner, schedule = NO_TIMES, now } = scene;
  const request = "state" in asked ? asked : newRequest(owner, asked, now);
  if (!isOpenRequest(request) || hasEnded(owner, ledger, request)) return ledger;
  const { id, from, to, later } = request;
  const fixed = periodsIn(request.periods).map(({ tick }) => tick);
  const times =
    "state" in asked
      ? withListed(fixed, fixed.at(-1) ?? to, later ? schedule : NO_TIMES)
      : timesOfAsked(asked, schedule);
  const held = rangeOf(
    times,
    cursorOf(ledger, id) ?? from - 1,
    Math.min(to, Math.max(now, ticksFrom(ledger))),
  );
  // The annotation may ask for times of the future.
  if (held === undefined && request.source === "Annotation") return ledger;
  const isListed = request.source === "List";
  const message = `${requestName(request)} has ended, because its times may have run since the backup. To review them: ${commandFor(owner.metadata, isListed ? "status" : "restored")}`;
  const ended = withRequestEnded(ledger, request, {
    state: "Cancelled",
    reason: Reason.MayHaveRun,
    message,
  });
  return held === undefined || isListed
    ? asRestored(ended, scene, message)
    : withRange(ended, held, scene);
}

const triggerHeld = ({ id }: Manual, owner: LockedCronJob): string =>
  `Trigger ${id} had no Job in the backup, and may have run since. To start a run now: ${commandFor(owner.metadata, "trigger")}`;

/** What is still asked for may have been carried out after the backup. So it does not start. */
export function holdRequests(before: Ledger, scene: Scene): Ledger {
  const { owner, now } = scene;
  let ledger = owner.spec.after === undefined ? before : { ...before, adoptsAfter: now };
  for (const request of requestsOf(owner)) {
    if (request.kind === "trigger" && !isTaken(owner, ledger, request))
      ledger = asRestored(withRequest(ledger, request, 0), scene, triggerHeld(request, owner));
  }
  for (const backfill of [...(ledger.requests ?? []), ...unacceptedBackfills(owner, ledger)])
    ledger = holdBackfill(ledger, backfill, scene);
  return ledger;
}

export type PastOf = Pick<Ledger, "owner" | "past" | "restore">;

/** A restore lies between the two versions, whether the ledger has moved forward since or not. */
export const hasLostPast = (now: PastOf, before: PastOf): boolean =>
  now.owner === before.owner &&
  ((now.restore?.at ?? 0) > (before.restore?.at ?? 0) ||
    (now.past?.count ?? 0) < (before.past?.count ?? 0));

/** For the event of a restore that was recognised at `now`. */
export function restoredText(ledger: Ledger, { owner, now }: Scene): string {
  const ranges = (ledger.mayHaveRun ?? []).filter(({ at }) => at === now);
  const count = ranges.reduce((sum, range) => sum + range.count, 0);
  const last = rfc3339(Math.max(0, ...ranges.map((range) => range.last)));
  const times = count === 1 ? `Run ${last}` : `${count} runs up to ${last}`;
  return [
    "It was restored from a backup. What has run since then does not start again",
    ...(count === 0 ? [] : [`${times} may have run: ${commandFor(owner.metadata, "restored")}`]),
    ...(ledger.restore?.problem === undefined ? [] : [ledger.restore.problem]),
  ].join(". ");
}
