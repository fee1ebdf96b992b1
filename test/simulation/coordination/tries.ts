/** spec.retry: a try follows each failure that may have one, and no other run. */
import { afterClear, NOTICE_MS, STEP_MS } from "../judge/faults.ts";
import type { Model } from "../judge/model.ts";
import { overAt, type Run, type Violation } from "../judge/seen.ts";
import {
  busySpans,
  hasLostRecords,
  isRestored,
  isTrigger,
  isTry,
  tryOf,
  type Case,
} from "./case.ts";

export const TRY_EXEMPTIONS = {};

export function* onlyAllowedTries(c: Case, job: Model): Iterable<Violation> {
  for (const run of job.runs.filter(isTry)) {
    const why = whyNoTry(c, job, run);
    if (why !== undefined) yield { kind: `a try starts ${why}`, at: run.createdAt, text: run.job };
  }
}

function whyNoTry(c: Case, job: Model, run: Run): string | undefined {
  const { first, n } = tryOf(job, run);
  const { limit = 0, delaySeconds = 0 } = job.rules.retry ?? {};
  if (n > limit + 1) return "beyond the limit";
  const before = job.runs.find(
    (one) => tryOf(job, one).first === first && tryOf(job, one).n === n - 1,
  );
  if (before === undefined) return "without a failure";
  if (!isRestored(c, before) || before.programFailed !== true) {
    if (before.outcome !== "Failed") return "without a failure";
    if (before.deletedAt < before.endedAt) return "after a stop";
  }
  if (run.sentAt < overAt(before)) return "beside the try before it";
  // The end of a Job has whole seconds.
  if (run.sentAt < before.endedAt + 1000 * delaySeconds * 2 ** (n - 2) - 1000) return "early";
  if (run.time !== before.time) return "with another scheduled time";
  if (run.token! <= before.token!) return "with a token that does not rise";
  const isRepaired = job.runs.some(
    (one) =>
      one.time === run.time &&
      !isTrigger(one) &&
      one.outcome === "Succeeded" &&
      one.createdAt > before.endedAt &&
      one.endedAt < run.sentAt - NOTICE_MS &&
      isClaimedAfter(job, run, one),
  );
  return isRepaired ? "after a success" : undefined;
}

const isClaimedAfter = ({ claims }: Model, run: Run, other: Run): boolean =>
  (claims.findLast(({ job }) => job === run.job)?.from ?? 0) > other.createdAt;

/** The manual names each of these as a reason why no try follows. */
function mayLackTry(job: Model, run: Run, dueAt: number): boolean {
  const hasOther = job.runs.some(
    (one) =>
      one !== run && one.time === run.time && tryOf(job, one).first !== tryOf(job, run).first,
  );
  const isClaimedAgain = job.requests.some((request) =>
    request.runs.some((one) => one.time === run.time && one.job !== tryOf(job, run).first),
  );
  const isOfSchedule = /-\d+$/.test(tryOf(job, run).first);
  const isEdited = job.specs.some(({ isEdited: edited }) => edited);
  const hasNewer =
    job.rules.times === "after" ||
    isEdited ||
    job.times.some(({ time }) => run.time < time && time <= dueAt);
  const recorded = job.entries.find((one) => one.job === run.job)?.at ?? Infinity;
  return (
    (run.deletedAt <= recorded && run.deletedByOperator !== true) ||
    hasOther ||
    isClaimedAgain ||
    job.stops.length > 0 ||
    (isOfSchedule && job.rules.catchUp !== "All" && hasNewer)
  );
}

export function* triesFollow(c: Case, job: Model): Iterable<Violation> {
  const { limit = 0, delaySeconds = 0 } = job.rules.retry ?? {};
  if (hasLostRecords(job)) return;
  for (const run of job.runs.filter(({ createdAt }) => createdAt > c.restoredAt)) {
    const { first, n } = tryOf(job, run);
    const line = job.entries.find((one) => one.job === run.job && one.outcome === "Failed");
    if (line === undefined || n > limit || (c.restoredAt > 0 && run.time < c.restoredAt)) continue;
    const next = job.runs.find(
      (one) => tryOf(job, one).first === first && tryOf(job, one).n === n + 1,
    );
    const dueAt = afterClear(
      busySpans(c, job),
      Math.max(overAt(run), run.endedAt + 1000 * delaySeconds * 2 ** (n - 1)),
      STEP_MS,
    );
    const given = job.entries.find(
      (one) => isTry(one) && one.time === run.time && one.reason === "CreateRefused",
    );
    const claimedAt =
      job.claims.find((claim) => claim.job === (next ?? given)?.job)?.from ?? Infinity;
    if (
      dueAt < Math.min(claimedAt, c.seen.end) &&
      (next !== undefined || !mayLackTry(job, run, dueAt))
    )
      yield { kind: next ? "a try is late" : "no try follows", at: dueAt, text: run.job };
  }
}
