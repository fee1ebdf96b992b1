/** Prints the logs of all containers of a Job. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Pod } from "../../../api/types.ts";
import { COLOUR, sourcesIn, type LogSource } from "../../../domain/history/container-log.ts";
import { isKubeletError } from "../../../domain/history/failed-log.ts";
import { finishedText, viewOf } from "../../../domain/job/job.ts";
import { JOB_LABEL, podTrouble } from "../../../domain/job/pods.ts";
import { present } from "../../../base/present.ts";
import { messageOf } from "../../../base/text.ts";
import { hasReason } from "../../../kube/errors.ts";
import { resources } from "../../../kube/kinds.ts";
import { jobs, type Cluster } from "../../cluster/cluster.ts";
import type { Io } from "../../framework/command.ts";
import { warningsIn } from "../../cluster/pods.ts";
import { find } from "../../../client/facts/find.ts";

/** How often to look for new pods, ms. */
const LOOK_MS = 1_000;
/** The status of a pod tells of the end of a container at most so many looks after its log has ended. */
const LAG_LOOKS = 3;

/** Prints what there is, one container after the other. @returns false if there is nothing */
export async function printLogs(
  cluster: Cluster,
  job: string,
  io: Io,
  tailLines?: number,
): Promise<boolean> {
  const sources = (await podsOf(cluster, job)).flatMap(newestIn);
  const { print, closed } = printerOf(cluster, io, () => sources.length > 1);
  let printed = false;
  for (const source of sources) {
    if (closed.aborted) break;
    try {
      await print(source, false, tailLines);
      printed = true;
    } catch (error) {
      if (hasReason(error, "Forbidden")) throw error;
      // The node of one pod may be lost. The next pod has run on another one.
      io.error(`${nameOf(source)} cannot be read: ${messageOf(error)}\n`);
    }
  }
  return printed;
}

/** Prints what the containers write until the run has ended. @returns false if no container has started */
export async function followLogs(
  cluster: Cluster,
  job: string,
  io: Io,
  tailLines?: number,
): Promise<boolean> {
  const logs = new Map<string, Promise<void>>();
  const { print, closed } = printerOf(cluster, io, () => logs.size > 1);
  const failures: Promise<void>[] = [];
  /** For each log that has ended: at how many looks since then its container was running. */
  const ended = new Map<string, number>();
  let told = "";
  // All lines of a container that starts later are new, so --tail cuts only at the first look.
  for (let tail = tailLines; !closed.aborted; tail = undefined) {
    await failures[0];
    // ORDER: the Job first. If it has ended, the list has all its pods.
    const object = await find({ ...cluster, name: job }, jobs);
    const sources = (await podsOf(cluster, job)).flatMap(newestIn);
    for (const source of sources) {
      const id = `${nameOf(source)}${source.restarts}`;
      const looks = source.end === undefined ? ended.get(id) : undefined;
      if (looks !== undefined) ended.set(id, looks + 1);
      // When a kubelet restarts at line 13, the API server ends the stream as if the log were whole.
      if (looks === LAG_LOOKS)
        io.error(
          `${nameOf(source)} broke off, and its container still runs. For the later lines, repeat the command.\n`,
        );
      if (logs.has(id)) continue;
      const log = print(source, true, tail);
      log.then(
        () => ended.set(id, 0),
        () => failures.push(log),
      );
      logs.set(id, log);
    }
    const outcome = object && viewOf(object).outcome;
    if (object === undefined || outcome !== undefined) {
      await Promise.all(logs.values());
      if (outcome !== undefined) io.error(`${finishedText(job, outcome)}\n`);
      break;
    }
    const why = logs.size > 0 ? told : await whyNoLog(cluster, job, io);
    if (why !== told) io.error(`Waiting for Job ${job}: ${why}\n`);
    told = why;
    await sleep(LOOK_MS);
  }
  return logs.size > 0;
}

/** Why no container of this Job has started. */
export async function whyNoLog(cluster: Cluster, job: string, io: Io): Promise<string> {
  const [pods, warnings] = await Promise.all([
    podsOf(cluster, job),
    warningsIn(cluster.client, cluster.namespace),
  ]);
  const usual = pods.length === 0 ? "it has no pod at the moment" : "its pod is starting";
  return podTrouble({ pods, warnings }, job, io.now()) ?? usual;
}

/** Of a run that has ended. A pod that a kubelet has evicted or refused stays, and has no log. */
export async function whyLogIsGone(cluster: Cluster, job: string, io: Io): Promise<string> {
  const pods = await podsOf(cluster, job);
  if (pods.length === 0) return `The pods of Job ${job} are gone, and their logs with them`;
  const trouble = podTrouble({ pods, warnings: [] }, job, io.now());
  return `No pod of Job ${job} has a log to read${trouble === undefined ? "" : `: ${trouble}`}`;
}

async function podsOf({ client, namespace }: Cluster, job: string): Promise<Pod[]> {
  const { items } = await client.list(resources.pods, {
    namespace,
    labelSelector: `${JOB_LABEL}=${job}`,
  });
  return items.toSorted((a, b) =>
    a.metadata.creationTimestamp.localeCompare(b.metadata.creationTimestamp),
  );
}

/** Those that the API server has without `previous`. */
const newestIn = (pod: Pod): LogSource[] => sourcesIn(pod).filter(({ isPrevious }) => !isPrevious);

const nameOf = ({ pod, container }: LogSource): string => `[pod/${pod}/${container}]`;

function printerOf({ client, namespace }: Cluster, io: Io, areSeveral: () => boolean) {
  const closed = new AbortController();
  const { signal } = closed;

  /** Ends when the log ends, or when the reader has closed the pipe. */
  async function print(source: LogSource, follow: boolean, tailLines?: number): Promise<void> {
    const { pod, container } = source;
    let isFirst = true;
    let refusal: string | undefined;
    const onLines = (lines: readonly string[]): void => {
      if (isFirst && isKubeletError(lines.join("\n"))) return void (refusal = lines[0]);
      isFirst = false;
      const prefix = areSeveral() ? `${nameOf(source)} ` : "";
      // Other control characters are shown as text.
      const text = lines.map((line) => `${prefix}${line.replaceAll(COLOUR, "")}\n`).join("");
      void io.out(text).then((isRead) => isRead || closed.abort());
    };
    try {
      const how = { container, follow, signal, onLines, ...present({ tailLines }) };
      await client.log({ namespace, name: pod }, how);
    } catch (error) {
      if (!signal.aborted) throw error;
    }
    if (refusal !== undefined && !follow) throw new Error(refusal);
  }

  return { print, closed: signal };
}
