/** Counts where a tape would have decided as the operator has, and where not. */
import { Reason } from "../../../src/api/reasons.ts";
import { spanOf, without, type TimeSpan } from "../../../src/domain/formats/span.ts";
import { namesOnlyDate } from "../../../src/domain/ledger/each-time.ts";
import { findRequest } from "../../../src/domain/ledger/request-queue.ts";
import { spanText } from "../quarter/books/entries.ts";
import type { Cluster, Version } from "./cluster.ts";
import { stateOf, whyNoRetry } from "./rules/cell.ts";
import { obstacleOf } from "./dependents.ts";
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
    const obstacleAt = ({ key, at }: Write, span: TimeSpan, request?: string) =>
      obstacleOf(cluster(), key, at, span, request);

    /** @param other what the tape says, if that is not what the operator has done */
    function tell(
      { key, at }: Write,
      version: Version,
      span: TimeSpan,
      what: string,
      other: string | undefined,
    ): void {
      const is =
        other === undefined
          ? "the same"
          : cluster().differsAt(key, span, version)
            ? "other, near an edit"
            : `UNEXPLAINED ${other}`;
      count(`${what}: ${is}`, at, `${key} ${spanText(span)}`);
    }

    return {
      claimed(write, version, run, span) {
        const { owner, ledger } = write;
        const { tape, unstruck } = version;
        const period = periodAt(tape, span.to);
        const { kind, id = "" } = run.manual ?? {};
        if (owner.spec.after && kind !== "retry")
          tell(write, version, span, "starts of dependent jobs", obstacleAt(write, span, id));
        if (kind === undefined) {
          const isDue = period?.cell.lacks === "Due" && !period.isPassedOn && period.to === span.to;
          const isRight = isDue && (tape.isByDate || isSame(spanOfRun(tape, period), span));
          tell(
            write,
            version,
            span,
            "scheduled runs",
            isRight ? undefined : isDue ? "hours" : "not due",
          );
        } else if (kind === "backfill") {
          const request = findRequest(ledger, id);
          const why =
            request?.kind === "Retry" && request.source !== "Upstream"
              ? periodsIn(tape, span)
                  .map(({ cell }) => whyNoRetry(cell, request.unfinished))
                  .find((one) => one && (one !== "Due" || span.to > ledger.lastTick))
              : undefined;
          tell(
            write,
            version,
            span,
            "requested runs",
            without(span, unstruck[id] ?? []).length > 0 ? "struck" : why,
          );
        }
      },
      missed(write, version, { reason, tick, previous }) {
        if (reason !== Reason.UpstreamFailed && reason !== Reason.UpstreamSkipped) return;
        const period = periodAt(version.tape, tick);
        const span = period ? spanOfRun(version.tape, period) : spanOf({ tick, previous });
        const is = obstacleAt(write, span) ?? "ready";
        tell(
          write,
          version,
          span,
          "misses of dependent jobs",
          is === "ready" || is === "pending" ? is : undefined,
        );
      },
      accepted({ key, at }, _, { kind }, hasSamePeriods) {
        if (kind === "Backfill")
          count(`periods of backfills: ${hasSamePeriods ? "the same" : "other"}`, at, key);
      },
      passed(write, version, { state, id, kind, source }, spans) {
        if (state !== "Open" && state !== "Done") return;
        for (const span of spans) {
          const cells = periodsIn(version.tape, span)
            .map(({ cell }) => cell)
            .toArray();
          const isRefused =
            kind === "Retry" && source !== "Upstream" && cells.some((cell) => whyNoRetry(cell));
          const isLeft =
            isRefused ||
            cells.some(({ lacks }) => lacks === "Due") ||
            obstacleAt(write, span, id) !== undefined;
          tell(
            write,
            version,
            span,
            "times that a request passes",
            isLeft ? undefined : "would run",
          );
        }
      },
    };
  }
  return { counts, notes, count, observerOf };
}
