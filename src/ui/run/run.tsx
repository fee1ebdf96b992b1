/** One run: what happened to it, its log, and the events of its Job and pods. */
import { useEffect, useMemo } from "preact/hooks";
import type { LockedCronJob } from "../../api/types.ts";
import { RunActions } from "../actions/actions.tsx";
import { useCluster } from "../cluster/cluster.ts";
import { Mark } from "../parts/mark.tsx";
import { Time } from "../parts/time.tsx";
import { idOf, jobWithLog, type Run } from "../runs/runs.ts";
import { useRuns } from "../runs/use-runs.ts";
import { Why } from "../why/why.tsx";
import { durationText } from "./duration.ts";
import { Events } from "./events.tsx";
import { Log } from "./log.tsx";
import { watchJob } from "./watch-job.ts";
import { toJob } from "../address.ts";

export function OneRun({ object, run }: { object: LockedCronJob; run: Run }) {
  const { client, now } = useCluster();
  const runs = useRuns(object);
  const { namespace, name } = object.metadata;
  const job = jobWithLog(run);
  const watched = useMemo(
    () => (job === undefined ? undefined : watchJob(client, namespace, job)),
    [client, namespace, job],
  );
  useEffect(() => watched?.close, [watched]);
  const found = watched && { pods: watched.pods.value, warnings: watched.warnings.value };
  const took = durationText(run, runs, now.value);
  return (
    <article class="run">
      <Neighbours object={object} runs={runs} id={idOf(run)} />
      <h1>
        <Mark state={run.state} /> <a href={toJob(object.metadata)}>{name}</a>,{" "}
        <Time at={run.tick} />
      </h1>
      <Why object={object} run={run} found={found} />
      {took !== undefined && <p>{took}</p>}
      <RunActions object={object} run={run} />
      {job !== undefined && watched !== undefined && (
        <>
          <h2>Log</h2>
          <Log key={job} object={object} job={job} run={run} watched={watched} />
          <h2>Events</h2>
          <Events events={watched.events.value} job={job} isForbidden={watched.hidesEvents.value} />
        </>
      )}
    </article>
  );
}

function Neighbours({
  object,
  runs,
  id,
}: {
  object: LockedCronJob;
  runs: readonly Run[];
  id: string;
}) {
  const begun = runs.filter(({ state }) => state !== "Planned");
  const at = begun.findLastIndex((one) => idOf(one) === id);
  const link = (run: Run | undefined, text: string) =>
    run !== undefined && (
      <a href={toJob(object.metadata, idOf(run))}>
        <Mark state={run.state} /> {text}: <Time at={run.tick} />
      </a>
    );
  return (
    <nav class="neighbours" aria-label="Other runs">
      {at > 0 && link(begun[at - 1], "Run before")}
      {at >= 0 && link(begun[at + 1], "Run after")}
    </nav>
  );
}
