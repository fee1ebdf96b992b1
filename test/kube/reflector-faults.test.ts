import type { ClientRequest } from "node:http";
import { request, type RequestOptions } from "node:https";

import { afterAll, beforeAll, describe, expect, it } from "vitest";

import type { KubeError } from "../../src/kube/errors.ts";
import { type KubeObject, resourceType } from "../../src/kube/resources.ts";
import type { KubeClient } from "../../src/kube/verbs.ts";
import { type ControlPlaneCluster, startCluster } from "../../tools/cluster/cluster.ts";
import { until } from "../../tools/until.ts";
import { startCutProxy } from "../../tools/lab/cut-proxy.ts";
import { type Reflecting, reflect } from "./reflecting.ts";
import {
  clientOf,
  type ConfigMap,
  configMaps,
  failureOf,
  kubeConfigOf,
  newNamespace,
} from "./support.ts";

/** A control plane of its own: its API server is stopped, killed and hung. */
let cluster: ControlPlaneCluster;
let client: KubeClient;

beforeAll(async () => {
  cluster = await startCluster({
    mode: "control-plane",
    // A request whose body never comes holds its place for so long.
    flags: { apiServer: { "request-timeout": "1h" } },
  });
  // Their watches would hold up the API server's shutdown for a minute, and nothing here needs them.
  await Promise.all([cluster.controllerManager.stop(), cluster.scheduler.stop()]);
  client = clientOf(cluster.kubeconfigPath);
});
afterAll(async () => {
  await client?.[Symbol.asyncDispose]();
  await cluster?.stop();
});

interface Place {
  namespace: string;
  put(name: string): Promise<ConfigMap>;
  remove(name: string): Promise<void>;
  /** In step with the server, and watching. */
  inStep(through?: KubeClient): Promise<Reflecting<ConfigMap>>;
}

async function newPlace(): Promise<Place> {
  const namespace = await newNamespace(client, "faults");
  return {
    namespace,
    put: (name) =>
      until(`create ${name}`, () =>
        client.create(configMaps, { metadata: { name, namespace } }).catch(() => undefined),
      ),
    remove: (name) => client.delete(configMaps, { namespace, name }),
    async inStep(through = client) {
      const it = reflect({ client: through, type: configMaps, namespace });
      await it.inStep();
      return it;
    },
  };
}

// An API server takes long to start: the three share one restart.
describe.concurrent("an API server that is killed and comes back", () => {
  let ready = 0;
  let restart: Promise<void> | undefined;

  /** Restarts it when all three are ready. */
  async function restarted(): Promise<void> {
    ready++;
    await until("the others are ready", () => ready === 3);
    restart ??= cluster.apiServer.restart({ how: "SIGKILL" });
    await restart;
  }

  it("the trouble is named, and the watch is in step again by itself", async () => {
    const { put, inStep } = await newPlace();
    await put("before");
    await using it = await inStep();
    await restarted();
    await put("after");
    await it.told("+after");
    expect(it.changes).toEqual(["+before", "+after"]);
    expect(it.troubles.length).toBeGreaterThan(0);
    await it.recovered();
  });

  it("the place of the watch has expired (410): lists again and tells what the gap hid, deletions too", async () => {
    const { put, remove, inStep } = await newPlace();
    await Promise.all([put("stays"), put("goes")]);
    await using proxy = await startCutProxy(cluster.server);
    await using through = clientOf(cluster.kubeconfigPath, { port: proxy.port });
    await using it = await inStep(through);
    await proxy.refuse();
    await it.trouble("ConnectionRefused");
    await remove("goes");
    await put("comes");
    // A new API server knows nothing of what was before its start.
    await restarted();
    it.changes.length = 0;
    await proxy.listen();
    await Promise.all([it.told("+comes"), it.told("-goes")]);
    expect([...it.changes].sort()).toEqual(["+comes", "-goes"]);
    expect(it.troubles).toContain("Expired");
    await it.recovered();
  });

  it("a list that is compacted away between two pages says Expired, which begins it again", async () => {
    const { namespace, put } = await newPlace();
    await Promise.all(["a", "b", "c"].map((name) => put(name)));
    const path = `/api/v1/namespaces/${namespace}/configmaps`;
    interface Page {
      metadata: { continue: string; resourceVersion: string };
    }
    const first = (await client.raw({ method: "GET", path, query: { limit: "1" } })) as Page;
    await put("d");
    await compact(Number((await put("e")).metadata.resourceVersion));
    // It may still have that state in its own cache.
    await restarted();
    const query = { limit: "1", continue: first.metadata.continue };
    expect(await failureOf(client.raw({ method: "GET", path, query }))).toMatchObject({
      status: 410,
      reason: "Expired",
    });
  });
});

/** Makes etcd forget everything before a revision, as the API server lets it do every five minutes. */
async function compact(revision: number): Promise<void> {
  const endpoint = String(cluster.etcd.flags["listen-client-urls"]);
  const answer = await fetch(`${endpoint}/v3/kv/compaction`, {
    method: "POST",
    body: JSON.stringify({ revision: String(revision), physical: true }),
  });
  if (!answer.ok) throw new Error(`compaction: ${answer.status} ${await answer.text()}`);
}

it("API server hangs: the silence is noticed, and the watch goes on when it answers again", async () => {
  const { namespace, put, inStep } = await newPlace();
  await using it = await inStep();
  cluster.apiServer.pause();
  try {
    const call = client.create(
      configMaps,
      { metadata: { name: "hung", namespace } },
      { timeoutMs: 500 },
    );
    expect(await failureOf(call)).toMatchObject({ reason: "DeadlineExceeded", status: 0 });
    // What was sent before the pause has been read by now.
    const { lastContact } = it.reflector.health();
    await it.trouble("ConnectionLost");
    expect(it.reflector.health().lastContact).toBe(lastContact);
  } finally {
    cluster.apiServer.resume();
  }
  await cluster.apiServer.ready();
  await put("after");
  await it.told("+after");
  await it.inStep();
});

const flowcontrol = "flowcontrol.apiserver.k8s.io/v1";
const levels = resourceType(
  flowcontrol,
  "PriorityLevelConfiguration",
  "prioritylevelconfigurations",
  false,
);
const schemas = resourceType(flowcontrol, "FlowSchema", "flowschemas", false);

it("429 by priority and fairness: named, a write rejected for sure, and in step when it ends", async () => {
  const { namespace, put } = await newPlace();
  const { path } = await cluster.userKubeconfig({ user: "throttled" });
  const binding = ["create", "clusterrolebinding", "throttled", "--clusterrole=cluster-admin"];
  await cluster.kubectl([...binding, "--user=throttled"]);
  await client.create(levels, {
    metadata: { name: "one-at-a-time" },
    spec: {
      type: "Limited",
      limited: {
        nominalConcurrencyShares: 0,
        lendablePercent: 0,
        borrowingLimitPercent: 0,
        limitResponse: { type: "Reject" },
      },
    },
  } as KubeObject);
  const everything = { verbs: ["*"], apiGroups: ["*"], resources: ["*"], namespaces: ["*"] };
  await client.create(schemas, {
    metadata: { name: "throttled" },
    spec: {
      matchingPrecedence: 2,
      priorityLevelConfiguration: { name: "one-at-a-time" },
      rules: [
        {
          subjects: [{ kind: "User", user: { name: "throttled" } }],
          resourceRules: [{ ...everything, clusterScope: true }],
        },
      ],
    },
  } as KubeObject);
  await using throttled = clientOf(path);
  const create = (name: string): Promise<ConfigMap> =>
    throttled.create(configMaps, { metadata: { name, namespace } });
  // The one place is taken by a request whose body never comes.
  const holder = await until("throttling", async () => {
    const request = await unfinishedRequest(path, namespace);
    const status = await create(`t-${Math.random()}`).then(
      () => 201,
      (error: unknown) => (error as KubeError).status,
    );
    if (request !== undefined && status === 429) return request;
    request?.destroy();
    return undefined;
  });
  expect(await failureOf(create("refused"))).toMatchObject({
    status: 429,
    reason: "TooManyRequests",
    outcome: "rejected",
    retryAfterMs: expect.any(Number) as number,
  });
  expect((await failureOf(client.get(configMaps, { namespace, name: "refused" }))).status).toBe(
    404,
  );
  await using it = reflect({ client: throttled, type: configMaps, namespace });
  await it.trouble("TooManyRequests");
  holder.destroy();
  await put("after");
  await it.told("+after");
  await it.recovered();
});

/** A POST of that user whose body the server waits for; undefined when it was refused. */
async function unfinishedRequest(
  kubeconfigPath: string,
  namespace: string,
): Promise<ClientRequest | undefined> {
  const options: RequestOptions = {};
  await kubeConfigOf(kubeconfigPath).applyToHTTPSOptions(options);
  const post = request(`${cluster.server}/api/v1/namespaces/${namespace}/configmaps`, {
    ...options,
    method: "POST",
    agent: false,
    headers: {
      "content-type": "application/json",
      "content-length": "1000",
      expect: "100-continue",
    },
  });
  post.flushHeaders();
  return new Promise((resolve) => {
    post.on("error", () => resolve(undefined));
    post.on("response", () => resolve(undefined));
    // Said when the body is asked for, which is after the request has got its place.
    post.on("continue", () => resolve(post));
  });
}

// The last two: from here on the API server speaks HTTP/1.1 alone, and refuses watches that begin with all objects.
it("API server is stopped in good order and comes back: named, and in step again by itself", async () => {
  const { put, inStep } = await newPlace();
  await put("before");
  await using proxy = await startCutProxy(cluster.server);
  await using through = clientOf(cluster.kubeconfigPath, { port: proxy.port });
  await using it = await inStep(through);
  // A watch that stays open would hold its shutdown up for a minute.
  await proxy.refuse();
  await cluster.apiServer.restart({
    flags: { "disable-http2-serving": true, "feature-gates": "WatchList=false" },
  });
  await proxy.listen();
  await put("after");
  await it.told("+after");
  expect(it.changes).toEqual(["+before", "+after"]);
  expect(it.troubles.length).toBeGreaterThan(0);
  await it.recovered();
});

it("an old server: every watch gets its own connection, and follows a list", async () => {
  const { put, inStep } = await newPlace();
  const lists: string[] = [];
  await using plain = clientOf(cluster.kubeconfigPath, { onCall: ({ verb }) => lists.push(verb) });
  const reflecting = await Promise.all(Array.from({ length: 6 }, () => inStep(plain)));
  expect(lists).toEqual(Array(6).fill("list"));
  await put("everywhere");
  await Promise.all(reflecting.map((it) => it.told("+everywhere")));
  expect(reflecting.flatMap((it) => it.complaints())).toEqual([]);
  await Promise.all(reflecting.map((it) => it[Symbol.asyncDispose]()));
});
