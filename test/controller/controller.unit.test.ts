import { expect, it } from "vitest";
import type { KubeObject } from "../../src/kube/index.ts";
import { createController } from "../../src/controller/wiring/controller.ts";
import type { WatchRequest } from "../../src/kube/verbs.ts";
import { createMetrics } from "../../src/telemetry/index.ts";
import { aClient, ALL_SENT, notFound } from "../builders/client.ts";
import { aContext } from "../builders/context.ts";
import { aLockedCronJob, NOON } from "../../tools/samples/objects.ts";
import { manualTime, settle } from "./manual-time.ts";

type Type = { plural: string };

/** An API server with these LockedCronJobs. It sends the Jobs that it has only when it is told to. */
function aServer({ objects = [aLockedCronJob()], read = notFound }) {
  const { promise: toldToSend, resolve: sendJobs } = Promise.withResolvers<void>();
  const looks: string[] = [];
  const client = aClient({
    async watch({ plural }: Type, { signal, onEvent }: WatchRequest<KubeObject>) {
      if (plural === "jobs") await toldToSend;
      if (plural === "lockedcronjobs")
        for (const object of objects) onEvent({ type: "ADDED", object });
      onEvent(ALL_SENT);
      await new Promise((_resolve, reject) => {
        signal?.addEventListener("abort", () => reject(new Error("aborted")));
      });
    },
    get({ plural }: Type, { name }: { name: string }) {
      if (plural !== "lockedcronjobs") return notFound();
      looks.push(name);
      return read();
    },
    create: async (_: Type, { metadata, ...rest }: KubeObject) => ({
      ...rest,
      metadata: { ...metadata, uid: "u", resourceVersion: "1" },
    }),
    delete: async () => undefined,
  });
  return { client, looks, sendJobs };
}

function aController(server = {}) {
  const { client, looks, sendJobs } = aServer(server);
  const ignore = (): void => undefined;
  const { localClock, correctedClock, timers, pass } = manualTime(NOON);
  const metrics = createMetrics({ processMetrics: false });
  const controller = createController({
    ...aContext({ locks: {} }),
    metrics,
    client,
    localClock,
    correctedClock,
    timers,
    lockBackend: () => ({ quorum: true, message: "" }),
    podName: undefined,
    namespace: "system",
    watchNamespaces: [],
    workers: 16,
    rankDelayMs: 75,
    electionLeaseMs: 3_000,
    takeOverAfterMs: 2_000,
    membershipLeaseSeconds: 15,
    keepFailedLogs: 0,
    hooks: {
      watchHealth: ignore,
      membershipHealth: ignore,
      membershipTrouble: ignore,
      superseded: ignore,
      queue: {},
      prioritiesFailed: () => undefined,
      onLostFailed: ignore,
      statusFailed: ignore,
      historyFailed: ignore,
      logFailed: ignore,
    },
  });
  return { controller, looks, sendJobs, pass, metrics };
}

it("gives up its start when the signal aborts, and starts no run afterwards", async () => {
  const { controller, looks, sendJobs, pass } = aController();
  const abort = new AbortController();
  const started = controller.start(abort.signal);
  abort.abort(new Error("enough"));
  await expect(started).rejects.toThrow("enough");
  sendJobs();
  await settle();
  await pass(75);
  expect(looks).toEqual([]);
  await controller.stop(0);
});

it("looks at a LockedCronJob when every cache is complete, and not before", async () => {
  const { controller, looks, sendJobs, pass, metrics } = aController();
  const started = controller.start(new AbortController().signal);
  await settle();
  expect([controller.stats().lockedCronJobs, looks]).toEqual([1, []]);
  sendJobs();
  await started;
  // It has no rank yet, so it leaves the others time.
  await pass(75);
  expect(looks).toEqual(["report"]);
  controller.setGauges();
  expect(await metrics.text()).toContain("\nlockedcron_lockedcronjobs 1\n");
  await controller.stop(0);
});

it("reads the large jobs of a namespace one by one, and its small ones at once", async () => {
  const plain = aLockedCronJob();
  const objects = ["large-1", "large-2", "small-1", "small-2"].map((name) => {
    const annotations = { note: name.startsWith("large") ? "x".repeat(250_000) : "" };
    return { ...plain, metadata: { ...plain.metadata, name, uid: name, annotations } };
  });
  const answer = Promise.withResolvers<void>();
  const { controller, looks, sendJobs, pass } = aController({
    objects,
    read: () => answer.promise.then(notFound),
  });
  sendJobs();
  await controller.start(new AbortController().signal);
  await pass(75);
  expect(looks.toSorted()).toEqual(["large-1", "small-1", "small-2"]);
  answer.resolve();
  await pass(500);
  expect(looks).toContain("large-2");
  await controller.stop(0);
});
