import { useEffect, useState } from "preact/hooks";
import type { LockedCronJob } from "../../api/types.ts";
import { messageOf } from "../../base/text.ts";
import { backfillRequested, repeatsOf, repeatText } from "../../client/requests/backfill.ts";
import { MANY_TIMES, timesIn, type Times } from "../../client/requests/manual-runs.ts";
import { knownLedger } from "../../client/view/requests.ts";
import { Refusal } from "../../domain/manual/change.ts";
import { useCluster } from "../cluster/cluster.ts";
import { timeText } from "../parts/time.tsx";
import { Check, TimeField } from "./fields.tsx";
import { Question } from "./question.tsx";
import { changing, newId, tryOut } from "./steps.ts";
import { objectKey } from "../../kube/resources.ts";
import { dueUpTo } from "../../client/view/moved.ts";
import { readAllowed, type Readable } from "../../client/records.ts";
import { StillOpen } from "../requests/notes.tsx";
import { historyIn } from "../cluster/histories.ts";

interface Props {
  object: LockedCronJob;
  /** The first and the last scheduled time, ms. */
  from: number;
  to: number;
}

const WITHOUT_HISTORY =
  "You may not read the history, so the page cannot tell what has succeeded before.";

export function RunAgain({ object, ...given }: Props) {
  const { client, now } = useCluster();
  const [records, setRecords] = useState<Readable>();
  const [failure, setFailure] = useState<string>();
  useEffect(() => {
    readAllowed(client, object, historyIn).then(setRecords, (error: unknown) =>
      setFailure(messageOf(error)),
    );
  }, []);
  const [id] = useState(newId);
  const [from, setFrom] = useState<number | undefined>(given.from);
  const [to, setTo] = useState<number | undefined>(given.to);
  const [isAtOnce, setAtOnce] = useState(false);
  const latest = Math.max(now.peek(), dueUpTo(object, now.peek()));
  const isComplete = from !== undefined && to !== undefined;
  const policy = isAtOnce ? "Allow" : "Forbid";
  const changeOf = (seen: Readable) => {
    const range = { from: from ?? NaN, to: to ?? NaN };
    const { asked, ...change } = backfillRequested(seen, { id, ...range, policy }, now.peek());
    const { past } = seen;
    const repeats = asked && past && repeatsOf({ ...seen, ledger: knownLedger(seen), past }, asked);
    // The history may have a time that the present schedule lacks.
    const times = timesIn(seen.object, range.from, range.to) ?? {
      first: range.from,
      last: range.from,
      count: 1,
    };
    return { ...change, repeats, text: whichText(times, isAtOnce) };
  };
  const {
    text,
    repeats: shown,
    refusal,
  } = records && isComplete ? tryOut(() => changeOf(records)) : {};
  const request = changing(client, object, async (newest) => {
    const { repeats, ...change } = changeOf(await readAllowed(client, newest, historyIn));
    if (repeats && shown && repeats.succeeded > shown.succeeded) {
      throw new Refusal(
        "A run of these times has succeeded since this dialog was opened, so nothing is requested. Close it, and look at the runs again.",
      );
    }
    return change;
  });
  return (
    <Question
      title={`Run ${objectKey(object)} again`}
      verb="Run again"
      object={object}
      request={id}
      steps={records === undefined ? [] : [request]}
      refusal={failure ?? refusal}
    >
      {(records ?? failure) === undefined && <p class="quiet">Reading its runs…</p>}
      {text !== undefined && (
        <p>
          {text} <strong>{shown ? repeatText(shown) : WITHOUT_HISTORY}</strong>
        </p>
      )}
      <StillOpen objects={[object]} />
      <TimeField label="First time" at={from} change={setFrom} max={latest} isRequired />
      <TimeField label="Last time" at={to} change={setTo} max={latest} isRequired />
      <Check label="Start at once, beside active runs" isOn={isAtOnce} change={setAtOnce} />
    </Question>
  );
}

function whichText({ first, last, count }: Times, isAtOnce: boolean): string {
  if (count === 1) {
    const wait = isAtOnce ? "" : " It waits until no other run is active.";
    return `The run of ${timeText(first)} starts again.${wait}`;
  }
  const many = count === MANY_TIMES ? `${MANY_TIMES} or more` : count;
  const order = isAtOnce ? "" : " They run one after the other.";
  return `${many} runs start again, from ${timeText(first)} to ${timeText(last)}.${order}`;
}
