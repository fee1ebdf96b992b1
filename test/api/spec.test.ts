import { expect, expectTypeOf, test } from "vitest";
import { choice, integer, list, object, required, text } from "../../src/api/spec/schema.ts";
import type { ValueOf } from "../../src/api/spec/schema.ts";
import type { LockedCronJobSpec } from "../../src/api/types.ts";
import { checksOf } from "../../src/cli/commands/lint/rules.ts";
import { committedFiles } from "../house/files.ts";

const WINDOWS = list({
  description: "Windows.",
  maxItems: 4,
  items: object({
    description: "One window.",
    properties: {
      name: required(text({ description: "Its name." })),
      hours: integer({ description: "Its length." }),
      mode: choice({ description: "Its mode.", values: { Open: "it runs.", Shut: "it waits." } }),
    },
    rules: [
      {
        rule: "!has(self.hours) || has(self.mode)",
        message: "hours needs mode",
        reason: "FieldValueRequired",
        fieldPath: ".mode",
        isBroken: ({ hours, mode }) => hours !== undefined && mode === undefined,
      },
    ],
  }),
});

// The check `types` judges this one.
test("the type of a field follows from its schema", () => {
  expectTypeOf<ValueOf<typeof WINDOWS>>().toEqualTypeOf<
    readonly { name: string; hours?: number; mode?: "Open" | "Shut" }[]
  >();
  expectTypeOf<LockedCronJobSpec["cronJobRef"]>().toEqualTypeOf<
    { name: string; fallback?: boolean } | undefined
  >();
});

test("lint applies the rule of a list item to each item, and names those that break it", () => {
  const value: ValueOf<typeof WINDOWS> = [
    { name: "a", hours: 1, mode: "Open" },
    { name: "b", hours: 2 },
    { name: "c" },
  ];
  const checks = checksOf(WINDOWS, () => [{ path: ["spec", "windows"], value }]);
  expect(checks.map(({ message, find }) => [message, find({})])).toEqual([
    ["Required value: hours needs mode", [["spec", "windows", 1, "mode"]]],
  ]);
});

test("only the command line loads the declarations, so the operator and the page have no descriptions", () => {
  // `import { type X }` loads the file too. Only `import type` does not.
  const loads = /^(?:import|export) (?!type )[^;]*? from "[^"]*\/spec\/[^"]+";/m;
  const folders = committedFiles()
    .filter(({ path, text }) => path.startsWith("src/") && loads.test(text))
    .map(({ path }) => path.split("/")[1]);
  expect([...new Set(folders)]).toEqual(["cli"]);
});
