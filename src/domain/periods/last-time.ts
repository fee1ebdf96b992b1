/**
 * A program that is told no date reads the clock. This file finds the scheduled time whose work it then does
 * (docs/design/scheduling.md#manual-runs). Pure.
 */
import { Reason } from "../../api/reasons.ts";
import { between, lastOf } from "../ledger/open-times.ts";
import { isDone, outcomeAt } from "../history/outcome.ts";
import { specText } from "../schedule/spec.ts";
import { hasTime } from "../ledger/backlog.ts";
import type { Ledger } from "../formats/ledger.ts";
import { isScheduled } from "../ledger/lines.ts";
import { cursorOfPeriods } from "./cursor-record.ts";
import type { ManualFacts } from "./facts.ts";
import { requestsIn } from "../ledger/request-queue.ts";
import { resultsIn } from "../formats/past-run.ts";

/**
 * The last scheduled time that had come when the run started; undefined if that time is done. Started on Saturday at 09:00, a program
 * bills the same day as at 02:00. Once Sunday 02:00 has come, it bills Sunday, also if that run still waits.
 */
export function lastUndoneTime(facts: ManualFacts, startedAt: number): number | undefined {
  const { owner, ledger, schedule } = facts;
  const past = resultsIn(ledger.past);
  const latest = schedule?.unmovedAt(startedAt) ?? startedAt;
  // After the night has failed, a deploy may create the CronJob again. `lastTick` is then that moment, which is no scheduled time.
  const isLastTickScheduled =
    schedule?.intervalSeconds === null && hasTime(schedule, ledger.lastTick);
  const { at = 0, skipped = 0 } = cursorOfPeriods(ledger);
  // The present schedule lacks the times from before an edit.
  const recorded = [
    isLastTickScheduled ? ledger.lastTick : 0,
    ledger.lastLaunched ?? 0,
    at,
    skipped,
    ...(ledger.carried ?? []),
    ...past.filter(isScheduled).map(({ tick }) => tick),
    ...ledger.runs.filter(({ manual }) => manual === undefined).map(({ tick }) => tick),
    ...between(ledger.openTimes?.ranges, -Infinity, latest).map(lastOf),
  ];
  const added = schedule?.addedSince?.(startedAt) ?? timeAddedSince(ledger, startedAt);
  const newestRecorded = Math.max(
    0,
    ...recorded.filter((tick) => tick <= latest && tick !== added),
  );
  // The run has started at 09:00, and at 09:01 an edit moves the job from 02:00 to 08:00. Until the ledger has that edit, its anchor
  // does not show that the job has never had today's 08:00.
  const applied = ledger.schedule === specText(owner.spec) ? schedule : undefined;
  // A follower has no such anchor for an edit of its origin.
  const until = Math.min(startedAt, (added ?? Infinity) - 1);
  const time = applied?.lastDue(Math.max(newestRecorded, ledger.anchor), until) ?? newestRecorded;
  return time > 0 && !isDone(outcomeAt({ owner, ledger, past }, time)) ? time : undefined;
}

/**
 * A manual run has started at 09:00. At 09:01, an edit, or the backfill that it advises, gives the job today's 08:00, which that program
 * has not billed. The anchor alone does not tell, because a resume moves it too.
 */
export function timeAddedSince(ledger: Ledger, startedAt: number): number | undefined {
  const { editWarning, anchor } = ledger;
  if (editWarning?.reason !== Reason.DateDropped || anchor <= startedAt) return undefined;
  const { tick } = editWarning;
  const first = requestsIn(ledger).find(({ from, to }) => from <= tick && tick <= to);
  return first === undefined || first.at > startedAt ? tick : undefined;
}
