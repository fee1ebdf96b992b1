/** The types of `lockedcron/lock` that `lockedcron-lock` does not have, or has in another form. */
import type { ConnectionOptions } from "node:tls";
import type * as Lock from "../index.ts";

export type LockConfigCode =
  | "NoNodes"
  | "TwoNodes"
  | "DuplicateNode"
  | "BadNode"
  | "BadUrl"
  | "BadLease"
  | "BadKey"
  | "BadValue"
  | "BadOption";
export type LockLostReason = Lock.LockLostReason | "maxHold";
export type NoQuorumReason = "nodes" | "tooSlow";

export interface NodeFacts extends Lock.NodeFacts {
  readonly replicationId: string;
  readonly connectedReplicas: number;
  readonly promoted: boolean;
}

export interface NodeHealth extends Lock.NodeHealth {
  readonly facts?: NodeFacts;
}

export interface LockHealth extends Lock.LockHealth {
  readonly nodes: readonly NodeHealth[];
}

export interface LockWarning {
  readonly code: "NoFaultTolerance" | "EvenNodeCount";
  readonly message: string;
}

export interface LockObserver extends Lock.LockObserver {
  /** @deprecated Use `onHealth`. */
  healthChanged?(health: LockHealth): void;
  warning?(warning: LockWarning): void;
  held?(hold: {
    readonly end: LockLostReason;
    readonly holdMs: number;
    readonly leaseMs: number;
    readonly shareOfLease: number;
  }): void;
}

export interface NodeOptions extends Lock.NodeOptions {
  readonly tls?: ConnectionOptions;
}

export interface SentinelNodeOptions extends Lock.SentinelNodeOptions {
  readonly tls?: ConnectionOptions;
  readonly sentinelTls?: ConnectionOptions;
  /** @deprecated It has no effect. A master votes only while a majority of its sentinels names it. */
  readonly waitReplicas?: number;
}

export interface QuorumLockOptions extends Omit<Lock.QuorumLockOptions, "previous" | "fenced"> {
  readonly nodes: readonly (string | NodeOptions | SentinelNodeOptions)[];
  /** A node that lost its data does not vote for so long, or for the longest lease in use. Without it, new nodes vote at once. */
  readonly maxLeaseMs?: number;
  /** The list that `nodes` replaces. @deprecated `previous.nodes` in `lockedcron-lock` */
  readonly previousNodes?: QuorumLockOptions["nodes"];
  /** @deprecated `previous.listId` in `lockedcron-lock` */
  readonly previousListId?: string;
  /** New nodes vote at once, also with `maxLeaseMs`. @deprecated `fenced` in `lockedcron-lock` */
  readonly trustNewList?: boolean;
  /** Prefix of the keys that are not locks. Default: `lockedcron:probe`. */
  readonly probeKey?: string;
  readonly observer?: LockObserver;
}

export interface FencingSource {
  /** Called while the lock is held. If it throws, the lock is released. */
  next(key: string): Promise<bigint>;
}

export interface AcquireOptions extends Omit<Lock.AcquireOptions, "autoRenew"> {
  /** Default: 30 s, renewed every 10 s. */
  readonly leaseMs?: number;
  /** Default: 0, one try. */
  readonly waitMs?: number;
  /** Default: true when `leaseMs` is not given. @deprecated `autoRenew` in `lockedcron-lock` */
  readonly watchdog?: boolean;
  /** No automatic renewal after so many milliseconds. */
  readonly maxHoldMs?: number;
  /** Must be unique to this acquisition. Where it is not safe any more, it gets a random suffix: see `value` of the handle. */
  readonly value?: string;
  /** Gives the token of the handle. @deprecated `held.token()` in `lockedcron-lock` */
  readonly fencing?: FencingSource;
}

export interface LockHandle extends Omit<Lock.LockHandle, "token" | "reenter"> {
  /** From the option `fencing`. */
  readonly token: bigint | undefined;
  reenter(): LockHandle;
}

export interface Locker {
  acquire(key: string, options?: AcquireOptions): Promise<LockHandle>;
  tryLock(key: string, options?: Omit<AcquireOptions, "waitMs">): Promise<LockHandle | null>;
  /** @deprecated `acquire` with a list of keys in `lockedcron-lock` */
  multi(keys: readonly string[], options?: AcquireOptions): Promise<LockHandle>;
  using<T>(
    keys: string | readonly string[],
    options: AcquireOptions,
    work: (signal: AbortSignal, lock: LockHandle) => Promise<T>,
  ): Promise<T>;
}

export interface QuorumLock
  extends Locker, Omit<Lock.QuorumLock, keyof Locker | "nextToken" | "once" | "runCoordinator"> {
  readonly warnings: readonly LockWarning[];
  /** @deprecated Call `extend` for each entry. Calls of one turn of the event loop travel together. */
  extendMany(entries: readonly Lock.LockEntry[]): Promise<Lock.ExtendResult[]>;
  /** @deprecated `held.token()` in `lockedcron-lock` */
  counter(prefix?: string): FencingSource;
  health(): LockHealth;
  onHealth(listener: (health: LockHealth) => void): () => void;
  ready(timeoutMs?: number): Promise<LockHealth>;
  check(): Promise<LockHealth>;
}
