import { useEffect, useState } from "preact/hooks";
import type { LockedCronJob } from "../../api/types.ts";
import { messageOf } from "../../base/text.ts";
import { backfillRequested, backfillSpan } from "../../client/requests/backfill.ts";
import { MANY_TIMES, timesIn, type Times } from "../../client/facts/schedule.ts";
import { shownJobTime } from "../../client/time/local.ts";
import { harmlessText } from "../../client/requests/repeat-warnings.ts";
import { questionOfRuns } from "../../client/requests/runs-question.ts";
import { useCluster } from "../cluster/cluster.ts";
import { Check, TimeField, TimeHint } from "../dialog/fields.tsx";
import { LateStart } from "./late-start.tsx";
import { Question } from "../dialog/question.tsx";
import { changing, newId, tryOut } from "../dialog/steps.ts";
import { objectKey } from "../../kube/resources.ts";
import { dueUpTo } from "../../client/facts/moved.ts";
import { readAllowed, withBackfillFacts } from "../../client/cluster/records.ts";
import type { Readable } from "../../client/facts/records.ts";
import { periodText } from "../books/texts.ts";
import { StillOpen } from "../requests/notes.tsx";
import { historyIn } from "../cluster/histories.ts";
import { fieldTime } from "../dialog/times.ts";

interface Props {
  object: LockedCronJob;
  /** The first and the last scheduled time, ms. */
  from?: number;
  to?: number;
}

const LABELS = { from: "First time", to: "Last time" };

export function Backfill({ object, ...given }: Props) {
  const { client, now } = useCluster();
  const [records, setRecords] = useState<Readable>();
  const [failure, setFailure] = useState<string>();
  const read = async (job: LockedCronJob): Promise<Readable> =>
    withBackfillFacts(client, await readAllowed(client, job, historyIn), historyIn);
  useEffect(() => {
    read(object).then(setRecords, (error: unknown) => setFailure(messageOf(error)));
  }, []);
  const [id] = useState(newId);
  const [from, setFrom] = useState(given.from ? fieldTime(object, given.from) : "");
  const [to, setTo] = useState(given.to ? fieldTime(object, given.to) : "");
  const [isAtOnce, setAtOnce] = useState(false);
  // So `today` stays the day that the dialog has shown.
  const [openedAt] = useState(now.peek());
  const isComplete = from !== "" && to !== "";
  const policy = isAtOnce ? "Allow" : "Forbid";
  const changeOf = (seen: Readable) => {
    const span = backfillSpan(seen, { from, to }, openedAt, LABELS);
    const range = { ...span, to: Math.min(span.to, dueUpTo(seen.object, openedAt)) };
    const change = backfillRequested(seen, { id, ...range, policy }, now.peek());
    const repeats = seen.past && change.repeats;
    // The history may have a time that the present schedule lacks.
    const times = timesIn(seen.object, range.from, range.to) ?? {
      first: range.from,
      last: range.from,
      count: 1,
    };
    const question = questionOfRuns(seen, change);
    return {
      ...change,
      repeats,
      question,
      tick: times.first,
      text: whichText(object, times, isAtOnce),
    };
  };
  const {
    text,
    tick,
    repeats: shown,
    question,
    refusal,
  } = records && isComplete ? tryOut(() => changeOf(records)) : {};
  const request = changing(client, object, async (newest) => changeOf(await read(newest)));
  return (
    <Question
      title={`Backfill ${objectKey(object)}`}
      verb="Backfill"
      object={object}
      request={id}
      steps={records === undefined ? [] : [request]}
      refusal={failure ?? refusal}
      repeats={question?.repeats}
    >
      {(records ?? failure) === undefined && <p class="quiet">Reading its runs…</p>}
      {text !== undefined && (
        <p>
          {text} {shown && <strong>{harmlessText(shown)}</strong>}
        </p>
      )}
      {shown && (
        <p class="chosen-times">
          {periodText(object, [{ tick: shown.last, previous: shown.begin }])}
        </p>
      )}
      <LateStart object={object} tick={tick} />
      <StillOpen objects={[object]} />
      <TimeField label={LABELS.from} text={from} change={setFrom} isRequired />
      <TimeField label={LABELS.to} text={to} change={setTo} isRequired />
      <TimeHint objects={[object]} />
      <Check label="Start at once, beside active runs" isOn={isAtOnce} change={setAtOnce} />
    </Question>
  );
}

function whichText(
  object: LockedCronJob,
  { first, last, count }: Times,
  isAtOnce: boolean,
): string {
  if (count === 1) {
    const wait = isAtOnce ? "" : " It waits until no other run is active.";
    return `The run of ${shownJobTime(object, first)} starts again.${wait}`;
  }
  const many = count === MANY_TIMES ? `${MANY_TIMES} or more` : count;
  const order = isAtOnce ? "" : " They run one after the other.";
  return `${many} runs start again, from ${shownJobTime(object, first)} to ${shownJobTime(object, last)}.${order}`;
}
