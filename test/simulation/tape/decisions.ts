/** Counts where a tape would have decided as the operator has, and where not. */
import { Reason } from "../../../src/api/reasons.ts";
import { spanOf, without, type TimeSpan } from "../../../src/domain/formats/span.ts";
import { namesOnlyDate } from "../../../src/domain/ledger/each-time.ts";
import { findRequest } from "../../../src/domain/ledger/request-queue.ts";
import { spanText } from "../quarter/books/entries.ts";
import type { Cluster } from "./cluster.ts";
import { stateOf, whyNoRetry } from "./rules/cell.ts";
import { progressOf } from "./rules/needs.ts";
import { periodAt, periodsIn, spanOfRun } from "./rules/periods.ts";
import { runsOfRange } from "./rules/requests.ts";
import type { Observer, Write } from "./writes.ts";

const isSame = (a: TimeSpan, b: TimeSpan): boolean => a.from === b.from && a.to === b.to;

export function createComparison() {
  const counts: Record<string, number> = {};
  const notes: { kind: string; at: number; text: string }[] = [];
  function count(kind: string, at: number, text: string): void {
    counts[kind] = (counts[kind] ?? 0) + 1;
    notes.push({ kind, at, text });
  }

  function observerOf(cluster: () => Cluster): Observer {
    const obstacleOf = ({ key, at }: Write, span: TimeSpan, request?: string) =>
      cluster().upstreamsOf(key, at, request).map((one) => progressOf(one, span).is).find((is) => is !== "succeeded");
    return {
      claimed(write, { tape, unstruck }, run, span) {
        const { key, at, owner, ledger } = write;
        const text = `${key} ${spanText(spanOf(run))}`;
        const period = periodAt(tape, span.to);
        const { kind, id = "" } = run.manual ?? {};
        if (owner.spec.after && kind !== "retry") count(`dependent start: ${obstacleOf(write, span, id) ?? "same"}`, at, text);
        if (kind === undefined) {
          const isDue = period?.cell.lacks === "Due" && !period.isPassedOn && period.to === span.to;
          const is = !isDue ? `not due (${period?.isPassedOn ? "passed on" : period && stateOf(period.cell)})` : isSame(spanOfRun(tape, period), spanOf(run)) ? "same" : "other hours";
          count(`scheduled${namesOnlyDate(owner.spec) ? " dated" : ""}: ${is}`, at, text);
        } else if (kind === "backfill") {
          const request = findRequest(ledger, id);
          const why = request?.kind === "Retry" && request.source !== "Upstream" ? periodsIn(tape, span).map(({ cell }) => whyNoRetry(cell, request.unfinished)).find(Boolean) : undefined;
          count(`requested: ${without(span, unstruck[id] ?? []).length > 0 ? "struck" : (why ?? "same")}`, at, text);
        }
      },
      missed(write, { tape }, { reason, tick, previous }) {
        if (reason !== Reason.UpstreamFailed && reason !== Reason.UpstreamSkipped) return;
        const period = periodAt(tape, tick);
        const span = period ? spanOfRun(tape, period) : spanOf({ tick, previous });
        count(`dependent ${reason}: ${obstacleOf(write, span) ?? "ready"}`, write.at, `${write.key} ${spanText(span)}`);
      },
      accepted({ key, at }, { tape }, { kind, from, to }, spans) {
        if (kind !== "Backfill") return;
        const own = runsOfRange(tape, from, Math.min(to, at));
        const past = spans.filter((one) => one.to <= at);
        count(`backfill: ${own.length === past.length && own.every((one, i) => isSame(one, past[i]!)) ? "same" : "other periods"}`, at, `${key} ${own.map(spanText)} / ${past.map(spanText)}`);
      },
      passed({ key, at }, { tape }, request, spans) {
        if (request.state !== "Open" && request.state !== "Done") return;
        for (const span of spans) count(`passed ${request.kind}: ${obstacleOf({key, at} as Write, span, request.id) ?? stateOf(periodAt(tape, span.to)?.cell ?? {done: 0, lacks: "Due"})}`, at, `${key} ${request.id} ${spanText(span)}`);
      },
    };
  }
  return { counts, notes, count, observerOf };
}
