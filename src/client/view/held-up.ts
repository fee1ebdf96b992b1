/** The jobs that hold up a problem or a wait of a follower, and their repair in place of advice on the next job up. */
import { Reason } from "../../api/reasons.ts";
import { listOfStatus } from "../../domain/requests/open-times-status.ts";
import type { Action, Cause } from "../advice/actions.ts";
import { repairActions } from "../advice/repairs.ts";
import { afterEdit } from "../advice/table.ts";
import { blockersOf, firstTimesOf, waitingTimes, type Blocker } from "../facts/blockers.ts";
import type { SeenNamed } from "../facts/coming-times.ts";
import type { Seen } from "../facts/records.ts";
import { ProblemReason } from "../../api/problem-reasons.ts";

export interface PipelineFacts extends Seen {
  readonly now: number;
  readonly named?: SeenNamed | undefined;
}

const OF_ONE_TIME: readonly string[] = [
  Reason.UpstreamFailed,
  Reason.UpstreamPending,
  ProblemReason.Missed,
  ProblemReason.LastTimeNotDone,
];

const openTimesOf = ({ object }: Seen): number[] =>
  object.spec.after ? firstTimesOf(listOfStatus(object.status).ranges) : [];

const toRepair = (facts: PipelineFacts, ticks: readonly number[]): readonly Blocker[] =>
  blockersOf(facts, ticks, facts.named, facts.now).toRepair;

export function blockersFor(facts: PipelineFacts, { reason, tick }: Cause): readonly Blocker[] {
  if (reason === ProblemReason.OpenTimes) return toRepair(facts, openTimesOf(facts));
  return toRepair(facts, tick !== undefined && OF_ONE_TIME.includes(reason) ? [tick] : []);
}

/** Of all times that are open or wait. */
export const allBlockers = (facts: PipelineFacts): readonly Blocker[] =>
  toRepair(facts, [...openTimesOf(facts), ...waitingTimes(facts, facts.now)]);

/** @param actions what the status of the follower alone advises */
export function withRepairs(
  facts: PipelineFacts,
  cause: Cause,
  actions: readonly Action[],
): readonly Action[] {
  const blockers = blockersFor(facts, cause);
  if (blockers.length === 0) return [...actions, ...afterEdit(facts, cause.reason)];
  // The missed run was part of a backfill of the whole pipeline.
  const isOfPipeline = actions.some(({ name, words }) => name && words?.includes("--downstream"));
  const first = blockers.map((one) => (isOfPipeline ? { ...one, needsDownstream: true } : one));
  const own = actions
    .filter(({ name }) => name === undefined)
    .map((one) =>
      one.words?.includes("--all") ? { ...one, purpose: `${one.purpose} after that` } : one,
    );
  return [...repairActions(first, facts.now), ...own];
}
