/** The jobs before and after this one, with their state for one scheduled time. */
import { useMemo, useState } from "preact/hooks";
import type { LockedCronJob } from "../../api/types.ts";
import { counts } from "../../domain/after/results.ts";
import { toJob } from "../address.ts";
import { useCluster } from "../cluster/cluster.ts";
import { Mark } from "../parts/mark.tsx";
import { timeText } from "../parts/time.tsx";
import { labelOf } from "../runs/run.ts";
import { idOf } from "../runs/runs.ts";
import { useRuns } from "../runs/use-runs.ts";
import { pipelineOf, runFor, type Node, type Pipeline } from "./graph.ts";

/** In rem. */
const BOX = { width: 13, height: 3.25 };
const STEP = { x: BOX.width + 3, y: BOX.height + 0.6 };
const MOST_TIMES = 60;

export function Related({ object }: { object: LockedCronJob }) {
  const found = useCluster().jobs.found.value;
  const { namespace, name } = object.metadata;
  const pipeline = useMemo(() => {
    const beside = [...found.objects.values()].filter(
      ({ metadata }) => metadata.namespace === namespace,
    );
    return pipelineOf(name, new Map(beside.map((one) => [one.metadata.name, one])));
  }, [found, namespace, name]);
  return pipeline.nodes.length < 2 ? null : <Graph object={object} pipeline={pipeline} />;
}

function Graph({ object, pipeline }: { object: LockedCronJob; pipeline: Pipeline }) {
  const { nodes, edges, more } = pipeline;
  const runs = useRuns(object).filter(({ manual }) => counts(object, manual === "trigger"));
  const times = [...new Set(runs.map(({ tick }) => tick))].slice(-MOST_TIMES).toReversed();
  const [chosen, choose] = useState<number>();
  const time = chosen ?? runs.findLast(({ state }) => state !== "Planned")?.tick ?? times[0] ?? 0;
  const width = Math.max(...nodes.map(({ column }) => column)) * STEP.x + BOX.width;
  const height = Math.max(...nodes.map(({ row }) => row)) * STEP.y + BOX.height;
  return (
    <section>
      <h2>Jobs before and after</h2>
      {times.length > 0 && (
        <p>
          <label>
            Scheduled time{" "}
            <select
              value={time}
              onChange={({ currentTarget }) => choose(Number(currentTarget.value))}
            >
              {times.map((tick) => (
                <option key={tick} value={tick}>
                  {timeText(tick)}
                </option>
              ))}
            </select>
          </label>
        </p>
      )}
      <div class="pipeline">
        <ol style={{ width: `${width}rem`, height: `${height}rem` }}>
          {nodes
            .toSorted((a, b) => a.column - b.column)
            .map((node) => (
              <li
                key={node.name}
                aria-current={node.name === object.metadata.name}
                style={placeOf(node)}
              >
                {node.object === undefined ? (
                  <Missing name={node.name} />
                ) : (
                  <Box node={node} object={node.object} time={time} />
                )}
              </li>
            ))}
        </ol>
        <svg
          viewBox={`0 0 ${width} ${height}`}
          style={{ width: `${width}rem`, height: `${height}rem` }}
          aria-hidden="true"
        >
          {edges.map((edge) => (
            <path key={`${edge[0].name} ${edge[1].name}`} d={pathOf(...edge)} />
          ))}
        </svg>
      </div>
      {more > 0 && <p class="quiet">{more} more jobs are left out.</p>}
    </section>
  );
}

const placeOf = ({ column, row }: Node): Record<string, string> => ({
  left: `${column * STEP.x}rem`,
  top: `${row * STEP.y}rem`,
  width: `${BOX.width}rem`,
  height: `${BOX.height}rem`,
});

/** A curve, and the head of its arrow. */
function pathOf(from: Node, next: Node): string {
  const [x1, y1] = [from.column * STEP.x + BOX.width, from.row * STEP.y + BOX.height / 2];
  const [x2, y2] = [next.column * STEP.x, next.row * STEP.y + BOX.height / 2];
  const bend = x2 - (STEP.x - BOX.width) / 2;
  return `M${x1} ${y1}C${bend} ${y1} ${bend} ${y2} ${x2} ${y2}m-.35 -.25l.35 .25l-.35 .25`;
}

const Missing = ({ name }: { name: string }) => (
  <>
    <b>{name}</b>
    <span>
      <Mark state="Failed" /> Does not exist
    </span>
  </>
);

function Box({ node, object, time }: { node: Node; object: LockedCronJob; time: number }) {
  const run = runFor(node, useRuns(object), time);
  return (
    <>
      <a href={toJob(object.metadata)} title={node.name}>
        {node.name}
      </a>
      {run === undefined ? (
        <span class="quiet">No run</span>
      ) : (
        <a href={toJob(object.metadata, idOf(run))} title={run.message}>
          <Mark state={run.state} /> {labelOf(run)}
          {run.manual === "retry" && ", further try"}
          {run.tick !== time && `, ${timeText(run.tick)}`}
        </a>
      )}
    </>
  );
}
