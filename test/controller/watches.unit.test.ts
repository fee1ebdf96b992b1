import { expect, it } from "vitest";
import { createWatches, type Listener } from "../../src/controller/caches/watches.ts";
import { createClocks } from "../../src/controller/ports/clocks.ts";
import { createJobStore } from "../../src/controller/jobs/jobs.ts";
import { systemClock, systemTimers } from "../../src/base/clock.ts";
import { resources } from "../../src/kube/kinds.ts";
import type { KubeObject } from "../../src/kube/resources.ts";
import type { WatchRequest } from "../../src/kube/verbs.ts";
import { ALL_SENT, aClient, aKubeError } from "../builders/client.ts";
import { aJob } from "../../tools/samples/objects.ts";

it("a Job that this process created, and that was deleted while no watch was open, is forgotten", async () => {
  const requests: { request: WatchRequest<KubeObject>; fail(error: Error): void }[] = [];
  const opened = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const client = aClient({
    create: async () => aJob({ resourceVersion: "5" }),
    watch: (type: unknown, request: WatchRequest<KubeObject>) =>
      new Promise<void>((_, fail) => {
        request.signal?.addEventListener("abort", () => fail(new Error("stopped")));
        if (type === resources.jobs) opened[requests.push({ request, fail }) - 1]?.resolve();
      }),
  });
  const changed: string[] = [];
  const jobs = createJobStore({ client, onChange: (key) => void changed.push(key) });
  const ignore: Listener<unknown> = { observe: () => undefined, observeDeleted: () => undefined };
  await using watches = createWatches({
    client,
    ...createClocks(systemClock),
    timers: systemTimers,
    random: Math.random,
    watchNamespaces: [],
    sharedMutexNamespaces: [],
    namespace: "lockedcron-system",
    ownerChanged: () => undefined,
    jobs,
    ledgers: ignore,
    mutexes: ignore,
    leases: ignore,
    calendars: ignore,
    onHealth: () => undefined,
  });
  watches.start();
  await opened[0]?.promise;
  requests[0]?.request.onEvent(ALL_SENT);
  await jobs.create(aJob());
  expect(jobs.cached("team/report")).toHaveLength(1);
  // The server does not know any more where the watch was, so the next one begins with all objects.
  requests[0]?.fail(aKubeError(410, "Expired"));
  await opened[1]?.promise;
  requests[1]?.request.onEvent(ALL_SENT);
  expect(jobs.cached("team/report")).toEqual([]);
  expect(changed).toEqual(["team/report"]);
});
