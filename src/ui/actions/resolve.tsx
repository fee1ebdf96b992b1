/** The dialogs of `confirm` and `skip`: a person's word on scheduled times, without a run. */
import type { VNode } from "preact";
import type { LockedCronJob } from "../../api/types.ts";
import { present } from "../../base/present.ts";
import { confirmRequested } from "../../client/requests/confirm.ts";
import { skippedWorkText, skipRequested, unskipRequested } from "../../client/requests/skip.ts";
import { manualRunsOf, mayRepeatText } from "../../client/periods/manual-runs.ts";
import { runsAtWork } from "../../domain/ledger/retries.ts";
import { Refusal } from "../../domain/requests/change.ts";
import { linesOfTimes } from "../../domain/history/outcome.ts";
import { isUndecided } from "../../domain/requests/resolve.ts";
import { objectKey } from "../../kube/resources.ts";
import { useCluster } from "../cluster/cluster.ts";
import { useTemplate } from "../cluster/use-template.ts";
import { useNote } from "../login/note.ts";
import { useKept } from "../runs/use-kept.ts";
import { namedIn } from "../runs/surroundings.ts";
import { useRecords } from "../runs/use-runs.ts";
import { batchesOf, batchFlags, batchText, tooManyText, type Batch } from "./batches.ts";
import { NoteField } from "../dialog/fields.tsx";
import { askButton, Question } from "../dialog/question.tsx";
import { recording } from "../dialog/recording.ts";
import { useCurrent } from "../dialog/state.ts";
import { newId, type Step } from "../dialog/steps.ts";
import { TimeList } from "./time-list.tsx";

const KINDS = {
  Confirm: {
    verb: "Confirm as done",
    done: "confirmed",
    effect: "Nothing runs. The work counts as done, also for dependent jobs.",
    request: confirmRequested,
  },
  GiveUp: {
    verb: "Skip for good",
    done: "skipped",
    effect:
      "The work stays undone, and the run is no longer open. Dependent jobs treat it as skipped.",
    request: skipRequested,
  },
  Skip: {
    verb: "Skip",
    done: "skipped",
    effect:
      "No Job starts. Jobs that inherit this job's schedule skip it too. You can undo this until the run is due.",
    request: skipRequested,
  },
  Unskip: {
    verb: "Undo skip",
    done: "took back the skip of",
    effect: "The run starts as scheduled.",
    request: unskipRequested,
  },
} as const;
type Kind = keyof typeof KINDS;

interface Props {
  object: LockedCronJob;
  kind: Kind;
  ticks: readonly number[];
  /** In place of `ticks`: the Job of a run that may have finished. */
  job?: string | undefined;
}

export const resolveButton = (
  object: LockedCronJob,
  kind: Kind,
  ticks: readonly number[],
): VNode | false =>
  ticks.length > 0 && askButton(KINDS[kind].verb, <Resolve {...{ object, kind, ticks }} />);

export function Resolve({ object: given, kind, ticks, job }: Props) {
  const object = useCurrent(given);
  const cluster = useCluster();
  const { client, now } = cluster;
  const { ledger } = useRecords(object);
  const kept = useKept(object);
  const spec = { ...object.spec, ...present({ jobTemplate: useTemplate(object) }) };
  const { past = [] } = kept ?? {};
  const ofJob = job && linesOfTimes(object, past).find((line) => line.job === job);
  const [note, setNote] = useNote(`${kind} ${objectKey(object)}`);
  const { verb, done, effect, request } = KINDS[kind];
  const batches = job === undefined ? batchesOf(ledger, ticks) : [[]];
  const stepOf = (batch: Batch): Step => {
    const id = newId();
    return recording(client, object, (records) => {
      const times = job === undefined ? batchFlags(records.ledger, batch) : { run: job };
      const word = { id, note: note.trim() || undefined, isOnlyOpen: true, ...times } as const;
      const change = request(records, word, now.peek(), namedIn(cluster, object));
      if (change.fallsShort && change.body === undefined) throw new Refusal(change.text);
      if (change.body === undefined)
        return { text: "nothing to do, because that is settled already." };
      // The same request gives up a time that has failed since the dialog was opened.
      if (kind === "Skip" && !batch.every((tick) => isUndecided(records.ledger, tick)))
        throw new Refusal(
          `Nothing is skipped, because the schedule has reached ${batchText(object, batch)} meanwhile.`,
        );
      if (runsAtWork(records.ledger).some(({ tick }) => batch.includes(tick)))
        throw new Refusal("One of these runs is active now. Wait for its result, or stop it.");
      if (change.fallsShort) return change;
      return { ...change, text: `${done} ${job ?? batchText(object, batch)}.` };
    });
  };
  return (
    <Question
      title={`${verb}: ${objectKey(object)}`}
      verb={verb}
      object={object}
      steps={batches.map(stepOf)}
      refusal={tooManyText(batches)}
    >
      {job === undefined ? (
        <TimeList object={object} ticks={ticks} />
      ) : (
        <p>
          <strong>Job {job}</strong>
        </p>
      )}
      {ofJob && <TimeList object={object} ticks={[ofJob.tick]} />}
      <p>{effect}</p>
      {kind === "Skip" && <p>{skippedWorkText({ ...object, spec }, Math.max(...ticks))}</p>}
      {kind === "Confirm" &&
        kept &&
        manualRunsOf(kept, ofJob ? [ofJob] : ticks.map((tick) => ({ tick }))).map((run) => (
          <p key={run.job}>
            <strong>{mayRepeatText(kept, run)}</strong>
          </p>
        ))}
      {kind === "Skip" && object.spec.cronJobRef?.fallback && (
        <p>If the operator is down then, cronJobRef.fallback starts the run anyway.</p>
      )}
      {kind !== "Unskip" && <NoteField {...{ note, setNote }} />}
    </Question>
  );
}
