/** No job stands still, and none says Ready while it does. */
import { allowed, allows } from "./allows.ts";
import {
  afterClear,
  covers,
  isCrash,
  meets,
  phasesOfKinds,
  ranksMs,
  STATUS_MS,
  STEP_MS,
  type Span,
} from "./faults.ts";
import {
  decidedAt,
  failurePausesOf,
  startableAt,
  type Asked,
  type Due,
  type Model,
} from "./model.ts";
import { activeSpan, blockingSpans, clock, type Subject, type Violation } from "./seen.ts";

/** After so long without a Job, or without a pod that runs, the status has to say so. */
const OVERDUE_MS = 30_000;
/** A template that was refused is tried again after so long. */
const RECHECK_MS = 60_000;

/** A stretch in which nothing changes. */
interface Piece extends Span {
  startable: Due | Asked | undefined;
  /** A Job was created when it began. */
  isFresh: boolean;
}

export function piecesOf(m: Model): Piece[] {
  const locks = (m.rules.mutexes === undefined ? [m] : [m, ...m.seen.subjects]).flatMap(
    ({ runs, claims }) => [...runs.flatMap(blockingSpans), ...claims],
  );
  const refusals = [...phasesOfKinds(m.seen.faults, "manualRefused"), ...m.seen.faults];
  const spans = [...m.pauses, ...m.holds, ...m.excuses, ...locks, ...refusals];
  const moments = new Set([
    m.end,
    ...spans.flatMap(({ from, to }) => [from, to]),
    ...m.times.flatMap((due) => [due.time, due.wantedUntil, decidedAt(due)]),
    ...m.runs.flatMap((run) => [run.stoppingAt, run.podOverAt, run.deletedAt, run.endedAt]),
    ...m.asked.flatMap((one) => [one.request.at, one.wantedUntil, one.decidedAt]),
  ]);
  const sorted = [...moments]
    .filter((at) => at >= m.specs[0]!.from && at <= m.end)
    .sort((a, b) => a - b);
  return sorted.slice(0, -1).map((from, i) => ({
    from,
    to: sorted[i + 1]!,
    startable: startableAt(m, from),
    isFresh: m.runs.some(({ createdAt }) => createdAt === from),
  }));
}

/** The stretches in which a run could start, and no Job was created. */
function standstillsOf(pieces: readonly Piece[], counts: (piece: Piece) => boolean): Piece[] {
  const found: Piece[] = [];
  for (const piece of pieces) {
    if (piece.startable === undefined || !counts(piece)) continue;
    const last = found.at(-1);
    // A request is not late before a person has made it.
    const askedAt = "request" in piece.startable ? piece.startable.request.at : 0;
    if (last?.to === piece.from && !piece.isFresh && askedAt <= last.from) last.to = piece.to;
    else found.push({ ...piece });
  }
  return found;
}

const nameOf = ({ startable: run }: Piece): string =>
  "request" in run! ? run.request.id : clock(run!.time);

export function* noStandstill(m: Model, pieces: readonly Piece[]): Iterable<Violation> {
  const { faults } = m.seen;
  for (const isExcused of [false, true]) {
    for (const still of standstillsOf(
      pieces,
      ({ from }) => covers(m.excuses, from) === isExcused,
    )) {
      const { from, to, startable: run } = still;
      if (to - from <= STEP_MS + ranksMs(faults, from, to)) continue;
      const before = faults.filter((fault) => fault.from <= to);
      const isOneCrash = before.length === 1 && isCrash(before[0]!);
      const after =
        before.length === 0 ? "without a fault" : isOneCrash ? "after one crash" : "after faults";
      const isLost = "request" in run! && run.decidedAt === Infinity;
      yield {
        kind: isLost ? "request lost" : `stands still ${after}`,
        at: from + STEP_MS,
        text: `${nameOf(still)} could start from ${clock(from)}, and nothing did for ${(to - from) / 1000} s`,
        exemption: isExcused ? "recovery" : undefined,
      };
    }
  }
}

/** No status can be written, or the writer does not know what is going on. */
export const muteOf = ({ seen, gaps = [] }: Model): Span[] =>
  allowed("lateStatus", [
    ...phasesOfKinds(seen.faults, "outage", "apiAway", "unreliable", "oldWatches"),
    ...gaps,
  ]);

/** A replica that takes over the status needs a step of its own for it. */
export const takeoversOf = ({ seen }: Model): Span[] =>
  seen.faults.filter(isCrash).map(({ from }) => ({ from, to: from + STEP_MS }));

/** @param moreMs how much longer the status may take to tell of a standstill */
export function* trueStatus(
  m: Model,
  pieces: readonly Piece[],
  moreMs: (still: Span) => number = () => 0,
): Iterable<Violation> {
  const { faults } = m.seen;
  const statuses = m.statuses.map((one, i) => ({
    ...one,
    from: one.at,
    to: m.statuses[i + 1]?.at ?? m.end,
  }));
  const mute = muteOf(m);
  const crashes = faults.filter(isCrash).map(({ from }) => ({ from, to: from + 1 }));
  const unwritable = faults.filter(({ kind }) => kind === "ledgerFails");
  // "The condition Ready stays true, and says that the Job is suspended."
  const pending = m.runs
    .filter(({ isSuspended }) => isSuspended !== true)
    .map((run) => ({
      from: run.createdAt,
      to: Math.min(run.runningAt, run.stoppingAt, run.deletedAt, activeSpan(run).to),
      what: `no pod of ${run.job} starts`,
    }));
  const stills = standstillsOf(pieces, () => true).map((still) => ({
    ...still,
    what: `${nameOf(still)} has no Job`,
  }));

  for (const trouble of [...stills, ...pending]) {
    // A replica that takes over may have to count for itself.
    // The cause of pods that wait goes through the ledger. If that fails, the failure shows after its own 30 s.
    const isUnwritable =
      !("startable" in trouble) &&
      meets(unwritable, trouble.from, trouble.to) &&
      allows("lateStatus");
    const patienceMs =
      (isUnwritable ? 2 : 1) * OVERDUE_MS + ("startable" in trouble ? moreMs(trouble) : 0);
    const overdueAt = afterClear([...mute, ...crashes], trouble.from, patienceMs);
    const near = faults.filter(({ from, to }) => from < trouble.to && to > trouble.from);
    const [only] = near.length === 1 && "startable" in trouble ? near : [];
    for (const status of statuses) {
      const at = afterClear(mute, Math.max(overdueAt, status.from), STATUS_MS);
      if (at >= Math.min(trouble.to, status.to, m.end)) continue;
      // A run without a Job can hold the mutex. Then this one waits as its spec says, and the other status has the cause.
      const isBehind = "startable" in trouble && m.rivals.some((rival) => isUnreadyAt(rival, at));
      const exemption = isBehind ? "causeInOtherStatus" : undefined;
      const text = `${trouble.what} since ${clock(trouble.from)}, and the status says: ${status.message}`;
      const kind = "startable" in trouble ? "a run is overdue" : "pods are pending";
      if (status.ready) yield { kind: `Ready while ${kind}`, at, text, exemption };
      else if (only?.cause !== undefined && at < only.to && !status.message.includes(only.cause)) {
        yield { kind: "status without the cause", at, text, exemption };
      }
    }
  }

  const troubles = [
    ...m.excuses,
    ...m.holds,
    ...takeoversOf(m),
    ...failurePausesOf(m),
    ...phasesOfKinds(faults, "manualRefused"),
    ...stills.filter(isLong),
    ...pending.filter(isLong).map(untilOver),
  ];
  function untilOver(span: Span): Span {
    const run = m.runs.find(({ createdAt }) => createdAt === span.from)!;
    return { from: span.from, to: Math.min(run.runningAt, activeSpan(run).to) };
  }
  for (const { ready, reason, from, to, message } of statuses) {
    if (ready) continue;
    const at = afterClear(
      troubles,
      from,
      STATUS_MS + (reason === "TemplateRejected" ? RECHECK_MS : 0),
    );
    if (at < Math.min(to, m.end))
      yield { kind: `not Ready for ${reason} while all is well`, at, text: message };
  }
}

/** Now, or when a run that it has just chosen is overdue. */
const isUnreadyAt = ({ statuses }: Subject, at: number): boolean =>
  statuses.some(
    (status, i) =>
      !status.ready && status.at <= at + OVERDUE_MS && (statuses[i + 1]?.at ?? Infinity) > at,
  );

const isLong = ({ from, to }: Span): boolean => to - from > STEP_MS;

/** A Job that cannot lose its finalizer blocks nothing, but a person has to hear of it. */
export function* warnsOfFinalizers(m: Model): Iterable<Violation> {
  if (m.warnings.some(({ reason }) => reason === "FinalizerStuck")) return;
  for (const { kind, from, to } of m.seen.faults) {
    const run = m.runs.find(({ createdAt }) => createdAt > from);
    if (kind !== "jobUpdatesFail" || run === undefined) continue;
    // After other faults the finalizer has to stay for minutes, and the operator does not try.
    const isTroubled =
      (m.gaps ?? []).length > 0 ||
      m.seen.faults.some((other) => other.kind !== kind && other.to > m.specs[0]!.from);
    const at = activeSpan(run).to + OVERDUE_MS + STEP_MS;
    if (at < Math.min(to, m.end))
      yield {
        kind: "no warning of a stuck finalizer",
        at,
        text: run.job,
        exemption: isTroubled ? "recovery" : undefined,
      };
  }
}
