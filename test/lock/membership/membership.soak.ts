import { expect, it } from "vitest";
import { PROPERTIES } from "./properties.ts";

it.each(PROPERTIES)("in many random histories, %s", (_, property) => {
  for (let seed = 1; seed <= 100_000; seed++)
    expect(property(seed), `seed ${seed}`).toBeUndefined();
});
