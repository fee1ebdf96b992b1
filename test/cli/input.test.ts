/** Files that are too large, or saved in a way that needs a word. */
import { mkdtempDisposable, truncate, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { MAX_FILE_MB } from "../../src/cli/manifests/input.ts";
import { MAX_YAML_MB } from "../../src/cli/manifests/documents.ts";
import { runCli } from "../../src/cli/dispatch/run.ts";
import { checkSize, MAX_SETTINGS_MB } from "../../src/kube/auth/files.ts";
import { call, lockedCronJob, NOW } from "../../tools/lab/call.ts";
import { DOUBTFUL, withSpec } from "./kubectl-reads.ts";
import { read } from "./read.ts";

const MB = 2 ** 20;
const sound = lockedCronJob("schedule: '@daily'");

describe("limits:", () => {
  test.each(["lint", "convert"])("%s refuses a file that is too large", async (command) => {
    const megabyte = Buffer.alloc(MB, "#");
    const { code, out, error } = await call(
      [command, "-"],
      Array.from({ length: MAX_FILE_MB + 1 }, () => megabyte),
    );
    expect(code).toBe(1);
    expect(out + error).toMatch(new RegExp(`^-: .*has more than ${MAX_FILE_MB} MB. Split it`));
  });

  test("a YAML document that is too large is refused, and the next one is read", () => {
    const { values, unreadable } = read(`a: ${"b".repeat(MAX_YAML_MB * MB)}\n---\nc: 1\n`);
    expect(values).toEqual([{ c: 1 }]);
    expect(unreadable).toEqual([
      { place: "a.yaml:1", message: expect.stringContaining("Use JSON") },
    ]);
  });

  test("convert takes a document that becomes larger than the limit", async () => {
    const text = "kind: CronJob\n#".padEnd(MAX_YAML_MB * MB, "#");
    expect((await call(["convert", "-"], text)).code).toBe(0);
  });

  test("a kubeconfig or certificate that is too large is refused by its name", async () => {
    await using folder = await mkdtempDisposable(join(tmpdir(), "limits-"));
    const file = join(folder.path, "config");
    await writeFile(file, "");
    await truncate(file, MAX_SETTINGS_MB * MB + 1);
    const message = `${file} has more than ${MAX_SETTINGS_MB} MB`;
    expect(await call(["list", "--kubeconfig", file])).toMatchObject({
      code: 1,
      error: expect.stringContaining(message),
    });
    expect(() => checkSize(file)).toThrow(message);
  });
});

describe("lint names the cause and the line of", () => {
  const json = JSON.stringify({ kind: "Pod" }, null, 2);
  test.each<[string, string | Buffer, RegExp]>([
    [
      "a star",
      lockedCronJob("schedule: */5 * * * * # often"),
      /^-:7: error: .* quotes: "\*\/5 \* \* \* \*"\n/,
    ],
    ["a macro", lockedCronJob("schedule: @daily"), /^-:7: error: .* quotes: "@daily"\n/],
    ["a no-break space", sound.replace("kind: ", "kind:\u00a0"), /^-:2: error: .*no-break space/],
    ["text behind ---", `a: 1\n--- ${json}`, /^-:2: error: .*only a comment behind ---/],
    ["a document behind ...", `a: 1\n...\n${sound}`, /^-:3: error: kubectl ignores/],
    ["broken JSON among others", `${json}\n{\n"a": 1,\n}`, /^-:6: error: not valid JSON/],
    ["an array of objects", `[${json}]`, /^-:1: error: .* the items of a List/],
    ["an item that is no object", "kind: List\nitems:\n- a", /^-:3: error: not a Kubernetes/],
    ["UTF-16 without a mark", Buffer.from(sound, "utf16le"), /^-: error: .*UTF-16/],
    ["Latin-1", Buffer.from("a: 1\nb: é\n", "latin1"), /^-:2: warning: .*not UTF-8/],
    [
      "a field in the second of two JSON values",
      `${json}\n${JSON.stringify({ ...read(sound).values[0], more: 1 }, null, 2).replace(/\n(?!  "more)/g, "")}`,
      /^-:5: error: more: unknown field/,
    ],
  ])("%s", async (_, input, message) => {
    expect((await call(["lint", "-"], [input])).out).toMatch(message);
  });

  test("convert fails for bytes that it cannot print again, so that a script keeps the file", async () => {
    const { code, error } = await call(["convert", "-"], [Buffer.from("a: 1\nb: é\n", "latin1")]);
    expect(code).toBe(1);
    expect(error).toMatch(/^-:2: .*Save the file as UTF-8\n$/);
  });

  test.each(DOUBTFUL)("%s, which only kubectl refuses", async (_, lines, word) => {
    const { code, out } = await call(["lint", "-"], withSpec(lines).replaceAll(/locked/gi, ""));
    expect(code).toBe(0);
    expect(out).toMatch(new RegExp(`^-:[56]: warning: kubectl .*${word}`));
  });
});

test("a terminal gets no direction mark from convert, and is told why", async () => {
  const shown: string[] = [];
  await runCli(["convert", "-"], {
    stdin: (async function* () {
      yield "kind: CronJob\na: \u202b\n";
    })(),
    out: (text) => Promise.resolve(shown.push(text) > 0),
    error: (text) => void shown.push(text),
    isTerminal: true,
    now: () => NOW,
    env: {},
  });
  expect(shown.join("")).toMatch(/Write to a file.*a: \\u202b/s);
});

test("JSON values that follow each other get --- when another file follows them", async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), "joined-"));
  const file = join(folder.path, "a.yaml");
  await writeFile(file, "c: 3\n");
  const { out } = await call(["convert", "-", file], '{"a": 1}{"b": 2}');
  expect(read(out)).toEqual({ values: [{ a: 1 }, { b: 2 }, { c: 3 }], unreadable: [] });
});

test("a large number in JSON keeps its digits", async () => {
  const spec = '"spec":{"startingDeadlineSeconds":9007199254740993}';
  const { out } = await call(["convert", "-"], `{"kind":"CronJob",${spec}}`);
  expect(out).toContain("LockedCronJob");
  expect(out).toContain(spec);
});
