import { systemClock } from "../../base/clock.ts";
import { present } from "../../base/present.ts";
import { deferred } from "../deferred.ts";
import { createAlarms } from "../hold/alarms.ts";
import { createCounter } from "../hold/fencing.ts";
import type * as Lock from "../index.ts";
import { MARKER_LEASE_MS } from "../node/marker.ts";
import { connectNodes, type LockNodes, waitForQuorum } from "../nodes.ts";
import { checkEntry } from "../options/checks.ts";
import { listIdOf } from "../options/list.ts";
import { parseNodes } from "../options/node-config.ts";
import { lockOn } from "../quorum-lock.ts";
import { LockConfigError, throwWithCode } from "./errors.ts";
import { createLocker } from "./locker.ts";
import { createMarkers, youthMs } from "./markers.ts";
import type { LockHealth, LockWarning, QuorumLock, QuorumLockOptions } from "./types.ts";

/** Longer than the first wait of a marker, also under Sentinel. */
const FIRST_WAIT_MS = 40_000;

/**
 * Connects in the background. @throws LockConfigError for a configuration that cannot work
 * @deprecated Use `createQuorumLock` of `lockedcron-lock`.
 */
export function createQuorumLock(options: QuorumLockOptions): QuorumLock {
  try {
    return open(options);
  } catch (error) {
    return throwWithCode(error);
  }
}

function open(given: QuorumLockOptions): QuorumLock {
  const options = translate(given);
  const { clock = systemClock, random = Math.random, observer = {} } = given;
  const markers = createMarkers(given);
  const group = connectNodes(options, clock, { seating: markers, anyLease: true });
  const alarms = createAlarms();
  // A marker does not say since when a node has had its data, which `once` needs.
  const {
    nextToken,
    once: _once,
    runCoordinator: _coordinator,
    ...lock
  } = lockOn(group, options, alarms);
  // The lock always has the facts that its own types leave open.
  const { health, onHealth, check } = lock as unknown as QuorumLock;
  const warnings = warningsOf(lock.nodes.length);
  for (const warning of warnings) observer.warning?.(warning);
  onHealth((now) => observer.healthChanged?.(now));

  let starting: Promise<void> | undefined = firstVotes(group, given).then(() => {
    starting = undefined;
  });

  type Vote<R> = (key: string, value: string, leaseMs: number) => Promise<R>;
  function announced<R>(vote: Vote<R>): Vote<R> {
    return async (key, value, leaseMs) => {
      checkEntries([{ key, value, leaseMs }]);
      if (starting !== undefined) await starting;
      // ORDER: before the vote, so that each node with the lock also knows its lease.
      const words = markers.announce(leaseMs);
      if (words !== undefined) for (const node of group.nodes) node.call(words, () => undefined);
      return vote(key, value, leaseMs);
    };
  }
  const operations: Pick<QuorumLock, "tryAcquire" | "extend" | "release"> = {
    tryAcquire: announced(lock.tryAcquire),
    extend: announced(lock.extend),
    release: (key, value, leaseMs) => lock.release(key, value, leaseMs).catch(throwWithCode),
  };
  const port = { ...operations, nextToken };

  return {
    ...lock,
    ...operations,
    ...createLocker(
      { port, defaultLeaseMs: MARKER_LEASE_MS, clock, alarms, random, observer },
      markers.reconnects,
    ),
    warnings,
    async extendMany(entries) {
      checkEntries(entries);
      return Promise.all(
        entries.map(({ key, value, leaseMs }) => port.extend(key, value, leaseMs)),
      );
    },
    // Programs may store these tokens in 32 bits.
    counter: (prefix) => ({
      next: createCounter(group, { prefix, byOne: true }),
    }),
    inspect: (key) => lock.inspect(key).catch(throwWithCode),
    forceRelease: (key) => lock.forceRelease(key).catch(throwWithCode),
    health,
    onHealth,
    ready: (timeoutMs) => lock.ready(timeoutMs).then(health, throwWithCode),
    check: () => check().catch((error: unknown) => throwWithCode(error, verdictsOf(health()))),
  };
}

/** Programs expect that nodes which have run for long vote at once. If these are quarantined at our start, the first calls wait. */
async function firstVotes(group: LockNodes, options: QuorumLockOptions): Promise<void> {
  const { promise, resolve } = deferred();
  const stop = group.onHealth(({ quorum }) => quorum && resolve());
  await Promise.race([promise, group.tried]);
  stop();
  const { up, needed, nodes } = group.health();
  const soon = nodes.filter(
    ({ state, facts }) =>
      state === "quarantined" && facts !== undefined && youthMs(facts, options) <= 0,
  );
  if (up + soon.length >= needed) await waitForQuorum(group, FIRST_WAIT_MS);
}

function checkEntries(entries: readonly Lock.LockEntry[]): void {
  try {
    for (const { key, value, leaseMs } of entries) checkEntry(key, value, leaseMs);
  } catch (error) {
    throwWithCode(error);
  }
}

function translate(options: QuorumLockOptions): Lock.QuorumLockOptions {
  const { maxLeaseMs = MARKER_LEASE_MS } = options;
  const previous = previousOf(options);
  return { ...options, maxLeaseMs, fenced: false, ...present({ previous }) };
}

function previousOf(options: QuorumLockOptions): Lock.QuorumLockOptions["previous"] {
  const { previousNodes: nodes, previousListId, maxLeaseMs } = options;
  if (nodes === undefined) return undefined;
  const ours = options.listId ?? listIdOf(parseNodes(options.nodes));
  const before = parseNodes(nodes, "previousNodes");
  if (maxLeaseMs === undefined) {
    const text =
      "is needed with previousNodes, because the locks of those nodes must end first; give the longest lease in use";
    throw new LockConfigError("BadOption", "maxLeaseMs", text);
  }
  const listId = previousListId ?? listIdOf(before);
  return listId === ours ? undefined : { nodes, listId };
}

function warningsOf(count: number): LockWarning[] {
  if (count === 1) {
    const message =
      "one Redis node: no fault tolerance, its loss or restart stops or breaks the lock";
    return [{ code: "NoFaultTolerance", message }];
  }
  const message = `${count} Redis nodes tolerate no more failures than ${count - 1}`;
  return count % 2 === 0 ? [{ code: "EvenNodeCount", message }] : [];
}

function verdictsOf({ nodes }: LockHealth): Lock.NodeVerdict[] {
  return nodes.map(({ node, state, reason = "", message = "" }) => {
    if (state === "up") return { node, outcome: "yes" };
    return { node, outcome: state === "unsafe" ? "unsafe" : "unavailable", reason, message };
  });
}
