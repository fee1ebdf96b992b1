/** What the commands do with the times that a restore without checkpoints holds back. */
import { expect, it } from "vitest";
import { restoreDeclared } from "../world/restores.ts";
import { naming } from "./named-date.ts";
import { skipTo, statesOf } from "./open-times.ts";
import { withJobs, type World } from "./world.ts";

const NIGHTLY = { schedule: "0 2 * * *" };
const IN_DAYS = { stepMs: 86_400_000 };
const at = (day: number) => `2027-01-${day}T02:00:00Z`;

/** The restore loses what `act` does. */
async function lose(w: World, act: () => Promise<unknown>) {
  const backup = w.api.backUp();
  await act();
  await w.withoutOperator(() => restoreDeclared(w, backup));
  await w.wait(120);
}

it("a backfill does not prove a time that was in doubt in the backup, and was retried since", () =>
  withJobs(
    { bill: NIGHTLY },
    async (w) => {
      w.pods("bill", { fails: true });
      await skipTo(w, at(15));
      w.pods("bill", {});
      await w.ask("trigger bill --wait");
      await w.wait();
      expect(await statesOf(w, "bill")).toEqual(["InDoubt"]);
      await lose(w, () => w.ask(`retry bill --run ${at(15)} --unfinished --wait`));
      expect(await statesOf(w, "bill")).toEqual(["MayHaveRun"]);

      await w.ask(`backfill bill --from ${at(15)} --to ${at(15)} --yes`);
      await w.wait();
      expect(await statesOf(w, "bill")).toEqual(["Unknown"]);
    },
    IN_DAYS,
  ));

/** The 16th is held, and a backfill from this day to that one is active. */
const withBackfill = (from: number, play: (w: World) => Promise<unknown>) =>
  withJobs(
    { bill: NIGHTLY },
    async (w) => {
      await skipTo(w, at(15));
      await lose(w, () => skipTo(w, at(16)));
      w.pods("bill", { seconds: 600 });
      await w.ask(`backfill bill --from ${at(from)} --to ${at(16)} --yes`);
      await w.wait();
      await play(w);
    },
    IN_DAYS,
  );

it("stop recommends no retry for the backfill of a held time", () =>
  withBackfill(16, async (w) => {
    const stop = await w.ask("stop bill");
    expect(stop).toContain("An earlier Job may have done its work.");
    expect(stop).not.toContain("lockedcron retry");
  }));

it("a cancelled backfill does not record a held time as missed", () =>
  withBackfill(15, async (w) => {
    await w.ask("cancel bill");
    await w.wait();
    expect(await w.ask("history bill")).not.toContain("BackfillCancelled");
    expect(await statesOf(w, "bill")).toEqual(["Active", "MayHaveRun"]);
  }));

it("the advice for a held try works, and shows its time", () =>
  withJobs(
    { bill: { ...NIGHTLY, retry: { limit: 1, delaySeconds: 600 } } },
    async (w) => {
      w.pods("bill", { fails: true });
      await skipTo(w, at(15));
      await lose(w, () => w.wait());
      const [, advice] = /To see what has run: +lockedcron (.*)/.exec(
        await w.ask("status bill -o wide"),
      )!;
      expect(await w.ask(advice!)).toMatch(/^2027-01-15T02:00:00Z .* InDoubt /m);
      expect(await statesOf(w, "bill")).toEqual(["MayHaveRun"]);
      expect(await w.ask("status bill -o wide")).toContain("InDoubt (MayHaveRun)");
    },
    IN_DAYS,
  ));

it("a retry says how to close a held time of a dependent job that an edit has dropped in its first job", () =>
  withJobs(
    {
      load: { ...NIGHTLY, suspend: true },
      mail: { after: [{ name: "load" }], concurrencyPolicy: "Forbid", suspend: true },
    },
    async (w) => {
      await skipTo(w, at(15));
      w.edit("load", { schedule: "0 2 * * 1", suspend: false });
      await w.wait();
      await lose(w, () => w.wait());
      const { code, out } = await w.run(`retry mail --run ${at(15)} --unfinished`);
      expect([code, w.times("mail")]).toEqual([1, []]);
      const [, advice] = /lockedcron (skip mail .*)/.exec(out)!;
      await w.ask(advice!);
      await w.wait();
      expect(w.get("mail").status!.restore?.mayHaveRun).toBeUndefined();
    },
    IN_DAYS,
  ));

it.each([
  ["while it is held", "status bill"],
  ["after it is given up", `skip bill --run ${at(18)}`],
])("a backfill with hours of a held time is not proven %s", (_, command) =>
  withJobs(
    { bill: NIGHTLY },
    async (w) => {
      const check = `history bill --periods --from ${at(16)} --to ${at(16)} --check`;
      await skipTo(w, at(15));
      await w.ask("suspend bill");
      w.edit("bill", { schedule: "0 2 * * 1" });
      await w.wait();
      await skipTo(w, "2027-01-17T09:00:00Z");
      w.edit("bill", NIGHTLY);
      await w.wait();
      await w.ask(`backfill bill --from ${at(16)} --to ${at(16)} --yes`);
      await w.ask("resume bill");
      await w.wait();
      await w.ask(check);
      await lose(w, () => skipTo(w, at(18)));
      expect(w.periods("bill").slice(1)).toEqual([
        "01-15T02:00 01-16T02:00",
        "01-15T02:00 01-18T02:00",
      ]);

      await w.ask(command);
      await w.wait();
      expect((await w.run(check)).code).toBe(1);
      await w.ask(`confirm bill --run ${at(16)}`);
      await w.wait();
      await w.ask(check);
    },
    IN_DAYS,
  ),
);

it("a dependent job that is created again unseen holds back a time that had waited", () => {
  const specs = { load: NIGHTLY, mail: { after: [{ name: "load" }] } };
  return withJobs(
    specs,
    async (w) => {
      await skipTo(w, at(15));
      await w.ask("suspend mail");
      await skipTo(w, at(16));
      await w.withoutOperator(async () => {
        w.api.delete("lockedcronjobs", w.keyOf("mail"));
        await w.wait(3600);
        w.create("mail", specs.mail);
      });
      await w.wait(120);
      expect(await statesOf(w, "mail")).toEqual(["Done", "MayHaveRun"]);
    },
    IN_DAYS,
  );
});

it("the retry of a trigger with the date of a held time names the two choices", () =>
  withJobs(
    { bill: { ...NIGHTLY, ...naming("SCHEDULED_DATE") } },
    async (w) => {
      await lose(w, () => skipTo(w, at(15)));
      w.pods("bill", { fails: true });
      const [, job] = /Its Job is (\S+)/.exec(await w.ask("trigger bill --yes"))!;
      await w.wait();
      const { error } = await w.run(`retry bill --run ${job}`);
      expect(error).toContain(`lockedcron confirm bill -n team --run ${at(15)}`);
      expect(error).toContain(`lockedcron retry bill -n team --run ${at(15)} --unfinished`);
    },
    IN_DAYS,
  ));

/** The held 17th of `mail` has the hours of its held 16th. */
const withHeldSkip = (play: (w: World) => Promise<unknown>) =>
  withJobs(
    { load: NIGHTLY, mail: { after: [{ name: "load" }] } },
    async (w) => {
      await skipTo(w, at(15));
      await w.ask("skip load --next");
      await skipTo(w, at(16));
      await w.ask("suspend mail");
      await skipTo(w, at(17));
      await lose(w, () => w.wait());
      expect(await statesOf(w, "mail")).toEqual(["Done", "MayHaveRun", "MayHaveRun"]);
      await play(w);
    },
    IN_DAYS,
  );

it("a retry with --unfinished closes a held skip whose hours it has done", () =>
  withHeldSkip(async (w) => {
    await w.ask(`retry mail --run ${at(17)} --unfinished --wait`);
    await w.wait();
    expect(w.periods("mail").slice(1)).toEqual(["01-15T02:00 01-17T02:00"]);
    await w.ask("history mail --periods --check");
  }));

it.each([`retry mail --run ${at(17)} --unfinished`, "restored mail --start --all"])(
  "%s asks before it repeats confirmed hours",
  (command) =>
    withHeldSkip(async (w) => {
      await w.ask(`confirm mail --run ${at(16)}`);
      await w.wait();
      const { code, error } = await w.run(command);
      expect([code, error]).toEqual([1, expect.stringContaining("has succeeded before")]);
      await w.wait();
      expect(w.periods("mail")).toHaveLength(1);
    }),
);

it("a restore leaves a done day proven that only a person's word could have repeated", () =>
  withJobs(
    { bill: NIGHTLY },
    async (w) => {
      await skipTo(w, at(15));
      for (const day of [16, 17]) await w.ask(`skip bill --run ${at(day)}`);
      w.pods("bill", { fails: true });
      await skipTo(w, at(18));
      w.pods("bill", {});
      await w.ask(`backfill bill --from ${at(16)} --to ${at(16)} --yes`);
      await w.wait();
      await lose(w, () => w.wait());
      expect((await statesOf(w, "bill")).at(-1)).toBe("MayHaveRun");
      await w.ask(`history bill --periods --from ${at(16)} --to ${at(16)} --check`);
    },
    IN_DAYS,
  ));

it("starting all held times does the hours of a skip in the backup once", () =>
  withJobs(
    { bill: NIGHTLY },
    async (w) => {
      await skipTo(w, at(15));
      await w.ask("skip bill --next");
      await skipTo(w, at(16));
      await lose(w, () => skipTo(w, at(17)));
      const before = w.periods("bill").length;
      await w.ask("restored bill --start --all");
      await w.wait();
      expect(w.periods("bill").slice(before)).toEqual(["01-15T02:00 01-17T02:00"]);
      expect(await statesOf(w, "bill", "--check")).toEqual(["Done", "Skipped", "Done"]);
    },
    IN_DAYS,
  ));

it("the retry of a held time asks if its date has had a run before an edit", () =>
  withJobs(
    { bill: { ...NIGHTLY, ...naming("SCHEDULED_DATE") } },
    async (w) => {
      await skipTo(w, "2027-01-15T12:00Z");
      w.edit("bill", { schedule: "0 22 * * *" });
      await w.wait();
      await lose(w, () => skipTo(w, "2027-01-15T23:00Z"));
      const { code, error } = await w.run("restored bill --start --all");
      expect([code, error]).toEqual([1, expect.stringContaining("done the date 2027-01-15")]);
      await w.wait();
      expect(w.periods("bill")).toHaveLength(1);
    },
    IN_DAYS,
  ));
