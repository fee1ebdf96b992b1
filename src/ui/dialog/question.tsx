/** Each action asks once, in a dialog that says what it will do. Then the dialog says what happened. */
import { signal } from "@preact/signals";
import { createContext, type ComponentChildren, type VNode } from "preact";
import { useContext, useEffect, useId, useLayoutEffect, useMemo, useRef } from "preact/hooks";
import { newsText } from "../../client/requests/news.ts";
import { useCluster } from "../cluster/cluster.ts";
import { Absence } from "../cluster/connection.tsx";
import { Refused } from "../requests/notes.tsx";
import { tree } from "../tree.ts";
import { Repeats, useConsent } from "./consent.tsx";
import { Result } from "./result.tsx";
import { Opened, snapshotOf } from "./state.ts";
import { useSubmission, type Request } from "./submission.ts";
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

export function OpenQuestion(): VNode | null {
  const [cluster, question] = [useCluster(), asked.value];
  const seenOf = useMemo(() => question && snapshotOf(cluster), [question]);
  return seenOf ? <Opened.Provider value={seenOf}>{question}</Opened.Provider> : null;
}

/** A choice between two questions, which stands at the top of both. */
export const QuestionOption = createContext<ComponentChildren>(null);

interface QuestionProps extends Request {
  /** On the button that starts it. */
  verb: string;
  /** On the button that closes it instead. */
  dismissal?: string;
  /** Why it cannot be done with what the person has entered. */
  refusal?: string | undefined;
  /** What it may do twice, as far as the page knows. The person has to agree to that. A step may find more. */
  repeats?: readonly string[] | undefined;
}

export function Question(props: QuestionProps) {
  const { verb, steps, refusal, children } = props;
  const dialog = useRef<HTMLDialogElement>(null);
  const consent = useConsent(props.repeats);
  const isWanted = (): boolean => dialog.current?.open === true;
  const { sent, news, submit, ...ways } = useSubmission(props, consent, isWanted);
  const [id, option] = [useId(), useContext(QuestionOption)];
  // A retry learns the name of its Job only when it is sent.
  const { title, object, job = props.job, request, children: typed } = sent?.request ?? props;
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
    submit();
  };
  return (
    <dialog ref={dialog} class="question" aria-labelledby={id} onKeyDown={keepInside} onClose={end}>
      <h2 id={id}>{title}</h2>
      {object !== undefined && <Absence objects={[object]} />}
      {sent?.progress.failed.some(({ again }) => again) && <fieldset disabled>{typed}</fieldset>}
      {sent === undefined ? (
        <form onSubmit={start} onInput={consent.forget}>
          {option}
          {children}
          {news.length > 0 && (
            <p class="wrong" role="alert">
              {newsText(news)}
            </p>
          )}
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
              {news.length > 0 ? `${verb} anyway` : verb}
            </button>
            <button type="button" onClick={close}>
              {props.dismissal ?? "Cancel"}
            </button>
          </p>
        </form>
      ) : (
        <Result progress={sent.progress} run={run} close={close} {...ways}>
          {sent.lastWord && <p role="status">{sent.lastWord}</p>}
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
