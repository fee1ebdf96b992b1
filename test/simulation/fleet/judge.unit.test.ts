import { describe, expect, it } from "vitest";
import { withExemptions } from "../judge/allows.ts";
import { judgeFleet } from "../judge/fleet/judge.ts";
import type { SiteSeen } from "../judge/fleet/seen.ts";
import { nothingSeen, type Request, type Rules, type Run } from "../judge/seen.ts";
import { aRun, resultOf, RULES, S, SPEC } from "../samples.ts";

/** The exemptions and the kinds of violations in a fleet of two, where `eu` has all runs and requests. */
function verdictsOn(
  rules: Rules,
  runs: Run[],
  eu: Partial<SiteSeen> = {},
  requests: Request[] = [],
): string[] {
  const end = 390 * S;
  const reports = [{ at: S, sync: "InSync", failures: 0 }];
  const copy = { ...nothingSeen(), name: "report", uid: "1", rules, specs: [SPEC], reports };
  const site = {
    end,
    faults: [],
    errors: [],
    orders: [],
    builtAt: 0,
    goneAt: Infinity,
  };
  const sites = [
    {
      ...site,
      name: "eu",
      subjects: [{ ...copy, runs, requests, entries: runs.map(resultOf) }],
      ...eu,
    },
    { ...site, name: "us", subjects: [copy] },
  ];
  const found = withExemptions(() =>
    judgeFleet({ end, sites, jobs: [{ name: "report", rules }], errors: [] }),
  );
  return [...new Set(found.map(({ kind, exemption }) => exemption ?? kind))];
}

const STANDS_STILL = "stands still after faults";

describe.each(["Forbid", "Allow"] as const)("a fleet with %s and maxActiveRuns 2", (policy) => {
  const rules = { ...RULES, policy, maxActive: 2 };
  const twoActive = [aRun(100, 100, 230), aRun(200, 200, 170)];

  it("may wait at the limit", () => {
    expect(verdictsOn(rules, [...twoActive, aRun(300, 330)])).toEqual([]);
  });

  it("must not wait below the limit", () => {
    expect(verdictsOn(rules, [...twoActive, aRun(300, 370)])).toEqual([STANDS_STILL]);
  });

  it("must not exceed the limit", () => {
    expect(verdictsOn(rules, [...twoActive, aRun(300)])).toEqual(["overlap"]);
  });
});

describe("the checker of fleets", () => {
  it("finds an overlap after a restore", () => {
    const faults = [{ kind: "restore" as const, from: 20 * S, to: 30 * S, backupAt: 10 * S }];
    expect(verdictsOn(RULES, [aRun(100), aRun(200, 200, 130), aRun(300)], { faults })).toContain(
      "overlap",
    );
  });

  it("counts a request that waits for a drain, and finds one that never starts after it", () => {
    const orders = [
      { at: 110 * S, order: "drained" as const },
      { at: 150 * S, order: null },
    ];
    const manual = { ...aRun(155), job: "report-m000000001", request: "one" };
    const request: Request = {
      at: 125 * S,
      kind: "trigger",
      id: "one",
      beside: false,
      runs: [{ time: NaN, job: manual.job }],
    };
    const runs = [aRun(100), aRun(200), aRun(300)];
    expect(verdictsOn(RULES, [...runs, manual], { orders }, [request])).toEqual(["requestWaits"]);
    expect(verdictsOn(RULES, runs, { orders }, [request])).toEqual(["request lost"]);
  });
});
