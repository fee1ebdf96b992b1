import type { ListNames } from "../options/list.ts";
import { quorumOf } from "../quorum.ts";
import { PROBE_KEY } from "./keys.ts";
import type { NodeFailure } from "../reasons.ts";

/** What a server answers when we ask for a seat (`takeSeat` in scripts.ts). Only a server with a seat votes. */
export interface Seat {
  /** A random number; '' when it has none. */
  readonly name: string;
  /** The list of nodes that it is for. */
  readonly list: string;
  /** How many keys Redis had evicted before; '' when scripts cannot read that. */
  readonly evicted: string;
  /** Until it votes, milliseconds. Infinity while its list is not in force. */
  readonly waitMs: number;
  /** It has all votes on the scheduled times after this one, ms since the epoch. Undefined when that is not known. */
  readonly knowsAfter?: number;
  /** Why it refuses new keys. It can still renew and release locks. */
  readonly full?: NodeFailure;
  /** What a vote checks instead of the encoding, where scripts may not call OBJECT. */
  readonly fingerprint?: string;
  /** Why it has none. */
  readonly failure?: NodeFailure;
}

/**
 * The list of nodes that vote together (docs/design/lock.md#the-list-of-nodes). A seat names one list, and the server votes for users of
 * this list only. So two lists with a common node cannot both have a majority.
 *
 * A new list replaces the previous one in two steps:
 * 1. The nodes of both lists get a seat for the new list. They do not vote for the previous list any more.
 * 2. When these are a majority of the previous list, the new list is in force. Its seats then wait for the last locks.
 */
export interface NodeList {
  /** undefined: the node could not be reached. */
  saw(node: string, seat: Seat | undefined): void;
  /** What we may do on a server without a seat: ARGV[6] of `takeSeat`. */
  stage(): 0 | 1 | 2;
  /** Each node has answered or failed once. */
  isComplete(): boolean;
  /** No node had a seat when we came, and this one has none yet. */
  isNew(node: string): boolean;
  /** Why this node must not vote; undefined when it may. */
  trouble(node: string): NodeFailure | undefined;
}

/** The other nodes answer or fail in a moment. Until then there is nothing to report. */
export const SEATING: NodeFailure = { reason: "CONNECTING", message: "not ready yet" };
const TOO_FEW: NodeFailure = {
  reason: "WAITING",
  message: "it is new, and waits until a majority of the nodes answers",
};
const CHANGING: NodeFailure = {
  reason: "WAITING",
  message:
    "the list of nodes changes: waiting for a majority of the previous nodes, and for their locks to end",
};

export function createNodeList({ list, nodes, previous }: ListNames): NodeList {
  const seats = new Map<string, Seat | undefined>();
  const all = new Set([...nodes, ...(previous?.nodes ?? [])]);
  /** The nodes that had no seat when we came; undefined until a majority has answered. */
  let fresh: Set<string> | undefined;

  const listOf = (node: string) => seats.get(node)?.list ?? "";
  /** One of our nodes that serves an unknown list. */
  const foreign = () => nodes.find((node) => !["", list, previous?.list].includes(listOf(node)));
  /** A list that cannot vote must not replace another one. */
  const isReached = () => nodes.filter((node) => seats.get(node)).length >= quorumOf(nodes.length);
  const isComplete = () => seats.size === all.size;

  function isInForce(): boolean {
    const ours = [...seats].filter(([node]) => listOf(node) === list);
    if (ours.some(([, seat]) => seat?.waitMs !== Infinity)) return true;
    // Another process replaces a list by ours, and waits for the nodes of that list.
    if (previous === undefined) return ours.length === 0 && isComplete() && isReached();
    const retired = previous.nodes.filter((node) => listOf(node) === list).length;
    return retired >= quorumOf(previous.nodes.length);
  }

  function findFresh(): Set<string> | undefined {
    if (!isComplete() || !isReached()) return undefined;
    const hasNone = (seat?: Seat) => (seat?.list ?? "") === "" && seat?.failure === undefined;
    const isNew = [...seats.values()].every(hasNone);
    return new Set([...seats.keys()].filter((node) => isNew && seats.get(node) !== undefined));
  }

  return {
    saw(node, seat) {
      if (seat !== undefined || !seats.has(node)) seats.set(node, seat);
      fresh ??= findFresh();
      // It may restart before the next look.
      if (seat === undefined || seat.failure !== undefined) fresh?.delete(node);
    },
    stage() {
      if (foreign() !== undefined) return 0;
      if (isInForce()) return 2;
      return isComplete() && isReached() ? 1 : 0;
    },
    isComplete,
    isNew: (node) => fresh?.has(node) === true && listOf(node) === "",
    trouble(node) {
      const other = foreign();
      const seat = seats.get(node);
      if (other === node) return servesOther(node, listOf(node), list);
      if (other !== undefined) return { reason: "NODELIST", message: `see ${other}` };
      if (seat?.failure !== undefined) return seat.failure;
      if (seat !== undefined && seat.list !== list) {
        return isComplete() && !isReached() && !isInForce() ? TOO_FEW : SEATING;
      }
      return seat?.waitMs === Infinity ? CHANGING : undefined;
    },
  };
}

/** @param its name of the list, as options/list.ts makes it */
function servesOther(node: string, its: string, ours: string): NodeFailure {
  const [, itsNodes, itsMs] = /^(.*)-(\d+)ms/.exec(its) ?? [];
  const [, ourNodes, ourMs] = /^(.*)-(\d+)ms/.exec(ours) ?? [];
  const fenced = `fenced: ${its.endsWith("-fenced")}`;
  let what = `with \`${fenced}\`: give all processes the same`;
  if (itsMs !== ourMs) {
    const also = its.endsWith("-fenced") === ours.endsWith("-fenced") ? "" : ` and \`${fenced}\``;
    what = `with maxLeaseMs ${itsMs}${also}, this process has ${ourMs}: give all processes the same, or the old one in \`previous\``;
  }
  if (itsNodes !== ourNodes) {
    what =
      "with another list of nodes: give all processes the same. If the nodes have changed, give the old ones in `previous`. " +
      "If only their addresses differ, give all processes the same `listId`";
  }
  const message = `${node} is used ${what}. If no process uses the other one, delete ${PROBE_KEY}:seat there`;
  return { reason: "NODELIST", message };
}
