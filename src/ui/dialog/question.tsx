/** Each action asks once, in a dialog that says what it will do. Then the dialog says what happened. */
import { signal } from "@preact/signals";
import { createContext, type ComponentChildren, type VNode } from "preact";
import { useContext, useEffect, useId, useLayoutEffect, useRef, useState } from "preact/hooks";
import type { LockedCronJob } from "../../api/types.ts";
import { Absence } from "../cluster/connection.tsx";
import { Refused } from "../requests/notes.tsx";
import { tree } from "../tree.ts";
import { Repeats, useConsent } from "./consent.tsx";
import { reportFinished } from "./finished.ts";
import { carryOut, type Progress, type Step } from "./steps.ts";
import { toJob } from "../address.ts";

/** Above all views: the object or the run whose button opened it may disappear meanwhile. */
const asked = signal<VNode>();

/** Around the button that opened it. */
let opener: Element | null | undefined;

/** @param question an element that renders a Question */
export function ask(question: VNode): void {
  opener = tree.activeElement?.parentElement;
  asked.value = question;
}

export const askButton = (label: string, question: VNode): VNode => (
  <button type="button" onClick={() => ask(question)}>
    {label}
  </button>
);

/** The browser gives the focus back to the button. After an action, another button may stand in its place. */
function end(): void {
  asked.value = undefined;
  if (opener?.contains(tree.activeElement) !== true) opener?.querySelector("button")?.focus();
}

export const OpenQuestion = () => asked.value ?? null;

/** A choice between two questions, which stands at the top of both. */
export const QuestionOption = createContext<ComponentChildren>(null);

interface QuestionProps {
  title: string;
  /** On the button that starts it. */
  verb: string;
  /** On the button that closes it instead. */
  dismissal?: string;
  steps: readonly Step[];
  /** Follows the last step, unless the person has stopped them. @returns what happened */
  finish?: () => string;
  /** Why it cannot be done with what the person has entered. */
  refusal?: string | undefined;
  object?: LockedCronJob;
  /** The result leads to the run of this Job. */
  job?: string | undefined;
  /** The id of the backfill or retry that it asks for. The result shows if the operator refuses it. */
  request?: string;
  /** What it may do twice, as far as the page knows. The person has to agree to that. A step may find more. */
  repeats?: readonly string[] | undefined;
  children: ComponentChildren;
}

export function Question(props: QuestionProps) {
  const { title, verb, steps, refusal, object, job, request, children } = props;
  const dialog = useRef<HTMLDialogElement>(null);
  const [progress, setProgress] = useState<Progress>();
  const [lastWord, setLastWord] = useState<string>();
  const consent = useConsent(props.repeats);
  const [id, option] = [useId(), useContext(QuestionOption)];
  const run = object && job && toJob(object.metadata, job);
  useLayoutEffect(() => dialog.current?.showModal(), []);
  const close = (): void => dialog.current?.close();
  // The Back button leads to another view.
  useEffect(() => {
    addEventListener("hashchange", close);
    return () => removeEventListener("hashchange", close);
  }, []);
  const start = (event: Event): void => {
    event.preventDefault();
    const tell = (next: Progress): void => {
      setProgress(next);
      if (next.done.length > 0) reportFinished();
    };
    const isWanted = (): boolean => dialog.current?.open === true;
    void carryOut(steps, tell, isWanted, consent.agreed).then((repeats) => {
      if (repeats === undefined) return setLastWord(isWanted() ? props.finish?.() : undefined);
      consent.askAbout(repeats);
      setProgress(undefined);
    });
  };
  return (
    <dialog ref={dialog} class="question" aria-labelledby={id} onKeyDown={keepInside} onClose={end}>
      <h2 id={id}>{title}</h2>
      {object !== undefined && <Absence objects={[object]} />}
      {progress === undefined ? (
        <form onSubmit={start} onInput={consent.forget}>
          {option}
          {children}
          {refusal === undefined && <Repeats consent={consent} />}
          {refusal !== undefined && (
            <p class="wrong" role="alert">
              {refusal}
            </p>
          )}
          <p class="buttons">
            <button
              type="submit"
              class="main"
              disabled={refusal !== undefined || steps.length === 0 || !consent.isGiven}
            >
              {verb}
            </button>
            <button type="button" onClick={close}>
              {props.dismissal ?? "Cancel"}
            </button>
          </p>
        </form>
      ) : (
        <Result progress={progress} run={run} close={close}>
          {lastWord && <p role="status">{lastWord}</p>}
          {object && request && <Refused object={object} id={request} />}
        </Result>
      )}
    </dialog>
  );
}

/** The keys of the page must not work behind the dialog. The Enter key that opened it, and is still held down, does not confirm. */
function keepInside(event: KeyboardEvent): void {
  event.stopPropagation();
  if (event.key === "Enter" && event.repeat) event.preventDefault();
}

interface ResultProps {
  progress: Progress;
  /** Its address. */
  run: string | undefined;
  close: () => void;
  children: ComponentChildren;
}

function Result({ progress, run, close, children }: ResultProps) {
  const { count, done, failed } = progress;
  const open = count - done.length - failed.length;
  return (
    <>
      <div role="status">
        {count > 1 && (
          <p>
            {done.length} of {count} handled{failed.length > 0 && `, ${failed.length} failed`}
            {open > 0 && ". Closing stops the rest."}
          </p>
        )}
        {open > 0 && <progress max={count} value={count - open} aria-label="Progress" />}
      </div>
      <ul class="said">
        {failed.map((text, i) => (
          <li key={i} class="wrong">
            {text}
          </li>
        ))}
        {done.map((text) => (
          <li key={text}>
            {text} {run && <a href={run}>See the run</a>}
          </li>
        ))}
      </ul>
      {children}
      <p class="buttons">
        <button
          ref={focus}
          type="button"

          onClick={close}
        >
          {open > 0 ? "Stop" : "Close"}
        </button>
      </p>
    </>
  );
}

const focus = (element: HTMLElement | null): void => element?.focus();
