/** `convert` keeps the retries of a CronJob. test/cli/saved.test.ts has the ways to save a file. */
import { mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { call, lockedCronJob } from "../../tools/lab/call.ts";

const RETRY = { limit: 6, delaySeconds: 10 };
const LINE = "retry: { limit: 6, delaySeconds: 10 }";
const HEAD = "apiVersion: batch/v1\nkind: CronJob\nmetadata: {name: report}\nspec:\n";
const TIMES = "  schedule: '@daily' # at night\n  concurrencyPolicy: Forbid\n";
const PROGRAM = "containers: [{name: main, image: bill}]";
const DATED = 'containers: [{name: main, image: bill, args: ["$(LOCKEDCRON_SCHEDULED_DATE)"]}]';

const templateOf = (pod = `restartPolicy: Never, ${PROGRAM}`, job = ""): string =>
  `  jobTemplate:\n    spec: {${job}template: {spec: {${pod}}}}\n`;
const PLAIN = HEAD + TIMES + templateOf();

test("a CronJob gets its retry in one line among its short fields, and that is said", async () => {
  const { out, error } = await call(["convert", "-"], PLAIN);
  expect(out.split("spec:\n")[1]).toBe(`${TIMES}  ${LINE}\n${templateOf()}`);
  expect(error).toContain(`-: report: it gets ${LINE} in place of Kubernetes' six retries\n`);
});

test.each([
  ["names its date", templateOf(`restartPolicy: Never, ${DATED}`), undefined, "gets no spec.retry"],
  ["has several pods", templateOf(undefined, "parallelism: 2, "), RETRY, "write backoffLimit: 6"],
])("a CronJob that %s is told what it loses", async (_, template, retry, note) => {
  const { code, out, error } = await call(["convert", "-"], HEAD + TIMES + template);
  expect([code, parse(out).spec.retry, error]).toEqual([0, retry, expect.stringContaining(note)]);
});

test.each([
  ["backoffLimit: 0", templateOf(undefined, "backoffLimit: 0, "), undefined],
  ["a retry already", `  retry: {limit: 1}\n${templateOf()}`, { limit: 1 }],
])("a CronJob with %s gets no retry, and no note", async (_, fields, retry) => {
  const { out, error } = await call(["convert", "-"], HEAD + TIMES + fields);
  expect([parse(out).spec.retry, error]).toEqual([retry, expect.not.stringContaining("retr")]);
});

const TEMPLATE_FIRST = HEAD + templateOf() + TIMES;

test.each([
  ["block style", PLAIN],
  ["CRLF", PLAIN.replaceAll("\n", "\r\n")],
  ["its template first", TEMPLATE_FIRST],
  ["no line break at its end", TEMPLATE_FIRST.trimEnd()],
  ["CRLF, and none at its end", TEMPLATE_FIRST.trimEnd().replaceAll("\n", "\r\n")],
  ["flow style", JSON.stringify(parse(PLAIN), null, 1).replaceAll(/"(\w+)":/g, "$1:")],
  ["JSON", JSON.stringify(parse(PLAIN), null, 2)],
  ["JSON in one line", JSON.stringify(parse(TEMPLATE_FIRST))],
  ["a List", `apiVersion: v1\nkind: List\nitems:\n- ${PLAIN.replaceAll(/\n(?=.)/g, "\n  ")}`],
])("a file with %s goes there and back without a loss or a change", async (_, text) => {
  const there = await call(["convert", "-"], text);
  expect(there.out).toMatch(/retry"?: \{ "?limit"?: 6, "?delaySeconds"?: 10 \}/);
  expect(await call(["convert", "--to=cronjob", "-"], there.out)).toEqual({
    code: 0,
    out: text,
    error: "",
  });
});

test.each([
  ["has other values", lockedCronJob("schedule: '@daily'", "retry: {limit: 6}")],
  ["is beside OnFailure", lockedCronJob("schedule: '@daily'", LINE).replace("Never", "OnFailure")],
])("a retry that %s is a loss of the way back", async (_, text) => {
  expect(await call(["convert", "--to=cronjob", "-"], text)).toMatchObject({
    code: 1,
    error: expect.stringContaining("spec.retry: a CronJob starts no second Job"),
  });
});

describe("with Kustomize", () => {
  async function convertAs(role: string, text: string): Promise<[unknown, string[]]> {
    await using folder = await mkdtempDisposable(join(tmpdir(), "retries-"));
    const at = (name: string): string => join(folder.path, name);
    await writeFile(at("kustomization.yaml"), `${role}: [job.yaml]`);
    await writeFile(at("job.yaml"), text);
    const { out, error } = await call(["convert", at("job.yaml")]);
    return [parse(out).spec.retry, error.split("\n").filter((line) => line.includes("spec.retry"))];
  }

  test.each([
    ["a whole template", templateOf(), RETRY, ["each overlay inherits spec.retry"]],
    ["no restartPolicy", templateOf(PROGRAM), undefined, ["its template is not complete"]],
    ["no program", templateOf("restartPolicy: Never"), undefined, ["template is not complete"]],
    ["no template", "", undefined, ["its template is not complete"]],
    ["only a limit", templateOf("", "backoffLimit: 2, "), undefined, []],
  ])("a base with %s gets its retry, or none", async (_, template, retry, notes) => {
    expect(await convertAs("resources", HEAD + TIMES + template)).toEqual([
      retry,
      notes.map((note) => expect.stringContaining(note)),
    ]);
  });

  test.each([
    ["a whole template", templateOf(), [`add ${LINE} in this overlay`]],
    ["a limit", templateOf("", "backoffLimit: 0, "), ["retry: null"]],
    ["OnFailure", templateOf("restartPolicy: OnFailure"), ["retry: null"]],
    ["the date", templateOf(DATED), ["retry: null"]],
    ["another image", templateOf(PROGRAM), []],
  ])("a patch with %s gets no retry, and is told what its base needs", async (_, text, notes) => {
    expect(await convertAs("patchesStrategicMerge", HEAD + TIMES + text)).toEqual([
      undefined,
      notes.map((note) => expect.stringContaining(note)),
    ]);
  });

  test.each([
    ["/spec/jobTemplate/spec/backoffLimit", true],
    ["/spec/jobTemplate/spec/activeDeadlineSeconds", false],
    ["/spec/backoffLimit", false],
  ])("a JSON patch that adds %s is told of the retry of its base: %s", async (path, isTold) => {
    const { error } = await call(["convert", "-"], `- {op: add, path: ${path}, value: 0}\n`);
    expect(error.includes("-:1: [0]: this patch has its own retry settings")).toBe(isTold);
  });
});
