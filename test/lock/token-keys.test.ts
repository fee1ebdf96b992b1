/** What fencing tokens leave on the nodes. */
import { expect, it } from "vitest";
import { clientsOn } from "./clients.ts";
import { freshKey, LEASE_MS, redisBed } from "./fixture.ts";

// One node, so that each call has reached all.
const bed = redisBed(1);
const open = clientsOn(bed);
const HOUR_MS = 3_600_000;
const library = () => open.library({ fenced: true });
const ttlOf = async (key: string) => Number((await bed.all("PTTL", `fence:${key}`))[0]);
/** As another node gives it, whose clock is ahead. */
const giveTokenAhead = (key: string, ms: number) =>
  bed.all("SET", `fence:${key}`, `${Date.now() + ms}000`, "PX", LEASE_MS);

it("no key stays for ever for a name", async () => {
  const lock = await library();
  for (let i = 0; i < 20; i += 1) await lock.nextToken(freshKey());
  const [keys] = (await bed.all("KEYS", "*")) as string[][];
  const ttls = await Promise.all(keys!.map(async (key) => (await bed.all("PTTL", key))[0]));
  const forEver = keys!.filter((_, i) => ttls[i] === -1).toSorted();
  expect(forEver).toEqual(
    ["list", "seat", "since", "token"].map((name) => `lockedcron:probe:${name}`),
  );
});

it("tokens rise when the key of their name has expired, and the clock is behind them", async () => {
  const [lock, key] = [await library(), freshKey()];
  await giveTokenAhead(key, HOUR_MS);
  const before = await lock.nextToken(key);
  await bed.all("DEL", `fence:${key}`);
  expect(await lock.nextToken(key)).toBeGreaterThan(before);
});

it("the key stays until the clock has passed its token", async () => {
  const [lock, key] = [await library(), freshKey()];
  await giveTokenAhead(key, 10 * HOUR_MS);
  await lock.nextToken(key);
  expect(await ttlOf(key)).toBeGreaterThan(9 * HOUR_MS);
});

it("a clock that was years ahead does not keep keys for years", async () => {
  const [lock, key] = [await library(), freshKey()];
  await giveTokenAhead(key, 100_000 * HOUR_MS);
  await lock.nextToken(key);
  expect(await ttlOf(key)).toBeLessThan(25 * HOUR_MS);
});

it("a key that was stored for ever stays", async () => {
  const [lock, key] = [await library(), freshKey()];
  await bed.all("SET", `fence:${key}`, "1");
  await lock.nextToken(key);
  expect(await ttlOf(key)).toBe(-1);
});

it.each([
  ["SET", "1700000000000000000", /holds no token/],
  ["SET", "text", /holds no token/],
  ["SADD", "member", /WRONGTYPE/],
])(
  "a key of another program (%s %s) is named, and harms no other name",
  async (command, value, text) => {
    const [lock, key, other] = [await library(), freshKey(), freshKey()];
    await bed.all(command, `fence:${key}`, value);
    await expect(lock.nextToken(key)).rejects.toThrow(text);
    await expect(lock.nextToken(key)).rejects.toThrow(`fence:${key}`);
    const first = await lock.nextToken(other);
    expect(await lock.nextToken(other)).toBeGreaterThan(first);
  },
);
