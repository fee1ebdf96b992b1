/**
 * One write of a ledger, and the version that the shadow makes of it. The operator follows today's rules, so a run may have hours that are
 * not whole periods of the tape. It is booked as it has run: by its hours, or by its date if the program goes by that.
 */
import type { LockedCronJob } from "../../../src/api/types.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import type { PastRun } from "../../../src/domain/formats/past-run.ts";
import type { RunPeriod } from "../../../src/domain/formats/period-ranges.ts";
import type { RunRequest } from "../../../src/domain/formats/request.ts";
import type { Run } from "../../../src/domain/formats/run.ts";
import { spanOf, type TimeSpan } from "../../../src/domain/formats/span.ts";
import { findRequest } from "../../../src/domain/ledger/request-queue.ts";
import { isManual } from "../../../src/domain/schedule/spec.ts";
import { localDate } from "../../../src/domain/schedule/units.ts";
import type { Cluster, Version } from "./cluster.ts";
import type { Fact } from "./rules/cell.ts";
import { periodsOfDate } from "./rules/manual.ts";
import { periodAt, spanOfRun, type Period } from "./rules/periods.ts";
import { struck } from "./rules/requests.ts";
import { rhythmOf } from "./rules/rhythm.ts";
import { endOf, record, type Stamp, type Tape } from "./rules/tape.ts";
import { withCuts, withTimes } from "./rules/times.ts";

export interface Write {
  key: string;
  at: number;
  owner: LockedCronJob;
  ledger: Ledger;
  /** What the Ledger object had. */
  before: Ledger | undefined;
  /** The date that each Job has got, by its name. */
  dates: ReadonlyMap<string, string>;
}

/** Hears of the operator's decisions, before the tape has them. */
export interface Observer {
  claimed(step: Step, run: Run, span: TimeSpan): void;
  missed(step: Step, result: PastRun): void;
  /** @param others the periods that only the request has, or only the tape */
  accepted(step: Step, request: RunRequest, others: TimeSpan[]): void;
  /** The request has left these spans without a run. */
  passed(step: Step, request: RunRequest, spans: TimeSpan[]): void;
}

export interface Step extends Write {
  cluster: Cluster;
  observer: Observer;
  /** The ledger that the write continues. */
  former: Ledger;
  /** It changes during the step. */
  version: Version;
}

export function change(step: Step, fields: Partial<Version>): void {
  step.version = { ...step.version, ...fields };
}

export function cutUpTo(step: Step, tick: number): void {
  const { cluster, key, version, at } = step;
  const { source } = cluster.sourceOf(key, version, at) ?? {};
  if (source) change(step, { tape: withTimes(version.tape, source, tick) });
}

export function cutDue(step: Step): void {
  change(step, { tape: step.cluster.withDue(step.key, step.version, step.at) });
}

function periodOfDate(step: Step, tick: number, job: string): Period | undefined {
  const told = step.dates.get(job);
  const own = periodAt(step.version.tape, tick);
  const hasWork = own?.to === tick && !(own.isPassedOn && own.cell.done > 0);
  if (hasWork && (told ?? own.date) === own.date) return own;
  cutDue(step);
  const schedule = step.cluster.timesOf(step.key, step.version);
  const same = periodsOfDate(
    step.version.tape,
    told ?? (schedule ? localDate(schedule, tick) : ""),
  );
  return same.find(({ cell }) => cell.lacks) ?? same.at(-1);
}

/** The span that a time of the operator has on the tape. */
export function place(step: Step, time: RunPeriod, job = ""): TimeSpan {
  const { tick } = time;
  cutUpTo(step, tick);
  const dated = step.version.tape.isByDate && periodOfDate(step, tick, job);
  if (dated) return spanOfRun(step.version.tape, dated);
  const schedule = step.cluster.timesOf(step.key, step.version);
  if (schedule && tick > endOf(step.version.tape)) {
    // Only a job without a schedule gets its times from its runs.
    const isPart = isManual(step.owner.spec) ? undefined : true;
    const cut = {
      ...spanOf(time),
      rhythm: rhythmOf(schedule, tick),
      isPassedOn: isPart,
      isPart,
    } as const;
    change(step, { tape: withCuts(step.version.tape, [cut]) });
  }
  const period = time.previous === undefined ? periodAt(step.version.tape, tick) : undefined;
  const isWhole = period?.to === tick && period.from > -Infinity;
  return isWhole ? spanOfRun(step.version.tape, period) : spanOf(time);
}

/**
 * Records the fact, and strikes its span from the requests that are older than its run.
 * @param tape with the fact, if that takes more than `record`
 */
export function book(step: Step, span: TimeSpan, fact: Fact, stamp?: Stamp, tape?: Tape): void {
  const unstruck = Object.entries(step.version.unstruck).map(([id, waiting]) => {
    const request = findRequest(step.ledger, id);
    const isNewer = (stamp?.token ?? Infinity) > (request?.token ?? request?.acceptedToken ?? 0);
    return [id, isNewer ? struck(waiting, span, fact) : waiting] as const;
  });
  change(step, {
    tape: tape ?? record(step.version.tape, span, fact, stamp),
    unstruck: Object.fromEntries(unstruck),
  });
}
