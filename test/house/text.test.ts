import { readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { ConditionType, EventReason, Reason } from "../../src/api/reasons.ts";
import { ProblemReason } from "../../src/api/problem-reasons.ts";
import { JOB_FAILURES } from "../../tools/docs/other-reasons.ts";
import { machineViolations, paceViolations, reasonViolations } from "../../tools/house/text.ts";
import { committedFiles } from "./files.ts";

const DOCS = path.resolve(import.meta.dirname, "../../docs");
const files = committedFiles();

describe("no committed file belongs to one machine", () => {
  const inText = (text: string) => machineViolations([{ path: "a.md", text: `first\n${text}` }]);
  const join = (...parts: string[]): string => parts.join("/");

  it("in the project", () => {
    expect(files.length).toBeGreaterThan(50);
    expect(machineViolations(files)).toEqual([]);
  });

  it.each([
    ["a home folder", join("", "home", "alice", "lockedcron")],
    ["root's home", `cd ${join("", "root", "src")}`],
    ["a Mac's", `"${join("", "Users", "alice", "x")}"`],
    ["a build host's", `(${join("", "work", "main")})`],
    ["a registry", `https://${["registry", "npmjs", "org"].join(".")}/x`],
    ["an address pinned by a lock file", '"resolved": "'.concat("http://10.0.0.1/x.tgz")],
  ])("or the check says so: %s", (_, text) => {
    expect(inText(text)).toEqual([expect.stringMatching(/^a\.md:2: holds /)]);
  });

  it.each(["a/work/b", "$HOME/work/x", "~/work/x", "/workqueue/x", "homework", "at /home"])(
    "and %s is nobody's machine",
    (text) => {
      expect(inText(text)).toEqual([]);
    },
  );
});

describe("no test depends on how fast the machine is", () => {
  it("in the project", () => {
    expect(paceViolations(files)).toEqual([]);
  });

  it.each([
    // In two parts, or this file would break the rule.
    ["}, 60", "_000);", "a time limit of its own"],
    ["  test", "Timeout: 5", "a time limit of its own"],
    ['it("a", { time', "out: 60_000 }, () => {", "a time limit of its own"],
    ["expect(performance", ".now() - began).toBeLessThan(50);", "an assertion on how long"],
    ["{ retry", ": 2 }", "a retry"],
  ])("or the check says so: %s%s", (start, end, says) => {
    const found = paceViolations([{ path: "test/a.test.ts", text: `first\n${start}${end}` }]);
    expect(found).toEqual([expect.stringContaining(`test/a.test.ts:2: has ${says}`)]);
  });
});

describe("every reason is documented", () => {
  it("in the project", () => {
    const tables = [EventReason, ConditionType, Reason, ProblemReason];
    const reasons = tables.flatMap((table) => Object.values(table));
    const page = readFileSync(path.join(DOCS, "reference/reasons.md"), "utf8");
    const all = [...reasons, ...Object.keys(JOB_FAILURES)];
    expect(reasonViolations(all, page)).toEqual([]);
  });

  it("or the check says so, in both directions", () => {
    const page =
      "| reason | meaning |\n| --- | --- |\n| `Due`, `Late` | `Now` is not in column one |";
    expect(reasonViolations(["Due", "Lost"], page)).toEqual([
      "Lost has no row in docs/reference/reasons.md",
      "docs/reference/reasons.md explains Late, which is none",
    ]);
  });
});
