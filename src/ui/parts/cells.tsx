import type { LockedCronJob } from "../../api/types.ts";
import { shownJobTime } from "../../client/time/local.ts";
import { Mark } from "./mark.tsx";
import { labelOf } from "../runs/run.ts";
import { idOf, type Run } from "../runs/runs.ts";
import { toJob } from "../address.ts";

/** A cell for each run, which leads to it. */
export function Cells({ object, runs }: { object: LockedCronJob; runs: readonly Run[] }) {
  return (
    <p class="runs">
      {runs.map((run) => {
        const id = idOf(run);
        const words = `${labelOf(run)}, ${shownJobTime(object, run.tick)}`;
        return (
          <a
            key={id}
            class="cell"
            href={toJob(object.metadata, id)}
            aria-label={words}
            title={words}
          >
            <Mark state={run.state} />
          </a>
        );
      })}
    </p>
  );
}
