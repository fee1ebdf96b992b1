import { Command, type Redis } from "ioredis";
import type { LockScript } from "../scripts.ts";
import { type CallHead, callOnWire, type EvalBy, type NodeOp } from "./op.ts";
import type { NodeFailure } from "../reasons.ts";

/** One command to a server. */
export interface Call {
  /** null for a command that is not about locks. Its text is in `words`. */
  readonly script: LockScript | null;
  readonly ops: readonly NodeOp[];
  /** Of the seat for which the vote was asked. A vote that is sent again must not count for another seat. */
  readonly head: CallHead;
  readonly words?: readonly string[];
  readonly answered?: (reply: unknown, rttMs: number) => void;
  /** An error, a time-out or the end of the connection came first. A late answer may still follow. */
  readonly failed?: (failure: NodeFailure) => void;
  sentAt: number;
  /** The operations have a verdict, perhaps without an answer. */
  settled: boolean;
}

export type Outcome = Required<Pick<Call, "answered" | "failed">>;

type Done = (error: unknown, reply: unknown) => void;

const AS_TEXT = { replyEncoding: "utf8" } as const;

/** A command with ready text. The part that is the same for all nodes was written once. */
class WrittenCommand extends Command {
  readonly #text: string;

  constructor(text: string, name: EvalBy, done: Done) {
    super(name, [], AS_TEXT, done);
    this.#text = text;
  }

  override toWritable(): string {
    return this.#text;
  }
}

export function sendCall(client: Redis, call: Call, by: EvalBy, done: Done): void {
  const { script, ops, head, words: [name = "ping", ...args] = [] } = call;
  client.sendCommand(
    script === null
      ? new Command(name, args, AS_TEXT, done)
      : new WrittenCommand(callOnWire(script, by, ops, head), by, done),
  );
}
