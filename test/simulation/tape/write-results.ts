/** Gives a tape the results of one write, in the form in which its step has handed them in. No earlier result is read. */
import { Reason } from "../../../src/api/reasons.ts";
import type { PastRun } from "../../../src/domain/formats/past-run.ts";
import { overlaps, spanOfEqual } from "../../../src/domain/formats/span.ts";
import { mayHaveSucceeded } from "../../../src/domain/history/outcome.ts";
import { namesDate } from "../../../src/domain/ledger/each-time.ts";
import {
  endOf,
  hasStarted,
  isOfUnknownWork,
  isResolution,
  passesPeriodOn,
} from "../../../src/domain/ledger/lines.ts";
import { isOfTrigger } from "../../../src/domain/ledger/retries.ts";
import { isExternal, kindOfRun } from "../../../src/domain/ledger/run-kind.ts";
import { SECOND_RUN } from "../../../src/domain/periods/open-times/skips.ts";
import { isManual } from "../../../src/domain/schedule/spec.ts";
import { localDate, runsAtMostDaily } from "../../../src/domain/schedule/units.ts";
import { atWork } from "./cluster.ts";
import { withManualRun, workByClock } from "./rules/manual.ts";
import { duePeriods, periodAt, spanOfRun } from "./rules/periods.ts";
import { factOf, withRunResult } from "./rules/results.ts";
import { withSkip } from "./rules/times.ts";
import { book, change, cutDue, cutUpTo, place, type Step } from "./step.ts";

/** The date or the interval that a manual run has got. */
function toldIn(
  { cluster, key, version, owner, dates }: Step,
  result: PastRun,
): string | undefined {
  const schedule = cluster.timesOf(key, version);
  const isDated =
    !isExternal(result) &&
    namesDate(owner.spec) &&
    schedule &&
    runsAtMostDaily(schedule, result.tick);
  const told = result.requested?.date ?? (isDated ? dates.get(result.job ?? "") : undefined);
  const isInstant = told?.includes("T") && !told.includes("/");
  return isInstant && schedule ? localDate(schedule, Date.parse(told!)) : told;
}

function bookManualRun(step: Step, result: PastRun): void {
  if (!mayHaveSucceeded(result) || isOfUnknownWork(result)) return;
  cutDue(step);
  const { tape, byClock: fixed } = step.version;
  const [told, byClock] = [
    toldIn(step, result),
    fixed?.[result.tick] ?? workByClock(tape, result.tick),
  ];
  const next = withManualRun(tape, step.owner.spec, {
    told,
    byClock,
    hasSucceeded: result.outcome === "Succeeded",
  });
  if (told === undefined && byClock && next !== tape) book(step, byClock, "Clock", undefined, next);
  else change(step, { tape: next });
}

/** One result stands for the times that were missed together. They are the newest due ones that no run has. */
function bookMissed(step: Step, result: PastRun): void {
  const { tick, count = 1, spanFrom = Infinity } = result;
  const last = place(step, result);
  step.observer.missed(step, result);
  const { tape } = step.version;
  if (passesPeriodOn(result))
    return change(step, { tape: withSkip(tape, periodAt(tape, last.to) ?? last) });
  const busy = atWork(step.ledger);
  const earlier = duePeriods(tape)
    .filter((one) => one.to <= last.to && !busy.some((span) => overlaps(span, one)))
    .filter(({ to }, index, all) => index >= all.length - count || to > spanFrom)
    .map((one) => spanOfRun(tape, one));
  for (const span of [...earlier, last])
    book(step, span, factOf(step.owner, result), { token: step.ledger.token, endedAt: tick });
}

/** The tape has its own rule for what a restore holds back, except for a claim whose POST may have arrived. */
function bookLost(step: Step, { tick }: PastRun): void {
  cutUpTo(step, tick);
  const claim = step.before?.runs.find((run) => run.tick === tick && !run.manual);
  const goesOn = step.ledger.runs.some(({ runId, ended }) => runId === claim?.runId && !ended);
  if (claim && !goesOn && periodAt(step.version.tape, tick)?.cell.lacks === "Due")
    book(step, place(step, claim), "MayHaveRun");
}

/** These come from today's rules for an edit, in whose place the tape has its own. */
const isOfTodaysEdit = ({ reason, requested }: PastRun): boolean =>
  reason === Reason.ScheduleChanged || requested?.note === SECOND_RUN;

export function bookResult(step: Step, result: PastRun): void {
  const { owner, ledger, before, former } = step;
  const { job, token = ledger.token, spanFrom, count = 1 } = result;
  const run = [...(before?.runs ?? []), ...former.runs].find(({ jobName }) => jobName === job);
  const [fact, stamp] = [factOf(owner, result), { token, endedAt: endOf(result) }];
  const { ended = [] } = step.version;
  if (isResolution(result)) {
    const last = place(step, result);
    const isWide = spanFrom !== undefined || count > 1;
    const { from } = isWide ? spanOfEqual({ previous: spanFrom, ...result }) : last;
    // The person has seen the span in whole seconds.
    return book(step, { from: from - (from % 1000), to: last.to }, fact, stamp);
  }
  if (ended.includes(job ?? "")) return change(step, { ended: ended.filter((one) => one !== job) });
  const isTriggered = kindOfRun(result) === "trigger" || isOfTrigger(run?.manual);
  if (isTriggered && !isManual(owner.spec)) return bookManualRun(step, result);
  if (hasStarted(result)) {
    const span = place(step, { previous: run?.previous, ...result }, job);
    return book(step, span, fact, stamp, withRunResult(step.version.tape, span, fact, stamp));
  }
  const isLost =
    result.reason === Reason.Restored || (result.reason === Reason.MayHaveRun && ledger.restore);
  if (isLost) return bookLost(step, result);
  // A run that a request never starts changes nothing.
  if (job === undefined && !isOfTodaysEdit(result)) bookMissed(step, result);
}
