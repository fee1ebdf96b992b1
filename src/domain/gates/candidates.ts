/** The next run of each source. */
import type { RunSource } from "../../api/status.ts";
import { present } from "../../base/present.ts";
import { dueIn } from "../ledger/backlog.ts";
import { newestReady } from "../after/upstream.ts";
import { activeLimit, MAX_RUNS } from "../ledger/ledger.ts";
import type { Run, Manual } from "../formats/run.ts";
import { manualOfTry } from "../ledger/retries.ts";
import { nextTrigger } from "../requests/taken.ts";
import { pendingBackfills } from "../requests/open.ts";
import type { Schedule } from "../schedule/index.ts";
import { catchUpOf } from "./lateness.ts";
import type { Candidate, GateInput } from "./types.ts";

export type Sources = Pick<GateInput, "owner" | "ledger" | "upstream"> & { schedule: Schedule };

export function scheduledRun(sources: Sources, now: number): Candidate | undefined {
  const { owner, ledger, schedule, upstream } = sources;
  const due = dueIn(ledger, schedule, now);
  if (due === undefined) return undefined;
  // With spec.after, the latest time may never be ready, because the other job is always at work on it.
  const newest = catchUpOf(owner.spec) === "All" ? undefined : newestReady(upstream, due);
  const tick = newest ?? due.schedule.next(due.from) ?? due.latest;
  const policy = owner.spec.concurrencyPolicy ?? "Forbid";
  return { source: "Schedule", tick, policy, limit: activeLimit(owner.spec), due };
}

/** A person wants this run, so it is never skipped for an active one. */
export function triggeredRun(
  { owner, ledger }: Sources,
  now: number,
  trigger = nextTrigger(owner, ledger),
): Candidate | undefined {
  if (trigger === undefined) return undefined;
  const { id, changes } = trigger;
  const { concurrencyPolicy = "Forbid" } = owner.spec;
  const obeyed = concurrencyPolicy === "Skip" ? "Forbid" : concurrencyPolicy;
  return {
    source: "Trigger",
    tick: Math.floor(now / 1000) * 1000,
    policy: trigger.policy === "Override" ? "Allow" : obeyed,
    limit: trigger.policy === "Override" ? MAX_RUNS : activeLimit(owner.spec),
    request: { id, kind: "trigger", ...(changes && { changes }) },
  };
}

/** The next run of each backfill and retry. */
export const backfilledRuns = ({ owner, ledger, schedule }: Sources): Candidate[] =>
  pendingBackfills(owner, ledger, schedule).map(({ id, next, policy }) => {
    const limit = activeLimit(owner.spec, policy);
    return { source: "Backfill", tick: next, policy, limit, request: { id, kind: "backfill" } };
  });

export const backfilledRun = (sources: Sources): Candidate | undefined =>
  backfilledRuns(sources)[0];

/** A try stops no other run, and is not skipped for one. */
export function retriedRuns({ owner, ledger }: Sources): Candidate[] {
  const limit = activeLimit(owner.spec);
  const policy = owner.spec.concurrencyPolicy === "Allow" ? "Allow" : "Forbid";
  return (ledger.retries ?? []).map((retry) => {
    return { source: "Retry", tick: retry.tick, policy, limit, request: manualOfTry(retry), retry };
  });
}

export const sourceOf = (kind: Manual["kind"] | undefined): RunSource =>
  kind === undefined ? "Schedule" : SOURCES[kind];

const SOURCES = { trigger: "Trigger", backfill: "Backfill", retry: "Retry" } as const;

export function claimedRun(claim: Run): Candidate {
  const { tick, manual: request, restarts } = claim;
  const waits = (claim.waiting ?? claim.refusal) !== undefined;
  return {
    source: sourceOf(request?.kind),
    tick,
    policy: "Allow",
    limit: MAX_RUNS,
    request,
    claim,
    ...(waits &&
      request?.kind === "retry" && {
        retry: { id: request.id, tick, at: 0, ...present({ restarts }) },
      }),
  };
}
