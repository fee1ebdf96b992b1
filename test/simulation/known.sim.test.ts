/** Fails when a recorded fault is mended, or has become another one. */
import { expect, it } from "vitest";
import { IS_QUICK } from "../../tools/ci/scope.ts";
import { faultsInPlans } from "./families.ts";
import { isSevere, KNOWN_PLANS } from "./known.ts";

const PLANS = Object.entries(KNOWN_PLANS).filter(([name]) => isSevere(name) || !IS_QUICK);

it.each(PLANS)("%s has the violations that known.yaml records", async (name, plan) => {
  expect(await faultsInPlans([[name, plan]])).toBe("");
});
