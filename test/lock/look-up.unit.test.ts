/** Resolvers that a program has put in place of `dns.lookup`. */
import dns from "node:dns";
import { afterEach, expect, it, vi } from "vitest";
import { addressesOf } from "../../src/lock/node/look-up.ts";

const limit = { timeoutMs: 1e9, signal: new AbortController().signal };
const FOUND = [{ address: "127.0.0.1", family: 4 }];
const answering = (found: unknown) =>
  vi
    .spyOn(dns, "lookup")
    .mockImplementation((...args: unknown[]) =>
      (args[2] as (...all: unknown[]) => void)(null, found),
    );

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

it("a name is asked again when its look-up never ends", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  answering(FOUND).mockImplementationOnce(() => undefined);
  const first = addressesOf("dropped.test", limit).catch((error: unknown) => error);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(await first).toMatchObject({ code: "EAI_AGAIN" });
  expect(await addressesOf("dropped.test", limit)).toEqual(FOUND);
});

it("an empty answer is no address", async () => {
  answering([]);
  await expect(addressesOf("empty.test", limit)).rejects.toMatchObject({ code: "ENOTFOUND" });
});
