import { expect, it } from "vitest";
import type { StoredRecord } from "../../../src/api/types.ts";
import { systemClock } from "../../../src/base/clock.ts";
import { createClocks } from "../../../src/controller/ports/clocks.ts";
import { createMutexStore } from "../../../src/controller/mutexes/store.ts";
import { NOON } from "../../../tools/samples/objects.ts";
import { aClient } from "../../builders/client.ts";

const aMutex = (resourceVersion: string, token: number) =>
  ({
    metadata: { namespace: "team", name: "db", uid: "1", resourceVersion },
    spec: { token },
  }) as StoredRecord;

it("a replica remembers the highest token of a mutex, also if a later version has a lower one", () => {
  const tokens = new Map<string, number>();
  const store = createMutexStore({
    client: aClient({}),
    ...createClocks(systemClock),
    onChange() {},
    tokens,
  });
  store.observe(aMutex("5", 9));
  store.observe(aMutex("1000000004", 4));
  expect([store.cached("team/db")?.token, tokens.get("team/db")]).toEqual([4, 9]);
  store.observeDeleted(aMutex("1000000005", 4));
  expect(tokens.size).toBe(0);
});

it("a mutex is held since a time of the API server, also if the local clock is ahead", async () => {
  const sent: StoredRecord[] = [];
  const store = createMutexStore({
    client: aClient({
      create: async (_: unknown, body: StoredRecord) => (sent.push(body), aMutex("1", 1)),
    }),
    ...createClocks({ now: () => NOON + 25_000, monotonic: () => 0 }, () => 25_000),
    onChange() {},
  });
  await store.write("team/db", undefined, { holder: "a run", token: 1 });
  expect(sent[0]?.spec.since).toBe(new Date(NOON).toISOString());
});
