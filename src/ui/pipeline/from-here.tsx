/** The dialog of a retry or a backfill with the jobs after it. It shows the plan before anything is requested. */
import { useEffect, useState } from "preact/hooks";
import type { Stage } from "../../client/requests/downstream.ts";
import { briefOf } from "../../client/requests/retry-refusals.ts";
import { hasCalendar, openRuns } from "../../client/view/runs.ts";
import { isStopped } from "../../domain/suspend/pause.ts";
import { objectKey } from "../../kube/resources.ts";
import { batchText } from "../actions/batches.ts";
import { Question } from "../actions/question.tsx";
import { newId } from "../actions/steps.ts";
import { useCluster } from "../cluster/cluster.ts";
import {
  planRerun,
  requestedJobs,
  requestRerun,
  timesOf,
  type Rerun,
  type Wanted,
} from "./rerun.ts";
import { isChosenWithoutCalendar, nameOf, repeatsIn } from "../../client/view/stage.ts";

export function FromHere(wanted: Omit<Wanted, "id">) {
  const { client, now } = useCluster();
  const [id] = useState(newId);
  const [plan, setPlan] = useState<Rerun>();
  const [refusal, setRefusal] = useState<string>();
  const verb = wanted.isRetry ? "Retry" : "Backfill";
  useEffect(() => {
    planRerun(client, { ...wanted, id }, now.peek()).then(setPlan, (error: unknown) =>
      setRefusal(briefOf(error)),
    );
  }, []);
  return (
    <Question
      title={`${verb} ${objectKey(wanted.object)}`}
      verb={verb}
      object={wanted.object}
      request={id}
      steps={plan === undefined ? [] : [() => requestRerun(client, plan, now.peek())]}
      refusal={refusal}
    >
      {plan === undefined ? (
        refusal === undefined && <p class="quiet">Reading the runs of the pipeline…</p>
      ) : (
        <>
          <p>
            These runs start with the present Job templates. Each waits for the new results of the
            jobs before it.
          </p>
          <ol class="stages">
            {plan.stages.map((stage) => (
              <li key={nameOf(stage)}>
                <strong>{nameOf(stage)}</strong>: {batchText(stage.records.object, timesOf(stage))}
                {stage.upstream.length > 0 && (
                  <span class="quiet">
                    , after {stage.upstream.map(({ name }) => name).join(", ")}
                  </span>
                )}
                <div class="warning">{warningsOf(stage, now.peek()).join(" ")}</div>
              </li>
            ))}
          </ol>
          {plan.obstacles.map((name) => (
            <p key={name} class="wrong">
              {name} has not succeeded for this time either. The jobs after it start only if it is
              repaired, too.
            </p>
          ))}
          <p>
            An old run may have done its work, or a part of it. Check that repeating it does no
            harm.
          </p>
        </>
      )}
    </Question>
  );
}

function warningsOf(stage: Stage, now: number): string[] {
  const [{ records }, times] = [stage, timesOf(stage)];
  const { object, ledger } = records;
  const successes = repeatsIn(stage).succeeded;
  return [
    successes > 0 && `${times.length === 1 ? "It" : `${successes} of them`} succeeded before.`,
    openRuns(records).some(({ tick = NaN }) => times.includes(tick)) &&
      "It is active now, and runs again afterwards.",
    requestedJobs(stage).length > 0 && "Another request for it waits already.",
    isStopped(object, ledger, now) && "It runs although the job is suspended.",
    hasCalendar(object) && "A calendar may exclude it.",
    isChosenWithoutCalendar(stage) && "The times are chosen without its calendar.",
  ].filter((text) => typeof text === "string");
}
