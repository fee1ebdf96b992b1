/**
 * Breadth first through every state that a scenario can reach, so that the first violation found is one of the shortest.
 * Safety is judged in each state; liveness afterwards, on the graph: from every state something good must still be within
 * reach of fair moves alone.
 */
import { begin } from "./begin.ts";
import { createGraph, NOBODY } from "./graph.ts";
import { createIdentities } from "./identity.ts";
import { createMind } from "./mind.ts";
import type { Rules } from "./moves.ts";
import { after, createTurns, textOf, type State } from "./turns.ts";
import type { Scenario, Tamper } from "./types.ts";

export interface Report {
  states: number;
  moves: number;
  /** Moves to the state that is furthest away. */
  depth: number;
  /** Situations of one process that were put to the code. */
  situations: number;
  violation?: { what: string; schedule: string[] };
}

/** @param scenario of one process, or of two that differ in nothing but their names */
export async function explore(scenario: Scenario, tamper: Tamper = {}): Promise<Report> {
  const [first, second] = scenario.processes;
  const twins =
    first === undefined || second === undefined ? undefined : ([first, second] as const);
  const ids = createIdentities(twins);
  const rules: Rules = { scenario, tamper, ids, mind: createMind(ids, scenario, tamper) };
  const turns = createTurns(rules);
  const graph = createGraph();
  const seen = new Map<string, number>();
  let moves = 0;

  function report(what?: string, schedule: string[] = []): Report {
    return {
      states: graph.size(),
      moves,
      depth: graph.depth(),
      situations: rules.mind.situations(),
      ...(what === undefined ? {} : { violation: { what, schedule } }),
    };
  }

  function enter(state: State, parent: number, label: string) {
    const { text, mirrored } = textOf(state);
    let number = seen.get(text);
    const isNew = number === undefined;
    if (number === undefined) {
      const { decided, clean } = state.cluster;
      const alive = state.processes.map((p) => !p.it.dead);
      number = graph.add({ parent, label, mirrored, decided, clean }, alive);
      seen.set(text, number);
    }
    return { number, mirrored, isNew };
  }

  const start = turns.stateOf(begin(scenario));
  let frontier = [{ state: start, number: enter(start, -1, "").number }];
  while (frontier.length > 0) {
    const reached: typeof frontier = [];
    for (const { state, number: from } of frontier) {
      const alone = state.processes.filter((p) => !p.it.dead).length === 1;
      for (const { moves: list, cut } of await turns.of(state)) {
        if (cut) graph.cut(from);
        for (const move of list) {
          if (alone && move.dies === true) continue;
          moves++;
          const next = after(state, move);
          const { number: to, mirrored, isNew } = enter(next, from, move.label);
          const { broken } = move.cluster.it;
          if (broken !== undefined) return report(broken, [...graph.scheduleTo(from), move.label]);
          if (!move.fault) graph.fairMove(from, to, move.by ?? NOBODY, mirrored);
          if (isNew) reached.push({ state: next, number: to });
        }
      }
    }
    frontier = reached;
  }
  const dead = graph.dead();
  return dead === undefined ? report() : report(dead.what, graph.scheduleTo(dead.state));
}
