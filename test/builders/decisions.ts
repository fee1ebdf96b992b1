import { expect, it } from "vitest";
import type { Decision } from "../../src/domain/decide/steps.ts";
import { aSnapshot } from "./snapshot.ts";
import { decideAccepted } from "./queue.ts";

/** What is decided in each situation; every decision says why. */
export type Case = [situation: string, snapshot: Fields, want: Partial<Decision>];
type Fields = Parameters<typeof aSnapshot>[0];

export function check(cases: Case[]): void {
  it.each(cases)("%s", (_, snapshot, want) => {
    const decision = decideAccepted(aSnapshot(snapshot));
    expect(decision).toMatchObject(want);
    expect(decision.message).not.toBe("");
  });
}
