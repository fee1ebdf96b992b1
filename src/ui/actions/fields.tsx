/** What people enter in the dialogs. */
import type { LockedCronJob } from "../../api/types.ts";
import type { Change } from "../../domain/manual/change.ts";
import { timeText } from "../parts/time.tsx";
import { tryOut } from "./steps.ts";
import { fieldTime, timeOfField } from "./times.ts";
import { objectKey } from "../../kube/resources.ts";

interface TimeFieldProps {
  label: string;
  /** ms; undefined: empty. */
  at: number | undefined;
  change: (at: number | undefined) => void;
  min?: number;
  max?: number;
  isRequired?: boolean;
}

/** On the clock of the reader. When that is set back, two times have the same text, so the browser cannot compare them. */
export function TimeField({ label, at, change, min, max, isRequired }: TimeFieldProps) {
  const isEarly = at !== undefined && min !== undefined && at < min;
  const isLate = at !== undefined && max !== undefined && at > max;
  const problem = isEarly
    ? `Choose a time after ${timeText(min)}.`
    : isLate
      ? `Choose a time before ${timeText(max)}.`
      : "";
  return (
    <label>
      {label}
      <input
        type="datetime-local"
        step="1"
        required={isRequired}
        value={fieldTime(at)}
        ref={(field) => field?.setCustomValidity(problem)}
        onInput={({ currentTarget }) => change(timeOfField(currentTarget.value))}
      />
    </label>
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
  changeOf: (object: LockedCronJob) => Change;
}

/** What each LockedCronJob will be after the change. */
export function Preview({ objects, changeOf }: PreviewProps) {
  return (
    <>
      <p>Afterwards:</p>
      <ul class="said">
        {objects.map((object) => {
          const { text, refusal } = tryOut(() => changeOf(object));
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
