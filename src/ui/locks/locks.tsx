/** What is stuck, what holds it, and whether the operator is well. */
import type { LockedCronJob } from "../../api/types.ts";
import { REPLICAS } from "../../domain/replicas/replica.ts";
import { resources } from "../../kube/kinds.ts";
import type { KubeObject } from "../../kube/resources.ts";
import { currentOf, ledgerOf, useCluster, useSlowNow } from "../cluster/cluster.ts";
import { Missing } from "../cluster/gaps.tsx";
import { isForbidden, type Mirror } from "../cluster/mirror.ts";
import { useMerged, useMirror } from "../cluster/use-mirror.ts";
import { stuckText } from "./answer.ts";
import { installationsIn, lockBackendText, verdictOf, type Verdict } from "./operator.ts";
import { partiesOf } from "./parties.ts";
import { HeldLocks, OperatorParts } from "./tables.tsx";
import { Slots } from "./slots.tsx";
import { Queues } from "./queues.tsx";

const UNKNOWN: Verdict = {
  tone: "unknown",
  text: "The page cannot tell whether the operator runs.",
};

/** It has all objects, or an error that the page names. */
const hasAnswered = ({ found, health }: Mirror<KubeObject>): boolean =>
  found.value.isComplete || health.value?.lastError !== undefined;

/** What a person may not read is named as that, and the rest is still known. */
const isLost = (one: Mirror<KubeObject>): boolean =>
  one.health.value?.lastError !== undefined && !isForbidden(one);

export function Locks() {
  const cluster = useCluster();
  const { jobs, ledgers } = cluster;
  const mutexes = useMerged(resources.mutexes);
  const leases = useMirror(resources.leases, REPLICAS);
  const time = useSlowNow();
  const { objects, isComplete } = jobs.found.value;
  if (!isComplete || ![leases, mutexes, ledgers].every(hasAnswered))
    return <p class="quiet">Reading the locks…</p>;
  // Connection names the namespaces whose jobs are missing too.
  const named = new Set(jobs.gaps.value.map(({ namespace }) => namespace));
  const gaps = mutexes.gaps.value.filter(({ namespace }) => !named.has(namespace));
  const records = ledgers.found.value.objects;
  const all = Array.from(objects.values(), (object) => currentOf(cluster, object));
  const active = all
    .filter(({ status }) => (status?.activeCount ?? 0) > 0)
    .map((object) => ({ object, ledger: ledgerOf(object, records) }));
  const parties = partiesOf(active, mutexes.found.value.objects, time);
  const isOutdated = cluster.unknownSince() !== undefined;
  const isOld = ({ metadata }: LockedCronJob): boolean => named.has(metadata.namespace);
  const isUnknown = isOutdated || all.some(isOld) || [mutexes, ledgers].some(isLost);
  // Old Leases would look like replicas that are silent.
  const installations =
    isOutdated || leases.health.value?.lastError !== undefined
      ? undefined
      : installationsIn(leases.found.value.objects.values(), time);
  const verdict = isOutdated
    ? UNKNOWN
    : verdictOf(
        all.filter((one) => !isOld(one)),
        installations,
        time,
      );
  return (
    <div class="locks">
      <h1>{isUnknown ? "It is unknown which runs wait now." : stuckText(parties.first, time)}</h1>
      <p class={`verdict ${verdict.tone}`}>{verdict.text}</p>
      {isForbidden(mutexes) ? (
        <p class="quiet">You may not read the Mutexes. So the page does not know who holds them.</p>
      ) : (
        !isOutdated && <Missing of={mutexes} gaps={gaps} kinds="Mutexes" />
      )}
      <Slots />
      <Queues first={parties.first} now={time} />
      {isOutdated ? null : isLost(leases) ? (
        <Missing of={leases} gaps={[]} kinds="Leases of the operator" />
      ) : (
        <OperatorParts installations={installations} backend={lockBackendText(all)} now={time} />
      )}
      <HeldLocks all={parties.all} now={time} />
    </div>
  );
}
