/** Spans far longer than the History are proven, by the command and by the calendar of the page. */
import { expect, it } from "vitest";
import { rfc3339 } from "../../../src/base/text.ts";
import { runsOfLines } from "../../../src/domain/formats/past-run.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import { periodsOfSheet, ticksWith } from "../../../src/ui/books/periods.ts";
import { sheetNamed } from "../../../src/ui/books/sheet.ts";
import { withJobs, type World } from "./world.ts";
import { blockWith } from "../../../tools/docs/blocks.ts";

const [MINUTE, HOUR] = [60_000, 3_600_000];
/** The queue holds them, so the replica need not live through each idle hour. */
const RUNS_AT_ONCE = 900;
const ledgerOf = (w: World) => JSON.parse(w.ledgerText("load")) as Ledger;

async function runUntil(w: World, end: number, stepMs: number): Promise<void> {
  const { time } = w.stage;
  while (time.now < end) {
    await w.withoutOperator(() => w.wait(Math.min(end - time.now, RUNS_AT_ONCE * stepMs) / 1000));
    while (ledgerOf(w).lastTick <= time.now - stepMs) await w.wait(10);
    await w.wait(10);
    // The simulated API server would keep each version of each object.
    for (const plural of ["ledgers", "histories", "lockedcronjobs", "jobs", "pods", "events"])
      w.api.table(plural).changes.splice(0, Infinity);
  }
}

it.each([
  { schedule: "*/5 * * * *", stepMs: 5 * MINUTE, span: "2027-02", failed: "2027-02-03T10:05:00Z" },
  { schedule: "0 * * * *", stepMs: HOUR, span: "2028", failed: "2028-02-03T10:00:00Z" },
])(
  "$span of $schedule passes once its one failed run is repaired",
  async (scene) => {
    const { schedule, stepMs, span } = scene;
    const [sheet, failed] = [sheetNamed(span, "UTC")!, Date.parse(scene.failed)];
    const broken = `load-${failed / MINUTE}`;
    const workOf = ({ metadata }: { metadata: { name: string } }) => ({
      lastsMs: 10,
      stopsMs: 100,
      fails: metadata.name === broken,
    });
    async function play(w: World) {
      await w.withoutOperator(() => w.wait((sheet.from - HOUR - w.stage.time.now) / 1000));
      w.create("load", { schedule, queueLimit: 1_000 });
      await w.wait(10);
      await runUntil(w, failed + 50 * stepMs, stepMs);
      const youngBytes = w.ledgerText("load").length;
      await runUntil(w, sheet.to + 48 * HOUR, stepMs);
      expect(w.ledgerText("load").length).toBeLessThan(1.02 * youngBytes);

      const check = () =>
        w.run(
          `history load --periods --check -o json --from ${rfc3339(sheet.from)} --to ${rfc3339(sheet.to)}`,
        );
      function openInPage() {
        const ledger = ledgerOf(w);
        const records = { object: w.get("load"), ledger, past: runsOfLines(ledger.past?.lines) };
        const periods = periodsOfSheet(records, sheet, w.stage.time.now);
        return ticksWith(periods, "open", "doubt", "unknown", "unrecorded", "repeated");
      }
      const { code, out } = await check();
      const notDone = (JSON.parse(out) as { state: string }[]).filter(
        (row) => row.state !== "Done",
      );
      expect([code, notDone]).toMatchObject([1, [{ scheduled: rfc3339(failed), state: "Failed" }]]);
      expect(openInPage()).toEqual([failed]);

      if (span === "2028") {
        const line = "history load --periods --from 2028-02 --to 2028-02 --check";
        const printed = await w.run(line);
        expect(`$ lockedcron ${line}\n${printed.out}${printed.error}`).toBe(
          blockWith("docs/periods.md", "$ lockedcron history load"),
        );
      }

      await w.ask("retry load --all --wait");
      expect([(await check()).code, openInPage()]).toEqual([0, []]);
      expect(ledgerOf(w).openTimes?.done?.succeeded).toHaveLength(1);
    }
    await withJobs({}, play, { workOf, stepMs: HOUR, mostTimers: Infinity });
  },
  900_000,
);
