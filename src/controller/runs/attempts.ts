/**
 * What this process knows about its attempts. Memory is enough: an attempt belongs to one process. When that process dies,
 * the others have to prove its death (fence.ts), and its memory would not help them.
 */
import type { Clock } from "../../base/clock.ts";
import { REQUEST_BOUND_MS } from "../../domain/replicas/request-bound.ts";
import type { AttemptBook } from "../context/context.ts";
import type { Members } from "../ports/interfaces.ts";

/**
 * How long attempts are remembered, ms. An old version of the ledger must not make us send them again. One that is
 * still open after so long is sent once more, which is safe: its first POST is past, and its Job still has the finalizer.
 */
const REMEMBER_MS = 3_600_000;

export function createAttemptBook(options: {
  process: string;
  clock: Pick<Clock, "monotonic">;
  members: Pick<Members, "stateOf">;
  /** Default REQUEST_BOUND_MS; shorter only in tests. */
  requestBoundMs?: number | undefined;
}): AttemptBook {
  const requestBoundMs = options.requestBoundMs ?? REQUEST_BOUND_MS;
  const own = new Map<string, { state: "sent" | "answered"; at: number }>();
  let sweptAt = options.clock.monotonic();

  const idOf = (runId: string, n: number): string => `${runId}#${n}`;

  function sweep(now: number): void {
    if (now - sweptAt < REMEMBER_MS / 6) return;
    sweptAt = now;
    for (const [id, { at }] of own) {
      if (now - at > REMEMBER_MS) own.delete(id);
    }
  }

  return {
    sending(runId, n) {
      const now = options.clock.monotonic();
      sweep(now);
      own.set(idOf(runId, n), { state: "sent", at: now });
    },
    answered(runId, n) {
      own.set(idOf(runId, n), { state: "answered", at: options.clock.monotonic() });
    },
    notSent(runId, n) {
      own.delete(idOf(runId, n));
    },
    fateOf(run, attempt) {
      if (attempt.by !== options.process) {
        return options.members.stateOf(attempt.by) === "past" ? "past" : "foreign";
      }
      const known = own.get(idOf(run.runId, attempt.n));
      if (known === undefined) return "unsent";
      if (known.state === "answered") return "past";
      return options.clock.monotonic() - known.at > requestBoundMs ? "past" : "inDoubt";
    },
  };
}
