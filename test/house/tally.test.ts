import { describe, expect, it } from "vitest";
import type { Report } from "../../tools/ci/reporter.ts";
import { countOne, refuseSkips, rowOf, summarize, tallyVitest } from "../../tools/ci/tally.ts";

const good = { code: 0, seconds: 1, timedOut: false };
const bad = { ...good, code: 1 };
const report = (o: Partial<Report> = {}): Report => ({
  passed: 0,
  skipped: 0,
  failures: [],
  ...o,
});
const FAILURE = { name: "a works", message: "it does not", command: "npx a", logs: [] };

describe("a run of vitest", () => {
  it("counts what its report says", () => {
    const tally = tallyVitest("unit", report({ passed: 5, skipped: 3, failures: [FAILURE] }), bad);
    expect(tally).toMatchObject({ passed: 5, skipped: 3, failures: [FAILURE] });
  });

  it.each([
    ["wrote no report", undefined, { ...bad, code: 134 }, "ended with exit code 134 and no report"],
    ["had to be stopped", report({ passed: 3 }), { ...good, timedOut: true }, "took too long"],
    ["failed without a failed test", report({ passed: 3 }), bad, "exit code 1"],
  ])("that %s is a failure", (_, counted, ended, message) => {
    const { failures } = tallyVitest("unit", counted, ended);
    expect(failures).toEqual([
      {
        name: "unit",
        message: expect.stringContaining(message) as string,
        command: "npx node tools/test.ts --all unit",
        logs: [],
      },
    ]);
  });
});

describe("the summary", () => {
  const unit = tallyVitest("unit", report({ passed: 10 }), good);

  it("ends in the count, alone on its line", () => {
    const { text, good: passed } = summarize([unit, countOne("demo", true, 2)]);
    expect(text.split("\n").at(-1)).toBe("11 passed, 0 failed");
    expect(passed).toBe(true);
  });

  it("counts what was skipped, also in the line of its stage", () => {
    const nodes = tallyVitest("nodes", report({ skipped: 1 }), good);
    const { text, good: passed } = summarize([unit, nodes]);
    expect(text.split("\n").at(-1)).toBe("10 passed, 0 failed, 1 skipped");
    expect(rowOf(nodes)).toMatch(/^nodes +0 +0 +1 /);
    expect(passed).toBe(true);
  });

  it("is bad with NO_SKIPS=1 when one was skipped, and only then", () => {
    const nodes = tallyVitest("nodes", report({ passed: 1, skipped: 2 }), good);
    const { text, good: passed } = summarize([unit, nodes].map(refuseSkips));
    expect(text).toContain("FAILED nodes: 2 skipped, and NO_SKIPS=1 allows none");
    expect(text.split("\n").at(-1)).toBe("11 passed, 1 failed, 2 skipped");
    expect(passed).toBe(false);
  });

  it("is bad when one failed, and says where to look", () => {
    const { text, good: passed } = summarize([unit, countOne("demo", false, 2, "exit code 1")]);
    expect(text.split("\n").at(-1)).toBe("10 passed, 1 failed");
    expect(text).toContain(
      "  demo\n      exit code 1\n    run it alone: npx node tools/test.ts --all demo\n",
    );
    expect(passed).toBe(false);
  });

  it("names each failure again right before the count", () => {
    const failed = tallyVitest(
      "unit",
      report({ failures: [{ ...FAILURE, message: "it\n  does not" }] }),
      bad,
    );
    const last = summarize([failed]).text.split("\n").slice(-3);
    expect(last).toEqual(["FAILED a works: it does not", "", "0 passed, 1 failed"]);
  });

  it.each([[[]], [[tallyVitest("nodes", report({ skipped: 1 }), good)]]])(
    "is bad when no test ran",
    (tallies) => {
      expect(summarize(tallies).good).toBe(false);
    },
  );
});

it("the summary has the five slowest files of all stages, and still ends with the count", () => {
  const stage = (name: string, ...times: number[]) => {
    const files = times.map((seconds) => ({ file: `f${seconds}`, seconds }));
    return tallyVitest(name, report({ passed: 1, files }), good);
  };
  const { text } = summarize([stage("unit", 1, 30, 9), stage("ui", 100, 2, 20)]);
  expect(text.match(/f\d+ .*/g)).toEqual([
    "f100 (ui)",
    "f30 (unit)",
    "f20 (ui)",
    "f9 (unit)",
    "f2 (ui)",
  ]);
  expect(text).toMatch(/\n2 passed, 0 failed$/);
});
