/** The code in the image: small, the same each time, whole, and under licences that allow it. */
import { execFile } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, it } from "vitest";
import { commitOf } from "../../src/version.ts";
import { ROOT } from "../../tools/ci/command.ts";
import { bundle, type Bundle } from "../../tools/image/bundle.ts";
import { packagesOf } from "../../tools/image/third-party.ts";
import { sbom } from "../../tools/release/sbom.ts";

const run = promisify(execFile);
/** Permissive, and none that asks for more than to be named. */
const ALLOWED = new Set([
  "MIT",
  "ISC",
  "Apache-2.0",
  "0BSD",
  "BSD-2-Clause",
  "BSD-3-Clause",
  "Unlicense",
]);
const MAX_BYTES = 25 * 1024 * 1024;

let dir: string;
let made: Bundle;

beforeAll(async () => {
  dir = mkdtempSync(path.join(tmpdir(), "lockedcron-bundle-"));
  made = await bundle(path.join(dir, "one"));
});
afterAll(() => rmSync(dir, { recursive: true, force: true }));

const filesIn = (folder: string): string[] =>
  readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => path.join(entry.parentPath, entry.name))
    .toSorted();

const node = (...args: string[]) =>
  run(process.execPath, args, { cwd: dir, env: { PATH: "/nonexistent" } });

it("is below the 25 MB that it may have", () => {
  const size = filesIn(path.join(dir, "one")).reduce((sum, file) => sum + statSync(file).size, 0);
  expect(size).toBeLessThan(MAX_BYTES);
  expect(size).toBeGreaterThan(1024 * 1024);
});

it("comes out the same twice", async () => {
  await bundle(path.join(dir, "two"));
  const contents = (folder: string) =>
    filesIn(folder).map((file) => [path.relative(folder, file), readFileSync(file, "utf8")]);
  expect(contents(path.join(dir, "two"))).toEqual(contents(path.join(dir, "one")));
});

it("needs no node_modules: operator and CLI run from it alone", async () => {
  const { version } = JSON.parse(readFileSync(path.join(ROOT, "package.json"), "utf8")) as {
    version: string;
  };
  expect((await node("one/dist/main.js", "--version")).stdout).toBe(`${version}\n`);
  for (const program of ["one/dist/main.js", "one/dist/cli.js"]) {
    expect((await node(program, "--version", "--verbose")).stdout).toContain(commitOf(ROOT));
  }
  const next = ["next", "--schedule=0 9 * * *", "--time-zone=Europe/Berlin", "--count=1"];
  const { stdout } = await node("one/dist/cli.js", ...next, "--after=2026-11-30T00:00:00Z");
  expect(stdout).toBe("2026-11-30T08:00:00Z   2026-11-30T09:00:00+01:00\n");
  expect((await node("one/dist/cli.js", "completion", "bash")).stdout).toContain("complete ");
  // `docker run IMAGE lockedcron ...`: its entrypoint is node, and its folder that of the bundle.
  const options = { cwd: path.join(dir, "one") };
  const help = await run(process.execPath, ["lockedcron", "check", "--help"], options);
  expect(help.stdout).toContain("Usage: lockedcron check");
});

it("gives the operator no code that only a thread or nobody needs, and all in one byte a character", async () => {
  const report = `process.on("exit", () => console.log(JSON.stringify(Object.keys(require.cache))))`;
  const { stdout } = await node("--eval", `require("./one/dist/process.js"); ${report}`);
  const code = (JSON.parse(stdout) as string[]).map((file) => readFileSync(file, "utf8")).join("");
  expect(code.includes("ProxyAgent")).toBe(true);
  // Of the reader of iCalendar, and of undici's mocks.
  expect(["RRuleTemporal", "MockAgent"].filter((name) => code.includes(name))).toEqual([]);
  expect(code.match(/[^\0-\xFF]/gu)).toBeNull();
});

it("holds packages of licences that allow it, each named with its text", async () => {
  const bom = JSON.parse(await sbom(ROOT, { version: "1.2.3", packages: made.packages })) as {
    components: { name: string; licenses?: { expression: string }[]; hashes?: object[] }[];
  };
  const bad = bom.components.filter(
    ({ licenses }) => !ALLOWED.has(licenses?.[0]?.expression ?? "none"),
  );
  expect(bad).toEqual([]);
  expect(bom.components.filter(({ hashes }) => hashes === undefined)).toEqual([]);
  const page = readFileSync(path.join(dir, "one/THIRD-PARTY.md"), "utf8");
  for (const { name } of bom.components) expect(page).toContain(`\n## ${name} `);
});

it("knows a package by the path of its modules, nested ones too", () => {
  expect(
    packagesOf([
      "/x/src/main.ts",
      "/x/node_modules/b/index.js",
      "\0/x/node_modules/b/other.js?commonjs",
      "/x/node_modules/@a/c/node_modules/d/index.js",
    ]),
  ).toEqual(["node_modules/@a/c/node_modules/d", "node_modules/b"]);
});
