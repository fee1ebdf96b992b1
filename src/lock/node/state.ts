import { type Clock, elapsedSince, type Stamp } from "../../base/clock.ts";
import type { NodeConfig } from "../options/node-config.ts";
import type { NodeFacts, NodeHealth, NodeVerdict } from "../types.ts";
import type { ReadyClient } from "./client.ts";
import type { NodeContext } from "./context.ts";
import { concernOf, evictionConcern, unsafety } from "./facts.ts";
import { type Seat, SEATING } from "./node-list.ts";
import { CLOSED, type NodeFailure } from "../reasons.ts";
import { TRUST_MS } from "./sentinel.ts";

/** Whether a node may vote, and why not. */
export interface NodeState {
  /** ORDER: after `seated`. Otherwise the node could vote for a moment. */
  connected(ready: Pick<ReadyClient, "facts" | "sought">): void;
  disconnected(failure: NodeFailure): void;
  /** The node did not answer in time (true), or answers again (false). */
  silence(silent: boolean): void;
  /** @param notBefore it must not vote before this time, whatever the server says; on the monotonic clock */
  seated(seat: Seat, notBefore: number): void;
  /** The sentinels still name this master. They were asked after this time. */
  confirmed(asked: Stamp): void;
  /** The sentinels have named no master. The node votes on until their last answer is too old. */
  unconfirmed(why: NodeFailure): void;
  /** Another node has news, so this one may turn out to be the same process, or to serve another list. */
  recheck(): void;
  /** Newer facts of the same connection. */
  learn(facts: NodeFacts): void;
  onRtt(rttMs: number): void;
  /** The verdict of a node that must not vote; null when it may. */
  exclusion(): NodeVerdict | null;
  /** The verdict of a node that may have lost its vote on this scheduled time; null for any other node. */
  forgot(at: number): NodeVerdict | null;
  /** Why there is no connection. */
  failure(): NodeFailure;
  health(): NodeHealth;
  close(): void;
}

/** What is known of a node now. */
interface Known {
  link: "connecting" | "down" | "up";
  /** Why there is no connection. */
  failure: NodeFailure;
  silent: boolean;
  facts?: NodeFacts | undefined;
  unsafe: NodeFailure | null;
  /** Why it refuses new keys. */
  full?: NodeFailure | undefined;
  /** With its fingerprint. */
  seat: string;
  /** As the seat says. */
  knowsAfter?: number | undefined;
  /** Scripts can read the number of evicted keys. */
  seesEvictions: boolean;
  /** On the monotonic clock; 0 when there was no quarantine, Infinity while the list is not in force. */
  quarantineEnds: number;
  /** When the sentinels were asked that named this master. */
  sought?: Stamp;
  /** Why they have not named it since. */
  doubt?: NodeFailure | undefined;
  rttMs?: number;
  /** Wall-clock milliseconds of the last change of state. */
  since: number;
}

function stateOf(known: Known, now: number): NodeHealth["state"] {
  if (known.link !== "up") return known.link;
  if (known.silent) return "down";
  if (known.unsafe === SEATING) return "connecting";
  if ((known.unsafe ?? known.full) !== undefined) return "unsafe";
  return known.quarantineEnds > now ? "quarantined" : "up";
}

/** Why the node does not vote. */
function reasonOf(known: Known, now: number): NodeFailure | null {
  if (known.link !== "up") return known.failure;
  if (known.silent) return { reason: "TIMEOUT", message: "does not answer" };
  const refusal = known.unsafe ?? known.full;
  if (refusal !== undefined) return refusal;
  if (known.quarantineEnds <= now) return null;
  const seconds = Math.ceil((known.quarantineEnds - now) / 1000);
  return {
    reason: "QUARANTINED",
    message: `it is new, restarted, was replaced or lost its data, so it may have forgotten votes; votes in ${seconds} s`,
  };
}

function judge(
  facts: NodeFacts,
  { seesEvictions }: Known,
  config: NodeConfig,
  context: NodeContext,
): NodeFailure | null {
  const trouble = context.nodeList.trouble(config.name);
  if (trouble !== undefined) return trouble;
  const twin = context.twinOf(config.name, facts.runId);
  if (twin === undefined) return unsafety(facts, { seesEvictions, fenced: context.fenced });
  return { reason: "DUPLICATE", message: `it is the same Redis process as ${twin}` };
}

function healthOf(node: string, known: Known, now: number): NodeHealth {
  const { rttMs, since, facts } = known;
  const concern =
    facts && (concernOf(facts) ?? (known.unsafe === null ? evictionConcern(facts) : null));
  return {
    node,
    state: stateOf(known, now),
    ...reasonOf(known, now),
    ...(concern && { concern }),
    ...(rttMs !== undefined && { rttMs }),
    since,
    ...(facts && { facts }),
  };
}

const RTT_WEIGHT = 0.2;
const DOUBTFUL: NodeFailure = {
  reason: "SENTINEL",
  message: "no majority of the sentinels confirms this master, so there may be another one",
};

/** Undefined unless the sentinels have not confirmed this master for so long that there may be another one. */
function doubtOf({ sought, doubt = DOUBTFUL }: Known, clock: Clock): NodeFailure | undefined {
  return sought !== undefined && elapsedSince(sought, clock) > TRUST_MS ? doubt : undefined;
}

function forgot(node: string, { link, unsafe, knowsAfter }: Known, at: number): NodeVerdict | null {
  // A node that is away or unsafe does not vote anyway, and may have another seat when it returns.
  if (link !== "up" || unsafe !== null) return null;
  if (knowsAfter !== undefined && knowsAfter < at) return null;
  const message =
    knowsAfter === undefined
      ? `${node} does not let scripts call TIME; allow +time`
      : `${node} knows only the times after ${new Date(knowsAfter).toISOString()}`;
  return { node, outcome: "unavailable", reason: "FORGOTTEN", message };
}

export function createNodeState(config: NodeConfig, context: NodeContext): NodeState {
  const { name: node } = config;
  const { clock, timers, onChange } = context;
  const known: Known = {
    link: "connecting",
    failure: { reason: "CONNECTING", message: "not connected yet" },
    silent: false,
    unsafe: null,
    seat: "",
    seesEvictions: false,
    quarantineEnds: 0,
    since: clock.now(),
  };
  let stopTimer: (() => void) | undefined;
  const health = () => healthOf(node, known, clock.monotonic());
  let reported = health();

  /** Applies a change, judges the safety again, and reports what is new. */
  function update(change: Partial<Known>): void {
    Object.assign(known, change);
    if (known.facts !== undefined) {
      known.unsafe = doubtOf(known, clock) ?? judge(known.facts, known, config, context);
    }
    const { state, reason, concern } = reported;
    reported = health();
    if (reported.state !== state) known.since = clock.now();
    else if (reported.reason === reason && reported.concern?.reason === concern?.reason) return;
    onChange();
  }

  return {
    connected({ facts, sought }) {
      const change = { link: "up", silent: false, facts } as const;
      update(config.sentinel === undefined ? change : { ...change, sought, doubt: undefined });
    },
    seated({ name, fingerprint = "", evicted, waitMs, full, knowsAfter }, notBefore) {
      const now = clock.monotonic();
      const ends = now + waitMs;
      // The same seat can only wait for a shorter time than we knew.
      const seat = `${name} ${fingerprint}`;
      const soonest = seat === known.seat ? Math.min(ends, known.quarantineEnds) : ends;
      known.quarantineEnds = Math.max(soonest, notBefore);
      known.seat = seat;
      stopTimer?.();
      const leftMs = known.quarantineEnds - now;
      if (leftMs > 0 && leftMs < Infinity) stopTimer = timers.after(leftMs + 1, () => update({}));
      update({ full, knowsAfter, seesEvictions: evicted !== "" });
    },
    confirmed: (sought) => update({ sought, doubt: undefined }),
    unconfirmed: (doubt) => update({ doubt }),
    disconnected({ reason, message }) {
      update({ link: "down", silent: false, facts: undefined, failure: { reason, message } });
    },
    silence: (silent) => update({ silent }),
    recheck: () => update({}),
    learn: (facts) => update({ facts }),
    onRtt(ms) {
      const { rttMs = ms } = known;
      known.rttMs = rttMs + RTT_WEIGHT * (ms - rttMs);
      context.onRtt(node, ms);
    },
    exclusion() {
      if (known.unsafe === null && doubtOf(known, clock) !== undefined) update({});
      if (known.unsafe !== null) return { node, outcome: "unsafe", ...known.unsafe };
      if (known.quarantineEnds === 0) return null;
      const remainingMs = known.quarantineEnds - clock.monotonic();
      return remainingMs > 0 ? { node, outcome: "quarantined", remainingMs } : null;
    },
    forgot: (at) => forgot(node, known, at),
    failure: () => known.failure,
    health,
    close() {
      stopTimer?.();
      update({ link: "down", facts: undefined, unsafe: null, quarantineEnds: 0, failure: CLOSED });
    },
  };
}
