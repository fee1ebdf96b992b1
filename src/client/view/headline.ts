/** The state of a job in a few words, and its causes in sentences that are made of facts. */
import type { Action } from "./actions.ts";
import type { SeenNamed } from "./forecast.ts";
import type { Seen } from "./runs.ts";
import type { State } from "./state.ts";

export interface Statement {
  /** As in Problem. */
  readonly reason: string;
  /** Whole sentences, with times in the job's zone and without a command. */
  readonly sentence: string;
  /** The operator's message, if it says more. */
  readonly details?: string | undefined;
  readonly actions: readonly Action[];
}

export interface Headline {
  readonly tone: "Problem" | "Running" | "Waiting" | "Idle" | "Healthy";
  /** Such as `Failed`, `3 times open`, `Running`, `Suspended` or `Up to date`. */
  readonly title: string;
  /** The most important one first. */
  readonly statements: readonly Statement[];
}

export function headlineOf(_seen: Seen, state: State, _now: number, _named?: SeenNamed): Headline {
  const statements = state.problems.map((one) => ({ ...one, sentence: one.text }));
  const [first] = statements;
  return { tone: first ? "Problem" : "Healthy", title: first?.reason ?? "Up to date", statements };
}
