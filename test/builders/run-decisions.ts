/** What is decided about one run, a second past noon. */
import { expect, it } from "vitest";
import { decide, type Snapshot } from "../../src/domain/wiring/decide.ts";
import type { AttemptFate } from "../../src/domain/decide/types.ts";
import type { Decision } from "../../src/domain/decide/steps.ts";
import type { Run } from "../../src/domain/formats/run.ts";
import { aLedger, anAttempt, aRun, NOON } from "../../tools/samples/objects.ts";
import { aSnapshot, present } from "./snapshot.ts";

type Fields = Parameters<typeof aSnapshot>[0];
type Case = [situation: string, run: Run, more: Fields, want: Partial<Decision>];

export const NOW = NOON + 1_000;
export const LATER = { oursAt: () => NOW + 500 };
export const GONE = { owner: undefined };

export function checkRuns(cases: Case[]): void {
  it.each(cases)("%s", (_, run, more, want) => {
    const ledger = present(aLedger({ lastTick: run.tick, runs: [run] }));
    expect(decide(aSnapshot({ ledger, ...more }))).toMatchObject(want);
  });
}

/** Attempts 1, 2, … with these fates; what is settled has none. */
export function fates(...list: (AttemptFate | "settled")[]): {
  run: Run;
  fateOf: Snapshot["fateOf"];
} {
  const attempts = list.map((fate, i) => anAttempt({ n: i + 1, settled: fate === "settled" }));
  return { run: aRun({ attempts }), fateOf: (_, { n }) => list[n - 1] as AttemptFate };
}
