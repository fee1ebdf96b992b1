/** The queue of backfills and retries, with the real commands. */
import { describe, expect, it } from "vitest";
import { BACKFILL_ANNOTATION } from "../../../src/api/names.ts";
import { itInAll } from "../../harness/long.ts";
import { withJobs, type World } from "./world.ts";
import { NAMESPACE } from "../world/replicas.ts";
import { after, bill, date, days, daysOf, failDays, runOf, states } from "./december.ts";
import { resources } from "../../../src/kube/kinds.ts";

const byHand = (id: string, from: number, to: number) => ({
  [BACKFILL_ANNOTATION]: JSON.stringify({
    id,
    from: `${date(from)}T00:00:00Z`,
    to: `${date(to)}T23:00:00Z`,
  }),
});

describe("requests that wait", () => {
  it.each(["runs", "is down"])(
    "each run once while the operator %s, and leave no annotation",
    (how) =>
      withJobs({ bill }, async (w) => {
        await failDays(w, 3);
        const retryAll = () =>
          Promise.all([1, 2, 3].map((day) => w.ask(`retry bill ${runOf(day)}`)));
        await (how === "runs" ? retryAll() : w.withoutOperator(retryAll));
        await w.wait(90);
        expect(daysOf(w).toSorted((a, b) => a - b)).toEqual([1, 1, 2, 2, 3, 3]);
        expect(w.requests("bill").slice(1)).toMatchObject(
          [1, 2, 3].map(() => ({ kind: "Retry", state: "Done", total: 1, user: "admin" })),
        );
        expect(Object.keys(w.get("bill").metadata.annotations!).join()).not.toContain("request.");
      }),
  );

  it("give a time one success, also beside each other, and --wait takes it", () =>
    withJobs({ bill: { ...bill, concurrencyPolicy: "Allow" } }, async (w) => {
      await failDays(w, 1);
      await w.ask(`backfill bill ${days(2, 3)} --yes`);
      await Promise.all([1, 2].map(() => w.ask("retry bill --wait")));
      await w.wait();
      expect(daysOf(w)).toEqual([1, 2, 1, 3]);
      expect(w.requests("bill").findLast(({ kind }) => kind === "Retry")).toMatchObject({
        skipped: 1,
        message: expect.stringContaining("has succeeded meanwhile"),
      });
    }));

  it("end --wait for a follower if no operator takes them", () =>
    withJobs({ bill, mail: after("bill") }, async (w) => {
      w.pods("mail", { fails: true });
      await w.ask(`backfill bill ${days(1)} --downstream --yes`);
      await w.wait();
      await w.withoutOperator(async () => {
        expect(await Promise.race([w.run("retry mail --wait"), w.wait(600)])).toMatchObject({
          code: 1,
          error: expect.stringContaining("the operator has not taken the request"),
        });
      });
    }));

  it("let a retry pass a backfill, which finds that success in the History", () =>
    withJobs({ bill }, async (w) => {
      w.pods("bill", { fails: true });
      await w.ask(`backfill bill ${days(14)} --yes`);
      await w.wait();
      w.pods("bill", { seconds: 5 });
      await w.ask(`backfill bill ${days(1, 14)} --yes`);
      await w.ask("retry bill");
      await w.wait(120);
      expect(daysOf(w)).toEqual([14, 1, 14, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13]);
    }));

  it("are not held up by one that waits for a suspension, whose time an edit then gives to the next run", () =>
    withJobs({ bill: { schedule: "1 12 * * *", suspend: true } }, async (w) => {
      await w.until("12:01:10");
      await w.ask("backfill bill --from 2027-01-14T12:00:00Z --to 2027-01-14T12:01:05Z");
      await w.ask(`backfill bill ${days(1)} --yes`);
      await w.wait(10);
      expect(w.times("bill")).toEqual(["12-01T12:01"]);
      w.edit("bill", { schedule: "2 12 * * *", suspend: false });
      await w.until("12:02:30");
      expect(w.times("bill")).toEqual(["12-01T12:01", "12:02"]);
      expect(w.requests("bill").at(-1)).toMatchObject({ skipped: 1, reason: "ScheduleChanged" });
    }));

  it("end when a calendar takes their time away, and not with the next scheduled run", () =>
    withJobs(
      {
        bill: { schedule: "1 12 * * *", suspend: true, excludes: [{ calendar: "off" }] },
        mail: after("bill"),
      },
      async (w) => {
        const metadata = {
          namespace: NAMESPACE,
          name: "off",
          labels: { "lockedcron.io/calendar": "true" },
        };
        w.api.create(resources.configMaps, { metadata, data: { days: "2099-01-01" } } as never);
        await w.until("12:01:10");
        await w.ask(
          "backfill bill --from 2027-01-14T12:00:00Z --to 2027-01-14T12:01:05Z --downstream",
        );
        w.api.patch("configmaps", metadata, { data: { days: "2027-01-14\n2099-01-01" } });
        await w.wait(10);
        for (const name of ["bill", "mail"])
          expect(w.requests(name)).toMatchObject([
            { state: "Done", skipped: 1, reason: "ScheduleChanged" },
          ]);
      },
    ));

  itInAll("are refused beyond the limit, by the operator and by the command", () =>
    withJobs({ bill }, async (w) => {
      w.pods("bill", { seconds: Infinity });
      const ask = () => w.run(`backfill bill ${days(1, 2)} --yes`);
      for (let count = 0; count < 99; count++) await ask();
      const last = await Promise.all([ask(), ask()]);
      expect(last.filter(({ code }) => code === 1)).toMatchObject([
        { error: expect.stringContaining("100 requests wait already") },
      ]);
      expect(await ask()).toMatchObject({
        code: 1,
        error: expect.stringContaining("which is the limit"),
      });
      await w.ask("cancel bill --all");
      await w.wait(60);
      expect(new Set(w.requests("bill").map(({ state }) => state))).toEqual(new Set(["Cancelled"]));
      expect(Object.keys(w.get("bill").metadata.annotations!).join()).not.toContain("request.");
    }),
  );

  it("leave the Ledger readable, whatever numbers an annotation has", () =>
    withJobs({ bill }, async (w) => {
      const range = `"from":"${date(1)}T01:00:00.0005Z","to":"${date(2)}T23:00:00Z"`;
      for (const more of ['"token":1e999', '"recorded":true']) {
        w.annotate("bill", { [BACKFILL_ANNOTATION]: `{"id":"a",${range},${more}}` });
        await w.wait(10);
      }
      expect([daysOf(w), states(w)]).toEqual([[1, 1, 2], ["a Done"]]);
    }));

  it("say what became of a used id, and are refused without a time", () =>
    withJobs({ bill, mail: after("bill") }, async (w) => {
      await w.ask(`backfill bill ${days(1)} --id fix --yes`);
      expect(await w.ask(`backfill bill ${days(1)} --id fix`)).toMatch(
        /backfill fix has ended as Done \(2026-12-01.*1 of 1 run started/,
      );
      expect(await w.run(`backfill bill ${days(5, 6)} --id fix`)).toMatchObject({
        code: 1,
        error: expect.stringContaining("use another --id"),
      });
      expect(await w.run(`backfill mail ${days(5)} --id none --yes`)).toMatchObject({
        code: 1,
        error: expect.stringContaining("the history of bill has no run"),
      });
      await w.wait();
      expect([daysOf(w), states(w, "mail")]).toEqual([[1], ["none Refused"]]);
    }));
});

/** `a` has started its first run, and `b` waits. */
const withTwo = (
  play: (w: World) => Promise<unknown>,
  firstBy: "command" | "kubectl" = "command",
) =>
  withJobs({ bill }, async (w) => {
    w.pods("bill", { seconds: 20 });
    if (firstBy === "command") await w.ask(`backfill bill ${days(1, 3)} --id a --yes`);
    else {
      w.annotate("bill", byHand("a", 1, 3));
      await w.wait(1);
    }
    await w.ask(`backfill bill ${days(5, 6)} --id b --yes`);
    await w.wait(5);
    await play(w);
  });

describe("a cancellation", () => {
  it("ends only the request that it names, for good, and names the command for the rest", () =>
    withTwo(async (w) => {
      expect((await w.run("cancel bill")).error).toContain("has 2 open requests");
      expect((await w.run("cancel bill --id c")).error).toContain('"c" is no request');
      const [, rest] = /2 runs from .* did not start\nTo run the rest: lockedcron (.*)/.exec(
        await w.ask("cancel bill --id a"),
      )!;
      expect(await w.run(`backfill bill ${days(1, 3)} --id a`)).toMatchObject({
        code: 1,
        error: expect.stringContaining("has ended as Cancelled"),
      });
      await w.ask(`${rest} --yes`);
      expect(w.requests("bill")[0]!.message).toMatch(/2026-12-03T02:00:00Z did not start$/);
      await w.wait(120);
      expect(daysOf(w)).toEqual([1, 5, 6, 2, 3]);
    }));

  it("by the removal of the annotation ends only the request that it had", () =>
    withTwo(async (w) => {
      await w.withoutOperator(async () => {
        w.annotate("bill", { [BACKFILL_ANNOTATION]: null });
        await w.ask(`backfill bill ${days(9)} --id c --yes`);
      });
      await w.wait(90);
      expect([daysOf(w), states(w)]).toEqual([
        [1, 5, 6, 9],
        ["a Cancelled", "b Done", "c Done"],
      ]);
    }, "kubectl"));

  it("by another id in the annotation ends the request that it had, and an open range can be edited", () =>
    withTwo(async (w) => {
      w.annotate("bill", byHand("c", 8, 8));
      await w.wait(2);
      w.annotate("bill", byHand("c", 8, 9));
      await w.wait(120);
      w.annotate("bill", byHand("a", 1, 3));
      await w.wait();
      expect([daysOf(w), states(w)]).toEqual([
        [1, 5, 6, 8, 9],
        ["a Cancelled", "b Done", "c Done"],
      ]);
    }, "kubectl"));

  it("leaves a time that waits to the schedule", () =>
    withJobs({ bill: { schedule: "1 12 * * *", suspend: true } }, async (w) => {
      await w.until("12:01:10");
      await w.ask("backfill bill --from 2027-01-14T12:00:00Z --to 2027-01-14T12:01:05Z");
      expect(await w.ask("cancel bill")).not.toContain("did not start");
      await w.ask("resume bill");
      await w.wait(10);
      expect(await w.outcomes("bill")).toEqual(["Succeeded"]);
    }));

  it("turns no success into a miss", () =>
    withJobs({ bill }, async (w) => {
      await w.ask(`backfill bill ${days(3)} --yes`);
      await w.wait(10);
      w.pods("bill", { seconds: 20 });
      await w.ask(`backfill bill ${days(1, 3)} --yes`);
      await w.ask("cancel bill");
      expect((await w.ask("history bill -o csv")).match(/.*Missed.*/g)).toEqual([
        expect.stringMatching(/^2026-12-02T.*,$/),
      ]);
    }));
});

describe("nothing runs twice, and no request ends unseen,", () => {
  it("when the Ledger is deleted", () =>
    withTwo(async (w) => {
      w.api.delete("ledgers", w.keyOf("bill"));
      await w.wait(120);
      expect(daysOf(w)).toEqual([1, 2, 3, 5, 6]);
    }));

  it("when the Ledger and Redis are lost without a replica", () =>
    withTwo(async (w) => {
      await w.withoutOperator(
        () => (w.api.delete("ledgers", w.keyOf("bill")), w.replicas.wipeRedis()),
      );
      await w.wait(120);
      expect([daysOf(w), states(w)]).toEqual([
        [1, 2, 3],
        ["a Done", "b Cancelled"],
      ]);
    }, "kubectl"));

  it("when the replica dies after it has skipped more times than the Ledger has lines", () =>
    withJobs({ bill, close: { ...bill, ...after("bill") } }, async (w) => {
      await w.withoutOperator(() => w.ask(`backfill close ${days(1, 20)} --yes`));
      while (!w.ledgerText("close").includes(`${date(14)}T02`)) await w.wait(0.01);
      await w.withoutOperator(() => {});
      await w.wait();
      expect(await w.outcomes("close")).toHaveLength(20);
    }));

  it("when an older Ledger is restored", () =>
    withTwo(async (w) => {
      const contents = w.ledgerText("bill");
      await w.wait(65);
      expect(daysOf(w)).toEqual([1, 2, 3, 5]);
      await w.withoutOperator(() =>
        w.api.patch("ledgers", w.keyOf("bill"), { spec: { contents } }),
      );
      await w.wait(120);
      expect([daysOf(w), states(w)]).toEqual([
        [1, 2, 3, 5, 6],
        ["a Done", "b Done"],
      ]);
    }));

  it("when a restore is declared", () =>
    withTwo(async (w) => {
      await w.withoutOperator(() => w.ask(`restored --declare --operator-namespace ${NAMESPACE}`));
      await w.wait(60);
      expect([daysOf(w), states(w)]).toEqual([[1], ["a Cancelled", "b Cancelled"]]);
      expect(w.get("bill").status?.backfill).toEqual({ id: "a", cursor: "2026-12-01T02:00:00Z" });
      await w.ask(`restored bill --start ${days(2, 3)}`);
      await w.ask("cancel bill");
      await w.ask(`restored bill --start ${days(2, 3)}`);
      await w.ask(`restored bill --start ${days(5, 6)}`);
      await w.wait(120);
      expect(daysOf(w)).toEqual([1, 2, 3, 5, 6]);
    }));

  it("when the job is copied with its annotations", () =>
    withJobs({ bill }, async (w) => {
      await w.withoutOperator(async () => {
        await w.ask(`backfill bill ${days(1)} --id a --yes`);
        w.create("copy", bill, w.get("bill").metadata.annotations);
      });
      await w.wait();
      expect([daysOf(w), daysOf(w, "copy"), states(w, "copy")]).toEqual([[1], [], ["a Refused"]]);
    }));
});
