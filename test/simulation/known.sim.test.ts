/** Fails when a recorded fault is mended, or has become another one. */
import { expect, it } from "vitest";
import { IS_QUICK } from "../../tools/ci/scope.ts";
import { faultsInPlans, planOfFault } from "./families.ts";
import { KNOWN_FAULTS } from "./known.ts";

/** Their families play the fixed plans. */
const NAMES = Object.entries(KNOWN_FAULTS)
  .filter(([, { plan, severe }]) => plan !== undefined && (severe === true || !IS_QUICK))
  .map(([name]) => name);

it.each(NAMES)("%s has the violations that known.yaml records", async (name) => {
  const [verdict] = (await faultsInPlans([[name, planOfFault(name)!]])).split("\n");
  expect(verdict, "see node test/simulation/main.ts --known NAME").toBe("");
});
