/** `lockedcron fleet …`: commands for clusters that share their LockedCronJobs. */
import { OPERATOR_NAMESPACE } from "../../../api/names.ts";
import type { CommandSpec, Flag, Operand } from "../../framework/command.ts";
import { CREDENTIALS, KUBECONFIG } from "../../framework/flags.ts";
import { voteProblems } from "./operands.ts";

const NAMESPACE: Flag = {
  name: "operator-namespace",
  value: "NAME",
  help: "Namespace of the operator, the same in all clusters.",
  fallback: OPERATOR_NAMESPACE,
  suggest: "namespace",
};
const CLUSTER: Operand = { value: "CLUSTER" };
const HERE: readonly Flag[] = [NAMESPACE, ...CREDENTIALS];

export const join: CommandSpec = {
  example: "lockedcron fleet join eu-1 us-1 witness=small-cluster",
  details: `Each VOTER is a context of your kubeconfig. Write NAME=CONTEXT to give it another name. Its API server helps to decide which cluster starts a run. The fleet works while most voters answer, so give 3 or 5. A voter needs no operator.

The command creates the namespace lockedcron-fleet in each voter, and a Secret with the addresses of all voters beside each operator.

To change the voters, name all that you want to have. Do the same after a cluster was restored or built again. The fleet then starts no runs for about two minutes. Runs that are due start after that. If the command stops, repeat it.

After an upgrade, repeat it with the same voters. It then only updates the permissions of the operators, and runs continue.`,
  operand: { value: "VOTER", many: true, suggest: "context" },
  flags: [NAMESPACE, KUBECONFIG],
  problems: voteProblems,
  run: async (call, io) => (await import("./join.ts")).joinFleet(call, io),
};

export const status: CommandSpec = {
  example: "lockedcron fleet status",
  details:
    "Asks each voter. Shows which clusters are live, and LockedCronJobs that wait for a silent cluster or differ between clusters. It also finds names in fleet.prefer that no cluster has, in the LockedCronJobs of this cluster. The exit code is 1 if something is wrong.",
  flags: [
    { name: "output", short: "o", value: "json", help: "Print JSON.", oneOf: ["json"] },
    ...HERE,
  ],
  run: async (call, io) => (await import("./status.ts")).showStatus(call, io),
};

export const drain: CommandSpec = {
  example: "lockedcron fleet drain eu-1",
  details: `The other clusters start all new runs. Active runs continue. lockedcron fleet status counts their jobs, except those with concurrencyPolicy Allow.

With --lost, the others also take over the runs that the cluster has. Use it only when the cluster will not return soon. They wait until 5 minutes after its last heartbeat.`,
  operand: CLUSTER,
  flags: [{ name: "lost", help: "The cluster is lost. Do not wait for its active runs." }, ...HERE],
  async run(call, io) {
    const { writeOrder } = await import("./drain.ts");
    return writeOrder(call, io, call.switches.has("lost") ? "lost" : "drained");
  },
};

export const undrain: CommandSpec = {
  example: "lockedcron fleet undrain eu-1",
  details: "Reverses lockedcron fleet drain, so that the cluster gets new runs again.",
  operand: CLUSTER,
  flags: HERE,
  run: async (call, io) => (await import("./drain.ts")).writeOrder(call, io, null),
};
