/**
 * Writes the history of runs that are over into History objects. No replica watches these, because none needs them. A batch that
 * is lost comes again with the next one, see domain/past-run.ts.
 */
import { splitKey, type Key } from "../../api/names.ts";
import { addLogs, endOfLog, type FailedLog } from "../../domain/failed-log.ts";
import { addRuns, MAX_PAST_RUNS } from "../../domain/history.ts";
import { hasReason, undefinedIfGone } from "../../kube/index.ts";
import { resources } from "../../kube/kinds.ts";
import { historyIn, objectWith } from "../../kube/history.ts";
import { logPath } from "../../kube/log.ts";
import type { FailedContainer, HistoryBook } from "../context.ts";
import type { Owners } from "../interfaces.ts";
import type { ControllerOptions } from "../options.ts";
import { createReports } from "../queue/reports.ts";
import { done } from "../queue/workqueue.ts";

/** Further runs of the same moment come with it, ms. */
const DELAY_MS = 1_000;

interface Batch {
  /** uid of the LockedCronJob. */
  owner: string;
  lines: readonly string[];
  /** Of runs that failed. Each reads its log once: at the next try the pod may be gone. */
  logs: readonly (() => Promise<FailedLog[]>)[];
}

export function createHistoryBook(
  o: ControllerOptions,
  owners: Pick<Owners, "cached">,
  busy: () => boolean,
): HistoryBook {
  const batches = new Map<Key, Batch>();
  const queue = createReports(o, {
    busy,
    failed: o.hooks.historyFailed,
    async reconcile(key) {
      const batch = batches.get(key);
      if (batch === undefined) return done();
      // A deleted LockedCronJob takes its history with it.
      const isAlive = owners.cached(key)?.metadata.uid === batch.owner;
      if (isAlive) await write(o, key, batch);
      if (batches.get(key) === batch) batches.delete(key);
      return done();
    },
  });

  function add(key: Key, { owner, lines, logs }: Batch, delayMs: number): void {
    const waiting = batches.get(key);
    const before = waiting?.owner === owner ? waiting : undefined;
    batches.set(key, {
      owner,
      // What has no room in the history need not wait for it.
      lines: [...new Set([...(before?.lines ?? []), ...lines])].slice(-MAX_PAST_RUNS),
      logs: [...(before?.logs ?? []), ...logs].slice(-o.keepFailedLogs),
    });
    queue.addAfter(key, delayMs);
  }

  return {
    add: (key, { owner, past }) =>
      add(key, { owner, lines: past?.lines ?? [], logs: [] }, DELAY_MS),
    addFailed(key, { owner, past }, container) {
      if (o.keepFailedLogs === 0) return;
      let log: Promise<FailedLog[]> | undefined;
      const read = () => (log ??= logOf(o, key, container));
      // Its pod may be deleted in a moment.
      add(key, { owner, lines: past?.lines ?? [], logs: [read] }, 0);
    },
    stop: queue.drain,
  };
}

async function write(o: ControllerOptions, key: Key, { owner, lines, logs }: Batch) {
  const { client } = o;
  const added = await Promise.all(logs.map((read) => read()));
  const before = await undefinedIfGone(
    client.get(resources.histories, splitKey(key), { priority: "low" }),
  );
  const kept = await historyIn(before, owner);
  // The batch waits, so its runs go into the object that replaces this one.
  if (kept.problem !== undefined) throw new Error(kept.problem);
  const next = {
    ...addRuns(kept, lines),
    logs: addLogs(kept.logs, added.flat(), o.keepFailedLogs),
  };
  const object = await objectWith(next, key, owner, before);
  const how = { priority: "low", fieldValidation: "Ignore", metadataOnly: true } as const;
  await (before === undefined
    ? client.create(resources.histories, object, how)
    : client.update(resources.histories, object, how));
}

/** More than fit into the history, in most logs. */
const TAIL_LINES = "50";
/**
 * The kubelet leaves out what comes after this, and so the last lines. Container runtimes split a line after 16 KB, so the tail is
 * shorter than this.
 */
const LIMIT_BYTES = "1048576";

/** Nothing if it cannot be read: the runs are worth more than the log. */
async function logOf(
  { client, hooks }: ControllerOptions,
  key: Key,
  { job, pod, container }: FailedContainer,
): Promise<FailedLog[]> {
  const path = logPath({ namespace: splitKey(key).namespace, name: pod });
  const query = { container, tailLines: TAIL_LINES, limitBytes: LIMIT_BYTES };
  try {
    const log = await client.raw({ method: "GET", path, query }, { priority: "low" });
    return typeof log === "string" ? [{ job, container, text: endOfLog(log) }] : [];
  } catch (error) {
    if (!hasReason(error, "NotFound")) hooks.logFailed(key, error);
    return [];
  }
}
