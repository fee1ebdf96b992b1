/**
 * The rules of the launch protocol, checked on what was seen of one LockedCronJob. resourceVersions are compared across
 * resources: they are revisions of one etcd, so they order all writes of the cluster.
 */
import { Reason } from "../../src/api/reasons.ts";
import { parseSpec, specOfText } from "../../src/domain/schedule/index.ts";
import { activeRuns, ticksFrom } from "../../src/domain/ledger/ledger.ts";
import type { Ledger } from "../../src/domain/formats/ledger.ts";
import type { Run } from "../../src/domain/formats/run.ts";
import type { Gap } from "./stream.ts";
import type { CreatedJob, LedgerVersion } from "./ticks.ts";

export interface Seen {
  readonly name: string;
  readonly jobs: readonly CreatedJob[];
  readonly placeholders?: readonly CreatedJob[];
  /** Every version of the ledger, oldest first. */
  readonly history: readonly LedgerVersion[];
  readonly gaps: readonly Gap[];
  /** uids of LockedCronJobs whose runs exclude each other. */
  readonly forbid: ReadonlySet<string>;
  /** More is to come: a claim that is open is none that was forgotten. */
  readonly goesOn?: boolean;
}

/** Whether a version after `from`, up to and including `to`, may be missing. */
const isGapBetween = (gaps: readonly Gap[], from: number, to: number): boolean =>
  gaps.some((gap) => from < gap.upTo && gap.after < to);

/** One line per violation. */
export function violationsOf(seen: Seen): string[] {
  const broken = [
    ...oneJobPerTick(seen),
    ...tokensIncrease(seen),
    ...runsExcludeEachOther(seen),
    ...everyJobWasAuthorised(seen),
    ...everyClaimHasItsJob(seen),
    ...finalizersHeld(seen),
    ...givenUpRunsNeverStart(seen),
    ...everyTickIsAccountedFor(seen),
    ...noneIsLostInAGap(seen),
  ];
  return broken.map((line) => `${seen.name}: ${line}`);
}

/** For those who count: what a line of `violationsOf` is about. */
export function kindOf(violation: string): "duplicate" | "unexplained miss" | "other" {
  if (/: \d+ Jobs for scheduled time /.test(violation)) return "duplicate";
  return /not recorded as missed$|: \d+ scheduled times in /.test(violation)
    ? "unexplained miss"
    : "other";
}

const iso = (ms: number): string => new Date(ms).toISOString();

/** G1. By uid, so that one that was created and deleted counts. */
export function oneJobPerTick({ jobs }: Pick<Seen, "jobs">): string[] {
  const byTick = Map.groupBy(jobs, (job) => `${job.owner} ${job.manual ?? ""} ${iso(job.tick)}`);
  return [...byTick]
    .filter(([, of]) => of.length > 1)
    .map(
      ([tick, of]) =>
        `${of.length} Jobs for scheduled time ${tick}: ${of.map((j) => `${j.name} (${j.uid}, attempt ${j.attempt})`).join(", ")}`,
    );
}

/**
 * By tick. Jobs may be created in another order only where runs do not exclude each other (policy Allow): there a claim
 * that was taken over late comes after the next tick's.
 */
export function tokensIncrease({ jobs }: Pick<Seen, "jobs">): string[] {
  const broken: string[] = [];
  const scheduled = jobs.filter((job) => job.manual === undefined);
  for (const of of Map.groupBy(scheduled, (job) => job.owner).values()) {
    const ordered = of.toSorted((a, b) => a.tick - b.tick);
    for (const [i, job] of ordered.entries()) {
      const before = ordered[i - 1];
      if (before !== undefined && job.token <= before.token) {
        broken.push(`token ${job.token} of ${job.name} after ${before.token} of ${before.name}`);
      }
    }
  }
  return broken;
}

/** Any policy but Allow: nothing is claimed while another run is active, and Jobs are created in the order of their ticks. */
function runsExcludeEachOther({ jobs, history, forbid, gaps }: Seen): string[] {
  const crowded = history.slice(1).flatMap((next, i) => {
    const before = history[i];
    if (before === undefined || isGapBetween(gaps, before.version, next.version)) return [];
    // One that was made anew from Jobs tells of those that there are.
    if (before.uid !== next.uid || !forbid.has(next.ledger.owner)) return [];
    const [claimed] = newRuns(before.ledger, next.ledger);
    const others = activeRuns(next.ledger).filter((run) => run !== claimed);
    if (claimed === undefined || others.length === 0) return [];
    return [`${claimed.jobName} was claimed while ${others[0]?.jobName} was active`];
  });
  const ordered = jobs.filter(
    ({ owner = "", manual }) => forbid.has(owner) && manual === undefined,
  );
  const late = ordered.slice(1).filter((job, i) => {
    const before = ordered[i];
    if (before === undefined || job.owner !== before.owner || job.tick >= before.tick) return false;
    return !isGapBetween(gaps, before.createdAt - 1, job.createdAt);
  });
  return [
    ...crowded,
    ...late.map((job) => `${job.name} was created after the Job of a later scheduled time`),
  ];
}

function newRuns(before: Ledger, next: Ledger): Run[] {
  return next.runs.filter((run) => !before.runs.some((r) => r.runId === run.runId));
}

/** A Job may come only of an attempt that the ledger knew before. */
function everyJobWasAuthorised({ jobs, history, gaps }: Seen): string[] {
  return jobs.flatMap((job) => {
    const before = history.filter(({ version }) => version < job.createdAt);
    const authorised = before.some(({ ledger }) =>
      ledger.runs.some(
        (run) => run.runId === job.runId && run.attempts.some((a) => a.n === job.attempt),
      ),
    );
    const isUnseen = isGapBetween(gaps, before.at(-1)?.version ?? 0, job.createdAt);
    return authorised || isUnseen
      ? []
      : [`attempt ${job.attempt} of ${job.name} was not in the ledger before`];
  });
}

/** G2, for claims: each got a Job with its token, or was called missed, or its LockedCronJob went. */
function everyClaimHasItsJob({ jobs, history, goesOn = false }: Seen): string[] {
  const last = history.at(-1)?.ledger;
  const isOpen = (runId: string): boolean =>
    last?.runs.some((run) => run.runId === runId && run.jobUID === undefined) === true;
  return [...claimsOf(history)].flatMap(([runId, { run, owner }]) => {
    // In a fleet, a time is claimed again after a Job without a pod. The newest claim counts.
    const job = jobs.findLast((j) => j.runId === runId);
    if (job !== undefined) {
      return job.token === run.token
        ? []
        : [`${job.name} has token ${job.token}, its claim ${run.token}`];
    }
    if (owner !== last?.owner || (goesOn && isOpen(runId))) return [];
    // From then on it is a carried time, and counted as one.
    const isPutBack = history.some(
      ({ ledger }) => ledger.token >= run.token && carriedOf(ledger).includes(run.tick),
    );
    return isPutBack || calledMissed(history, run)
      ? []
      : [`the run of ${iso(run.tick)} was claimed, has no Job and is not recorded as missed`];
  });
}

function claimsOf(history: readonly LedgerVersion[]): Map<string, { run: Run; owner: string }> {
  const claims = new Map<string, { run: Run; owner: string }>();
  for (const { ledger } of history) {
    for (const run of ledger.runs) {
      if (run.formerOwner === undefined) claims.set(run.runId, { run, owner: ledger.owner });
    }
  }
  return claims;
}

function calledMissed(history: readonly LedgerVersion[], run: Run): boolean {
  return history.some(({ ledger }) =>
    ledger.decisions.some((d) => d.decision === "Missed" && d.tick === run.tick),
  );
}

/**
 * The finalizer may go only after the ledger said that every attempt is settled: until then a POST may be under way that
 * has to meet the Job.
 */
function finalizersHeld({ jobs, placeholders = [], history, gaps }: Seen): string[] {
  return [...jobs, ...placeholders].flatMap((job) => {
    if (job.releasedAt === undefined) return [];
    const then = history.findLast(({ version }) => version < (job.releasedAt ?? 0));
    const run = then?.ledger.runs.find((r) => r.runId === job.runId);
    if (run === undefined || isGapBetween(gaps, then?.version ?? 0, job.releasedAt)) return [];
    const open = run.attempts.filter((a) => !a.settled);
    return open.length === 0 && run.jobUID === job.uid
      ? []
      : [`the finalizer of ${job.name} went with ${open.length} attempts under way`];
  });
}

/** A placeholder can have no pod, and the run that was given up by it gets no Job. */
function givenUpRunsNeverStart({ jobs, placeholders = [], history }: Seen): string[] {
  return placeholders.flatMap(({ name, uid, runId, object: { spec } }) => {
    if (spec?.["suspend"] !== true || spec["parallelism"] !== 0) {
      return [`the placeholder ${name} may start a pod`];
    }
    // One that comes late, after the run's Job has come and gone, gives nothing up.
    const isUsed = history.some(({ ledger }) => ledger.runs.some((run) => run.jobUID === uid));
    return isUsed && jobs.some((job) => job.runId === runId)
      ? [`${name} was given up, and has a Job`]
      : [];
  });
}

/** Due times from before an edit or a suspension that are not decided yet. */
const carriedOf = ({ carried = [], lastTick }: Ledger): number[] =>
  carried.filter((tick) => tick > lastTick);

/** G2: between two versions of a ledger, each tick by the calendar was claimed, counted as missed, or carried. */
function everyTickIsAccountedFor({ history, gaps }: Seen): string[] {
  return history.slice(1).flatMap((next, i) => {
    const before = history[i];
    if (before === undefined || isGapBetween(gaps, before.version, next.version)) return [];
    return stepBroken(before, next);
  });
}

/** The same over the whole time, also through gaps: each tick has a Job or is counted as missed. */
function noneIsLostInAGap({ jobs, history, gaps, goesOn = false }: Seen): string[] {
  const [first, last] = [history[0], history.at(-1)];
  if (first === undefined || last === undefined || goesOn || gaps.length === 0) return [];
  const countsAsBefore = ({ uid, ledger }: LedgerVersion): boolean =>
    uid === first.uid &&
    // In a fleet, other clusters count, too.
    ledger.turn === undefined &&
    ledger.owner === first.ledger.owner &&
    ledger.schedule === first.ledger.schedule;
  if (!history.every(countsAsBefore)) return [];
  const from = ticksFrom(first.ledger);
  const due = ticksBetween(first.ledger, ticksFrom(last.ledger)) - carriedOf(last.ledger).length;
  const ticks = jobs.filter((job) => job.manual === undefined).map(({ tick }) => tick);
  const launched = new Set(ticks.filter((tick) => tick > from)).size;
  const missed = last.ledger.missed - first.ledger.missed;
  if (launched + missed === due) return [];
  const span = `(${iso(from)}, ${iso(last.ledger.lastTick)}]`;
  return [`${due} scheduled times in ${span}, but ${launched} have a Job and ${missed} are missed`];
}

function stepBroken(before: LedgerVersion, next: LedgerVersion): string[] {
  const [a, b] = [before.ledger, next.ledger];
  const broken: string[] = [];
  // A namesake goes on counting where the ledger of the one before it is still there.
  if (b.token < a.token && (a.owner === b.owner || before.uid === next.uid)) {
    broken.push(`the token went back from ${a.token} to ${b.token}`);
  }
  if (a.owner !== b.owner) return broken;
  const jobless = a.runs.filter(
    (run) => run.jobUID === undefined && run.manual === undefined && run.formerOwner === undefined,
  );
  const givenUp = jobless.filter(
    (run) => !b.runs.some((r) => r.runId === run.runId && r.ended !== true),
  );
  const putBack = givenUp.filter((run) => carriedOf(b).includes(run.tick)).length;
  const isLeftToOthers = (b.turn?.left ?? 0) > b.lastTick;
  if (b.lastTick < a.lastTick && putBack === 0 && !isLeftToOthers) {
    broken.push(`the last scheduled time went back from ${iso(a.lastTick)} to ${iso(b.lastTick)}`);
  }
  // A ledger that was made anew knows no more than the Jobs and the status do.
  if (before.uid !== next.uid) return broken;
  // Other clusters have decided up to a later time.
  if (JSON.stringify(a.turn) !== JSON.stringify(b.turn) || b.turn?.is === "over") return broken;
  const due = ticksBetween(a, ticksFrom(b));
  const claimed = newRuns(a, b).filter((run) => run.manual === undefined).length;
  const abandoned = givenUp.filter((run) =>
    b.decisions.some(
      (d) => d.decision === "Missed" && d.tick === run.tick && d.reason !== Reason.Deleted,
    ),
  ).length;
  const missed = b.missed - a.missed - abandoned;
  const carried = carriedOf(b).length - carriedOf(a).length - putBack;
  if (claimed + missed + carried !== due) {
    const span = `(${iso(ticksFrom(a))}, ${iso(ticksFrom(b))}]`;
    broken.push(
      `${due} scheduled times in ${span}, but ${claimed} claimed, ${missed} missed and ${carried} carried`,
    );
  }
  return broken;
}

function ticksBetween(ledger: Ledger, to: number): number {
  const parsed = parseSpec(specOfText(ledger.schedule) ?? {}, "");
  if (!parsed.ok) return 0;
  return parsed.schedule.countFires(ticksFrom(ledger), to);
}
