/** What a person can do. Each action is offered only to those who may do it. */
import type { VNode } from "preact";
import { Reason } from "../../api/reasons.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { isPaused } from "../../domain/suspend/pause.ts";
import { suspensionOf } from "../../domain/suspend/suspension.ts";
import { isLostInRestore } from "../../domain/restore/review.ts";
import { jobsToStop } from "../../domain/manual/manual.ts";
import { openRuns } from "../../client/view/runs.ts";
import { useCluster, useSlowNow } from "../cluster/cluster.ts";
import { FromHere } from "../pipeline/from-here.tsx";
import type { Run } from "../runs/runs.ts";
import { writtenSchedule } from "../runs/schedule.ts";
import { useRecords } from "../runs/use-runs.ts";
import { ask, askButton } from "./question.tsx";
import { Retry } from "./retry.tsx";
import { mayChange } from "./rights.ts";
import { RunAgain } from "./run-again.tsx";
import { RunNow } from "./run-now.tsx";
import { Stop } from "./stop.tsx";
import { Resume, Suspend } from "./suspend.tsx";
import { dueUpTo } from "../../client/view/moved.ts";
import { followersOf } from "../pipeline/followers.ts";
import { isBroken } from "../runs/run.ts";

/** For one LockedCronJob: run now, suspend, resume, run past times again. */
export function JobActions({ object }: { object: LockedCronJob }) {
  const { client, now } = useCluster();
  if (!mayChange(client, object.metadata.namespace)) return null;

  const runAgain = (): void => {
    const last = lastTime(object, now.peek());
    ask(<RunAgain object={object} from={last} to={last} />);
  };
  return (
    <span class="actions">
      {askButton("Run now", <RunNow object={object} />)}
      {doesNotRun(object, now.value)
        ? askButton("Resume", <Resume objects={[object]} />)
        : askButton("Suspend", <Suspend objects={[object]} />)}
      <button type="button" onClick={runAgain}>
        Run past times again
      </button>
    </span>
  );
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

/** For one run: stop, retry, run again, alone or with the jobs after it. */
export function RunActions({ object, run }: { object: LockedCronJob; run: Run }) {
  const { client, jobs } = useCluster();
  const { ledger } = useRecords(object);
  if (!mayChange(client, object.metadata.namespace)) return null;
  const open = openRuns({ object, ledger }).find(({ job }) => job === run.job);
  if (open !== undefined && open.isEnding !== true) {
    const isRequested = jobsToStop(object).includes(open.job);
    return isRequested ? null : askButton("Stop", <Stop object={object} job={open.job} />);
  }
  const isRetry = open !== undefined || isBroken(run);
  const isLost = isLostInRestore(run.reason);
  const withLater = (verb: string, alone: VNode): VNode =>
    followersOf([object], jobs.found.value.objects.values()).length > 0 ? (
      <span class="actions">
        {askButton(
          "Run again from here",
          <FromHere object={object} tick={run.tick} isRetry={isRetry} />,
        )}
        {askButton(`${verb}, only ${object.metadata.name}`, alone)}
      </span>
    ) : (
      askButton(verb, alone)
    );
  // Without the ledger, the page cannot tell whether the time has succeeded since.
  if (isRetry && !isLost && run.manual !== "trigger" && ledger !== undefined) {
    return withLater("Retry", <Retry object={object} tick={run.tick} />);
  }
  if (["Running", "Waiting", "Planned"].includes(run.state)) return null;
  const { tick, manual } = run;
  const hasRun = run.job !== undefined || run.reason === Reason.OtherCluster;
  // Only scheduled times can be run again.
  const question =
    manual === "trigger" ? (
      <RunNow object={object} />
    ) : (
      <RunAgain object={object} from={tick} to={tick} />
    );
  if (run.state === "Succeeded" && manual !== "trigger" && ledger !== undefined)
    return withLater("Run again", question);
  return askButton(isLost ? "Run it anyway" : hasRun ? "Run again" : "Run it now", question);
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
