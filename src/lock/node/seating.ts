import { randomInt } from "node:crypto";
import { scripts } from "../scripts.ts";
import type { Look } from "./context.ts";
import { CLOCKS_APART_MS } from "./facts.ts";
import { PROBE_KEY } from "./keys.ts";
import type { Seat } from "./node-list.ts";
import { TRUST_MS } from "./sentinel.ts";

const KEYS = ["seat", "wait", "list", "fingerprint", "since"].map((key) => `${PROBE_KEY}:${key}`);

/** As `takeSeat` in scripts.ts documents it. */
type Answer = [string, string, string, number, string, string, string?];

/** Asks the server for its seat, and takes one where that is allowed. */
export async function askSeat(look: Look): Promise<Seat> {
  const { client, explain, master } = look.ready;
  const { nodeList, names, waitMs, fenced } = look.context;
  const { name, sentinel } = look.config;
  const newSeatWaitsMs = waitMs + (sentinel === undefined ? 0 : TRUST_MS);

  function run(by: "EVALSHA" | "EVAL", script: string): Promise<unknown> {
    const lists = [names.list, names.previous?.list ?? ""];
    const ms = fenced && nodeList.isNew(name) ? 0 : newSeatWaitsMs;
    const stage = Math.min(look.stage, nodeList.stage());
    const args = [...lists, master.epoch, randomInt(1, 2 ** 47), ms, stage];
    return client.call(by, script, KEYS.length, ...KEYS, ...args);
  }

  const { sha, source } = scripts.takeSeat;
  const answer = await run("EVALSHA", sha).catch((error: unknown) => {
    if (!(error as Error).message.startsWith("NOSCRIPT")) throw error;
    return run("EVAL", source);
  });
  const [id, list, evicted, left, fingerprint, since, error] = answer as Answer;
  const leftMs = left === -1 ? Infinity : Math.max(0, left);
  const seat = {
    name: id,
    list,
    evicted,
    waitMs: leftMs,
    ...(fingerprint && { fingerprint }),
    ...(since && { knowsAfter: Number(since) + oldMasterVotesMs(master.epoch) }),
  };
  return error === undefined ? seat : { ...seat, full: explain(new Error(error)) };
}

/**
 * For how long another server may go on voting for this node after this one got its seat. If Sentinel promotes a replica at
 * 02:59:58, a client that has not heard of it gets its vote on 03:00:00 from the old master, by that machine's clock. A group
 * that never failed over has the epoch 0.
 */
function oldMasterVotesMs(epoch: string): number {
  return Number(epoch) > 0 ? TRUST_MS + CLOCKS_APART_MS : 0;
}
