/** One run: what happened to it, its log, and the events of its Job and pods. */
import type { LockedCronJob } from "../../api/types.ts";
import { foldTries } from "../../client/facts/tries.ts";
import { RunActions } from "../actions/actions.tsx";
import { useCluster } from "../cluster/cluster.ts";
import { Mark } from "../parts/mark.tsx";
import { Time } from "../parts/time.tsx";
import { idOf, jobWithLog, type Run } from "../runs/runs.ts";
import { useRuns } from "../runs/use-runs.ts";
import { Why } from "../why/why.tsx";
import { durationText } from "./duration.ts";
import { Events } from "./events.tsx";
import { LogSystemLink } from "./log-system.tsx";
import { Log, shownSource } from "./log.tsx";
import { isPending } from "../why/pods.ts";
import { TryLinks } from "./try-links.tsx";
import { useWatchedJob } from "./watch-job.ts";
import { toJob } from "../address.ts";
import { repairOf } from "../runs/failures.ts";
import { isBroken, labelOf } from "../runs/run.ts";

export function OneRun({ object, run }: { object: LockedCronJob; run: Run }) {
  const { now, unknownSince } = useCluster();
  const runs = useRuns(object);
  const { namespace, name } = object.metadata;
  const job = jobWithLog(run);
  const watched = useWatchedJob(namespace, job);
  const found = watched && { pods: watched.pods.value, warnings: watched.warnings.value };
  const waits = found !== undefined && isPending(found, job ?? "", now.value);
  const mayHaveEnded = run.state === "Running" && unknownSince(namespace) !== undefined;
  const took = waits || mayHaveEnded ? undefined : durationText(run, runs, now.value);
  const shown = watched && shownSource(object, watched);
  const repair = repairOf(runs, run);
  const pod = found?.pods.find(({ metadata }) => metadata.name === shown?.pod);
  return (
    <article class="run card">
      <Neighbours object={object} runs={runs} id={idOf(run)} />
      <h1>
        <Mark state={run.state} /> <a href={toJob(object.metadata)}>{name}</a>,{" "}
        <Time at={run.tick} of={object} />
      </h1>
      {repair !== undefined && (
        <p role="status">
          <Mark state={repair.state} />{" "}
          <a href={toJob(object.metadata, idOf(repair))}>
            <strong>Newer result: {labelOf(repair)}</strong>
          </a>
        </p>
      )}
      <Why object={object} run={run} found={found} pod={pod}>
        {took !== undefined && <p>{took}</p>}
        <div class={isBroken(run) || run.state === "Running" ? "offers own" : "offers"}>
          {repair === undefined && <RunActions object={object} run={run} />}
          <LogSystemLink object={object} run={run} />
        </div>
        <TryLinks object={object} runs={runs} run={run} />
      </Why>
      {job !== undefined && watched !== undefined && (
        <>
          <h2>Log</h2>
          <Log key={job} object={object} job={job} run={run} watched={watched} />
          <h2>Events</h2>
          <Events events={watched.events.value} job={job} error={watched.eventsError.value} />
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
  const begun = foldTries(runs, ({ state }) => state).filter(({ run }) => run.state !== "Planned");
  const at = begun.findLastIndex(({ tries }) => tries.some((one) => idOf(one) === id));
  const link = (run: Run | undefined, text: string) =>
    run !== undefined && (
      <a href={toJob(object.metadata, idOf(run))}>
        <Mark state={run.state} /> {text}: <Time at={run.tick} of={object} />
      </a>
    );
  return (
    <nav class="neighbours" aria-label="Other runs">
      {at > 0 && link(begun[at - 1]?.run, "Run before")}
      {at >= 0 && link(begun[at + 1]?.run, "Run after")}
    </nav>
  );
}
