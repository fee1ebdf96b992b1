/** The periods that old lines lack are inferred once, so that no edit takes a proven time out of the proof. */
import { describe, expect, it } from "vitest";
import type { HistoryObject } from "../../../src/api/types.ts";
import { historyIn, objectWith } from "../../../src/kube/history.ts";
import { at, MINUTELY } from "./open-times.ts";
import { withJobs, type World } from "./world.ts";

const historyOf = (w: World) =>
  historyIn(w.api.find("histories", w.keyOf("load")) as HistoryObject);

/** Gives the records the form of release 0.2.0, whose lines have no period, and whose ledger has no cursor, list or spans. */
async function makeOld(w: World): Promise<void> {
  const oldLine = (line: string) => line.split(",", 12).join(",");
  const { cursor: _, openTimes: __, past, ...rest } = JSON.parse(w.ledgerText("load"));
  const old = { ...rest, version: 1, past: { ...past, lines: past.lines.map(oldLine) } };
  w.api.patch("ledgers", w.keyOf("load"), { spec: { contents: JSON.stringify(old) } });
  const history = await historyOf(w);
  const { spec } = await objectWith(
    { ...history, runs: history.runs.map(oldLine) },
    "team/load",
    undefined,
    undefined,
  );
  w.api.patch("histories", w.keyOf("load"), { spec });
}

const EDIT = { schedule: "30 * * * *" };
const UPGRADES: [string, (w: World) => Promise<unknown>][] = [
  [
    "after the upgrade",
    async (w) => {
      await w.withoutOperator(() => makeOld(w));
      await w.wait(15);
      w.edit("load", EDIT);
    },
  ],
  [
    "while no replica runs",
    (w) =>
      w.withoutOperator(async () => {
        await makeOld(w);
        w.edit("load", EDIT);
      }),
  ],
];

describe.each(["Queue", "Forbid"])("with %s", (concurrencyPolicy) => {
  it.each(UPGRADES)("each old run stays proven after an edit %s", (_, upgrade) =>
    withJobs({ load: { ...MINUTELY, concurrencyPolicy } }, async (w) => {
      await w.until("12:03:10");
      await upgrade(w);
      await w.wait(20);
      expect(JSON.parse(w.ledgerText("load")).version).toBe(8);
      const rows = await w.ask(
        `history load --periods --check -o json --from ${at(1)} --to ${at(3)}`,
      );
      expect(JSON.parse(rows)).toMatchObject(
        [0, 1, 2].map((minute) => ({ state: "Done", periodStart: at(minute) })),
      );
      await w.until("12:30:20");
      expect(w.periods("load").at(-1)).toBe("12:03 12:30");
      expect(await w.outcomes("load")).toEqual(Array(4).fill("Succeeded"));
    }),
  );
});

it("a retry of an old failure gets its own period after an edit, and counts once", () =>
  withJobs({ load: { ...MINUTELY, concurrencyPolicy: "Forbid" } }, async (w) => {
    w.pods("load", { fails: true });
    await w.until("12:01:10");
    w.pods("load", {});
    await w.withoutOperator(async () => {
      await makeOld(w);
      w.edit("load", { schedule: "1,30 * * * *" });
    });
    await w.wait(15);
    await w.ask(`retry load --run ${at(1)} --wait`);
    await w.wait(10);
    expect(w.periods("load")).toEqual(["12:00 12:01", "12:00 12:01"]);
    expect((await historyOf(w)).runs.map((line) => line.split(",")[1])).toEqual([
      "Failed",
      "Succeeded",
    ]);
  }));
