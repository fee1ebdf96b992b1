/** A real run of vitest, with tests that fail in each way: what it tells the person who has to go on from there. */
import { existsSync, readFileSync, rmSync } from "node:fs";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { ROOT } from "../../tools/ci/command.ts";
import { whereToLook, type Report } from "../../tools/ci/reporter.ts";
import { STAGE_VARIABLE } from "../../tools/lab/logs.ts";
import { openSamples } from "./samples.ts";

const SAMPLE = `
import { openLog } from "${ROOT}/tools/lab/logs.ts";
import { beforeAll, describe, expect, test } from "vitest";
const say = async (text) => new Promise((done) => openLog("replica").end(text, done));

beforeAll(() => say("for all of the file"));
describe("a group", () => {
  test("that works", async () => { await say("no use"); });
  test("that fails: $1 (it's odd)", async () => { await say("the reason"); expect(1).toBe(2); });
});
`;
const BROKEN = `
import { beforeAll, test } from "vitest";
beforeAll(() => { throw new Error("no set-up"); });
test("never begins", () => {});
`;

const samples = openSamples({ "sample.test.js": SAMPLE, "broken.test.js": BROKEN });
let report: Report;

beforeAll(async () => {
  report = await samples.run();
});
afterAll(() => {
  samples[Symbol.dispose]();
  const ofFile = path.join(ROOT, failureOf("that fails").logs[0] ?? "", "..");
  rmSync(ofFile, { recursive: true });
});

const failureOf = (name: string) => report.failures.find((failure) => failure.name.includes(name))!;

describe("the report of a run", () => {
  it("counts the tests, and a set-up that failed once", () => {
    expect(report.passed).toBe(1);
    expect(report.failures.map(({ name }) => name).toSorted()).toEqual([
      "test/broken.test.js",
      "test/sample.test.js > a group > that fails: $1 (it's odd)",
    ]);
    expect(failureOf("broken").message).toContain("no set-up");
    expect(report.files).toContainEqual({
      file: "test/sample.test.js",
      seconds: expect.any(Number),
    });
  });

  it("has the product's log of the test that failed and of what its file shares, and no other", () => {
    const { logs } = failureOf("that fails");
    expect(logs.map((log) => readFileSync(path.join(ROOT, log, "replica.log"), "utf8"))).toEqual([
      "the reason",
      "for all of the file",
    ]);
    expect(whereToLook(failureOf("that fails"))).toMatch(/expected 1 to be 2[^]*\n +the reason\n/);
    const [own = ""] = logs;
    expect(existsSync(path.join(ROOT, own, "../a-group-that-works"))).toBe(false);
  });

  it("has a command that runs that test alone", async () => {
    const { command } = failureOf("that fails");
    const name = /-t '(.*)'$/.exec(command)?.[1]?.replaceAll(String.raw`'\''`, "'") ?? "";
    expect(command).toContain("npx vitest run --project sample test/sample.test.js -t ");
    const again = await samples.run("test/sample", "-t", name);
    expect(again).toMatchObject({ passed: 0, skipped: 1, failures: [{ command }] });
  });

  it("keeps those logs when the same file passes in another stage", async () => {
    vi.stubEnv(STAGE_VARIABLE, "another");
    onTestFinished(() => void vi.unstubAllEnvs());
    expect(await samples.run("test/sample", "-t", "that works")).toMatchObject({ passed: 1 });
    expect(whereToLook(failureOf("that fails"))).toContain("the reason");
  });
});
