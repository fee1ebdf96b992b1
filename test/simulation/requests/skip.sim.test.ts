/** `lockedcron skip`, and the edits that need it. */
import { describe, expect, it } from "vitest";
import { at, failAt, MINUTELY, skipTo, statesOf } from "./open-times.ts";
import { withJobs } from "./world.ts";

const after = (...names: string[]) => ({ after: names.map((name) => ({ name })) });

describe("skip", () => {
  it.each(["Queue", "Forbid"])(
    "gives the period to the next run, in each later job with %s",
    (concurrencyPolicy) =>
      withJobs(
        {
          load: MINUTELY,
          tax: { ...after("load"), concurrencyPolicy },
          mail: { ...after("load", "tax"), concurrencyPolicy },
        },
        async (w) => {
          await w.until("12:01:20");
          await w.ask("skip tax --next --note stocktaking");
          expect(await w.ask("skip tax --next")).toContain("skipped already");
          await w.ask(`skip tax --run ${at(3)}`);
          await w.wait(5);
          expect(await w.ask("status tax")).toMatch(/Skips:[^]*admin +stocktaking/);
          await w.until("12:04:20");
          for (const name of ["tax", "mail"]) {
            expect(w.periods(name)).toEqual(["12:00 12:01", "12:01 12:04"]);
            expect(await w.ask(`history ${name} --periods --check`)).toMatch(
              /Skipped.*admin.*stocktaking/,
            );
            expect((await w.run(`retry ${name} --run ${at(2)}`)).error).toContain(
              "belongs to the next run",
            );
          }
          expect((await w.run("list --problems")).out).toBe("");
        },
      ),
  );

  it.each(
    [
      ["mail", "load"],
      ["mail", "load", "load"],
      ["load", "mail", "load"],
    ].map((names) => ({ names })),
  )("loses no period when $names skip one time after the other", ({ names }) =>
    withJobs({ load: MINUTELY, mail: after("load") }, async (w) => {
      for (const [i, name] of names.entries()) await w.ask(`skip ${name} --run ${at(i + 2)}`);
      const next = `12:0${names.length + 2}`;
      await w.until(`${next}:20`);
      expect(w.periods("mail")).toEqual(["12:00 12:01", `12:01 ${next}`]);
    }),
  );

  it("and its undo count although the operator is away until after the time", () =>
    withJobs({ load: MINUTELY }, async (w) => {
      await w.withoutOperator(async () => {
        for (const flags of [at(2), at(3), `${at(3)} --undo`])
          await w.ask(`skip load --run ${flags}`);
        await w.until("12:04:05");
      });
      await w.wait();
      expect(w.periods("load")).toEqual(["12:00 12:01", "12:01 12:03", "12:03 12:04"]);
      expect((await w.run(`skip load --run ${at(2)} --undo`)).error).toContain("has passed");
    }));

  it("leaves the next run only the periods that no backfill has taken", () =>
    withJobs({ load: MINUTELY }, async (w) => {
      for (const minute of [1, 2]) await w.ask(`skip load --run ${at(minute)}`);
      await w.until("12:02:10");
      await w.ask(`backfill load --from ${at(1)} --to ${at(1)}`);
      await w.until("12:03:10");
      expect(w.periods("load")).toEqual(["12:00 12:01", "12:01 12:03"]);
      expect(await w.ask(`backfill load --from ${at(2)} --to ${at(2)} --yes`)).toContain(
        "has succeeded before",
      );
    }));

  it("keeps a waiting backfill from a period that the next run has got meanwhile", () =>
    withJobs({ load: MINUTELY }, async (w) => {
      await w.ask("skip load --next");
      await w.ask("suspend load");
      await w.until("12:01:10");
      await w.ask(`backfill load --from ${at(1)} --to ${at(1)}`);
      await w.until("12:02:10");
      await w.ask("resume load");
      await w.wait();
      expect(w.periods("load")).toEqual(["12:00 12:02"]);
      expect(w.requests("load")[0]!.message).toContain("has got its period");
    }));

  it("gives up a failed time, whose period no run gets", () =>
    withJobs({ load: MINUTELY, mail: after("load") }, async (w) => {
      await failAt(w, "load", [1], 1);
      await w.ask(`skip load --run ${at(1)}`);
      await w.wait(5);
      expect((await w.run("list --problems")).out).toBe("");
      await w.until("12:02:20");
      expect(w.periods("mail")).toEqual(["12:01 12:02"]);
      expect(await statesOf(w, "mail")).toEqual(["Skipped", "Done"]);
      expect((await w.run("retry load")).error).toContain("has skipped the run of");
      await w.ask(`retry load --run ${at(1)} --downstream --wait`);
      expect(w.periods("mail")).toEqual(["12:01 12:02", "12:00 12:01"]);
    }));

  it("does not hold up a job that needs all times", () =>
    withJobs(
      {
        load: MINUTELY,
        close: { schedule: "*/3 * * * *", after: [{ name: "load", require: "All" }] },
      },
      async (w) => {
        await w.ask(`skip load --run ${at(2)}`);
        await failAt(w, "load", [1], 3);
        expect(w.times("close")).toEqual([]);
        await w.ask(`skip load --run ${at(1)}`);
        await w.wait(5);
        expect(w.times("close")).toEqual(["12:03"]);
      },
    ));

  it("names the mistake and the way out", () =>
    withJobs({ load: MINUTELY }, async (w) => {
      w.pods("load", { seconds: 30 });
      await w.until("12:01:05");
      for (const [flags, code, text] of [
        ["--note x", 2, "Choose the runs in one way"],
        ["--from 2027-01-01", 2, "--from and --to go together"],
        ["--from 2027-01-02 --to 2027-01-01", 2, "Swap them"],
        [`--next --note ${"x".repeat(201)}`, 2, "Use at most 200"],
        ["--next --note a\nb", 2, "Write one line"],
        ["--run tonight", 1, '"tonight" is no Job'],
        ["--run 2027-01-14T12:02:30Z", 1, `Use ${at(2)} or ${at(3)}`],
        [`--run ${at(1)}`, 1, "lockedcron stop load"],
      ] as const)
        expect(await w.run(`skip load ${flags}`)).toMatchObject({
          code,
          error: expect.stringContaining(text),
        });
    }));
});

describe("an edit", () => {
  it.each(["a skip", "a re-creation"])("skips a second run also after %s", (how) =>
    withJobs({ load: { schedule: "1 12 * * *" } }, async (w) => {
      await w.until("12:01:20");
      if (how === "a skip") {
        w.edit("load", { schedule: "2 12 * * *" });
        await w.ask("skip load --next");
      } else w.api.delete("lockedcronjobs", w.keyOf("load"));
      await w.until("12:02:20");
      (how === "a skip" ? w.edit : w.create)("load", { schedule: "9 12 * * *" });
      await w.wait(10);
      expect(w.get("load").status!.skips).toMatchObject([{ scheduledTime: at(9) }]);
    }),
  );

  it.each([
    {
      old: "0 2 * * *",
      edited: "0 22 * * *",
      on: "2027-01-15T12:00Z",
      until: "2027-01-16T23:00Z",
      warning: "the date 2027-01-15 gets a second run",
      periods: ["01-15T02:00 01-16T22:00"],
    },
    {
      old: "0 22 * * *",
      edited: "0 2 * * *",
      on: "2027-01-15T12:00Z",
      until: "2027-01-16T03:00Z",
      warning: "the date 2027-01-15 gets no run",
      periods: ["22:00 01-15T02:00", "01-15T02:00 01-16T02:00"],
    },
  ])(
    "warns a job with the defaults that $warning, and its command cures that",
    ({ old, edited, on, until, warning, periods }) =>
      withJobs(
        {
          load: { schedule: old, concurrencyPolicy: "Forbid" },
          mail: { ...after("load"), concurrencyPolicy: "Forbid" },
        },
        async (w) => {
          await skipTo(w, on);
          w.edit("load", { schedule: edited });
          await w.wait(5);
          const [told, cure] =
            /^Warning:[^]*?^  To (?:skip the second|give it a) run[^:]*: +lockedcron (.*)/m.exec(
              await w.ask("status load"),
            )!;
          expect(told).toContain(warning);
          await w.ask(cure!);
          await w.wait();
          expect(await w.ask("status load")).not.toContain("Warning:");
          await skipTo(w, until);
          for (const name of ["load", "mail"]) {
            expect(w.periods(name).slice(1)).toEqual(periods);
            await w.ask(`history ${name} --periods --check`);
          }
          w.replicas.killAll(true);
        },
        { stepMs: 86_400_000 },
      ),
  );
});
