/** What to do about a run. */
import { Reason } from "../../api/reasons.ts";
import { CHECK_FIRST, manualWorkText, type Action } from "../../client/advice/actions.ts";
import { actionsFor } from "../../client/advice/table.ts";
import { todoOf } from "../../client/text/meaning.ts";
import type { Surroundings } from "../../client/forecast/forecast.ts";
import { withRepairs } from "../../client/view/held-up.ts";
import { waitOf } from "../../client/view/waiting.ts";
import { mayHaveFinished } from "../../domain/history/doubt.ts";
import { hasPendingPod } from "../../client/facts/runs.ts";
import { obstacleOf, type Asked } from "./explain.ts";

/** In place of the manual's advice, which names commands for which the page has buttons. */
const HINTS: Readonly<Record<string, string>> = {
  [Reason.MayHaveRun]: CHECK_FIRST,
  [Reason.Restored]: "For the result, look in the data of the job.",
  [Reason.MayHaveFinished]: CHECK_FIRST,
  [Reason.PausedAfterFailures]: "Fix the cause first.",
  [Reason.NeverStarted]: "Correct the cause. Then retry it.",
  [Reason.PodsPending]:
    "If the Job template is wrong, correct it. Then stop this run, and retry it.",
};

export function adviceFor(asked: Asked & Surroundings): {
  text?: string | undefined;
  actions: readonly Action[];
} {
  const obstacle = obstacleOf(asked);
  if (obstacle !== undefined) return { actions: withRepairs(asked, obstacle, obstacle.actions) };
  const { object, run } = asked;
  const reason = reasonOf(asked);
  // The suspension of a run that was missed may be over.
  const isOld = run.state !== "Planned" && run.state !== "Waiting" && reason === Reason.Suspended;
  if (isOld) return { actions: [] };
  const cause = { ...run, reason, lacks: run.on && waitOf(object, run.job)?.lacks };
  const actions = withRepairs(asked, cause, actionsFor(object, cause));
  const repair = manualWorkText(object, run);
  if (repair !== undefined) return { text: `${repair} ${CHECK_FIRST}`, actions };
  const hasNoJob = ["Waiting", "Missed", "Skipped"].includes(run.state);
  return {
    text: HINTS[reason] ?? (hasNoJob && !actions[0] ? todoOf(reason) : undefined),
    actions,
  };
}

function reasonOf({ object, run, trouble }: Asked): string {
  if (run.state === "Failed" && mayHaveFinished(run)) return Reason.MayHaveFinished;
  if (run.state !== "Running") return run.state === "Succeeded" ? "" : run.reason;
  // The condition is about one of the active runs.
  const isThisOne = trouble !== undefined || object.status?.activeCount === 1;
  const isPending = hasPendingPod(object) && isThisOne;
  return isPending && run.message === undefined ? Reason.PodsPending : "";
}
