/** All about one LockedCronJob. */
import { useMemo } from "preact/hooks";
import type { LockedCronJob, Pod } from "../../api/types.ts";
import { addRuns } from "../../domain/history/history.ts";
import { EMPTY_HISTORY } from "../../domain/formats/history.ts";
import { semaphoresOf } from "../../domain/ledger/lock-terms.ts";
import { foldTries } from "../../client/facts/tries.ts";
import { isInFleet, membersText } from "../../client/advice/fleet.ts";
import { JobActions } from "../actions/actions.tsx";
import { currentOf, useCluster } from "../cluster/cluster.ts";
import { Slots } from "../locks/slots.tsx";
import { Boundary } from "../parts/boundary.tsx";
import { knownZone } from "../parts/time.tsx";
import { PeriodCalendar } from "../periods/calendar.tsx";
import { Requests } from "./requests.tsx";
import { useRecords, useRuns } from "../runs/use-runs.ts";
import { Cells } from "../parts/cells.tsx";
import { Containers } from "./containers.tsx";
import { DurationChart } from "./duration-chart.tsx";
import { newestResults } from "../runs/failures.ts";
import { Related } from "./pipeline.tsx";
import { RunTable } from "./run-table.tsx";
import { scheduleText } from "./schedule.ts";
import { Spec } from "./spec.tsx";
import { StateCard } from "./state-card.tsx";
import { usePods } from "./use-pods.ts";
import { When } from "./when.tsx";

export function Job({ object }: { object: LockedCronJob }) {
  const { ledger, history = EMPTY_HISTORY } = useRecords(object);
  const current = currentOf(useCluster(), object);
  const pods = usePods(object);
  // The newest runs are only in the ledger.
  const { runs } = useMemo(() => addRuns(history, ledger?.past?.lines ?? []), [history, ledger]);
  return (
    <div class="job" key={object.metadata.uid}>
      <header class="title">
        <div>
          <h1>
            <span class="quiet">{object.metadata.namespace}/</span>
            {object.metadata.name}
          </h1>
          <p class="quiet">{scheduleText(object)}</p>
        </div>
        <JobActions object={current} />
      </header>
      <StateCard object={current} pods={pods} />
      <Requests object={object} isEnded={false} />
      <Boundary>
        <PeriodCalendar object={object} />
      </Boundary>
      <Related object={object} />
      <LastRuns object={object} pods={pods} />
      <Requests object={object} isEnded />
      <div class="what-and-when">
        <When object={current} />
        <Containers object={object} />
      </div>
      {object.spec.lock?.semaphores && (
        <Slots only={semaphoresOf(object).map(({ name }) => name)} />
      )}
      <DurationChart lines={runs} timeZone={knownZone(object)} />
      <Spec object={object} />
    </div>
  );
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
          <Cells
            object={object}
            runs={newestResults(runs.map(({ run }) => run)).slice(-LAST_RUNS)}
          />
          <RunTable object={object} pods={pods} runs={runs} />
        </>
      )}
    </section>
  );
}
