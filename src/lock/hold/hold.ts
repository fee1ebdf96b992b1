import { performance } from "node:perf_hooks";
import { elapsedSince, type Stamp, stampOf, type Clock } from "../../base/clock.ts";
import { LockLostError } from "../errors.ts";
import { isClosed } from "../reasons.ts";
import { checkLease } from "../options/checks.ts";
import type {
  ExtendResult,
  Grant,
  LockLostReason,
  LockObserver,
  NodeVerdict,
  ReleaseResult,
} from "../types.ts";
import type { Alarm, Alarms } from "./alarms.ts";
import { blockedMs, busyMs } from "./blocked.ts";
import { checkBeforeReads } from "./signal.ts";

/** The functions of the quorum lock that a hold needs. */
export interface HoldPort {
  extend(key: string, value: string, leaseMs: number): Promise<ExtendResult>;
  release(key: string, value: string, leaseMs: number): Promise<ReleaseResult>;
  nextToken(key: string): Promise<bigint>;
}

export interface HoldOptions {
  readonly port: HoldPort;
  readonly clock: Clock;
  readonly alarms: Alarms;
  readonly observer?: LockObserver | undefined;
  /** One per key. All of them are held, or none. */
  readonly grants: readonly Grant[];
  /** Renew every third of the lease. */
  readonly autoRenew: boolean;
}

/** A wall clock that jumps, or a machine that sleeps, moves no timer. So the deadline is checked at least this often. */
const LOOK_MS = 1_000;
const RENEWAL_SHARE = 1 / 3;
/** After a renewal without a majority the next one follows after this share of the lease. */
const RETRY_SHARE = 1 / 15;

/**
 * Keys that are held under one value. Once lost or released, a hold stays so. A class, because there is one for each lock,
 * and closures would be created each time.
 *
 * RULE: only `release` deletes a key, and only while its grant is valid. Afterwards the value may be that of another process,
 * which was given it and has renewed the lock.
 */
export class Hold {
  readonly keys: readonly string[];
  readonly value: string;
  readonly #options: HoldOptions;
  readonly #began: Stamp;
  readonly #alarm: Alarm = {
    dueAt: Infinity,
    place: -1,
    ring: () => this.#watch(),
    interrupt: (reason) => this.#abortable().abort(reason),
  };
  #state: "held" | LockLostReason = "held";
  #grants: readonly Grant[];
  #leaseMs: number;
  /** The longest lease that was asked for, even without a majority. A node may keep the key for so long. */
  #longestMs: number;
  /** In milliseconds since the start of the hold. */
  #renewAt: number;
  #renewing = false;
  /** `busyMs()` when the alarm was set. */
  #busyMs = 0;
  /** The longest that a blocked event loop has delayed the alarm since the last renewal. */
  #blockedMs = 0;
  #lastVerdicts: readonly NodeVerdict[] = [];
  /** Made when it is needed, because it is the most expensive part of a hold. */
  #aborter: AbortController | undefined;
  #released: Promise<ReleaseResult["outcome"]> | undefined;

  constructor(options: HoldOptions) {
    const { grants, clock } = options;
    const [first] = grants;
    this.keys = grants.map(({ key }) => key);
    this.value = first?.value ?? "";
    this.#options = options;
    this.#began = stampOf(clock);
    this.#grants = grants;
    this.#leaseMs = first?.leaseMs ?? 0;
    this.#longestMs = this.#leaseMs;
    this.#renewAt = this.#leaseMs * RENEWAL_SHARE;
    this.#watch();
  }

  get signal(): AbortSignal {
    return this.#abortable().signal;
  }

  #abortable(): AbortController {
    if (this.#aborter === undefined) {
      this.#aborter = new AbortController();
      checkBeforeReads(this.#aborter.signal, () => this.#checkDeadline());
      if (this.#state !== "held" && this.#state !== "released") {
        this.#aborter.abort(this.#lostError(this.#state));
      }
    }
    return this.#aborter;
  }

  remainingMs(): number {
    return this.#state === "held" ? Math.max(0, this.#leftMs()) : 0;
  }

  isHeld(): boolean {
    return this.#state === "held" && this.#leftMs() > 0;
  }

  assertHeld(): void {
    this.#checkDeadline();
    if (this.#state !== "held") throw this.#lostError(this.#state);
  }

  async extend(leaseMs: number): Promise<void> {
    checkLease(leaseMs);
    this.assertHeld();
    while (!(await this.#renew(leaseMs))) {
      this.assertHeld();
      if (isClosed(this.#lastVerdicts)) throw new Error("not extended: close() was called before");
      const pauseMs = Math.min(leaseMs * RETRY_SHARE, LOOK_MS, this.#leftMs());
      await new Promise((resolve) => {
        setTimeout(resolve, pauseMs);
      });
    }
    this.#leaseMs = Math.max(this.#leaseMs, leaseMs);
    this.#planRenewal(true);
  }

  async token(key = this.keys[0] ?? ""): Promise<bigint> {
    this.assertHeld();
    const token = await this.#options.port.nextToken(key);
    // ORDER: after the token. Otherwise the next holder may have got its token first.
    this.assertHeld();
    return token;
  }

  release(): Promise<ReleaseResult["outcome"]> {
    this.#released ??= this.#releaseAll();
    return this.#released;
  }

  #heldMs(): number {
    return elapsedSince(this.#began, this.#options.clock);
  }

  #leftMs(): number {
    return this.#grants.reduce((least, grant) => Math.min(least, grant.remainingMs()), Infinity);
  }

  /** After a long turn of the event loop, the alarm has not rung yet. */
  #checkDeadline(): void {
    if (this.#state !== "held" || this.#leftMs() > 0) return;
    this.#noteBlock();
    this.#lose("deadline");
  }

  #noteBlock(): void {
    this.#blockedMs = Math.max(this.#blockedMs, blockedMs(this.#alarm.dueAt, this.#busyMs));
  }

  /** Ends the hold at its deadline, renews it when it is time, and sets the alarm for the next look. */
  #watch(): void {
    this.#checkDeadline();
    if (this.#state !== "held") return;
    // A block can also end just before the deadline, and leave no time for the renewal.
    this.#noteBlock();
    const { autoRenew, alarms } = this.#options;
    let wakeMs = Math.min(this.#leftMs(), LOOK_MS);
    if (autoRenew && !this.#renewing) {
      const dueMs = this.#renewAt - this.#heldMs();
      // ORDER: after the check of the deadline. A process that slept must not renew a lock that others may hold now.
      if (dueMs <= 0) void this.#keepAlive();
      else wakeMs = Math.min(wakeMs, dueMs);
    }
    this.#alarm.dueAt = performance.now() + wakeMs;
    this.#busyMs = busyMs();
    alarms.set(this.#alarm);
  }

  #watchAgain(): void {
    this.#options.alarms.cancel(this.#alarm);
    this.#watch();
  }

  async #keepAlive(): Promise<void> {
    this.#planRenewal(await this.#renew(this.#leaseMs));
  }

  #planRenewal(renewed: boolean): void {
    const share = renewed ? RENEWAL_SHARE : RETRY_SHARE;
    this.#renewAt = this.#heldMs() + this.#leaseMs * share;
    this.#watchAgain();
    if (renewed) this.#blockedMs = 0;
  }

  /** @returns whether all keys were renewed */
  async #renew(leaseMs: number): Promise<boolean> {
    this.#renewing = true;
    const { port } = this.#options;
    // In one turn of the event loop, so they travel as one call per node.
    const calls = this.keys.map((key) => port.extend(key, this.value, leaseMs));
    // ORDER: before the answers, because a release may come first.
    this.#longestMs = Math.max(this.#longestMs, leaseMs);
    const results = await Promise.all(calls).finally(() => {
      // Also when a lease is refused.
      this.#renewing = false;
    });
    // The lock was released or ran out before the answers came. Then they do not matter.
    this.#checkDeadline();
    if (this.#state !== "held") return false;
    const failed = results.find(({ outcome }) => outcome !== "renewed");
    this.#lastVerdicts = (failed ?? results[0])?.perNode ?? [];
    // The nodes never shorten a lease, so a longer grant is still true. A key that was not renewed keeps its old grant, too.
    this.#grants = this.#grants.map((grant, i) => {
      const result = results[i];
      if (result?.outcome !== "renewed") return grant;
      return result.grant.remainingMs() > grant.remainingMs() ? result.grant : grant;
    });
    if (results.some(({ outcome }) => outcome === "lost")) this.#lose("taken");
    return failed === undefined;
  }

  #lose(reason: LockLostReason): void {
    this.#end(reason);
    this.#aborter?.abort(this.#lostError(reason));
    this.#report(reason);
  }

  #report(end: LockLostReason): void {
    const { observer } = this.#options;
    if (observer?.held === undefined) return;
    const [holdMs, leaseMs] = [this.#heldMs(), this.#leaseMs];
    observer.held({ end, holdMs, leaseMs, shareOfLease: holdMs / leaseMs });
  }

  #end(reason: LockLostReason): void {
    this.#state = reason;
    this.#options.alarms.cancel(this.#alarm);
  }

  #lostError(reason: LockLostReason): LockLostError {
    // A block of 0.2 s is not why a lease of 10 s has run out during an outage of Redis.
    const isLong = this.#blockedMs >= this.#leaseMs * RENEWAL_SHARE;
    const isCause = reason === "deadline" && this.#options.autoRenew && isLong;
    return new LockLostError(reason, this.keys, this.#lastVerdicts, isCause ? this.#blockedMs : 0);
  }

  async #releaseAll(): Promise<ReleaseResult["outcome"]> {
    const { port } = this.#options;
    const release = ({ key }: Grant): Promise<ReleaseResult> =>
      port.release(key, this.value, this.#longestMs);
    const valid = this.#grants.filter((grant) => grant.isValid());
    const isWhole = this.#state === "held" && valid.length === this.#grants.length;
    if (this.#state === "held") {
      this.#end("released");
      this.#report(isWhole ? "released" : "deadline");
    }
    if (!isWhole) {
      for (const grant of valid) void release(grant);
      return "expired";
    }
    const [only] = valid;
    // A single key needs no Promise.all, which matters for speed.
    const results =
      only !== undefined && valid.length === 1
        ? [await release(only)]
        : await Promise.all(valid.map(release));
    const outcomes = results.map(({ outcome }) => outcome);
    if (outcomes.includes("unknown")) return "unknown";
    return outcomes.includes("expired") ? "expired" : "released";
  }
}
