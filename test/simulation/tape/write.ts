/** Gives a tape what one write of its ledger had in hand: the schedule, the results, the requests and the claims. */
import type { Run } from "../../../src/domain/formats/run.ts";
import { overlaps, type TimeSpan } from "../../../src/domain/formats/span.ts";
import { namesOnlyDate } from "../../../src/domain/ledger/each-time.ts";
import { ticksFrom } from "../../../src/domain/ledger/ledger.ts";
import { requestsIn } from "../../../src/domain/ledger/request-queue.ts";
import { newIn } from "../../../src/domain/ledger/results.ts";
import { isOfTrigger } from "../../../src/domain/ledger/retries.ts";
import { isManual } from "../../../src/domain/schedule/spec.ts";
import { atWork, type Cluster, type Version } from "./cluster.ts";
import { withSchedule } from "./edits.ts";
import { withinBounds } from "./rules/bound.ts";
import { workByClock } from "./rules/manual.ts";
import { duePeriods, periodAt, periodsIn } from "./rules/periods.ts";
import { withOwnRun } from "./rules/tape.ts";
import {
  book,
  change,
  cutDue,
  cutUpTo,
  place,
  type Observer,
  type Step,
  type Write,
} from "./step.ts";
import { accept, moveOn } from "./write-requests.ts";
import { bookResult } from "./write-results.ts";

function startManualRun(step: Step, { tick }: { tick: number }): void {
  if (step.version.byClock?.[tick]) return;
  cutDue(step);
  const { tape, byClock } = step.version;
  change(step, { byClock: { ...byClock, [tick]: workByClock(tape, tick) } });
}

function claim(step: Step, run: Run): void {
  if (isOfTrigger(run.manual) && !isManual(step.owner.spec)) return startManualRun(step, run);
  const span = place(step, run, run.jobName);
  step.observer.claimed(step, run, span);
  const { tape, differs } = step.version;
  // A restore has held back hours that were due under an old schedule, and the operator gives them to its next run.
  if (!run.manual && periodsIn(tape, span).some(({ cell }) => cell.maybe === "Run"))
    change(step, { differs: [...differs, span] });
  const own = periodAt(tape, span.to);
  if (own?.isPassedOn && own.to === span.to) change(step, { tape: withOwnRun(tape, own) });
}

/** The operator also moves in its schedule without a result: back to moved times that are still to come, and past the runs of a CronJob. */
function followAnchor(step: Step): void {
  const { cluster, key, owner, ledger, former, version } = step;
  const isEdit = ledger.schedule !== former.schedule;
  if (!isEdit && ledger.anchor < former.anchor)
    change(step, {
      tape: { ...version.tape, anchor: Math.min(ledger.anchor, version.tape.anchor) },
    });
  const decided = isEdit ? ledger.lastTick : ticksFrom(ledger);
  const hasCronJob = owner.spec.cronJobRef ?? cluster.find("cronjobs", key);
  if (!hasCronJob || decided <= ticksFrom(former)) return;
  cutUpTo(step, decided);
  const isOurs = (period: TimeSpan): boolean =>
    ledger.carried?.includes(period.to) === true ||
    [...atWork(ledger), ...version.differs].some((span) => overlaps(span, period));
  for (const period of duePeriods(step.version.tape))
    if (period.to <= decided && !isOurs(period)) book(step, period, "MayHaveRun");
}

export function withWrite(
  cluster: Cluster,
  base: Version,
  write: Write,
  observer: Observer,
): Version {
  const { ledger, before, owner } = write;
  const former = before?.owner === ledger.owner ? before : base.ledger;
  const tape = { ...base.tape, isByDate: namesOnlyDate(owner.spec) };
  const version = withSchedule(cluster, { ...base, tape }, write);
  const step: Step = { ...write, cluster, observer, former, version };
  for (const result of newIn(former.past, ledger.past)) bookResult(step, result);
  for (const job of ledger.externalJobs ?? []) if (!job.ended) startManualRun(step, job);
  for (const request of requestsIn(ledger))
    if (!(request.id in base.unstruck)) accept(step, request);
  for (const run of ledger.runs)
    if (!run.formerOwner && !former.runs.some(({ runId }) => runId === run.runId)) claim(step, run);
  followAnchor(step);
  for (const request of requestsIn(ledger)) moveOn(step, request);
  return { ...step.version, ledger, tape: withinBounds(step.version.tape) };
}
