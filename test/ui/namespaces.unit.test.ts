/** The merged mirrors, before an API server whose namespaces fail on request. */
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { errorOfStatus } from "../../src/kube/errors.ts";
import { resources } from "../../src/kube/kinds.ts";
import type { Transport, TransportRequest } from "../../src/kube/transport/transport.ts";
import { readAddress } from "../../src/ui/address.ts";
import { openCluster } from "../../src/ui/cluster/cluster.ts";
import { stateOf } from "../../src/ui/cluster/gaps.tsx";
import { PATIENCE_MS } from "../../src/ui/cluster/merged.ts";
import { POLL_MS } from "../../src/ui/cluster/poll.ts";
import { MOST_WATCHED, openScope } from "../../src/ui/cluster/scope.ts";

const NAMES = Array.from({ length: 100 }, (_, i) => `n${String(i).padStart(2, "0")}`);

function go(hash: string): void {
  vi.stubGlobal("location", { hash });
  readAddress();
}
const pass = (ms = 10) => vi.advanceTimersByTimeAsync(ms);

beforeEach(() => {
  vi.useFakeTimers();
  vi.stubGlobal("localStorage", { getItem: () => null, setItem: () => undefined });
});
afterEach(() => {
  go("#/");
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

const untilAborted = ({ signal }: TransportRequest): Promise<never> =>
  new Promise((_, reject) => signal?.addEventListener("abort", () => reject(new Error("ended"))));

/** Each namespace has one object of each kind. @param faults by namespace: "slow", or the reason of an error */
function open(faults: Record<string, string> = {}) {
  const api = { version: "1", sockets: 0, calls: 0 };
  const transport: Transport = {
    async call(request) {
      api.calls++;
      const [, namespace = ""] = /namespaces\/(\w+)/.exec(request.path) ?? [];
      const reason = faults[namespace];
      if (reason === "slow") return untilAborted(request);
      if (reason !== undefined) throw errorOfStatus({ reason, message: reason }, 500);
      const metadata = { namespace, name: "a", uid: namespace, resourceVersion: api.version };
      return { metadata, items: [{ metadata, spec: {} }] };
    },
    async stream(request) {
      // A server without streaming lists, so that each watch begins with a call.
      if (request.query?.sendInitialEvents) throw errorOfStatus({ reason: "Invalid" }, 422);
      api.sockets++;
      await untilAborted(request).finally(() => api.sockets--);
    },
    [Symbol.asyncDispose]: () => Promise.resolve(),
  };
  const cluster = openCluster(transport, openScope("test", NAMES));
  onTestFinished(() => cluster.close());
  const { found, gaps } = cluster.jobs;
  return {
    api,
    cluster,
    count: () => (found.value.isComplete ? found.value.objects.size : undefined),
    gaps: () => gaps.value.map((gap) => `${gap.namespace} ${stateOf(gap)}`),
    versionIn: (name: string) => found.value.objects.get(`${name}/a`)?.metadata.resourceVersion,
  };
}

it("shows 100 namespaces with few sockets, watches that of the open job, and ends it all", async () => {
  const { api, cluster, count, gaps } = open();
  await pass();
  expect([count(), api.sockets]).toEqual([100, 3 * MOST_WATCHED]);
  go("#/jobs/n50/a");
  expect([count(), gaps()]).toEqual([100, []]);
  await pass();
  expect(api.sockets).toBe(3 * (MOST_WATCHED + 1));
  go("#/jobs/other/a");
  expect(gaps()).toEqual(["other still reading"]);
  await pass();
  expect([count(), api.sockets]).toEqual([101, 3 * (MOST_WATCHED + 1)]);
  cluster.close();
  api.calls = 0;
  cluster.jobs.refresh("n60");
  await pass(POLL_MS);
  expect(api).toMatchObject({ sockets: 0, calls: 0 });
});

it.each([
  ["watched", "n0"],
  ["polled", "n5"],
])("names %s namespaces that are forbidden, slow or broken, and shows the others", async (_, n) => {
  const faults = { [`${n}1`]: "Forbidden", [`${n}2`]: "slow", [`${n}3`]: "ServiceUnavailable" };
  const { cluster, count, gaps } = open(faults);
  await pass(PATIENCE_MS);
  expect([count(), cluster.jobs.health.value]).toEqual([97, undefined]);
  expect(gaps()).toEqual([`${n}1 forbidden`, `${n}2 still reading`, `${n}3 cannot be read`]);
  delete faults[`${n}3`];
  await pass(POLL_MS);
  expect(count()).toBe(98);
});

it("a polled namespace shows the person's change at once, others later, and says when it is old", async () => {
  const faults: Record<string, string> = {};
  const { api, cluster, gaps, versionIn } = open(faults);
  await pass();
  api.version = "2";
  faults.n70 = "ServiceUnavailable";
  const key = { namespace: "n50", name: "a" };
  await cluster.client.patch(resources.lockedCronJobs, key, { type: "merge", body: {} });
  await pass();
  expect(["n50", "n60"].map(versionIn)).toEqual(["2", "1"]);
  await pass(POLL_MS);
  expect(["n60", "n70"].map(versionIn)).toEqual(["2", "1"]);
  expect(gaps()).toEqual(["n70 not up to date"]);
});
