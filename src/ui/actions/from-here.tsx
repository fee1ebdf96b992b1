/** The dialog of a retry with the jobs after it. It shows the plan before anything is requested. */
import { useState } from "preact/hooks";
import type { LockedCronJob } from "../../api/types.ts";
import { objectKey } from "../../kube/resources.ts";
import { useCluster } from "../cluster/cluster.ts";
import { Question } from "../dialog/question.tsx";
import { newId } from "../dialog/steps.ts";
import type { Batch } from "./batches.ts";
import { requestRerun, retryFromHere } from "./rerun.ts";
import { Stages, useRerun } from "./stages.tsx";

export function FromHere({ object, ticks }: { object: LockedCronJob; ticks: Batch }) {
  const { client, now } = useCluster();
  const [id] = useState(newId);
  const planned = useRerun(retryFromHere(object, ticks, id));
  const { plan, refusal } = planned;
  return (
    <Question
      title={`Retry ${objectKey(object)}`}
      verb="Retry"
      object={object}
      request={id}
      steps={plan === undefined ? [] : [requestRerun(client, plan, () => now.peek())]}
      refusal={refusal}
      repeats={plan?.change.question?.repeats}
    >
      <Stages {...planned} />
    </Question>
  );
}
