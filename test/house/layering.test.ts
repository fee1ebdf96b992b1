import { describe, expect, it } from "vitest";
import {
  floorOf,
  FOLDERS,
  importsOf,
  layeringViolations,
  LAYERS,
  resolve,
  WIRING,
} from "../../tools/house/layering.ts";
import { importCircles } from "../../tools/house/circles.ts";
import { committedFiles } from "./files.ts";

const source = (path: string, text: string) => [{ path, text }];

describe("the project", () => {
  const files = committedFiles().filter((file) => /^src\/.*\.tsx?$/.test(file.path));

  it("has its imports going one way", () => {
    expect(files.length).toBeGreaterThan(10);
    expect(layeringViolations(files)).toEqual([]);
  });

  it.each(Object.entries(FOLDERS))("draws the folders of %s in their order", (layer, order) => {
    const page = committedFiles().find(({ path }) => path === "ARCHITECTURE.md")?.text ?? "";
    const drawing = page.split(`\nsrc/${layer}/\n`)[1]?.split(/\n\n|```/)[0] ?? "";
    expect(drawing.match(/(?<=^ +)[\w.-]+/gm)?.toReversed()).toEqual(order);
  });

  it.each(Object.entries(FOLDERS))("has each floor that the order of %s names", (layer, order) => {
    const own = files.filter(({ path }) => path.startsWith(`src/${layer}/`));
    expect(new Set(own.map(({ path }) => floorOf(path)))).toEqual(new Set(order));
  });

  it("takes the begin of a period from a schedule only in periods/ and legacy/", () => {
    const isComputed = ({ path, text }: (typeof files)[number]) =>
      /^src\/(domain|client|controller|cli)\/(?!periods\/|legacy\/)/.test(path) &&
      /\bprevious(:| =)\s[^;,]*\.previous\(/.test(text);
    expect(files.filter(isComputed).map(({ path }) => path)).toEqual([]);
  });

  it("has no file as wiring that connects no extension", () => {
    const connects = (path: string) =>
      importsOf(files.find((file) => file.path === path)?.text ?? "").some((specifier) =>
        /\/(fleet|takeover)\//.test(specifier),
      );
    expect(WIRING.filter((path) => !connects(path))).toEqual([]);
  });

  it("has an overdue alarm that knows no gate, so that it can catch a wrong one", () => {
    const byPath = new Map(files.map(({ path, text }) => [path, text]));
    const reached = new Set(["src/domain/status/overdue.ts"]);
    for (const path of reached) {
      const text = (byPath.get(path) ?? "").replaceAll(/^import type [^;]*;/gm, "");
      for (const specifier of importsOf(text)) reached.add(resolve(path, specifier));
    }
    expect(reached).toContain("src/domain/ledger/backlog.ts");
    expect([...reached].filter((path) => /\/(gates|decide)\//.test(path))).toEqual([]);
  });

  it("imports nothing of test/ outside of it", () => {
    const outside = committedFiles().filter(({ path }) => /^(?!test\/).*\.tsx?$/.test(path));
    const imports = outside.flatMap(({ path, text }) =>
      importsOf(text)
        .filter((specifier) => specifier.startsWith("."))
        .map((specifier) => `${path}: ${resolve(path, specifier)}`),
    );
    expect(imports.length).toBeGreaterThan(1000);
    expect(imports.filter((line) => line.includes(": test/"))).toEqual([]);
  });

  it("has layers without a cycle", () => {
    const visit = (layer: string, above: readonly string[]): string[] =>
      above.includes(layer)
        ? [[...above, layer].join(" → ")]
        : (LAYERS[layer] ?? [`no layer ${layer}`]).flatMap((next) =>
            visit(next, [...above, layer]),
          );
    expect(Object.keys(LAYERS).flatMap((layer) => visit(layer, []))).toEqual([]);
  });
});

describe("the check refuses", () => {
  it.each<[what: string, path: string, text: string, says: string]>([
    [
      "an import upwards",
      "src/domain/decide.ts",
      'import { x } from "../controller/x.ts";',
      "domain may not import controller",
    ],
    [
      "an import sideways, of a type only",
      "src/kube/x.ts",
      'import type {\n  Lock,\n} from "../lock/index.ts";',
      "kube may not import lock",
    ],
    [
      "an import from deep inside a layer",
      "src/lock/node/client.ts",
      'import { createMetrics } from "../../telemetry/index.ts";',
      "lock may not import telemetry",
    ],
    [
      "a re-export",
      "src/telemetry/index.ts",
      'export * from "../kube/index.ts";',
      "telemetry may not import kube",
    ],
    [
      "an import at run time",
      "src/api/names.ts",
      'const x = await import("../domain/x.ts");',
      "api may not import domain",
    ],
    [
      "an import for its effect",
      "src/controller/x.ts",
      'import "../operator.ts";',
      "controller may not import operator",
    ],
    ["I/O in domain", "src/domain/x.ts", 'import fs from "node:fs";', "domain may not use node:fs"],
    [
      "a package in domain",
      "src/domain/schedule/x.ts",
      'import cron from "node-cron";',
      "domain may not use node-cron",
    ],
    [
      "Kubernetes in lock",
      "src/lock/x.ts",
      'import { KubeConfig } from "@kubernetes/client-node";',
      "lock may not use @kubernetes/client-node",
    ],
    [
      "tests in src",
      "src/main.ts",
      'import "../test/x.ts";',
      "test/x.ts, which is not part of src",
    ],
    [
      "a fleet in the core, even as a type",
      "src/domain/decide/runs.ts",
      'import type { Sight } from "../fleet/sight.ts";',
      "only the wiring may import src/domain/fleet/sight.ts",
    ],
    [
      "a takeover in a step",
      "src/controller/runs/send.ts",
      'import { x } from "../../domain/takeover/jobs.ts";',
      "only the wiring may import src/domain/takeover/jobs.ts",
    ],
    [
      "the inside of restores in a step",
      "src/controller/runs/send.ts",
      'import { x } from "../marks/book.ts";',
      "and not src/controller/marks/book.ts",
    ],
    [
      "a rule in a stored format, even as a type",
      "src/domain/formats/x.ts",
      'import type { Due } from "../ledger/backlog.ts";',
      "formats/ lies below src/domain/ledger/backlog.ts",
    ],
    [
      "an import upwards from a subfolder",
      "src/domain/periods/open-times/x.ts",
      'import { x } from "../../requests/open.ts";',
      "periods/ lies below",
    ],
    [
      "a request in a view",
      "src/client/view/x.ts",
      'import { x } from "../requests/retry.ts";',
      "view/ lies below",
    ],
    [
      "a re-export of a lower folder",
      "src/domain/wiring/x.ts",
      'export type {\n  Ledger,\n} from "../formats/ledger.ts";',
      "re-exports src/domain/formats/ledger.ts",
    ],
    [
      "the inside of restores in the loop",
      "src/controller/reconcile/x.ts",
      'import "../marks/book.ts";',
      "and not src/controller/marks/book.ts",
    ],
    [
      "the inside of restores in a step on a Job",
      "src/controller/jobs/x.ts",
      'import "../marks/book.ts";',
      "and not src/controller/marks/book.ts",
    ],
    [
      "the wiring in a part",
      "src/controller/status/x.ts",
      'import type { Caches } from "../wiring/caches.ts";',
      "status/ lies below src/controller/wiring/caches.ts",
    ],
    [
      "the table of commands in a command",
      "src/cli/commands/x.ts",
      'await import("../dispatch/table.ts");',
      "commands/ lies below",
    ],
    [
      "a higher folder in a loose file",
      "src/lock/errors.ts",
      'import "./node/node.ts";',
      "errors.ts lies below src/lock/node/node.ts",
    ],
    [
      "a higher loose file in a folder",
      "src/kube/auth/x.ts",
      'import "../index.ts";',
      "auth/ lies below src/kube/index.ts",
    ],
    [
      "a higher loose file in a loose file",
      "src/kube/verbs.ts",
      'import "./client.ts";',
      "verbs.ts lies below src/kube/client.ts",
    ],
    [
      "a re-export in the index of a folder",
      "src/controller/status/index.ts",
      'export { x } from "../ledger/cas.ts";',
      "re-exports src/controller/ledger/cas.ts",
    ],
    ["a loose file without a place in the order", "src/lock/x.ts", "", 'add "x.ts"'],
    ["a folder without a place in the order", "src/domain/misc/x.ts", "", "FOLDERS"],
    ["a file beside the folders", "src/client/x.ts", "", "FOLDERS"],
    ["a folder that is no layer", "src/utils/x.ts", "", 'no layer "utils"'],
  ])("%s", (_, path, text, says) => {
    expect(layeringViolations(source(path, text))).toEqual([expect.stringContaining(says)]);
  });
});

describe("the check allows", () => {
  it.each<[what: string, path: string, text: string]>([
    [
      "an import downwards",
      "src/controller/locks/x.ts",
      'import { x } from "../../lock/index.ts";',
    ],
    ["a re-export in the entry of a layer", "src/lock/index.ts", 'export * from "./errors.ts";'],
    ["an import within the layer", "src/lock/node/x.ts", 'import { x } from "../quorum.ts";'],
    [
      "the clock for everybody",
      "src/domain/job/x.ts",
      'import type { Clock } from "../../base/clock.ts";',
    ],
    ["files that are not in src", "test/domain/x.ts", 'import { x } from "../../src/kube/x.ts";'],
    ["a fleet in the wiring", "src/controller/wiring/extensions.ts", 'import "../fleet/index.ts";'],
    ["the core in an extension", "src/domain/fleet/x.ts", 'import "../decide/types.ts";'],
    ["the interface of restores", "src/controller/runs/x.ts", 'import "../restore/index.ts";'],
    ["words in a comment", "src/domain/job/x.ts", '// ported from "kube": import nothing'],
  ])("%s", (_, path, text) => {
    expect(layeringViolations(source(path, text))).toEqual([]);
  });
});

it("every form of import is seen", () => {
  const text = [
    'import a from "./a.ts";',
    "import {\n  b,\n} from './b.ts';",
    'export { c } from "./c.ts";',
    'import type { D } from "./d.ts";',
    'import "./e.ts";',
    'const f = await import("./f.ts");',
  ].join("\n");
  const seen = importsOf(text).toSorted();
  expect(seen).toEqual(["./a.ts", "./b.ts", "./c.ts", "./d.ts", "./e.ts", "./f.ts"]);
});

describe("import circles", () => {
  it("do not exist in src, not even by types", () => {
    const files = committedFiles().filter(({ path }) => /^src\/.*\.tsx?$/.test(path));
    expect(importCircles(files)).toEqual([]);
  });

  it("are found, also through other files", () => {
    const files = [
      { path: "src/a.ts", text: 'import { b } from "./b.ts";' },
      { path: "src/b.ts", text: 'import type { C } from "./c/index.ts";' },
      { path: "src/c/index.ts", text: 'export * from "../a.ts";' },
    ];
    expect(importCircles(files)).toEqual(["src/a.ts → src/b.ts → src/c/index.ts → src/a.ts"]);
  });
});
