/** After an edit of the schedule, two scheduled times share hours. No order of commands does those hours twice without a word. */
import { describe, expect, it } from "vitest";
import { openOf, skipTo, statesOf } from "./open-times.ts";
import { withJobs, type World } from "./world.ts";

const day = (date: number, hour: string) => `2027-01-${date}T${hour}:00:00Z`;
const backfillOf = (time: string) => `backfill load --from ${time} --to ${time} --yes`;
const LONG_STEPS = { stepMs: 86_400_000 };

describe("Friday 02:00 has failed, and the job is moved to 04:00", () => {
  const [FAILED, MOVED] = [day(15, "02"), day(15, "04")];
  const [OF_FAILED, OF_MOVED] = ["02:00 01-15T02:00", "04:00 01-15T04:00"];
  const RETRY = `retry load --run ${FAILED}`;

  const withEdit = (play: (w: World) => Promise<void>) =>
    withJobs(
      { load: { schedule: "0 2 * * *" } },
      async (w) => {
        w.pods("load", { fails: true });
        await skipTo(w, day(15, "09"));
        w.edit("load", { schedule: "0 4 * * *" });
        w.pods("load", {});
        await w.wait();
        await play(w);
      },
      LONG_STEPS,
    );

  it("a retry stays behind an earlier backfill of 04:00, and then leaves its period out", () =>
    withEdit(async (w) => {
      await w.withoutOperator(async () => {
        await w.ask(backfillOf(MOVED));
        expect(await w.ask(RETRY)).toMatch(/The waiting backfill \S+ has some of these hours/);
      });
      await w.wait();
      expect(w.periods("load").slice(1)).toEqual([OF_MOVED]);
      expect(openOf(w, "load")).toEqual(["02:00 InDoubt"]);
    }));

  it("that retry runs if the backfill fails", () =>
    withEdit(async (w) => {
      w.pods("load", { fails: true });
      await w.withoutOperator(async () => {
        await w.ask(backfillOf(MOVED));
        await w.ask(RETRY);
      });
      await w.wait();
      expect(w.periods("load").slice(1)).toEqual([OF_MOVED, OF_FAILED]);
    }));

  it("with Allow, the retry does not start while that backfill waits for another run", () =>
    withEdit(async (w) => {
      w.edit("load", { concurrencyPolicy: "Allow", catchUp: { policy: "All" } });
      w.pods("load", { seconds: 120 });
      await w.ask(backfillOf(day(13, "04")));
      await w.ask(backfillOf(MOVED));
      await w.run(RETRY);
      await w.wait(400);
      expect(w.times("load").slice(1)).toEqual(["01-13T04:00", "01-15T04:00"]);
      expect(w.requests("load").find(({ kind }) => kind === "Retry")!.message).toContain(
        "cancel the backfill first",
      );
    }));

  it("a retry still goes before a backfill of other hours", () =>
    withEdit(async (w) => {
      await w.withoutOperator(async () => {
        await w.ask(backfillOf(day(13, "04")));
        expect(await w.ask(RETRY)).not.toContain("these hours");
      });
      await w.wait();
      expect(w.times("load").slice(1)).toEqual(["01-15T02:00", "01-13T04:00"]);
    }));

  it.each(["", " --downstream"])("a backfill%s of 04:00 warns of a retry that waits", (flag) =>
    withEdit((w) =>
      w.withoutOperator(async () => {
        const line = `${backfillOf(MOVED)} --dry-run${flag}`;
        expect(await w.ask(line)).not.toContain("hours of retry");
        await w.ask(RETRY);
        expect(await w.ask(line)).toMatch(/hours of retry \S+ may be repeated/);
      }),
    ),
  );

  it.each([`--run ${FAILED}`, `--from ${FAILED} --to ${FAILED}`])(
    "confirm %s names an active backfill of 04:00, and works after its end",
    (flags) =>
      withEdit(async (w) => {
        w.pods("load", { seconds: 600 });
        await w.ask(backfillOf(MOVED));
        const { code, error } = await w.run(`confirm load ${flags}`);
        expect(code).toBe(1);
        await w.ask(/is active.*end it first: lockedcron (.*)/.exec(error)![1]!);
        await w.ask(`confirm load ${flags}`);
        expect((await statesOf(w, "load"))[0]).toBe("Confirmed");
      }),
  );

  it("retry --all asks for no work by hand on the hours that it requests itself", () =>
    withEdit(async (w) => {
      w.pods("load", { fails: true });
      await w.ask(backfillOf(MOVED));
      await w.wait();
      // This does the two hours of 02:00 that 04:00 lacks.
      w.pods("load", {});
      await w.ask(backfillOf(day(14, "04")));
      await w.wait();
      expect(openOf(w, "load")).toEqual(["02:00 InDoubt", "04:00 Failed"]);
      const { code, out: text } = await w.run("retry load --all");
      expect(code).toBe(1);
      expect(text).toContain("wait for its result");
      expect(text).not.toMatch(/by hand|confirm/);
      await w.wait();
      expect(openOf(w, "load")).toEqual([]);
    }));
});

it("a trigger puts the failed time in doubt, also if the operator sees its end before an edit", () =>
  withJobs(
    { load: { schedule: "0 2 * * *" } },
    async (w) => {
      w.pods("load", { fails: true });
      await skipTo(w, day(15, "09"));
      w.pods("load", { seconds: 10 });
      await w.ask("trigger load");
      await w.wait(2);
      await w.withoutOperator(() => w.edit("load", { schedule: "0 8 * * *" }));
      await w.wait();
      expect(openOf(w, "load")).toEqual(["02:00 InDoubt"]);
    },
    LONG_STEPS,
  ));

describe("a job without open times", () => {
  const withDaily = (play: (w: World) => Promise<void>) =>
    withJobs({ load: { schedule: "0 2 * * *", concurrencyPolicy: "Forbid" } }, play, LONG_STEPS);

  it.each([
    { before: "a success", commands: [] },
    { before: "a skip", commands: ["skip load --next"] },
  ])(
    "after $before, a trigger puts the failed backfill of a time in doubt that an edit has added",
    ({ commands }) =>
      withDaily(async (w) => {
        for (const line of commands) await w.ask(line);
        await skipTo(w, day(15, "19"));
        w.edit("load", { schedule: "0 2,14 * * *" });
        w.pods("load", { fails: true });
        await w.ask(backfillOf(day(15, "14")));
        await w.wait();
        w.pods("load", {});
        await w.ask("trigger load --wait");
        const { code, error } = await w.run(`retry load --run ${day(15, "14")}`);
        expect(code).toBe(1);
        expect(error).toContain("a manual run");
      }),
  );

  it("a manual run after a failed night and a failed backfill puts the newer time in doubt", () =>
    withDaily(async (w) => {
      w.pods("load", { fails: true });
      await skipTo(w, day(15, "19"));
      w.edit("load", { schedule: "0 2,14 * * *" });
      await w.ask(backfillOf(day(15, "14")));
      await w.wait();
      w.pods("load", {});
      await w.ask("trigger load --wait");
      expect((await w.run(`retry load --run ${day(15, "14")}`)).error).toContain("a manual run");
    }));

  it("the proof of a left-out day fails, also if only a later backfill has a row for it", () =>
    withDaily(async (w) => {
      await skipTo(w, day(17, "09"));
      await w.ask(`retry load --run ${day(16, "02")} --wait`);
      w.edit("load", { schedule: "0 2 * * 1" });
      await skipTo(w, day(18, "09"));
      w.pods("load", { fails: true });
      await w.ask(`backfill load --from ${day(11, "02")} --to ${day(18, "02")} --yes`);
      await w.wait();
      const check = `history load --periods --check --from ${day(15, "00")} --to ${day(17, "23")}`;
      expect((await w.run(check)).code).toBe(1);
    }));

  it("a skipped time of which a backfill has done a part names the rest, and can be confirmed", () =>
    withDaily(async (w) => {
      await skipTo(w, day(15, "09"));
      await w.ask("skip load --next");
      await skipTo(w, day(16, "09"));
      w.edit("load", { schedule: "0 14,20 * * *" });
      await w.ask(backfillOf(day(15, "20")));
      await skipTo(w, day(16, "15"));
      const { error } = await w.run(`retry load --run ${day(16, "02")}`);
      expect(error).toContain(`It lacks ${day(15, "02")} to ${day(15, "14")}`);
      await w.ask(/: lockedcron (confirm .*)/.exec(error)![1]!);
      expect((await w.run("history load --periods --check")).code).toBe(0);
    }));
});

describe("a follower has skipped Saturday and Sunday, and a backfill with --downstream fails before it", () => {
  const SATURDAY = day(16, "02");
  const withFailure = (
    { schedule, from }: { schedule: string; from: string },
    play: (w: World) => Promise<void>,
  ) =>
    withJobs(
      { load: { schedule: "0 2 * * *" }, mail: { after: [{ name: "load" }] } },
      async (w) => {
        await skipTo(w, day(15, "09"));
        for (const date of [16, 17]) await w.ask(`skip mail --run ${day(date, "02")}`);
        await skipTo(w, day(17, "09"));
        w.edit("load", { schedule });
        await w.wait();
        w.pods("load", { fails: true });
        await w.ask(`backfill load --from ${from} --to ${SATURDAY} --downstream --yes`);
        await w.wait();
        w.pods("load", {});
        await play(w);
      },
      LONG_STEPS,
    );
  const periodsSince = (w: World) => w.periods("mail").slice(1);

  it("no time is open, because the next run gets both days", () =>
    withFailure({ schedule: "0 2 * * *", from: SATURDAY }, async (w) => {
      expect(openOf(w, "mail")).toEqual([]);
      await skipTo(w, day(18, "09"));
      expect(periodsSince(w)).toEqual(["01-15T02:00 01-18T02:00"]);
    }));

  // Saturday's period then has Friday too, which has used the old result.
  const LONGER = { schedule: "0 2 14,16,17,18 * *", from: day(14, "02") };

  it("after an edit to a longer period, the next run leaves out what a person has confirmed", () =>
    withFailure(LONGER, async (w) => {
      await w.ask(`confirm mail --run ${SATURDAY}`);
      await skipTo(w, day(18, "09"));
      expect(periodsSince(w)).toEqual(["01-16T02:00 01-18T02:00"]);
    }));

  it("giving that time up names the hours that the next run still gets", () =>
    withFailure(LONGER, async (w) => {
      const told = await w.ask(`skip mail --run ${SATURDAY}`);
      await skipTo(w, day(18, "09"));
      expect(periodsSince(w)).toEqual(["01-15T02:00 01-18T02:00"]);
      expect(told).not.toContain("No run gets");
      expect(told).toContain(`next run still gets the work from ${day(15, "02")} to ${SATURDAY}`);
    }));

  it("a backfill of Sunday leaves that open time as it is", () =>
    withFailure(LONGER, async (w) => {
      await w.ask(`backfill mail --from ${day(17, "02")} --to ${day(17, "02")} --yes`);
      await w.wait();
      expect(periodsSince(w)).toEqual(["01-16T02:00 01-17T02:00"]);
      expect(await statesOf(w, "mail", `--from ${SATURDAY} --to ${SATURDAY}`)).toEqual([
        "Outdated",
      ]);
    }));
});

it("a failed backfill is in doubt if the CronJob has run that day beside its suspended copy", () =>
  withJobs(
    { load: { schedule: "0 2 * * *", suspend: true } },
    async (w) => {
      await skipTo(w, day(17, "09"));
      w.annotate("load", { "lockedcron.io/done-until": day(17, "09") });
      await w.ask("resume load");
      await skipTo(w, day(18, "09"));
      w.pods("load", { fails: true });
      await w.ask(backfillOf(day(16, "02")));
      await w.wait();
      expect(openOf(w, "load")).toEqual(["02:00 InDoubt"]);
    },
    LONG_STEPS,
  ));
