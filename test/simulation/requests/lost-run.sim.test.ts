/**
 * A job is created again while no replica runs, and only its checkpoint is left. If Redis was away, the checkpoint lacks a run. The
 * operator cannot tell that from a checkpoint that lacks nothing, so the proof needs a person's word in both cases.
 */
import { describe, expect, it } from "vitest";
import { at, failAt, MINUTELY, openOf, statesOf } from "./open-times.ts";
import { withJobs, type World } from "./world.ts";

const BACKFILL = `backfill load --from ${at(2)} --to ${at(2)} --yes`;
const RETRY = `retry load --run ${at(2)}`;
const stateOf = async (w: World) =>
  (await statesOf(w, "load", `--from ${at(2)} --to ${at(2)}`)).join();
const timesRun = (w: World) => w.times("load").filter((time) => time === "12:02").length;

function setRedis(w: World, change: () => void): void {
  change();
  w.replicas.redisChanged(false);
}

/** @param unrecorded what happens while Redis is away */
async function recreateAfter(w: World, unrecorded: () => Promise<unknown>, spec = {}) {
  let endOutage = () => {};
  setRedis(w, () => (endOutage = w.stage.disturb({ do: "redisAway", until: Infinity } as never)));
  await unrecorded();
  await w.withoutOperator(async () => {
    setRedis(w, endOutage);
    w.api.delete("lockedcronjobs", w.keyOf("load"));
    await w.wait(5);
    w.create("load", { ...MINUTELY, ...spec });
  });
  await w.wait(15);
}

/** Each leaves 12:02 open as `MayHaveRun`. */
const LOSSES: Record<string, (w: World, spec?: object) => Promise<void>> = {
  async "the scheduled run has succeeded"(w, spec) {
    await w.until("12:01:30");
    await recreateAfter(w, () => w.until("12:02:10"), spec);
  },
  async "a retry has succeeded"(w, spec) {
    await failAt(w, "load", [2], 2);
    await recreateAfter(w, () => w.ask(`${RETRY} --wait`), spec);
  },
  async "nothing has happened since the failure"(w, spec) {
    await failAt(w, "load", [2], 2);
    await recreateAfter(w, () => w.wait(1), spec);
  },
};

const withLoss = (name: string, play: (w: World) => Promise<void>, spec = {}) =>
  withJobs({ load: { ...MINUTELY, ...spec } }, async (w) => {
    await LOSSES[name]!(w, spec);
    expect(openOf(w, "load")).toEqual(["12:02 MayHaveRun"]);
    await play(w);
  });

describe.each(Object.keys(LOSSES))("unknown to the checkpoint, %s", (loss) => {
  it("a backfill leaves the period unknown, until a person confirms it", () =>
    withLoss(loss, async (w) => {
      await w.ask(BACKFILL);
      await w.wait(10);
      expect(await stateOf(w)).toBe("Unknown");
      await w.ask(`confirm load --run ${at(2)}`);
      await w.ask(`history load --periods --check --to ${at(2)}`);
    }));

  it("a failed backfill leaves the doubt, so retry --all starts nothing", () =>
    withLoss(loss, async (w) => {
      w.pods("load", { fails: true });
      await w.ask(BACKFILL);
      await w.wait(5);
      w.pods("load", {});
      const before = timesRun(w);
      await w.run("retry load --all");
      await w.wait(10);
      expect(timesRun(w)).toBe(before);
      expect(await stateOf(w)).toBe("MayHaveRun");
      await w.ask(`${RETRY} --unfinished --wait`);
      expect(await stateOf(w)).toBe("Done");
    }));
});

it("the automatic try of such a backfill leaves the period unknown too", () =>
  withLoss(
    "the scheduled run has succeeded",
    async (w) => {
      w.pods("load", { fails: true });
      await w.ask(BACKFILL);
      await w.wait(5);
      w.pods("load", {});
      await w.wait(20);
      expect(timesRun(w)).toBe(3);
      expect(await stateOf(w)).toBe("Unknown");
    },
    { retry: { limit: 1, delaySeconds: 10 } },
  ));

it.each([`${RETRY} --unfinished`, `restored load --start --run ${at(2)}`])(
  "with %s, a person says that the time has not run",
  (line) =>
    withLoss("the scheduled run has succeeded", async (w) => {
      await w.ask(line);
      await w.wait(10);
      expect(await stateOf(w)).toBe("Done");
    }),
);

it("a further loss of the Ledger during that backfill does not end the doubt", () =>
  withLoss("the scheduled run has succeeded", async (w) => {
    w.pods("load", { seconds: 35 });
    await w.ask(BACKFILL);
    await w.withoutOperator(() => w.api.delete("ledgers", w.keyOf("load")));
    await w.wait(120);
    expect(await stateOf(w)).toBe("Unknown");
  }));

it("a failed backfill of those hours under another time is in doubt too", () =>
  withLoss("the scheduled run has succeeded", async (w) => {
    await w.until("12:03:20");
    w.pods("load", { fails: true });
    w.edit("load", { schedule: "@every 30s" });
    await w.ask("backfill load --from 2027-01-14T12:01:30Z --to 2027-01-14T12:01:30Z --yes");
    await w.wait(5);
    expect(openOf(w, "load")).toEqual(["12:01 InDoubt", "12:02 MayHaveRun"]);
  }));

it("after the review is dismissed, retry recommends a command that closes the time", () =>
  withLoss("the scheduled run has succeeded", async (w) => {
    await w.ask("restored load --dismiss");
    const { error } = await w.run(RETRY);
    await w.ask(/lockedcron (retry .*--unfinished)/.exec(error)![1]!);
    await w.wait(10);
    expect(await stateOf(w)).toBe("Done");
  }));
