/** Runs that share a mutex go one after the other, in the order of their claims. */
import { allows } from "./allows.ts";
import {
  beforeClear,
  covers,
  meets,
  NOTICE_MS,
  phasesOfKinds,
  STEP_MS,
  type Span,
} from "./faults.ts";
import { placeOf, waitersAt } from "./places.ts";
import {
  activeSpan,
  blockingSpans,
  clock,
  type Claim,
  type Seen,
  type Subject,
  type Violation,
} from "./seen.ts";

type Locking = Pick<Subject, "rules">;
/** A LockedCronJob in its cluster. */
type Placed = Subject & { seen: Seen; rivals: Subject[]; excuses: Span[]; holds: Span[] };
type Timed = { time: number; isSure: boolean; wantedUntil: number };

export const sharesMutex = (a: Locking, b: Locking): boolean =>
  a.rules.mutexes?.some((name) => b.rules.mutexes?.includes(name)) === true;

/** A claim cannot go on while Kubernetes refuses its manual Job, or while onQuorumLoss says to wait. */
function isStuck({ faults }: Seen, { rules }: Locking, claim: Claim, at: number): boolean {
  const withoutRedis = faults.filter(({ kind }) => kind === "redisAway" && rules.waitsForRedis);
  return covers(
    [...withoutRedis, ...(claim.isManual ? phasesOfKinds(faults, "manualRefused") : [])],
    at,
  );
}

/** A run of another job has one of the mutexes, or is an older waiter that rightly waits for a further mutex. */
export function isMutexTaken(seen: Seen, job: Subject, at: number, before = Infinity): boolean {
  if (job.rules.mutexes === undefined) return false;
  const isActive = ({ runs }: Subject): boolean => covers(runs.flatMap(blockingSpans), at);
  const since = Math.min(before, ...waitersAt(job, at).map((claim) => claim.since));
  return seen.subjects.some((rival) => {
    if (rival.name === job.name || !sharesMutex(rival, job)) return false;
    const claims = waitersAt(rival, at).sort((a, b) => a.since - b.since);
    if (
      isActive(rival) ||
      claims.some((claim) => isStuck(seen, rival, claim, at) && allows("stuckWaiter"))
    )
      return true;
    // The operator reads its clock before it writes a claim, so claims of the same moment may count in either order.
    const older = claims.find(
      (claim) => claim.since < (before === Infinity ? since + NOTICE_MS : since),
    );
    return older !== undefined && isMutexTaken(seen, rival, at, older.since);
  });
}

/** @param reason MutexBusy or NoQuorum */
export function wasMutexDenied(m: Placed, reason: string, wait: Span): boolean {
  if (reason === "MutexBusy") return wasMutexBusy(m, wait);
  const away = m.seen.faults.filter(({ kind }) => kind === "redisAway" && m.rules.waitsForRedis);
  return m.rules.mutexes !== undefined && meets(away, wait.from, wait.to);
}

/** A run has its mutexes, or its place in their queue, before it has its Job. */
function wasMutexBusy(m: Placed, { from, to }: Span): boolean {
  // It keeps them for the step that records its end.
  const held = [m, ...m.rivals]
    .flatMap(({ runs }) => runs.map(activeSpan))
    .map((span) => ({ ...span, to: span.to + STEP_MS }));
  const claimed = [
    ...m.rivals.flatMap(({ claims }) => claims),
    ...m.claims.filter((claim) => claim.to !== to),
  ];
  return m.rules.mutexes !== undefined && meets([...held, ...claimed, ...m.excuses], from, to);
}

export function* mutexOrder(m: Placed & { times: Timed[] }): Iterable<Violation> {
  if (m.rules.mutexes === undefined) return;
  yield* keepsPlace(m);
  yield* noStaleStart(
    m,
    m.times
      .filter(({ isSure }) => isSure)
      .map(({ time, wantedUntil }) => ({ time, from: time, to: wantedUntil })),
  );
  for (const { job, createdAt: at } of m.runs) {
    const own = m.claims.findLast((claim) => claim.job === job && claim.from <= at);
    if (own === undefined) continue;
    const since = placeOf(m, own, at);
    const older = [m, ...m.rivals].flatMap((rival) =>
      rival.claims
        .filter(
          (claim) =>
            claim.from <= at &&
            placeOf(rival, claim, at) + NOTICE_MS < since &&
            at < rival.deletedAt,
        )
        // The deadline of its predecessor may have ended the job's wait a moment before.
        .filter(({ from }) => rival.rules.deadlineSeconds === undefined || from + NOTICE_MS < at)
        // A waiter whose time is over needs a step to be recorded as missed.
        .filter(
          ({ to }) => at < to - (rival.runs.some((run) => run.createdAt === to) ? 0 : STEP_MS),
        )
        .map((claim) => ({
          ...claim,
          isStuck: [since, at].some((t) => isStuck(m.seen, rival, claim, t)),
        })),
    );
    const [passed] = older;
    if (passed === undefined) continue;
    // "A waiter that could take its mutexes and does not is passed after 15 seconds."
    const troubles = [...m.excuses, ...m.rivals.flatMap(({ gaps = [] }) => gaps)];
    const mayPass = meets(troubles, since, at) || older.every((claim) => claim.isStuck);
    const text = `${job} starts before ${passed.job}`;
    yield {
      kind: "passes an older waiter",
      at,
      text,
      exemption: mayPass ? "stuckWaiter" : undefined,
    };
  }
}

/** A scheduled time, and while it is known to wait. */
export interface Ready extends Span {
  time: number;
}

/** After a wait for a mutex or a slot, catchUp and queueLimit decide as after any other wait. */
export function* noStaleStart(job: Placed, times: readonly Ready[]): Iterable<Violation> {
  const { mutexes, semaphores, policy, catchUp, limit = 100 } = job.rules;
  if ((mutexes ?? semaphores) === undefined || policy === "Allow") return;
  const isDropped = ({ time }: Ready, at: number): boolean =>
    job.entries.some(
      (line) =>
        line.job === "" &&
        line.time >= time &&
        line.at <= at &&
        (line.reason === "Backfill" || catchUp === "All"),
    );
  for (const { request, time, sentAt, createdAt: at, job: name } of job.runs) {
    const newerAt = (moment: number): Ready[] =>
      times.filter(
        (other) =>
          other.time > time &&
          other.from <= moment &&
          sentAt < other.to &&
          !isDropped(other, sentAt),
      );
    const isStaleAt = (moment: number): boolean =>
      newerAt(moment).length >= (catchUp === "All" ? limit : 1);
    if (request !== undefined || !isStaleAt(sentAt - STEP_MS)) continue;
    // It may have got its mutexes before a fault delayed its Job.
    const grantedAt = beforeClear([...job.excuses, ...job.holds], sentAt, STEP_MS);
    yield {
      kind: "starts a stale time after a wait",
      at,
      text: `${name} for ${clock(time)}, although ${clock(newerAt(sentAt).at(-1)!.time)} waits`,
      exemption: isStaleAt(grantedAt) ? undefined : "recovery",
    };
  }
}

/** A job whose claim gives way to a newer time does not go to the end of the queue. */
export function* keepsPlace(job: Placed): Iterable<Violation> {
  if ((job.rules.mutexes ?? job.rules.semaphores) === undefined) return;
  const scheduled = job.claims.filter(({ isManual }) => !isManual);
  for (const { at, reason, job: name } of job.entries) {
    const ended = scheduled.find(({ to }) => to === at);
    if (reason !== "Superseded" || name !== "" || ended === undefined || covers(scheduled, at))
      continue;
    const isTroubled = meets([...job.excuses, ...job.holds], ended.from, at + STEP_MS);
    const exemption = isTroubled ? "recovery" : undefined;
    yield { kind: "loses its place in a queue", at, text: ended.job, exemption };
  }
}
