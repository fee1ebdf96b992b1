/** How the operator records a Job that others have created from the CronJob. */
import { describe, expect, it } from "vitest";
import type { Job } from "../../../src/api/types.ts";
import { EMPTY_HISTORY } from "../../../src/domain/formats/history.ts";
import { runsOfLines } from "../../../src/domain/formats/past-run.ts";
import { idOf, jobWithLog, runIn, runsOf } from "../../../src/ui/runs/runs.ts";
import { NIGHT, USUAL, withFailure, create, failBill, runsOfNight } from "./by-hand.ts";
import { openOf, statesOf } from "./open-times.ts";
import { withJobs, type World } from "./world.ts";

const exists = (w: World, name = "again") => w.api.find("jobs", w.keyOf(name)) !== undefined;

describe("a Job from the CronJob", () => {
  it.each([
    ["other arguments", { ...USUAL, args: ["--dry-run"] }, "Failed"],
    ["another value of a variable", { env: [{ name: "MODE", value: "secret" }] }, "Failed"],
    ["a further variable", { env: [...USUAL.env, { name: "HASH", value: "secret" }] }, "Failed"],
    ["another image", { ...USUAL, image: "secret" }, "InDoubt"],
  ])("with %s gets its state, and no value is stored", (_, container, state) =>
    withFailure({}, async (w) => {
      create(w, "again", container);
      await w.wait();
      expect(await w.outcomes("bill")).toEqual(["Failed", "Succeeded"]);
      expect(openOf(w, "bill")).toEqual([`12:01 ${state}`]);
      expect(w.ledgerText("bill")).not.toMatch(/secret|dry-run/);
    }),
  );

  it.each(["bill-29999999", "bill-backfill01", "bill-rerun12345", "x"])(
    "is a manual run under the name %s",
    (name) =>
      withFailure({}, async (w) => {
        create(w, name);
        await w.until("12:06:20");
        expect(await statesOf(w, "bill")).toEqual(["InDoubt", "Done"]);
        expect(w.periods("bill").at(-1)).toBe("12:01 12:06");
        expect(JSON.parse(await w.ask("history bill -o json"))[1].job).toBe(name);
        expect(await w.ask("history bill -o csv")).toContain(`,${name},`);
      }),
  );

  it.each([true, false])(
    "is shown and stopped, and the next Job of its name is not (controlled: %s)",
    (controller) =>
      withFailure({}, async (w) => {
        w.pods("bill", { seconds: 600, stopsMs: 20_000 });
        create(w, "again", USUAL, controller);
        await w.wait(10);
        expect(w.get("bill").status!.activeCount).toBe(1);
        expect(await w.ask("status bill -o wide")).toMatch(/again +(Running|Active)/);
        const said = await w.ask("stop bill --run again --wait");
        expect(said).toContain("The next run starts at 2027-01-14T12:06");
        expect(said).not.toContain("lockedcron retry");
        expect(exists(w)).toBe(false);
        expect(JSON.parse(await w.ask("history bill -o json"))[1]).toMatchObject({
          job: "again",
          reason: "StopRequested",
          stoppedBy: { unverifiedUser: "admin" },
        });
        create(w, "again", USUAL, controller);
        await w.wait();
        expect(exists(w)).toBe(true);
        // Its program may have finished within the grace period.
        expect(openOf(w, "bill")).toEqual(["12:01 InDoubt"]);
        await w.ask("stop bill --wait");
        expect(exists(w)).toBe(false);
      }),
  );

  it("keeps its success in view when a later Job of its name fails", () =>
    withFailure({}, async (w) => {
      create(w);
      await w.until("12:02:00");
      w.api.delete("jobs", w.keyOf("again"));
      w.pods("bill", { fails: true });
      create(w);
      await w.wait();
      const said = (await w.ask("status bill -o short")).replaceAll(/\s+/g, " ");
      expect(said).toContain("Job again of Thu 14 Jan, 12:01:30 succeeded");
      expect(said).not.toContain("lockedcron trigger");
      expect((await w.run("logs bill --run 12:01:30")).error).toContain(
        "deleted and created again",
      );
      const known = {
        object: w.get("bill"),
        ledger: JSON.parse(w.ledgerText("bill")),
        history: EMPTY_HISTORY,
      };
      const runs = runsOf(known, w.stage.time.now).filter(({ job }) => job === "again");
      expect(runs.map((run) => [runIn(runs, idOf(run))?.state, jobWithLog(run)])).toEqual([
        ["Succeeded", undefined],
        ["Failed", "again"],
      ]);
    }));

  it("outlasts the job's time limit and the deletion of the reference", () =>
    withFailure({ lock: { atMostSeconds: 10 } }, async (w) => {
      w.pods("bill", { seconds: 600 });
      create(w);
      await w.wait(60);
      w.api.delete("lockedcronjobs", w.keyOf("bill"));
      await w.wait(60);
      expect(exists(w)).toBe(true);
    }));

  it("is recorded once by three replicas, through restarts and a lost ledger", () =>
    withFailure({}, async (w) => {
      for (const slot of [1, 2]) w.replicas.start(slot);
      for (const name of ["a", "b", "c"]) create(w, name);
      await w.wait(70);
      create(w, "d");
      await w.wait();
      expect(JSON.parse(w.ledgerText("bill")).externalJobs).toHaveLength(1);
      await w.withoutOperator(() => w.api.delete("ledgers", w.keyOf("bill")));
      await w.wait();
      create(w, "e");
      await w.wait();
      const jobs = JSON.parse(await w.ask("history bill -o json")).map(
        ({ job }: { job: string }) => job,
      );
      expect(jobs.slice(1).toSorted()).toEqual(["a", "b", "c", "d", "e"]);
    }));

  it("is not recorded again if the next one follows the loss of the ledger within a minute", () =>
    withFailure({}, async (w) => {
      create(w, "a");
      await w.wait(10);
      await w.withoutOperator(() => w.api.delete("ledgers", w.keyOf("bill")));
      await w.wait(20);
      create(w, "b");
      await w.wait();
      const lines = JSON.parse(w.ledgerText("bill")).past.lines;
      expect(runsOfLines(lines).map(({ job }) => job)).toEqual(["bill-29998801", "a", "b"]);
    }));

  it("keeps its result if it is deleted as it ends", () =>
    withFailure({}, async (w) => {
      w.api.on<Job>("jobs", ({ after }) => {
        if (after?.metadata.name === "again" && JSON.stringify(after).includes('"Complete"'))
          w.stage.time.after(0, () => exists(w) && w.api.delete("jobs", w.keyOf("again")));
      });
      w.pods("bill", { seconds: 0 });
      create(w);
      await w.wait();
      expect([exists(w), await w.outcomes("bill")]).toEqual([false, ["Failed", "Succeeded"]]);
    }));

  it("may have done the work if it vanishes while no replica runs", () =>
    withFailure({}, async (w) => {
      w.pods("bill", { seconds: 15 });
      create(w);
      await w.wait(5);
      await w.withoutOperator(() => w.api.delete("jobs", w.keyOf("again")));
      await w.wait();
      expect(w.get("bill").status!.activeCount).toBe(0);
      expect(openOf(w, "bill")).toEqual(["12:01 InDoubt"]);
    }));

  it.each([
    ["is active", 600],
    ["has succeeded", 1],
  ])("that %s is named by a backfill before any replica has seen it", (_, seconds) =>
    withFailure({}, async (w) => {
      w.pods("bill", { seconds });
      const backfill = `backfill bill --from ${NIGHT} --to ${NIGHT}`;
      await w.withoutOperator(async () => {
        expect(await w.ask(`${backfill} --dry-run`)).not.toContain("manual Job");
        create(w);
        await w.wait(10);
        expect(await w.ask(`${backfill} --dry-run`)).toContain("manual Job again may be repeated");
        expect(await w.ask(`${backfill} --yes`)).toContain(
          "Job again, a manual run, has no recorded result",
        );
      });
    }),
  );

  it.each([
    ["--all", {}, 1],
    [`--run ${NIGHT}`, {}, 1],
    [`--run ${NIGHT}`, { concurrencyPolicy: "Allow" }, 100],
  ])("is named by retry %s before any replica has seen it, with %j", (flags, spec, seconds) =>
    withFailure(spec, async (w) => {
      w.pods("bill", { seconds });
      await w.withoutOperator(async () => {
        create(w);
        await w.wait(10);
        expect(await w.run(`retry bill ${flags}`)).toMatchObject({
          code: 1,
          error: expect.stringContaining("Job again, a manual run of unknown work"),
        });
        // Once the operator has found that the Job did the usual work, it holds the retry back.
        await w.ask(`retry bill ${flags} --yes`);
      });
      await w.until("12:05:30");
      expect(await w.outcomes("bill")).toEqual(["Failed", "Succeeded"]);
      expect(runsOfNight(w)).toBe(1);
    }),
  );

  it("is named by the plan of a job before it, before any replica has seen it", () =>
    withJobs({ load: { schedule: "1,6 12 * * *" } }, async (w) => {
      await failBill(w, { after: [{ name: "load" }] });
      await w.withoutOperator(async () => {
        create(w);
        const plan = await w.ask(`backfill load --from ${NIGHT} --to ${NIGHT} --downstream --yes`);
        expect(plan).toMatch(/^bill .*manual Job again may be repeated/m);
      });
    }));

  it("is named by a retry beside a failed Job that may have finished", () =>
    withFailure({}, async (w) => {
      w.pods("bill", { fails: true, exitCode: 255 });
      await w.ask(`retry bill --run ${NIGHT}`);
      await w.wait();
      w.pods("bill", {});
      create(w);
      await w.wait();
      const { error } = await w.run(`retry bill --run ${NIGHT}`);
      expect(error).toMatch(
        /Job bill-b\w+ is in doubt: it may have .* So may Job again, a manual run/,
      );
    }));

  it("is not named by a backfill once it has failed and is recorded", () =>
    withFailure({}, async (w) => {
      w.pods("bill", { fails: true });
      create(w);
      await w.wait();
      expect(await w.ask(`backfill bill --from ${NIGHT} --to ${NIGHT}`)).not.toContain("Job again");
    }));

  it("ends the alert also if no replica has seen the failure before it", () =>
    withFailure(
      {},
      async (w) => {
        await w.withoutOperator(async () => {
          create(w);
          await w.wait();
        });
        await w.wait();
        expect(await w.outcomes("bill")).toEqual(["Failed", "Succeeded"]);
        expect(w.get("bill").status!.consecutiveFailures).toBe(0);
        expect(openOf(w, "bill")).toEqual(["12:01 InDoubt"]);
      },
      40,
    ));
});
