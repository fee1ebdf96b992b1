/**
 * Reads logs while they exist. The kubelet removes the log of a deleted pod as soon as its containers have stopped, and no
 * finalizer prevents that. So each replica watches the pods, and reads when a container fails or its pod begins to terminate.
 * No run waits for it.
 */
import { scopesOf, keyOf, NAME_LABEL, splitKey, type Key } from "../../api/names.ts";
import type { DetailedPod } from "../../api/pod.ts";
import type { Pod } from "../../api/types.ts";
import { crashOf, endOfLog, isKubeletError, workOf } from "../../domain/history/failed-log.ts";
import type { FailedLog } from "../../domain/formats/history.ts";
import { present } from "../../base/present.ts";
import { createRecent } from "../../base/recent.ts";
import { cut } from "../../base/text.ts";
import type { LogSource } from "../../domain/history/container-log.ts";
import { evictionOf } from "../../domain/job/pods.ts";
import { createGate } from "../../kube/transport/gate.ts";
import { createReflector, hasReason, resources } from "../../kube/index.ts";
import type { FailedRun } from "../context/context.ts";
import { keptOfPod } from "../caches/kept.ts";
import type { SharedOptions } from "../context/options.ts";
import type { CallPriority } from "../../kube/verbs.ts";

/** More than fit into the history, in most logs. Container runtimes split a line after 16 KB. */
const TAIL_LINES = 50;
const READS_AT_ONCE = 32;
/** With the wait for its turn. A lost node never answers, ms. */
const READ_MS = 10_000;
/** Of so many Jobs the lines stay in memory, 4 KB for each. */
const MOST_JOBS = 2_000;
const JOB_UID_LABEL = "batch.kubernetes.io/controller-uid";
const TERMINATING = "terminating";

/** Without a container, the text says why there is no log. */
interface Lines extends Pick<FailedLog, "container" | "text"> {
  error?: unknown;
}

/** What was read of the pods of one Job. */
interface Seen {
  /** Of the container that failed last. */
  crash?: Promise<Lines>;
  /** Of the container that was at work when its pod was deleted. */
  work?: Promise<Lines>;
  eviction?: string;
}

export type LogKeeperOptions = Pick<
  SharedOptions,
  "client" | "localClock" | "timers" | "random" | "watchNamespaces"
> & { hooks: Pick<SharedOptions["hooks"], "logFailed"> };

export interface LogKeeper {
  /** Takes what was read of this run. The result reads the rest, once, and never rejects. */
  of(key: Key, run: FailedRun): () => Promise<FailedLog>;
  stop(): void;
}

export function startLogKeeper(o: LogKeeperOptions): LogKeeper {
  const read = createReader(o);
  /** By namespace and uid. */
  const jobs = createRecent<Seen>(MOST_JOBS);
  /** By uid: the failure that was read last, or TERMINATING. */
  const pods = new Map<string, string>();

  const note = (key: Key, news: Seen): void => jobs.set(key, { ...jobs.get(key), ...news });

  function changed(pod: Pod): void {
    const { namespace, uid, labels = {}, deletionTimestamp } = pod.metadata;
    const before = pods.get(uid);
    // What fails from here on was told to stop.
    if (before === TERMINATING) return;
    const crash = crashOf(pod);
    const failure = [crash?.container, crash?.restarts, crash?.isPrevious].join();
    pods.set(uid, deletionTimestamp === undefined ? failure : TERMINATING);
    // It failed before this replica began to watch.
    if (before === undefined && pod.status?.phase === "Failed") return;
    const key = keyOf(namespace, labels[JOB_UID_LABEL] ?? "");
    if (crash !== undefined && failure !== before) {
      const [earlier, lines] = [jobs.get(key)?.crash, read(namespace, crash, "low")];
      note(key, { crash: bestOf([() => lines, () => earlier]) });
    }
    const eviction = evictionOf(pod);
    if (eviction !== undefined) note(key, { eviction: cut(eviction) });
    if (deletionTimestamp === undefined) return;
    const work = workOf(pod);
    if (work !== undefined) note(key, { work: read(namespace, work, "high") });
    else if (crash === undefined && jobs.get(key)?.work === undefined) {
      note(key, { work: Promise.resolve(none("no container was running")) });
    }
  }

  const watches = watchPods(o, changed, ({ metadata }) => void pods.delete(metadata.uid));
  return {
    of(key, { job, jobUid, exit, isCutOff }) {
      const { namespace } = splitKey(key);
      const { crash, work, eviction } = jobs.get(keyOf(namespace, jobUid)) ?? {};
      const failed = [() => crash, () => exit && read(namespace, exit, "low")];
      async function choose(): Promise<FailedLog> {
        const order = isCutOff ? [() => work, ...failed] : [...failed, () => work];
        const { error, ...lines } = await bestOf(order);
        if (error !== undefined) o.hooks.logFailed(key, error);
        return { job, ...lines, ...present({ eviction }) };
      }
      let log: Promise<FailedLog> | undefined;
      return () => (log ??= choose());
    },
    stop: () => watches.forEach((watch) => void watch[Symbol.asyncDispose]()),
  };
}

/** Only the log keeper watches pods, so it reports the failures of these watches. */
function watchPods(o: LogKeeperOptions, changed: (pod: Pod) => void, deleted: (pod: Pod) => void) {
  const { client, localClock, timers, random, watchNamespaces } = o;
  return scopesOf(watchNamespaces).map((namespace) => {
    const watch = createReflector<Pod>({
      client,
      clock: localClock,
      timers,
      random,
      type: resources.pods,
      namespace,
      labelSelector: NAME_LABEL,
      fieldSelector: "status.phase!=Succeeded",
      transform: slim,
      kept: keptOfPod,
      changed,
      deleted,
      onHealth({ lastError }) {
        if (lastError?.shouldLog !== true) return;
        o.hooks.logFailed(keyOf(namespace ?? "*", "*"), lastError.message);
      },
    });
    watch.start();
    return watch;
  });
}

/** At the start, all pods are in memory at once. */
function slim({ spec, ...pod }: DetailedPod): DetailedPod {
  const containers = spec?.containers?.map(({ name }) => ({ name })) ?? [];
  const metadata = { ...pod.metadata, managedFields: undefined };
  return { ...pod, metadata, spec: { containers } };
}

const none = (why: string): Lines => ({ container: "", text: why });

/** The first that has lines. Else the first reason why there are none. */
async function bestOf(choices: readonly (() => Promise<Lines> | undefined)[]): Promise<Lines> {
  let first: Lines | undefined;
  for (const choice of choices) {
    const lines = await choice();
    if (lines !== undefined && lines.container !== "") return lines;
    first ??= lines;
  }
  return first ?? none("the run had no pod, or its pod ended while the operator was away");
}

const TOO_LATE = none("Kubernetes had removed the log before the operator could read it");

type Source = Pick<LogSource, "pod" | "container"> & Partial<Pick<LogSource, "isPrevious">>;

/** Logs use separate connections, so they take no place from the requests of a launch. */
function createReader({ client, timers }: LogKeeperOptions) {
  const gate = createGate(READS_AT_ONCE);
  return async (namespace: string, source: Source, priority: CallPriority): Promise<Lines> => {
    const { pod: name, container, isPrevious: previous = false } = source;
    const late = new AbortController();
    const cancel = timers.after(READ_MS, () => late.abort());
    const place = gate.enter(priority);
    let log = "";
    const onLines = (lines: readonly string[]): void => void (log += `${lines.join("\n")}\n`);
    const how = { container, previous, follow: false, tailLines: TAIL_LINES, onLines };
    try {
      await place.ready;
      await client.log({ namespace, name }, { ...how, signal: late.signal });
    } catch (error) {
      if (hasReason(error, "NotFound", "BadRequest")) return TOO_LATE;
      const why = hasReason(error, "Forbidden")
        ? "the operator lacks permission to get pods/log"
        : "the operator could not read the log from its node";
      return { ...none(why), error };
    } finally {
      place.leave();
      cancel();
    }
    if (isKubeletError(log)) return TOO_LATE;
    const text = endOfLog(log);
    return text === "" ? none(`container ${container} wrote nothing`) : { container, text };
  };
}
