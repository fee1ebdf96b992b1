import type { LockNode } from "../node/node.ts";
import { quorumOf, type Tally } from "../quorum.ts";
import type { Holder, NodeVerdict } from "../types.ts";

/**
 * Asks one node. `settle` is called once, perhaps before `ask` returns.
 * @param isSpare enough other nodes were asked, so this one can be asked a little later
 */
export type Ask = (
  node: LockNode,
  settle: (verdict: NodeVerdict) => void,
  isSpare: boolean,
) => void;

/** A busy process asks all nodes at once, and goes on with the first answers. Their calls are shared, and cost little. */
const BUSY = 4;
let inProgress = 0;

/**
 * Asks the nodes, and reports as soon as `judge` has a decision. Later answers change nothing here. A majority is asked at once.
 * The others follow when these cannot decide alone, or after some milliseconds.
 * @param askAll also ask the nodes that are not needed for the decision any more
 * @param decided `asked` is the number of nodes that were asked
 */
export function poll<D>(
  nodes: readonly LockNode[],
  ask: Ask,
  judge: (tally: Tally, nodes: number) => D | null,
  askAll: boolean,
  decided: (decision: D, verdicts: readonly NodeVerdict[], asked: number) => void,
): void {
  const verdicts = nodes.map((node) => node.pending);
  const tally = { yes: 0, no: 0, mute: 0 };
  const needed = quorumOf(nodes.length);
  let asked = 0;
  let open = true;
  /** Nodes that were asked at once. */
  let first = 0;
  inProgress += 1;

  function hurry(): void {
    if (first === asked) return;
    first = asked;
    for (const node of nodes) node.hurry();
  }

  nodes.forEach((node, i) => {
    if (!open && !askAll) return;
    const isSpare = inProgress < BUSY && asked - tally.no - tally.mute >= needed;
    asked += 1;
    if (!isSpare) first += 1;
    ask(
      node,
      (verdict) => {
        if (!open) return;
        verdicts[i] = verdict;
        const side = sideOf(verdict);
        tally[side] += 1;
        const decision = judge(tally, nodes.length);
        if (decision !== null) {
          open = false;
          inProgress -= 1;
          decided(decision, verdicts, asked);
        } else if (side === "mute" || tally.yes + tally.no >= first) hurry();
      },
      isSpare,
    );
  });
}

function sideOf({ outcome }: NodeVerdict): keyof Tally {
  if (outcome === "yes") return "yes";
  return outcome === "held" || outcome === "absent" ? "no" : "mute";
}

/** The value that a majority of the configured nodes has, if there is one. */
export function holderOf(verdicts: readonly NodeVerdict[]): Holder | null {
  const byValue = new Map<string, { votes: number; pttlMs: number }>();
  for (const verdict of verdicts) {
    if (verdict.outcome !== "held") continue;
    const seen = byValue.get(verdict.holder);
    byValue.set(verdict.holder, {
      votes: (seen?.votes ?? 0) + 1,
      pttlMs: Math.min(seen?.pttlMs ?? Infinity, verdict.pttlMs),
    });
  }
  for (const [value, { votes, pttlMs }] of byValue) {
    if (votes >= quorumOf(verdicts.length)) return { value, votes, pttlMs };
  }
  return null;
}
