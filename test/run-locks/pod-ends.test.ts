/** On real nodes: each way in which a pod can end, judged by what its program has counted. */
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import type { Pod } from "../../src/api/types.ts";
import { problemOf } from "../../src/client/view/problem.ts";
import { containersOf } from "../../src/domain/job/pods.ts";
import type { Ledger } from "../../src/domain/formats/ledger.ts";
import { undefinedIfGone } from "../../src/kube/index.ts";
import { resources } from "../../src/kube/kinds.ts";
import { call } from "../../tools/lab/call.ts";
import { until } from "../../tools/until.ts";
import { doubts } from "./doubts.ts";
import { evictions } from "./evictions.ts";
import {
  ENDINGS,
  jobSpecOf,
  reportOf,
  RETRY,
  type Disruption,
  type Ending,
  type Program,
  type Shown,
} from "./pod-ends.ts";
import { probes } from "./probes.ts";
import { manifest, openScene, type Scene } from "./scene.ts";

vi.setConfig({ maxConcurrency: 12 });

let shared: Scene;
beforeAll(async () => {
  shared = await openScene({ nodes: 3 });
  await shared.cluster.kubectl(["create", "priorityclass", "urgent", "--value=1000"]);
  await shared.cluster.kubectl(["label", "node", "node-1", "pool=batch"]);
});
afterAll(() => shared?.[Symbol.asyncDispose]());

const FINISH = "echo >> /gate/finished";
const waits = (onTerm: string, end = "false") =>
  `trap '${onTerm}' TERM; echo >> /gate/waiting; until ${end}; do sleep 0.3; done`;
const SCRIPTS: Record<Program, string> = {
  finishes: FINISH,
  fails: "exit 1",
  exceedsMemory: "exec dd if=/dev/zero of=/dev/null bs=200M",
  finishesLate: `${waits("", "test -e /gate/open")}; ${FINISH}`,
  diesOnTerm: waits("exit 143"),
  quits: waits("exit 0"),
  quitsLate: waits("until test -e /gate/open; do sleep 0.3; done; exit 0"),
  exits0: "true",
  exits255: "exit 255",
  hangs: waits(""),
};

const NODES: Partial<Record<Disruption, string>> = {
  nodeDeleted: "node-2",
  forceDeleted: "node-3",
};
const on = (node = "node-1") => ({ nodeSelector: { "kubernetes.io/hostname": node } });
const containerOf = (name: string, script: string) => ({
  name,
  image: "busybox:stable",
  imagePullPolicy: "Never",
  command: ["sh", "-c", script],
});
/** A preemptor asks for the port of its victim, so it disturbs no other pod. */
const portOf = (name: string) => ({
  ports: [{ containerPort: 80, hostPort: 20_000 + Object.keys(ENDINGS).indexOf(name) }],
});

function manifestOf(name: string, ending: Ending) {
  const { pods, init, sidecar, proxy, pending, disruption, restartPolicy = "Never" } = ending;
  const cases = pods.map((program, index) => `1.${index}) ${SCRIPTS[program]};;`);
  const attempt = ending.hasDefaults
    ? "$(echo >> /gate/pods; wc -l < /gate/pods)"
    : "$LOCKEDCRON_TRY";
  const object = manifest(name, {
    script: `case ${attempt}.\${JOB_COMPLETION_INDEX:-0} in ${cases.join(" ")} *) ${FINISH};; esac`,
    container: {
      resources: { limits: { memory: "64Mi" } },
      ...(pending === "image" && { image: "busybox:missing" }),
      ...(disruption === "diskLimit" && {
        volumeMounts: [{ name: "scratch", mountPath: "/scratch" }],
      }),
      ...(disruption === "preemption" && portOf(name)),
    },
    job: { ...jobSpecOf(ending) },
    pod: {
      ...on(pending === "node" ? "missing" : disruption && NODES[disruption]),
      ...(disruption === "rejected" && { nodeSelector: { pool: "batch" } }),
      ...(disruption === "diskLimit" && {
        volumes: [{ name: "scratch", emptyDir: { sizeLimit: "1Mi" } }],
      }),
      restartPolicy,
      terminationGracePeriodSeconds: pods.includes("hangs") ? 1 : 3_600,
      initContainers: [
        ...(init
          ? [containerOf("init", `test \${LOCKEDCRON_TRY:-1} = 1 || exit 0; ${SCRIPTS[init]}`)]
          : []),
        ...(sidecar
          ? [{ ...containerOf("sidecar", SCRIPTS[sidecar]), restartPolicy: "Always" }]
          : []),
      ],
    },
  });
  if (proxy)
    object.spec.jobTemplate!.spec.template.spec.containers.push(
      containerOf("proxy", SCRIPTS[proxy]),
    );
  Object.assign(object.spec, {
    schedule: "@manual",
    suspend: false,
    ...(!ending.hasDefaults && { retry: RETRY }),
  });
  return object;
}

function runOf(scene: Scene, name: string, job: string) {
  const { client, cluster, namespace } = scene;
  const kubectl = (...args: string[]) => cluster.kubectl(["-n", namespace, ...args]);
  return {
    scene,
    name,
    jobName: job,
    kubectl,
    edit: (spec: object) =>
      kubectl("patch", "lockedcronjob", name, "--type=merge", "-p", JSON.stringify({ spec })),
    editJob: (spec: object) => kubectl("patch", "job", job, "-p", JSON.stringify({ spec })),
    job: () => undefinedIfGone(client.get(resources.jobs, { namespace, name: job })),
    pods: () =>
      scene
        .pods(name)
        .filter((pod) => pod.job === job)
        .map(({ object }) => object as Pod),
    count: async (file: string) => (await scene.written(name, file)).length,
  };
}
type Run = ReturnType<typeof runOf>;

const create = ({ scene }: Run, path: string, object: object) =>
  scene.cluster.kubectl(
    ["create", "--raw", `/api/v1/namespaces/${scene.namespace}/${path}`, "-f", "-"],
    { stdin: JSON.stringify(object) },
  );

const nodeOf = async ({ scene, name }: Run) => scene.nodeOf(await scene.running(name));

async function finish(run: Run): Promise<void> {
  await run.scene.release(run.name);
  await until("the work is done", async () => (await run.count("finished")) > 0);
}

async function finishUnseen(run: Run): Promise<void> {
  await (await nodeOf(run)).cutOff();
  await finish(run);
}

async function finishAndReturn(run: Run, lost: "tasks" | "containers", label = "pool=batch") {
  const node = await nodeOf(run);
  await node.kubelet.stop();
  await node.losePod(run.pods()[0]!.metadata.uid, lost, () => finish(run));
  await run.kubectl("label", "--overwrite", "node", node.name, label);
  await node.kubelet.start();
}

const DISRUPT: Record<Disruption, (run: Run) => Promise<unknown>> = {
  // The Job controller deletes the other pods when one has failed.
  drain(run) {
    const { name } = run.pods().find(({ status }) => status?.phase !== "Succeeded")!.metadata;
    return create(run, `pods/${name}/eviction`, {
      apiVersion: "policy/v1",
      kind: "Eviction",
      metadata: { name },
    });
  },
  async quickDrain(run) {
    const { controllerManager } = run.scene.cluster;
    await controllerManager.kill();
    await DISRUPT.drain(run);
    await until("the pod has ended", () => run.pods()[0]!.status?.phase === "Succeeded");
    await controllerManager.start();
  },
  async diskLimit(run) {
    const fill = ["dd", "if=/dev/zero", "of=/scratch/full", "bs=1M", "count=3"];
    await run.kubectl("exec", run.pods()[0]!.metadata.name, "--", ...fill);
    await (await nodeOf(run)).enforceDiskLimits();
  },
  reboot: (run) => finishAndReturn(run, "tasks"),
  emptied: (run) => finishAndReturn(run, "containers"),
  rejected: (run) => finishAndReturn(run, "containers", "pool=other"),
  // lock.atMostSeconds sets this field. An edit makes sure that the pod has started before.
  timeLimit: (run) => run.editJob({ activeDeadlineSeconds: 2 }),
  async pendingTimeout(run) {
    await run.edit({ pendingTimeoutSeconds: 30 });
    await until("the run is stopped", () => run.scene.runs(run.name)[0]?.run.stop);
    await run.edit({ pendingTimeoutSeconds: null });
  },
  preemption(run) {
    const containers = [{ ...containerOf("main", "true"), ...portOf(run.name) }];
    const spec = { ...on(), priorityClassName: "urgent", restartPolicy: "Never", containers };
    return create(run, "pods", {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: run.name },
      spec,
    });
  },
  async nodeDeleted(run) {
    await finishUnseen(run);
    await run.kubectl("delete", "node", NODES.nodeDeleted!);
  },
  async forceDeleted(run) {
    await finishUnseen(run);
    await run.kubectl("delete", "pod", run.pods()[0]!.metadata.name, "--force", "--wait=false");
  },
};

/** Each program has set its trap or has ended, and Kubernetes knows it. */
async function isSettled(
  run: Run,
  { pods, init, sidecar, proxy, pending }: Ending,
): Promise<boolean> {
  const states = run
    .pods()
    .flatMap(({ status = {} }) => containersOf(status).map(({ state }) => state));
  if (pending === "node") return run.pods().length > 0;
  if (pending === "image") return states[0]?.waiting?.reason === "ErrImageNeverPull";
  const waiting = (init ? [init] : [sidecar, proxy, ...pods]).filter(
    (one) => one && one !== "finishes",
  ).length;
  const { succeeded = 0 } = (await run.job())?.status ?? {};
  return (
    (await run.count("waiting")) === waiting &&
    states.filter((state) => state?.running).length === waiting &&
    succeeded === (init ? 0 : pods.filter((one) => one === "finishes").length)
  );
}

async function disrupt(run: Run, ending: Ending, disruption: Disruption): Promise<void> {
  const { scene, name } = run;
  const { pods, outage } = ending;
  await until("the programs wait", () => isSettled(run, ending));
  const volumeMounts = [{ name: "gate", mountPath: "/gate" }];
  const mended = {
    ...on(),
    initContainers: null,
    containers: [{ ...containerOf("main", FINISH), volumeMounts }],
  };
  await run.edit({ jobTemplate: { spec: { template: { spec: mended } } } });
  if (outage) await Promise.all(scene.replicas.splice(0).map((replica) => replica.kill()));
  await DISRUPT[disruption](run);
  if (pods.includes("finishesLate") || pods.includes("quitsLate")) {
    await until("the Job controller has seen the deletion", async () => {
      const { failed = 0, terminating = 0 } = (await run.job())?.status ?? {};
      return failed === pods.length || (pods.length === 1 && terminating > 0);
    });
    await scene.release(name);
  }
  if (outage === undefined) return;
  await until(
    "the pod is gone",
    async () => (await run.kubectl("get", "pods", "-o", "name")) === "",
  );
  await until("its end is seen", () => scene.pods(name)[0]?.goneAt);
  if (outage === "apiServer") await scene.cluster.apiServer.restart({ how: "SIGKILL" });
  scene.replicas.push(await scene.start("successor"));
}

/** The success of a retry deletes the failed Job and its pods. */
async function reportBeforePruning(run: Run): Promise<string> {
  const { scene, name, jobName } = run;
  const [pods, job] = [run.pods(), await run.job()];
  if (job !== undefined) return reportOf(job, pods);
  const deleted = await until("the deletion is seen", () => scene.deletedJob(jobName));
  const deletedAt = Number(deleted.metadata.resourceVersion);
  const retriedAt = scene.runs(name)[1]?.begunAt ?? Infinity;
  if (deletedAt < retriedAt) return reportOf(undefined, run.pods());
  const before = scene
    .pods(name)
    .filter((pod) => pod.job === jobName)
    .map(({ versions }) =>
      versions.findLast((pod) => Number(pod.metadata.resourceVersion) < deletedAt)!,
    );
  return reportOf(deleted, before as Pod[]);
}

async function play(scene: Scene, name: string, ending: Ending): Promise<Shown> {
  const run = runOf(scene, name, (await scene.beginOnce(manifestOf(name, ending))).run.jobName);
  if (ending.disruption !== undefined) await disrupt(run, ending, ending.disruption);
  const key = { namespace: scene.namespace, name };
  await until(
    "no run and no try is left",
    async () =>
      JSON.parse((await scene.client.get(resources.ledgers, key)).spec.contents!) as Ledger,
    ({ runs, retries }) => runs.length === 0 && retries === undefined,
  );
  const object = await until(
    "the status has the result",
    () => scene.client.get(resources.lockedCronJobs, key),
    ({ status }) => Boolean(status?.lastSuccessfulTime ?? status?.consecutiveFailures),
  );
  await until("each end is seen", () => scene.pods(name).every(({ goneAt }) => goneAt));
  const isInDoubt = problemOf(object, Date.now()) === "MayHaveFinished";
  if (isInDoubt) expect(object.status?.lastSuccessfulTime).toBeUndefined();
  if (isInDoubt && ending.shows.kubernetes.startsWith("Complete")) {
    const where = [name, "-n", scene.namespace, "--kubeconfig", scene.cluster.kubeconfigPath];
    const shown = async (verb: string) => (await call([verb, ...where], [], Date.now)).out;
    expect(await shown("status")).toMatch(/Complete .* its run is in doubt/);
    expect((await shown("history")).match(/MayHaveFinished/g)).toHaveLength(1);
  }
  return {
    kubernetes: await reportBeforePruning(run),
    finished: await run.count("finished"),
    jobs: new Set(scene.pods(name).map(({ job }) => job)).size,
    isInDoubt,
  };
}

const ROWS = Object.entries(ENDINGS);
/** These restart a part of the cluster that other rows need. */
const restarts = ({ disruption }: Ending) =>
  ["quickDrain", "diskLimit", "reboot", "emptied", "rejected"].includes(disruption ?? "");

evictions(() => shared);
probes(() => shared);

describe.concurrent("work is done once, or a person is told", () => {
  it.each(ROWS.filter(([, row]) => !row.outage && !restarts(row)))("%s", async (name, ending) => {
    expect(await play(shared, name, ending)).toEqual(ending.shows);
  });
});

doubts(() => shared);

describe("the same holds when a node or the Job controller restarts", () => {
  it.each(ROWS.filter(([, row]) => !row.outage && restarts(row)))("%s", async (name, ending) => {
    expect(await play(shared, name, ending)).toEqual(ending.shows);
  });
});

describe("the same holds when the only replica dies at that moment", () => {
  it.each(ROWS.filter(([, { outage }]) => outage))("%s", async (name, ending) => {
    await using own = await openScene({ within: shared, namespace: name, replicas: 1 });
    expect(await play(own, name, ending)).toEqual(ending.shows);
  });
});
