import { expect, it } from "vitest";
import { filterOf, isShown, rowOf, rowsOf } from "../../src/ui/grid/rows.ts";
import { aLockedCronJob, NOON } from "../../tools/samples/objects.ts";

it.each([
  ["team=billing REPORT", true],
  ["TEAM=Billing", true],
  ["team=bill", false],
])("the search %s finds a job of the team Billing: %s", (search, isFound) => {
  const object = aLockedCronJob();
  const row = rowOf(
    { ...object, metadata: { ...object.metadata, labels: { team: "Billing" } } },
    NOON,
  );
  expect(isShown(row, filterOf(new URLSearchParams({ search })), NOON)).toBe(isFound);
});

it("keeps a pipeline together and in its order, also with a cycle", () => {
  const object = aLockedCronJob();
  const jobs = Object.entries({ a: "yz", b: "", c: "x", m: "z", x: "c", y: "z", z: "" }).map(
    ([name, earlier]) => ({
      ...object,
      metadata: { ...object.metadata, name },
      spec: { ...object.spec, after: earlier.split("").map((one) => ({ name: one })) },
    }),
  );
  expect(
    rowsOf(jobs, NOON)
      .map((row) => row.object.metadata.name)
      .join(""),
  ).toBe("zyambxc");
});
