import { useState } from "preact/hooks";
import type { LockedCronJob } from "../../api/types.ts";
import { backfillRequested } from "../../client/requests/backfill.ts";
import { MANY_TIMES, timesIn, type Times } from "../../client/requests/manual-runs.ts";
import { useCluster } from "../cluster/cluster.ts";
import { timeText } from "../parts/time.tsx";
import { Check, TimeField } from "./fields.tsx";
import { Question } from "./question.tsx";
import { changing, newId, tryOut } from "./steps.ts";
import { objectKey } from "../../kube/resources.ts";
import { dueUpTo } from "../../client/view/moved.ts";
import { useRecords } from "../runs/use-runs.ts";

interface Props {
  object: LockedCronJob;
  /** The first and the last scheduled time, ms. */
  from: number;
  to: number;
}

export function RunAgain({ object, ...given }: Props) {
  const { client, now } = useCluster();
  const { ledger } = useRecords(object);
  const [id] = useState(newId);
  const [from, setFrom] = useState<number | undefined>(given.from);
  const [to, setTo] = useState<number | undefined>(given.to);
  const [isAtOnce, setAtOnce] = useState(false);
  const latest = Math.max(now.peek(), dueUpTo(object, now.peek()));
  const isComplete = from !== undefined && to !== undefined;
  const policy = isAtOnce ? "Allow" : "Forbid";
  const changeOf = (newest: LockedCronJob) => {
    const range = { from: from ?? NaN, to: to ?? NaN };
    const change = backfillRequested(
      { object: newest, ledger },
      { id, ...range, policy },
      now.peek(),
    );
    return { ...change, text: whichText(timesIn(newest, range.from, range.to), isAtOnce) };
  };
  const { text, refusal } = isComplete ? tryOut(() => changeOf(object)) : {};
  return (
    <Question
      title={`Run ${objectKey(object)} again`}
      verb="Run again"
      steps={[changing(client, object, changeOf)]}
      refusal={refusal}
    >
      {text !== undefined && <p>{text}</p>}
      <TimeField label="First time" at={from} change={setFrom} max={latest} isRequired />
      <TimeField label="Last time" at={to} change={setTo} max={latest} isRequired />
      <Check label="Start at once, beside active runs" isOn={isAtOnce} change={setAtOnce} />
    </Question>
  );
}

function whichText(times: Times | undefined, isAtOnce: boolean): string {
  if (times === undefined) return "";
  const { first, last, count } = times;
  if (count === 1) {
    const wait = isAtOnce ? "" : " It waits until no other run is active.";
    return `The run of ${timeText(first)} starts again.${wait}`;
  }
  const many = count === MANY_TIMES ? `${MANY_TIMES} or more` : count;
  const order = isAtOnce ? "" : " They run one after the other.";
  return `${many} runs start again, from ${timeText(first)} to ${timeText(last)}, also those that were successful.${order}`;
}
