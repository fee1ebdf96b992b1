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
    await w.wait(60);
    expect(dates).toHaveLength(0);
    expect((await w.run("status sum")).out).toMatch(/^State: .*schedule of load/m);
    DELETED.lose(w);
    await w.wait(10);
    expect(dates).toHaveLength(1);
  }));

const MINUTELY = { ...LOAD, schedule: "* * * * *" };
const NEEDY = { after: [{ name: "load" }] };

const IN_UTC = { schedule: "0 3 * * *", timeZone: "UTC", concurrencyPolicy: "Forbid" };

async function editTwice(w: World): Promise<void> {
  for (const timeZone of ["UTC", "Europe/Berlin"]) {
    w.edit("load", { ...IN_UTC, timeZone });
    await w.wait(5);
  }
}

async function createAgain(w: World): Promise<void> {
  DELETED.lose(w);
  await w.wait(5);
  w.create("load", IN_UTC);
  await w.wait(5);
}

const HELD = [
  {
    run: "has failed",
    hold: (w: World) => w.pods("sum", { fails: true }),
    repair: "retry sum --all",
  },
  { run: "waits", hold: (w: World) => w.ask("suspend sum"), repair: "resume sum" },
];

/** The ledger of `load` has only its last few runs, and its checkpoint ten. */
it.each([
  ...HELD.map((one) => ({ ...one, how: "two edits", move: editTwice, runs: 15 })),
  ...HELD.map((one) => ({ ...one, how: "a new creation", move: createAgain, runs: 10 })),
])(
  "a run that $run keeps its date when the upstream job gets another zone by $how",
  ({ hold, move, repair, runs }) =>
    withJobs({ load: { ...MINUTELY, concurrencyPolicy: "Forbid" }, sum: NEEDY }, async (w) => {
      await hold(w);
      await w.until(`12:${runs}:30`);
      await move(w);
      const dates = datesOfSum(w);
      w.pods("sum", {});
      await w.ask(repair);
      await w.wait(120);
      expect(dates).toEqual(Array.from({ length: runs }, () => "2027-01-15"));
    }),
);
