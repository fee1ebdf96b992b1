/** The proof and the commands where the history has lost its lines, and `confirm --from --to`. */
import { describe, expect, it } from "vitest";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import type { DoneSpans } from "../../../src/domain/formats/done-spans.ts";
import { failAt, MINUTELY, statesOf } from "./open-times.ts";
import { withJobs, type World } from "./world.ts";

const at = (minute: number) => `2027-01-14T12:${String(minute).padStart(2, "0")}:00Z`;
const ms = (minute: number) => Date.parse(at(minute));
const range = (first: number, last: number) => `--from ${at(first)} --to ${at(last)}`;
const check = (w: World, flags = "") => w.run(`history load --periods --check ${flags}`.trim());
const follow = (w: World, text: string) => w.ask(/lockedcron (confirm .*)/.exec(text)![1]!);

/** Afterwards only the lines from 12:07 on are left. */
async function forget(w: World) {
  await w.until("12:16:15");
  w.api.delete("histories", w.keyOf("load"));
}

async function store(w: World, spans: DoneSpans) {
  const ledger = JSON.parse(w.ledgerText("load")) as Ledger;
  Object.assign(ledger.openTimes!.done!, spans);
  w.api.patch("ledgers", w.keyOf("load"), { spec: { contents: JSON.stringify(ledger) } });
  await w.wait(5);
}

const withLoad = (play: (w: World) => Promise<unknown>) => withJobs({ load: MINUTELY }, play);

describe("a span without lines", () => {
  it("is one row, beside the time that has failed in it", () =>
    withLoad(async (w) => {
      await failAt(w, "load", [3], 3);
      await forget(w);
      const { code, out } = await check(w, `${range(1, 5)} -o csv`);
      expect(out.replaceAll(/2027-01-14T12:|:00Z/g, "").match(/^\d.*/gm)).toEqual([
        "02,00,Done,1,,,,,,,,,00/02,2",
        "03,02,Failed,0,,,,,,,,,,",
        "05,03,Done,1,,,,,,,,,03/16,13",
      ]);
      expect([code, (await check(w, range(1, 2))).code]).toEqual([1, 0]);
    }));

  it("does not hide a skipped time whose later run has failed", () =>
    withLoad(async (w) => {
      await w.ask(`skip load --run ${at(2)}`);
      await failAt(w, "load", [3], 3);
      await forget(w);
      expect(await statesOf(w, "load", range(1, 2))).toEqual(["Done", "Failed"]);
    }));

  it.each([
    ["is cut at its times", {}, [at(1), at(4)]],
    ["stays whole after an edit", { schedule: "*/2 * * * *" }, [at(0), at(6)]],
  ])("%s, and each command knows that it is done", (_, edit, [periodStart, scheduled]) =>
    withLoad(async (w) => {
      await forget(w);
      w.edit("load", edit);
      await w.wait(5);
      expect(JSON.parse((await check(w, `${range(2, 4)} -o json`)).out)).toMatchObject([
        { periodStart, scheduled, state: "Done", spanRuns: 16 },
      ]);
      for (const verb of ["retry", "confirm", "skip"])
        for (const time of [at(3), verb === "skip" ? at(4) : "12:04"])
          expect((await w.run(`${verb} load --run ${time}`)).error).toMatch(/period of .* is done/);
      w.pods("load", { seconds: 30 });
      const { out, error } = await w.run(`backfill load ${range(4, 4)} --yes`);
      expect(out + error).toContain("succeeded before");
      await w.wait(5);
      expect(await w.ask("stop load")).toContain("succeeded before");
    }),
  );
});

describe("confirm --from --to", () => {
  it("closes the repeated and the open times, and leaves the done and the active ones", () =>
    withLoad(async (w) => {
      await failAt(w, "load", [4], 6);
      for (const span of [range(1, 2), range(5, 6)]) await w.ask(`backfill load ${span} --yes`);
      await w.wait(20);
      expect(await w.ask("status load")).not.toContain("twice");
      w.pods("load", { seconds: 10 });
      await w.ask(`backfill load ${range(6, 6)} --yes`);
      await w.ask(`confirm load --from ${at(1)} --to 2027-01`);
      await w.wait(15);
      expect((await statesOf(w, "load")).join()).toBe(
        "Confirmed,Confirmed,Done,Confirmed,Confirmed,Repeated",
      );
    }));

  it("says that it has not reached the oldest times of a very long span, and a second call does", () =>
    withLoad(async (w) => {
      await w.until("12:01:30");
      const ledger = JSON.parse(w.ledgerText("load")) as Ledger;
      // A deleted job of this name has run once in October, and no record tells of the times after that.
      const since = Date.parse("2026-10-01");
      ledger.openTimes!.since = since;
      ledger.openTimes!.done!.succeeded!.unshift({ from: since, to: since + 60_000, runs: 1 });
      w.api.patch("ledgers", w.keyOf("load"), { spec: { contents: JSON.stringify(ledger) } });
      const line = "confirm load --from 2026-11-01 --to 2026-12-10";
      expect(await w.ask(line)).toContain("Confirm again for the older ones");
      expect(await w.ask(line)).not.toContain("Confirm again");
      expect((await check(w, "--from 2026-11-01 --to 2026-12-10")).code).toBe(0);
    }));

  it("is advised for a double behind a time in doubt, and leaves that time open", () =>
    withLoad(async (w) => {
      w.pods("load", { fails: true, exitCode: 255 });
      await w.until("12:01:15");
      w.pods("load", {});
      await w.until("12:03:15");
      await w.ask(`backfill load ${range(2, 3)} --yes`);
      await w.wait(10);
      await w.ask(
        `${/lockedcron (confirm .*--from.*)/.exec((await check(w)).error)![1]} --note dedup`,
      );
      expect(JSON.parse((await check(w, "-o json")).out)).toMatchObject([
        { state: "InDoubt" },
        { state: "Confirmed", successes: 2, note: "dedup" },
        { state: "Confirmed", successes: 2, note: "dedup" },
      ]);
    }));

  it("closes an unknown span as the proof advises, and a backfill of its last time gets one period", () =>
    withLoad(async (w) => {
      await forget(w);
      await store(w, { unknown: [{ from: ms(1), to: ms(5) }] });
      const { error } = await check(w);
      await follow(w, `${error.trim()} --note checked`);
      expect((await check(w)).code).toBe(0);
      expect(JSON.parse((await check(w, `${range(3, 4)} -o json`)).out)).toMatchObject([
        { periodStart: at(2), scheduled: at(4), state: "Confirmed", note: "checked" },
      ]);
      await w.ask(`backfill load ${range(5, 5)} --yes`);
      await w.wait(10);
      expect(w.periods("load").at(-1)).toBe("12:04 12:05");
      expect(await statesOf(w, "load", range(2, 5))).toEqual(["Confirmed", "Repeated"]);
    }));

  it("closes only the named part of a span whose times an edit hides", () =>
    withLoad(async (w) => {
      await forget(w);
      await store(w, { again: [{ from: ms(0), to: ms(6) }] });
      w.edit("load", { schedule: "0 2 * * *" });
      await w.ask(`confirm load ${range(3, 4)}`);
      expect(await statesOf(w, "load", range(1, 6))).toEqual(["Repeated", "Confirmed", "Repeated"]);
      expect((await check(w, range(3, 4))).code).toBe(0);
    }));

  it("closes more spans than the ledger has lines, and says what a request has no room for", () =>
    withLoad(async (w) => {
      await forget(w);
      const begins = Array.from({ length: 22 }, (_, index) => ms(1) + index * 10_000);
      await store(w, { again: begins.map((from) => ({ from, to: from + 5_000 })) });
      const line = `confirm load ${range(1, 6)} --note ${'"'.repeat(200)}`;
      expect(await w.ask(line)).toContain("again for the other 2");
      await w.ask(line);
      expect((await check(w)).code).toBe(0);
    }));

  it("does not close a double that has happened after the person looked", () =>
    withLoad(async (w) => {
      await w.until("12:03:10");
      const { token } = JSON.parse(w.ledgerText("load")) as Ledger;
      await w.ask(`backfill load ${range(2, 2)} --yes`);
      await w.until("12:15:10");
      const spans = [{ from: ms(1), to: ms(3) }];
      const { uid } = w.get("load").metadata;
      const asked = { uid, id: "late", token, action: "Confirm", from: 1, to: 0, spans };
      w.annotate("load", { "lockedcron.io/request.1-late": JSON.stringify(asked) });
      await w.wait(10);
      expect(await statesOf(w, "load", range(2, 2))).toEqual(["Repeated"]);
    }));

  it("lets a follower go on, with its own periods", () =>
    withJobs({ load: MINUTELY, bill: { after: [{ name: "load" }], suspend: true } }, async (w) => {
      await w.until("12:03:10");
      await w.ask(`backfill load ${range(1, 3)} --yes`);
      await w.wait(15);
      await follow(w, (await check(w)).error);
      await w.ask("resume bill");
      await w.wait(15);
      expect(w.periods("bill")).toEqual(w.periods("load").slice(0, 3));
    }));
});

it("a double that nobody has asked for is a problem until it is confirmed", () =>
  withLoad(async (w) => {
    await w.until("12:01:10");
    await store(w, { confirmed: [{ from: ms(1), to: ms(1) + 30_000 }] });
    await w.until("12:03:20");
    expect((await w.run("list --problems")).out).toContain("Repeated");
    expect(await w.ask("status load -o wide")).toContain("done twice");
    await follow(w, await w.ask("status load -o short"));
    await w.wait(15);
    expect((await w.run("list --problems")).out).not.toContain("load");
    expect((await check(w)).code).toBe(0);
  }));
