/** The dialog of a retry or a backfill with the jobs after it. It shows the plan before anything is requested. */
import { useEffect, useState } from "preact/hooks";
import { briefOf } from "../../client/requests/retry-refusals.ts";
import { nameOf } from "../../client/requests/stage.ts";
import { objectKey } from "../../kube/resources.ts";
import { batchText } from "./batches.ts";
import { LateStart } from "./late-start.tsx";
import { Question } from "../dialog/question.tsx";
import { newId } from "../dialog/steps.ts";
import { useCluster } from "../cluster/cluster.ts";
import { periodText } from "../books/texts.ts";
import { planRerun, requestRerun, timesOf, type Rerun, type Wanted } from "./rerun.ts";
import { warningsOf } from "./rerun-warnings.ts";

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
      steps={plan === undefined ? [] : [requestRerun(client, plan, () => now.peek())]}
      refusal={refusal}
      repeats={plan?.change.question?.repeats}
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
                <div>{periodText(stage.records.object, stage.periods)}</div>
                <div class="warning">{warningsOf(stage, now.peek()).join(" ")}</div>
                <LateStart object={stage.records.object} tick={stage.periods[0]?.tick} />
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
