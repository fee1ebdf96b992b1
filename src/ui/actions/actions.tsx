/** What a person can do. Each action is offered only to those who may do it. */
import type { LockedCronJob } from "../../api/types.ts";
import { comingTime } from "../../client/requests/skip.ts";
import { skipsOf } from "../../client/view/coming-times.ts";
import { lacksQueue } from "../../client/view/requests.ts";
import { isPaused } from "../../domain/suspend/pause.ts";
import { suspensionOf } from "../../domain/suspend/suspension.ts";
import { isLostInRestore } from "../../domain/restore/review.ts";
import { jobsToStop } from "../../domain/manual/manual.ts";
import { openRuns } from "../../client/view/runs.ts";
import { useCluster, useSlowNow } from "../cluster/cluster.ts";
import type { Run } from "../runs/runs.ts";
import { writtenSchedule } from "../runs/schedule.ts";
import { useRecords } from "../runs/use-runs.ts";
import { ask, askButton } from "./question.tsx";
import { Resolve, resolveButton } from "./resolve.tsx";
import { PipelineButtons, RetryButtons } from "./retry-open.tsx";
import { mayChange } from "./rights.ts";
import { Backfill } from "./backfill.tsx";
import { RunNow } from "./run-now.tsx";
import { tryOut } from "./steps.ts";
import { Stop } from "./stop.tsx";
import { Resume, Suspend } from "./suspend.tsx";
import { dueUpTo } from "../../client/view/moved.ts";
import { isBroken } from "../runs/run.ts";

/** For one LockedCronJob: run now, skip, suspend, resume, backfill. */
export function JobActions({ object }: { object: LockedCronJob }) {
  const { client, now } = useCluster();
  if (!mayChange(client, object.metadata.namespace)) return null;

  const backfill = (): void => {
    const last = lastTime(object, now.peek());
    ask(<Backfill object={object} from={last} to={last} />);
  };
  return (
    <span class="actions">
      {askButton("Run now", <RunNow object={object} />)}
      <SkipNext object={object} />
      {doesNotRun(object, now.value) ? (
        <button type="button" class="resume" onClick={() => ask(<Resume objects={[object]} />)}>
          Resume
        </button>
      ) : (
        askButton("Suspend", <Suspend objects={[object]} />)
      )}
      <button type="button" onClick={backfill}>
        Backfill
      </button>
    </span>
  );
}

function SkipNext({ object }: { object: LockedCronJob }) {
  const [{ ledger }, now] = [useRecords(object), useSlowNow()];
  const { tick } = ledger
    ? tryOut(() => ({ tick: comingTime({ object, ledger, past: [] }, now) }))
    : {};
  if (tick === undefined || lacksQueue(object)) return null;
  return skipsOf({ object, ledger }).includes(tick)
    ? resolveButton(object, "Unskip", [tick])
    : askButton("Skip next", <Resolve object={object} kind="Skip" ticks={[tick]} />);
}

const YEAR_MS = 366 * 86_400_000;

/** The last scheduled time. `@every` has one only after its first run. */
function lastTime(object: LockedCronJob, now: number): number {
  const started = Date.parse(object.status?.lastScheduleTime ?? "");
  const schedule = writtenSchedule(object);
  const isEvery = schedule !== undefined && schedule.intervalSeconds !== null;
  return (isEvery ? started : schedule?.lastFire(now - YEAR_MS, dueUpTo(object, now))) || now;
}

const doesNotRun = (object: LockedCronJob, now: number): boolean =>
  suspensionOf(object, now) !== undefined || isPaused(object.spec, object.status);

/** For one run: stop, retry or backfill, alone or with the jobs after it. */
export function RunActions({ object, run }: { object: LockedCronJob; run: Run }) {
  const { client } = useCluster();
  const { ledger } = useRecords(object);
  if (!mayChange(client, object.metadata.namespace)) return null;
  const open = openRuns({ object, ledger }).find(({ job }) => job === run.job);
  if (open !== undefined && open.isEnding !== true) {
    const isRequested = jobsToStop(object).includes(open.job);
    return isRequested ? null : askButton("Stop", <Stop object={object} job={open.job} />);
  }
  const isRetry = open !== undefined || isBroken(run);
  const isLost = isLostInRestore(run.reason);
  // Without the ledger, the page cannot tell whether the time has succeeded since.
  if (isRetry && !isLost && run.manual !== "trigger" && ledger !== undefined) {
    return <RetryButtons object={object} ticks={[run.tick]} />;
  }
  if (["Running", "Waiting", "Planned"].includes(run.state)) return null;
  const { tick, manual } = run;
  // Only a scheduled time can have a backfill.
  if (manual === "trigger") return askButton("Run now", <RunNow object={object} />);
  const alone = <Backfill object={object} from={tick} to={tick} />;
  if (run.state !== "Succeeded" || ledger === undefined) return askButton("Backfill", alone);
  return (
    <PipelineButtons object={object} ticks={[tick]} verb="Backfill" alone={alone} isRetry={false} />
  );
}

/** For all that the filter of the grid shows: suspend, resume. */
export function ManyActions({ objects }: { objects: readonly LockedCronJob[] }) {
  const { client } = useCluster();
  const now = useSlowNow();
  const allowed = objects.filter(({ metadata }) => mayChange(client, metadata.namespace));
  const idle = allowed.filter((object) => doesNotRun(object, now));
  const others = allowed.filter((object) => suspensionOf(object, now) === undefined);
  if (allowed.length === 0) return null;
  return (
    <details class="bulk">
      <summary>Bulk actions</summary>
      <div class="actions">
        {others.length > 0 &&
          askButton(`Suspend ${theseJobs(others)}`, <Suspend objects={others} />)}
        {idle.length > 0 && askButton(`Resume ${theseJobs(idle)}`, <Resume objects={idle} />)}
      </div>
    </details>
  );
}

const theseJobs = ({ length }: readonly LockedCronJob[]): string =>
  length === 1 ? "this job" : `these ${length} jobs`;
