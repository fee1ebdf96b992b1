import { useState } from "preact/hooks";
import type { LockedCronJob } from "../../api/types.ts";
import { hasSeveralPauses, ownPauses } from "../../client/facts/pauses.ts";
import { isEndedBy, resumed } from "../../client/requests/resume.ts";
import { isNote, NOTE_FORM, suspended } from "../../client/requests/suspend.ts";
import { readWindow, refuseSeveralWindows } from "../../client/time/window.ts";
import { isPaused } from "../../domain/suspend/pause.ts";
import { clockOf } from "../../client/time/local.ts";
import { refusalOf } from "../../domain/requests/change.ts";
import { stillRunning } from "../../client/advice/fleet.ts";
import { refuseBesideCronJob } from "../../client/cluster/ask.ts";
import { useCluster } from "../cluster/cluster.ts";
import { useNote } from "../login/note.ts";
import { StillOpen } from "../requests/notes.tsx";
import { surroundingsIn } from "../runs/surroundings.ts";
import { Preview, TimeField, TimeHint } from "../dialog/fields.tsx";
import { Question } from "../dialog/question.tsx";
import { useAllCurrent } from "../dialog/state.ts";
import { changing, newId } from "../dialog/steps.ts";
import { objectKey } from "../../kube/resources.ts";
import { followersOf } from "../cluster/followers.ts";

interface Props {
  objects: readonly LockedCronJob[];
  /** They are what a filter shows, and not one job by its name. */
  isBulk?: boolean;
}

const FIELDS = { from: "From", until: "Until" };

export function Suspend({ objects: opened, isBulk = false }: Props) {
  const objects = useAllCurrent(opened);
  const [id] = useState(newId);
  const cluster = useCluster();
  const { client, now, jobs } = cluster;
  const [from, setFrom] = useState("");
  const [until, setUntil] = useState("");
  const [note, setNote] = useNote(`Suspend ${nameOf(objects)}`);
  const texts = { from: from || undefined, until: until || undefined };
  const namespaces = Map.groupBy(
    jobs.found.value.objects.values(),
    (job) => job.metadata.namespace,
  );
  const changeOf = (object: LockedCronJob, at = now.peek()) => {
    const window = readWindow(texts, clockOf(object, at), FIELDS);
    const wanted = { ...window, note, isBulk, id };
    const neighbors = namespaces.get(object.metadata.namespace);
    return suspended(object, wanted, at, surroundingsIn(cluster, object), neighbors);
  };
  const mistake = refusalOf(() => {
    const clocks = objects.map((object) => clockOf(object, now.peek()));
    for (const clock of clocks) readWindow(texts, clock, FIELDS);
    refuseSeveralWindows(texts, clocks, FIELDS);
  });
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
          <strong>These jobs wait meanwhile, and so do their dependent jobs:</strong>{" "}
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
        <input
          autofocus
          value={note}
          onInput={({ currentTarget }) => setNote(currentTarget.value)}
        />
      </label>
      <TimeField label="From (optional)" text={from} change={setFrom} />
      <TimeField label="Until (optional)" text={until} change={setUntil} />
      <TimeHint objects={objects} />
      {mistake === undefined && <Preview objects={objects} changeOf={changeOf} />}
    </Question>
  );
}

/** The notes by which a person can choose what to end. Empty stands for none. */
export function notesToResume({ objects, isBulk }: Props, now: number): string[] {
  const notes = objects.flatMap((object) => [
    ...ownPauses({ object }, now)
      .filter(({ scope }) => !isBulk || scope === "Selection")
      .map(({ note = "" }) => note),
    ...(!isBulk && isPaused(object.spec, object.status) ? [""] : []),
  ]);
  return [...new Set(notes)];
}

export function Resume({
  objects: opened,
  isBulk = false,
  note: given,
}: Props & { note?: string | undefined }) {
  const objects = useAllCurrent(opened);
  const [id] = useState(newId);
  const cluster = useCluster();
  const { client, now } = cluster;
  const notes = notesToResume({ objects, isBulk }, now.peek());
  const mustChoose = isBulk || objects.some((object) => hasSeveralPauses({ object }, now.peek()));
  // A pause that another person adds must not take the place of the one that the dialog was opened for.
  const [[first]] = useState(notes);
  const [picked, setNote] = useState(given);
  const note = picked ?? (mustChoose || !notes.includes(first ?? "") ? first : undefined);
  const chosen = objects.filter(
    (object) =>
      !isBulk || ownPauses({ object }, now.peek()).some((one) => isEndedBy(one, { note, isBulk })),
  );
  const changeOf = (object: LockedCronJob, at = now.peek()) =>
    resumed(object, { note, isBulk, id }, at, surroundingsIn(cluster, object));
  return (
    <Question
      title={`Resume ${nameOf(chosen)}`}
      verb="Resume"
      steps={chosen.map((object) =>
        changing(client, object, async (newest) => {
          const change = changeOf(newest);
          if (change.body !== undefined && !change.staysPaused)
            await refuseBesideCronJob(client, newest);
          return change;
        }),
      )}
    >
      <p>Scheduled runs start again, unless another pause holds. No run is repeated.</p>
      {notes.length > 1 && (
        <label>
          End the pause with the note
          <select value={note} onChange={({ currentTarget }) => setNote(currentTarget.value)}>
            {notes.map((one) => (
              <option key={one} value={one}>
                {one || "(no note)"}
              </option>
            ))}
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
