/**
 * The moves of a state, put together from what is known. The next move of a process depends on itself and on the cluster,
 * not on the other process: it is worked out once for each such pair, and few pairs make up millions of moves.
 */
import { ledgerOf } from "./describe.ts";
import { write } from "./identity.ts";
import { isClean, isDecided } from "./judge.ts";
import type { Move } from "./move.ts";
import {
  clusterSources,
  processSources,
  withoutLameFlights,
  type Rules,
  type Source,
} from "./moves.ts";
import type { Cluster, Process, World } from "./types.ts";

/** With its number, and that of its mirror image. */
interface Numbered<T> {
  it: T;
  number: number;
  image: number;
}

interface NumberedCluster extends Numbered<Cluster> {
  decided: boolean;
  clean: boolean;
  turns: Map<Numbered<Process> | undefined, Turn>;
}

/** A world, as an exploration has it. */
export interface State {
  cluster: NumberedCluster;
  processes: readonly Numbered<Process>[];
}

export type NumberedMove = Omit<Move, "cluster" | "process" | "everyone"> & {
  cluster: NumberedCluster;
  process: Numbered<Process> | undefined;
  everyone: ((process: Numbered<Process>) => Numbered<Process>) | undefined;
};

interface Turn {
  moves: readonly NumberedMove[];
  /** A move was left out because of the bound on attempts. */
  cut: boolean;
}

export interface Turns {
  stateOf(world: World): State;
  /** The moves of each process, and of the cluster. */
  of(state: State): Promise<readonly Turn[]>;
}

export function createTurns(rules: Rules): Turns {
  const { ids, scenario } = rules;
  const clusters = new Map<string, NumberedCluster>();
  const processes: Numbered<Process>[] = [];

  function numberedCluster(it: Cluster): NumberedCluster {
    const number = ids.ofCluster(it);
    // What was written before makes the names of what is written next.
    const key = [number, it.recordWrites, it.fenceWrites, it.jobWrites, it.broken].join();
    let found = clusters.get(key);
    if (found === undefined) {
      const judged = { decided: isDecided(it), clean: isClean(it) };
      found = { it, number, image: ids.ofCluster(it, true), ...judged, turns: new Map() };
      clusters.set(key, found);
    }
    return found;
  }

  function numberedProcess(it: Process): Numbered<Process> {
    const number = ids.of(it);
    return (processes[number] ??= { it: ids.one(it), number, image: ids.mirror(number) });
  }

  async function workOut(from: NumberedCluster, sources: readonly Source[]): Promise<Turn> {
    const moves: NumberedMove[] = [];
    let cut = false;
    for (const source of sources) {
      for (const move of await source()) {
        if (isBeyond(move.cluster, scenario.maxAttempts)) {
          cut = true;
          continue;
        }
        const left = withoutLameFlights(move.cluster);
        const { everyone } = move;
        moves.push({
          ...move,
          cluster: left === from.it ? from : numberedCluster(left),
          process: move.process && numberedProcess(move.process),
          everyone: everyone && (({ it }) => numberedProcess(everyone(it))),
        });
      }
    }
    return { moves, cut };
  }

  return {
    stateOf: (world) => ({
      cluster: numberedCluster(world.cluster),
      processes: world.processes.map(numberedProcess),
    }),
    async of(state) {
      const { it: cluster, turns } = state.cluster;
      const list: Turn[] = [];
      for (const [i, process] of [...state.processes, undefined].entries()) {
        let turn = turns.get(process);
        if (turn === undefined) {
          const sources =
            process === undefined
              ? clusterSources(cluster, rules)
              : processSources({ cluster, process: process.it, i }, rules);
          turn = await workOut(state.cluster, sources);
          turns.set(process, turn);
        }
        list.push(turn);
      }
      return list;
    },
  };
}

export function after(
  { processes }: State,
  { cluster, by, process, everyone }: NumberedMove,
): State {
  if (everyone !== undefined) return { cluster, processes: processes.map(everyone) };
  if (process === undefined) return { cluster, processes };
  return { cluster, processes: processes.map((p, i) => (i === by ? process : p)) };
}

/** A state as text; and whether the text is that of its mirror image. */
export function textOf({ cluster, processes }: State): { text: string; mirrored: boolean } {
  const text = write([cluster.number, ...processes.map((p) => p.number)]);
  const image = write([cluster.image, ...processes.map((p) => p.image).toReversed()]);
  return image < text ? { text: image, mirrored: true } : { text, mirrored: false };
}

function isBeyond({ record }: Cluster, maxAttempts: number): boolean {
  const runs = ledgerOf(record)?.runs ?? [];
  return runs.some((r) => r.attempts.some((a) => a.n > maxAttempts));
}
