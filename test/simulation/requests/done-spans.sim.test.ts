/** The done spans outlast the History, the Ledger object and the LockedCronJob. */
import { expect, it } from "vitest";
import { withJobs, type World } from "./world.ts";

const MINUTELY = { schedule: "* * * * *" };
const at = (clock: string) => Date.parse(`2027-01-14T${clock}Z`);
const spansOf = (w: World) => ({
  ...JSON.parse(w.ledgerText("load")).openTimes.done,
  counted: undefined,
});
const remove = (w: World, kind: string) => w.api.delete(kind, w.keyOf("load"));

async function recreate(w: World) {
  remove(w, "lockedcronjobs");
  await w.wait(5);
  w.create("load", MINUTELY);
}

it.each<[string, (w: World) => unknown]>([
  ["a re-creation", recreate],
  ["a re-creation while no replica runs", (w) => w.withoutOperator(() => recreate(w))],
  ["the loss of the ledger", (w) => remove(w, "ledgers")],
  [
    "the loss of the ledger while no replica runs",
    (w) => w.withoutOperator(() => remove(w, "ledgers")),
  ],
])("all runs are one span after %s, without the History", (_, lose) =>
  withJobs({ load: MINUTELY }, async (w) => {
    await w.until("12:13:15");
    remove(w, "histories");
    await lose(w);
    await w.until("12:16:20");
    expect(w.times("load")).toHaveLength(16);
    expect(spansOf(w)).toEqual({ succeeded: [{ from: at("12:00"), to: at("12:16"), runs: 16 }] });
    await w.ask("history load --periods --from 2027-01-14T12:01 --check");
  }),
);

it("a job that gets Queue later keeps its books", () =>
  withJobs({ load: { ...MINUTELY, concurrencyPolicy: "Forbid" } }, async (w) => {
    await w.until("12:13:15");

    w.edit("load", { concurrencyPolicy: "Queue" });
    await w.until("12:14:20");
    expect(spansOf(w)).toEqual({ succeeded: [{ from: at("12:00"), to: at("12:14"), runs: 14 }] });
  }));

it("a job that is edited to triggers only has them in its proof", () =>
  withJobs({ load: MINUTELY }, async (w) => {
    await w.until("12:02:15");
    w.edit("load", { schedule: "@manual" });
    await w.wait();
    await w.ask("trigger load --wait");
    expect(await w.ask("history load --periods")).toContain("3 Done");
  }));

it.each([
  [false, ["12:30"]],
  [true, []],
])("require All needs no lines. With a failure among them: %s", (fails, started) =>
  withJobs(
    {
      load: MINUTELY,
      sum: { schedule: "0,30 * * * *", after: [{ name: "load", require: "All" }] },
    },
    async (w) => {
      await w.until("12:02:20");
      w.pods("load", { fails });
      await w.until("12:03:20");
      w.pods("load", {});
      await w.until("12:25:20");
      await w.withoutOperator(() => remove(w, "histories"));
      await w.until("12:31:20");
      expect(w.times("sum")).toEqual(started);
    },
  ),
);

it("a follower with the same times catches up on those whose lines are lost", () =>
  withJobs({ load: MINUTELY, send: { after: [{ name: "load" }] } }, async (w) => {
    await w.until("12:02:20");
    await w.ask("suspend send");
    await w.until("12:20:20");
    await w.withoutOperator(() => remove(w, "histories"));
    await w.ask("resume send");
    await w.until("12:23:20");
    await w.ask("retry send --all --wait");
    await w.until("12:26:30");
    expect(w.periods("send").toSorted()).toEqual(w.periods("load"));
  }));
