/** Runs that share a mutex go one after the other, in the order of their claims. */
import {
  covers,
  excusesOf,
  meets,
  NOTICE_MS,
  phasesOfKinds,
  STEP_MS,
  type Span,
} from "./faults.ts";
import { activeSpan, type Claim, type Seen, type Subject, type Violation } from "./seen.ts";

type Locking = Pick<Subject, "rules">;
/** A LockedCronJob in its cluster. */
type Placed = Subject & { seen: Seen; rivals: Subject[]; excuses: Span[]; holds: Span[] };

export const sharesMutex = (a: Locking, b: Locking): boolean =>
  a.rules.mutexes?.some((name) => b.rules.mutexes?.includes(name)) === true;

/** A manual run keeps its mutexes while Kubernetes refuses its Job. */
const isRefused = ({ faults }: Seen, claim: Claim, at: number): boolean =>
  claim.isManual && covers(phasesOfKinds(faults, "manualRefused"), at);

/** A run of another job has one of the mutexes, or is an older waiter that rightly waits for a further mutex. */
export function isMutexTaken(seen: Seen, job: Subject, at: number, before = Infinity): boolean {
  if (job.rules.mutexes === undefined) return false;
  const isOpen = (claim: Claim): boolean => covers([claim], at);
  const isActive = ({ runs }: Subject): boolean => covers(runs.map(activeSpan), at);
  const since = Math.min(before, job.claims.find(isOpen)?.from ?? Infinity);
  return seen.subjects.some((rival) => {
    if (rival.name === job.name || !sharesMutex(rival, job)) return false;
    const claims = rival.claims.filter(isOpen);
    if (isActive(rival) || claims.some((claim) => isRefused(seen, claim, at))) return true;
    // The operator reads its clock before it writes a claim, so claims of the same moment may count in either order.
    const older = claims.find(
      ({ from }) => from < (before === Infinity ? since + NOTICE_MS : since),
    );
    return older !== undefined && isMutexTaken(seen, rival, at, older.from);
  });
}

/** A run has its mutexes, or its place in their queue, before it has its Job. */
export function wasMutexBusy(m: Placed, { from, to }: Span): boolean {
  const held = [m, ...m.rivals].flatMap(({ runs }) => runs.map(activeSpan));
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
    const passed = [m, ...m.rivals]
      .filter(({ deletedAt }) => at < deletedAt)
      // A waiter whose time is over needs a step to be recorded as missed.
      .flatMap(({ claims, runs }) =>
        claims.filter(
          ({ to }) => at < to - (runs.some((run) => run.createdAt === to) ? 0 : STEP_MS),
        ),
      )
      .find(({ from }) => from + NOTICE_MS < (own?.from ?? 0));
    if (passed === undefined) continue;
    // "A waiter that could take its mutexes and does not is passed after 15 s."
    const troubles = [...excusesOf(m.seen.faults), ...m.rivals.flatMap(({ gaps = [] }) => gaps)];
    const isStuck =
      meets([...troubles, ...m.excuses], own!.from, at) || isRefused(m.seen, passed, at);
    const text = `${job} starts before ${passed.job}`;
    yield {
      kind: "passes an older waiter",
      at,
      text,
      exemption: isStuck ? "stuckWaiter" : undefined,
    };
  }
}
