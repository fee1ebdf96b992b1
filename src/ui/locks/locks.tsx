/** What is stuck, what holds it, and whether the operator is well. */
import { REPLICAS } from "../../domain/replicas/replica.ts";
import { resources } from "../../kube/kinds.ts";
import { currentOf, ledgerOf, useCluster, useSlowNow } from "../cluster/cluster.ts";
import { Gaps } from "../cluster/gaps.tsx";
import { isForbidden } from "../cluster/mirror.ts";
import { useMerged, useMirror } from "../cluster/use-mirror.ts";
import { stuckText } from "./answer.ts";
import { installationsIn, lockBackendText, verdictOf } from "./operator.ts";
import { partiesOf } from "./parties.ts";
import { HeldLocks, OperatorParts } from "./tables.tsx";
import { Slots } from "./slots.tsx";
import { Queues } from "./queues.tsx";

export function Locks() {
  const cluster = useCluster();
  const { jobs, ledgers } = cluster;
  const mutexes = useMerged(resources.mutexes);
  const leases = useMirror(resources.leases, REPLICAS);
  const time = useSlowNow();
  const { objects, isComplete } = jobs.found.value;
  const members = leases.found.value;
  const isHidden = isForbidden(leases);
  const hasNoMutexes = isForbidden(mutexes);
  const isRead =
    (members.isComplete || isHidden) && (mutexes.found.value.isComplete || hasNoMutexes);
  if (!isComplete || !isRead) return <p class="quiet">Reading the locks…</p>;
  // Connection names the namespaces whose jobs are missing too.
  const named = new Set(jobs.gaps.value.map(({ namespace }) => namespace));
  const gaps = mutexes.gaps.value.filter(({ namespace }) => !named.has(namespace));
  const records = ledgers.found.value.objects;
  const all = Array.from(objects.values(), (object) => currentOf(cluster, object));
  const active = all
    .filter(({ status }) => (status?.activeCount ?? 0) > 0)
    .map((object) => ({ object, ledger: ledgerOf(object, records) }));
  const parties = partiesOf(active, mutexes.found.value.objects, time);
  const installations = isHidden ? undefined : installationsIn(members.objects.values(), time);
  const verdict = verdictOf(all, installations, time);
  return (
    <div class="locks">
      <h1>{stuckText(parties.first, time)}</h1>
      <p class={`verdict ${verdict.tone}`}>{verdict.text}</p>
      {hasNoMutexes ? (
        <p class="quiet">You may not read the Mutexes. So the page does not know who holds them.</p>
      ) : (
        <Gaps gaps={gaps} kinds="Mutexes" />
      )}
      <Slots />
      <Queues first={parties.first} now={time} />
      <OperatorParts installations={installations} backend={lockBackendText(all)} now={time} />
      <HeldLocks all={parties.all} now={time} />
    </div>
  );
}
