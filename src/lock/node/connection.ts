import type { NodeVerdict } from "../types.ts";
import { createBatcher } from "./batcher.ts";
import type { ReadyClient } from "./client.ts";
import { type Call, type Outcome, sendCall } from "./command.ts";
import type { NodeContext } from "./context.ts";
import { discard } from "./dial.ts";
import type { Seat } from "./node-list.ts";
import { SEAT_KEY } from "./keys.ts";
import { callHead, type EvalBy, isVote, type NodeOp } from "./op.ts";
import { CLOSED, ENDED, ENDS_CONNECTION, type NodeFailure } from "../reasons.ts";
import { type Silence, watchSilence } from "./silence.ts";
import type { NodeState } from "./state.ts";
import { createVerdicts, type Verdicts } from "./verdicts.ts";
import { within } from "./within.ts";

export interface ConnectionEnd extends NodeFailure {
  /** Sets without an answer. The server may still execute them, because its socket buffer outlives ours. */
  readonly orphans: readonly NodeOp[];
}

const RELEASED: NodeFailure = { reason: "PENDING", message: "released before it was asked" };

/** A node that hangs delays `close` of the lock by at most so long, ms. */
const LINGER_MS = 1_000;

const isConnectionError = (error: unknown) => error instanceof Error && error.name !== "ReplyError";

/** One TCP connection to one server process. A class, because its functions share so much state. */
export class Connection {
  readonly #ended = Promise.withResolvers<ConnectionEnd>();
  readonly ended = this.#ended.promise;
  readonly #ready: ReadyClient;
  readonly #context: NodeContext;
  readonly #state: NodeState;
  readonly #lostSeat: () => void;
  readonly #verdicts: Verdicts;
  /**
   * Calls without an answer. Redis answers in order, so the first is the oldest. An array, because a Set with many changes
   * keeps its outgrown tables alive until the next full garbage collection.
   */
  readonly #inflight: Call[] = [];
  readonly #silence: Silence;
  readonly #batcher = createBatcher(
    (script, ops) => this.#send({ script, ops, head: this.#head, sentAt: 0, settled: false }),
    (op) => op.settle(this.#verdicts.unavailable(RELEASED)),
  );
  readonly #endHeartbeat: () => void;
  #head = callHead("", "", "", 0);
  #lastSent: number;
  #closed: NodeFailure | undefined;

  /** @param lostSeat called when the server refuses a vote because it has another seat */
  constructor(
    name: string,
    ready: ReadyClient,
    context: NodeContext,
    state: NodeState,
    lostSeat: () => void,
  ) {
    const { client, explain } = ready;
    const { clock, heartbeatMs } = context;
    this.#ready = ready;
    this.#context = context;
    this.#state = state;
    this.#lostSeat = lostSeat;
    this.#verdicts = createVerdicts(name);
    this.#silence = watchSilence(context, this.#inflight, {
      silence: state.silence,
      late: (call) => settleAll(call, this.#verdicts.unknown(this.#timedOut())),
      giveUp: (failure) => this.close(failure),
    });
    this.#lastSent = clock.monotonic();
    this.#endHeartbeat = context.every(heartbeatMs, () => {
      const isIdle = clock.monotonic() - this.#lastSent >= heartbeatMs;
      if (isIdle && this.#inflight.length === 0) this.call(["ping"]);
    });

    let why = ENDED;
    client.on("error", (error: unknown) => {
      why = explain(error);
    });
    client.once("end", () => this.close(why));
    // The connection may have ended before we listened.
    if (client.status !== "ready") this.close(why);
  }

  /** From now on votes are for this seat. */
  useSeat({ name, evicted, fingerprint }: Seat): void {
    // ORDER: first. These votes were asked for the old seat, and must not count for the new one.
    this.#batcher.flush();
    const { mostMs } = this.#context;
    // Without a memory limit Redis evicts nothing, and the scripts need not look. But some providers hide their limit.
    const { maxMemoryBytes, evictionPolicy } = this.#state.health().facts ?? this.#ready.facts;
    const isLimited = maxMemoryBytes > 0 || evictionPolicy !== "noeviction";
    const count = isLimited ? evicted : "";
    const check = fingerprint === undefined ? count : `${fingerprint} ${count}`;
    this.#head = callHead(SEAT_KEY, name, check, mostMs);
  }

  /** Sends the operation together with all others of this event-loop turn. Operations on one key keep their order. */
  submit(op: NodeOp): void {
    if (this.#closed !== undefined) op.settle(this.#verdicts.unavailable(this.#closed));
    // A silent server still gets deletes, because they follow the sets that they undo on the same connection.
    else if (this.#silence.silent && op.request.script !== "release") {
      op.settle(this.#verdicts.unavailable(this.#timedOut()));
    } else this.#batcher.add(op);
  }

  /** The lock is being closed: the calls without an answer end as unknown. */
  giveUp(): void {
    for (const call of this.#inflight) settleAll(call, this.#verdicts.unknown(CLOSED));
  }

  /** Sends spare operations now. */
  hurry(): void {
    this.#batcher.flush();
  }

  /** Sends a command that is not about locks. `answered` is not called when the connection ends first. */
  call(words: readonly string[], answered?: Call["answered"]): void {
    if (this.#closed !== undefined) return;
    this.#sendWords(words, answered && { answered });
  }

  /** As `call`, but it tells of a failure, and does not add to what a silent server has. @returns whether it was sent */
  ask(words: readonly string[], outcome: Outcome): boolean {
    if (this.#closed !== undefined || this.#silence.silent) return false;
    this.#sendWords(words, outcome);
    return true;
  }

  /** All operations without an answer settle as unknown. */
  close(failure: NodeFailure): void {
    if (this.#closed !== undefined) return;
    discard(this.#ready.client);
    this.#end(failure);
  }

  /**
   * As `close`, but the socket stays until the server has executed the deletes that are on their way. A socket that is closed
   * before its answers are read is reset, and the server then drops the commands that it has not read.
   */
  async closeAfterDeletes(): Promise<void> {
    if (this.#closed !== undefined) return;
    const { client } = this.#ready;
    const mustWait =
      !this.#silence.silent && this.#inflight.some(({ script }) => script === "release");
    this.#end(CLOSED);
    const timeoutMs = Math.min(this.#context.nodeTimeoutMs, LINGER_MS);
    if (mustWait) await within(client.ping(), { timeoutMs }).catch(() => undefined);
    discard(client);
  }

  #end(failure: NodeFailure): void {
    this.#closed = failure;
    this.#endHeartbeat();
    this.#silence.stop();
    // ORDER: first. A verdict below may send what waits, and this connection would never answer it.
    const unsent = this.#batcher.drain();
    const orphans: NodeOp[] = [];
    for (const call of this.#inflight.splice(0)) {
      if (call.script === "acquire" || call.script === "mark") orphans.push(...call.ops);
      settleAll(call, this.#verdicts.unknown(failure));
    }
    for (const op of unsent) op.settle(this.#verdicts.unavailable(failure));
    this.#ended.resolve({ ...failure, orphans });
  }

  #sendWords(words: readonly string[], outcome: Partial<Outcome> | undefined): void {
    const head = this.#head;
    this.#send({ script: null, ops: [], head, words, sentAt: 0, settled: false, ...outcome });
  }

  #send(call: Call, by: EvalBy = "evalsha"): void {
    this.#lastSent = this.#context.clock.monotonic();
    call.sentAt = this.#lastSent;
    this.#inflight.push(call);
    sendCall(this.#ready.client, call, by, (error, reply) => this.#onReply(call, error, reply));
    if (!this.#silence.armed) this.#silence.arm(this.#context.nodeTimeoutMs);
  }

  readonly #onReply = (call: Call, error: unknown, reply: unknown): void => {
    if (isConnectionError(error)) {
      // The connection is ending. Its "end" event may come a moment later.
      this.close(this.#ready.explain(error));
      return;
    }
    if (this.#inflight[0] !== call) return;
    this.#inflight.shift();
    if (this.#silence.silent) {
      // After a late answer the next one may be late, too.
      if (!call.settled) this.#silence.set(false);
      else if (this.#inflight.length === 0) this.call(["ping"]);
    }
    if (error !== null && error !== undefined) {
      this.#onError(call, error as Error);
      return;
    }
    const rttMs = this.#context.clock.monotonic() - call.sentAt;
    this.#state.onRtt(rttMs);
    call.answered?.(reply, rttMs);
    // For one key a script returns its item alone.
    const items = call.ops.length === 1 || !Array.isArray(reply) ? [reply] : (reply as unknown[]);
    const isLate = call.settled;
    call.settled = true;
    for (const [i, op] of call.ops.entries()) {
      const verdict = this.#verdicts.of(items[i]);
      if (isLate) op.late?.(verdict);
      else op.settle(verdict);
    }
  };

  #onError(call: Call, error: Error): void {
    const failure = this.#ready.explain(error);
    const verdict = this.#verdicts.unavailable(failure);
    // After a SCRIPT FLUSH.
    if (error.message.startsWith("NOSCRIPT") && call.script !== null) {
      this.#sendAgain(call, verdict);
      return;
    }
    settleAll(call, verdict);
    if (failure.reason === "SEAT") this.#lostSeat();
    if (ENDS_CONNECTION.test(failure.reason)) this.close(failure);
  }

  /**
   * Sends a call again that the server did not execute. It leaves out each pair that has an opposite call behind it, whose
   * script the server still knew. A set would come after its delete and stay; a delete would remove a newer set.
   */
  #sendAgain(call: Call, dropped: NodeVerdict): void {
    const isOpposite = ({ script }: Call) =>
      script !== null && (call.script === "release" ? isVote(script) : script === "release");
    const opposite = this.#inflight.filter(isOpposite).flatMap(({ ops }) => ops);
    const overtaken = new Set(opposite.map(({ request }) => request.pair));
    const ops: NodeOp[] = [];
    for (const op of call.ops) {
      if (!overtaken.has(op.request.pair)) ops.push(op);
      else if (call.settled) op.late?.(dropped);
      else op.settle(dropped);
    }
    if (ops.length > 0) this.#send({ ...call, ops }, "eval");
  }

  #timedOut(): NodeFailure {
    return { reason: "TIMEOUT", message: `no answer in ${this.#context.nodeTimeoutMs} ms` };
  }
}

function settleAll(call: Call, verdict: NodeVerdict): void {
  if (call.settled) return;
  call.settled = true;
  for (const op of call.ops) op.settle(verdict);
  if ("reason" in verdict) call.failed?.(verdict);
}
