/** All about one LockedCronJob. */
import { useMemo } from "preact/hooks";
import { keyOf } from "../../api/names.ts";
import type { LockedCronJob, Pod } from "../../api/types.ts";
import { addRuns, EMPTY } from "../../domain/history/history.ts";
import { semaphoresOf } from "../../domain/ledger/lock-terms.ts";
import { stateOf, offered } from "../../client/view/state.ts";
import { foldTries } from "../../client/view/tries.ts";
import { suspensionOf } from "../../domain/suspend/suspension.ts";
import { activeIn, isInFleet, membersText } from "../../client/view/fleet.ts";
import { JobActions } from "../actions/actions.tsx";
import { currentOf, useCluster } from "../cluster/cluster.ts";
import { Slots } from "../locks/slots.tsx";
import { Mark } from "../parts/mark.tsx";
import { Time, timeText } from "../parts/time.tsx";
import { Requests } from "../requests/requests.tsx";
import { labelOf } from "../runs/run.ts";
import { idOf, type State } from "../runs/runs.ts";
import { runsIn, useRecords, useRuns } from "../runs/use-runs.ts";
import { Calendar } from "./calendar.tsx";
import { Cells } from "./cells.tsx";
import { Containers } from "./containers.tsx";
import { DurationChart } from "./duration-chart.tsx";
import { FailedRuns } from "./failed-run.tsx";
import { failuresOf, isCovered, type JobRuns } from "./failures.ts";
import { Related } from "./pipeline.tsx";
import { RunTable } from "./run-table.tsx";
import { Spec } from "./spec.tsx";
import { troublesOf } from "./troubles.ts";
import { usePods } from "./use-pods.ts";
import { When } from "./when.tsx";
import { Offers } from "../actions/offers.tsx";
import { toJob } from "../address.ts";
import { FlagsNote } from "../parts/flags-note.tsx";

export function Job({ object }: { object: LockedCronJob }) {
  const { ledger, history = EMPTY } = useRecords(object);
  const current = currentOf(useCluster(), object);
  const pods = usePods(object);
  // The newest runs are only in the ledger.
  const { runs, days } = useMemo(
    () => addRuns(history, ledger?.past?.lines ?? []),
    [history, ledger],
  );
  return (
    <div class="job">
      <header>
        <h1>
          <span class="quiet">{object.metadata.namespace}/</span>
          {object.metadata.name}
        </h1>
        <StateNow object={current} pods={pods} />
        <JobActions object={current} />
      </header>
      <Requests object={object} />
      <div class="what-and-when">
        <Containers object={object} />
        <When object={current} />
      </div>
      <Related key={object.metadata.uid} object={object} />
      {object.spec.lock?.semaphores && (
        <Slots only={semaphoresOf(object).map(({ name }) => name)} />
      )}
      <LastRuns object={object} pods={pods} />
      <DurationChart lines={runs} />
      <Calendar object={object} days={days} />
      <Spec object={object} />
    </div>
  );
}

function StateNow({ object, pods }: { object: LockedCronJob; pods: readonly Pod[] }) {
  const cluster = useCluster();
  const now = cluster.now.value;
  const presence = cluster.presenceOf(object, now);
  const state = stateOf(object, { pods, warnings: [] }, now, presence);
  const { clauses, problems } = state;
  const jobNamed = (name: string): JobRuns | undefined => {
    const other = cluster.jobs.found.value.objects.get(keyOf(object.metadata.namespace, name));
    return other && { object: other, runs: runsIn(cluster, other) };
  };
  const failures = failuresOf({ object, runs: useRuns(object) }, problems, jobNamed);
  // The state names only the job right before this one, so the cause goes first.
  const hasOtherCause = failures !== undefined && failures.upstream.length > 0;
  // JobActions has the button that resumes.
  const actions = problems
    .flatMap((one) => one.actions)
    .filter((action) => action.verb !== "resume" && !(failures && isCovered(failures, action)));
  return (
    <>
      {hasOtherCause && <FailedRuns {...failures} />}
      <p class="state">
        <Mark state={problems.length > 0 || failures ? "Failed" : signOf(object, now)} />{" "}
        {clauses.join("; ")} {failures === undefined && <LastTrouble object={object} />}
      </p>
      {failures && !hasOtherCause && <FailedRuns {...failures} />}
      <Offers object={object} actions={offered(actions, state)} />
      <FlagsNote texts={clauses} />
      <ul class="troubles">
        {troublesOf(object)
          .filter(({ message }) => !clauses.includes(message))
          .map(({ title, message, since }) => (
            <li key={title}>
              <strong>{title}</strong> since <Time at={since} />: {message}
            </li>
          ))}
      </ul>
    </>
  );
}

/** Leads to the newest run if it went wrong. */
function LastTrouble({ object }: { object: LockedCronJob }) {
  const last = useRuns(object, LAST_RUNS).findLast(({ state }) => ENDS.includes(state));
  if (last === undefined || last.state === "Succeeded") return null;
  return (
    <a href={toJob(object.metadata, idOf(last))}>
      ({labelOf(last)}: {timeText(last.tick)})
    </a>
  );
}

const ENDS: readonly State[] = ["Succeeded", "Failed", "Stopped", "Missed"];

function signOf(object: LockedCronJob, now: number): State {
  const { activeCount = 0, nextScheduleTime } = object.status ?? {};
  if (activeCount > 0 || activeIn(object) !== undefined) return "Running";
  const isIdle = nextScheduleTime === undefined || suspensionOf(object, now) !== undefined;
  return isIdle ? "Skipped" : "Succeeded";
}

const LAST_RUNS = 60;

function LastRuns({ object, pods }: { object: LockedCronJob; pods: readonly Pod[] }) {
  const runs = foldTries(useRuns(object), ({ state }) => state).filter(
    ({ run }) => run.state !== "Planned",
  );
  const members = membersText(object);
  return (
    <section>
      <h2>Last runs</h2>
      {isInFleet(object) && (
        <p class="quiet">
          Each cluster of the fleet shows only its own runs{members && `: ${members}`}.
        </p>
      )}
      {runs.length === 0 ? (
        <p class="quiet">None yet.</p>
      ) : (
        <>
          <Cells object={object} runs={runs.slice(-LAST_RUNS).map(({ run }) => run)} />
          <RunTable object={object} pods={pods} runs={runs} />
        </>
      )}
    </section>
  );
}
