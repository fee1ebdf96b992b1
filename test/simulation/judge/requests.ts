/** Manual runs: none is lost, none has the options of another one, and none takes the place of a scheduled run. */
import { afterClear, beforeClear, meets, NOTICE_MS, phasesOfKinds, STEP_MS } from "./faults.ts";
import {
  askedAt,
  believedAt,
  dueAt,
  mostActive,
  noticedAt,
  type Asked,
  type Model,
} from "./model.ts";
import { wasMutexDenied } from "./mutexes.ts";
import {
  activeSpan,
  clock,
  type Claim,
  type Entry,
  type Request,
  type Run,
  type Violation,
} from "./seen.ts";
import { delaysOf } from "./starts.ts";

export function* keepsRequests(m: Model): Iterable<Violation> {
  yield* requestsInTurn(m);
  for (const asked of m.asked) {
    const { request, run, miss } = asked;
    if (miss !== undefined && run !== undefined) {
      yield { kind: "a manual run is missed and started", at: miss.at, text: run.job };
    } else if (miss !== undefined && !isTrue(m, asked, miss)) {
      yield { kind: `false reason ${miss.reason} of a manual run`, at: miss.at, text: request.id };
    }
    if (run !== undefined) yield* [...runsOnce(m, asked, run), ...inOrder(m, asked, run)];
  }
  for (const { id, at, replacedAt = Infinity, until = Infinity } of m.requests) {
    const own = m.asked.filter(({ request }) => request.id === id);
    const isClaimed = (one: Asked): boolean => m.claims.some(({ job }) => job === one.job);
    // The history records the remaining times "unless they have succeeded" (docs/reference/command-line.md#cancel).
    const hasSucceeded = ({ time }: Asked): boolean =>
      m.runs.some(
        (run) => run.time === time && run.outcome === "Succeeded" && run.endedAt <= replacedAt,
      );
    const isOpen = own.some(
      (one) =>
        one.decidedAt === Infinity &&
        one.wantedUntil === replacedAt &&
        !isClaimed(one) &&
        !hasSucceeded(one),
    );
    const isRecorded = own.some(({ miss }) => miss?.reason === "Superseded");
    const recordAt = afterClear([...m.excuses, ...m.holds], replacedAt, 2 * STEP_MS);
    if (isOpen && !isRecorded && recordAt < Math.min(m.end, until)) {
      const isUnseen = replacedAt < noticedAt(m, at) || meets(m.excuses, replacedAt, recordAt);
      const exemption = isUnseen ? "unseenRequest" : undefined;
      yield { kind: "a replaced request is not recorded", at: recordAt, text: id, exemption };
    }
  }
}

function isTrue(m: Model, { request }: Asked, { at, reason, job }: Entry): boolean {
  const { at: from, replacedAt = Infinity, until = Infinity } = request;
  switch (reason) {
    case "Superseded":
      return replacedAt <= at;
    case "CreateRefused":
      return (
        meets(phasesOfKinds(m.seen.faults, "createFails", "manualRefused"), from, at) &&
        [m, ...m.rivals].some(
          (one) =>
            one !== m ||
            m.times.some(({ time, run }) => time <= at && (run?.createdAt ?? Infinity) > from),
        )
      );
    case "MutexBusy":
    case "NoQuorum":
      return (
        at >= from + (m.rules.waitSeconds ?? Infinity) * 1000 &&
        wasMutexDenied(m, reason, { from, to: at })
      );
    case "StopRequested":
      return m.stops.some((stop) => stop.job === job && stop.at <= at);
    case "LedgerMissing":
      return (
        m.ledgerDeletions?.some((deletedAt) => deletedAt <= at) === true &&
        m.claims.some((claim) => claim.job === job)
      );
    // docs/backup-and-restore.md#delete-and-create: "Requests that were still open are cancelled or reported as lost".
    case "BackfillCancelled":
    case "Deleted":
      return Math.min(until, m.deletedAt) <= at;
    default:
      return false;
  }
}

/** A write times out after 10 s, and so does the read that finds out what has become of it. */
const SLOWEST_WRITE_MS = 20_000;

/** "If its Job was already being created when you asked, it runs again." */
function wasBeingCreated(m: Model, request: Request, { job, sentAt }: Run): boolean {
  // A replica decides before it writes, and these faults make a write slow.
  const slow = phasesOfKinds(m.seen.faults, "unreliable", "apiAway");
  const isUnaware = (at: number): boolean =>
    believedAt(m, Math.max(beforeClear(slow, at, 0), at - SLOWEST_WRITE_MS)) <= request.at;
  const claimedAt = m.claims.findLast((claim) => claim.job === job)?.from ?? sentAt;
  // A command notes what was claimed, so a later claim counts for it even if the replica has not seen the request.
  const wasClaimed = request.isQueued === true ? claimedAt <= request.at : isUnaware(claimedAt);
  return wasClaimed && isUnaware(sentAt);
}

/** A time that had not run when the backfill was asked for runs once. */
function* runsOnce(m: Model, { request, time }: Asked, run: Run): Iterable<Violation> {
  const scheduled = m.times.find((due) => due.time === time)?.run;
  if (scheduled === undefined || scheduled.createdAt <= request.at) return;
  yield {
    kind: "a backfill repeats a time that had not run",
    at: Math.max(run.createdAt, scheduled.createdAt),
    text: `${clock(time)} runs as ${scheduled.job} and as ${run.job}`,
    exemption: wasBeingCreated(m, request, scheduled) ? "launchAcrossBackfill" : undefined,
  };
}

/** A due scheduled time starts before a waiting trigger, and a trigger before a backfill. */
function* inOrder(
  m: Model,
  { request }: Asked,
  { job, sentAt, createdAt: at }: Run,
): Iterable<Violation> {
  if (request.beside || m.rules.policy === "Allow") return;
  const refusals = phasesOfKinds(m.seen.faults, "manualRefused");
  const since = believedAt(m, beforeClear([...delaysOf(m), ...refusals], sentAt, STEP_MS));
  const due = dueAt(m, at);
  if (wasPassed(m, request.kind, job)) return;
  if (!meets(m.pauses, since, at) && due.some(({ time }) => time < since)) {
    yield { kind: "a manual run passes a scheduled time", at, text: job };
  }
  const isOlderTrigger = ({ request: other }: Asked): boolean =>
    other.kind === "trigger" && other.at < since;
  if (request.kind === "backfill" && askedAt(m, at).some(isOlderTrigger)) {
    yield { kind: "a backfill passes a trigger", at, text: job };
  }
}

const isOfKind = ({ job }: Claim, kind: Request["kind"]): boolean =>
  (kind === "trigger" ? /-m[0-9a-z]{9}$/ : /-b[0-9a-z]{9}$/).test(job);

/** "A request lets one scheduled run go first, and then goes before the next." */
function wasPassed({ claims, requests }: Model, kind: Request["kind"], job: string): boolean {
  const earlier = claims.slice(
    0,
    claims.findLastIndex((claim) => claim.job === job),
  );
  const last = earlier.findLast((claim) => !claim.isManual || isOfKind(claim, kind));
  return (
    last?.isManual === false && requests.some((one) => one.kind === kind && one.at <= last.from)
  );
}

/** No two scheduled runs pass a request, unless a request of its kind goes between them. */
export function* requestsInTurn(job: Model): Iterable<Violation> {
  const started = job.claims.filter((claim) => job.runs.some((run) => run.job === claim.job));
  for (const { request, time, job: name, decidedAt, wantedUntil } of job.asked) {
    const claimedAt = job.claims.find((claim) => claim.job === name)?.from ?? Infinity;
    const to = Math.min(claimedAt, decidedAt, wantedUntil);
    const isBackfill = request.kind === "backfill";
    // A backfill also waits for the schedule to decide its time, and for the jobs in `after`.
    if (isBackfill && job.rules.after !== undefined) continue;
    const passes = (claim: Claim): boolean =>
      !claim.isManual && !job.runs.some((run) => run.job === claim.job && run.time <= time);
    const ownKind = job.claims.filter((claim) => isOfKind(claim, request.kind));
    // With Allow, the schedule goes on while the runs of a backfill wait for each other.
    const isOneByOne = isBackfill && mostActive(job.rules) === Infinity;
    const blockers = job.runs.filter(
      (run) =>
        isOneByOne &&
        (request.runs.some((one) => one.time === run.time) ||
          ownKind.some((claim) => claim.job === run.job)),
    );
    const turns = [
      ...ownKind.map((claim) => (isOneByOne ? claim : { from: claim.from, to: claim.from + 1 })),
      ...blockers.map((run) => ({ from: run.createdAt, to: activeSpan(run).to + STEP_MS })),
    ];
    const passing = started.filter(
      (claim) => passes(claim) && request.at + STEP_MS < claim.from && claim.from + NOTICE_MS < to,
    );
    for (const [index, { from: at, job: second }] of passing.entries()) {
      const first = passing[index - 1];
      if (first === undefined || meets(turns, first.from, at)) continue;
      const deletions = (job.ledgerDeletions ?? []).map((from) => ({ from, to: from + STEP_MS }));
      yield {
        kind: "a request does not get its turn",
        at,
        text: `${first.job} and ${second} pass ${request.id}`,
        exemption: meets([...job.excuses, ...deletions], first.from, at) ? "recovery" : undefined,
      };
    }
  }
}
