/** Periods join, whatever becomes of the lines, the Ledger object and the LockedCronJob. */
import { describe, expect, it } from "vitest";
import { lineOf, runsOfLines } from "../../../src/domain/formats/past-run.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import { at, failAt, MINUTELY, skipTo, statesOf } from "./open-times.ts";
import { withJobs, type World } from "./world.ts";

const DEFAULTS = { ...MINUTELY, concurrencyPolicy: "Forbid" };
const remove = (w: World, kind: string) => w.api.delete(kind, w.keyOf("load"));

async function recreate(w: World, changes = {}) {
  const { spec } = w.get("load");
  remove(w, "lockedcronjobs");
  await w.wait(5);
  w.create("load", { ...spec, ...changes });
}

const LOSSES: [string, (w: World) => unknown][] = [
  ["a re-creation", recreate],
  ["a re-creation while no replica runs", (w) => w.withoutOperator(() => recreate(w))],
  ["the loss of the ledger", (w) => remove(w, "ledgers")],
  ["that loss while no replica runs", (w) => w.withoutOperator(() => remove(w, "ledgers"))],
];

describe.each(LOSSES)("after %s", (_, lose) => {
  it("the next run gets a skipped period", () =>
    withJobs({ load: MINUTELY }, async (w) => {
      await w.ask(`skip load --run ${at(2)}`);
      await w.until("12:02:05");
      await lose(w);
      await w.until("12:03:15");
      expect(w.periods("load")).toEqual(["12:00 12:01", "12:01 12:03"]);
    }));

  it("the runs that the History lacked are still there", () =>
    withJobs({ load: DEFAULTS }, async (w) => {
      await w.until("12:04:05");
      await lose(w);
      await w.until("12:05:15");
      expect(await statesOf(w, "load")).toEqual(Array(5).fill("Done"));
    }));

  it("the first run of an edited schedule begins at a missed time", () =>
    withJobs({ load: { ...DEFAULTS, schedule: "1,2 * * * *" } }, async (w) => {
      w.pods("load", { seconds: 70 });
      await w.until("12:02:20");
      w.edit("load", { schedule: "4,30 * * * *", concurrencyPolicy: "Skip" });
      await w.wait(5);
      await lose(w);
      await w.until("12:04:15");
      expect(w.periods("load").at(-1)).toBe("12:02 12:04");
    }));
});

it("two kills that each lose a batch of the History lose no run", () =>
  withJobs({ load: DEFAULTS }, async (w) => {
    const killsAt = new Set([6, 11]);
    w.api.on("ledgers", () => {
      const { past } = JSON.parse(w.ledgerText("load")) as Ledger;
      if (killsAt.delete(past?.count ?? 0)) void w.withoutOperator(() => {});
    });
    await w.until("12:17:15");
    expect([killsAt.size, await statesOf(w, "load")]).toEqual([0, Array(17).fill("Done")]);
  }));

it("a backfill of a time that was left out after a skip gets both periods", () =>
  withJobs({ load: DEFAULTS }, async (w) => {
    await w.ask(`skip load --run ${at(2)}`);
    await w.until("12:02:05");
    await w.withoutOperator(() => w.until("12:06:05"));
    await w.wait(20);
    await w.ask(`backfill load --from ${at(3)} --to ${at(5)}`);
    await w.wait(10);
    expect(w.periods("load").slice(2)).toEqual(["12:01 12:03", "12:03 12:04", "12:04 12:05"]);
  }));

it("a run that waits for a mutex gets the period of a claim that an edit has dropped", () => {
  const lock = { mutexes: ["db"], waitSeconds: 3_600 };
  const load = {
    schedule: "1,2,3 * * * *",
    concurrencyPolicy: "Allow",
    catchUp: { policy: "All" },
  };
  return withJobs({ holder: { schedule: "@manual", lock }, load: { ...load, lock } }, async (w) => {
    await w.until("12:01:10");
    w.pods("holder", { seconds: 150 });
    await w.ask("trigger holder");
    await w.until("12:03:10");
    w.edit("load", { schedule: "1,3 * * * *" });
    await w.until("12:04:15");
    expect(w.periods("load")).toEqual(["11:03 12:01", "12:01 12:03"]);
  });
});

it.each([
  [`retry load --run ${at(1)} --unfinished`, "Done"],
  [`backfill load --from ${at(1)} --to ${at(1)} --yes`, "Unknown"],
])("a time in doubt after %s is %s", (line, state) =>
  withJobs({ load: { schedule: "1 * * * *" } }, async (w) => {
    w.pods("load", { fails: true, exitCode: 255 });
    await w.until("12:01:15");
    w.pods("load", {});
    await w.ask(line);
    await w.wait(10);
    expect(await statesOf(w, "load")).toEqual([state]);
  }),
);

it.each([
  ["is refused after an edit", { schedule: "* * * * * *", suspend: true }, 1],
  ["gets its period without one", { suspend: true }, 0],
])("the retry of a first time of 0.2.0 %s", (_, edit, code) =>
  withJobs({ load: DEFAULTS }, async (w) => {
    await failAt(w, "load", [1], 2);
    await w.withoutOperator(() => {
      const {
        cursor: _cursor,
        openTimes: _list,
        past,
        ...ledger
      } = JSON.parse(w.ledgerText("load")) as Ledger;
      const lines = runsOfLines(past?.lines).map(({ previous: _previous, ...run }) => lineOf(run));
      const contents = JSON.stringify({ ...ledger, past: { ...past, lines } });
      w.api.patch("ledgers", w.keyOf("load"), { spec: { contents } });
      remove(w, "histories");
    });
    w.edit("load", edit);
    await w.wait(5);
    const result = await w.run(`retry load --run ${at(1)} --wait`);
    expect(result.code).toBe(code);
    expect(result.error.includes("no record has the period")).toBe(code === 1);
    expect(w.periods("load").slice(2)).toEqual(code === 1 ? [] : ["12:00 12:01"]);
  }),
);

it("a skip opens the hours between two active backfills of its period", () =>
  withJobs(
    { load: { schedule: "1,30 12 * * *", concurrencyPolicy: "Allow", catchUp: { policy: "All" } } },
    async (w) => {
      await w.until("12:08:10");
      w.edit("load", MINUTELY);
      await w.wait();
      w.pods("load", { seconds: 70 });
      for (const time of [at(3), at(6)])
        await w.ask(`backfill load --from ${time} --to ${time} --policy Allow --yes`);
      await w.ask(`skip load --run ${at(9)}`);
      await w.wait();
      w.pods("load", {});
      await w.until("12:10:15");
      await w.ask("retry load --all");
      await w.wait(30);
      expect(w.periods("load").toSorted()).toEqual([
        "01-13T12:30 12:01",
        "12:01 12:02",
        "12:02 12:03",
        "12:03 12:05",
        "12:05 12:06",
        "12:06 12:10",
      ]);
    },
  ));

it.each([
  ["a success and a backfill in doubt", [{}, { fails: true, exitCode: 255 }]],
  ["a run in doubt and a backfill", [{ fails: true, exitCode: 255 }, {}]],
])("skip does not close the possible double of %s, and confirm does", (_, [first, second]) =>
  withJobs({ load: { schedule: "1 * * * *" } }, async (w) => {
    w.pods("load", first!);
    await w.until("12:01:15");
    w.pods("load", second!);
    await w.ask(`backfill load --from ${at(1)} --to ${at(1)} --yes`);
    await w.wait(10);
    const advice = JSON.stringify(await w.run("history load --periods --check"));
    expect(advice.match(/lockedcron (confirm|skip)/g)).toEqual(["lockedcron confirm"]);
    expect(await w.ask(`skip load --run ${at(1)}`)).toContain("may have been done twice");
    expect(await statesOf(w, "load")).toEqual(["Unknown"]);
    await w.ask(`confirm load --run ${at(1)}`);
    expect(await statesOf(w, "load")).toEqual(["Confirmed"]);
  }),
);

describe("a new weekly job has a holiday as its first time", () => {
  const load = { schedule: "0 2 * * 1", excludes: [{ dates: ["2027-01-18"] }] };
  const [BEFORE, AFTER] = ["2027-01-17T09:00Z", "2027-01-20T09:00Z"];
  const moveTo = (w: World, weekday: number) => {
    w.edit("load", { schedule: `0 2 * * ${weekday}` });
    return w.wait();
  };
  const toThursday = (w: World) => moveTo(w, 4);
  const withPipeline = (play: (w: World) => Promise<void>) =>
    withJobs({ load, mail: { after: [{ name: "load" }] } }, play, { stepMs: 86_400_000 });

  it.each<[string, (w: World) => Promise<unknown>]>([
    ["an edit", toThursday],
    ["two edits", (w) => moveTo(w, 5).then(() => toThursday(w))],
    ["an edit and a re-creation", (w) => toThursday(w).then(() => recreate(w))],
    ["a re-creation with another schedule", (w) => recreate(w, { schedule: "0 2 * * 4" })],
  ])("its first run has that week after %s", (_, change) =>
    withPipeline(async (w) => {
      await skipTo(w, AFTER);
      await change(w);
      await w.wait(5);
      await skipTo(w, "2027-01-21T09:00Z");
      for (const name of ["load", "mail"]) {
        expect(w.periods(name)).toEqual(["01-11T02:00 01-21T02:00"]);
        expect(await statesOf(w, name)).toEqual(["Done"]);
      }
    }),
  );

  it("an edit before that day leaves the first period to the new schedule", () =>
    withPipeline(async (w) => {
      await skipTo(w, BEFORE);
      await toThursday(w);
      await skipTo(w, "2027-01-21T09:00Z");
      // The begin is on 14 January, the first day of the test, which is shown without its date.
      expect(w.periods("load")).toEqual(["02:00 01-21T02:00"]);
    }));
});

it("a re-creation with another schedule keeps the periods of first times that have waited", () =>
  withJobs({ load: { ...MINUTELY, suspend: true } }, async (w) => {
    await w.until("12:02:20");
    await recreate(w, { schedule: "3,4 * * * *", suspend: false });
    await w.until("12:03:15");
    expect(w.periods("load")).toEqual(["12:00 12:03"]);
  }));
