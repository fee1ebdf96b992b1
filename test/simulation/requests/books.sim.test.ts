/** Every job keeps the same books, and they have each result. */
import { expect, it } from "vitest";
import type { Job } from "../../../src/api/types.ts";
import { rfc3339 } from "../../../src/base/text.ts";
import { MAX_OPEN_RANGES } from "../../../src/domain/ledger/open-times.ts";
import { listedProblem } from "./everyday.ts";
import { failAt, MINUTELY, statesOf } from "./open-times.ts";
import { withJobs, type World } from "./world.ts";

const BEGIN = Date.parse("2027-01-14T12:00:00Z");
const minute = (n: number) => rfc3339(BEGIN + n * 60_000);
const minuteOf = ({ metadata }: Job) => Number(metadata.name.split("-")[1]) - BEGIN / 60_000;
const untilMinute = (w: World, n: number) =>
  w.wait((BEGIN - w.stage.time.now) / 1000 + n * 60 + 45);
const DEFAULTS = { ...MINUTELY, concurrencyPolicy: "Forbid" };

it.each([
  ["drops", (n: number) => ({ lastsMs: n % 3 === 2 ? 70_000 : 10, fails: false }), "LeftOut"],
  ["fails", (n: number) => ({ lastsMs: 10, fails: n % 3 === 0 }), "Failed"],
])(
  "the ledger of a backup that %s each third run stops growing, and its proof is whole",
  (_, workAt, state) =>
    withJobs(
      { backup: { ...DEFAULTS, concurrencyPolicy: "Skip" } },
      async (w) => {
        await untilMinute(w, 61);
        const youngBytes = w.ledgerText("backup").length;
        await untilMinute(w, 151);
        expect(w.ledgerText("backup").length).toBeLessThan(1.02 * youngBytes);
        expect(await statesOf(w, "backup", `--to ${minute(12)}`)).toEqual(
          Array.from({ length: 4 }, () => ["Done", "Done", state]).flat(),
        );

        await w.ask(`backfill backup --from ${minute(1)} --to ${minute(1)} --yes`);
        await w.wait(180);
        expect(await statesOf(w, "backup", `--to ${minute(2)}`)).toEqual(["Repeated", "Done"]);
      },
      { workOf: (job) => ({ stopsMs: 100, ...workAt(minuteOf(job) || 1) }) },
    ),
);

it("a job with default settings retries its open times, which become a problem only with Queue", () =>
  withJobs({ backup: DEFAULTS }, async (w) => {
    await failAt(w, "backup", [1, 3], 4);
    expect(w.get("backup").status!.openTimes).toBeUndefined();
    expect(await listedProblem(w)).toBeUndefined();
    await w.ask(`retry backup --to ${minute(1)} --wait`);

    w.edit("backup", { concurrencyPolicy: "Queue" });
    await w.wait(10);
    expect(w.get("backup").status!.openTimes!.ranges).toMatchObject([
      { first: minute(3), count: 1 },
    ]);
    expect(await statesOf(w, "backup")).toEqual(["Done", "Done", "Failed", "Done"]);
  }));

it("past the bound of the open times, the printed confirm closes the proof", () => {
  const runs = 2 * (MAX_OPEN_RANGES + 5);
  let isBroken = true;
  const workOf = (job: Job) => ({
    lastsMs: 10,
    stopsMs: 100,
    fails: isBroken && minuteOf(job) % 2 === 1,
  });
  return withJobs(
    { bill: { ...MINUTELY, queueLimit: 1_000 } },
    async (w) => {
      await w.withoutOperator(() => untilMinute(w, runs));
      await w.wait(10);
      while (w.get("bill").status!.waiting !== undefined) await w.wait(10);
      isBroken = false;
      const check = `history bill --periods --check --to ${minute(runs)}`;
      await w.ask(`confirm bill --from ${minute(41)} --to ${minute(runs)}`);
      await w.run("retry bill --all --wait");
      const { code, error } = await w.run(check);
      expect(code).toBe(1);
      const [, advice] = /lockedcron (confirm bill -n team --from .*)/.exec(error)!;
      await w.ask(advice!);
      await w.wait();
      await w.ask(check);
    },
    { workOf },
  );
});

it.each([3, 14])("an edit that drops %d waiting times records each", (count) =>
  withJobs({ bill: MINUTELY }, async (w) => {
    await untilMinute(w, 1);
    w.edit("bill", { suspend: true });
    await untilMinute(w, 1 + count);
    w.edit("bill", { schedule: "30 * * * *", suspend: false });
    await untilMinute(w, 30);
    expect(await w.outcomes("bill")).toEqual([
      "Succeeded",
      ...Array.from({ length: count }, () => "Missed"),
      "Succeeded",
    ]);
    expect(await statesOf(w, "bill", "--check")).toEqual([
      "Done",
      ...Array.from({ length: count }, () => "PassedOn"),
      "Done",
    ]);
    expect(w.periods("bill")).toEqual(["12:00 12:01", "12:01 12:30"]);
  }),
);
