import type { ComponentChildren } from "preact";
import { useMemo } from "preact/hooks";
import { keyOf } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { duration, span } from "../../base/text.ts";
import { shownJobTime } from "../../client/time/local.ts";
import { objectKey } from "../../kube/resources.ts";
import { setQuery, view, toJob } from "../address.ts";
import { useCluster } from "../cluster/cluster.ts";
import { newestResults } from "../runs/failures.ts";
import { scheduleText } from "../job/schedule.ts";
import { timeText } from "../parts/time.tsx";
import { useNextStep } from "../parts/next-step.ts";
import { labelOf } from "../runs/run.ts";
import { idOf, type Run } from "../runs/runs.ts";
import { useRuns } from "../runs/use-runs.ts";
import { beginRange, chosenRange, extendRange, isInRange, type Range } from "./range.ts";
import type { Row } from "./rows.ts";
import { State } from "./state.tsx";

export function JobRow({ row, cells, index }: { row: Row; cells: number; index: number }) {
  const { key, object } = row;
  // A thousand cells at once would stop the page while it scrolls.
  const hasRuns = useNextStep();
  const schedule = useMemo(() => scheduleText(object), [object]);
  const isOutdated = useCluster().unknownSince(object.metadata.namespace) !== undefined;
  const classes = ["row", row.isFollower && "follower", isOutdated && "outdated"];
  return (
    <div class={classes.filter(Boolean).join(" ")} role="row" aria-rowindex={index + 1}>
      <JobHeader object={object}>
        <span class="schedule">{schedule}</span>
      </JobHeader>
      <State row={row} />

      {hasRuns && <Runs job={key} object={object} count={cells} />}
    </div>
  );
}

/** The newest run that has started or was missed. */
function LastRun({ namespace, runs }: { namespace: string; runs: readonly Run[] }) {
  const cluster = useCluster();
  if (cluster.unknownSince(namespace) !== undefined) return <span class="quiet">unknown</span>;
  const now = cluster.now.value;
  const run = runs.findLast(({ state }) => state !== "Planned" && state !== "Waiting");
  if (run === undefined) return <span class="quiet">None yet</span>;
  const { tick, startedAt = tick, seconds, state } = run;
  // A run that is over counts from its end.
  const at = startedAt + 1_000 * (seconds ?? 0);
  const ago = `${span(Math.max(0, now - at))} ago`;
  const what = state === "Running" ? "Started" : labelOf(run);
  // Most runs succeed. Without the word, the others stand out.
  const isWell = state === "Succeeded";
  return (
    <span class={isWell ? "quiet" : undefined} title={timeText(at)}>
      <span class={isWell ? "unseen" : undefined}>{what} </span>
      {ago}
      {isWell && seconds !== undefined && (
        <>
          , <span class="took">took {duration(1_000 * seconds)}</span>
        </>
      )}
    </span>
  );
}

function Runs({ job, object, count }: { job: string; object: LockedCronJob; count: number }) {
  const runs = useRuns(object, count);
  const open = view.value.query.get("run") ?? "";
  const chosen = open.startsWith(`${job}/`) ? open.slice(job.length + 1) : "";
  const range = chosenRange.value?.job === job ? chosenRange.value : undefined;
  // They are drawn again only if something in this row has changed.
  return useMemo(
    () => (
      <>
        <span class="last" role="cell">
          <LastRun namespace={object.metadata.namespace} runs={runs} />
        </span>
        <span class="cells">
          {newestResults(runs)
            .slice(-count)
            .map((run) => cellOf(run, object, chosen, range))}
        </span>
      </>
    ),
    [runs, count, chosen, range],
  );
}

/** The name, which leads to the job. */
export function JobHeader({
  object,
  children,
}: {
  object: LockedCronJob;
  children?: ComponentChildren;
}) {
  const { namespace, name } = object.metadata;
  return (
    <span class="name" role="rowheader">
      <a href={toJob(object.metadata)} aria-label={keyOf(namespace, name)}>
        <span class="quiet">{namespace}/</span>
        <span class="own">{name}</span>
      </a>
      {children}
    </span>
  );
}

function cellOf(run: Run, object: LockedCronJob, chosen: string, range: Range | undefined) {
  const [id, job] = [idOf(run), objectKey(object)];
  const isOpen = id === chosen;
  return (
    <button
      // It keeps the focus when the run gets its Job.
      key={run.manual === undefined ? run.tick : id}
      type="button"
      class={`cell mark ${run.state}`}
      role="gridcell"
      tabIndex={-1}
      aria-label={`${labelOf(run)}, ${shownJobTime(object, run.tick)}`}
      aria-selected={isOpen || isInRange(range, job, run.tick)}
      onClick={(event) => {
        if (event.shiftKey) return extendRange(job, run.tick, event);
        beginRange(job, run.tick);
        setQuery({ run: isOpen ? "" : `${job}/${id}`, range: "" });
      }}
    />
  );
}
