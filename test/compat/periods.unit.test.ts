/** The requests, open times, skips and history cells that releases since 0.3.0 have stored mean the same today. */
import { describe, expect, it } from "vitest";
import { lineOf, runsOfLines, type PastRun } from "../../src/domain/formats/past-run.ts";
import type { Ledger } from "../../src/domain/formats/ledger.ts";
import { previousTime } from "../../src/domain/periods/period.ts";
import { pendingBackfills } from "../../src/domain/requests/open.ts";
import { namesIn, open } from "./open.ts";
import { recordings } from "./stored.ts";

const DAY_MS = 86_400_000;

describe.each(recordings().filter((one) => namesIn(one).includes("open-times")))(
  "the periods of $release",
  (stored) => {
    const ledgerOf = (name: string): Ledger => open(stored, name).ledger;
    const lastRunOf = (name: string): PastRun => runsOfLines(ledgerOf(name).past?.lines).at(-1)!;

    // stored.unit.test.ts rewrites each ledger, which guards only the fields that a scene has left.
    it.each([
      ["fleet-unserved", "unserved"],
      ["fleet-open", "openTimes.changes"],
      ["open-times", "openTimes.skips"],
      ["date-dropped", "editWarning"],
      ["moved", "movedTimes"],
      ["long-request", "requests.0.later"],
      ["retry-all", "requests.1.onlyOpen"],
    ])("the scene %s has left %s", (name, field) => {
      expect(ledgerOf(name)).toHaveProperty(field);
    });

    if (namesIn(stored).includes("waiting-period"))
      it("a time that waits behind later ones keeps its period in the cursor", () => {
        const { runs, cursor } = ledgerOf("waiting-period");
        const { tick, previous } = runs[0]!;
        expect(cursor?.waiting).toContainEqual({ tick, previous });
      });

    it("each line is the same after it was read and written", () => {
      const lines = namesIn(stored).flatMap((name) => ledgerOf(name).past?.lines ?? []);
      expect(runsOfLines(lines).map(lineOf)).toEqual(lines);
    });

    it("the last cells of a line keep their places", () => {
      expect(lastRunOf("retry-all")).toMatchObject({
        reason: "GivenUp",
        requested: { verifiedUser: "admin", note: "written off" },
        previous: Date.parse("2022-01-01T00:00:00Z"),
      });
      expect(lastRunOf("stopped").stoppedBy).toMatchObject({ verifiedUser: "admin" });
      expect(lastRunOf("interval").intervalSeconds).toBe(3);
    });

    it("the pod failures of a run are unknown in a line of 0.3.0, and counted in later ones", () => {
      expect(lastRunOf("pod-failures").podFailures).toBe(
        stored.release === "f7d0af7b" ? undefined : 2,
      );
    });

    it("the run after a skipped day gets both days", () => {
      const { owner, ledger, schedule } = open(stored, "passed-on");
      if (!schedule.ok) throw new Error(schedule.message);
      const skipped = lastRunOf("passed-on").tick;
      const facts = { owner, ledger, schedule: schedule.schedule };
      expect(previousTime(facts, skipped + DAY_MS)).toBe(skipped - DAY_MS);
    });

    it.each([
      ["requests", "2024-01-02T23:00:00Z"],
      ["long-request", "2024-01-01T01:00:00Z"],
      ["retry-all", "2025-01-01T00:00:00Z"],
    ])("%s: the open request goes on with %s", (name, time) => {
      const { owner, ledger } = open(stored, name);
      const nextTimes = pendingBackfills(owner, ledger, undefined).map(({ next }) => next);
      expect(nextTimes).toEqual([Date.parse(time)]);
    });
  },
);
