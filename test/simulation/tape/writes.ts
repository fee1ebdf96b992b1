/**
 * Gives a tape the claims, the requests and the results of one write. The operator still follows today's rules, so a run may have hours
 * that are not whole periods of the tape. It is then booked as it has run: by its hours, or by its date if the program goes by that.
 */
import { SCHEDULED_DATE_ENV } from "../../../src/api/names.ts";
import { Reason } from "../../../src/api/reasons.ts";
import type { Job, LockedCronJob } from "../../../src/api/types.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import type { PastRun } from "../../../src/domain/formats/past-run.ts";
import {
  periodsIn as periodsOfRanges,
  type RunPeriod,
} from "../../../src/domain/formats/period-ranges.ts";
import type { RunRequest } from "../../../src/domain/formats/request.ts";
import type { Run } from "../../../src/domain/formats/run.ts";
import {
  overlaps,
  parseInterval,
  spanOf,
  spanOfEqual,
  without,
  type TimeSpan,
} from "../../../src/domain/formats/span.ts";
import { mayHaveSucceeded } from "../../../src/domain/history/outcome.ts";
import { namesDate, namesOnlyDate, namesPeriod } from "../../../src/domain/ledger/each-time.ts";
import {
  endOf as endOfRun,
  hasStarted,
  isLostInRestore,
  isOfUnknownWork,
  isResolution,
  passesPeriodOn,
} from "../../../src/domain/ledger/lines.ts";
import { ticksFrom } from "../../../src/domain/ledger/ledger.ts";
import {
  findRequest,
  isOpenRequest,
  requestsIn,
} from "../../../src/domain/ledger/request-queue.ts";
import { newIn } from "../../../src/domain/ledger/results.ts";
import { isOfTrigger } from "../../../src/domain/ledger/retries.ts";
import { isExternal, kindOfRun } from "../../../src/domain/ledger/run-kind.ts";
import { SECOND_RUN } from "../../../src/domain/periods/open-times/skips.ts";
import { isManual } from "../../../src/domain/schedule/spec.ts";
import { localDate, runsAtMostDaily } from "../../../src/domain/schedule/units.ts";
import { atWork, type Cluster, type Version } from "./cluster.ts";
import type { Fact } from "./rules/cell.ts";
import { periodsOfDate, withToldRun, workByClock } from "./rules/manual.ts";
import { restsOn } from "./rules/needs.ts";
import { duePeriods, periodAt, periodsIn, spanOfRun } from "./rules/periods.ts";
import { accepted, runsOfRange, struck } from "./rules/requests.ts";
import { factOf } from "./rules/results.ts";
import { rhythmOf } from "./rules/rhythm.ts";
import { endOf, record, withOwnRun, type Stamp, type Tape } from "./rules/tape.ts";
import { withCuts, withEarlyTimes, withSkip, withTimes } from "./rules/times.ts";
import type { Trace } from "./trace.ts";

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

/** Each gets the version from before the step, with the times up to that of the step. */
export interface Observer {
  claimed(write: Write, version: Version, run: Run, span: TimeSpan): void;
  missed(write: Write, version: Version, result: PastRun): void;
  accepted(write: Write, version: Version, request: RunRequest, isSame: boolean): void;
  /** The request has passed these spans without a run. */
  passed(write: Write, version: Version, request: RunRequest, spans: TimeSpan[]): void;
}

export function variableOf({ spec }: Job, name: string): string | undefined {
  const { template } = spec as {
    template: { spec: { containers: { env?: { name: string; value: string }[] }[] } };
  };
  return template.spec.containers[0]?.env?.findLast((one) => one.name === name)?.value;
}

export function datesOfJobs({ sightings }: Trace): Map<string, string> {
  const dates = new Map<string, string>();
  for (const one of sightings) {
    if (one.is !== "stored" || one.plural !== "jobs" || !one.isNew) continue;
    const date = variableOf(one.object as Job, SCHEDULED_DATE_ENV);
    if (date !== undefined) dates.set(one.object.metadata.name, date);
  }
  return dates;
}

function createStep(cluster: Cluster, start: Version, write: Write, observer: Observer) {
  const { key, at, owner, ledger, dates } = write;
  let version = { ...start, tape: { ...start.tape, isByDate: namesOnlyDate(owner.spec) } as Tape };
  const set = (tape: Tape): void => void (version = { ...version, tape });
  const presentSchedule = () => cluster.timesOf(key, version);

  function cutUpTo(tick: number): void {
    const { source } = cluster.sourceOf(key, version, at) ?? {};
    if (source && tick > endOf(version.tape)) set(withTimes(version.tape, source, tick));
  }

  /** The hours or the date of a time, on the tape. */
  function place(time: RunPeriod, job = ""): TimeSpan {
    const { tick } = time;
    const schedule = presentSchedule();
    cutUpTo(tick);
    if (namesOnlyDate(owner.spec)) {
      const own = periodAt(version.tape, tick);
      const isOwn =
        own?.to === tick &&
        (!own.isPassedOn || own.cell.done === 0) &&
        (dates.get(job) ?? own.date) === own.date;
      if (!isOwn) set(cluster.withDue(key, version, at));
      const date = dates.get(job) ?? (schedule ? localDate(schedule, tick) : "");
      const same = isOwn ? [own] : periodsOfDate(version.tape, date);
      const period = same.find(({ cell }) => cell.lacks) ?? same.at(-1);
      if (period) return spanOfRun(version.tape, period);
    }
    if (tick > endOf(version.tape) && schedule) {
      const isPassedOn = isManual(owner.spec) ? undefined : true;
      set(
        withCuts(version.tape, [
          { ...spanOf(time), rhythm: rhythmOf(schedule, tick), isPassedOn, isPart: isPassedOn },
        ]),
      );
    }
    const period = time.previous === undefined ? periodAt(version.tape, tick) : undefined;
    return period?.to === tick && period.from > -Infinity
      ? spanOfRun(version.tape, period)
      : spanOf(time);
  }

  function book(span: TimeSpan, fact: Fact, stamp?: Stamp): void {
    const isNewer = (id: string): boolean => {
      const { token, acceptedToken = token ?? 0 } = findRequest(ledger, id) ?? {};
      return (stamp?.token ?? Infinity) > (token ?? acceptedToken);
    };
    const entries = Object.entries(version.unstruck).map(([id, left]) => [
      id,
      isNewer(id) ? struck(left, span, fact) : left,
    ]);
    version = {
      ...version,
      tape: record(version.tape, span, fact, stamp),
      unstruck: Object.fromEntries(entries) as Version["unstruck"],
    };
  }

  function bookManual(result: PastRun): void {
    if (!mayHaveSucceeded(result) || isOfUnknownWork(result)) return;
    const [schedule, { spec }] = [presentSchedule(), owner];
    set(cluster.withDue(key, version, at));
    const isDated =
      !isExternal(result) && namesDate(spec) && schedule && runsAtMostDaily(schedule, result.tick);
    const told = result.requested?.date ?? (isDated ? dates.get(result.job ?? "") : undefined);
    const date =
      told?.includes("T") && schedule && !told.includes("/")
        ? localDate(schedule, Date.parse(told))
        : told;
    if (date !== undefined)
      set(withToldRun(version.tape, parseInterval(date) ?? date, result.outcome === "Succeeded"));
    else if (!namesPeriod(spec)) {
      const span = version.byClock?.[result.tick] ?? workByClock(version.tape, result.tick);
      if (span) book(span, "Clock");
    }
  }

  function startManual({ tick }: { tick: number }): void {
    if (version.byClock?.[tick]) return;
    set(cluster.withDue(key, version, at));
    version = {
      ...version,
      byClock: { ...version.byClock, [tick]: workByClock(version.tape, tick) },
    };
  }

  /** The times that were missed together are the newest due ones that no run has. */
  function bookMissed(result: PastRun): void {
    const { tick, count = 1 } = result;
    const last = place(result);
    observer.missed(write, version, result);
    const busy = atWork(ledger);
    const due = duePeriods(version.tape).filter(
      (one) => one.to <= last.to && !busy.some((span) => overlaps(span, one)),
    );
    if (passesPeriodOn(result))
      return set(withSkip(version.tape, periodAt(version.tape, last.to) ?? last));
    for (const span of [
      ...due
        .filter(
          ({ to }, index) => index >= due.length - count || to > (result.spanFrom ?? Infinity),
        )
        .map((one) => spanOfRun(version.tape, one)),
      last,
    ])
      book(span, factOf(owner, result), { token: ledger.token, endedAt: tick });
  }

  function bookResult(result: PastRun): void {
    const { job, token = ledger.token, reason, spanFrom } = result;
    const run = [...(write.before?.runs ?? []), ...start.ledger.runs].find(
      ({ jobName }) => jobName === job,
    );
    const stamp = { token, endedAt: endOfRun(result) };
    const isTriggered = kindOfRun(result) === "trigger" || isOfTrigger(run?.manual);
    if (version.ended?.includes(job ?? "") && !isResolution(result)) {
      version = { ...version, ended: version.ended.filter((one) => one !== job) };
    } else if (isTriggered && !isManual(owner.spec)) bookManual(result);
    else if (isResolution(result)) {
      const last = place(result);
      const isWide = spanFrom !== undefined || (result.count ?? 1) > 1;
      const { from } = isWide ? spanOfEqual({ previous: spanFrom, ...result }) : last;
      book({ from, to: last.to }, factOf(owner, result), stamp);
    } else if (hasStarted(result)) {
      const span = place({ previous: run?.previous, ...result }, job);
      // A program that goes by its date leaves a skipped one to the person who has skipped it.
      const own = periodAt(version.tape, span.to);
      if (namesOnlyDate(owner.spec) && own && span.from < own.from)
        book({ from: span.from, to: own.from }, "Unfinished");
      book(span, factOf(owner, result), stamp);
    } else if (isLostInRestore(reason) && ledger.restore) {
      // The tape has its own rule for these, except for a claim whose POST may have arrived.
      cutUpTo(result.tick);
      const claim = write.before?.runs.find(({ tick, manual }) => tick === result.tick && !manual);
      if (
        claim &&
        !ledger.runs.some(({ runId, ended }) => runId === claim.runId && !ended) &&
        periodAt(version.tape, claim.tick)?.cell.lacks === "Due"
      )
        book(place(claim), "MayHaveRun");
    } else if (
      job === undefined &&
      reason !== Reason.ScheduleChanged &&
      result.requested?.note !== SECOND_RUN
    )
      bookMissed(result);
  }

  function accept(request: RunRequest): void {
    const { id, from, token = ledger.token } = request;
    const { source } = cluster.sourceOf(key, version, at) ?? {};
    if (source) set(withEarlyTimes(version.tape, source, from - 1));
    const known = cluster.withDue(key, version, at);
    const periods = periodsOfRanges(request.periods);
    const asked = periods.map((one) => (one.tick <= at ? place(one) : spanOf(one)));
    const isForeign = ({ from: begin, to }: TimeSpan): boolean => {
      const period = periodAt(known, to);
      return (
        period?.to !== to || (period.from !== begin && spanOfRun(known, period).from !== begin)
      );
    };
    const range =
      request.kind === "Backfill" ? runsOfRange(known, from, Math.min(at, request.to)) : [];
    const others = [
      ...asked.filter((one) => one.to <= at && isForeign(one)),
      ...range.filter((one) => !asked.some(({ to }) => to === one.to)),
    ];
    version = { ...version, differs: [...version.differs, ...others] };
    observer.accepted(write, version, request, others.length === 0);
    const spans = accepted(version.tape, asked, token) ?? [];
    if (request.unfinished) for (const span of spans) book(span, "Unfinished");
    version = { ...version, unstruck: { ...version.unstruck, [id]: spans } };
  }

  /** The request has moved on, or has ended. */
  function progress(request: RunRequest): void {
    const { id, reached = 0 } = request;
    const old = findRequest(start.ledger, id);
    if (old && !isOpenRequest(old)) return;
    const to = isOpenRequest(request) ? reached : Infinity;
    const left = (version.unstruck[id] ?? [])
      .filter((span) => (old?.reached ?? 0) < span.to && span.to <= to)
      .filter(
        (span) =>
          !ledger.runs.some(
            ({ manual, tick }) =>
              manual?.id === id &&
              tick === reached &&
              overlaps(span, place({ tick, previous: tick - 1 })),
          ),
      );
    if (left.length === 0) return;
    observer.passed(write, version, request, left);
    const reruns = old?.upstream ?? request.upstream;
    for (const upstream of reruns ? cluster.upstreamsOf(key, at, id) : []) {
      const asked = reruns?.find(({ name }) => upstream.key.endsWith(`/${name}`))?.periods ?? [];
      const isKept = (span: TimeSpan): boolean =>
        without(span, upstream.unrepeated).length === 0 &&
        !upstream.busy.some((one) => overlaps(one, span)) &&
        periodAt(upstream.tape, span.to)?.cell.lacks === undefined;
      const replaced = periodsOfRanges(asked)
        .map(spanOf)
        .filter((span) => !isKept(span));
      for (const span of left) if (restsOn(upstream, span, replaced)) book(span, "Outdated");
    }
  }

  function claim(run: Run): void {
    if (isOfTrigger(run.manual) && !isManual(owner.spec)) return startManual(run);
    const span = place(run, run.jobName);
    observer.claimed(write, version, run, span);
    if (!run.manual && periodsIn(version.tape, span).some(({ cell }) => cell.maybe === "Run"))
      version = { ...version, differs: [...version.differs, span] };
    const own = periodAt(version.tape, span.to);
    if (own?.isPassedOn && own.to === span.to) set(withOwnRun(version.tape, own));
  }

  /** The operator moves its place in the schedule without a result: to moved times that were due, and past the runs of a CronJob. */
  function followAnchor(former: Ledger): void {
    const { anchor, carried = [] } = ledger;
    if (anchor < former.anchor && ledger.schedule === former.schedule)
      set({ ...version.tape, anchor: Math.min(anchor, version.tape.anchor) });
    const hasCronJob = owner.spec.cronJobRef ?? cluster.find("cronjobs", key);
    const lastTick = ledger.schedule === former.schedule ? ticksFrom(ledger) : ledger.lastTick;
    if (!hasCronJob || lastTick <= ticksFrom(former)) return;
    cutUpTo(lastTick);
    const isOurs = (period: TimeSpan): boolean =>
      carried.includes(period.to) ||
      [...atWork(ledger), ...version.differs].some((span) => overlaps(span, period));
    for (const period of duePeriods(version.tape))
      if (period.to <= lastTick && !isOurs(period)) book(period, "MayHaveRun");
  }

  return {
    followAnchor,
    startManual,
    bookResult,
    accept,
    progress,
    claim,
    change: (to: (one: Version) => Version): Version => (version = to(version)),
  };
}

/** @param edited gives a version the schedule that the ledger has now */
export function withWrite(
  cluster: Cluster,
  base: Version,
  write: Write,
  observer: Observer,
  edited: (version: Version) => Version,
): Version {
  const { ledger, before } = write;
  const step = createStep(cluster, base, write, observer);
  step.change(edited);
  const former = before?.owner === ledger.owner ? before : base.ledger;
  for (const result of newIn(former.past, ledger.past)) step.bookResult(result);
  for (const job of ledger.externalJobs ?? []) if (!job.ended) step.startManual(job);
  const known = (id: string): boolean => id in base.unstruck;
  for (const request of requestsIn(ledger)) if (!known(request.id)) step.accept(request);
  for (const run of ledger.runs)
    if (!run.formerOwner && !former.runs.some(({ runId }) => runId === run.runId)) step.claim(run);
  step.followAnchor(former);
  for (const request of requestsIn(ledger)) step.progress(request);
  return step.change((one) => one);
}
