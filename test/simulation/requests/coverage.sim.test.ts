/** The proof, the open times and the advice, by the minutes that Jobs have really had. */
import { describe, expect, it } from "vitest";
import { DONE_UNTIL_ANNOTATION } from "../../../src/api/names.ts";
import { LEAVES_DOUBT, at, failAt, MINUTELY, openOf, skipTo, statesOf } from "./open-times.ts";
import { withJobs, type World } from "./world.ts";

const after = (name: string) => ({ after: [{ name }] });
const DEFAULTS = { concurrencyPolicy: "Forbid" };
const check = (w: World, name: string, flags = "") =>
  w.run(`history ${name} --periods --check ${flags}`.trim());

async function askAndWait(w: World, line: string, seconds = 10) {
  const out = await w.ask(line);
  await w.wait(seconds);
  return out;
}
const backfill = (w: World, from: number, to = from) =>
  askAndWait(w, `backfill load --from ${at(from)} --to ${at(to)} --yes`);

describe("a period that goes to a run after the span", () => {
  it("counts after a skip only once that run has succeeded", () =>
    withJobs({ load: MINUTELY }, async (w) => {
      const span = `--to ${at(2)}`;
      await w.ask(`skip load --run ${at(2)}`);
      await w.until("12:02:15");
      expect(await statesOf(w, "load", span)).toEqual(["Done", "Waiting"]);
      await failAt(w, "load", [3], 3);
      expect((await check(w, "load", span)).code).toBe(1);
      await w.ask("retry load --all --wait");
      expect(await statesOf(w, "load", span)).toEqual(["Done", "Skipped"]);
    }));

  it.each(["6 * * * *", "4,6 * * * *"])("counts after an edit to %s only then too", (schedule) =>
    withJobs({ load: MINUTELY, mail: after("load") }, async (w) => {
      const codes = async () => [
        (await check(w, "load", `--to ${at(3)}`)).code,
        (await check(w, "mail", `--to ${at(3)}`)).code,
      ];
      await w.until("12:01:15");
      await w.ask("suspend load");
      await w.until("12:05:15");
      w.edit("load", { schedule });
      w.pods("load", { fails: true });
      await askAndWait(w, "resume load");
      expect(await codes()).toEqual([1, 1]);
      await failAt(w, "load", [6], 6);
      expect(await codes()).toEqual([1, 1]);
      await askAndWait(w, "retry load --all --downstream", 20);
      expect(await codes()).toEqual([0, 0]);
    }),
  );
});

it("a failure after the span does not fail its proof, and a span that is not over passes so far", () =>
  withJobs({ load: MINUTELY }, async (w) => {
    await w.until("12:01:15");
    expect(await w.ask(`history load --periods --check --to ${at(9)}`)).toContain(
      "1 period so far",
    );
    await failAt(w, "load", [2], 2);
    expect(await w.ask("history load --periods --check --to 2027-01-14T12:01:59Z")).toContain(
      `1 period: 1 Done. Each is done once, confirmed or skipped.\nThat is the work from ${at(0)} to ${at(1)}.`,
    );
  }));

describe("an open period of which other runs have done", () => {
  /** The twelve minutes up to 12:04 have failed, and the schedule now has each of them. */
  const withFinerTimes = (spec: object, play: (w: World) => Promise<void>) =>
    withJobs({ load: { schedule: "4,52 * * * *", ...spec }, mail: after("load") }, async (w) => {
      await failAt(w, "load", [4], 4);
      w.edit("load", { schedule: "0-4,52-59 * * * *" });
      await w.wait(5);
      await play(w);
    });

  it.each([{}, DEFAULTS])("a part is in doubt, and says what it lacks, with %j", (spec) =>
    withFinerTimes(spec, async (w) => {
      expect(await backfill(w, 2, 3)).toContain("only a part of an open period");
      const lacks = `It lacks 2027-01-14T11:52:00Z to ${at(1)}, ${at(3)} to ${at(4)}.`;
      expect(await check(w, "load")).toMatchObject({
        code: 1,
        out: expect.stringContaining(lacks),
      });
      const { error } = await w.run(`retry load --run ${at(4)}`);
      expect(error).toContain(lacks);
      expect(error).not.toContain("--unfinished");
      for (const form of ["short", "wide"])
        expect(await w.ask(`status load -o ${form}`)).not.toContain("--unfinished");
      await w.run("retry load --all --wait");
      await askAndWait(w, `confirm load --run ${at(4)}`);
      expect(w.times("load")).toEqual(["12:04", "12:02", "12:03"]);
      expect((await check(w, "load")).code).toBe(0);
    }),
  );

  it("a part in a follower too gets a hint that leads to its confirmation", () =>
    withJobs(
      { load: { schedule: "4,52 * * * *" }, mail: { after: [{ name: "load", waitSeconds: 5 }] } },
      async (w) => {
        await failAt(w, "load", [4], 4);
        w.edit("load", { schedule: "0-4,52-59 * * * *" });
        await w.wait(5);
        await askAndWait(w, `backfill load --from ${at(2)} --to ${at(3)} --downstream`, 30);
        const hint = await askAndWait(w, `confirm load --run ${at(4)}`);
        const choices = await w.ask(/open there: lockedcron (.*)/.exec(hint)![1]!);
        expect(choices).not.toContain("Not retried");
        await askAndWait(w, /lockedcron (confirm mail .*)/.exec(choices)![1]!);
        expect(openOf(w, "mail")).toEqual([]);
      },
    ));

  it.each([false, true])("only the end stays open whole, also if that run fails: %s", (fails) =>
    withFinerTimes({}, async (w) => {
      w.pods("load", { fails });
      await backfill(w, 3, 4);
      expect(w.get("load").status!.openTimes!.ranges!.at(-1)).toMatchObject({
        last: at(4),
        periodStart: "2027-01-14T11:52:00Z",
        state: fails ? "Failed" : "InDoubt",
      });
    }),
  );

  it("all closes, also if the ledger has forgotten the first of them", () =>
    withFinerTimes({}, async (w) => {
      await askAndWait(w, `backfill load --from 2027-01-14T11:53:00Z --to ${at(4)}`, 60);
      expect(w.times("load")).toHaveLength(13);
      expect(openOf(w, "load")).toEqual([]);
      expect((await check(w, "load")).code).toBe(0);
    }));

  it("all under a later time lets its follower go on", () =>
    withJobs({ load: { schedule: "1-3 * * * *" }, mail: after("load") }, async (w) => {
      await failAt(w, "load", [2, 3], 3);
      await w.until("12:04:15");
      w.edit("load", { schedule: "1,4 * * * *" });
      await w.wait(5);
      expect(await backfill(w, 4)).toContain("The period of the next scheduled run overlaps it");
      expect(openOf(w, "load")).toEqual([]);
      expect(await statesOf(w, "load")).toEqual(["Done", "Done", "Done", "Done"]);
      await w.ask("retry mail --all --wait");
      expect(w.periods("mail").toSorted()).toEqual(["11:03 12:01", "12:01 12:02", "12:02 12:03"]);
    }));
});

it("a failed repetition of a success needs --unfinished, which says that it repeats", () =>
  withJobs({ load: { schedule: "1 * * * *" } }, async (w) => {
    await w.until("12:01:15");
    w.pods("load", { fails: true });
    await backfill(w, 1);
    expect(openOf(w, "load")).toEqual(["12:01 InDoubt"]);
    expect(await w.run("retry load --all")).toMatchObject(LEAVES_DOUBT);
    expect(await w.ask(`retry load --run ${at(1)} --unfinished`)).toContain("has succeeded before");
  }));

it("backfills of two skipped times do each minute once", () =>
  withJobs({ load: MINUTELY }, async (w) => {
    for (const minute of [1, 2]) await w.ask(`skip load --run ${at(minute)}`);
    await w.until("12:02:10");
    for (const minute of [1, 2]) expect(await backfill(w, minute)).toContain("has no success");
    await w.until("12:03:10");
    expect(w.periods("load")).toEqual(["12:00 12:01", "12:01 12:02", "12:02 12:03"]);
  }));

it("a time without a record is not known, and its confirmation outlasts an edit", () =>
  withJobs({ load: MINUTELY }, async (w) => {
    const early = "2027-01-14T11:59:00Z";
    await w.until("12:01:15");
    expect(await w.ask(`backfill load --from ${early} --to ${early} --dry-run`)).toContain(
      "not known",
    );
    await askAndWait(w, `confirm load --run ${at(0)}`);
    w.edit("load", { schedule: "0 * * * *" });
    await w.wait(5);
    expect(await statesOf(w, "load", `--from ${early}`)).toEqual(["Unknown", "Confirmed", "Done"]);
  }));

describe("a follower that needs each time", () => {
  it("has each time open that the first job has dropped, until both are repaired", () =>
    withJobs(
      { load: { ...MINUTELY, ...DEFAULTS }, mail: after("load"), file: after("mail") },
      async (w) => {
        await w.until("12:01:15");
        await w.withoutOperator(() => w.until("12:04:01"));
        await w.wait(20);
        expect(await statesOf(w, "load")).toEqual(["Done", "LeftOut", "LeftOut", "Done"]);
        expect(await statesOf(w, "mail")).toEqual(["Done", "Missed", "Missed", "Done"]);
        expect((await check(w, "mail")).error).toContain(
          `retry load -n team --run ${at(2)} --downstream`,
        );
        for (const minute of [3, 2])
          await askAndWait(w, `retry load --run ${at(minute)} --downstream`);
        for (const name of ["load", "mail", "file"]) {
          expect(w.periods(name).toSorted()).toEqual([
            "12:00 12:01",
            "12:01 12:02",
            "12:02 12:03",
            "12:03 12:04",
          ]);
          expect((await check(w, name)).code).toBe(0);
        }
      },
    ));

  it("keeps its own skipped time open if the first job gives up the next one", () =>
    withJobs({ load: MINUTELY, mail: after("load") }, async (w) => {
      await w.ask(`skip mail --run ${at(1)}`);
      await failAt(w, "load", [2], 2);
      await askAndWait(w, `skip load --run ${at(2)} --note closed`);
      expect(openOf(w, "mail")).toEqual(["12:01 Missed"]);
      await w.ask("retry mail --all --wait");
      await w.until("12:03:15");
      expect(w.periods("mail")).toEqual(["12:00 12:01", "12:02 12:03"]);
      expect(await w.ask("history mail --periods --check")).toMatch(/GivenUp.*admin.*closed/);
    }));
});

it.each(["Queue", "Forbid"])(
  "a retry downstream gives a follower with %s its own period",
  (concurrencyPolicy) =>
    withJobs(
      { load: MINUTELY, mail: { after: [{ name: "load", waitSeconds: 0 }], concurrencyPolicy } },
      async (w) => {
        await w.ask(`skip mail --run ${at(1)}`);
        await failAt(w, "load", [2], 2);
        await w.ask("retry load --all --downstream --wait");
        expect(w.periods("mail")).toEqual(["12:00 12:02"]);
      },
    ),
);

describe("an edit", () => {
  it.each(["load", "mail"])("voids a skip in %s, and the status says so", (name) =>
    withJobs({ load: { schedule: "5 * * * *" }, mail: after("load") }, async (w) => {
      await askAndWait(w, `skip ${name} --next`);
      w.edit("load", { schedule: "6 * * * *" });
      await w.wait(10);
      expect(w.get(name).status!.skips).toBeUndefined();
      const [told, cure] = /^Warning:[^]*?^  To remove the old skip: +lockedcron (.*)/m.exec(
        await w.ask(`status ${name}`),
      )!;
      expect(told).toContain(`the skip of ${at(5)} has no effect`);
      await askAndWait(w, cure!);
      expect(await w.ask(`status ${name}`)).not.toContain("Warning:");
    }),
  );

  it("during a suspension prints no backfill that the next run would repeat", () =>
    withJobs(
      { load: { schedule: "0 2 * * *", ...DEFAULTS } },
      async (w) => {
        await skipTo(w, "2027-01-15T03:00Z");
        await w.ask("suspend load");
        await skipTo(w, "2027-01-16T11:00Z");
        w.edit("load", { schedule: "0 1 * * *" });
        await w.wait(5);
        expect(await w.ask("status load")).toMatch(/^Warning:.*2027-01-16 gets no run$/m);
        w.replicas.killAll(true);
      },
      { stepMs: 86_400_000 },
    ));
});

describe("the first times of a job", () => {
  it.each([
    ["go to the first run after an edit", {}, "12:00 12:05"],
    ["stay with the CronJob that has run them", { [DONE_UNTIL_ANNOTATION]: at(3) }, "12:02 12:05"],
  ])("%s", (_, annotations, period) =>
    withJobs({ load: { schedule: "0,1,3 * * * *", suspend: true } }, async (w) => {
      await w.until("12:03:15");
      w.edit("load", { schedule: "2,5 * * * *" });
      await w.wait(5);
      w.annotate("load", annotations);
      w.edit("load", { suspend: false });
      await w.until("12:05:15");
      expect(w.periods("load")).toEqual([period]);
    }),
  );

  it("keep their periods in the proof if they are left out, also after an edit", () =>
    withJobs({ load: { schedule: "1-3 * * * *", ...DEFAULTS } }, async (w) => {
      await w.withoutOperator(() => w.until("12:03:01"));
      await w.wait(20);
      w.edit("load", { schedule: "9 * * * *" });
      await w.wait(5);
      expect((await check(w, "load")).out).toContain(
        `the work from 2027-01-14T11:03:00Z to ${at(3)}`,
      );
    }));
});

it("the status names a period that was done twice, also if only the History has it", () =>
  withJobs({ load: MINUTELY }, async (w) => {
    await w.until("12:01:10");
    await backfill(w, 1);
    await skipTo(w, "2027-01-14T12:13:01Z");
    await w.wait(20);
    expect(await w.ask("status load -o short")).toContain("1 period repeated");
    expect((await check(w, "load")).out).toContain(`Done more than once: ${at(0)} to ${at(1)}.`);
  }));
