import { useState } from "preact/hooks";
import type { LockedCronJob } from "../../api/types.ts";
import {
  isNote,
  NOTE_FORM,
  resumed,
  suspended,
  suspensionEnd,
} from "../../client/requests/suspend.ts";
import { clockOf } from "../../client/time/local.ts";
import { refusalOf } from "../../domain/requests/change.ts";
import { suspensionOf } from "../../domain/suspend/suspension.ts";
import { stillRunning } from "../../client/advice/fleet.ts";
import { refuseBesideCronJob } from "../../client/cluster/ask.ts";
import { useCluster } from "../cluster/cluster.ts";
import { useNote } from "../login/note.ts";
import { StillOpen } from "../requests/notes.tsx";
import { surroundingsIn } from "../runs/surroundings.ts";
import { Preview, TimeField, TimeHint } from "./fields.tsx";
import { Question } from "./question.tsx";
import { changing, newId } from "./steps.ts";
import { objectKey } from "../../kube/resources.ts";
import { followersOf } from "../pipeline/followers.ts";

interface Props {
  objects: readonly LockedCronJob[];
}

export function Suspend({ objects }: Props) {
  const cluster = useCluster();
  const { client, now, jobs } = cluster;
  const [until, setUntil] = useState("");
  const [note, setNote] = useNote(`Suspend ${nameOf(objects)}`);
  const endFor = (object: LockedCronJob): number =>
    until === "" ? Infinity : suspensionEnd("Until", until, clockOf(object, now.peek()));
  const changeOf = (object: LockedCronJob) =>
    suspended(
      object,
      { until: endFor(object), ...(note !== "" && { note }) },
      now.peek(),
      surroundingsIn(cluster, object),
    );
  const mistake = refusalOf(() => objects.map(endFor));
  const end = until === "" ? "you resume them" : "the end below";
  const followers = followersOf(objects, jobs.found.value.objects.values());
  const elsewhere = stillRunning(objects);
  return (
    <Question
      title={`Suspend ${nameOf(objects)}`}
      verb="Suspend"
      steps={objects.map((object) => changing(client, object, changeOf))}
      refusal={isNote(note) ? mistake : `Note: ${NOTE_FORM}.`}
    >
      <p>Scheduled runs do not start until {end}. Active runs continue.</p>
      <StillOpen objects={objects} />
      {followers.length > 0 && (
        <p>
          <strong>These jobs wait meanwhile, and so do those after them:</strong>{" "}
          {followers.map(objectKey).join(", ")}.
        </p>
      )}
      {elsewhere !== undefined && (
        <p>
          <strong>{elsewhere}</strong> To stop all runs, suspend in each cluster, or set{" "}
          <code>suspend: true</code> in git.
        </p>
      )}
      <label>
        Note (optional)
        <input value={note} onInput={({ currentTarget }) => setNote(currentTarget.value)} />
      </label>
      <TimeField label="Until (optional)" text={until} change={setUntil} />
      <TimeHint objects={objects} />
      {mistake === undefined && <Preview objects={objects} changeOf={changeOf} />}
    </Question>
  );
}

export function Resume({ objects }: Props) {
  const cluster = useCluster();
  const { client, now } = cluster;
  const [note, setNote] = useState<string>();
  const notes = new Set(objects.map((object) => suspensionOf(object, now.peek())?.note));
  const chosen = objects.filter(
    (object) => note === undefined || suspensionOf(object, now.peek())?.note === note,
  );
  const changeOf = (object: LockedCronJob) =>
    resumed(object, { note, id: newId() }, now.peek(), surroundingsIn(cluster, object));
  return (
    <Question
      title={`Resume ${nameOf(chosen)}`}
      verb="Resume"
      steps={chosen.map((object) =>
        changing(client, object, async (newest) => {
          const change = changeOf(newest);
          if (change.body !== undefined) await refuseBesideCronJob(client, newest);
          return change;
        }),
      )}
    >
      <p>Scheduled runs start again. No run is repeated.</p>
      {notes.size > 1 && (
        <label>
          Only those with the note
          <select
            value={note ?? ""}
            onChange={({ currentTarget }) => setNote(currentTarget.value || undefined)}
          >
            <option value="">any, or none</option>
            {[...notes].map((one) => one !== undefined && <option key={one}>{one}</option>)}
          </select>
        </label>
      )}
      <Preview objects={chosen} changeOf={changeOf} />
    </Question>
  );
}

function nameOf(objects: readonly LockedCronJob[]): string {
  const [first] = objects;
  return first !== undefined && objects.length === 1
    ? objectKey(first)
    : `${objects.length} LockedCronJobs`;
}
