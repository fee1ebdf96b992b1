/** The log of a run: live, or what is left of it. */
import { useMemo, useState } from "preact/hooks";
import type { LockedCronJob } from "../../api/types.ts";
import { messageOf } from "../../base/text.ts";
import { LOG_RIGHTS, whyNotKept, type LogSource } from "../../domain/history/container-log.ts";
import { podTrouble } from "../../domain/job/pods.ts";
import { hasReason } from "../../kube/errors.ts";
import { setQuery, view } from "../address.ts";
import { useCluster } from "../cluster/cluster.ts";
import { Command } from "../parts/command.tsx";
import { exitText } from "../../client/text/exit.ts";
import type { Run } from "../runs/runs.ts";
import { downloadLog } from "./download.ts";
import { Lines } from "./lines.tsx";
import type { LogState } from "./read-log.ts";
import { logCommand, firstShown, idOf, mainOf, nameOf } from "./sources.ts";
import { addLines, EMPTY } from "./tail.ts";
import { useKeptLogs } from "./use-kept-logs.ts";
import { useTemplate } from "../cluster/use-template.ts";
import type { WatchedJob } from "./watch-job.ts";

interface LogProps {
  readonly object: LockedCronJob;
  readonly job: string;
  readonly run: Run;
  readonly watched: WatchedJob;
}

export function shownSource(object: LockedCronJob, watched: WatchedJob): LogSource | undefined {
  const sources = watched.sources.value;
  const wanted = view.value.query.get("log");
  return sources.find((one) => idOf(one) === wanted) ?? firstShown(sources, mainOf(object));
}

export function Log(props: LogProps) {
  const { object, job, watched } = props;
  const sources = watched.sources.value;
  const source = shownSource(object, watched);
  if (source === undefined) return <NoLog {...props} />;
  return (
    <>
      {sources.length > 1 && (
        <select
          aria-label="Container"
          value={idOf(source)}
          onChange={({ currentTarget }) => setQuery({ log: currentTarget.value })}
        >
          {sources.map((one) => (
            <option key={idOf(one)} value={idOf(one)}>
              {nameOf(one, job)}
            </option>
          ))}
        </select>
      )}
      <LogOf key={idOf(source)} source={source} {...props} />
    </>
  );
}

function LogOf({ source, object, run, watched }: LogProps & { source: LogSource }) {
  const log = watched.logOf(source);
  const tail = log.tail.value;
  const state = log.state.value;
  const hasLines = tail.blocks.length > 0;
  const trouble = troubleText(state, hasLines);
  const { exitCode, reason } = source.end ?? {};
  // The sentence about the run has its exit code already.
  const exit = exitCode === run.exitCode ? undefined : exitText(exitCode, reason);
  return (
    <>
      {hasLines && <Lines tail={tail} label={`Log of container ${source.container}`} />}
      {trouble !== undefined ? (
        <p class="broken" role="status">
          {trouble}
        </p>
      ) : (
        !hasLines && (
          <p class="quiet">{state === "Ended" ? "The log is empty." : "No lines yet."}</p>
        )
      )}
      {exit !== undefined && <p>{exit}</p>}
      {hasLines && state !== "Gone" && (
        <Download namespace={object.metadata.namespace} source={source} />
      )}
      {tail.isCut && (
        <details>
          <summary>Only the last lines are shown</summary>
          <Command
            purpose="see all that the node still has"
            text={logCommand(object.metadata.namespace, source)}
          />
        </details>
      )}
    </>
  );
}

function troubleText(state: LogState, hasLines: boolean): string | undefined {
  if (state === "Reading" || state === "Ended") return undefined;
  if (state === "Gone") {
    return hasLines
      ? "Kubernetes has deleted the container, so the last lines of its log may be missing."
      : "Kubernetes has deleted the container, and its log with it.";
  }
  if (state !== "BrokenOff" && !hasLines) return unreadable(state);
  const cause = state === "BrokenOff" ? "" : ` The last error was: ${state.message}.`;
  return `The log broke off, so lines may be missing. The page keeps trying.${cause}`;
}

function Download({ namespace, source }: { namespace: string; source: LogSource }) {
  const { client } = useCluster();
  const [state, setState] = useState<{ isReading?: true; error?: string }>({});
  const start = (): void => {
    setState({ isReading: true });
    downloadLog(client, namespace, source).then(
      () => setState({}),
      (error: unknown) => setState({ error: unreadable(error) }),
    );
  };
  return (
    <div class="offers">
      <button type="button" disabled={state.isReading === true} onClick={start}>
        {state.isReading ? "Reading the log…" : "Download the whole log"}
      </button>
      {state.error !== undefined && (
        <span class="broken" role="alert">
          {state.error}
        </span>
      )}
    </div>
  );
}

function unreadable(error: unknown): string {
  if (hasReason(error, "Forbidden")) return `You may not read this log. ${LOG_RIGHTS}.`;
  return `The log cannot be read: ${messageOf(error)}.`;
}

/** No container has started, or its pod is gone. */
function NoLog({ object, job, run, watched }: LogProps) {
  const { state } = run;
  const { now } = useCluster();
  const error = watched.error.value;
  if (error?.reason === "Forbidden")
    return <p>You may not see the pods of this run. {LOG_RIGHTS}.</p>;
  if (error !== undefined) return <p class="broken">The pods cannot be read: {error.message}.</p>;
  if (!watched.isComplete.value) return <p class="quiet">Looking for its pods…</p>;
  const pods = watched.pods.value;
  if (pods.length === 0 && state !== "Running" && state !== "Waiting") {
    return <KeptLog object={object} job={job} run={run} />;
  }
  const trouble = podTrouble({ pods, warnings: watched.warnings.value }, job, now.value);
  return (
    <p>
      {trouble === undefined
        ? "The log appears here as soon as a container has started."
        : `No container has started: ${trouble}`}
    </p>
  );
}

function KeptLog({
  object,
  job,
  run: { state, reason, exitReason },
}: Pick<LogProps, "object" | "job" | "run">) {
  const logs = useKeptLogs(object);
  const spec = useTemplate(object)?.spec;
  const kept = logs.find((log) => log.job === job && log.container !== "");
  const tail = useMemo(() => addLines(EMPTY, kept?.text.split("\n") ?? []), [kept?.text]);
  if (kept === undefined) {
    return (
      <>
        <p>The log is gone. Kubernetes deletes it together with the pod.</p>
        <p class="quiet">
          {whyNotKept({ job, outcome: state, logs, reason, exitReason, spec }).join(" ")}
        </p>
      </>
    );
  }
  return (
    <>
      <p>The pod is gone. The operator has kept the last lines of container {kept.container}.</p>
      <Lines tail={tail} label={`Last lines of container ${kept.container}`} />
    </>
  );
}
