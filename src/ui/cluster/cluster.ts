/** What the views know of the cluster. */
import { memoized } from "../../base/memo.ts";
import { computed, signal, useComputed, type ReadonlySignal } from "@preact/signals";
import { createContext } from "preact";
import { useContext } from "preact/hooks";
import { keyOf, NAME_LABEL } from "../../api/names.ts";
import type { LockedCronJob, Pod, StoredRecord } from "../../api/types.ts";
import { systemClock, systemTimers } from "../../base/clock.ts";
import { parseLedger } from "../../domain/formats/ledger-json.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import type { Presence } from "../../client/view/presence.ts";
import { jobsToStop } from "../../domain/requests/annotations.ts";
import { mayLag, startsOfLedger, withStarts } from "../../client/view/starts.ts";
import { withReference } from "../../domain/takeover/reference.ts";
import { createClient } from "../../kube/client.ts";
import { resources } from "../../kube/kinds.ts";
import type { Transport } from "../../kube/transport/transport.ts";
import type { KubeClient } from "../../kube/verbs.ts";
import { createHistories, type HistoryOf } from "./histories.ts";
import { merged, type Merged } from "./merged.ts";
import { POLL_MS } from "./poll.ts";
import { createPresence } from "./presence.ts";
import type { Scope } from "./scope.ts";

export interface Cluster {
  readonly client: KubeClient;
  /** undefined: all namespaces. A component that reads it is drawn again when it changes. */
  readonly namespaces: readonly string[] | undefined;
  readonly scope: Scope | undefined;
  readonly jobs: Merged<LockedCronJob>;
  readonly ledgers: Merged<StoredRecord>;
  /** Pods of runs that have not started. */
  readonly pending: Merged<Pod>;
  readonly historyOf: HistoryOf;
  /** Whether an operator works for it. @param now see useSlowNow */
  readonly presenceOf: (object: LockedCronJob, now: number) => Presence;
  /** Why the page cannot tell that, as a clause. undefined if it can, or is finding out. */
  readonly whyNoPresence: ReadonlySignal<string | undefined>;
  /**
   * Since when the page has had no news of the jobs that it has read, ms. A component that asks is drawn again when that changes.
   * @param namespace undefined: of any job
   */
  readonly unknownSince: (namespace?: string) => number | undefined;
  /** Wall clock, ms; changes each second. In the views it stands still while the state is unknown: see snapshot.tsx. */
  readonly now: ReadonlySignal<number>;
  /** The template of links to the company's log system: see client/facts/log-link.ts. */
  readonly logsUrl?: string | undefined;
  /** Who has signed in to the page in the cluster. */
  readonly user?: string | undefined;
  close(): void;
}

interface Options extends Pick<Cluster, "logsUrl" | "user"> {
  /** How far the clock of this machine is ahead of the API server's; undefined: not known. */
  readonly skewMs?: number;
}

/** @param scope closed with the cluster; undefined: all namespaces */
export function openCluster(
  transport: Transport,
  scope: Scope | undefined,
  { skewMs, logsUrl, user }: Options = {},
): Cluster {
  const client = createClient(transport, {
    clock: systemClock,
    timers: systemTimers,
    // A person waits for the last page.
    pageSize: 2_000,
    // A browser runs the timers of a hidden tab once a minute.
    stallMs: Infinity,
  });
  const ended = new AbortController();
  const now = signal(Date.now() - (skewMs ?? 0));
  const clock = setInterval(() => void (now.value = Date.now() - (skewMs ?? 0)), 1_000);
  const jobs = merged(client, resources.lockedCronJobs, scope, { transform: withReference });
  const ledgers = merged(client, resources.ledgers, scope);
  const pending = merged(client, resources.pods, scope, {
    labelSelector: NAME_LABEL,
    fieldSelector: "status.phase=Pending",
  });
  const presence = createPresence(client, now, skewMs, ended.signal);
  const unknownSince = followLosses(jobs, skewMs ?? 0);
  return {
    client: {
      ...client,
      // A person sees their own change at once, also in a polled namespace.
      patch: (type, key, ...rest) =>
        client.patch(type, key, ...rest).finally(() => jobs.refresh(key.namespace ?? "")),
    },
    get namespaces() {
      return scope?.namespaces.value;
    },
    scope,
    logsUrl,
    user,
    jobs,
    ledgers,
    pending,
    historyOf: createHistories(client, ended.signal),
    presenceOf(object, at) {
      const { namespace } = object.metadata;
      // Old data proves nothing.
      if (unknownSince(namespace) !== undefined) return "unknown";
      // Only a stop needs the ledger. Parsing all of them would take long.
      const records = ledgers.found.peek().objects;
      const ledger = jobsToStop(object).length === 0 ? undefined : ledgerOf(object, records);
      // In a polled namespace, the page learns of the operator's answer that much later.
      const lagMs = scope?.watched.peek().includes(namespace) === false ? POLL_MS : 0;
      return presence.of({ object, ledger }, at - lagMs);
    },
    whyNoPresence: presence.whyUnknown,
    unknownSince,
    now,
    close() {
      clearInterval(clock);
      ended.abort();
      jobs.close();
      ledgers.close();
      pending.close();
      scope?.close();
    },
  };
}

function followLosses(
  { health, gaps }: Merged<LockedCronJob>,
  skewMs: number,
): Cluster["unknownSince"] {
  // Each try that fails changes the health, but not these.
  const times = new Map<string | undefined, ReadonlySignal<number | undefined>>();
  function since(namespace: string | undefined): number | undefined {
    const { knownAt } = gaps.value.find((gap) => gap.namespace === namespace) ?? health.value ?? {};
    return knownAt === undefined ? undefined : knownAt - skewMs;
  }
  return (namespace) => {
    const time = times.get(namespace) ?? computed(() => since(namespace));
    times.set(namespace, time);
    return time.value;
  };
}

const Context = createContext<Cluster | undefined>(undefined);
export const ClusterProvider = Context.Provider;

export function useCluster(): Cluster {
  const cluster = useContext(Context);
  if (cluster === undefined) throw new Error("no cluster");
  return cluster;
}

/** The pods that have not started. Jobs of other namespaces may have the same names. */
export function pendingIn({ pending }: Cluster, namespace: string) {
  const all = [...pending.found.value.objects.values()];
  return { pods: all.filter(({ metadata }) => metadata.namespace === namespace), warnings: [] };
}

/** With the starts that its ledger has, and its status not yet. The caller decides when it is drawn again. */
export function currentOf(cluster: Cluster, object: LockedCronJob): LockedCronJob {
  if (!mayLag(object, cluster.now.peek())) return object;
  return withStarts(object, startsOfLedger(ledgerOf(object, cluster.ledgers.found.peek().objects)));
}

/** How often ages and counts are computed again, ms. */
const STEP_MS = 5_000;

/** For what need not change each second. */
export function useSlowNow(): number {
  const { now } = useCluster();
  return useComputed(() => Math.floor(now.value / STEP_MS) * STEP_MS).value;
}

const ledgerIn = memoized(({ spec }: StoredRecord): Ledger | undefined => {
  const parsed = parseLedger(spec.contents);
  return parsed.ok ? parsed.ledger : undefined;
});

/** Of this LockedCronJob, and not of an older one with the same name. Each version is parsed once. */
export function ledgerOf(
  { metadata: { namespace, name, uid } }: LockedCronJob,
  records: ReadonlyMap<string, StoredRecord>,
): Ledger | undefined {
  const record = records.get(keyOf(namespace, name));
  const ledger = record && ledgerIn(record);
  return ledger?.owner === uid ? ledger : undefined;
}
