import { isClosed, MISCONFIGURED, OUT_OF_REACH } from "./reasons.ts";
import type {
  Holder,
  LockLostReason,
  NodeVerdict,
  NotAcquiredReason,
  UndecidedReason,
} from "./types.ts";

/**
 * A wrong configuration or a wrong argument. The message has the field, the value (never a password) and what to do.
 * It is thrown before anything is sent, with two exceptions: `check()` throws it when a node needs another configuration, and
 * `acquire` and `once` throw it when a majority has something other than a lock under the key.
 */
export class LockConfigError extends Error {
  readonly field: string;
  /** What each node said, if nodes were asked. */
  readonly perNode: readonly NodeVerdict[];

  constructor(field: string, message: string, perNode: readonly NodeVerdict[] = []) {
    super(`${field}: ${message}`);
    this.name = "LockConfigError";
    this.field = field;
    this.perNode = perNode;
  }
}

const hasWayOut = (reason: string): boolean =>
  MISCONFIGURED.test(reason) ||
  OUT_OF_REACH.test(reason) ||
  ["SENTINEL", "FORGOTTEN", "CLOCK"].includes(reason);

function describeNodes(perNode: readonly NodeVerdict[]): string {
  const nodes = perNode.map((verdict) => `${verdict.node} ${describe(verdict)}`).join(", ");
  const mistakes = perNode.flatMap((verdict) =>
    "reason" in verdict && hasWayOut(verdict.reason) ? [verdict.message] : [],
  );
  return [nodes, ...new Set(mistakes)].join("; ");
}

function describe(verdict: NodeVerdict): string {
  const { outcome } = verdict;
  if (outcome === "quarantined") {
    return `${outcome}, ${Math.ceil(verdict.remainingMs / 1000)} s left`;
  }
  if (!("reason" in verdict)) return outcome;
  return verdict.reason === "PENDING" ? "not needed" : `${outcome} (${verdict.reason})`;
}

interface FailedWait {
  readonly key: string;
  /** The current holder, when a majority agrees. */
  readonly holder: Holder | null;
  /** Of the last try. */
  readonly perNode: readonly NodeVerdict[];
  readonly waitedMs: number;
  readonly tries: number;
}

/** The lock was not acquired. Nothing of the attempt is left on the nodes. */
export class NotAcquiredError extends Error implements FailedWait {
  readonly reason: NotAcquiredReason;
  readonly key: string;
  readonly holder: Holder | null;
  readonly perNode: readonly NodeVerdict[];
  readonly waitedMs: number;
  readonly tries: number;

  constructor(
    reason: NotAcquiredReason,
    wait: FailedWait & { cause?: unknown },
    cause: unknown = wait.cause,
  ) {
    const { holder, perNode } = wait;
    const forever = holder?.pttlMs === -1 ? ", which has no expiry, so no lock has written it" : "";
    let noQuorum = "too few nodes answered";
    if (perNode.some(({ outcome }) => outcome === "quarantined")) {
      noQuorum = "too few nodes vote, because some may have forgotten locks";
    } else if (isClosed(perNode)) {
      noQuorum = "close() was called before";
    }
    const why = {
      held: holder === null ? "the votes are split" : `held by ${holder.value}${forever}`,
      noQuorum,
      unsafe: "too few nodes have a safe configuration",
      aborted: "aborted by the caller",
    }[reason];
    super(
      `lock "${wait.key}" not acquired: ${why} (${wait.tries} tries in ${Math.round(wait.waitedMs)} ms; ` +
        `${describeNodes(wait.perNode)})`,
      { cause },
    );
    this.name = "NotAcquiredError";
    this.reason = reason;
    this.key = wait.key;
    this.holder = wait.holder;
    this.perNode = wait.perNode;
    this.waitedMs = wait.waitedMs;
    this.tries = wait.tries;
  }
}

/** The lock is not held any more. Acquire it again, and check what other holders did meanwhile. */
export class LockLostError extends Error {
  readonly reason: LockLostReason;
  readonly keys: readonly string[];
  /** Of the last renewal, if there was one. */
  readonly perNode: readonly NodeVerdict[];

  /** @param blockedMs for how long a blocked event loop has held up the renewal; 0 if that is not the cause */
  constructor(
    reason: LockLostReason,
    keys: readonly string[],
    perNode: readonly NodeVerdict[] = [],
    blockedMs = 0,
  ) {
    const why = {
      deadline: "its lease ran out before a majority renewed it",
      taken: "a majority of the nodes does not have it any more",
      released: "it was released before",
    }[reason];
    const nodes = perNode.length === 0 ? "" : ` (${describeNodes(perNode)})`;
    const blocked =
      blockedMs === 0
        ? ""
        : `. The event loop was blocked for at least ${Math.floor(blockedMs)} ms, so no renewal could be sent. Make calls such as ` +
          "execSync asynchronous, or set leaseMs and maxLeaseMs to twice the longest block";
    super(`lock ${keys.map((key) => `"${key}"`).join(", ")} is not held: ${why}${nodes}${blocked}`);
    this.name = "LockLostError";
    this.reason = reason;
    this.keys = keys;
    this.perNode = perNode;
  }
}

interface UndecidedTime {
  /** The name of the task, which is the key of its lock. */
  readonly key: string;
  readonly scheduledTime: Date;
  /** Of the last try. */
  readonly perNode: readonly NodeVerdict[];
}

/** A scheduled time has not started here, and no node says that it has started elsewhere. Check whether its work was done. */
export class UndecidedError extends Error implements UndecidedTime {
  readonly reason: UndecidedReason;
  readonly key: string;
  readonly scheduledTime: Date;
  readonly perNode: readonly NodeVerdict[];

  constructor(reason: UndecidedReason, time: UndecidedTime, why: string) {
    const { key, scheduledTime, perNode } = time;
    const nodes = perNode.length === 0 ? "" : ` (${describeNodes(perNode)})`;
    super(
      `"${key}" of ${scheduledTime.toISOString()} has not run here, and may have run nowhere: ${why}${nodes}`,
    );
    this.name = "UndecidedError";
    this.reason = reason;
    this.key = key;
    this.scheduledTime = scheduledTime;
    this.perNode = perNode;
  }
}
