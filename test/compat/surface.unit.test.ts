/** The guard of the public surface. The check `generated` applies it to the product. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { objectionTo } from "../../tools/surface/compare.ts";
import { schemaEntries, type Schema } from "../../tools/surface/schemas.ts";
import { openTypes, type Types } from "../../tools/surface/types.ts";

it("the guard names what is gone or has changed, and the way out", () => {
  expect(objectionTo(["a"], ["a", "b"], [])).toBeUndefined();
  expect(objectionTo(["a", "b = 1"], ["b = 2"], [])).toMatch(
    /^gone: +a\nchanged: b = 1\n +to: b = 2\n.*corrections\.yaml/s,
  );
});

it("a correction needs a reason, and excuses only its own entries", () => {
  const correction = { why: "It never worked.", entries: ["a"] };
  expect(objectionTo(["a"], [], [correction])).toBeUndefined();
  expect(objectionTo(["a"], [], [{ entries: ["a"] }])).toContain('add "step" or "why"');
  expect(objectionTo(["a", "ab"], [], [correction])).toMatch(/^gone: +ab\n/);
  expect(objectionTo(["a"], ["a"], [correction])).toContain("still has this entry");
});

it("a line may go together with an upgrade step of the newest version", () => {
  const changelog = `# Changelog
## Unreleased
### Upgrade steps
1. Use --new for --old.
### Fixed
- A fix.
## 0.1.0
### Upgrade steps
1. An earlier step.`;
  const objection = (step: string, current: string[] = []) =>
    objectionTo(["--old", "--old can be a"], current, [{ step, entries: ["--old*"] }], changelog);
  expect(objection("--new for --old")).toBeUndefined();
  expect(objection("A fix")).toContain("no upgrade step");
  expect(objection("An earlier step")).toContain("no upgrade step");
  expect(objection("--new for --old", ["--old"])).toContain("still has this entry");
});

it.each<[string, boolean, Schema, Schema]>([
  ["a new choice", true, { enum: ["a"] }, { enum: ["a", "b"] }],
  ["a new field", true, {}, { properties: { a: { required: ["b"] } } }],
  ["another description", true, { description: "a" }, { description: "b" }],
  ["a lost choice", false, { enum: ["a", "b"] }, { enum: ["a"] }],
  ["a new required field", false, {}, { properties: { a: {} }, required: ["a"] }],
  ["a new bound", false, { items: {} }, { items: { maximum: 5 } }],
  ["a new rule", false, {}, { "x-kubernetes-validations": [{ rule: "self > 0" }] }],
  ["another default", false, { default: 1 }, { default: 2 }],
])("in a schema, %s passes: %s", (_, passes, before, after) => {
  const objection = objectionTo(schemaEntries("x", before), schemaEntries("x", after), []);
  expect(objection === undefined).toBe(passes);
});

describe("in a module", () => {
  const SOURCE = `
    interface Inner { state: "held" | "lost" }
    export interface Options { waitMs?: number; on?(event: { key: string }): void }
    export declare function take(name: string, options?: Options): Promise<Inner>;`;
  const CHANGES = [
    ["another name of a private type", true, "Inner", "Other"],
    ["a new option", true, "waitMs?", "more?: string; waitMs?"],
    ["a new field of a result", true, "state:", "more: string; state:"],
    ["a new field for a callback", true, "key:", "more: string; key:"],
    ["a new optional parameter", true, "Options)", "Options, more?: string)"],
    ["a new required option", false, "waitMs?", "more: string; waitMs?"],
    [
      "a parameter that becomes required",
      false,
      "options?: Options",
      "options: Options | undefined",
    ],
    ["another type", false, "number", "bigint"],
    ["a lost choice in a private type", false, '"lost"', '"gone"'],
    ["a lost export", false, "export interface", "interface"],
  ] as const;
  let dir: string;
  let types: Types;

  beforeAll(() => {
    dir = mkdtempSync(path.join(tmpdir(), "surface-"));
    const write = (name: string, text: string): void => writeFileSync(path.join(dir, name), text);
    write("tsconfig.json", JSON.stringify({ compilerOptions: { strict: true, lib: ["es5"] } }));
    write("before.ts", SOURCE);
    for (const [name, , from, to] of CHANGES) write(`${name}.ts`, SOURCE.replaceAll(from, to));
    types = openTypes(path.join(dir, "tsconfig.json"));
  });
  afterAll(() => {
    types[Symbol.dispose]();
    rmSync(dir, { recursive: true });
  });

  it.for(CHANGES)("%s passes: %s", ([name, passes]) => {
    const entriesOf = (file: string): string[] => types.ofModule("m", path.join(dir, `${file}.ts`));
    expect(objectionTo(entriesOf("before"), entriesOf(name), []) === undefined).toBe(passes);
  });
});
