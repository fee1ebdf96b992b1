import { expect, it } from "vitest";
import { NAMESPACE } from "../world/replicas.ts";
import { withJobs } from "./world.ts";
import { skipTo } from "./open-times.ts";
import { resources } from "../../../src/kube/kinds.ts";

const OPTIONS = { stepMs: 86_400_000 };

it("moved periods join in a pipeline, although a calendar edit moves a past run", () =>
  withJobs(
    {},
    async (w) => {
      const calendar = { namespace: NAMESPACE, name: "bank" };
      w.api.create(resources.configMaps, {
        metadata: { ...calendar, labels: { "lockedcron.io/calendar": "true" } },
        data: { days: "2999-01-01" },
      } as never);
      w.create("book", {
        schedule: "0 18 L * *",
        businessDays: { roll: "Preceding" },
        excludes: [{ calendar: "bank" }],
      });
      w.create("mail", { after: [{ name: "book", waitSeconds: 0 }] });
      w.pods("book", { fails: true });
      await w.wait();
      await skipTo(w, "2027-01-29T19:00Z");
      w.api.patch("configmaps", calendar, { data: { days: "2026-12-31\n2027-01-29\n2027-02-26" } });
      w.pods("book", {});
      await w.wait();
      const { status } = w.get("book");
      const spans = [
        await w.ask("retry book --from today --to today"),
        (await w.run("history book --periods --to today")).error,
      ];
      await skipTo(w, "2027-02-25T19:00Z");
      await w.ask("retry book --run 2027-01-29 --downstream --wait");
      await w.ask("trigger book --wait");
      w.replicas.killAll(true);
      const [january, february] = ["12-31T18:00 01-29T18:00", "01-29T18:00 02-25T18:00"];
      expect(w.movedPeriods("book")).toEqual([january, february, january, " "]);
      for (const text of spans) expect(text).toContain("To include it: --to 2027-01-31T18:00:00Z");
      expect(w.movedPeriods("mail")).toEqual([february, january]);
      expect(status).toMatchObject({
        lastScheduleTime: "2027-01-31T18:00:00Z",
        lastEarlyTime: "2027-01-29T18:00:00Z",
      });
      expect(status!.movedTimes![0]!.time).toBe("2027-01-29T18:00:00Z");
    },
    OPTIONS,
  ));

it("moved periods join the unmoved ones from before businessDays is set, and after it is removed", () =>
  withJobs(
    { book: { schedule: "0 6 * * SAT" } },
    async (w) => {
      for (const [day, businessDays] of [
        [19, {}],
        [26, null],
        [31, null],
      ] as const) {
        await skipTo(w, `2027-01-${day}T12:00Z`);
        w.edit("book", { businessDays });
        await w.wait();
      }
      w.replicas.killAll(true);
      expect(w.movedPeriods("book")).toEqual([
        " ",
        "01-16T06:00 01-25T06:00",
        "01-25T06:00 01-30T06:00",
      ]);
      expect(w.get("book").status!.lastEarlyTime).toBeUndefined();
    },
    OPTIONS,
  ));

it("an open time keeps its moved period when the ledger has dropped those around it", () =>
  withJobs(
    { book: { schedule: "0 6 * * 1-5", businessDays: { offset: 1 } } },
    async (w) => {
      w.pods("book", { fails: true });
      await skipTo(w, "2027-01-15T12:00Z");
      w.pods("book", {});
      await skipTo(w, "2027-04-28T12:00Z");
      await w.wait(200);
      w.edit("book", { businessDays: { offset: 2 } });
      await w.wait();
      await w.ask("retry book --all --wait");
      w.replicas.killAll(true);
      expect(JSON.parse(w.ledgerText("book")).movedTimes).toHaveLength(66);
      expect(w.movedPeriods("book").slice(74)).toEqual(["06:00 01-15T06:00"]);
    },
    OPTIONS,
  ));
