/** A row for each job of a pipeline, and a column for each scheduled time, the newest at the right. */
import { timeZoneOf } from "../../client/time/local.ts";
import { localTime } from "../../domain/schedule/at-advice.ts";
import { toJob } from "../address.ts";
import { moveFocus } from "../parts/keys.ts";
import { cityOf, DATE, dateText } from "../parts/clock.ts";
import { knownZone, zonedTimeText } from "../parts/time.tsx";
import { labelOf } from "../runs/run.ts";
import type { Cell, Column } from "./columns.ts";

interface Props {
  columns: readonly Column[];
  /** The name of the job whose page this is. */
  own: string;
  chosen: Cell;
  choose(cell: Cell): void;
}

export function PipelineGrid({ columns, own, chosen, choose }: Props) {
  const rows = Map.groupBy(
    columns.flatMap(({ cells }) => cells),
    ({ node }) => node,
  );
  const shown = [...rows.keys()].find(({ name }) => name === own)?.object;
  const zone = shown ? knownZone(shown) : "UTC";
  const hasSeconds = columns.some(({ time }) => time % 60_000 >= 1_000);
  const classOf = (time: number): string => (time === chosen.time ? "chosen" : "");
  return (
    <div class="pipeline-grid">
      <div
        role="grid"
        aria-label="Runs of the pipeline, the newest last"
        class={hasSeconds ? "seconds" : ""}
        onKeyDown={moveFocus}
      >
        <div role="row">
          <span role="columnheader">Time in {cityOf(zone)}</span>
          {columns.map(({ time }) => (
            <span key={time} role="columnheader" class={classOf(time)}>
              {dateText(Date.parse(localTime(time, zone).slice(0, 10)), DATE)}
              <br />
              {localTime(time, zone).slice(11, hasSeconds ? 19 : 16)}
            </span>
          ))}
        </div>
        {[...rows].map(([{ name, object }, cells]) => (
          <div key={name} role="row">
            <span role="rowheader" aria-current={name === own}>
              {object === undefined ? name : <a href={toJob(object.metadata)}>{name}</a>}
            </span>
            {cells.map((cell) => (
              <button
                key={cell.time}
                type="button"
                role="gridcell"
                class={`${classOf(cell.time)} ${cell.run === undefined ? "" : `mark ${cell.run.state}`}`}
                tabIndex={cell === chosen ? 0 : -1}
                title={cellText(cell)}
                aria-selected={cell === chosen}
                onClick={() => choose(cell)}
              >
                {cell.successes > 1 && <small aria-hidden="true">{cell.successes}×</small>}
              </button>
            ))}
          </div>
        ))}
      </div>
    </div>
  );
}

export const cellText = ({ node, time, run, successes }: Cell): string =>
  `${node.name}, ${zonedTimeText(run?.tick ?? time, node.object && timeZoneOf(node.object))}: ${run === undefined ? "No run" : labelOf(run)}${successes > 1 ? `, ${successes} successes` : ""}`;
