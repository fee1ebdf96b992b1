/** What a person can do. Each action is offered only to those who may do it. */
import { useMemo } from "preact/hooks";
import type { LockedCronJob } from "../../api/types.ts";
import { comingTime } from "../../client/requests/skip.ts";
import { skipsOf } from "../../client/facts/coming-times.ts";
import { findPeriodRow } from "../../client/periods/rows.ts";
import { isLeftToLaterRun } from "../../client/periods/row.ts";
import { isManual } from "../../domain/schedule/spec.ts";
import { isLostInRestore } from "../../domain/ledger/lines.ts";
import { jobsToStop } from "../../domain/requests/annotations.ts";
import { openRuns, stopNameOf } from "../../client/facts/runs.ts";
import { useCluster, useSlowNow } from "../cluster/cluster.ts";
import { offersBackfill, offersRetry } from "../books/offered.ts";
import { useKept } from "../runs/use-kept.ts";
import type { Run } from "../runs/runs.ts";
import { namedIn } from "../runs/surroundings.ts";
import { useRecords } from "../runs/use-runs.ts";
import { ask, askButton } from "../dialog/question.tsx";
import { Resolve, resolveButton } from "./resolve.tsx";
import { RetryButton } from "./retry-open.tsx";
import { mayChange } from "../dialog/rights.ts";
import { Backfill } from "./backfill.tsx";
import { RunNow } from "./run-now.tsx";
import { tryOut } from "../dialog/steps.ts";
import { Stop } from "./stop.tsx";
import { notesToResume, Resume, Suspend } from "./suspend.tsx";
import { isBroken } from "../runs/run.ts";

/** For one LockedCronJob: run now, skip, suspend, resume, backfill. */
export function JobActions({ object }: { object: LockedCronJob }) {
  const { client, now } = useCluster();
  if (!mayChange(client, object.metadata.namespace)) return null;

  return (
    <span class="actions">
      {askButton("Run now", <RunNow object={object} />)}
      <SkipNext object={object} />
      {notesToResume({ objects: [object] }, now.value).length > 0 && (
        <button type="button" class="resume" onClick={() => ask(<Resume objects={[object]} />)}>
          Resume
        </button>
      )}
      {askButton("Suspend", <Suspend objects={[object]} />)}
      {!isManual(object.spec) && askButton("Backfill", <Backfill object={object} />)}
    </span>
  );
}

function SkipNext({ object }: { object: LockedCronJob }) {
  const [{ ledger }, now] = [useRecords(object), useSlowNow()];
  const named = namedIn(useCluster(), object);
  const { tick } = ledger
    ? tryOut(() => ({ tick: comingTime({ object, ledger, past: [] }, now, named) }))
    : {};
  if (tick === undefined) return null;
  return skipsOf({ object, ledger }).includes(tick)
    ? resolveButton(object, "Unskip", [tick])
    : askButton("Skip next", <Resolve object={object} kind="Skip" ticks={[tick]} />);
}

/** A time that a skip or an edit has left to a later run may be unable to get a run of its own. */
function useOffered(object: LockedCronJob, tick: number): { retry: boolean; backfill: boolean } {
  const [{ now }, kept] = [useCluster(), useKept(object)];
  return useMemo(() => {
    const wasLeft = kept?.past.some((line) => line.tick === tick && isLeftToLaterRun({ line }));
    const row = kept && wasLeft && findPeriodRow(kept, tick, now.peek());
    if (!kept || !row) return { retry: true, backfill: true };
    return {
      retry: offersRetry(kept, row, now.peek()),
      backfill: offersBackfill(kept, { from: tick, to: tick }),
    };
  }, [kept, tick]);
}

/** For one run: stop, retry or backfill, alone or with the jobs after it. */
export function RunActions({
  object,
  run,
  isOfOther,
}: {
  object: LockedCronJob;
  run: Run;
  isOfOther?: boolean;
}) {
  const { client } = useCluster();
  const { ledger } = useRecords(object);
  const offered = useOffered(object, run.tick);
  if (!mayChange(client, object.metadata.namespace)) return null;
  const open = openRuns({ object, ledger }).find(({ job }) => job === run.job && !run.isNameReused);
  if (open !== undefined && open.isEnding !== true) {
    const isRequested = jobsToStop(object).includes(stopNameOf(open));
    return isRequested ? null : askButton("Stop", <Stop object={object} job={open.job} />);
  }
  const isRetry = open !== undefined || (isBroken(run) && offered.retry);
  const isLost = isLostInRestore(run.reason);
  // Without the ledger, the page cannot tell whether the time has succeeded since.
  if (isRetry && !isLost && run.manual !== "trigger" && ledger !== undefined) {
    return (
      <RetryButton
        object={object}
        ticks={[run.tick]}
        verb={isOfOther ? `Retry ${object.metadata.name}` : "Retry"}
      />
    );
  }
  if (["Running", "Waiting", "Planned"].includes(run.state)) return null;
  const { tick, manual } = run;
  // Only a scheduled time can have a backfill.
  if (manual === "trigger") return askButton("Run now", <RunNow object={object} />);
  if (!offered.backfill) return null;
  return askButton("Backfill", <Backfill object={object} from={tick} to={tick} />);
}
