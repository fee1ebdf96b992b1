import { randomInt } from "node:crypto";
import { splitName } from "../options/list.ts";
import { scripts } from "../scripts.ts";
import type { Look, NodeContext } from "./context.ts";
import { CLOCKS_APART_MS } from "./facts.ts";
import { PROBE_KEY, SEAT_KEY } from "./keys.ts";
import { changeList, isFounder, MARKER_LEASE_MS, readMarker } from "./marker.ts";
import type { Seat } from "./node-list.ts";
import { TRUST_MS } from "./sentinel.ts";

const KEYS = ["seat", "wait", "list", "fingerprint", "since"].map((key) => `${PROBE_KEY}:${key}`);

/** As `takeSeat` in scripts.ts documents it. */
type Answer = [string, string, string, number, string, string, string?];

/** @param knowsLongestLease the user gave `maxLeaseMs` */
export function createSeating(knowsLongestLease: boolean): NodeContext["askSeat"] {
  const firstHistories = new Map<string, string>();
  return (look) => {
    const { fenced, nodeList, otherLeases } = look.context;
    // Fenced users accept that a longer lease is forgotten.
    if (fenced) return takeSeat(look, 0, 0);
    // The last marker may be on the node that is away.
    if (!knowsLongestLease && nodeList.isInDoubt(look.config.name)) {
      otherLeases.saw(MARKER_LEASE_MS);
    }
    return besideMarker(look, firstHistories);
  };
}

/** @param firstHistories of the markers, by node, as we found them */
async function besideMarker(look: Look, firstHistories: Map<string, string>): Promise<Seat> {
  const { client, facts } = look.ready;
  const { names, otherLeases } = look.context;
  const { name } = look.config;
  const [marker, stored] = await Promise.all([readMarker(client), client.get(SEAT_KEY)]);
  if (marker.text !== "") otherLeases.saw(MARKER_LEASE_MS);
  otherLeases.saw(marker.announcedMs);
  if (!firstHistories.has(name)) firstHistories.set(name, marker.history);

  const { id } = splitName(names.list);
  const previousId = splitName(names.previous?.list ?? names.list).id;
  const isChange = previousId !== id;
  // ORDER: before the seat, whose wait counts from the last vote for the previous list.
  if (isChange && look.stage > 0 && marker.listId === previousId) {
    await changeList(client, marker, `${id}?`);
  }
  const isWhole =
    !isChange &&
    !marker.isPending &&
    isFounder(marker, facts.runId) &&
    firstHistories.get(name) === marker.history;
  const othersMs = isWhole && stored === null ? 0 : otherLeases.longestMs();
  const seat = await takeSeat(look, othersMs, isWhole ? 0 : Math.min(othersMs, MARKER_LEASE_MS));
  const votes = seat.list === names.list && seat.waitMs === 0;
  if (isChange && votes && marker.isPending && marker.listId === id) {
    await changeList(client, marker, id);
  }
  return ["", id, previousId].includes(marker.listId) ? seat : { ...seat, hasOtherMarker: true };
}

/**
 * @param othersMs a new seat also waits for so long, for the locks of users of a marker
 * @param leastMs a seat that began a shorter wait is replaced
 */
async function takeSeat(look: Look, othersMs: number, leastMs: number): Promise<Seat> {
  const { client, explain, master } = look.ready;
  const { nodeList, names, waitMs, fenced } = look.context;
  const { name, sentinel } = look.config;
  const newSeatWaitsMs = Math.max(waitMs, othersMs) + (sentinel === undefined ? 0 : TRUST_MS);

  function run(by: "EVALSHA" | "EVAL", script: string): Promise<unknown> {
    const lists = [names.list, names.previous?.list ?? ""];
    const ms = fenced && nodeList.isNew(name) ? 0 : newSeatWaitsMs;
    const stage = Math.min(look.stage, nodeList.stage());
    const args = [...lists, master.epoch, randomInt(1, 2 ** 47), ms, stage, leastMs];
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
