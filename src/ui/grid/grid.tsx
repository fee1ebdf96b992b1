/** One row for each LockedCronJob, with a cell for each run, the newest at the right. */
import { useMemo, useRef } from "preact/hooks";
import { blocksOf } from "../../domain/job/pods.ts";
import { ManyActions } from "../actions/many.tsx";
import { setQuery, view } from "../address.ts";
import { currentOf, useCluster, useSlowNow } from "../cluster/cluster.ts";
import { useClusterPause } from "../cluster/pause.tsx";
import { Boundary } from "../parts/boundary.tsx";
import { Mark } from "../parts/mark.tsx";
import { STATES } from "../runs/run.ts";
import { headingOf } from "./heading.ts";
import { WhyPanel } from "./panel.tsx";
import { moveFocus } from "../parts/keys.ts";
import { useCells } from "./measure.ts";
import { RangeBar } from "./range-bar.tsx";
import { JobRow } from "./row.tsx";
import { filterOf, isShown, ONLY, rowsOf, type Filter, type Row } from "./rows.ts";
import { Window } from "./window.tsx";
import { command } from "../../client/text/reader.ts";

export function Grid() {
  const cluster = useCluster();
  const { jobs, pending } = cluster;
  const { objects, isComplete } = jobs.found.value;
  const pods = pending.found.value;
  const blocks = useMemo(
    () => blocksOf({ pods: [...pods.objects.values()], warnings: [] }),
    [pods],
  );
  const now = useSlowNow();
  const current = Array.from(objects.values(), (object) => currentOf(cluster, object));
  const rows = rowsOf(current, now, blocks, cluster);
  const filter = filterOf(view.value.query);
  if (!isComplete) return <p class="quiet">Reading the LockedCronJobs…</p>;
  const shown = rows.filter((row) => isShown(row, filter, now));
  return (
    <>
      <div class="title">
        <Heading rows={rows.filter((row) => isShown(row, { ...filter, only: "" }, now))} />
        <ManyActions objects={shown.map(({ object }) => object)} />
      </div>
      {rows.length > 0 && <OperatorDoubt />}
      <div class="tools">
        <Filters rows={rows} filter={filter} />
      </div>
      {shown.length > 0 && <Table rows={shown} />}
      {rows.length > 0 && shown.length === 0 && <p>No LockedCronJob matches.</p>}
      {rows.length === 0 && cluster.unknownSince() === undefined && (
        <p>
          There is no LockedCronJob yet here. To create one, run{" "}
          <code>{command("kubectl", "apply", "-f", "examples/every-minute.yaml")}</code> in your
          clone.
        </p>
      )}
      <Legend />
      <Boundary>
        <WhyPanel />
      </Boundary>
      <RangeBar />
    </>
  );
}

/** Whether everything is well, before all else. */
function Heading({ rows }: { rows: readonly Row[] }) {
  const { jobs, unknownSince } = useCluster();
  const isClusterPaused = useClusterPause() !== undefined;
  const isPartial = jobs.gaps.value.length > 0;
  return <h1>{headingOf({ rows, unknownSince: unknownSince(), isPartial, isClusterPaused })}</h1>;
}

/** A job whose operator is gone looks healthy until its next time. */
function OperatorDoubt() {
  const { whyNoPresence, unknownSince } = useCluster();
  const why = whyNoPresence.value;
  if (why === undefined || unknownSince() !== undefined) return null;
  return (
    <p class="doubt quiet">
      The page cannot tell whether the operator runs, because {why}. It warns when a run is a minute
      overdue.
    </p>
  );
}

export function Filters({ rows, filter }: { rows: readonly Row[]; filter: Filter }) {
  const now = useSlowNow();
  const namespaces = useMemo(
    () => [...new Set(rows.map(({ object }) => object.metadata.namespace))].toSorted(),
    [rows],
  );
  return (
    <search class="filters">
      <input
        type="search"
        aria-label="Search"
        placeholder="Name or label"
        title="Words of a name, or label=value"
        value={filter.search}
        onInput={({ currentTarget }) => setQuery({ search: currentTarget.value })}
      />
      {(namespaces.length > 1 || filter.namespace !== "") && (
        <select
          aria-label="Namespace"
          value={filter.namespace}
          onChange={({ currentTarget }) => setQuery({ namespace: currentTarget.value })}
        >
          <option value="">All namespaces</option>
          {namespaces.map((name) => (
            <option key={name}>{name}</option>
          ))}
        </select>
      )}
      {ONLY.map((only) => (
        <button
          key={only}
          type="button"
          aria-pressed={filter.only === only}
          onClick={() => setQuery({ only: filter.only === only ? "" : only })}
        >
          {countText(rows.filter((row) => isShown(row, { ...filter, only }, now)).length, only)}
        </button>
      ))}
    </search>
  );
}

const countText = (count: number, what: string): string =>
  `${count} ${count === 1 && what === "problems" ? "problem" : what}`;

function Table({ rows }: { rows: readonly Row[] }) {
  const heading = useRef<HTMLElement>(null);
  const cells = useCells(heading);
  return (
    <div
      class="grid card"
      role="grid"
      aria-label="Runs of each LockedCronJob, the newest last"
      aria-rowcount={rows.length + 1}
      onKeyDown={moveFocus}
    >
      <div class="row headings quiet" role="row" aria-rowindex={1}>
        {["Job", "State", "Next run", "Last run"].map((name) => (
          <span key={name} role="columnheader">
            {name}
          </span>
        ))}
        <span ref={heading} class="cells" role="columnheader">
          Runs
        </span>
      </div>
      <Window name="runs" items={rows} keyOf={({ key }) => key}>
        {(row, i) => <JobRow key={row.object.metadata.uid} row={row} cells={cells} index={i + 1} />}
      </Window>
    </div>
  );
}

function Legend() {
  return (
    <p class="legend quiet">
      {STATES.map((state) => (
        <span key={state}>
          <Mark state={state} /> {state}
        </span>
      ))}
    </p>
  );
}
