/**
 * The verdict: what became of each due tick. Due ticks come from the calendar, Jobs from a watch that began before the
 * first tick (every Job that was ever created counts, also one that was deleted since), reasons from the ledger.
 */
import type { Entry } from "../../src/domain/formats/ledger.ts";
import type { Schedule } from "../../src/domain/schedule/index.ts";
import type { CreatedJob, LedgerVersion } from "../lab/ticks.ts";

export interface Missed {
  readonly tick: number;
  readonly reason: string;
  readonly message: string;
}

export interface Account {
  readonly name: string;
  /** Ticks of the calendar, ms. */
  readonly due: readonly number[];
  /** Of the due ticks, those that have a Job. */
  readonly launched: number;
  /** Not launched, with the reason that the operator recorded. */
  readonly missed: readonly Missed[];
  /** Not launched, and nobody said why. */
  readonly unexplained: readonly number[];
  /** Jobs beyond the first of a tick, due or not. */
  readonly duplicates: number;
  /** Names of Jobs for instants that the calendar does not have. */
  readonly strays: readonly string[];
}

export interface Evidence {
  readonly name: string;
  readonly schedule: Pick<Schedule, "next">;
  /** Ticks count from here, ms; exclusive. */
  readonly anchor: number;
  /** Ticks up to here must be accounted for, ms; inclusive. */
  readonly until: number;
  readonly jobs: readonly Pick<CreatedJob, "uid" | "owner" | "tick" | "name">[];
  /** Of the ledger of each cluster. */
  readonly histories: readonly History[];
}

/** Every version of a ledger, oldest first. */
export type History = readonly Pick<LedgerVersion, "ledger">[];

/** The ticks after `anchor`, up to and including `until`; ms. */
export function dueTicks(
  schedule: Pick<Schedule, "next">,
  anchor: number,
  until: number,
): number[] {
  const ticks: number[] = [];
  for (let tick = schedule.next(anchor); tick !== null && tick <= until;) {
    ticks.push(tick);
    tick = schedule.next(tick);
  }
  return ticks;
}

export function accountOf(evidence: Evidence): Account {
  const { name, schedule, anchor, until, jobs, histories } = evidence;
  const due = dueTicks(schedule, anchor, until);
  const latest = jobs.reduce((last, { tick }) => Math.max(last, tick), until);
  // One chain from the anchor on: where an `@every` fires depends on where it is begun.
  const calendar = new Set(dueTicks(schedule, anchor, latest));
  const launched = new Set(jobs.map((job) => job.tick));
  const without = due.filter((tick) => !launched.has(tick));
  const whyNot = (tick: number): Entry | undefined =>
    histories.map((history) => missOf(history, tick)).find((miss) => miss !== undefined);
  const reasons = new Map(without.map((tick) => [tick, whyNot(tick)]));
  const perTick = Map.groupBy(jobs, (job) => `${job.owner} ${job.tick}`);
  return {
    name,
    due,
    launched: due.length - without.length,
    missed: without.flatMap((tick) => {
      const why = reasons.get(tick);
      return why === undefined ? [] : [{ tick, reason: why.reason, message: why.message }];
    }),
    unexplained: without.filter((tick) => reasons.get(tick) === undefined),
    duplicates: [...perTick.values()].reduce((sum, of) => sum + of.length - 1, 0),
    strays: jobs.filter(({ tick }) => !calendar.has(tick)).map((job) => job.name),
  };
}

/**
 * Why a tick has no Job: the version of the ledger that went past it says so, for this tick or for all up to a later one;
 * or it was claimed there, and given up later.
 */
export function missOf(history: History, tick: number): Entry | undefined {
  const isPast = (i: number): boolean => (history[i]?.ledger.lastTick ?? 0) >= tick;
  // A ledger goes past a tick again after it has left it to other clusters.
  return history
    .flatMap((_, i) => (isPast(i) && !isPast(i - 1) ? (missSince(history, i, tick) ?? []) : []))
    .at(0);
}

function missSince(history: History, at: number, tick: number): Entry | undefined {
  const isMiss = (d: Entry): boolean => d.decision === "Missed";
  const past = history[at]?.ledger;
  if (past === undefined) return undefined;
  if (!past.runs.some((run) => run.tick === tick)) {
    return past.decisions.findLast((d) => isMiss(d) && d.tick >= tick);
  }
  return history
    .slice(at + 1)
    .flatMap(({ ledger }) => ledger.decisions)
    .find((d) => isMiss(d) && d.tick === tick);
}
