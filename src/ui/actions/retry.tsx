import { useMemo, useState } from "preact/hooks";
import type { LockedCronJob } from "../../api/types.ts";
import { CHECK_FIRST, manualWorkText } from "../../client/advice/actions.ts";
import { findPeriodRow } from "../../client/periods/rows.ts";
import { mayHaveFinished } from "../../domain/history/doubt.ts";
import { addRuns } from "../../domain/history/history.ts";
import { runsOfLines } from "../../domain/formats/past-run.ts";
import { Refusal } from "../../domain/requests/change.ts";
import { retryRequested } from "../../client/requests/retry.ts";
import { questionOfRuns } from "../../client/requests/runs-question.ts";
import { rfc3339 } from "../../base/text.ts";
import { readLedger } from "../../client/cluster/ask.ts";
import { withUnrecordedJobs } from "../../client/cluster/records.ts";
import type { Seen } from "../../client/facts/records.ts";
import { isRepeatable, openAt } from "../../domain/ledger/open-times.ts";
import { useCluster } from "../cluster/cluster.ts";
import { useKept } from "../runs/use-kept.ts";
import type { Run } from "../runs/run.ts";
import { runsIn, useRecords } from "../runs/use-runs.ts";
import { Check } from "../dialog/fields.tsx";
import { LateStart } from "./late-start.tsx";
import { Question } from "../dialog/question.tsx";
import { useCurrent } from "../dialog/state.ts";
import { changing, newId, tryOut } from "../dialog/steps.ts";
import { TimeList } from "./time-list.tsx";
import { objectKey } from "../../kube/resources.ts";

interface RunsOfTime {
  runs: Run[];
  /** The Job, or else the time, whose results a person has to check before a retry. */
  inDoubt: string | undefined;
  /** Names the manual run that is the cause of that. */
  manualWork: string | undefined;
}

export function useRunsOfTime(object: LockedCronJob, tick: number): RunsOfTime {
  const [cluster, kept] = [useCluster(), useKept(object)];
  const row = useMemo(() => kept && findPeriodRow(kept, tick, cluster.now.peek()), [kept, tick]);
  const runs = runsIn(cluster, object).filter(
    (run) => run.tick === tick && run.manual !== "trigger",
  );
  const last = runs.at(-1);
  const listed = openAt(useRecords(object).ledger?.openTimes, tick);
  const failed = last?.state === "Failed" && mayHaveFinished(last) ? last.job : undefined;
  const ofRow = row?.state === "InDoubt" ? (last?.job ?? rfc3339(tick)) : undefined;
  const inDoubt =
    failed ?? (listed && !isRepeatable(listed) ? (listed.job ?? rfc3339(tick)) : ofRow);
  return { runs, inDoubt, manualWork: row && manualWorkText(object, row) };
}

export function Retry({ object: given, tick }: { object: LockedCronJob; tick: number }) {
  const object = useCurrent(given);
  const { client, now } = useCluster();
  const [id] = useState(newId);
  const [job, setJob] = useState<string>();
  const { ledger, history } = useRecords(object);
  const { runs, inDoubt, manualWork } = useRunsOfTime(object, tick);
  /** The Job whose results the person has checked. A later one in doubt needs its own check. */
  const [checked, setChecked] = useState<string>();
  const request = { id, run: checked ?? rfc3339(tick), isUnfinished: checked !== undefined };
  const changeOf = ({ object: newest, ledger: itsLedger, unrecorded }: Seen) => {
    if (itsLedger === undefined || history === undefined) {
      throw new Refusal("The page does not know yet whether this run has succeeded.");
    }
    const seen = addRuns(history, ledger?.past?.lines ?? []);
    const { runs } = addRuns(seen, itsLedger.past?.lines ?? []);
    const past = runsOfLines(runs);
    const records = { object: newest, ledger: itsLedger, past, unrecorded };
    const change = retryRequested(records, request, now.peek());
    return { ...change, question: questionOfRuns(records, change) };
  };
  const retry = changing(client, object, async (newest) => {
    const seen = { object: newest, ledger: await readLedger(client, newest) };
    const change = changeOf(await withUnrecordedJobs(client, seen));
    setJob(change.job);
    return change;
  });
  const { notes, question, refusal } = tryOut(() => changeOf({ object, ledger }));
  return (
    <Question
      title={`Retry ${objectKey(object)}`}
      verb="Retry"
      object={object}
      job={job}
      request={id}
      steps={[retry]}
      repeats={question?.repeats}
      refusal={
        inDoubt !== undefined && checked !== inDoubt
          ? `${manualWork ?? "This run is in doubt: its work may be done."} ${CHECK_FIRST}`
          : refusal
      }
    >
      <TimeList object={object} ticks={[tick]} />
      <p>This run starts again for its whole period, with the present Job template.</p>
      <LateStart object={object} tick={tick} />
      <p>
        If an earlier Job started, it may have done a part of its work. Check that repeating it does
        no harm.
      </p>
      {runs.slice(0, -1).some(({ state }) => state === "Succeeded") && (
        <p>
          <strong>An earlier Job of this run has succeeded.</strong>
        </p>
      )}
      {inDoubt !== undefined && (
        <Check
          label="I have checked its results, and its work is not done"
          isOn={checked === inDoubt}
          change={(isOn) => setChecked(isOn ? inDoubt : undefined)}
        />
      )}
      {notes?.map((note) => (
        <p key={note}>{note}</p>
      ))}
    </Question>
  );
}
