/** The ways in which a pod can end. pod-ends.test.ts plays them on real nodes, and test/simulation/pod-ends.sim.test.ts on simulated ones. */
import type { Job, Pod } from "../../src/api/types.ts";
import { containersOf } from "../../src/domain/job/pods.ts";

/**
 * What a container does in the first try. In the second one, it finishes at once.
 * `finishesLate` ignores SIGTERM, and finishes after the disruption. `quits` exits with 0 on SIGTERM, without its work, and
 * `quitsLate` does so after the Job controller has seen the deletion.
 */
export type Program =
  | "finishes"
  | "fails"
  | "exceedsMemory"
  | "finishesLate"
  | "diesOnTerm"
  | "quits"
  | "quitsLate"
  | "exits0"
  | "exits255"
  | "hangs";

/**
 * With `quickDrain`, the pod ends before the Job controller sees its deletion. With `diskLimit`, the kubelet stops it. With
 * `nodeDeleted` and `forceDeleted`, the node is cut off first. With the last three, the program finishes while the kubelet is away:
 * the node then returns from a reboot, or empty, or empty and without the label that the pod needs.
 */
export type Disruption =
  | "drain"
  | "quickDrain"
  | "diskLimit"
  | "timeLimit"
  | "pendingTimeout"
  | "preemption"
  | "nodeDeleted"
  | "forceDeleted"
  | "reboot"
  | "emptied"
  | "rejected";

export interface Ending {
  /** The main container of each pod. */
  pods: Program[];
  init?: Program;
  sidecar?: Program;
  /** A second container, which is no init container. */
  proxy?: Program;
  /** Why no container of the first try starts. */
  pending?: "image" | "node";
  disruption?: Disruption;
  /** More of the Job's spec. */
  job?: object;
  restartPolicy?: "OnFailure";
  /** It has no spec.retry, and no backoffLimit unless `job` has one. A pod that replaces another one finishes at once. */
  hasDefaults?: true;
  /** No replica runs from before the disruption until the pod is gone. The API server may restart then, too. */
  outage?: "replicas" | "apiServer";
  shows: Shown;
}

export interface Shown {
  /** The first Job and its pods, as Kubernetes has last reported them. */
  kubernetes: string;
  /** How often a program has finished its work, by its own count. */
  finished: number;
  jobs: number;
  /** A person is told that the work may be done. */
  isInDoubt: boolean;
}

const tried = (kubernetes: string, finished = 1): Shown => ({
  kubernetes,
  finished,
  jobs: 2,
  isInDoubt: false,
});
const final = (kubernetes: string, finished: number): Shown => ({
  kubernetes,
  finished,
  jobs: 1,
  isInDoubt: false,
});
const doubted = (kubernetes: string, finished = 1): Shown => ({
  ...final(kubernetes, finished),
  isInDoubt: true,
});

const failJobOn = (code: number) => ({
  podFailurePolicy: {
    rules: [{ action: "FailJob", onExitCodes: { operator: "In", values: [code] } }],
  },
});

const REPLACES_AT_ONCE = { podReplacementPolicy: "TerminatingOrFailed" };

const COMPLETE = "Complete, 0 failed";
const FAILED = "BackoffLimitExceeded, 1 failed";
const TOO_LONG = "DeadlineExceeded, 1 failed";

export const ENDINGS: Record<string, Ending> = {
  succeeds: { pods: ["finishes"], shows: final("Complete, 0 failed: Succeeded main=0", 1) },
  fails: { pods: ["fails"], shows: tried(`${FAILED}: Failed main=1`) },
  "out-of-memory": { pods: ["exceedsMemory"], shows: tried(`${FAILED}: Failed main=137`) },
  "crash-loop": {
    pods: ["fails"],
    restartPolicy: "OnFailure",
    shows: tried(`${FAILED}: deleted Failed main=1`),
  },
  "final-code": {
    pods: ["fails"],
    job: failJobOn(1),
    shows: final("PodFailurePolicy, 1 failed: Failed main=1", 0),
  },
  "other-code": { pods: ["fails"], job: failJobOn(42), shows: tried(`${FAILED}: Failed main=1`) },
  "drain-finishes": {
    pods: ["finishesLate"],
    disruption: "drain",
    shows: doubted(`${COMPLETE}: deleted Succeeded main=0`),
  },
  "drain-quits": {
    pods: ["quitsLate"],
    disruption: "drain",
    shows: doubted(`${COMPLETE}: deleted Succeeded main=0`, 0),
  },
  "drain-quits-at-once": {
    pods: ["quits"],
    disruption: "quickDrain",
    shows: doubted("Complete, 0 failed: deleted Succeeded main=0", 0),
  },
  "drain-quits-with-rules": {
    pods: ["quitsLate"],
    disruption: "drain",
    job: failJobOn(42),
    shows: doubted("Complete, 0 failed: deleted Succeeded main=0", 0),
  },
  "disk-quits": {
    pods: ["quits"],
    disruption: "diskLimit",
    shows: doubted("Complete, 0 failed: Succeeded main=0", 0),
  },
  "drain-terminates": {
    pods: ["diesOnTerm"],
    disruption: "drain",
    shows: tried(`${FAILED}: deleted Failed main=143`),
  },
  "drain-kills": {
    pods: ["hangs"],
    disruption: "drain",
    shows: tried(`${FAILED}: deleted Failed main=137`),
  },
  "drain-awaited": {
    pods: ["finishesLate"],
    disruption: "drain",
    job: { podReplacementPolicy: "Failed" },
    shows: final("Complete, 0 failed: deleted Succeeded main=0", 1),
  },
  "drain-counted-at-once": {
    pods: ["finishesLate"],
    disruption: "drain",
    job: REPLACES_AT_ONCE,
    shows: doubted(`${FAILED}: deleted Succeeded main=0`),
  },
  "defaults-fails": {
    pods: ["fails"],
    hasDefaults: true,
    shows: final(`${FAILED}: Failed main=1`, 0),
  },
  "defaults-fails-again": {
    pods: ["fails"],
    hasDefaults: true,
    job: { backoffLimit: 6 },
    shows: final("Complete, 1 failed: Failed main=1; Succeeded main=0", 1),
  },
  "defaults-drain-fails": {
    pods: ["diesOnTerm"],
    disruption: "drain",
    hasDefaults: true,
    shows: final(`${FAILED}: deleted Failed main=143`, 0),
  },
  "defaults-drain-terminates": {
    pods: ["diesOnTerm"],
    disruption: "drain",
    hasDefaults: true,
    job: { backoffLimit: 6 },
    shows: final("Complete, 1 failed: deleted Failed main=143; Succeeded main=0", 1),
  },
  "defaults-drain-finishes": {
    pods: ["finishesLate"],
    disruption: "drain",
    hasDefaults: true,
    shows: doubted(`${COMPLETE}: deleted Succeeded main=0`),
  },
  "defaults-drain-quits": {
    pods: ["quitsLate"],
    disruption: "drain",
    hasDefaults: true,
    shows: doubted(`${COMPLETE}: deleted Succeeded main=0`, 0),
  },
  "defaults-proxy-terminates": {
    pods: ["finishesLate"],
    proxy: "diesOnTerm",
    disruption: "drain",
    hasDefaults: true,
    job: { backoffLimit: 6 },
    shows: doubted(`${FAILED}: deleted Failed main=0 proxy=143`),
  },
  "defaults-proxy-fails": {
    pods: ["finishes"],
    proxy: "fails",
    hasDefaults: true,
    job: { backoffLimit: 2 },
    shows: doubted(`${FAILED}: Failed main=0 proxy=1`),
  },
  "defaults-proxy-exits-again": {
    pods: ["fails"],
    proxy: "exits0",
    hasDefaults: true,
    job: { backoffLimit: 2 },
    shows: final("Complete, 1 failed: Failed main=1 proxy=0; Succeeded main=0 proxy=0", 1),
  },
  "defaults-drain-unstarted": {
    pods: ["finishes"],
    pending: "image",
    disruption: "drain",
    hasDefaults: true,
    shows: tried(`${FAILED}: deleted Failed main=unknown`),
  },
  "defaults-preempted-unstarted": {
    pods: ["finishes"],
    pending: "image",
    disruption: "preemption",
    hasDefaults: true,
    shows: tried(`${FAILED}: deleted Failed main=unknown`),
  },
  "defaults-init-terminates": {
    init: "diesOnTerm",
    pods: ["finishes"],
    disruption: "drain",
    hasDefaults: true,
    shows: final(`${FAILED}: deleted Failed init=143 main=waiting`, 0),
  },
  "defaults-node-reboots": {
    pods: ["finishesLate"],
    disruption: "reboot",
    hasDefaults: true,
    job: { backoffLimit: 2 },
    shows: doubted(`${FAILED}: Failed main=255`),
  },
  "defaults-proxy-exits": {
    pods: ["fails"],
    proxy: "exits0",
    hasDefaults: true,
    job: { backoffLimit: 0 },
    shows: final(`${FAILED}: Failed main=1 proxy=0`, 0),
  },
  "proxy-exits": {
    pods: ["fails"],
    proxy: "exits0",
    shows: tried(`${FAILED}: Failed main=1 proxy=0`),
  },
  "defaults-limit-finishes": {
    pods: ["finishesLate"],
    disruption: "timeLimit",
    hasDefaults: true,
    shows: doubted(`${TOO_LONG}: deleted Succeeded main=0`),
  },
  "limit-finishes": {
    pods: ["finishesLate"],
    disruption: "timeLimit",
    shows: doubted(`${TOO_LONG}: deleted Succeeded main=0`),
  },
  "limit-kills": {
    pods: ["hangs"],
    disruption: "timeLimit",
    shows: tried(`${TOO_LONG}: deleted Failed main=137`),
  },
  "limit-without-image": {
    pods: ["finishes"],
    pending: "image",
    disruption: "timeLimit",
    shows: tried(`${TOO_LONG}: deleted Failed main=unknown`),
  },
  "limit-without-node": {
    pods: ["finishes"],
    pending: "node",
    disruption: "timeLimit",
    shows: tried(`${TOO_LONG}: deleted Pending`),
  },
  "pending-without-image": {
    pods: ["finishes"],
    pending: "image",
    disruption: "pendingTimeout",
    shows: tried("deleted: deleted Failed main=unknown"),
  },
  "pending-without-node": {
    pods: ["finishes"],
    pending: "node",
    disruption: "pendingTimeout",
    shows: tried("deleted: deleted Pending"),
  },
  "preempted-finishes": {
    pods: ["finishesLate"],
    disruption: "preemption",
    shows: doubted(`${COMPLETE}: deleted Succeeded main=0`),
  },
  "preempted-terminates": {
    pods: ["diesOnTerm"],
    disruption: "preemption",
    shows: tried(`${FAILED}: deleted Failed main=143`),
  },
  "node-deleted": {
    pods: ["finishesLate"],
    disruption: "nodeDeleted",
    shows: doubted(`${FAILED}: deleted Failed main=running`),
  },
  "force-deleted": {
    pods: ["finishesLate"],
    disruption: "forceDeleted",
    shows: doubted("deleted: deleted Running main=running"),
  },
  "node-reboots": {
    pods: ["finishesLate"],
    disruption: "reboot",
    shows: doubted(`${FAILED}: Failed main=255`),
  },
  "node-returns-empty": {
    pods: ["finishesLate"],
    disruption: "emptied",
    shows: doubted(`${FAILED}: Failed main=unknown`),
  },
  "node-rejects": {
    pods: ["finishesLate"],
    disruption: "rejected",
    shows: doubted(`${FAILED}: Failed`),
  },
  "exits-with-255": { pods: ["exits255"], shows: tried(`${FAILED}: Failed main=255`) },
  "init-fails": {
    init: "fails",
    pods: ["finishes"],
    shows: tried(`${FAILED}: Failed init=1 main=waiting`),
  },
  "init-terminates": {
    init: "diesOnTerm",
    pods: ["finishes"],
    disruption: "drain",
    shows: tried(`${FAILED}: deleted Failed init=143 main=waiting`),
  },
  "init-quits": {
    init: "quits",
    pods: ["finishes"],
    disruption: "drain",
    shows: tried(`${FAILED}: deleted Failed init=0 main=waiting`),
  },
  "sidecar-quits": {
    sidecar: "quits",
    pods: ["diesOnTerm"],
    disruption: "drain",
    shows: tried(`${FAILED}: deleted Failed sidecar=0 main=143`),
  },
  "sidecar-terminates": {
    sidecar: "diesOnTerm",
    pods: ["finishesLate"],
    disruption: "drain",
    shows: doubted(`${COMPLETE}: deleted Succeeded sidecar=143 main=0`),
  },
  "one-of-two-finished": {
    pods: ["finishes", "diesOnTerm"],
    disruption: "drain",
    shows: doubted(`${FAILED}: Succeeded main=0; deleted Failed main=143`),
  },
  "one-of-two-finishes": {
    pods: ["finishesLate", "diesOnTerm"],
    disruption: "drain",
    job: REPLACES_AT_ONCE,
    shows: doubted(
      "BackoffLimitExceeded, 2 failed: deleted Succeeded main=0; deleted Failed main=143",
    ),
  },
  "none-of-two-finishes": {
    pods: ["diesOnTerm", "diesOnTerm"],
    disruption: "drain",
    job: REPLACES_AT_ONCE,
    shows: tried(
      "BackoffLimitExceeded, 2 failed: deleted Failed main=143; deleted Failed main=143",
      2,
    ),
  },
  "unwatched-finishes": {
    pods: ["finishesLate"],
    disruption: "drain",
    outage: "replicas",
    shows: doubted(`${COMPLETE}: deleted Succeeded main=0`),
  },
  "unwatched-terminates": {
    pods: ["diesOnTerm"],
    disruption: "drain",
    outage: "replicas",
    shows: tried(`${FAILED}: deleted Failed main=143`),
  },
  "unwatched-quits": {
    pods: ["quits"],
    disruption: "quickDrain",
    outage: "replicas",
    shows: doubted("Complete, 0 failed: deleted Succeeded main=0", 0),
  },
  "forgotten-quits": {
    pods: ["quits"],
    disruption: "quickDrain",
    outage: "apiServer",
    shows: doubted("Complete, 0 failed: deleted Succeeded main=0", 0),
  },
  "forgotten-finishes": {
    pods: ["finishesLate"],
    disruption: "drain",
    outage: "apiServer",
    shows: doubted(`${COMPLETE}: deleted Succeeded main=0`),
  },
};

export const RETRY = { limit: 1, delaySeconds: 1 };

export const jobSpecOf = ({ pods: { length }, job, hasDefaults }: Ending): object => ({
  backoffLimit: hasDefaults ? undefined : 0,
  ...(length > 1 && { completionMode: "Indexed", completions: length, parallelism: length }),
  ...job,
});

export function reportOf(job: Job | undefined, pods: readonly Pod[]): string {
  const { conditions, failed = 0 } = job?.status ?? {};
  const { reason = "Complete" } = conditions?.find(({ type }) => type === "Failed") ?? {};
  const texts = pods.toSorted((a, b) => placeOf(a).localeCompare(placeOf(b))).map(podText);
  return `${job === undefined ? "deleted" : `${reason}, ${failed} failed`}: ${texts.join("; ")}`;
}

/** The pods of an indexed Job have their index in their names. A replacement comes seconds after the pod before it. */
const placeOf = ({ metadata }: Pod): string =>
  metadata.annotations?.["batch.kubernetes.io/job-completion-index"] ??
  `${metadata.creationTimestamp} ${metadata.name}`;

function podText({ metadata, status = {} }: Pod): string {
  const states = containersOf(status).map(({ name, state = {} }) => {
    const { exitCode = Object.keys(state)[0], reason } = state.terminated ?? {};
    return `${name}=${reason === "ContainerStatusUnknown" ? "unknown" : exitCode}`;
  });
  return [...(metadata.deletionTimestamp ? ["deleted"] : []), status.phase, ...states].join(" ");
}
