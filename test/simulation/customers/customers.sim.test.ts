/** `make simulate CUSTOMERS=1` plays many more. */
import { expect, it } from "vitest";
import { IS_QUICK } from "../../../tools/ci/scope.ts";
import { playAll } from "../families.ts";
import { judgeCustomers } from "./judge.ts";
import { customerPlanOf } from "./plan.ts";
import { playCustomers } from "./world.ts";

it("overlapping pauses and renames neither repeat nor lose a minute", async () => {
  const { seeds } = await playAll(customerPlanOf, 1, IS_QUICK ? 6 : 200);
  expect(seeds, "see node test/simulation/main.ts --customers --seed N").toEqual({});
});

it("the judge notices a repeated run, a lost one, and one during a pause", async () => {
  const plan = { ...customerPlanOf(1), steps: [] };
  const books = await playCustomers(plan);
  const [first, ...others] = books.runs;
  const kinds = (changed: object) =>
    judgeCustomers(plan, { ...books, ...changed }).map(({ kind }) => kind);
  const pause = { customer: first!.customer, from: first!.at - 9_000, until: first!.at + 1 };
  expect([
    kinds({}),
    kinds({ runs: [first, ...books.runs] }),
    kinds({ runs: others }),
    kinds({ pauses: [pause] }),
  ]).toEqual([
    [],
    ["a minute is billed twice"],
    ["a minute is not billed", "a job stands still without a pause"],
    ["a run starts during a pause"],
  ]);
});
