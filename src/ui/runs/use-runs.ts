import { computed } from "@preact/signals";
import { useMemo } from "preact/hooks";
import type { LockedCronJob } from "../../api/types.ts";
import { type HistoryContents, EMPTY_HISTORY } from "../../domain/formats/history.ts";
import type { Ledger } from "../../domain/formats/ledger.ts";
import { ledgerOf, useCluster, type Cluster } from "../cluster/cluster.ts";
import { isForbidden } from "../cluster/mirror.ts";
import { runsOf, type Run } from "./runs.ts";
import { namedIn, versionsBefore } from "./surroundings.ts";

/** What the operator has recorded of a LockedCronJob. The component is drawn again when it changes. */
export const useRecords = (object: LockedCronJob): Records => recordsIn(useCluster(), object);

interface Records {
  ledger?: Ledger;
  history?: HistoryContents;
}

const lastRuns = new WeakMap<LockedCronJob, { inputs: readonly unknown[]; runs: Run[] }>();

/** As useRuns, for jobs that a component finds while it is drawn. */
export function runsIn(cluster: Cluster, object: LockedCronJob): Run[] {
  const { ledger, history = EMPTY_HISTORY } = recordsIn(cluster, object);
  const now = cluster.now.peek();
  const inputs = [ledger, history, nextTimeOf(object) <= now, versionsBefore(cluster, object)];
  const last = lastRuns.get(object);
  if (last?.inputs.every((input, i) => input === inputs[i])) return last.runs;
  const runs = runsOf({ object, ledger, history, named: namedIn(cluster, object) }, now);
  lastRuns.set(object, { inputs, runs });
  return runs;
}

const nextTimeOf = ({ status }: LockedCronJob): number =>
  Date.parse(status?.nextScheduleTime ?? "");

function recordsIn({ ledgers, historyOf }: Cluster, object: LockedCronJob): Records {
  const ledger = ledgerOf(object, ledgers.found.value.objects);
  // The ledger tells which runs the history must have.
  const isRead = ledgers.found.value.isComplete || isForbidden(ledgers);
  const history = isRead ? historyOf(object, ledger?.past).value : undefined;
  return { ...(ledger && { ledger }), ...(history && { history }) };
}

/** @param atMost so many of the newest runs that are over */
export function useRuns(object: LockedCronJob, atMost = Infinity): Run[] {
  const cluster = useCluster();
  const { now } = cluster;
  const others = versionsBefore(cluster, object);
  const { ledger, history } = useRecords(object);
  const next = nextTimeOf(object);
  const isDue = useMemo(() => computed(() => next <= now.value), [next]).value;
  return useMemo(() => {
    const { runs, days } = history ?? EMPTY_HISTORY;
    const newest = { runs: runs.slice(-Math.min(atMost, runs.length)), days };
    return runsOf({ object, ledger, history: newest, named: namedIn(cluster, object) }, now.peek());
  }, [object, ledger, history, isDue, atMost, others]);
}
