/** Below the grid of a pipeline: the run whose cell is chosen, and what a person can do with it. */
import { RunActions } from "../actions/actions.tsx";
import { toJob } from "../address.ts";
import { useSlowNow } from "../cluster/cluster.ts";
import { Mark } from "../parts/mark.tsx";
import { idOf, jobWithLog } from "../runs/runs.ts";
import { sentenceOf } from "../why/explain.ts";
import type { Cell } from "./columns.ts";
import { cellText } from "./grid.tsx";

interface Props {
  cell: Cell;
  /** See causeOf. */
  cause: Cell | undefined;
  choose(cell: Cell): void;
}

export function Chosen({ cell, cause, choose }: Props) {
  const now = useSlowNow();
  const {
    run,
    node: { object },
  } = cell;
  return (
    <div class="pipeline-run">
      <strong aria-live="polite">
        {run && <Mark state={run.state} />} {cellText(cell)}
      </strong>
      {object && run && <p>{sentenceOf({ object, run, now })}</p>}
      <div class="offers">
        {cause === undefined ? (
          object && run && <RunActions object={object} run={run} />
        ) : (
          <button type="button" onClick={() => choose(cause)}>
            Go to the cause: {cause.node.name}
          </button>
        )}
        {object && run && (
          <a href={toJob(object.metadata, idOf(run))}>
            {jobWithLog(run) === undefined ? "See the run" : "See the log"}
          </a>
        )}
      </div>
    </div>
  );
}
