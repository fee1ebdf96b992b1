/** What the page knows during an outage or a refusal, and that it gets over both. */
import { effect } from "@preact/signals";
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from "vitest";
import { errorOfStatus } from "../../src/kube/errors.ts";
import type { Transport } from "../../src/kube/transport/transport.ts";
import { openCluster } from "../../src/ui/cluster/cluster.ts";
import { POLL_MS } from "../../src/ui/cluster/poll.ts";
import { openScope } from "../../src/ui/cluster/scope.ts";
import { mayChange } from "../../src/ui/dialog/rights.ts";
import { aLockedCronJob, HOUR, MINUTE, NOON } from "../../tools/samples/objects.ts";

beforeEach(() => {
  vi.useFakeTimers({ now: NOON });
  vi.stubGlobal("localStorage", { getItem: () => null });
});
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});
const pass = (ms = 10) => vi.advanceTimersByTimeAsync(ms);

/** The last one is polled. */
const NAMES = ["a", "b", "c", "d", "e", "polled"];
type Fault = "Forbidden" | "ServiceUnavailable" | undefined;

/** An API server with one job in each namespace. While it refuses, a review of a right says no. */
function open(fault: Fault, names?: readonly string[], skewMs = 0) {
  const api = { fault, only: "", mayWatch: true, calls: [] as string[] };
  const watches = new Set<{ path: string; reject: (error: Error) => void }>();
  const errorAt = (path: string): Error | undefined =>
    api.fault && path.includes(api.only) ? errorOfStatus({ reason: api.fault }, 500) : undefined;
  const transport: Transport = {
    async call({ method, path }) {
      api.calls.push(path);
      if (method === "POST" && api.fault !== "ServiceUnavailable")
        return { status: { allowed: api.fault === undefined } };
      const error = errorAt(path);
      if (error) throw error;
      const [, namespace = "a"] = /namespaces\/(\w+)/.exec(path) ?? [];
      const items = path.endsWith("lockedcronjobs") ? [aLockedCronJob({}, { namespace })] : [];
      return { metadata: { resourceVersion: "1" }, items };
    },
    async stream({ path, query, signal }, _lane, reader) {
      if (!api.mayWatch) throw errorOfStatus({ reason: "Forbidden" }, 403);
      // A server without streaming lists, so that each watch begins with a call.
      if (query?.sendInitialEvents) throw errorOfStatus({ reason: "Invalid" }, 422);
      const error = errorAt(path);
      if (error) throw error;
      const { promise, resolve, reject } = Promise.withResolvers<void>();
      watches.add({ path, reject });
      reader.open?.(reject);
      signal?.addEventListener("abort", () => reject(new Error("ended")));
      setTimeout(resolve, 30_000);
      await promise;
    },
    [Symbol.asyncDispose]: () => Promise.resolve(),
  };
  const cluster = openCluster(transport, names && openScope("test", names), { skewMs });
  onTestFinished(() => cluster.close());
  function stop(only = ""): void {
    Object.assign(api, { fault: "ServiceUnavailable", only });
    for (const { path, reject } of watches) {
      const error = errorAt(path);
      if (error) reject(error);
    }
  }
  return { api, cluster, stop };
}

it.each([
  ["all namespaces", undefined, 1],
  ["watched and polled namespaces", NAMES, NAMES.length],
])("the jobs of %s appear when a refusal has passed", async (_, names, count) => {
  const { api, cluster } = open("Forbidden", names);
  await pass();
  expect(cluster.jobs.health.value?.lastError?.reason).toBe("Forbidden");
  expect(cluster.unknownSince()).toBeUndefined();
  api.fault = undefined;
  await pass(2_000);
  const { found, health, gaps } = cluster.jobs;
  expect([found.value.objects.size, health.value, gaps.value]).toEqual([count, undefined, []]);
  expect(cluster.ledgers.found.value.isComplete).toBe(true);
});

it("a lasting refusal costs one call a minute, and none after the page is closed", async () => {
  const { api, cluster } = open("Forbidden");
  for (let i = 0; i < 100; i++) cluster.historyOf(aLockedCronJob({}, { uid: `${i}` }), undefined);
  await pass(2 * MINUTE);
  api.calls = [];
  await pass(MINUTE);
  expect(api.calls.map((path) => path.split("/").at(-1)!).toSorted()).toEqual([
    "histories",
    "ledgers",
    "lockedcronjobs",
    "pods",
    "selfsubjectaccessreviews",
  ]);
  cluster.close();
  api.calls = [];
  await pass(HOUR);
  expect(api.calls).toEqual([]);
});

it("a person who may list but not watch causes one list a minute", async () => {
  const { api } = open("Forbidden");
  await pass();
  Object.assign(api, { fault: undefined, mayWatch: false });
  await pass(2 * MINUTE);
  api.calls = [];
  await pass(MINUTE);
  expect(api.calls.filter((path) => path.endsWith("lockedcronjobs"))).toHaveLength(1);
});

it("a history that was refused is read again", async () => {
  const { api, cluster } = open("Forbidden");
  const kept = cluster.historyOf(aLockedCronJob(), undefined);
  await pass();
  expect(kept.value?.runs).toEqual([]);
  api.fault = undefined;
  api.calls = [];
  await pass(MINUTE);
  // The first call finds that it is allowed.
  expect(api.calls.filter((path) => path.endsWith("histories"))).toHaveLength(2);
});

it("the page learns of the operator when a refusal has passed", async () => {
  const { api, cluster } = open("Forbidden");
  const seen = () => [cluster.presenceOf(aLockedCronJob(), NOON), cluster.whyNoPresence.value];
  await pass();
  expect(seen()).toEqual(["unknown", "you may not list Leases in all namespaces"]);
  api.fault = undefined;
  await pass(2_000);
  expect(seen()).toEqual(["absent", undefined]);
});

it.each<[Fault, Fault, boolean[]]>([
  ["Forbidden", undefined, [false, true]],
  ["ServiceUnavailable", "Forbidden", [true, false]],
])("the buttons follow the answer after %s", async (first, then, wanted) => {
  const { api, cluster } = open(first);
  let hasButtons = false;
  const leave = effect(() => void (hasButtons = mayChange(cluster.client, "a")));
  await pass();
  const before = hasButtons;
  api.fault = then;
  await pass(2_000);
  expect([before, hasButtons]).toEqual(wanted);
  leave();
  cluster.close();
  api.calls = [];
  await pass(HOUR);
  expect(api.calls).toEqual([]);
});

it("the state is unknown since the last sign of life, on the clock of the API server", async () => {
  const { api, cluster, stop } = open(undefined, undefined, HOUR);
  await pass(45_000);
  expect(cluster.unknownSince()).toBeUndefined();
  stop();
  await pass(5 * MINUTE);
  const since = NOON + 30_000 - HOUR;
  expect([cluster.unknownSince(), cluster.unknownSince("a")]).toEqual([since, since]);
  api.fault = undefined;
  await pass(10_000);
  expect(cluster.unknownSince()).toBeUndefined();
});

it.each(["b", "polled"])("an outage of namespace %s leaves the others known", async (name) => {
  const { cluster, stop } = open(undefined, NAMES);
  await pass();
  stop(`/namespaces/${name}/`);
  await pass(POLL_MS);
  expect([name, "a", undefined].map(cluster.unknownSince)).toEqual([NOON, undefined, undefined]);
  stop();
  await pass(POLL_MS);
  expect(cluster.unknownSince()).toBe(NOON);
});
