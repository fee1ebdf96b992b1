import type { Clock, Timers } from "../../base/clock.ts";
import type { Timing } from "../options/checks.ts";
import type { ListNames } from "../options/list.ts";
import type { NodeConfig } from "../options/node-config.ts";
import type { ReadyClient } from "./client.ts";
import type { Every } from "./intervals.ts";
import type { NodeList } from "./node-list.ts";

/** One look at one server. */
export interface Look {
  readonly ready: ReadyClient;
  readonly config: NodeConfig;
  readonly context: NodeContext;
  /** What we may do on a server without a seat: ARGV[6] of `takeSeat`. */
  readonly stage: number;
}

/** What all nodes of one lock have in common. */
export interface NodeContext extends Timing {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly every: Every;
  readonly random: () => number;
  readonly clientName: string;
  readonly names: ListNames;
  readonly nodeList: NodeList;
  /** No lease is longer, milliseconds. 0: not limited. */
  readonly mostMs: number;
  /** How long a server that lost votes must not vote. */
  readonly waitMs: number;
  readonly fenced: boolean;
  /** The name of another node that is the same server process. */
  readonly twinOf: (node: string, runId: string) => string | undefined;
  /** A node answers and must not vote. */
  readonly isAnyUnsafe: () => boolean;
  readonly onChange: () => void;
  /** A node has told something that may matter to the others. */
  readonly onNews: () => void;
  readonly onRtt: (node: string, rttMs: number) => void;
}
