/** What a dialog shows once it is submitted. */
import type { ComponentChildren, VNode } from "preact";
import type { Progress } from "./steps.ts";

interface ResultProps {
  progress: Progress;
  /** Its address. */
  run: string | undefined;
  close: () => void;
  tryAgain: () => void;
  /** Leaves a request of an earlier dialog in doubt, and shows the form. */
  startOver: (() => void) | undefined;
  children: ComponentChildren;
}

export function Result({
  progress,
  run,
  close,
  tryAgain,
  startOver,
  children,
}: ResultProps): VNode {
  const { count, done, failed } = progress;
  const open = count - done.length - failed.length;
  const canRepeat = open === 0 && failed.some(({ again }) => again);
  return (
    <>
      <div role="status">
        {count > 1 && (
          <p>
            {done.length} of {count} handled{failed.length > 0 && `, ${failed.length} not`}
            {open > 0 && ". Closing stops the rest."}
          </p>
        )}
        {open > 0 && <progress max={count} value={count - open} aria-label="Progress" />}
      </div>
      <ul class="said">
        {failed.map(({ text }, i) => (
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
        {canRepeat && (
          <button type="button" class="main" onClick={tryAgain}>
            Try again
          </button>
        )}
        {canRepeat && startOver && (
          <button type="button" onClick={startOver}>
            Make another request
          </button>
        )}
        <button ref={focus} type="button" onClick={close}>
          {open > 0 ? "Stop" : "Close"}
        </button>
      </p>
    </>
  );
}

const focus = (element: HTMLElement | null): void => element?.focus();
