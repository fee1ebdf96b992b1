/** The README's two manifests and a CronJob of `kubectl create cronjob`, on real nodes. The verdict comes from what their programs write. */
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { problemOf } from "../../src/client/view/problem.ts";
import { healthOf } from "../../src/domain/objects/conditions.ts";
import { resources } from "../../src/kube/kinds.ts";
import { call } from "../../tools/lab/call.ts";
import { WAITING } from "../../tools/lab/minutes.ts";
import { until } from "../../tools/until.ts";
import { openScene, type Scene } from "./scene.ts";
import type { Pod } from "./seen.ts";

const README = await readFile(new URL("../../README.md", import.meta.url), "utf8");
const [BILLING, TAKEOVER] = Array.from(README.matchAll(/```yaml\n([^`]+)```/g), ([, text]) =>
  parse(text!),
);

const KINDS = ["billing", "backup", "created"] as const;
type Kind = (typeof KINDS)[number];

let scene: Scene;
beforeAll(async () => {
  scene = await openScene({ nodeLostAfter: "20s" });
  await scene.cluster.kubectl(["create", "priorityclass", "urgent", "--value=1000"]);
});
afterAll(() => scene?.[Symbol.asyncDispose]());

const kubectl = (...args: string[]) => scene.cluster.kubectl(["-n", scene.namespace, ...args]);
const create = (object: object) =>
  scene.cluster.kubectl(["create", "-n", scene.namespace, "-f", "-"], {
    stdin: JSON.stringify(object),
  });
const booksOf = (name: string) => join(scene.cluster.dir, "books", name);
const count = async (name: string, file: string) =>
  (await readFile(join(booksOf(name), file), { encoding: "utf8", flag: "a+" })).length;

/** Its first start waits for the file `open`, and each later one does the work at once. */
const SCRIPT = `trap 'exit 143' TERM; echo >> /books/started
if [ $(wc -l < /books/started) = 1 ]; then until [ -e /books/open ]; do sleep 0.3; done; fi
echo >> /books/finished`;
const CONTAINER = {
  image: "busybox:stable",
  imagePullPolicy: "Never",
  command: ["sh", "-c", SCRIPT],
};

/** A preemptor asks for the port of its victim, so it disturbs no other pod. */
let lastPort = 21_000;

/** The manifest keeps its policies and limits. It gets our program, a node, and a volume that the pod waits for. */
async function begin(kind: Kind, name: string, place: object): Promise<void> {
  const flags = ["--image=work", `--schedule=${WAITING}`, "--dry-run=client", "-o", "json"];
  const object =
    kind === "billing"
      ? structuredClone(BILLING)
      : JSON.parse(await kubectl("create", "cronjob", name, ...flags));
  object.metadata = { name };
  object.spec.schedule = WAITING;
  await mkdir(booksOf(name), { recursive: true });
  const pod = object.spec.jobTemplate.spec.template.spec;
  const volumes = [
    { name: "books", hostPath: { path: booksOf(name) } },
    { name: "settings", configMap: { name } },
  ];
  Object.assign(pod, place, { volumes }, kind === "backup" && { restartPolicy: "Never" });
  Object.assign(pod.containers[0], CONTAINER, {
    ports: [{ containerPort: 80, hostPort: ++lastPort }],
    volumeMounts: volumes.map((one) => ({ name: one.name, mountPath: `/${one.name}` })),
  });
  await create(object);
  if (kind !== "billing") {
    const spec = { ...TAKEOVER.spec, cronJobRef: { name } };
    await create({ ...TAKEOVER, metadata: { name }, spec });
  }
  const where = ["-n", scene.namespace, "--kubeconfig", scene.cluster.kubeconfigPath];
  await until("it is ready", async () => healthOf(await objectOf(name))?.status === "True");
  const { code, error } = await call(["trigger", name, ...where], [], Date.now);
  expect(code === 0 ? "" : error).toBe("");
}

const objectOf = (name: string) =>
  scene.client.get(resources.lockedCronJobs, { namespace: scene.namespace, name });
const letStart = (name: string) => kubectl("create", "configmap", name);

async function atWork(name: string): Promise<Pod> {
  await letStart(name);
  await until("the program has set its trap", async () => (await count(name, "started")) > 0);
  return (await scene.running(name)).object;
}

/** How often its program has finished, and the problem that a person sees. */
async function verdictOf(name: string) {
  const object = await until(
    "the status has the result",
    () => objectOf(name),
    ({ status }) => Boolean(status?.lastSuccessfulTime ?? status?.consecutiveFailures),
  );
  return [await count(name, "finished"), problemOf(object, Date.now())];
}

const DISRUPT = {
  drain: ({ metadata: { name, namespace } }: Pod) =>
    scene.client.raw({
      method: "POST",
      path: `/api/v1/namespaces/${namespace}/pods/${name}/eviction`,
      body: { apiVersion: "policy/v1", kind: "Eviction", metadata: { name } },
    }),
  preemption({ metadata, spec }: Pod) {
    const [{ ports }] = (spec as { containers: [{ ports: object[] }] }).containers;
    const containers = [{ ...CONTAINER, name: "main", command: ["true"], ports }];
    return create({
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: `urgent-${metadata.uid}` },
      spec: { ...STAYS, priorityClassName: "urgent", restartPolicy: "Never", containers },
    });
  },
};
const STAYS = { nodeSelector: { "kubernetes.io/hostname": "node-1" } };
const LOST_NODE = { key: "kubernetes.io/hostname", operator: "In", values: ["node-2"] };
const GOES = {
  affinity: {
    nodeAffinity: {
      preferredDuringSchedulingIgnoredDuringExecution: [
        { weight: 100, preference: { matchExpressions: [LOST_NODE] } },
      ],
    },
  },
};

describe.concurrent.each(["drain", "preemption"] as const)("a %s", (how) => {
  it.each(KINDS)("before the start costs %s nothing", async (kind) => {
    const name = `${kind}-early-${how}`;
    await begin(kind, name, STAYS);
    const first = await until("its kubelet has it", () =>
      scene.pods(name).find(({ object }) => object.status?.containerStatuses),
    );
    await DISRUPT[how](first.object);
    await until("it is gone", () => first.goneAt);
    await writeFile(join(booksOf(name), "open"), "");
    await letStart(name);
    expect(await verdictOf(name)).toEqual([1, undefined]);
  });

  it.each(KINDS)("during the work is repeated, except for a billing run: %s", async (kind) => {
    const name = `${kind}-late-${how}`;
    await begin(kind, name, STAYS);
    await DISRUPT[how](await atWork(name));
    expect(await verdictOf(name)).toEqual(kind === "billing" ? [0, "Failed"] : [1, undefined]);
  });
});

it("work that is finished on a lost node is not repeated, and a person is asked", async () => {
  const names = KINDS.map((kind) => `${kind}-lost`);
  for (const kind of KINDS) await begin(kind, `${kind}-lost`, GOES);
  const [pod] = await Promise.all(names.map(atWork));
  expect(pod!.spec?.nodeName).toBe("node-2");
  await scene.cluster.nodes[1]!.cutOff();
  for (const name of names) {
    await writeFile(join(booksOf(name), "open"), "");
    await until("the work is done", async () => (await count(name, "finished")) > 0);
    // From here on, the Job controller's back-off runs out before the pod has failed.
    await until("the node counts as lost", async () =>
      JSON.stringify((await objectOf(name)).status).includes("NodeLost"),
    );
  }
  await kubectl("delete", "node", "node-2");
  const inDoubt = [1, "MayHaveFinished"];
  expect(await Promise.all(names.map(verdictOf))).toEqual([inDoubt, inDoubt, inDoubt]);
  expect(await Promise.all(names.map((name) => count(name, "started")))).toEqual([1, 1, 1]);
});
