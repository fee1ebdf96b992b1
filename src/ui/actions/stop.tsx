import type { LockedCronJob } from "../../api/types.ts";
import { stopRequested } from "../../client/requests/stop.ts";
import { readLedger } from "../../client/cluster/ask.ts";
import { useCluster } from "../cluster/cluster.ts";
import { StillOpen } from "../requests/notes.tsx";
import { useRecords } from "../runs/use-runs.ts";
import { Question } from "../dialog/question.tsx";
import { useCurrent } from "../dialog/state.ts";
import { changing, tryOut } from "../dialog/steps.ts";

export function Stop({ object: given, job }: { object: LockedCronJob; job: string }) {
  const object = useCurrent(given);
  const { client, now } = useCluster();
  const { ledger } = useRecords(object);
  const { notes, refusal } = tryOut(() =>
    stopRequested({ object, ledger }, { run: job }, now.peek()),
  );
  const stop = changing(client, object, async (newest) => {
    const seen = { object: newest, ledger: await readLedger(client, newest) };
    return stopRequested(seen, { run: job }, now.peek());
  });
  return (
    <Question
      title={`Stop run ${job}`}
      verb="Stop the run"
      object={object}
      job={job}
      steps={[stop]}
      refusal={refusal}
    >
      <p>This deletes the Job and its pods, with their logs. Save the log first if you need it.</p>
      <p>The run does not start again by itself. {notes?.join(" ")}</p>
      <StillOpen objects={[object]} />
    </Question>
  );
}
