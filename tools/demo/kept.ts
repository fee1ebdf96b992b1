/** What `--keep` leaves running: how to use it, and how to end it. */
import { join } from "node:path";
import { ClusterError } from "../cluster/errors.ts";
import { gone, isAlive, signal } from "../cluster/proc.ts";
import { loadRecord, reap, removeCluster } from "../cluster/state.ts";
import { COMMAND_ALIAS } from "./alias.ts";
import type { Stage } from "./stage.ts";

/** Name of its cluster. */
export const KEPT = "demo";

/** @throws ClusterError when one runs */
export async function checkNoneKept(): Promise<void> {
  await reap(() => {});
  if ((await loadRecord(KEPT)) === undefined) return;
  throw new ClusterError("a demo is already running: make demo-down ends it");
}

/** @param address of the page that shows the runs */
export async function howTo(
  { cluster, players, redis, dir }: Stage,
  address: string,
): Promise<string[]> {
  const master = await redis.group.master();
  return [
    "",
    "The demo continues in the background. To see its runs, open this address:",
    "",
    `  ${address}`,
    "",
    "In this shell:",
    "",
    `  export KUBECONFIG=${cluster.kubeconfigPath}`,
    `  alias kubectl=${cluster.kubectlPath}`,
    `  ${COMMAND_ALIAS}`,
    "  kubectl get lockedcronjobs,jobs,pods",
    "  kubectl get lcj every-ten-seconds --output yaml    # status: active runs, next times, token, decisions",
    "",
    "Break something yourself; a replica that ends restarts after a second:",
    "",
    ...players.map(
      ({ name, pid, url }) =>
        `  kill -9 ${String(pid).padEnd(8)} # ${name}; ${url}/metrics, ${url}/readyz?verbose`,
    ),
    `  kill -9 ${String(master.pid).padEnd(8)} # the master of Redis node 5; Sentinel replaces it`,
    `  kill -9 ${redis.plain.map(({ pid }) => pid).join(" ")}    # the other four Redis nodes; these stay dead`,
    `  tail -f ${join(dir, "*.log")}`,
    "",
    "To try a job of your own, follow docs/quickstart.md. To end the demo: make demo-down",
  ];
}

/** Ends what is kept. @returns the exit code */
export async function takeDown(): Promise<number> {
  const record = await loadRecord(KEPT);
  if (record === undefined) {
    console.log("no demo is running");
    return 0;
  }
  const { owner } = record;
  if (owner === null) {
    throw new ClusterError(
      `cluster ${KEPT} was not started by the demo: make cluster-down NAME=${KEPT}`,
    );
  }
  if (isAlive(owner)) {
    signal(owner, "SIGTERM");
    await gone([owner]);
  }
  await removeCluster(KEPT);
  console.log("the demo is down");
  return 0;
}
