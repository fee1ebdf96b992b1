/** A dependent job without a schedule has the zone of its upstream job. 12:01 UTC on 14 January is the 15th in Auckland. */
import { expect, it } from "vitest";
import type { Job, JobTemplate } from "../../../src/api/types.ts";
import { withJobs, type World } from "./world.ts";

const LOAD = { schedule: "1 1 * * *", timeZone: "Pacific/Auckland" };
const SUM = { after: [{ name: "load" }], retry: { limit: 1, delaySeconds: 20 } };

function datesOfSum(w: World): unknown[] {
  const dates: unknown[] = [];
  w.api.on<Job>("jobs", ({ before, after }) => {
    if (before !== undefined || !after!.metadata.name.startsWith("sum-")) return;
    const { env } = (after!.spec as JobTemplate["spec"]).template.spec.containers[0]!;
    dates.push(env!.find(({ name }) => name === "LOCKEDCRON_SCHEDULED_DATE")?.value);
  });
  return dates;
}

const INVALID = {
  lose: (w: World) => w.edit("load", { timeZone: "Pacific/Aukland" }),
  mend: (w: World) => w.edit("load", LOAD),
};
const DELETED = {
  lose: (w: World) => w.api.delete("lockedcronjobs", w.keyOf("load")),
  mend: (w: World) => w.create("load", LOAD),
};

it.each([
  ["has no valid schedule", INVALID],
  ["is deleted", DELETED],
])("an automatic retry waits for its date while the upstream job %s", (_, { lose, mend }) =>
  withJobs({ load: LOAD, sum: SUM }, async (w) => {
    const dates = datesOfSum(w);
    w.pods("sum", { fails: true });
    await w.until("12:01:10");
    w.pods("sum", {});
    lose(w);
    await w.wait(120);
    expect(dates).toEqual(["2027-01-15"]);
    expect(w.get("sum").status?.waiting).toMatchObject([{ source: "Retry", on: { name: "load" } }]);
    expect((await w.run("list --problems")).out).toContain("sum");
    mend(w);
    await w.wait();
    expect(dates).toEqual(["2027-01-15", "2027-01-15"]);
  }),
);

it("so does a run whose Job the operator has still to create", () =>
  withJobs({ load: LOAD, sum: SUM }, async (w) => {
    const dates = datesOfSum(w);
    const claimed = Promise.withResolvers<void>();
    w.api.on("ledgers", () => {
      if (!w.ledgerText("sum").includes('"attempts"')) return;
      if (dates.length === 0 && w.get("load").spec.timeZone === LOAD.timeZone) claimed.resolve();
    });
    await claimed.promise;
    await w.withoutOperator(() => INVALID.lose(w));
    await w.wait(120);
    expect(dates).toEqual([]);
    INVALID.mend(w);
    await w.wait();
    expect(dates).toEqual(["2027-01-15"]);
  }));

it("a trigger waits only if the upstream job exists", () =>
  withJobs({ load: LOAD, sum: SUM }, async (w) => {
    const dates = datesOfSum(w);
    INVALID.lose(w);
    await w.run("trigger sum");
    await w.wait(10);
    expect(dates).toHaveLength(0);
    DELETED.lose(w);
    await w.wait(10);
    expect(dates).toHaveLength(1);
  }));

const MINUTELY = { ...LOAD, schedule: "* * * * *" };
const NEEDY = { after: [{ name: "load" }] };

/** The ledger of `load` has only its last few runs. */
it.each([
  ["that has failed", (w: World) => w.pods("sum", { fails: true }), "retry sum --all"],
  ["that waits", (w: World) => w.ask("suspend sum"), "resume sum"],
])("a run %s keeps its date through edits of the upstream job's zone", (_, hold, repair) =>
  withJobs({ load: { ...MINUTELY, concurrencyPolicy: "Forbid" }, sum: NEEDY }, async (w) => {
    await hold(w);
    await w.until("12:15:30");
    for (const timeZone of ["UTC", "Europe/Berlin"]) {
      w.edit("load", { timeZone, schedule: "0 3 * * *" });
      await w.wait(5);
    }
    const dates = datesOfSum(w);
    w.pods("sum", {});
    await w.ask(repair);
    await w.wait(120);
    expect(dates).toEqual(Array.from({ length: 15 }, () => "2027-01-15"));
  }),
);
