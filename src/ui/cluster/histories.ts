/**
 * The History objects, each read when a view first needs it. All of them together are several times as large as everything else. What
 * happens later is in the ledger, which the page watches.
 */
import { signal, type ReadonlySignal, type Signal } from "@preact/signals";
import type { HistoryObject, LockedCronJob } from "../../api/types.ts";
import { readHistory, type HistoryContents } from "../../domain/formats/history.ts";
import type { Past } from "../../domain/formats/past-run.ts";
import { systemTimers } from "../../base/clock.ts";
import { hasReason } from "../../kube/errors.ts";
import { resources } from "../../kube/kinds.ts";
import type { KubeClient } from "../../kube/verbs.ts";
import { pause, retryDelayMs } from "../../kube/transport/waiting.ts";
import { BATCH } from "../../domain/ledger/results.ts";
import { askAgain } from "./ask-again.ts";

const BACKOFF = { baseMs: 200, maxMs: 30_000 };

/** undefined until it is read. */
export type HistoryOf = (
  object: LockedCronJob,
  past: Past | undefined,
) => ReadonlySignal<HistoryContents | undefined>;

export function createHistories(client: KubeClient, ended: AbortSignal): HistoryOf {
  /** By the uid of the LockedCronJob. `count`: the runs that the ledger had counted when it was read. */
  const known = new Map<string, { kept: Signal<HistoryContents | undefined>; count: number }>();

  /** By namespace. A person who may not read the histories of 1,000 jobs asks again for only one of them. */
  const refused = new Map<string, Promise<unknown>>();

  async function read({ metadata }: LockedCronJob): Promise<HistoryContents> {
    const { namespace, name } = metadata;
    const fieldSelector = `metadata.name=${name}`;
    // The rows are drawn before. Until then they have the newest runs, from the ledger.
    await new Promise((resolve) => setTimeout(resolve));
    const { items } = await client.list(resources.histories, { namespace, fieldSelector });
    return historyIn(items[0]);
  }

  function untilAllowed(object: LockedCronJob): Promise<unknown> {
    const { namespace } = object.metadata;
    const allowed =
      refused.get(namespace) ??
      askAgain(() => read(object), ended).finally(() => refused.delete(namespace));
    refused.set(namespace, allowed);
    return allowed;
  }

  /** Until it succeeds, because no view asks again after a failure. */
  async function keep(
    object: LockedCronJob,
    kept: Signal<HistoryContents | undefined>,
  ): Promise<void> {
    for (let failures = 1; !ended.aborted; failures++) {
      try {
        kept.value = await read(object);
        return;
      } catch (error) {
        if (hasReason(error, "Forbidden")) {
          // A person without this right sees what the ledger and the status have.
          kept.value = await historyIn(undefined);
          await untilAllowed(object);
        } else
          await pause(retryDelayMs(error, failures, BACKOFF, Math.random), systemTimers, ended);
      }
    }
  }

  return (object, { count, lines } = { count: 0, lines: [] }) => {
    const { uid } = object.metadata;
    const one = known.get(uid) ?? { kept: signal<HistoryContents>(), count: -Infinity };
    known.set(uid, one);
    // The ledger has only the newest runs, and the history gets them in batches. Together they must have all.
    // A new ledger counts from 0.
    if (count < one.count || count - one.count > Math.max(0, lines.length - BATCH)) {
      one.count = count;
      void keep(object, one.kept);
    }
    return one.kept;
  };
}

export const bytesOf = (base64: string): Uint8Array<ArrayBuffer> =>
  Uint8Array.from(atob(base64), (char) => char.charCodeAt(0));

export const historyIn = (object: HistoryObject | undefined): Promise<HistoryContents> =>
  readHistory(object, unpack);

async function unpack(packed: string): Promise<string> {
  const unzipped = new Blob([bytesOf(packed)])
    .stream()
    .pipeThrough(new DecompressionStream("gzip"));
  return new Response(unzipped).text();
}
