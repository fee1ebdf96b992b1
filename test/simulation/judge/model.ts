/** What the user docs say about one LockedCronJob: which times it has, and when something holds them back. */
import {
  afterClear,
  beforeClear,
  blindOf,
  covers,
  excusesOf,
  meets,
  NOTICE_MS,
  type Span,
} from "./faults.ts";
import type { Entry, Fault, Run, Seen, Spec, Subject } from "./seen.ts";

/** With catchUp None a run may start so late. */
const ON_TIME_MS = 60_000;

export interface Due {
  time: number;
  /** false: it fell between an edit and the moment at which the operator had to notice. It may start, or be unknown. */
  isSure: boolean;
  /** From then on it need not start: its deadline is over, or a person has taken it away. */
  wantedUntil: number;
  run?: Run;
  miss?: Entry;
}

export interface Model extends Subject {
  seen: Seen;
  /** When the judge stops looking. */
  end: number;
  versions: (Spec & Span)[];
  pauses: Span[];
  times: Due[];
  excuses: Span[];
  blind: Span[];
  /** The other LockedCronJobs with its mutex. */
  rivals: Subject[];
  /** When runs of other LockedCronJobs have its mutex. */
  mutexTaken: Span[];
  /** How late a run may start, ms. */
  mostLateMs: number;
}

export const has = ({ every, offsetMs = 0 }: Spec, time: number): boolean =>
  (time - offsetMs) % (every * 1000) === 0;

/** "A run is active until its Job has ended and none of its pods is running." */
export function activeSpan({ createdAt, endedAt, deletedAt, podAt, podOverAt }: Run): Span {
  const to = Math.max(Math.min(endedAt, deletedAt), podAt === Infinity ? 0 : podOverAt);
  return { from: createdAt, to };
}

export function modelOf(seen: Seen, subject: Subject): Model {
  const { specs, rules } = subject;
  const end = Math.min(seen.end, subject.deletedAt);
  const versions = specs.map((spec, i) => ({ ...spec, to: specs[i + 1]?.from ?? Infinity }));
  const pauses: Span[] = [];
  for (const { from, to, suspended } of versions) {
    if (suspended && pauses.at(-1)?.to === from) pauses.at(-1)!.to = to;
    else if (suspended) pauses.push({ from, to });
  }
  const rivals = seen.subjects.filter(
    (other) => other !== subject && rules.mutex !== undefined && other.rules.mutex === rules.mutex,
  );
  const model: Model = {
    ...subject,
    seen,
    end,
    versions,
    pauses,
    times: [],
    excuses: [...excusesOf([...seen.faults, ...absencesOf(subject)]), ...oldLocks(seen, subject)],
    blind: blindOf(seen.faults),
    rivals,
    mutexTaken: rivals.flatMap(({ runs }) => runs.map(activeSpan)),
    mostLateMs: Math.min(
      (rules.deadlineSeconds ?? Infinity) * 1000,
      rules.catchUp === "None" ? ON_TIME_MS : Infinity,
    ),
  };
  model.times = timesOf(model);
  return model;
}

/** The lease of a lock, by default. */
const LEASE_MS = 30_000;

/** While it does not exist nothing starts, as in an outage. */
export const absencesOf = ({ gaps = [] }: Subject): Fault[] =>
  gaps.map(({ from, to }) => ({ kind: "outage", from, to }));

/** "If no replica saw the deletion, it waits until the old lock expires." */
function oldLocks({ faults }: Seen, { gaps = [] }: Subject): Span[] {
  const outages = faults.filter(({ kind }) => kind === "outage");
  return gaps
    .filter(({ from }) => meets(outages, from, from + NOTICE_MS))
    .map(({ from, to }) => ({ from: to, to: from + LEASE_MS }));
}

/** By when the operator has noticed what happened at `at`. */
export const noticedAt = (m: Model, at: number): number => afterClear(m.excuses, at, NOTICE_MS);

/** The oldest moment whose spec a replica may still believe in at `at`. */
export const believedAt = (m: Model, at: number): number => beforeClear(m.blind, at, NOTICE_MS);

function timesOf(m: Model): Due[] {
  const created = m.specs[0]!.from;
  const candidates = new Set<number>();
  for (const { from: edited, to, every, offsetMs = 0 } of m.versions) {
    // "If the operator had no records of the job yet, it counts from the creation."
    const gap = m.gaps?.findLast(({ to }) => to <= edited && edited <= noticedAt(m, to));
    const from = edited <= noticedAt(m, created) ? created : (gap?.from ?? edited);
    const until = Math.min(m.seen.end, noticedAt(m, Math.min(to, m.end)));
    const step = every * 1000;
    const first = from - ((from - offsetMs) % step) + step;
    for (let time = first; time <= until; time += step) candidates.add(time);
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
      const isKnown = time > created && time <= m.end && !isUnseen && !isForgotten;
      const isSure = isKnown && possible.every((v) => has(v, time));
      return { time, isSure, wantedUntil, ...(run && { run }) };
    });
}

/** When it got its Job, or was recorded as missed. */
export const decidedAt = ({ run, miss }: Due): number =>
  Math.min(run?.createdAt ?? Infinity, miss?.at ?? Infinity);

/** A run that the operator could start now, or for which it could stop another one. undefined: there is none. */
export function startableAt(m: Model, at: number): string | number | undefined {
  if (covers(m.mutexTaken, at)) return undefined;
  const { policy, mutex } = m.rules;
  const active = m.runs.filter((run) => run.createdAt <= at && at < activeSpan(run).to);
  const isAlone = active.length === 0;
  const mayOverlap = isAlone || mutex === undefined;
  const isFree =
    isAlone ||
    (policy === "Allow" && mayOverlap) ||
    (policy === "Replace" && active.some((run) => at < Math.min(run.stoppingAt, run.podOverAt)));

  if (isFree && !covers(m.pauses, at)) {
    const due = m.times.find(
      (one) => one.isSure && one.time <= at && at < Math.min(one.wantedUntil, decidedAt(one)),
    );
    if (due !== undefined) return due.time;
  }
  // "If you ask again while a request waits, only the latest request counts."
  const asked = m.requests.filter((one) => one.at <= at);
  for (const request of asked) {
    const { kind, site, until = Infinity } = request;
    const latest = asked.findLast((one) => one.kind === kind && one.site === site);
    if (request !== latest || at >= until) continue;
    const started = m.runs.filter((run) => run.request === request.id && run.createdAt <= at);
    // A backfill has the times of the schedule, so an edit changes their number.
    const isEdited = kind === "backfill" && m.specs.some((s) => s.every !== m.specs[0]!.every);
    if (started.length >= (isEdited ? 1 : request.runs)) continue;
    if (request.beside ? mayOverlap : kind === "trigger" ? isFree : isAlone) return request.id;
  }
  return undefined;
}
