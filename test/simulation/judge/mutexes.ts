/** Runs that share a mutex go one after the other, in the order of their claims. */
import { covers, meets, NOTICE_MS, phasesOfKinds, STEP_MS, type Span } from "./faults.ts";
import {
  activeSpan,
  blockingSpans,
  type Claim,
  type Seen,
  type Subject,
  type Violation,
} from "./seen.ts";

type Locking = Pick<Subject, "rules">;
/** A LockedCronJob in its cluster. */
type Placed = Subject & { seen: Seen; rivals: Subject[]; excuses: Span[]; holds: Span[] };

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
  const isOpen = (claim: Claim): boolean => covers([claim], at);
  const isActive = ({ runs }: Subject): boolean => covers(runs.flatMap(blockingSpans), at);
  const since = Math.min(before, job.claims.find(isOpen)?.from ?? Infinity);
  return seen.subjects.some((rival) => {
    if (rival.name === job.name || !sharesMutex(rival, job)) return false;
    const claims = rival.claims.filter(isOpen);
    if (isActive(rival) || claims.some((claim) => isStuck(seen, rival, claim, at))) return true;
    // The operator reads its clock before it writes a claim, so claims of the same moment may count in either order.
    const older = claims.find(
      ({ from }) => from < (before === Infinity ? since + NOTICE_MS : since),
    );
    return older !== undefined && isMutexTaken(seen, rival, at, older.from);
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

export function* mutexOrder(m: Placed): Iterable<Violation> {
  if (m.rules.mutexes === undefined) return;
  for (const { job, createdAt: at } of m.runs) {
    const own = m.claims.findLast((claim) => claim.job === job && claim.from <= at);
    const older = [m, ...m.rivals].flatMap((rival) =>
      rival.claims
        .filter(({ from }) => from + NOTICE_MS < (own?.from ?? 0) && at < rival.deletedAt)
        // A waiter whose time is over needs a step to be recorded as missed.
        .filter(
          ({ to }) => at < to - (rival.runs.some((run) => run.createdAt === to) ? 0 : STEP_MS),
        )
        .map((claim) => ({
          ...claim,
          isStuck: [own!.from, at].some((t) => isStuck(m.seen, rival, claim, t)),
        })),
    );
    const [passed] = older;
    if (passed === undefined) continue;
    // "A waiter that could take its mutexes and does not is passed after 15 seconds."
    const troubles = [...m.excuses, ...m.rivals.flatMap(({ gaps = [] }) => gaps)];
    const mayPass = meets(troubles, own!.from, at) || older.every((claim) => claim.isStuck);
    const text = `${job} starts before ${passed.job}`;
    yield {
      kind: "passes an older waiter",
      at,
      text,
      exemption: mayPass ? "stuckWaiter" : undefined,
    };
  }
}
