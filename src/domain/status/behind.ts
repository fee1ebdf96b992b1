/**
 * The condition FallingBehind: run after run needs more time than the schedule leaves it. The rule reads the last lines of the
 * ledger. It asks whether the delay grows, and not how large it is, so a backlog that shrinks after an outage is no problem. Pure.
 */
import { ConditionType, Reason } from "../../api/reasons.ts";
import type { LockedCronJobSpec } from "../../api/types.ts";
import { duration } from "../../base/text.ts";
import type { Ledger } from "../formats/ledger.ts";
import { type PastRun, resultsIn } from "../formats/past-run.ts";
import { catchUpOf, currentOf } from "../gates/lateness.ts";
import { listTimes } from "../ledger/backlog.ts";
import { activeLimit, isUnlimited } from "../ledger/ledger.ts";
import { endOf, isScheduled, ROUNDING_MS } from "../ledger/lines.ts";
import { conditionOf } from "../objects/conditions.ts";
import type { Schedule } from "../schedule/index.ts";
import { isStopped } from "../suspend/pause.ts";
import { resumedAt } from "./last-runs.ts";
import type { RunFacts } from "./overdue.ts";
import { yes, type Verdict } from "./verdict.ts";

/** So many runs must have needed more than their time. */
const LONG_RUNS = 3;

type StartedRun = PastRun & { startedAt: number };

interface Pace {
  neededMs: number;
  /** From its scheduled time to that of the run which has to wait for it. */
  allowedMs: number;
}

export function fallingBehind(facts: RunFacts): Verdict | undefined {
  const { owner, ledger, clusterPause, now } = facts;
  const { spec } = owner;
  if (!canFallBehind(spec) || clusterPause !== undefined || isStopped(owner, ledger, now))
    return undefined;
  if (ledger === undefined) {
    const told = conditionOf(owner, ConditionType.FallingBehind);
    return told && yes(Reason.FallingBehind, told.message);
  }
  const schedule = currentOf(facts);
  if (schedule === undefined) return undefined;
  const paces = pacesSinceCaughtUp(spec, schedule, runsToJudge(ledger, resumedAt(owner)));
  const slow = paces.map((_, first) => paces.slice(first)).find(losesTime);
  if (slow === undefined) return undefined;
  const mean = (of: keyof Pace): string => duration(sum(slow.map((one) => one[of])) / slow.length);
  const result = catchUpOf(spec) === "All" ? "start later and later" : "start late or are missed";
  return yes(
    Reason.FallingBehind,
    `the last ${slow.length} scheduled runs needed ${mean("neededMs")} on average, and the schedule leaves ${mean("allowedMs")} for each, so runs ${result}`,
  );
}

/** With the other policies, no run waits for long, and a person has chosen what happens instead. */
function canFallBehind(spec: LockedCronJobSpec): boolean {
  const { concurrencyPolicy: policy } = spec;
  if (policy === "Skip" || policy === "Replace") return false;
  return catchUpOf(spec) !== "None" && !isUnlimited(spec);
}

/** The scheduled runs since the last edit of the schedule and the last resume, in the order of their ends. */
function runsToJudge(ledger: Ledger, resumed: number): StartedRun[] {
  const lines = resultsIn(ledger?.past).filter(isScheduled);
  // Another cluster has gone on since. Its runs are not known here, and ours would stay the newest for ever.
  if (![...lines, ...ledger.runs].some(({ tick }) => tick >= ledger.lastTick)) return [];
  return lines.filter(
    (line): line is StartedRun =>
      line.startedAt !== undefined && line.startedAt >= resumed && line.tick > ledger.anchor,
  );
}

/** Of the runs after the last one that ended in time, so that no run had to wait for it. */
function pacesSinceCaughtUp(
  spec: LockedCronJobSpec,
  schedule: Schedule,
  runs: readonly StartedRun[],
): Pace[] {
  const limit = activeLimit(spec);
  const late: (Pace & { endedAt: number })[] = [];
  for (const run of runs) {
    const next = listTimes(schedule, schedule.next(run.tick), { most: limit })[limit - 1];
    const endedAt = endOf(run);
    if (next === undefined || endedAt <= schedule.dueAt(next)) {
      late.length = 0;
      continue;
    }
    const allowedMs = schedule.movedAt(next) - schedule.movedAt(run.tick);
    // businessDays moves the four times of Easter to Tuesday. They run in a row, and have one day together.
    if (allowedMs === 0) continue;
    // A run of 8 minutes that first waits 5 for a mutex needs 13. The wait for a job in spec.after does not count: an hourly job that
    // starts 50 minutes late and works for 20 always ends after its next time, and keeps up all the same.
    const before = spec.after === undefined ? late.at(-limit) : undefined;
    const turnAt = Math.max(before?.endedAt ?? Infinity, schedule.dueAt(run.tick));
    late.push({ neededMs: endedAt - Math.min(turnAt, run.startedAt), allowedMs, endedAt });
  }
  return late;
}

/** The longest run does not count in the sum, because it may have hung once, or have waited for the end of an outage. */
function losesTime(paces: readonly Pace[]): boolean {
  const lost = paces.map(({ neededMs, allowedMs }) => neededMs - allowedMs);
  const longRuns = lost.filter((ms) => ms > 0).length;
  return longRuns >= LONG_RUNS && sum(lost) - Math.max(...lost) > ROUNDING_MS;
}

const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0);
