/** One process of a history on a network. Its lock has the default options. Its argument is `Start` as JSON. */
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import type { LockHandle, QuorumLock } from "../../../../src/lock/index.ts";
import { replaceResolver } from "../../resolver.ts";
import { type Dice, dice } from "../seeded.ts";
import type { FromClient, HandOver, Start, Stay, ToClient, Zone } from "./messages.ts";
import { now } from "./messages.ts";

const KEYS = 30;
/** The default of `maxLeaseMs`. */
const LEASE_MS = 10_000;

const start = JSON.parse(process.argv[2]!) as Start;
const tell = (message: FromClient) => void process.send!(message);
const resolver = replaceResolver();
resolver.rule = (name) => (JSON.parse(readFileSync(start.zoneFile, "utf8")) as Zone)[name]!;
const lock: QuorumLock = (await import(start.entry)).createQuorumLock({ nodes: start.nodes });
const ending = new AbortController();
const tasks: Promise<void>[] = [];
/** The next holder that looks at its lock blocks the event loop for so long before. */
let blockMs = 0;

/** Looks at the lock again and again, as work would, and tells how long it was valid. */
async function stay(
  what: Omit<Stay, "from" | "to" | "isLost">,
  ms: number,
  isValid: () => boolean,
  between: () => Promise<unknown> = () => Promise.resolve(),
): Promise<void> {
  const from = now();
  let to: number | undefined;
  // ORDER: the time is read before the look, so the lock was valid then.
  for (let at = from; isValid(); at = now()) {
    to = at;
    if (at >= from + ms || ending.signal.aborted) break;
    await Promise.all([between(), sleep(Math.min(50, ms))]);
    if (blockMs > 0) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, blockMs);
    blockMs = 0;
  }
  const isLost = to === undefined || (to < from + ms && !ending.signal.aborted);
  if (to !== undefined) tell({ stay: { ...what, from, to, isLost } });
}

async function hold(held: LockHandle, ms: number): Promise<void> {
  const { signal, value } = held;
  const token = await held.token().then(String, () => undefined);
  const what = { key: held.keys[0]!, value, how: "acquired", ...(token && { token }) } as const;
  await stay(what, ms, () => (start.trustsSignal ? !signal.aborted : held.isHeld()));
}

async function useOnce(key: string, d: Dice): Promise<void> {
  const gives = start.handsOver && d.random() < 0.25;
  const lease = gives ? { leaseMs: 500 + d.below(2_500) } : {};
  const wait = d.random() < 0.3 ? { waitMs: 0 } : {};
  const held = await lock
    .acquire(key, { ...lease, ...wait, signal: ending.signal })
    .catch(notAcquired);
  if (held === undefined) return;
  if (!gives) {
    await hold(held, d.random() < 0.1 ? d.between(5_000, 15_000) : d.between(0, 300));
    await held.release();
    return;
  }
  await hold(held, d.between(0, 200));
  tell({ give: { key, value: held.value } });
  // As `await using` does when the work of this process takes longer than its lease.
  if (d.random() < 0.5) {
    while (held.isHeld()) await sleep(held.remainingMs());
    await held.release();
  }
}

function notAcquired(error: Error): undefined {
  if (error.name !== "NotAcquiredError") throw error;
  return undefined;
}

async function takeOver({ key, value }: HandOver, ms: number): Promise<void> {
  const first = await lock.extend(key, value, LEASE_MS);
  if (first.outcome !== "renewed") return;
  let { grant } = first;
  async function renew(): Promise<void> {
    if (grant.remainingMs() > LEASE_MS / 2) return;
    const next = await lock.extend(key, value, LEASE_MS);
    if (next.outcome === "renewed") ({ grant } = next);
  }
  await stay({ key, value, how: "was handed" }, ms, () => grant.isValid(), renew);
  await lock.release(key, value, LEASE_MS);
}

async function work(k: number): Promise<void> {
  const d = dice(start.seed * KEYS + k);
  while (!ending.signal.aborted) {
    await sleep(d.between(0, 500));
    await useOnce(`key ${k}`, d);
  }
}

const d = dice(start.seed);
const report = setInterval(() => {
  const { up, nodes } = lock.health();
  tell({ allVote: up === nodes.length, mostLookUps: resolver.mostOfOneName });
}, 200);

process.on("message", (message: ToClient) => {
  if ("work" in message) tasks.push(...Array.from({ length: KEYS }, (_, k) => work(k)));
  else if ("take" in message) tasks.push(takeOver(message.take, d.between(0, 6_000)));
  else if ("blockMs" in message) ({ blockMs } = message);
  else void end();
});
process.on("disconnect", () => ending.signal.aborted || process.exit(1));

/** The process must end by itself: the lock may leave no socket and no timer. */
async function end(): Promise<void> {
  ending.abort();
  await Promise.all(tasks);
  clearInterval(report);
  await lock.close();
  process.send!({ allVote: true, mostLookUps: resolver.mostOfOneName }, () =>
    process.disconnect?.(),
  );
}
