import type { Clock, Timers } from "../../clock.ts";
import type { Timing } from "../options/checks.ts";
import type { ListNames } from "../options/list.ts";
import type { OtherLeases } from "./marker.ts";
import type { NodeList } from "./node-list.ts";
import type { Seating } from "./seating.ts";

/** What all nodes of one lock have in common. */
export interface NodeContext extends Timing {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: () => number;
  readonly clientName: string;
  readonly names: ListNames;
  readonly nodeList: NodeList;
  readonly seating: Seating;
  readonly otherLeases: OtherLeases;
  /** No lease is longer, milliseconds. 0: not limited. */
  readonly mostMs: number;
  /** How long a server that lost votes must not vote. */
  readonly waitMs: number;
  readonly fenced: boolean;
  /** The name of another node that is the same server process. */
  readonly twinOf: (node: string, runId: string) => string | undefined;
  readonly onChange: () => void;
  /** A node has told something that may matter to the others. */
  readonly onNews: () => void;
  readonly onRtt: (node: string, rttMs: number) => void;
}
