import { expect, test } from "vitest";
import { HELPERS, rolesOfChart } from "../e2e/roles.ts";

test("each role of the chart has a test of its rights", async () => {
  // The roles of people: test/chaos/tenants.test.ts and test/crd/operate.test.ts.
  const people = ["edit", "view", "operate"].map((name) => `ClusterRole lockedcron-${name}`);
  // The roles of programs: test/e2e/rights.e2e.ts.
  const operator = ["ClusterRole lockedcron-operator", "Role lockedcron"];
  const helpers = HELPERS.flatMap((helper) => helper.roles.map(([, role]) => role));
  expect(new Set((await rolesOfChart()).keys())).toEqual(
    new Set([...people, ...operator, ...helpers]),
  );
});
