/** Below the grid: the run whose cell was chosen. */
import { useEffect, useRef } from "preact/hooks";
import { keyOf } from "../../api/names.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { JOB_LABEL } from "../../domain/job/pods.ts";
import { resources } from "../../kube/kinds.ts";
import { RunActions } from "../actions/actions.tsx";
import { setQuery, view, toJob } from "../address.ts";
import { useCluster } from "../cluster/cluster.ts";
import { useMirror } from "../cluster/use-mirror.ts";
import { Mark } from "../parts/mark.tsx";
import { LogSystemLink } from "../run/log-system.tsx";
import { idOf, jobWithLog, runIn, type Run } from "../runs/runs.ts";
import { useRuns } from "../runs/use-runs.ts";
import { sentenceOf, unknownText } from "../why/explain.ts";
import { chosenCell, useKeys } from "./panel-keys.ts";
import { Why } from "../why/why.tsx";

export function WhyPanel() {
  const { jobs } = useCluster();
  const [namespace = "", name = "", id = ""] = (view.value.query.get("run") ?? "").split("/");
  const object = jobs.found.value.objects.get(keyOf(namespace, name));
  return (
    <>
      {object !== undefined && <Panel object={object} id={id} />}
      <div class="unseen" role="status">
        {object !== undefined && <Said object={object} id={id} />}
      </div>
    </>
  );
}

/** For screen readers. The focus stays in the grid. */
function Said({ object, id }: { object: LockedCronJob; id: string }) {
  const { now } = useCluster();
  const run = runIn(useRuns(object), id);
  return <p>{run && sentenceOf({ object, run, now: now.peek() })}</p>;
}

function close(): void {
  const cell = chosenCell();
  setQuery({ run: "" });
  cell?.focus();
}

function Panel({ object, id }: { object: LockedCronJob; id: string }) {
  const panel = useRef<HTMLElement>(null);
  const run = runIn(useRuns(object), id);
  const { namespace, name } = object.metadata;
  useKeys(panel, close);
  useEffect(() => {
    chosenCell()?.scrollIntoView({ block: "nearest" });
  }, [id]);
  return (
    <aside ref={panel} class="why-panel" aria-label="The chosen run">
      <header>
        {run !== undefined && <Mark state={run.state} />}
        <h2>
          <a href={toJob(object.metadata)}>
            {namespace}/{name}
          </a>
        </h2>
        {run !== undefined && (
          <>
            <a href={toJob(object.metadata, idOf(run))}>
              {jobWithLog(run) === undefined ? "See the run" : "See the log"}
            </a>
            <LogSystemLink object={object} run={run} />
            <RunActions object={object} run={run} />
          </>
        )}
        <button type="button" class="close" aria-label="Close" onClick={close}>
          ×
        </button>
      </header>
      {run === undefined ? (
        <p>{unknownText(object)}</p>
      ) : run.state === "Running" && run.job !== undefined ? (
        <WhyActive object={object} run={run} job={run.job} />
      ) : (
        <Why object={object} run={run} />
      )}
    </aside>
  );
}

function WhyActive({ object, run, job }: { object: LockedCronJob; run: Run; job: string }) {
  const { namespace } = object.metadata;
  const { found } = useMirror(resources.pods, { namespace, labelSelector: `${JOB_LABEL}=${job}` });
  const pods = [...found.value.objects.values()];
  return <Why object={object} run={run} found={{ pods, warnings: [] }} />;
}
