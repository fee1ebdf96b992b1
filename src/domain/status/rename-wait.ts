/** When the wait of a renamed job becomes a trouble. Pure. */
import { parseTime, rfc3339 } from "../../base/text.ts";
import { dueAfter } from "../ledger/backlog.ts";
import { activeLimit } from "../ledger/ledger.ts";
import { suspensionOf } from "../suspend/suspension.ts";
import { OVERDUE_MS, type RunFacts } from "./overdue.ts";
import { slowAt } from "./problems/slow.ts";
import { no, type Verdict } from "./verdict.ts";

/** The first run that neither the old job nor this one starts, and from when that is a trouble, ms. */
function heldRun(facts: RunFacts): { dueAt: number; at: number } | undefined {
  const { owner, schedule, renameWait, clusterPause, now } = facts;
  const { idleSince, busySince } = renameWait ?? {};
  if (idleSince === undefined || !schedule.ok) return undefined;
  if ((clusterPause ?? suspensionOf(owner, now)) !== undefined) return undefined;
  const from = Math.max(idleSince, parseTime(owner.metadata.creationTimestamp));
  const dueAt = dueAfter(schedule.schedule, schedule.schedule.unmovedAt(from));
  if (dueAt === undefined) return undefined;
  // With Forbid, the run of 03:00 would also have waited for the Job of 02:00 without a rename.
  const isAsked = busySince !== undefined && activeLimit(owner.spec) === 1;
  return { dueAt, at: Math.max(dueAt + OVERDUE_MS, isAsked ? slowAt(owner, busySince) : 0) };
}

/** When time alone changes the answer of `heldByRename`, ms. */
export function nextHoldAt(facts: RunFacts): number {
  const { at = Infinity } = heldRun(facts) ?? {};
  return at > facts.now ? at : Infinity;
}

export function heldByRename(facts: RunFacts): Verdict | undefined {
  const [held, wait] = [heldRun(facts), facts.renameWait];
  if (held === undefined || wait === undefined || held.at > facts.now) return undefined;
  return no(wait.reason, `a run has been due since ${rfc3339(held.dueAt)}, and ${wait.message}`);
}
