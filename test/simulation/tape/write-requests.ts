/** Gives a tape the requests that one write accepts, moves on or ends. */
import { periodsIn } from "../../../src/domain/formats/period-ranges.ts";
import type { RunRequest } from "../../../src/domain/formats/request.ts";
import { overlaps, spanOf, type TimeSpan } from "../../../src/domain/formats/span.ts";
import { findRequest, isOpenRequest } from "../../../src/domain/ledger/request-queue.ts";
import { replacedIn, restsOn } from "./rules/needs.ts";
import { periodAt, spanOfRun } from "./rules/periods.ts";
import { accepted, runsOfRange } from "./rules/requests.ts";
import type { Tape } from "./rules/tape.ts";
import { withEarlyTimes } from "./rules/times.ts";
import { book, change, place, type Step } from "./step.ts";

function isPeriodOf(tape: Tape, { from, to }: TimeSpan): boolean {
  const period = periodAt(tape, to);
  return period?.to === to && (period.from === from || spanOfRun(tape, period).from === from);
}

export function accept(step: Step, request: RunRequest): void {
  const { cluster, key, at, ledger } = step;
  const { id, kind, from, to, token = ledger.token } = request;
  const { source } = cluster.sourceOf(key, step.version, at) ?? {};
  if (source) change(step, { tape: withEarlyTimes(step.version.tape, source, from - 1) });
  const known = cluster.withDue(key, step.version, at);
  const asked = periodsIn(request.periods).map((one) =>
    one.tick <= at ? place(step, one) : spanOf(one),
  );
  const own = kind === "Backfill" ? runsOfRange(known, from, Math.min(at, to)) : [];
  const others = [
    ...asked.filter((one) => one.to <= at && !isPeriodOf(known, one)),
    ...own.filter((one) => !asked.some((span) => span.to === one.to)),
  ];
  change(step, { differs: [...step.version.differs, ...others] });
  step.observer.accepted(step, request, others);
  const waiting = accepted(step.version.tape, asked, token) ?? [];
  if (request.unfinished) for (const span of waiting) book(step, span, "Unfinished");
  change(step, { unstruck: { ...step.version.unstruck, [id]: waiting } });
}

/** What a request with `--downstream` leaves without a run may be outdated. */
export function moveOn(step: Step, request: RunRequest): void {
  const { cluster, key, at, ledger } = step;
  const { id, reached = 0 } = request;
  const old = findRequest(step.former, id);
  if (old && !isOpenRequest(old)) return;
  const to = isOpenRequest(request) ? reached : Infinity;
  const started = ledger.runs
    .filter(({ manual, tick }) => manual?.id === id && tick === reached)
    .map(({ tick }) => place(step, { tick, previous: tick - 1 }));
  const left = (step.version.unstruck[id] ?? []).filter(
    (span) =>
      (old?.reached ?? 0) < span.to && span.to <= to && !started.some((one) => overlaps(one, span)),
  );
  if (left.length === 0) return;
  step.observer.passed(step, request, left);
  const reruns = old?.upstream ?? request.upstream ?? [];
  for (const upstream of cluster.upstreamsOf(key, at, id)) {
    const { periods = [] } = reruns.find(({ name }) => upstream.key.endsWith(`/${name}`)) ?? {};
    const replaced = replacedIn(upstream, periodsIn(periods).map(spanOf));
    for (const span of left) if (restsOn(upstream, span, replaced)) book(step, span, "Outdated");
  }
}
