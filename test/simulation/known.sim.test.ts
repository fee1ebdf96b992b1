/** Fails when a recorded fault is mended, or has become another one. */
import { expect, it } from "vitest";
import { IS_QUICK } from "../../tools/ci/scope.ts";
import { planOfFault, surpriseIn } from "./families.ts";
import { KNOWN_FAULTS } from "./known.ts";

/** Their families play the fixed plans. */
const NAMES = Object.entries(KNOWN_FAULTS)
  .filter(([, { plan, severe }]) => plan !== undefined && (severe === true || !IS_QUICK))
  .map(([name]) => name);

it.each(NAMES)("%s has the violations that known.yaml records", async (name) => {
  const surprise = await surpriseIn(name, planOfFault(name)!);
  expect(surprise, "see node test/simulation/main.ts --known NAME").toBeUndefined();
});
