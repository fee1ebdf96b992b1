/**
 * Records the time of `@at` as missed if it had passed when the operator first saw the schedule. A job for 02:00 that is deployed at
 * 02:05 gets no run, because times count from the creation. Without the record, nothing would tell a person so.
 */
import { Reason } from "../../api/reasons.ts";
import { rfc3339 } from "../../base/text.ts";
import { hasInheritedTimes } from "../schedule/spec.ts";
import { backlogOf } from "../ledger/backlog.ts";
import type { PolicyInput } from "./types.ts";
import { isOurTurn } from "./timing.ts";
import type { Decision } from "./steps.ts";

export function decidePastTime(known: PolicyInput): Decision | undefined {
  const { input, owner, ledger, schedule, standsBack } = known;
  const [tick] = schedule.listed ?? [];
  if (tick === undefined || hasInheritedTimes(owner.spec)) return undefined;
  const { lastTick, lastSuccess = 0, restore, suspended } = ledger;
  const isPassedOver =
    Math.max(lastTick, lastSuccess) < tick && tick <= backlogOf(ledger, schedule).from;
  // Before a restore the time may have run, and a record would invite a second run.
  if (!isPassedOver || restore !== undefined) return undefined;
  const isPaused =
    suspended === true || input.clusterPause !== undefined || standsBack !== undefined;
  if (isPaused || !isOurTurn(input, `past time ${tick}`)) return undefined;
  const message = `run ${rfc3339(tick)} was missed: that time had passed when the operator first saw the schedule`;
  return { do: "miss", tick, count: 1, reason: Reason.AlreadyPast, message };
}
