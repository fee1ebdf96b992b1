/** What to do about a run. */
import { commandFor } from "../../api/commands.ts";
import { textOf } from "../../api/reason-texts.ts";
import { Reason } from "../../api/reasons.ts";
import { mayHaveFinished } from "../../domain/history/doubt.ts";
import { conditionOf } from "../../domain/status/condition-of.ts";
import { overdueSince } from "../../client/view/problem.ts";
import type { Asked } from "./explain.ts";

export interface Advice {
  /** Markdown with `code` and no links. */
  readonly text: string;
  /** To paste into a terminal. */
  readonly command?: string;
}

export function adviceFor({ object, run, now, trouble }: Asked): Advice | undefined {
  const { metadata } = object;
  const { state, reason } = run;
  const todo = todoOf(reason);
  if (reason === Reason.MayHaveRun) {
    const text = "Look in the data of the job whether it has run. Then start it, or dismiss it:";
    return { text, command: commandFor(metadata, "restored") };
  }
  if (reason === Reason.Restored) return { text: "For the result, look in the data of the job." };
  if (state === "Failed" && mayHaveFinished(run)) {
    const text =
      "Look in the data of the job. If the work is not done, `lockedcron retry` names the command that repeats it. If it is:";
    return { text, command: commandFor(metadata, "confirm", "--run", run.job ?? "") };
  }
  switch (state) {
    case "Waiting":
      if (overdueSince(object, now) !== undefined) {
        const command = "kubectl get pods -A -l app.kubernetes.io/component=operator";
        return { text: "Ask your administrator whether the operator works:", command };
      }
      // Otherwise, it starts when the run that is in the way has ended.
      return todo === undefined || MEANWHILE.includes(reason) ? undefined : { text: todo };
    case "Planned": {
      if (reason === "") return undefined;
      const text = `${reason === Reason.Suspended ? "" : "Fix the cause. "}To start runs again:`;
      return { text, command: commandFor(metadata, "resume") };
    }
    case "Missed":
    case "Skipped":
      return todo === undefined ? undefined : { text: todo };
    case "Failed":
      return reason === Reason.NeverStarted
        ? { text: "Correct the cause. Then run it again." }
        : undefined;
    case "Running": {
      const ready = conditionOf(object, "Ready");
      // The condition is about one of the active runs.
      const isThisOne = trouble !== undefined || object.status?.activeCount === 1;
      const isPending = ready?.reason === Reason.PodsPending && isThisOne;
      const text =
        "If the Job template is wrong, correct it. Then stop this run, and run it again.";
      return isPending && run.message === undefined ? { text } : undefined;
    }
    case "Succeeded":
    case "Stopped":
      return undefined;
  }
}

const MEANWHILE: readonly string[] = [Reason.MutexBusy, Reason.JobAlreadyActive];

/** The page has no links into the documentation, so what only leads there says nothing. */
function todoOf(reason: string): string | undefined {
  const todo = textOf(reason)?.[1];
  return todo === "Nothing." || todo?.includes("](") === true ? undefined : todo;
}
