/** What the user docs say about one LockedCronJob: which times it has, and when something holds them back. */
import { allows } from "./allows.ts";
import {
  afterClear,
  beforeClear,
  blindOf,
  covers,
  excusesOf,
  joined,
  NOTICE_MS,
  phasesOfKinds,
  type Span,
} from "./faults.ts";
import type { Exemption } from "./exemptions.ts";
import { isMutexTaken, sharesMutex } from "./mutexes.ts";
import {
  blockingSpans,
  type Entry,
  type Request,
  type Rules,
  type Run,
  type Seen,
  type Spec,
  type Subject,
} from "./seen.ts";

/** With catchUp None a run may start so late. */
const ON_TIME_MS = 60_000;

export interface Due {
  time: number;
  /** The operator need not know this time. It may start, be recorded, or be unknown. */
  doubt?: Exemption | undefined;
  isSure: boolean;
  /** From then on it need not start: its deadline is over, or a person has taken it away. */
  wantedUntil: number;
  run?: Run;
  miss?: Entry;
}

/** One run that a person has asked for. */
export interface Asked {
  request: Request;
  /** NaN for a trigger. */
  time: number;
  job: string;
  /** When it got its Job, or a line in the history. */
  decidedAt: number;
  /** From then on it need not start: a person has taken it away. */
  wantedUntil: number;
  run: Run | undefined;
  miss: Entry | undefined;
}

export interface Model extends Subject {
  seen: Seen;
  /** When the judge stops looking. */
  end: number;
  versions: (Spec & Span)[];
  /** When it is suspended, or paused after failures. */
  pauses: Span[];
  /** When not even a manual run starts: the cluster is paused, or onQuorumLoss says to wait. */
  holds: Span[];
  times: Due[];
  asked: Asked[];
  /** The first phase (faults.ts), and the time between a deletion and a successor. */
  excuses: Span[];
  blind: Span[];
  /** The other LockedCronJobs with one of its mutexes. */
  rivals: Subject[];
  /** How late a run may start, ms. */
  mostLateMs: number;
}

export const has = (
  { every, offsetMs = 0, except = [] }: Omit<Spec, "from" | "suspended">,
  time: number,
): boolean => (time - offsetMs) % (every * 1000) === 0 && !covers(except, time);

/** concurrencyPolicy applies once so many runs are active. */
export const mostActive = ({ maxActive, policy }: Rules): number =>
  maxActive ?? (policy === "Allow" ? Infinity : 1);

export const isMiss = ({ outcome }: Entry): boolean =>
  outcome === "Missed" || outcome === "Skipped";

/** "The Jobs of backfill and retry are called report-b…, and those of trigger are called report-m…." */
export const isManual = ({ job }: { job: string }): boolean => /-[mbr][0-9a-z]{9}$/.test(job);

export const failurePausesOf = ({ failures, rules }: Subject): Span[] =>
  failures.flatMap(({ at, count }, i) =>
    count >= (rules.pauseAfter ?? Infinity)
      ? [{ from: at, to: failures[i + 1]?.at ?? Infinity }]
      : [],
  );

export function modelOf(seen: Seen, subject: Subject): Model {
  const { specs, rules, gaps = [] } = subject;
  const versions = specs.map((spec, i) => ({ ...spec, to: specs[i + 1]?.from ?? Infinity }));
  const withoutRedis = seen.faults.filter(
    ({ kind }) => kind === "redisAway" && rules.waitsForRedis,
  );
  const model: Model = {
    ...subject,
    seen,
    end: Math.min(seen.end, subject.deletedAt),
    versions,
    pauses: joined([...versions.filter(({ suspended }) => suspended), ...failurePausesOf(subject)]),
    holds: [...(seen.clusterPauses ?? []), ...withoutRedis],
    times: [],
    asked: [],
    excuses: joined([...excusesOf(seen.faults), ...gaps]),
    blind: blindOf(seen.faults),
    rivals: seen.subjects.filter(
      ({ name, ...other }) => name !== subject.name && sharesMutex(other, subject),
    ),
    mostLateMs: Math.min(
      (rules.deadlineSeconds ?? Infinity) * 1000,
      rules.catchUp === "None" ? ON_TIME_MS : Infinity,
    ),
  };
  model.times = timesOf(model);
  model.asked = model.requests.flatMap((request) => askedBy(model, request));
  return model;
}

/** By when the operator has noticed what happened at `at`. */
export const noticedAt = (m: Model, at: number): number => afterClear(m.excuses, at, NOTICE_MS);

/** A pause had begun when the time was dropped, and had not ended before that time. */
export const liesInPause = (m: Model, { time, at }: Pick<Entry, "time" | "at">): boolean =>
  m.pauses.some(({ from, to }) => from <= at && time <= noticedAt(m, to));

/** The oldest moment whose spec a replica may still believe in at `at`. */
export const believedAt = (m: Model, at: number): number => beforeClear(m.blind, at, NOTICE_MS);

/** A person has deleted the Ledger during a fault, after this moment. So no replica need have had its last version. */
export const isLedgerLost = (m: Model, since = 0): boolean =>
  (m.ledgerDeletions ?? []).some((at) => since <= noticedAt(m, at) && covers(m.excuses, at)) &&
  allows("unseenLedger");

/** An edited schedule may count from before the edit: by onScheduleChange, or because the operator has no records. */
export const mayCatchUp = (m: Model): boolean => m.rules.catchesUpEdits === true || isLedgerLost(m);

function timesOf(m: Model): Due[] {
  const created = m.specs[0]!.from;
  const candidates = new Set<number>();
  for (const version of m.versions) {
    const { from: edited, to, every, offsetMs = 0 } = version;
    // "If the operator had no records of the job yet, it counts from the creation."
    const gap = m.gaps?.findLast(({ to }) => to <= edited && edited <= noticedAt(m, to));
    const isFromCreation = edited <= noticedAt(m, created) || mayCatchUp(m);
    const from = isFromCreation ? created : (gap?.from ?? edited);
    const until = Math.min(m.seen.end, noticedAt(m, Math.min(to, m.end)));
    const step = every * 1000;
    const first = from - ((from - offsetMs) % step) + step;
    for (let time = first; time <= until; time += step)
      if (has(version, time)) candidates.add(time);
  }
  const isEditedBy = (time: number, at: number): boolean =>
    m.versions.some((v) => time <= v.from && v.from < at && !has(v, time));
  return [...candidates]
    .sort((a, b) => a - b)
    .map((time) => {
      const possible = m.versions.filter(({ from, to }) => from < time && time <= noticedAt(m, to));
      const endsOfPauses = m.rules.onResume === "FromNow" ? m.pauses : [];
      const wantedUntil = Math.min(
        time + m.mostLateMs,
        ...m.versions.filter((v) => v.to > time && !has(v, time)).map(({ from }) => from),
        // "FromNow: none of them starts. The job waits for its next scheduled time."
        ...endsOfPauses.filter(({ to }) => time <= noticedAt(m, to)).map(({ from }) => from),
        ...m.stops.filter((stop) => stop.time === time).map(({ at }) => at),
      );
      // The first spec was edited before the operator had to notice it, and nothing tells of it any more.
      const isUnseen =
        (m.versions[0]!.to < noticedAt(m, created) && wantedUntil < noticedAt(m, created)) ||
        (m.gaps ?? []).some(({ to }) => to < time && isEditedBy(time, noticedAt(m, to)));
      const run = m.runs.find((one) => one.request === undefined && one.time === time);
      // The successor has another schedule, or no replica knows of its predecessor.
      const isForgotten = (m.gaps ?? []).some(
        ({ to, isEdited, isTroubled }) => time <= to && (isEdited || isTroubled),
      );
      const isEdited =
        isUnseen ||
        (isLedgerLost(m, time) && isEditedBy(time, m.end)) ||
        possible.some((v) => !has(v, time));
      const wasKnown = time > created && time <= m.end && possible.some((v) => has(v, time));
      const doubt = !wasKnown
        ? undefined
        : isForgotten
          ? "unseenDeletion"
          : isEdited
            ? "unseenEdit"
            : undefined;
      const isSure = wasKnown && doubt === undefined;
      return { time, doubt, isSure, wantedUntil, ...(run && { run }) };
    });
}

function askedBy(m: Model, request: Request): Asked[] {
  const { id, kind, at, until = Infinity, replacedAt = Infinity } = request;
  return request.runs.map(({ time, job }) => {
    const isTrigger = kind === "trigger";
    const run = m.runs.find((one) => one.request === id && (isTrigger || one.time === time));
    const miss = m.entries.find((one) => isMiss(one) && one.job === job);
    // A time that was undecided at the request runs once, so the run of the schedule counts for the backfill.
    const scheduledAt = m.times.find((due) => due.time === time)?.run?.createdAt ?? Infinity;
    // "Another run of that time has begun after the request, and has succeeded or may have finished."
    const served = m.entries.find(
      (one) =>
        request.isQueued &&
        run === undefined &&
        one.time === time &&
        (one.outcome === "Succeeded" || one.exitReason === "MayHaveFinished") &&
        m.claims.some((claim) => claim.job === one.job && claim.from >= at),
    );
    const ends = [
      run?.createdAt,
      miss?.at,
      served?.at,
      scheduledAt >= at ? scheduledAt : undefined,
    ];
    // An edit may come before the acceptance, or give the period to the next run.
    const edits = m.versions.filter((v) => !isTrigger && noticedAt(m, v.to) > at && !has(v, time));
    return {
      request,
      time,
      job,
      run,
      miss,
      decidedAt: Math.min(...ends.map((end) => end ?? Infinity)),
      wantedUntil: Math.min(until, replacedAt, ...edits.map(({ from }) => from)),
    };
  });
}

/** When it got its Job, or was recorded as missed. */
export const decidedAt = ({ run, miss }: Due): number =>
  Math.min(run?.createdAt ?? Infinity, miss?.at ?? Infinity);

/** The scheduled times that have to start, and have no Job yet. */
export const dueAt = (m: Model, at: number): Due[] =>
  m.times.filter(
    (due) => due.isSure && due.time <= at && at < Math.min(due.wantedUntil, decidedAt(due)),
  );

/** The same of manual runs. */
export const askedAt = (m: Model, at: number): Asked[] =>
  m.asked.filter((one) => one.request.at <= at && at < Math.min(one.wantedUntil, one.decidedAt));

/** A request skips a time if "another run of that time has begun after the request, and has succeeded". So it needs that result. */
export const needsResultOf = (m: Model, request: Request, time: number, run: Run): boolean =>
  request.isQueued === true &&
  run.time === time &&
  m.requests.every(({ id, kind }) => id !== run.request || kind === "backfill") &&
  run.request !== request.id &&
  m.claims.some(({ job, from }) => job === run.job && from >= request.at);

/** A run that the operator could start now, or for which it could stop another one. undefined: there is none. */
export function startableAt(m: Model, at: number): Due | Asked | undefined {
  const { policy, mutexes, maxActive = 1 } = m.rules;
  const active = m.runs.filter((run) => covers(blockingSpans(run), at));
  const mayOverlap = active.length === 0 || mutexes === undefined;
  const hasRoom = (limit: number): boolean => mayOverlap && active.length < limit;
  const isFree =
    hasRoom(mostActive(m.rules)) ||
    (policy === "Replace" &&
      active.some(
        (run) => at < Math.min(run.stoppingAt, run.podOverAt, run.deletedAt, run.endedAt),
      ));
  const isOwned = mostActive(m.rules) < Infinity;
  const mayStart = ({ request: { kind, beside, site }, time }: Asked): boolean =>
    (beside ? mayOverlap : kind === "trigger" ? isFree : hasRoom(maxActive)) &&
    // In a fleet, only the owner can count the active runs, and no backfill is forwarded. So they run "after any active run elsewhere".
    (active.every((run) => run.site === site) ||
      (maxActive === 1 && !(kind === "backfill" && isOwned && allows("requestWaits")))) &&
    // A backfill does not pass a time that the schedule has still to decide.
    !m.times.some(
      (due) => due.time <= time && at < decidedAt(due) && (due.isSure || decidedAt(due) < Infinity),
    );
  // A backfill starts its times "oldest first", so the later ones wait too.
  const awaitsResult = ({ request, time }: Asked): boolean =>
    askedAt(m, at).some(
      (one) =>
        one.request === request &&
        one.time <= time &&
        active.some((run) => run.site === request.site && needsResultOf(m, request, one.time, run)),
    );

  const waiting = isFree && !covers(m.pauses, at) ? dueAt(m, at) : [];
  // "A manual run that starts while a time is due is stopped only by the next time."
  const isSpared = (run: Run): boolean =>
    at >= Math.min(run.stoppingAt, run.podOverAt, run.deletedAt, run.endedAt) ||
    (run.request !== undefined && waiting.every(({ time }) => time < run.createdAt + NOTICE_MS));
  const [due] = hasRoom(mostActive(m.rules)) || !active.every(isSpared) ? waiting : [];
  const isRefused = covers(phasesOfKinds(m.seen.faults, "manualRefused"), at) && allows("recovery");
  const next =
    due ??
    (isRefused ? undefined : askedAt(m, at).find((one) => mayStart(one) && !awaitsResult(one)));
  return next === undefined || covers(m.holds, at) || isMutexTaken(m.seen, m, at)
    ? undefined
    : next;
}
