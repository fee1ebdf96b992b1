import { expect, it } from "vitest";
import { until } from "../../tools/until.ts";
import { freshKey, redisBed, seenAnew } from "./fixture.ts";

const bed = redisBed(5);
const TOKENS = 20_000;

it("fencing tokens increase twenty thousand times, while nodes are killed and come back empty", async () => {
  const lock = await bed.lock();
  const key = freshKey();
  const done = new AbortController();
  let last = 0n;
  const kills = (async () => {
    for (let i = 0; !done.signal.aborted; i = (i + 1) % 5) {
      // It stays quarantined, and counts tokens all the same.
      await seenAnew(lock, i, () => bed.servers[i]!.wipe());
      // It is told the highest number with the next token: only then may the next node forget.
      const before = last;
      await until("another token", () => done.signal.aborted || last > before);
    }
  })();
  try {
    for (let i = 0; i < TOKENS; i += 1) {
      const token = await lock.nextToken(key);
      expect(token).toBeGreaterThan(last);
      last = token;
    }
  } finally {
    done.abort();
    await kills;
  }
});
