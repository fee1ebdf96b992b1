/** What holds for each command, and how the words of a call are read. */
import { readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { commandIn, COMMANDS } from "../../src/cli/dispatch/table.ts";
import { readCall } from "../../src/cli/framework/call.ts";
import { flagsOf } from "../../src/cli/dispatch/help.ts";
import { call } from "../../tools/lab/call.ts";

/** The words of an example as the shell splits them. */
const wordsOf = (example: string): string[] =>
  (example.match(/'[^']*'|\S+/g) ?? []).map((word) => word.replaceAll("'", ""));

describe.each(COMMANDS.map(({ name, load }) => [name, load] as const))(
  "lockedcron %s",
  (name, load) => {
    test("--help begins with an example, and explains each flag", async () => {
      const spec = await load();
      const { code, out } = await call([...name.split(" "), "--help"]);
      expect(code).toBe(0);
      expect(out.startsWith(`Example: ${spec.example}\n`)).toBe(true);
      for (const flag of await flagsOf(spec)) expect(out).toContain(` --${flag.name}`);
      expect(out.split("\n").filter((line) => line.length > 100 && !line.startsWith("Ex"))).toEqual(
        [],
      );
    });

    test("accepts its own example", async () => {
      const spec = await load();
      const [, ...words] = wordsOf(spec.example.replace(/^.*<\(|\)$| > .*$/g, ""));
      const found = commandIn(words);
      expect(found?.entry.name).toBe(name);
      const { problems } = readCall({ ...spec, flags: await flagsOf(spec) }, found?.rest ?? []);
      expect(problems).toEqual([]);
    });
  },
);

test("--help lists all commands but the chart's, the daily ones first, and --version shows the version", async () => {
  const text = (await call(["--help"])).out.replaceAll(/\s+/g, " ");
  const hidden = COMMANDS.filter(({ name, summary }) => !text.includes(` ${name} ${summary} `));
  expect(hidden.map(({ name }) => name)).toEqual([
    "ui-server",
    "redis-password",
    "redis-certificate",
    "release-finalizers",
  ]);
  expect(text).toMatch(/Kubernetes cron jobs .*: list .*: retry .*: next /);
  expect((await call(["--version"])).out).toMatch(/^\d+\.\d+\.\d+\n$/);
});

test("help of an unknown command is an error", async () => {
  const { code, error } = await call(["help", "trigerr"]);
  expect(code).toBe(2);
  expect(error).toContain("Did you mean trigger?");
});

test("a command with two words in its name", async () => {
  expect((await call(["help", "fleet", "join"])).out).toMatch(/^Example: lockedcron fleet join /);
  for (const words of [["fleet"], ["fleet", "--help"], ["fleet", "jion"], ["help", "fleet"]]) {
    const { code, error } = await call(words);
    expect(code).toBe(2);
    expect(error).toMatch(/^These commands begin with fleet:\n  fleet join .* fleet undrain /s);
  }
});

test("one message names all mistakes, and shows a call that works", async () => {
  const { code, error } = await call(["trigger", "--overide", "-n", "a", "-n", "b", "--id"]);
  expect(code).toBe(2);
  expect(error.split("\n")).toEqual([
    "lockedcron trigger: the call is wrong.",
    "  --overide is not a flag of this command. Did you mean --override?",
    "  -n is given twice. Keep one of them.",
    "  --id needs a value (ID).",
    "  NAME is missing.",
    "Example: lockedcron trigger report --namespace team",
    "See lockedcron trigger --help.",
    "",
  ]);
});

async function read(line: string) {
  const { entry, rest } = commandIn(wordsOf(line))!;
  const {
    call: { operands, values, lists, switches },
    help,
    problems,
  } = readCall(await entry.load(), rest);
  const flags = {
    ...values,
    ...lists,
    ...Object.fromEntries([...switches].map((name) => [name, true])),
  };
  return { operands, flags, help, problems };
}

test.each<[line: string, operands: string[], flags: object]>([
  ["status -n team a", ["a"], { namespace: "team" }],
  ["status a -nteam -o=json", ["a"], { namespace: "team", output: "json" }],
  ["list -An team", [], { "all-namespaces": true, namespace: "team" }],
  ["list -Al=a=b", [], { "all-namespaces": true, selector: "a=b" }],
  ["suspend a --note==x b", ["a", "b"], { note: "=x" }],
  ["suspend a --note '-1 day'", ["a"], { note: "-1 day" }],
  ["suspend a --note=", ["a"], { note: "" }],
  [
    "trigger a --args=--wait --args -1 --args= --wait",
    ["a"],
    { args: ["--wait", "-1", ""], wait: true },
  ],
  ["logs a -f", ["a"], { follow: true }],
  ["convert a -f b c --filename=d -f - -", ["a", "b", "c", "d", "-", "-"], {}],
  ["lint a -- --strict -h --", ["a", "--strict", "-h", "--"], {}],
])("%s is understood", async (line, operands, flags) => {
  expect(await read(line)).toEqual({ operands, flags, help: false, problems: [] });
});

test.each([
  ["trigger a --wait=false", '--wait takes no value. Remove "false".'],
  ["trigger a --no-wait", "--no-wait is not a flag of this command. See --help for all flags."],
  ["trigger a --id --wait", "--id needs a value (ID)."],
  ["trigger a --args --help", "--args needs a value (ARG)."],
  ["trigger --args --help a", "--args needs a value (ARG)."],
  ["list --=hush", "-- is not a flag of this command. See --help for all flags."],
  ["trigger a --args -h", "--args needs a value (ARG)."],
  ["trigger --id -- a", "--id needs a value (ID)."],
  ["trigger a --wait --wait", "--wait is given twice. Keep one of them."],
  ["status a --namespace b -n c", "-n is given twice. Keep one of them."],
  ["suspend a -1", "-1 is not a flag of this command. See --help for all flags."],
  ["suspend a -l=", "-l is empty. Give it a value (LABELS), or leave the flag out."],
  ["ui --port 0", '--port: "0" is not a whole number from 1 to 65535.'],
  ["list --token hush", "--token is not a flag of this command. See --help for all flags."],
  ["list -phush", "-p is not a flag of this command. See --help for all flags."],
])("%s is refused", async (line, problem) => {
  expect(await read(line)).toMatchObject({ help: false, problems: [problem] });
});

/** The packages that load with a file: not types, and not what `import()` loads later. */
function packagesOf(file: string, seen = new Set<string>()): string[] {
  if (seen.has(file) || !file.endsWith(".ts")) return [];
  seen.add(file);
  const imports = readFileSync(file, "utf8").matchAll(
    /^(?:import|export) (?:[{*][^;]*? from |\w+ from )?"(.+?)"/gm,
  );
  return [...imports].flatMap(([, name = ""]) =>
    name.startsWith(".") ? packagesOf(path.resolve(file, "..", name), seen) : [name],
  );
}

const INDEX = path.resolve(import.meta.dirname, "../../src/cli/dispatch/table.ts");
const FILES = new Set(readFileSync(INDEX, "utf8").match(/(?<=import\(")[^"]+/g));

test.each(["../main.ts", ...FILES])(
  "--help and the TAB key load no slow package with %s",
  (file) => {
    const packages = packagesOf(path.resolve(INDEX, "..", file));
    expect(
      packages.filter(
        (name) =>
          !/^(node:.*|@exodus.bytes.encoding-lite.js|cronstrue|damerau-levenshtein|valibot|yaml)$/.test(
            name,
          ),
      ),
    ).toEqual([]);
  },
);
