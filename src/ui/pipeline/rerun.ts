/** Repeats one scheduled time in a job and in all jobs after it, as `retry --downstream` and `backfill --downstream` do. */
import type { LockedCronJob } from "../../api/types.ts";
import { messageOf, rfc3339 } from "../../base/text.ts";
import {
  backfillIn,
  planDownstream,
  stageRequested,
  type Stage,
} from "../../client/requests/downstream.ts";
import {
  backfillAnnotations,
  fromFor,
  refuseStuck,
  refuseToCancel,
} from "../../client/requests/manual-runs.ts";
import { retryRequested } from "../../client/requests/retry.ts";
import type { Records } from "../../client/view/may-have-run.ts";
import { namesAfter } from "../../domain/after/graph.ts";
import { ticksFrom } from "../../domain/ledger/ledger.ts";
import { isStopped } from "../../domain/suspend/pause.ts";
import { Refusal, type Change } from "../../domain/manual/change.ts";
import { backfillOf, type Backfill } from "../../domain/manual/manual.ts";
import { withReference } from "../../domain/takeover/reference.ts";
import { resources } from "../../kube/kinds.ts";
import type { KubeClient } from "../../kube/verbs.ts";
import { changing } from "../actions/steps.ts";
import { readRecords } from "./records.ts";
import { withBackfillCursor } from "../../client/view/backfill-cursor.ts";
import { nameOf, successesOf } from "../../client/view/stage.ts";

export interface Wanted {
  readonly object: LockedCronJob;
  readonly tick: number;
  /** The person has seen the run fail. It is then refused if it has succeeded since. */
  readonly isRetry: boolean;
  readonly id: string;
}

export interface Rerun extends Wanted {
  /** The jobs that have times to run, in the order of their requests. */
  readonly stages: readonly Stage[];
  /** The stages that get no request; see startsByItself. */
  readonly waiting: readonly string[];
  /** Jobs outside the plan that a stage waits for, and whose run of this time has not succeeded. */
  readonly obstacles: readonly string[];
}

function backfillAt(object: LockedCronJob): Backfill | undefined {
  const parsed = backfillOf(object);
  return parsed?.ok === true ? parsed.value : undefined;
}

function firstChange(records: Records, { id, tick, isRetry }: Wanted, now: number): Change {
  const { object } = records;
  if (backfillAt(object)?.id === id) return { text: "requested already" };
  if (isRetry) return retryRequested(records, { id, run: rfc3339(tick), hasDownstream: true }, now);
  refuseStuck(object);
  refuseToCancel(withBackfillCursor(records), id, now);
  // The plan checks the time. backfillRequested would refuse one that is inherited from a trigger.
  const annotations = backfillAnnotations({
    id,
    from: fromFor(object, tick),
    to: tick,
    policy: "Forbid",
  });
  return { text: "backfill requested", body: { annotations, isExact: true } };
}

/** Reads everything anew, because the page of a phone may be hours behind. @throws Refusal */
export async function planRerun(client: KubeClient, wanted: Wanted, now: number): Promise<Rerun> {
  const { namespace, name } = wanted.object.metadata;
  const { items } = await client.list(resources.lockedCronJobs, { namespace });
  const objects = items.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  async function recordsOf(job: string): Promise<Records> {
    const object = objects.find(({ metadata }) => metadata.name === job);
    if (object === undefined) throw new Refusal(`${job} was deleted`);
    return readRecords(client, withReference(object));
  }
  const first = await recordsOf(name);
  // Without a change, the first job has its request already.
  const backfill = backfillIn(firstChange(first, wanted, now)) ?? backfillAt(first.object);
  const pipeline = { objects, recordsOf, hasDownstream: true };
  const all = backfill === undefined ? [] : await planDownstream(first, backfill, pipeline, now);
  const stages = all.filter(({ times }) => times.length > 0);
  if (backfill === undefined || stages.length === 0)
    throw new Refusal(`${name} has no such scheduled time any more`);
  const obstacles: string[] = [];
  for (const job of new Set(stages.flatMap(({ records }) => namesAfter(records.object.spec)))) {
    if (stages.some((stage) => nameOf(stage) === job)) continue;
    const last = (await recordsOf(job)).past.findLast(({ tick }) => tick === wanted.tick);
    if (last !== undefined && last.outcome !== "Succeeded") obstacles.push(job);
  }
  const waiting = stages
    .slice(1)
    .filter((stage) => startsByItself(stage, stages, now))
    .map(nameOf);
  return { ...wanted, id: backfill.id, stages, waiting, obstacles };
}

/** Its scheduled run still waits, and no old success could start it. It may then start before the last request, and the plan still holds. */
function startsByItself(
  { records: { object, ledger }, times, upstream }: Stage,
  all: readonly Stage[],
  now: number,
): boolean {
  const before = all.filter((stage) => upstream.some(({ name }) => name === nameOf(stage)));
  const isOpen = times.length === 1 && Math.min(...times) > ticksFrom(ledger);
  return (
    isOpen && !isStopped(object, ledger, now) && before.every((stage) => successesOf(stage) === 0)
  );
}

/** What a person agrees to: the times of a job, and the runs that they have had. */
function termsOf(stage: Stage): string {
  const {
    records: { past, ledger },
    times,
  } = stage;
  const tokens = [...past, ...ledger.runs]
    .filter(({ tick }) => times.includes(tick))
    .map(({ token = 0 }) => token);
  return [nameOf(stage), Math.max(0, ...tokens), ...times].join();
}

/**
 * After a failure, a second call adds the requests that are missing.
 * @param shown the plan that the person has confirmed
 * @returns what happened
 */
export async function requestRerun(client: KubeClient, shown: Rerun, now: number): Promise<string> {
  const { id, stages, waiting } = await planRerun(client, shown, now);
  const agreed = new Set(shown.stages.map(termsOf));
  const missing = stages.filter((stage) => {
    const { object, ledger } = stage.records;
    if (backfillAt(object)?.id === (stage.servedBy ?? id) || waiting.includes(nameOf(stage)))
      return false;
    // A run that was shown as waiting needs a request only if it has given up since.
    const hasGivenUp = Math.max(...stage.times) <= ticksFrom(ledger) && agreed.has(termsOf(stage));
    return hasGivenUp || !shown.waiting.includes(nameOf(stage));
  });
  function refuseChanged(stage: Stage): void {
    if (agreed.has(termsOf(stage))) return;
    throw new Refusal(
      `The runs of ${nameOf(stage)} have changed since this plan was made. Close it, and look at them again.`,
    );
  }
  async function changeOf(stage: Stage, newest: LockedCronJob): Promise<Change> {
    const records = await readRecords(client, newest);
    refuseChanged({ ...stage, records });
    // A run that has started by itself since the plan was shown has a new result, too.
    const { upstream } = shown.stages.find((one) => nameOf(one) === nameOf(stage)) ?? stage;
    if (stage !== stages[0])
      return stageRequested(newest, { ...stage, records, upstream }, id, now);
    const change = firstChange(records, { ...shown, id }, now);
    if ((backfillIn(change) ?? backfillAt(newest))?.id === id) return change;
    throw new Refusal("Another person has just requested this run");
  }
  for (const stage of missing) refuseChanged(stage);
  // ORDER: a job before those after it. They wait only for a backfill that they can see.
  for (const [index, stage] of missing.entries()) {
    const seen = stage === stages[0] ? shown.object : stage.records.object;
    const request = changing(client, seen, (newest) => changeOf(stage, newest));
    await request().catch((error: unknown) => {
      const left = missing.slice(index).map(nameOf).join(", ");
      throw new Error(`${messageOf(error)}\nStill to request: ${left}.`, { cause: error });
    });
  }
  return `The runs are requested. The operator does the rest, so you can close the page.`;
}
