import { describe, expect, it } from "vitest";

import { errorOfStatus } from "../../src/kube/errors.ts";
import { createReflector, type ReflectorHealth } from "../../src/kube/watch/reflector.ts";
import type { KubeObject } from "../../src/kube/resources.ts";
import type { KubeClient, WatchEvent, WatchRequest } from "../../src/kube/verbs.ts";
import { ALL_SENT } from "../builders/client.ts";
import { manualTime, settle } from "../controller/manual-time.ts";
import { configMaps } from "./support.ts";

type Watch = (request: WatchRequest<KubeObject>) => Promise<void>;

const expired = errorOfStatus({ code: 410, reason: "Expired" });

type List = () => Promise<{ items: KubeObject[]; resourceVersion: string }>;

/** A reflector against a server whose watches and lists are scripted. */
function setUp(watch: Watch, list: List = () => Promise.reject(new Error("down"))) {
  const time = manualTime();
  const changes: string[] = [];
  /** When it asked the server. */
  const attempts: number[] = [];
  const troubles: ReflectorHealth[] = [];
  const recovered: ReflectorHealth[] = [];
  const client: Pick<KubeClient, "list" | "watch"> = {
    async list() {
      attempts.push(time.clock.monotonic());
      return (await list()) as never;
    },
    async watch(_type, request) {
      attempts.push(time.clock.monotonic());
      await watch(request as never);
    },
  };
  const reflector = createReflector({
    client,
    type: configMaps,
    ...time,
    random: () => 1,
    changed: ({ metadata }) => changes.push(`+${metadata.name}`),
    deleted: ({ metadata }) => changes.push(`-${metadata.name}`),
    onHealth: (health) => void (health.lastError === undefined ? recovered : troubles).push(health),
  });
  reflector.start();
  return { reflector, time, changes, attempts, troubles, recovered };
}

const EMPTY = { items: [], resourceVersion: "1" };

const event = (type: WatchEvent["type"], name: string, resourceVersion = "5"): WatchEvent => ({
  type,
  object: { metadata: { name, namespace: "default", uid: name, resourceVersion } },
});

const untilAborted = ({ signal }: WatchRequest<KubeObject>): Promise<void> =>
  new Promise((_resolve, reject) => {
    signal?.addEventListener("abort", () => reject(new Error("aborted")));
  });

describe("a watch that begins with all objects", () => {
  it("changes before its end are part of them", async () => {
    const { reflector, time, changes } = setUp((request) => {
      const before = [event("ADDED", "a"), event("ADDED", "b"), event("ADDED", "c")];
      const meanwhile = [event("DELETED", "a"), event("MODIFIED", "b", "6"), event("ADDED", "d")];
      for (const each of [...before, ...meanwhile]) request.onEvent(each);
      request.onEvent(ALL_SENT);
      request.onEvent(event("DELETED", "c"));
      return untilAborted(request);
    });
    await reflector.synced();
    expect(changes).toEqual(["+b", "+c", "+d", "-c"]);
    await reflector[Symbol.asyncDispose]();
    expect(time.pendingTimers()).toBe(0);
  });

  it.each([
    ["breaks", () => Promise.reject(new Error("broken"))],
    ["ends", () => Promise.resolve()],
  ])("one that %s too early tells nothing, and a list follows", async (_, end) => {
    const versions: unknown[] = [];
    const { reflector, time, changes, attempts, troubles } = setUp(
      (request) => {
        versions.push(request.resourceVersion);
        if (versions.length > 1) return untilAborted(request);
        request.onOpen?.();
        request.onEvent(event("ADDED", "a"));
        return end();
      },
      () => Promise.resolve({ items: [event("ADDED", "b").object], resourceVersion: "7" }),
    );
    await settle();
    expect([changes, reflector.health().lastContact]).toEqual([[], -Infinity]);
    await time.pass(500);
    expect(changes).toEqual(["+b"]);
    expect(versions).toEqual([undefined, "7"]);
    expect(attempts).toEqual([0, 200, 200]);
    expect(troubles).toHaveLength(1);
    await reflector[Symbol.asyncDispose]();
  });
});

describe("backing off", () => {
  it("a watch that the server ends at once is not opened over and over", async () => {
    const { reflector, time, attempts, troubles } = setUp(({ resourceVersion, onEvent }) => {
      if (resourceVersion === undefined) onEvent(ALL_SENT);
      return Promise.resolve();
    });
    await time.pass(20_000);
    expect(attempts).toEqual([0, 0, 200, 600, 1400, 3000, 6200, 11_200, 16_200]);
    expect(troubles.at(-1)?.lastError).toMatchObject({
      message: "the server ended the watch at once",
      consecutive: 8,
    });
    await reflector[Symbol.asyncDispose]();
  });

  it("nor is one that is refused with 410", async () => {
    const { reflector, time, attempts } = setUp(() => Promise.reject(expired));
    await time.pass(10_000);
    expect(attempts).toEqual([0, 200, 600, 1400, 3000, 6200]);
    await reflector[Symbol.asyncDispose]();
  });

  it("starts anew after a watch that brought something", async () => {
    let opened = 0;
    const { reflector, time, attempts } = setUp(({ onEvent }) => {
      if (++opened === 2) onEvent(ALL_SENT);
      return Promise.reject(new Error("broken"));
    });
    await time.pass(3000);
    expect(attempts).toEqual([0, 200, 600, 800, 1200, 2000]);
    await reflector[Symbol.asyncDispose]();
  });

  it("waits as long as the server asks for", async () => {
    const busy = errorOfStatus({ code: 429, details: { retryAfterSeconds: 30 } });
    const { reflector, time, attempts } = setUp(() => Promise.reject(busy));
    await time.pass(40_000);
    expect(attempts).toEqual([0, 30_000, 30_400]);
    await reflector[Symbol.asyncDispose]();
  });

  it("ends at once when disposed in the middle of a wait, and leaves no timer", async () => {
    const { reflector, time, attempts } = setUp(() => Promise.reject(new Error("down")));
    await settle();
    await reflector[Symbol.asyncDispose]();
    expect(time.pendingTimers()).toBe(0);
    await time.pass(60_000);
    expect(attempts).toEqual([0]);
  });
});

describe("health", () => {
  it("asks to log each new reason and each tenth failure, and counts anew after a good watch", async () => {
    const [down, forbidden] = [new Error("down"), errorOfStatus({ code: 403 })];
    const errors = [down, down, forbidden, down, ...Array.from({ length: 8 }, () => forbidden)];
    const fail = () => Promise.reject(errors.shift() ?? forbidden);
    const { reflector, time, troubles } = setUp(({ onEvent }) => {
      if (errors.length === 0) onEvent(ALL_SENT);
      return fail();
    }, fail);
    await time.pass(60_000);
    const logged = troubles.slice(0, 13).filter(({ lastError }) => lastError?.shouldLog);
    expect(logged.map(({ lastError }) => [lastError?.consecutive, lastError?.reason])).toEqual([
      [1, "Error"],
      [3, "Forbidden"],
      [11, "Forbidden"],
      [1, "Forbidden"],
    ]);
    await reflector[Symbol.asyncDispose]();
  });

  it("names the trouble, counts it, and clears it with the first success", async () => {
    let down = true;
    const forbidden = errorOfStatus({ code: 403, message: "cannot watch" });
    const { reflector, time, troubles, recovered } = setUp(
      (request) => (down ? Promise.reject(forbidden) : untilAborted(request)),
      () => (down ? Promise.reject(forbidden) : Promise.resolve(EMPTY)),
    );
    await time.pass(700);
    expect(reflector.health()).toEqual({
      resource: "configmaps.v1",
      watching: false,
      lastContact: -Infinity,
      lastError: { reason: "Forbidden", message: "cannot watch", consecutive: 3, shouldLog: false },
    });
    expect(troubles).toHaveLength(3);
    down = false;
    await time.pass(2000);
    expect(recovered).toHaveLength(1);
    expect(reflector.health()).toMatchObject({ lastContact: 1400 });
    expect(reflector.health().lastError).toBeUndefined();
    await reflector[Symbol.asyncDispose]();
  });
});
