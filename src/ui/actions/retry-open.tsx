/** Retries one or several open times, alone or with the jobs after this one. */
import type { VNode } from "preact";
import { useMemo, useState } from "preact/hooks";
import type { LockedCronJob } from "../../api/types.ts";
import { namesAfter } from "../../domain/after/graph.ts";
import { periodsToRetry } from "../../domain/requests/open-times.ts";
import { successCheck } from "../../domain/requests/succeeded.ts";
import { objectKey } from "../../kube/resources.ts";
import { useCluster } from "../cluster/cluster.ts";
import { useKept } from "../periods/use-kept.ts";
import { followersOf } from "../pipeline/followers.ts";
import { FromHere } from "../pipeline/from-here.tsx";
import { readRecords } from "../pipeline/records.ts";
import { useRecords } from "../runs/use-runs.ts";
import { batchText, retryBatches, retryOfBatch, tooManyText } from "./batches.ts";
import { TimeList } from "./fields.tsx";
import { askButton, Question } from "./question.tsx";
import { Retry } from "./retry.tsx";
import { changing, newId } from "./steps.ts";

interface Props {
  object: LockedCronJob;
  /** Oldest first. */
  ticks: readonly number[];
}

export function RetryButtons({ object, ticks, verb = "Retry" }: Props & { verb?: string }) {
  const { ledger } = useRecords(object);
  const [tick = 0] = ticks;
  const alone =
    ticks.length === 1 ? (
      <Retry object={object} tick={tick} />
    ) : (
      <RetryOpen {...{ object, ticks }} />
    );
  // Several requests could each repeat the same run of a later job.
  if (retryBatches(ledger, ticks).length > 1) return askButton(verb, alone);
  return <PipelineButtons {...{ object, ticks, verb, alone }} isRetry />;
}

/** For the times that the list of open times has, without those in doubt or under way. */
export function RetryAllButtons({ object }: Pick<Props, "object">) {
  const { ledger } = useRecords(object);
  const ticks = useMemo(
    () =>
      (ledger ? periodsToRetry(object, ledger, { from: -Infinity, to: Infinity }) : []).map(
        ({ tick }) => tick,
      ),
    [object, ledger],
  );
  const verb = ticks.length === 1 ? "Retry" : `Retry all ${ticks.length}`;
  return ticks.length > 0 && <RetryButtons {...{ object, ticks, verb }} />;
}

/** Two buttons if jobs come after this one, and otherwise one. */
export function PipelineButtons({
  verb,
  alone,
  ...wanted
}: Props & { verb: string; alone: VNode; isRetry: boolean }) {
  const { object } = wanted;
  const { objects } = useCluster().jobs.found.value;
  if (followersOf([object], objects.values()).length === 0) return askButton(verb, alone);
  return (
    <>
      {askButton(`${verb} from here`, <FromHere {...wanted} />)}
      {askButton(`${verb}, only ${object.metadata.name}`, alone)}
    </>
  );
}

function RetryOpen({ object, ticks }: Props) {
  const { client, now, jobs } = useCluster();
  const { ledger } = useRecords(object);
  const [id] = useState(newId);
  const batches = retryBatches(ledger, ticks);
  const steps = batches.map((batch, i) =>
    changing(client, object, async (newest) => {
      const change = retryOfBatch(
        await readRecords(client, newest),
        batch,
        { id: i === 0 ? id : `${id}-${i}` },
        now.peek(),
      );
      const text = `retry requested for ${batchText(object, batch)}.`;
      return change.body === undefined ? change : { ...change, text };
    }),
  );
  const kept = useKept(object);
  const succeeded = kept
    ? ticks.map((tick) => ({ tick })).filter(successCheck(object, kept.past)).length
    : 0;
  const earlier = namesAfter(object.spec);
  const later = followersOf([object], jobs.found.value.objects.values()).map(
    ({ metadata }) => metadata.name,
  );
  return (
    <Question
      title={`Retry ${objectKey(object)}`}
      verb="Retry"
      object={object}
      request={id}
      steps={steps}
      refusal={tooManyText(batches)}
    >
      <TimeList object={object} ticks={ticks} />
      <p>
        Each runs with its own period and the present Job template, unless it is done by then. An
        old run may have done a part of its work.
      </p>
      {succeeded > 0 && (
        <p>
          <strong>{succeeded} of them had succeeded before a later run did not.</strong>
        </p>
      )}
      {earlier.length > 0 && (
        <p>A time starts only if {earlier.join(", ")} has succeeded for it.</p>
      )}
      {later.length > 0 && <p>What {later.join(", ")} has missed needs a Retry there.</p>}
    </Question>
  );
}
