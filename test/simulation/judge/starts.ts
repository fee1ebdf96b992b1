/** What must not start, and what must not run together. */
import { allows } from "./allows.ts";
import {
  afterClear,
  beforeClear,
  covers,
  isCrash,
  joined,
  meets,
  NOTICE_MS,
  phasesOfKinds,
  STEP_MS,
  type Span,
} from "./faults.ts";
import { believedAt, has, mayCatchUp, mostActive, type Model } from "./model.ts";
import { sharesMutex } from "./mutexes.ts";
import {
  activeSpan,
  clock,
  type Fault,
  type Run,
  type Seen,
  type Subject,
  type Violation,
} from "./seen.ts";

/** No answer of the simulated API server takes longer. */
const ANSWER_MS = 20;

export function* neverTwice({ subjects, faults }: Seen): Iterable<Violation> {
  const started = new Map<string, Run>();
  for (const { name, runs, requests } of subjects) {
    for (const run of runs) {
      const { job, time, request, createdAt } = run;
      const isTrigger = requests.some(({ id, kind }) => id === request && kind === "trigger");
      const what = `${name} ${request} ${isTrigger ? "" : time}`;
      const first = started.get(what);
      started.set(what, run);
      if (first === undefined) continue;
      const exemption = isUntraceable(first, faults) ? "launchAcrossRestore" : undefined;
      yield { kind: "twice", at: createdAt, text: `${job} starts again`, exemption };
    }
  }
}

/** "The snapshot has a claim whose Job is being created. No replica writes that Job into the mark before all of them stop." */
function isUntraceable(
  { time, createdAt, recordedAt = Infinity }: Run,
  faults: readonly Fault[],
): boolean {
  const { backupAt = 0, from = 0 } = faults.find(({ kind }) => kind === "restore") ?? {};
  const isForgotten = faults.some(
    (one) => (one.kind === "outage" || isCrash(one)) && one.to >= backupAt,
  );
  // The mark follows the answer to the write of the ledger.
  const isUnmarked =
    from <= recordedAt ||
    faults.some(
      (one) => isCrash(one) && one.from >= recordedAt && one.from <= recordedAt + ANSWER_MS,
    );
  return (
    isForgotten && time <= backupAt && backupAt <= createdAt && createdAt <= from && isUnmarked
  );
}

interface Pod extends Span {
  subject: Subject;
  run: Run;
  /** Kubernetes started it for a Job that a restore had brought back. */
  isRevived: boolean;
}

const podsOf = (subject: Subject): Pod[] =>
  subject.runs.flatMap((run) => [
    { subject, run, from: run.podAt, to: run.podOverAt, isRevived: false },
    ...(run.revived === undefined ? [] : [{ subject, run, ...run.revived, isRevived: true }]),
  ]);

/** Also across a restore. An overlap is exempt only if there is none without the revived pods. */
export function* noOverlap({ subjects }: Seen): Iterable<Violation> {
  const pods = subjects.flatMap(podsOf);
  for (const pod of pods) {
    const { run, from: at } = pod;
    const live = pods.filter(
      (other) =>
        other !== pod &&
        covers([other], at) &&
        (other.run.site === run.site || at < apartFrom(other.run, run)),
    );
    const ordinary = live.filter(({ isRevived }) => !isRevived && !pod.isRevived);
    const violation = overlapOf(pod, ordinary);
    const found = violation ?? overlapOf(pod, live);
    if (found !== undefined) yield violation ?? { ...found, exemption: "revivedJob" };
  }
}

/** @param live the pods of other runs when this one starts */
function overlapOf(pod: Pod, live: readonly Pod[]): Violation | undefined {
  const finding = (kind: string, others: readonly Pod[]): Violation => ({
    kind,
    at: pod.from,
    text: `${pod.run.job} runs beside ${others.map(({ run }) => run.job).join(", ")}`,
  });
  const holders = live.filter(({ subject }) => sharesMutex(subject, pod.subject));
  if (holders.length > 0) return finding("overlap in a mutex", holders);
  const own = live.filter((other) => other.subject === pod.subject && !isBeside(other));
  const hasRoom = isBeside(pod) || own.length < mostActive(pod.subject.rules);
  return hasRoom ? undefined : finding("overlap", own);
}

/** Its POST was on its way when its LockedCronJob was deleted. Kubernetes deletes the Job at once. */
const isLateForGone = ({ gaps = [] }: Subject, { sentAt, createdAt }: Run): boolean =>
  gaps.some(({ to }) => sentAt <= to && to < createdAt);

const isBeside = ({ subject, run }: { subject: Subject; run: Run }): boolean =>
  subject.requests.some(({ id, beside }) => id === run.request && beside);

export function* onlyAllowedStarts(m: Model): Iterable<Violation> {
  for (const run of m.runs) {
    const why =
      whyNoRun(m, run) ?? (run.request === undefined ? whyNot(m, run) : whyNotOnRequest(m, run));
    if (why === undefined) continue;
    const text = `${run.job} for ${clock(run.time)} was sent at ${clock(run.sentAt)}`;
    const isLate = why === "out of order" && isLateForGone(m, run);
    yield {
      kind: `starts ${why}`,
      at: run.createdAt,
      text,
      exemption: isLate ? "lateJobOfPredecessor" : undefined,
    };
  }
}

/** What holds back scheduled and manual runs alike. */
function whyNoRun(m: Model, run: Run): string | undefined {
  const { sentAt } = run;
  const since = believedAt(m, beforeClear(m.excuses, sentAt, STEP_MS));
  if (m.seen.clusterPauses?.some(({ from, to }) => from < since && sentAt < to))
    return "while the cluster is paused";
  const mayOverlap = mostActive(m.rules) > 1 || isBeside({ subject: m, run });
  // A run takes its own lock before its claim is written, and that write may arrive late.
  const lateWrites = phasesOfKinds(m.seen.faults, "unreliable");
  const isKept = ({ runs, claims, rules: { atLeastSeconds = 0 }, gaps = [] }: Subject): boolean =>
    atLeastSeconds > 0 &&
    claims.some(
      ({ job, from }) =>
        sentAt < beforeClear(lateWrites, from, 0) + atLeastSeconds * 1000 - NOTICE_MS &&
        runs.some((other) => other.job === job && other.createdAt < sentAt) &&
        !(meets(gaps, believedAt(m, from), sentAt) && allows("resultOfPredecessor")),
    );
  const holders = [...(mayOverlap && m.rules.mutexes === undefined ? [] : [m]), ...m.rivals];
  return holders.some(isKept) ? "before atLeastSeconds are over" : undefined;
}

/** "The run starts again by itself", if no program has started in the Job before it, and nobody has stopped that. */
function isRestart({ runs, entries }: Model, run: Run): boolean {
  const before = runs.findLast((one) => one.time === run.time && one.createdAt < run.createdAt);
  if (before === undefined || !/-r[0-9a-z]{9}$/.test(run.job)) return false;
  const hasFailed = entries.some(({ job, outcome }) => job === before.job && outcome === "Failed");
  return hasFailed && before.runningAt === Infinity;
}

function whyNotOnRequest(m: Model, run: Run): string | undefined {
  const requests = m.requests.filter(({ id, at }) => id === run.request && at <= run.sentAt);
  if (requests.length === 0) return isRestart(m, run) ? undefined : "without a request";
  return requests.some(({ env }) => env === run.env)
    ? undefined
    : "with the variables of another request";
}

/** When a run that was chosen to start may have to wait: for the end of a fault, or for its mutexes. */
export function delaysOf(m: Model): Span[] {
  const holders = m.rules.mutexes === undefined ? [] : [m, ...m.rivals];
  const locks = holders.flatMap(({ runs, claims }) => [...runs.map(activeSpan), ...claims]);
  return joined([...m.excuses, ...m.holds, ...locks]);
}

function whyNot(m: Model, run: Run): string | undefined {
  const { time, sentAt } = run;
  const { policy, catchUp, onResume, deadlineSeconds = Infinity } = m.rules;
  if (sentAt < time) return "early";
  if (!m.times.some((due) => due.time === time)) return "at no time of its schedule";
  if (sentAt > time + deadlineSeconds * 1000 + NOTICE_MS) return "after its deadline";
  if (run.env !== undefined) return "with the variables of a request";
  if (sentAt > time + m.mostLateMs + NOTICE_MS) return "late with None";

  // With onScheduleChange CatchUp, an edit makes earlier times due.
  const dueAt = Math.max(time, m.versions.find((v) => v.to > time && has(v, time))?.from ?? 0);
  // The operator chose it at some moment since then. What came later need not stop it.
  const since = believedAt(m, Math.max(time, beforeClear(delaysOf(m), sentAt, STEP_MS)));
  if (m.deletedAt <= since) return "after the deletion";
  if (m.pauses.some(({ from, to }) => from <= since && sentAt < to)) return "while suspended";
  const isEditSeen = (from: number): boolean => afterClear(m.excuses, from, NOTICE_MS) < since;
  const isCaughtUp =
    mayCatchUp(m) && m.versions.some((v) => has(v, time) && meets([v], since, sentAt));
  if (
    !isCaughtUp &&
    m.versions.some((v) => v.to > time && !has(v, time) && isEditSeen(v.from) && v.to > since)
  ) {
    return "a time of the old schedule";
  }
  // "If you pause and resume a job while all replicas are down, the operator does not notice the pause."
  const isSkipped = ({ from, to }: Span): boolean =>
    from <= believedAt(m, time) &&
    time < to &&
    from + STEP_MS <= to &&
    !(to < afterClear(m.excuses, from, STEP_MS) && allows("unseenSuspension"));
  if (onResume === "FromNow" && m.pauses.some(isSkipped)) return "a suspended time with FromNow";
  // In a fleet, Skip has skipped them while another cluster had a Job without a pod for this time.
  const hasMoved = m.runs.some((other) => other.time === time && other.site !== run.site);
  const isPassed = m.times.some(
    (due) =>
      due.isSure &&
      time < due.time &&
      due.time <= since &&
      due.wantedUntil > Math.max(since, dueAt) &&
      !(hasMoved && due.miss?.reason === "JobAlreadyActive"),
  );
  if (catchUp !== "All" && isPassed) return "although a newer time is due";
  const others = m.runs.filter((other) => other !== run);
  const isOvertaken = others.some(
    (other) => other.request === undefined && other.time > time && other.createdAt < run.createdAt,
  );
  if (mostActive(m.rules) === 1 && isOvertaken) return "out of order";
  const hasWaited = others
    .filter((other) => other.request === undefined)
    .filter((other) => other.site === run.site || sentAt < apartFrom(run, other))
    .map(activeSpan)
    .some(
      ({ from, to }) =>
        from < time && afterClear([...m.excuses, ...m.pauses, ...m.holds], dueAt, STEP_MS) < to,
    );
  return policy === "Skip" && hasWaited ? "late with Skip" : undefined;
}

/** From when two runs in different clusters need not know of each other. */
function apartFrom(a: Run, b: Run): number {
  return Math.min(a.apartFrom ?? Infinity, b.apartFrom ?? Infinity);
}
