import { describe, expect, it } from "vitest";
import { variants } from "../../../tools/ci/scope.ts";
import { explore, type Report } from "./explore.ts";
import type { Scenario } from "./types.ts";

/**
 * Every interleaving within the bounds of each scenario.
 * @param long the scenarios with so many states that `make test` leaves them out
 */
export function testExplorations<Name extends string>(
  scenarios: Record<Name, Scenario>,
  long: readonly NoInfer<Name>[] = [],
): void {
  const all = Object.entries<Scenario>(scenarios);
  describe("within all interleavings no tick runs twice, none is lost, no finalizer stays", () => {
    it.each(variants(all, ([name]) => !long.includes(name as Name)))(
      "%s",
      async (name, scenario) => {
        const report = await explore(scenario);
        console.log(`${name}: ${summary(report)}`);
        expect(report.violation).toBeUndefined();
        // A world in which hardly anything can happen would prove nothing.
        expect(report.states).toBeGreaterThan(1_000);
      },
    );
  });
}

function summary({ states, moves, depth, situations }: Report): string {
  return `${states} states, ${moves} moves, ${depth} deep, ${situations} situations put to the code`;
}
