/** No field and no command is left out of the plans, and each pair of them meets. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { valueAt } from "../../src/base/is-record.ts";
import { COMMANDS as ALL_COMMANDS } from "../../src/cli/dispatch/table.ts";
import { FEATURES, PAIRS, planOf } from "./draw.ts";
import { COMMANDS, FIELDS } from "./features.ts";
import { specOf } from "./world/spec.ts";

/** The seeds of `make simulate` in `make test-all`. */
const PLANS = Array.from({ length: 1000 }, (_, i) => planOf(i + 1));

describe("the generated plans", () => {
  it("have a generator or a reason for each command", () => {
    const named = new Set(Object.keys(COMMANDS).map((name) => name.split(" --")[0]));
    expect(named).toEqual(new Set(ALL_COMMANDS.map(({ name }) => name)));
  });

  it("name tests that exist for what they leave out", () => {
    const paths = Object.values({ ...FIELDS, ...COMMANDS }).flatMap((entry) =>
      "testedIn" in entry ? entry.testedIn : [],
    );
    expect(paths.filter((path) => !existsSync(join(import.meta.dirname, "../..", path)))).toEqual(
      [],
    );
  });

  it("let each pair of features meet, unless the API server refuses it", () => {
    const apart = PAIRS.filter(
      (pair) => !PLANS.some(({ features }) => pair.every((name) => features.includes(name))),
    );
    expect(apart).toEqual([
      ["spec.schedule", "spec.schedules"],
      ["spec.queueLimit", "spec.catchUp.limit"],
    ]);
  });

  it("set each field of a plan in its manifest, or by an edit", () => {
    const lost = PLANS.flatMap(({ seed, features, jobs, steps }) => {
      const spec = specOf(jobs[0]!, false);
      const isEdited = steps.some((step) => step.do === "suspend" && step.forMs !== undefined);
      return features
        .filter((name) => name.startsWith("spec.") && valueAt({ spec }, name) === undefined)
        .filter((name) => name !== "spec.suspendUntil" || !isEdited)
        .map((name) => `${seed} ${name}`);
    });
    expect(lost).toEqual([]);
  });

  it("have each feature under each concurrency policy that allows it", () => {
    const policiesOf = (name: string) =>
      new Set(
        PLANS.filter(({ features }) => features.includes(name)).map(
          ({ jobs }) => jobs[0]!.rules.policy,
        ),
      );
    expect([...FEATURES.keys()].filter((name) => policiesOf(name).size < 5)).toEqual([
      "spec.queueLimit",
      "spec.catchUp.limit",
    ]);
  });
});
