import { useMemo } from "preact/hooks";
import type { LockedCronJob } from "../../api/types.ts";
import { suspensionOf } from "../../domain/suspension.ts";
import { ago } from "../../domain/text.ts";
import { activeIn, goesOnElsewhere } from "../../domain/view/fleet.ts";
import { setQuery, to, view } from "../address.ts";
import { useCluster } from "../cluster/cluster.ts";
import { timeText } from "../parts/time.tsx";
import { useNextStep } from "../parts/next-step.ts";
import { labelOf } from "../runs/run.ts";
import { idOf, type Run } from "../runs/runs.ts";
import { useRuns } from "../runs/use-runs.ts";
import { beginRange, chosenRange, extendRange, isInRange, type Range } from "./range.ts";
import type { Row } from "./rows.ts";

export function JobRow({ row, cells, index }: { row: Row; cells: number; index: number }) {
  const { key, object, problem } = row;
  // A thousand cells at once would stop the page while it scrolls.
  const hasCells = useNextStep();
  return (
    <div class="row" role="row" aria-rowindex={index + 1}>
      <JobHeader object={object} />
      <State object={object} problem={problem} />
      {hasCells && <Cells job={key} object={object} count={cells} />}
    </div>
  );
}

function Cells({ job, object, count }: { job: string; object: LockedCronJob; count: number }) {
  const runs = useRuns(object, count);
  const open = view.value.query.get("run") ?? "";
  const chosen = open.startsWith(`${job}/`) ? open.slice(job.length + 1) : "";
  const range = chosenRange.value?.job === job ? chosenRange.value : undefined;
  // They are drawn again only if something in this row has changed.
  return useMemo(
    () => (
      <span class="cells">{runs.slice(-count).map((run) => cellOf(run, job, chosen, range))}</span>
    ),
    [runs, count, chosen, range],
  );
}

/** The name, which leads to the job. */
export function JobHeader({ object }: { object: LockedCronJob }) {
  const { namespace, name } = object.metadata;
  return (
    <span class="name" role="rowheader">
      <a href={to(["jobs", namespace, name])}>
        <span class="quiet">{namespace}/</span>
        {name}
      </a>
    </span>
  );
}

function State({ object, problem }: { object: LockedCronJob; problem: string | undefined }) {
  const { now } = useCluster();
  const suspension = suspensionOf(object, now.value);
  const { activeCount = 0, nextScheduleTime } = object.status ?? {};
  const other = activeIn(object);
  const idle =
    other === undefined ? `Next ${ago(nextScheduleTime, now.value)}` : `Running in ${other}`;
  const next = activeCount > 0 ? "Running" : idle;
  const off = goesOnElsewhere(object) ? "Suspended here" : "Suspended";
  const said = [suspension && off, problem && inWords(problem)].filter(Boolean).join(". ");
  return (
    <span class={`state ${problem === undefined ? "quiet" : "wrong"}`} title={suspension?.note}>
      {said || next}
    </span>
  );
}

/** `JobAlreadyActive` becomes `Job already active`. */
const inWords = (reason: string): string =>
  reason.replaceAll(/(?<=[a-z])[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);

function cellOf(run: Run, job: string, chosen: string, range: Range | undefined) {
  const id = idOf(run);
  const isOpen = id === chosen;
  return (
    <button
      // It keeps the focus when the run gets its Job.
      key={run.manual === undefined ? run.tick : id}
      type="button"
      class={`cell mark ${run.state}`}
      role="gridcell"
      tabIndex={-1}
      aria-label={`${labelOf(run)}, ${timeText(run.tick)}`}
      aria-selected={isOpen || isInRange(range, job, run.tick)}
      onClick={(event) => {
        if (event.shiftKey) return extendRange(job, run.tick, event);
        beginRange(job, run.tick);
        setQuery({ run: isOpen ? "" : `${job}/${id}`, range: "" });
      }}
    />
  );
}
