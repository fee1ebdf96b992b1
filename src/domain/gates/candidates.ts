/** The next run of each source. */
import type { RunSource } from "../../api/status.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { backlogOf } from "../ledger/backlog.ts";
import type { Ledger, Run } from "../ledger/ledger.ts";
import { nextBackfill, nextTrigger } from "../ledger/requests-done.ts";
import type { Schedule } from "../schedule/index.ts";
import { catchUpOf } from "./lateness.ts";
import type { Candidate } from "./types.ts";

interface Sources {
  owner: LockedCronJob;
  ledger: Ledger;
  schedule: Schedule;
}

export function scheduledRun(
  { owner, ledger, ...own }: Sources,
  now: number,
): Candidate | undefined {
  const { from, schedule } = backlogOf(ledger, own.schedule);
  const latest = schedule.lastDue(from, now);
  if (latest === null) return undefined;
  const tick = (catchUpOf(owner.spec) === "All" ? schedule.next(from) : null) ?? latest;
  const policy = owner.spec.concurrencyPolicy ?? "Forbid";
  return { source: "Schedule", tick, policy, due: { schedule, from, latest } };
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
    request: { id, kind: "trigger", ...(changes && { changes }) },
  };
}

export function backfilledRun({ owner, ledger, schedule }: Sources): Candidate | undefined {
  const { id = "", next, policy = "Forbid" } = nextBackfill(owner, ledger, schedule) ?? {};
  if (next === undefined) return undefined;
  return { source: "Backfill", tick: next, policy, request: { id, kind: "backfill" } };
}

export function claimedRun(claim: Run): Candidate {
  const { tick, manual: request } = claim;
  const kind: RunSource = request?.kind === "trigger" ? "Trigger" : "Backfill";
  return { source: request ? kind : "Schedule", tick, policy: "Allow", request, claim };
}
