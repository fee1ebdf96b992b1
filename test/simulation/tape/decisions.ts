/** Counts where a tape would have decided as the operator has, and where not. Only the books can say which of the two is right. */
import { Reason } from "../../../src/api/reasons.ts";
import type { RunRequest } from "../../../src/domain/formats/request.ts";
import { spanOf, without, type TimeSpan } from "../../../src/domain/formats/span.ts";
import { findRequest } from "../../../src/domain/ledger/request-queue.ts";
import { spanText } from "../quarter/books/entries.ts";
import type { Tell } from "../world/stage.ts";
import { obstacleOf } from "./dependents.ts";
import { whyNoRetry } from "./rules/cell.ts";
import { periodAt, periodsIn, spanOfRun } from "./rules/periods.ts";
import type { Observer, Step } from "./step.ts";

export type Counts = Record<string, number>;

export function count(counts: Counts, name: string): void {
  counts[name] = (counts[name] ?? 0) + 1;
}

/** Why the tape would not give this span a scheduled run. */
function whyNotScheduled({ version: { tape } }: Step, span: TimeSpan): string | undefined {
  const period = periodAt(tape, span.to);
  if (period?.to !== span.to || period.cell.lacks !== "Due" || period.isPassedOn)
    return "it is not due";
  return tape.isByDate || spanOfRun(tape, period).from === span.from
    ? undefined
    : "it has other hours";
}

/** A dependent job's part of `retry --downstream` is judged like a backfill. */
function whyNotRetried(
  { version, ledger }: Step,
  request: Pick<RunRequest, "kind" | "source" | "unfinished"> | undefined,
  span: TimeSpan,
): string | undefined {
  if (request?.kind !== "Retry" || request.source === "Upstream") return undefined;
  // The operator opens the times that an upstream job has missed together without a result. On the tape, they are still due.
  return periodsIn(version.tape, span)
    .map(({ cell }) => whyNoRetry(cell, request.unfinished))
    .find((why) => why && (why !== "Due" || span.to > ledger.lastTick));
}

/** @param tell gets a line for each difference */
export function observerOf(counts: Counts, tell: Tell): Observer {
  /** @param other what the tape says, if that is not what the operator has done */
  function compare(
    { cluster, key, at, version }: Step,
    span: TimeSpan,
    what: string,
    other: string | undefined,
  ): void {
    if (other === undefined) return count(counts, `${what}: the same`);
    const name = `${what}: other${cluster.differsAt(key, span, version) ? ", near an edit" : ""}`;
    count(counts, name);
    tell?.(at, `TAPE ${name}: ${key} ${spanText(span)}: ${other}`);
  }

  return {
    claimed(step, { manual }, span) {
      const { kind, id = "" } = manual ?? {};
      if (step.owner.spec.after && kind !== "retry")
        compare(step, span, "starts of dependent jobs", obstacleOf(step, span, id));
      if (kind === undefined) compare(step, span, "scheduled runs", whyNotScheduled(step, span));
      if (kind !== "backfill") return;
      const isStruck = without(span, step.version.unstruck[id] ?? []).length > 0;
      compare(
        step,
        span,
        "requested runs",
        isStruck ? "it is struck" : whyNotRetried(step, findRequest(step.ledger, id), span),
      );
    },
    missed(step, { reason, tick, previous }) {
      if (reason !== Reason.UpstreamFailed && reason !== Reason.UpstreamSkipped) return;
      const period = periodAt(step.version.tape, tick);
      const span = period ? spanOfRun(step.version.tape, period) : spanOf({ tick, previous });
      const is = obstacleOf(step, span) ?? "succeeded";
      compare(
        step,
        span,
        "misses of dependent jobs",
        is === "succeeded" || is === "pending" ? is : undefined,
      );
    },
    accepted(step, { kind, from, to }, others) {
      const why =
        others.length > 0
          ? `only one of the two has ${others.map(spanText).join(", ")}`
          : undefined;
      if (kind === "Backfill")
        compare(step, others[0] ?? { from, to }, "periods of backfills", why);
    },
    passed(step, request, spans) {
      for (const span of request.state === "Open" || request.state === "Done" ? spans : []) {
        const isDue = periodsIn(step.version.tape, span).some(({ cell }) => cell.lacks === "Due");
        const why =
          isDue ||
          (whyNotRetried(step, { kind: request.kind, source: request.source }, span) ??
            obstacleOf(step, span, request.id));
        compare(step, span, "times that requests leave out", why ? undefined : "it would run");
      }
    },
  };
}
