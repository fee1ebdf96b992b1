import { expect, it } from "vitest";
import { createEventRecorder } from "../../src/kube/events/events.ts";
import { MAX_QUEUED, createEventQueue } from "../../src/kube/events/queue.ts";
import type { KubeObject } from "../../src/kube/index.ts";
import { aClient } from "../builders/client.ts";
import { manualTime } from "../controller/manual-time.ts";

it("a namespace with too many events neither delays nor displaces those of another", async () => {
  const written: unknown[] = [];
  const dropped: string[] = [];
  await using recorder = createEventRecorder({
    ...manualTime(),
    client: aClient({
      create: async (_: unknown, { metadata }: KubeObject) => written.push(metadata.namespace),
    }),
    component: "lockedcron",
    instance: "a",
    onDropped: (reason) => void dropped.push(reason),
  });
  for (let i = 0; i <= MAX_QUEUED; i++)
    recorder.event({ metadata: { namespace: "crowd", name: `job-${i}` } }, "Normal", "Many", "");
  recorder.event({ metadata: { namespace: "team", name: "billing" } }, "Warning", "One", "");
  await recorder.flush(1_000);
  expect([written.indexOf("team"), written.length, dropped]).toEqual([1, MAX_QUEUED + 1, ["Many"]]);
});

it("delayed events count against the limit of their namespace", () => {
  const queue = createEventQueue<{ namespace: string }>({
    ...manualTime(),
    write: async () => undefined,
    namespaceOf: ({ namespace }) => namespace,
  });
  for (let i = 0; i < MAX_QUEUED; i++) queue.add({ namespace: "crowd" }, 1_000);
  expect(["crowd", "team"].filter((namespace) => queue.hasRoomFor({ namespace }))).toEqual([
    "team",
  ]);
});
