/** Decides whether this process starts a scheduled time: it takes the lock of the name, and then claims the mark of the time. */
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import type { Closing } from "../hold/closing.ts";
import { LockConfigError, UndecidedError } from "../errors.ts";
import {
  type AcquireParts,
  DEFAULT_RETRY_MS,
  DEFAULT_WAIT_MS,
  OWNER,
  refuseOtherType,
} from "../hold/acquisition.ts";
import { Handle, type LockHandle } from "../hold/handle.ts";
import { Hold } from "../hold/hold.ts";
import { quarantineLeftMs } from "../hold/quarantine.ts";
import type { LockNode } from "../node/node.ts";
import { isClosed } from "../reasons.ts";
import { MOST_LATE_MS } from "../scripts.ts";
import type { NodeVerdict, UndecidedReason } from "../types.ts";
import {
  claim,
  claimsIn,
  forgottenBy,
  hasStarted,
  type Mark,
  markOf,
  recordStart,
} from "./marks.ts";

export interface ElectionParts extends AcquireParts {
  readonly nodes: readonly LockNode[];
  /** The longest lease; 0 when it is not limited. */
  readonly mostMs: number;
  readonly closing: Closing;
}

/** One call for one scheduled time. */
export interface Candidate {
  readonly name: string;
  /** The scheduled time, ms since the epoch. */
  readonly at: number;
  /** Of the lock of the name. */
  readonly leaseMs: number;
  /** Of the call, on the monotonic clock. */
  readonly began: number;
  /** For a caller that does not listen for longer than `ms` after the call, and why. */
  readonly limit?: { readonly ms: number; readonly why: string } | undefined;
}

/** A try that has not started the time. */
interface Failure {
  readonly perNode: readonly NodeVerdict[];
  /** What the caller waits for, if the nodes work. Otherwise the time until the next try counts as time without a majority. */
  readonly waitsFor?: string | undefined;
}

/** The first pause between two tries, ms. It doubles, because the caller that was faster records its start within a round trip. */
const FIRST_RETRY_MS = 4;

/**
 * @returns the lock of the name if the time starts here, and null if it has started elsewhere
 * @throws UndecidedError, LockConfigError
 */
export async function elect(
  parts: ElectionParts,
  candidate: Candidate,
): Promise<LockHandle | null> {
  const { nodes, clock, random, observer } = parts;
  const { name, at, began } = candidate;
  const mark = markOf(name, at);
  let withoutMajorityMs = 0;
  for (let tries = 1; ; tries += 1) {
    const report = (outcome: "acquired" | "held" | "noQuorum"): void =>
      observer?.waited?.({ outcome, waitMs: clock.monotonic() - began, tries });
    const triedAt = clock.monotonic();
    const got = await tryToStart(parts, candidate, mark, tries === 1);
    if (got instanceof Handle) {
      report("acquired");
      return got;
    }
    // ORDER: before each error, because one node that remembers the start is enough.
    if (await hasStarted(nodes, mark)) {
      report("held");
      return null;
    }
    const end = endOf(parts, candidate, mark, got, withoutMajorityMs);
    if (end !== undefined) {
      report("noQuorum");
      const { reason, why, perNode = got.perNode } = end;
      throw new UndecidedError(reason, { key: name, scheduledTime: new Date(at), perNode }, why);
    }
    await sleep(Math.min(FIRST_RETRY_MS * 2 ** (tries - 1), DEFAULT_RETRY_MS) * (0.5 + random()));
    if (got.waitsFor === undefined) withoutMajorityMs += clock.monotonic() - triedAt;
  }
}

/**
 * The first try asks for the lock and the mark in one round trip. In later ones only the holder of the lock claims the mark, so
 * callers that came together cannot split its votes again, and one that is killed while it waits leaves no claim behind.
 */
async function tryToStart(
  { port, nodes, clock, alarms, observer, closing }: ElectionParts,
  candidate: Candidate,
  mark: Mark,
  isFirst: boolean,
): Promise<Handle | Failure> {
  const { name: key, leaseMs } = candidate;
  const locking = port.tryAcquire(key, `${OWNER}/${randomUUID()}`, leaseMs);
  // A claim that is sent while the connections close could not be withdrawn.
  const claiming = isFirst && !closing.hasBegun() ? claim(nodes, mark) : undefined;
  const result = await locking;
  if (result.outcome !== "acquired") {
    (await claiming)?.withdraw();
    refuseOtherType({ key, result });
    const { perNode } = result;
    if (result.outcome !== "held") return { perNode, waitsFor: delayOf(perNode) };
    if (result.holder?.pttlMs === -1) {
      const text = `the key "${key}" has no expiry, so it is no lock and waiting cannot help; delete it, or use another name`;
      throw new LockConfigError("name", text, perNode);
    }
    return { perNode, waitsFor: `the lock, which ${result.holder?.value ?? "another caller"} has` };
  }
  const grants = [result.grant];
  const held = new Handle(new Hold({ port, clock, alarms, observer, grants, autoRenew: true }));
  const { isWon, perNode, withdraw } = await (claiming ?? claim(nodes, mark));
  if (isWon && !held.signal.aborted && !isOverLimit(candidate, clock.monotonic())) {
    recordStart(nodes, mark);
    return held;
  }
  // ORDER: before the release, so that the next holder does not find this claim.
  withdraw();
  await held.release();
  return { perNode, waitsFor: delayOf(perNode) };
}

/** Why working nodes do not vote yet; undefined if that is not the reason. */
function delayOf(perNode: readonly NodeVerdict[]): string | undefined {
  if (quarantineLeftMs(perNode) > 0) return "new or restarted nodes";
  const isEarly = perNode.some((one) => "reason" in one && one.reason === "EARLY");
  return isEarly ? "the clocks of the nodes" : undefined;
}

function isOverLimit({ began, limit }: Candidate, now: number): boolean {
  return limit !== undefined && now - began >= limit.ms;
}

interface End {
  readonly reason: UndecidedReason;
  readonly why: string;
  /** Instead of those of the last try. */
  readonly perNode?: readonly NodeVerdict[];
}

/** Why there is no further try; undefined if there is one. */
function endOf(
  { nodes, clock }: ElectionParts,
  candidate: Candidate,
  mark: Mark,
  { perNode, waitsFor }: Failure,
  withoutMajorityMs: number,
): End | undefined {
  if (isClosed(perNode)) {
    const why =
      "close() was called, and a new instance does not know of this time. Within the hour, once() with this name and time runs it, or returns false if it has started";
    return { reason: "closed", why, perNode: [] };
  }
  const waited = waitsFor === undefined ? "" : `; it waited for ${waitsFor}`;
  if (clock.now() - mark.at >= MOST_LATE_MS) {
    const why = `the nodes remember a time for only one hour${waited}`;
    return { reason: "late", why, perNode: [] };
  }
  const forgetful = forgottenBy(nodes, mark);
  if (forgetful !== null) {
    const why =
      "too many nodes were first used or lost their data after that time, or failed over around it, so they vote only on later ones";
    return { reason: "forgotten", why, perNode: forgetful };
  }
  if (isOverLimit(candidate, clock.monotonic())) {
    return { reason: "late", why: `${candidate.limit?.why}${waited}` };
  }
  if (waitsFor !== undefined || withoutMajorityMs < DEFAULT_WAIT_MS) return undefined;
  const claims = claimsIn(perNode);
  const why =
    claims.length === 0
      ? `too few nodes voted for ${DEFAULT_WAIT_MS / 1000} seconds`
      : `it was ${claims.join(" and ")}, and no start was recorded`;
  return { reason: "noQuorum", why };
}
