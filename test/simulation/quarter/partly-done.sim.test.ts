/** Orders of commands that few quarters have: an open time whose work is partly or possibly done. */
import { expect, it } from "vitest";
import { at, failAt, MINUTELY, openOf } from "../requests/open-times.ts";
import { withJobs, type World } from "../requests/world.ts";

/** The run of 12:03 fails with the periods of two skipped times. */
const withLongPeriod = (play: (w: World) => Promise<void>) =>
  withJobs({ load: MINUTELY }, async (w) => {
    for (const minute of [1, 2]) await w.ask(`skip load --run ${at(minute)}`);
    await failAt(w, "load", [3], 3);
    await play(w);
  });

const BACKFILL = `backfill load --from ${at(1)} --to ${at(1)}`;

it("a retry does not include the period of a skipped time that a backfill has done", () =>
  withLongPeriod(async (w) => {
    await w.ask(BACKFILL);
    await w.wait(10);
    await w.run("retry load --all");
    await w.wait(10);
    expect(w.periods("load")).toEqual(["12:00 12:03", "12:00 12:01"]);
    expect(openOf(w, "load")).toEqual(["12:03 InDoubt"]);
  }));

it("one retry of a skipped time and the next one does their common period once, also with --unfinished", () =>
  withLongPeriod(async (w) => {
    w.pods("load", { fails: true });
    await w.ask(BACKFILL);
    await w.wait(10);
    w.pods("load", {});
    await w.ask(`retry load --run ${at(1)} --run ${at(3)} --unfinished`);
    await w.wait(20);
    expect(w.periods("load").slice(2)).toEqual(["12:00 12:01"]);
    expect(openOf(w, "load")).toEqual(["12:03 InDoubt"]);
  }));

it.each(["confirm", "retry"])(
  "a time in doubt after a success needs a check, and %s closes it",
  (verb) =>
    withJobs({ load: MINUTELY }, async (w) => {
      await w.until("12:01:10");
      w.pods("load", { seconds: 50 });
      await w.ask(`${BACKFILL} --yes`);
      await w.wait(3);
      await w.ask("stop load --wait");
      await w.wait(10);
      w.pods("load", {});
      const { error } = await w.run(`retry load --run ${at(1)}`);
      expect(error).toMatch(/has succeeded.*Check its results/);
      await w.ask(new RegExp(`: lockedcron (${verb} .*)`).exec(error)![1]!);
      await w.wait(10);
      expect(openOf(w, "load")).toEqual([]);
    }),
);
