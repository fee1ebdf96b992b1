/** When a job has room for a further run, if each run takes as long as usual. All times are in ms. */
import { parseTime } from "../../base/text.ts";
import { ON_TIME_MS } from "../../domain/gates/lateness.ts";
import { activeLimit } from "../../domain/ledger/ledger.ts";
import { isExternal } from "../../domain/ledger/run-kind.ts";
import { dueAtOf } from "../facts/due.ts";
import { lastDueTime } from "../facts/moved.ts";
import { launchOf } from "../../domain/status/last-runs.ts";
import { hasPendingPod, openRuns, type OpenRun } from "../facts/runs.ts";
import {
  afterPlannedPause,
  isPause,
  type ActiveRun,
  type Delay,
  type KnownJob,
  type Room,
  type Start,
} from "./job.ts";
import { claimedWaits, delayOf, unforeseenWaits } from "./waits.ts";

/** Runs that are due together need a length to follow each other. */
const SHORTEST_MS = 1_000;

/** @param usual how long its runs usually take; undefined if none has succeeded */
export function roomOf(job: KnownJob, usual: number | undefined): Room {
  const { object } = job;
  const length = Math.max(usual ?? 0, SHORTEST_MS);
  const waiting = claimedWaits(object).map((wait) => wait.job);
  const active = openRuns(job)
    .filter((run) => !waiting.includes(run.job))
    .map((run) => activeRunOf(job, run, usual));
  const taken = active.map(({ to }) => ({ from: 0, to })).toSorted((a, b) => a.to - b.to);
  return { usual, length, active, taken, heldBy: holderOf(job, active) };
}

/** A run that usually takes 6 s and has been active for 36 minutes may end now or never. */
function activeRunOf({ object, now }: KnownJob, run: OpenRun, usual?: number): ActiveRun {
  const launched = parseTime(launchOf(object, run.job)?.time) || undefined;
  const startedAt = launched ?? (isExternal(run) ? run.tick : undefined);
  const due = run.tick === undefined ? parseTime(lastDueTime(object)) : dueAtOf(object, run.tick);
  const end = (startedAt ?? due) + (usual ?? 0);
  const isEndKnown = usual !== undefined && now < end + ON_TIME_MS && !hasPendingPod(object);
  return { job: run.job, startedAt, to: Math.max(now, end), isEndKnown };
}

function holderOf({ object }: KnownJob, active: readonly ActiveRun[]): Delay | undefined {
  const wait = unforeseenWaits(object).find(
    (one) => one.endsWhen !== "TimePasses" && delayOf(one).kind !== "ActiveRun",
  );
  if (wait !== undefined) return delayOf(wait);
  const endless = active.filter(({ isEndKnown }) => !isEndKnown);
  const isFull = endless.length >= activeLimit(object.spec);
  return isFull && !replaces(object) ? { kind: "ActiveRun" } : undefined;
}

export const replaces = ({ spec }: KnownJob["object"]): boolean =>
  spec.concurrencyPolicy === "Replace";

/** Later questions about the job count this run. */
export function takeRoom({ object }: KnownJob, { taken, length }: Room, from: number): void {
  const to = from + Math.max(length, 1000 * (object.spec.lock?.atLeastSeconds ?? 0));
  taken.splice(taken.findLastIndex((one) => one.from <= from) + 1, 0, { from, to });
}

/** The first moment from `at` on with fewer active runs than the job may have. */
export function freeAt(
  { object, room }: KnownJob,
  at: number,
  policy = object.spec.concurrencyPolicy,
): number {
  if (room === undefined || policy === "Replace") return at;
  const limit = activeLimit(object.spec, policy);
  let free = at;
  for (const [i, { from }] of room.taken.entries()) {
    if (from > free) break;
    free = Math.max(free, room.taken[i + 1 - limit]?.to ?? 0);
  }
  return free;
}

/** A run that waits for an active one may come into a planned pause, and find another run before it at the end of that. */
export function inRoom<T extends Start>(job: KnownJob, start: T): T {
  const heldBy = start.heldBy ?? job.room?.heldBy;
  const at = freeAt(job, start.at);
  if (at === start.at || start.needsPerson) return heldBy ? { ...start, heldBy } : start;
  const waitsFor = isPause(start.waitsFor) ? start.waitsFor : { kind: "ActiveRun" };
  const isUnsure = start.isUnsure === true || job.room?.usual === undefined;
  return inRoom(job, afterPlannedPause(job, { ...start, at, waitsFor, isUnsure }));
}

/** When a run ends. Nothing tells how long the first run of a job takes. */
export const endIn = (room: Room | undefined, { at, isUnsure }: Start): Start => ({
  at: at + (room?.length ?? 0),
  isUnsure: isUnsure === true || (room !== undefined && room.usual === undefined),
});
