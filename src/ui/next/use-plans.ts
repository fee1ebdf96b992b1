import { computed, useSignal, type ReadonlySignal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import type { LockedCronJob } from "../../api/types.ts";
import type { Seen } from "../../client/facts/records.ts";
import type { HistoryContents } from "../../domain/formats/history.ts";
import { blocksOf } from "../../domain/job/pods.ts";
import { objectKey } from "../../kube/resources.ts";
import { ledgerOf, useCluster, type Cluster } from "../cluster/cluster.ts";
import { rowOf } from "../grid/rows.ts";
import { namedIn, versionsBefore } from "../runs/surroundings.ts";
import { usualSeconds } from "../runs/usual.ts";
import { dayFrom, type Period } from "./period.ts";
import { byNext, planner, type Plan } from "./plan.ts";
import { inSteps } from "./steps.ts";

export interface Plans extends Period {
  /** Those that run now or next come first. */
  readonly plans: readonly Plan[];
}

/** All are computed again each minute, and one within a second after its job has changed. undefined at first. */
export function usePlans(): Plans | undefined {
  const cluster = useCluster();
  const found = useSignal<Plans>();
  useEffect(() => keepPlans(cluster, (plans) => (found.value = plans)), [cluster]);
  return found.value;
}

function keepPlans(cluster: Cluster, tell: (plans: Plans) => void): () => void {
  const { jobs, ledgers, now } = cluster;
  const ended = new AbortController();
  let isBusy = false;
  let isOld = false;
  /** By the uid of the job and the versions of what its plan is made of. */
  let kept = new Map<string, Plan>();

  async function compute(): Promise<void> {
    const unread: Unread = new Set();
    const [at, before, made] = [now.peek(), kept, new Map<string, Plan>()];
    const planOf = plansAt(cluster, at, unread);
    kept = made;
    const jobsNow = Array.from(jobs.found.peek().objects.values(), (object) => ({
      object,
      version: versionOf(cluster, object),
    }));
    function plan({ object, version }: (typeof jobsNow)[number]): Plan {
      const one = before.get(version) ?? planOf(object);
      made.set(version, one);
      return one;
    }
    const plans = await inSteps(jobsNow, plan, ended.signal);
    if (plans !== undefined) tell({ ...dayFrom(at), plans: plans.toSorted(byNext) });
    if (unread.size > 0) void Promise.all(Array.from(unread, untilRead)).then(workAnew);
  }

  function workAnew(): void {
    kept = new Map();
    void work();
  }

  async function work(): Promise<void> {
    isOld = true;
    if (isBusy) return;
    isBusy = true;
    try {
      while (isOld && !ended.signal.aborted) {
        isOld = false;
        await compute();
      }
    } finally {
      isBusy = false;
    }
  }

  const isComplete = computed(() => jobs.found.value.isComplete);
  const basis = computed(() =>
    isComplete.value
      ? `${dayFrom(now.value).from} ${ledgers.found.value.isComplete} ${ledgers.gaps.value.length}`
      : "",
  );
  let last = [jobs.found.peek(), ledgers.found.peek()];
  const stops = [
    basis.subscribe((text) => text !== "" && workAnew()),
    now.subscribe(() => {
      const found = [jobs.found.peek(), ledgers.found.peek()];
      if (isComplete.peek() && found.some((one, i) => one !== last[i])) void work();
      last = found;
    }),
  ];
  return () => {
    for (const stop of stops) stop();
    ended.abort();
  };
}

function versionOf(cluster: Cluster, object: LockedCronJob): string {
  const { uid, resourceVersion } = object.metadata;
  const record = cluster.ledgers.found.peek().objects.get(objectKey(object));
  const before = object.spec.after && versionsBefore(cluster, object);
  return `${uid} ${resourceVersion} ${record?.metadata.resourceVersion} ${before}`;
}

function plansAt(cluster: Cluster, now: number, unread: Unread): (object: LockedCronJob) => Plan {
  const pods = [...cluster.pending.found.peek().objects.values()];
  const blocks = blocksOf({ pods, warnings: [] });
  const planners = new Map<string, ReturnType<typeof planner>>();
  function usualOf(seen: Seen): number | undefined {
    const seconds = usualSecondsOf(cluster, seen, unread) ?? seen.object.status?.usualRunSeconds;
    return seconds === undefined ? undefined : 1000 * seconds;
  }
  return (object) => {
    const { namespace } = object.metadata;
    const plan =
      planners.get(namespace) ?? planner({ now, named: namedIn(cluster, object), usualOf });
    planners.set(namespace, plan);
    const row = rowOf(object, now, blocks, cluster.presenceOf(object, now));
    return plan(row, ledgerOf(object, cluster.ledgers.found.peek().objects));
  };
}

type Unread = Set<ReadonlySignal<HistoryContents | undefined>>;

/** The ledger has the newest runs. The history is read only if none of them has succeeded, because each one is a request. */
function usualSecondsOf(
  { historyOf }: Cluster,
  { object, ledger }: Seen,
  unread: Unread,
): number | undefined {
  const past = ledger?.past;
  if (past === undefined) return undefined;
  const usual = usualSeconds(past.lines);
  if (usual !== undefined || past.count <= past.lines.length) return usual;
  const history = historyOf(object, past);
  const kept = history.peek();
  if (kept === undefined) unread.add(history);
  return usualSeconds(kept?.runs ?? []);
}

function untilRead(history: ReadonlySignal<HistoryContents | undefined>): Promise<void> {
  return new Promise((resolve) => {
    const stop = history.subscribe((kept) => {
      if (kept === undefined) return;
      resolve();
      queueMicrotask(() => stop());
    });
  });
}
