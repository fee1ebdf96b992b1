/** The launch protocol within wider bounds: minutes for each scenario, and up to 4 GB. */
import { expect, it } from "vitest";
import { testExplorations } from "./explorations.ts";
import { explore } from "./explore.ts";
import { podsOfNamesakeIgnored } from "./safeguards.ts";
import { wide, wideMarks } from "./scenarios.ts";

testExplorations(wide);
testExplorations(wideMarks);

it("a run meets the pods of a predecessor if the new ledger does not look for them", async () => {
  const { violation } = await explore(wideMarks.namesakeNextTick, podsOfNamesakeIgnored);
  expect(violation?.what).toBe("two runs are active at once though the policy forbids it");
});
