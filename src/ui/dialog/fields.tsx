/** What people enter in the dialogs. */
import type { LockedCronJob } from "../../api/types.ts";
import { timeZoneOf } from "../../client/time/local.ts";
import type { Change } from "../../domain/requests/change.ts";
import { useCluster } from "../cluster/cluster.ts";
import { tryOut } from "./steps.ts";
import { MAX_NOTE } from "../../domain/requests/queued-request.ts";
import { objectKey } from "../../kube/resources.ts";

interface TimeFieldProps {
  label: string;
  text: string;
  change: (text: string) => void;
  isRequired?: boolean;
}

/** Takes what the commands take. The browser's calendar beside it writes a day into it. */
export function TimeField({ label, text, change, isRequired }: TimeFieldProps) {
  return (
    <div class="time-field">
      <label>
        {label}
        <input
          required={isRequired}
          value={text}
          autocapitalize="off"
          onInput={({ currentTarget }) => change(currentTarget.value)}
        />
      </label>
      <label class="picker">
        Pick a day
        <input
          type="date"
          onClick={({ currentTarget }) => currentTarget.showPicker()}
          value={/^\d{4}-\d\d-\d\d/.exec(text)?.[0] ?? ""}
          onInput={({ currentTarget }) => change(currentTarget.value)}
        />
      </label>
    </div>
  );
}

export function TimeHint({ objects }: { objects: readonly LockedCronJob[] }) {
  const [zone, ...others] = new Set(objects.map(timeZoneOf));
  return (
    <p class="quiet">
      Write 2027-01, 2027-01-31, 2027-01-31 06:00 or today, in{" "}
      {(others.length === 0 && zone) || "the zone of each job"}. An end includes its whole day or
      month.
    </p>
  );
}

export function Check({ label, isOn, change }: CheckProps) {
  return (
    <label class="check">
      <input
        type="checkbox"
        checked={isOn}
        onChange={({ currentTarget }) => change(currentTarget.checked)}
      />
      {label}
    </label>
  );
}

interface CheckProps {
  label: string;
  isOn: boolean;
  change: (isOn: boolean) => void;
}

interface PreviewProps {
  objects: readonly LockedCronJob[];
  changeOf: (object: LockedCronJob, now: number) => Change;
}

/** The preview of more jobs is computed only every few seconds. */
const FEW = 20;

/** What each LockedCronJob will be after the change. It follows the clock: a late run that starts now may be too late in a second. */
export function Preview({ objects, changeOf }: PreviewProps) {
  const { now } = useCluster();
  const at = objects.length <= FEW ? now.value : now.peek();
  return (
    <>
      <p>Afterwards:</p>
      <ul class="said">
        {objects.map((object) => {
          const { text, refusal } = tryOut(() => changeOf(object, at));
          return (
            <li key={object.metadata.uid} class={refusal === undefined ? undefined : "wrong"}>
              {refusal ?? `${objectKey(object)}: ${text}`}
            </li>
          );
        })}
      </ul>
    </>
  );
}

export const NoteField = ({ note, setNote }: { note: string; setNote: (note: string) => void }) => (
  <label>
    Note, which the history keeps with your name
    <input
      maxLength={MAX_NOTE}
      value={note}
      onInput={({ currentTarget }) => setNote(currentTarget.value.replaceAll(/\p{Cc}/gu, " "))}
    />
  </label>
);
