/** The runs of one job, the newest first. */
import { useState } from "preact/hooks";
import type { LockedCronJob } from "../../api/types.ts";
import { duration } from "../../base/text.ts";
import { podTrouble } from "../../domain/job/pods.ts";
import { changesText, requesterText } from "../../client/view/requested.ts";
import { pendingIn, useCluster, useSlowNow } from "../cluster/cluster.ts";
import { Mark } from "../parts/mark.tsx";
import { Time } from "../parts/time.tsx";
import { labelOf } from "../runs/run.ts";
import { idOf, type Run } from "../runs/runs.ts";
import { causeOf } from "../why/explain.ts";
import { toJob } from "../address.ts";

const FIRST = 10;
const MORE = 50;

export function RunTable({ object, runs }: { object: LockedCronJob; runs: readonly Run[] }) {
  const [count, setCount] = useState(FIRST);
  const shown = runs.slice(-count).toReversed();
  const older = Math.min(MORE, runs.length - count);
  return (
    <>
      <table class="run-table" aria-label="Runs, the newest first">
        <thead class="quiet">
          <tr>
            {["Time", "Outcome", "Duration", "Job", "Why"].map((name) => (
              <th key={name}>{name}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {shown.map((run) => (
            <RunRow key={idOf(run)} object={object} run={run} />
          ))}
        </tbody>
      </table>
      {older > 0 && (
        <button type="button" onClick={() => setCount(count + MORE)}>
          Show {older === 1 ? "1 older run" : `${older} older runs`}
        </button>
      )}
    </>
  );
}

function RunRow({ object, run }: { object: LockedCronJob; run: Run }) {
  const now = useSlowNow();
  const cluster = useCluster();
  const { namespace } = object.metadata;
  const { tick, state, startedAt, seconds, job, count = 1 } = run;
  const isActive = state === "Running" && job !== undefined;
  const trouble = isActive ? podTrouble(pendingIn(cluster, namespace), job, now) : undefined;
  const cause = causeOf({ object, run, now, trouble, presence: cluster.presenceOf(object, now) });
  return (
    <tr>
      <th scope="row">
        <a href={toJob(object.metadata, idOf(run))}>
          <Time at={tick} />
        </a>
      </th>
      <td class="short">
        <Mark state={state} /> {labelOf(run)}
        {count > 1 && `, ${count} runs`}
      </td>
      <td class="short">
        {seconds !== undefined && duration(1_000 * seconds)}
        {state === "Running" &&
          startedAt !== undefined &&
          `${duration(Math.max(0, now - startedAt))} so far`}
      </td>
      <td class="name">{job !== undefined && <code>{job}</code>}</td>
      <td class="cause">
        {cause}
        {run.manual !== undefined && <div class="quiet">{requestText(run)}</div>}
      </td>
    </tr>
  );
}

/** Such as `Manual run, requested by alice (unverified) with lockedcron-cli. Changed: arguments.` */
function requestText({ manual, requested }: Run): string {
  const [who, changes] = [requesterText(requested), changesText(requested)];
  const what =
    manual === "trigger" ? "Manual run" : manual === "retry" ? "Further try" : "Repeated run";
  return `${what}${who && `, requested by ${who}`}.${changes && ` Changed: ${changes}.`}`;
}
