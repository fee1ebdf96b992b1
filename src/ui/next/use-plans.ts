import { computed, useSignal, type ReadonlySignal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import type { LockedCronJob } from "../../api/types.ts";
import type { HistoryContents } from "../../domain/formats/history.ts";
import { blocksOf } from "../../domain/job/pods.ts";
import { ledgerOf, useCluster, type Cluster } from "../cluster/cluster.ts";
import { rowOf } from "../grid/rows.ts";
import { surroundingsIn } from "../runs/surroundings.ts";
import { usualSeconds } from "../runs/usual.ts";
import type { Period } from "./bars.ts";
import { DAY, MINUTE } from "./load.ts";
import { inOrder } from "./pipelines.ts";
import { planOf, type Plan } from "./plan.ts";
import { inSteps } from "./steps.ts";

export interface Plans extends Period {
  /** Those that run next come first. */
  readonly plans: readonly Plan[];
}

/** Computed again each minute, and when a spec changes. undefined at first. */
export function usePlans(): Plans | undefined {
  const cluster = useCluster();
  const found = useSignal<Plans>();
  useEffect(() => keepPlans(cluster, (plans) => (found.value = plans)), [cluster]);
  return found.value;
}

function keepPlans(cluster: Cluster, tell: (plans: Plans) => void): () => void {
  const { jobs, ledgers, pending, now } = cluster;
  const ended = new AbortController();
  let isBusy = false;
  let isOld = false;

  async function compute(): Promise<void> {
    const from = Math.floor(now.peek() / MINUTE) * MINUTE;
    const period = { from, to: from + DAY };
    const unread: Unread = new Set();
    const blocks = blocksOf({ pods: [...pending.found.peek().objects.values()], warnings: [] });
    const objects = [...jobs.found.peek().objects.values()];
    const plan = inOrder(objects, (object, upstreams) => {
      const row = rowOf(object, now.peek(), blocks, cluster.presenceOf(object, now.peek()));
      return planOf(
        row,
        usualOf(cluster, object, unread),
        now.peek(),
        period,
        upstreams,
        surroundingsIn(cluster, object),
      );
    });
    const plans = await inSteps(objects, plan, ended.signal);
    if (plans !== undefined) tell({ ...period, plans: plans.toSorted(byNext) });
    if (unread.size > 0) void Promise.all(Array.from(unread, untilRead)).then(work);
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

  const minute = computed(() => Math.floor(now.value / MINUTE));
  const specs = computed(() => Array.from(jobs.found.value.objects.values(), specId).join());
  const basis = computed(() =>
    jobs.found.value.isComplete
      ? `${minute.value} ${ledgers.found.value.isComplete} ${ledgers.gaps.value.length} ${specs.value}`
      : "",
  );
  const stop = basis.subscribe((text) => {
    if (text !== "") void work();
  });
  return () => {
    stop();
    ended.abort();
  };
}

/** A skip changes the plan, too, and no spec. */
const specId = ({ metadata: { uid, generation = 0 }, status }: LockedCronJob): string =>
  `${uid}/${generation}/${status?.skips?.length}`;

const byNext = (a: Plan, b: Plan): number => (a.next ?? Infinity) - (b.next ?? Infinity) || 0;

type Unread = Set<ReadonlySignal<HistoryContents | undefined>>;

/** The ledger has the newest runs. The history is read only if none of them has succeeded, because each one is a request. */
function usualOf(
  { ledgers, historyOf }: Cluster,
  object: LockedCronJob,
  unread: Unread,
): number | undefined {
  const past = ledgerOf(object, ledgers.found.peek().objects)?.past;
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
