/** What a restore does to the books, in each kind of job. */
import { describe, expect, it } from "vitest";
import { releaseOf } from "../fleet/billing.ts";
import { THIS_RELEASE } from "../fleet/world.ts";
import {
  replaceCluster,
  restoreByVelero,
  restoreDeclared,
  restoreEtcd,
} from "../world/restores.ts";
import { listedProblem } from "./everyday.ts";
import { skipTo, statesOf } from "./open-times.ts";
import { withJobs, type World } from "./world.ts";

const NIGHTLY = { schedule: "0 2 * * *" };
const POLICIES = ["Queue", "Forbid"];
const IN_DAYS = { stepMs: 86_400_000 };
const OLD_RELEASE = await releaseOf("182d52b2");

const days = (...all: number[]) => all.map((day) => `01-${day}T02:00`);
const at = (day: number) => `2027-01-${day}T02:00:00Z`;

async function nights(w: World, ...all: number[]) {
  for (const day of all) await skipTo(w, at(day));
}

/** The backup has the night of the 15th. The cluster is lost after that of the 18th, with its checkpoints. */
async function loseThreeNights(w: World) {
  await nights(w, 15);
  const backup = w.api.backUp();
  await nights(w, 16, 17, 18);
  await w.withoutOperator(() => restoreDeclared(w, backup));
  await w.wait(120);
}

const heldOf = (w: World, name: string) => w.get(name).status!.restore?.mayHaveRun;

describe.each(POLICIES)("with %s", (concurrencyPolicy) => {
  it.each([
    ["before", 0.02],
    ["before", 2],
    ["after", 0.02],
  ])(
    "a dependent job that Velero restores %s its first job, by %d s, holds the lost night back",
    (order, gap) => {
      const load = { ...NIGHTLY, concurrencyPolicy };
      const sum = { after: [{ name: "load" }], concurrencyPolicy };
      return withJobs(
        { load, sum },
        async (w) => {
          await nights(w, 15);
          const backup = w.api.backUp();
          await nights(w, 16);
          await w.withoutOperator(() => replaceCluster(w, "team"));
          await w.wait();
          await restoreByVelero(w, backup, {
            namespace: "team",
            choose: (count) => (order === "before" ? count - 1 : 0),
            pause: () => w.wait(gap),
          });
          await w.wait(120);
          expect(heldOf(w, "sum")).toEqual([{ first: at(16), last: at(16), count: 1 }]);

          await w.ask("confirm load --run 2027-01-16");
          await nights(w, 17);
          expect(w.periods("sum")).toEqual([
            "02:00 01-15T02:00",
            days(15, 16).join(" "),
            days(16, 17).join(" "),
          ]);
          expect(await statesOf(w, "sum")).toEqual(["Done", "MayHaveRun", "Done"]);
        },
        IN_DAYS,
      );
    },
  );

  it("a dependent job holds back a time that comes between its restore and that of its first job", () =>
    withJobs(
      {
        load: { ...NIGHTLY, concurrencyPolicy },
        sum: { after: [{ name: "load" }], concurrencyPolicy },
      },
      async (w) => {
        await nights(w, 15);
        const backup = w.api.backUp();
        await w.withoutOperator(() => replaceCluster(w, "team"));
        await skipTo(w, "2027-01-16T01:58:00Z");
        let left = 6;
        await restoreByVelero(w, backup, {
          namespace: "team",
          choose: (count) => count - 1,
          pause: () => w.wait(--left === 1 ? 120 : 0.02),
        });
        await w.wait(120);
        for (const name of ["load", "sum"])
          expect(heldOf(w, name)).toEqual([{ first: at(16), last: at(16), count: 1 }]);

        const early = await w.run("restored sum --start --all");
        expect(early).toMatchObject({
          code: 1,
          error: expect.stringContaining("because load has not succeeded"),
        });
        await w.ask("confirm load --run 2027-01-16");
        await w.wait();
        expect(w.times("sum")).toEqual(days(15));
      },
      IN_DAYS,
    ));

  it("a held time of a dependent job is given up with that of its first job, once a person has found it undone", () =>
    withJobs(
      { load: NIGHTLY, sum: { after: [{ name: "load", waitSeconds: 0 }], concurrencyPolicy } },
      async (w) => {
        w.pods("load", { fails: true });
        await nights(w, 15);
        const backup = w.api.backUp();
        await w.withoutOperator(() => restoreDeclared(w, backup));
        await w.wait(120);
        await w.ask("skip load --run 2027-01-15");
        expect(await statesOf(w, "sum")).toEqual(["MayHaveRun"]);
        await w.run("retry sum --run 2027-01-15 --unfinished --wait");
        expect(await statesOf(w, "sum", "--check")).toEqual(["Skipped"]);
        expect(w.times("sum")).toEqual([]);
      },
      IN_DAYS,
    ));

  it("a success stays, although the restore brings its Job back as active", () =>
    withJobs(
      { backup: { ...NIGHTLY, concurrencyPolicy } },
      async (w) => {
        w.pods("backup", { seconds: 60 });
        await nights(w, 15);
        const backup = w.api.backUp();
        await w.wait(120);
        await w.withoutOperator(() => restoreEtcd(w, backup));
        await w.wait(300);
        expect(w.get("backup").status!.activeCount ?? 0).toBe(0);
        expect(await statesOf(w, "backup")).toEqual(["Done"]);
        expect(await w.outcomes("backup")).toEqual(["Succeeded"]);
        expect(await listedProblem(w)).toBeUndefined();
      },
      IN_DAYS,
    ));

  it("a skip since the backup stays a skip, and the next run gets its period", () =>
    withJobs(
      { backup: { ...NIGHTLY, concurrencyPolicy } },
      async (w) => {
        await nights(w, 15);
        const backup = w.api.backUp();
        await w.ask("skip backup --next");
        await nights(w, 16);
        await w.withoutOperator(() => restoreEtcd(w, backup));
        await w.wait(120);
        expect(await statesOf(w, "backup")).toEqual(["Done", "Waiting"]);
        await nights(w, 17);
        expect(w.periods("backup").at(-1)).toBe(days(15, 17).join(" "));
        expect(await statesOf(w, "backup", "--check")).toEqual(["Done", "Skipped", "Done"]);
      },
      IN_DAYS,
    ));

  it("a success of a try stays, although the backup has that try as waiting", () =>
    withJobs(
      { backup: { ...NIGHTLY, concurrencyPolicy, retry: { limit: 1, delaySeconds: 120 } } },
      async (w) => {
        w.pods("backup", { fails: true });
        await nights(w, 15);
        const backup = w.api.backUp();
        w.pods("backup", {});
        await w.wait(180);
        await w.withoutOperator(() => restoreEtcd(w, backup));
        await w.wait(180);
        expect(await statesOf(w, "backup", "--check")).toEqual(["Done"]);
        expect(w.times("backup")).toEqual(days(15, 15));
      },
      IN_DAYS,
    ));

  it("a success of a retry since the backup stays", () =>
    withJobs(
      { backup: { ...NIGHTLY, concurrencyPolicy } },
      async (w) => {
        w.pods("backup", { fails: true });
        await nights(w, 15);
        const backup = w.api.backUp();
        w.pods("backup", {});
        await w.ask("retry backup --wait");
        await w.withoutOperator(() => restoreEtcd(w, backup));
        await w.wait(120);
        expect(await statesOf(w, "backup")).toEqual(["Done"]);
        expect(await w.run("retry backup --run 2027-01-15")).toMatchObject({ code: 1 });
        expect(w.times("backup")).toEqual(days(15, 15));
      },
      IN_DAYS,
    ));

  it("the review ends when each held time is confirmed or has run, by either command", () =>
    withJobs(
      { backup: { ...NIGHTLY, concurrencyPolicy } },
      async (w) => {
        await loseThreeNights(w);
        await w.ask("confirm backup --run 2027-01-16");
        await w.ask("retry backup --run 2027-01-17 --unfinished --wait");
        await w.wait();
        expect(heldOf(w, "backup")).toEqual([{ first: at(18), last: at(18), count: 1 }]);
        expect(await listedProblem(w)).toBe("MayHaveRun");

        await w.ask("restored backup --start --all");
        await w.wait();
        expect(w.times("backup").slice(4)).toEqual(days(17, 18));
        expect(heldOf(w, "backup")).toBeUndefined();
        expect(await listedProblem(w)).toBeUndefined();
        expect(await statesOf(w, "backup", "--check")).toEqual([
          "Done",
          "Confirmed",
          "Done",
          "Done",
        ]);
      },
      IN_DAYS,
    ));

  it("the times that release 0.4.0 has held back stay held, except one that has run since", () =>
    withJobs(
      {},
      async (w) => {
        await w.withoutOperator(() => Object.assign(w.replicas.release, OLD_RELEASE));
        w.create("backup", { ...NIGHTLY, concurrencyPolicy });
        await w.wait();
        await loseThreeNights(w);
        const backfill = JSON.stringify({ id: "friday", from: at(16), to: at(16) });
        w.annotate("backup", { "lockedcron.io/backfill": backfill });
        await w.wait();
        expect(JSON.parse(w.ledgerText("backup")).mayHaveRun).toMatchObject([{ count: 3 }]);

        await w.withoutOperator(() => Object.assign(w.replicas.release, THIS_RELEASE));
        await w.wait(120);
        expect(JSON.parse(w.ledgerText("backup"))).not.toHaveProperty("mayHaveRun");
        expect(heldOf(w, "backup")).toEqual([{ first: at(17), last: at(18), count: 2 }]);
        await w.ask("restored backup --start --all");
        await w.wait();
        expect(w.periods("backup").slice(5)).toEqual([
          days(16, 17).join(" "),
          days(17, 18).join(" "),
        ]);
      },
      IN_DAYS,
    ));
});

it("a span that fails the proof as unknown is a problem, until a person confirms it", () =>
  withJobs(
    { backup: NIGHTLY },
    async (w) => {
      await loseThreeNights(w);
      await w.ask(`backfill backup --from ${at(16)} --to ${at(18)} --yes`);
      await w.wait();
      expect(await w.run("history backup --periods --check")).toMatchObject({ code: 1 });
      expect(w.get("backup").status!.openTimes!.unknownSpan).toEqual({ from: at(15), to: at(18) });
      expect(await listedProblem(w)).toBe("UnknownSpan");

      const [, advice] = /lockedcron (confirm backup .*)/.exec(await w.ask("status backup"))!;
      await w.ask(advice!);
      await w.wait();
      expect(await listedProblem(w)).toBeUndefined();
      await w.ask("history backup --periods --check");
    },
    IN_DAYS,
  ));
