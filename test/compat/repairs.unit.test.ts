/** Periods, pod ends, confirmations and requests of --downstream that a release has stored mean the same today. */
import { describe, expect, it } from "vitest";
import { ledgerOf } from "../../src/domain/decide/types.ts";
import { isConfirmed } from "../../src/domain/history/doubt.ts";
import { storedEnds, workOfRun } from "../../src/domain/job/pod-end.ts";
import { pendingBackfills } from "../../src/domain/requests/open.ts";
import { namesIn, open } from "./open.ts";
import { recordings } from "./stored.ts";
import { accepted } from "../builders/queue.ts";
import { aSnapshot, present } from "../builders/snapshot.ts";
import { resultsIn } from "../../src/domain/formats/past-run.ts";

describe.each(recordings().filter((one) => namesIn(one).includes("confirmed")))(
  "the repairs of $release",
  (stored) => {
    function scheduleOf(name: string) {
      const { schedule } = open(stored, name);
      if (!schedule.ok) throw new Error(schedule.message);
      return schedule.schedule;
    }

    it("a moved run keeps its due time and its period", () => {
      const { owner, ledger } = open(stored, "moved");
      const { tick, previous } = ledger.runs[0]!;
      const moved = owner.status!.movedTimes!;
      expect(previous).toBe(tick - 5_000);
      expect(moved.map((one) => scheduleOf("moved").dueAt(Date.parse(one.scheduledTime)))).toEqual(
        moved.map((one) => Date.parse(one.time)),
      );
    });

    it("the end of a lost pod leaves its run in doubt, and a confirmation counts", () => {
      const { owner, ledger, jobs } = open(stored, "confirmed");
      const job = stored.one("Job", jobs[0]!.name);
      expect([...storedEnds(job).values()]).toEqual(["Unknown"]);
      expect(workOfRun(job, [])).toBe("Unknown");
      expect(resultsIn(ledger?.past).map((run) => isConfirmed(owner, run))).toEqual([true]);
    });

    it("a request of --downstream goes on, and counts the new runs of the job before it", () => {
      const { ledger: before, ...opened } = open(stored, "downstream");
      const ledger = ledgerOf(accepted(aSnapshot({ ...opened, ledger: present(before) })))!;
      const [backfill] = pendingBackfills(opened.owner, ledger, undefined);
      expect(backfill?.next).toBe(Date.parse("2024-02-29T02:00:00Z"));
      expect(backfill?.upstream).toMatchObject([
        { name: "upstream", token: open(stored, "upstream").ledger.token - 2 },
      ]);
    });
  },
);
