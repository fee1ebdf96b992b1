/** A job that continues one of another name, and a job that is deleted with work left. */
import { describe, expect, it } from "vitest";
import { FORMERLY_ANNOTATION } from "../../../src/api/names.ts";
import { conditionOf } from "../../../src/domain/objects/conditions.ts";
import { resources } from "../../../src/kube/kinds.ts";
import { restoreEtcd } from "../world/restores.ts";
import { naming } from "./named-date.ts";
import { at, failAt, MINUTELY, openOf, skipTo, statesOf } from "./open-times.ts";
import { jobTemplate, withJobs, type World } from "./world.ts";

const formerly = (name: string) => ({ [FORMERLY_ANNOTATION]: name });
const remove = (w: World, name: string) => w.api.delete("lockedcronjobs", w.keyOf(name));
const minutes = (from: number, to: number) =>
  Array.from({ length: to - from + 1 }, (_, i) => `12:0${from + i}`);

function readiness(w: World, name: string): string {
  const { status, reason } = conditionOf(w.get(name), "Ready")!;
  return `${status} ${reason}${conditionOf(w.get(name), "Degraded") ? ", Degraded" : ""}`;
}

/** 12:01 has failed, and 12:02 has succeeded. Then a deploy creates the new name, and deletes the old one. */
const withRenamed = (play: (w: World) => Promise<unknown>) =>
  withJobs({ old: MINUTELY }, async (w) => {
    await failAt(w, "old", [1], 2);
    w.create("new", MINUTELY, formerly("old"));
    await w.wait(1);
    remove(w, "old");
    await w.until("12:03:30");
    await play(w);
  });

it("the new job waits for the old one, is Ready meanwhile, and then has its open times and its pause", () =>
  withJobs({ old: MINUTELY }, async (w) => {
    w.create("new", MINUTELY, formerly("old"));
    await failAt(w, "old", [1], 3);
    expect([w.times("new"), readiness(w, "new")]).toEqual([[], "True AwaitsFormerJob"]);
    expect(await w.ask("list")).toMatch(
      /new .* waiting +- +no run starts until LockedCronJob old is deleted/,
    );
    await w.ask("suspend old --until 12:04:30");
    await w.wait(5);
    remove(w, "old");
    await w.until("12:04:20");
    expect([w.times("new"), openOf(w, "new")]).toEqual([[], ["12:01 Failed"]]);
    await w.until("12:04:40");
    await w.ask("retry new --all --wait");
    expect(w.periods("new")).toEqual(["12:03 12:04", "12:00 12:01"]);
    await w.ask("history new --periods --check");
    expect(w.warnings()).not.toContainEqual(expect.stringContaining("DeletedUnfinished"));
  }));

it.for([
  ["before", 0, 2],
  ["after", 2, 0],
] as const)(
  "a time between the two jobs runs once if the new one comes %s the deletion",
  ([, createAt, deleteAt]) =>
    withJobs({ old: MINUTELY }, async (w) => {
      await w.until("12:01:59");
      await Promise.all([
        w.wait(createAt).then(() => w.create("new", MINUTELY, formerly("old"))),
        w.wait(deleteAt).then(() => remove(w, "old")),
      ]);
      await w.until("12:03:30");
      expect([...w.times("old"), ...w.times("new")]).toEqual(minutes(1, 3));
    }),
);

it("the new job starts nothing beside a pod of the old one, whose time stays open", () =>
  withJobs({ old: MINUTELY }, async (w) => {
    w.pods("old", { seconds: 600, stopsMs: 25_000 });
    await w.until("12:01:50");
    w.create("new", MINUTELY, formerly("old"));
    remove(w, "old");
    await w.until("12:02:10");
    expect(w.times("new")).toEqual([]);
    await w.until("12:02:50");
    expect([w.times("new"), openOf(w, "new")]).toEqual([
      ["12:02"],
      [expect.stringMatching(/^12:01 /)],
    ]);
  }));

it("a run of the old job that finishes in its grace period is in doubt, and no retry repeats it", () =>
  withJobs({ old: MINUTELY }, async (w) => {
    w.pods("old", { seconds: 10, stopsMs: 8_000, onTerm: "finishes" });
    await w.until("12:01:05");
    w.create("new", MINUTELY, formerly("old"));
    remove(w, "old");
    await w.until("12:01:50");
    expect((await w.run("retry new --all --yes")).code).toBe(1);
    expect([w.times("new"), openOf(w, "new")]).toEqual([[], ["12:01 InDoubt"]]);
  }));

it("a Ledger that was left as an orphan is continued", () =>
  withJobs({ old: MINUTELY }, async (w) => {
    await failAt(w, "old", [1], 2);
    await w.withoutOperator(() => {
      w.replicas.wipeRedis();
      w.api.patch("ledgers", w.keyOf("old"), { metadata: { ownerReferences: null } });
      remove(w, "old");
      w.create("new", MINUTELY, formerly("old"));
    });
    await w.until("12:03:30");
    expect([w.times("new"), openOf(w, "new")]).toEqual([["12:03"], ["12:01 Failed"]]);
  }));

it("if all records of the old job are lost, the times since the creation of the new one are held back", () =>
  withJobs({ old: MINUTELY }, async (w) => {
    w.create("new", MINUTELY, formerly("old"));
    await w.until("12:02:15");
    await w.withoutOperator(async () => {
      w.replicas.wipeRedis();
      remove(w, "old");
      await w.wait(5);
    });
    await w.until("12:03:30");
    expect([w.times("new"), await statesOf(w, "new")]).toEqual([
      ["12:03"],
      ["MayHaveRun", "MayHaveRun", "Done"],
    ]);
  }));

it("with an H in its schedule, the new name does not bill the date again", () =>
  withJobs(
    { old: { schedule: "H 13 * * *", concurrencyPolicy: "Forbid", ...naming("SCHEDULED_DATE") } },
    async (w) => {
      const spec = w.get("old").spec;
      await skipTo(w, w.get("old").status!.nextScheduleTime!);
      const name = "invoices";
      w.create(name, spec, formerly("old"));
      remove(w, "old");
      await w.wait();
      const { out } = await w.command(
        "next",
        "--schedule",
        spec.schedule!,
        "--name",
        `team/${name}`,
        "--count",
        "1",
      );
      expect(out).toContain("2027-01-14T13");
      await skipTo(w, "2027-01-14T14:00:00Z");
      await skipTo(w, "2027-01-15T14:00:00Z");
      expect([w.times("old").length, w.times(name)]).toEqual([
        1,
        [expect.stringMatching(/^01-15T13/)],
      ]);
    },
    { stepMs: 3_600_000 },
  ));

it("a trigger and a try of the old name count as such in the proof of the new one", () =>
  withJobs({ "bill-old": { ...MINUTELY, retry: { limit: 1, delaySeconds: 10 } } }, async (w) => {
    w.pods("bill-old", { fails: true });
    await w.ask("trigger bill-old");
    await w.wait(5);
    w.pods("bill-old", {});
    await w.until("12:01:30");
    const before = await w.ask("history bill-old --periods");
    const runs = await w.ask("history bill-old");
    w.create("bill", w.get("bill-old").spec, formerly("bill-old"));
    remove(w, "bill-old");
    await w.wait(15);
    expect([await w.ask("history bill --periods"), await w.ask("history bill")]).toEqual([
      before,
      runs,
    ]);
  }));

it("a whole pipeline changes its names without a gap", () =>
  withJobs({ load: MINUTELY, report: { after: [{ name: "load" }] } }, async (w) => {
    await failAt(w, "report", [1], 2);
    w.create("load2", MINUTELY, formerly("load"));
    w.create("report2", { after: [{ name: "load2" }] }, formerly("report"));
    await w.wait(1);
    remove(w, "load");
    remove(w, "report");
    await w.until("12:03:30");
    await w.ask("retry report2 --all --wait");
    expect(w.periods("report2")).toEqual(["12:02 12:03", "12:00 12:01"]);
    await w.ask("history load2 report2 --periods --check");
  }));

it("a reference is Ready while the old one has its CronJob, and then continues it", () =>
  withJobs({}, async (w) => {
    const reference = { jobTemplate: undefined, cronJobRef: { name: "bill" } };
    w.api.create(resources.cronJobs, {
      metadata: w.keyOf("bill"),
      spec: { ...MINUTELY, jobTemplate },
    } as never);
    w.create("old", reference);
    await failAt(w, "old", [1], 1);
    w.create("new", reference, formerly("old"));
    await w.until("12:02:15");
    expect(readiness(w, "new")).toBe("True AwaitsFormerJob");
    remove(w, "old");
    await w.until("12:03:30");
    expect([w.times("old"), w.times("new"), openOf(w, "new")]).toEqual([
      minutes(1, 2),
      ["12:03"],
      ["12:01 Failed"],
    ]);
  }));

describe("the annotation", () => {
  it("acts once, also if the new job is created again", () =>
    withRenamed(async (w) => {
      await w.ask("retry new --all --wait");
      remove(w, "new");
      await w.wait(3);
      w.create("new", MINUTELY, formerly("old"));
      await w.until("12:04:30");
      expect([w.times("new"), openOf(w, "new")]).toEqual([["12:03", "12:01", "12:04"], []]);
    }));

  it("of a second job starts nothing, and fails its deploy", () =>
    withRenamed(async (w) => {
      w.annotate("new", { [FORMERLY_ANNOTATION]: null });
      w.create("second", MINUTELY, formerly("old"));
      await w.until("12:04:30");
      expect([w.times("new"), w.times("second"), readiness(w, "second")]).toEqual([
        minutes(3, 4),
        [],
        "False RenameRefused, Degraded",
      ]);
    }));

  it("of two new jobs lets neither guess, until one is removed", () =>
    withJobs({ old: MINUTELY }, async (w) => {
      for (const name of ["a", "b"]) w.create(name, MINUTELY, formerly("old"));
      remove(w, "old");
      await w.until("12:01:30");
      expect(["a", "b"].map((name) => readiness(w, name))).toEqual(
        Array(2).fill("False RenameRefused, Degraded"),
      );
      remove(w, "b");
      await w.wait(10);
      expect([w.times("a"), w.times("b")]).toEqual([["12:01"], []]);
    }));

  it.for(["nobody", "", "new"])("with %j does no harm in a new installation", (name) =>
    withJobs({}, async (w) => {
      w.create("new", MINUTELY, formerly(name));
      await w.until("12:01:30");
      expect([w.times("new"), readiness(w, "new")]).toEqual([["12:01"], "True Scheduled"]);
    }),
  );

  it("names no job of another namespace, and gets a warning if it comes too late", () =>
    withJobs({ late: MINUTELY }, async (w) => {
      w.create("new", MINUTELY, formerly("other/old"));
      w.annotate("late", formerly("old"));
      await w.wait();
      expect(readiness(w, "new")).toBe("False RenameRefused, Degraded");
      expect(w.warnings()).toContainEqual(expect.stringMatching(/^late RenameIgnored/));
    }));
});

describe("after a rollback, the old name", () => {
  const deploys: Record<string, (w: World, deploy: () => Promise<void>) => Promise<void>> = {
    "with an operator": (_, deploy) => deploy(),
    "during an outage": (w, deploy) => w.withoutOperator(deploy),
  };
  it.for(Object.keys(deploys))("takes the books back, %s", (how) =>
    withRenamed(async (w) => {
      await w.ask("retry new --all --wait");
      await failAt(w, "new", [4], 4);
      await deploys[how]!(w, async () => {
        w.create("old", MINUTELY);
        await w.wait(2);
        remove(w, "new");
      });
      await w.until("12:05:30");
      expect([w.times("old"), openOf(w, "old")]).toEqual([
        [...minutes(1, 2), "12:05"],
        ["12:04 Failed"],
      ]);
      w.create("new", MINUTELY, formerly("old"));
      await w.wait(2);
      remove(w, "old");
      await w.until("12:06:30");
      expect([w.times("new").slice(3), openOf(w, "new")]).toEqual([["12:06"], ["12:04 Failed"]]);
    }),
  );

  it("starts nothing beside the new job and says why, until that drops its annotation", () =>
    withRenamed(async (w) => {
      w.create("old", MINUTELY);
      await w.until("12:04:30");
      expect(readiness(w, "old")).toBe("True ContinuedElsewhere");
      await w.until("12:14:30");
      expect([w.times("old"), readiness(w, "old")]).toEqual([
        minutes(1, 2),
        "True ContinuedElsewhere, Degraded",
      ]);
      w.annotate("new", { [FORMERLY_ANNOTATION]: null });
      await w.until("12:15:30");
      expect([w.times("old").slice(2), openOf(w, "old")]).toEqual([
        ["12:15"],
        ["12:04 MayHaveRun"],
      ]);
    }));
});

it("a restore from before the rename repeats no run of the new name", () =>
  withJobs({ old: MINUTELY }, async (w) => {
    await w.until("12:01:30");
    const backup = w.api.backUp();
    w.create("new", MINUTELY, formerly("old"));
    remove(w, "old");
    await w.until("12:03:15");
    await w.withoutOperator(() => restoreEtcd(w, backup));
    await w.until("12:04:30");
    expect([w.times("old"), w.times("new")]).toEqual([["12:01", "12:04"], minutes(2, 3)]);
  }));

it("the deletion of a job warns of the times that are not done", () =>
  withJobs({ bill: MINUTELY, fine: MINUTELY }, async (w) => {
    await failAt(w, "bill", [1, 2, 4], 4);
    remove(w, "bill");
    remove(w, "fine");
    await w.wait();
    expect(w.warnings().filter((text) => text.includes("DeletedUnfinished"))).toEqual([
      expect.stringContaining(
        `bill DeletedUnfinished: It was deleted, and 3 runs are not done: ${at(1)} to ${at(2)}, ${at(4)}.`,
      ),
    ]);
  }));

describe("the History", () => {
  /** Twelve runs, so that the ledger alone no longer has all of them. */
  const withHistory = (play: (w: World) => Promise<unknown>) =>
    withJobs({}, async (w) => {
      w.stage.answersAccessReviews = true;
      await w.withoutOperator(() => w.create("old", MINUTELY));
      await failAt(w, "old", [1], 2);
      await w.until("12:12:30");
      await play(w);
    });
  const ALL = ["Failed", ...Array(11).fill("Succeeded")];

  it("of a deleted job can be read, and proves nothing", () =>
    withHistory(async (w) => {
      remove(w, "old");
      await w.wait();
      expect((await w.outcomes("old")).toSorted()).toEqual(ALL);
      const { code, out, error } = await w.run("history old --periods --check");
      expect([code, out, error]).toEqual([
        1,
        expect.stringMatching(/12:01:00Z .* Failed/),
        expect.stringContaining("This is no proof"),
      ]);
      w.create("other", MINUTELY);
      await w.wait(90);
      expect(await w.run("history other old --periods --check")).toMatchObject({
        code: 1,
        out: expect.stringMatching(/old: It was deleted.*12:01:00Z .* Failed.*passes for 1 of 2/s),
      });
    }));

  it("goes to the new name", () =>
    withHistory(async (w) => {
      w.create("new", MINUTELY, formerly("old"));
      remove(w, "old");
      await w.wait(20);
      expect((await w.outcomes("new")).toSorted()).toEqual(ALL);
    }));
});
