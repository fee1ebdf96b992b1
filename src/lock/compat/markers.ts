/**
 * The marker (node/marker.ts) as a seat. So these clients share their list of nodes with processes that were not upgraded, and
 * need no more rights than those (docs/design/lock.md#the-deprecated-import).
 */
import { randomBytes } from "node:crypto";
import { markerKeyOf, PROBE_KEY } from "../node/keys.ts";
import { isFounder, type Marker, MARKER_LEASE_MS, readMarker } from "../node/marker.ts";
import type { Seat } from "../node/node-list.ts";
import type { Look, Seating } from "../node/context.ts";
import { TRUST_MS } from "../node/sentinel.ts";
import { parseTiming } from "../options/checks.ts";
import { splitName } from "../options/list.ts";
import type { NodeFacts } from "../types.ts";
import type { QuorumLockOptions } from "./types.ts";

/**
 * As `takeSeat` in scripts.ts.
 *   KEYS[1]   marker
 *   KEYS[2]   exists while the server waits
 *   KEYS[3]   the history, the list and the server that the last wait was for
 *   ARGV[1], ARGV[2]   our list, and the list that it replaces
 *   ARGV[3]   run ID and epoch of the server
 *   ARGV[4]   a new history
 *   ARGV[5]   how long a server waits that may have lost votes, milliseconds
 *   ARGV[6]   stage
 *   ARGV[7], ARGV[8]   a marker, and how long it waits if it has never waited
 *   ARGV[9]   how long a server waits that has loaded its data at a restart
 * Returns the marker, its list, the replication ID, the wait, and why the server refuses new keys.
 */
const ENLIST = `
local text = redis.call('GET', KEYS[1]) or ''
local history, list, mark = string.match(text, '^(%S+) ([^%s?]+)(%??)$')
local info = redis.pcall('INFO', 'replication')
local replid = type(info) == 'string' and string.match(info, 'master_replid:(%x+)') or ''
local mine, ms, stage = list == ARGV[1], ARGV[5], tonumber(ARGV[6])
if not mine and (stage == 0 or list and list ~= ARGV[2]) then return {'', list or '', replid, -2} end
local server = ARGV[3] .. '/' .. replid
local waited, where = string.match(redis.call('GET', KEYS[3]) or '', '^(%S+ %S+) (%S+)$')
local known = mine and waited == history .. ' ' .. list
if not known or where ~= server then
  if not waited and text == ARGV[7] then ms = ARGV[8] end
  if known and string.match(where, '^%w+') ~= string.match(server, '^%w+') then ms = ARGV[9] end
  if known or not list then history = ARGV[4] end
  if not mine then mark = (list or stage == 1 or ARGV[2] ~= '') and '?' or '' end
  redis.call('SET', KEYS[2], ms)
  redis.call('SET', KEYS[3], table.concat({history, ARGV[1], server}, ' '))
end
local left, most = redis.call('PTTL', KEYS[2]), tonumber(redis.call('GET', KEYS[2])) or 0
if left == -1 and (mark == '' or stage == 2) or left > most then redis.call('PEXPIRE', KEYS[2], most) end
left = redis.call('PTTL', KEYS[2])
if left == -2 then mark = '' end
text = history .. ' ' .. ARGV[1] .. mark
local written = redis.pcall('SET', KEYS[1], text)
return {text, ARGV[1], replid, mark == '' and left or -1, written.err}`;

/** Keeps the largest ARGV[1] in KEYS[1], for ARGV[2] milliseconds. */
const ANNOUNCE = `
if tonumber(ARGV[1]) >= (tonumber(redis.call('GET', KEYS[1])) or 0) then
  redis.pcall('SET', KEYS[1], ARGV[1], 'PX', ARGV[2])
end`;

export interface Markers extends Seating {
  /** How often a node was connected again. */
  reconnects(): number;
  /** @returns the command that tells other clients of this lease, if it is our longest so far */
  announce(leaseMs: number): readonly string[] | undefined;
}

/** What we have seen of a node. */
interface Seen {
  ready: Look["ready"];
  hadMarker: boolean;
  /** For users of `lockedcron-lock`. */
  seat: "none" | "waits" | "votes";
  history?: string;
  /** It is too young to vote before this time, on the monotonic clock. */
  youngUntil: number;
}

export function createMarkers(options: QuorumLockOptions): Markers {
  const { probeKey = PROBE_KEY, trustNewList = false } = options;
  const seatKey = markerKeyOf(probeKey);
  const { factsMs } = parseTiming(options);
  const nodes = new Map<string, Seen>();
  let reconnects = 0;
  let longestMs = 0;

  function announcement(): string[] {
    const keepMs = Math.ceil(longestMs + 2 * factsMs);
    return [ANNOUNCE, "1", `${seatKey}:lease`, String(longestMs), String(keepMs)];
  }

  async function ask(look: Look): Promise<Seat> {
    const { ready, config, context } = look;
    const { client, facts } = ready;
    const { clock, otherLeases } = context;
    const [marker, seatList, seatWait] = await Promise.all([
      readMarker(client, probeKey),
      client.get(`${probeKey}:list`),
      client.get(`${probeKey}:wait`),
      longestMs > 0 && client.call("EVAL", ...announcement()),
    ]);
    otherLeases.saw(marker.announcedMs);
    otherLeases.saw(Number(/-(\d+)ms /.exec(seatList ?? "")?.[1] ?? 0));
    const youngUntil = clock.monotonic() + youthMs(facts, options);
    const seen: Seen = nodes.get(config.name) ?? {
      ready,
      hadMarker: false,
      seat: "none",
      youngUntil,
    };
    if (seen.ready !== ready) reconnects += 1;
    nodes.set(config.name, seen);
    seen.ready = ready;
    seen.seat = seatWait === null ? "votes" : "waits";
    if (seatList === null) seen.seat = "none";

    const own = { longestMs, trustNewList };
    const seat = await enlist(look, termsOf(look, marker, seen, [...nodes.values()], own));
    seen.hadMarker ||= seat.list !== "";
    const [history = ""] = seat.name.split(" ");
    if (history === "") return seat;
    if (seen.history === undefined) {
      if (trustNewList && isFounder({ history }, facts.runId)) seen.youngUntil = -Infinity;
    } else if (seen.history !== history) {
      // The client that found the loss first may know only of shorter leases.
      seen.youngUntil = clock.monotonic() + Math.max(context.waitMs, longestMs);
    }
    seen.history = history;
    return { ...seat, waitMs: Math.max(seat.waitMs, seen.youngUntil - clock.monotonic()) };
  }

  return {
    probeKey,
    seatKey,
    usesEncoding: false,
    ask,
    reconnects: () => reconnects,
    announce(leaseMs) {
      if (leaseMs <= longestMs) return undefined;
      longestMs = leaseMs;
      return ["eval", ...announcement()];
    },
  };
}

/** The arguments of the script from ARGV[4] on. @param longestMs our own longest lease */
function termsOf(
  look: Look,
  marker: Marker,
  seen: Seen,
  all: readonly Seen[],
  { longestMs, trustNewList }: { longestMs: number; trustNewList: boolean },
): (string | number)[] {
  const { config, context } = look;
  const { facts } = look.ready;
  const { otherLeases, nodeList, names } = context;
  const trustMs = config.sentinel === undefined ? 0 : TRUST_MS;
  const fullMs = Math.ceil(Math.max(context.waitMs, longestMs, otherLeases.longestMs())) + trustMs;
  // Where other seats vote and this one does not, users of `lockedcron-lock` have lost votes.
  const isBehind = seen.seat !== "votes" && all.some(({ seat }) => seat === "votes");
  const isFirst = !seen.hadMarker && !isBehind && names.previous === undefined;
  const isTrusted = trustNewList || !nodeList.isInDoubt(config.name);
  const isNew = isFirst && isTrusted && nodeList.isNew(config.name);
  let firstMs = fullMs;
  if (isFirst && marker.listId !== "" && !marker.isPending) {
    // A process that was not upgraded wrote it, and it does not say when.
    firstMs = isFounder(marker, facts.runId) ? 0 : Math.min(fullMs, MARKER_LEASE_MS + trustMs);
  }
  const restartedMs = isFirst ? Math.max(0, youthMs(facts, { maxLeaseMs: fullMs })) : fullMs;
  const history = `${isNew ? "f" : "a"}.${facts.runId}.${randomBytes(4).toString("hex")}`;
  return [
    history,
    fullMs,
    look.stage,
    marker.text,
    isNew && marker.text === "" ? 0 : firstMs,
    restartedMs,
  ];
}

/** How long a server that we see for the first time may still miss votes from before its start or its promotion. */
export function youthMs(
  { promoted, uptimeSeconds }: NodeFacts,
  { maxLeaseMs = 0 }: Pick<QuorumLockOptions, "maxLeaseMs">,
): number {
  // Redis counts whole seconds.
  return promoted === true ? maxLeaseMs : maxLeaseMs - Math.max(0, uptimeSeconds - 1) * 1000;
}

async function enlist({ ready, context }: Look, rest: readonly (string | number)[]): Promise<Seat> {
  const { client, explain, facts, master } = ready;
  const { names, seating } = context;
  const keys = ["", ":wait", ":server"].map((suffix) => seating.seatKey + suffix);
  const { id, terms } = splitName(names.list);
  const previousId = splitName(names.previous?.list ?? "").id;
  const answer = await client.call(
    "EVAL",
    ENLIST,
    3,
    ...keys,
    id,
    previousId,
    `${facts.runId}/${master.epoch}`,
    ...rest,
  );
  const [name, list, replid, left, error] = answer as [string, string, string, number, string?];
  return {
    name,
    list: list === "" ? "" : list + terms,
    // Never compared, because a server that may evict keys does not vote.
    evicted: replid === "" ? "" : "0",
    proof: `=${replid}`,
    waitMs: left === -1 ? Infinity : Math.max(0, left),
    ...(!["", id, previousId].includes(list) && { otherMarker: seating.seatKey }),
    ...(error !== undefined && { full: explain(new Error(error)) }),
  };
}
