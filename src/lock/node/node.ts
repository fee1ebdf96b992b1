import type { NodeConfig } from "../options/node-config.ts";
import type { NodeVerdict } from "../types.ts";
import type { Outcome } from "./command.ts";
import type { NodeContext } from "./context.ts";
import { keepConnected, type Link } from "./link.ts";
import type { NodeOp, Request } from "./op.ts";
import { createPendingDeletes } from "./pending-deletes.ts";
import { createNodeState, type NodeState } from "./state.ts";

/** One configured Redis node. */
export interface LockNode
  extends Pick<NodeState, "exclusion" | "forgot" | "health">, Pick<Link, "tried" | "refresh"> {
  readonly name: string;
  /** The verdict of a node that has not answered yet. */
  readonly pending: NodeVerdict;
  /** Why the node is down, if it was not needed and is down. Otherwise the same verdict. */
  explain(verdict: NodeVerdict): NodeVerdict;
  /** Settles exactly once, and at once when the node is down. */
  submit(op: NodeOp): void;
  /** Deletes the key if it has our value, in the background if needed. `answered` gets the verdict of the first try. */
  erase(release: Request, answered?: (verdict: NodeVerdict) => void, isSpare?: boolean): void;
  /** Nothing waits for answers any more. */
  giveUp(): void;
  /** Sends spare operations now, because they are needed. */
  hurry(): void;
  /** Sends a command that is not about locks. `answered` is not called when the node is down or the connection ends. */
  call(words: readonly string[], answered: (reply: unknown) => void): void;
  /** As `call`, but one outcome comes within the time-out. @returns false when nothing was sent: the node is down or silent */
  ask(words: readonly string[], outcome: Outcome): boolean;
  /** Another node has news, so this one may turn out to be the same process, or may get a seat now. */
  recheck(): void;
  close(): Promise<void>;
}

export function createNode(config: NodeConfig, context: NodeContext): LockNode {
  const { name } = config;
  const state = createNodeState(config, context);
  const deletes = createPendingDeletes(send);
  const link = keepConnected(config, context, state, deletes);

  const down = (): NodeVerdict => ({ node: name, outcome: "unavailable", ...state.failure() });
  const pending: NodeVerdict = {
    node: name,
    outcome: "unknown",
    reason: "PENDING",
    message: "the other nodes decided before it answered",
  };

  function send(op: NodeOp): void {
    if (link.connection !== undefined) link.connection.submit(op);
    else op.settle(down());
  }

  return {
    name,
    pending,
    explain: (verdict) => (verdict === pending && link.connection === undefined ? down() : verdict),
    exclusion: state.exclusion,
    forgot: state.forgot,
    submit(op) {
      if (op.request.script === "acquire") deletes.cancel(op.request.pair);
      send(op);
    },
    erase: deletes.delete,
    giveUp: () => link.connection?.giveUp(),
    hurry: () => link.connection?.hurry(),
    call: (words, answered) => link.connection?.call(words, answered),
    ask: (words, outcome) => link.connection?.ask(words, outcome) ?? false,
    health: state.health,
    recheck() {
      state.recheck();
      link.recheck();
    },
    tried: link.tried,
    refresh: link.refresh,
    async close() {
      state.close();
      await link.close();
      deletes.close();
    },
  };
}
